//! The line under the stage of a level: what has happened, and the commands of the last action.
//! It uses no term that the levels do not teach.

use hashslot_core::base::SLOT_COUNT;
use hashslot_core::lab::level::LevelState;
use hashslot_core::view::{Milestone, owner_in};
use hashslot_message::Arg;
use hashslot_view::Actor;
use yew::prelude::*;

use crate::components::status_line::explain_redirect;
use crate::lab::ViewState;
use crate::locale::{markup, render, t, tn};

/// The most characters of one command that are shown.
const STEP_MAX: usize = 150;

pub fn says(shown: &ViewState, level: &LevelState) -> Html {
    let step = |step: &str| {
        let step = step.strip_prefix("$ ").unwrap_or(step);
        html! { <code>{ step.chars().take(STEP_MAX).collect::<String>() }</code> }
    };
    let steps: Html = level.ran.iter().map(|ran| step(&ran.step)).collect();
    html! {
        <>
            <span class="outcome">{ outcome(shown, level) }</span>
            if !level.ran.is_empty() {
                <span class="ran">
                    { markup!("You ran {steps}", steps = steps) }
                </span>
            }
        </>
    }
}

fn outcome(shown: &ViewState, level: &LevelState) -> String {
    let reply = level.ran.iter().rev().find_map(|ran| ran.reply.as_ref());
    match (shown.is_caught_up, level.moved_keys) {
        (false, Some(_)) => t!("The slots are moving, each with its keys."),
        (true, Some(count)) => {
            tn!(
                count,
                "The slots have moved, and took {count} key along.",
                "The slots have moved, and took {count} keys along."
            )
        }
        (false, None) => {
            let entry = shown.now.as_ref();
            entry.and_then(|entry| milestone(entry.moment?, &entry.actor)).unwrap_or_default()
        }
        (true, None) => (shown.scene.messages.last().and_then(explain_redirect))
            .map(|redirect| render(&redirect))
            .or_else(|| hashing(shown))
            .or_else(|| reply.map(|reply| t!("The answer: {reply}", reply)))
            .or_else(|| result(shown))
            .unwrap_or_default(),
    }
}

/// Explains the slot of a key whose name the learner has typed.
fn hashing(shown: &ViewState) -> Option<String> {
    let [key] = &shown.scene.focus[..] else { return None };
    let owner = owner_in(&shown.stage.ring, key.slot).filter(|_| key.is_asked)?;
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

fn milestone(moment: Milestone, node: &Actor) -> Option<String> {
    Some(match moment {
        Milestone::Pfail => t!("{node} gets no answer from another server.", node),
        Milestone::Fail => t!("Most masters agree that this server is gone."),
        Milestone::Down => t!("{node} refuses all keys: the cluster is down.", node),
        Milestone::Up => t!("{node} serves keys again.", node),
        Milestone::Handover => t!("{node} hands its role over.", node),
        Milestone::Election => t!("{node} asks the masters for their votes.", node),
        Milestone::Won => t!("{node} has enough votes. It is a master now.", node),
        Milestone::Lost => t!("A write that got OK is lost."),
        Milestone::TwoMasters => t!("Two masters now think that they own the same slots."),
        _ => return None,
    })
}

/// The most important consequence of the last fault.
fn result(shown: &ViewState) -> Option<String> {
    let since = shown.marks.iter().rev().map(|mark| mark.moment);
    let since: Vec<Milestone> = since.take_while(|&moment| moment != Milestone::Step).collect();
    let state = since.iter().find(|moment| matches!(moment, Milestone::Down | Milestone::Up));
    match since.contains(&Milestone::Won) {
        true => Some(t!("A replica has taken over. Most masters voted for it.")),
        false => (state == Some(&Milestone::Down)).then(|| t!("The cluster is down.")),
    }
}
