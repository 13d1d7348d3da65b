//! An incident: a slow command has blocked a master until its replica took over.

use hashslot_base::SimDuration;
use hashslot_message::{Sentence, sentence};
use hashslot_node::Fact;
use hashslot_sim::step::Port;

use super::{Class, Problem, Rules};
use crate::evidence::Context;
use crate::evidence::world::Cluster;
use crate::{Advice, Wording};

/// `node` has replaced a master that was only blocked.
#[derive(Clone, Debug)]
pub struct BlockedIntoFailover {
    pub(super) node: Port,
    pub(crate) old_master: Port,
    timeout: SimDuration,
    causes: Vec<usize>,
}

pub fn in_trace(Context { cluster, subject, past }: Context) -> Option<Problem> {
    let chain = past.chain(past.last_new_role(subject)?);
    let find =
        |is: fn(&Fact) -> bool| chain.iter().copied().find(|&at| past.fact_at(at).is_some_and(is));
    let promoted = find(|fact| matches!(fact, Fact::BecameMaster { .. }))?;
    let suspected = find(|fact| matches!(fact, Fact::PfailSet { .. }))?;
    let Fact::BecameMaster { of, .. } = past.fact_at(promoted)? else { return None };
    let old = cluster.holder(*of)?;
    let mut back = past.at(old);
    back.position = suspected;
    let blocking = back.blocking_of(old.actor).filter(|at| chain.contains(at))?;
    let new = past.trace().get(promoted)?.id.owner;
    Some(Problem::from(BlockedIntoFailover {
        node: cluster.everyone().find(|member| member.actor == new)?.port,
        old_master: old.port,
        timeout: SimDuration::from_millis(old.node().config().node_timeout_ms),
        causes: [suspected].into_iter().chain(past.with_root(Some(blocking))).collect(),
    }))
}

/// Sentences shared with `hashslot doctor`, which fills in names and values from pasted text.
impl BlockedIntoFailover {
    /// States the advice that avoids the problem.
    pub fn prevention() -> Sentence {
        sentence!(
            "advice-slow-command",
            "Avoid commands that take this long (use FLUSHALL ASYNC, UNLINK and SCAN), or raise \
             cluster-node-timeout."
        )
    }
}

impl Rules for BlockedIntoFailover {
    fn class(&self) -> Class {
        Class::separate(Class::GENERAL_LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "problem-blocked-failover",
            "{node} replaced {peer}, although {peer} was alive: a command blocked it for more than \
             the node timeout, {timeout}. Writes that it had not passed on are lost.",
            node = self.node,
            peer = self.old_master,
            timeout = self.timeout
        )
    }

    fn causes(&self, _: Context) -> Option<Vec<usize>> {
        Some(self.causes.clone())
    }

    fn advice(&self, _: &Cluster) -> Option<Advice> {
        Some(Advice::Specific(BlockedIntoFailover::prevention()))
    }
}
