//! The row of buttons with which a command is put together without a keyboard.

use std::rc::Rc;

use web_sys::Element;
use yew::prelude::*;

use super::completion::{next_words, split_last};
use super::screen::{Screen, ScreenAction};
use super::vocabulary::Vocabulary;
use crate::browser::locale::t;

/// The most words that are shown. Typing narrows a longer list.
const WORDS_MAX: usize = 10;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub screen: UseReducerHandle<Screen>,
    pub vocabulary: Rc<Vocabulary>,
    /// Whether the line answers a question of redis-cli, and so is no command.
    pub is_asking: bool,
    pub on_send: Callback<()>,
}

#[component]
pub fn WordBar(Props { screen, vocabulary, is_asking, on_send }: &Props) -> Html {
    let row = use_node_ref();
    use_effect_with((screen.typed.clone(), row.clone()), |(_, row)| {
        row.cast::<Element>().inspect(|row| row.set_scroll_left(0));
    });
    let (before, words) = match is_asking {
        true => (String::new(), ["yes", "no", "all", "done"].map(str::to_owned).into()),
        false => next_words(&screen.sender, &screen.typed, vocabulary),
    };
    let write = |line: String| {
        let screen = screen.dispatcher();
        move |_: MouseEvent| screen.dispatch(ScreenAction::Type(line.clone()))
    };
    // The keyboard has Tab, Backspace and Enter for these buttons, so only the row is a tab stop.
    let button = |word: &String| {
        html! {
            <button type="button" tabindex="-1" data-word={word.clone()}
                onclick={write(format!("{before}{word} "))}><code>{ word }</code></button>
        }
    };
    let is_empty = screen.typed.trim().is_empty();
    let (shorter, _) = split_last(screen.typed.trim_end());
    // A press leaves the focus, and with it a phone's keyboard, as it is.
    let onmousedown = |event: MouseEvent| event.prevent_default();
    html! {
        <div class="word-bar" {onmousedown}>
            <div id="words" role="group" aria-label={t!("Next word")} tabindex="0" ref={row}>
                { for words.iter().take(WORDS_MAX).map(button) }
            </div>
            <button id="terminal-erase" type="button" tabindex="-1" disabled={is_empty}
                aria-label={t!("Delete the last word")} title={t!("Delete the last word")}
                onclick={write(shorter.to_owned())}>{ "\u{232b}" }</button>
            <button id="terminal-send" type="button" tabindex="-1" disabled={is_empty}
                class={classes!((!is_empty && words.is_empty()).then_some("ready"))}
                onclick={on_send.reform(|_| ())}>{ t!("Send") }</button>
        </div>
    }
}
