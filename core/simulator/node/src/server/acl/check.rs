//! ACL permission checks for a command, its keys and its channels.
//!
//! The rule (Redis 7.0, `acl.c: ACLCheckAllUserCommandPerm, ACLSelectorCheckCmd`, `db.c:
//! commands_with_channels`): a single selector must allow the command, then each key with the
//! required access, then each channel. A PSUBSCRIBE pattern must equal an allowed pattern
//! literally. Commands flagged `no_auth` are always allowed. If no selector allows the command, the
//! reported reason is that of the selector whose check got furthest.

use bytes::Bytes;
use hashslot_store::{Flags, Reply, Spec, glob_matches};

use super::selector::{Access, Allowed, Selector};
use super::user::User;
use crate::server::commands::arg_text;
use crate::server::commands::introspection::keys_with_flags;

/// The reason for an ACL denial. `Key` and `Channel` hold the index of the offending argument.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::server) enum AclDenied {
    Command,
    Key(usize),
    Channel(usize),
}

impl AclDenied {
    /// Returns the `NOPERM` error for a denied command.
    pub fn to_error(self, spec: &Spec) -> Reply {
        let name = spec.name;
        Reply::error(match self {
            AclDenied::Command => {
                format!("NOPERM this user has no permissions to run the '{name}' command")
            }
            AclDenied::Key(_) => {
                "NOPERM this user has no permissions to access one of the keys used as arguments"
                    .to_owned()
            }
            AclDenied::Channel(_) => {
                "NOPERM this user has no permissions to access one of the channels used as \
                 arguments"
                    .to_owned()
            }
        })
    }

    /// Returns the `NOPERM` error for a command that was allowed when queued but is denied at EXEC
    /// (`multi.c: execCommand`).
    pub fn to_exec_error(self) -> Reply {
        let why = match self {
            AclDenied::Command => "no permission to execute the command or subcommand",
            AclDenied::Key(_) => "no permission to touch the specified keys",
            AclDenied::Channel(_) => {
                "no permission to access one of the channels used as arguments"
            }
        };
        Reply::error(format!(
            "NOPERM ACLs rules changed between the moment the transaction was accumulated and the \
             EXEC call. This command is no longer allowed for the following reason: {why}"
        ))
    }

    /// Returns the error text that follows `The user executing the script`
    /// (`acl.c: getAclErrorMessage`).
    pub fn script_message(self) -> &'static str {
        match self {
            AclDenied::Command => "can't run this command or subcommand",
            AclDenied::Key(_) => {
                "can't access at least one of the keys mentioned in the command arguments"
            }
            AclDenied::Channel(_) => "can't publish to the channel mentioned in the command",
        }
    }

    /// Returns the reply of ACL DRYRUN for this denial.
    pub(super) fn dry_run_reply(self, spec: &Spec, args: &[Bytes]) -> Reply {
        let name = spec.name;
        Reply::bulk(match self {
            AclDenied::Command => {
                format!("This user has no permissions to run the '{name}' command")
            }
            AclDenied::Key(index) => {
                let key = arg_text(&args[index]);
                format!("This user has no permissions to access the '{key}' key")
            }
            AclDenied::Channel(index) => {
                let channel = arg_text(&args[index]);
                format!("This user has no permissions to access the '{channel}' channel")
            }
        })
    }
}

/// Checks a command against all selectors of `user`. Returns `None` if it is allowed.
pub(super) fn check_user(user: &User, spec: &Spec, args: &[Bytes]) -> Option<AclDenied> {
    let mut furthest = AclDenied::Command;
    for selector in user.selectors() {
        furthest = furthest.max(check_selector(selector, spec, args)?);
    }
    Some(furthest)
}

/// Whether `user` may run the command with read access to all keys, including those not among its
/// arguments (`acl.c: ACLUserCheckCmdWithUnrestrictedKeyAccess`).
pub(super) fn has_unrestricted_key_access(user: &User, spec: &Spec, args: &[Bytes]) -> bool {
    let reads_all = |selector: &Selector| match &selector.keys {
        Allowed::All => true,
        Allowed::Matching(known) => {
            let needed = Access::needed(&["access"]);
            known.iter().any(|keys| keys.access.covers(needed) && keys.pattern == "*")
        }
    };
    user.selectors()
        .any(|selector| check_selector(selector, spec, args).is_none() && reads_all(selector))
}

