//! The dialog that saves a draft as a file or as a link.

use hashslot_core::lab::authoring::Draft;
use yew::prelude::*;

use crate::components::link_field::LinkField;
use crate::components::sheet::SheetPanel;
use crate::files;
use crate::task::{RunningTask, Task};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub draft: Draft,
    pub has_mistakes: bool,
}

#[component]
pub fn SaveSheet(props: &Props) -> Html {
    let link = use_state(|| None::<Result<String, String>>);
    use_effect_with(props.draft.clone(), {
        let link = link.setter();
        move |draft| {
            let task = Task::Link { file: draft.file_name(), text: draft.text() };
            let task = RunningTask::start(&task, Callback::from(move |it| link.set(Some(it))));
            move || drop(task)
        }
    });
    let draft = props.draft.clone();
    let on_save = move |_: MouseEvent| files::save_bytes(&draft.file_name(), &draft.bytes());
    html! {
        <SheetPanel id="save-sheet" title="Save your lesson">
            if props.has_mistakes {
                <p class="warning">{ "The lesson still has mistakes. You can save it anyway." }</p>
            }
            <p>{ "The file is plain Markdown. Keep it: your browser may delete drafts." }</p>
            <p>
                <button id="save-lesson" class="primary" type="button" onclick={on_save}>
                    { "Save " }{ props.draft.file_name() }
                </button>
            </p>
            <h3>{ "A link for your students" }</h3>
            { match &*link {
                None => html! { <p class="dim">{ "..." }</p> },
                Some(Err(why)) => html! { <p>{ why }</p> },
                Some(Ok(fragment)) => html! {
                    <>
                        <p>{ "It opens the lesson at its beginning. The whole text is in the link, \
                              also your notes. After a change, copy it again." }</p>
                        <LinkField fragment={fragment.clone()}
                            if_long="Send the file instead. Students drop it on this page." />
                    </>
                },
            } }
        </SheetPanel>
    }
}
