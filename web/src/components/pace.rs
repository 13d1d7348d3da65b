//! The playback speed selector.

use wasm_bindgen::JsCast;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use crate::lab_client::use_lab_client;
use crate::model::{Action, Pace};

/// The selectable playback speeds, with their labels.
const PACES: [(&str, Pace); 8] = [
    ("step by step", Pace::Story),
    ("step by step, no stops", Pace::Film),
    ("1/1000 speed", Pace::Steady(0.001)),
    ("1/10 speed", Pace::Steady(0.1)),
    ("real time", Pace::Steady(1.0)),
    ("5 times", Pace::Steady(5.0)),
    ("10 times", Pace::Steady(10.0)),
    ("100 times", Pace::Steady(100.0)),
];

#[derive(Properties, PartialEq)]
pub struct Props {
    pub pace: Pace,
}

#[component]
pub fn PaceList(props: &Props) -> Html {
    let client = use_lab_client();
    let on_change = move |event: Event| {
        let list = event.target().and_then(|it| it.dyn_into::<HtmlSelectElement>().ok());
        let found = list.and_then(|list| PACES.get(list.selected_index() as usize));
        if let Some(&(_, pace)) = found {
            client.dispatch(Action::SetPace(pace));
        }
    };
    let option = |&(name, value): &(&'static str, Pace)| {
        html! { <option selected={value == props.pace}>{ name }</option> }
    };
    html! {
        <label class="pace">
            { "Speed " }
            <select id="pace" onchange={on_change}>
                { for PACES.iter().map(option) }
            </select>
        </label>
    }
}
