//! One redis-cli as a child process.
//!
//! It writes to a pseudo-terminal, where its output and its errors keep their order; in a pipe, the
//! output would be buffered. It takes an answer with a single `read`, so piped input is passed in
//! one line for each question.

use std::collections::VecDeque;
use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::unix::ffi::OsStrExt;
use std::process::{self, ChildStdin, Command, Stdio};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;
use std::time::Duration;

use bytes::Bytes;
use rustix::fs::{Mode, OFlags};
use rustix::io::{FdFlags, fcntl_setfd};
use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};

use crate::real::LiveError;

/// The environment variables that change what redis-cli does or prints.
const VARIABLES: [&str; 3] = ["REDISCLI_AUTH", "REDISCLI_CLUSTER_YES", "TERM"];
/// The ends of the questions that take yes or no.
const CONFIRMATIONS: [&str; 2] = ["(type 'yes' to accept): ", "reshard plan (yes/no)? "];
/// The ends of the other questions, without their digits.
const QUESTIONS: [&str; 3] = ["(from  to )? ", "receiving node ID? ", "Source node #: "];
/// The most that redis-cli reads for one answer, without the line end.
const ANSWER_BYTES_MAX: usize = 254;

/// What a child has done.
pub enum Event {
    Printed(Vec<u8>),
    /// It waits for the user's answer.
    Asked,
    /// It waits for an answer after the end of the piped input, where it would ask forever.
    InputEnded,
    /// It has exited.
    Closed,
}

/// The source of the answers to a child's questions.
pub enum Answers {
    /// It asks none, whatever its output looks like.
    NotNeeded,
    Typed,
    Piped(VecDeque<String>),
}

/// A running redis-cli, killed on drop.
pub struct Child {
    process: process::Child,
    stdin: Arc<ChildStdin>,
    events: Receiver<Event>,
}

impl Child {
    pub fn spawn(args: &[Bytes], answers: Answers) -> Result<Child, LiveError> {
        let (master, slave, errors) = open_terminal()
            .map_err(|error| LiveError::new(format!("redis-cli gets no terminal: {error}")))?;
        let mut command = Command::new("redis-cli");
        command.args(args.iter().map(|arg| OsStr::from_bytes(arg)));
        command.stdin(Stdio::piped()).stdout(slave).stderr(errors);
        for name in VARIABLES {
            command.env_remove(name);
        }
        let mut process = command.spawn().map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => LiveError::new(
                "redis-cli is not on the PATH: install it (on Debian: sudo apt-get install \
                 redis-tools)",
            ),
            _ => LiveError::new(format!("redis-cli cannot be started: {error}")),
        })?;
        let stdin = Arc::new(process.stdin.take().expect("its input is a pipe"));
        let (sender, events) = channel();
        let input = stdin.clone();
        thread::spawn(move || watch(master, &input, answers, &sender));
        Ok(Child { process, stdin, events })
    }

    pub fn pid(&self) -> u32 {
        self.process.id()
    }

    /// Returns the next event, or `None` if there is none within `timeout`.
    pub fn next_event(&self, timeout: Duration) -> Option<Event> {
        self.events.recv_timeout(timeout).ok()
    }

    pub fn answer(&self, line: &str) {
        write_line(&self.stdin, line);
    }

    /// Kills the process. [`Event::Closed`] follows the rest of its output.
    pub fn kill(&mut self) {
        // It may have exited already.
        let _ = self.process.kill();
    }

    /// Waits for the process to exit, and returns its exit code; 1 after a signal.
    pub fn exit_code(&mut self) -> u8 {
        self.process.wait().ok().and_then(|status| status.code()).map_or(1, |code| code as u8)
    }
}

impl Drop for Child {
    fn drop(&mut self) {
        self.kill();
        self.exit_code();
    }
}

/// Returns the master of a new pseudo-terminal, and two handles of its slave.
fn open_terminal() -> io::Result<(File, File, File)> {
    let master = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY)?;
    fcntl_setfd(&master, FdFlags::CLOEXEC)?;
    grantpt(&master)?;
    unlockpt(&master)?;
    let flags = OFlags::WRONLY | OFlags::NOCTTY | OFlags::CLOEXEC;
    let slave = File::from(rustix::fs::open(ptsname(&master, Vec::new())?, flags, Mode::empty())?);
    Ok((master.into(), slave.try_clone()?, slave))
}

/// The body of a child's thread: forwards its output, and answers from the piped input.
fn watch(mut terminal: File, stdin: &ChildStdin, mut answers: Answers, events: &Sender<Event>) {
    // Nobody listens after the child has been dropped.
    let tell = |event| drop(events.send(event));
    let (mut chunk, mut line) = ([0; 16 * 1024], String::new());
    loop {
        let bytes = match terminal.read(&mut chunk) {
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Ok(0) | Err(_) => return tell(Event::Closed),
            Ok(read) => &chunk[..read],
        };
        tell(Event::Printed(bytes.to_vec()));
        line.extend(bytes.iter().filter(|byte| !byte.is_ascii_digit()).map(|&it| char::from(it)));
        line.drain(..line.rfind('\n').unwrap_or(0));
        let is_confirmation = CONFIRMATIONS.iter().any(|end| line.ends_with(end));
        if !is_confirmation && !QUESTIONS.iter().any(|end| line.ends_with(end)) {
            continue;
        }
        line.clear();
        match &mut answers {
            Answers::NotNeeded => {}
            Answers::Typed => tell(Event::Asked),
            Answers::Piped(lines) => match lines.pop_front() {
                Some(answer) => write_line(stdin, &answer),
                None if is_confirmation => write_line(stdin, "no"),
                None => tell(Event::InputEnded),
            },
        }
    }
}

fn write_line(mut stdin: &ChildStdin, line: &str) {
    let line = &line.as_bytes()[..line.len().min(ANSWER_BYTES_MAX)];
    // If the process has exited, its thread reports that.
    let _ = stdin.write_all(&[line, b"\n"].concat());
}
