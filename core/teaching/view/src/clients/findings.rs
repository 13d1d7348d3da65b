//! The wording of a real client's mistakes: evidence, advice, and the page that explains each.

use std::collections::BTreeSet;

use hashslot_base::{SimDuration, Time};
use hashslot_message::{Message, message, plural};
use hashslot_sim::requests::{KeyPair, Mistake, MistakeKind, Request};
use serde::{Deserialize, Serialize};

use crate::Incompatibility;

/// A mistake of a real client, described for its author.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    /// The stable name of the mistake: [`MistakeKind::name`].
    pub kind: String,
    /// Whether the nodes' traffic proves the mistake. Otherwise its texts say "probably".
    pub is_certain: bool,
    /// The number of occurrences.
    pub count: u64,
    /// The time of the first occurrence, since the cluster was formed.
    pub elapsed: SimDuration,
    /// A label of a few words.
    pub title: Message,
    /// What the client does, and the first request that showed it.
    pub evidence: Message,
    /// What to change.
    pub advice: Message,
    /// The path of the English page that explains it, relative to the root of the site.
    pub answer: String,
    /// The port of the node that saw the first occurrence.
    #[serde(default)]
    pub node: Option<u16>,
    /// The different requests with keys of several slots, sorted by kind.
    #[serde(default)]
    pub examples: Vec<Example>,
}

/// A request with keys of several slots.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Example {
    /// The kind under which the doctor reports such a request.
    pub kind: Incompatibility,
    /// A sentence with the command, two of its keys and their slots.
    pub text: Message,
}

impl Example {
    fn of(pair: &KeyPair) -> Example {
        let (kind, command) = match pair.command {
            "exec" => (Incompatibility::CrossSlotTransaction, "multi"),
            name if pair.is_script() => (Incompatibility::CrossSlotScript, name),
            name => (Incompatibility::CrossSlotCommand, name),
        };
        let [key, other] = pair.keys;
        let text = message!(
            "{command} uses {key} (slot {slot}) with {other} (slot {other_slot}).",
            command = command.to_ascii_uppercase(),
            key = key.to_string(),
            slot = key.slot(),
            other = other.to_string(),
            other_slot = other.slot(),
        );
        Example { kind, text }
    }
}

impl Finding {
    /// Describes `mistake`. `origin` is the time at which the cluster was formed.
    pub fn of(mistake: &Mistake, origin: Time) -> Finding {
        let Mistake { kind, count, .. } = *mistake;
        let repeated = (count > 1)
            .then(|| plural!(count, "This happened {count} time.", "This happened {count} times."));
        let mut examples: Vec<Example> = mistake.pairs.iter().map(Example::of).collect();
        examples.sort_by_key(|example| example.kind);

        Finding {
            kind: kind.name().to_owned(),
            is_certain: kind.is_certain(),
            count,
            elapsed: mistake.first_at.since(origin),
            title: title(kind),
            evidence: example(mistake).into_iter().chain(repeated).fold(claim(kind), Message::then),
            advice: advice(kind, &examples),
            answer: answer(kind).to_owned(),
            node: Some(mistake.node.number()),
            examples,
        }
    }

    /// The evidence, followed by the advice.
    pub fn message(&self) -> Message {
        self.evidence.clone().then(self.advice.clone())
    }
}

fn title(kind: MistakeKind) -> Message {
    match kind {
        MistakeKind::NoSlotMap => message!("no slot map"),
        MistakeKind::NoAsking => message!("no ASKING"),
        MistakeKind::AskKeptInMap => message!("ASK kept in the map"),
        MistakeKind::NoRefresh => message!("no refresh after a failover"),
        MistakeKind::NoTimeout => message!("probably no timeout"),
        MistakeKind::BlindRetry => message!("probably a blind retry"),
        MistakeKind::CrossSlot => message!("keys in different slots"),
        MistakeKind::NoClusterClient => message!("not a cluster client"),
        MistakeKind::OtherDatabase => Incompatibility::OtherDatabase.title(),
        MistakeKind::UndeclaredKey => Incompatibility::UndeclaredKey.title(),
        MistakeKind::SortPattern => Incompatibility::SortPattern.title(),
    }
}

fn claim(kind: MistakeKind) -> Message {
    match kind {
        MistakeKind::NoSlotMap => message!("The client does not remember which node owns a slot."),
        MistakeKind::NoAsking => message!("The client follows ASK without sending ASKING."),
        MistakeKind::AskKeptInMap => message!("The client treats ASK like MOVED."),
        MistakeKind::NoRefresh => {
            message!("The client does not look for the new master after a failover.")
        }
        MistakeKind::NoTimeout => message!("The client probably has no timeout for replies."),
        MistakeKind::BlindRetry => {
            message!("The client probably repeats a write when it gets no reply.")
        }
        MistakeKind::CrossSlot => message!("The client puts keys of several slots in one request."),
        MistakeKind::NoClusterClient => {
            message!("The client is not a cluster client: it does not follow MOVED.")
        }
        MistakeKind::OtherDatabase => Incompatibility::OtherDatabase.problem(),
        MistakeKind::UndeclaredKey => Incompatibility::UndeclaredKey.problem(),
        MistakeKind::SortPattern => Incompatibility::SortPattern.problem(),
    }
}

