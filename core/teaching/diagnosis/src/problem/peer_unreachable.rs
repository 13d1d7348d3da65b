//! A node does not reach a peer, and the cluster still serves.

use hashslot_message::{Sentence, sentence};
use hashslot_sim::step::Port;

use super::{Class, Problem, Rank, Rules};
use crate::evidence::{Context, NodeTable, Roster};
use crate::obstacle::barrier::Traffic;
use crate::obstacle::{Explained, barrier};
use crate::paste::Assessment;
use crate::trial::Later;
use crate::{Obstacle, Wording, cause};

/// `node` has flagged a running peer as failing, or has no link to a peer.
#[derive(Clone, Debug)]
pub struct PeerUnreachable {
    pub(super) node: Port,
    peer: Port,
}

pub fn in_table(table: &NodeTable) -> Option<Problem> {
    let peer = table.entries.iter().find(|entry| entry.is_flagged && entry.is_up)?.port?;
    Some(PeerUnreachable { node: table.observer, peer }.into())
}

/// Finds the pasted entries whose link is `disconnected`, but that are not flagged as failing yet.
pub fn without_link(roster: &Roster) -> Vec<Problem> {
    let unlinked = roster.select(|node, entry| !node.is_linked && !entry.is_flagged);
    unlinked
        .into_iter()
        .map(|peer| PeerUnreachable { node: roster.myself(), peer }.into())
        .collect()
}

impl Rules for PeerUnreachable {
    fn class(&self) -> Class {
        Class::reachability(Rank::Contact, Class::GENERAL_LESSON)
    }

    fn sentence(&self, wording: Wording) -> Sentence {
        let (node, peer) = (self.node, self.peer);
        match wording {
            Wording::World => sentence!(
                "problem-peer-unreachable",
                "{node} cannot reach {peer}, although {peer} is running.",
                node,
                peer
            ),
            Wording::Paste => {
                sentence!("problem-peer-unreachable", "{node} cannot reach {peer}.", node, peer)
            }
        }
    }

    fn nodes(&self) -> Option<Vec<Port>> {
        Some(vec![self.peer, self.node])
    }

    fn causes(&self, Context { cluster, subject, past }: Context) -> Option<Vec<usize>> {
        Some(cause::of_silence(cluster, subject, cluster.member(self.peer)?, past))
    }

    fn obstacle(&self, context: Context, _: Option<&Later>) -> Option<Explained> {
        barrier::explain_to(context, self.peer, Traffic::probes_of(context.subject))
    }

    fn assess(&self, _: &NodeTable, roster: &Roster) -> Assessment {
        if roster.entry(self.peer).is_up {
            return Assessment::of_separation(roster, self.node, self.peer);
        }
        let assessment = Assessment::new(Obstacle::NoAnswer { peer: self.peer }, Vec::new());
        Assessment { nodes: Some(vec![self.peer]), ..assessment }
    }
}
