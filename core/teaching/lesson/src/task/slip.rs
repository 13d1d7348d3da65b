//! Slips: typed commands that a task offers, but whose syntax is wrong.

use hashslot_sim::Session;
use hashslot_sim::step::Step;
use hashslot_store::Reply;

use super::Board;
use crate::format::CommandForm;
use crate::judge::StepOutcome;
use crate::{Refusal, refusal};

/// Parts of the errors with which Redis rejects the form of a command, whatever its state.
const SYNTAX_ERRORS: [&str; 9] = [
    "unknown subcommand",
    "Unknown option",
    "number of arguments",
    "syntax error",
    "not an integer",
    "Invalid or out of range slot",
    "couldn't be parsed into an integer",
    "must be set to the empty string",
    "timeout is negative",
];

impl Board<'_> {
    /// Fails with the right syntax if `step` is a slip. `session` is at the end of the run.
    pub fn check_syntax(&self, step: &Step, session: &Session) -> Result<(), Refusal> {
        let forms = || self.task.commands.iter();
        let form = forms().find(|form| form.covers(step));
        let Some(form) = form.or_else(|| forms().find(|form| form.resembles(step))) else {
            return Ok(());
        };

        let lacks_number = form.covers(step) && form.lacks_a_number(step);
        match is_unknown(step) || lacks_number || self.is_rejected(step, session) {
            true => Err(slip(form)),
            false => Ok(()),
        }
    }

    fn is_rejected(&self, step: &Step, session: &Session) -> bool {
        let Some(first) = self.expanded(step).into_iter().next() else { return false };
        let reply = StepOutcome::run(&mut session.clone(), &first).reply;
        let Some(Reply::Error(error)) = reply else { return false };
        SYNTAX_ERRORS.iter().any(|part| error.contains(part))
    }
}

fn is_unknown(step: &Step) -> bool {
    step.sent_command().is_some_and(|args| hashslot_node::spec_of(&args).is_none())
}

fn slip(form: &CommandForm) -> Refusal {
    refusal!(
        "That was not sent, and costs no move. Write it like this: {syntax}",
        syntax = form.to_string()
    )
}
