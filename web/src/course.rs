//! The course's lesson list: the built-in lessons, or those of a teacher's folder.

use std::rc::Rc;

use hashslot_core::lab::course_order;
use serde::Deserialize;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::lab::LessonInfo;
use crate::texts;

/// A lesson of the course.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Entry {
    /// The storage key of the lesson's progress.
    pub key: String,
    /// The storage key used by releases that published the lesson with its teacher's notes, if it
    /// has any.
    pub former_key: Option<String>,
    /// The URL fragment that opens it.
    pub address: String,
    pub title: String,
    pub about: String,
    pub minutes: u32,
}

#[derive(Deserialize)]
struct Offered {
    #[serde(default)]
    course: Vec<Entry>,
}

/// The lessons that `worlds.json` lists; none on a site with the built-in course.
pub async fn load() -> Vec<Entry> {
    let text = texts::load("worlds.json").await.unwrap_or_default();
    serde_json::from_str(&text).map(|Offered { course }| course).unwrap_or_default()
}

/// The lessons in the order of the course: those that `worlds.json` lists, or else the built-in
/// ones.
#[hook]
pub fn use_course(built_in: &Rc<Vec<LessonInfo>>) -> Rc<Vec<Entry>> {
    let own = use_state_eq(Rc::<Vec<Entry>>::default);
    let setter = own.setter();
    use_effect_with((), move |()| {
        spawn_local(async move { setter.set(Rc::new(load().await)) });
    });
    let built_in = use_memo(built_in.clone(), |lessons| {
        let entry = |lesson: &LessonInfo| Entry {
            key: lesson.id.clone(),
            former_key: None,
            address: format!("lesson={}", lesson.id),
            title: lesson.title.clone(),
            about: lesson.about.clone(),
            minutes: lesson.minutes,
        };
        course_order().filter_map(|id| lessons.iter().find(|it| it.id == id)).map(entry).collect()
    });
    if own.is_empty() { built_in } else { (*own).clone() }
}

/// The lesson after the open one. A variant has a key of its own, so the title counts too.
pub fn next<'a>(course: &'a [Entry], key: &str, title: &str) -> Option<&'a Entry> {
    let by_key = course.iter().position(|entry| entry.key == key);
    course.get(by_key.or_else(|| course.iter().position(|entry| entry.title == title))? + 1)
}
