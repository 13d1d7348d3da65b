//! The focus and the scroll position of a level's column, and its guard against stray clicks.

use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use gloo::utils::{document, window};
use wasm_bindgen::JsCast;
use web_sys::{Element, FocusOptions, ScrollLogicalPosition};
use yew::prelude::*;

use super::column::Phase;
use crate::browser::dom::{element, scroll_to};
use crate::widgets::terminal;

/// Hook: when `place` (block and phase) changes, scrolls to the current item and gives it the
/// focus. When `advice` (hints and note) changes, scrolls to that.
#[hook]
pub fn use_current_in_view(place: (usize, Phase), advice: (usize, Option<usize>), has_begun: bool) {
    use_effect_with(advice, |&(hints, note)| {
        if hints > 0 || note.is_some() {
            reveal(&[".level-buttons", ".advice"], ScrollLogicalPosition::Nearest);
        }
    });
    use_effect_with(place, move |&(_, phase)| {
        if !has_begun {
            return;
        }
        move_focus(phase);
        match phase {
            // The last of these that fits stays in view. A guess is answered one task later.
            Phase::Tour => reveal(
                &[".level-buttons", ".guessed:has(+ .done:last-child)", ":is(.current, .won)"],
                ScrollLogicalPosition::Nearest,
            ),
            Phase::Day => reveal(&[".goals"], ScrollLogicalPosition::Nearest),
            _ => reveal(&[".after-tour"], ScrollLogicalPosition::Start),
        }
    });
}

fn reveal(parts: &[&str], position: ScrollLogicalPosition) {
    let found = parts.iter().filter_map(|part| element(&format!(".level {part}")));
    found.for_each(|found| scroll_to(&found, position));
}

fn move_focus(phase: Phase) {
    let wanted = match phase {
        Phase::Tour | Phase::Skipped => element(".level :is(#primary, #begin)"),
        Phase::Plan => element("#challenge"),
        Phase::Day => element("#pause"),
        Phase::Result => element("#result"),
    };
    let is_lost = document().active_element().is_none_or(|active| active.tag_name() == "BODY");
    let next = wanted.or_else(|| element("main.level").filter(|_| is_lost));
    if let Some(next) = next.filter(|_| !terminal::has_focus()) {
        let options = FocusOptions::new();
        options.set_prevent_scroll(true);
        // An element of the document can take the focus.
        next.focus_with_options(&options).ok();
    }
}

/// Hook: a control with `data-once` ignores the later clicks of a series, and a held Enter. They
/// were meant for the control that was there before.
#[hook]
pub fn use_single_clicks() {
    use_effect_with((), |()| {
        let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
        let listen = |name| EventListener::new_with_options(&window(), name, options, drop_repeat);
        let listeners = ["click", "keydown"].map(listen);
        move || drop(listeners)
    });
}

fn drop_repeat(event: &Event) {
    let is_repeat = event.dyn_ref::<MouseEvent>().is_some_and(|click| click.detail() > 1)
        || event.dyn_ref::<KeyboardEvent>().is_some_and(|key| key.repeat() && key.key() == "Enter");
    let target = event.target_dyn_into::<Element>().filter(|_| is_repeat);
    if target.and_then(|target| target.closest("[data-once]").ok()?).is_some() {
        event.prevent_default();
        event.stop_propagation();
    }
}
