//! Completes `lessons.html`: replaces its list of lesson ids by the search index of their texts.

#[path = "../../../cli/src/course/search.rs"]
mod search;

use anyhow::{Context, Result};

use crate::lessons::LessonFile;

const INDEX_START: &str = "id=\"index\">";
const INDEX_END: &str = "</script>";

pub fn with_index(page: &str, lessons: &[LessonFile]) -> Result<String> {
    let (before, rest) = page.split_once(INDEX_START).context("lessons.html has no index")?;
    let (ids, after) = rest.split_once(INDEX_END).context("lessons.html has no index")?;
    // A lesson that was renamed or removed has no words until a test has rewritten the page.
    let stems_of = |id: &String| {
        let lesson = lessons.iter().find(|lesson| lesson.id == *id);
        search::stems(lesson.map_or("", |lesson| &lesson.source))
    };
    let stems: Vec<_> = serde_json::from_str::<Vec<String>>(ids)?.iter().map(stems_of).collect();
    Ok([before, INDEX_START, &search::index(stems.iter()), INDEX_END, after].concat())
}
