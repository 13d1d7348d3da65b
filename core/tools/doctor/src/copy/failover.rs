//! Detects an ordinary failover that has not had the time to finish.
//!
//! A table alone does not tell it from a replica that cannot take over. The replica's INFO does.

use hashslot_base::SimDuration;

use super::layout::Layout;
use super::snapshot::is_failing;
use crate::paste::Row;

/// The time for an election, after the two node timeouts that FAIL can take.
const ELECTION: SimDuration = SimDuration::from_secs(5);

/// The master that has only just failed, if all other nodes are up and a replica can replace it.
pub fn under_way(layout: &Layout) -> Option<usize> {
    let owners = layout.select(|row| !row.slots.is_empty());
    if owners.len() < 3 || layout.has_moves() || !layout.promoted.is_empty() {
        return None;
    }
    let nodes = || 0..layout.members.len();
    owners.into_iter().find(|&master| {
        is_lost(layout, master)
            && nodes().all(|node| node == master || layout.members[node].is_up())
            && nodes().any(|replica| can_replace(layout, replica, master))
    })
}

/// The entries that flag `master` and wait for its pong, each with the node whose table has it.
pub fn suspicions<'a>(layout: &'a Layout, master: usize) -> Vec<(usize, &'a Row)> {
    let id = layout.row(master).id;
    let rows = layout.views().filter_map(|(node, view)| Some((node, view.row(id)?)));
    rows.filter(|(_, row)| is_failing(row) && row.ping_sent_ms != 0 && !row.has("noaddr")).collect()
}

/// PFAIL alone can be a fault of one network path, so it counts only if no peer reaches the node.
fn is_lost(layout: &Layout, master: usize) -> bool {
    let is_unreached = layout.observers.len() > 2 && !layout.members[master].is_up();
    suspicions(layout, master).iter().any(|(_, row)| row.has("fail") || is_unreached)
}

fn can_replace(layout: &Layout, replica: usize, master: usize) -> bool {
    let row = layout.row(replica);
    let info = |name| layout.snapshot.info(row.id, name);
    let is_age_known = info("master_link_down_since_seconds").is_some()
        || info("master_link_status").is_some_and(|link| link.value == "up");
    layout.shape.nodes[replica].master == Some(master)
        && !row.has("nofailover")
        && is_age_known
        && layout.outage_age(replica, master) <= layout.timeout() * 2 + ELECTION
}
