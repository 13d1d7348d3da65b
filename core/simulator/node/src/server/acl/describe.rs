//! Formats an ACL user as rules that would recreate it, for ACL LIST and ACL GETUSER.
//!
//! The problem: a user stores its permissions, not the rules that produced them. The rule (Redis
//! 7.0, `acl.c: ACLDescribeUser,
//! ACLDescribeSelectorCommandRules`): the description starts with `+@all` or `-@all`. Categories
//! follow, best match first, as long as a majority of a category's commands need the change. Last
//! come the individual commands whose permission is still wrong.
//!
//! How we differ: individual commands are listed in command table order; Redis uses hash table
//! order, which varies between processes.

use hashslot_store::{Categories, Reply};

use super::commands::{AclCommandTable, CommandPermissions, Permission};
use super::selector::{Allowed, KeyPattern, Selector};
use super::user::{Passwords, SanitizePayload, State, User};

/// Formats a user as a line of ACL LIST or of the configuration file.
pub(super) fn describe_user(table: &AclCommandTable, name: &[u8], user: &User) -> Vec<u8> {
    let mut words: Vec<Vec<u8>> = vec![b"user".into(), name.into()];
    words.extend(flags(user).map(Vec::from));
    words.extend(password_hashes(user).iter().map(|digest| format!("#{digest}").into_bytes()));
    for (place, selector) in user.selectors().enumerate() {
        let text = describe_selector(table, selector);
        words.push(if place == 0 { text } else { [b"(", &text[..], b")"].concat() });
    }
    words.join(&b' ')
}

/// Returns the reply of ACL GETUSER.
pub(super) fn getuser_reply(table: &AclCommandTable, user: &User) -> Reply {
    let flags = flags(user).map(Reply::bulk).collect();
    let passwords =
        password_hashes(user).iter().map(|digest| Reply::bulk(digest.clone())).collect();
    let mut selectors = user.selectors().map(|selector| selector_details(table, selector));
    let own = selectors.next().expect("each user has one of its own");
    let mut pairs = vec![
        (Reply::bulk("flags"), Reply::Set(flags)),
        (Reply::bulk("passwords"), Reply::Array(passwords)),
    ];
    pairs.extend(own);
    let others = selectors.map(|pairs| Reply::Map(pairs.into())).collect();
    pairs.push((Reply::bulk("selectors"), Reply::Array(others)));
    Reply::Map(pairs)
}

fn flags(user: &User) -> impl Iterator<Item = &'static str> {
    let state = match user.state {
        State::On => "on",
        State::Off => "off",
    };
    let password = (user.passwords == Passwords::Any).then_some("nopass");
    let payloads = match user.payloads {
        SanitizePayload::Unset => None,
        SanitizePayload::Trusted => Some("skip-sanitize-payload"),
        SanitizePayload::Checked => Some("sanitize-payload"),
    };
    [Some(state), password, payloads].into_iter().flatten()
}

fn password_hashes(user: &User) -> &[String] {
    match &user.passwords {
        Passwords::Any => &[],
        Passwords::OneOf(digests) => digests,
    }
}

fn describe_selector(table: &AclCommandTable, selector: &Selector) -> Vec<u8> {
    let mut words = key_rules(selector);
    if let Allowed::Matching(_) = selector.channels {
        words.push(b"resetchannels".into());
    }
    words.extend(channel_rules(selector));
    words.push(command_rules(table, &selector.commands));
    words.join(&b' ')
}

fn selector_details(table: &AclCommandTable, selector: &Selector) -> [(Reply, Reply); 3] {
    [
        (Reply::bulk("commands"), Reply::bulk(command_rules(table, &selector.commands))),
        (Reply::bulk("keys"), Reply::bulk(key_rules(selector).join(&b' '))),
        (Reply::bulk("channels"), Reply::bulk(channel_rules(selector).join(&b' '))),
    ]
}

fn key_rules(selector: &Selector) -> Vec<Vec<u8>> {
    match &selector.keys {
        Allowed::All => vec![b"~*".into()],
        Allowed::Matching(patterns) => {
            let word =
                |keys: &KeyPattern| [keys.access.prefix().as_bytes(), &keys.pattern].concat();
            patterns.iter().map(word).collect()
        }
    }
}

fn channel_rules(selector: &Selector) -> Vec<Vec<u8>> {
    match &selector.channels {
        Allowed::All => vec![b"&*".into()],
        Allowed::Matching(patterns) => {
            patterns.iter().map(|pattern| [b"&", &pattern[..]].concat()).collect()
        }
    }
}

fn command_rules(table: &AclCommandTable, commands: &CommandPermissions) -> Vec<u8> {
    let base = commands.base();
    let change = base.opposite();
    // The permissions described so far, and those still to be described.
    let (mut described, mut left) = (CommandPermissions::all(base), commands.clone());
    let mut words = vec![format!("{}@all", base.sign()).into_bytes()];
    let mut categories: Vec<&str> = Categories::all_names().collect();
    while let Some((place, category)) = best_category(table, &left, &categories) {
        described.set_category(table, category, change);
        left.set_category(table, category, base);
        let name = categories.remove(place);
        words.push(format!("{}@{name}", change.sign()).into_bytes());
    }
    for spec in table.iter() {
        let right = commands.permission(spec);
        if described.permission(spec) != right {
            described.set(table, spec, right);
            words.push(format!("{}{}", right.sign(), spec.name).into_bytes());
        }
        let firsts =
            commands.allowed_first_args(spec).iter().filter(|_| right == Permission::Denied);
        words.extend(firsts.map(|first| [b"+", spec.name.as_bytes(), b"|", first].concat()));
    }
    words.join(&b' ')
}

