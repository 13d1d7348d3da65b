//! The line under the stage of a level: what has happened, and the commands of the last action.
//! It uses no term that the levels do not teach.

use hashslot_core::base::SLOT_COUNT;
use hashslot_core::lab::level::LevelState;
use hashslot_core::view::{Milestone, counted, owner_in};
use yew::prelude::*;

use crate::components::status_line::redirect_sentence;
use crate::lab::ViewState;

/// The most characters of one command that are shown.
const STEP_MAX: usize = 150;

pub fn says(shown: &ViewState, level: &LevelState) -> Html {
    let step = |step: &str| {
        let step = step.strip_prefix("$ ").unwrap_or(step);
        html! { <code>{ step.chars().take(STEP_MAX).collect::<String>() }</code> }
    };
    html! {
        <>
            <span class="outcome">{ outcome(shown, level) }</span>
            if !level.ran.is_empty() {
                <span class="ran">
                    { "You ran " }{ for level.ran.iter().map(|ran| step(&ran.step)) }
                </span>
            }
        </>
    }
}

fn outcome(shown: &ViewState, level: &LevelState) -> String {
    let reply = level.ran.iter().rev().find_map(|ran| ran.reply.as_ref());
    match (shown.is_caught_up, level.moved_keys) {
        (false, Some(_)) => "The slots are moving, each with its keys.".to_owned(),
        (true, Some(count)) => {
            format!("The slots have moved, and took {} along.", counted(count, "key"))
        }
        (false, None) => {
            let entry = shown.now.as_ref();
            entry.and_then(|entry| milestone(entry.moment?, &entry.node)).unwrap_or_default()
        }
        (true, None) => (redirect_sentence(shown))
            .or_else(|| hashing(shown))
            .or_else(|| reply.map(|reply| format!("The answer: {reply}")))
            .or_else(|| result(shown).map(str::to_owned))
            .unwrap_or_default(),
    }
}

/// Explains the slot of a key whose name the learner has typed.
fn hashing(shown: &ViewState) -> Option<String> {
    let [key] = &shown.scene.focus[..] else { return None };
    let owner = owner_in(&shown.stage.ring, key.slot).filter(|_| key.is_asked)?;
    let (hashed, crc, slot) = (key.tag.as_ref().unwrap_or(&key.name), key.crc, key.slot);
    let slot = match usize::from(crc) == usize::from(slot.number()) {
        true => format!("That is slot {slot}"),
        false => format!("Divide by {SLOT_COUNT}: the remainder is slot {slot}"),
    };
    Some(format!("The hash of \u{201c}{hashed}\u{201d} is {crc}. {slot}, on {owner}."))
}

fn milestone(moment: Milestone, node: &str) -> Option<String> {
    Some(match moment {
        Milestone::Pfail => format!("{node} gets no answer from another server."),
        Milestone::Fail => "Most masters agree that this server is gone.".to_owned(),
        Milestone::Down => format!("{node} refuses all keys: the cluster is down."),
        Milestone::Up => format!("{node} serves keys again."),
        Milestone::Handover => format!("{node} hands its role over."),
        Milestone::Election => format!("{node} asks the masters for their votes."),
        Milestone::Won => format!("{node} has enough votes. It is a master now."),
        Milestone::Lost => "A write that got OK is lost.".to_owned(),
        Milestone::TwoMasters => "Two masters now think that they own the same slots.".to_owned(),
        _ => return None,
    })
}

/// The most important consequence of the last fault.
fn result(shown: &ViewState) -> Option<&'static str> {
    let since = shown.marks.iter().rev().map(|mark| mark.moment);
    let since: Vec<Milestone> = since.take_while(|&moment| moment != Milestone::Step).collect();
    let state = since.iter().find(|moment| matches!(moment, Milestone::Down | Milestone::Up));
    match since.contains(&Milestone::Won) {
        true => Some("A replica has taken over. Most masters voted for it."),
        false => (state == Some(&Milestone::Down)).then_some("The cluster is down."),
    }
}
