//! The playback speed selector.

use wasm_bindgen::JsCast;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::speed::format_speed;
use crate::browser::locale::t;
use crate::lab::client::use_lab_client;
use crate::lab::model::{Action, Pace};

/// The selectable playback speeds, with their labels.
fn paces() -> [(String, Pace); 8] {
    let steady = |percent: u32| (format_speed(percent), Pace::Steady(f64::from(percent) / 100.0));
    [
        (t!("step by step"), Pace::Story),
        (t!("step by step, no stops"), Pace::Film),
        (t!("1/1000 speed"), Pace::Steady(0.001)),
        (t!("1/10 speed"), Pace::Steady(0.1)),
        steady(100),
        steady(500),
        steady(1_000),
        steady(10_000),
    ]
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub pace: Pace,
}

#[component]
pub fn PaceList(props: &Props) -> Html {
    let client = use_lab_client();
    let on_change = move |event: Event| {
        let list = event.target().and_then(|target| target.dyn_into::<HtmlSelectElement>().ok());
        let found = list.and_then(|list| paces().into_iter().nth(list.selected_index() as usize));
        if let Some((_, pace)) = found {
            client.dispatch(Action::SetPace(pace));
        }
    };
    let option = |(name, value): (String, Pace)| {
        html! { <option selected={value == props.pace}>{ name }</option> }
    };
    html! {
        <label class="pace">
            { t!("Speed") }{ " " }
            <select id="pace" onchange={on_change}>
                { for paces().map(option) }
            </select>
        </label>
    }
}
