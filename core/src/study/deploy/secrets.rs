//! The files that keep strangers out of a real cluster. A front end makes their contents.

pub const AUTHORITY: &str = "ca.crt";
pub const NODE: &str = "node.crt";
pub const KEY: &str = "node.key";
/// The file with the password of who may do everything.
pub const ADMIN: &str = "admin.password";
pub const USERS: &str = "users.acl";
pub const SETTINGS: &str = "node.conf";
/// What a node needs.
pub const OF_NODES: [&str; 5] = [AUTHORITY, NODE, KEY, USERS, SETTINGS];

/// Files by their names.
pub struct Secrets(Vec<(&'static str, String)>);

impl Secrets {
    pub fn new(files: Vec<(&'static str, String)>) -> Secrets {
        Secrets(files)
    }

    pub fn files(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.0.iter().map(|(name, text)| (*name, text.as_str()))
    }
}
