//! Gives a user without root a firewall: in new user and network namespaces, nftables works.
//!
//! A process with threads cannot enter a user namespace, so hashslot executes itself again through
//! `unshare`. It keeps its PID and its terminal, and then reaches only its own loopback network.

use std::env;
use std::fs;
use std::os::unix::fs::FileTypeExt;
use std::process::Command;

use crate::backend::faults::firewall;

/// Returns the command that starts this program again in a network of its own; `None` if that is
/// not needed for a firewall, or not possible.
pub fn restart_command() -> Option<Command> {
    // Inside, the user is root.
    let is_needed = !rustix::process::geteuid().is_root() && !firewall::is_usable();
    let works = || {
        let listed = unshare().args(["nft", "list", "tables"]).output();
        listed.is_ok_and(|output| output.status.success())
    };
    if !is_needed || reads_a_pipe() || !works() {
        return None;
    }
    let mut restart = unshare();
    restart.arg(env::current_exe().ok()?).args(env::args_os().skip(1));
    Some(restart)
}

/// Whether an argument names a pipe, which cannot be read a second time.
fn reads_a_pipe() -> bool {
    env::args_os().flat_map(fs::metadata).any(|file| file.file_type().is_fifo())
}

/// Returns a command that runs its arguments in new namespaces.
fn unshare() -> Command {
    let mut command = Command::new("unshare");
    command.args(["--user", "--map-root-user", "--net"]);
    command.args(["sh", "-c", r#"ip link set lo up && exec "$0" "$@""#]);
    command.env("PATH", firewall::path_with_sbin());
    command
}
