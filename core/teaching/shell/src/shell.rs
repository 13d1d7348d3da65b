//! The state between statements. A statement is expanded whole before its first call is made, so
//! one that is refused has no effect.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::call::NoHost;
use crate::reader::Reader;
use crate::{Call, Files, Host, path};

/// The most commands that one statement expands to.
pub const COMMANDS_MAX: usize = 5_000;
const VALUE_BYTES_MAX: usize = 64 << 10;
const NAME_BYTES_MAX: usize = 200;
const VARIABLES_MAX: usize = 200;
/// The deepest nesting of loops, substitutions and scripts.
pub(crate) const DEPTH_MAX: usize = 8;

/// The reason why a statement, or a word of it, was not read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Problem {
    /// A quote, loop or here-document that is still open.
    Unfinished,
    /// Text that bash rejects too.
    Syntax,
    /// A construct outside the subset, by its name or as it was typed: `function`, `sed -n`.
    Unsupported(String),
    /// A variable without a value.
    Variable(String),
    /// A command whose output is needed, but not known.
    Output(String),
    /// A file whose content is needed, but not known.
    File(String),
    /// A file that gets the output of a program, which is not known.
    Redirect(String),
    /// More commands, text or files than the limits allow.
    TooLarge,
}

impl Problem {
    pub(crate) fn unsupported(construct: &str) -> Problem {
        Problem::Unsupported(construct.to_owned())
    }
}

/// The state that lasts from one statement to the next.
#[derive(Clone, Debug, Default)]
pub struct Shell {
    pub(crate) variables: BTreeMap<String, Arc<str>>,
    /// The names that scripts and `envsubst` see.
    pub(crate) exported: BTreeSet<String>,
    /// The target of `cd -`.
    pub(crate) previous: Option<String>,
    /// The files, and the working directory.
    pub files: Files,
    /// The work of all statements so far, by which a caller can bound a long text.
    pub work_bytes: usize,
    /// Whether the shell knows every file and variable, so that a missing one is treated as in
    /// bash. A strict shell gives no [`Notice`](crate::Notice), and every problem is an `Err`.
    pub is_strict: bool,
}

impl Shell {
    /// A shell for excerpts of what has worked on somebody's machine.
    ///
    /// It starts in [`UNKNOWN_DIRECTORY`](crate::UNKNOWN_DIRECTORY), which is not the home. As the
    /// files are known only in part, it expands no wildcards and takes each command to succeed.
    pub fn of_unknown_machine() -> Shell {
        Shell { files: Files::new(true), ..Shell::default() }
    }

    /// Reads a statement that begins in the line with this number.
    pub fn read(&mut self, statement: &str, line: usize) -> Result<Vec<Call>, Problem> {
        self.read_with(statement, line, &mut NoHost)
    }

    /// Like [`Shell::read`], but asks `host` for the output of programs and the files of servers.
    pub fn read_with(
        &mut self,
        statement: &str,
        line: usize,
        host: &mut dyn Host,
    ) -> Result<Vec<Call>, Problem> {
        let mut reader = Reader::new(self.clone(), host);
        let result = reader.script(statement, line);
        let work_bytes = self.work_bytes.saturating_add(reader.spent_bytes);
        if result.is_ok() {
            *self = reader.shell;
        }
        self.work_bytes = work_bytes;
        result.map(|()| reader.calls)
    }

    /// Drops the variables and files, after lines whose effect on them is unknown.
    pub fn forget(&mut self) {
        self.variables.clear();
        self.exported.clear();
        self.previous = None;
        self.files = Files::new(self.files.is_foreign);
    }

    /// Whether a variable has a value.
    pub fn has_variable(&self, name: &str) -> bool {
        self.variables.contains_key(name)
    }

    /// The paths that begin with `prefix`, whole and in order. A directory ends with `/`.
    pub fn names_in(&self, prefix: &str) -> Vec<String> {
        let (directory, start) = (path::parent(prefix), path::name(prefix));
        let mut names = self.files.children(directory);
        names
            .retain(|name| name.starts_with(start) && !(start.is_empty() && name.starts_with('.')));

        let mut paths = Vec::new();
        for name in names {
            let path = format!("{directory}{name}");
            paths.push(if self.files.is_directory(&path) { path + "/" } else { path });
        }
        paths
    }

    pub(crate) fn set(&mut self, name: &str, value: &str) -> Result<(), Problem> {
        let is_full = self.variables.len() >= VARIABLES_MAX && !self.has_variable(name);
        if is_full || name.len() > NAME_BYTES_MAX || value.len() > VALUE_BYTES_MAX {
            return Err(Problem::TooLarge);
        }
        self.variables.insert(name.to_owned(), value.into());
        Ok(())
    }

    pub(crate) fn export(&mut self, name: &str) -> Result<(), Problem> {
        let is_full = self.exported.len() >= VARIABLES_MAX && !self.exported.contains(name);
        if is_full || name.len() > NAME_BYTES_MAX {
            return Err(Problem::TooLarge);
        }
        self.exported.insert(name.to_owned());
        Ok(())
    }

    pub(crate) fn unset(&mut self, name: &str) {
        self.variables.remove(name);
        self.exported.remove(name);
    }
}
