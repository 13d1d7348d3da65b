//! An incident: a master was replaced while it loaded its data, or because its disk was full.

use hashslot_message::{Sentence, sentence};
use hashslot_node::Work;
use hashslot_sim::step::Port;
use hashslot_view::lookback::is_role_change;

use super::{Class, Problem, Rules};
use crate::evidence::Context;
use crate::evidence::world::Cluster;
use crate::{Advice, Wording};

/// `node` has lost its role as a master to a long load or a failed write.
#[derive(Clone, Debug)]
pub struct ReplacedDuringWork {
    pub(super) node: Port,
    was_loading: bool,
    causes: Vec<usize>,
}

pub fn in_trace(Context { cluster, subject, past }: Context) -> Option<Problem> {
    let back = past.at(subject);
    let change = back.own_fact(is_role_change)?;
    let (at, was_loading) =
        past.chain(change).into_iter().find_map(|at| match past.fact_at(at)?.work()? {
            Work::LoadStarted { .. } => Some((at, true)),
            Work::WriteFailed(_) => Some((at, false)),
            _ => None,
        })?;
    let owner = past.trace().get(at)?.id.owner;
    let node = cluster.everyone().find(|member| member.actor == owner)?.port;
    (back.start_of_process(subject.actor) < Some(change))
        .then(|| ReplacedDuringWork { node, was_loading, causes: past.with_root(Some(at)) }.into())
}

impl Rules for ReplacedDuringWork {
    fn class(&self) -> Class {
        Class::separate(Class::GENERAL_LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        match self.was_loading {
            true => sentence!(
                "problem-replaced-loading",
                "The master {peer} was replaced while it was loading its data.",
                peer = self.node
            ),
            false => sentence!(
                "problem-replaced-disk",
                "The master {peer} was replaced, because its disk was full.",
                peer = self.node
            ),
        }
    }

    fn causes(&self, _: Context) -> Option<Vec<usize>> {
        Some(self.causes.clone())
    }

    fn advice(&self, _: &Cluster) -> Option<Advice> {
        Some(Advice::Specific(match self.was_loading {
            true => sentence!(
                "advice-planned-restart",
                "Let a replica take over before you restart a master with much data."
            ),
            false => sentence!(
                "advice-watch-disk",
                "Free the disk of the old master, and watch the free space of all nodes."
            ),
        }))
    }
}
