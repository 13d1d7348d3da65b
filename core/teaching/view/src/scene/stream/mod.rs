//! The replication stream of one shard: which of its latest writes each node has.
//!
//! The writes are read from the backlogs, and a node has those up to its offset. After a failover
//! there are two histories: the old master's writes after the fork are in no other node's stream.

mod pieces;

use hashslot_base::{SimDuration, slot_of_key};
use hashslot_node::{Fact, Node};
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::event::EventKind;
use serde::{Deserialize, Serialize};

use super::{Change, Context, DETAILED_NODES_MAX, Moment};
use crate::{NodeOnStage, ProcessStatus, RoleOnStage, owner_in};

/// The most nodes of a shard that get a row.
const ROWS_MAX: usize = 3;
/// How long the pieces that a resync has brought stay marked.
const RESYNC_SHOWN: SimDuration = SimDuration::from_secs(3);

/// The end of a shard's replication stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stream {
    /// The master's row, and then the others. Pieces with the same index are the same bytes, unless
    /// one of them is lost.
    pub rows: Vec<StreamRow>,
    /// The oldest offset from which the master can send the stream again.
    pub backlog_start: Option<u64>,
}

/// One node's part of the stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRow {
    /// The node's port.
    pub port: u16,
    /// The node's replication offset.
    pub offset: u64,
    /// The pieces, oldest first.
    pub pieces: Vec<Piece>,
    /// Whether the backlog cannot bring the node up to date.
    pub needs_full_copy: bool,
}

/// A range of the stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Piece {
    /// The offset before its first byte.
    pub start: u64,
    /// The offset of its last byte.
    pub end: u64,
    /// The commands in it.
    pub content: Content,
    /// Its state at the row's node.
    pub state: PieceState,
}

/// The commands in a piece of the stream. PINGs and SELECTs count as bytes of the next write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Content {
    /// Everything before the latest writes.
    Earlier,
    /// One write, as its first few words.
    Write(Vec<String>),
    /// This many writes.
    Writes(u64),
    /// Commands that are too large or too old to be read.
    Bytes,
}

/// The state of a piece at one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PieceState {
    /// The node has it.
    Held,
    /// The node has just got it from the backlog, in a partial resync.
    Resent,
    /// The node has just got its effect with a snapshot, in a full resync.
    Copied,
    /// The master has sent it, and it has not arrived.
    UnderWay,
    /// The node lacks it, and has no working link.
    Missing,
    /// The node has it, and the master's history does not.
    Lost,
}

impl Piece {
    /// The number of writes in the piece; `None` if it is unknown.
    pub fn writes(&self) -> Option<u64> {
        match self.content {
            Content::Write(_) => Some(1),
            Content::Writes(count) => Some(count),
            Content::Earlier | Content::Bytes => None,
        }
    }
}

/// A node of the shard.
#[derive(Clone, Copy)]
struct Member<'a> {
    on_stage: &'a NodeOnStage,
    node: &'a Node,
}

pub(super) fn of(
    context: &Context,
    shards: &[(u16, u16)],
    follow: &[String],
    moment: Option<&Moment>,
) -> Option<Stream> {
    if context.stage.nodes.len() > DETAILED_NODES_MAX || context.stage.seen_by.is_some() {
        return None;
    }
    let mut members = chosen_shard(context, shards, follow, moment)?;
    let master = members.remove(master_among(context, &members)?);

    // If not all fit, the nodes that differ most from the master say most.
    let shared = |member: &Member| shared_offset(master.node, member.node);
    members.sort_by_key(|member| (member.on_stage.role != RoleOnStage::Master, shared(member)));
    members.truncate(ROWS_MAX - 1);
    members.sort_by_key(|member| member.on_stage.port);

    let backlog_start = master.node.replication().backlog_start();
    let resyncs: Vec<_> = members.iter().map(|member| resync(context, member)).collect();
    let mut cuts: Vec<u64> = members.iter().filter_map(shared).chain(backlog_start).collect();
    cuts.extend(resyncs.iter().flatten().flat_map(|resync| [resync.from, resync.until]));
    let pieces = pieces::latest(master.node, &cuts);

    let others = members.iter().zip(resyncs);
    let others = others.map(|(member, resync)| row(context, master, *member, &pieces, resync));
    let others: Vec<StreamRow> = others.collect();
    let (port, offset) = (master.on_stage.port, master.on_stage.offset);
    let first = StreamRow { port, offset, pieces, needs_full_copy: false };
    Some(Stream { rows: [first].into_iter().chain(others).collect(), backlog_start })
}

/// Returns the members of the shard whose stream is shown. The choice must be steady, so it ignores
/// the lag of a healthy link, which comes and goes with every write.
fn chosen_shard<'a>(
    context: &Context<'a>,
    shards: &[(u16, u16)],
    follow: &[String],
    moment: Option<&Moment>,
) -> Option<Vec<Member<'a>>> {
    let stage = context.stage;
    let changes = moment.iter().flat_map(|moment| &moment.changes);
    let acting = changes.filter(|(_, change)| *change == Change::Stream).map(|it| it.0).next();
    let followed =
        follow.first().and_then(|key| owner_in(&stage.ring, slot_of_key(key.as_bytes())));
    let written = context.history.calls.iter().rfind(|call| call.is_write).map(|call| call.node);

    let members_of = |shard: u16| -> Vec<Member> {
        let is_member = |node: &&NodeOnStage| {
            node.role != RoleOnStage::Sentinel && shards.contains(&(node.port, shard))
        };
        let member = |on_stage: &'a NodeOnStage| {
            Some(Member { on_stage, node: &context.server(on_stage.port)?.node })
        };
        stage.nodes.iter().filter(is_member).filter_map(member).collect()
    };
    let relevance = |members: &Vec<Member>| {
        let has = |port| members.iter().any(|member| Some(member.on_stage.port) == port);
        let is_stopped = members.iter().any(|it| it.on_stage.truth != ProcessStatus::Running);
        let is_faulty = stage.faults.iter().any(|path| has(Some(path.from)) && has(Some(path.to)));
        (has(acting), has(followed), is_stopped || is_faulty, has(written))
    };

    // Of equal shards, `max_by_key` takes the last.
    let all = shards.iter().rev().map(|&(_, shard)| members_of(shard));
    all.filter(|members| members.len() > 1).max_by_key(relevance)
}

