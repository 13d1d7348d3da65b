//! The button that goes on. It stands in the text, below the steps that it runs.

use yew::prelude::*;

use crate::browser::locale::{t, tn};
use crate::lab::client::use_lab_client;
use crate::lab::{RequestKind, RunnerRequest};

/// The next action of the learner.
#[derive(Clone, Debug, PartialEq)]
pub enum Next {
    /// Runs these steps, the rest of a block.
    Run { block: usize, steps: Vec<String> },
    /// Skips the rest of the playback.
    Skip,
    /// Leaves the result of a goal for the lesson's own run.
    Return,
    /// The primary control is in the current block.
    Below(usize, RunnerRequest),
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub next: Next,
}

#[component]
pub fn NextAction(props: &Props) -> Html {
    let client = use_lab_client();
    let (class, words, ask) = match &props.next {
        Next::Run { block, steps } => {
            let words = tn!(steps.len(), "Run \u{2192}", "Run {count} steps \u{2192}");
            ("primary run", words, RequestKind::RunBlock { block: *block })
        }
        Next::Skip => ("skip", t!("Fast-forward \u{2192}"), RequestKind::CatchUp),
        Next::Return => ("primary return", t!("Continue \u{2192}"), RequestKind::BackToLesson),
        Next::Below(..) => return Html::default(),
    };
    let onclick = move |_: MouseEvent| match &ask {
        RequestKind::CatchUp | RequestKind::BackToLesson => client.look(ask.clone()),
        _ => client.act_in_lesson(ask.clone()),
    };

    // Playback scrolls through the steps, and the way to its end stays at the foot of the column.
    let place = if props.next == Next::Skip { "next-action" } else { "go-on" };
    html! {
        <p class={place}>
            <button id="primary" {class} type="button" {onclick}>{ words }
                if let Next::Run { steps, .. } = &props.next {
                    <span class="unseen">{ " " }{ steps.join("; ") }</span>
                }
            </button>
            if props.next == Next::Return {
                <span class="dim">
                    { t!("The picture shows your result, until you continue.") }
                </span>
            }
        </p>
    }
}
