//! The banner that shows how a lesson was opened (resumed, restarted or from a shared link), with a
//! button for the alternative.

use yew::prelude::*;

use crate::browser::locale::t;
use crate::lab::RequestKind;
use crate::lab::client::LabClient;
use crate::lab::model::Arrival;
use crate::lab::navigation::{navigate, resume, start_again};
use crate::lab::route::Route;

/// Renders the banner above the lesson. `key` is the lesson's storage key.
pub fn arrival(
    arrival: &Arrival,
    key: Option<&str>,
    has_progress: bool,
    client: &LabClient,
) -> Html {
    match arrival {
        Arrival::Resumed => html! {
            <p class="resumed dim">
                { t!("You are back where you stopped.") }{ " " }
                { start_again_button(arrival, client) }
            </p>
        },
        Arrival::Again(link) if !has_progress => {
            let (client, link) = (client.clone(), link.to_string());
            let on_click = Callback::from(move |_: MouseEvent| {
                resume(link.clone(), Arrival::Resumed, RequestKind::Again, &client);
            });
            html! {
                <p class="resumed dim">
                    { t!("This lesson starts again.") }{ " " }
                    { button(t!("Go back to where you were"), on_click) }
                </p>
            }
        }
        Arrival::Visit => {
            let client = client.clone();
            let route = Route::Lesson(key.unwrap_or_default().to_owned());
            let on_click = Callback::from(move |_: MouseEvent| navigate(&route, &client));
            html! {
                <p class="resumed visit" role="status">
                    { t!("Somebody shared this lab. Your own place in this lesson is kept.") }
                    { " " }
                    { button(t!("Go to your own place"), on_click) }
                </p>
            }
        }
        Arrival::Figure => html! {
            <p class="resumed visit" role="status">
                { t!("This is the run behind the picture. Click a node, type a command, or go \
                      back in time. Your own progress stays as it is.") }
            </p>
        },
        Arrival::Anew | Arrival::Again(_) => Html::default(),
    }
}

/// Renders the button that restarts the lesson.
pub fn start_again_button(arrival: &Arrival, client: &LabClient) -> Html {
    let (client, arrival) = (client.clone(), arrival.clone());
    let on_click = Callback::from(move |_: MouseEvent| start_again(&arrival, &client));
    button(t!("Start this lesson again"), on_click)
}

fn button(name: String, on_click: Callback<MouseEvent>) -> Html {
    html! { <button class="start-again" type="button" onclick={on_click}>{ name }</button> }
}
