//! The points on which the tables of several nodes differ.

use std::collections::BTreeMap;

use hashslot_base::{SLOT_COUNT, Slot, SlotSet};
use hashslot_diagnosis::slot_ranges;
use hashslot_diagnosis::sorting::Arrange;
use hashslot_message::{Message, message};

use crate::copy::layout::Layout;
use crate::copy::snapshot::View;
use crate::nodes::{address, short_id};
use crate::paste::Row;
use crate::report::{Disagreement, Opinion, Text};

const COUNT_MAX: usize = 20;

/// Lists a bounded number of differences between the node tables: in the cluster state, in slot
/// owners, and then in the entry of each node.
pub fn list(layout: &Layout, names: &[String]) -> Vec<Disagreement<Text>> {
    let views = &layout.snapshot.views;
    let among = |subject: Message, values: Vec<Option<Message>>| {
        let mut opinions: Vec<Opinion<Text>> = Vec::new();
        for (&node, value) in layout.observers.iter().zip(values) {
            let (Some(value), name) = (value.map(Text::from), names[node].clone()) else {
                continue;
            };
            match opinions.iter_mut().find(|opinion| opinion.value == value) {
                Some(opinion) => opinion.nodes.push(name),
                None => opinions.push(Opinion { value, nodes: vec![name] }),
            }
        }
        opinions.arrange_by(|opinion| std::cmp::Reverse(opinion.nodes.len()));
        (opinions.len() > 1).then_some(Disagreement { subject: subject.into(), opinions })
    };
    let state = |view: &View| {
        Some(Message::verbatim(&layout.snapshot.info(view.myself, "cluster_state")?.value))
    };
    let states = among(message!("The cluster state"), views.iter().map(state).collect());
    let owners = contested_slots(layout).into_iter().filter_map(|(owners, slots)| {
        let name = |(view, owner): (&View, Option<usize>)| match owner {
            Some(node) => Some(Message::verbatim(&names[node])),
            None => (!view.is_partial).then(|| message!("nobody")),
        };
        let subject = message!("The owner of {slots}", slots = slot_ranges(&slots));
        among(subject, views.iter().zip(owners).map(name).collect())
    });
    let role = |row: &Row| match row.master {
        Some(id) => {
            let master =
                layout.index_of(id).map_or_else(|| short_id(id), |node| names[node].clone());
            message!("replica of {master}", master)
        }
        None => message!("master"),
    };
    let nodes = layout.members.iter().zip(names).flat_map(|(member, name)| {
        let rows = || views.iter().map(|view| (view, view.row(member.row.id)));
        let state = |(view, row): (&View, Option<&Row>)| {
            row.map(state_of).or_else(|| (!view.is_partial).then(|| message!("not known")))
        };
        let known_address =
            |row: &Row| address(row).filter(|_| !row.host.is_empty()).map(Message::verbatim);
        [
            among(message!("The state of {name}", name), rows().map(state).collect()),
            among(
                message!("The role of {name}", name),
                rows().map(|(_, row)| row.map(role)).collect(),
            ),
            among(
                message!("The address of {name}", name),
                rows().map(|(_, row)| row.and_then(known_address)).collect(),
            ),
        ]
    });
    states.into_iter().chain(owners).chain(nodes.flatten()).take(COUNT_MAX).collect()
}

/// The most severe flag of a CLUSTER NODES entry, or else its link state, as Redis prints them.
fn state_of(row: &Row) -> Message {
    match ["noaddr", "fail", "fail?"].into_iter().find(|flag| row.has(flag)) {
        Some(flag) => Message::verbatim(flag),
        None if row.is_connected => message!("ok"),
        None => Message::verbatim("disconnected"),
    }
}

/// Finds the slots on whose owner the node tables disagree. Each group of slots comes with the
/// index of its owner in every table.
fn contested_slots(layout: &Layout) -> Vec<(Vec<Option<usize>>, SlotSet)> {
    let owners_in = |view: &View| {
        let mut owners = vec![None; usize::from(SLOT_COUNT)];
        for row in &view.rows {
            for range in &row.slots {
                owners[range.first.index()..=range.last.index()].fill(layout.index_of(row.id));
            }
        }
        owners
    };
    let tables: Vec<Vec<Option<usize>>> = layout.snapshot.views.iter().map(owners_in).collect();
    let mut groups: BTreeMap<Vec<Option<usize>>, SlotSet> = BTreeMap::new();
    for slot in Slot::all() {
        let owners = || tables.iter().map(|table| table[slot.index()]);
        if owners().any(|owner| owner != tables[0][slot.index()]) {
            groups.entry(owners().collect()).or_default().insert(slot);
        }
    }
    let mut groups: Vec<_> = groups.into_iter().collect();
    groups.arrange_by(|(_, slots)| slots.iter().next());
    groups
}
