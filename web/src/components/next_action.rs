//! The bar at the foot of the lesson. It stays in view, so there is always a visible next action.

use gloo::events::EventListener;
use web_sys::ScrollLogicalPosition;
use yew::prelude::*;

use super::lesson::{element, scroll_to};
use crate::lab::{RequestKind, RunnerRequest};
use crate::lab_client::use_lab_client;

/// The action that the bar offers.
#[derive(Clone, Debug, PartialEq)]
pub enum Next {
    /// Runs these steps, the rest of a block.
    Run { block: usize, steps: Vec<String> },
    /// Skips the rest of the playback.
    Skip,
    /// The primary control is in the current block. The bar scrolls to it if it is out of view.
    Below(usize, RunnerRequest),
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub next: Next,
}

#[component]
pub fn NextAction(props: &Props) -> Html {
    let client = use_lab_client();
    let is_below = use_state_eq(|| false);
    let setter = is_below.setter();
    use_effect_with(props.next.clone(), move |_| {
        let check = move || setter.set(is_primary_below().unwrap_or(false));
        check();
        let listener =
            element("main.lesson").map(|it| EventListener::new(&it, "scroll", move |_| check()));
        move || drop(listener)
    });
    let (id, class, words, ask) = match &props.next {
        Next::Run { block, steps } => {
            let (block, steps) = (*block, steps.len());
            let words = if steps == 1 {
                "Run \u{2192}".to_owned()
            } else {
                format!("Run {steps} steps \u{2192}")
            };
            ("primary", "primary run", words, Some(RequestKind::RunBlock { block }))
        }
        Next::Skip => {
            ("primary", "skip", "Skip ahead \u{2192}".to_owned(), Some(RequestKind::CatchUp))
        }
        Next::Below(..) if *is_below => ("read-on", "read-on", "Read on \u{2193}".to_owned(), None),
        Next::Below(..) => return Html::default(),
    };
    let onclick = move |_: MouseEvent| match &ask {
        Some(RequestKind::CatchUp) => client.look(RequestKind::CatchUp),
        Some(ask) => client.act_in_lesson(ask.clone()),
        None => {
            element("#primary").iter().for_each(|it| scroll_to(it, ScrollLogicalPosition::Center))
        }
    };
    // The keyboard focus stays on the primary control, so the floating button is not a tab stop.
    let tabindex = (id != "primary").then_some("-1");
    html! {
        <p class={classes!("next-action", (id != "primary").then_some("floating"))}>
            <button {id} {class} {tabindex} type="button" {onclick}>{ words }
                if let Next::Run { steps, .. } = &props.next {
                    <span class="unseen">{ " " }{ steps.join("; ") }</span>
                }
            </button>
        </p>
    }
}

fn is_primary_below() -> Option<bool> {
    let bottom = |selector| Some(element(selector)?.get_bounding_client_rect().bottom());
    Some(bottom("#primary")? > bottom("main.lesson")? + 1.0)
}
