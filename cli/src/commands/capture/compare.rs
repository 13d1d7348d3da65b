//! Compares the view of the real node with that of its simulated counterpart.

use std::collections::BTreeMap;

use hashslot::real::NodeEntry;
use hashslot_core::base::NodeId;

use super::layout::{Layout, handshakes, open_slots, port};
use super::quoted;
use super::snapshot::{Snapshot, VALIDITY_FACTOR, View, unassigned_slots};

/// The result of a capture, as sentences for the user.
pub struct Report {
    /// Faults of the real cluster that the lesson reproduces.
    pub reproduced: Vec<String>,
    pub not_reproduced: Vec<String>,
    pub unchecked: Vec<String>,
}

impl Report {
    /// Compares the snapshot with the simulated view `lab`. `lab_ids` are the initial node IDs of
    /// the simulated nodes, in layout order.
    pub fn new(snapshot: &Snapshot, layout: &Layout, lab: &View, lab_ids: &[NodeId]) -> Report {
        let real_ids: Vec<NodeId> = layout.rows.iter().map(|row| row.id).collect();
        let lab = properties(lab, lab_ids);
        let lab: BTreeMap<&str, &str> = lab.iter().map(|it| (&*it.name, &*it.value)).collect();
        let mut report = Report {
            reproduced: Vec::new(),
            not_reproduced: Vec::new(),
            unchecked: snapshot.unchecked.clone(),
        };
        for Property { name, value, is_fault } in properties(&snapshot.view, &real_ids) {
            let (real, in_lab) = (quoted(&value), lab.get(&*name).copied().unwrap_or("none"));
            if in_lab != value {
                let in_lab = quoted(in_lab);
                let text = format!("{name}: {real} in the real cluster, {in_lab} in the lesson.");
                report.not_reproduced.push(text);
            } else if is_fault {
                report.reproduced.push(format!("{name}: {real}."));
            }
        }
        report.add_stuck_replicas(snapshot, layout);
        report
    }

    fn add_stuck_replicas(&mut self, snapshot: &Snapshot, layout: &Layout) {
        let ignores_age = snapshot.setting(VALIDITY_FACTOR) == Some("0");
        for (replica, master) in layout.stuck_replicas() {
            let is_cause_known = replica == layout.myself && snapshot.was_never_linked;
            let (replica, master) = (port(replica), port(master));
            if is_cause_known && !ignores_age {
                self.reproduced.push(format!(
                    "{replica} cannot replace {master}. It has had no link to {master} since it \
                     started."
                ));
                continue;
            }
            let in_lesson = match ignores_age {
                true => "it takes over if it gets enough votes",
                false => "it cannot take over, because it has been restarted",
            };
            self.unchecked.push(format!(
                "why {replica} has not replaced {master}. In the lesson, {in_lesson}. The log of \
                 the real replica names the reason. If an election was running, capture the \
                 cluster again."
            ));
        }
    }

    /// Returns every sentence of the report, prefixed with its category.
    pub fn lines(&self) -> impl Iterator<Item = String> {
        let groups = [
            ("Reproduced", &self.reproduced),
            ("Not reproduced", &self.not_reproduced),
            ("Could not be checked", &self.unchecked),
        ];
        groups
            .into_iter()
            .flat_map(|(label, texts)| texts.iter().map(move |text| format!("{label}: {text}")))
    }
}

/// One comparable part of a view. Nodes are named by their ports in the lesson.
struct Property {
    name: String,
    value: String,
    /// Whether the value differs from that of a healthy cluster.
    is_fault: bool,
}

fn properties(view: &View, ids: &[NodeId]) -> Vec<Property> {
    let name_of = |id: NodeId| match ids.iter().position(|known| *known == id) {
        Some(index) => port(index).to_string(),
        None => "unknown".to_owned(),
    };
    let mut all = Vec::new();
    let mut add = |name: String, value: String, is_fault: bool| {
        let value = if value.is_empty() { "none".to_owned() } else { value };
        all.push(Property { name, value, is_fault });
    };
    if let Some(state) = &view.state {
        add("the cluster state".to_owned(), state.clone(), state != "ok");
    }
    let unassigned = unassigned_slots(&view.table);
    add("the number of slots without an owner".to_owned(), unassigned.to_string(), unassigned > 0);
    let count = handshakes(&view.table).count();
    add("the number of nodes in handshake".to_owned(), count.to_string(), count > 0);
    for (index, &id) in ids.iter().enumerate() {
        let (node, Some(row)) = (port(index), view.table.row(id)) else { continue };
        let is_usual = |flag: &String| ["myself", "master", "slave"].contains(&flag.as_str());
        add(format!("the flags of {node}"), flags(row), !row.flags.iter().all(is_usual));
        add(format!("the master of {node}"), row.master.map(name_of).unwrap_or_default(), false);
        let link = if row.is_connected { "connected" } else { "disconnected" };
        add(format!("the link to {node}"), link.to_owned(), !row.is_connected);
        let slots: Vec<String> =
            row.slots.iter().map(|range| format!("{}-{}", range.first, range.last)).collect();
        add(format!("the slots of {node}"), slots.join(" "), false);
        let open: Vec<String> = open_slots(row)
            .map(|open| format!("{} {} {}", open.slot, open.state, name_of(open.peer)))
            .collect();
        add(format!("the open slots of {node}"), open.join(", "), !open.is_empty());
        if let Some(link) = view.master_link.as_ref().filter(|_| row.has("myself")) {
            add(format!("the replication link of {node}"), link.clone(), link != "up");
        }
    }
    all
}

/// Joins a node's flags with commas: `myself` first, then the role, then the rest.
fn flags(row: &NodeEntry) -> String {
    let mut flags: Vec<&str> = row.flags.iter().map(String::as_str).collect();
    flags.sort_by_key(|flag| (*flag != "myself", !["master", "slave"].contains(flag)));
    flags.join(",")
}
