//! The status line: the shown event in one sentence, as an ARIA live region, and the "Why?" button.

use std::rc::Rc;

use hashslot_core::sim::step;
use hashslot_core::view::EventDescription;
use hashslot_core::view::scene::{Message, MessageKind, Party};
use yew::prelude::*;

use super::stage::duration;
use crate::doctor::Aliases;
use crate::incident;
use crate::lab::{RequestKind, ViewState};
use crate::lab_client::use_lab_client;
use crate::locale::t;
use crate::model::Action;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub shown: Option<Rc<ViewState>>,
    /// An error message; shown instead of the event.
    pub trouble: Option<AttrValue>,
    /// A one-off message; shown instead of the event.
    pub note: Option<AttrValue>,
    /// Whether a request has been pending for a noticeable time.
    pub is_busy: bool,
    /// The progress message while a cluster is forming.
    pub forming: Option<AttrValue>,
    pub aliases: Aliases,
}

#[component]
pub fn StatusLine(props: &Props) -> Html {
    let client = use_lab_client();
    let entry = props.shown.as_deref().and_then(sentence).map(|it| props.aliases.rename(&it));
    let level = props.shown.as_deref().and_then(|shown| Some((shown, shown.level.as_ref()?)));
    let (tone, sentence) = match (&props.trouble, &props.forming, &props.note, entry) {
        // In a level, red is for the trouble of the cluster only.
        (Some(error), ..) if level.is_some() => ("note", error.clone()),
        (Some(error), ..) => ("alarm", error.clone()),
        (None, Some(how_far), ..) => ("note", how_far.clone()),
        (None, None, Some(note), _) => ("note", note.clone()),
        (None, None, None, Some(entry)) => ("news", entry.into()),
        (None, None, None, None) if !props.aliases.is_empty() => {
            ("quiet", t!("This is a simulated copy of your cluster.").into())
        }
        (None, None, None, None) => ("quiet", t!("Nothing has happened yet.").into()),
    };
    let position = props.shown.as_ref().and_then(|it| Some(it.now.as_ref()?.position));
    let position = position.filter(|_| level.is_none());
    let level = level.filter(|_| tone != "note");
    let tone = if level.is_some() { "of-level" } else { tone };
    let why = client.clone();
    let on_click = move |_: MouseEvent| {
        if let Some(position) = position {
            why.look(RequestKind::Why { position });
        }
    };
    let stopper = client.clone();
    let on_stop = move |_: MouseEvent| stopper.stop();
    let on_terminal = move |_: MouseEvent| client.dispatch(Action::ToggleTerminal);
    html! {
        <div class={classes!("says", tone)}>
            <p id="says" role="status" aria-live="polite"
                title={level.is_none().then(|| sentence.clone())}>
                if let Some((shown, level)) = level {
                    { crate::level::says(shown, level) }
                } else {
                    { sentence }
                }
            </p>
            if props.is_busy || props.forming.is_some() {
                if props.forming.is_none() {
                    <span class="busy" role="status">{ t!("Still computing ...") }</span>
                }
                <button id="stop" type="button" onclick={on_stop}>{ t!("Stop") }</button>
            }
            <button id="why" type="button" onclick={on_click} hidden={position.is_none()}>
                { t!("Why?") }
            </button>
            <button id="terminal-button" type="button" title={t!("Terminal (`)")}
                aria-label={t!("Terminal")} onclick={on_terminal}>
                <span>{ t!("Terminal") }</span>
            </button>
        </div>
    }
}

/// The sentence for the shown event. A redirect is explained rather than quoted.
fn sentence(shown: &ViewState) -> Option<String> {
    if let Some(open) = incident::open_in(shown) {
        let since = duration(open.took);
        return Some(t!("{since} since the call. Each command takes one second.", since));
    }
    let entry = shown.now.as_ref()?;
    let redirect = shown.scene.messages.last().filter(|last| last.position == entry.position);
    let explained = redirect.and_then(explain_redirect).or_else(|| summary(shown, entry));
    // The stage shows the unnamed clients of all prompts as one.
    let is_unnamed = entry.node == "cli" || entry.node.starts_with("client of ");
    let rest = entry
        .text
        .strip_prefix(&entry.node)
        .filter(|_| is_unnamed || entry.node == step::Party::OUTSIDE);
    explained.or_else(|| {
        Some(rest.map_or_else(|| entry.text.clone(), |rest| format!("The client{rest}")))
    })
}

/// Explains the last message on the stage, if it is a redirect.
pub fn redirect_sentence(shown: &ViewState) -> Option<String> {
    shown.scene.messages.last().and_then(explain_redirect)
}

fn explain_redirect(message: &Message) -> Option<String> {
    if message.kind != MessageKind::Redirect {
        return None;
    }
    let Party::Node(node) = message.from else { return None };
    let [word, slot, address] = message.text.split(' ').collect::<Vec<_>>()[..] else {
        return None;
    };
    let target = address.strip_prefix("127.0.0.1:").unwrap_or(address);
    Some(match word {
        "ASK" => format!(
            "Slot {slot} is moving, and {node} does not have this key. \
                 It says: ask {target}, this once."
        ),
        _ => format!("{node} does not serve slot {slot}, so it sends the client to {target}."),
    })
}

/// Shortens a long reply to its label on the stage. The lesson and the terminal print it in full.
fn summary(shown: &ViewState, entry: &EventDescription) -> Option<String> {
    const QUOTED_MAX: usize = 100;
    let message = shown.scene.messages.last().filter(|it| it.position == entry.position)?;
    let Party::Node(node) = message.from else { return None };
    (message.kind == MessageKind::Reply && entry.text.len() > QUOTED_MAX)
        .then(|| format!("{node} answers: {}", message.text))
}
