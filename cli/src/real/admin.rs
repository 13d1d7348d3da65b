//! Out-of-band queries to real nodes: one connection per node, separate from the script's clients.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::net::SocketAddrV4;
use std::time::Duration;

use hashslot_core::sim::step::Port;
use hashslot_core::store::Reply;

use super::connection::Connection;

/// How long a node may take to reply before it is considered dead.
const PATIENCE: Duration = Duration::from_millis(1_000);
/// The reply timeout for a node that is probably busy.
const GLANCE: Duration = Duration::from_millis(60);

/// A cache of administrative connections, one per node.
pub struct Admin {
    open: BTreeMap<Port, Connection>,
    patience: Duration,
}

impl Default for Admin {
    fn default() -> Admin {
        Admin { open: BTreeMap::new(), patience: PATIENCE }
    }
}

impl Admin {
    /// Creates a cache with a short timeout, for nodes that are probably busy.
    pub fn glancing() -> Admin {
        Admin { patience: GLANCE, ..Admin::default() }
    }

    /// Sends a command to the node at `place`, reconnecting if needed. Returns `None` if it does
    /// not reply.
    pub fn ask(&mut self, port: Port, place: SocketAddrV4, words: &[&str]) -> Option<Reply> {
        if let Some(connection) = self.open.get_mut(&port) {
            match connection.say(words) {
                Ok(reply) => return Some(reply),
                Err(error) => {
                    self.open.remove(&port);
                    if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) {
                        return None;
                    }
                }
            }
        }
        let mut connection = Connection::open(place, self.patience).ok()?;
        let reply = connection.say(words).ok()?;
        self.open.insert(port, connection);
        Some(reply)
    }

    /// Sends a command and returns its string reply; `None` for no reply or another reply type.
    pub fn text(&mut self, port: Port, place: SocketAddrV4, words: &[&str]) -> Option<String> {
        match self.ask(port, place, words)? {
            Reply::Bulk(text) | Reply::Verbatim { text, .. } => {
                Some(String::from_utf8_lossy(&text).into_owned())
            }
            Reply::Simple(text) => Some(text.into_owned()),
            _ => None,
        }
    }
}
