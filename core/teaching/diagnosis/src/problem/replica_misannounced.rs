//! A Sentinel knows a replica only under an announced address that does not lead to it.

use hashslot_base::NodeId;
use hashslot_message::{Arg, Sentence, ToArg, sentence};
use hashslot_node::Announcement;
use hashslot_sim::condition::Condition;
use hashslot_sim::step::Port;

use super::{Class, Problem, Rank, Rules};
use crate::action::Operation;
use crate::evidence::world::{Cluster, Member};
use crate::evidence::{Context, Observation};
use crate::obstacle::{Explained, promotion};
use crate::planner::run_until;
use crate::trial::Later;
use crate::{Action, Wording};

/// `node`, a Sentinel, has no working address of some replicas.
#[derive(Clone, Debug)]
pub struct ReplicaMisannounced {
    pub(super) node: Port,
    master: Port,
    replicas: Vec<Port>,
}

pub fn in_world(&Observation { cluster, observer, .. }: &Observation) -> Option<Problem> {
    observer.node().monitored_masters().into_iter().find_map(|group| {
        let master = cluster.current(NodeId::at(group.addr))?;
        let found = promotion::misannounced(cluster, observer, master);
        let replicas: Vec<Port> = found.iter().map(|(replica, _)| replica.port).collect();
        (!replicas.is_empty()).then(|| {
            ReplicaMisannounced { node: observer.port, master: master.port, replicas }.into()
        })
    })
}

/// Sentences shared with `hashslot doctor`, which fills in names and values from pasted text.
impl ReplicaMisannounced {
    /// Says that the master `peer` lists a replica at a wrong `address`.
    pub fn describe(peer: impl ToArg, address: impl ToArg) -> Sentence {
        sentence!(
            "problem-replica-address",
            "{peer} lists a replica at {address}, where a Sentinel cannot find it.",
            peer,
            address
        )
    }
}

impl Rules for ReplicaMisannounced {
    fn class(&self) -> Class {
        Class::reachability(Rank::Replication, Class::GENERAL_LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "problem-replica-address",
            "If the master fails, {node} cannot promote {peer}.",
            node = self.node,
            peer = Arg::nodes(self.replicas.clone())
        )
    }

    fn nodes(&self) -> Option<Vec<Port>> {
        Some(self.replicas.clone())
    }

    fn causes(&self, context: Context) -> Option<Vec<usize>> {
        self.obstacle(context, None).map(|(_, causes)| causes)
    }

    fn obstacle(&self, context: Context, _: Option<&Later>) -> Option<Explained> {
        promotion::wrong_address(context, context.cluster.member(self.master)?)
    }

    /// Removes the wrong settings. The master learns this only in a new handshake.
    fn repair(&self, cluster: &Cluster, subject: Member) -> Vec<Action> {
        let Some(master) = cluster.member(self.master) else { return Vec::new() };
        let mut operations = Vec::new();
        for (replica, settings) in promotion::misannounced(cluster, subject, master) {
            for name in settings {
                let value = if name == Announcement::PORT_SETTING { "0" } else { "" };
                operations.push(Operation::send(replica.port, &["CONFIG", "SET", name, value], []));
            }
            operations.push(Operation::send(
                replica.port,
                &["CLIENT", "KILL", "TYPE", "master"],
                [],
            ));
        }
        let is_known =
            |&of: &Port| Operation::Step(run_until(Condition::Knows { by: self.node, of }));
        operations.extend(self.replicas.iter().map(is_known));
        let description = sentence!(
            "action-replica-address",
            "Let {node} connect to the master again, without the wrong address.",
            node = Arg::nodes(self.replicas.clone())
        );
        vec![Action::Specific { description, operations }]
    }
}
