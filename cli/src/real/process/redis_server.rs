//! One redis-server as a child process.

use std::fs::{self, File};
use std::net::SocketAddrV4;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use std::{io, mem, thread};

use hashslot_core::store::Reply;
use rustix::process::{Pid, Signal, kill_process};

use crate::real::connection::Connection;
use crate::real::{Program, Trouble};

/// How long a server may take to start.
const PATIENCE: Duration = Duration::from_secs(20);
const POLL: Duration = Duration::from_millis(5);
/// How long a server may take to exit after it has closed its client connections.
const LAST_MOMENT: Duration = Duration::from_millis(100);
/// The name of the log file in a node's directory.
pub const LOG: &str = "redis.log";
const SETTINGS: &str = "redis.conf";

/// A running redis-server child process, killed on drop.
pub struct Process {
    child: Child,
}

impl Process {
    /// Spawns a server in `folder` without waiting for it to be ready. `settings` is written to
    /// redis.conf unless that exists.
    pub fn spawn(
        program: &Program,
        folder: &Path,
        settings: &str,
        flags: &[&str],
    ) -> Result<Process, Trouble> {
        let launch = || -> io::Result<Child> {
            fs::create_dir_all(folder)?;
            // Keep an existing file, so that changes from CONFIG REWRITE survive a restart.
            let file = folder.join(SETTINGS);
            if !file.exists() {
                fs::write(file, settings)?;
            }
            let mut log = File::options();
            let log = log.create(true).append(true).open(folder.join(LOG))?;
            Command::new(program.path())
                .arg(SETTINGS)
                .args(flags)
                .current_dir(folder)
                .stdin(Stdio::null())
                .stdout(log.try_clone()?)
                .stderr(log)
                .spawn()
        };
        let child = launch().map_err(|error| {
            let (path, shown) = (program.path().display(), folder.display());
            Trouble::new(format!("{path} cannot be started in {shown}: {error}"))
        })?;
        Ok(Process { child })
    }

    /// Waits until this process, and not another on the same port, replies at `place`. Fails if it
    /// exits or times out.
    pub fn wait_until_up(mut self, folder: &Path, place: SocketAddrV4) -> Result<Process, Trouble> {
        let begun = Instant::now();
        let ours = format!("process_id:{}\r", self.child.id());
        loop {
            if answers_with(place, &ours) {
                return Ok(self);
            }
            if self.has_ended() {
                return Err(Trouble::new(format!(
                    "the server at {place} ended at once; it said: {}",
                    last_line(&folder.join(LOG))
                )));
            }
            if begun.elapsed() > PATIENCE {
                return Err(Trouble::new(format!("the server at {place} does not answer")));
            }
            thread::sleep(POLL);
        }
    }

    /// Whether the process has exited.
    fn has_ended(&mut self) -> bool {
        self.child.try_wait().is_ok_and(|ended| ended.is_some())
    }

    /// Whether the process exits on its own within 100 ms, as after SHUTDOWN.
    pub fn is_ending(&mut self) -> bool {
        let begun = Instant::now();
        while !self.has_ended() {
            if begun.elapsed() > LAST_MOMENT {
                return false;
            }
            thread::sleep(POLL);
        }
        true
    }

    pub fn pid(&self) -> u32 {
        self.child.id()
    }

    /// Suspends the process with SIGSTOP.
    pub fn pause(&self) -> Result<(), Trouble> {
        self.signal(Signal::STOP)
    }

    /// Resumes the process with SIGCONT.
    pub fn resume(&self) -> Result<(), Trouble> {
        self.signal(Signal::CONT)
    }

    /// Detaches the process, so that it outlives this program.
    pub fn leave(self) {
        mem::forget(self);
    }

    fn signal(&self, signal: Signal) -> Result<(), Trouble> {
        let sent = kill_process(Pid::from_child(&self.child), signal);
        sent.map_err(|error| Trouble::new(format!("process {} is not there: {error}", self.pid())))
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Whether the server at `place` has the `process_id` line `ours` in its INFO, and has loaded its
/// data.
fn answers_with(place: SocketAddrV4, ours: &str) -> bool {
    let ask = || -> io::Result<(Reply, Reply)> {
        let mut connection = Connection::open(place, Duration::from_secs(1))?;
        Ok((connection.say(&["INFO", "server"])?, connection.say(&["PING"])?))
    };
    match ask() {
        Ok((Reply::Bulk(text), pong)) => {
            String::from_utf8_lossy(&text).contains(ours) && !pong.is_error()
        }
        Ok(_) | Err(_) => false,
    }
}

fn last_line(log: &Path) -> String {
    let text = fs::read_to_string(log).unwrap_or_default();
    text.lines().last().unwrap_or("nothing").to_owned()
}
