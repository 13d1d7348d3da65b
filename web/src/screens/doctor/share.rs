//! The dialog that shares the text of a diagnosis as a link.

use std::rc::Rc;

use hashslot_lab::paste_link;
use yew::prelude::*;

use crate::browser::locale::t;
use crate::widgets::link_field::LinkField;
use crate::widgets::sheet::SheetPanel;
use hashslot_web_tasks::Examination;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub examination: Option<Rc<Examination>>,
}

#[component]
pub fn ShareDiagnosis(props: &Props) -> Html {
    let is_anonymous = use_state(|| true);
    let content = match props.examination.as_ref().map(|shown| &shown.links) {
        None => html! { <p>{ t!("Diagnose a text first. Then you can share it here.") }</p> },
        Some(None) => html! {
            <p>{ t!("This text is too long for a link. Diagnose only the lines that matter.") }</p>
        },
        Some(Some(links)) => {
            let fragment = if *is_anonymous { &links.anonymous } else { &links.named };
            let onchange = {
                let is_anonymous = is_anonymous.clone();
                move |_: Event| is_anonymous.set(!*is_anonymous)
            };
            html! {
                <>
                    <p>
                        { t!("This link opens your text and its diagnosis. The text is in the \
                              link; nothing is sent to anybody. The passwords that hashslot \
                              recognises are left out.") }
                    </p>
                    <label class="story">
                        <input id="anonymous" type="checkbox" checked={*is_anonymous} {onchange} />
                        { t!("Replace names, addresses and ids, and leave out all other lines") }
                    </label>
                    <LinkField fragment={fragment.clone()}
                        if_long={t!("Diagnose only the lines that matter, and share those.")} />
                    <details class="shared-text">
                        <summary>{ t!("Check the text before you share it") }</summary>
                        <pre id="shared-text" tabindex="0">
                            { paste_link::read(fragment).unwrap_or_default() }
                        </pre>
                    </details>
                </>
            }
        }
    };
    html! { <SheetPanel id="share-sheet" title={t!("Share")}>{ content }</SheetPanel> }
}
