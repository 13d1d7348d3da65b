//! Lines for a POSIX shell. Names come from the user's text, so each word is quoted.

use crate::copy::members::Member;
use crate::nodes::client_port;
use crate::paste::Row;

/// The call of redis-cli that sends `words` to a node; `None` if it has no address.
pub fn redis_cli<'a>(member: &Member, words: impl IntoIterator<Item = &'a str>) -> Option<String> {
    let row = member.process();
    let port = Some(client_port(row)).filter(|&port| port != 0 && !row.has("noaddr"))?;
    let host = match member.host() {
        "" => String::new(),
        host => format!(" -h {}", word(host)),
    };
    let call = format!("{}{host} -p {port}", program(row));
    Some(words.into_iter().fold(call, |line, next| format!("{line} {}", word(next))))
}

/// `redis-cli`, with `--tls` for a node that has no plain port.
pub fn program(row: &Row) -> &'static str {
    if row.port == 0 { "redis-cli --tls" } else { "redis-cli" }
}

/// A command that tests whether the bus port of an entry accepts connections.
pub fn probe_bus(row: &Row) -> Option<String> {
    let port = row.bus_port.or(row.port.checked_add(10_000))?;
    let is_host = row.host.starts_with(|c: char| c.is_ascii_alphanumeric());
    is_host.then(|| format!("nc -vz {} {port}", word(&row.host)))
}

pub fn comment(text: &str) -> String {
    format!("# {}", text.replace(char::is_control, "?"))
}

/// Quotes a word unless it has only characters that no shell treats specially.
pub fn word(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_.:/@,+".contains(c);
    match !text.is_empty() && text.chars().all(is_plain) {
        true => text.to_owned(),
        false => format!("'{}'", text.replace(char::is_control, "?").replace('\'', r"'\''")),
    }
}
