//! An incident: a node has learned again of a peer that CLUSTER FORGET or RESET had removed.
//!
//! FORGET bans the peer for 60 s only (`cluster.c: clusterBlacklistAddNode`); RESET bans nobody.

use hashslot_message::{Sentence, sentence};
use hashslot_node::Fact;
use hashslot_sim::step::Port;
use hashslot_view::lookback::is_meet;

use super::{Class, Problem, Rules};
use crate::evidence::Context;
use crate::evidence::world::{Cluster, Member};
use crate::trial::FORGET_BAN;
use crate::{Advice, Wording};

/// `node` knows `peer` again, and the user has not asked for that.
#[derive(Clone, Debug)]
pub struct ForgetUndone {
    pub(super) node: Port,
    peer: Port,
    pub(crate) was_reset: bool,
    /// Whether `peer` has introduced itself while the ban lasted, which only Valkey does.
    is_during_ban: bool,
    causes: Vec<usize>,
}

pub fn in_trace(Context { cluster, subject, past }: Context) -> Option<Problem> {
    let back = past.at(subject);
    let is_removal =
        |fact: &Fact| matches!(fact, Fact::PeerForgotten { .. } | Fact::NodeReset { .. });
    let forgotten = back.own_fact(is_removal)?;
    let is_back = |peer: &Member| peer.port != subject.port && subject.knows(*peer);
    let (peer, was_reset) = match *past.fact_at(forgotten)? {
        Fact::PeerForgotten { peer } => (cluster.current(peer).filter(is_back)?, false),
        _ => {
            // After a hard reset, or one of their own, the others know the node only by a MEET.
            let then = past.world_before(forgotten)?;
            let has_remembered = |peer: &Member| {
                then.node(peer.port).is_some_and(|it| it.peer_view(subject.node().id()).is_some())
                    && past.at(*peer).own_fact(is_removal) < Some(forgotten)
            };
            (cluster.members().filter(is_back).find(has_remembered)?, true)
        }
    };
    if back.last(is_meet) > Some(forgotten) || past.last_new_role(subject) > Some(forgotten) {
        return None;
    }

    let learned = back.discovery_of(peer.node().id()).filter(|&learned| learned > forgotten);
    let causes = learned.into_iter().chain(past.with_root(Some(forgotten))).collect();
    let is_during_ban = learned.is_some_and(|learned| {
        let [began, ended] = [forgotten, learned].map(|at| past.trace().get(at).map(|it| it.at));
        matches!(past.fact_at(learned), Some(Fact::PeerLearned { from: None, .. }))
            && ended < began.map(|began| began + FORGET_BAN)
    });
    Some(
        ForgetUndone { node: subject.port, peer: peer.port, was_reset, is_during_ban, causes }
            .into(),
    )
}

impl Rules for ForgetUndone {
    fn class(&self) -> Class {
        Class::separate("growing-and-shrinking")
    }

    fn sentence(&self, _: Wording) -> Sentence {
        if self.was_reset {
            return sentence!(
                "problem-forget-undone",
                "{node} is back in the cluster. CLUSTER RESET made it forget the others, but they \
                 still knew it, and have met it again.",
                node = self.node
            );
        }
        if self.is_during_ban {
            return sentence!(
                "problem-forget-undone",
                "{node} knows {peer} again. CLUSTER FORGET keeps out only gossip about a node. \
                 {peer} was still running, and has introduced itself.",
                node = self.node,
                peer = self.peer
            );
        }
        sentence!(
            "problem-forget-undone",
            "{node} knows {peer} again. CLUSTER FORGET keeps a node out for only 60 s. After that, \
             the node itself or any node that still knows it can bring it back.",
            node = self.node,
            peer = self.peer
        )
    }

    fn causes(&self, _: Context) -> Option<Vec<usize>> {
        Some(self.causes.clone())
    }

    fn advice(&self, cluster: &Cluster) -> Option<Advice> {
        let peer = if self.was_reset { self.node } else { self.peer };
        let advice = match cluster.member(peer).is_some_and(Member::is_stopped) {
            true => sentence!(
                "advice-forget-everywhere",
                "Send CLUSTER FORGET to every node within 60 s, also to the replicas. One node \
                 that still lists {peer} is enough to bring it back.",
                peer
            ),
            false => sentence!(
                "advice-forget-everywhere",
                "Stop {peer} first. Then send CLUSTER FORGET to all other nodes within 60 s.",
                peer
            ),
        };
        Some(Advice::Specific(advice))
    }
}
