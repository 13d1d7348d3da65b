//! A banner for important notices, shown until the user closes it.

use yew::prelude::*;

use crate::browser::locale::t;
use crate::lab::client::LabClient;
use crate::lab::model::Action;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub text: AttrValue,
    /// The client of the in-browser world, whose model holds the notice whichever world is shown.
    pub page: LabClient,
}

#[component]
pub fn Notice(props: &Props) -> Html {
    let page = props.page.clone();
    let on_close = move |_: MouseEvent| page.dispatch(Action::Notice(None));
    html! {
        <div class="notice" role="alert">
            <p>{ &props.text }</p>
            <button class="close" type="button" aria-label={t!("Close this notice")}
                onclick={on_close}>
                { "\u{d7}" }
            </button>
        </div>
    }
}
