//! Browser storage: the progress of each lesson, the lesson opened last, the sandbox, the theme.
//!
//! Progress is the serialized lab, as in a shared link, so resuming a lesson is opening a link.
//! Built-in lessons are keyed by ID; the user's own lessons are keyed by content, and only the most
//! recent are kept. Without storage (a private window, a sandboxed frame), every visit starts from
//! the beginning.
//!
//! Every key has the prefix of this site and student, which `web/static/storage.js` defines.

use gloo::utils::{document_element, window};
use web_sys::Storage;

const LAST: &str = "last";
const SANDBOX: &str = "sandbox";
/// The key that is set while the clock of the stored sandbox stands still.
const SANDBOX_PAUSED: &str = "sandbox paused";
const THEME: &str = "theme";
const LESSON: &str = "lesson ";
/// The key prefix of the most stars that the user has got in a level.
const STARS: &str = "stars ";
/// The storage key for the space-separated list of lessons that a learning platform reports as
/// finished.
const FINISHED: &str = "finished";
/// The storage key for the user's own lessons: one line with key and title for each, newest first.
const OWN: &str = "own";
/// The key prefix that marks a text whose progress has all moved to a revision.
const REPLACED: &str = "replaced ";
/// The key prefix that marks a text that came from this site.
const PUBLISHED: &str = "published ";
const OWN_MAX: usize = 40;
/// The key prefix of lessons that are not built in.
pub const OWN_PREFIX: &str = "own-";
/// The maximum length of stored progress: more than any lesson needs, and well below the browser's
/// quota of a few million characters.
const LINK_MAX: usize = 256 << 10;
pub fn local_storage() -> Option<Storage> {
    window().local_storage().ok().flatten()
}

/// The key in the browser's storage for a key of this site and student.
pub fn prefixed(key: &str) -> String {
    document_element().get_attribute("data-storage").unwrap_or_default() + key
}

/// Reads a value of this site and student.
pub fn get(key: &str) -> Option<String> {
    local_storage()?.get_item(&prefixed(key)).ok().flatten()
}

/// Stores a value. Returns `false` if the storage is full or unavailable.
pub fn set(key: &str, value: &str) -> bool {
    local_storage().is_some_and(|storage| storage.set_item(&prefixed(key), value).is_ok())
}

fn remove(key: &str) {
    // If the storage is unavailable, there is nothing to remove.
    local_storage().and_then(|storage| storage.remove_item(&prefixed(key)).ok());
}

fn key_of(lesson: &str) -> String {
    format!("{LESSON}{lesson}")
}

/// The stored progress of a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Progress {
    pub is_done: bool,
    /// The lab, serialized as a link.
    pub link: String,
}

impl Progress {
    /// Loads the progress of a lesson; `None` if none is stored.
    pub fn of(lesson: &str) -> Option<Progress> {
        Progress::read(&get(&key_of(lesson))?)
    }

    fn read(text: &str) -> Option<Progress> {
        let (is_done, link) = text.split_once(' ')?;
        Some(Progress { is_done: is_done == "done", link: link.to_owned() })
    }

    /// Stores the progress and returns whether that succeeded. A lesson that was once finished
    /// stays done.
    pub fn save(mut self, lesson: &str, title: &str) -> bool {
        self.is_done |= Progress::of(lesson).is_some_and(|before| before.is_done);
        let is_kept = self.link.len() <= LINK_MAX && set(&key_of(lesson), &self.write());
        if is_kept {
            set(LAST, lesson);
            if lesson.starts_with(OWN_PREFIX) {
                touch_own_lesson(lesson, title);
            }
        }
        is_kept
    }

    fn write(&self) -> String {
        format!("{} {}", if self.is_done { "done" } else { "begun" }, self.link)
    }
}

/// Moves a lesson to the front of the user's own lessons, and evicts the oldest beyond `OWN_MAX`.
fn touch_own_lesson(lesson: &str, title: &str) {
    remove(&format!("{REPLACED}{lesson}"));
    let mut all = own_lessons();
    all.retain(|(key, _)| key != lesson);
    all.insert(0, (lesson.to_owned(), title.to_owned()));
    all.drain(OWN_MAX.min(all.len())..).for_each(|(key, _)| remove(&key_of(&key)));
    let lines: Vec<String> = all.iter().map(|(key, title)| format!("{key} {title}")).collect();
    set(OWN, &lines.join("\n"));
}

