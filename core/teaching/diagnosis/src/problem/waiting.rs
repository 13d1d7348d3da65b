//! A node answers CLUSTERDOWN although its table is complete: it waits after a start or a
//! partition.

use hashslot_message::{Sentence, sentence};
use hashslot_node::{Fact, Health};
use hashslot_sim::step::Port;

use super::{Class, Problem, Rank, Rules};
use crate::evidence::{Context, Observation};
use crate::obstacle::Explained;
use crate::trial::Later;
use crate::{Obstacle, Wording};

/// `node` has `cluster_state:fail`, and no other problem explains that.
#[derive(Clone, Debug)]
pub struct Waiting {
    pub(super) node: Port,
}

pub fn in_world(seen: &Observation) -> Option<Problem> {
    seen.observer.is_cluster_down().then(|| Waiting { node: seen.observer.port }.into())
}

impl Rules for Waiting {
    fn class(&self) -> Class {
        Class::reachability(Rank::Last, Class::GENERAL_LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "problem-waiting",
            "{node} waits before it serves, because it has just started or was cut off.",
            node = self.node
        )
    }

    fn causes(&self, Context { subject, past, .. }: Context) -> Option<Vec<usize>> {
        let back = past.at(subject);
        let down =
            back.own_fact(|fact| matches!(fact, Fact::StateChanged { to: Health::Fail, .. }));
        let learned = back
            .own_fact(|fact| matches!(fact, Fact::SlotsMoved { .. } | Fact::SlotsAssigned { .. }));
        Some(past.with_root(down.max(back.start_of_process(subject.actor)).or(learned)))
    }

    fn obstacle(&self, context: Context, _: Option<&Later>) -> Option<Explained> {
        let Context { subject, past, .. } = context;
        let reason = Obstacle::Specific(sentence!(
            "obstacle-clock",
            "The clock of {node} was set back, so its wait takes that much longer.",
            node = self.node
        ));
        (subject.server.clock_offset() < 0)
            .then(|| (reason, past.with_root(past.at(subject).clock_jump())))
    }
}
