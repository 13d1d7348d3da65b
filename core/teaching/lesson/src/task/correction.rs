//! Corrections of a plan. A challenge counts the final plan, so a move that only replaces an
//! earlier one is free.

use hashslot_sim::step::Step;

use super::Action;
use crate::format::{Challenge, Gesture, Move};

/// The index of the action among `actions` that the new `moves` would replace.
pub(crate) fn corrected_by(
    challenge: &Challenge,
    actions: &[Action],
    moves: &[Move],
) -> Option<usize> {
    // While the shop is open, or if moves trigger events, every move has had consequences.
    if challenge.pace.is_some() || challenge.is_call() || !challenge.after.is_empty() {
        return None;
    }

    let [new] = moves else { return None };
    actions.iter().rposition(|action| matches!(&action.moves[..], [old] if replaces(new, old)))
}

/// The `actions` of one task, without those that a later one has replaced.
pub(crate) fn final_plan(actions: &[Action]) -> impl Iterator<Item = &Action> {
    let is_replaced = |index| actions.iter().any(|later| later.corrects == Some(index));
    let kept = actions.iter().enumerate().filter(move |(index, _)| !is_replaced(*index));
    kept.map(|(_, action)| action)
}

/// Whether nothing of `old` remains after `new`: both set the same thing.
fn replaces(new: &Move, old: &Move) -> bool {
    match (new, old) {
        (Move::Gesture(new), Move::Gesture(old)) => {
            matches!(new.gesture, Gesture::Place | Gesture::Replicate)
                && (new.gesture, new.node) == (old.gesture, old.node)
        }
        (Move::Broadcast(new), Move::Broadcast(old) | Move::Step(old)) => sets_same(new, old),
        (Move::Step(new), Move::Step(old)) => new.ports() == old.ports() && sets_same(new, old),
        _ => false,
    }
}

/// Whether both steps are a CONFIG SET of the same, single setting.
fn sets_same(one: &Step, other: &Step) -> bool {
    let setting = |step: &Step| match &step.sent_command()?[..] {
        [config, set, name, _value]
            if config.eq_ignore_ascii_case(b"config") && set.eq_ignore_ascii_case(b"set") =>
        {
            Some(name.to_ascii_lowercase())
        }
        _ => None,
    };
    setting(one).is_some_and(|name| setting(other) == Some(name))
}
