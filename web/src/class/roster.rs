//! The teacher's dialog that shows who is where. Students who are stuck come first.

use hashslot_core::lab::class::{Position, RosterRow};
use yew::prelude::*;

use super::use_class;
use crate::components::sheet::SheetPanel;

#[component]
pub fn RosterSheet() -> Html {
    let class = use_class();
    let mut rows: Vec<&RosterRow> = class.state.overview.iter().flat_map(|it| &it.roster).collect();
    rows.sort_by_cached_key(|row| (!row.is_stuck(), !row.is_online, row.name.to_lowercase()));
    let handed_in = rows.iter().filter(|row| row.has_handed_in).count();
    let has_titles = class.lessons.len() > 1;
    let row = |row: &&RosterRow| {
        let title = row.position.as_ref().filter(|_| has_titles).map(|it| it.title.clone());
        html! {
            <tr key={row.name.clone()}>
                <th scope="row"><bdi>{ &row.name }</bdi></th>
                <td>{ for row.position.as_ref().map(progress) }<small>{ title }</small></td>
                <td class={if row.is_stuck() { "stuck" } else { "dim" }}>{ state(row) }</td>
            </tr>
        }
    };
    html! {
        <SheetPanel id="roster-sheet" title="Students">
            if rows.is_empty() {
                <p>{ "Nobody has joined yet. Click the code at the top to show how to join." }</p>
            } else {
                <p class="dim">{ format!("Handed in: {handed_in} of {}", rows.len()) }</p>
                <table class="roster" tabindex="0">
                    <thead>
                        <tr><th>{ "Name" }</th><th>{ "Place" }</th><th>{ "State" }</th></tr>
                    </thead>
                    <tbody>{ for rows.iter().map(row) }</tbody>
                </table>
            }
        </SheetPanel>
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
    let work = row.has_handed_in.then(|| "handed in".to_owned());
    presence.into_iter().chain(work).collect::<Vec<_>>().join(", ")
}
