//! The banner that shows how a lesson was opened (resumed, restarted or from a shared link), with a
//! button for the alternative.

use yew::prelude::*;

use crate::lab::Ask;
use crate::lab_client::Asker;
use crate::model::Arrival;
use crate::navigation::{go, resume, start_again};

/// Renders the banner above the lesson. `key` is the lesson's storage key.
pub fn arrival(arrival: &Arrival, key: Option<&str>, has_progress: bool, asker: &Asker) -> Html {
    match arrival {
        Arrival::Resumed => html! {
            <p class="resumed dim">
                { "You are back where you stopped. " }
                { start_again_button(arrival, asker) }
            </p>
        },
        Arrival::Again(link) if !has_progress => {
            let (asker, link) = (asker.clone(), link.to_string());
            let on_click = Callback::from(move |_: MouseEvent| {
                resume(link.clone(), Arrival::Resumed, Ask::Again, &asker);
            });
            html! {
                <p class="resumed dim">
                    { "This lesson starts again. " }
                    { button("Go back to where you were", on_click) }
                </p>
            }
        }
        Arrival::Visit => {
            let (asker, address) = (asker.clone(), format!("lesson={}", key.unwrap_or_default()));
            let on_click = Callback::from(move |_: MouseEvent| go(&address, &asker));
            html! {
                <p class="resumed visit" role="status">
                    { "Somebody shared this lab. Your own place in this lesson is kept. " }
                    { button("Go to your own place", on_click) }
                </p>
            }
        }
        Arrival::Anew | Arrival::Again(_) => Html::default(),
    }
}

/// Renders the button that restarts the lesson.
pub fn start_again_button(arrival: &Arrival, asker: &Asker) -> Html {
    let (asker, arrival) = (asker.clone(), arrival.clone());
    let on_click = Callback::from(move |_: MouseEvent| start_again(&arrival, &asker));
    button("Start this lesson again", on_click)
}

fn button(name: &'static str, on_click: Callback<MouseEvent>) -> Html {
    html! { <button class="start-again" type="button" onclick={on_click}>{ name }</button> }
}
