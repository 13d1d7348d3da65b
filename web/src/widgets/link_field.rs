//! A shareable link with a button that copies it, and warnings if it may not reach others.

use gloo::utils::{document, window};
use wasm_bindgen::JsCast;
use web_sys::{HtmlDocument, HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use crate::browser::locale::{gap, markup, t};

/// The link length, in bytes, above which the field warns: some messaging apps truncate longer
/// links.
const LINK_MAX: usize = 8 * 1024;
const SERVE_COMMAND: &str = "hashslot serve --bind 0.0.0.0";

#[derive(Properties, PartialEq)]
pub struct Props {
    /// The link's URL fragment.
    pub fragment: AttrValue,
    /// The advice for a link that is too long, as a whole sentence.
    #[prop_or_default]
    pub if_long: AttrValue,
}

#[component]
pub fn LinkField(props: &Props) -> Html {
    let copied = use_state(|| None::<(AttrValue, String)>);
    let field = use_node_ref();
    let (link, is_long) = (url_of(None, &props.fragment), is_long(&props.fragment));
    let on_copy = {
        let (copied, field, fragment) = (copied.setter(), field.clone(), props.fragment.clone());
        move |_: MouseEvent| {
            let said = match copy(&field) {
                true => t!("Copied."),
                false => {
                    t!("The browser does not let us copy. The link is selected: press Ctrl+C.")
                }
            };
            copied.set(Some((fragment.clone(), said)));
        }
    };
    let status = copied.as_ref().filter(|(fragment, _)| *fragment == props.fragment);
    html! {
        <>
            if is_long {
                <p class="warning" id="link-too-long">
                    { t!("It is {size} KB long, and many programs cut long links.",
                        size = link.len() / 1024) }
                    { gap() }{ &props.if_long }
                </p>
            }
            if is_loopback() {
                <p class="warning" id="link-is-local">
                    { markup!(
                        "The link works on this computer only, because of its address. For other \
                         people, start {command}, open the page at this computer's address in the \
                         network, and share it there. Or send a file.",
                        command = html! { <code>{ SERVE_COMMAND }</code> }
                    ) }
                </p>
            }
            <p class="link-row">
                <input id="link" ref={field} type="text" readonly=true
                    aria-label={t!(context "URL": "Link")} value={link} />
                <button id="copy-link" class={classes!((!is_long).then_some("primary"))}
                    type="button" onclick={on_copy}>{ t!("Copy") }</button>
            </p>
            <p role="status" class="dim">{ status.map(|(_, said)| said.clone()) }</p>
        </>
    }
}

/// Whether the link with this fragment is at risk of being truncated.
pub fn is_long(fragment: &str) -> bool {
    url_of(None, fragment).len() > LINK_MAX
}

/// The address of `page` in this site; `None` if only this computer can open it.
pub fn public_url(page: &str, fragment: &str) -> Option<String> {
    (!is_loopback()).then(|| url_of(Some(page), fragment))
}

fn url_of(page: Option<&str>, fragment: &str) -> String {
    let lab = base_url();
    match page.zip(lab.rsplit_once('/')) {
        Some((page, (folder, _))) => format!("{folder}/{page}#{fragment}"),
        None => format!("{lab}#{fragment}"),
    }
}

/// Selects the text and copies it with `execCommand`, which also works on remote pages served over
/// plain HTTP. Returns whether it succeeded.
pub fn copy(field: &NodeRef) -> bool {
    match (field.get().and_then(|node| node.dyn_into::<HtmlTextAreaElement>().ok()), field.cast()) {
        (Some(area), _) => area.select(),
        (None, Some(input)) => HtmlInputElement::select(&input),
        (None, None) => return false,
    }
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
