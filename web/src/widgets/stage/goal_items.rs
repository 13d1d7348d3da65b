//! The items that a goal adds to a node's menu, so that each of its tools is one click away.

use hashslot_lesson::format::{Gesture, Goal, StepUse};
use hashslot_message::{Arg, message};
use hashslot_sim::step::Step;

use super::menu_items::{self, Item, MenuAction, line};
use crate::lab::ViewState;

/// The most nodes for which each link gets an item. With more, the links stay under "More".
const NODES_MAX: usize = 10;

/// The items for the node `port` that use a tool of `goal`, and are not in every menu.
pub fn of_node(goal: &Goal, shown: &ViewState, port: u16) -> Vec<Item> {
    let rare = menu_items::of_node(shown, port).into_iter().filter(|item| !item.is_common);
    let peers = shown.ports.iter().filter(|&&peer| peer != port && shown.ports.len() <= NODES_MAX);
    let links = peers.map(|&peer| link_item(shown, port, peer));

    let is_tool =
        |line: &String| Step::parse(line).is_ok_and(|step| goal.use_of(&step) == StepUse::Tool);
    rare.chain(links)
        .filter(
            |item| matches!(&item.action, MenuAction::Lines(lines) if lines.iter().all(is_tool)),
        )
        .map(|item| Item { is_first: false, ..item })
        .collect()
}

/// Whether `goal` would refuse a common item of the node `port`.
pub fn is_refused(goal: &Goal, item: &Item, port: u16) -> bool {
    let step = match &item.action {
        MenuAction::Lines(lines) if lines.len() == 1 => Step::parse(&lines[0]),
        MenuAction::Play(play) => match play.gesture {
            Gesture::Stop => Step::parse(&format!("$ kill {port}")),
            Gesture::Start => Step::parse(&format!("$ restart {port}")),
            Gesture::FailOver => Step::parse(&format!("{port}> CLUSTER FAILOVER")),
            Gesture::CutOff => Ok(Step::Partition(Vec::new())),
            _ => return false,
        },
        _ => return false,
    };
    step.is_ok_and(|step| goal.use_of(&step) == StepUse::Forbidden)
}

/// The item that cuts the link between two nodes, or heals it.
fn link_item(shown: &ViewState, port: u16, peer: u16) -> Item {
    let mut faults = shown.stage.faults.iter();
    let is_cut = faults.any(|fault| fault.is_cut && (fault.from, fault.to) == (port, peer));
    let node = Arg::Node(peer);
    match is_cut {
        true => {
            line(message!("Heal the link to {node}", node), format!("$ heal {port} <-> {peer}"))
        }
        false => line(message!("Cut the link to {node}", node), format!("$ cut {port} <-> {peer}")),
    }
}
