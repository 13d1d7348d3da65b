//! Log levels and shared log lines.

use hashslot_base::{Addr, NodeId};

/// A Redis log level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    Verbose,
    Notice,
    Warning,
}

pub use Level::{Notice as NOTICE, Verbose as VERBOSE, Warning as WARNING};

impl Level {
    pub const fn mark(self) -> char {
        match self {
            Level::Verbose => '-',
            Level::Notice => '*',
            Level::Warning => '#',
        }
    }

    /// Returns a single log line at this level.
    pub fn log(self, text: impl Into<String>) -> Vec<Line> {
        vec![(self, text.into())]
    }
}

pub type Line = (Level, String);

pub fn addr(addr: Addr) -> String {
    format!("{}:{}", addr.ip, addr.port)
}

/// The line logged before sending an UPDATE message to node `to`, even if there is no link to it.
pub fn stale_claim(to: NodeId, about: NodeId) -> Vec<Line> {
    VERBOSE.log(format!(
        "Node {to} has old slots configuration, sending an UPDATE message about {about}"
    ))
}

/// The lines that a replica logs when either side closes the link to its master.
pub fn link_ended() -> Vec<Line> {
    let cached = NOTICE.log("Caching the disconnected master state.");
    [WARNING.log("Connection with master lost."), cached].concat()
}

/// The lines logged while loading an RDB snapshot; the memory size is synthetic.
pub fn snapshot_read(keys: u64) -> Vec<Line> {
    [
        NOTICE.log("Loading RDB produced by version 7.0.15"),
        NOTICE.log("RDB age 0 seconds"),
        NOTICE.log("RDB memory usage when created 1.75 Mb"),
        NOTICE.log(format!("Done loading RDB, keys loaded: {keys}, keys expired: 0.")),
    ]
    .concat()
}
