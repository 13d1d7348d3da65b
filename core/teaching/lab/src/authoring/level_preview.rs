//! Plays a level up to the editor's caret, with the requests that a learner would send.

use hashslot_lesson::format::{Block, Challenge, Move, Task, WrittenMove};
use hashslot_lesson::level::ChallengeRequest;
use hashslot_lesson::workshop::WorkshopRequest;

use crate::level::LevelRequest;
use crate::request::{LessonRequest, PlayRequest, RunRequest};
use crate::{Viewpoint, Workspace};

impl Workspace {
    /// Solves the blocks before `line`, up to the first whose solution fails.
    pub(super) fn preview_level(&mut self, line: usize) {
        let lesson = self.player.lesson().clone();
        let is_passed =
            |index: usize| lesson.blocks.get(index + 1).is_some_and(|next| next.line() <= line);
        // The challenge has its own cluster, so the tour need not be played.
        if let Some((index, task, challenge)) = lesson.challenge()
            && task.line <= line
        {
            self.send_challenge(ChallengeRequest::Begin);
            let solution = is_passed(index).then_some(&task.moves[..]);
            if let Some(moves) = solution.or_else(|| way_at(task, challenge, line)) {
                self.send_moves(moves);
                self.send_challenge(ChallengeRequest::Finish);
            }
            return;
        }
        for (index, block) in lesson.blocks.iter().enumerate() {
            match block {
                _ if self.player.block() != index || !is_passed(index) => {}
                Block::Task(task) if task.terminal.is_some() => {
                    self.send(PlayRequest::Level(LevelRequest::Workshop(WorkshopRequest::Skip)));
                }
                Block::Task(task) => self.send_moves(&task.moves),
                Block::Quiz(quiz) => {
                    let right = quiz.options.iter().position(|option| option.is_right);
                    self.send(PlayRequest::Lesson(LessonRequest::ChooseAll(Vec::from_iter(right))));
                }
                _ => {}
            }
        }
    }

    /// Makes `moves` in the current task, until it ends.
    fn send_moves(&mut self, moves: &[WrittenMove]) {
        let block = self.player.block();
        for written in moves {
            match self.request_for(&written.what) {
                Some(request) if self.player.block() == block => {
                    self.send(PlayRequest::Level(request));
                }
                _ => return,
            }
        }
    }

    fn request_for(&self, what: &Move) -> Option<LevelRequest> {
        let Move::Choose { name, option } = what else {
            let steps = self.player.steps_of(what)?;
            return Some(LevelRequest::Act(steps.iter().map(ToString::to_string).collect()));
        };
        let (.., challenge) = self.player.lesson().challenge()?;
        let choice = challenge.choices.iter().position(|choice| choice.name == *name)?;
        Some(LevelRequest::Challenge(ChallengeRequest::Choose { choice, option: *option }))
    }

    fn send_challenge(&mut self, request: ChallengeRequest) {
        self.send(PlayRequest::Level(LevelRequest::Challenge(request)));
    }

    /// A refusal is ignored: the editor's test reports its cause.
    fn send(&mut self, request: PlayRequest) {
        self.handle(RunRequest::Play(request), &mut Viewpoint::default()).ok();
        self.show_present();
    }
}

/// The moves of the `solution:`, `also:` or `wrong:` that has `line`.
fn way_at<'a>(task: &'a Task, challenge: &'a Challenge, line: usize) -> Option<&'a [WrittenMove]> {
    let has_line = |moves: &[WrittenMove]| moves.iter().any(|written| written.line == line);
    let mut ways = challenge.also.iter().chain(&challenge.wrong);
    let way = ways.find(|way| way.line == line || has_line(&way.moves));
    way.map(|way| &way.moves[..]).or(has_line(&task.moves).then_some(&task.moves))
}
