//! The items of the context menus of nodes and links.
//!
//! An item runs a script line, sends a query, or opens another menu. Only the actions that apply to
//! a process's actual state are offered. When the stage shows one node's view, that state is hidden
//! and all actions are offered; the lab rejects an impossible one with a reason.

use hashslot_lesson::format::{Gesture, Play};
use hashslot_message::{Arg, Message, message};
use hashslot_view::{ProcessStatus, Stage};

use super::gesture_items::{simple, type_command};
use super::role_items;
use crate::lab::ViewState;
use crate::lab::model::{Activity, Form};

/// A menu of the stage, with the ports of the nodes that it is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuKind {
    Node(u16),
    /// The properties of a node, and its less common items.
    More(u16),
    /// The list of a node's links.
    Peers(u16),
    Link(u16, u16),
    /// The machine and the zone that this node is in.
    Location(u16),
    /// The list of masters that a node can replicate.
    Masters(u16),
    /// The list of machines to which a node can move.
    Machines(u16),
    /// The numbers of slots that a level lets one master give to another.
    Slots(u16, u16),
}

impl MenuKind {
    /// The node on which the menu was opened.
    pub fn node(self) -> u16 {
        use MenuKind::*;
        let (Node(port)
        | More(port)
        | Peers(port)
        | Link(port, _)
        | Location(port)
        | Masters(port)
        | Machines(port)
        | Slots(port, _)) = self;
        port
    }
}

/// The action of a menu item.
#[derive(Clone, Debug, PartialEq)]
pub enum MenuAction {
    /// Script lines that need nothing from the cluster's state.
    Lines(Vec<String>),
    /// A gesture, whose steps the lab builds.
    Play(Play),
    See(Option<u16>),
    Why(u16),
    /// Connects the terminal to a node.
    Connect(u16),
    /// Chooses this option of the open prediction.
    Pick(usize),
    Open(MenuKind),
    Form(Form),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    pub text: Message,
    /// The text on a narrow card, where a level shows the item as an invitation to click.
    pub short: Option<Message>,
    /// The Redis command that the item sends, or the verb of its step.
    pub command: Option<String>,
    pub action: MenuAction,
    /// Whether the item starts a new section of the menu.
    pub is_first: bool,
    /// Whether the item is among the few that a node's menu shows first.
    pub is_common: bool,
}

impl Item {
    /// Sets the text for a narrow card.
    pub fn or(self, short: Message) -> Item {
        Item { short: Some(short), ..self }
    }

    pub fn common(self) -> Item {
        Item { is_common: true, ..self }
    }

    /// Names the Redis command that the item sends.
    pub fn by(self, command: &str) -> Item {
        Item { command: Some(command.to_owned()), ..self }
    }
}

pub fn item(text: Message, action: MenuAction) -> Item {
    Item { text, short: None, command: None, action, is_first: false, is_common: false }
}

pub fn line(text: Message, line: String) -> Item {
    lines(text, vec![line])
}

pub fn lines(text: Message, lines: Vec<String>) -> Item {
    item(text, MenuAction::Lines(lines))
}

pub fn section(mut part: Vec<Item>) -> Vec<Item> {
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
    let node = Arg::Node(port);
    let mut views = Vec::new();
    if stage.seen_by != Some(port) && truth != Some(ProcessStatus::Gone) {
        views.push(item(message!("See as {node} sees it", node), MenuAction::See(Some(port))));
    }
    if stage.seen_by.is_some() {
        views.push(item(message!("Show the real state"), MenuAction::See(None)).common());
    }
    views.push(item(message!("Why is it in this state?"), MenuAction::Why(port)).common());
    let mut network = Vec::new();
    if ports.len() > 1 {
        network.extend(simple(Gesture::CutOff, port));
        network.push(item(
            message!("Links of {node} ...", node),
            MenuAction::Open(MenuKind::Peers(port)),
        ));
    }
    let process = [of_process(truth, port), role_items::rare_faults(shown, port)].concat();
    let commands = [vec![type_command(port)], role_items::of_keys(shown, port)].concat();
    let (roles, cluster) = (role_items::of_node(shown, port), role_items::of_cluster(shown));
    [process, roles, commands, views, of_location(shown, port), network, cluster]
        .map(section)
        .concat()
}

/// The items of a node's menu that are not common, in their sections.
pub fn less_common(shown: &ViewState, port: u16) -> Vec<Item> {
    let items = of_node(shown, port);
    let rest = |part: &[Item]| section(part.iter().filter(|it| !it.is_common).cloned().collect());
    items.chunk_by(|_, next| !next.is_first).flat_map(rest).collect()
}

/// The items that change a process in the state `truth`; all of them if its state is not known.
fn of_process(truth: Option<ProcessStatus>, port: u16) -> Vec<Item> {
    let step = |text, verb| Some(line(text, format!("$ {verb} {port}")));
    // Lessons and the timeline have the name of the step.
    let kill = simple(Gesture::Stop, port).map(|item| item.by("kill"));
    let restart = simple(Gesture::Start, port).map(|item| item.by("restart"));
    let crash = step(message!("Power off"), "crash");
    let pause = step(message!("Pause"), "pause");
    let resume = step(message!("Resume"), "resume").map(Item::common);
    let items = match truth {
        Some(ProcessStatus::Running) => vec![kill, crash, pause],
        Some(ProcessStatus::Paused) => vec![resume, kill, crash],
        Some(ProcessStatus::Gone) => vec![restart],
        None => vec![kill, crash, restart, pause, resume],
    };
    items.into_iter().flatten().collect()
}

