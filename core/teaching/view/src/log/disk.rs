//! Log lines about persistence and shutdown.
//!
//! Follows Redis 7.0 (`rdb.c`, `server.c: serverCron, loadDataFromDisk, prepareForShutdown,
//! finishShutdown`). Differences: memory sizes and child PIDs are synthetic, files have age zero,
//! and loading takes no time.

use hashslot_node::{LoadedFrom, Notice};

use super::lines::{Line, NOTICE, WARNING, addr, snapshot_read};

pub(super) fn of_disk(notice: &Notice, port: u16) -> Vec<Line> {
    match notice {
        Notice::SavePoint { changes, seconds } => {
            NOTICE.log(format!("{changes} changes in {seconds} seconds. Saving..."))
        }
        Notice::SaveBegun => {
            NOTICE.log(format!("Background saving started by pid {}", child_pid(port)))
        }
        Notice::SaveDone => NOTICE.log("Background saving terminated with success"),
        Notice::Saved => NOTICE.log("DB saved on disk"),
        Notice::Loaded { keys, from: LoadedFrom::Snapshot } => {
            [snapshot_read(*keys), NOTICE.log("DB loaded from disk: 0.000 seconds")].concat()
        }
        Notice::Loaded { from: LoadedFrom::AppendOnlyFile, .. } => {
            NOTICE.log("DB loaded from append only file: 0.000 seconds")
        }
        Notice::ShutdownAsked => WARNING.log("User requested shutdown..."),
        Notice::WaitsForReplicas => NOTICE.log("Waiting for replicas before shutting down."),
        Notice::ReplicaLags { replica, behind, lag_s, state } => NOTICE.log(format!(
            "Lagging replica {} reported offset {behind} behind master, lag={lag_s}, state={}.",
            addr(*replica),
            state.name()
        )),
        Notice::ReplicasInSync { ready, all } => {
            NOTICE.log(format!("{ready} of {all} replicas are in sync when shutting down."))
        }
        Notice::AofForced => NOTICE.log("Calling fsync() on the AOF file."),
        Notice::FinalSave => NOTICE.log("Saving the final RDB snapshot before exiting."),
        Notice::Bye => WARNING.log("Redis is now ready to exit, bye bye..."),
        _ => Vec::new(),
    }
}

/// Returns the synthetic PID of a forked child, which no real process can have.
pub(super) fn child_pid(port: u16) -> u32 {
    6_000_000 + u32::from(port)
}
