//! The moves that a level offers on the nodes, as menu items. The lab decides which they are.

use hashslot_base::{Slot, quote_arg};
use hashslot_lesson::format::{Gesture, Move, Object, Play};
use hashslot_lesson::level::Offer;
use hashslot_message::{Arg, message, plural};
use hashslot_stage::{Invitation, LevelOverlay};

use super::gesture_items;
use super::menu_items::{Item, MenuAction, MenuKind, item};
use super::slot_selection::Selection;
use crate::lab::model::{Form, current_task};
use crate::lab::moves::move_slots;
use crate::lab::nodes::{Nodes, slot_count};
use crate::lab::{Lesson, ViewState};

/// The gestures and menu items of a level's current task.
#[derive(Clone, Default, PartialEq)]
pub struct Offers {
    /// The menu items of each node.
    nodes: Vec<(u16, Vec<Item>)>,
    /// Whether the cards say what to click, as in a tour. A challenge does so only for asking,
    /// which every card offers, and marks where the learner's own selection of slots can go.
    is_guided: bool,
    /// The item that drops the selected slots, for each node that can take them.
    drops: Vec<(u16, Item)>,
    /// Whether time stands still until the next move.
    is_waiting: bool,
    pub can_move_slots: bool,
    /// The last of the slots that a drag would move, if some are selected.
    pub last_slot: Option<Slot>,
    /// Whether nodes can be dragged onto machines.
    pub can_place: bool,
    pub hides_slots: bool,
    shows_witnesses: bool,
}

impl Offers {
    /// `chosen` is the last slot to move, if the learner has chosen one. `None` outside a level.
    pub fn of(lesson: &Lesson, shown: &ViewState, chosen: Option<Slot>) -> Option<Offers> {
        let is_guided = shown.level.as_ref()?.challenge.is_none();
        let task = current_task(lesson, shown);
        let has = |gesture| plays(shown).any(|(play, _)| play.gesture == gesture);
        let can_move_slots = has(Gesture::MoveSlots);
        let last_slot = chosen.or_else(|| Selection::suggestion(shown).filter(|_| is_guided));
        let last_slot = last_slot.filter(|_| can_move_slots);
        let selection = last_slot.and_then(|last| Selection::up_to(shown, last));
        let drop = |port: u16| drop_item(shown, selection.as_ref()?, port);
        let of_node = |&port: &u16| {
            let offered = plays_at(shown, port).filter_map(|(play, offer)| item_of(play, offer));
            let mut items: Vec<Item> = drop(port).into_iter().chain(offered).collect();
            items.dedup();
            (port, items)
        };
        Some(Offers {
            nodes: shown.ports.iter().map(of_node).collect(),
            is_guided: is_guided || has(Gesture::Ask),
            is_waiting: shown.is_caught_up && task.is_some(),
            drops: shown.ports.iter().filter_map(|&port| Some((port, drop(port)?))).collect(),
            can_move_slots,
            last_slot,
            can_place: has(Gesture::Place),
            shows_witnesses: lesson.has_experiments(),
            hides_slots: task.is_some_and(|task| task.hides_slots),
        })
    }

    pub fn of_node(&self, port: u16) -> &[Item] {
        self.nodes.iter().find(|(known, _)| *known == port).map_or(&[], |(_, items)| items)
    }

    /// The items that the button on a node's card stands for, with their gestures.
    fn moves(&self, port: u16) -> impl Iterator<Item = (&Item, &Play)> {
        let drop = self.drops.iter().find(|(target, _)| *target == port);
        let items = match drop {
            Some((_, item)) => std::slice::from_ref(item),
            None if self.is_guided && !self.can_place => self.of_node(port),
            None => &[],
        };
        items.iter().filter_map(|item| match &item.action {
            MenuAction::Play(play) => Some((item, play)),
            _ => None,
        })
    }

    /// A node's move, if it has only one.
    pub fn only_move(&self, port: u16) -> Option<Play> {
        let mut moves = self.moves(port);
        moves.next().filter(|_| moves.next().is_none()).map(|(_, play)| play.clone())
    }

