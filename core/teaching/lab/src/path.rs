//! The path through the course: nine questions, each with its chapter and its levels.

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
    /// The ids of the chapter and its levels, in the order of play.
    pub units: &'static [&'static str],
    /// The learning outcome, as one translatable sentence.
    pub answer: &'static str,
}

/// The questions, in order.
pub const PATH: [Question; 9] = [
    Question {
        topic: translatable!("Slots"),
        chapter: "which-server-has-my-key",
        units: &[
            "one-server-is-too-small",
            "where-is-my-key",
            "which-server-has-my-key",
            "why-slots",
            "two-keys-at-once",
        ],
        answer: translatable!(
            "A name gives a slot, and a table gives its owner, so growing moves only a few keys."
        ),
    },
    Question {
        topic: translatable!("Redirects"),
        chapter: "asking-the-wrong-server",
        units: &["asking-the-wrong-server", "you-are-the-client"],
        answer: translatable!(
            "Only the owner serves a key. The others name the owner, and the client remembers it."
        ),
    },
    Question {
        topic: translatable!("Replication"),
        chapter: "when-is-a-write-safe",
        units: &["a-server-dies", "when-is-a-write-safe", "lose-a-write"],
        answer: translatable!(
            "A master does not wait for its copy. That is fast, and can lose the last writes."
        ),
    },
    Question {
        topic: translatable!("Gossip"),
        chapter: "how-news-travels",
        units: &["how-news-travels"],
        answer: translatable!(
            "Every server keeps repeating what it knows, so a lost message only delays the news."
        ),
    },
    Question {
        topic: translatable!("Failure"),
        chapter: "is-it-really-dead",
        units: &["is-it-really-dead", "why-three-masters"],
        answer: translatable!(
            "Silence proves nothing, so a majority of all masters must agree on a failure."
        ),
    },
    Question {
        topic: translatable!("Failover"),
        chapter: "which-replica-takes-over",
        units: &["which-replica-takes-over"],
        answer: translatable!(
            "Each master has one vote in an epoch, so two replicas cannot both win it."
        ),
    },
    Question {
        topic: translatable!("Split brain"),
        chapter: "both-sides-keep-selling",
        units: &["both-sides-keep-selling", "sell-the-seat-twice"],
        answer: translatable!(
            "A master without a majority stops, and afterwards the newer claim wins."
        ),
    },
    Question {
        topic: translatable!("Moving slots"),
        chapter: "how-keys-move",
        units: &["how-keys-move", "move-a-slot", "the-hot-key"],
        answer: translatable!(
            "While a slot moves, each key is on one server, and ASK sends you there just once."
        ),
    },
    Question {
        topic: translatable!("Your rules"),
        chapter: "could-you-do-better",
        units: &["three-machines", "could-you-do-better"],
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
const SUCCESSORS: [(&str, &str); 11] = [
    ("first-five-minutes", "one-server-is-too-small"),
    ("why-a-cluster", "one-server-is-too-small"),
    ("hash-slots", "which-server-has-my-key"),
    ("redirects", "asking-the-wrong-server"),
    ("replication", "when-is-a-write-safe"),
    ("gossip", "how-news-travels"),
    ("failure-detection", "is-it-really-dead"),
    ("a-master-dies", "which-replica-takes-over"),
    ("split-brain", "both-sides-keep-selling"),
    ("moving-slots", "how-keys-move"),
    ("create-a-cluster", "your-first-cluster"),
];

/// The chapters that end in a challenge. A shared link has their stars after those of the levels,
/// so a new one comes last.
const STARRED_CHAPTERS: [&str; 6] = [
    "when-is-a-write-safe",
    "how-news-travels",
    "is-it-really-dead",
    "which-replica-takes-over",
    "both-sides-keep-selling",
    "could-you-do-better",
];

/// The ids of the units that award stars, in the order of the digits of a shared link.
pub fn starred() -> impl Iterator<Item = &'static str> {
    let levels = BuiltinLesson::all().filter(|builtin| builtin.is_level());
    levels.map(|level| level.id).chain(STARRED_CHAPTERS)
}

/// The levels and chapters, in the order of play.
pub fn units() -> impl Iterator<Item = &'static BuiltinLesson> {
    PATH.iter().flat_map(Question::units)
}

/// The question to which the unit `id` belongs, with its number from 1.
pub fn question_of(id: &str) -> Option<(usize, &'static Question)> {
    (1..).zip(&PATH).find(|(_, question)| question.units.contains(&id))
}

/// The level, chapter or workshop that has replaced the unlisted lesson `id`.
pub fn successor(id: &str) -> Option<&'static BuiltinLesson> {
    let (_, unit) = SUCCESSORS.iter().find(|(replaced, _)| *replaced == id)?;
    BuiltinLesson::find(unit)
}

impl Question {
    /// The English wording of the question.
    pub fn title(&self) -> String {
        BuiltinLesson::find(self.chapter).map(|it| it.describe().title).unwrap_or_default()
    }

    /// The chapter and its levels, in the order of play.
    pub fn units(&self) -> impl Iterator<Item = &'static BuiltinLesson> {
        self.units.iter().copied().filter_map(BuiltinLesson::find)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stars_of_every_challenge_on_the_path_are_counted() {
        for unit in units() {
            let has_challenge = unit.source.contains("```level-challenge");
            assert_eq!(starred().any(|id| id == unit.id), has_challenge, "{}", unit.id);
        }
    }
    use crate::BUILTIN_LEVELS;

    #[test]
    fn the_path_has_every_level_and_every_chapter_once() {
        let mut on_path: Vec<&str> = PATH.iter().flat_map(|it| it.units).copied().collect();
        assert!(units().map(|unit| unit.id).eq(on_path.iter().copied()));

        let mut expected: Vec<&str> =
            BUILTIN_LEVELS.iter().map(|level| level.id).chain(CHAPTER_IDS).collect();
        on_path.sort();
        expected.sort();
        assert_eq!(on_path, expected);
    }

    /// The course page says "about three hours".
    #[test]
    fn the_path_takes_about_three_hours() {
        let minutes: u32 = units().map(|unit| unit.describe().minutes).sum();
        assert!((150..210).contains(&minutes), "{minutes}");
    }

    #[test]
    fn each_replaced_lesson_leads_to_the_path_or_the_workshop() {
        for (replaced, _) in SUCCESSORS {
            assert!(BuiltinLesson::find(replaced).is_some() && question_of(replaced).is_none());
            let mut course = units().chain(crate::BUILTIN_WORKSHOPS);
            assert!(course.any(|unit| unit.id == successor(replaced).unwrap().id), "{replaced}");
        }
    }
}
