//! The names that link the lessons of a class to their earlier versions in the journal.

use hashslot_lab::revision::is_same_lesson;

use crate::class::ledger::{Lessons, Version};
use crate::class::syllabus::ClassLesson;

/// Returns a distinct name for each lesson: that of its earlier version at the same address, or
/// else that of a lesson with its title that is no longer taught, or else a new one.
pub fn assign(taught: &[ClassLesson], known: &Lessons) -> Vec<String> {
    let edited = |now: &ClassLesson| {
        let earlier: Vec<&Version> = names_at(now).map_while(|name| known.latest(&name)).collect();
        let same = earlier.iter().rfind(|old| old.key == now.key);
        let same =
            same.or_else(|| earlier.iter().rfind(|old| is_same_lesson(&old.lesson, &now.lesson)));
        same.map(|version| version.name.clone())
    };
    let mut names: Vec<Option<String>> = taught.iter().map(edited).collect();
    for (index, now) in taught.iter().enumerate() {
        if names[index].is_some() {
            continue;
        }
        let moved = known.all().iter().rfind(|old| {
            let is_taken = names.iter().flatten().any(|name| *name == old.name);
            old.lesson.front.title == now.lesson.front.title && !is_taken
        });
        let unused = || names_at(now).find(|name| known.latest(name).is_none());
        names[index] = moved.map(|version| version.name.clone()).or_else(unused);
    }
    names.into_iter().map(|name| name.expect("some name is unused")).collect()
}

/// The names of the successive lessons at one address: `file=a`, `file=a#2`, and so on.
fn names_at(ClassLesson { address, .. }: &ClassLesson) -> impl Iterator<Item = String> {
    [address.clone()].into_iter().chain((2..).map(move |number| format!("{address}#{number}")))
}
