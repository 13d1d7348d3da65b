//! An incident: a replica has answered CLUSTER FAILOVER with OK, and has then given up.

use hashslot_message::{Sentence, sentence};
use hashslot_node::{Fact, VoteRefused};
use hashslot_sim::step::Port;

use super::{Class, Problem, Rules};
use crate::evidence::Context;
use crate::evidence::world::{Cluster, Member};
use crate::{Advice, Wording};

/// The last manual failover of the replica `node` has timed out.
#[derive(Clone, Debug)]
pub struct FailoverGivenUp {
    pub(super) node: Port,
    causes: Vec<usize>,
}

/// Finds such a failover of the subject, or of one of its replicas.
pub fn in_trace(context: Context) -> Option<Problem> {
    let replicas = context.cluster.replicas_of(context.subject.node().known_as());
    [context.subject].into_iter().chain(replicas).find_map(|member| of_replica(member, context))
}

fn of_replica(replica: Member, Context { past, .. }: Context) -> Option<Problem> {
    let back = past.at(replica);
    let accepted = back.own_fact(|fact| matches!(fact, Fact::FailoverAccepted { .. }))?;
    let ended = back.own_fact(|fact| matches!(fact, Fact::FailoverTimedOut { .. }))?;
    if ended < accepted || past.last_new_role(replica) > Some(accepted) {
        return None;
    }

    // The reason is a refusal during the attempt. Nodes without slots refuse every vote.
    let id = replica.node().id();
    let is_refusal = |&at: &usize| match past.fact_at(at) {
        Some(Fact::VoteRefused { to, why }) => *to == id && *why != VoteRefused::NoSlots,
        Some(Fact::HandoverRefused { by, .. }) => *by == id,
        Some(Fact::ElectionImpossible { .. }) => {
            past.trace().get(at).is_some_and(|event| event.id.owner == replica.actor)
        }
        _ => false,
    };
    let refusal = (accepted..ended).find(is_refusal);
    let causes = refusal.into_iter().chain(past.with_root(Some(ended))).collect();
    Some(FailoverGivenUp { node: replica.port, causes }.into())
}

impl Rules for FailoverGivenUp {
    fn class(&self) -> Class {
        Class::separate("planned-failover")
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "problem-failover-given-up",
            "The manual failover of {node} has failed, although the command answered OK.",
            node = self.node
        )
    }

    fn causes(&self, _: Context) -> Option<Vec<usize>> {
        Some(self.causes.clone())
    }

    fn advice(&self, _: &Cluster) -> Option<Advice> {
        Some(Advice::Specific(sentence!(
            "advice-check-role",
            "OK only means that the failover has begun. Check ROLE afterwards."
        )))
    }
}
