//! The items of the context menus of nodes and links.
//!
//! An item runs a script line, sends a query, or opens another menu. Only the actions that apply to
//! a process's actual state are offered. When the stage shows one node's view, that state is hidden
//! and all actions are offered; the lab rejects an impossible one with a reason.

use hashslot_core::base::SlotRange;
use hashslot_core::node::Health;
use hashslot_core::view::{NodeOnStage, ProcessStatus, Stage};
use yew::AttrValue;

use super::card::describe_role;
use super::layers::flag_name;
use super::role_items;
use crate::lab::ViewState;
use crate::sandbox::Form;
use crate::sandbox::gestures::slot_count;

/// Which menu is open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuKind {
    Node(u16),
    /// The list of a node's links.
    Peers(u16),
    Link(u16, u16),
    /// The list of masters that a node can replicate.
    Masters(u16),
    /// The list of machines to which a node can move.
    Machines(u16),
}

/// The action of a menu item.
#[derive(Clone, Debug, PartialEq)]
pub enum MenuAction {
    Line(String),
    /// The lines of one gesture.
    Lines(Vec<String>),
    See(Option<u16>),
    Why(u16),
    Open(MenuKind),
    Form(Form),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    pub text: AttrValue,
    pub action: MenuAction,
    /// Whether the item starts a new section of the menu.
    pub is_first: bool,
}

pub fn item(text: impl Into<AttrValue>, action: MenuAction) -> Item {
    Item { text: text.into(), action, is_first: false }
}

pub fn line(text: impl Into<AttrValue>, line: String) -> Item {
    item(text, MenuAction::Line(line))
}

pub fn lines(text: impl Into<AttrValue>, lines: Vec<String>) -> Item {
    item(text, MenuAction::Lines(lines))
}

fn section(mut part: Vec<Item>) -> Vec<Item> {
    if let Some(item) = part.first_mut() {
        item.is_first = true;
    }
    part
}

/// The items of a node's menu.
pub fn of_node(shown: &ViewState, port: u16) -> Vec<Item> {
    let (stage, ports) = (&shown.stage, &shown.ports[..]);
    let truth = stage.nodes.iter().find(|node| node.port == port).map(|node| node.truth);
    let truth = truth.filter(|_| stage.seen_by.is_none_or(|viewer| viewer == port));
    let mut views = Vec::new();
    if stage.seen_by != Some(port) && truth != Some(ProcessStatus::Gone) {
        views.push(item(format!("See as {port} sees it"), MenuAction::See(Some(port))));
    }
    if stage.seen_by.is_some() {
        views.push(item("Show the real state", MenuAction::See(None)));
    }
    views.push(item("Why is it in this state?", MenuAction::Why(port)));
    let offered: &[(&str, &str)] = match truth {
        Some(ProcessStatus::Running) => {
            &[("Stop process", "kill"), ("Power off", "crash"), ("Pause", "pause")]
        }
        Some(ProcessStatus::Paused) => {
            &[("Resume", "resume"), ("Stop process", "kill"), ("Power off", "crash")]
        }
        Some(ProcessStatus::Gone) => &[("Restart", "restart")],
        None => &[
            ("Stop process", "kill"),
            ("Power off", "crash"),
            ("Restart", "restart"),
            ("Pause", "pause"),
            ("Resume", "resume"),
        ],
    };
    let process = offered.iter().map(|(text, verb)| line(*text, format!("$ {verb} {port}")));
    let mut network = Vec::new();
    if ports.len() > 1 {
        network.push(line("Cut off from all", partition(&[port], ports)));
        network.push(item(format!("Links of {port} ..."), MenuAction::Open(MenuKind::Peers(port))));
    }
    if shown.sandbox.is_none() {
        let free = ports.iter().max().map_or(7000, |last| last.saturating_add(1));
        network.push(line(format!("Add a node, {free}"), format!("$ add node {free}")));
    }
    let process = process.chain(role_items::rare_faults(shown, port)).collect();
    let (roles, keys) = (role_items::of_node(shown, port), role_items::of_keys(shown, port));
    [roles, keys, views, process, of_location(shown, port), network].map(section).concat()
}

