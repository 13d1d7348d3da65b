//! The dialog that shares a lab as a self-contained link or as a file.

use gloo::utils::{document, window};
use wasm_bindgen::JsCast;
use web_sys::{HtmlDocument, HtmlInputElement};
use yew::prelude::*;

use super::sheet::SheetPanel;
use crate::files;
use crate::lab::{RequestKind, ResponseKind};
use crate::lab_client::{use_lab_client, use_response};

/// The link length, in bytes, above which the dialog warns: some messaging apps truncate longer
/// links.
const LINK_MAX: usize = 8 * 1024;

#[component]
pub fn Share() -> Html {
    let client = use_lab_client();
    let copied = use_state(|| None::<AttrValue>);
    let field = use_node_ref();
    let answer = use_response(Some(RequestKind::Link), ());
    let on_save_run = {
        let copied = copied.clone();
        move |_: MouseEvent| {
            let copied = copied.clone();
            client.fetch(RequestKind::SaveRun, move |answer| match answer {
                ResponseKind::Saved { file, text } => files::save(&file, &text),
                ResponseKind::Refused { hint } => copied.set(Some(hint.into())),
                _ => {}
            });
        }
    };
    let save_run = html! {
        <button id="save-run" type="button" onclick={on_save_run}>
            { "Save the run for the command line" }
        </button>
    };
    let text = match answer.as_deref() {
        Some(ResponseKind::Link { text }) => text,
        Some(ResponseKind::Refused { hint }) => {
            return html! {
                <SheetPanel id="share-sheet" title="Share">
                    <p>{ hint }</p>
                    <p role="status" class="dim">{ (*copied).clone() }</p>
                    <p class="buttons">{ save_run }</p>
                </SheetPanel>
            };
        }
        _ => {
            return html! {
                <SheetPanel id="share-sheet" title="Share"><p>{ "..." }</p></SheetPanel>
            };
        }
    };
    let link = format!("{}#{text}", base_url());
    let is_long = link.len() > LINK_MAX;
    let on_copy = {
        let (copied, field) = (copied.clone(), field.clone());
        move |_: MouseEvent| {
            let said = match copy(&field) {
                true => "Copied.",
                false => "The browser does not let us copy. The link is selected: press Ctrl+C.",
            };
            copied.set(Some(said.into()));
        }
    };
    let on_save = {
        let text = text.clone();
        move |_: MouseEvent| files::save("hashslot.lab", &text)
    };
    html! {
        <SheetPanel id="share-sheet" title="Share">
            <p>
                { "This link opens the lab as it is now: the lesson at its current place, your own \
                   runs, and the moment that you see. All of it is in the link; nothing is sent \
                   to anybody." }
            </p>
            if is_long {
                <p class="warning" id="link-too-long">
                    { format!("It is {} KB long, because this lesson does not come with the \
                        program, so it is in the link. Many programs cut long links: save a file \
                        instead, and drop it on this page.", link.len() / 1024) }
                </p>
            }
            if is_loopback() {
                <p class="warning" id="link-is-local">
                    { "The link works on this computer only, because of its address. For other \
                       people, start " }
                    <code>{ "hashslot serve --bind 0.0.0.0" }</code>
                    { ", open the page at this computer's address in the network, and share it \
                       there. Or send a file." }
                </p>
            }
            <p class="link-row">
                <input id="link" ref={field} type="text" readonly=true aria-label="Link"
                    value={link} />
                <button id="copy-link" class={classes!((!is_long).then_some("primary"))}
                    type="button" onclick={on_copy}>{ "Copy" }</button>
            </p>
            <p role="status" class="dim">{ (*copied).clone() }</p>
            <p class="buttons">
                <button id="save-lab" class={classes!(is_long.then_some("primary"))} type="button"
                    onclick={on_save}>{ "Save as a file" }</button>
                { save_run }
            </p>
        </SheetPanel>
    }
}

/// Selects the link and copies it with `execCommand`, which also works on remote pages served over
/// plain HTTP. Returns whether it succeeded.
fn copy(field: &NodeRef) -> bool {
    let Some(field) = field.cast::<HtmlInputElement>() else { return false };
    field.select();
    let document = document().unchecked_into::<HtmlDocument>();
    document.exec_command("copy").unwrap_or(false)
}

/// Whether the app was loaded from a loopback address.
fn is_loopback() -> bool {
    let host = window().location().hostname().unwrap_or_default();
    host.ends_with("localhost") || host.starts_with("127.") || host == "[::1]"
}

/// The app's URL without query and fragment.
fn base_url() -> String {
    let location = window().location();
    let part = |part: Result<String, _>| part.unwrap_or_default();
    format!("{}{}", part(location.origin()), part(location.pathname()))
}
