//! The scripts that `hashslot export compose` writes. They use more of the shell than is read.

use hashslot_analysis::deploy::recognition;

use super::definition::Definition;
use super::folder::Folder;
use super::{Container, Image, Located};

/// Replaces an exported script by a plain command, and gives `container` the cluster that it forms.
pub fn simplify(
    own: &Definition,
    container: &mut Container,
    folder: &Folder,
) -> Option<Definition> {
    let [shell, option, script] = own.command.as_deref()? else { return None };
    if shell.value != "sh" || option.value != "-c" || own.entrypoint.is_some() {
        return None;
    }

    let words = match recognition::formation(&script.value) {
        Some(formation) => {
            // The image must have the client.
            let client = formation.client.split(' ').next()?.to_owned();
            container.formation = Some(Located { value: formation, quote: folder.quote(script) });
            vec![client, "ping".to_owned()]
        }
        None if own.build.is_some() => return None,
        None => recognition::probed_command(&script.value, has_bus_option(&container.image))?,
    };
    let command = words.into_iter().map(|word| script.with(word)).collect();
    Some(Definition { command: Some(command), ..own.clone() })
}

/// Whether a fresh pull of `image` has `cluster-bus-port-protected-mode`.
fn has_bus_option(image: &Image) -> bool {
    !image.is_valkey && matches!(image.version[..], [] | [8] | [8, (12..), ..] | [(9..), ..])
}