/// The faults of a node's machine and zone. The node's own "Power off" takes its machine.
fn of_location(shown: &ViewState, port: u16) -> Vec<Item> {
    let Some(location) = shown.scene.location(port) else { return Vec::new() };
    let stage = &shown.stage;
    let is_gone = stage.nodes.iter().any(|it| it.port == port && it.truth == ProcessStatus::Gone);
    let is_cut = stage.faults.iter().any(|it| it.is_cut && it.from == port);
    let title = "Move to a machine ...";
    let places =
        shown.sandbox.as_ref().map(|_| item(title, MenuAction::Open(MenuKind::Machines(port))));
    let mut items = Vec::from_iter(places);
    for (kind, name) in [("machine", &location.machine), ("zone", &location.zone)] {
        let offered: &[(&str, &str)] = match kind {
            _ if is_gone || is_cut => &[("Restore", "restore")],
            "zone" => &[("Power off", "crash"), ("Cut off", "isolate")],
            _ => &[("Cut off", "isolate")],
        };
        items.extend(name.iter().flat_map(|name| {
            offered.iter().map(move |(text, verb)| {
                line(format!("{text} {kind} {name}"), format!("$ {verb} {kind} {name}"))
            })
        }));
    }
    items
}

/// The script line that partitions `group` from all other nodes.
pub fn partition(group: &[u16], ports: &[u16]) -> String {
    let text =
        |ports: Vec<u16>| ports.iter().map(u16::to_string).collect::<Vec<String>>().join(" ");
    let others: Vec<u16> = ports.iter().copied().filter(|port| !group.contains(port)).collect();
    let (one, other) = match group.len() <= others.len() {
        true => (group.to_vec(), others),
        false => (others, group.to_vec()),
    };
    format!("$ partition {} | {}", text(one), text(other))
}

/// The items of a node's list of links; each opens a link's menu.
pub fn of_peers(ports: &[u16], port: u16) -> Vec<Item> {
    let others = ports.iter().filter(|other| **other != port);
    let open = |other: &u16| {
        item(format!("{port} and {other}"), MenuAction::Open(MenuKind::Link(port, *other)))
    };
    others.map(open).collect()
}

/// The message types that a link's menu can drop: the label and the name in the `drop` step.
const DROPPED: &[(&str, &str)] = &[("FAIL", "fail"), ("votes", "auth-ack"), ("pings", "ping")];

/// The items of a link's menu.
pub fn of_link(stage: &Stage, one: u16, other: u16) -> Vec<Item> {
    let fault = |from, to| stage.faults.iter().find(|it| (it.from, it.to) == (from, to));
    let is_cut = |from, to| fault(from, to).is_some_and(|fault| fault.is_cut);
    let mut cuts = Vec::new();
    if !is_cut(one, other) || !is_cut(other, one) {
        cuts.push(line("Cut both ways", format!("$ cut {one} <-> {other}")));
    }
    let mut drops = Vec::new();
    for (from, to) in [(one, other), (other, one)] {
        if !is_cut(from, to) {
            let text = format!("Cut {from} \u{2192} {to}");
            cuts.push(line(text, format!("$ cut {from} -> {to}")));
        }
        for (said, kind) in DROPPED {
            let is_dropped =
                fault(from, to).is_some_and(|it| it.drops.iter().any(|drop| drop == kind));
            if !is_dropped {
                let text = format!("Drop {said} {from} \u{2192} {to}");
                drops.push(line(text, format!("$ drop {kind} {from} -> {to}")));
            }
        }
    }
    cuts.push(line("Slow by 50 ms", format!("$ slow {one} <-> {other} 50ms")));
    let faults = || [fault(one, other), fault(other, one)].into_iter().flatten();
    let mut heals = Vec::new();
    if faults().any(|fault| fault.is_cut || fault.latency.is_some()) {
        heals.push(line("Heal", format!("$ heal {one} <-> {other}")));
    }
    if stage.faults.iter().any(|fault| !fault.drops.is_empty()) {
        heals.push(line("Stop dropping messages", "$ drop none".to_owned()));
    }
    [section(heals), section(cuts), section(drops)].concat()
}

