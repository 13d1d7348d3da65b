//! A replica does not receive the stream of its master.

use hashslot_base::{Addr, NodeId};
use hashslot_message::{Sentence, ToArg, sentence};
use hashslot_node::{Fact, FailedWrite, LinkPhase, Notice, Profile, Service, Work};
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::step::{ByteSize, Port, Step, WorkStep};

use super::{Class, Problem, Rank, Rules};
use crate::action::NodeAction;
use crate::evidence::past::Past;
use crate::evidence::world::{Cluster, Member};
use crate::evidence::{Context, Observation};
use crate::obstacle::barrier::Traffic;
use crate::obstacle::{Explained, addresses, barrier};
use crate::trial::Later;
use crate::{Action, Obstacle, Wording, cause};

const LIMIT_SETTING: &str = "client-output-buffer-limit";
/// The smallest output buffer that a repair sets.
const LIMIT_BYTES_MIN: u64 = 64 << 20;

/// The link of `node` to its master is down, or is up but carries no data.
#[derive(Clone, Debug)]
pub struct ReplicationDown {
    pub(super) node: Port,
    id: NodeId,
    master: Port,
    pub(crate) is_copying: bool,
}

pub fn at_replica(seen: &Observation) -> Option<Problem> {
    at(seen.cluster, seen.observer)
}

/// Finds a replica without a link, if the observer has dropped replicas for their output buffers.
pub fn at_master(seen: &Observation) -> Option<Problem> {
    if seen.cluster.work_status(seen.observer).replica_overflows == 0 {
        return None;
    }
    let replicas = seen.cluster.replicas_of(seen.observer.node().known_as());
    replicas.filter(|replica| replica.is_alive()).find_map(|replica| at(seen.cluster, replica))
}

/// Finds the broken link of `replica`.
pub fn at(cluster: &Cluster, replica: Member) -> Option<Problem> {
    let id = replica.node().master()?;
    let master = cluster.holder(id)?;
    let is_up = replica.node().replication().is_connected()
        && cluster.absence_of(id).is_none()
        && barrier::between(cluster, replica, master, Traffic::Replication).is_none();
    let is_copying = replica.node().replication().link_phase() == Some(LinkPhase::Sync);
    (!is_up)
        .then(|| ReplicationDown { node: replica.port, id, master: master.port, is_copying }.into())
}

/// Sentences shared with `hashslot doctor`, which fills in names and values from pasted text.
impl ReplicationDown {
    /// Says that the replica `node` is in a full resync from `peer`.
    pub fn describe_copying(node: impl ToArg, peer: impl ToArg) -> Sentence {
        sentence!(
            "problem-copying",
            "Its full copy of {peer} is not finished, so {node} gets no new writes.",
            node,
            peer
        )
    }

    /// Says that the replica `node` gets no data from its master `peer`.
    pub fn describe(node: impl ToArg, peer: impl ToArg) -> Sentence {
        sentence!("problem-replication", "{node} gets no data from its master {peer}.", node, peer)
    }

    /// Says that the disk of the replica `node` is full.
    pub fn describe_full_disk(node: impl ToArg) -> Sentence {
        sentence!("obstacle-disk-full", "{node} cannot store a full copy: its disk is full.", node)
    }

    /// Says that the master's RDB format is too new for the replica.
    pub fn describe_newer_snapshot(
        node: impl ToArg,
        own: impl ToArg,
        peer: impl ToArg,
        other: impl ToArg,
    ) -> Sentence {
        sentence!(
            "obstacle-snapshot-version",
            "{node} runs {own}, which cannot read the snapshot that {peer} writes with {other}.",
            node,
            own,
            peer,
            other
        )
    }

    /// Like [`Self::describe`], if the master has no known name.
    pub fn describe_unnamed(node: impl ToArg) -> Sentence {
        sentence!("problem-replication", "{node} gets no data from its master.", node)
    }
}

