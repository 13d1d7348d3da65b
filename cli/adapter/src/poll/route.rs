//! The addresses that the poller dials.

use std::collections::BTreeMap;
use std::fmt;
use std::net::SocketAddr;

use hashslot_watch::Container;

/// A node that the caller has already located.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Door {
    pub addr: SocketAddr,
    /// The name of its container.
    pub name: Option<String>,
    /// Its port in the lesson.
    pub alias: Option<u16>,
}

/// An address. Its host is resolved for each connection, since a name may move.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Peer {
    pub host: String,
    pub port: u16,
    /// The name that its TLS certificate must have.
    pub server_name: String,
}

/// The candidates for one server's client port, best first; never empty.
pub type Route = Vec<Peer>;

/// A server that the user has named. Any node that answers there belongs to the picture.
#[derive(Clone)]
pub struct Seed {
    pub route: Route,
    pub name: Option<String>,
    pub lesson_port: Option<u16>,
}

/// What the user has named, as of the latest look.
#[derive(Clone, Default)]
pub struct Scan {
    pub seeds: Vec<Seed>,
    /// By the name of the seed. A stopped container is here, although it has no seed any more.
    pub containers: BTreeMap<String, Container>,
}

impl Scan {
    /// A scan of servers whose containers, if they have any, are unknown.
    pub fn of(seeds: impl IntoIterator<Item = Seed>) -> Scan {
        Scan { seeds: seeds.into_iter().collect(), containers: BTreeMap::new() }
    }
}

impl Peer {
    pub fn new(host: &str, port: u16) -> Peer {
        Peer { host: host.to_owned(), port, server_name: host.to_owned() }
    }
}

impl From<SocketAddr> for Peer {
    fn from(addr: SocketAddr) -> Peer {
        Peer::new(&addr.ip().to_string(), addr.port())
    }
}

impl fmt::Display for Peer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.host.contains(':') {
            true => write!(f, "[{}]:{}", self.host, self.port),
            false => write!(f, "{}:{}", self.host, self.port),
        }
    }
}
