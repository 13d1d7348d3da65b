//! On a phone, the text of a unit is shown page by page, below a picture that holds still.
//!
//! The column renders the same blocks as on a laptop. This module hides all but a few sentences of
//! them, so a page records no action, and any text has pages without an edit.
//!
//! | module | job |
//! |---|---|
//! | `parts` | divides the rendered text, and knows what has been read |
//! | `breaks` | chooses the parts that fit |

mod breaks;
mod parts;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::{document, window};
use hashslot_lab::request::CursorRequest;
use hashslot_lesson::revisit::Focus;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::{Element, MutationObserver, MutationObserverInit, Node, ScrollLogicalPosition};
use yew::prelude::*;

use super::moment::is_text_waiting;
use super::resume;
use crate::browser::dom::{element, focus_in_place, is_displayed, is_within, scroll_to, set_flag};
use crate::browser::locale::t;
use crate::lab::client::use_lab_client;
use crate::lab::model::Action;
use crate::widgets::stage::use_size;
use breaks::Frame;
use parts::{Part, Parts, descendants, mark_seen};

const COLUMN: &str = "main.unit";
const TEXT: &str = "main.unit > .text";
const NO_ACTIONS: &str = "#read-on, #whole-text, .says, .top summary";

#[derive(Properties, PartialEq)]
pub struct Props {
    pub column: NodeRef,
    /// The open block.
    pub block: usize,
    /// The moment or the repair that the picture shows.
    pub pictured: Option<Focus>,
    /// Whether the unit has opened in its middle.
    pub has_begun: bool,
    /// Whether a teacher moves the unit on.
    pub is_following: bool,
    pub is_terminal_open: bool,
    /// Whether the terminal's output lies on the text.
    pub is_covered: bool,
}

/// The buttons that turn the page and that open the whole text.
#[component]
pub fn Pages(props: &Props) -> Html {
    let &Props { block, pictured, has_begun, is_following, is_covered, .. } = props;
    let client = use_lab_client();
    let is_whole = use_state_eq(|| false);

    // A follower reads at the teacher's pace.
    use_effect_with(is_following.then_some(block), move |_| {
        if has_begun || is_following {
            skip_to_open_part();
        }
    });
    use_effect_with((block, pictured, is_whole.setter()), |(.., is_whole)| is_whole.set(false));
    use_effect_with(pictured, |_| read_pictured_again());

    let room = (use_size(&props.column), props.is_terminal_open);
    use_effect_with((room, pictured, *is_whole, is_covered), |&(_, _, is_whole, is_covered)| {
        let watch = if is_whole { None } else { TextWatch::start(is_covered) };
        if is_whole {
            show_whole_text();
        }
        move || drop(watch)
    });
    use_effect_with((), |()| || drop(element(TEXT).map(|text| Parts::of(&text))));

    // Whatever a button of the row answers, the answer is in the text.
    use_effect_with(
        (is_covered, client.clone(), props.column.clone()),
        |(is_covered, client, column)| {
            let (column, client) = (column.get().filter(|_| *is_covered), client.clone());
            let uncover = move |_: &Event| client.dispatch(Action::ShowOutput(false));
            let listener = column.map(|column| EventListener::new(&column, "click", uncover));
            move || drop(listener)
        },
    );

    let on_next = move |_: MouseEvent| {
        if is_text_waiting() {
            client.look(CursorRequest::CatchUp);
        } else if !is_covered {
            mark_page_seen();
            show_page(false);
        }
    };
    let on_whole = {
        let is_whole = is_whole.clone();
        move |_: MouseEvent| is_whole.set(!*is_whole)
    };
    html! {
        <>
            <button id="read-on" class="primary" type="button" data-once="" onclick={on_next}>
                { t!("Next \u{2192}") }
            </button>
            <button id="whole-text" type="button" aria-pressed={is_whole.to_string()}
                onclick={on_whole}>
                { if *is_whole { t!("Back to the picture") } else { t!("All text") } }
            </button>
        </>
    }
}

/// Keeps the page up to date while it lives.
struct TextWatch {
    observer: MutationObserver,
    _on_change: Closure<dyn FnMut()>,
    _listeners: [EventListener; 3],
}

