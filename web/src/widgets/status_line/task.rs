//! The words below the picture of a task: what has happened, and the commands of the last action.
//! They use no term that the levels do not teach.

use hashslot_base::SLOT_COUNT;
use hashslot_lab::task::{Ran, TaskState};
use hashslot_lesson::format::Gesture;
use hashslot_message::Arg;
use hashslot_stage::{dotted_slots, failover_sentence};
use hashslot_view::owner_in;
use hashslot_view::scene::{self, MessageKind};
use yew::prelude::*;

use crate::browser::locale::{markup, render, t, tn};
use crate::lab::ViewState;
use crate::widgets::console::step::step_line;

/// Renders the commands of the last action, or what the learner can do with the picture.
pub fn remark(shown: &ViewState, level: &TaskState) -> Html {
    // The learner has not just run anything, and the heading of the picture says what it shows.
    if shown.picture.exhibit.is_some() {
        return Html::default();
    }

    let step = |ran: &Ran| match &ran.real_command {
        Some(command) => html! { <code>{ command }</code> },
        None => step_line(&ran.step),
    };
    let steps: Html = match &level.broadcast {
        Some(line) => step_line(line),
        None => level.ran.iter().map(step).collect(),
    };
    let is_moving = level.moved_keys.is_some() && !shown.is_caught_up && !level.is_day;
    let is_over = level.challenge.as_ref().is_some_and(|state| state.result.is_some());
    html! {
        if is_over && shown.picture.scene.shop.is_some() {
            { t!("The chart takes you to any moment of the day.") }
        } else if is_moving {
            <strong>
                { t!("Slots are moving. Wait or skip ahead before your next move.") }
            </strong>
        } else if level.ran.iter().any(|ran| ran.real_command.is_some()) {
            { markup!("In real life: {steps}", steps = steps) }
        } else if !level.ran.is_empty() {
            { markup!("You ran {steps}", steps = steps) }
        } else if level.challenge.is_some() && can_move_slots(level) {
            { t!("Drag a border on the bar to move slots.") }
        } else if level.challenge.is_some() {
            { t!("Take your time. Thinking costs nothing.") }
        }
    }
}

/// The sentence about the displayed instant of a level.
pub fn caption(shown: &ViewState) -> Option<String> {
    let level = shown.task()?;
    if shown.call().is_some() {
        return Some(t!("The cards change only when you ask."));
    }

    let redis = shown.picture.experiment.as_ref().and_then(|experiment| experiment.redis.as_ref());
    if let Some(redis) = redis {
        // A sentence about an event would not say on which side it has happened.
        // The text of a moment can be about a difference that the verdict does not count.
        let is_misleading = redis.is_alike && shown.picture.exhibit.is_some();
        return (shown.is_caught_up && !is_misleading).then(|| render(&redis.verdict));
    }

    // A failover that is under way or stuck says more than its last event, but less than a reply.
    let is_exchange =
        shown.picture.scene.messages.iter().any(|sent| sent.kind == MessageKind::Command);
    if let Some(sentence) =
        failover_sentence(&shown.picture.stage, &shown.picture.scene).filter(|_| !is_exchange)
    {
        return Some(render(&sentence));
    }

    let event = level.caption.as_ref().map(render);
    let reply = level.ran.iter().rev().find_map(|ran| ran.reply.as_ref());
    let reply = reply.filter(|reply| *reply != "OK" || event.is_none());
    let reply = reply.filter(|reply| *reply != "(waiting)");
    match (shown.is_caught_up, level.moved_keys) {
        (false, Some(_)) => Some(t!("The slots are moving, each with its keys.")),
        (true, Some(count)) => Some(tn!(
            count,
            "The slots have moved, and took {count} key along.",
            "The slots have moved, and took {count} keys along."
        )),
        (false, None) => event,
        (true, None) => {
            (shown.picture.scene.messages.last().and_then(scene::Message::explain_redirect))
                .map(|redirect| render(&redirect))
                .or_else(|| hashing(shown).filter(|_| level.challenge.is_none()))
                .or_else(|| reply.map(|reply| t!("The client gets an answer: {reply}", reply)))
                .or(event)
                .or_else(|| legend(shown, level))
        }
    }
}

fn can_move_slots(level: &TaskState) -> bool {
    level.offers.iter().any(|offer| offer.what.gesture() == Some(Gesture::MoveSlots))
}

/// Explains the dots to a learner who chooses slots by them. The task's text cannot do that,
/// because a terminal shows the same text and draws no dots.
fn legend(shown: &ViewState, level: &TaskState) -> Option<String> {
    if !can_move_slots(level) || dotted_slots(&shown.picture.stage, &level.key_slots).is_empty() {
        return None;
    }
    Some(t!("Each dot above the bar is a key, at its slot."))
}

/// Explains the slot of a key whose name the learner has typed, and names its server. In a
/// challenge, that is for the learner to find.
fn hashing(shown: &ViewState) -> Option<String> {
    let [key] = &shown.picture.scene.focus[..] else { return None };
    let owner = owner_in(&shown.picture.stage.ring, key.slot).filter(|_| key.is_asked)?;
    let (text, hash) = (key.tag.as_ref().unwrap_or(&key.name), u32::from(key.crc));
    let (slot, owner) = (key.slot, Arg::Node(owner));
    Some(match key.crc == slot.number() {
        true => t!(
            "The hash of \u{201c}{text}\u{201d} is {hash}. That is slot {slot}, on {owner}.",
            text,
            hash,
            slot,
            owner
        ),
        false => t!(
            "The hash of \u{201c}{text}\u{201d} is {hash}. Divide by {slots}: the remainder is \
             slot {slot}, on {owner}.",
            text,
            hash,
            slots = u32::from(SLOT_COUNT),
            slot,
            owner
        ),
    })
}