/// The items about a node's machine and zone.
fn of_location(shown: &ViewState, port: u16) -> Vec<Item> {
    let Some(location) = shown.scene.location(port) else { return Vec::new() };
    let title = message!("Move to a machine ...");
    let places = (Activity::of(shown).is_sandbox() || location.machine.is_some())
        .then(|| item(title, MenuAction::Open(MenuKind::Machines(port))));
    places.into_iter().chain(faults_of_location(shown, port)).collect()
}

/// The faults of a node's machine and zone.
pub fn faults_of_location(shown: &ViewState, port: u16) -> Vec<Item> {
    let Some(location) = shown.scene.location(port) else { return Vec::new() };
    let stage = &shown.stage;
    let is_gone =
        stage.nodes.iter().any(|node| node.port == port && node.truth == ProcessStatus::Gone);
    let is_cut = stage.faults.iter().any(|fault| fault.is_cut && fault.from == port);
    let mut items = Vec::new();
    let is_lost = is_gone || is_cut;
    if let Some(name) = &location.machine {
        let step = |text, verb| line(text, format!("$ {verb} machine {name}"));
        if is_lost {
            items.push(step(message!("Restore machine {name}", name), "restore"));
        } else {
            items.push(step(message!("Power off machine {name}", name), "crash"));
            items.push(step(message!("Cut off machine {name}", name), "isolate"));
        }
    }
    if let Some(name) = &location.zone {
        let step = |text, verb| line(text, format!("$ {verb} zone {name}"));
        if is_lost {
            items.push(step(message!("Restore zone {name}", name), "restore"));
        } else {
            items.push(step(message!("Power off zone {name}", name), "crash"));
            items.push(step(message!("Cut off zone {name}", name), "isolate"));
        }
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
        let text = message!("{one} and {other}", one = Arg::Node(port), other = Arg::Node(*other));
        item(text, MenuAction::Open(MenuKind::Link(port, *other)))
    };
    others.map(open).collect()
}

/// The message types that a link's menu can drop: the label and the name in the `drop` step.
fn droppable(from: u16, to: u16) -> [(Message, &'static str); 3] {
    let (from, to) = (Arg::Node(from), Arg::Node(to));
    [
        (message!("Drop FAIL {from} \u{2192} {to}", from, to), "fail"),
        (message!("Drop votes {from} \u{2192} {to}", from, to), "auth-ack"),
        (message!("Drop pings {from} \u{2192} {to}", from, to), "ping"),
    ]
}

/// The items of a link's menu.
pub fn of_link(stage: &Stage, one: u16, other: u16) -> Vec<Item> {
    let fault = |from, to| stage.faults.iter().find(|fault| (fault.from, fault.to) == (from, to));
    let is_cut = |from, to| fault(from, to).is_some_and(|fault| fault.is_cut);
    let mut cuts = Vec::new();
    if !is_cut(one, other) || !is_cut(other, one) {
        cuts.push(line(message!("Cut both ways"), format!("$ cut {one} <-> {other}")));
    }
    let mut drops = Vec::new();
    for (from, to) in [(one, other), (other, one)] {
        if !is_cut(from, to) {
            let text =
                message!("Cut {from} \u{2192} {to}", from = Arg::Node(from), to = Arg::Node(to));
            cuts.push(line(text, format!("$ cut {from} -> {to}")));
        }
        for (text, kind) in droppable(from, to) {
            let is_dropped =
                fault(from, to).is_some_and(|fault| fault.drops.iter().any(|drop| drop == kind));
            if !is_dropped {
                drops.push(line(text, format!("$ drop {kind} {from} -> {to}")));
            }
        }
    }
    cuts.push(line(message!("Slow by 50 ms"), format!("$ slow {one} <-> {other} 50ms")));
    let faults = || [fault(one, other), fault(other, one)].into_iter().flatten();
    let mut heals = Vec::new();
    if faults().any(|fault| fault.is_cut || fault.latency.is_some()) {
        heals.push(line(message!("Heal"), format!("$ heal {one} <-> {other}")));
    }
    if stage.faults.iter().any(|fault| !fault.drops.is_empty()) {
        heals.push(line(message!("Stop dropping messages"), "$ drop none".to_owned()));
    }
    [section(heals), section(cuts), section(drops)].concat()
}

#[cfg(test)]
mod tests {
    use hashslot_lesson::format::Move;
    use hashslot_lesson::level::Operator;
    use hashslot_sim::Session;
    use hashslot_sim::Setup;
    use hashslot_sim::step::Line;

    use super::*;
    use crate::widgets::stage::node_facts::facts;
    use crate::widgets::stage::tests::shown;

    fn lines(items: &[Item]) -> Vec<String> {
        let line = |item: &Item| match &item.action {
            MenuAction::Lines(lines) => Some(lines.clone()),
            MenuAction::Play(play) => {
                let session = Session::new(Setup::default());
                let steps =
                    Operator::of(session.world()).steps_of(&Move::Gesture(play.clone())).ok()?;
                Some(steps.iter().map(ToString::to_string).collect())
            }
            _ => None,
        };
        items.iter().filter_map(line).flatten().collect()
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
            let verbs = all.iter().filter(|line| line.ends_with(&format!(" {port}")));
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
        assert!(facts(&shown.stage, dead).iter().all(|(name, _)| name.english() != "process"));
    }
}
