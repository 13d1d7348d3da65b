//! The driver of lessons and workshops: it plays steps on a session, and keeps what came of them.

use hashslot_base::SimDuration;
use hashslot_message::Message;
use hashslot_shell::lines::statements;
use hashslot_sim::step::{Line, Step};
use hashslot_sim::{Session, World};
use serde::{Deserialize, Serialize};

use super::{Driver, Guide};
use crate::judge::StepOutcome;
use crate::readable::Format;
use crate::transcript::{self, Output, refusal_line};
use crate::workshop::Prompt;
use crate::{Refusal, refusal};

/// A step that a line has led to.
#[derive(Clone, Debug)]
pub struct Played {
    /// The step and its result.
    pub outcome: StepOutcome,
    /// Whether the user has typed the step. The others print nothing.
    pub is_typed: bool,
}

/// A part of what a terminal shows for one line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Printout {
    /// The output of a program.
    Lines(Vec<String>, Format),
    /// A remark of hashslot.
    Note(Message),
    /// A line that was typed, after its prompt.
    Typed(Prompt, String),
}

impl Printout {
    /// The lines of the programs, without the notes, which any release may reword.
    pub fn lines_in(output: &[Printout]) -> Vec<String> {
        let lines = output.iter().flat_map(|part| match part {
            Printout::Lines(lines, _) => lines.as_slice(),
            Printout::Note(_) | Printout::Typed(..) => &[],
        });
        lines.cloned().collect()
    }
}

/// Plays the steps of one line.
pub struct Recorder<'a> {
    session: &'a mut Session,
    /// The steps so far.
    pub steps: Vec<Played>,
    /// The output so far.
    pub output: Vec<Printout>,
}

impl Recorder<'_> {
    /// Creates a recorder that plays at the session's displayed time.
    pub fn new(session: &mut Session) -> Recorder<'_> {
        Recorder { session, steps: Vec::new(), output: Vec::new() }
    }

    /// Plays a step. One that the simulator refuses is kept too, since the run contains it.
    pub fn play(&mut self, step: &Step, is_typed: bool) -> Result<(), Refusal> {
        let outcome = StepOutcome::run(self.session, step);
        let refusal = outcome.refusal.clone();
        if is_typed && refusal.is_none() {
            self.add_lines(outcome.printed.clone(), Format::of_step(step));
        }
        self.steps.push(Played { outcome, is_typed });
        refusal.map_or(Ok(()), |reason| Err(Message::verbatim(reason).into()))
    }

    fn add_lines(&mut self, more: Vec<String>, format: Format) {
        match self.output.last_mut() {
            _ if more.is_empty() => {}
            Some(Printout::Lines(lines, last)) if *last == format => lines.extend(more),
            _ => self.output.push(Printout::Lines(more, format)),
        }
    }
}

impl Driver for Recorder<'_> {
    fn world(&self) -> &World {
        self.session.world()
    }

    fn run(&mut self, line: Line) -> Result<(), Refusal> {
        if let Line::Step(step) = &line {
            return self.play(step, true);
        }

        let Output { lines, refusal } = transcript::execute(self.session, &line);
        match refusal {
            Some(reason) => return Err(Message::verbatim(reason).into()),
            None => self.add_lines(lines, Format::of(&line)),
        }
        Ok(())
    }

    fn run_quietly(&mut self, step: Step) -> Result<(), Refusal> {
        self.play(&step, false)
    }

    fn prepare(&mut self, step: Step) -> Result<(), Refusal> {
        self.play(&step, false)
    }

    fn elapse(&mut self, span: SimDuration) -> Result<(), Refusal> {
        self.play(&Step::Run(span), true)
    }

    fn print(&mut self, line: String) {
        self.add_lines(vec![line], Format::Plain);
    }

    fn note(&mut self, note: Message) {
        // A loop would repeat it for each round.
        let note = Printout::Note(note);
        if !self.output.contains(&note) {
            self.output.push(note);
        }
    }
}

impl Guide {
    /// Plays the rows of a lesson's [`Line::Shell`], and returns the steps and the output.
    pub(crate) fn play_rows(
        &mut self,
        rows: &str,
        session: &mut Session,
    ) -> (Vec<Played>, Vec<String>) {
        let mut recorder = Recorder::new(session);
        let result = match &statements(&format!("$ {rows}"))[..] {
            [statement] => self.follow_any(statement, &mut recorder),
            _ => Err(refusal!("begin each statement with a prompt of its own")),
        };
        let mut lines = Printout::lines_in(&recorder.output);
        lines.extend(result.err().map(refusal_line));
        (recorder.steps, lines)
    }
}
