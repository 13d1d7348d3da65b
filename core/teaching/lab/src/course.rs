//! The listed lessons: the chapters of the course, and the tracks that go further.

use hashslot_message::translatable;

use crate::path::CHAPTER_IDS;

/// A group of lessons.
pub struct Chapter {
    /// The group's title.
    pub title: &'static str,
    /// The ids of its lessons, in order.
    pub lessons: &'static [&'static str],
}

/// All listed lessons: the chapters of [the path](crate::path), and then the [`TRACKS`]. A lesson
/// in no group still opens by name, number and link.
pub const CHAPTERS: &[Chapter] = &[
    Chapter { title: translatable!("Invent Redis Cluster"), lessons: &CHAPTER_IDS },
    Chapter {
        title: translatable!("Running a cluster"),
        lessons: &[
            "from-outside",
            "planned-failover",
            "growing-and-shrinking",
            "open-slots",
            "restart-and-persistence",
            "security",
            "monitoring-and-backup",
            "endless-resync",
            "machines-and-zones",
            "new-addresses",
            "troubleshooting",
            "rolling-upgrade",
            "sentinel",
        ],
    },
    Chapter {
        title: translatable!("Programming with it"),
        lessons: &[
            "data-types",
            "transactions-and-scripts",
            "pubsub-and-streams",
            "caches",
            "locks",
            "memory",
            "clients-in-production",
        ],
    },
];

/// The groups of lessons beyond the course.
pub const TRACKS: &[Chapter] = CHAPTERS.split_at(1).1;

/// The ids of the listed lessons, in order.
pub fn course_order() -> impl Iterator<Item = &'static str> {
    CHAPTERS.iter().flat_map(|chapter| chapter.lessons.iter().copied())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::path::successor;
    use crate::{BUILTIN_LESSONS, BuiltinLesson};
    use hashslot_lesson::format::FrontMatter;

    #[test]
    fn every_lesson_is_either_listed_once_or_has_a_successor() {
        let replaced = BUILTIN_LESSONS.iter().map(|it| it.id).filter(|id| successor(id).is_some());
        let mut listed: Vec<&str> = course_order().chain(replaced).collect();
        let mut shipped: Vec<&str> = BUILTIN_LESSONS.iter().map(|lesson| lesson.id).collect();
        listed.sort();
        shipped.sort();
        assert_eq!(listed, shipped);
    }

    #[test]
    fn a_lesson_needs_only_lessons_that_come_before_it() {
        for (at, id) in course_order().enumerate() {
            let front = FrontMatter::parse(BuiltinLesson::find(id).unwrap().source).unwrap();
            for needed in front.needs {
                assert!(course_order().take(at).any(|earlier| earlier == needed), "{id}: {needed}");
            }
        }
    }

    #[test]
    fn the_retired_introductions_keep_their_numbers() {
        for (number, id) in [("0", "first-five-minutes"), ("28", "why-a-cluster")] {
            assert_eq!(BuiltinLesson::find(number).map(|lesson| lesson.id), Some(id));
        }
    }
}
