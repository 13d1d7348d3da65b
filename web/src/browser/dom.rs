//! Small helpers for elements of the document: finding, scrolling and focus.

use gloo::utils::document;
use wasm_bindgen::JsCast;
use web_sys::{
    Element, HtmlElement, HtmlSelectElement, KeyboardEvent, ScrollIntoViewOptions,
    ScrollLogicalPosition,
};
use yew::prelude::Event;

pub fn element(selector: &str) -> Option<HtmlElement> {
    let found = gloo::utils::document().query_selector(selector).ok().flatten();
    found.and_then(|element| element.dyn_into().ok())
}

/// Scrolls an element into view. The style sheet decides whether to animate, honouring
/// `prefers-reduced-motion`.
pub fn scroll_to(element: &HtmlElement, to: ScrollLogicalPosition) {
    let options = ScrollIntoViewOptions::new();
    options.set_block(to);
    element.scroll_into_view_with_scroll_into_view_options(&options);
}

/// The selected value of the `<select>` element that fired `event`.
pub fn selected_value(event: &Event) -> Option<String> {
    let list: HtmlSelectElement = event.target()?.dyn_into().ok()?;
    Some(list.value())
}

/// Closes the menu and returns the focus to its button. Returns whether it was open.
pub fn close_menu() -> bool {
    let find = |selector| gloo::utils::document().query_selector(selector).ok().flatten();
    let Some(menu) = find("details.menu[open]") else { return false };
    // The selector guarantees that the attribute exists.
    menu.remove_attribute("open").ok();
    let button = menu.first_element_child().and_then(|child| child.dyn_into::<HtmlElement>().ok());
    button.and_then(|button| button.focus().ok());
    true
}

/// Whether the focused element takes typed text. In an open list, that is an option.
pub fn is_for_text(event: &KeyboardEvent) -> bool {
    let fields = "input[type=text], input[type=search], textarea, select, option";
    target(event).is_some_and(|focused| focused.matches(fields).unwrap_or(false))
}

/// Whether the focused element handles the space key itself.
pub fn is_for_control(event: &KeyboardEvent) -> bool {
    let controls = "button, a, input, summary, [role=button]";
    target(event).is_some_and(|focused| focused.matches(controls).unwrap_or(false))
}

fn target(event: &KeyboardEvent) -> Option<Element> {
    event.target()?.dyn_into().ok()
}

/// Whether an author is typing in the lesson editor. The preview must not take the focus then.
pub fn is_in_editor() -> bool {
    document().active_element().is_some_and(|element| element.id() == "source")
}
