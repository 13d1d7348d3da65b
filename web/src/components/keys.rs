//! The dialog with the settings and the keyboard shortcuts.

use yew::prelude::*;

use super::pace::PaceList;
use super::sheet::SheetPanel;
use super::speed::SpeedList;
use crate::lab::ViewState;
use crate::lab_client::use_lab_client;
use crate::model::{Action, Pace};
use crate::polling::live_status;
use crate::storage;

/// The keyboard shortcuts and their descriptions, grouped by topic.
const KEYS: [(&str, &[(&str, &str)]); 3] = [
    (
        "Time",
        &[
            ("Space", "play, pause"),
            (".  ,", "next and previous event"),
            (">  <", "next and previous moment"),
            ("Home", "back to the lesson, or to live"),
        ],
    ),
    (
        "Panels",
        &[
            ("1 to 5", "events, node views, why, slots, data"),
            ("`", "terminal"),
            ("s", "share"),
            ("p", "present; Page Down continues, Page Up goes back"),
            ("Esc", "close the top panel"),
        ],
    ),
    (
        "Stage",
        &[
            ("Tab", "from node to node"),
            ("Enter", "the menu of a node"),
            ("X", "split the network"),
        ],
    ),
];

const THEMES: [(&str, &str); 3] = [("", "like the system"), ("light", "light"), ("dark", "dark")];

#[derive(Properties, PartialEq)]
pub struct Props {
    pub shown: Option<std::rc::Rc<ViewState>>,
    pub pace: Pace,
}

#[component]
pub fn Keys(props: &Props) -> Html {
    let client = use_lab_client();
    let chosen = use_state(|| storage::theme().unwrap_or_default());
    let on_theme = {
        let chosen = chosen.clone();
        Callback::from(move |event: Event| {
            if let Some(theme) = super::selected_value(&event) {
                storage::set_theme(&theme);
                chosen.set(theme);
            }
        })
    };
    let on_terminal = {
        let client = client.clone();
        move |_: MouseEvent| {
            client.dispatch(Action::OpenSheet(None));
            client.dispatch(Action::ToggleTerminal);
        }
    };
    let on_present = move |_: MouseEvent| {
        client.dispatch(Action::OpenSheet(None));
        client.dispatch(Action::TogglePresent);
    };
    let theme = |&(value, name): &(&'static str, &'static str)| {
        html! { <option {value} selected={*chosen == value}>{ name }</option> }
    };
    let row = |&(key, about): &(&'static str, &'static str)| {
        html! { <tr><th scope="row"><kbd>{ key }</kbd></th><td>{ about }</td></tr> }
    };
    let group = |&(name, keys): &(&'static str, &'static [(&'static str, &'static str)])| {
        html! {
            <table>
                <caption>{ name }</caption>
                <tbody>{ for keys.iter().map(row) }</tbody>
            </table>
        }
    };
    html! {
        <SheetPanel id="keys-sheet" title="Settings and keys">
            <div class="settings">
                if let Some(served) = props.shown.as_deref().and_then(live_status) {
                    <SpeedList speed_percent={served.speed_percent} lead="sheet-" />
                } else {
                    <PaceList pace={props.pace} />
                }
                <label>
                    { "Theme " }
                    <select id="theme" onchange={on_theme}>{ for THEMES.iter().map(theme) }</select>
                </label>
                <button type="button" onclick={on_present}>{ "Present" }</button>
                <button type="button" onclick={on_terminal}>{ "Terminal" }</button>
            </div>
            <div class="key-tables">{ for KEYS.iter().map(group) }</div>
        </SheetPanel>
    }
}
