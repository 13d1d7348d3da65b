//! The port by which steps, views and messages name a node.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A node's name. Unless the node has an address of its own, it is also its client port on
/// 127.0.0.1, and the bus port is 10,000 higher.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "u16", into = "u16")]
pub struct Port(u16);

impl Port {
    /// The highest port that leaves room for the bus port.
    pub const MAX: u16 = 55_535;

    /// Creates a port; `None` unless it is between 1 and `Port::MAX`.
    pub const fn new(number: u16) -> Option<Port> {
        match number {
            1..=Port::MAX => Some(Port(number)),
            _ => None,
        }
    }

    /// The port number.
    pub const fn number(self) -> u16 {
        self.0
    }

    /// Parses a port in canonical form: digits only, without a sign or leading zeros.
    pub fn parse(text: &str) -> Option<Port> {
        let is_canonical = text.bytes().all(|byte| byte.is_ascii_digit()) && !text.starts_with('0');
        Port::new(text.parse().ok().filter(|_| is_canonical)?)
    }
}

impl From<Port> for u16 {
    fn from(port: Port) -> u16 {
        port.0
    }
}

impl TryFrom<u16> for Port {
    type Error = &'static str;

    fn try_from(number: u16) -> Result<Port, &'static str> {
        Port::new(number).ok_or("a node's port lies between 1 and 55535")
    }
}

impl fmt::Display for Port {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.number().fmt(f)
    }
}
