//! The rows of students who have voted in a live class, but have not handed in.

use std::ffi::OsString;

use hashslot::class::{Syllabus, Voter};
use hashslot::failure::Failure;
use hashslot::terminal::sanitize;
use hashslot_core::lab::class::{Place, step_towards};
use hashslot_core::lab::{BuiltinLesson, Lab, Request, RequestKind, ResponseKind};

use super::copies::Copies;
use super::table::Row;
use super::work::{self, Work};

const ONLY_VOTES: &str = "not handed in: these are the votes in the class";
const NO_LESSON: &str = "voted, but did not hand in: add --lessons, with the lesson as the class \
                         had it";

/// Adds a row for each voter whose lesson has none. `lessons` are the arguments of `--lessons`.
pub fn add_rows(
    rows: &mut Vec<Row>,
    voters: &[Voter],
    lessons: &[OsString],
    copies: &Copies,
) -> Result<(), Failure> {
    if voters.is_empty() {
        return Ok(());
    }
    let own: Vec<Syllabus> =
        lessons.iter().map(|it| Syllabus::read(it)).collect::<Result<_, _>>()?;
    for voter in voters {
        let student = sanitize(&voter.name);
        let mut works = rows.iter().filter(|row| row.student == student).map(|row| &row.work);
        let work = match find_lesson(&voter.lesson, &own) {
            None if works.next().is_some() => continue,
            None => Err(NO_LESSON.to_owned()),
            Some((title, _)) if works.any(|it| it.as_ref().is_ok_and(|it| it.lesson == title)) => {
                continue;
            }
            Some((_, open)) => {
                let lab = play(open, voter).ok_or_else(|| NO_LESSON.to_owned());
                let work = lab.and_then(|lab| work::read(&student, lab, copies));
                work.map(|work: Work| work.with_remark(ONLY_VOTES))
            }
        };
        rows.push(Row { student, work });
    }
    Ok(())
}

/// Returns the title of the lesson with this key, and the request that opens it.
fn find_lesson(key: &str, own: &[Syllabus]) -> Option<(String, RequestKind)> {
    if let Some(built_in) = BuiltinLesson::find(key) {
        return Some((built_in.describe().title, RequestKind::Open { lesson: key.to_owned() }));
    }
    let lesson = own.iter().find_map(|syllabus| syllabus.find(key))?;
    let open = RequestKind::OpenText { file: lesson.file.clone(), source: lesson.source.clone() };
    Some((lesson.front.title.clone(), open))
}

/// Follows to the last vote, as the student's page would have, and returns the saved lab.
fn play(open: RequestKind, voter: &Voter) -> Option<String> {
    let (&block, _) = voter.votes.last_key_value()?;
    let target = Place { lesson: voter.lesson.clone(), block, is_revealed: true };
    let (mut lab, mut ask) = (Lab::new(), open);
    loop {
        let state = match lab.handle(Request { id: 0, ask }).pop()?.answer {
            ResponseKind::Opened { shown, .. } | ResponseKind::Shown(shown) => shown.lesson,
            ResponseKind::Link { text } => return Some(text),
            _ => return None,
        };
        let vote = voter.votes.get(&state.block).map_or(&[][..], Vec::as_slice);
        let read_on = state.can_read_on().then_some(RequestKind::Continue);
        ask = read_on.or(step_towards(&target, &state, vote)).unwrap_or(RequestKind::Link);
    }
}
