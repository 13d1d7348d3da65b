//! The master that a Sentinel monitors does not answer, and has not been replaced.

use hashslot_base::NodeId;
use hashslot_message::{Sentence, ToArg, sentence};
use hashslot_node::Opinion;
use hashslot_sim::step::Port;

use super::{Class, Problem, Rank, Rules};
use crate::action::{Failover, NodeAction};
use crate::evidence::Context;
use crate::evidence::world::{Absence, Cluster, Member};
use crate::obstacle::{Explained, sentinel};
use crate::trial::Later;
use crate::{Action, Obstacle, Wording, cause, planner};

/// `node`, a Sentinel, finds no working master at the address that it announces.
#[derive(Clone, Debug)]
pub struct MonitoredMasterDown {
    pub(super) node: Port,
    /// The name under which the master is monitored.
    name: String,
    master: Port,
    absence: Absence,
}

pub fn at_sentinel(cluster: &Cluster, sentinel: Member) -> Option<Problem> {
    sentinel.node().monitored_masters().into_iter().find_map(|group| {
        let id = NodeId::at(group.addr);
        let master = cluster.current(id)?;
        let is_down = sentinel.opinion_of(id) != Some(Opinion::Ok) || !master.node().is_master();
        let absence = master.absence().or(is_down.then_some(Absence::Unreachable))?;
        Some(
            MonitoredMasterDown {
                node: sentinel.port,
                name: group.name,
                master: master.port,
                absence,
            }
            .into(),
        )
    })
}

/// Sentences shared with `hashslot doctor`, which fills in names and values from pasted text.
impl MonitoredMasterDown {
    /// Says that the master that a Sentinel monitors does not answer.
    pub fn describe(node: impl ToArg, peer: impl ToArg) -> Sentence {
        sentence!(
            "problem-monitored-absent",
            "The master {peer} does not answer, and {node} has not replaced it.",
            node,
            peer
        )
    }

    /// Like [`Self::describe`], if the master has no known name.
    pub fn describe_unnamed(node: impl ToArg) -> Sentence {
        sentence!(
            "problem-monitored-absent",
            "The master does not answer, and {node} has not replaced it.",
            node
        )
    }
}

impl Rules for MonitoredMasterDown {
    fn class(&self) -> Class {
        Class::reachability(Rank::Master, Class::GENERAL_LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        let (node, peer) = (self.node, self.master);
        match self.absence {
            Absence::Unreachable => sentence!(
                "problem-monitored-unreachable",
                "{node} finds no working master at {peer}, although {peer} is running.",
                node,
                peer
            ),
            _ => MonitoredMasterDown::describe(node, peer),
        }
    }

    fn nodes(&self) -> Option<Vec<Port>> {
        Some(vec![self.master])
    }

    fn causes(&self, Context { cluster, subject, past }: Context) -> Option<Vec<usize>> {
        let master = cluster.member(self.master)?;
        Some(match master.is_running() && !master.node().is_master() {
            true => past.with_root(past.last_new_role(master)),
            false => cause::of_silence(cluster, subject, master, past),
        })
    }

    fn obstacle(&self, context: Context, later: Option<&Later>) -> Option<Explained> {
        let master = context.cluster.member(self.master)?;
        let explained = sentinel::no_failover(context, (&self.name, master), later)?;
        let is_demoted = master.is_running() && !master.node().is_master();
        if !is_demoted || !matches!(explained, (Obstacle::NoReplica { .. }, _)) {
            return Some(explained);
        }
        Obstacle::Specific(sentence!(
            "obstacle-demoted-by-hand",
            "A Sentinel does not follow a REPLICAOF. It counts {peer} as down, and {peer} has no \
             replica that could take over.",
            peer = self.master
        ))
        .uncaused()
    }

    /// A failover is late if this Sentinel cannot win an election, and another must ask first.
    fn delay(&self, context: Context) -> Option<Explained> {
        sentinel::too_few_votes(context, &self.name)
    }

    /// First the Sentinel is told to fail over. The last resort is a promotion by hand.
    fn replacement(&self, cluster: &Cluster, _: Member, how: Failover) -> Vec<Action> {
        let master = cluster.member(self.master).filter(|_| self.absence == Absence::Ended);
        let Some(master) = master else { return Vec::new() };
        if how == Failover::Takeover {
            return Vec::from_iter(planner::sentinel::promote_by_hand(cluster, master));
        }
        let mut actions = planner::sentinel::allow_commands(cluster, (&self.name, master));
        actions.push(NodeAction::SentinelFailover(self.name.clone()).on(self.node));
        actions
    }
}
