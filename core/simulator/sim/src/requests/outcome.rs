//! What the record reports: counts, losses, outages, and writes that their client is unsure of.

use std::collections::BTreeMap;

use hashslot_base::{EventId, Slot, Time};

use super::{ClientId, KeyName, Refusal, Request};
use crate::step::Port;

/// The outcomes of the requests of one or more clients.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Requests answered without an error.
    pub served: u64,
    /// The served requests that changed data.
    pub acknowledged: u64,
    /// The acknowledged writes that are not in the surviving history. It falls if a node that has
    /// them becomes their master again.
    pub lost: u64,
    /// Writes that were executed, but whose connection ended before the reply.
    pub unknown: u64,
    /// The unknown writes that were sent again, and changed data that already had their effect.
    pub done_twice: u64,
    /// MOVED replies.
    pub moved: u64,
    /// ASK replies.
    pub asked: u64,
    /// The refused requests. Each attempt of a real client counts.
    pub refusals: BTreeMap<Refusal, u64>,
}

impl Counts {
    /// The number of refused requests of all kinds.
    pub fn refused(&self) -> u64 {
        self.refusals.values().sum()
    }

    /// Adds the counts of `other`.
    pub fn add(&mut self, other: &Counts) {
        self.served += other.served;
        self.acknowledged += other.acknowledged;
        self.lost += other.lost;
        self.unknown += other.unknown;
        self.done_twice += other.done_twice;
        self.moved += other.moved;
        self.asked += other.asked;
        for (&kind, count) in &other.refusals {
            *self.refusals.entry(kind).or_default() += count;
        }
    }
}

/// The way in which writes left the surviving history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LossKind {
    /// A replica that lacked them replaced their master.
    Promotion,
    /// A master acknowledged them after it had been replaced.
    OutdatedMaster,
    /// Their master loaded a file that lacked them, or started empty.
    Restart,
    /// Their master became the replica of a node that lacked them.
    Demotion,
    /// Their slot went to another master without the key, or MIGRATE replaced the key.
    SlotTaken,
}

/// The writes of one client, acknowledged by one node, that one event has lost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    /// The client that sent them.
    pub client: ClientId,
    /// The node that acknowledged them.
    pub node: Port,
    /// The master that serves their keys without them; after a restart, `node` itself.
    pub survivor: Option<Port>,
    /// How they were lost.
    pub how: LossKind,
    /// The time at which the first was lost.
    pub at: Time,
    /// The promotion, restart or other event that lost them.
    pub cause: Option<EventId>,
    /// Their number; never 0.
    pub writes: u64,
    /// False if `writes` is an estimate, because some were too old to be known one by one.
    pub is_exact: bool,
    /// The time of the first acknowledgement.
    pub first_acknowledged: Time,
    /// The time of the last acknowledgement.
    pub last_acknowledged: Time,
    /// The first lost write of each key, up to [`Loss::EXAMPLES_MAX`].
    pub examples: Vec<LostWrite>,
}

impl Loss {
    /// The limit of `examples`.
    pub const EXAMPLES_MAX: usize = 16;
}

/// One write of a [`Loss`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LostWrite {
    /// The command's name in lower case; `exec` for a transaction.
    pub command: &'static str,
    /// A key that it changed.
    pub key: Option<KeyName>,
    /// The time at which the client got the reply.
    pub acknowledged_at: Time,
}

/// A period in which one node refused a client, or did not answer it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outage {
    /// The client that was refused first. Unnamed connections share their outages.
    pub client: ClientId,
    /// The node; `None` if the client tried an address that no node has.
    pub node: Option<Port>,
    /// The slot of the first refused request that had a key.
    pub slot: Option<Slot>,
    /// The time at which the first refused request was made.
    pub since: Time,
    /// The time of the last refusal.
    pub last: Time,
    /// The time at which such a request was served again, by any node.
    pub ended: Option<Time>,
    /// The kind of the first refusal.
    pub first_kind: Refusal,
    /// The refused requests; only kinds for which [`Refusal::is_outage`] holds.
    pub refusals: BTreeMap<Refusal, u64>,
    /// The event that stopped or paused the node, or changed its cluster state to fail, if that
    /// held at the first refusal.
    pub cause: Option<EventId>,
}

impl Outage {
    /// The number of refused requests of all kinds.
    pub fn refused(&self) -> u64 {
        self.refusals.values().sum()
    }
}

/// A write that was executed, although its client got no reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnknownWrite {
    /// The client that sent it.
    pub client: ClientId,
    /// The node that executed it.
    pub node: Port,
    /// The time of its execution.
    pub at: Time,
    /// The write.
    pub request: Request,
    /// The time at which it was probably done a second time.
    pub repeated_at: Option<Time>,
}
