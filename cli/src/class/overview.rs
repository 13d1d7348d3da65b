//! The teacher's view of a room: who is where, who is stuck, and the totals of the votes.

use std::time::{Duration, Instant};

use hashslot_core::lab::class::{Overview, Pace, Position, RosterRow, Tally};
use hashslot_core::lesson::{Block, Lesson};

use super::room::{Room, Student};
use super::syllabus::options_of;

/// The time in one block after which a student at their own pace counts as stuck.
const STUCK_AFTER: Duration = Duration::from_secs(3 * 60);

/// Builds the overview. `is_online` takes the number of a student.
pub fn of(room: &Room, is_online: impl Fn(usize) -> bool, now: Instant) -> Overview {
    let row = |(number, student): (usize, &Student)| {
        let place = student.place.as_ref();
        let position = place.and_then(|(place, _)| {
            room.syllabus.find(&place.lesson).map(|lesson| position(lesson, place.block))
        });
        let stay = place.zip(position.as_ref());
        RosterRow {
            name: student.name.clone(),
            is_online: is_online(number),
            stuck_minutes: stay.and_then(|(it, at)| stuck_minutes(room.lead.pace, at, now - it.1)),
            position,
            wants_help: student.wants_help,
            has_handed_in: student.has_handed_in,
        }
    };
    Overview {
        lead: room.lead.clone(),
        roster: room.students.iter().enumerate().map(row).collect(),
        tallies: tallies(room).unwrap_or_default(),
    }
}

fn position(lesson: &Lesson, block: usize) -> Position {
    let needs_action =
        |it: &&Block| !it.is_text() && !matches!(it, Block::Lab(lab) if lab.is_setup());
    Position {
        title: lesson.front.title.clone(),
        done: lesson.blocks.iter().take(block).filter(needs_action).count(),
        total: lesson.blocks.iter().filter(needs_action).count(),
    }
}

fn stuck_minutes(pace: Pace, position: &Position, stay: Duration) -> Option<u64> {
    let is_stuck = pace == Pace::Own && position.done < position.total && stay >= STUCK_AFTER;
    is_stuck.then_some(stay.as_secs() / 60)
}

/// The totals of the teacher's lesson; `None` until the teacher has opened one.
fn tallies(room: &Room) -> Option<Vec<Tally>> {
    let key = &room.lead.place.as_ref()?.lesson;
    let tally = |(block, content)| {
        let (count, _) = options_of(content)?;
        let votes = room.students.iter().flat_map(|student| &student.votes);
        let votes: Vec<_> =
            votes.filter(|it| it.is_for(key, block) && !it.options.is_empty()).collect();
        let votes_for = |option| votes.iter().filter(|it| it.options.contains(&option)).count();
        Some(Tally { block, voters: votes.len(), counts: (0..count).map(votes_for).collect() })
    };
    Some(room.syllabus.find(key)?.blocks.iter().enumerate().filter_map(tally).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_stay_is_stuck_unless_the_student_follows_or_has_finished() {
        let stuck = |pace, done, seconds| {
            let position = Position { title: String::new(), done, total: 5 };
            stuck_minutes(pace, &position, Duration::from_secs(seconds))
        };
        assert_eq!([stuck(Pace::Own, 2, 179), stuck(Pace::Own, 2, 250)], [None, Some(4)]);
        assert_eq!([stuck(Pace::Follow, 2, 250), stuck(Pace::Own, 5, 250)], [None, None]);
    }
}
