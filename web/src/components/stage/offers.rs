//! The gestures that the current task of a level offers on the nodes.

use hashslot_core::base::{Slot, quote_arg};
use hashslot_core::lesson::{Gesture, Task};
use hashslot_core::view::{NodeOnStage, ProcessStatus, RoleOnStage, counted};

use super::menu_items::{Item, lines, partition};
use super::role_items;
use super::slot_selection::Selection;
use crate::lab::{Lesson, ViewState};
use crate::level::current_task;
use crate::sandbox::gestures::{Nodes, slot_count};

/// What a level adds to the stage.
#[derive(Clone, Default, PartialEq)]
pub struct Offers {
    /// The items of each node that has some. A click runs a single one, or else opens a menu.
    pub nodes: Vec<(u16, Vec<Item>)>,
    /// The last of the slots that a drag would move, if the task moves slots.
    pub last_slot: Option<Slot>,
    /// Whether nodes can be dragged onto machines.
    pub can_place: bool,
    pub hides_slots: bool,
    /// The slots of the keys, which are drawn as dots on the bar.
    pub key_slots: Vec<Slot>,
}

impl Offers {
    /// `chosen` is the last slot to move, if the learner has chosen one. `None` outside a level.
    pub fn of(lesson: &Lesson, shown: &ViewState, chosen: Option<Slot>) -> Option<Offers> {
        let level = shown.level.as_ref()?;
        let task = current_task(lesson, shown);
        let mut offers = Offers {
            hides_slots: task.is_some_and(|task| task.hides_slots),
            key_slots: level.key_slots.clone(),
            ..Offers::default()
        };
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

    /// The words that invite a click on the node.
    pub fn call(&self, port: u16) -> Option<&str> {
        match self.of_node(port) {
            [] => None,
            _ if self.can_place => None,
            [item] => Some(&item.text),
            _ => Some("Choose ..."),
        }
    }
}

fn items(
    gesture: Gesture,
    node: &NodeOnStage,
    (task, shown): (&Task, &ViewState),
    selection: Option<&Selection>,
) -> Vec<Item> {
    let (nodes, port) = (Nodes(shown), node.port);
    let line = |text: &str, line: String| Some(lines(text.to_owned(), vec![line]));
    let machine = shown.scene.location(port).and_then(|location| location.machine.as_ref());
    let is_cut = shown.stage.faults.iter().any(|fault| fault.is_cut && fault.from == port);
    let item = match (gesture, node.role) {
        (Gesture::Start, _) if node.truth == ProcessStatus::Gone => {
            line("Start", format!("$ restart {port}"))
        }
        (Gesture::PowerOn, _) if node.truth == ProcessStatus::Gone => {
            let first = shown.scene.locations.iter().find(|at| at.machine.as_ref() == machine);
            machine.filter(|_| first.is_some_and(|at| at.port == port)).and_then(|name| {
                line(&format!("Switch {name} on"), format!("$ restore machine {name}"))
            })
        }
        _ if node.truth == ProcessStatus::Gone => None,
        (Gesture::Stop, _) => line("Stop", format!("$ kill {port}")),
        (Gesture::PowerOff, RoleOnStage::Master) => machine.and_then(|name| {
            line(&format!("Switch {name} off"), format!("$ crash machine {name}"))
        }),
        (Gesture::AddReplica, RoleOnStage::Master) => {
            nodes.add_replica(port).map(|steps| lines("Add a replica", steps))
        }
        (Gesture::CutLink, RoleOnStage::Replica { of: Some(master) }) if !is_cut => {
            line("Cut the link", format!("$ cut {master} <-> {port}"))
        }
        (Gesture::CutOff, _) if !is_cut => line("Cut off", partition(&[port], &shown.ports)),
        (Gesture::FailOver, RoleOnStage::Replica { .. }) => {
            line("Take over", format!("{port}> CLUSTER FAILOVER"))
        }
        (Gesture::Ask, _) => shown.level.as_ref().and_then(|level| {
            let words: Vec<String> =
                task.question(&level.met)?.iter().map(|word| quote_arg(word)).collect();
            let text = match (&words[..], shown.scene.focus.first()) {
                (_, Some(key)) => format!("Ask for {}", key.name),
                ([_, what], None) if what.eq_ignore_ascii_case("slots") => "Get its map".to_owned(),
                (_, None) => "Ask".to_owned(),
            };
            line(&text, format!("{port}> {}", words.join(" ")))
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
    let keys = slots.iter().filter(|&&slot| selection.contains(slot)).count() as u64;
    let text = format!("Drop here: {}", counted(keys, "key"));
    (target != selection.source).then(|| lines(text, vec![line]))
}
