//! Undoes the changes in a journal, at the end of a replay or in `hashslot clean`.
//!
//! A journal says only what may have happened. So each part reads the cluster's state, and can be
//! interrupted and repeated. An application may write throughout.

mod advice;
mod roles;
mod settings;
mod slots;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use hashslot_core::base::{Slot, slot_of_key};
use hashslot_core::sim::step::Port;

use crate::real::backend::existing::PAUSE_MAX;
use crate::real::backend::existing::journal::{Change, Journal, Original};
use crate::real::error::{LiveError, LiveResult, bail, ensure};
use crate::real::observe::Dialer;
use crate::real::observe::admin::Admin;
use crate::real::observe::dialer::REPLY_TIMEOUT;
use crate::real::observe::query::NodeQuery;
use crate::real::observe::views::{AGREEMENT_TIMEOUT, Views};
use crate::real::plan::safety::{FAILOVER_TIME, await_promotion, has_foreign_keys};
pub use settings::apply_settings;

/// Undoes the journals of replays that were killed. Returns a message or an error for each.
pub fn undo_interrupted() -> Vec<Result<String, LiveError>> {
    Journal::all().iter().map(|path| undo_file(path)).collect()
}

fn undo_file(path: &Path) -> Result<String, LiveError> {
    let shown = path.display();
    let journal = match Journal::open(path) {
        Ok(Some(journal)) => journal,
        Ok(None) => return Ok(format!("removed {shown}")),
        Err(error) if error.kind() == ErrorKind::WouldBlock => {
            return Ok(format!("left {shown}: its replay is still active"));
        }
        Err(error) => bail!(Host, "left {shown}, which cannot be read: {error}"),
    };
    let Original { connect, nodes, loan, .. } = &journal.original;
    let left = |error| LiveError::cluster_state(advice::for_journal(&journal, &error));
    let mut admin = Admin::new(Dialer::new(connect.clone(), None).map_err(left)?, REPLY_TIMEOUT);
    nodes.iter().for_each(|node| admin.set_door(node.port, node.door));
    let door = nodes[0].door;
    admin.set_timeout(PAUSE_MAX + REPLY_TIMEOUT);
    let has_containers = loan
        .as_ref()
        .map(|loan| loan.give_back())
        .transpose()
        .map_err(left)?
        .map(|doors| !doors.is_empty());
    // New containers on the old volumes are the same cluster.
    let is_gone = has_containers != Some(true)
        && match Views::read(&mut admin) {
            Ok(views) => nodes.iter().all(|node| views.port_of(node.id).is_none()),
            Err(_) if loan.is_some() => true,
            Err(error) => return Err(left(error)),
        };
    match is_gone {
        true => journal.remove().map(|()| {
            format!("removed {shown}: its nodes are gone; their volumes may keep changes")
        }),
        false => finish(journal, &mut admin)
            .map(|()| format!("undid the changes of a replay in the cluster of {door}")),
    }
}

/// Undoes a journal's changes and removes it. On failure it stays, for `hashslot clean`.
pub fn finish(journal: Journal, admin: &mut Admin) -> LiveResult {
    let Journal { original, changes, .. } = &journal;
    admin.set_timeout(PAUSE_MAX + REPLY_TIMEOUT);
    let doors = original.loan.as_ref().map_or(Ok(Vec::new()), |loan| loan.give_back());
    let undone = doors.and_then(|doors| {
        for node in &original.nodes {
            let moved = doors.iter().find(|(id, _)| *id == node.id);
            admin.set_door(node.port, moved.map_or(node.door, |(_, door)| *door));
        }
        Undo::new(original, changes, admin).run()
    });
    match undone {
        Ok(()) => journal.remove(),
        Err(error) => Err(LiveError::cluster_state(advice::for_journal(&journal, &error))),
    }
}

struct Undo<'a, Q> {
    original: &'a Original,
    changes: &'a [Change],
    nodes: &'a mut Q,
    keys: BTreeSet<Bytes>,
    slots: BTreeSet<Slot>,
    /// The limit for each wait. A replica may have to wait four node timeouts for an election.
    timeout: Duration,
}

