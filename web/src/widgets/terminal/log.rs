//! The input and output so far: in the terminal's panel, or in the text of a lesson.

use gloo::utils::window;
use js_sys::{Function, Reflect};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, ScrollLogicalPosition};
use yew::prelude::*;

use super::screen::InputError;
use super::scrollback::{Content, Row};
use super::use_screen;
use crate::browser::dom::{element, scroll_to};
use crate::browser::locale::t;
use crate::widgets::console::reply::Reply;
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
        use_effect_with((end_of(&props.rows), size), move |_| {
            if let Some(element) = node.cast::<Element>() {
                element.set_scroll_top(element.scroll_height());
            }
        });
    }
    let field = props.field.clone();
    let onclick = move |event: MouseEvent| {
        let target = event.target_dyn_into::<Element>();
        let control = target.and_then(|target| target.closest("button, .marked").ok()?);
        if has_selection() != Some(true) && control.is_none() {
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

#[derive(Properties, PartialEq)]
pub struct OwnLinesProps {
    /// The selector of an element above, which must stay in view together with the replies.
    pub below: Option<&'static str>,
}

/// The lines that the learner has entered at this place of a lesson, with their replies.
#[component]
pub fn OwnLines(props: &OwnLinesProps) -> Html {
    let (screen, node) = (use_screen(), use_node_ref());
    let rows = screen.scrollback.rows();
    let rows = &rows[rows.partition_point(|row| row.number < screen.first_recent)..];
    use_effect_with((end_of(rows), screen.mistake.clone()), {
        let (node, below) = (node.clone(), props.below);
        move |(end, mistake)| {
            if let Some(log) = node.cast().filter(|_| end.is_some() || mistake.is_some()) {
                reveal(&log, below.and_then(element));
            }
        }
    });

    // An empty log stays in the document, or a screen reader would miss its first line.
    let is_empty = rows.is_empty() && screen.mistake.is_none();
    html! {
        <div class={if is_empty { "own-lines" } else { "own-lines transcript" }} id="terminal-log"
            role="log" aria-live="polite" aria-label={t!("Output")}
            tabindex={(!is_empty).then_some("0")} ref={node}>
            <>{ rows.iter().map(row).collect::<Html>() }</>
            { for screen.mistake.as_ref().map(error_view) }
        </div>
    }
}

/// Scrolls to the end of `log`, and limits its height to the room that `above` leaves.
fn reveal(log: &HtmlElement, above: Option<HtmlElement>) {
    /// The least height of the log, and the margins around it and the element above, in pixels.
    const HEIGHT_MIN: i32 = 76;
    const MARGINS: i32 = 40;

    let column = log.parent_element().map_or(0, |column| column.client_height());
    let room = column - above.map_or(0, |above| above.offset_height()) - MARGINS;
    log.style().set_property("max-height", &format!("{}px", room.max(HEIGHT_MIN))).ok();
    log.set_scroll_top(log.scroll_height());
    scroll_to(log, ScrollLogicalPosition::Nearest);
}

/// A value that changes whenever something is printed.
fn end_of(rows: &[Row]) -> Option<(usize, usize)> {
    rows.last().map(|row| (row.number, row.output_lines()))
}

fn row(row: &Row) -> Html {
    match &row.content {
        Content::Entered { prompt, text, is_simulated } => html! {
            <p key={row.number} class="entered" data-simulated={badge(*is_simulated)}>
                <b>{ prompt }</b>{ " " }{ text }
            </p>
        },
        Content::Output { lines, format } => html! {
            <Reply key={row.number} lines={lines.clone()} format={*format} />
        },
    }
}

/// Whether the user has selected text on the page.
fn has_selection() -> Option<bool> {
    let get: Function = Reflect::get(&window(), &"getSelection".into()).ok()?.dyn_into().ok()?;
    let selection = get.call0(&window()).ok()?;
    Some(!Reflect::get(&selection, &"isCollapsed".into()).ok()?.as_bool()?)
}

pub fn error_view(mistake: &InputError) -> Html {
    html! {
        <div class="mistake" role="alert">
            if let Some((line, marks)) = &mistake.place {
                <pre>{ line }{ "\n" }{ marks }</pre>
            }
            <p>{ &mistake.message }</p>
        </div>
    }
}
