//! The page-wide keyboard shortcuts.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::{document, window};
use wasm_bindgen::JsCast;
use web_sys::KeyboardEvent;
use yew::prelude::*;

use crate::browser::dom::{close_menu, element, is_for_text};
use crate::lab::ViewState;
use crate::lab::client::LabClient;
use crate::lab::model::{Action, Model, Playback, Sheet, Tab, TerminalInput};
use crate::screens::projector;
use crate::widgets::terminal;
use crate::widgets::timeline::keys::move_of;

/// Hook: hides the keys that an input method handles from all other listeners. While it composes a
/// word, Enter, Escape and the arrows choose among its candidates.
#[hook]
pub fn use_input_methods() {
    /// Safari sends the Enter that ends a composition after its end, with only this mark.
    const PROCESSED_KEY_CODE: u32 = 229;
    use_effect_with((), |()| {
        let options = EventListenerOptions::run_in_capture_phase();
        let listener = EventListener::new_with_options(&window(), "keydown", options, |event| {
            let key = event.dyn_ref::<KeyboardEvent>();
            if key.is_some_and(|key| key.is_composing() || key.key_code() == PROCESSED_KEY_CODE) {
                event.stop_immediate_propagation();
            }
        });
        move || drop(listener)
    });
}

/// Hook: the global keyboard shortcuts: space, `.` and `,`, `>` and `<`, Home, the terminal, the
/// dialogs, and Escape, which closes the topmost panel.
#[hook]
pub fn use_keys(model: &UseReducerHandle<Model>, client: &LabClient) {
    let is_still = model.motion == Playback::Paused;
    let deps = (is_still, model.shown.clone(), client.clone());
    use_effect_with(deps, move |(is_still, shown, client)| {
        let (is_still, shown, client) = (*is_still, shown.clone(), client.clone());
        // The listener must be able to prevent the default, or space would also scroll.
        let active = EventListenerOptions::enable_prevent_default();
        let listener =
            EventListener::new_with_options(&document(), "keydown", active, move |event| {
                let event: &KeyboardEvent = event.unchecked_ref();
                if event.ctrl_key() || event.alt_key() || event.meta_key() {
                    return;
                }
                if event.key() == "Escape" {
                    if !close_menu() {
                        client.dispatch(Action::Escape);
                    }
                    return;
                }
                let presented = shown.as_deref().and_then(|it| Some((it, it.turn.as_ref()?)));
                if presented.is_some_and(|it| projector::on_key(event, it, &client)) {
                    return event.prevent_default();
                }
                // A command is no series of shortcuts, wherever the focus was when it began.
                if is_for_text(event) || begins_command(event) && terminal::take_focus() {
                    return;
                }
                if opens_terminal(event, shown.as_deref()) {
                    event.prevent_default();
                    return client.dispatch(Action::Terminal(TerminalInput::Begin(event.key())));
                }
                if let Some(wanted) = move_of(event, is_still) {
                    event.prevent_default();
                    wanted.execute(&client, shown.as_deref());
                } else if let Some(action) = action_of(event) {
                    event.prevent_default();
                    client.dispatch(action);
                }
            });
        move || drop(listener)
    });
}

fn begins_command(event: &KeyboardEvent) -> bool {
    matches!(event.key().as_bytes(), [sign] if sign.is_ascii_alphanumeric() || *sign == b'$')
}

/// Whether the learner begins to type at a goal whose terminal is closed. A teacher's `p` still
/// presents a lesson that begins with one.
fn opens_terminal(event: &KeyboardEvent, shown: Option<&ViewState>) -> bool {
    let is_at_goal = shown.is_some_and(|it| it.turn.is_none() && terminal::is_at_goal(it));
    let is_letter = event.key().chars().all(|sign| !sign.is_ascii_digit() && sign != 'p');
    is_at_goal && begins_command(event) && is_letter && element("dialog[open]").is_none()
}

fn action_of(event: &KeyboardEvent) -> Option<Action> {
    let tab = |tab| Some(Action::OpenTab(Some(tab)));
    match event.key().as_str() {
        "`" => Some(Action::ToggleTerminal),
        "?" => Some(Action::OpenSheet(Some(Sheet::Keys))),
        "s" => Some(Action::OpenSheet(Some(Sheet::Share))),
        "p" => Some(Action::TogglePresent),
        "1" => tab(Tab::Events),
        "2" => tab(Tab::Beliefs),
        "3" => tab(Tab::Why),
        "4" => tab(Tab::Slots),
        "5" => tab(Tab::Writes),
        _ => None,
    }
}
