//! An incident: a master has dropped a replica whose output buffer was full.

use hashslot_message::{Sentence, ToArg, sentence};
use hashslot_sim::step::Port;

use super::{Class, Problem, Rules};
use crate::evidence::Context;
use crate::evidence::world::Cluster;
use crate::{Advice, Wording};

/// The replica `node` was last disconnected because its output buffer at the master overflowed.
#[derive(Clone, Debug)]
pub struct ReplicaDropped {
    pub(super) node: Port,
    master: Port,
    causes: Vec<usize>,
}

pub fn in_trace(Context { cluster, subject, past }: Context) -> Option<Problem> {
    let master = cluster.holder(subject.node().master()?)?;
    let back = past.at(subject);
    let overflow = back.overflow_at(master.actor)?;
    let is_cause = past.chain(back.interruption_of_stream()?).contains(&overflow);
    let causes = is_cause.then(|| past.with_root(Some(overflow)))?;
    Some(ReplicaDropped { node: subject.port, master: master.port, causes }.into())
}

/// Sentences shared with `hashslot doctor`, which fills in names and values from pasted text.
impl ReplicaDropped {
    /// Says that a master has disconnected a replica whose output buffer was full.
    pub fn describe(node: impl ToArg, peer: impl ToArg) -> Sentence {
        sentence!(
            "problem-dropped",
            "{peer} dropped {node}, because its output buffer reached client-output-buffer-limit. \
             {node} had to synchronize again.",
            node,
            peer
        )
    }

    /// States the advice that avoids the problem.
    pub fn prevention() -> Sentence {
        sentence!(
            "advice-big-write",
            "Set client-output-buffer-limit for replicas well above your largest burst of writes."
        )
    }

    /// Like [`Self::describe`], if the replica has no known name.
    pub fn describe_unnamed(peer: impl ToArg) -> Sentence {
        sentence!(
            "problem-dropped",
            "{peer} dropped a replica, because its output buffer reached \
             client-output-buffer-limit. A replica had to synchronize again.",
            peer
        )
    }
}

impl Rules for ReplicaDropped {
    fn class(&self) -> Class {
        Class::separate(Class::GENERAL_LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        ReplicaDropped::describe(self.node, self.master)
    }

    fn causes(&self, _: Context) -> Option<Vec<usize>> {
        Some(self.causes.clone())
    }

    fn advice(&self, _: &Cluster) -> Option<Advice> {
        Some(Advice::Specific(ReplicaDropped::prevention()))
    }
}
