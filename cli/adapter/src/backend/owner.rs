//! Ownership marks: labels on Docker resources, and a file in each run directory.
//!
//! Each resource carries its run's name and its owner: host name, PID and process start time, since
//! PIDs are reused. A laptop's host name can change with its network, so the owner also has an ID
//! of the machine. A resource whose owner is dead may be removed; an unmarked one is never touched.

use std::collections::HashMap;
use std::fs;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::SystemTime;

use hashslot_core::base::Digest;
use rustix::process::{Pid, test_kill_process};

/// The label that holds the run's name.
pub const RUN: &str = "hashslot.run";
pub const OWNER: &str = "hashslot.owner";

/// Generates a unique run name.
pub fn new_run() -> String {
    static COUNT: AtomicU32 = AtomicU32::new(0);
    let count = COUNT.fetch_add(1, Ordering::Relaxed);
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    format!("{:x}-{:x}-{count:x}", std::process::id(), since.as_millis() & 0xff_ffff)
}

/// Returns the labels for a resource that this process creates for `run`.
pub fn labels(run: &str) -> HashMap<String, String> {
    [(RUN, run.to_owned()), (OWNER, own_label())]
        .map(|(name, value)| (name.to_owned(), value))
        .into()
}

/// The state of the process that owns a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Owner {
    Alive,
    Gone,
    /// The owner is on another machine, so its state is unknown.
    Elsewhere,
}

impl Owner {
    /// Parses a label written by [`own_label`] and checks whether that process is still alive.
    pub fn read(label: &str) -> Owner {
        let mut parts = label.trim().split('/');
        let (machine, pid, began) = (parts.next(), parts.next(), parts.next());
        let Some(pid) = pid.and_then(|pid| pid.parse::<i32>().ok()).and_then(Pid::from_raw) else {
            return Owner::Gone;
        };
        // The marks of earlier releases have no ID.
        let has_our_id = parts.next().is_some_and(|id| Some(id) == MACHINE_ID.as_deref());
        if !has_our_id && machine != Some(&machine_name()) {
            return Owner::Elsewhere;
        }
        let is_there = test_kill_process(pid) != Err(rustix::io::Errno::SRCH);
        // `/proc` can hide the processes of other users.
        let started = start_time(pid.as_raw_nonzero().get().unsigned_abs());
        match is_there && (started.is_empty() || began == Some(&started)) {
            true => Owner::Alive,
            false => Owner::Gone,
        }
    }
}

/// Returns the owner label of this process: `host/pid/start-time/machine-id`.
pub fn own_label() -> String {
    let pid = std::process::id();
    let id = MACHINE_ID.as_deref().unwrap_or_default();
    format!("{}/{pid}/{}/{id}", machine_name(), start_time(pid))
}

/// Identifies the scope in which a PID is valid. It is a hash, since others can read the labels.
static MACHINE_ID: LazyLock<Option<String>> = LazyLock::new(|| {
    let mut digest = Digest::new();
    digest.bytes(machine_identity()?.as_bytes());
    Some(format!("{:x}", digest.value()))
});

/// The boot and the PID namespace. /etc/machine-id would not do: clones of an image share it.
#[cfg(not(target_os = "macos"))]
fn machine_identity() -> Option<String> {
    let boot = fs::read_to_string("/proc/sys/kernel/random/boot_id").ok()?;
    let namespace = fs::read_link("/proc/self/ns/pid").ok()?;
    Some(format!("{boot}{}", namespace.display()))
}

/// The UUID of the hardware.
#[cfg(target_os = "macos")]
fn machine_identity() -> Option<String> {
    let mut ioreg = std::process::Command::new("/usr/sbin/ioreg");
    let output = ioreg.args(["-rd1", "-c", "IOPlatformExpertDevice"]).output().ok()?;
    let text = String::from_utf8_lossy(&output.stdout);
    text.lines().find(|line| line.contains("IOPlatformUUID")).map(str::to_owned)
}

fn machine_name() -> String {
    rustix::system::uname().nodename().to_string_lossy().replace('/', "-")
}

/// Returns a process's start time in clock ticks since boot; empty if `/proc` does not have it.
fn start_time(pid: u32) -> String {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
    // Field 2 is the program name in parentheses and may contain spaces; the start time is
    // field 22.
    let rest = stat.rsplit(')').next().unwrap_or_default();
    rest.split_whitespace().nth(19).unwrap_or_default().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_owner_is_alive_gone_or_elsewhere() {
        let labels = labels("a");
        assert_eq!(Owner::read(&labels[OWNER]), Owner::Alive);
        let later = format!("{}/{}/never", machine_name(), std::process::id());
        assert_eq!(Owner::read(&later), Owner::Gone);
        let ended = format!("{}/{}/1", machine_name(), i32::MAX);
        assert_eq!(Owner::read(&ended), Owner::Gone);
        assert_eq!(Owner::read("another machine/1/1"), Owner::Elsewhere);
        assert_eq!(Owner::read(""), Owner::Gone);
    }

    #[test]
    fn a_machine_recognises_its_marks_under_another_host_name() {
        let label = own_label();
        let (_, rest) = label.split_once('/').unwrap();
        assert_eq!(Owner::read(&format!("old-name/{rest}")), Owner::Alive);

        let (_, id) = label.rsplit_once('/').unwrap();
        assert_eq!(Owner::read(&format!("old-name/{}/1/{id}", i32::MAX)), Owner::Gone);
        assert_eq!(Owner::read(&format!("other/{}/1/0", i32::MAX)), Owner::Elsewhere);
    }

    #[test]
    fn no_two_runs_have_one_name() {
        assert_ne!(new_run(), new_run());
    }
}
