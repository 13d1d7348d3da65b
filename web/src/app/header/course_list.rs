//! The lessons and levels in the menu, with the learner's progress in each.

use std::rc::Rc;

use hashslot_lab::{BuiltinLesson, CHAPTERS};
use yew::prelude::*;

use crate::browser::locale::{lesson_hreflang, plain, t};
use crate::browser::storage::{self, Progress, is_finished_on_platform, listed_lessons};
use crate::lab::course::{self, Entry, Part};
use crate::lab::route::Route;
use crate::widgets::stars;

/// A part of the list. The menu has its other items between the two.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// The chapter of the open lesson, or else the levels.
    Near,
    Rest,
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub course: Rc<Vec<Entry>>,
    /// The storage key of the open lesson's progress.
    pub open: Option<AttrValue>,
    pub scope: Scope,
    /// How often the menu was opened or closed. A change reads the stored progress again.
    pub toggles: u32,
}

#[component]
pub fn CourseList(props: &Props) -> Html {
    let open = props.open.as_deref().unwrap_or_default();
    let chapter = CHAPTERS.iter().find(|chapter| chapter.lessons.contains(&open));
    let is_near = |entry: &Entry| match chapter {
        Some(chapter) => chapter.lessons.contains(&entry.key.as_str()),
        // A teacher's course has no chapters, and no levels.
        None => entry.part == Part::Level || BuiltinLesson::find(&entry.key).is_none(),
    };
    let is_listed = |entry: &Entry| is_near(entry) == (props.scope == Scope::Near);

    let levels = course::part(&props.course, Part::Level).zip(1..).filter(|it| is_listed(it.0));
    let levels = levels.map(|(level, number)| {
        let title = format!("{number}. {}", plain(&level.title));
        item(&level.key, &level.route, title, Some(level.minutes), open)
    });
    let lessons = course::part(&props.course, Part::Lesson).filter(|it| is_listed(it));
    let lessons =
        lessons.map(|it| item(&it.key, &it.route, plain(&it.title), Some(it.minutes), open));

    let mut own = if props.scope == Scope::Rest { listed_lessons() } else { Vec::new() };
    own.retain(|(key, _)| props.course.iter().all(|listed| listed.key != *key));
    let own = own
        .into_iter()
        .map(|(key, title)| item(&key, &Route::Lesson(key.clone()), title, None, open));
    own.chain(lessons).chain(levels).collect()
}

/// Renders the link to a text. Only those of the course have `minutes`.
fn item(key: &str, route: &Route, title: String, minutes: Option<u32>, open: &str) -> Html {
    let best = storage::stars(key);
    let state = match (Progress::of(key), minutes) {
        _ if is_finished(key) => t!("done \u{2713}"),
        (None, Some(minutes)) => t!("{minutes} min", minutes),
        (Some(_), _) | (None, None) => t!("started"),
    };
    html! {
        <li>
            <a href={route.href()} hreflang={lesson_hreflang(key)}
                aria-current={(key == open).then_some("page")}>
                <strong>{ title }</strong>
                <span class="minutes">
                    if best > 0 { { stars::row(best) } } else { { state } }
                </span>
                if minutes.is_none() { <span class="about">{ t!("A lesson of your own") }</span> }
            </a>
        </li>
    }
}

/// Whether the learner has finished a text, here or on their learning platform.
pub fn is_finished(key: &str) -> bool {
    Progress::of(key).is_some_and(|progress| progress.is_done) || is_finished_on_platform(key)
}
