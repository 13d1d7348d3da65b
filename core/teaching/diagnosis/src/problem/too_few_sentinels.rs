//! A Sentinel reaches too few others to lead a failover.

use hashslot_message::{Sentence, ToArg, sentence};
use hashslot_sim::step::Port;

use super::{Class, Problem, Rank, Rules};
use crate::action::{Failover, NodeAction};
use crate::evidence::world::{Cluster, Member};
use crate::evidence::{Context, Observation};
use crate::obstacle::{Explained, SentinelVotes, sentinel};
use crate::trial::Later;
use crate::{Action, Wording};

/// `node`, a Sentinel, could not be elected for a failover.
#[derive(Clone, Debug)]
pub struct TooFewSentinels {
    pub(super) node: Port,
    /// The name under which the master is monitored.
    name: String,
}

pub fn in_world(seen: &Observation) -> Option<Problem> {
    let mut groups = seen.observer.node().monitored_masters().into_iter();
    let group =
        groups.find(|group| !SentinelVotes::of(seen.cluster, seen.observer, group).are_enough())?;
    Some(TooFewSentinels { node: seen.observer.port, name: group.name }.into())
}

/// Sentences shared with `hashslot doctor`, which fills in names and values from pasted text.
impl TooFewSentinels {
    /// Says that the Sentinel `node` could not replace a failed master.
    pub fn describe(node: impl ToArg) -> Sentence {
        sentence!("problem-few-sentinels", "If the master fails, {node} cannot replace it.", node)
    }
}

impl Rules for TooFewSentinels {
    fn class(&self) -> Class {
        Class::reachability(Rank::Replication, Class::GENERAL_LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        TooFewSentinels::describe(self.node)
    }

    fn causes(&self, context: Context) -> Option<Vec<usize>> {
        sentinel::too_few_votes(context, &self.name).map(|(_, causes)| causes)
    }

    fn obstacle(&self, context: Context, _: Option<&Later>) -> Option<Explained> {
        sentinel::too_few_votes(context, &self.name)
    }

    fn replacement(&self, cluster: &Cluster, _: Member, _: Failover) -> Vec<Action> {
        let sentinels = cluster.running().filter(|member| member.node().is_sentinel());
        sentinels
            .map(|member| NodeAction::SentinelReset(self.name.clone()).on(member.port))
            .collect()
    }
}
