//! The text format of a run, used for saving, sharing, recording and bug reports.
//!
//! ```text
//! hashslot session 1
//! cluster masters=3 replicas=1 port=7000 seed=7 latency=200us jitter=200us epoch=1767225600000ms
//! setting cluster-node-timeout 2000
//! until 5s
//! $ kill 7001
//! open 5.20025s 0 7000
//! send 5.2003s 0 "*1\r\n$4\r\nPING\r\n"
//! close 6s 0
//! $ run until 7004 is master
//! until 31.5s
//! end digest=0123456789abcdef
//! ```
//!
//! Steps use the common step grammar, and times count from cluster formation. `open`, `send` and
//! `close` are actions of external clients, each with its time and connection ID. An `open` ends
//! with the address by which the client reached the node, if that is not the nodes' own. `until`
//! advances time, and `break` interrupts the previous, still waiting step. Loading replays the run
//! and compares the digest, which detects a version that replays it differently.
//!
//! A run in progress is written incrementally by a [`RunRecorder`].

use std::fmt::Write;

use hashslot_base::{Time, escape_arg};

use super::script::Entry;
use super::{Branch, Session, header};
use crate::ExternalInput;

pub(super) const TITLE: &str = "hashslot session 1";

/// An error in the text of a saved run, with its position.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}, column {column}: {message}; {help}")]
pub struct LoadError {
    /// The line number, starting at 1.
    pub line: usize,
    /// The column in characters, starting at 1.
    pub column: usize,
    /// The description of the error.
    pub message: String,
    /// A hint on how to correct it.
    pub help: String,
}

pub(super) fn load_error(line: usize, column: usize, message: &str, help: String) -> LoadError {
    LoadError { line, column, message: message.to_owned(), help }
}

/// The error when a run cannot be saved because the start of its script was discarded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "this run is too long to be saved: its first {entries} entries were forgotten; \
     record it from its beginning, with --record FILE"
)]
pub struct ScriptTruncated {
    /// The number of discarded entries.
    pub entries: usize,
}

impl Session {
    /// Serialises the current branch as text for [`Session::load`]. Fails if the start of its
    /// script was discarded.
    pub fn save(&self) -> Result<String, ScriptTruncated> {
        let mut out = String::new();
        RunRecorder::for_branch(self, self.branch(), &mut out).end(self.branch(), &mut out)?;
        Ok(out)
    }
}

/// An incremental writer of a session's first branch, for recording a run in progress.
#[derive(Clone, Debug)]
pub struct RunRecorder {
    origin: Time,
    /// The index of the first entry not yet written.
    next: usize,
}

impl RunRecorder {
    /// Creates a writer and writes the header to `out`.
    pub fn new(session: &Session, out: &mut String) -> RunRecorder {
        RunRecorder::for_branch(session, &session.branches()[0], out)
    }

    fn for_branch(session: &Session, branch: &Branch, out: &mut String) -> RunRecorder {
        header::write(session.setup(), out);
        RunRecorder { origin: branch.end.world.origin(), next: 0 }
    }

    /// Writes the entries added since the last call. A trailing `until` is held back, since it may
    /// still be extended.
    pub fn catch_up(&mut self, session: &Session, out: &mut String) -> Result<(), ScriptTruncated> {
        self.write(&session.branches()[0], out)
    }

    /// Writes the remaining entries and the final digest line.
    pub fn finish(self, session: &Session, out: &mut String) -> Result<(), ScriptTruncated> {
        self.end(&session.branches()[0], out)
    }

    fn end(mut self, branch: &Branch, out: &mut String) -> Result<(), ScriptTruncated> {
        self.write(branch, out)?;
        if let Some(last) = branch.script.get(self.next) {
            write_entry(last, self.origin, out);
        }
        out.push_str(&format!("end digest={:016x}\n", branch.digest()));
        Ok(())
    }

    fn write(&mut self, branch: &Branch, out: &mut String) -> Result<(), ScriptTruncated> {
        let script = &branch.script;
        if script.start() > self.next {
            return Err(ScriptTruncated { entries: script.start() });
        }
        while let Some(entry) = script.get(self.next) {
            // The last entry may still be extended.
            if matches!(entry, Entry::Pass(_)) && self.next + 1 == script.len() {
                break;
            }
            write_entry(entry, self.origin, out);
            self.next += 1;
        }
        Ok(())
    }
}

fn write_entry(entry: &Entry, origin: Time, out: &mut String) {
    let written = match entry {
        Entry::Step(step) => writeln!(out, "{}", step.escaped()),
        Entry::Outside(at, what) => write_external(*at, what, origin, out),
        Entry::Pass(time) => writeln!(out, "until {}", time.since(origin)),
        Entry::Break(time) => writeln!(out, "break {}", time.since(origin)),
    };
    written.expect("a text takes everything in");
}

fn write_external(
    at: Time,
    what: &ExternalInput,
    origin: Time,
    out: &mut String,
) -> std::fmt::Result {
    let at = at.since(origin);
    match what {
        ExternalInput::Open { conn, to, host: None } => writeln!(out, "open {at} {} {to}", conn.0),
        ExternalInput::Open { conn, to, host: Some(host) } => {
            writeln!(out, "open {at} {} {to} {host}", conn.0)
        }
        ExternalInput::Send { conn, bytes } => {
            writeln!(out, "send {at} {} {}", conn.0, escape_arg(bytes))
        }
        ExternalInput::Close { conn } => writeln!(out, "close {at} {}", conn.0),
    }
}
