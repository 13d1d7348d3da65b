//! The offers of a task, as menu items. The player decides which they are.

use hashslot_base::quote_arg;
use hashslot_lesson::format::{Gesture, Move, Object, Play};
use hashslot_lesson::task::Offer;
use hashslot_message::{Arg, message, plural};
use hashslot_sim::step::Port;
use hashslot_view::RoleOnStage;

use super::{Effect, Form, Item, Nodes, Selection, Target, gestures, slot_count};
use crate::ViewState;

/// The gestures that the task offers.
pub fn plays(shown: &ViewState) -> impl Iterator<Item = (&Play, &Offer)> {
    let offers = shown.task().into_iter().flat_map(|level| &level.offers);
    offers.filter_map(|offer| match &offer.what {
        Move::Gesture(play) => Some((play, offer)),
        _ => None,
    })
}

/// The items of the node at `port`. The first drops the `selection` there, if it can take it.
pub fn of_node(shown: &ViewState, port: u16, selection: Option<&Selection>) -> Vec<Item> {
    let mut items = Vec::from_iter(selection.and_then(|slots| drop_item(shown, slots, port)));
    items.extend(plays_at(shown, port).filter_map(|(play, offer)| item_of(play, offer)));
    items.dedup();
    items
}

/// The cables on which the task offers one of the `gestures`, each by its ends in ascending order.
pub(super) fn cables(shown: &ViewState, gestures: [Gesture; 2]) -> Vec<((u16, u16), Move)> {
    let mut cables: Vec<((u16, u16), Move)> = Vec::new();
    for (play, offer) in plays(shown).filter(|(play, _)| gestures.contains(&play.gesture)) {
        let Some(node) = play.node.map(Port::number) else { continue };
        let role = Nodes(shown).find(node).map(|node| node.role);
        let peer = match (play.gesture, &play.object, role) {
            (_, Object::Peer(peer), _) => peer.number(),
            (Gesture::CutLink, _, Some(RoleOnStage::Replica { of: Some(master) })) => master,
            _ => continue,
        };

        let ends = (node.min(peer), node.max(peer));
        if cables.iter().all(|(known, _)| *known != ends) {
            cables.push((ends, offer.what.clone()));
        }
    }
    cables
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
            Some(Item::new(text, Effect::Open(Target::Slots(source, target))))
        }
        _ => Some(gestures::of(play.clone())),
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
    Some(Item::gesture(text, play.clone()).or(short).by(&command))
}

/// The numbers of slots that `source` can give to `target`.
pub(super) fn sizes(shown: &ViewState, source: u16, target: u16) -> Vec<Item> {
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
        (to.number() == target).then(|| Item::gesture(text, play.clone()))
    };
    let form = Form::Move { source, target: Some(target), count: None };
    let other = Item::new(message!("Another number ..."), Effect::Form(form));
    plays_at(shown, source).filter_map(size).chain([other]).collect()
}

/// The item that moves the selected slots to `target`, as a drag would.
pub fn drop_item(shown: &ViewState, selection: &Selection, target: u16) -> Option<Item> {
    plays_at(shown, selection.source).find(|(play, _)| match play.object {
        Object::Slots { target: to, .. } => to.number() == target,
        _ => false,
    })?;
    let count = slot_count(&selection.ranges);
    let play = selection.move_to(target)?;
    let slots = &shown.task()?.key_slots;
    let keys = slots.iter().filter(|&&slot| selection.contains(slot)).count();

    // The dots of only some keys would count too few.
    let masters = shown.picture.stage.nodes.iter().filter(|node| !node.slots.is_empty());
    let is_complete = masters.map(|node| node.keys).sum::<u64>() <= slots.len() as u64;
    let text = match slots.is_empty() || !is_complete {
        true => plural!(count, "Drop here: {count} slot", "Drop here: {count} slots"),
        false => plural!(keys, "Drop here: {count} key", "Drop here: {count} keys"),
    };
    Some(Item::gesture(text, play).or(message!("Drop")))
}
