//! The controls of a class in the header, in place of Sandbox, Experiments and Share.

use hashslot_core::lab::class::{Pace, Request};
use hashslot_core::view::counted;
use yew::prelude::*;

use super::hand_in::HandInButton;
use super::state::Entry;
use super::{Class, ClassSheet, use_class};
use crate::lab_client::{LabClient, use_lab_client};
use crate::model::{Action, Sheet};

#[component]
pub fn ClassTools() -> Html {
    let (class, client) = (use_class(), use_lab_client());
    let tools = match &class.state.entry {
        Entry::Teacher(invitation) => teacher(&class, &invitation.code, &client),
        _ => student(&class),
    };
    html! { <div class="tools class-tools">{ tools }</div> }
}

fn teacher(class: &Class, code: &str, client: &LabClient) -> Html {
    let open = |sheet| {
        let client = client.clone();
        move |_: MouseEvent| client.dispatch(Action::OpenSheet(Some(Sheet::Class(sheet))))
    };
    let pace = |pace: Pace, id: &'static str, name: &'static str| {
        let onclick = class.on_send.reform(move |_: MouseEvent| Request::SetPace(pace));
        let is_set = (class.state.lead.pace == pace).to_string();
        html! { <button {id} type="button" aria-pressed={is_set} {onclick}>{ name }</button> }
    };
    let roster = class.state.overview.as_ref().map_or(&[][..], |it| &it.roster);
    let online = roster.iter().filter(|row| row.is_online).count();
    let stuck = roster.iter().filter(|row| row.is_stuck()).count();
    let claimed = roster.iter().filter(|row| row.is_claimed).count();
    html! {
        <>
            <div class="pace-switch" role="group" aria-label="How students go on">
                { pace(Pace::Follow, "follow-me", "Follow me") }
                { pace(Pace::Own, "own-pace", "Own pace") }
            </div>
            <button id="roster" type="button" onclick={open(ClassSheet::Roster)}>
                { counted(online as u64, "student") }
                if stuck > 0 { <span class="stuck">{ format!(", {stuck} stuck") }</span> }
                if claimed > 0 { <span class="stuck">{ format!(", {claimed} waiting") }</span> }
            </button>
            <button id="invitation" type="button" onclick={open(ClassSheet::Invitation)}>
                { "Code " }<code>{ code }</code>
            </button>
        </>
    }
}

fn student(class: &Class) -> Html {
    let wants_help = class.state.wants_help;
    let onclick = class.on_send.reform(move |_| Request::Help { is_wanted: !wants_help });
    html! {
        <>
            <button id="stuck" type="button" aria-pressed={wants_help.to_string()} {onclick}>
                { "I am stuck" }
            </button>
            <HandInButton />
        </>
    }
}
