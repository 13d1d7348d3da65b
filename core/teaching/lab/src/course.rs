//! The course: the built-in lessons by chapter.

use hashslot_message::translatable;

/// A chapter of the course.
pub struct Chapter {
    /// The chapter's title.
    pub title: &'static str,
    /// The ids of the chapter's lessons, in course order.
    pub lessons: &'static [&'static str],
}

/// The chapters of the course, in order. Two lessons that the levels replace are in none; they
/// still open by name, number and link.
pub const CHAPTERS: &[Chapter] = &[
    Chapter {
        title: translatable!("Where a key lives"),
        lessons: &["hash-slots", "create-a-cluster", "redirects", "from-outside"],
    },
    Chapter {
        title: translatable!("When a node fails"),
        lessons: &[
            "replication",
            "how-news-travels",
            "is-it-really-dead",
            "which-replica-takes-over",
            "both-sides-keep-selling",
            "gossip",
            "failure-detection",
            "a-master-dies",
            "planned-failover",
        ],
    },
    Chapter {
        title: translatable!("Change and repair"),
        lessons: &[
            "moving-slots",
            "growing-and-shrinking",
            "split-brain",
            "open-slots",
            "restart-and-persistence",
        ],
    },
    Chapter {
        title: translatable!("Work with data"),
        lessons: &[
            "data-types",
            "transactions-and-scripts",
            "pubsub-and-streams",
            "caches",
            "locks",
            "memory",
        ],
    },
    Chapter {
        title: translatable!("In production"),
        lessons: &[
            "clients-in-production",
            "security",
            "monitoring-and-backup",
            "endless-resync",
            "running-it-for-real",
            "machines-and-zones",
            "new-addresses",
            "troubleshooting",
            "rolling-upgrade",
            "moving-slots-atomically",
            "client-side-caching",
            "sentinel",
        ],
    },
];

/// The ids of the chapters' lessons, in the order of the course.
pub fn course_order() -> impl Iterator<Item = &'static str> {
    CHAPTERS.iter().flat_map(|chapter| chapter.lessons.iter().copied())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{BUILTIN_LESSONS, BuiltinLesson};
    use hashslot_lesson::format::FrontMatter;

    #[test]
    fn every_lesson_is_in_exactly_one_chapter_or_replaced_by_the_levels() {
        let mut listed: Vec<&str> =
            course_order().chain(["first-five-minutes", "why-a-cluster"]).collect();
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
    fn the_lessons_that_the_levels_replace_keep_their_numbers() {
        for (number, id) in [("0", "first-five-minutes"), ("28", "why-a-cluster")] {
            assert_eq!(BuiltinLesson::find(number).map(|lesson| lesson.id), Some(id));
        }
    }
}
