//! The path through the course: ten questions, each with one chapter. The levels are practice.

use hashslot_message::translatable;

use crate::BuiltinLesson;

/// One question of the course.
#[derive(Debug)]
#[non_exhaustive]
pub struct Question {
    /// The subject, in a word or two. It is translatable.
    pub topic: &'static str,
    /// The id of the chapter, whose title is the question.
    pub chapter: &'static str,
    /// The learning outcome, as one translatable sentence.
    pub answer: &'static str,
    /// The ids of the levels that practise it.
    pub practice: &'static [&'static str],
}

/// The questions, in order.
pub const PATH: [Question; 10] = [
    Question {
        topic: translatable!("Slots"),
        chapter: "which-server-has-my-key",
        practice: &["one-server-is-too-small", "where-is-my-key", "why-slots", "two-keys-at-once"],
        answer: translatable!(
            "A name gives a slot, and a table gives its owner, so growing moves only some keys."
        ),
    },
    Question {
        topic: translatable!("Redirects"),
        chapter: "asking-the-wrong-server",
        practice: &["you-are-the-client"],
        answer: translatable!(
            "A wrong server names the owner. A dead one cannot, so a client must also refresh \
             its map."
        ),
    },
    Question {
        topic: translatable!("Replication"),
        chapter: "when-is-a-write-safe",
        practice: &["lose-a-write"],
        answer: translatable!(
            "A master does not wait for its copy. That is fast, and can lose the last writes."
        ),
    },
    Question {
        topic: translatable!("Gossip"),
        chapter: "how-news-travels",
        practice: &[],
        answer: translatable!(
            "Every server keeps repeating what it knows, so a lost message only delays the news."
        ),
    },
    Question {
        topic: translatable!("Failure"),
        chapter: "is-it-really-dead",
        practice: &["why-three-masters"],
        answer: translatable!(
            "Silence proves nothing, so a majority of all masters must agree on a failure."
        ),
    },
    Question {
        topic: translatable!("Failover"),
        chapter: "which-replica-takes-over",
        practice: &["a-server-dies"],
        answer: translatable!(
            "Each master has one vote in an epoch, so two replicas cannot both win it."
        ),
    },
    Question {
        topic: translatable!("Split brain"),
        chapter: "both-sides-keep-selling",
        practice: &["sell-the-seat-twice"],
        answer: translatable!(
            "A master without a majority stops, but only after a timeout. Then the higher epoch \
             wins."
        ),
    },
    Question {
        topic: translatable!("Restarts"),
        chapter: "a-server-comes-back",
        practice: &[],
        answer: translatable!(
            "A replica copies whatever its master has, even if that master has come back empty."
        ),
    },
    Question {
        topic: translatable!("Moving slots"),
        chapter: "how-keys-move",
        practice: &["move-a-slot"],
        answer: translatable!(
            "The old owner serves the keys that it still has. For the others, ASK sends you to \
             the new one."
        ),
    },
    Question {
        topic: translatable!("Your rules"),
        chapter: "could-you-do-better",
        practice: &["the-hot-key", "three-machines"],
        answer: translatable!(
            "Each rule is there for one fault and has a price, so the best design depends on \
             the job."
        ),
    },
];

pub(crate) const CHAPTER_IDS: [&str; PATH.len()] = {
    let (mut ids, mut index) = ([""; PATH.len()], 0);
    while index < ids.len() {
        ids[index] = PATH[index].chapter;
        index += 1;
    }
    ids
};

/// The released lessons that are no longer listed, each with the unit that teaches its point.
const SUCCESSORS: [(&str, &str); 14] = [
    ("first-five-minutes", "which-server-has-my-key"),
    ("why-a-cluster", "which-server-has-my-key"),
    ("hash-slots", "which-server-has-my-key"),
    ("redirects", "asking-the-wrong-server"),
    ("replication", "when-is-a-write-safe"),
    ("gossip", "how-news-travels"),
    ("failure-detection", "is-it-really-dead"),
    ("a-master-dies", "which-replica-takes-over"),
    ("split-brain", "both-sides-keep-selling"),
    ("moving-slots", "how-keys-move"),
    ("create-a-cluster", "your-first-cluster"),
    ("running-it-for-real", "restart-and-persistence"),
    ("moving-slots-atomically", "how-keys-move"),
    ("client-side-caching", "caches"),
];

