//! The items that a goal adds to a node's menu, so that each of its tools is one click away.

use hashslot_lesson::format::{Gesture, Goal, StepUse};
use hashslot_message::{Arg, message};
use hashslot_sim::step::Step;

use super::menu_items::{self, Item, MenuAction, MenuKind, line};
use crate::lab::ViewState;
use crate::lab::model::Form;

/// The most nodes for which each link gets an item. With more, the links stay under "More".
const NODES_MAX: usize = 10;

/// The items for the node `port` that use a tool of `goal`, and are not in every menu.
pub fn of_node(goal: &Goal, shown: &ViewState, port: u16) -> Vec<Item> {
    let rare = menu_items::of_node(shown, port).into_iter().filter(|item| !item.is_common);
    let peers = shown.ports.iter().filter(|&&peer| peer != port && shown.ports.len() <= NODES_MAX);
    let links = peers.map(|&peer| link_item(shown, port, peer));

    let is_tool = |line: &str| use_of(goal, line) == Some(StepUse::Tool);
    let uses_tool = |item: &Item| match &item.action {
        MenuAction::Lines(lines) => lines.iter().all(|line| is_tool(line)),
        action => decisive_line(action, port).is_some_and(|line| is_tool(&line)),
    };
    rare.chain(links).filter(uses_tool).map(|item| Item { is_first: false, ..item }).collect()
}

/// Whether `goal` would refuse a common item of the node `port`.
pub fn is_refused(goal: &Goal, item: &Item, port: u16) -> bool {
    let line = decisive_line(&item.action, port);
    line.is_some_and(|line| use_of(goal, &line) == Some(StepUse::Forbidden))
}

fn use_of(goal: &Goal, line: &str) -> Option<StepUse> {
    Step::parse(line).ok().map(|step| goal.use_of(&step))
}

/// A line of the kind that a goal must allow for `action` on the node `port`. Only its verb or
/// command matters, since the lab builds the real steps.
fn decisive_line(action: &MenuAction, port: u16) -> Option<String> {
    let manage = |subcommand: &str| format!("$ redis-cli --cluster {subcommand} 127.0.0.1:{port}");
    Some(match action {
        MenuAction::Lines(lines) if lines.len() == 1 => lines[0].clone(),
        MenuAction::Open(MenuKind::Masters(_)) => format!("{port}> CLUSTER REPLICATE id"),
        MenuAction::Form(Form::Move { .. }) => manage("reshard"),
        MenuAction::Play(play) => match play.gesture {
            Gesture::Stop => format!("$ kill {port}"),
            Gesture::Start => format!("$ restart {port}"),
            Gesture::FailOver => format!("{port}> CLUSTER FAILOVER"),
            Gesture::CutOff => format!("$ partition {port} | {}", port ^ 1),
            Gesture::AddReplica => format!("$ add node {port}"),
            Gesture::Remove => format!("{} id", manage("del-node")),
            _ => return None,
        },
        _ => return None,
    })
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
