//! CLUSTER FORGET and RESET, and the node blacklist.
//!
//! The problem: gossip reintroduces every known node, so a node that is merely deleted returns with
//! the next ping that mentions it. The idea: a blacklist of deliberately deleted ids, kept long
//! enough for an operator to delete the node everywhere.
//!
//! The rule (Redis 7.0, `cluster.c: clusterBlacklistAddNode, clusterBlacklistExists,
//! clusterDelNode, clusterReset, clusterCommand`): an id stays on the list for 60 whole seconds.
//! The list only blocks gossip; a MEET brings the node back at once. It is local and not saved.
//! Since Redis 7.2, pings carry it to the other nodes, which forget the same nodes. RESET turns a
//! replica into an empty master, frees all slots and forgets all nodes; HARD also resets the epochs
//! and generates a new id. Since Redis 7.2, FORGET of a listed id succeeds, and RESET empties the
//! list. In Valkey, `cluster-blacklist-ttl` replaces the 60 seconds.
//!
//! How we differ: writing nodes.conf cannot fail, so SAVECONFIG has no error. Pings carry the
//! second at which a ban ends, not its remaining TTL.

use bytes::Bytes;
use hashslot_base::{ConnId, NodeId};
use hashslot_store::{Flags, Reply, Role, Spec};

use super::commands::{CommandResult, Subcommand, find_node, spec, varying_query};
use super::peers::{MYSELF, OpenSlots, PeerIdx};
use super::{Cluster, introspection};
use crate::io::bus_message::Header;
use crate::io::fact::{Fact, ResetKind};
use crate::io::notice::Notice;
use crate::server::{Server, help_lines, subcommand_syntax_error};

/// How long gossip about a forgotten node is ignored, in seconds.
const BLACKLIST_TTL_S: i64 = 60;
/// The cap on `cluster-blacklist-ttl`. No run lasts longer, so greater values behave the same.
const BLACKLIST_TTL_MAX_S: i64 = 1_000_000_000;

/// The nodes removed by CLUSTER FORGET, which gossip must not add again.
#[derive(Clone, Debug, Default)]
pub(super) struct Blacklist {
    list: Vec<Entry>,
}

#[derive(Clone, Debug)]
struct Entry {
    id: NodeId,
    /// The last second of the ban.
    until_s: u64,
    /// Whether `GossipBlacklisted` was already emitted for this node.
    is_reported: bool,
}

impl Blacklist {
    fn add(&mut self, id: NodeId, until_s: u64, now_s: u64) {
        self.clean(now_s);
        match self.list.iter_mut().find(|entry| entry.id == id) {
            Some(entry) => entry.until_s = until_s,
            None => self.list.push(Entry { id, until_s, is_reported: false }),
        }
    }

    fn contains(&self, id: NodeId, now_s: u64) -> bool {
        self.list.iter().any(|entry| entry.id == id && entry.until_s >= now_s)
    }

    fn clean(&mut self, now_s: u64) {
        self.list.retain(|entry| entry.until_s >= now_s);
    }
}

pub(super) static SUBCOMMANDS: &[Subcommand] = &[
    Subcommand {
        spec: spec("cluster|forget", 3, "node-id", "Remove a node from the node table."),
        run: forget,
    },
    Subcommand {
        spec: Spec {
            flags: Flags::ADMIN.with(Flags::NOSCRIPT).with(Flags::STALE),
            ..spec("cluster|reset", -2, "[HARD|SOFT]", "Reset this node's cluster state.")
        },
        run: reset,
    },
    Subcommand {
        spec: spec("cluster|saveconfig", 2, "", "Save nodes.conf to disk."),
        run: |cluster, _, _, _| {
            cluster.save_config();
            Ok(Reply::ok())
        },
    },
    Subcommand {
        spec: varying_query(spec(
            "cluster|links",
            2,
            "",
            "List inbound and outbound cluster bus links.",
        ))
        .since("7.0.0"),
        run: |cluster, _, _, server| Ok(introspection::links(cluster, server)),
    },
    Subcommand {
        spec: Spec {
            flags: Flags::LOADING.with(Flags::STALE),
            since: "5.0.0",
            ..spec("cluster|help", 2, "", "List the subcommands.")
        },
        run: |_, _, _, _server| Ok(help_lines(introspection::HELP)),
    },
];

fn forget(cluster: &mut Cluster, _: ConnId, args: &[Bytes], server: &mut Server) -> CommandResult {
    let now_s = server.now().seconds();
    let is_forgotten = server.profile().commands.forget_is_idempotent
        && NodeId::parse(&args[2]).is_some_and(|id| cluster.blacklist.contains(id, now_s));
    let index = match find_node(cluster, &args[2]) {
        Err(_) if is_forgotten => return Ok(Reply::ok()),
        found => found?,
    };
    if index == MYSELF {
        return Err(Reply::error("ERR I tried hard but I can't forget myself..."));
    }
    if cluster.peers.myself().master == Some(index) {
        return Err(Reply::error("ERR Can't forget my master!"));
    }
    let ttl_s = server.config().stored("cluster-blacklist-ttl").unwrap_or(BLACKLIST_TTL_S);
    let until_s = now_s.saturating_add_signed(ttl_s.min(BLACKLIST_TTL_MAX_S));
    cluster.forget_peer(index, until_s, server);
    Ok(Reply::ok())
}

