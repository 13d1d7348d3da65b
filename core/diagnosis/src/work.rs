//! Problems that come from slow work or a full disk: LOADING, MISCONF, and a full resync that never
//! ends.

use hashslot_base::NodeId;
use hashslot_message::{Sentence, format_bytes};
use hashslot_node::{DiskError, Fact, FailedWrite, LinkPhase, Notice, Work, WorkStatus};
use hashslot_sim::step::{ByteSize, Port, Step, WorkStep};
use hashslot_view::lookback::is_role_change;

use crate::cause::Past;
use crate::members::{Absence, Cluster, Member};
use crate::obstacle::Explained;
use crate::problem::Problem;
use crate::repair::Action;
use crate::trial::Later;
use crate::{Finding, Outlook, Severity, outage, warning};

const LIMIT: &str = "client-output-buffer-limit";

/// Why a running node refuses commands.
#[derive(Clone, Copy, Debug)]
pub enum Refusal {
    /// It has loaded this share of its data since its start.
    Loading {
        percent: u64,
    },
    Misconf(DiskError),
}

fn status(cluster: &Cluster, member: Member) -> WorkStatus {
    cluster.world.work_status(member.server)
}

/// Finds a refusal at `observer`, or at a master that it knows.
pub fn refusal(cluster: &Cluster, observer: Member) -> Option<(Port, Problem)> {
    let node = observer.node();
    let monitored = node.monitored_masters().into_iter().map(|it| NodeId::at(it.addr));
    let masters = outage::owners(observer).map(|it| it.id).chain(monitored).chain(node.master());
    let mut members = [observer].into_iter().chain(masters.filter_map(|id| cluster.current(id)));
    members.find_map(|it| Some((it.port, Problem::Refuses(refusal_of(cluster, it)?))))
}

fn refusal_of(cluster: &Cluster, member: Member) -> Option<Refusal> {
    if matches!(member.absence(), Some(Absence::Ended | Absence::Paused)) {
        return None;
    }
    let status = status(cluster, member);
    // The load of a full resync is a stage of the problem that the replica gets no data.
    let is_resync = member.node().replication().link_phase() == Some(LinkPhase::Sync);
    let loading = status.loading.filter(|_| !is_resync);
    let loading = loading.map(|it| Refusal::Loading { percent: it.percent() });
    loading.or(status.disk_error.map(Refusal::Misconf))
}

/// Finds a replica without a link at a master that has dropped replicas for their buffers.
pub fn dropped_replica(cluster: &Cluster, master: Member) -> Option<(Port, Problem)> {
    if status(cluster, master).replica_overflows == 0 {
        return None;
    }
    let mut replicas = cluster.replicas_of(master.node().known_as()).filter(|it| it.is_alive());
    replicas.find_map(|replica| warning::replication_down(cluster, replica))
}

/// The status of a node that is loading its data; `None` for any other.
pub fn loading_status(cluster: &Cluster, member: Member) -> Option<Sentence> {
    let is_stopped = matches!(member.absence(), Some(Absence::Ended | Absence::Paused));
    let loading = status(cluster, member).loading.filter(|_| !is_stopped);
    loading.map(|_| Sentence::new("status-loading").with("node", member.port))
}

impl Refusal {
    pub fn sentence(self, port: Port) -> Sentence {
        match self {
            Refusal::Loading { percent } => {
                Sentence::new("problem-loading").with("percent", percent)
            }
            Refusal::Misconf(DiskError::Aof) => Sentence::new("problem-misconf-aof"),
            Refusal::Misconf(DiskError::Rdb) => Sentence::new("problem-misconf-rdb"),
        }
        .with("node", port)
    }

    pub fn causes(self, subject: Member, past: &Past) -> Vec<usize> {
        let back = past.at(subject);
        past.with_root(match self {
            Refusal::Loading { .. } => back.load_of(subject.actor),
            Refusal::Misconf(_) => back.failed_write_of(subject.actor),
        })
    }

    pub fn obstacle(self, subject: Member) -> Option<Explained> {
        let is_cluster_master = !subject.node().is_standalone() && subject.node().is_master();
        let reason = Sentence::new("obstacle-answers-pings").with("peer", subject.port);
        (matches!(self, Refusal::Misconf(_)) && is_cluster_master).then(|| (reason, Vec::new()))
    }

    /// The action that ends the refusal once the disk has room.
    pub fn repair(self, subject: Member) -> Option<Action> {
        matches!(self, Refusal::Misconf(DiskError::Rdb))
            .then(|| Action::command(subject, "action-save", "BGSAVE"))
    }