fn check_selector(selector: &Selector, spec: &Spec, args: &[Bytes]) -> Option<AclDenied> {
    if !spec.flags.contains(Flags::NO_AUTH) && !selector.commands.allows(spec, args) {
        return Some(AclDenied::Command);
    }
    if let Allowed::Matching(known) = &selector.keys {
        let is_allowed = |key: &Bytes, needed| {
            let fits = |pattern: &Bytes| glob_matches(pattern, key);
            known.iter().any(|keys| keys.access.covers(needed) && fits(&keys.pattern))
        };
        let mut keys = keys_with_flags(spec, args).into_iter();
        let denied = keys.find(|&(at, flags)| !is_allowed(&args[at], Access::needed(flags)));
        if let Some((index, _)) = denied {
            return Some(AclDenied::Key(index));
        }
    }
    if let Allowed::Matching(known) = &selector.channels {
        let is_allowed = |channel| {
            known.iter().any(|pattern| match spec.name {
                "psubscribe" => pattern == channel,
                _ => glob_matches(pattern, channel),
            })
        };
        let denied = channel_indices(spec, args.len()).find(|&at| !is_allowed(&args[at]));
        return denied.map(AclDenied::Channel);
    }
    None
}

/// Returns the indices of the channel arguments of a publish or subscribe command.
fn channel_indices(spec: &Spec, args_len: usize) -> std::ops::Range<usize> {
    match spec.name {
        "subscribe" | "psubscribe" | "ssubscribe" => 1..args_len,
        "publish" | "spublish" => 1..2,
        _ => 0..0,
    }
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    #[test]
    fn one_selector_must_allow_all_of_a_call() {
        let mut server = TestServer::start();
        let conn = server.connect();
        for (user, rules) in [
            ("keys", "+@all %R~read* %W~write* ~both* &news* &a?"),
            ("commands", "~* +get +client|id +select|0"),
            ("apart", "(+@all %R~a) (+@all %W~b)"),
        ] {
            assert_eq!(server.send(conn, &format!("ACL SETUSER {user} {rules}")), "+OK\r\n");
        }
        for (call, denied) in [
            ("keys GET read", ""),
            ("keys GET write", "access the 'write' key"),
            ("keys EXISTS write", ""),
            ("keys EXISTS none", "access the 'none' key"),
            ("keys SET write 1", ""),
            ("keys SET write 1 GET", "access the 'write' key"),
            ("keys INCR both", ""),
            ("keys MSET write 1 read 2", "access the 'read' key"),
            ("keys COPY read write", ""),
            ("keys COPY write read", "access the 'write' key"),
            ("keys SORT read STORE write", ""),
            ("keys SORT read STORE read2", "access the 'read2' key"),
            ("keys BITFIELD read GET u4 0", ""),
            ("keys BITFIELD read SET u4 0 1", "access the 'read' key"),
            ("keys PUBLISH news1 x", ""),
            ("keys PUBLISH other x", "access the 'other' channel"),
            ("keys SUBSCRIBE ab other", "access the 'other' channel"),
            ("keys PSUBSCRIBE a?", ""),
            ("keys PSUBSCRIBE ab", "access the 'ab' channel"),
            ("keys UNSUBSCRIBE other", ""),
            ("commands GET x", ""),
            ("commands SET x 1", "run the 'set' command"),
            ("commands CLIENT ID", ""),
            ("commands CLIENT LIST", "run the 'client|list' command"),
            ("commands SELECT 0", ""),
            ("commands SELECT 1", "run the 'select' command"),
            ("commands HELLO", ""),
            ("apart GET a", ""),
            ("apart COPY a b", "access the 'b' key"),
        ] {
            let expected = match denied {
                "" => "+OK".to_owned(),
                denied => format!("This user has no permissions to {denied}"),
            };
            let reply = server.send(conn, &format!("ACL DRYRUN {call}"));
            assert_eq!(reply.lines().last(), Some(&*expected), "{call}");
        }
    }
}