impl<'a, Q: NodeQuery> Undo<'a, Q> {
    fn new(original: &'a Original, changes: &'a [Change], nodes: &'a mut Q) -> Self {
        let (mut keys, mut slots) = (BTreeSet::new(), BTreeSet::new());
        for change in changes {
            match change {
                Change::Keys(own) => keys.extend(own.iter().cloned()),
                Change::Slot(slot) => slots.extend([slot]),
                _ => {}
            }
        }
        let timeout = AGREEMENT_TIMEOUT + Duration::from_millis(original.node_timeout_ms) * 5;
        Undo { original, changes, nodes, keys, slots, timeout }
    }

    fn run(&mut self) -> LiveResult {
        if self.changes.is_empty() {
            return Ok(());
        }
        let views = self.nodes.poll(AGREEMENT_TIMEOUT, Views::read)?;
        for node in &self.original.nodes {
            ensure!(
                views[node.port].id == node.id,
                ClusterState,
                "another node is at {} now",
                node.door
            );
        }
        self.end_pauses_and_failover();
        let is_unused = self.is_lent_and_unused()?;
        let left = self.restore_settings(is_unused)?;
        // The roles come last: a replica of Redis 7.0 does not inherit open slots.
        for slot in self.slots.clone() {
            self.return_slot(slot, is_unused)?;
        }
        self.delete_keys()?;
        self.restore_roles(is_unused)?;
        if self.original.loan.is_some() {
            // A promoted replica may have had a key that its master had not yet deleted.
            self.delete_keys()?;
            self.await_deletion()?;
        }
        ensure!(
            left.is_empty(),
            Refused,
            "the cluster holds keys now, so settings are left: {}",
            left.join(", ")
        );
        Ok(())
    }

    /// Ends pauses, and waits for a failover that is in progress.
    fn end_pauses_and_failover(&mut self) {
        for change in self.changes {
            if let Change::Pause(node) = change {
                // A pause also ends by itself.
                let _ = self.nodes.send(*node, &["CLIENT", "UNPAUSE"]);
            }
        }
        let last = self.changes.iter().rfind(|change| matches!(change, Change::Failover(_)));
        if let Some(Change::Failover(replica)) = last {
            // A failover that has timed out is over as well.
            let _ = await_promotion(self.nodes, *replica, FAILOVER_TIME);
        }
    }

    /// Whether replicas may change their masters, which drops their copies.
    fn is_lent_and_unused(&mut self) -> Result<bool, LiveError> {
        let mut is_unused = self.original.loan.is_some();
        for node in self.nodes.ports() {
            is_unused = is_unused
                && !self
                    .nodes
                    .poll(self.timeout, |nodes| has_foreign_keys(nodes, node, &self.keys))?;
        }
        Ok(is_unused)
    }

    fn delete_keys(&mut self) -> LiveResult {
        if self.original.loan.is_some() {
            Views::agreed(self.nodes, self.timeout)?;
        }
        let mut left = self.keys.clone();
        self.nodes.poll(self.timeout, |nodes| {
            let views = Views::read(nodes)?;
            while let Some(key) = left.first() {
                nodes.require(views.owner(slot_of_key(key))?, 0, &["DEL".into(), key.clone()])?;
                left.pop_first();
            }
            Ok(())
        })
    }

    /// Waits until the replicas have lost the lesson's keys too. After a cut, a replication link
    /// counts as up while TCP still waits to retransmit.
    fn await_deletion(&mut self) -> LiveResult {
        let slots: BTreeSet<Slot> = self.keys.iter().map(|key| slot_of_key(key)).collect();
        self.nodes.poll(self.timeout, |nodes| {
            for node in nodes.ports() {
                for &slot in &slots {
                    let found = nodes.keys_in_slot(node, slot, self.keys.len())?;
                    let has_own =
                        found.get(&0).into_iter().flatten().any(|key| self.keys.contains(key));
                    ensure!(!has_own, ClusterState, "{node} still has a key of the lesson");
                }
            }
            Ok(())
        })
    }

    /// Returns the node that now serves the slots of the original `master`.
    fn successor(&self, views: &Views, master: Port, is_unused: bool) -> Port {
        // In a lent cluster, a node may have changed its shard.
        let is_unmoved = |slot: &Slot| {
            !self.slots.contains(slot)
                && self.original.owner(*slot).is_some_and(|node| node.port == master)
        };
        let slot = is_unused.then(|| Slot::all().find(is_unmoved)).flatten();
        slot.and_then(|slot| views.owner(slot).ok()).unwrap_or_else(|| views.shard_master(master))
    }
}
