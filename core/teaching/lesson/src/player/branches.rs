//! The learner's branches: forking, naming, switching and deleting them.

use hashslot_message::{Message, message};
use hashslot_sim::session::Bookmark;

use super::{Choice, LESSON, Player};
use crate::format::Block;
use crate::{Observation, Refusal, refusal};

/// The state of the branches of predictions and goals.
#[derive(Clone, Default)]
pub(super) struct BranchState {
    /// The session's state at the last prediction, from which each option's `counter:` steps fork.
    pub mark: Option<Bookmark>,
    /// Whether the current branch is the learner's successful attempt at the most recent goal.
    pub shows_result: bool,
    /// The last goal that the releases up to `62058529` would have counted as reached, by block.
    pub reached_by_released_rules: Option<usize>,
}

impl Player {
    /// The name of `branch` as a message. A branch that is named after a step is not translated.
    #[doc(hidden)]
    pub fn branch_label(&self, branch: usize) -> Message {
        let name = self.session.branches()[branch].name();
        self.branch_labels.get(name).cloned().unwrap_or_else(|| Message::verbatim(name))
    }

    /// Registers the label of a new branch, and returns its English name.
    pub(super) fn name_branch(&mut self, label: Message) -> String {
        let name = label.english();
        self.branch_labels.insert(name.clone(), label);
        name
    }

    /// Seeks to the present and forks a branch, unless the learner is already on one.
    pub fn leave_lesson(&mut self, name: &str) {
        self.fork_from_lesson(Message::verbatim(name));
    }

    /// Like [`Player::leave_lesson`], with a name that can be translated.
    #[doc(hidden)]
    pub fn fork_from_lesson(&mut self, action: Message) {
        self.seek_present();
        self.revisits.choice = Choice::OwnRun;
        if self.session.current() == LESSON {
            let millis = self.session.world().elapsed().millis();
            let time = format!("+{}.{} s", millis / 1000, millis % 1000 / 100);
            let name = self.name_branch(message!("{action} at {time}", action, time));
            self.session.fork(name);
        }
    }

    /// Switches to the end of `branch`; fails if there is no such branch.
    pub fn switch_branch(&mut self, branch: usize) -> Result<(), Refusal> {
        let before = self.session.current();
        if self.experiment_branch().is_some_and(|first| branch < first) {
            self.discard_experiment();
        }
        if !self.session.switch(branch) {
            return Err(no_such_run(branch));
        }
        self.branches.shows_result &= branch == before;
        Ok(())
    }

    /// Deletes one of the learner's branches; fails for the lesson's main run or an unknown branch.
    pub fn delete_branch(&mut self, branch: usize) -> Result<(), Refusal> {
        if self.experiment_branch().is_some() {
            return Err(refusal!("finish the experiment first, and go on with the lesson"));
        }

        let is_current = branch == self.session.current();
        self.branches.shows_result &= !is_current;
        match branch {
            LESSON => Err(refusal!("the lesson's own run stays")),
            other if self.session.drop_branch(other) => Ok(()),
            other => Err(no_such_run(other)),
        }
    }

    /// Returns to the end of the lesson's main run.
    pub fn back_to_lesson(&mut self) {
        self.discard_experiment();
        self.revisits.choice = Choice::Latest;
        self.branches.shows_result = false;
        self.session.switch(LESSON);
        self.seek_present();
    }

    pub(super) fn fork_at_mark(&mut self, option: usize) -> Observation {
        let name = self.name_branch(self.counter_label(option));
        let Some(mark) = &self.branches.mark else { return Observation::Impossible };
        self.session.fork_at(mark, name);
        Observation::Seen
    }

    /// Returns the name of the branch that plays an option's `counter:` steps, made from those
    /// steps.
    fn counter_label(&self, option: usize) -> Message {
        let block = self.lesson().blocks.get(self.runner.block());
        let Some(Block::Predict(predict)) = block else { return message!("what if") };
        let counters = predict.options.get(option).map_or(&[][..], |choice| &choice.counters);
        let steps: Vec<String> = counters
            .iter()
            .map(|counter| counter.step.to_string().trim_start_matches("$ ").to_owned())
            .collect();
        message!("what if: {steps}", steps = steps.join(", "))
    }

    /// The name of the learner's own branch, if they are on one.
    pub fn branch(&self) -> Option<String> {
        self.is_away().then(|| self.session.branch().name().to_owned())
    }
}

fn no_such_run(branch: usize) -> Refusal {
    refusal!("there is no run {branch}", branch)
}
