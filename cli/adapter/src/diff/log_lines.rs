//! Normalizes log lines by removing the parts that differ between runs.

use super::host::is_about_host;

/// Prefixes of log lines unrelated to the cluster: client connections, startup and persistence.
const IGNORED_PREFIXES: &[&str] = &[
    "Accepted ",
    "Accepting ",
    "Client closed connection",
    "DB ",
    "Done loading RDB",
    "Loading RDB",
    "Opening AOF",
    "RDB ",
    "Reading RDB",
    // Logged if two votes do not arrive at the same time.
    "Currently unable to failover: Waiting for votes",
    "oO0OoO0OoO0Oo",
    "Redis version=",
    "Configuration loaded",
    "Running mode=",
    "Server initialized",
    "Ready to accept connections",
    "Node configuration loaded",
    "No cluster configuration found",
];

/// The end of the line about a client at its output buffer limit, after its many fields.
const OVERFLOW: &str = "for overcoming of output buffer limits.";
/// The beginnings of the lines for a failed append, which depend on whether any byte fitted.
const AOF_ERRORS: [&str; 2] =
    ["Error writing to the AOF file", "Short write while writing to the AOF"];
const BEFORE_DATE: &str = "Next failover delay: I will not start a failover before";

/// Replaces the numbers, IDs and dates in a log line with tokens. Returns `None` for a line that is
/// unrelated to the cluster, or describes the host.
pub fn kind_of(text: &str) -> Option<String> {
    if is_about_host(text) || IGNORED_PREFIXES.iter().any(|lead| text.starts_with(lead)) {
        return None;
    }
    if text.ends_with(OVERFLOW) {
        return Some(format!("Client <client> closed {OVERFLOW}"));
    }
    if AOF_ERRORS.iter().any(|lead| text.starts_with(lead)) {
        return Some(AOF_ERRORS[0].to_owned());
    }
    if text.starts_with(BEFORE_DATE) {
        return Some(format!("{BEFORE_DATE} <date>"));
    }
    let mut kind = String::new();
    for word in text.split(' ') {
        let bare = word.trim_matches(|c: char| !c.is_ascii_alphanumeric());
        let is_id = bare.len() == 40 && bare.bytes().all(|byte| byte.is_ascii_hexdigit());
        let is_number = bare.bytes().any(|byte| byte.is_ascii_digit());
        kind += match (is_id, is_number) {
            (true, _) => "<id>",
            (false, true) => "<n>",
            (false, false) => word,
        };
        kind.push(' ');
    }
    // A client that has already disconnected is logged without its address.
    Some(kind.trim_end().replace("replica client id <n> lost", "replica <n> lost"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_ids_do_not_make_a_kind() {
        let line = "Start of election delayed for 791 milliseconds (rank #0, offset 1234).";
        let kind = "Start of election delayed for <n> milliseconds (rank <n> offset <n>";
        assert_eq!(kind_of(line).as_deref(), Some(kind));
        assert_eq!(kind_of("DB saved on disk"), None);
    }
}
