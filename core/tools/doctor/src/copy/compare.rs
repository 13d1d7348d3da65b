//! Compares the views of the real nodes with those of their simulated counterparts.

use std::collections::BTreeMap;

use hashslot_base::NodeId;
use hashslot_diagnosis::sorting::Arrange;
use hashslot_message::{Message, message};

use super::aspect::Aspect;
use super::layout::Layout;
use super::snapshot::{View, is_flagged};
use crate::paste::{PartKind, Row};

/// The state that one node reports in CLUSTER NODES, CLUSTER INFO and INFO replication.
pub struct Observed<'a> {
    pub view: &'a View,
    /// `cluster_state`: `ok` or `fail`.
    pub state: Option<&'a str>,
    /// `master_link_status`: `up` or `down`. A master has none.
    pub master_link: Option<&'a str>,
}

/// One comparable part of a node's view, with its real and its simulated value.
pub struct Property {
    pub aspect: Aspect,
    /// The index of the node that reported the value; `None` if only one node table was pasted.
    pub observer: Option<usize>,
    pub real: Message,
    pub copy: Message,
    /// Whether the real value differs from that of a healthy cluster.
    pub is_fault: bool,
    pub weight: Weight,
}

/// How much a mismatch between the real and the simulated cluster affects the diagnosis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Weight {
    /// The value changes all the time, as the link to a failed node does.
    Transient,
    Detail,
    /// The difference gives the simulated cluster other problems than the real one has.
    Essential,
}

impl Property {
    pub fn differs(&self) -> bool {
        self.real != self.copy
    }

    /// Describes the real and the simulated value. `names` are the real names of the nodes.
    pub fn difference(&self, names: &[String]) -> Message {
        let (aspect, real, copy) = (self.aspect.label(names), &self.real, &self.copy);
        match self.observer.map(|node| &names[node]) {
            Some(observer) => message!(
                "{aspect}, as {observer} sees it: {real} in your cluster, {copy} in the copy.",
                aspect,
                observer,
                real,
                copy
            ),
            None => {
                message!(
                    "{aspect}: {real} in your cluster, {copy} in the copy.",
                    aspect,
                    real,
                    copy
                )
            }
        }
    }
}

/// Pairs each attribute that the real node `observer` reports with its simulated value. `ids` are
/// the initial ids of the simulated nodes, and `names` their display names.
pub fn properties(
    layout: &Layout,
    observer: usize,
    (real, copy): (&Observed, &Observed),
    ids: &[NodeId],
    names: &[String],
) -> Vec<Property> {
    let real_ids: Vec<NodeId> = layout.members.iter().map(|member| member.row.id).collect();
    let copy: BTreeMap<Aspect, Value> =
        values(copy, ids, names).into_iter().map(|value| (value.aspect, value)).collect();
    let compare = |value: Value| {
        let other = copy.get(&value.aspect);
        let is_flagged_in_one = other.is_none_or(|other| other.is_flagged != value.is_flagged);
        Property {
            weight: if is_flagged_in_one { Weight::Essential } else { value.weight },
            copy: other.map_or_else(none, |other| other.text.clone()),
            aspect: value.aspect,
            observer: (layout.observers.len() > 1).then_some(observer),
            real: value.text,
            is_fault: value.is_fault,
        }
    };
    let mut values = values(real, &real_ids, names);
    // `redis-cli --cluster check` shows neither the open slots nor the flags of the queried node.
    if real.view.kind == PartKind::ClusterCheck {
        values.retain(|value| value.weight == Weight::Essential);
    }
    values.into_iter().map(compare).collect()
}

/// The value of a `Property` in either the real or the simulated cluster.
struct Value {
    aspect: Aspect,
    text: Message,
    is_fault: bool,
    weight: Weight,
    /// Whether the value says that a node is not reached.
    is_flagged: bool,
}

fn none() -> Message {
    message!("none")
}

/// Wraps `text`, a value as Redis prints it, which is never translated.
fn value(aspect: Aspect, text: String, weight: Weight) -> Value {
    let text = if text.is_empty() { none() } else { Message::verbatim(text) };
    Value { aspect, text, is_fault: false, weight, is_flagged: false }
}

fn values(observed: &Observed, ids: &[NodeId], names: &[String]) -> Vec<Value> {
    let count = |aspect, count: usize, weight| Value {
        is_fault: count > 0,
        ..value(aspect, count.to_string(), weight)
    };
    let view = observed.view;
    let mut all = Vec::from_iter(observed.state.map(|state| Value {
        is_fault: state != "ok",
        ..value(Aspect::ClusterState, state.to_owned(), Weight::Detail)
    }));
    all.push(count(Aspect::UnassignedSlots, view.unassigned().len().into(), Weight::Essential));
    all.push(count(Aspect::Handshakes, view.handshakes.len(), Weight::Transient));
    let name_of =
        |id: NodeId| ids.iter().position(|known| *known == id).map(|index| names[index].as_str());
    for (node, &id) in ids.iter().enumerate() {
        let Some(row) = view.row(id) else { continue };
        all.extend(values_of_row(row, node, name_of));
        // A replica reports its link to a hung master as up until `repl-timeout` expires.
        let is_lost = row.master.and_then(|master| view.row(master)).is_some_and(is_flagged);
        let weight = if is_lost { Weight::Transient } else { Weight::Detail };
        all.extend(observed.master_link.filter(|_| id == view.myself).map(|link| Value {
            is_fault: link != "up",
            ..value(Aspect::ReplicationLink(node), link.to_owned(), weight)
        }));
    }
    all
}

fn values_of_row<'a>(
    row: &Row,
    node: usize,
    name_of: impl Fn(NodeId) -> Option<&'a str>,
) -> [Value; 5] {
    let is_usual = |flag: &String| ["myself", "master", "slave"].contains(&flag.as_str());
    let link = if row.is_connected { "connected" } else { "disconnected" };
    let link_weight = if is_flagged(row) { Weight::Transient } else { Weight::Detail };
    let slots: Vec<String> =
        row.slots.iter().map(|range| format!("{}-{}", range.first, range.last)).collect();
    let open = row.open_slots.iter().map(|open| {
        let state = if open.is_importing { "IMPORTING" } else { "MIGRATING" };
        format!("{} {state} {}", open.slot, open.peer.and_then(&name_of).unwrap_or("unknown"))
    });
    let open = open.collect::<Vec<String>>().join(", ");
    let master = match row.master.map(&name_of) {
        Some(Some(name)) => Message::verbatim(name),
        Some(None) => message!("unknown"),
        None => none(),
    };
    [
        Value {
            is_fault: !row.flags.iter().all(is_usual),
            is_flagged: is_flagged(row),
            ..value(Aspect::Flags(node), flags(row).join(","), Weight::Detail)
        },
        Value { text: master, ..value(Aspect::Master(node), String::new(), Weight::Essential) },
        Value {
            is_fault: !row.is_connected,
            ..value(Aspect::BusLink(node), link.to_owned(), link_weight)
        },
        value(Aspect::Slots(node), slots.join(" "), Weight::Essential),
        Value {
            is_fault: !open.is_empty(),
            ..value(Aspect::OpenSlots(node), open, Weight::Detail)
        },
    ]
}

/// A node's flags: `myself` first, then the role, then the rest.
pub fn flags(row: &Row) -> Vec<&str> {
    let mut flags: Vec<&str> = row.flags.iter().map(String::as_str).collect();
    flags.arrange_by(|flag| (*flag != "myself", !["master", "slave"].contains(flag)));
    flags
}
