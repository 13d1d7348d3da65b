//! Follows the lists, loops and subshells of one statement, within the limits.

use std::sync::Arc;

use crate::parser::{Body, Chain, Link, parse};
use crate::shell::DEPTH_MAX;
use crate::{COMMANDS_MAX, Call, Host, Notice, Problem, Shell};

/// The most bytes that one statement reads and produces.
const WORK_BYTES_MAX: usize = 8 << 20;
/// The limits on an unknown machine, of which the caller reads many statements at once.
const FOREIGN_WORK_BYTES_MAX: usize = 2 << 20;
const FOREIGN_COMMANDS_MAX: usize = 1_000;
/// The cost of one value beyond its text.
const VALUE_BYTES: usize = 32;

/// Where a stream goes.
#[derive(Clone, Copy, Default, PartialEq)]
pub(crate) enum Sink {
    #[default]
    Terminal,
    Null,
    /// Into [`Reader::captured`], for a pipe, a file or a substitution.
    Text,
}

/// The state that a subshell does not hand back, beside that of the [`Shell`].
#[derive(Clone, Default)]
pub(crate) struct Frame {
    /// The name and the arguments of the current script: `$0`, `$1` and so on.
    pub arguments: Vec<Arc<str>>,
    /// Whether this is a subshell or a script, which `exit` can end.
    pub is_nested: bool,
    /// Whether this is inside `$(...)`, where the host gives the output of programs.
    pub is_substituting: bool,
    /// `set -e`
    pub exits_on_error: bool,
    /// Whether an `&&` or `||` follows, which suspends `set -e`.
    pub is_tested: bool,
    pub is_exiting: bool,
}

/// The state while one statement is read.
pub(crate) struct Reader<'a> {
    pub shell: Shell,
    pub host: &'a mut dyn Host,
    pub calls: Vec<Call>,
    /// The first value that the current command lacks.
    pub problem: Option<Problem>,
    /// The number of all such values so far.
    pub problem_count: usize,
    pub frame: Frame,
    pub output: Sink,
    pub errors: Sink,
    pub captured: String,
    /// Whether the last command has failed. A program is taken to succeed.
    pub has_failed: bool,
    /// The same for the command before, whose status a bare `exit` hands on.
    pub had_failed: bool,
    /// The line of the current command.
    pub line: usize,
    pub spent_bytes: usize,
    commands: usize,
    depth: usize,
}

impl<'a> Reader<'a> {
    pub fn new(shell: Shell, host: &'a mut dyn Host) -> Reader<'a> {
        Reader {
            shell,
            host,
            calls: Vec::new(),
            problem: None,
            problem_count: 0,
            frame: Frame::default(),
            output: Sink::Terminal,
            errors: Sink::Terminal,
            captured: String::new(),
            has_failed: false,
            had_failed: false,
            line: 0,
            spent_bytes: 0,
            commands: 0,
            depth: 0,
        }
    }

    pub fn is_foreign(&self) -> bool {
        self.shell.files.is_foreign
    }

    pub fn spend(&mut self, bytes: usize) -> Result<(), Problem> {
        let most = if self.is_foreign() { FOREIGN_WORK_BYTES_MAX } else { WORK_BYTES_MAX };
        self.spent_bytes = self.spent_bytes.saturating_add(bytes).saturating_add(VALUE_BYTES);
        if self.spent_bytes > most { Err(Problem::TooLarge) } else { Ok(()) }
    }

    /// Pays for one pass over all files.
    pub fn spend_scan(&mut self) -> Result<(), Problem> {
        self.spend(self.shell.files.entries.len() * 2)
    }

    /// Notes what the current command lacks. Only a lenient shell goes on without it.
    pub fn note(&mut self, problem: Problem) -> Result<(), Problem> {
        if self.shell.is_strict || self.frame.is_substituting || problem == Problem::TooLarge {
            return Err(problem);
        }
        self.problem.get_or_insert(problem);
        self.problem_count += 1;
        Ok(())
    }

    pub fn push(&mut self, call: Call) -> Result<(), Problem> {
        // Each call keeps its snapshot of the files alive.
        let files = self.shell.files.clone();
        let last = self.calls.last();
        if !last.is_some_and(|last| Arc::ptr_eq(&last.files.entries, &files.entries)) {
            self.spend(files.entries.len() * VALUE_BYTES)?;
        }
        if self.calls.len() >= COMMANDS_MAX {
            return Err(Problem::TooLarge);
        }
        self.calls.push(Call { files, line: self.line, ..call });
        Ok(())
    }

    pub fn print(&mut self, text: &str) -> Result<(), Problem> {
        self.spend(text.len())?;
        match self.output {
            Sink::Text => self.captured += text,
            Sink::Terminal if !text.is_empty() && self.problem.is_none() => {
                self.push(Call { input: Some(text.to_owned()), ..Call::default() })?;
            }
            Sink::Terminal | Sink::Null => {}
        }
        Ok(())
    }

    /// Lets the current command fail with a message.
    pub fn fail(&mut self, message: String) -> Result<(), Problem> {
        // An unknown value has been taken as empty, so the failure may not be real.
        if self.problem.is_some() {
            return Ok(());
        }
        self.has_failed = true;
        self.spend(message.len())?;
        match self.errors {
            Sink::Terminal => self.push(Call { error: Some(message), ..Call::default() }),
            Sink::Null => Ok(()),
            Sink::Text => self.note(Problem::unsupported("an error message into a file or pipe")),
        }
    }

    pub fn notify(&mut self, notice: Notice) -> Result<(), Problem> {
        self.push(Call { notice: Some(notice), ..Call::default() })
    }

    /// Sets a variable. If a part of the value is unknown, so is the variable.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), Problem> {
        self.spend(name.len() + value.len())?;
        if name == "IFS" || name == "CDPATH" {
            self.note(Problem::unsupported(name))?;
        }
        if self.problem.is_some() {
            self.shell.variables.remove(name);
            return Ok(());
        }
        self.shell.set(name, value)
    }

