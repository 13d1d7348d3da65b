//! The offers of a task in the picture itself: the buttons on the cards, and what can be clicked
//! or dragged.

use hashslot_base::Slot;
use hashslot_lab::menu::{Effect, Item, Selection, current_task, direct, task};
use hashslot_lesson::format::{Gesture, Move};
use hashslot_message::message;
use hashslot_stage::{Invitation, TaskOverlay};

use crate::lab::{Lesson, ViewState};

/// What the picture of a task invites the learner to do.
#[derive(Clone, PartialEq)]
pub struct Offers {
    /// The moves that the button on each node's card stands for.
    buttons: Vec<(u16, Vec<Item>)>,
    /// The last of the slots that a drag would move, if some are selected.
    pub last_slot: Option<Slot>,
    pub can_move_slots: bool,
    /// Whether nodes can be dragged onto machines.
    pub can_place: bool,
    /// The overlay, without its invitations.
    overlay: TaskOverlay,
}

impl Offers {
    /// `chosen` is the last slot to move, if the learner has chosen it. `None` outside a task.
    pub fn of(lesson: &Lesson, shown: &ViewState, chosen: Option<Slot>) -> Option<Offers> {
        let is_tour = shown.task()?.challenge.is_none();
        let has = |gesture| task::plays(shown).any(|(play, _)| play.gesture == gesture);
        let (can_move_slots, can_place) = (has(Gesture::MoveSlots), has(Gesture::Place));

        let last_slot = chosen.or_else(|| Selection::suggestion(shown).filter(|_| is_tour));
        let last_slot = last_slot.filter(|_| can_move_slots);
        let selection = last_slot.and_then(|last| Selection::up_to(shown, last));

        // The cards of a challenge give no move away. They only offer to ask, which all of them do,
        // and mark where the learner's own selection can go.
        let is_guided = (is_tour || has(Gesture::Ask)) && !can_place;
        let button = |&port: &u16| {
            let drop = selection.as_ref().and_then(|slots| task::drop_item(shown, slots, port));
            let mut items = match drop {
                None if is_guided => task::of_node(shown, port, None),
                drop => Vec::from_iter(drop),
            };
            items.retain(|item| matches!(item.effect, Effect::Play(_)) && !direct::covers(item));
            (port, items)
        };

        let task = current_task(lesson, shown);
        let overlay = TaskOverlay {
            hides_slots: task.is_some_and(|task| task.hides_slots),
            is_waiting: shown.is_caught_up && task.is_some(),
            shows_witnesses: lesson.has_experiments(),
            invitations: Vec::new(),
            cables: direct::cables(shown),
            joins: direct::joins(shown),
            has_doors: direct::has_doors(shown),
        };
        let buttons = shown.ports.iter().map(button).collect();
        Some(Offers { buttons, last_slot, can_move_slots, can_place, overlay })
    }

    /// The move of a node's button, if it stands for only one.
    pub fn only_move(&self, port: u16) -> Option<&Move> {
        match &self.buttons.iter().find(|(known, _)| *known == port)?.1[..] {
            [Item { effect: Effect::Play(what), .. }] => Some(what),
            _ => None,
        }
    }

    /// The parts of the offers that the picture shows.
    pub fn overlay(&self) -> TaskOverlay {
        let mut invitations: Vec<Invitation> = Vec::new();
        for &(port, ref items) in &self.buttons {
            let is_same = |other: &Invitation| self.only_move(other.port) == self.only_move(port);
            let (label, short) = match &items[..] {
                [] => continue,
                // All nodes of a machine offer its switch, but one button is enough.
                [_] if invitations.iter().any(is_same) => continue,
                // In a chapter, six buttons that only open a menu would hide the things.
                [_, _, ..] if self.overlay.shows_witnesses => continue,
                [only] => (only.text.clone(), only.short.clone()),
                _ => (message!("Choose a move ..."), Some(message!("Choose"))),
            };
            invitations.push(Invitation { port, label, short });
        }
        TaskOverlay { invitations, ..self.overlay.clone() }
    }
}
