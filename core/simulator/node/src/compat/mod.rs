//! Deprecated names of earlier releases. Nothing in hashslot uses them; `hashslot-core` exports
//! them at their old paths.

#![allow(deprecated, missing_docs)]

mod methods;
mod node;

use hashslot_base::{ConnId, NodeId};

use crate::cluster::{Epochs, Times};
use crate::{Fact, Header, Node, NodesConf, PeerIdx, StateReason, Version};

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
        self.nodes_conf().epochs.last_vote
    }
}

#[doc(hidden)]
impl NodesConf {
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