/// Describes the first occurrence; `None` if the record lacks a part of it.
fn example(mistake: &Mistake) -> Option<Message> {
    let Mistake { node, other, waited, .. } = *mistake;
    let request = mistake.request.as_ref().map(request_text);
    Some(match mistake.kind {
        MistakeKind::NoSlotMap => message!(
            "It sent {request} to {node}, although MOVED had already named {owner}.",
            request = request?,
            node,
            owner = other?,
        ),
        MistakeKind::NoAsking => message!(
            "After ASK, it sent only {request} to {node}, which answered MOVED.",
            request = request?,
            node,
        ),
        MistakeKind::AskKeptInMap => message!(
            "After an earlier ASK, it sent {request} directly to {node}, which did not own the \
             slot yet.",
            request = request?,
            node,
        ),
        MistakeKind::NoRefresh if request.is_none() => message!(
            "{duration} after {master} replaced {node}, the client had neither asked for the slot \
             map nor used {master}.",
            duration = waited?,
            master = other?,
            node,
        ),
        MistakeKind::NoRefresh => message!(
            "{duration} after {master} took over, the client still sent {request} to {node}.",
            request = request?,
            duration = waited?,
            master = other?,
            node,
        ),
        MistakeKind::NoTimeout => {
            message!("It waited {duration} for a reply from {node}.", duration = waited?, node)
        }
        MistakeKind::BlindRetry => message!(
            "{request} ran, but its reply never arrived. Then the same write ran again on {node}.",
            request = request?,
            node,
        ),
        MistakeKind::CrossSlot => {
            message!("{node} answered {request} with CROSSSLOT.", node, request = request?)
        }
        MistakeKind::NoClusterClient => message!(
            "{node} redirected {request} to {owner}, where it never arrived.",
            node,
            request = request?,
            owner = other?,
        ),
        MistakeKind::OtherDatabase | MistakeKind::SortPattern => {
            message!("{node} refused {request}.", node, request = request?)
        }
        MistakeKind::UndeclaredKey => message!(
            "{node} stopped {request} at a key of another slot. Earlier writes of the script stay.",
            node,
            request = request?,
        ),
    })
}

/// Formats the command and its first key; the record has no values.
fn request_text(request: &Request) -> String {
    let command = request.command.to_ascii_uppercase();
    match request.key {
        Some(key) => format!("{command} {key}"),
        None => command,
    }
}

fn advice(kind: MistakeKind, examples: &[Example]) -> Message {
    match kind {
        MistakeKind::NoSlotMap => message!(
            "Load the slot map with CLUSTER SLOTS, send each command to the owner of its slot, \
             and update the map after MOVED. If you have a map, check how you compute the slot."
        ),
        MistakeKind::NoAsking => {
            message!("Send ASKING and then the command, both on the same connection.")
        }
        MistakeKind::AskKeptInMap => {
            message!("Follow ASK for one command only. Change the slot map only after MOVED.")
        }
        MistakeKind::NoRefresh => message!(
            "After MOVED, a connection error or a timeout, reload the slot map from any node. With \
             Sentinel, ask a Sentinel for the master."
        ),
        MistakeKind::NoTimeout => message!(
            "Set a timeout of a few seconds. When it expires, close the connection and look for \
             the master again."
        ),
        MistakeKind::BlindRetry => message!(
            "A write without a reply may have run. Repeat it only if it can safely run twice. \
             Otherwise, report the error to the caller."
        ),
        MistakeKind::CrossSlot => cross_slot_advice(examples),
        MistakeKind::NoClusterClient => message!(
            "Use the cluster client of your library, or redis-cli with -c. If you have one, check \
             that it can reach the address in the MOVED reply."
        ),
        MistakeKind::OtherDatabase => Incompatibility::OtherDatabase.advice(),
        MistakeKind::UndeclaredKey => Incompatibility::UndeclaredKey.advice(),
        MistakeKind::SortPattern => Incompatibility::SortPattern.advice(),
    }
}

/// The doctor's advice for each kind among the examples. Of several, each follows its problem.
fn cross_slot_advice(examples: &[Example]) -> Message {
    let kinds: BTreeSet<Incompatibility> = examples.iter().map(|example| example.kind).collect();
    let parts = kinds.iter().map(|kind| match kinds.len() {
        1 => kind.advice(),
        _ => kind.problem().then(kind.advice()),
    });
    parts.reduce(Message::then).unwrap_or_else(|| Incompatibility::CrossSlotCommand.advice())
}

fn answer(kind: MistakeKind) -> &'static str {
    match kind {
        MistakeKind::NoSlotMap | MistakeKind::NoClusterClient => {
            "read/answers/how-a-client-routes.html"
        }
        MistakeKind::NoAsking | MistakeKind::AskKeptInMap => "read/answers/moved-or-ask.html",
        MistakeKind::NoRefresh | MistakeKind::NoTimeout | MistakeKind::BlindRetry => {
            "read/answers/client-after-failover.html"
        }
        MistakeKind::CrossSlot | MistakeKind::SortPattern => "read/answers/hash-tags.html",
        MistakeKind::OtherDatabase => "read/answers/why-no-select.html",
        MistakeKind::UndeclaredKey => "read/answers/transactions-and-lua.html",
    }
}