/// The properties shown in a node's menu, as name/value pairs.
pub fn facts(stage: &Stage, node: &NodeOnStage) -> Vec<(&'static str, String)> {
    let is_known = stage.seen_by.is_none_or(|viewer| viewer == node.port);
    let truth = match node.truth {
        ProcessStatus::Running => "runs",
        ProcessStatus::Paused => "is paused",
        ProcessStatus::Gone => "is stopped",
    };
    let mut facts = Vec::new();
    match (is_known, node.opinions.first()) {
        (true, _) => facts.push(("process", truth.to_owned())),
        (false, Some(opinion)) => {
            let held = flag_name(opinion.opinion).to_owned();
            facts.push(("believed to be", held));
        }
        (false, None) => {}
    }
    facts.push(("role", describe_role(node.role)));
    facts.extend(node.version.map(|version| ("version", version.title().to_owned())));
    let is_in_cluster = !stage.ring.is_empty();
    if is_in_cluster {
        facts.push(("slots", slots(&node.slots)));
        facts.push(("config epoch", node.config_epoch.to_string()));
    }
    facts.push(("offset", node.offset.to_string()));
    if is_known {
        facts.push(("keys", node.keys.to_string()));
    }
    if is_known && is_in_cluster {
        facts.push(("current epoch", node.current_epoch.to_string()));
        let health = match node.health {
            Health::Ok => "ok",
            Health::Fail => "fail",
        };
        facts.push(("cluster state", health.to_owned()));
    }
    facts
}

/// Formats slot ranges, e.g. `0-5460`; with more than two, the first two and the total slot count.
fn slots(ranges: &[SlotRange]) -> String {
    let total = slot_count(ranges);
    let shown: Vec<String> = ranges.iter().take(2).map(SlotRange::to_string).collect();
    match ranges.len() {
        0 => "none".to_owned(),
        1 | 2 => shown.join(" "),
        _ => format!("{} ..., {total} in all", shown.join(" ")),
    }
}

#[cfg(test)]
mod tests {
    use hashslot_core::sim::step::Line;

    use super::*;
    use crate::components::stage::tests::shown;

    fn lines(items: &[Item]) -> Vec<String> {
        let line = |item: &Item| match &item.action {
            MenuAction::Line(line) => Some(line.clone()),
            _ => None,
        };
        items.iter().filter_map(line).collect()
    }

    #[test]
    fn every_line_of_every_menu_is_one_of_the_grammar() {
        let given =
            ["$ pause 7003", "$ kill 7001", "$ cut 7000 -> 7002", "$ drop fail 7000 -> 7002"];
        let (shown, _) = shown(3, 1, &given);
        let stage = &shown.stage;
        let mut all = lines(&of_link(stage, 7000, 7002));
        for &port in &shown.ports {
            all.extend(lines(&of_node(&shown, port)));
        }
        for line in &all {
            let read = Line::parse(line).unwrap_or_else(|error| panic!("{line}: {error}"));
            assert_eq!(&read.to_string(), line);
        }
        assert!(all.contains(&"$ heal 7000 <-> 7002".to_owned()), "{all:?}");
        assert!(all.contains(&"$ partition 7001 | 7000 7002 7003 7004 7005".to_owned()));
    }

    #[test]
    fn only_what_makes_sense_for_a_process_is_offered() {
        let (mut shown, _) = shown(3, 1, &["$ kill 7001", "$ pause 7002"]);
        let offered = |stage: &Stage, port| {
            let all = lines(&of_node(&ViewState { stage: stage.clone(), ..shown.clone() }, port));
            let verbs = all.iter().filter(|line| line.ends_with(&port.to_string()));
            let verb = |line: &String| line.split(' ').nth(1).unwrap_or_default().to_owned();
            verbs.map(verb).collect::<Vec<String>>()
        };
        assert_eq!(offered(&shown.stage, 7000), ["kill", "crash", "pause"]);
        assert_eq!(offered(&shown.stage, 7001), ["restart"]);
        assert_eq!(offered(&shown.stage, 7002), ["resume", "kill", "crash"]);
        let mut believed = shown.stage.clone();
        believed.seen_by = Some(7000);
        assert_eq!(offered(&believed, 7001).len(), 5, "nobody told 7000 that it is gone");
        shown.stage.seen_by = Some(7000);
        let dead = shown.stage.nodes.iter().find(|node| node.port == 7001).unwrap();
        assert!(facts(&shown.stage, dead).iter().all(|(name, _)| *name != "process"));
    }
}