fn reset(cluster: &mut Cluster, _: ConnId, args: &[Bytes], server: &mut Server) -> CommandResult {
    let kind = match args.get(2) {
        _ if args.len() > 3 => return Err(subcommand_syntax_error(args)),
        None => ResetKind::Soft,
        Some(word) if word.eq_ignore_ascii_case(b"hard") => ResetKind::Hard,
        Some(word) if word.eq_ignore_ascii_case(b"soft") => ResetKind::Soft,
        Some(_) => return Err(Reply::syntax_error()),
    };
    if cluster.is_master() && !server.keyspace().is_empty() {
        let error = "ERR CLUSTER RESET can't be called with master nodes containing keys";
        return Err(Reply::error(error));
    }
    cluster.reset(kind, server);
    Ok(Reply::ok())
}

impl Cluster {
    /// The blacklist entries for this node's headers; empty in versions that do not propagate them.
    pub(super) fn gossiped_blacklist(&self, server: &Server) -> Vec<(NodeId, u64)> {
        if !server.profile().forgetting_spreads {
            return Vec::new();
        }
        let entries = self.blacklist.list.iter();
        entries.map(|entry| (entry.id, entry.until_s)).collect()
    }

    /// Forgets the nodes blacklisted in a header, except this node and its master.
    pub(super) fn process_forgotten_nodes(&mut self, header: &Header, server: &mut Server) {
        if !server.profile().forgetting_spreads {
            return;
        }
        for &(id, until_s) in header.forgotten.iter() {
            let is_over = until_s < server.now().seconds();
            let found = self.peers.find(id).filter(|_| !is_over);
            let is_needed =
                |&index: &PeerIdx| index == MYSELF || self.peers.myself().master == Some(index);
            if let Some(index) = found.filter(|index| !is_needed(index)) {
                self.forget_peer(index, until_s, server);
            }
        }
    }

    fn forget_peer(&mut self, index: PeerIdx, until_s: u64, server: &mut Server) {
        let id = self.peers[index].id;
        self.blacklist.add(id, until_s, server.now().seconds());
        let scope = server.out().begin(Fact::PeerForgotten { peer: id });
        self.delete_peer(index, server);
        server.out().end(scope);
        self.todo.update_state_and_save();
    }

    /// Whether a node is blacklisted (`clusterBlacklistExists`). Emits `GossipBlacklisted` on the
    /// first hit.
    pub(super) fn is_blacklisted(
        &mut self,
        id: NodeId,
        from: PeerIdx,
        server: &mut Server,
    ) -> bool {
        self.blacklist.clean(server.now().seconds());
        let Some(entry) = self.blacklist.list.iter_mut().find(|entry| entry.id == id) else {
            return false;
        };
        if !std::mem::replace(&mut entry.is_reported, true) {
            let (from, until_ms) = (self.peers[from].id, (entry.until_s + 1) * 1_000);
            server.out().note(Fact::GossipBlacklisted { peer: id, from, until_ms });
        }
        true
    }

    /// Forgets all other nodes and frees all slots (`clusterReset`).
    fn reset(&mut self, kind: ResetKind, server: &mut Server) {
        let scope = server.out().begin(Fact::NodeReset { kind });
        if self.peers.myself().is_replica() {
            self.become_empty_master(server);
        }
        self.open = OpenSlots::default();
        self.reset_manual_failover(server);
        self.slots.free_all_of(&mut self.peers, MYSELF);
        let others: Vec<PeerIdx> = self.peers.indices()[1..].into();
        for index in others {
            self.delete_peer(index, server);
        }
        if kind == ResetKind::Hard {
            self.epochs = super::Epochs::default();
            self.peers.cold_mut(MYSELF).config_epoch = 0;
            let id = NodeId::random(server.rng());
            self.peers.rename(MYSELF, id);
            server.out().note(Fact::Logged(Notice::HardReset { id }));
        }
        let rules = server.profile().commands;
        if rules.reset_clears_blacklist {
            self.blacklist = Blacklist::default();
            self.cached_header = None;
        }
        if kind == ResetKind::Hard || rules.soft_reset_renews_shard {
            self.create_shard(server);
        }
        server.out().end(scope);
        self.todo.update_state_and_save();
    }

    /// Turns a replica into an empty master of a new shard, which keeps its peers (Valkey 9,
    /// CLUSTER REPLICATE NO ONE).
    pub(super) fn replicate_no_one(&mut self, server: &mut Server) {
        if self.is_master() {
            return;
        }
        let scope = server.out().begin(Fact::PeerRoleChanged { peer: self.id(), master: None });
        self.become_empty_master(server);
        server.persist_flush();
        self.open = OpenSlots::default();
        self.reset_manual_failover(server);
        self.create_shard(server);
        server.out().end(scope);
        self.todo.update_state_and_save();
        self.todo.broadcast = true;
    }

    /// Turns this replica into a master and flushes its data.
    fn become_empty_master(&mut self, server: &mut Server) {
        self.peers.set_master(MYSELF, None);
        self.set_role(Role::Master, server);
        server.unset_master();
        server.drop_all_keys();
    }
}
