//! Out-of-band queries to real nodes: one connection per node, separate from the script's clients.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::net::SocketAddrV4;
use std::time::Duration;

use hashslot_core::sim::step::Port;
use hashslot_core::store::Reply;

use super::connection::Connection;

/// How long a node may take to reply before it is considered dead.
const REPLY_TIMEOUT: Duration = Duration::from_millis(1_000);
/// The reply timeout for a node that is probably busy.
const BUSY_TIMEOUT: Duration = Duration::from_millis(60);

/// A cache of administrative connections, one per node.
pub struct Admin {
    open: BTreeMap<Port, Connection>,
    timeout: Duration,
}

impl Default for Admin {
    fn default() -> Admin {
        Admin { open: BTreeMap::new(), timeout: REPLY_TIMEOUT }
    }
}

impl Admin {
    /// Creates a cache with a short timeout, for nodes that are probably busy.
    pub fn with_short_timeout() -> Admin {
        Admin { timeout: BUSY_TIMEOUT, ..Admin::default() }
    }

    /// Sends a command to the node at `addr`, reconnecting if needed. Returns `None` if it does
    /// not reply.
    pub fn query(&mut self, port: Port, addr: SocketAddrV4, args: &[&str]) -> Option<Reply> {
        if let Some(connection) = self.open.get_mut(&port) {
            match connection.send(args) {
                Ok(reply) => return Some(reply),
                Err(error) => {
                    self.open.remove(&port);
                    if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) {
                        return None;
                    }
                }
            }
        }
        let mut connection = Connection::open(addr, self.timeout).ok()?;
        let reply = connection.send(args).ok()?;
        self.open.insert(port, connection);
        Some(reply)
    }

    /// Sends a command and returns its string reply; `None` for no reply or another reply type.
    pub fn text(&mut self, port: Port, addr: SocketAddrV4, args: &[&str]) -> Option<String> {
        match self.query(port, addr, args)? {
            Reply::Bulk(text) | Reply::Verbatim { text, .. } => {
                Some(String::from_utf8_lossy(&text).into_owned())
            }
            Reply::Simple(text) => Some(text.into_owned()),
            _ => None,
        }
    }
}
