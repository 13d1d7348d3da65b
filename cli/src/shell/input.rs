//! Where the shell's lines come from: a person at a terminal, or a file or pipe.
//!
//! Lines from a pipe are printed behind their prompts, so that the output reads as a transcript.

use std::collections::VecDeque;
use std::io::{self, BufRead, Read as _, Write};

use hashslot_core::words::Document;
use rustyline::error::ReadlineError;
use rustyline::history::MemHistory;
use rustyline::{CompletionType, Config, Editor};

use super::complete::Assistant;
use super::sitting::{Reply, Sitting, Then};
use crate::failure::Failure;
use crate::output;
use crate::terminal::{Terminal, harmless};

type LineEditor = Editor<Assistant, MemHistory>;

pub enum Input {
    Terminal(Box<LineEditor>),
    Pipe(Pipe),
}

/// A file or another program at standard input.
#[derive(Default)]
pub struct Pipe {
    /// Lines that were read, but not given out.
    ready: VecDeque<String>,
    /// How many lines were read.
    read: usize,
    /// How many lines were wrong.
    wrong: usize,
}

pub enum Read {
    Line(String),
    /// The person took their line back.
    Nothing,
    End,
}

impl Input {
    pub fn terminal() -> Result<Input, Failure> {
        let config = Config::builder().completion_type(CompletionType::List).build();
        let mut editor = Editor::with_history(config, MemHistory::new()).map_err(unreadable)?;
        editor.set_helper(Some(Assistant::new(Terminal::stdout().colour)));
        Ok(Input::Terminal(Box::new(editor)))
    }

    pub fn pipe() -> Input {
        Input::Pipe(Pipe::default())
    }

    pub fn is_terminal(&self) -> bool {
        matches!(self, Input::Terminal(_))
    }

    pub fn read(&mut self, sitting: &Sitting) -> Result<Read, Failure> {
        match self {
            Input::Terminal(editor) => read_terminal(editor, sitting),
            Input::Pipe(pipe) => pipe.read(&sitting.prompt()),
        }
    }

    /// Takes note of what a line gave.
    pub fn note(&mut self, reply: &Reply) {
        match self {
            Input::Pipe(pipe) if reply.then == Then::Mend => pipe.wrong += 1,
            Input::Pipe(_) | Input::Terminal(_) => {}
        }
    }

    /// After the last line.
    pub fn end(self) -> Result<(), Failure> {
        match self {
            Input::Pipe(Pipe { wrong, .. }) if wrong > 0 => {
                let lines = if wrong == 1 { "line was" } else { "lines were" };
                Err(Failure::new(format!("{wrong} {lines} wrong; see `error:` in the output")))
            }
            Input::Pipe(_) | Input::Terminal(_) => Ok(()),
        }
    }
}

fn read_terminal(editor: &mut LineEditor, sitting: &Sitting) -> Result<Read, Failure> {
    if let Some(assistant) = editor.helper_mut() {
        assistant.learn(sitting.ports(), sitting.clients());
    }
    match editor.readline(&sitting.prompt()) {
        Ok(line) => {
            // A history that is full, or the same line again, is nobody's concern.
            let _ = editor.add_history_entry(line.as_str());
            Ok(Read::Line(line))
        }
        Err(ReadlineError::Interrupted) => Ok(Read::Nothing),
        Err(ReadlineError::Eof) => Ok(Read::End),
        Err(error) => Err(unreadable(error)),
    }
}

fn unreadable(error: ReadlineError) -> Failure {
    Failure::new(format!("the terminal could not be read: {error}; try a pipe instead"))
}

impl Pipe {
    fn read(&mut self, prompt: &str) -> Result<Read, Failure> {
        if self.ready.is_empty() {
            self.fill()?;
        }
        let Some(line) = self.ready.pop_front() else { return Ok(Read::End) };
        let line = line.trim();
        writeln!(output::stdout(), "{}", format!("{prompt}{}", harmless(line)).trim_end())?;
        Ok(Read::Line(line.to_owned()))
    }

    /// Reads a line, so that a program may wait for its answer; several if they do not end with
    /// `\n`, and all of a text in UTF-16, whose lines cannot be told apart before it is read.
    fn fill(&mut self) -> Result<(), Failure> {
        let unreadable = |why: String| Failure::new(format!("the input cannot be read: {why}"));
        let mut bytes = Vec::new();
        let mut input = io::stdin().lock();
        input.read_until(b'\n', &mut bytes).map_err(|error| unreadable(error.to_string()))?;
        if let [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [0, _, ..] | [_, 0, ..] = *bytes {
            input.read_to_end(&mut bytes).map_err(|error| unreadable(error.to_string()))?;
        }
        let document = Document::read(&bytes).map_err(|mut why| {
            why.line += self.read;
            unreadable(why.to_string())
        })?;
        self.ready.extend(document.text.lines().map(str::to_owned));
        self.read += self.ready.len();
        Ok(())
    }
}
