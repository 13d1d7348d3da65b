//! The one belief of each node that matters now.
//!
//! A node has an opinion of every peer. Only some decide anything: those of masters about masters,
//! and that of a replica about its own master.

use hashslot_base::{SimDuration, SlotRange};
use hashslot_node::{Design, Fact, FullSyncReason, Health, Opinion, ReplicaReason, VoteRefused};
use hashslot_sim::requests::OrderFate;
use serde::{Deserialize, Serialize};

use super::Election;
use super::deliveries::{GOSSIP_SHOWN, learnings};
use super::tiles::ORDERS_MAX;
use crate::scene::{Candidacy, Context, Journal, NodeScene, Suspicion, Vote};
use crate::{NodeOnStage, ProcessStatus, RoleOnStage};

/// How long a node says why it has stepped down, or that it has lost its dataset.
const STEP_DOWN_SHOWN: SimDuration = SimDuration::from_secs(15);

/// The time for which news matters more than a gap in the table.
const NEWS_FRESH: SimDuration = SimDuration::from_millis(500);

/// What a node believes, or is about to do because of that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Belief {
    /// `peer` has been silent for `waited` of the node's `timeout`.
    Waits { peer: u16, waited: SimDuration, timeout: SimDuration },
    /// The timer for `peer` has run out. The node knows of `agreeing` of all `masters` that say so.
    Suspects { peer: u16, agreeing: u64, masters: u64 },
    /// The node has flagged `peer` FAIL.
    HasFailed { peer: u16 },
    /// The node still hears `peer`, whom another node suspects.
    Hears { peer: u16 },
    /// The node, a master, misses this many other masters.
    Misses { count: usize },
    /// The node, a master, misses most masters, and therefore refuses all keys.
    IsInMinority,
    /// The replica will ask for votes after `left`. `rank` replicas have more data.
    AwaitsTurn { rank: u64, left: SimDuration },
    /// The replica asks for votes.
    AsksForVotes,
    /// The replica asks for votes, but the link to `voter`, whose vote it lacks, is cut.
    CannotAsk { voter: u16 },
    /// The replica's election has ended without a majority.
    WasNotElected,
    /// The replica's copy is too old for an election.
    IsTooOld,
    /// The node has just won its election.
    WasElected,
    /// The node has replaced its master without an election.
    TookOver,
    /// The master has just voted for `candidate`.
    Voted { candidate: u16 },
    /// The master has just denied its vote to `candidate`, because it has voted for another.
    Refused { candidate: u16 },
    /// The node has heard the claim of `winner`, and has become its replica.
    SteppedDown { winner: u16 },
    /// A full resync from `master` has just replaced the replica's dataset, and orders are lost.
    Overwritten { master: u16 },
    /// The node knows no owner of some slots, and therefore refuses all keys. `unheard` is their
    /// owner, if the node knows it only from gossip.
    LacksOwner { unheard: Option<u16> },
    /// A ping or pong from `source` has told the node of `peer`.
    Learned { peer: u16, source: u16 },
}

/// `losers` are the nodes whose shard has lost orders that another of its nodes confirmed.
pub(super) fn of(
    context: &Context,
    journal: &Journal,
    nodes: &[NodeScene],
    (elections, losers): (&[Election], &[u16]),
) -> Vec<(u16, Belief)> {
    let running = || {
        let all = context.stage.nodes.iter().filter(|node| node.truth == ProcessStatus::Running);
        all.filter_map(|node| Some((node, nodes.iter().find(|scene| scene.port == node.port)?)))
    };
    let suspected: Vec<u16> = running()
        .flat_map(|(node, scene)| doubts(context, node, scene))
        .filter(|doubt| doubt.flag != Opinion::Ok)
        .map(|doubt| doubt.peer)
        .collect();

    let belief = |(node, scene): (&NodeOnStage, &NodeScene)| {
        let belief = of_election(context, node, scene, elections)
            .or_else(|| of_refusal(context, node.port, scene))
            .or_else(|| of_resync(context, node.port).filter(|_| losers.contains(&node.port)))
            .or_else(|| of_step_down(context, node))
            .or_else(|| of_failure(context, node, scene))
            .or_else(|| of_witness(context, node, &suspected))
            .or_else(|| of_gossip(context, journal, node.port, NEWS_FRESH))
            .or_else(|| of_table(context, node, scene))
            .or_else(|| of_gossip(context, journal, node.port, GOSSIP_SHOWN))?;
        Some((node.port, belief))
    };
    running().filter_map(belief).collect()
}

