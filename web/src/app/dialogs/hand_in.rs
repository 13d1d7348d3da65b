//! The dialog in which a student saves the progress in all lessons as one named file.

use std::rc::Rc;

use hashslot_lab::hand_in::{HandIn, NAME_MAX};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::browser::files;
use crate::browser::locale::{plain, t, tn};
use crate::browser::storage::{Progress, listed_lessons};
use crate::lab::LessonInfo;
use crate::widgets::sheet::SheetPanel;

#[derive(Properties, PartialEq)]
pub struct Props {
    /// The built-in lessons and incidents.
    pub lessons: Rc<Vec<LessonInfo>>,
}

#[component]
pub fn HandInSheet(props: &Props) -> Html {
    let field = use_node_ref();
    let saved_as = use_state(|| None::<String>);
    let built_in = props.lessons.iter().map(|lesson| (lesson.id.clone(), lesson.title.clone()));
    let begun = built_in.chain(listed_lessons().into_iter().rev());
    let (titles, labs): (Vec<String>, Vec<String>) =
        begun.filter_map(|(key, title)| Some((plain(&title), Progress::of(&key)?.link))).unzip();
    let onsubmit = {
        let (field, saved_as) = (field.clone(), saved_as.setter());
        move |event: SubmitEvent| {
            event.prevent_default();
            let student =
                field.cast::<HtmlInputElement>().map(|field| field.value()).unwrap_or_default();
            let file = file_name(&student);
            files::save(&file, &HandIn { student, labs: labs.clone() }.write());
            saved_as.set(Some(file));
        }
    };
    html! {
        <SheetPanel id="hand-in-sheet" title={t!("Hand in your work")}>
            if titles.is_empty() {
                <p>{ t!("This browser has no work of yours yet. Begin a lesson first.") }</p>
            } else {
                <p>
                    { tn!(titles.len(), "One file has your answers in {count} lesson: {titles}.",
                        "One file has your answers in {count} lessons: {titles}.",
                        titles = titles.join("; ")) }
                </p>
                <form class="link-row" {onsubmit}>
                    <input id="student" ref={field} type="text" aria-label={t!("Your name")}
                        placeholder={t!("Your name")} required=true pattern=".*\\S.*"
                        maxlength={NAME_MAX.to_string()} autocomplete="name" />
                    <button id="save-course" class="primary" type="submit">{ t!("Save") }</button>
                </form>
                <p role="status" class="dim">
                    { saved_as.as_ref().map(|file| t!("Now send {file} to your teacher.", file)) }
                </p>
            }
        </SheetPanel>
    }
}

/// A file name of the student's name, without the characters that a file system may refuse.
fn file_name(student: &str) -> String {
    let is_refused = |letter: char| {
        letter.is_whitespace() || letter.is_control() || "/\\:*?\"<>|.".contains(letter)
    };
    let words: Vec<&str> = student.split(is_refused).filter(|word| !word.is_empty()).collect();
    format!("{}.lab", if words.is_empty() { "course".to_owned() } else { words.join(" ") })
}
