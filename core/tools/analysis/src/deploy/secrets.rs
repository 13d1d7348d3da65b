//! The TLS and ACL files that secure a real cluster. The front end generates their contents.

/// The file name of the CA certificate.
pub const AUTHORITY: &str = "ca.crt";
/// The file name of the nodes' certificate.
pub const NODE: &str = "node.crt";
/// The file name of the nodes' private key.
pub const KEY: &str = "node.key";
/// The file name of the admin user's password.
pub const ADMIN: &str = "admin.password";
/// The file name of the ACL file.
pub const USERS: &str = "users.acl";
/// The file name of the nodes' secret configuration.
pub const SETTINGS: &str = "node.conf";
/// The files that every node needs.
pub const NODE_FILES: [&str; 5] = [AUTHORITY, NODE, KEY, USERS, SETTINGS];

/// The contents of the secret files, by file name.
pub struct Secrets(Vec<(&'static str, String)>);

impl Secrets {
    /// Creates the set from pairs of file name and contents.
    pub fn new(files: Vec<(&'static str, String)>) -> Secrets {
        Secrets(files)
    }

    /// Iterates over the file names and their contents.
    pub fn files(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.0.iter().map(|(name, text)| (*name, text.as_str()))
    }
}