/// The keys and titles of the user's own lessons, newest first.
pub fn own_lessons() -> Vec<(String, String)> {
    let text = get(OWN).unwrap_or_default();
    let lines = text.lines().filter_map(|line| line.split_once(' '));
    lines.map(|(key, title)| (key.to_owned(), title.to_owned())).collect()
}

/// Like [`own_lessons`], without the texts that a revision has replaced.
pub fn listed_lessons() -> Vec<(String, String)> {
    let is_listed = |(key, _): &(String, String)| {
        get(&format!("{REPLACED}{key}")).and_then(|revision| Progress::of(&revision)).is_none()
    };
    own_lessons().into_iter().filter(is_listed).collect()
}

/// Records that all progress in `lesson` has moved to `revision`. Nothing is deleted.
pub fn mark_replaced(lesson: &str, revision: &str) {
    set(&format!("{REPLACED}{lesson}"), revision);
}

pub fn mark_published(lesson: &str) {
    set(&format!("{PUBLISHED}{lesson}"), "1");
}

/// Whether this browser got the text with this key from the site's course.
pub fn was_published(lesson: &str) -> bool {
    get(&format!("{PUBLISHED}{lesson}")).is_some()
}

/// Whether a learning platform reports the lesson as finished, possibly on another computer.
pub fn is_finished_on_platform(lesson: &str) -> bool {
    get(FINISHED).is_some_and(|keys| keys.split(' ').any(|key| key == lesson))
}

/// The most stars that the user has got in a level.
pub fn stars(level: &str) -> u8 {
    get(&format!("{STARS}{level}")).and_then(|text| text.parse().ok()).unwrap_or(0)
}

/// Stores the stars of a level, unless the user had more.
pub fn save_stars(level: &str, count: u8) {
    set(&format!("{STARS}{level}"), &count.max(stars(level)).to_string());
}

/// The stored sandbox, as a link.
pub fn sandbox() -> Option<String> {
    get(SANDBOX)
}

/// Stores the sandbox and returns whether that succeeded.
pub fn save_sandbox(link: &str) -> bool {
    link.len() <= LINK_MAX && set(SANDBOX, link)
}

/// Whether the user has left the stored sandbox paused.
pub fn is_sandbox_paused() -> bool {
    get(SANDBOX_PAUSED).is_some()
}

pub fn save_sandbox_pause(is_paused: bool) {
    match is_paused {
        true => _ = set(SANDBOX_PAUSED, "1"),
        false => remove(SANDBOX_PAUSED),
    }
}

/// The key of the lesson whose progress was stored last.
pub fn last_lesson() -> Option<String> {
    get(LAST)
}

/// Deletes the progress of these lessons, and returns the deleted entries for [`restore`].
pub fn clear_progress<'a>(lessons: impl Iterator<Item = &'a str>) -> Vec<(String, String)> {
    let keys = lessons.flat_map(|lesson| [key_of(lesson), format!("{STARS}{lesson}")]);
    let keys = keys.chain([LAST.to_owned()]);
    let known: Vec<_> = keys.filter_map(|key| get(&key).map(|value| (key, value))).collect();
    known.iter().for_each(|(key, _)| remove(key));
    known
}

/// Restores entries that [`clear_progress`] deleted.
pub fn restore<'a>(known: impl Iterator<Item = &'a (String, String)>) {
    known.for_each(|(key, value)| {
        set(key, value);
    });
}

/// The selected theme, `light` or `dark`; `None` follows the system.
pub fn theme() -> Option<String> {
    get(THEME).filter(|theme| !theme.is_empty())
}

/// Stores and applies a theme.
pub fn set_theme(theme: &str) {
    set(THEME, theme);
    apply_theme();
}

/// Applies the stored theme to the document.
pub fn apply_theme() {
    let Some(root) = gloo::utils::document().document_element() else { return };
    // Fails only for an invalid attribute name.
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
