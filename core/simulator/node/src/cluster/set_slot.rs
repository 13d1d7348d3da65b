//! CLUSTER SETSLOT: opens, closes or reassigns a slot.
//!
//! The problem: a slot must change owners without a time at which two nodes, or none, serve a key.
//! The idea: first both sides open the slot, then the keys move, and last the new owner is set, on
//! the target first. Each command changes one node; nothing checks that the others were updated.
//!
//! The rule (Redis 7.0, `cluster.c: clusterCommand`), in the order in which it is checked:
//! 1. The node is a master, and the slot number is valid.
//! 2. MIGRATING: the slot is mine, the target is known and a master.
//! 3. IMPORTING: the slot is not mine, the source is known and a master.
//! 4. STABLE: both marks are cleared.
//! 5. NODE: the owner is known and a master; I may not give away a slot whose keys I hold. A slot
//!    without keys stops migrating. A node that gives away its last slot becomes a replica of the
//!    new owner. A node that gets a slot it was importing bumps its config epoch without consensus,
//!    so that its claim beats the source's, and broadcasts a PONG at once.
//!
//! Valkey (8.1, `cluster_legacy.c: clusterCommandSetSlot`) first propagates the command to the
//! replicas and waits until all have acknowledged it, for two seconds or the given TIMEOUT. They
//! apply the same change, so that the migration survives a failover. Valkey 9 rejects the command
//! during any atomic slot migration.

use bytes::Bytes;
use hashslot_base::{ConnId, SimDuration, Slot};
use hashslot_store::Reply;

use super::Cluster;
use super::commands::{CommandResult, Subcommand, find_node, find_node_or, parse_slot, spec};
use super::peers::{MYSELF, PeerIdx};
use crate::io::Effect;
use crate::io::fact::{Fact, ImportReason, ReplicaReason};
use crate::io::notice::Notice;
use crate::server::{Confirmed, Server, parse_timeout};

pub(super) static SUBCOMMANDS: &[Subcommand] = &[Subcommand {
    spec: spec(
        "cluster|setslot",
        -4,
        "slot IMPORTING node-id|MIGRATING node-id|NODE node-id|STABLE",
        "Set a slot's migration state or owner.",
    ),
    run: set_slot,
}];

/// A parsed CLUSTER SETSLOT action, with its node argument.
#[derive(Clone, Copy)]
enum SetSlot {
    Migrating(PeerIdx),
    Importing(PeerIdx),
    Stable,
    Node(PeerIdx),
}

/// How long SETSLOT waits for replicas if no TIMEOUT is given.
const DEFAULT_TIMEOUT_MS: u64 = 2_000;

fn set_slot(
    cluster: &mut Cluster,
    conn: ConnId,
    args: &[Bytes],
    server: &mut Server,
) -> CommandResult {
    if cluster.peers.myself().is_replica() {
        return Err(Reply::error("ERR Please use SETSLOT only with masters."));
    }
    if let Some(operation) = cluster.slot_migrations.any_operation() {
        return Err(Reply::error(format!("ERR Slot {operation} in progress.")));
    }
    let slot = parse_slot(&args[2])?;
    cluster.migration_tasks.check_not_moving(slot)?;
    let change = cluster.parse_set_slot(slot, &args[3..], server)?;
    if server.profile().replicas_know_open_slots {
        let until_ms = parse_deadline(&args[3..], server)?;
        if server.replicate_first(conn, args, until_ms) == Confirmed::Later {
            return Ok(Reply::Null);
        }
    }
    cluster.apply_set_slot(slot, change, server);
    Ok(Reply::ok())
}

/// Parses the TIMEOUT option into a deadline for the replicas' acknowledgements, in ms; 0 means
/// none.
fn parse_deadline(options: &[Bytes], server: &Server) -> Result<i64, Reply> {
    let mut until_ms = (server.now_ms() + DEFAULT_TIMEOUT_MS) as i64;
    for (place, _) in options.iter().enumerate().filter(|(_, word)| is_timeout(word)) {
        let text = options.get(place + 1).ok_or(Reply::error("ERR Missing timeout value"))?;
        until_ms = parse_timeout(text, server.now_ms())?;
    }
    Ok(until_ms)
}

fn is_timeout(word: &[u8]) -> bool {
    word.eq_ignore_ascii_case(b"timeout")
}

/// Applies a CLUSTER SETSLOT from the replication stream. Other commands and invalid ones are
/// ignored.
pub(super) fn apply_from_master(cluster: &mut Cluster, args: &[Bytes], server: &mut Server) {
    let [family, command, slot, options @ ..] = args else { return };
    if !family.eq_ignore_ascii_case(b"cluster") || !command.eq_ignore_ascii_case(b"setslot") {
        return;
    }
    if let Ok(slot) = parse_slot(slot)
        && let Ok(change) = cluster.parse_set_slot(slot, options, server)
    {
        let master = cluster.peers.myself().master;
        cluster.apply_set_slot(slot, change, server);
        let span_ms = server.profile().bus.setslot_stall_ms;
        if span_ms > 0 && cluster.peers.myself().master != master {
            let span = SimDuration::from_millis(span_ms);
            server.out().push(Effect::Busy { span, awaits: None });
        }
    }
}

