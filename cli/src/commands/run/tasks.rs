//! The tasks of a level in the terminal: the user types steps until the task is done.
//!
//! Enter plays the solution, as non-interactive mode does.

use hashslot::failure::Failure;
use hashslot_core::lesson::Task;

use super::item::{Item, Prose};
use super::learner::UserInput;
use super::play::Play;

impl Play {
    /// Shows the task, and runs the steps that the user types. Returns when the current block is
    /// another one.
    pub(super) fn task(&mut self, task: &Task) -> Result<(), Failure> {
        let example = task.solution.first().map(|written| written.step.to_string());
        self.screen.show(&Item::Task { line: task.line, task: Prose(task.text.clone()) })?;
        if !self.learner.is_interactive() {
            return self.solve(task);
        }
        let example = example.unwrap_or_default();
        self.screen.say(&format!("Type steps, as in {example}"))?;
        self.screen.say("`hint` helps, `undo` takes a step back, Enter plays a solution.")?;
        let mut hints = task.hints.iter();
        while self.is_at(task) {
            self.screen.prompt("Your step:")?;
            match self.read_input()? {
                UserInput::Enter => return self.solve(task),
                UserInput::Text(text) if text == "hint" => {
                    let hint = hints.next().map(|hint| hint.plain_text());
                    self.screen.say(&hint.unwrap_or("There are no more hints.".to_owned()))?;
                }
                UserInput::Text(text) if text == "undo" => {
                    let said = self.player.undo().map(|()| "Undone.".to_owned());
                    self.screen.say(&said.unwrap_or_else(|why| format!("(refused) {why}")))?;
                }
                UserInput::Text(text) => {
                    self.do_line(&text)?;
                    if let Some((_, note)) = self.player.task_note().map(|note| &task.notes[note]) {
                        self.screen.say(&note.plain_text())?;
                    }
                }
                UserInput::Numbers(_) => {
                    self.screen.say(&format!("Type a step, as in {example}"))?
                }
            }
        }
        Ok(())
    }

    /// Takes the user's steps in this task back, and plays the solution.
    fn solve(&mut self, task: &Task) -> Result<(), Failure> {
        self.player.restart_task();
        for written in &task.solution {
            let step = written.step.to_string();
            self.screen.show(&Item::Solution { step: step.clone() })?;
            self.do_line(&step)?;
            if !self.is_at(task) {
                return Ok(());
            }
        }
        let hint = "the solution does not finish this task from here: start the level again";
        Err(Failure::new(hint))
    }

    fn is_at(&self, task: &Task) -> bool {
        self.player.task().is_some_and(|current| current.line == task.line)
    }
}
