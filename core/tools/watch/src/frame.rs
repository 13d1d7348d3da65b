//! The output of the model: one moment, as the page shows it.
//!
//! Times are Unix milliseconds. Messages have the names of their nodes, also of forgotten ones.

use hashslot_message::{Message, message};
use hashslot_stage::observed::ObservedCluster;
use serde::{Deserialize, Serialize};

/// One moment of a watched cluster, with the timeline around it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Frame {
    /// The time of the moment's poll, which also identifies the moment.
    pub time_ms: u64,
    /// The time of the oldest moment that is kept.
    pub first_ms: u64,
    /// The time of the newest moment.
    pub last_ms: u64,
    /// The input of the stage.
    pub cluster: ObservedCluster,
    /// The distinct servers of the nodes, such as `Redis 7.0.15`.
    pub releases: Vec<String>,
    /// The number of nodes that have answered the poll.
    pub answered: usize,
    /// The sentence under the stage: a recent event, or else the state of the cluster.
    pub caption: Message,
    /// The things that cannot be seen, such as those that need a missing right.
    pub notes: Vec<Message>,
    /// The events of all moments that are kept, the oldest first.
    pub events: Vec<Event>,
}

/// A change from one poll to the next.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// The time of the first poll that has shown the change.
    pub time_ms: u64,
    /// The kind of change.
    pub kind: EventKind,
    /// The change as a sentence.
    pub text: Message,
}

/// The kind of an [`Event`], in ascending order of importance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum EventKind {
    /// A silent node answers again.
    Answers,
    /// No node marks a node as PFAIL or FAIL any more.
    Cleared,
    /// A node has another run id.
    Restarted,
    /// A node has another address.
    NewAddress,
    /// A node has appeared.
    Joined,
    /// No table lists a node any more.
    Forgotten,
    /// A slot is migrating or importing.
    SlotOpened,
    /// Slots have another owner, without a failover.
    SlotsMoved,
    /// A node replicates another master.
    NewReplica,
    /// No node reports `cluster_state:fail` any more.
    Up,
    /// A node has stopped answering the poller.
    Silent,
    /// A node is marked as PFAIL.
    Pfail,
    /// A node reports `cluster_state:fail`.
    Down,
    /// A node is marked as FAIL.
    Fail,
    /// A replica has become a master with slots.
    NewMaster,
}

impl EventKind {
    /// The label of the event's mark on the timeline.
    pub fn label(self) -> Message {
        match self {
            EventKind::Answers => message!("answers again"),
            EventKind::Cleared => message!("mark removed"),
            EventKind::Restarted => message!("restarted"),
            EventKind::NewAddress => message!("new address"),
            EventKind::Joined => message!("new node"),
            EventKind::Forgotten => message!("forgotten"),
            EventKind::SlotOpened => message!("open slot"),
            EventKind::SlotsMoved => message!("slots move"),
            EventKind::NewReplica => message!("new replica"),
            EventKind::Up => message!("cluster up"),
            EventKind::Silent => message!("no answer"),
            EventKind::Pfail => Message::verbatim("PFAIL"),
            EventKind::Down => message!("cluster down"),
            EventKind::Fail => Message::verbatim("FAIL"),
            EventKind::NewMaster => message!("new master"),
        }
    }
}
