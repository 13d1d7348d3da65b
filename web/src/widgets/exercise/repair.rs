//! The result of one repair against one fault, for a card and for a slide.

use hashslot_lesson::format::Repairs;
use hashslot_lesson::revisit::{Cell, Results};
use yew::prelude::*;

use crate::browser::locale::t;
use crate::widgets::prose::inline_md;

/// The result in one word, with its sign.
pub fn sign(holds: bool) -> String {
    if holds { t!("\u{2713} holds") } else { t!("\u{2717} fails") }
}

/// Renders the reason for the result of `cell`.
pub fn outcome(repairs: &Repairs, results: &Results, cell: Cell) -> Html {
    let Some(&holds) = results.holds.get(&cell) else { return Html::default() };

    // The author's reason is about the other result.
    let unforeseen = || match holds {
        true => t!("This repair holds against your moves."),
        false => t!("Your own moves already break this repair. The picture shows how."),
    };
    let reason = results.reason(repairs, cell).map_or_else(|| unforeseen().into(), inline_md);
    html! { <p class={if holds { "holds" } else { "fails" }}>{ reason }</p> }
}
