//! The masters as crowns, each with its reason, and the votes of elections as tokens.

use hashslot_node::Fact;
use hashslot_sim::event::EventKind;
use serde::{Deserialize, Serialize};

use super::peers;
use crate::scene::{Candidacy, Context, NodeScene};
use crate::{NodeOnStage, ProcessStatus, RoleOnStage};

/// The claim of one node to be the master of its shard.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Crown {
    /// The node.
    pub port: u16,
    /// The config epoch of its claim.
    pub epoch: u64,
    /// How it became a master.
    pub succession: Succession,
    /// Whether another claim to its slots has a higher config epoch.
    pub is_outdated: bool,
    /// Whether another node of the shard has a crown too, or has stopped as a master.
    pub has_predecessor: bool,
    /// Whether another node of the shard has a crown too.
    pub has_rival: bool,
}

/// The way in which a node became a master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Succession {
    /// It has been one since its process started, or for longer than the history reaches.
    Founded,
    /// It has won an election.
    Elected,
    /// It has asked nobody, as a design lets it.
    Unasked,
    /// An operator or a Sentinel has promoted it.
    Appointed,
}

/// The votes for one candidate in one epoch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Election {
    /// The replica that asks.
    pub candidate: u16,
    /// The number of the election.
    pub epoch: u64,
    /// The votes that win it.
    pub needed: u64,
    /// The votes that were cast, in their order.
    pub tokens: Vec<Token>,
}

/// A vote that was cast.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Token {
    /// The master that has cast it.
    pub voter: u16,
    /// Whether the candidate has counted it.
    pub has_arrived: bool,
}

pub(super) fn of(context: &Context, shards: &[(u16, u16)]) -> Vec<Crown> {
    let stage = context.stage;
    // Where all nodes are masters, a crown would say nothing.
    if shards.iter().all(|(port, shard)| port == shard) {
        return Vec::new();
    }

    let owns = |port: u16| stage.ring.iter().any(|arc| arc.owner == Some(port));
    let masters = || stage.nodes.iter().filter(|node| node.role == RoleOnStage::Master);
    let others = |port: u16| masters().filter(move |it| peers(shards, port).any(|p| p == it.port));

    // A stopped master keeps its crown until it is replaced.
    let claims = |node: &&NodeOnStage| match (node.truth, stage.ring.is_empty()) {
        (ProcessStatus::Gone, true) => others(node.port).next().is_none(),
        (ProcessStatus::Gone, false) => owns(node.port),
        (_, is_standalone) => is_standalone || !node.slots.is_empty(),
    };
    let crown = |node: &NodeOnStage| Crown {
        port: node.port,
        epoch: node.config_epoch,
        succession: succession(context, node.port),
        is_outdated: !stage.ring.is_empty() && !owns(node.port),
        has_predecessor: others(node.port).next().is_some(),
        has_rival: others(node.port).any(|other| claims(&other)),
    };
    masters().filter(claims).map(crown).collect()
}

fn succession(context: &Context, port: u16) -> Succession {
    let (mut succession, mut cause) = (Succession::Founded, Succession::Appointed);
    for (_, fact) in context.facts_at(port) {
        match fact {
            Fact::ElectionWon { .. } => cause = Succession::Elected,
            Fact::DecidedAlone { .. } => cause = Succession::Unasked,
            Fact::BecameMaster { .. } | Fact::Reassigned { .. } => {
                succession = std::mem::replace(&mut cause, Succession::Appointed);
            }
            _ => {}
        }
    }
    succession
}

pub(super) fn elections(context: &Context, nodes: &[NodeScene], crowns: &[Crown]) -> Vec<Election> {
    // A vote takes a millisecond. Its tokens stay for as long as the old master is in the picture.
    let matters = |node: &&NodeScene| {
        let explains = |crown: &Crown| {
            crown.port == node.port
                && crown.succession == Succession::Elected
                && crown.has_predecessor
                && (!crown.is_outdated || crown.has_rival)
        };
        let is_recent = matches!(
            node.opinions.candidacy,
            Some(Candidacy::Asking { .. } | Candidacy::Won { .. } | Candidacy::Expired { .. })
        );
        is_recent || crowns.iter().any(explains)
    };
    nodes.iter().filter(matters).filter_map(|node| last_election(context, node.port)).collect()
}

fn last_election(context: &Context, candidate: u16) -> Option<Election> {
    let own = context.facts_at(candidate);
    let (epoch, mut needed) = own.iter().rev().find_map(|(_, fact)| match **fact {
        Fact::ElectionStarted { epoch, needed } => Some((epoch, needed)),
        _ => None,
    })?;

    let mut counted = Vec::new();
    for (_, fact) in &own {
        if let Fact::VoteReceived { from, epoch: voted, needed: latest, .. } = **fact
            && voted == epoch
        {
            counted.extend(context.ports.get(from));
            needed = latest;
        }
    }

    let tokens = context.history.facts.iter().filter_map(|(_, event)| {
        let EventKind::Fact(fact) = &event.kind else { return None };
        let Fact::VoteGranted { to, epoch: voted } = **fact else { return None };
        let voter = context.port_of(event.id.owner)?;
        (voted == epoch && context.ports.get(to) == Some(candidate))
            .then(|| Token { voter, has_arrived: counted.contains(&voter) })
    });
    Some(Election { candidate, epoch, needed, tokens: tokens.collect() })
}
