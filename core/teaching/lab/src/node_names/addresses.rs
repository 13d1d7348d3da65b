//! Finds and replaces addresses in commands and replies, where a host and its port can be apart.

use std::fmt;
use std::ops::Range;

use hashslot_sim::step::BUS_OFFSET;

/// The host of every node of a copy.
pub const LOOPBACK: &str = "127.0.0.1";

/// The texts between a host and its port: in MOVED, in CLUSTER MEET, in a call of redis-cli, and
/// twice in INFO.
const SEPARATORS: [&str; 5] = [":", " -p ", " ", ",port=", "\nmaster_port:"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    pub host: String,
    pub port: u16,
}

impl Address {
    pub fn parse(text: &str) -> Option<Address> {
        let (host, port) = text.rsplit_once(':')?;
        // A node that has met no other does not know its own host.
        let host = if host.is_empty() { LOOPBACK } else { host };
        Some(Address { host: host.to_owned(), port: port.parse().ok()? })
    }

    pub fn local(port: u16) -> Address {
        Address { host: LOOPBACK.to_owned(), port }
    }

    pub fn is_local(&self) -> bool {
        self.host == LOOPBACK || self.host == "localhost"
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.host, self.port)
    }
}

/// Replaces each address for which `replacement` has another. The text between its host and its
/// port stays. `replacement` also gets pairs of a word and a number that are no address.
pub fn replace(text: &str, mut replacement: impl FnMut(&Address) -> Option<Address>) -> String {
    let mut result = String::new();
    let mut rest = text;
    while let Some(start) = rest.find(is_host_character) {
        result.push_str(&rest[..start]);
        rest = &rest[start..];
        let host_end = rest.find(|next| !is_host_character(next)).unwrap_or(rest.len());
        let (host, after_host) = rest.split_at(host_end);

        let change = port_after_host(after_host).and_then(|(port, digits)| {
            let new = replacement(&Address { host: host.to_owned(), port })?;
            Some((port, digits, new))
        });
        let Some((old_port, digits, new)) = change else {
            result.push_str(host);
            rest = after_host;
            continue;
        };
        result.push_str(&format!("{}{}{}", new.host, &after_host[..digits.start], new.port));
        rest = &after_host[digits.end..];

        // CLUSTER NODES appends the bus port.
        if let Some(after_bus) = rest.strip_prefix(&bus_suffix(old_port)) {
            result.push_str(&bus_suffix(new.port));
            rest = after_bus;
        }
    }
    result + rest
}

fn is_host_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || ".-_".contains(character)
}

fn bus_suffix(port: u16) -> String {
    format!("@{}", u32::from(port) + u32::from(BUS_OFFSET))
}

/// The port that belongs to the host before `text`, with the place of its digits.
fn port_after_host(text: &str) -> Option<(u16, Range<usize>)> {
    let in_line = SEPARATORS.iter().find_map(|separator| text.strip_prefix(separator));
    let from_port = in_line.or_else(|| next_element(text))?;
    let length = from_port.find(|next: char| !next.is_ascii_digit()).unwrap_or(from_port.len());
    let start = text.len() - from_port.len();
    Some((from_port[..length].parse().ok()?, start..start + length))
}

/// The value of the next element of an array that redis-cli has printed, as in CLUSTER SLOTS.
fn next_element(after_host: &str) -> Option<&str> {
    let line = after_host.strip_prefix("\"\n")?.trim_start_matches(' ');
    let value = line.trim_start_matches(|next: char| next.is_ascii_digit()).strip_prefix(") ")?;
    value.strip_prefix("(integer) ").or_else(|| value.strip_prefix('"'))
}
