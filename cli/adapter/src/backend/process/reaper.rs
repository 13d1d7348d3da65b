//! A watchdog shell that cleans up if hashslot is killed.
//!
//! Child processes, the run directory and firewall rules must not survive hashslot, even if it is
//! killed before any destructor runs. A small shell reads the list of processes from a pipe, which
//! stays open while hashslot lives. If the pipe closes without the word `done`, the shell kills
//! those processes and removes the rest. It ignores the terminal's interrupt signals.

use std::io::{self, Write};
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};

const SCRIPT: &str = r#"
trap '' INT TERM HUP QUIT
pids=' '
table=
while read -r word what; do
    case "$word" in
    begun) pids="$pids$what " ;;
    ended)
        case "$pids" in
        *" $what "*) pids="${pids%% $what *} ${pids#* $what }" ;;
        esac
        ;;
    table) table="$what" ;;
    done) exit 0 ;;
    esac
done
for pid in $pids; do kill -9 "$pid" 2>/dev/null; done
[ -z "$table" ] || PATH="$PATH:/usr/sbin:/sbin" nft delete table ip "$table" 2>/dev/null
while [ -e "$1" ] && ! rm -rf "$1" 2>/dev/null; do sleep 0.1; done
"#;

/// A handle to the watchdog shell and its input pipe.
pub struct Reaper {
    shell: Child,
    pipe: Option<ChildStdin>,
}

impl Reaper {
    /// Starts the watchdog for a run directory.
    pub fn start(folder: &Path) -> io::Result<Reaper> {
        let mut shell = Command::new("sh")
            .args(["-c", SCRIPT, "hashslot-reaper"])
            .arg(folder)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()?;
        let pipe = shell.stdin.take();
        Ok(Reaper { shell, pipe })
    }

    /// Registers a process to kill if hashslot dies.
    pub fn track(&mut self, pid: u32) {
        self.send(&format!("begun {pid}"));
    }

    /// Unregisters a process that has exited, since its PID may be reused.
    pub fn untrack(&mut self, pid: u32) {
        self.send(&format!("ended {pid}"));
    }

    /// Registers a firewall table to delete if hashslot dies.
    pub fn table(&mut self, name: &str) {
        self.send(&format!("table {name}"));
    }

    fn send(&mut self, line: &str) {
        if let Some(pipe) = &mut self.pipe {
            // If the shell is gone, there is no fallback.
            let _ = writeln!(pipe, "{line}");
        }
    }
}

impl Drop for Reaper {
    fn drop(&mut self) {
        self.send("done");
        self.pipe = None;
        let _ = self.shell.wait();
    }
}
