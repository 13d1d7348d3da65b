//! Replays one student's saved lab, and extracts the result of each question, goal and incident.

use std::collections::BTreeSet;

use hashslot_core::lab::hand_in;
use hashslot_core::lab::incident::Verdict;
use hashslot_core::lab::{BuiltinLesson, Lab, Pause, Request, RequestKind, ResponseKind};
use hashslot_core::lesson::{Block, Lesson, RunnerRequest};
use hashslot_lab::class::stars_marker;
use hashslot_lesson::format::Scheme;
use serde::Serialize;

use super::copies::{Comparison, Copies};
use super::task::{self, Task};

const NO_LAB: &str = "it does not open as a lab";
pub const CHANGED: &str = "the lesson in this file differs from yours, so its answers were played \
                           in your copy";

/// What a student did in a lesson.
#[derive(Debug, Default, Serialize)]
pub struct Work {
    pub lesson: String,
    pub is_finished: bool,
    pub tasks: Vec<Task>,
    /// A note on anything that differs from when the student saved the lab.
    pub remark: Option<String>,
    /// The verdict, if the lesson is an incident that has ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub incident: Option<Verdict>,
    /// Whether the marks come from a built-in lesson or from one of the teacher's.
    pub is_verified: bool,
    #[serde(skip)]
    pub is_level: bool,
    /// See [`earlier_text`].
    #[serde(skip)]
    pub earlier_text: Option<String>,
    /// The title of the teacher's copy, which a variant may have changed.
    #[serde(skip)]
    original_title: Option<String>,
    /// Today's title of the built-in lesson, if the work is in a released text of it.
    #[serde(skip)]
    current_title: Option<String>,
}

impl Work {
    /// The work of a student without a saved lab.
    pub fn untouched() -> Work {
        Work { is_verified: true, ..Work::default() }
    }

    /// The tasks that are worth a point. A level asks for a guess before it teaches the answer.
    pub fn scored(&self) -> impl Iterator<Item = &Task> {
        self.tasks.iter().filter(|task| task.is_goal || !self.is_level)
    }

    /// The title under which the work of different students is compared.
    pub fn title(&self) -> &str {
        self.original_title.as_deref().unwrap_or(&self.lesson)
    }
}

/// The checksum of `lesson`, if it is a released text of a built-in lesson whose tasks or answers
/// differ from today's. Its results cannot be compared task by task with those of another text.
pub fn earlier_text(lesson: &Lesson) -> Option<String> {
    let (current, released) = current_version(lesson)?;
    let today = Lesson::parse(current.file, current.source).ok()?;
    (Scheme::of(&today) != Scheme::of(lesson)).then(|| released.sum())
}

/// If `lesson` is a released text of a built-in lesson, returns today's version and that one.
fn current_version(lesson: &Lesson) -> Option<(&'static BuiltinLesson, &'static BuiltinLesson)> {
    BuiltinLesson::all().find_map(|current| {
        let released = BuiltinLesson::released(current.id).find(|it| it.source == lesson.source)?;
        Some((current, released))
    })
}

/// Files the work in a renamed built-in lesson under today's title, if any other work has that.
///
/// A class that has played only the old text keeps the old title, which its platform may know.
pub fn merge_titles(mut works: Vec<&mut Work>) {
    let titles: BTreeSet<String> = works.iter().map(|work| work.title().to_owned()).collect();
    for work in &mut works {
        if let Some(current) = work.current_title.take().filter(|it| titles.contains(it)) {
            work.original_title = Some(current);
        }
    }
}

/// Replays a saved lab, and checks its lesson against the teacher's `copies`.
pub fn read(student: &str, lab: String, copies: &Copies) -> Result<Work, String> {
    let Some(source) = hand_in::embedded_text(&lab) else { return replay(student, lab) };
    Ok(match copies.compare(&source) {
        Comparison::Equivalent(copy) => {
            Work { original_title: Some(copy.front.title.clone()), ..replay(student, lab)? }
        }
        Comparison::Changed(copy) => {
            Work { remark: Some(CHANGED.to_owned()), ..replay_in(&copy.source, &lab)? }
        }
        Comparison::Unknown => Work { is_verified: false, ..replay(student, lab)? },
    })
}

/// Replays the actions of a saved lab in the lesson `source`.
pub fn replay_in(source: &str, lab: &str) -> Result<Work, String> {
    replay("", hand_in::with_lesson(lab, source).ok_or(NO_LAB)?)
}

/// Replays a saved lab to the point where it was saved.
fn replay(student: &str, text: String) -> Result<Work, String> {
    let ask = RequestKind::OpenText { file: student.to_owned(), source: text };
    let answer = Lab::new().handle(Request { id: 0, ask }).pop().map(|response| response.answer);
    match answer {
        Some(ResponseKind::Opened { lesson, shown, note, .. }) => {
            let state = &shown.lesson;
            let task = |(number, block)| match (block, &shown.incident) {
                (&Block::Incident(_), Some(incident)) => Some(task::of_incident(block, incident)),
                _ => task::of_block(block, state.verdicts.get(&number)),
            };
            // A star finishes a level, also during another try. Skipping does not.
            let is_finished = match lesson.challenge() {
                Some(_) => stars_marker(&lesson, state).is_some(),
                None => state.pause == Pause::Over || state.ask == RunnerRequest::Done,
            };
            Ok(Work {
                lesson: lesson.front.title.clone(),
                is_finished,
                tasks: lesson.blocks.iter().enumerate().filter_map(task).collect(),
                remark: note,
                incident: shown.incident.as_ref().and_then(|incident| incident.verdict().cloned()),
                is_verified: true,
                is_level: lesson.is_level(),
                earlier_text: earlier_text(&lesson),
                original_title: None,
                current_title: current_version(&lesson)
                    .map(|(current, _)| current.describe().title),
            })
        }
        Some(ResponseKind::Refused { hint }) => {
            // The hint is worded for the web app, where labs arrive as links.
            let why = hint.split(';').next().unwrap_or_default().replace("this link", "this one");
            Err(format!("ask the student to save the file again: {why}"))
        }
        Some(ResponseKind::Broken { .. }) => Err("its lesson has mistakes".to_owned()),
        _ => Err(NO_LAB.to_owned()),
    }
}
