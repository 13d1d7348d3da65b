//! A real cluster as seen from outside, and its picture.
//!
//! An observer knows only replies. So there is no process state, message or network fault here,
//! and a node that does not answer is never drawn as stopped.

mod picture;

use hashslot_base::{SimDuration, SlotRange};
use hashslot_message::{Message, message};
use hashslot_node::Opinion;
use hashslot_view::scene::OpenSlot;
use hashslot_view::{RoleOnStage, SlotArc};
use serde::{Deserialize, Serialize};

/// The observed state of a real cluster at one moment.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ObservedCluster {
    /// The nodes, sorted by `port`.
    pub nodes: Vec<ObservedNode>,
    /// The slot ranges and their owners; empty if no node's table could be read.
    pub ring: Vec<SlotArc>,
}

/// The observed state of a real node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ObservedNode {
    /// The stable key by which roles, slots and messages refer to the node. It is not displayed.
    pub port: u16,
    /// The title of the card.
    pub name: String,
    /// The node's name in the lesson that is replayed.
    pub alias: Option<String>,
    /// The node's host and port.
    pub address: String,
    /// The index of the node's shard, which decides its column and colour.
    pub shard: u16,
    /// The last known role.
    pub role: RoleOnStage,
    /// The outcome of the latest poll.
    pub contact: Contact,
    /// The slots that the node claims.
    pub slots: Vec<SlotRange>,
    /// The number of keys, if known.
    pub keys: Option<u64>,
    /// The command rate without the observer's own commands, if known.
    pub commands_per_second: Option<u64>,
    /// A replica's link to its master, if known.
    pub link: Option<ObservedLink>,
    /// Whether the node reports `cluster_state:fail`.
    pub is_cluster_down: bool,
    /// The slots that the node migrates or imports.
    pub open: Vec<OpenSlot>,
    /// Each other node whose current table lists this one, with its flag for this one.
    pub opinions: Vec<(u16, Opinion)>,
    /// The ranges in which the node's current table differs from [`ObservedCluster::ring`].
    pub dissent: Vec<SlotArc>,
    /// The node's recent promotion to master.
    pub promotion: Option<Promotion>,
}

/// The outcome of polling a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Contact {
    /// The node replied.
    Answers,
    /// The node was discovered, but not polled yet.
    Pending,
    /// The node did not reply. It may be stopped, paused, or unreachable only for the observer.
    Silent {
        /// The age of its last reply; `None` if there was none.
        last_answer: Option<SimDuration>,
    },
    /// The node rejected the connection or the login.
    Refuses,
    /// The node is loading its data set.
    Loading,
}

/// The state of a replication link, as the replica reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ObservedLink {
    /// The replica is not connected.
    Down,
    /// A full resync is in progress.
    Syncing,
    /// The replica is connected.
    Up {
        /// The difference of the offsets; `None` if the master's is not known.
        lag_bytes: Option<u64>,
    },
}

/// A replica's promotion to master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Promotion {
    /// The time since it was first observed.
    pub ago: SimDuration,
    /// The new master's config epoch.
    pub epoch: u64,
}

impl ObservedCluster {
    /// The node with the key `port`.
    pub fn node(&self, port: u16) -> Option<&ObservedNode> {
        self.nodes.iter().find(|node| node.port == port)
    }

    /// The slot ranges about whose owner the nodes disagree, sorted and merged.
    pub(crate) fn disputed_slots(&self) -> Vec<SlotRange> {
        let dissent = self.nodes.iter().flat_map(|node| &node.dissent);
        let mut ranges: Vec<SlotRange> = dissent.map(|arc| arc.slots).collect();
        ranges.sort_by_key(|range| range.first);
        ranges.dedup_by(|next, kept| {
            let touches = next.first.number() <= kept.last.number() + 1;
            if touches {
                kept.last = kept.last.max(next.last);
            }
            touches
        });
        ranges
    }
}

impl Contact {
    /// The note in a card's header, as `[long form, short form]`; `None` if the node answers.
    pub(crate) fn note(self) -> Option<[Message; 2]> {
        Some(match self {
            Contact::Answers => return None,
            Contact::Pending => [message!("not asked yet"), message!("new")],
            Contact::Silent { .. } => [message!("no answer"), message!("silent")],
            Contact::Refuses => [message!("refuses us"), message!("refuses")],
            Contact::Loading => [message!("busy with loading"), message!("loading")],
        })
    }
}

impl ObservedNode {
    /// The alias, unless it only repeats the name.
    pub(crate) fn distinct_alias(&self) -> Option<&str> {
        self.alias.as_deref().filter(|alias| *alias != self.name)
    }

    pub(crate) fn is_silent(&self) -> bool {
        matches!(self.contact, Contact::Silent { .. })
    }

    /// The nodes that have given this one `flag`.
    pub(crate) fn flagged_by(&self, flag: Opinion) -> Vec<u16> {
        self.opinions.iter().filter(|(_, opinion)| *opinion == flag).map(|&(by, _)| by).collect()
    }
}