fn of_election(
    context: &Context,
    node: &NodeOnStage,
    scene: &NodeScene,
    elections: &[Election],
) -> Option<Belief> {
    if let Some(Vote::Granted { to, .. }) = scene.opinions.vote.filter(|_| !node.slots.is_empty()) {
        return Some(Belief::Voted { candidate: to });
    }

    Some(match scene.opinions.candidacy? {
        Candidacy::Waiting { left, .. } if context.world.designs().has(Design::NoRank) => {
            Belief::AwaitsTurn { rank: 0, left }
        }
        Candidacy::Waiting { rank, left } => Belief::AwaitsTurn { rank, left },
        Candidacy::Asking { .. } if node.slots.is_empty() => {
            let election = elections.iter().find(|it| it.candidate == node.port);
            let voter = election.and_then(|it| unreachable_voter(context, it));
            voter.map_or(Belief::AsksForVotes, |voter| Belief::CannotAsk { voter })
        }
        Candidacy::Asking { .. } | Candidacy::Won { .. } => Belief::WasElected,
        Candidacy::Expired { .. } => Belief::WasNotElected,
        Candidacy::DataTooOld => Belief::IsTooOld,
        Candidacy::Unasked => Belief::TookOver,
    })
}

/// A running master that the candidate cannot reach, if the others are too few for a majority.
fn unreachable_voter(context: &Context, election: &Election) -> Option<u16> {
    let stage = context.stage;
    let votes =
        |node: &&NodeOnStage| node.truth == ProcessStatus::Running && !node.slots.is_empty();
    let is_missed = |&voter: &u16| {
        let ends = (election.candidate, voter);
        stage.faults.iter().any(|it| it.is_cut && (it.from, it.to) == ends)
            && election.tokens.iter().all(|it| it.voter != voter)
    };

    let voters = stage.nodes.iter().filter(votes).map(|node| node.port);
    let (missed, others): (Vec<u16>, Vec<u16>) = voters.partition(is_missed);
    missed.first().copied().filter(|_| (others.len() as u64) < election.needed)
}

fn of_resync(context: &Context, port: u16) -> Option<Belief> {
    let facts = context.facts_at(port);
    let (event, fact) = facts.iter().rfind(|(_, it)| matches!(it, Fact::FullSyncDone { .. }))?;
    let Fact::FullSyncDone { of, .. } = **fact else { return None };
    let master = context.ports.get(of)?;

    // A replica without a history had nothing to lose.
    let reason = context.facts_at(master).into_iter().rev().find_map(|(_, fact)| match *fact {
        Fact::FullSyncStarted { replica, why } if replica.port == port => Some(why),
        _ => None,
    });
    let is_recent = context.world.now().since(event.at) < STEP_DOWN_SHOWN;
    if reason? == FullSyncReason::FirstSync || !is_recent {
        return None;
    }

    // A resync from before the lost orders has nothing to do with them.
    let mut orders = context.world.requests().orders().take(ORDERS_MAX);
    let has_lost = orders.any(|order| order.fate == OrderFate::Lost && order.at < event.at);
    has_lost.then_some(Belief::Overwritten { master })
}

/// The candidate that the master has last refused, if that was because of an earlier vote.
fn of_refusal(context: &Context, port: u16, scene: &NodeScene) -> Option<Belief> {
    let Vote::Refused { to: candidate } = scene.opinions.vote? else { return None };
    let why = context.facts_at(port).into_iter().rev().find_map(|(_, fact)| match *fact {
        Fact::VoteRefused { why, .. } => Some(why),
        _ => None,
    })?;

    let has_voted =
        matches!(why, VoteRefused::AlreadyVoted { .. } | VoteRefused::VotedRecently { .. });
    has_voted.then_some(Belief::Refused { candidate })
}

fn of_step_down(context: &Context, node: &NodeOnStage) -> Option<Belief> {
    let facts = context.facts_at(node.port);
    let is_new_role = |fact: &Fact| matches!(fact, Fact::BecameReplica { .. });
    let (event, fact) = facts.iter().rfind(|(_, fact)| is_new_role(fact))?;
    let Fact::BecameReplica { of, why: ReplicaReason::SlotsTaken } = **fact else { return None };

    let is_recent = context.world.now().since(event.at) < STEP_DOWN_SHOWN;
    let winner = context.ports.get(of)?;
    (is_recent && node.role == RoleOnStage::Replica { of: Some(winner) })
        .then_some(Belief::SteppedDown { winner })
}

/// Whether the opinions of masters count. Under one design, only those of replicas do.
fn is_witness(context: &Context, node: &NodeOnStage) -> bool {
    !node.slots.is_empty() && !context.world.designs().has(Design::DecidesAlone)
}

