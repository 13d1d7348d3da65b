//! How many bus messages of each kind were sent and received, as CLUSTER INFO prints them.

use crate::cluster::compat::Exchanged;
use crate::io::bus_message::Kind;

/// One counter per bus message type, indexed by `Kind`.
pub(in crate::cluster) type Counts = [u64; Kind::ALL.len()];

/// Message counters of one node.
#[derive(Clone, Debug, Default)]
pub struct Counters {
    pub(in crate::cluster) sent: Counts,
    pub(in crate::cluster) received: Counts,
    /// The links that were freed because of `cluster-link-sendbuf-limit`.
    pub(in crate::cluster) overflowed_links: u64,
}

impl Counters {
    /// Adds the pings and pongs exchanged during a fast-forward.
    pub(in crate::cluster) fn add(&mut self, counts: &Exchanged) {
        for kind in [Kind::Ping as usize, Kind::Pong as usize] {
            self.sent[kind] += u64::from(counts.sent[kind]);
            self.received[kind] += u64::from(counts.received[kind]);
        }
    }
}
