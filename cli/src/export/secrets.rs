//! What keeps others out: certificates, users, and a password for each of them.

use std::io::{self};
use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use hashslot::certificates::{AUTHORITY, Certificates, KEY, NODE, create_private};
use hashslot::file::{self, Mode};
use hashslot_core::study::deploy::secrets::{ADMIN, SETTINGS, Secrets, USERS};

/// How many random bytes are in a password.
const PASSWORD_BYTES: usize = 24;

/// For nodes with these names and addresses.
pub fn make(names: &[String]) -> io::Result<Secrets> {
    let [admin, app, replica] = [password()?, password()?, password()?];
    let made = Certificates::make(names)?;
    let users = format!(
        "user default off resetpass -@all\n\
             user admin on >{admin} ~* &* +@all\n\
             user app on >{app} ~* &* +@all -@admin -@dangerous +info\n\
             user replica on >{replica} +psync +replconf +ping\n"
    );
    Ok(Secrets::new(vec![
        (AUTHORITY, made.authority),
        (NODE, made.node),
        (KEY, made.key),
        (USERS, users),
        (SETTINGS, format!("masteruser replica\nmasterauth {replica}\n")),
        (ADMIN, admin),
        ("app.password", app),
    ]))
}

/// Writes them into a folder of their own, which only its owner can open.
pub fn save(secrets: &Secrets, folder: &Path) -> io::Result<()> {
    create_private(folder)?;
    secrets.files().try_for_each(|(name, text)| {
        file::write(&folder.join(name), text.as_bytes(), Mode::New)
            .map_err(|failure| io::Error::other(failure.to_string()))
    })
}

fn password() -> io::Result<String> {
    let mut bytes = [0; PASSWORD_BYTES];
    getrandom::fill(&mut bytes).map_err(io::Error::other)?;
    Ok(URL_SAFE_NO_PAD.encode(bytes))
}
