//! An incident: a MEET has merged two clusters that claimed the same slots.

use hashslot_message::{Sentence, sentence};
use hashslot_node::Fact;
use hashslot_sim::step::Port;
use hashslot_view::lookback::{fact_of, is_meet};

use super::{Class, Problem, Rules};
use crate::evidence::Context;
use crate::evidence::world::Cluster;
use crate::{Advice, Wording, loss};

/// `node` has lost its slots and keys to a master of the other cluster.
#[derive(Clone, Debug)]
pub struct ClustersMerged {
    pub(super) node: Port,
    winner: Port,
    pub(crate) lost_keys: usize,
    causes: Vec<usize>,
}

pub fn in_trace(Context { cluster, subject, past }: Context) -> Option<Problem> {
    let back = past.at(subject);
    let own = subject.node().id();
    let moved = |fact: &Fact| match *fact {
        Fact::SlotsMoved { from: Some(from), to, first, .. } => Some((from, to, first)),
        _ => None,
    };
    let last = back.last(|event| fact_of(event).and_then(moved).is_some())?;
    let meet = *past.chain(last).last()?;
    let is_own = |fact: &Fact| moved(fact).is_some_and(|(from, to, _)| own == from || own == to);
    let position = back.last(|event| fact_of(event).is_some_and(is_own));
    let position = position.filter(|&at| at > meet).unwrap_or(last);
    let (from, to, slot) = moved(past.fact_at(position)?)?;
    let (loser, winner) = (cluster.current(from)?, cluster.current(to)?);
    if !past.trace().get(meet).is_some_and(is_meet)
        || back.start_of_process(subject.actor) > Some(meet)
    {
        return None;
    }
    let world = past.world_before(meet)?;
    let (had, rival) = (world.node(loser.port)?, world.node(winner.port)?);
    let were_apart = had.peer_view(to).is_none() && rival.peer_view(from).is_none();
    if !were_apart || !had.own_slots().contains(slot) || !rival.own_slots().contains(slot) {
        return None;
    }
    let lost_keys = loss::lost_keys(had.keyspace(), cluster, loss::Compare::Values).len();
    Some(
        ClustersMerged {
            node: loser.port,
            winner: winner.port,
            lost_keys,
            causes: vec![position, meet],
        }
        .into(),
    )
}

impl Rules for ClustersMerged {
    fn class(&self) -> Class {
        Class::separate(Class::GENERAL_LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "problem-merged",
            "Two clusters have merged, and both had the same slots. {peer} had the greater config \
             epoch, so {node} lost its slots and {keys}.",
            node = self.node,
            peer = self.winner,
            keys = loss::key_count(self.lost_keys)
        )
    }

    fn causes(&self, _: Context) -> Option<Vec<usize>> {
        Some(self.causes.clone())
    }

    fn advice(&self, _: &Cluster) -> Option<Advice> {
        Some(Advice::Specific(sentence!(
            "advice-merged",
            "A merge cannot be undone; restore lost keys from a backup. Send CLUSTER MEET only to \
             an empty node, or use CLUSTER RESET there first."
        )))
    }
}
