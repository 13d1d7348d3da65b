//! The security checklist of the lesson "Security".

use std::net::IpAddr;

use super::node::{Known, Node, User};
use crate::release;

/// One item of the security checklist.
pub struct Item {
    pub title: &'static str,
    pub remedy: &'static str,
    /// Checks a node: `Some(reason)` if it fails the item, `None` if it passes, `Err` if that
    /// cannot be determined.
    pub open: fn(&Node) -> Known<Option<String>>,
}

pub const ITEMS: &[Item] = &[
    Item {
        title: "Clients need a password.",
        remedy: "CONFIG SET requirepass PASSWORD; or ACL SETUSER NAME >PASSWORD",
        open: |node| {
            let free = node.users.as_ref()?.iter().filter(|user| !user.needs_password);
            Ok(names(free, "can log in without one"))
        },
    },
    Item {
        title: "Replicas have a password for their master.",
        remedy: "CONFIG SET masterauth PASSWORD, on all nodes; with users, masteruser too",
        open: |node| open_if(node.setting("masterauth")?.is_empty(), "masterauth is empty"),
    },
    Item {
        title: "Connections of clients are encrypted.",
        remedy: "set tls-port, a certificate and a key, and then port 0",
        open: |node| match (node.setting("tls-port"), node.setting("port")) {
            (Ok("0"), _) => open_if(true, "tls-port is 0"),
            (Err(_), _) | (_, Err(_)) if node.is_plain => open_if(true, "it answers without TLS"),
            (_, port) => {
                let port = port?;
                open_if(port != "0", &format!("port {port} takes connections without TLS"))
            }
        },
    },
    Item {
        title: "The bus and replication are encrypted.",
        remedy: "tls-cluster yes, tls-replication yes",
        open: |node| {
            let settings = ["tls-cluster", "tls-replication"];
            let needed = settings.into_iter().skip(usize::from(!node.is_on("cluster-enabled")?));
            // A server that was built without TLS has none of its settings.
            let has_tls = node.setting("tls-port").is_ok() || !node.is_plain;
            let mut off = Vec::new();
            for name in needed {
                off.extend((!has_tls || !node.is_on(name)?).then_some(name));
            }
            open_if(!off.is_empty(), &format!("no {}", off.join(", no ")))
        },
    },
    Item {
        title: "Each program has its own user with rules.",
        remedy: "ACL SETUSER NAME on >PASSWORD ~KEYS +COMMANDS",
        open: |node| {
            let is_limited = |user: &User| user.name != "default" && !user.is_unrestricted;
            let has_own = node.users.as_ref()?.iter().any(is_limited);
            open_if(!has_own, "there is no user with rules")
        },
    },
    Item {
        title: "Nobody can do everything as the user default.",
        remedy: "create users for yourself and the replicas; then \
            ACL SETUSER default off resetpass. Leave its rights (in a file, add ~* &* +@all): \
            without them, Redis 7.0 and 8.0 and Valkey 8.1 lose transactions at a restart",
        open: |node| {
            let is_free = |user: &User| user.name == "default" && user.is_unrestricted;
            open_if(node.users.as_ref()?.iter().any(is_free), "default may do everything")
        },
    },
    Item {
        title: "Ordinary users cannot send KEYS, FLUSHALL, FLUSHDB, CONFIG, DEBUG or SHUTDOWN.",
        remedy: "ACL SETUSER NAME -@dangerous",
        open: |node| {
            // The logged-in user is taken to be the administrator and is exempt, unless it is
            // `default`.
            let asker = node.current_user.as_ref()?;
            let is_ordinary = |user: &&User| user.name == "default" || user.name != *asker;
            let mut reasons = Vec::new();
            for user in node.users.as_ref()?.iter().filter(is_ordinary) {
                let commands = user.dangerous.as_ref()?.join(", ");
                reasons.extend(open_if(
                    !commands.is_empty(),
                    &format!("{} can send {commands}", user.name),
                )?);
            }
            open_if(!reasons.is_empty(), &reasons.join("; "))
        },
    },
    Item {
        title: "Nodes listen only on private addresses.",
        remedy: "bind, with the private address of the machine",
        open: |node| {
            Ok(public_addresses(node.setting("bind")?).map(|places| format!("bind is {places}")))
        },
    },
    Item {
        title: "Protected mode is on.",
        remedy: "protected-mode yes",
        open: |node| open_if(!node.is_on("protected-mode")?, "protected-mode is no"),
    },
    Item {
        title: "Only nodes reach the bus ports.",
        remedy: "bind, with a private address; and a firewall that lets only the nodes in",
        open: |node| {
            let has_bus = node.is_on("cluster-enabled")?;
            let places = public_addresses(node.setting("bind")?).filter(|_| has_bus);
            Ok(places.map(|places| format!("port {} listens on {places}, too", bus_port(node))))
        },
    },
    Item {
        title: "Nobody can use DEBUG, load modules, or change protected settings.",
        remedy: "set them to no in redis.conf, and start the node again",
        open: |node| {
            const SETTINGS: [&str; 3] =
                ["enable-debug-command", "enable-module-command", "enable-protected-configs"];
            let mut on = Vec::new();
            for name in SETTINGS {
                let Ok(value) = node.setting(name) else { continue };
                on.extend(open_if(value != "no", &format!("{name} is {value}"))?);
            }
            if on.is_empty() {
                SETTINGS.into_iter().try_for_each(|name| node.setting(name).map(drop))?;
            }
            open_if(!on.is_empty(), &on.join(", "))
        },
    },
    Item {
        title: "The release still gets security fixes.",
        remedy: "install a newer release; move the masters away first, one node after the other",
        open: |node| Ok(release::end_of_life(node.release.as_ref()?, &release::today())),
    },
];

