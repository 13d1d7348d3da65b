//! Names of commit `cd5da01`, implemented with their successors.

use std::net::SocketAddrV4;
use std::ops::{Deref, DerefMut};
use std::sync::LazyLock;

use bytes::Bytes;

use crate::cluster::{Epochs, Times};
use crate::data::{self, Categories, Context, Flags, Keyspace, Outcome, Seen};
use crate::lesson::FrontMatter;
use crate::node::{Durable, Fact, Header, Node, PeerIdx, StateReason, Version};
use crate::view::english;
use crate::words::{ActorId, ConnId, NodeId, SlotSet};
use crate::world::actor::{Busy, Unfinished};
use crate::world::network::Network;
use crate::world::pipe::Segment;
use crate::world::{Event, Level, Session, Trace};

impl Session {
    /// Seeks to the next event that passes the filter.
    #[deprecated(note = "find the event in `Session::trace`, then call `Session::seek`")]
    pub fn step_event(&mut self, shows: impl Fn(&Event) -> bool) -> Option<Event> {
        let found = self.trace().from(self.position()).find(|event| shows(event)).cloned()?;
        self.seek(found.at);
        Some(found)
    }

    /// Seeks to the last earlier event that passes the filter.
    #[deprecated(note = "find the event in `Session::trace`, then call `Session::seek`")]
    pub fn back_event(&mut self, shows: impl Fn(&Event) -> bool) -> Option<Event> {
        let trace = self.trace();
        let past = (trace.start()..trace.at(self.now())).rev();
        let found = past.filter_map(|at| trace.get(at)).find(|event| shows(event)).cloned()?;
        self.seek(found.at);
        Some(found)
    }
}

#[deprecated(note = "use `Trace::keeps_traffic`")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Traffic {
    Yes,
    No,
}

#[doc(hidden)]
impl Trace {
    #[deprecated(note = "use `Trace::keeps_traffic` or `Trace::level`")]
    pub fn keeps(&self, is_traffic: Traffic) -> bool {
        match is_traffic {
            Traffic::Yes => self.keeps_traffic(),
            Traffic::No => self.level() >= Level::Facts,
        }
    }
}

#[doc(hidden)]
impl Network {
    #[deprecated(note = "use `Network::ends_of`")]
    pub fn far_end(&self, actor: ActorId, conn: ConnId) -> Option<(ActorId, ConnId)> {
        self.ends_of(actor, conn).map(|(_, far)| (far.actor, far.conn))
    }

    #[deprecated(note = "use `Network::under_way`")]
    pub fn each_under_way(&self, actor: ActorId, conn: ConnId, show: impl FnMut(&Segment)) {
        if let Some((near, _)) = self.ends_of(actor, conn) {
            self.under_way(near).for_each(show);
        }
    }
}

/// Keeps `busy.rest`, `busy.input` and `busy.facts`, which are fields of `busy.left` now.
#[doc(hidden)]
impl Deref for Busy {
    type Target = Unfinished;

    fn deref(&self) -> &Unfinished {
        &self.left
    }
}

#[doc(hidden)]
impl DerefMut for Busy {
    fn deref_mut(&mut self) -> &mut Unfinished {
        &mut self.left
    }
}

#[deprecated(note = "use `World::servers`")]
#[derive(Clone, Copy)]
pub struct Master<'a> {
    pub actor: ActorId,
    pub addr: SocketAddrV4,
    pub id: NodeId,
    pub config_epoch: u64,
    pub slots: &'a SlotSet,
    pub keyspace: &'a Keyspace,
}

impl<'a> Master<'a> {
    /// `None` for a replica.
    pub fn of(actor: ActorId, addr: SocketAddrV4, node: &'a Node) -> Option<Master<'a>> {
        node.is_master().then(|| Master {
            actor,
            addr,
            id: node.id(),
            config_epoch: node.config_epoch(),
            slots: node.own_slots(),
            keyspace: node.keyspace(),
        })
    }
}

#[doc(hidden)]
impl Node {
    #[deprecated(note = "use `Node::belief_about`")]
    pub fn times(&self, row: PeerIdx) -> Times {
        self.member().times(row)
    }

    #[deprecated(note = "internal to the simulator")]
    pub fn set_times(&mut self, row: PeerIdx, times: Times) {
        self.halves().0.set_times(row, times);
    }

    #[deprecated(note = "internal to the simulator")]
    pub fn link_to(&self, row: PeerIdx) -> Option<ConnId> {
        self.member().link_to(row)
    }

    #[deprecated(note = "internal to the simulator")]
    pub fn is_link_from(&self, row: PeerIdx, link: ConnId) -> bool {
        self.member().is_link_from(row, link)
    }

    #[deprecated(note = "internal to the simulator")]
    pub fn hear_on(&mut self, row: PeerIdx, link: ConnId) {
        let (member, server) = self.halves();
        member.hear_on(row, link, server);
    }

    #[deprecated(note = "internal to the simulator")]
    pub fn has_news(&self, row: PeerIdx, header: &Header) -> bool {
        self.member().has_news(row, header)
    }

