//! A master refuses writes, because it has fewer good replicas than `min-replicas-to-write`.

use hashslot_message::{Sentence, ToArg, plural, sentence};
use hashslot_sim::step::Port;

use super::{Class, Problem, Rank, Rules, replication_down};
use crate::action::NodeAction;
use crate::evidence::world::{Cluster, Member};
use crate::evidence::{Context, Observation};
use crate::obstacle::barrier::Traffic;
use crate::obstacle::{Explained, barrier};
use crate::trial::Later;
use crate::{Action, Obstacle, Wording, cause};

/// `node` answers NOREPLICAS.
#[derive(Clone, Debug)]
pub struct WritesRefused {
    pub(super) node: Port,
    have: u64,
    needed: u64,
}

pub fn in_world(seen: &Observation) -> Option<Problem> {
    let (have, needed) = seen.observer.node().replica_shortage()?;
    Some(WritesRefused { node: seen.observer.port, have, needed }.into())
}

/// Sentences shared with `hashslot doctor`, which fills in names and values from pasted text.
impl WritesRefused {
    /// Says that `node` refuses writes, if the number of its replicas is unknown.
    pub fn describe(node: impl ToArg) -> Sentence {
        sentence!("problem-writes-refused", "{node} refuses writes with NOREPLICAS.", node)
    }
}

impl Rules for WritesRefused {
    fn class(&self) -> Class {
        Class::reachability(Rank::Contact, Class::GENERAL_LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "problem-writes-refused",
            "{node} refuses writes: it has {have}, and min-replicas-to-write is {needed}.",
            node = self.node,
            have = plural!(self.have, "{count} good replica", "{count} good replicas"),
            needed = self.needed
        )
    }

    fn causes(&self, Context { cluster, subject, past }: Context) -> Option<Vec<usize>> {
        let replicas = cluster.replicas_of(subject.node().known_as());
        let gone =
            replicas.flat_map(|replica| cause::of_broken_stream(cluster, replica, subject, past));
        Some(gone.chain(past.setting(subject, "min-replicas-to-write")).collect())
    }

    fn obstacle(&self, context: Context, later: Option<&Later>) -> Option<Explained> {
        let mut replicas = context.cluster.replicas_of(context.subject.node().known_as());
        replicas.find_map(|replica| match replica.absence() {
            Some(absence) => Obstacle::Absent { node: replica.port, absence }.uncaused(),
            None => {
                barrier::explain_to(context, replica.port, Traffic::Replication).or_else(|| {
                    let broken = replication_down::at(context.cluster, replica)?;
                    broken.rules().obstacle(Context { subject: replica, ..context }, later)
                })
            }
        })
    }

    fn repair(&self, _: &Cluster, _: Member) -> Vec<Action> {
        vec![NodeAction::LowerMinReplicas(self.have).on(self.node)]
    }
}
