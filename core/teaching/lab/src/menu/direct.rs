//! The moves that a click makes without a menu. Each has one meaning in every activity:
//!
//! | a click on | does |
//! |---|---|
//! | a power switch | stops its node, or starts it |
//! | a cable | cuts it |
//! | the gap in a cable | mends it |
//! | the dotted line between two nodes of a ring | introduces them |
//!
//! A click on a card only opens its menu, in which the keyboard finds these moves too.

use hashslot_lesson::format::{Gesture, Move, Object, Play};
use hashslot_view::ProcessStatus;

use super::{Effect, Item, network, task};
use crate::ViewState;

const CUTS: [Gesture; 2] = [Gesture::CutLink, Gesture::CutBetween];
const JOINS: [Gesture; 2] = [Gesture::Mend, Gesture::Introduce];

/// The nodes that have a power switch, each with the move of that switch.
pub fn switches(shown: &ViewState) -> Vec<(u16, Move)> {
    let stage = &shown.picture.stage;
    if shown.sandbox().is_some() && stage.seen_by.is_none() {
        let switch = |port, truth| {
            let gesture = if truth == ProcessStatus::Gone { Gesture::Start } else { Gesture::Stop };
            (port, Move::Gesture(Play::on_node(gesture, port, Object::None)))
        };
        return stage.nodes.iter().map(|node| switch(node.port, node.truth)).collect();
    }

    let offered = task::plays(shown).filter(|(play, _)| is_switch(play.gesture));
    offered.filter_map(|(_, offer)| Some((offer.node?.number(), offer.what.clone()))).collect()
}

/// The ends of the cables that a task lets the learner cut, in ascending order.
pub fn cables(shown: &ViewState) -> Vec<(u16, u16)> {
    task::cables(shown, CUTS).into_iter().map(|(ends, _)| ends).collect()
}

/// The pairs of nodes that a task lets the learner join: by a mended cable, or by an introduction.
pub fn joins(shown: &ViewState) -> Vec<(u16, u16)> {
    task::cables(shown, JOINS).into_iter().map(|(ends, _)| ends).collect()
}

/// Whether a task lets the learner close a port.
pub fn has_doors(shown: &ViewState) -> bool {
    task::plays(shown).any(|(play, _)| play.gesture == Gesture::ClosePort)
}

/// The move of a click on the cable between two nodes, or on its gap.
pub fn on_cable(shown: &ViewState, (one, other): (u16, u16)) -> Option<Move> {
    let stage = &shown.picture.stage;
    if shown.task().is_none() {
        let Effect::Play(what) = network::toggle(stage, one, other).effect else { return None };
        return Some(what);
    }

    let ends = (one.min(other), one.max(other));
    let cuts = stage.faults.iter().filter(|fault| fault.is_cut);
    let cuts = Vec::from_iter(cuts.map(|cut| (cut.from.min(cut.to), cut.from.max(cut.to))));
    let offered = |gestures: [Gesture; 2]| {
        task::cables(shown, gestures).into_iter().find(|(it, _)| *it == ends).map(|(_, what)| what)
    };
    if !cuts.contains(&ends) {
        return offered(JOINS).or_else(|| offered(CUTS));
    }
    if let Some(mend) = offered([Gesture::Mend; 2]) {
        return Some(mend);
    }

    // Healing ends every cut, and a gap must mend no other.
    if cuts.iter().any(|cut| *cut != ends) {
        return None;
    }
    let (_, heal) = task::plays(shown).find(|(play, _)| play.gesture == Gesture::Heal)?;
    Some(heal.what.clone())
}

/// Whether a switch or a cable does the same as `item`.
pub fn covers(item: &Item) -> bool {
    let Effect::Play(Move::Gesture(play)) = &item.effect else { return false };
    is_switch(play.gesture) || CUTS.contains(&play.gesture) || JOINS.contains(&play.gesture)
}

fn is_switch(gesture: Gesture) -> bool {
    matches!(gesture, Gesture::Stop | Gesture::Start)
}
