//! The focus and the scroll position of the lesson's column.

use std::collections::BTreeSet;

use hashslot_stage::geometry::Size;
use web_sys::{Element, HtmlElement, ScrollLogicalPosition};
use yew::prelude::*;

use super::next_action::Next;
use crate::browser::dom::{element, focus_in_place, is_in_editor, scroll_to};
use crate::lab::RunnerRequest;
use crate::lab::model::UiError;
use crate::widgets::stage::use_size_of;
use crate::widgets::terminal;

/// The blocks up to this index are at the top of the lesson and need no scrolling.
const LAST_TOP_BLOCK: usize = 1;

/// Hook: scrolls new blocks into view and focuses the primary control.
#[hook]
pub fn use_focus_on_primary(step: Option<(usize, Next)>, is_begun: bool) {
    let seen = use_mut_ref(BTreeSet::<usize>::new);
    use_effect_with(step, move |step| {
        let Some((block, next)) = step.as_ref().filter(|_| !is_in_editor()) else { return };
        let primary = element("#primary");
        // A learner who tries a goal again goes on typing.
        let is_at_goal = matches!(next, Next::Below(_, RunnerRequest::Goal { .. }));
        let is_typing = (is_at_goal || *next == Next::Skip) && terminal::has_focus();
        primary.as_ref().filter(|_| !is_typing).inspect(|primary| focus_in_place(primary));

        let mut seen = seen.borrow_mut();
        let first_new = (0..=*block).find(|index| !seen.contains(index));
        let is_fresh = seen.is_empty() || *block == 0;
        if is_fresh {
            seen.clear();
        }
        seen.extend(0..=*block);
        let news = first_new.and_then(|index| element(&format!("[data-block='{index}']")));
        match news {
            // A resumed lesson scrolls to its current block.
            _ if is_fresh && is_begun && *block > LAST_TOP_BLOCK => {
                let here = element(&format!("[data-block='{block}']"));
                here.iter().for_each(|here| scroll_to(here, ScrollLogicalPosition::Start));
            }
            _ if is_fresh => {}
            Some(news) => scroll_below_output(&news),
            // The replies are below the goal, and keep themselves in view together with it.
            None if is_at_goal || has_own_lines() => {}
            // All buttons of a verdict, and not only the first one.
            None => element(".lesson-block:last-child .buttons:has(#primary)")
                .or(primary)
                .iter()
                .for_each(|it| scroll_to(it, ScrollLogicalPosition::Nearest)),
        }
    });
}

fn has_own_lines() -> bool {
    element(".own-lines.transcript").is_some()
}

/// Scrolls to the button that checks the option that was just chosen.
pub fn show_check_button() {
    let button = element(".lesson-block:last-child .commit");
    button.inspect(|button| scroll_to(button, ScrollLogicalPosition::Nearest));
}

/// Scrolls a new block to the top of the column. If it follows a console, whose output it explains,
/// or a note, the end of that stays in view, in up to half of the column.
fn scroll_below_output(block: &HtmlElement) {
    let console = block
        .previous_element_sibling()
        .and_then(|before| before.query_selector(":scope > :is(.transcript, .undone)").ok()?);
    if let Some((console, column)) = console.zip(element("main.lesson")) {
        let top = |element: &Element| element.get_bounding_client_rect().top();
        let kept = (top(block) - top(&console)).min(f64::from(column.client_height()) / 2.0);
        block.style().set_property("scroll-margin-top", &format!("{kept:.0}px")).ok();
    }
    scroll_to(block, ScrollLogicalPosition::Start);
}

/// Hook: the size of the last block. On a phone, the style sheet gives an exercise that much room.
#[hook]
pub fn use_room_for_last_block(block: Option<usize>) -> Option<Size> {
    let size = use_size_of(block, || element(".lesson-block:last-child").map(Element::from));
    use_effect_with(size, |size| {
        if let Some((size, lab)) = size.zip(element(".lab")) {
            lab.style().set_property("--exercise", &format!("{}px", size.height)).ok();
        }
    });
    size
}

/// Hook: scrolls the "lesson waits" notice or the error message into view.
#[hook]
pub fn use_scroll_to_notice(is_away: bool, error: Option<UiError>) {
    use_effect_with((is_away, error), |_| {
        let notice = element(".lesson .away, .lesson .trouble").filter(|_| !has_own_lines());
        notice.iter().for_each(|notice| scroll_to(notice, ScrollLogicalPosition::Nearest));
    });
}

/// Hook: while the steps of a block play, keeps the newest output in view.
#[hook]
pub fn use_output_in_view(steps_done: Option<usize>) {
    use_effect_with(steps_done, |steps_done| {
        for selector in [".lesson-block:last-child", ".step.playing"] {
            let found = steps_done.and_then(|_| element(selector));
            found.inspect(|found| scroll_to(found, ScrollLogicalPosition::Nearest));
        }
    });
}
