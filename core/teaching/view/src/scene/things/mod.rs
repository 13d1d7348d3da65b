//! The things of the picture: keys, cables, beliefs, votes and crowns.
//!
//! All of them are read from the state of the run, never from a lesson. The page, the figures and
//! the text alternative draw this one model. Nodes are given by their ports.

mod answers;
mod beliefs;
mod cables;
mod crossing;
mod crowns;
mod deliveries;
mod pointed;
mod sides;
mod tiles;

use hashslot_base::SlotRange;
use serde::{Deserialize, Serialize};

use super::{Context, Journal, NodeScene};
use crate::ProcessStatus;
pub use answers::{Answer, AnswerKind};
pub use beliefs::Belief;
pub use cables::{Cable, CableState};
pub use crossing::Crossing;
pub use crowns::{Crown, Election, Succession, Token};
pub use deliveries::{Content, Delivery};
pub use pointed::{CardPart, Pointed};
pub use tiles::{KeyWay, NodeTiles, Tile, TileState};

/// The things at one instant. A large cluster and another node's view have only `sides`, if any.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Things {
    /// The keys of each node, if the run has customers.
    pub tiles: Vec<NodeTiles>,
    /// The way from the name of the lesson's key to its server, if the run has customers.
    pub way: Option<KeyWay>,
    /// The link of each replica.
    pub cables: Vec<Cable>,
    /// The one belief of each node that matters now, if it has any.
    pub beliefs: Vec<(u16, Belief)>,
    /// The slot ranges that have an owner, by each node that does not know who it is.
    pub gaps: Vec<(u16, SlotRange)>,
    /// The masters, in a run that has replicas.
    pub crowns: Vec<Crown>,
    /// The elections that are under way, or that explain a crown.
    pub elections: Vec<Election>,
    /// The bus messages that explain what nodes know.
    pub deliveries: Vec<Delivery>,
    /// The big key that is on its way to another node.
    pub crossing: Option<Crossing>,
    /// The nodes on each side of a partition, the smallest side first; empty without one.
    pub sides: Vec<Vec<u16>>,
    /// The last answer that each named client has had.
    pub answers: Vec<Answer>,
    /// The shard with a fault, if there is exactly one.
    pub troubled_shard: Option<u16>,
}

impl Things {
    /// The keys of the node at `port`.
    pub fn tiles_of(&self, port: u16) -> Option<&NodeTiles> {
        self.tiles.iter().find(|tiles| tiles.port == port)
    }

    /// The link of the replica at `port`.
    pub fn cable_of(&self, port: u16) -> Option<&Cable> {
        self.cables.iter().find(|cable| cable.replica == port)
    }

    /// The belief of the node at `port`.
    pub fn belief_of(&self, port: u16) -> Option<Belief> {
        self.beliefs.iter().find(|(believer, _)| *believer == port).map(|&(_, belief)| belief)
    }

    /// The crown of the node at `port`.
    pub fn crown_of(&self, port: u16) -> Option<&Crown> {
        self.crowns.iter().find(|crown| crown.port == port)
    }

    /// The election in which the node at `port` is the candidate.
    pub fn election_of(&self, port: u16) -> Option<&Election> {
        self.elections.iter().find(|election| election.candidate == port)
    }

    /// Whether a partition lies between two nodes.
    pub fn are_apart(&self, one: u16, other: u16) -> bool {
        self.sides.iter().any(|side| side.contains(&one) != side.contains(&other))
    }
}

/// The other nodes of the shard of `port`.
fn peers(shards: &[(u16, u16)], port: u16) -> impl Iterator<Item = u16> {
    let own = shards.iter().find(|(node, _)| *node == port).map(|&(_, shard)| shard);
    let others = shards.iter().filter(move |&&(node, shard)| node != port && Some(shard) == own);
    others.map(|&(node, _)| node)
}

pub(super) fn of(
    context: &Context,
    journal: &Journal,
    (nodes, shards): (&[NodeScene], &[(u16, u16)]),
    follow: &[String],
) -> Things {
    if context.stage.seen_by.is_some() {
        return Things::default();
    }
    let sides = sides::of(context.stage);
    if nodes.is_empty() {
        return Things { sides, ..Things::default() };
    }

    let cables = cables::of(context, nodes);
    let crowns = crowns::of(context, shards);
    let elections = crowns::elections(context, nodes, &crowns);
    let tiles = tiles::of(context, shards);
    let has_losses = |port: u16| tiles.iter().any(|it| it.port == port && !it.lost.is_empty());
    let ports = nodes.iter().map(|node| node.port).filter(|&port| !has_losses(port));
    let losers = Vec::from_iter(ports.filter(|&port| peers(shards, port).any(has_losses)));

    Things {
        tiles,
        way: tiles::way(context, follow),
        beliefs: beliefs::of(context, journal, nodes, (&elections, &losers)),
        gaps: beliefs::gaps(context),
        deliveries: deliveries::of(context, journal, nodes, &elections),
        crossing: crossing::of(context, nodes),
        answers: answers::of(context),
        troubled_shard: troubled_shard(context, shards, &cables),
        cables,
        crowns,
        elections,
        sides,
    }
}

fn troubled_shard(context: &Context, shards: &[(u16, u16)], cables: &[Cable]) -> Option<u16> {
    let is_troubled = |port: u16| {
        let mut nodes = context.stage.nodes.iter();
        let mut cuts = context.stage.faults.iter().filter(|fault| fault.is_cut);

        nodes.any(|node| node.port == port && node.truth != ProcessStatus::Running)
            || cuts.any(|cut| cut.from == port && peers(shards, port).any(|peer| peer == cut.to))
            || cables.iter().any(|it| it.replica == port && it.state != CableState::Whole)
    };

    let mut troubled = shards.iter().filter(|(port, _)| is_troubled(*port)).map(|it| it.1);
    troubled.next().filter(|&first| troubled.all(|other| other == first))
}
