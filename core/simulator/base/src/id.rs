//! Identifiers: node ids, addresses, and the ids of actors, connections and events.

use std::fmt;
use std::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

use crate::SimRng;

/// A cluster node id: 160 random bits, printed as 40 lower-case hex digits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId([u8; 20]);

impl NodeId {
    /// Generates a random id (Redis: `getRandomHexChars`).
    pub fn random(rng: &mut SimRng) -> NodeId {
        let mut id = [0; 20];
        for chunk in id.chunks_mut(8) {
            let bits = rng.next_u64().to_le_bytes();
            chunk.copy_from_slice(&bits[..chunk.len()]);
        }
        NodeId(id)
    }

    /// Parses exactly 40 lower-case hex digits; `None` for anything else.
    pub fn parse(text: &[u8]) -> Option<NodeId> {
        let digits: &[u8; 40] = text.try_into().ok()?;
        let value = |digit: u8| match digit {
            b'0'..=b'9' => Some(digit - b'0'),
            b'a'..=b'f' => Some(digit - b'a' + 10),
            _ => None,
        };
        let mut id = [0; 20];
        for (byte, &[high, low]) in id.iter_mut().zip(digits.as_chunks().0) {
            *byte = value(high)? << 4 | value(low)?;
        }
        Some(NodeId(id))
    }

    /// Derives an id from an address. Outside cluster mode, servers and Sentinels identify a server
    /// by its address only.
    pub fn at(addr: Addr) -> NodeId {
        let mut id = [0; 20];
        id[..4].copy_from_slice(&addr.ip.octets());
        id[4..6].copy_from_slice(&addr.port.to_be_bytes());
        NodeId(id)
    }

    /// The 20 raw bytes of the id.
    pub fn as_bytes(&self) -> &[u8; 20] {
        &self.0
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut digits = [0; 40];
        for ([high, low], byte) in digits.as_chunks_mut().0.iter_mut().zip(self.0) {
            *high = b"0123456789abcdef"[usize::from(byte >> 4)];
            *low = b"0123456789abcdef"[usize::from(byte & 15)];
        }
        f.write_str(std::str::from_utf8(&digits).expect("hex digits are ASCII"))
    }
}

impl fmt::Debug for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Serialize for NodeId {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for NodeId {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<NodeId, D::Error> {
        let text = String::deserialize(deserializer)?;
        NodeId::parse(text.as_bytes())
            .ok_or_else(|| serde::de::Error::custom("a node id is 40 hex digits"))
    }
}

/// A node's address: its IP, client port and cluster bus port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Addr {
    /// The IP address; unspecified (0.0.0.0) while the node has not learned its own address.
    pub ip: Ipv4Addr,
    /// The client port.
    pub port: u16,
    /// The cluster bus port; 0 if there is none.
    pub bus_port: u16,
}

impl Addr {
    /// An address without a bus port.
    pub const fn of(ip: Ipv4Addr, port: u16) -> Addr {
        Addr { ip, port, bus_port: 0 }
    }

    /// Parses an IP and a port into an address without a bus port.
    pub fn parse(ip: &str, port: &str) -> Option<Addr> {
        Some(Addr::of(ip.parse().ok()?, port.parse().ok()?))
    }

    /// The address of a node on the loopback interface, with the bus port 10,000 above.
    pub const fn loopback(port: u16) -> Addr {
        Addr { ip: Ipv4Addr::LOCALHOST, port, bus_port: port.wrapping_add(10_000) }
    }
}

/// The dense index of a server or client in the world.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ActorId(pub u16);

impl ActorId {
    /// The pseudo-actor that owns the user's steps and the network's own events.
    pub const WORLD: ActorId = ActorId(u16::MAX);
}

/// The id of one end of a TCP connection, local to its owner. The owner numbers outbound
/// connections from 0; the world numbers accepted ones, with the top bit set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ConnId(pub u32);

impl ConnId {
    /// The bit that is set in the ids of accepted connections.
    pub const ACCEPTED: u32 = 1 << 31;

    /// Whether the owner accepted this connection (rather than opened it).
    pub const fn is_accepted(self) -> bool {
        self.0 & ConnId::ACCEPTED != 0
    }
}

/// An event id: the owning actor and a per-actor sequence number, so that adding a node changes no
/// other event's id.
///
/// Packed, because there are many events. A 32-bit count would overflow within hours under real
/// clients.
#[repr(Rust, packed(2))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct EventId {
    /// The actor that the event belongs to.
    pub owner: ActorId,
    /// The number of earlier events of the same actor.
    pub count: u64,
}
