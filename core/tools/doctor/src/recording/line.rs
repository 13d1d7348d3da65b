//! One line of MONITOR: `1700000000.123456 [0 127.0.0.1:50000] "GET" "key"`.
//!
//! The form (`replication.c: replicationFeedMonitors`) was observed on Redis 6.2, 7.0 and 8.8, and
//! on Valkey 9.1. The client is an address, `unix:PATH`, or `lua` for a call of a script.

use bytes::Bytes;
use hashslot_base::split_bytes;

use crate::paste::head;

/// The text between the client and the command.
pub const MARKER: &str = "] \"";
/// The most bytes before the command. The time can follow a prefix, such as that of a container.
const HEADER_BYTES_MAX: usize = 400;

/// A command that the server has run.
pub struct Entry<'a> {
    pub database: u32,
    /// `None` for a call of a script.
    pub client: Option<&'a str>,
    /// The name and the arguments; never empty.
    pub args: Vec<Bytes>,
}

/// A line of MONITOR that was cut or wrapped.
pub struct Damaged;

impl Entry<'_> {
    /// Returns `None` if `line` does not begin like a line of MONITOR.
    pub fn parse(line: &str) -> Option<Result<Entry<'_>, Damaged>> {
        let start = head(line, HEADER_BYTES_MAX);
        let (end, _) = start.match_indices(']').find(|(at, _)| line[*at..].starts_with(MARKER))?;
        let header = &line[..end];
        // An IPv6 address has brackets of its own.
        let (database, client) = header.rmatch_indices('[').find_map(|(at, _)| {
            let (database, client) = header[at + 1..].split_once(' ')?;
            Some((database.parse().ok()?, client))
        })?;
        let is_address = client.contains(':') && !client.contains(' ');
        if !(is_address || client == "lua" || client.starts_with("unix:")) {
            return None;
        }

        // A terminal echoes the Ctrl-C that ends the recording.
        let quoted = line[end + 2..].trim_end().trim_end_matches("^C");
        let args = split_bytes(quoted.as_bytes()).ok().filter(|_| quoted.ends_with('"'));
        let client = Some(client).filter(|client| *client != "lua");
        Some(args.map(|args| Entry { database, client, args }).ok_or(Damaged))
    }
}