/// Picks the next category to emit: the one with the fewest commands that do not need the change,
/// then the most that do. Returns it with its index in `names`.
fn best_category(
    table: &AclCommandTable,
    left: &CommandPermissions,
    names: &[&str],
) -> Option<(usize, Categories)> {
    let counted = names.iter().enumerate().filter_map(|(place, name)| {
        let category = Categories::named(name.as_bytes())?;
        let all = table.in_category(category).count();
        let other = table.in_category(category).filter(|spec| left.permission(spec) == left.base());
        let other = other.count();
        let need_it = all - other;
        (need_it > other).then_some((other, usize::MAX - need_it, place, category))
    });
    let best = counted.min_by_key(|&(other, need_it, place, _)| (other, need_it, place));
    best.map(|(_, _, place, category)| (place, category))
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    /// Applies `rules` with ACL SETUSER. Returns the user's ACL LIST line without the name, or the
    /// error.
    fn describe_after(rules: &str) -> String {
        let mut server = TestServer::start();
        let conn = server.connect();
        let reply = server.send(conn, &format!("ACL SETUSER u {rules}"));
        if reply != "+OK\r\n" {
            return reply.trim_end().to_owned();
        }
        let list = server.send(conn, "ACL LIST");
        let line = list.lines().find_map(|line| line.strip_prefix("user u "));
        line.expect("the user was made").to_owned()
    }

    #[test]
    fn a_user_is_described_by_rules_that_recreate_it() {
        const FOO: &str = "#2c26b46b68ffc68ff99b453c1d30413413422d706483bfa0f98a5e886266e7ae";
        let checked = "off sanitize-payload resetchannels -@all";
        for (rules, line) in [
            ("", "off resetchannels -@all"),
            ("ON nopass allkeys allchannels allcommands", "on nopass ~* &* +@all"),
            (">foo >foo >bar <bar", &format!("off {FOO} resetchannels -@all")),
            ("nopass >foo", &format!("off {FOO} resetchannels -@all")),
            (">foo nopass", "off nopass resetchannels -@all"),
            (&format!("{FOO} on resetpass"), "on resetchannels -@all"),
            ("skip-sanitize-payload", "off skip-sanitize-payload resetchannels -@all"),
            ("on nopass ~* &* +@all (+get) reset", checked),
            ("~a %R~b %W~b %W~c %wR~d", "off ~a ~b %W~c ~d resetchannels -@all"),
            ("~a resetkeys %R~b", "off %R~b resetchannels -@all"),
            ("&a &b &a", "off resetchannels &a &b -@all"),
            ("&a resetchannels", "off resetchannels -@all"),
            ("+get +set -get", "off resetchannels -@all +set"),
            ("+config -config|set", "off resetchannels -@all +config -config|set"),
            ("+config|get", "off resetchannels -@all +config|get"),
            ("+@all -@admin", "off resetchannels +@all -@admin"),
            ("+@all -@geo +geoadd", "off resetchannels +@all -@geo +geoadd"),
            ("+@geo +@hash", "off resetchannels -@all +@hash +@geo"),
            ("+select|0 +SELECT|1", "off resetchannels -@all +select|0 +select|1"),
            ("+select|0 -select", "off resetchannels -@all"),
            (
                "(+get ~a) ( +set &b )",
                "off resetchannels -@all (~a resetchannels -@all +get) \
                                       (resetchannels &b -@all +set)",
            ),
            ("(+get) clearselectors", "off resetchannels -@all"),
        ] {
            assert_eq!(describe_after(rules), line, "{rules}");
        }
    }

    #[test]
    fn a_wrong_rule_says_why_and_changes_nothing() {
        let unknown = "Unknown command or category name in ACL";
        for (rule, why) in [
            ("nonsense", "Syntax error"),
            ("+nope", unknown),
            ("-nope", unknown),
            ("+@nope", unknown),
            ("+config|nope", unknown),
            ("+get|", "Syntax error"),
            ("+config|get|x", "Allowing first-arg of a subcommand is not supported"),
            ("%x~a", "Syntax error"),
            ("%~a", "Syntax error"),
            ("%RR~a", "Syntax error"),
            ("<foo", "The password you are trying to remove from the user does not exist"),
            ("(on)", "Syntax error"),
            (")", "Syntax error"),
        ] {
            let error = format!("-ERR Error in ACL SETUSER modifier '{rule}': {why}");
            assert_eq!(describe_after(rule), error);
        }
        for (rules, start) in [
            ("#12", "-ERR Error in ACL SETUSER modifier '#12': The password hash must be"),
            ("~* ~a", "-ERR Error in ACL SETUSER modifier '~a': Adding a pattern after the * "),
            ("&* &a", "-ERR Error in ACL SETUSER modifier '&a': Adding a pattern after the * "),
            ("(+get", "-ERR Unmatched parenthesis in acl selector starting at '(+get'."),
        ] {
            assert!(describe_after(rules).starts_with(start), "{rules}");
        }
        let mut server = TestServer::start();
        let conn = server.connect();
        server.send(conn, "ACL SETUSER u on nonsense");
        assert_eq!(server.send(conn, "ACL GETUSER u"), "$-1\r\n");
    }
}
