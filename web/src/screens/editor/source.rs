//! The text area with the Markdown. It is a native one, so typing, undo, input methods and screen
//! readers are the browser's. Its text is transparent, and a coloured copy lies behind it.

use std::ops::Range;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use gloo::utils::document;
use hashslot_lesson::format::Diagnostic;
use wasm_bindgen::JsCast;
use web_sys::{FocusOptions, HtmlDocument, HtmlTextAreaElement, ScrollLogicalPosition};
use yew::prelude::*;

use super::highlight;
use crate::browser::dom::{element, is_in_editor, scroll_to};

/// A longer text has no colours, because each key would render all of it again.
const COLOURED_LINES_MAX: usize = 3_000;

/// A text for the area, from outside.
#[derive(PartialEq)]
pub struct Change {
    /// Tells equal changes apart.
    pub serial: u32,
    pub text: String,
    /// The bytes to select; `None` keeps the caret.
    pub selection: Option<Range<usize>>,
}

#[derive(Properties, PartialEq)]
pub struct Props {
    /// The text that the area has reported last.
    pub text: AttrValue,
    pub change: Rc<Change>,
    pub mistakes: Vec<Diagnostic>,
    /// The line after which a recording will go.
    pub marker: Option<usize>,
    pub is_locked: bool,
    pub on_text: Callback<String>,
    /// Gets the 1-based line of the caret.
    pub on_line: Callback<usize>,
}

#[component]
pub fn Source(props: &Props) -> Html {
    let area = use_node_ref();
    let report = {
        let (area, on_text, on_line) = (area.clone(), props.on_text.clone(), props.on_line.clone());
        Callback::from(move |()| {
            let Some(area) = area.cast::<HtmlTextAreaElement>() else { return };
            on_text.emit(area.value());
            on_line.emit(line_of_caret(&area));
        })
    };
    use_effect_with((), {
        let report = report.clone();
        move |()| {
            let listener =
                EventListener::new(&document(), "selectionchange", move |_| report.emit(()));
            move || drop(listener)
        }
    });
    use_effect_with(props.change.clone(), {
        let (area, report) = (area.clone(), report.clone());
        move |change| {
            area.cast::<HtmlTextAreaElement>().inspect(|area| apply(area, change));
            report.emit(());
        }
    });
    let is_plain = props.text.lines().count() > COLOURED_LINES_MAX;
    html! {
        <div class={classes!("source", is_plain.then_some("plain"))}>
            <div class="source-text">
                <div class="source-lines" aria-hidden="true">
                    if !is_plain {
                        { highlight::lines(&props.text, &props.mistakes, props.marker) }
                    }
                </div>
                <textarea id="source" ref={area} aria-label="Text of the lesson" spellcheck="false"
                    autocapitalize="off" autocomplete="off" readonly={props.is_locked}
                    oninput={report.reform(|_| ())} />
            </div>
        </div>
    }
}

fn apply(area: &HtmlTextAreaElement, change: &Change) {
    let (old, caret) = (area.value(), area.selection_start().ok().flatten().unwrap_or(0));
    let options = FocusOptions::new();
    options.set_prevent_scroll(true);
    // None of these calls fails on a text area.
    area.focus_with_options(&options).ok();
    if change.serial > 0 && old != change.text && is_in_editor() {
        // Unlike setting the value, this can be undone.
        let (replaced, inserted) = difference(&old, &change.text);
        area.set_selection_range(offset(&old, replaced.start), offset(&old, replaced.end)).ok();
        let document = document().unchecked_into::<HtmlDocument>();
        document.exec_command_with_show_ui_and_value("insertText", false, inserted).ok();
    }
    if area.value() != change.text {
        area.set_value(&change.text);
    }
    let selection = change.selection.as_ref();
    let ends = selection.map(|it| (offset(&change.text, it.start), offset(&change.text, it.end)));
    let (start, end) = ends.unwrap_or((caret, caret));
    area.set_selection_range(start, end).ok();
    let line = format!(".source-lines > :nth-child({})", line_of_caret(area));
    let show =
        move || element(&line).iter().for_each(|it| scroll_to(it, ScrollLogicalPosition::Nearest));
    Timeout::new(0, show).forget();
}

/// The position of a byte in UTF-16 code units, in which the DOM counts.
fn offset(text: &str, byte: usize) -> u32 {
    text.get(..byte).unwrap_or(text).encode_utf16().count() as u32
}

fn line_of_caret(area: &HtmlTextAreaElement) -> usize {
    let caret = area.selection_start().ok().flatten().unwrap_or(0) as usize;
    1 + area.value().encode_utf16().take(caret).filter(|&unit| unit == u16::from(b'\n')).count()
}

/// Returns the bytes of `old` to replace, and their replacement, that give `new`.
fn difference<'a>(old: &str, new: &'a str) -> (Range<usize>, &'a str) {
    let same = |(old, new): (char, char)| (old == new).then_some(old.len_utf8());
    let head: usize = old.chars().zip(new.chars()).map_while(same).sum();
    let tail: usize =
        old[head..].chars().rev().zip(new[head..].chars().rev()).map_while(same).sum();
    (head..old.len() - tail, &new[head..new.len() - tail])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_difference_ends_at_character_boundaries_and_does_not_overlap() {
        assert_eq!(difference("a\u{e4}b", "a\u{f6}b"), (1..3, "\u{f6}"));
        assert_eq!(difference("aa", "aaa"), (2..2, "a"));
        assert_eq!(offset("\u{1f600}\u{e4}x", 6), 3);
    }
}
