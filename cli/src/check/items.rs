//! The security checklist, as lesson 22 has it.

use std::net::IpAddr;

use super::node::{Node, User};

/// Something that should be so.
pub struct Item {
    pub title: &'static str,
    pub remedy: &'static str,
    /// Why it is not so on a node, if it is not.
    pub open: fn(&Node) -> Option<String>,
}

pub const ITEMS: &[Item] = &[
    Item {
        title: "Clients need a password.",
        remedy: "CONFIG SET requirepass PASSWORD; or ACL SETUSER NAME >PASSWORD",
        open: |node| {
            names(node.users.iter().filter(|user| !user.needs_password), "can log in without one")
        },
    },
    Item {
        title: "Replicas have a password for their master.",
        remedy: "CONFIG SET masterauth PASSWORD, on all nodes; with users, masteruser too",
        open: |node| is(node.setting("masterauth").is_empty(), "masterauth is empty"),
    },
    Item {
        title: "Connections of clients are encrypted.",
        remedy: "set tls-port, a certificate and a key, and then port 0",
        open: |node| match (node.setting("tls-port"), node.setting("port")) {
            ("0" | "", _) => Some("tls-port is 0".to_owned()),
            (_, "0" | "") => None,
            (_, port) => Some(format!("port {port} takes connections without TLS")),
        },
    },
    Item {
        title: "The bus and replication are encrypted.",
        remedy: "tls-cluster yes, tls-replication yes",
        open: |node| {
            let settings = ["tls-cluster", "tls-replication"];
            let needed = settings.into_iter().skip(usize::from(!node.is_on("cluster-enabled")));
            let off: Vec<&str> = needed.filter(|name| !node.is_on(name)).collect();
            is(!off.is_empty(), &format!("no {}", off.join(", no ")))
        },
    },
    Item {
        title: "Each program has its own user with rules.",
        remedy: "ACL SETUSER NAME on >PASSWORD ~KEYS +COMMANDS",
        open: |node| {
            let has_own = node.users.iter().any(|user| user.name != "default" && !user.may_all);
            is(!has_own, "there is no user with rules")
        },
    },
    Item {
        title: "The user default has only a few rights, or is off.",
        remedy: "ACL SETUSER default off; first give the replicas a user",
        open: |node| {
            let is_free = |user: &User| user.name == "default" && user.may_all;
            is(node.users.iter().any(is_free), "default may do everything")
        },
    },
    Item {
        title: "Ordinary users cannot send KEYS, FLUSHALL, FLUSHDB, CONFIG, DEBUG or SHUTDOWN.",
        remedy: "ACL SETUSER NAME -@dangerous",
        open: |node| {
            // Somebody has to look after the cluster: whoever asks, unless that is everybody.
            let is_ordinary = |user: &&User| user.name == "default" || user.name != node.asker;
            let may =
                node.users.iter().filter(is_ordinary).filter(|user| !user.dangerous.is_empty());
            let told: Vec<String> = may
                .map(|user| format!("{} can send {}", user.name, user.dangerous.join(", ")))
                .collect();
            is(!told.is_empty(), &told.join("; "))
        },
    },
    Item {
        title: "Nodes listen only on private addresses.",
        remedy: "bind, with the private address of the machine",
        open: |node| open_places(node).map(|places| format!("bind is {places}")),
    },
    Item {
        title: "Protected mode is on.",
        remedy: "protected-mode yes",
        open: |node| is(!node.is_on("protected-mode"), "protected-mode is no"),
    },
    Item {
        title: "Only nodes reach the bus ports.",
        remedy: "bind, with a private address; and a firewall that lets only the nodes in",
        open: |node| {
            let places = open_places(node).filter(|_| node.is_on("cluster-enabled"))?;
            Some(format!("port {} listens on {places}, too", bus_port(node)))
        },
    },
    Item {
        title: "Nobody can use DEBUG, load modules, or change protected settings.",
        remedy: "set them to no in redis.conf, and start the node again",
        open: |node| {
            const SETTINGS: [&str; 3] =
                ["enable-debug-command", "enable-module-command", "enable-protected-configs"];
            let on = SETTINGS.into_iter().filter(|name| !["", "no"].contains(&node.setting(name)));
            let on: Vec<String> =
                on.map(|name| format!("{name} is {}", node.setting(name))).collect();
            is(!on.is_empty(), &on.join(", "))
        },
    },
    Item {
        title: "The release still gets security fixes.",
        remedy: "install a newer release; move the masters away first, one node after the other",
        open: |node| {
            let (name, oldest) =
                if node.release.is_valkey { ("Valkey", VALKEY) } else { ("Redis", REDIS) };
            let (major, minor) = oldest;
            let text = format!("{name} {} is older than {major}.{minor}", node.release.version);
            is(node.release.line() < oldest, &text)
        },
    },
];

/// The oldest releases that still got fixes in December 2026.
const REDIS: (u32, u32) = (7, 4);
const VALKEY: (u32, u32) = (7, 2);

fn is(open: bool, why: &str) -> Option<String> {
    open.then(|| why.to_owned())
}

fn names<'a>(users: impl Iterator<Item = &'a User>, do_what: &str) -> Option<String> {
    let names: Vec<&str> = users.map(|user| user.name.as_str()).collect();
    (!names.is_empty()).then(|| format!("{} {do_what}", names.join(", ")))
}

/// The addresses on which a node listens that are not private ones.
fn open_places(node: &Node) -> Option<String> {
    let bind = node.setting("bind");
    if bind.trim().is_empty() {
        return Some("all addresses".to_owned());
    }
    // A minus sign says that the address may be missing.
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
    let number = |name: &str| node.setting(name).parse().ok().filter(|&number| number > 0);
    let port = if node.is_on("tls-cluster") { number("tls-port") } else { number("port") };
    number("cluster-port").unwrap_or(port.unwrap_or(0) + OFFSET)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::Release;

    fn node(settings: &[(&str, &str)]) -> Node {
        let settings = settings.iter().map(|&(name, value)| (name.to_owned(), value.to_owned()));
        let release = Release { is_valkey: true, version: "9.1.2".to_owned() };
        Node { settings: settings.collect(), release, asker: "admin".to_owned(), ..Node::default() }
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
            assert_eq!(open_places(&node(&[("bind", bind)])).as_deref(), open, "{bind}");
        }
    }

    #[test]
    fn who_looks_after_the_cluster_may_do_so() {
        let ordinary = ITEMS.iter().find(|item| item.title.starts_with("Ordinary")).unwrap();
        let user = |name: &str, dangerous: &[&'static str]| User {
            name: name.to_owned(),
            needs_password: true,
            may_all: !dangerous.is_empty(),
            dangerous: dangerous.to_vec(),
        };
        let mut node = node(&[]);
        node.users = vec![user("admin", &["KEYS"]), user("app", &[])];
        assert_eq!((ordinary.open)(&node), None);
        node.users.push(user("shop", &["KEYS", "DEBUG"]));
        assert_eq!((ordinary.open)(&node).as_deref(), Some("shop can send KEYS, DEBUG"));
        node.asker = "default".to_owned();
        node.users = vec![user("default", &["KEYS"])];
        assert_eq!((ordinary.open)(&node).as_deref(), Some("default can send KEYS"));
    }
}