    /// Does `work` in a subshell: only its changes to files last.
    pub fn in_subshell<T>(
        &mut self,
        work: impl FnOnce(&mut Self) -> Result<T, Problem>,
    ) -> Result<T, Problem> {
        let values = self.shell.variables.len() + self.shell.exported.len();
        self.spend((values + self.frame.arguments.len()) * VALUE_BYTES)?;
        let (mut outer, frame) = (self.shell.clone(), self.frame.clone());
        let depth = self.depth;

        self.frame.is_nested = true;
        let result = work(self);

        outer.files.entries = self.shell.files.entries.clone();
        (self.shell, self.frame, self.depth) = (outer, frame, depth);
        result
    }

    pub fn script(&mut self, text: &str, line: usize) -> Result<(), Problem> {
        self.spend(text.len())?;
        self.list(&parse(text, line)?)
    }

    fn list(&mut self, chains: &[Chain]) -> Result<(), Problem> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(Problem::TooLarge);
        }
        for chain in chains {
            if self.frame.is_exiting {
                break;
            } else if chain.is_background {
                self.in_subshell(|reader| reader.chain(&chain.links))?;
                self.has_failed = false;
            } else {
                self.chain(&chain.links)?;
            }
        }
        self.depth -= 1;
        Ok(())
    }

    fn chain(&mut self, links: &[Link]) -> Result<(), Problem> {
        let most = if self.is_foreign() { FOREIGN_COMMANDS_MAX } else { COMMANDS_MAX };
        let was_tested = self.frame.is_tested;
        for (index, link) in links.iter().enumerate() {
            self.commands += 1;
            if self.commands > most {
                return Err(Problem::TooLarge);
            }
            if self.frame.is_exiting || index > 0 && self.has_failed != link.is_fallback {
                continue;
            }

            self.frame.is_tested = was_tested || index + 1 < links.len();
            self.had_failed = self.has_failed;
            self.pipeline(&link.stages)?;
            self.has_failed &= !self.is_foreign();

            // A command that fails inside a loop has already had its turn to end the script.
            let is_loop = matches!(&link.stages[..],
                [only] if matches!(only.body, Body::Each { .. } | Body::Count { .. }));
            let is_fatal = self.frame.exits_on_error && !self.frame.is_tested && !is_loop;
            self.frame.is_exiting |= self.has_failed && is_fatal;
        }
        self.frame.is_tested = was_tested;
        Ok(())
    }

    /// Unrolls a loop, or runs a subshell.
    pub fn compound(&mut self, body: &Body) -> Result<(), Problem> {
        match body {
            Body::Simple(_) => {}
            Body::Subshell(chains) => self.in_subshell(|reader| reader.list(chains))?,
            Body::Each { name, words, chains } => {
                let values = self.fields(words)?;
                self.problem.take().map_or(Ok(()), Err)?;
                self.has_failed = false;
                for value in values {
                    if self.frame.is_exiting {
                        break;
                    }
                    self.set(name, &value)?;
                    self.list(chains)?;
                }
            }
            Body::Count { start, test, step, chains } => {
                self.arithmetic(start)?;
                while !self.frame.is_exiting
                    && (test.trim().is_empty() || self.arithmetic(test)? != 0)
                {
                    self.problem.take().map_or(Ok(()), Err)?;
                    self.list(chains)?;
                    self.arithmetic(step)?;
                }
                self.problem.take().map_or(Ok(()), Err)?;
            }
        }
        Ok(())
    }
}