impl TextWatch {
    fn start(is_covered: bool) -> Option<TextWatch> {
        show_page(is_covered);

        // The observer reports before the browser paints, so new text never flashes up.
        let on_change = Closure::<dyn FnMut()>::new(move || show_page(is_covered));
        let observer = MutationObserver::new(on_change.as_ref().unchecked_ref()).ok()?;
        let changes = MutationObserverInit::new();
        changes.set_child_list(true);
        changes.set_character_data(true);
        changes.set_subtree(true);
        observer.observe_with_options(element(TEXT)?.as_ref(), &changes).ok()?;

        // The last page has no Next. It counts as read once the learner acts, but the controls of
        // playback and the menu say nothing about the text.
        let on_input = move |event: &Event| {
            let target = event.target_dyn_into::<Element>();
            let is_aside = target.is_some_and(|target| is_within(&target, NO_ACTIONS));
            if !is_covered && !is_aside && element("main.unit[data-more]").is_none() {
                mark_page_seen();
            }
        };
        let capture = EventListenerOptions::run_in_capture_phase();
        let listen = |name| EventListener::new_with_options(&window(), name, capture, on_input);
        let listeners = ["pointerdown", "click", "keydown"].map(listen);
        Some(TextWatch { observer, _on_change: on_change, _listeners: listeners })
    }
}

impl Drop for TextWatch {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

fn show_page(is_covered: bool) {
    let Some((column, text)) = element(COLUMN).zip(element(TEXT)) else { return };
    let (scrolled, first) = (text.scroll_top(), element("main.unit [data-shown]"));
    set_flag(&column, "data-whole", false);
    set_flag(&column, "data-crowded", false);

    let frame = Frame { column: &column, text: &text, parts: Parts::of(&text) };
    let has_more = frame.show_page();
    set_flag(&column, "data-crowded", text.scroll_height() > text.client_height() + 1);

    // Next leads from the terminal's output to the text that has come with it.
    let is_hidden = is_covered && frame.parts.all.iter().any(Part::is_due);
    set_flag(&column, "data-more", has_more || is_hidden);

    let is_same_page = first == element("main.unit [data-shown]");
    text.set_scroll_top(if is_same_page { scrolled } else { 0 });
    keep_focus(has_more || is_hidden);
}

/// Moves the focus to the next action, if the control that had it has left the page.
fn keep_focus(has_more: bool) {
    let active = document().active_element().filter(|active| active.tag_name() != "BODY");
    if active.is_none_or(|active| !is_displayed(&active) || active.tag_name() == "MAIN") {
        // A text field would open the keyboard.
        let wanted = if has_more { "#read-on" } else { "#primary:not([type=text]), #begin" };
        element(wanted).inspect(focus_in_place);
    }
}

fn mark_page_seen() {
    let Some(text) = element(TEXT).filter(|_| !is_text_waiting()) else { return };
    descendants(&text, "[data-shown]").iter().for_each(mark_seen);
}

/// Counts all as read that comes before the place at which the learner has stopped.
fn skip_to_open_part() {
    let Some((text, place)) = element(TEXT).zip(resume::first_block()) else { return };
    for Part { element: part, .. } in Parts::of(&text).all {
        let is_before = place.compare_document_position(&part) & Node::DOCUMENT_POSITION_PRECEDING;
        if is_before != 0 && is_within(&part, ".blocks") {
            mark_seen(&part);
        }
    }
}

/// The text of a moment or of a repair comes back whenever its picture does.
fn read_pictured_again() {
    let Some(text) = element(TEXT) else { return };
    for part in descendants(&text, ":is(.moment.pictured, .repairs) [data-seen]") {
        if is_within(&part, ".moment, .outcome") {
            set_flag(&part, "data-seen", false);
        }
    }
}

/// Shows the text as one column, scrolled to the current page.
fn show_whole_text() {
    let Some((column, text)) = element(COLUMN).zip(element(TEXT)) else { return };
    set_flag(&column, "data-whole", true);
    Parts::of(&text);
    let page = element(".blocks [data-shown]");
    page.inspect(|part| scroll_to(part, ScrollLogicalPosition::Center));
}