    /// A vote is saved before it is sent, so nodes.conf has the last one.
    #[deprecated(note = "read `lastVoteEpoch` in `Durable::text`")]
    pub fn last_vote_epoch(&self) -> u64 {
        self.durable().epochs.last_vote
    }
}

#[doc(hidden)]
impl Durable {
    #[deprecated(note = "use `Node::saved_epoch`")]
    pub fn epochs(&self) -> Epochs {
        self.epochs
    }
}

#[doc(hidden)]
impl Header {
    #[deprecated(note = "use the field `seal`")]
    pub fn seal(&self) -> u64 {
        self.seal
    }
}

#[doc(hidden)]
impl Fact {
    /// The other node that a fact names. `None` for the facts added after `cd5da01`.
    #[deprecated(note = "match on the fact")]
    pub fn subject(&self) -> Option<NodeId> {
        match *self {
            Fact::PeerLearned { peer, .. }
            | Fact::PeerIdMismatch { peer, .. }
            | Fact::AddressChanged { peer, .. }
            | Fact::HostnameHeard { peer, .. }
            | Fact::PeerForgotten { peer }
            | Fact::GossipBlacklisted { peer, .. }
            | Fact::LinkLost { peer }
            | Fact::LinkRefused { peer }
            | Fact::LinkDropped { peer, .. }
            | Fact::LinkRestored { peer }
            | Fact::PfailSet { peer, .. }
            | Fact::PfailCleared { peer }
            | Fact::ReportAdded { peer, .. }
            | Fact::ReportDropped { peer, .. }
            | Fact::QuorumMissed { peer, .. }
            | Fact::FailSet { peer, .. }
            | Fact::FailHeard { peer, .. }
            | Fact::FailCleared { peer, .. }
            | Fact::FailKept { peer, .. }
            | Fact::ConfigEpochLearned { peer, .. }
            | Fact::PeerRoleChanged { peer, .. } => Some(peer),
            Fact::SlotsMoved { to, .. }
            | Fact::SlotGiven { to, .. }
            | Fact::SlotMigrating { to, .. } => Some(to),
            Fact::SlotImporting { from, .. } => Some(from),
            Fact::UpdateSent { about, .. } | Fact::UpdateIgnored { about, .. } => Some(about),
            Fact::ElectionScheduled { master, .. }
            | Fact::ElectionImpossible { master, .. }
            | Fact::ElectionStalled { master, .. }
            | Fact::FailoverAccepted { master, .. }
            | Fact::MasterPaused { master, .. }
            | Fact::CaughtUp { master, .. }
            | Fact::OrphanSeen { master }
            | Fact::MigrationRefused { master, .. } => Some(master),
            Fact::HandoverBegun { replica: peer, .. }
            | Fact::HandoverRefused { by: peer, .. }
            | Fact::FailoverTimedOut { peer } => Some(peer),
            Fact::VoteGranted { to, .. } | Fact::VoteRefused { to, .. } => Some(to),
            Fact::VoteReceived { from, .. } | Fact::VoteIgnored { from, .. } => Some(from),
            Fact::FailIgnored { from, .. } => Some(from),
            Fact::BecameMaster { of, .. }
            | Fact::BecameReplica { of, .. }
            | Fact::SyncAsked { of, .. }
            | Fact::FullSyncDone { of, .. }
            | Fact::PartialSyncDone { of, .. }
            | Fact::MasterLinkLost { of, .. }
            | Fact::MasterTimedOut { of } => Some(of),
            Fact::StateChanged { why: StateReason::OwnerFailed(peer), .. } => Some(peer),
            _ => None,
        }
    }
}

#[doc(hidden)]
impl Version {
    #[deprecated(note = "use `Version::Redis7`")]
    pub const V7_0: Version = Version::Redis7;
}

/// The renamed field of [`FrontMatter`].
pub struct FrontMatterAliases {
    #[deprecated(note = "use `version`")]
    pub redis: Version,
}

#[doc(hidden)]
impl Deref for FrontMatter {
    type Target = FrontMatterAliases;

    fn deref(&self) -> &FrontMatterAliases {
        match self.version {
            Version::Redis7 => &FrontMatterAliases { redis: Version::Redis7 },
            Version::Redis8 => &FrontMatterAliases { redis: Version::Redis8 },
            Version::Valkey8 => &FrontMatterAliases { redis: Version::Valkey8 },
            Version::Valkey9 => &FrontMatterAliases { redis: Version::Valkey9 },
        }
    }
}

/// The removed field of [`Outcome`]. It is always empty: no command of `cd5da01` blocked on keys.
pub struct OutcomeAliases {
    #[deprecated(note = "use `waits`")]
    pub block_on: Vec<Bytes>,
}

#[doc(hidden)]
impl Deref for Outcome {
    type Target = OutcomeAliases;

    fn deref(&self) -> &OutcomeAliases {
        static EMPTY: OutcomeAliases = OutcomeAliases { block_on: Vec::new() };
        &EMPTY
    }
}

#[doc(hidden)]
impl Context {
    #[deprecated(note = "use the field `seen`")]
    pub fn seen(&self) -> Seen {
        self.seen
    }
}

#[doc(hidden)]
impl Categories {
    #[deprecated(note = "use `Categories::with`")]
    pub const fn and(self, other: Categories) -> Categories {
        self.with(other)
    }
}

#[doc(hidden)]
impl Flags {
    #[deprecated(note = "use `Flags::with`")]
    pub const fn and(self, other: Flags) -> Flags {
        self.with(other)
    }
}

#[deprecated(note = "use `seal(Vec::new())`")]
pub fn empty_payload() -> Bytes {
    data::seal(Vec::new())
}

#[deprecated(note = "use `view::english::tables`")]
pub static TEMPLATES: LazyLock<Vec<(&str, &str)>> = LazyLock::new(|| {
    let mut all: Vec<_> = english::tables().flatten().copied().collect();
    all.sort_unstable();
    all
});
