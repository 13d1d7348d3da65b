//! An incident: a replica has taken over with a config epoch that was already outdated.
//!
//! A replica keeps the epoch and the votes of its last election for four node timeouts, and wins
//! with them again (`cluster.c: clusterHandleSlaveFailover`). TAKEOVER can also pick a low epoch,
//! if the replica has missed a failover.

use hashslot_message::{Sentence, sentence};
use hashslot_node::{Fact, ReplicaReason};
use hashslot_sim::step::Port;
use hashslot_view::lookback::Lookback;

use super::{Class, Problem, Rules};
use crate::evidence::Context;
use crate::evidence::world::{Cluster, Member};
use crate::{Advice, Wording};

/// `node` became a master, and then lost its slots to an earlier claim.
#[derive(Clone, Debug)]
pub struct FailoverUndone {
    pub(super) node: Port,
    master: Port,
    epoch: u64,
    /// Whether `node` had been promoted in this epoch before.
    has_reused_votes: bool,
    causes: Vec<usize>,
}

/// Finds such a failover of the subject, or of one of its replicas.
pub fn in_trace(context: Context) -> Option<Problem> {
    let replicas = context.cluster.replicas_of(context.subject.node().known_as());
    [context.subject].into_iter().chain(replicas).find_map(|member| of_replica(member, context))
}

fn of_replica(replica: Member, Context { cluster, past, .. }: Context) -> Option<Problem> {
    let demoted = past.last_new_role(replica)?;
    let Fact::BecameReplica { of, why: ReplicaReason::SlotsTaken } = past.fact_at(demoted)? else {
        return None;
    };
    let before = |position| Lookback { position, ..past.at(replica) };
    let promoted = before(demoted).outdated_promotion(*of)?;
    let Fact::BecameMaster { epoch, .. } = past.fact_at(promoted)? else { return None };
    let is_same = |fact: &Fact| matches!(fact, Fact::BecameMaster { epoch: of, .. } if of == epoch);
    Some(Problem::from(FailoverUndone {
        node: replica.port,
        master: cluster.holder(*of)?.port,
        epoch: *epoch,
        has_reused_votes: before(promoted).own_fact(is_same).is_some(),
        causes: [vec![demoted], past.with_root(Some(promoted))].concat(),
    }))
}

impl Rules for FailoverUndone {
    fn class(&self) -> Class {
        Class::separate("planned-failover")
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "problem-failover-undone",
            "The failover of {node} was undone: it took over with epoch {epoch}, but {peer} \
             already had a newer claim.",
            node = self.node,
            epoch = self.epoch,
            peer = self.master
        )
    }

    fn causes(&self, _: Context) -> Option<Vec<usize>> {
        Some(self.causes.clone())
    }

    fn advice(&self, _: &Cluster) -> Option<Advice> {
        self.has_reused_votes.then(|| {
            Advice::Specific(sentence!(
                "advice-old-votes",
                "{node} used the votes and the epoch of its last election again. Wait four node \
                 timeouts between two failovers of the same node.",
                node = self.node
            ))
        })
    }
}
