//! The scrollback of the terminal.

use gloo::utils::window;
use hashslot_lab::decoded_text;
use js_sys::{Function, Reflect};
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::screen::Row;
use crate::browser::locale::t;
use crate::widgets::console::step::badge;
use crate::widgets::stage::use_size;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub rows: Vec<Row>,
    /// The text that is shown while there are no rows.
    pub placeholder: String,
    /// The input field, which a click focuses.
    pub field: NodeRef,
}

/// The input and output so far, kept scrolled to the end.
#[component]
pub fn Log(props: &Props) -> Html {
    let node = use_node_ref();
    let size = use_size(&node);
    {
        let node = node.clone();
        use_effect_with((props.rows.last().map(|row| row.number), size), move |_| {
            if let Some(element) = node.cast::<Element>() {
                element.set_scroll_top(element.scroll_height());
            }
        });
    }
    let field = props.field.clone();
    let onclick = move |_: MouseEvent| {
        if has_selection() != Some(true) {
            super::focus(&field);
        }
    };
    html! {
        <div class="log" id="terminal-log" role="log" aria-live="polite" aria-label={t!("Output")}
            tabindex="0" ref={node} {onclick}>
            if props.rows.is_empty() { <p class="remark">{ &props.placeholder }</p> }
            { props.rows.iter().map(row).collect::<Html>() }
        </div>
    }
}

fn row(row: &Row) -> Html {
    const ERRORS: [&str; 4] = ["(error)", "(refused)", "[ERR]", "*** Please"];
    let Some(prompt) = &row.prompt else {
        let is_error = ERRORS.iter().any(|lead| row.text.starts_with(lead));
        let class =
            classes!(is_error.then_some("error"), row.text.starts_with("# ").then_some("remark"));
        return html! {
            <p key={row.number} {class} data-decoded={decoded_text(&row.text)}>{ &row.text }</p>
        };
    };
    html! {
        <p key={row.number} class="entered" data-simulated={badge(row.is_simulated)}>
            <b>{ prompt }</b>{ " " }{ &row.text }
        </p>
    }
}

/// Whether the user has selected text on the page.
fn has_selection() -> Option<bool> {
    let get: Function = Reflect::get(&window(), &"getSelection".into()).ok()?.dyn_into().ok()?;
    let selection = get.call0(&window()).ok()?;
    Some(!Reflect::get(&selection, &"isCollapsed".into()).ok()?.as_bool()?)
}