/// The chapters, in the order of play.
pub fn units() -> impl Iterator<Item = &'static BuiltinLesson> {
    CHAPTER_IDS.into_iter().filter_map(BuiltinLesson::find)
}

/// The levels, in the order of play. They are not on the path, and their stars count apart.
pub fn practice() -> impl Iterator<Item = &'static BuiltinLesson> {
    BuiltinLesson::all().filter(|builtin| builtin.is_level())
}

/// The ids of the units that award stars, in the order of the digits of a shared link. Released
/// links have only the levels, so these come first.
pub fn starred() -> impl Iterator<Item = &'static str> {
    practice().map(|level| level.id).chain(CHAPTER_IDS)
}

/// The question of the chapter `id`, with its number from 1.
pub fn question_of(id: &str) -> Option<(usize, &'static Question)> {
    (1..).zip(&PATH).find(|(_, question)| question.chapter == id)
}

/// The id of the chapter with a name such as `chapter-1`.
pub(crate) fn numbered_chapter(name: &str) -> Option<&'static str> {
    let number: usize = name.strip_prefix("chapter-")?.parse().ok()?;
    CHAPTER_IDS.get(number.checked_sub(1)?).copied()
}

/// The listed unit that has replaced the unlisted lesson `id`.
pub fn successor(id: &str) -> Option<&'static BuiltinLesson> {
    let (_, unit) = SUCCESSORS.iter().find(|(replaced, _)| *replaced == id)?;
    BuiltinLesson::find(unit)
}

impl Question {
    /// The English wording of the question.
    pub fn title(&self) -> String {
        BuiltinLesson::find(self.chapter).map(|it| it.describe().title).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_chapter_has_one_challenge() {
        assert!(units().map(|unit| unit.id).eq(CHAPTER_IDS));
        for unit in units() {
            assert_eq!(unit.source.matches("```level-challenge").count(), 1, "{}", unit.id);
        }
    }

    #[test]
    fn each_level_is_the_practice_of_one_chapter() {
        let mut offered = Vec::from_iter(PATH.iter().flat_map(|it| it.practice).copied());
        let mut levels = Vec::from_iter(practice().map(|level| level.id));
        offered.sort();
        levels.sort();
        assert_eq!(offered, levels);
    }

    #[test]
    fn a_shared_link_has_the_twelve_levels_and_then_the_chapters() {
        let ids = Vec::from_iter(starred());
        assert_eq!([ids[1], ids[5]], ["where-is-my-key", "a-server-dies"]);
        assert_eq!(ids[12..], CHAPTER_IDS);
    }

    #[test]
    fn a_chapter_is_found_by_the_number_of_its_question() {
        for (number, chapter) in (1..).zip(units()) {
            assert_eq!(chapter.short_name(), format!("chapter-{number}"));
            assert_eq!(BuiltinLesson::find(&chapter.short_name()).unwrap().id, chapter.id);
            assert!(chapter.location().starts_with(&format!("course/{number:02}-")));
        }
        for name in ["chapter-0", "chapter-11", "chapter-"] {
            assert!(BuiltinLesson::find(name).is_none(), "{name}");
        }
    }

    #[test]
    fn each_replaced_lesson_leads_to_a_listed_unit() {
        for (replaced, _) in SUCCESSORS {
            assert!(BuiltinLesson::find(replaced).is_some() && question_of(replaced).is_none());
            let workshops = crate::BUILTIN_WORKSHOPS.iter().map(|workshop| workshop.id);
            let mut listed = crate::course_order().chain(workshops);
            assert!(listed.any(|id| id == successor(replaced).unwrap().id), "{replaced}");
        }
    }
}
