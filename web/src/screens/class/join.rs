//! The screen before the class: the form with which a student joins, or why the page is outside.

use gloo::utils::document_element;
use hashslot_lab::class::{Credentials, Request};
use hashslot_lab::hand_in::NAME_MAX;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::state::Entry;
use crate::browser::locale::t;
use crate::browser::storage;
use crate::widgets::language;

/// The storage keys of the student's credentials.
const CODE: &str = "code";
const TOKEN: &str = "token";
const NAME: &str = "name";

#[wasm_bindgen]
extern "C" {
    /// Unlike `randomUUID`, this exists on a page that came over plain HTTP.
    #[wasm_bindgen(js_namespace = crypto, js_name = getRandomValues)]
    fn fill_randomly(bytes: &mut [u8]);
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub entry: Entry,
    pub outage: Option<AttrValue>,
    /// The secret, if this is the teacher's page.
    pub secret: Option<String>,
    pub on_send: Callback<Request>,
}

#[component]
pub fn Join(props: &Props) -> Html {
    let known = use_memo((), |()| stored_credentials());
    let (code, name) = (use_node_ref(), use_node_ref());
    let enter = {
        let (known, secret) = (known.clone(), props.secret.clone());
        let typed = [code.clone(), name.clone()];
        props.on_send.reform(move |()| match secret.clone() {
            Some(secret) => Request::Teach { secret },
            None => Request::Join(typed_credentials(&known, &typed)),
        })
    };
    use_effect_with((), {
        let (enter, known, code, name) = (enter.clone(), known.clone(), code.clone(), name.clone());
        let is_back = props.secret.is_some() || !known.name.is_empty();
        let is_due = is_back && props.entry == Entry::Outside;
        move |()| {
            let field = |node: &NodeRef| node.cast::<HtmlInputElement>();
            field(&code).inspect(|input| input.set_value(&known.code));
            field(&name).inspect(|input| input.set_value(&known.name));
            field(if known.code.is_empty() { &code } else { &name }).map(|input| input.focus());
            if is_due {
                enter.emit(());
            }
        }
    });
    let onsubmit = move |event: SubmitEvent| {
        event.prevent_default();
        enter.emit(());
    };
    let (problem, button) = match &props.entry {
        Entry::Rejected(hint) => (Some(hint.clone()), t!("Join")),
        Entry::Replaced => (
            Some(t!("You have opened the class in another tab, or on another device.").into()),
            t!("Continue here"),
        ),
        Entry::Entering => (props.outage.clone(), t!("Joining ...")),
        Entry::Outside | Entry::Student | Entry::Teacher(_) => (None, t!("Join")),
    };
    let is_teacher = props.secret.is_some();
    html! {
        <main class="join">
            <p class="brand logo"><i /><i /><i />{ "hashslot" }</p>
            <h1>{ if is_teacher { t!("Your class") } else { t!("Join the class") } }</h1>
            <form {onsubmit}>
                if !is_teacher && props.entry != Entry::Replaced {
                    { fields(code, name) }
                }
                if let Some(problem) = problem { <p class="trouble" role="alert">{ problem }</p> }
                <button id="join" class="primary" type="submit">{ button }</button>
            </form>
            if !is_teacher {
                <p class="dim">
                    { t!("Your teacher gets your name, your answers and your place in the \
                          lesson.") }
                </p>
            }
            <p>{ language::switch(None) }</p>
            { language::origin_note() }
        </main>
    }
}

fn fields(code: NodeRef, name: NodeRef) -> Html {
    html! {
        <>
            <label>
                { t!("Code of the class") }
                <input id="class-code" ref={code} type="text" required=true maxlength="20"
                    autocapitalize="characters" autocomplete="off" spellcheck="false" />
            </label>
            <label>
                { t!("Your name") }
                <input id="class-name" ref={name} type="text" required=true
                    maxlength={NAME_MAX.to_string()} autocomplete="name" />
            </label>
        </>
    }
}

/// The stored credentials, with a new token if there is none. A code in the URL comes first.
fn stored_credentials() -> Credentials {
    let code = document_element().get_attribute("data-code").or_else(|| storage::get(CODE));
    let token = storage::get(TOKEN).unwrap_or_else(|| {
        let mut bytes = [0; 16];
        fill_randomly(&mut bytes);
        format!("{:032x}", u128::from_le_bytes(bytes))
    });
    Credentials {
        code: code.unwrap_or_default(),
        token,
        name: storage::get(NAME).unwrap_or_default(),
    }
}

/// Reads the fields for the code and the name, where they are shown, and stores the result.
fn typed_credentials(known: &Credentials, [code, name]: &[NodeRef; 2]) -> Credentials {
    let typed = |field: &NodeRef, known: &String| {
        field.cast::<HtmlInputElement>().map_or_else(|| known.clone(), |input| input.value())
    };
    let (code, name) = (typed(code, &known.code), typed(name, &known.name));
    for (key, value) in [(CODE, &code), (TOKEN, &known.token), (NAME, &name)] {
        storage::set(key, value);
    }
    Credentials { code, token: known.token.clone(), name }
}
