//! Moves a slot back to its shard, with every key.
//!
//! An open slot is never just closed, since ASK may have sent new keys to the target. The move is
//! finished, and the slot is then moved back in the same way.

use hashslot_core::base::Slot;
use hashslot_core::sim::step::Port;

use super::Undo;
use crate::real::error::{LiveError, LiveResult, bail, ensure};
use crate::real::observe::Endpoint;
use crate::real::observe::query::{NodeQuery, args_of};
use crate::real::observe::views::Views;
use crate::real::plan::safety::require_no_eviction;

/// The number of keys in one MIGRATE, as in redis-cli.
const BATCH: usize = 10;
/// How long MIGRATE may wait for its target, in milliseconds. The source is blocked meanwhile.
const MIGRATE_TIMEOUT: &str = "2000";

impl<Q: NodeQuery> Undo<'_, Q> {
    pub(super) fn return_slot(&mut self, slot: Slot, is_unused: bool) -> LiveResult {
        let Some(original) = self.original.owner(slot) else { return Ok(()) };
        // Each round clears one master, and the last two bring the slot home and find it there.
        for _ in 0..self.original.nodes.len() + 2 {
            let views = self.agree_on_owner(slot, is_unused)?;
            let (owner, home) =
                (views.owner(slot)?, self.successor(&views, original.port, is_unused));
            match self.unfinished_target(&views, slot, owner)?.unwrap_or(home) {
                target if target != owner => {
                    if !is_unused {
                        require_room(self.nodes, slot, owner, target)?;
                    }
                    self.move_slot(&views, slot, owner, target)?;
                }
                _ if views[owner].has_open(slot) => {
                    return set_slot(self.nodes, owner, slot, &["STABLE"]);
                }
                _ => return Ok(()),
            }
        }
        bail!(ClusterState, "slot {slot} keeps moving")
    }

    /// Tells the masters who owns a slot, and waits until all nodes agree.
    fn agree_on_owner(&mut self, slot: Slot, is_unused: bool) -> Result<Views, LiveError> {
        self.nodes.poll(self.timeout, |nodes| {
            let views = Views::read(nodes)?;
            views.check_members()?;
            let owner = match views.owner(slot) {
                Err(_) if is_unused => return claim_abandoned(nodes, &views, slot),
                owner => owner?,
            };
            let id = views[owner].id.to_string();
            for (node, own) in views.masters().filter(|(node, _)| *node != owner) {
                // A server refuses this if it would give a slot away in which it has keys.
                if own.migrates_to(slot).is_some()
                    || !views.row(node, owner).is_some_and(|row| row.owns(slot))
                {
                    set_slot(nodes, node, slot, &["NODE", &id])?;
                }
            }
            Ok(())
        })?;
        Views::agreed(self.nodes, self.timeout)
    }

    /// Returns another master than the owner that has keys of the slot, or may get some.
    fn unfinished_target(
        &mut self,
        views: &Views,
        slot: Slot,
        owner: Port,
    ) -> Result<Option<Port>, LiveError> {
        let others = || views.masters().filter(|(node, _)| *node != owner);
        if let Some((node, _)) =
            others().find(|(_, own)| views[owner].migrates_to(slot) == Some(own.id))
        {
            return Ok(Some(node));
        }
        for (node, own) in others() {
            if own.imports_from(slot).is_some()
                || !self.nodes.keys_in_slot(node, slot, 1)?.is_empty()
            {
                return Ok(Some(node));
            }
        }
        Ok(None)
    }

    fn move_slot(&mut self, views: &Views, slot: Slot, source: Port, target: Port) -> LiveResult {
        let endpoint = views.row(source, target).and_then(|row| Endpoint::parse(&row.address));
        let Some(Endpoint { host, port, .. }) = endpoint else {
            bail!(ClusterState, "{source} has no address of {target}")
        };
        let [source_id, target_id] = [source, target].map(|node| views[node].id.to_string());
        set_slot(self.nodes, target, slot, &["IMPORTING", &source_id])?;
        set_slot(self.nodes, source, slot, &["MIGRATING", &target_id])?;
        self.nodes.poll(self.timeout, |nodes| {
            while let Some((db, keys)) = nodes.keys_in_slot(source, slot, BATCH)?.pop_first() {
                // A key is on both sides after a timeout. Clients have only seen the source's.
                let (port, number) = (port.to_string(), db.to_string());
                let command =
                    ["MIGRATE", &host, &port, "", &number, MIGRATE_TIMEOUT, "REPLACE", "KEYS"];
                nodes.require(source, db, &[args_of(&command), keys].concat())?;
            }
            Ok(())
        })?;
        let is_ready = Views::agreed(self.nodes, self.timeout)?.is_moving(slot, source, target)
            && self.nodes.keys_in_slot(source, slot, 1)?.is_empty();
        ensure!(is_ready, ClusterState, "something else has changed slot {slot} during its move");
        set_slot(self.nodes, target, slot, &["NODE", &target_id])
    }
}

/// Fails if the keys of a slot may make `target` evict, or may not fit. Much can have been written
/// before `hashslot clean`. The size is estimated from the source's mean.
fn require_room(nodes: &mut impl NodeQuery, slot: Slot, source: Port, target: Port) -> LiveResult {
    let mut bytes = |node, name| {
        nodes.info(node, "memory", name).map(|text| text.parse::<usize>().unwrap_or(0))
    };
    let (limit, used, at_source) =
        (bytes(target, "maxmemory")?, bytes(target, "used_memory")?, bytes(source, "used_memory")?);
    if limit == 0 {
        return Ok(());
    }
    require_no_eviction(nodes, target)?;
    let mean = at_source / nodes.key_counts(source)?.values().sum::<usize>().max(1);
    let room = limit.saturating_sub(used) / mean.max(1);
    let keys: usize = nodes.keys_in_slot(source, slot, room + 1)?.values().map(Vec::len).sum();
    ensure!(keys <= room, Refused, "slot {slot} may not fit into {target}: raise its maxmemory");
    Ok(())
}

/// Assigns a slot that its owner has given away, but that the receiver does not claim. Only a lent
/// cluster gets into this state.
fn claim_abandoned(nodes: &mut impl NodeQuery, views: &Views, slot: Slot) -> LiveResult {
    let importer = views.masters().find(|(_, own)| own.imports_from(slot).is_some());
    let Some((node, own)) = importer.or(views.masters().next()) else {
        bail!(ClusterState, "there is no master")
    };
    set_slot(nodes, node, slot, &["NODE", &own.id.to_string()])?;
    nodes.send(node, &["CLUSTER", "BUMPEPOCH"])?;
    bail!(ClusterState, "slot {slot} has no owner")
}

fn set_slot(nodes: &mut impl NodeQuery, node: Port, slot: Slot, state: &[&str]) -> LiveResult {
    nodes.send(node, &[&["CLUSTER", "SETSLOT", &slot.to_string()], state].concat()).map(drop)
}
