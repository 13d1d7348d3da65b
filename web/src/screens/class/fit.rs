//! Keeps the teacher's question and all its bars in sight on a small projector.

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use gloo::utils::window;
use web_sys::{HtmlElement, ScrollLogicalPosition};
use yew::prelude::*;

use crate::browser::dom::{element, scroll_to};
use crate::lab::RunnerRequest;

/// The values of `data-fit`, for which the style sheet has ever smaller fonts.
const STEP_MAX: u8 = 5;
/// The explanation of the answer alone does not shrink the card beyond this step; it scrolls.
const READABLE_STEP_MAX: u8 = 3;
/// The column's room for the card's margins, and for its sticky button. In pixels.
const MARGIN: i32 = 16;
const BUTTON: i32 = 96;

/// Hook: shrinks the current card until it fits the column. Once it has bars, it is scrolled to the
/// column's top.
#[hook]
pub fn use_fitted(card: &NodeRef, is_current: bool, content: (bool, Option<RunnerRequest>)) {
    // The fonts also change with the presenter mode, which is not among the card's properties.
    let current = is_current.then(|| card.clone());
    use_effect(move || current.and_then(|card| card.cast()).iter().for_each(fit));
    let card = card.clone();
    use_effect_with((is_current, content), move |&(is_current, (has_bars, _))| {
        let update = move || {
            let Some(card) = card.cast::<HtmlElement>().filter(|_| is_current) else { return };
            fit(&card);
            if has_bars {
                scroll_to(&card, ScrollLogicalPosition::Start);
            }
        };
        update();
        // The lesson column scrolls to its new blocks first.
        let timeout = Timeout::new(0, update.clone());
        let listener = EventListener::new(&window(), "resize", move |_| update());
        move || drop((timeout, listener))
    });
}

fn fit(card: &HtmlElement) {
    let (Some(column), Some(question)) = (element("main.lesson"), card.first_element_child())
    else {
        return;
    };
    let room = column.client_height() - MARGIN;
    for step in 0..=STEP_MAX {
        // The name is a valid one.
        card.set_attribute("data-fit", &step.to_string()).ok();
        let has_question = step >= READABLE_STEP_MAX && question.client_height() + BUTTON <= room;
        if has_question || card.offset_height() <= room {
            break;
        }
    }
    // A smaller card may be in view without any scrolling; the listeners must learn of it.
    Event::new("scroll").and_then(|event| column.dispatch_event(&event)).ok();
}
