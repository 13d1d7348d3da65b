//! The lines that a learner has entered at one place of a lesson, at the end of its text.
//!
//! The newest reply must be in view, although the card above it grows as the stage plays. So the
//! column returns to its end whenever a reply arrives or the room changes.

use std::iter::successors;

use hashslot_stage::geometry::Size;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::log::{end_of, error_view, row};
use super::use_screen;
use crate::browser::dom::{element, jump_to_end};
use crate::browser::locale::t;

/// The share of the column that the newest reply may take from the card above it.
const NEWEST_SHARE_MAX: f64 = 0.55;
/// The padding of the log, and the margins around it and the card, in pixels.
const PADDING_PX: f64 = 8.0;
const MARGINS_PX: f64 = 32.0;

#[derive(Properties, PartialEq)]
pub struct Props {
    /// The selector of a card above, which stays in view if the newest reply leaves room for it.
    pub below: Option<&'static str>,
    /// The sizes of the column and of that card.
    pub room: [Option<Size>; 2],
}

#[component]
pub fn OwnLines(props: &Props) -> Html {
    let (screen, node) = (use_screen(), use_node_ref());
    let rows = screen.scrollback.rows();
    let rows = &rows[rows.partition_point(|row| row.number < screen.first_recent)..];
    let is_empty = rows.is_empty() && screen.mistake.is_none();

    use_effect_with((end_of(rows), screen.mistake.clone(), props.room, props.below), {
        let (node, below) = (node.clone(), props.below);
        move |_| {
            if let Some(log) = node.cast().filter(|_| !is_empty) {
                reveal(&log, below.and_then(element));
            }
        }
    });

    // An empty log stays in the document, or a screen reader would miss its first line.
    html! {
        <div class={if is_empty { "own-lines" } else { "own-lines transcript" }} id="terminal-log"
            role="log" aria-live="polite" aria-label={t!("Output")}
            tabindex={(!is_empty).then_some("0")} ref={node}>
            <>{ rows.iter().map(row).collect::<Html>() }</>
            { for screen.mistake.as_ref().map(error_view) }
        </div>
    }
}

/// Shows the newest line from its start, and as many earlier ones as fit below `card`.
fn reveal(log: &HtmlElement, card: Option<HtmlElement>) {
    let Some(column) = log.parent_element() else { return };
    let height = |element: &Element| element.get_bounding_client_rect().height();
    let after = successors(log.next_element_sibling(), Element::next_element_sibling);
    let taken: f64 = card.map(Element::from).into_iter().chain(after).map(|it| height(&it)).sum();
    let room = height(&column) - taken - MARGINS_PX;

    let tails = tail_heights(log);
    let shown = shown_height(&tails, room, height(&column) * NEWEST_SHARE_MAX);
    log.style().set_property("max-height", &format!("{shown:.0}px")).ok();
    log.set_scroll_top(log.scroll_height() - tails[0] as i32);
    jump_to_end(&column);
}

/// The heights that the log needs for its last line and reply, for its last two, and so on.
fn tail_heights(log: &HtmlElement) -> Vec<f64> {
    let top = log.get_bounding_client_rect().top() - f64::from(log.scroll_top());
    let whole = f64::from(log.scroll_height());

    let rows = successors(log.last_element_child(), Element::previous_element_sibling);
    let entered = rows.filter(|row| row.class_name() == "entered");
    let tails = entered.map(|row| whole - (row.get_bounding_client_rect().top() - top));
    tails.map(|tail| tail + PADDING_PX).chain([whole]).collect()
}

/// The greatest of `tails` that fits into `room`, so that no line is cut in two. The first one gets
/// up to `newest_max` in any case.
fn shown_height(tails: &[f64], room: f64, newest_max: f64) -> f64 {
    let fitting = tails.iter().rfind(|&&tail| tail <= room);
    fitting.copied().unwrap_or(tails[0].min(room.max(newest_max)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_replies_are_shown_and_the_newest_may_push_the_card_away() {
        assert_eq!(shown_height(&[60.0, 150.0, 300.0], 200.0, 220.0), 150.0);
        assert_eq!(shown_height(&[120.0, 150.0], 40.0, 220.0), 120.0);
        assert_eq!(shown_height(&[900.0], 40.0, 220.0), 220.0);
        assert_eq!(shown_height(&[900.0], 500.0, 220.0), 500.0);
    }
}
