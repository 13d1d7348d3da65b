//! A command whose words are expanded.

use crate::{Files, Owner, Problem, path};

/// The start of `<ip:NAME>`. The container may not exist yet when its statement is expanded.
pub(crate) const ADDRESS_LEAD: &str = "<ip:";

/// A command that the reader leaves to its caller.
///
/// A call without words stands for what a built-in command has to say: its output in `input`, an
/// `error`, a `notice` or a `problem`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Call {
    /// The program and its arguments, without `sudo`.
    pub words: Vec<String>,
    /// The standard input, if a pipe or a here-document gives it.
    pub input: Option<String>,
    /// The commands that its output is piped through.
    pub filters: Vec<Vec<String>>,
    /// The files and the working directory at the time of the call.
    pub files: Files,
    /// The reason why a part of the words is missing.
    pub problem: Option<Problem>,
    /// The number of its line.
    pub line: usize,
    /// Whether the standard output goes to `/dev/null`.
    pub is_quiet: bool,
    /// The message of a built-in command that has failed, as bash prints it.
    pub error: Option<String>,
    /// The convenience that the lenient mode has granted.
    pub notice: Option<Notice>,
}

/// A place where bash would have failed, and the lenient mode goes on. Each has the path as typed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Notice {
    /// A directory that no line had made is taken to exist.
    MadeDirectory(String),
    /// `cd` went to the directory of this name beside the working directory.
    Sibling(String),
    /// `cp`, `mv`, `rm` or `rmdir` skipped a path that no line had written.
    MissingFile(String),
}

/// What the caller knows about the programs and the servers.
pub trait Host {
    /// The raw standard output of a program inside `$(...)`; `None` if it is not known.
    ///
    /// The call has no filters, because the shell applies them. `earlier` are the calls of this
    /// statement, which have not run yet.
    fn output(&mut self, call: &Call, earlier: &[Call]) -> Option<String>;

    /// The text of a file that a server has written; `None` if it is not known.
    fn content(&mut self, owner: Owner) -> Option<String>;
}

/// A host that knows nothing.
pub(crate) struct NoHost;

impl Host for NoHost {
    fn output(&mut self, _: &Call, _: &[Call]) -> Option<String> {
        None
    }

    fn content(&mut self, _: Owner) -> Option<String> {
        None
    }
}

/// The kinds of programs that the callers tell apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Program<'a> {
    /// Docker or Podman, or their Compose.
    Docker,
    /// redis-server or valkey-server.
    Server,
    /// redis-sentinel or valkey-sentinel.
    Sentinel,
    /// redis-cli or valkey-cli.
    Client,
    /// sh or one of its relatives.
    Shell,
    /// Any other program, by its name.
    Other(&'a str),
}

impl<'a> Program<'a> {
    /// The program at a path.
    pub fn at(path: &'a str) -> Program<'a> {
        match path::name(path).trim_end_matches(".exe") {
            "docker" | "podman" | "docker-compose" | "podman-compose" => Program::Docker,
            "redis-server" | "valkey-server" => Program::Server,
            "redis-sentinel" | "valkey-sentinel" => Program::Sentinel,
            "redis-cli" | "valkey-cli" => Program::Client,
            "sh" | "bash" | "ash" | "dash" => Program::Shell,
            name => Program::Other(name),
        }
    }

    /// The program of a command line.
    pub fn of(words: &'a [String]) -> Program<'a> {
        Program::at(words.first().map_or("", String::as_str))
    }
}

/// Fills in each result of `docker inspect`. `address_of` gets the name of the container.
pub fn with_addresses<E>(
    mut text: &str,
    mut address_of: impl FnMut(&str) -> Result<String, E>,
) -> Result<String, E> {
    let mut filled = String::new();
    while let Some((before, rest)) = text.split_once(ADDRESS_LEAD)
        && let Some((name, after)) = rest.split_once('>')
    {
        filled.extend([before, &address_of(name)?]);
        text = after;
    }
    Ok(filled + text)
}
