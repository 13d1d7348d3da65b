//! A modal dialog ("sheet"); at most one is open. The native `<dialog>` element traps the focus and
//! restores it afterwards.

use web_sys::HtmlDialogElement;
use yew::prelude::*;

use crate::browser::locale::t;
use crate::lab::client::use_lab_client;
use crate::lab::model::Action;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub id: AttrValue,
    pub title: AttrValue,
    pub children: Html,
}

#[component]
pub fn SheetPanel(props: &Props) -> Html {
    let client = use_lab_client();
    let dialog = use_node_ref();
    {
        let dialog = dialog.clone();
        use_effect_with((), move |()| {
            if let Some(dialog) = dialog.cast::<HtmlDialogElement>() {
                // Does not fail: the dialog is in the document and not open yet.
                let _ = dialog.show_modal();
            }
        });
    }
    let on_close = {
        let client = client.clone();
        Callback::from(move |()| client.dispatch(Action::OpenSheet(None)))
    };
    let on_escape = on_close.reform(|_: Event| ());
    let on_click = on_close.reform(|_: MouseEvent| ());
    html! {
        <dialog ref={dialog} class="sheet" id={props.id.clone()} aria-label={props.title.clone()}
            onclose={on_escape}>
            <header>
                <h2>{ &props.title }</h2>
                <button class="close" type="button" aria-label={t!("Close")} onclick={on_click}>
                    { "\u{d7}" }
                </button>
            </header>
            { props.children.clone() }
        </dialog>
    }
}
