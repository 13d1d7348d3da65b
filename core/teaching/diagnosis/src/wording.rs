//! The choice between the wording for simulated and for real clusters, and shared phrases.

use std::collections::BTreeSet;

use hashslot_base::SlotSet;
use hashslot_message::{Arg, Message, Sentence, ToArg, message, plural, sentence};
use hashslot_sim::requests::{ClientId, ClientRecord, Identity, KeyName, Loss, LossKind};
use hashslot_sim::step::Port;
use hashslot_view::{Actor, Names};

use crate::evidence::Absence;
use crate::evidence::past::Past;
use crate::status;

/// The kind of evidence behind a finding, which limits what the finding's sentence may claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wording {
    /// A simulated world, where the state of every process is known.
    World,
    /// The tables of a real cluster. They show that a node does not answer, but not why.
    Paste,
}

impl Wording {
    /// Formats `slots` as a count for a simulated cluster, and as ranges for a real one.
    pub(crate) fn slots(self, slots: &SlotSet) -> Arg {
        match self {
            Wording::World => slots.to_arg(),
            Wording::Paste => slot_ranges(slots).to_arg(),
        }
    }
}

/// Lists slots as ranges: `slot 5061`, or `slots 0-99 and 200`.
pub fn slot_ranges(slots: &SlotSet) -> Message {
    let ranges = Arg::abridged(slots.ranges().into_iter().map(Arg::verbatim));
    plural!(slots.len(), "slot {ranges}", "slots {ranges}", ranges)
}

/// States why the process of `node` does not handle commands.
pub fn process_state(node: Port, absence: Absence) -> Sentence {
    match absence {
        Absence::Ended => sentence!("status-ended", "{node} is not running.", node),
        Absence::Paused => sentence!("status-paused", "{node} is paused.", node),
        Absence::Blocked => status::blocked(node),
        Absence::NewId | Absence::Unreachable => unreachable!("these are no states of a process"),
    }
}

/// Names clients of the record of requests, each once. All prompts count as one client.
pub(crate) fn clients(ids: impl IntoIterator<Item = ClientId>, past: &Past) -> Message {
    let record = past.session.world().requests();
    let name = |id| client(record.client(id), past.names);
    let names = Vec::from_iter(ids.into_iter().map(name).collect::<BTreeSet<Message>>());
    match &names[..] {
        [only] => only.clone(),
        [first, second] => message!("{first} and {second}", first, second),
        _ => plural!(names.len(), "{count} client", "{count} clients"),
    }
}

fn client(client: &ClientRecord, names: &Names) -> Message {
    let named = |name: Arg| message!("the client {name}", name);
    match &client.identity {
        Identity::Workload(_) => message!("the workload"),
        Identity::Shop(_) => message!("the shop"),
        Identity::Simulated(actor, _) => match names.typed(*actor) {
            Actor::Prompt(_) => message!("your client"),
            other => named(other.to_arg()),
        },
        Identity::Named(name) | Identity::Library(name) => named(Arg::verbatim(name)),
        Identity::Connection(conn) => {
            message!("the client on connection {number}", number = conn.0)
        }
        Identity::Others => message!("other clients"),
    }
}

/// Formats a command of the record of requests: `INCR counter`.
pub fn command(name: &str, key: Option<KeyName>) -> String {
    // These commands change keys without naming them.
    let key = key.filter(|_| !matches!(name, "exec" | "flushall" | "flushdb" | "swapdb"));
    let name = name.to_ascii_uppercase();
    key.map_or_else(|| name.clone(), |key| format!("{name} {key}"))
}

/// States how the writes of `loss` left the surviving history.
pub fn loss_reason(loss: &Loss) -> Message {
    let peer = loss.survivor.map_or_else(|| message!("another node").to_arg(), |at| at.to_arg());
    match loss.how {
        LossKind::Promotion => message!("This data never reached {peer}, which took over.", peer),
        LossKind::OutdatedMaster => {
            message!("{peer} was a master of the same keys at that time, and its claim won.", peer)
        }
        LossKind::Restart => message!("This data did not survive a restart."),
        LossKind::Demotion => {
            message!("The last node with this data had to copy a master that lacks it.")
        }
        LossKind::SlotTaken => message!("The slot went to {peer} without this data.", peer),
    }
}
