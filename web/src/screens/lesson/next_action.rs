//! The bar at the foot of the lesson. It stays in view, so there is always a visible next action.

use yew::prelude::*;

use crate::browser::locale::{t, tn};
use crate::lab::client::use_lab_client;
use crate::lab::{RequestKind, RunnerRequest};
use crate::widgets::read_on::ReadOn;

/// The action that the bar offers.
#[derive(Clone, Debug, PartialEq)]
pub enum Next {
    /// Runs these steps, the rest of a block.
    Run { block: usize, steps: Vec<String> },
    /// Skips the rest of the playback.
    Skip,
    /// Leaves the result of a goal for the lesson's own run.
    Return,
    /// The primary control is in the current block. The bar scrolls to its end.
    Below(usize, RunnerRequest),
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub next: Next,
    /// The element that scrolls.
    pub column: NodeRef,
    /// The element with the lesson's blocks.
    pub content: NodeRef,
}

#[component]
pub fn NextAction(props: &Props) -> Html {
    let client = use_lab_client();
    let (class, words, ask) = match &props.next {
        Next::Run { block, steps } => {
            let words = tn!(steps.len(), "Run \u{2192}", "Run {count} steps \u{2192}");
            ("primary run", words, RequestKind::RunBlock { block: *block })
        }
        Next::Skip => ("skip", t!("Skip ahead \u{2192}"), RequestKind::CatchUp),
        Next::Return => ("primary return", t!("Continue \u{2192}"), RequestKind::BackToLesson),
        Next::Below(block, _) => {
            let (column, content) = (props.column.clone(), props.content.clone());
            return html! { <ReadOn {column} {content} revision={*block} /> };
        }
    };
    let onclick = move |_: MouseEvent| match &ask {
        RequestKind::CatchUp | RequestKind::BackToLesson => client.look(ask.clone()),
        _ => client.act_in_lesson(ask.clone()),
    };
    html! {
        <p class="next-action">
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
