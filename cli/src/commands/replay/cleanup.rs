//! The end of a replay: undoes the changes to an existing cluster, or removes our own nodes.

use hashslot::progress;
use hashslot::real::{Cluster, LiveResult, ReplayPlan};

use super::ReplayArgs;
use crate::errln;

/// Undoes the changes to an existing cluster, or removes our own nodes.
pub fn finish(mut cluster: Cluster, plan: &ReplayPlan, args: &ReplayArgs) -> LiveResult {
    errln!("");
    if args.keep {
        let nodes = cluster.nodes();
        let doors = nodes.ports().into_iter().filter_map(|port| nodes.door(port));
        let doors: Vec<String> = doors.map(|door| door.to_string()).collect();
        errln!(
            "Left running: {}, at {}. `hashslot clean` ends them.",
            nodes.describe(),
            doors.join(", ")
        );
    }
    progress::set("cleaning up");
    if plan.changes.is_empty() {
        return cluster.restore_existing();
    }
    errln!("Undoing the changes ...");
    cluster.restore_existing()?;
    errln!("Your cluster has its keys, slots, roles and settings as before.\n");
    Ok(())
}
