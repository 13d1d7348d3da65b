//! Parses node addresses in the formats that real servers print.
//!
//! | text | where |
//! |---|---|
//! | `192.0.2.5:7000@17000` | CLUSTER NODES; before 4.0 without the bus port |
//! | `:7000@17000` | the same, of a node that has not heard its own address yet |
//! | `::1:7000@17000` | IPv6, without brackets |
//! | `192.0.2.5:7000@17000,a.example` | with a hostname, since 7.0 |
//! | `192.0.2.5:7000@17000,,shard-id=...` | with other fields, in nodes.conf since 7.2 |
//! | `a.example:7000`, `:7000` | MOVED and ASK; an empty host is the one that was asked |

use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};

/// A node address as printed by a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoint {
    /// An IP address without brackets, or a host name. Empty means the host that was queried.
    pub host: String,
    pub port: u16,
    pub bus_port: Option<u16>,
    /// The announced hostname; empty if there is none.
    pub hostname: String,
}

impl Endpoint {
    /// Parses an address from `CLUSTER NODES`, nodes.conf or a redirect; `None` if it is malformed.
    pub fn parse(text: &str) -> Option<Endpoint> {
        let (place, more) = match text.split_once('@') {
            Some((place, more)) => (place, Some(more)),
            None => (text, None),
        };
        let (host, port) = place.rsplit_once(':')?;
        let host = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')).unwrap_or(host);
        let mut fields = more.unwrap_or_default().split(',');
        let bus_port = fields.next().unwrap_or_default();
        let bus_port = if more.is_some() { Some(bus_port.parse().ok()?) } else { None };
        let hostname = fields.next().filter(|field| !field.contains('=')).unwrap_or_default();
        Some(Endpoint {
            host: host.to_owned(),
            port: port.parse().ok()?,
            bus_port,
            hostname: hostname.to_owned(),
        })
    }

    /// Resolves the endpoint to a socket address. An empty host resolves to `asked`, the IP of the
    /// queried node.
    pub fn resolve(&self, asked: IpAddr) -> io::Result<SocketAddr> {
        match self.host.is_empty() {
            true => Ok(SocketAddr::new(asked, self.port)),
            false => look_up(&self.host, self.port),
        }
    }
}

/// Resolves a host name, preferring IPv4, on which most servers listen.
pub fn look_up(host: &str, port: u16) -> io::Result<SocketAddr> {
    let mut found: Vec<SocketAddr> = (host, port).to_socket_addrs()?.collect();
    found.sort_by_key(SocketAddr::is_ipv6);
    found.into_iter().next().ok_or_else(|| io::Error::other("the name has no address"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Option<(String, u16, Option<u16>, String)> {
        let Endpoint { host, port, bus_port, hostname } = Endpoint::parse(text)?;
        Some((host, port, bus_port, hostname))
    }

    #[test]
    fn every_way_in_which_servers_write_a_node_is_read() {
        let rows = [
            ("10.0.0.5:7000@17000", "10.0.0.5", Some(17_000), ""),
            ("10.0.0.5:7000", "10.0.0.5", None, ""),
            (":7000@17000", "", Some(17_000), ""),
            (":7000", "", None, ""),
            ("host.name:7000", "host.name", None, ""),
            ("::1:7000@17000", "::1", Some(17_000), ""),
            ("[::1]:7000@17000", "::1", Some(17_000), ""),
            ("fd00::5:7000", "fd00::5", None, ""),
            ("10.0.0.5:7000@17000,a.example", "10.0.0.5", Some(17_000), "a.example"),
            ("10.0.0.5:7000@17000,a.example,shard-id=12", "10.0.0.5", Some(17_000), "a.example"),
            ("10.0.0.5:7000@17000,,tls-port=0,shard-id=12", "10.0.0.5", Some(17_000), ""),
            ("10.0.0.5:7000@17000,shard-id=12", "10.0.0.5", Some(17_000), ""),
        ];
        for (text, host, bus_port, hostname) in rows {
            let wanted = (host.to_owned(), 7000, bus_port, hostname.to_owned());
            assert_eq!(read(text), Some(wanted), "{text}");
        }
        for wrong in ["", "7000", "10.0.0.5", "a:b", "a:70000", "10.0.0.5:7000@", "a:1@x"] {
            assert_eq!(read(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn an_empty_host_is_the_one_that_was_asked() {
        let asked: IpAddr = "10.0.0.9".parse().unwrap();
        let at = |text: &str| Endpoint::parse(text).unwrap().resolve(asked).unwrap().to_string();
        assert_eq!(at(":7001"), "10.0.0.9:7001");
        assert_eq!(at("10.0.0.5:7001@17001"), "10.0.0.5:7001");
        assert_eq!(at("::1:7001@17001"), "[::1]:7001");
    }
}
