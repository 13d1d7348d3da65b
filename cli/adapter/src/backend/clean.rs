//! Removes the leftovers of earlier runs.
//!
//! A run cleans up after itself, even when interrupted. It leaves resources behind only if it was
//! killed or asked to keep its nodes. These are found by their owner mark. Resources of an active
//! run, and unmarked ones, are not touched.

use std::fs;
use std::path::{Path, PathBuf};

use rustix::process::{Pid, Signal, kill_process};

use super::docker::{self, Docker};
use super::faults::firewall;
use super::owner::Owner;
use super::process::loopback;
use super::process::run_dir::RunDir;
use crate::error::LiveError;

/// Removes what runs on nodes of our own have left.
pub fn remove_leftovers() -> Vec<String> {
    let mut messages = Vec::new();
    for (folder, owner) in RunDir::all() {
        match owner {
            Owner::Gone => remove_folder(&folder, &mut messages),
            Owner::Alive => {
                messages.push(format!("left {}: its run is still active", folder.display()));
            }
            Owner::Elsewhere => messages.push(format!(
                "left {}: it was made on another machine; clean up there, or remove it by hand",
                folder.display()
            )),
        }
    }
    for (table, network) in firewall::tables() {
        if !loopback::is_taken(network) {
            messages.push(match firewall::remove(&table) {
                Ok(()) => format!("removed firewall table {table}"),
                Err(err) => format!("left firewall table {table}: {err}"),
            });
        }
    }
    match remove_containers() {
        Ok(lines) => messages.extend(lines),
        Err(err) => messages.push(format!("did not check containers: {err}")),
    }
    messages
}

/// Removes the containers of dead runs. A machine without an engine has none.
fn remove_containers() -> Result<Vec<String>, LiveError> {
    match Docker::connect_if_present(docker::DEFAULT_IMAGE)? {
        Some(engine) => docker::sweep(&engine),
        None => Ok(Vec::new()),
    }
}

/// Kills the processes running in a directory, and removes it.
fn remove_folder(folder: &Path, messages: &mut Vec<String>) {
    for (pid, name) in processes_in(folder) {
        // The process may have exited in the meantime.
        let _ = kill_process(pid, Signal::KILL);
        messages.push(format!("ended {name}, process {}", pid.as_raw_nonzero()));
    }
    let shown = folder.display();
    messages.push(match fs::remove_dir_all(folder) {
        Ok(()) => format!("removed {shown}"),
        Err(error) => format!("left {shown}: {error}; remove it by hand"),
    });
}

/// Returns the PID and name of each process whose working directory is in or below `folder`. Empty
/// without `/proc`.
fn processes_in(folder: &Path) -> Vec<(Pid, String)> {
    let folder = fs::canonicalize(folder).unwrap_or_else(|_| folder.to_owned());
    let processes = fs::read_dir("/proc").into_iter().flatten().flatten();
    let worker = |path: PathBuf| {
        let pid = Pid::from_raw(path.file_name()?.to_str()?.parse().ok()?)?;
        let is_inside = fs::read_link(path.join("cwd")).ok()?.starts_with(&folder);
        let name = fs::read_to_string(path.join("comm")).unwrap_or_default();
        is_inside.then(|| (pid, name.trim().to_owned()))
    };
    processes.filter_map(|entry| worker(entry.path())).collect()
}
