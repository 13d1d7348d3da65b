//! The gestures that the current task of a level offers on the nodes.

use hashslot_core::base::{Slot, quote_arg};
use hashslot_core::lesson::{Gesture, Task};
use hashslot_core::view::{NodeOnStage, ProcessStatus, RoleOnStage};
use hashslot_message::{Message, message, plural};
use hashslot_stage::{Invitation, LevelOverlay};

use super::menu_items::{Item, lines, partition};
use super::role_items;
use super::slot_selection::Selection;
use crate::lab::{Lesson, ViewState};
use crate::level::current_task;
use crate::model::Activity;
use crate::sandbox::gestures::{Nodes, slot_count};

/// The gestures and menu items of a level's current task.
#[derive(Clone, Default, PartialEq)]
pub struct Offers {
    /// The items of each node that has some. A click runs a single one, or else opens a menu.
    pub nodes: Vec<(u16, Vec<Item>)>,
    /// The last of the slots that a drag would move, if the task moves slots.
    pub last_slot: Option<Slot>,
    /// Whether nodes can be dragged onto machines.
    pub can_place: bool,
    pub hides_slots: bool,
}

impl Offers {
    /// `chosen` is the last slot to move, if the learner has chosen one. `None` outside a level.
    pub fn of(lesson: &Lesson, shown: &ViewState, chosen: Option<Slot>) -> Option<Offers> {
        if !Activity::of(shown).is_level() {
            return None;
        }
        let task = current_task(lesson, shown);
        let mut offers =
            Offers { hides_slots: task.is_some_and(|task| task.hides_slots), ..Offers::default() };
        let Some(task) = task.filter(|_| shown.is_caught_up) else { return Some(offers) };
        offers.can_place = task.tool(Gesture::Place).is_some();
        offers.last_slot =
            task.tool(Gesture::MoveSlots).and_then(|_| chosen.or(Selection::suggestion(shown)));
        let selection = offers.last_slot.and_then(|last| Selection::up_to(shown, last));
        for node in &shown.stage.nodes {
            let tools = task.tools.iter().filter(|tool| tool.applies_to(node.port));
            let items: Vec<Item> = tools
                .flat_map(|tool| items(tool.gesture, node, (task, shown), selection.as_ref()))
                .collect();
            offers.nodes.extend((!items.is_empty()).then_some((node.port, items)));
        }
        Some(offers)
    }

    pub fn of_node(&self, port: u16) -> &[Item] {
        self.nodes.iter().find(|(known, _)| *known == port).map_or(&[], |(_, items)| items)
    }

    /// The parts of the offers that the picture shows.
    pub fn overlay(&self) -> LevelOverlay {
        let invitation = |&(port, ref items): &(u16, Vec<Item>)| match &items[..] {
            [item] => Invitation { port, label: item.text.clone(), short: item.short.clone() },
            _ => {
                Invitation { port, label: message!("Choose ..."), short: Some(message!("Choose")) }
            }
        };
        let nodes = self.nodes.iter().filter(|_| !self.can_place);
        LevelOverlay { hides_slots: self.hides_slots, invitations: nodes.map(invitation).collect() }
    }
}

fn items(
    gesture: Gesture,
    node: &NodeOnStage,
    (task, shown): (&Task, &ViewState),
    selection: Option<&Selection>,
) -> Vec<Item> {
    let (nodes, port) = (Nodes(shown), node.port);
    let line = |text: Message, line: String| lines(text, vec![line]);
    let machine = shown.scene.location(port).and_then(|location| location.machine.as_ref());
    let is_cut = shown.stage.faults.iter().any(|fault| fault.is_cut && fault.from == port);
    let item = match (gesture, node.role) {
        (Gesture::Start, _) if node.truth == ProcessStatus::Gone => {
            Some(line(message!(context "node": "Start"), format!("$ restart {port}")))
        }
        (Gesture::PowerOn, _) if node.truth == ProcessStatus::Gone => {
            let first = shown.scene.locations.iter().find(|at| at.machine.as_ref() == machine);
            machine.filter(|_| first.is_some_and(|at| at.port == port)).map(|name| {
                line(message!("Switch {name} on", name), format!("$ restore machine {name}"))
                    .or(message!("Switch"))
            })
        }
        _ if node.truth == ProcessStatus::Gone => None,
        (Gesture::Stop, _) => Some(line(message!("Stop"), format!("$ kill {port}"))),
        (Gesture::PowerOff, RoleOnStage::Master) => machine.map(|name| {
            line(message!("Switch {name} off", name), format!("$ crash machine {name}"))
                .or(message!("Switch"))
        }),
        (Gesture::AddReplica, RoleOnStage::Master) => nodes
            .add_replica(port)
            .map(|steps| lines(message!("Add a replica"), steps).or(message!("+ Replica"))),
        (Gesture::CutLink, RoleOnStage::Replica { of: Some(master) }) if !is_cut => Some(
            line(message!("Cut the link"), format!("$ cut {master} <-> {port}"))
                .or(message!("Cut")),
        ),
        (Gesture::CutOff, _) if !is_cut => {
            Some(line(message!("Cut off"), partition(&[port], &shown.ports)).or(message!("Cut")))
        }
        (Gesture::FailOver, RoleOnStage::Replica { .. }) => Some(
            line(message!("Take over"), format!("{port}> CLUSTER FAILOVER")).or(message!("Take")),
        ),
        (Gesture::Ask, _) => shown.level.as_ref().and_then(|level| {
            let words: Vec<String> =
                task.question(&level.met)?.iter().map(|word| quote_arg(word)).collect();
            let (text, short) = match (&words[..], shown.scene.focus.first()) {
                (_, Some(key)) => (message!("Ask for {key}", key = key.name), message!("Ask")),
                ([_, what], None) if what.eq_ignore_ascii_case("slots") => {
                    (message!("Get its map"), message!("Get"))
                }
                (_, None) => (message!("Ask"), message!("Ask")),
            };
            Some(line(text, format!("{port}> {}", words.join(" "))).or(short))
        }),
        (Gesture::MoveSlots, RoleOnStage::Master) => {
            selection.and_then(|selection| drop_item(shown, selection, port))
        }
        (Gesture::MoveKey, _) => role_items::move_keys(shown, port).into_iter().next(),
        (Gesture::HandOver, _) => role_items::hand_over(shown, port),
        (Gesture::Place, _) => return role_items::places(shown, port),
        _ => None,
    };
    Vec::from_iter(item)
}

fn drop_item(shown: &ViewState, selection: &Selection, target: u16) -> Option<Item> {
    let count = slot_count(&selection.ranges).to_string();
    let line = Nodes(shown).reshard(&selection.source.to_string(), &target.to_string(), &count)?;
    let slots = shown.level.as_ref().map_or(&[][..], |level| &level.key_slots);
    let keys = slots.iter().filter(|&&slot| selection.contains(slot)).count();
    let text = plural!(keys, "Drop here: {count} key", "Drop here: {count} keys");
    (target != selection.source).then(|| lines(text, vec![line]).or(message!("Drop")))
}
