//! The problems and obstacles of Sentinels.
//!
//! A failover needs `quorum` Sentinels that see the master down, a majority of all known Sentinels
//! to elect a leader, and an eligible replica (`sentinel.c: sentinelGetLeader,
//! sentinelSelectSlave`).

use hashslot_base::NodeId;
use hashslot_message::Sentence;
use hashslot_message::compat::counted;
use hashslot_node::{MonitoredMaster, Opinion, Role, Signal};
use hashslot_sim::step::Port;

use crate::barrier::{self, Traffic};
use crate::cause::{self, Past};
use crate::members::{Absence, Cluster, Member};
use crate::obstacle::Explained;
use crate::problem::{Detected, Problem, listed};
use crate::trial::Later;

pub fn master_down(cluster: &Cluster, sentinel: Member) -> Option<Problem> {
    sentinel.node().monitored_masters().into_iter().find_map(|group| {
        let id = NodeId::at(group.addr);
        let master = cluster.current(id)?;
        let is_down = sentinel.opinion_of(id) != Some(Opinion::Ok) || !master.node().is_master();
        let absence = master.absence().or(is_down.then_some(Absence::Unreachable))?;
        Some(Problem::MonitoredMasterDown { name: group.name, master: master.port, absence })
    })
}

pub fn too_few_sentinels(cluster: &Cluster, sentinel: Member) -> Option<(Port, Problem)> {
    let mut groups = sentinel.node().monitored_masters().into_iter();
    let group = groups.find(|group| !Voters::of(cluster, sentinel, group).are_enough())?;
    Some((sentinel.port, Problem::TooFewSentinels { name: group.name }))
}

/// Explains why `sentinel` cannot lead a failover of the master `name`.
pub fn too_few_votes(
    cluster: &Cluster,
    (sentinel, name): (Member, &str),
    past: &Past,
) -> Option<Explained> {
    let group = group_of(sentinel, name)?;
    let voters = Voters::of(cluster, sentinel, &group);
    if voters.are_enough() {
        return None;
    }
    let key =
        if voters.usable() < group.quorum { "obstacle-no-quorum" } else { "obstacle-no-leader" };
    let needed = if voters.usable() < group.quorum { group.quorum } else { voters.needed };
    let mut reason = Sentence::new(key)
        .with("node", sentinel.port)
        .with("needed", needed)
        .with("known", counted(voters.known, "Sentinel"))
        .with("have", voters.usable());
    if voters.missing.is_empty() {
        reason = Sentence::new("obstacle-quorum-too-high")
            .with("node", sentinel.port)
            .with("needed", needed)
            .with("known", counted(voters.known, "Sentinel"));
    } else {
        reason = reason.with("missing", listed(voters.missing.iter().map(|it| it.port)));
    }
    let causes =
        voters.missing.iter().flat_map(|&it| cause::of_silence(cluster, sentinel, it, past));
    Some((reason, causes.collect()))
}

/// Explains a late failover: this Sentinel cannot win an election, so another one must ask first.
pub fn delay(cluster: &Cluster, detected: &Detected, past: &Past) -> Option<Sentence> {
    let Problem::MonitoredMasterDown { name, .. } = &detected.problem else { return None };
    Some(too_few_votes(cluster, (cluster.member(detected.subject)?, name), past)?.0)
}

/// Explains why the Sentinels do not replace `master`.
pub fn no_failover(
    cluster: &Cluster,
    (sentinel, name): (Member, &str),
    master: Member,
    later: Option<&Later>,
    past: &Past,
) -> Option<Explained> {
    let say = |key| Sentence::new(key).with("peer", master.port);
    if master.is_running() {
        let lacks_password = !group_of(sentinel, name)?.has_password;
        if lacks_password && master.node().gauges().has_password {
            let causes = past.setting(master, "requirepass");
            return Some((say("obstacle-sentinel-password").with("node", sentinel.port), causes));
        }
        if let Some(barrier) = barrier::between(cluster, sentinel, master, Traffic::Commands) {
            return too_few_votes(cluster, (sentinel, name), past).or(Some(barrier.explain(past)));
        }
    }
    if let Some(found) = too_few_votes(cluster, (sentinel, name), past) {
        return Some(found);
    }
    let role = Role::Replica { of: Some(master.node().known_as()) };
    let known = sentinel.node().peer_views().filter(|view| view.role == role);
    let replicas: Vec<Member> = known.filter_map(|view| cluster.current(view.id)).collect();
    let running: Vec<Member> = replicas.iter().copied().filter(|it| it.is_running()).collect();
    if running.is_empty() {
        return Some(super::failover::no_replica(master.port, &replicas, past));
    }
    if running.iter().all(|it| it.node().config().replica_priority == 0) {
        let causes = running.iter().flat_map(|&it| past.setting(it, "replica-priority"));
        return Some((say("obstacle-priority"), causes.collect()));
    }
    let gave_up = later?.last_fact(|fact| {
        fact.alert().filter(|alert| alert.signal == Signal::NoGoodReplica).map(drop)
    });
    gave_up.map(|()| (say("obstacle-no-good-replica"), Vec::new()))
}

fn group_of(sentinel: Member, name: &str) -> Option<MonitoredMaster> {
    sentinel.node().monitored_masters().into_iter().find(|group| group.name == name)
}

/// The Sentinels that could vote for one of them.
struct Voters<'a> {
    /// The number of Sentinels that it knows, itself included.
    known: u64,
    needed: u64,
    /// The known Sentinels that it cannot reach.
    missing: Vec<Member<'a>>,
}

impl<'a> Voters<'a> {
    fn of(cluster: &Cluster<'a>, sentinel: Member<'a>, group: &MonitoredMaster) -> Voters<'a> {
        let is_missing = |&other: &Member| {
            !other.is_running()
                || barrier::between(cluster, sentinel, other, Traffic::Commands).is_some()
        };
        let others = group.sentinels.iter().filter_map(|&addr| cluster.current(NodeId::at(addr)));
        let mut missing: Vec<Member> = others.filter(is_missing).collect();
        missing.sort_by_key(|it| it.port);
        let known = group.sentinels.len() as u64 + 1;
        Voters { known, needed: group.quorum.max(known / 2 + 1), missing }
    }

    fn usable(&self) -> u64 {
        self.known - self.missing.len() as u64
    }

    fn are_enough(&self) -> bool {
        self.usable() >= self.needed
    }
}
