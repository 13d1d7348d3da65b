//! The dialog that resets the progress of the whole course, with undo.

use std::rc::Rc;

use yew::prelude::*;

use crate::browser::locale::t;
use crate::browser::storage;
use crate::lab::LessonInfo;
use crate::lab::client::use_lab_client;
use crate::lab::model::Action;
use crate::lab::navigation::navigate;
use crate::lab::route::Route;
use crate::widgets::sheet::SheetPanel;

#[derive(Properties, PartialEq)]
pub struct Props {
    /// The lessons of the course.
    pub lessons: Rc<Vec<LessonInfo>>,
}

#[component]
pub fn Course(props: &Props) -> Html {
    let client = use_lab_client();
    let forgotten = use_state(|| None::<Rc<Vec<(String, String)>>>);
    let on_begin = {
        let (client, forgotten, lessons) =
            (client.clone(), forgotten.clone(), props.lessons.clone());
        move |_: MouseEvent| {
            let known = storage::clear_progress(lessons.iter().map(|lesson| lesson.id.as_str()));
            forgotten.set(Some(Rc::new(known)));
            if let Some(first) = lessons.iter().find(|lesson| lesson.is_level) {
                navigate(&Route::Lesson(first.id.clone()), &client);
            }
        }
    };
    let on_undo = {
        let (client, forgotten) = (client.clone(), forgotten.clone());
        move |_: MouseEvent| {
            storage::restore(forgotten.iter().flat_map(|known| known.iter()));
            navigate(&Route::Home, &client);
            client.dispatch(Action::OpenSheet(None));
        }
    };
    let on_close = move |_: MouseEvent| client.dispatch(Action::OpenSheet(None));
    html! {
        <SheetPanel id="course-sheet" title={t!("Start the course again")}>
            if forgotten.is_none() {
                <p>
                    { t!("This forgets your place in every level and lesson of the course. \
                          Lessons of your own stay as they are.") }
                </p>
                <p class="buttons">
                    <button id="begin-course" class="primary" type="button" onclick={on_begin}>
                        { t!("Start again") }
                    </button>
                    <button type="button" onclick={on_close}>{ t!("Change nothing") }</button>
                </p>
            } else {
                <p role="status">{ t!("The course starts again with chapter 1.") }</p>
                <p class="buttons">
                    <button class="primary" type="button" onclick={on_close}>
                        { t!("Start") }
                    </button>
                    <button id="undo-course" type="button" onclick={on_undo}>
                        { t!("Undo") }
                    </button>
                </p>
            }
        </SheetPanel>
    }
}