impl Cluster {
    /// Parses and validates a SETSLOT action; the error is the reply.
    fn parse_set_slot(
        &self,
        slot: Slot,
        options: &[Bytes],
        server: &Server,
    ) -> Result<SetSlot, Reply> {
        let (owner, may_wait) = (self.slots.owner(slot), server.profile().replicas_know_open_slots);
        let action = options.first().map(|word| word.to_ascii_lowercase()).unwrap_or_default();
        let has_arity = |len: usize| options.len() == len || may_wait && options.len() > len;
        match (action.as_slice(), options.get(1)) {
            (b"migrating", Some(_))
                if has_arity(2) && self.is_master() && owner != Some(MYSELF) =>
            {
                Err(Reply::error(format!("ERR I'm not the owner of hash slot {slot}")))
            }
            (b"migrating", Some(id)) if has_arity(2) => {
                Ok(SetSlot::Migrating(self.find_migration_peer(id, server)?))
            }
            (b"importing", Some(_)) if has_arity(2) && owner == Some(MYSELF) => {
                Err(Reply::error(format!("ERR I'm already the owner of hash slot {slot}")))
            }
            (b"importing", Some(id)) if has_arity(2) => {
                Ok(SetSlot::Importing(self.find_migration_peer(id, server)?))
            }
            (b"stable", _) if has_arity(1) => Ok(SetSlot::Stable),
            (b"node", Some(id)) if has_arity(2) => self.check_new_owner(slot, id, server),
            _ => Err(Reply::error(
                "ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP",
            )),
        }
    }

    /// Looks up and validates the node argument of MIGRATING or IMPORTING.
    fn find_migration_peer(&self, id: &[u8], server: &Server) -> Result<PeerIdx, Reply> {
        let index = find_node_or(self, id, "I don't know about node")?;
        if index == MYSELF && server.profile().slots_open_to_others_only {
            return Err(Reply::error("ERR Target node is myself"));
        }
        self.require_master(index)
    }

    fn require_master(&self, index: PeerIdx) -> Result<PeerIdx, Reply> {
        if self.peers[index].is_replica() {
            return Err(Reply::error("ERR Target node is not a master"));
        }
        Ok(index)
    }

    /// Validates SETSLOT NODE (rule 5); the error is the reply.
    fn check_new_owner(&self, slot: Slot, id: &[u8], server: &Server) -> Result<SetSlot, Reply> {
        let owner = self.require_master(find_node(self, id)?)?;
        let has_keys = server.keyspace().count_in_slot(slot) > 0;
        if self.slots.owner(slot) == Some(MYSELF) && owner != MYSELF && has_keys {
            return Err(Reply::error(format!(
                "ERR Can't assign hashslot {slot} to a different node \
                 while I still hold keys for this hash slot."
            )));
        }
        Ok(SetSlot::Node(owner))
    }

    fn apply_set_slot(&mut self, slot: Slot, change: SetSlot, server: &mut Server) {
        match change {
            SetSlot::Migrating(to) => {
                self.open.migrating.insert(slot, to);
                server.out().note(Fact::SlotMigrating { slot, to: self.peers[to].id });
            }
            SetSlot::Importing(from) => {
                self.open.importing.insert(slot, from);
                let (from, why) = (self.peers[from].id, ImportReason::ByCommand);
                server.out().note(Fact::SlotImporting { slot, from, why });
            }
            SetSlot::Stable => {
                self.open.importing.remove(&slot);
                self.open.migrating.remove(&slot);
                server.out().note(Fact::SlotClosed { slot });
            }
            SetSlot::Node(to) => self.set_owner(slot, to, server),
        }
        self.todo.update_state_and_save();
    }

    /// Applies SETSLOT NODE (rule 5).
    fn set_owner(&mut self, slot: Slot, owner: PeerIdx, server: &mut Server) {
        if server.keyspace().count_in_slot(slot) == 0 {
            self.open.migrating.remove(&slot);
        }
        let mine = self.peers.shard_master(MYSELF).unwrap_or(MYSELF);
        let before = self.slots.owner(slot);
        let from = before.map(|from| self.peers[from].id);
        self.slots.bind(&mut self.peers, slot, owner);
        let scope = server.out().begin(Fact::SlotGiven { slot, from, to: self.peers[owner].id });
        let gave_last = before == Some(mine) && !self.peers[mine].has_slots();
        if gave_last && server.config().allow_replica_migration.is_on() {
            self.become_replica_of(owner, ReplicaReason::SlotsTaken, server);
        }
        if owner == mine && self.open.importing.remove(&slot).is_some() && owner == MYSELF {
            if self.bump_epoch_without_consensus(server) {
                server.out().note(Fact::Logged(Notice::EpochForImport { slot }));
            }
            self.announce_new_slots(server);
        }
        server.out().end(scope);
    }
}
