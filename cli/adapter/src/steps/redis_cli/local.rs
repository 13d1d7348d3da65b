//! The redis-cli on this machine's PATH, as a child process that writes to a pseudo-terminal.

use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::unix::ffi::OsStrExt;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use rustix::fs::{Mode, OFlags};
use rustix::io::{FdFlags, fcntl_setfd};
use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};

use super::child::Process;
use crate::backend::redis_cli::{PROGRAM, require_local_redis_cli};
use crate::error::LiveError;

/// The environment variables that change what redis-cli does or prints.
const VARIABLES: [&str; 3] = ["REDISCLI_AUTH", "REDISCLI_CLUSTER_YES", "TERM"];

pub struct LocalProcess {
    child: Mutex<Child>,
    stdin: ChildStdin,
    terminal: File,
}

impl LocalProcess {
    pub fn spawn(args: &[Bytes]) -> Result<LocalProcess, LiveError> {
        require_local_redis_cli()?;
        let (terminal, slave, errors) = open_terminal()
            .map_err(|error| LiveError::host(format!("redis-cli gets no terminal: {error}")))?;
        let mut command = Command::new(PROGRAM);
        command.args(args.iter().map(|arg| OsStr::from_bytes(arg)));
        command.stdin(Stdio::piped()).stdout(slave).stderr(errors);
        for name in VARIABLES {
            command.env_remove(name);
        }
        let mut child = command
            .spawn()
            .map_err(|error| LiveError::host(format!("redis-cli cannot be started: {error}")))?;
        let stdin = child.stdin.take().expect("its input is a pipe");
        Ok(LocalProcess { child: Mutex::new(child), stdin, terminal })
    }

    fn child(&self) -> MutexGuard<'_, Child> {
        self.child.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Process for LocalProcess {
    fn read(&self) -> Option<Vec<u8>> {
        let mut chunk = [0; 16 * 1024];
        loop {
            match (&self.terminal).read(&mut chunk) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Ok(0) | Err(_) => return None,
                Ok(read) => return Some(chunk[..read].to_vec()),
            }
        }
    }

    fn write_line(&self, line: &[u8]) {
        // If the process has exited, `read` reports that.
        let _ = (&self.stdin).write_all(&[line, b"\n"].concat());
    }

    fn kill(&self) {
        // It may have exited already.
        let _ = self.child().kill();
    }

    fn wait(&self) -> Option<u8> {
        self.child().wait().ok()?.code().map(|code| code as u8)
    }

    fn pid(&self) -> Option<u32> {
        Some(self.child().id())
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
