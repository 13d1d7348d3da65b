//! A running node refuses commands with LOADING or MISCONF.

use hashslot_base::NodeId;
use hashslot_message::{Sentence, ToArg, sentence};
use hashslot_node::{DiskError, LinkPhase};
use hashslot_sim::step::Port;

use super::{Class, Problem, Rank, Rules};
use crate::action::NodeAction;
use crate::evidence::world::{Cluster, Member};
use crate::evidence::{Context, Observation};
use crate::obstacle::Explained;
use crate::trial::Later;
use crate::{Action, Advice, Obstacle, Wording};

/// `node` loads its data, or cannot write to its disk.
#[derive(Clone, Debug)]
pub struct Refusal {
    pub(super) node: Port,
    reply: Reply,
}

#[derive(Clone, Copy, Debug)]
enum Reply {
    /// The node has loaded this share of its data since its start.
    Loading {
        percent: u64,
    },
    Misconf(DiskError),
}

/// Finds a node that replies LOADING or MISCONF: the observer, or a master that it knows.
pub fn in_world(seen: &Observation) -> Option<Problem> {
    let (cluster, node) = (seen.cluster, seen.observer.node());
    let monitored = node.monitored_masters().into_iter().map(|group| NodeId::at(group.addr));
    let masters =
        seen.observer.owners().map(|owner| owner.id).chain(monitored).chain(node.master());
    let mut members =
        [seen.observer].into_iter().chain(masters.filter_map(|id| cluster.current(id)));
    members.find_map(|member| {
        Some(Refusal { node: member.port, reply: reply_of(cluster, member)? }.into())
    })
}

fn reply_of(cluster: &Cluster, member: Member) -> Option<Reply> {
    if member.is_stopped() {
        return None;
    }
    let status = cluster.work_status(member);
    // LOADING during a full resync is reported as `ReplicationDown` instead.
    let is_resync = member.node().replication().link_phase() == Some(LinkPhase::Sync);
    let loading = status.loading.filter(|_| !is_resync);
    let loading = loading.map(|progress| Reply::Loading { percent: progress.percent() });
    loading.or(status.disk_error.map(Reply::Misconf))
}

/// Sentences shared with `hashslot doctor`, which fills in names and values from pasted text.
impl Refusal {
    /// States the advice for MISCONF.
    pub fn workaround() -> Sentence {
        sentence!(
            "advice-misconf",
            "If you cannot free space at once, send CLUSTER FAILOVER to a replica."
        )
    }

    /// Says that `node` answers MISCONF after a failed write of the AOF.
    pub fn describe_aof_error(node: impl ToArg) -> Sentence {
        sentence!(
            "problem-misconf-aof",
            "{node} refuses writes with MISCONF: it cannot write its append-only file.",
            node
        )
    }

    /// Says that `node` answers MISCONF after a failed RDB snapshot.
    pub fn describe_rdb_error(node: impl ToArg) -> Sentence {
        sentence!(
            "problem-misconf-rdb",
            "{node} refuses writes with MISCONF: its last snapshot has failed, and \
             stop-writes-on-bgsave-error is yes.",
            node
        )
    }
}

impl Rules for Refusal {
    fn class(&self) -> Class {
        Class::reachability(Rank::Access, Class::GENERAL_LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        let node = self.node;
        match self.reply {
            Reply::Loading { percent } => sentence!(
                "problem-loading",
                "{node} serves no keys until it has loaded its data. It has {percent} % now.",
                percent,
                node
            ),
            Reply::Misconf(DiskError::Aof) => Refusal::describe_aof_error(node),
            Reply::Misconf(DiskError::Rdb) => Refusal::describe_rdb_error(node),
        }
    }

    fn causes(&self, Context { subject, past, .. }: Context) -> Option<Vec<usize>> {
        let back = past.at(subject);
        Some(past.with_root(match self.reply {
            Reply::Loading { .. } => back.load_of(subject.actor),
            Reply::Misconf(_) => back.failed_write_of(subject.actor),
        }))
    }

    fn obstacle(&self, context: Context, _: Option<&Later>) -> Option<Explained> {
        let node = context.subject.node();
        let is_cluster_master = !node.is_standalone() && node.is_master();
        let is_unnoticed = matches!(self.reply, Reply::Misconf(_)) && is_cluster_master;
        Obstacle::AnswersPings { peer: self.node }.uncaused().filter(|_| is_unnoticed)
    }

    fn advice(&self, cluster: &Cluster) -> Option<Advice> {
        let is_cluster = cluster.members().all(|member| !member.node().is_standalone());
        let has_sentinel = cluster.members().any(|member| member.node().is_sentinel());
        Some(Advice::Specific(match self.reply {
            Reply::Loading { .. } if is_cluster => sentence!(
                "advice-loading-cluster",
                "A starting node does not answer on the bus. If a master loads for longer than the \
                 node timeout, its replica takes over."
            ),
            Reply::Loading { .. } if has_sentinel => sentence!(
                "advice-loading-sentinel",
                "Sentinel counts LOADING as a sign of life. It replaces a loading master only with \
                 master-reboot-down-after-period."
            ),
            Reply::Misconf(_) if is_cluster => Refusal::workaround(),
            Reply::Loading { .. } | Reply::Misconf(_) => return None,
        }))
    }

    /// Sends BGSAVE after an RDB error: MISCONF persists until a snapshot succeeds.
    fn repair(&self, _: &Cluster, _: Member) -> Vec<Action> {
        let needs_save = matches!(self.reply, Reply::Misconf(DiskError::Rdb));
        Vec::from_iter(needs_save.then(|| NodeAction::Save.on(self.node)))
    }
}
