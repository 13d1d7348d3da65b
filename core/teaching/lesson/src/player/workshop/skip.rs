//! Skip: the author's solution is played on a copy, which replaces the learner's run if it works.

use hashslot_message::{Message, message};
use hashslot_sim::step::Step;

use super::output_of;
use crate::player::task::Snapshot;
use crate::task::{Action, ActionKind};
use crate::workshop::{Entry, Printout, Prompt, WorkshopRequest};
use crate::{Mode, Player, Refusal, refusal};

impl Player {
    /// Plays the solution from here, or else from the start of the task. If it fits neither,
    /// nothing changes but [`Player::offers_rebuild`].
    pub(in crate::player) fn skip(&mut self) -> Result<(), Refusal> {
        self.task().ok_or_else(|| refusal!("there is no task to skip"))?;
        self.seek_present();
        let earlier = self.actions_in(self.block());

        let mut from_here = self.copy_at(self.snapshot_with(self.session.clone()));
        from_here.tasks.actions = earlier.to_vec();
        if from_here.fits_solution() {
            let note = message!("This task is skipped. Here is a solution:");
            let known = earlier.len();
            self.adopt(from_here, known, WorkshopRequest::Skip, note);
            return Ok(());
        }

        let snapshots = &self.tasks.snapshots;
        let first = snapshots.len().checked_sub(earlier.len()).and_then(|at| snapshots.get(at));
        if let Some(mut from_start) = first.map(|first| self.copy_at(first.clone()))
            && from_start.fits_solution()
        {
            let note = message!("Your lines in this task are undone. Here is a solution:");
            self.adopt(from_start, 0, WorkshopRequest::Skip, note);
            return Ok(());
        }

        self.tasks.is_unfit = true;
        Ok(())
    }

    /// Whether the last request was a Skip whose solution does not fit the learner's cluster.
    pub fn offers_rebuild(&self) -> bool {
        self.tasks.is_unfit
    }

    /// Plays the whole workshop anew, up to the end of the current task.
    pub(in crate::player) fn rebuild(&mut self) -> Result<(), Refusal> {
        self.task().ok_or_else(|| refusal!("there is no task to skip"))?;

        let mut author = Player::in_mode(self.lesson().clone(), Mode::Test);
        while author.block() <= self.block() {
            if author.task().is_none() {
                author.test_on(&author.next());
            } else if !author.fits_solution() {
                return Err(refusal!("the solutions of this workshop do not work"));
            }
        }

        let note = message!("Your cluster is replaced by the one that these lines build:");
        let done = std::mem::take(&mut author.done);
        self.adopt(author, 0, WorkshopRequest::Rebuild, note);
        self.done = done;
        Ok(())
    }

    fn copy_at(&self, state: Snapshot) -> Player {
        let copy = Player::on(state.session, self.lesson().clone(), self.mode);
        Player { runner: state.runner, guide: state.guide, ..copy }
    }

    /// Plays the current task's solution at the shell's prompt. Returns whether that has ended it.
    fn fits_solution(&mut self) -> bool {
        let block = self.block();
        let way_out = match self.prompt() {
            Prompt::Shell(_) | Prompt::File(_) => None,
            Prompt::Client(_) => Some("exit".to_owned()),
            Prompt::Question => Some(Step::Interrupt.to_string()),
        };
        let has_left = way_out.is_none_or(|line| self.type_line(&line).is_ok());

        has_left && (self.block() != block || self.solve_task().is_ok()) && self.block() != block
    }

    /// Takes the run and the shell of `other` as one action, and shows its actions from `known` on.
    fn adopt(&mut self, other: Player, known: usize, request: WorkshopRequest, note: Message) {
        let output = [vec![Printout::Note(note)], output_of(&other.actions()[known..])].concat();
        let action = Action {
            entry: Some(Entry { request, output }.into()),
            ..Action::at(&other.session, self.block(), ActionKind::Skip)
        };

        self.commit(action, other.session);
        self.guide = other.guide;
        self.end_task(None);
    }
}