/// Returns the index of the master whose history counts.
fn master_among(context: &Context, members: &[Member]) -> Option<usize> {
    let claim = |member: &Member| {
        let (ring, port) = (&context.stage.ring, member.on_stage.port);
        let fork = member.node.replication().fork().map(|(id, _)| id);
        let has_replaced = members.iter().any(|other| {
            other.on_stage.role == RoleOnStage::Master
                && Some(other.node.replication().id()) == fork
        });
        let is_followed = members
            .iter()
            .any(|other| other.on_stage.role == RoleOnStage::Replica { of: Some(port) });
        (ring.iter().any(|arc| arc.owner == Some(port)), has_replaced, is_followed)
    };
    let masters = (0..members.len()).filter(|&at| members[at].on_stage.role == RoleOnStage::Master);
    masters.max_by_key(|&index| claim(&members[index]))
}

/// The offset up to which `other` has the history of `master`; `None` if it has another one.
fn shared_offset(master: &Node, other: &Node) -> Option<u64> {
    let (master, other) = (master.replication(), other.replication());
    match master.fork() {
        _ if other.id() == master.id() => Some(other.offset()),
        Some((id, offset)) if id == other.id() => Some(other.offset().min(offset)),
        _ => None,
    }
}

/// The range of the stream that a replica has just got in a resync.
#[derive(Clone, Copy)]
struct Resync {
    from: u64,
    until: u64,
    state: PieceState,
}

fn resync(context: &Context, replica: &Member) -> Option<Resync> {
    let (world, port) = (context.world, replica.on_stage.port);
    let recent = context.history.facts.iter().rev().take_while(|(_, event)| {
        event.at > world.origin() && world.now().since(event.at) < RESYNC_SHOWN
    });
    recent.into_iter().find_map(|(_, event)| {
        let EventKind::Fact(fact) = &event.kind else { return None };
        match **fact {
            Fact::PartialSyncGranted { replica, from, missing }
                if context.port_at(endpoint_of(replica), event.at) == port =>
            {
                Some(Resync { from, until: from + missing, state: PieceState::Resent })
            }
            Fact::FullSyncDone { offset, .. } if context.port_of(event.id.owner) == Some(port) => {
                Some(Resync { from: 0, until: offset, state: PieceState::Copied })
            }
            _ => None,
        }
    })
}

/// Whether the master has closed its link to the replica since their last resync.
pub(super) fn has_dropped(context: &Context, [master, replica]: [u16; 2]) -> bool {
    let mut facts = context.history.facts.iter().rev().map(|(_, event)| event);
    let latest = facts.find_map(|event| {
        let EventKind::Fact(fact) = &event.kind else { return None };
        let (address, is_lost) = match **fact {
            Fact::ReplicaLost { replica } => (replica, true),
            Fact::PartialSyncGranted { replica, .. } | Fact::FullSyncStarted { replica, .. } => {
                (replica, false)
            }
            _ => return None,
        };
        let is_this_link = context.port_of(event.id.owner) == Some(master)
            && context.port_at(endpoint_of(address), event.at) == replica;
        is_this_link.then_some(is_lost)
    });
    latest.unwrap_or_default()
}

fn row(
    context: &Context,
    master: Member,
    member: Member,
    pieces: &[Piece],
    resync: Option<Resync>,
) -> StreamRow {
    let (port, offset) = (member.on_stage.port, member.on_stage.offset);
    let shared = shared_offset(master.node, member.node);
    let ends = [master.on_stage.port, port];
    let is_cut = context.stage.faults.iter().any(|it| it.is_cut && [it.from, it.to] == ends);
    // A paused replica has not yet noticed that its link is closed.
    let is_dropped = member.on_stage.truth == ProcessStatus::Paused && has_dropped(context, ends);
    let is_open = !is_cut
        && !is_dropped
        && [master, member].iter().all(|it| it.on_stage.truth != ProcessStatus::Gone);
    let is_linked = member.node.replication().is_connected()
        && member.on_stage.role == RoleOnStage::Replica { of: Some(master.on_stage.port) };

    let state_of = |piece: &Piece| {
        let resync = resync.filter(|resync| resync.from < piece.end && piece.end <= resync.until);
        match Some(piece.end) <= shared {
            true => resync.map_or(PieceState::Held, |resync| resync.state),
            false if is_open && (is_linked || resync.is_some()) => PieceState::UnderWay,
            false => PieceState::Missing,
        }
    };
    let mut own: Vec<Piece> =
        pieces.iter().map(|piece| Piece { state: state_of(piece), ..piece.clone() }).collect();

    let fork = shared.filter(|&shared| shared < offset);
    let lost = fork.map_or_else(Vec::new, |fork| pieces::lost(member.node, fork));
    if !lost.is_empty() {
        own.retain(|piece| Some(piece.end) <= shared);
        own.extend(lost);
    }

    let is_out_of_reach = shared.is_none() || shared < master.node.replication().backlog_start();
    let needs_full_copy = !is_linked && (is_out_of_reach || fork.is_some());
    StreamRow { port, offset, pieces: own, needs_full_copy }
}
