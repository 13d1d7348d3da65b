//! The dialog with the settings and the keyboard shortcuts.

use yew::prelude::*;

use crate::browser::dom::selected_value;
use crate::browser::locale::t;
use crate::browser::storage;
use crate::lab::ViewState;
use crate::lab::client::use_lab_client;
use crate::lab::model::{Action, Pace};
use crate::lab::polling::live_status;
use crate::widgets::sheet::SheetPanel;
use crate::widgets::timeline::pace::PaceList;
use crate::widgets::timeline::speed::SpeedList;

/// The keyboard shortcuts and their descriptions, grouped by topic.
fn shortcuts() -> [(String, Vec<(String, String)>); 3] {
    let time = vec![
        (t!("Space"), t!("play, pause")),
        (".  ,".to_owned(), t!("next and previous event")),
        (">  <".to_owned(), t!("next and previous moment")),
        (t!("Home"), t!("back to the lesson, or to live")),
    ];
    let panels = vec![
        (t!("1 to 5"), t!("events, node views, why, slots, data")),
        ("`".to_owned(), t!("terminal")),
        ("s".to_owned(), t!("share")),
        ("p".to_owned(), t!("present; Page Down continues, Page Up goes back")),
        (t!("Esc"), t!("close the top panel")),
    ];
    let stage = vec![
        (t!("Tab"), t!("from node to node")),
        (t!("Enter"), t!("the menu of a node")),
        ("X".to_owned(), t!("split the network")),
    ];
    [(t!("Time"), time), (t!("Panels"), panels), (t!("Stage"), stage)]
}

/// The stored value of each theme, and its label.
fn themes() -> [(&'static str, String); 3] {
    [("", t!("like the system")), ("light", t!("light")), ("dark", t!("dark"))]
}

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
            if let Some(theme) = selected_value(&event) {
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
    let theme = |(value, name): (&'static str, String)| {
        html! { <option {value} selected={*chosen == value}>{ name }</option> }
    };
    let row = |(key, about): (String, String)| {
        html! { <tr><th scope="row"><kbd>{ key }</kbd></th><td>{ about }</td></tr> }
    };
    let group = |(name, keys): (String, Vec<_>)| {
        html! {
            <table>
                <caption>{ name }</caption>
                <tbody>{ for keys.into_iter().map(row) }</tbody>
            </table>
        }
    };
    html! {
        <SheetPanel id="keys-sheet" title={t!("Settings and keys")}>
            <div class="settings">
                if let Some(served) = props.shown.as_deref().and_then(live_status) {
                    <SpeedList speed_percent={served.speed_percent} lead="sheet-" />
                } else {
                    <PaceList pace={props.pace} />
                }
                <label>
                    { t!("Theme") }{ " " }
                    <select id="theme" onchange={on_theme}>{ for themes().map(theme) }</select>
                </label>
                <button type="button" onclick={on_present}>{ t!("Present") }</button>
                <button type="button" onclick={on_terminal}>{ t!("Terminal") }</button>
            </div>
            <div class="key-tables">{ for shortcuts().map(group) }</div>
        </SheetPanel>
    }
}
