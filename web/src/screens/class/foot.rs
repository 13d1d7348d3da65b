//! The lines below a student's lesson: who goes on, and at the end, the offer to hand in.

use yew::prelude::*;

use super::Mode;
use super::hand_in::HandInButton;
use crate::browser::locale::t;
use crate::lab::RunnerRequest;
use crate::lab::reveal::Revealed;

/// Renders the foot of the lesson column.
pub fn foot(mode: Mode, revealed: &Revealed) -> Html {
    match (mode, &revealed.state.ask) {
        _ if revealed.is_held => Html::default(),
        (Mode::Following | Mode::OwnPace, RunnerRequest::Done) => html! {
            <p class="class-foot">
                { t!("Send your work to your teacher.") }{ " " }<HandInButton />
            </p>
        },
        (Mode::Following, RunnerRequest::Predict { .. } | RunnerRequest::Quiz { .. })
        | (Mode::Teaching | Mode::OwnPace, _) => Html::default(),
        (Mode::Following, _) => html! {
            <p class="class-foot dim">{ t!("Your teacher leads the lesson.") }</p>
        },
    }
}
