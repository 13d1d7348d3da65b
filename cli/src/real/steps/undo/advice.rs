//! Lists the changes that could not be undone, with the commands that undo them by hand.

use std::collections::BTreeSet;

use hashslot_core::base::{Slot, quote_arg, slot_of_key};
use hashslot_core::sim::step::Port;

use crate::real::backend::existing::journal::{Change, Journal, Original};
use crate::real::error::LiveError;

pub fn for_journal(Journal { original, changes, path, .. }: &Journal, error: &LiveError) -> String {
    let names = original.nodes.iter().map(|node| format!("{} is {}", node.port, node.door));
    let mut lines = vec![
        format!("the replay's changes are not all undone: {error}"),
        format!("  ({})", names.collect::<Vec<_>>().join(", ")),
        "When all nodes answer, run `hashslot clean`. Or check and undo each by hand:".to_owned(),
    ];
    let mut seen = BTreeSet::new();
    let commands = changes.iter().flat_map(|change| commands(original, change));
    lines.extend(commands.filter(|text| seen.insert(text.clone())).map(|text| format!("  {text}")));
    lines.push(format!("Afterwards, or if the cluster is gone, delete {}", path.display()));
    lines.join("\n")
}

fn commands(original: &Original, change: &Change) -> Vec<String> {
    let at = |port: Port, command: &str| {
        let node = original.nodes.iter().find(|node| node.port == port);
        node.map(|node| format!("{}> {command}", node.door))
    };
    let fail_back = |port| {
        at(
            original.shard_master(port),
            "CLUSTER FAILOVER    (if it is a replica, and no slot is open)",
        )
    };
    let lines = match change {
        Change::Keys(keys) => keys
            .iter()
            .map(|key| {
                at(original.owner(slot_of_key(key))?.port, &format!("DEL {}", quote_arg(key)))
            })
            .collect(),
        Change::Slot(slot) => vec![move_back(original, *slot)],
        Change::Failover(node) => vec![fail_back(*node)],
        Change::Pause(node) => vec![at(*node, "CLIENT UNPAUSE")],
        Change::Settings(node, _) | Change::Configured(node, _) => {
            let settings = [
                "CONFIG SET the settings that the journal lists. `docker restart` also resets",
                "them, and frees a blocked node, but loses keys that are not on disk.",
            ];
            vec![Some(settings.join("\n    ")), fail_back(*node)]
        }
    };
    lines.into_iter().flatten().collect()
}

fn move_back(original: &Original, slot: Slot) -> Option<String> {
    let (door, id) = original.owner(slot).map(|home| (home.door, home.id))?;
    let lines = [
        format!("slot {slot} belongs to {door}. If it is open, SETSLOT STABLE can lose keys:"),
        format!("`hashslot doctor {door}` says how to finish the move. If OTHER then has it:"),
        format!("{door}> CLUSTER SETSLOT {slot} IMPORTING ID-OF-OTHER"),
        format!("OTHER> CLUSTER SETSLOT {slot} MIGRATING {id}"),
        "and finish this move in the same way.".to_owned(),
    ];
    Some(lines.join("\n    "))
}
