//! Lists the TCP connections between two nodes, from `/proc/net/tcp`.

use std::fs;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::path::{Path, PathBuf};

use super::LinkEnd;
use crate::error::LiveError;

/// The local and remote addresses of a connection.
pub type Tuple = (SocketAddrV4, SocketAddrV4);

/// The state code of an established connection in `/proc/net/tcp`.
const ESTABLISHED: &str = "01";

/// Returns the established connections between two nodes, as seen from `one`.
pub fn between(one: &LinkEnd, other: &LinkEnd) -> Result<Vec<Tuple>, LiveError> {
    let path = match &one.namespace {
        None => PathBuf::from("/proc/net/tcp"),
        Some(namespace) => tcp_table_of(namespace),
    };
    let text = fs::read_to_string(&path);
    let text = text.map_err(|error| {
        LiveError::host(format!(
            "{} cannot be read: {error}; connections can be found on Linux only, as root",
            path.display()
        ))
    })?;
    let all = text.lines().skip(1).filter_map(read);
    Ok(all.filter(|(from, to)| *from.ip() == one.ip && *to.ip() == other.ip).collect())
}

/// Returns the TCP table of a namespace: `/proc/PID/net/tcp` for `/proc/PID/ns/net`.
fn tcp_table_of(namespace: &Path) -> PathBuf {
    let process = namespace.ancestors().nth(2).unwrap_or(namespace);
    process.join("net/tcp")
}

fn read(line: &str) -> Option<Tuple> {
    let mut words = line.split_whitespace().skip(1);
    let (from, to) = (parse_addr(words.next()?)?, parse_addr(words.next()?)?);
    (words.next()? == ESTABLISHED).then_some((from, to))
}

/// Parses an address such as `0100007F:1B58`: the IP as a native-endian hex word, and a hex port.
fn parse_addr(text: &str) -> Option<SocketAddrV4> {
    let (ip, port) = text.split_once(':')?;
    let ip = Ipv4Addr::from(u32::from_be(u32::from_str_radix(ip, 16).ok()?));
    Some(SocketAddrV4::new(ip, u16::from_str_radix(port, 16).ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn open_connections_are_read_and_others_are_not() {
        let open = "  0: 0100007F:1B58 0200007F:42D9 01 00000000:00000000 00:00000000 00000000 0";
        let there = |last, port| SocketAddrV4::new(Ipv4Addr::new(127, 0, 0, last), port);
        if cfg!(target_endian = "little") {
            assert_eq!(read(open), Some((there(1, 7000), there(2, 17113))));
        }
        assert_eq!(read(&open.replace(" 01 ", " 0A ")), None);
    }
}
