//! What a node says of its settings and its users.

use std::collections::BTreeMap;

use hashslot::live::Trouble;
use hashslot_core::data::Reply;

use crate::line::Line;
use crate::release::Release;

/// What ordinary users should not be able to say, each in a call that [`ACL DRYRUN`] takes.
///
/// [`ACL DRYRUN`]: https://redis.io/docs/latest/commands/acl-dryrun/
const DANGEROUS: [&[&str]; 6] = [
    &["KEYS", "*"],
    &["FLUSHALL"],
    &["FLUSHDB"],
    &["CONFIG", "GET", "port"],
    &["DEBUG", "HELP"],
    &["SHUTDOWN", "NOSAVE"],
];

/// A node, as it described itself.
#[derive(Clone, Debug, Default)]
pub struct Node {
    pub address: String,
    pub settings: BTreeMap<String, String>,
    pub users: Vec<User>,
    /// Who asked.
    pub asker: String,
    pub release: Release,
}

/// A user who can log in.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct User {
    pub name: String,
    pub needs_password: bool,
    /// Whether there is nothing that this user may not do.
    pub may_all: bool,
    /// The dangerous commands that this user may say.
    pub dangerous: Vec<&'static str>,
}

impl Node {
    pub fn ask(line: &mut Line) -> Result<Node, Trouble> {
        let texts = line.list(&["CONFIG", "GET", "*"])?;
        let pairs = texts.chunks_exact(2).map(|pair| (pair[0].clone(), pair[1].clone()));
        let settings = pairs.collect();
        let mut users: Vec<User> =
            line.list(&["ACL", "LIST"])?.iter().filter_map(|rules| User::read(rules)).collect();
        for user in &mut users {
            for &command in &DANGEROUS {
                let call = [&["ACL", "DRYRUN", &user.name], command].concat();
                match line.say(&call)? {
                    reply if reply == Reply::ok() || reply == Reply::bulk("OK") => {
                        user.dangerous.push(command[0])
                    }
                    _ => {}
                }
            }
        }
        let asker = line.text(&["ACL", "WHOAMI"])?;
        let release = Release::read(&line.text(&["INFO", "server"])?);
        Ok(Node { address: line.address.clone(), settings, users, asker, release })
    }

    pub fn setting(&self, name: &str) -> &str {
        self.settings.get(name).map_or("", String::as_str)
    }

    pub fn is_on(&self, name: &str) -> bool {
        self.setting(name) == "yes"
    }
}

impl User {
    /// Reads a line of ACL LIST; nothing of a user who is off.
    fn read(rules: &str) -> Option<User> {
        let words: Vec<&str> = rules.split(' ').collect();
        let has = |word: &str| words.contains(&word);
        let limits = words.iter().any(|word| word.starts_with('-') || word.starts_with('('));
        has("on").then(|| User {
            name: words.get(1).copied().unwrap_or_default().to_owned(),
            needs_password: !has("nopass"),
            may_all: has("~*") && has("+@all") && !limits,
            dangerous: Vec::new(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_user_is_read_as_the_server_writes_it() {
        let default = User::read("user default on nopass ~* &* +@all").unwrap();
        assert_eq!((default.name.as_str(), default.needs_password), ("default", false));
        assert!(default.may_all);
        let app = User::read("user app on #2d7116 ~cart:* resetchannels -@all +@read").unwrap();
        assert!(app.needs_password && !app.may_all);
        assert!(!User::read("user app on #2d7116 ~* &* +@all -@dangerous").unwrap().may_all);
        assert_eq!(User::read("user default off nopass ~* &* +@all"), None);
    }
}