impl Rules for ReplicationDown {
    fn class(&self) -> Class {
        Class::reachability(Rank::Replication, Class::GENERAL_LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        let (node, peer) = (self.node, self.master);
        match self.is_copying {
            true => ReplicationDown::describe_copying(node, peer),
            false => ReplicationDown::describe(node, peer),
        }
    }

    fn nodes(&self) -> Option<Vec<Port>> {
        Some(vec![self.master, self.node])
    }

    fn causes(&self, Context { cluster, subject, past }: Context) -> Option<Vec<usize>> {
        Some(match cluster.current(self.id) {
            Some(master) => cause::of_broken_stream(cluster, subject, master, past),
            None => past.with_root(past.at(subject).new_id_of(cluster.member(self.master)?.actor)),
        })
    }

    fn obstacle(&self, context: Context, later: Option<&Later>) -> Option<Explained> {
        let Context { cluster, subject, past } = context;
        let master = cluster.member(self.master)?;
        if let Some(absence) = master.absence() {
            return Obstacle::Absent { node: master.port, absence }.uncaused();
        }
        link_obstacle(context, master).or_else(|| failing_resync((subject, master), later, past))
    }

    fn repair(&self, cluster: &Cluster, subject: Member) -> Vec<Action> {
        match cluster.member(self.master) {
            Some(master) if is_too_old(subject, master) => {
                vec![NodeAction::Upgrade(master.node().version()).on(self.node)]
            }
            Some(master) if outdated_address(cluster, subject, master).is_some() => {
                vec![NodeAction::Replicate(master.port).on(self.node)]
            }
            master => Vec::from_iter(master.and_then(|master| raise_limit(cluster, master))),
        }
    }
}

/// Explains which fault or setting keeps the diagnosed replica from linking to `master`.
pub fn link_obstacle(context: Context, master: Member) -> Option<Explained> {
    barrier::explain_to(context, master.port, Traffic::Replication)
        .or_else(|| moved_master(context, master))
        .or_else(|| wrong_password(context.subject, master, context.past))
        .or_else(|| unreadable_snapshot(context.subject, master, context.past))
}

/// The address to which `replica` still connects, although its table has the master's new one.
/// Gossip corrects only the table (`cluster.c: clusterProcessGossipSection`).
fn outdated_address(cluster: &Cluster, replica: Member, master: Member) -> Option<Addr> {
    let works = |addr| addresses::leads_to(cluster, addr, Service::Client, master);
    let listed = replica.node().peer_view(master.node().id())?.addr;
    replica.node().replication().master_addr().filter(|&used| works(listed) && !works(used))
}

fn moved_master(Context { cluster, subject, past }: Context, master: Member) -> Option<Explained> {
    let old = outdated_address(cluster, subject, master)?;
    let reason = sentence!(
        "obstacle-master-moved",
        "{node} has heard the new address of {peer} only from other nodes, so it still tries to \
         copy from {old}.",
        node = subject.port,
        peer = master.port,
        old = endpoint_of(old).to_string()
    );
    Some((Obstacle::Specific(reason), addresses::moves(subject, master, past)))
}

fn wrong_password(replica: Member, master: Member, past: &Past) -> Option<Explained> {
    let (given, wanted) = (replica.node().config(), master.node().config());
    let is_wrong = given.master_user.is_empty() && given.master_auth != wanted.require_pass;
    let causes = [past.setting(master, "requirepass"), past.setting(replica, "masterauth")];
    is_wrong
        .then(|| (Obstacle::Password { node: replica.port, peer: master.port }, causes.concat()))
}

/// Whether `replica` cannot read the RDB version that `master` sends.
fn is_too_old(replica: Member, master: Member) -> bool {
    let sent = Profile::of(master.node().version()).rdb_version_of_sync();
    !Profile::of(replica.node().version()).dialect.reads_rdb(sent)
}

fn unreadable_snapshot(replica: Member, master: Member, past: &Past) -> Option<Explained> {
    let reason = ReplicationDown::describe_newer_snapshot(
        replica.port,
        replica.node().version().title(),
        master.port,
        master.node().version().title(),
    );
    is_too_old(replica, master)
        .then(|| (Obstacle::Specific(reason), past.last_upgrade(&[replica.port, master.port])))
}

/// Explains why the full resyncs of `replica` fail. `later` is a simulation of its next attempts.
fn failing_resync(
    (replica, master): (Member, Member),
    later: Option<&Later>,
    past: &Past,
) -> Option<Explained> {
    let (node, peer) = (replica.port, master.port);
    let explain = |fact: &Fact| match *fact {
        Fact::Work(Work::ReplicaOverflowed { replica: addr, limit, .. })
            if endpoint_of(addr) == endpoint_of(replica.addr) =>
        {
            Some((Obstacle::BufferLimit { node, peer, limit }, past.setting(master, LIMIT_SETTING)))
        }
        Fact::Work(Work::WriteFailed(FailedWrite::Received)) => {
            let reason = ReplicationDown::describe_full_disk(node);
            let filled = Step::Work(WorkStep::FillDisk(node));
            Some((Obstacle::Specific(reason), past.step(|step| *step == filled)))
        }
        Fact::Logged(Notice::TransferTimedOut) => {
            Some((Obstacle::ReplTimeout { node }, past.setting(replica, "repl-timeout")))
        }
        _ => None,
    };
    match later {
        Some(later) => later.last_fact(explain),
        None => explain(past.fact_at(past.at(replica).overflow_at(master.actor)?)?),
    }
}

/// Gives the replicas of `master` a larger output buffer, if a full resync takes time.
fn raise_limit(cluster: &Cluster, master: Member) -> Option<Action> {
    let is_slow = master.node().resync_span().millis() > 0;
    let [_, [hard, soft, _], _] = master.node().config().output_limits();
    let limit = Some(hard.max(soft)).filter(|&bytes| bytes > 0)?;
    let size = ByteSize::new(limit.saturating_mul(8).max(LIMIT_BYTES_MIN))?;
    (is_slow || cluster.work_status(master).replica_overflows > 0)
        .then(|| NodeAction::RaiseBufferLimit(size).on(master.port))
}