    pub fn advice(self, cluster: &Cluster) -> Option<Sentence> {
        let is_cluster = cluster.members().all(|it| !it.node().is_standalone());
        let key = match self {
            Refusal::Loading { .. } if is_cluster => "advice-loading-cluster",
            Refusal::Loading { .. } if cluster.members().any(|it| it.node().is_sentinel()) => {
                "advice-loading-sentinel"
            }
            Refusal::Misconf(_) if is_cluster => "advice-misconf",
            Refusal::Loading { .. } | Refusal::Misconf(_) => return None,
        };
        Some(Sentence::new(key))
    }
}

/// The action that frees the disk of `member`, if it is full.
pub fn free_disk(member: Member) -> Option<Action> {
    let step = Step::Work(WorkStep::FreeDisk(member.port)).to_string();
    member.node().hardware().is_disk_full.then(|| Action::on(member, "action-free-disk", step))
}

/// The action that gives the replicas of `master` a larger output buffer, if a copy takes time.
pub fn raise_limit(cluster: &Cluster, master: Member) -> Option<Action> {
    const BYTES_MIN: u64 = 64 << 20;
    let is_slow = master.node().resync_span().millis() > 0;
    let [_, [hard, soft, _], _] = master.node().config().output_limits();
    let limit = Some(hard.max(soft)).filter(|&bytes| bytes > 0)?;
    let size = ByteSize::new(limit.saturating_mul(8).max(BYTES_MIN))?;
    let command = format!("CONFIG SET {LIMIT} \"replica {size} 0 0\"");
    (is_slow || status(cluster, master).replica_overflows > 0)
        .then(|| Action::command(master, "action-buffer-limit", &command))
}

/// Explains why the full resyncs of `replica` fail. `later` has the facts of its next attempts.
pub fn failing_resync(
    (replica, master): (Member, Member),
    later: Option<&Later>,
    past: &Past,
) -> Option<Explained> {
    let say = |key| Sentence::new(key).with("node", replica.port);
    let explain = |fact: &Fact| match *fact {
        Fact::Work(Work::ReplicaOverflowed { replica: addr, limit, .. })
            if (addr.ip, addr.port) == (replica.addr.ip, replica.addr.port) =>
        {
            let reason = say("obstacle-buffer-limit").with("peer", master.port);
            Some((reason.with("limit", format_bytes(limit)), past.setting(master, LIMIT)))
        }
        Fact::Work(Work::WriteFailed(FailedWrite::Received)) => {
            let filled = Step::Work(WorkStep::FillDisk(replica.port));
            Some((say("obstacle-disk-full"), past.step(|step| *step == filled)))
        }
        Fact::Logged(Notice::TransferTimedOut) => {
            Some((say("obstacle-repl-timeout"), past.setting(replica, "repl-timeout")))
        }
        _ => None,
    };
    match later {
        Some(later) => later.last_fact(explain),
        None => explain(past.fact_at(past.at(replica).overflow_at(master.actor)?)?),
    }
}

/// Finds a past incident: a failover because of a load or a full disk, or a replica that was
/// dropped for its output buffer.
pub fn finding(cluster: &Cluster, member: Member, past: &Past) -> Option<Finding> {
    let (severity, problem, at, advice) =
        replaced(cluster, member, past).or_else(|| dropped_once(cluster, member, past))?;
    Some(Finding {
        severity: severity.into(),
        problem,
        causes: past.describe(&past.with_root(Some(at))),
        outlook: Outlook::Over,
        delay: None,
        remedies: Vec::new(),
        advice: Some(Sentence::new(advice)),
    })
}

/// An incident, the trace position of its cause, and the key of its advice.
type Incident = (Severity, Sentence, usize, &'static str);

fn replaced(cluster: &Cluster, member: Member, past: &Past) -> Option<Incident> {
    let back = past.at(member);
    let change = back.own_fact(is_role_change)?;
    let mut chain = past.chain(change).into_iter();
    let (at, key, advice) = chain.find_map(|at| match past.fact_at(at)?.work()? {
        Work::LoadStarted { .. } => {
            Some((at, "problem-replaced-loading", "advice-planned-restart"))
        }
        Work::WriteFailed(_) => Some((at, "problem-replaced-disk", "advice-watch-disk")),
        _ => None,
    })?;
    let owner = past.trace().get(at)?.id.owner;
    let problem =
        Sentence::new(key).with("peer", cluster.everyone().find(|it| it.actor == owner)?.port);
    (back.start_of_process(member.actor) < Some(change)).then_some((
        Severity::Loss,
        problem,
        at,
        advice,
    ))
}

fn dropped_once(cluster: &Cluster, member: Member, past: &Past) -> Option<Incident> {
    let master = cluster.holder(member.node().master()?)?;
    let back = past.at(member);
    let at = back.overflow_at(master.actor)?;
    let is_cause = past.chain(back.interruption_of_stream()?).contains(&at);
    let problem =
        Sentence::new("problem-dropped").with("node", member.port).with("peer", master.port);
    is_cause.then_some((Severity::Warning, problem, at, "advice-big-write"))
}
