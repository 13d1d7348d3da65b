//! The teacher's changes to one student: release, rename, merge and remove.

use hashslot_lab::class::{Request, RosterRow, StudentChange};
use hashslot_lab::hand_in::NAME_MAX;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::use_class;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub student: RosterRow,
    pub on_done: Callback<()>,
}

#[component]
pub fn StudentForm(props: &Props) -> Html {
    let (class, student) = (use_class(), &props.student);
    let (name, other) = (use_node_ref(), use_node_ref());
    let send = {
        let (on_send, on_done, student) =
            (class.on_send.clone(), props.on_done.clone(), student.number);
        Callback::from(move |change: StudentChange| {
            on_send.emit(Request::Manage { student, change });
            on_done.emit(());
        })
    };
    let on_rename = {
        let (send, name) = (send.clone(), name.clone());
        move |event: SubmitEvent| {
            event.prevent_default();
            let name = name.cast::<HtmlInputElement>().map(|input| input.value());
            name.into_iter().for_each(|name| send.emit(StudentChange::Rename(name)));
        }
    };
    let on_merge = {
        let (send, other) = (send.clone(), other.clone());
        move |event: SubmitEvent| {
            event.prevent_default();
            let into = other.cast::<HtmlSelectElement>().and_then(|list| list.value().parse().ok());
            into.into_iter().for_each(|into| send.emit(StudentChange::MergeInto(into)));
        }
    };
    let roster = class.state.overview.iter().flat_map(|overview| &overview.roster);
    let mut others: Vec<&RosterRow> = roster.filter(|row| row.number != student.number).collect();
    others.sort_by_cached_key(|row| row.name.to_lowercase());
    let option =
        |row: &&RosterRow| html! { <option value={row.number.to_string()}>{ &row.name }</option> };
    html! {
        <div class="student-form" role="group" aria-label={student.name.clone()}>
            <p>
                <button id="release" type="button"
                    onclick={send.reform(|_| StudentChange::Release)}>
                    { "Release the place" }
                </button>
                <span class="dim">{ "The next device that joins with this name gets it." }</span>
            </p>
            <form onsubmit={on_rename}>
                <input id="new-name" ref={name} type="text" required=true aria-label="New name"
                    maxlength={NAME_MAX.to_string()} placeholder="New name" />
                <button id="rename" type="submit">{ "Rename" }</button>
            </form>
            if !others.is_empty() {
                <form onsubmit={on_merge}>
                    <select id="same-as" ref={other} required=true aria-label="The same person as">
                        <option value="" selected=true>{ "The same person as ..." }</option>
                        { for others.iter().map(option) }
                    </select>
                    <button id="merge" type="submit">{ "Merge" }</button>
                    <span class="dim">{ "That name stays. This cannot be undone." }</span>
                </form>
            }
            <p>
                <button id="remove" type="button"
                    onclick={send.reform(|_| StudentChange::Remove)}>{ "Remove" }</button>
                <span class="dim">{ "You can bring a removed student back." }</span>
            </p>
        </div>
    }
}
