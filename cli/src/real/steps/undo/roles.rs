//! Makes the original masters masters again, by plain CLUSTER FAILOVER, which loses no write.

use std::time::Duration;

use hashslot_core::sim::step::Port;

use super::{Change, Undo};
use crate::real::error::{LiveResult, bail, ensure};
use crate::real::observe::query::{NodeQuery, field};
use crate::real::observe::views::Views;
use crate::real::plan::safety::{await_promotion, require_no_eviction};

/// The time between two attempts. A master pauses its clients for up to ten seconds in each.
const RETRY_AFTER: Duration = Duration::from_secs(11);

impl<Q: NodeQuery> Undo<'_, Q> {
    pub(super) fn restore_roles(&mut self, is_unused: bool) -> LiveResult {
        let original = self.original;
        let is_affected = |master: &Port| {
            let in_shard = |change: &Change| match change {
                Change::Failover(node) => original.shard_master(*node) == *master,
                _ => false,
            };
            original.loan.is_some() || self.changes.iter().any(in_shard)
        };
        let masters = original.nodes.iter().filter(|node| !node.slots.is_empty());
        let masters: Vec<Port> = masters.map(|node| node.port).filter(is_affected).collect();
        if masters.is_empty() {
            return Ok(());
        }
        self.restore_masters(&masters, is_unused)?;
        for node in &original.nodes {
            if let Some(master) = node.master.filter(|master| masters.contains(master)) {
                self.attach(node.port, master, is_unused)?;
            }
        }
        Views::agreed(self.nodes, self.timeout)?;
        self.nodes.poll(self.timeout, |nodes| {
            for node in nodes.ports() {
                let info = nodes.text(node, &["CLUSTER", "INFO"])?;
                ensure!(
                    field(&info, "cluster_state") == Some("ok"),
                    ClusterState,
                    "{node} does not serve"
                );
            }
            Ok(())
        })
    }

    fn restore_masters(&mut self, masters: &[Port], is_unused: bool) -> LiveResult {
        for _ in 0..=2 * masters.len() {
            let views = Views::agreed(self.nodes, self.timeout)?;
            let pairs =
                masters.iter().map(|&master| (master, self.successor(&views, master, is_unused)));
            let displaced = pairs.filter(|(master, successor)| master != successor);
            let Some((master, successor)) =
                displaced.min_by_key(|&(master, _)| views[master].slot_count())
            else {
                return Ok(());
            };
            ensure!(
                views.masters().all(|(_, own)| own.moving.is_empty()),
                Refused,
                "a slot is open, so a failover could lose keys"
            );
            let spare = views.all().find(|(_, own)| own.slots.is_empty());
            let (candidate, of) = match spare {
                // The masters serve each other's slots, so one of them must be freed first.
                Some((spare, _)) if views[master].slot_count() > 0 => (spare, master),
                _ => (master, successor),
            };
            self.attach(candidate, of, is_unused)?;
            if !is_unused {
                require_no_eviction(self.nodes, candidate)?;
            }
            self.promote(candidate)?;
        }
        bail!(ClusterState, "the masters keep changing")
    }

    /// Waits until a node is a synchronized replica of `master`. Reassigns it only if `may_move`.
    fn attach(&mut self, replica: Port, master: Port, may_move: bool) -> LiveResult {
        let views = Views::agreed(self.nodes, self.timeout)?;
        if views.shard_master(replica) != master {
            ensure!(
                may_move,
                Refused,
                "{replica} follows another master, and would drop its copy of your keys"
            );
            self.nodes.send(replica, &["CLUSTER", "REPLICATE", &views[master].id.to_string()])?;
            Views::agreed(self.nodes, self.timeout)?;
        }
        self.nodes.poll(self.timeout, |nodes| {
            ensure!(
                nodes.info(replica, "replication", "master_link_status")? == "up",
                ClusterState,
                "{replica} does not synchronize with {master}"
            );
            Ok(())
        })
    }

    /// Voters and candidates refuse a new election soon after the last, so this may need attempts.
    fn promote(&mut self, replica: Port) -> LiveResult {
        self.nodes.poll(self.timeout, |nodes| {
            await_promotion(nodes, replica, Duration::ZERO).or_else(|_| {
                nodes.send(replica, &["CLUSTER", "FAILOVER"])?;
                await_promotion(nodes, replica, RETRY_AFTER)
            })
        })
    }
}