fn open_if(open: bool, why: &str) -> Known<Option<String>> {
    Ok(open.then(|| why.to_owned()))
}

fn names<'a>(users: impl Iterator<Item = &'a User>, do_what: &str) -> Option<String> {
    let names: Vec<&str> = users.map(|user| user.name.as_str()).collect();
    (!names.is_empty()).then(|| format!("{} {do_what}", names.join(", ")))
}

/// Returns the non-private addresses in a `bind` setting, or `None` if all are private.
fn public_addresses(bind: &str) -> Option<String> {
    if bind.trim().is_empty() {
        return Some("all addresses".to_owned());
    }
    // A leading `-` marks an address as optional.
    let places = bind.split_whitespace().map(|place| place.trim_start_matches('-'));
    let open: Vec<&str> = places.filter(|place| !is_private(place)).collect();
    (!open.is_empty()).then(|| open.join(" "))
}

fn is_private(place: &str) -> bool {
    match place.parse() {
        Ok(IpAddr::V4(ip)) => ip.is_private() || ip.is_loopback() || ip.is_link_local(),
        Ok(IpAddr::V6(ip)) => {
            ip.is_loopback() || ip.is_unique_local() || ip.is_unicast_link_local()
        }
        Err(_) => false,
    }
}

fn bus_port(node: &Node) -> u32 {
    const OFFSET: u32 = 10_000;
    let number = |name: &str| node.setting(name).ok()?.parse().ok().filter(|&number| number > 0);
    let port = number(if node.is_on("tls-cluster") == Ok(true) { "tls-port" } else { "port" });
    number("cluster-port").unwrap_or(port.unwrap_or(0) + OFFSET)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node() -> Node {
        Node {
            current_user: Ok("admin".to_owned()),
            ..Node::unreachable(String::new(), "no".to_owned())
        }
    }

    #[test]
    fn no_item_passes_on_an_unreachable_node() {
        assert!(ITEMS.iter().all(|item| (item.open)(&node()).is_err()));
    }

    #[test]
    fn redis_6_has_no_settings_that_limit_debug() {
        let debug = ITEMS.iter().find(|item| item.title.contains("load modules")).unwrap();
        let node = Node { settings: Ok([("port".to_owned(), "1".to_owned())].into()), ..node() };
        assert!((debug.open)(&node).unwrap_err().contains("enable-debug-command"));
    }

    #[test]
    fn an_address_is_private_or_open() {
        for (bind, open) in [
            ("127.0.0.1 -::1", None),
            ("10.1.2.3 192.168.0.7 172.20.0.2 fd00::1", None),
            ("* -::*", Some("* ::*")),
            ("127.0.0.1 203.0.113.9", Some("203.0.113.9")),
            ("0.0.0.0", Some("0.0.0.0")),
            ("", Some("all addresses")),
        ] {
            assert_eq!(public_addresses(bind).as_deref(), open, "{bind}");
        }
    }

    #[test]
    fn the_admin_user_may_run_dangerous_commands() {
        let ordinary = ITEMS.iter().find(|item| item.title.starts_with("Ordinary")).unwrap();
        let user = |name: &str, dangerous: &[&'static str]| User {
            name: name.to_owned(),
            needs_password: true,
            is_unrestricted: !dangerous.is_empty(),
            dangerous: Ok(dangerous.to_vec()),
        };
        let verdict = |asker: &str, users| {
            (ordinary.open)(&Node {
                current_user: Ok(asker.to_owned()),
                users: Ok(users),
                ..node()
            })
        };
        assert_eq!(verdict("admin", vec![user("admin", &["KEYS"]), user("app", &[])]), Ok(None));
        let shop = verdict("admin", vec![user("shop", &["KEYS", "DEBUG"])]);
        assert_eq!(shop, open_if(true, "shop can send KEYS, DEBUG"));
        let default = verdict("default", vec![user("default", &["KEYS"])]);
        assert_eq!(default, open_if(true, "default can send KEYS"));
    }
}