    /// The parts of the offers that the picture shows.
    pub fn overlay(&self) -> LevelOverlay {
        let invitation = |&(port, _): &(u16, Vec<Item>)| {
            let mut moves = self.moves(port).map(|(item, _)| item);
            let (label, short) = match (moves.next()?, moves.next()) {
                (only, None) => (only.text.clone(), only.short.clone()),
                _ => (message!("Choose a move ..."), Some(message!("Choose"))),
            };
            Some(Invitation { port, label, short })
        };
        // All nodes of a machine offer its switch, but one button is enough.
        let is_first = |&&(port, _): &&(u16, Vec<Item>)| {
            let own = self.only_move(port);
            let mut earlier = self.nodes.iter().take_while(|(other, _)| *other != port);
            own.is_none() || earlier.all(|(other, _)| self.only_move(*other) != own)
        };
        let nodes = self.nodes.iter().filter(is_first);
        let invitations = nodes.filter_map(invitation).collect();
        let Offers { hides_slots, is_waiting, shows_witnesses, .. } = *self;
        LevelOverlay { hides_slots, is_waiting, shows_witnesses, invitations }
    }
}

fn plays(shown: &ViewState) -> impl Iterator<Item = (&Play, &Offer)> {
    let offers = shown.level.iter().flat_map(|level| &level.offers);
    offers.filter_map(|offer| match &offer.what {
        Move::Gesture(play) => Some((play, offer)),
        _ => None,
    })
}

fn plays_at(shown: &ViewState, port: u16) -> impl Iterator<Item = (&Play, &Offer)> {
    plays(shown).filter(move |(_, offer)| offer.node.is_some_and(|node| node.number() == port))
}

fn item_of(play: &Play, offer: &Offer) -> Option<Item> {
    match (play.gesture, &play.object) {
        (Gesture::Ask, _) => ask_item(play, offer),
        (_, Object::Slots { target, .. }) => {
            let (source, target) = (play.node?.number(), target.number());
            let text = message!("Move slots to {target} ...", target = Arg::Node(target));
            Some(item(text, MenuAction::Open(MenuKind::Slots(source, target))))
        }
        _ => gesture_items::of(play.clone()),
    }
}

fn ask_item(play: &Play, offer: &Offer) -> Option<Item> {
    let args = offer.steps.first()?.sent_command()?;
    let words: Vec<String> = args.iter().map(|word| quote_arg(word)).collect();
    let command = words.join(" ");
    let key = hashslot_node::spec_of(&args).and_then(|spec| spec.keys_of(&args).next());
    let (text, short) = match key {
        Some(key) => (message!("Ask for {key}", key = quote_arg(key)), message!("Ask")),
        None if command.eq_ignore_ascii_case("cluster slots") => {
            (message!("Get its map"), message!("Get"))
        }
        None => (message!("Ask"), message!("Ask")),
    };
    Some(item(text, MenuAction::Play(play.clone())).or(short).by(&command))
}

/// The numbers of slots that `source` can give to `target`.
pub fn sizes(shown: &ViewState, source: u16, target: u16) -> Vec<Item> {
    let Some(node) = Nodes(shown).find(source) else { return Vec::new() };
    let owned = slot_count(&node.slots).max(1);
    let size = |(play, _): (&Play, &Offer)| {
        let Object::Slots { target: to, count } = play.object else { return None };
        let share =
            |whole: u64| (whole * u64::from(count) + u64::from(owned / 2)) / u64::from(owned);
        let text = match share(node.keys) {
            _ if count == owned => plural!(count, "Its {count} slot", "All its {count} slots"),
            0 => message!("{percent}% of its slots: {slots}", percent = share(100), slots = count),
            keys => plural!(
                keys,
                "{percent}% of its slots: about {count} key",
                "{percent}% of its slots: about {count} keys",
                percent = share(100)
            ),
        };
        (to.number() == target).then(|| item(text, MenuAction::Play(play.clone())))
    };
    let form = Form::Move { source, target: Some(target), count: None };
    let other = item(message!("Another number ..."), MenuAction::Form(form));
    plays_at(shown, source).filter_map(size).chain([other]).collect()
}

/// The item that moves the selected slots to `target`, as a drag would.
fn drop_item(shown: &ViewState, selection: &Selection, target: u16) -> Option<Item> {
    plays_at(shown, selection.source).find(|(play, _)| match play.object {
        Object::Slots { target: to, .. } => to.number() == target,
        _ => false,
    })?;
    let count = slot_count(&selection.ranges);
    let play = move_slots(selection.source, target, count)?;
    let slots = &shown.level.as_ref()?.key_slots;
    let keys = slots.iter().filter(|&&slot| selection.contains(slot)).count();
    let text = match slots.is_empty() {
        true => plural!(count, "Drop here: {count} slot", "Drop here: {count} slots"),
        false => plural!(keys, "Drop here: {count} key", "Drop here: {count} keys"),
    };
    Some(item(text, MenuAction::Play(play)).or(message!("Drop")))
}
