//! The list of the learner's moves in a challenge.

use hashslot_lesson::format::Move;
use yew::prelude::*;

use crate::widgets::exercise::moves::words;

/// Renders `moves` under `title`; nothing if there are none.
pub fn list(title: String, moves: &[Move]) -> Html {
    html! {
        if !moves.is_empty() {
            <div class="moves">
                <span class="kind">{ title }</span>
                <ol>{ for moves.iter().map(|made| html! { <li>{ words(made) }</li> }) }</ol>
            </div>
        }
    }
}
