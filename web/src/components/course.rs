//! The dialog that resets the progress of the whole course, with undo.

use std::rc::Rc;

use yew::prelude::*;

use super::sheet::SheetPanel;
use crate::lab::Shelved;
use crate::lab_client::use_asker;
use crate::model::Action;
use crate::navigation::go;
use crate::storage;

#[derive(Properties, PartialEq)]
pub struct Props {
    /// The lessons of the course.
    pub lessons: Rc<Vec<Shelved>>,
}

#[component]
pub fn Course(props: &Props) -> Html {
    let asker = use_asker();
    let forgotten = use_state(|| None::<Rc<Vec<(String, String)>>>);
    let on_begin = {
        let (asker, forgotten, lessons) = (asker.clone(), forgotten.clone(), props.lessons.clone());
        move |_: MouseEvent| {
            let known = storage::forget(lessons.iter().map(|lesson| lesson.id.as_str()));
            forgotten.set(Some(Rc::new(known)));
            if let Some(first) = lessons.first() {
                go(&format!("lesson={}", first.id), &asker);
            }
        }
    };
    let on_undo = {
        let (asker, forgotten) = (asker.clone(), forgotten.clone());
        move |_: MouseEvent| {
            storage::remember(forgotten.iter().flat_map(|known| known.iter()));
            go("", &asker);
            asker.tell(Action::OpenSheet(None));
        }
    };
    let on_close = move |_: MouseEvent| asker.tell(Action::OpenSheet(None));
    html! {
        <SheetPanel id="course-sheet" title="Start the course again">
            if forgotten.is_none() {
                <p>
                    { "This forgets your place in every lesson of the course. Lessons of your own \
                       stay as they are." }
                </p>
                <p class="buttons">
                    <button id="begin-course" class="primary" type="button" onclick={on_begin}>
                        { "Start again" }
                    </button>
                    <button type="button" onclick={on_close}>{ "Change nothing" }</button>
                </p>
            } else {
                <p role="status">{ "The course starts again with its first lesson." }</p>
                <p class="buttons">
                    <button class="primary" type="button" onclick={on_close}>{ "Start" }</button>
                    <button id="undo-course" type="button" onclick={on_undo}>{ "Undo" }</button>
                </p>
            }
        </SheetPanel>
    }
}