/// The masters that `node` misses, if its opinion of them decides anything.
fn doubts<'a>(
    context: &'a Context,
    node: &'a NodeOnStage,
    scene: &'a NodeScene,
) -> impl Iterator<Item = &'a Suspicion> {
    // A master that was replaced after its death neither owns slots nor claims them, and a node
    // behind a wall has not heard of new masters.
    let serves_slots = |port: u16| {
        let Some(peer) = context.stage.nodes.iter().find(|it| it.port == port) else {
            return false;
        };
        let owns = context.stage.ring.iter().any(|arc| arc.owner == Some(port));
        let claims = peer.truth != ProcessStatus::Gone && !peer.slots.is_empty();

        let view = peer.opinions.iter().find(|view| view.by == node.port);
        (owns || claims) && view.is_some_and(|view| view.role == RoleOnStage::Master)
    };

    scene.suspicions.iter().filter(move |doubt| {
        let matters = match node.role {
            RoleOnStage::Replica { of } => of == Some(doubt.peer),
            _ => is_witness(context, node) && serves_slots(doubt.peer),
        };
        matters && (doubt.is_waiting() || doubt.flag != Opinion::Ok)
    })
}

fn of_failure(context: &Context, node: &NodeOnStage, scene: &NodeScene) -> Option<Belief> {
    let doubts: Vec<&Suspicion> = doubts(context, node, scene).collect();
    let gravest = doubts.iter().max_by_key(|it| (it.flag != Opinion::Ok, it.waited))?;
    let Suspicion { peer, masters, .. } = **gravest;

    let flagged = doubts.iter().filter(|doubt| doubt.flag != Opinion::Ok).count();
    let designs = context.world.designs();
    let has_rule = !designs.has(Design::CountsTheLiving) && !designs.has(Design::MinorityServes);
    let is_in_minority = has_rule && node.health == Health::Fail && 2 * flagged as u64 >= masters;
    Some(match gravest.flag {
        _ if is_in_minority && node.role == RoleOnStage::Master => Belief::IsInMinority,
        Opinion::Ok => {
            let timeout = SimDuration::from_millis(scene.opinions.timeout_ms);
            Belief::Waits { peer, waited: gravest.waited?.min(timeout), timeout }
        }
        _ if flagged > 1 => Belief::Misses { count: flagged },
        Opinion::Fail => Belief::HasFailed { peer },
        _ => Belief::Suspects { peer, agreeing: gravest.count(), masters },
    })
}

fn of_witness(context: &Context, node: &NodeOnStage, suspected: &[u16]) -> Option<Belief> {
    let stage = context.stage;
    let is_audible = |peer: &&u16| {
        let ends = [**peer, node.port];
        let is_cut = stage.faults.iter().any(|it| it.is_cut && [it.from, it.to] == ends);
        let runs = |it: &NodeOnStage| it.port == **peer && it.truth == ProcessStatus::Running;
        **peer != node.port && !is_cut && stage.nodes.iter().any(runs)
    };

    let peer = *suspected.iter().filter(|_| is_witness(context, node)).find(is_audible)?;
    Some(Belief::Hears { peer })
}

fn of_table(context: &Context, node: &NodeOnStage, scene: &NodeScene) -> Option<Belief> {
    let table = &context.server(node.port)?.node;
    let is_affected = node.health == Health::Fail && !scene.opinions.knows.is_empty();

    let mut arcs = context.stage.ring.iter().filter(|_| is_affected);
    let gap = arcs.find(|arc| table.owner_of(arc.slots.first).is_none())?;

    let owner = context.stage.nodes.iter().find(|other| Some(other.port) == gap.owner);
    let is_unheard = |owner: &&NodeOnStage| {
        owner.opinions.iter().any(|view| view.by == node.port && view.heard_ago_ms().is_none())
    };
    Some(Belief::LacksOwner { unheard: owner.filter(is_unheard).map(|owner| owner.port) })
}

/// The most gaps of one node.
const GAPS_MAX: usize = 8;

pub(super) fn gaps(context: &Context) -> Vec<(u16, SlotRange)> {
    let mut gaps = Vec::new();
    for node in context.stage.nodes.iter().filter(|node| node.truth == ProcessStatus::Running) {
        let Some(server) = context.server(node.port) else { continue };
        let owned = context.stage.ring.iter().filter(|arc| arc.owner.is_some());
        let unknown = owned.filter(|arc| server.node.owner_of(arc.slots.first).is_none());
        gaps.extend(unknown.take(GAPS_MAX).map(|arc| (node.port, arc.slots)));
    }
    gaps
}

/// The latest name that gossip has brought to the node at `port` within `span`.
fn of_gossip(context: &Context, journal: &Journal, port: u16, span: SimDuration) -> Option<Belief> {
    let mut own = learnings(context, journal, span).into_iter().filter(|it| it.node == port);
    own.find_map(|it| Some(Belief::Learned { peer: it.peer, source: it.source? }))
}
