//! What the browser remembers: how far each lesson was played, and which was open last.
//!
//! Progress is the text of the lab itself, as in a shared link, so that taking a lesson up again is
//! opening a link. Lessons that come with the program are kept by their ids; those of one's own by
//! what is in them, the last few of them. A browser that keeps nothing (a private window, a frame
//! without storage) just begins anew each time.
//!
//! Every key has the prefix of this site and student, which `web/static/storage.js` defines.

use gloo::utils::{document_element, history, window};
use wasm_bindgen::JsValue;
use web_sys::Storage;

use crate::model::Arrival;

const LAST: &str = "last";
const THEME: &str = "theme";
const LESSON: &str = "lesson ";
/// The keys of the lessons that a learning platform knows as finished, separated by spaces.
const FINISHED: &str = "finished";
/// The lessons of one's own: a line with key and title for each, the newest first.
const OWN: &str = "own";
const OWN_MAX: usize = 40;
/// How the key of a lesson begins that does not come with the program.
pub const OWN_LEAD: &str = "own-";
/// Longer than any lesson becomes; browsers keep some millions of letters in all.
const LINK_MAX: usize = 256 << 10;
/// What stands before the place of who looks at what somebody else shared.
const VISIT: &str = "visit ";

fn storage() -> Option<Storage> {
    window().local_storage().ok().flatten()
}

fn prefixed(key: &str) -> String {
    document_element().get_attribute("data-storage").unwrap_or_default() + key
}

/// Marks a history entry as one student's: the next student in the tab can go back to it.
fn owner() -> String {
    if document_element().has_attribute("data-student") { prefixed("") } else { String::new() }
}

fn get(key: &str) -> Option<String> {
    storage()?.get_item(&prefixed(key)).ok().flatten()
}

/// Whether it is kept: a storage that is full or forbidden keeps nothing.
fn set(key: &str, value: &str) -> bool {
    storage().is_some_and(|storage| storage.set_item(&prefixed(key), value).is_ok())
}

fn remove(key: &str) {
    // What cannot be removed was never there.
    storage().and_then(|storage| storage.remove_item(&prefixed(key)).ok());
}

fn key_of(lesson: &str) -> String {
    format!("{LESSON}{lesson}")
}

/// How far a lesson is played.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Progress {
    pub is_done: bool,
    /// The lab as a text.
    pub link: String,
}

impl Progress {
    /// What is remembered of a lesson.
    pub fn of(lesson: &str) -> Option<Progress> {
        Progress::read(&get(&key_of(lesson))?)
    }

    fn read(text: &str) -> Option<Progress> {
        let (is_done, link) = text.split_once(' ')?;
        Some(Progress { is_done: is_done == "done", link: link.to_owned() })
    }

    /// Remembers it, and whether that worked; a lesson that was once played to its end stays done.
    pub fn keep(mut self, lesson: &str, title: &str) -> bool {
        self.is_done |= Progress::of(lesson).is_some_and(|before| before.is_done);
        let is_kept = self.link.len() <= LINK_MAX && set(&key_of(lesson), &self.write());
        if is_kept {
            set(LAST, lesson);
            if lesson.starts_with(OWN_LEAD) {
                name_own(lesson, title);
            }
        }
        is_kept
    }

    fn write(&self) -> String {
        format!("{} {}", if self.is_done { "done" } else { "begun" }, self.link)
    }
}

/// Puts a lesson first among those of one's own, and forgets the oldest of too many.
fn name_own(lesson: &str, title: &str) {
    let mut all = own_lessons();
    all.retain(|(key, _)| key != lesson);
    all.insert(0, (lesson.to_owned(), title.to_owned()));
    all.drain(OWN_MAX.min(all.len())..).for_each(|(key, _)| remove(&key_of(&key)));
    let lines: Vec<String> = all.iter().map(|(key, title)| format!("{key} {title}")).collect();
    set(OWN, &lines.join("\n"));
}

/// The keys and titles of the lessons of one's own, the newest first.
pub fn own_lessons() -> Vec<(String, String)> {
    let text = get(OWN).unwrap_or_default();
    let lines = text.lines().filter_map(|line| line.split_once(' '));
    lines.map(|(key, title)| (key.to_owned(), title.to_owned())).collect()
}

/// Whether a learning platform knows the lesson as finished, perhaps from another computer.
pub fn is_finished_on_platform(lesson: &str) -> bool {
    get(FINISHED).is_some_and(|keys| keys.split(' ').any(|key| key == lesson))
}

/// The lesson that was open last.
pub fn last_lesson() -> Option<String> {
    get(LAST)
}

/// Forgets how far these lessons are; gives what it forgot to [`remember`].
pub fn forget<'a>(lessons: impl Iterator<Item = &'a str>) -> Vec<(String, String)> {
    let keys = lessons.map(key_of).chain([LAST.to_owned()]);
    let known: Vec<_> = keys.filter_map(|key| get(&key).map(|value| (key, value))).collect();
    known.iter().for_each(|(key, _)| remove(key));
    known
}

/// Takes back that something was forgotten.
pub fn remember<'a>(known: impl Iterator<Item = &'a (String, String)>) {
    known.for_each(|(key, value)| {
        set(key, value);
    });
}

/// Keeps the place with this entry of the browser's history: for a reload, also without storage.
pub fn keep_here(link: &str, arrival: &Arrival) {
    let lead = if *arrival == Arrival::Visit { VISIT } else { "" };
    let place = format!("{}{lead}{link}", owner());
    // Some browsers allow this a hundred times in half a minute; the next time will do.
    history().replace_state(&JsValue::from_str(&place), "").ok();
}

/// The place that was kept with this entry of the browser's history.
pub fn place_here() -> Option<(String, Arrival)> {
    let place = history().state().ok()?.as_string()?.strip_prefix(&owner())?.to_owned();
    Some(match place.strip_prefix(VISIT) {
        Some(link) => (link.to_owned(), Arrival::Visit),
        None => (place, Arrival::Resumed),
    })
}

/// The theme that was chosen: `light` or `dark`; nothing follows the system.
pub fn theme() -> Option<String> {
    get(THEME).filter(|theme| !theme.is_empty())
}

/// Chooses a theme, and shows it.
pub fn set_theme(theme: &str) {
    set(THEME, theme);
    show_theme();
}

/// Shows the theme that was chosen.
pub fn show_theme() {
    let Some(root) = gloo::utils::document().document_element() else { return };
    // The element exists, and the attribute is a plain name.
    let _ = match theme() {
        Some(theme) => root.set_attribute("data-theme", &theme),
        None => root.remove_attribute("data-theme"),
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_is_a_word_and_a_link() {
        let progress = Progress { is_done: true, link: "lab=2.abc".to_owned() };
        assert_eq!(Progress::read(&progress.write()), Some(progress));
        assert_eq!(Progress::read("nonsense"), None);
    }
}
