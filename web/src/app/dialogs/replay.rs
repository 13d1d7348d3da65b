//! The command that plays a lab on real servers, and the dialog that offers it after an experiment.

use wasm_bindgen::JsCast;
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use super::share::FILE;
use crate::browser::dom::element;
use crate::browser::files;
use crate::browser::locale::t;
use crate::lab::query::{self, use_answer};
use crate::widgets::link_field::{copy, is_long};
use crate::widgets::sheet::SheetPanel;

#[derive(Properties, PartialEq)]
pub struct Props {
    /// Whether the moves were made on a design, and not on Redis itself.
    pub has_design: bool,
}

/// The dialog for the moves of the experiment on display. Its link is the one that Share shows.
#[component]
pub fn ReplayMoves(props: &Props) -> Html {
    let title = t!("Try your moves on real Redis");
    let answer = use_answer(Some(query::link()), ());

    // The browser gives the focus back when a dialog is closed, but not when it is only removed.
    use_effect_with((), |()| {
        || {
            if let Some(dialog) = element("#replay-sheet") {
                dialog.unchecked_ref::<HtmlDialogElement>().close();
            }
        }
    });

    let content = match answer.as_deref() {
        None => html! { <p>{ "..." }</p> },
        Some(Err(hint)) => html! { <p>{ hint }</p> },
        Some(Ok(link)) => {
            let on_save = {
                let link = link.clone();
                move |_: MouseEvent| files::save(FILE, &link)
            };
            html! {
                <>
                    if props.has_design {
                        <p>{ t!("Real Redis follows its own rules, not those of our design.") }</p>
                    }
                    <ReplayCommand fragment={link.clone()} label={title.clone()} />
                    if is_long(link) {
                        <p class="buttons">
                            <button id="save-lab" type="button" onclick={on_save}>
                                { t!("Save as a file") }
                            </button>
                        </p>
                    }
                </>
            }
        }
    };
    html! { <SheetPanel id="replay-sheet" {title}>{ content }</SheetPanel> }
}

#[derive(Properties, PartialEq)]
pub struct CommandProps {
    /// The link's URL fragment.
    pub fragment: AttrValue,
    /// The accessible name of the field with the command.
    pub label: AttrValue,
}

/// The command that plays the lab on real servers.
#[component]
pub fn ReplayCommand(props: &CommandProps) -> Html {
    let (field, status) = (use_node_ref(), use_state(|| None::<String>));
    let is_long = is_long(&props.fragment);
    // A fragment is URL-safe base64. The page's address is left out: it can contain a quote.
    let command = format!("hashslot replay '{}'", if is_long { FILE } else { &props.fragment });
    let on_copy = {
        let (field, status) = (field.clone(), status.setter());
        move |_: MouseEvent| {
            status.set(Some(match copy(&field) {
                true => t!("Copied."),
                false => t!("The command is selected: press Ctrl+C."),
            }));
        }
    };
    html! {
        <>
            <p>
                { t!("This command repeats your steps on real servers on your computer. You need \
                      hashslot, and either Docker or redis-server.") }
            </p>
            if is_long {
                <p>{ t!("First save the lab as a file. Then run the command in its folder.") }</p>
            }
            <p class="link-row">
                <input id="replay-command" ref={field} type="text" readonly=true
                    aria-label={props.label.clone()} value={command} />
                <button id="copy-command" type="button" onclick={on_copy}>
                    { t!("Copy the command") }
                </button>
            </p>
            <p role="status" class="dim">{ (*status).clone() }</p>
        </>
    }
}
