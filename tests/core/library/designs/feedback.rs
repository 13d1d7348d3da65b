//! Plays every task of the course two moves deep, and lists the feedback that a learner can get.
//!
//! Only a reader can tell whether a note is true, so the list is written to `feedback.txt` in
//! cargo's temporary folder. The test itself checks the one claim that it can: "Start again".

use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::Path;
use std::{fs, thread};

use hashslot_lab::{BuiltinLesson, path};
use hashslot_lesson::format::{Lesson, Move, Task};
use hashslot_lesson::{Mode, Player, RunnerRequest};

const DEPTH: usize = 2;
const EXAMPLES_MAX: usize = 8;

/// The ways that lead to each piece of feedback on one task.
type Feedback = BTreeMap<String, Vec<String>>;

struct Sweep<'a> {
    player: &'a mut Player,
    task: &'a Task,
    block: usize,
    feedback: Feedback,
    /// Each note that says "Start again" too early, with the first way to it.
    needless_restarts: BTreeMap<String, String>,
}

impl Sweep<'_> {
    fn explore(&mut self, way: &[Move]) {
        for what in self.player.all_moves() {
            if self.player.play_move(&what).is_err() {
                continue;
            }

            let way = [way, &[what]].concat();
            self.record(&way);
            if way.len() < DEPTH && self.player.block() == self.block {
                self.explore(&way);
            }
            self.player.take_back().unwrap();
        }
    }

    fn record(&mut self, way: &[Move]) {
        let text = match self.player.task_note() {
            _ if self.player.block() != self.block => "(the task is done)".to_owned(),
            Some(note) => self.task.notes[note].1.plain_text().trim().to_owned(),
            None => "(no note)".to_owned(),
        };

        let way = Vec::from_iter(way.iter().map(Move::to_string)).join("; ");
        let is_new = !self.needless_restarts.contains_key(&text);
        if is_new && text.contains("Start again") && self.can_be_won() {
            self.needless_restarts.insert(text.clone(), way.clone());
        }
        self.feedback.entry(text).or_default().push(way);
    }

    /// Whether the moves of the solution that are still possible finish the task.
    fn can_be_won(&mut self) -> bool {
        let before = self.player.actions().len();
        let is_won = self.task.moves.iter().any(|written| {
            self.player.play_move(&written.what).is_ok() && self.player.block() != self.block
        });

        while self.player.actions().len() > before {
            self.player.take_back().unwrap();
        }
        is_won
    }
}

fn describe(list: &mut String, task: &Task, feedback: &Feedback) {
    writeln!(list, "\nTASK at line {}: {}", task.line, task.text.plain_text().trim()).unwrap();
    for (text, ways) in feedback {
        writeln!(list, "  FEEDBACK after {} ways: {text}", ways.len()).unwrap();
        for way in ways.iter().step_by(ways.len().div_ceil(EXAMPLES_MAX)) {
            writeln!(list, "    {way}").unwrap();
        }
    }
}

/// The list for one chapter, and its notes that tell the learner to start again without need.
fn sweep(chapter: &BuiltinLesson) -> (String, Vec<String>) {
    let lesson = Lesson::parse(chapter.file, chapter.source).unwrap();
    let mut player = Player::in_mode(lesson.clone().into(), Mode::Test);
    let (mut list, mut needless) = (format!("\nCHAPTER {}\n", chapter.location()), Vec::new());

    while player.next() != RunnerRequest::Done {
        let block = player.block();
        match lesson.task(block).filter(|task| task.repairs().is_none()) {
            Some(task) if task.challenge().is_some() => break,
            Some(task) => {
                let (feedback, needless_restarts) = Default::default();
                let player = &mut player;
                let mut sweep = Sweep { player, task, block, feedback, needless_restarts };
                sweep.explore(&[]);

                describe(&mut list, task, &sweep.feedback);
                let restarts = sweep.needless_restarts.into_iter();
                needless.extend(restarts.map(|(note, way)| format!("{way}: {note}")));
            }
            None => {}
        }
        player.test_on(&player.next());
    }
    (list, needless)
}

#[test]
fn start_again_is_said_only_where_the_solution_no_longer_wins() {
    let (lists, needless): (String, Vec<_>) = thread::scope(|scope| {
        let sweeps = Vec::from_iter(path::units().map(|chapter| scope.spawn(|| sweep(chapter))));
        sweeps.into_iter().map(|sweep| sweep.join().unwrap()).unzip()
    });

    fs::write(Path::new(env!("CARGO_TARGET_TMPDIR")).join("feedback.txt"), &lists).unwrap();
    assert!(lists.contains("Start again"), "the sweep has found no note");
    assert_eq!(needless.concat().join("\n"), "");
}
