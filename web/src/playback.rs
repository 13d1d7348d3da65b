//! Playback commands, shared by the buttons, the keyboard and the seek bar.

use hashslot_core::base::Span;
use hashslot_core::view::{Direction, Filter};

use crate::lab::{Ask, Clock, Pause, RunnerAsk, Served, Shown};
use crate::lab_client::Asker;
use crate::model::Action;
use crate::polling::present;

/// A playback command.
#[derive(Clone, Debug, PartialEq)]
pub enum Move {
    Play,
    Pause,
    Step(Direction, Filter),
    Seek(Span),
    /// Seeks to the latest time that the lesson may show.
    CatchUp,
    ShowEvent(usize),
    /// Returns to the lesson's branch, or to the live state of a served cluster.
    Back,
    Switch(usize),
    Drop(usize),
}

impl Move {
    /// Executes the command, given the shown state.
    pub fn make(self, asker: &Asker, shown: Option<&Shown>) {
        match self {
            Move::Play => play(asker, shown),
            Move::Pause => asker.tell(Action::Pause),
            Move::Step(direction, filter) => asker.look(Ask::Step { direction, filter }),
            Move::Seek(elapsed) => asker.look(Ask::Seek { elapsed }),
            Move::CatchUp => asker.look(Ask::CatchUp),
            Move::ShowEvent(position) => asker.look(Ask::ShowEvent { position }),
            Move::Back => asker.look(match shown.is_some_and(|shown| shown.live.is_some()) {
                true => Ask::Live,
                false => Ask::BackToLesson,
            }),
            Move::Switch(branch) => asker.look(Ask::Switch { branch }),
            Move::Drop(branch) => asker.look(Ask::Drop { branch }),
        }
    }
}

/// Pauses or resumes a served cluster's clock, for all its users.
fn turn_clock(asker: &Asker, served: &Served) {
    let paused = Some(served.clock == Clock::Running);
    asker.play(Ask::Clock { speed_percent: None, paused });
}

/// Plays the recorded events. Once caught up, runs the lesson's next block or, on the learner's own
/// branch or at a goal, lets simulated time pass.
fn play(asker: &Asker, shown: Option<&Shown>) {
    let Some(shown) = shown else { return };
    if let Some(served) = present(shown) {
        return turn_clock(asker, served);
    }
    if !shown.is_caught_up {
        return asker.tell(Action::Play);
    }
    match (&shown.lesson.pause, &shown.lesson.ask) {
        (Pause::Waiting, RunnerAsk::Perform { .. }) => {
            asker.act(Ask::RunBlock { block: shown.lesson.block });
        }
        (Pause::Waiting, RunnerAsk::Goal { .. } | RunnerAsk::GoalVerdict { .. }) => {
            asker.act(Ask::PlayOn);
        }
        (Pause::Waiting, _) => {
            asker.tell(Action::Say("The lesson waits for you: answer, or continue.".into()));
        }
        (Pause::Away | Pause::Over, _) => asker.act(Ask::PlayOn),
    }
}
