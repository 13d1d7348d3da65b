//! The observations of a learner that a healthy cluster would not show, and their wording.
//!
//! They are derived from printed text alone, like all else on the board. So a fault has no mark
//! until the learner has seen it, and a mark stays until the learner looks again.

use hashslot_message::{Arg, Message, message, plural};
use hashslot_node::{Health, Opinion};
use serde::{Deserialize, Serialize};

use super::knowledge::{Contact, KnownNode, Seen, first_of, flag_of};

/// The error codes that report the state of a node. Others report a mistake in the command.
const TROUBLE_CODES: [&str; 11] = [
    "BUSY",
    "CLUSTERDOWN",
    "DENIED",
    "LOADING",
    "MASTERDOWN",
    "MISCONF",
    "NOGOODSLAVE",
    "NOQUORUM",
    "NOREPLICAS",
    "OOM",
    "TRYAGAIN",
];

/// An observation about a node that a healthy cluster would not show.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Surprise {
    /// It has not answered.
    Silent,
    /// It has refused the connection.
    Refuses,
    /// It has answered with an error of this code, which reports its own state.
    Error(String),
    /// Another node has flagged it.
    Flagged(Opinion),
    /// Its `cluster_state` is `fail`.
    ClusterDown,
    /// The link to its master is down.
    LinkDown,
    /// It has marked these slots as migrating or importing.
    OpenSlots(Vec<u16>),
    /// Another node lists it as `noaddr`.
    NoAddress,
    /// Another node lists it as `disconnected`, and has not flagged it yet.
    Disconnected,
    /// Some slots have no owner in its table.
    UnownedSlots,
    /// The tables of these two nodes give it different roles or slots.
    Disputed(u16, u16),
    /// `--cluster check`, started at this node, has found tables that differ.
    TablesDiffer,
    /// One of its replicas is not `online`.
    ReplicaNotReady,
    /// Its last write of the AOF or of a snapshot has failed.
    DiskError,
    /// It uses more than `maxmemory`, and evicts nothing.
    MemoryFull,
    /// It has rejected a connection because of `maxclients`.
    TooManyClients,
}

impl Surprise {
    /// Returns a few words for the card of the node.
    pub fn text(&self) -> Message {
        match self {
            Surprise::Silent => message!("does not answer"),
            Surprise::Refuses => message!("refuses connections"),
            Surprise::Error(code) => message!("answers with the error {code}", code),
            Surprise::Flagged(opinion) => {
                let flag = flag_of(*opinion);
                match opinion {
                    Opinion::Fail | Opinion::Odown => message!("has failed ({flag})", flag),
                    Opinion::Handshake => message!("has not joined yet ({flag})", flag),
                    _ => message!("may have failed ({flag})", flag),
                }
            }
            Surprise::ClusterDown => message!("says that the cluster is down"),
            Surprise::LinkDown => message!("has no link to its master"),
            Surprise::OpenSlots(slots) => plural!(
                slots.len(),
                "unfinished move of slot {slots}",
                "unfinished move of slots {slots}",
                slots = first_of(slots).unwrap_or_else(|| Message::verbatim("")),
            ),
            Surprise::NoAddress => message!("has no known address (noaddr)"),
            Surprise::Disconnected => message!("is not connected"),
            Surprise::UnownedSlots => message!("knows no owner for some slots"),
            Surprise::Disputed(one, other) => message!(
                "{one} and {other} disagree about this node",
                one = Arg::Node(*one),
                other = Arg::Node(*other),
            ),
            Surprise::TablesDiffer => message!("the nodes disagree about the slots"),
            Surprise::ReplicaNotReady => message!("a replica still waits for its copy"),
            Surprise::DiskError => message!("cannot write to its disk"),
            Surprise::MemoryFull => message!("is over its memory limit"),
            Surprise::TooManyClients => message!("has no room for more clients"),
        }
    }
}

impl KnownNode {
    /// Returns those of [`KnownNode::facts`] that `surprises` does not repeat.
    pub fn ordinary_facts(&self) -> Vec<Seen<Message>> {
        let mut ordinary = self.clone();
        ordinary.take_surprising_facts();
        ordinary.facts()
    }

    /// Adds the surprising ones among the other fields to `surprises`.
    pub(super) fn with_surprising_facts(mut self) -> KnownNode {
        let facts = self.clone().take_surprising_facts();
        self.surprises.splice(..0, facts);
        self
    }

    /// Clears the fields that are surprising, and returns them as surprises.
    fn take_surprising_facts(&mut self) -> Vec<Seen<Surprise>> {
        let facts = [
            take(&mut self.contact, |contact| match contact {
                Contact::Answers => None,
                Contact::Error(code) => {
                    TROUBLE_CODES.contains(&code.as_str()).then(|| Surprise::Error(code.clone()))
                }
                Contact::Refuses => Some(Surprise::Refuses),
                Contact::Silent => Some(Surprise::Silent),
            }),
            take(&mut self.opinion, |&opinion| {
                (opinion != Opinion::Ok).then_some(Surprise::Flagged(opinion))
            }),
            take(&mut self.health, |&health| {
                (health == Health::Fail).then_some(Surprise::ClusterDown)
            }),
            take(&mut self.is_linked, |&is_up| (!is_up).then_some(Surprise::LinkDown)),
            take(&mut self.open_slots, |slots| {
                (!slots.is_empty()).then(|| Surprise::OpenSlots(slots.clone()))
            }),
        ];
        facts.into_iter().flatten().collect()
    }
}

/// Clears `fact` if `judge` finds it surprising, and returns the surprise.
fn take<T>(
    fact: &mut Option<Seen<T>>,
    judge: impl Fn(&T) -> Option<Surprise>,
) -> Option<Seen<Surprise>> {
    let value = judge(&fact.as_ref()?.value)?;
    fact.take().map(|Seen { by, elapsed, .. }| Seen { value, by, elapsed })
}
