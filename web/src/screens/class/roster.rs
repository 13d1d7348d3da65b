//! The teacher's dialog that shows who is where. Students who are stuck come first.

use hashslot_lab::class::{Position, Request, RosterRow, StudentChange};
use yew::prelude::*;

use super::student_form::StudentForm;
use super::{Class, use_class};
use crate::widgets::sheet::SheetPanel;

#[component]
pub fn RosterSheet() -> Html {
    let class = use_class();
    // The number of the student whose form is open.
    let open = use_state_eq(|| None::<usize>);
    let mut rows: Vec<&RosterRow> = class.state.overview.iter().flat_map(|it| &it.roster).collect();
    rows.sort_by_cached_key(|row| {
        (!row.is_stuck() && !row.is_claimed, !row.is_online, row.name.to_lowercase())
    });
    let handed_in = rows.iter().filter(|row| row.has_handed_in).count();
    let has_titles = class.course.len() > 1;
    let row = |row: &&RosterRow| {
        let title = row.position.as_ref().filter(|_| has_titles).map(|place| place.title.clone());
        let (is_open, number, setter) = (*open == Some(row.number), row.number, open.setter());
        let choose = Callback::from(move |number| setter.set(number));
        let is_urgent = row.is_stuck() || row.is_claimed;
        html! {
            <tbody key={number}>
                <tr>
                    <th scope="row">
                        <button type="button" aria-expanded={is_open.to_string()}
                            onclick={choose.reform(move |_| (!is_open).then_some(number))}>
                            <bdi>{ &row.name }</bdi>
                        </button>
                    </th>
                    <td>{ for row.position.as_ref().map(progress) }<small>{ title }</small></td>
                    <td class={if is_urgent { "stuck" } else { "dim" }}>{ state(row) }</td>
                </tr>
                if is_open {
                    <tr><td colspan="3">
                        <StudentForm student={(*row).clone()} on_done={choose.reform(|()| None)} />
                    </td></tr>
                }
            </tbody>
        }
    };
    html! {
        <SheetPanel id="roster-sheet" title="Students">
            if let Some(hint) = &class.state.roster_refusal {
                <p class="warning" role="alert">{ hint }</p>
            }
            if rows.is_empty() {
                <p>{ "Nobody has joined yet. Click the code at the top to show how to join." }</p>
            } else {
                <p class="dim">
                    { format!("Handed in: {handed_in} of {}. ", rows.len()) }
                    { "Click a name to release, rename, merge or remove." }
                </p>
                <table class="roster">
                    <thead>
                        <tr><th>{ "Name" }</th><th>{ "Place" }</th><th>{ "State" }</th></tr>
                    </thead>
                    { for rows.iter().map(row) }
                </table>
            }
            { removed(&class) }
        </SheetPanel>
    }
}

/// Renders the removed students, folded, since a name may be the reason for its removal.
fn removed(class: &Class) -> Html {
    let rows = class.state.overview.as_ref().map_or(&[][..], |overview| &overview.removed);
    let item = |row: &RosterRow| {
        let request = Request::Manage { student: row.number, change: StudentChange::Release };
        let onclick = class.on_send.reform(move |_: MouseEvent| request.clone());
        html! {
            <li>
                <bdi>{ &row.name }</bdi>
                <button type="button" {onclick}>{ "Bring back" }</button>
            </li>
        }
    };
    html! {
        if !rows.is_empty() {
            <details id="removed">
                <summary>{ format!("Removed: {}", rows.len()) }</summary>
                <ul>{ for rows.iter().map(item) }</ul>
            </details>
        }
    }
}

fn progress(&Position { done, total, .. }: &Position) -> Html {
    html! {
        <>
            <progress max={total.to_string()} value={done.to_string()} aria-hidden="true" />
            if done < total { { format!("step {} of {total}", done + 1) } } else { { "finished" } }
        </>
    }
}

fn state(row: &RosterRow) -> String {
    let presence = match row.stuck_minutes {
        _ if !row.is_online => Some("offline".to_owned()),
        _ if row.wants_help => Some("asks for help".to_owned()),
        minutes => minutes.map(|minutes| format!("{minutes} minutes at this step")),
    };
    let notes = [
        (row.is_claimed, "another device wants this place"),
        (row.is_released, "released"),
        (row.is_unlisted, "not on the class list"),
        (row.has_handed_in, "handed in"),
    ];
    let notes = notes.into_iter().filter(|(is_true, _)| *is_true).map(|(_, note)| note.to_owned());
    presence.into_iter().chain(notes).collect::<Vec<_>>().join(", ")
}
