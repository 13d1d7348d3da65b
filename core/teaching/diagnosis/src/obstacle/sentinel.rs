//! The reasons why Sentinels do not replace a failed master.
//!
//! A failover needs `quorum` Sentinels that see the master down, a majority of all known Sentinels
//! to elect a leader, and an eligible replica (`sentinel.c: sentinelGetLeader,
//! sentinelSelectSlave`).

use hashslot_base::NodeId;
use hashslot_message::{Arg, sentence};
use hashslot_node::{MonitoredMaster, Role, Signal};

use super::barrier::{self, Traffic};
use super::{Explained, Obstacle, SentinelVotes, failover, promotion};
use crate::cause;
use crate::evidence::Context;
use crate::evidence::world::{Cluster, Member};
use crate::finding::{Finding, Outlook};
use crate::trial::Later;

/// Explains why the diagnosed Sentinel cannot lead a failover of the master `name`.
pub fn too_few_votes(context: Context, name: &str) -> Option<Explained> {
    let Context { cluster, subject, past } = context;
    let group = group_of(subject, name)?;
    let votes =
        Some(SentinelVotes::of(cluster, subject, &group)).filter(|votes| !votes.are_enough())?;
    let missing = votes.missing.iter().filter_map(|&port| cluster.member(port));
    let causes =
        missing.flat_map(|other| cause::of_silence(cluster, subject, other, past)).collect();
    let obstacle = match votes.usable() < group.quorum {
        true => Obstacle::NoQuorum(SentinelVotes { needed: group.quorum, ..votes }),
        false => Obstacle::NoLeader(votes),
    };
    Some((obstacle, causes))
}

/// Explains why the Sentinels do not replace `master`, which they monitor as `name`.
pub fn no_failover(
    context: Context,
    (name, master): (&str, Member),
    later: Option<&Later>,
) -> Option<Explained> {
    let Context { cluster, subject: sentinel, past } = context;
    let (node, peer) = (sentinel.port, master.port);
    if master.is_running() {
        let lacks_password = !group_of(sentinel, name)?.has_password;
        if lacks_password && master.node().gauges().has_password {
            let causes = past.setting(master, "requirepass");
            return Some((Obstacle::SentinelPassword { node, peer }, causes));
        }
        if let Some(barrier) = barrier::between(cluster, sentinel, master, Traffic::Commands) {
            return too_few_votes(context, name).or(Some(barrier.explain(past)));
        }
    }
    if let Some(found) = too_few_votes(context, name) {
        return Some(found);
    }
    let role = Role::Replica { of: Some(master.node().known_as()) };
    let known = sentinel.node().peer_views().filter(|view| view.role == role);
    let replicas: Vec<Member> =
        known.filter_map(|view| promotion::server_at(cluster, view.addr)).collect();
    let running = || replicas.iter().copied().filter(|replica| replica.is_running());
    if running().next().is_none() {
        return promotion::wrong_address(context, master)
            .or_else(|| Some(failover::no_replica(peer, &replicas, past)));
    }
    if running().all(|replica| replica.node().config().replica_priority == 0) {
        let causes = running().flat_map(|replica| past.setting(replica, "replica-priority"));
        return Some((Obstacle::PriorityZero { peer }, causes.collect()));
    }
    let judge = later.and_then(|later| later.world.node(node)).unwrap_or(sentinel.node());
    if let Some(found) = promotion::no_promotion(context, (name, master), judge) {
        return Some(found);
    }
    later?.last_fact(|fact| {
        fact.alert().filter(|alert| alert.signal == Signal::NoGoodReplica).map(drop)
    })?;
    Obstacle::NoGoodReplica { peer }.uncaused()
}

/// Explains that the master in `finding` has running replicas, of which the Sentinels know none.
pub fn unknown_replicas(
    finding: &Finding,
    Context { cluster, subject, past }: Context,
) -> Option<Explained> {
    let Outlook::Blocked { obstacle, .. } = &finding.outlook else { return None };
    let (Obstacle::NoReplica { peer } | Obstacle::Absent { node: peer, .. }) = *obstacle else {
        return None;
    };
    let master = cluster.member(peer).filter(|master| master.node().is_standalone())?;
    let id = master.node().known_as();
    let replicas = cluster.replicas_of(id).filter(|replica| replica.is_running());
    let replicas: Vec<_> = replicas.map(|replica| replica.port).collect();

    // A Sentinel speaks for itself. For a replica, it matters that no Sentinel knows it.
    let is_relevant = |member: &Member| match subject.node().is_sentinel() {
        true => member.port == subject.port,
        false => member.node().is_sentinel() && member.knows(master),
    };
    let knows_none = |sentinel: &Member| {
        let mut known = sentinel
            .node()
            .peer_views()
            .filter_map(|view| promotion::server_at(cluster, view.addr));
        known.all(|server| !replicas.contains(&server.port))
    };
    let sentinels: Vec<Member> = cluster.running().filter(is_relevant).collect();
    if replicas.is_empty() || sentinels.is_empty() || !sentinels.iter().all(knows_none) {
        return None;
    }

    // A wrong announced address has its own obstacle.
    if promotion::wrong_address(Context { cluster, subject: sentinels[0], past }, master).is_some()
    {
        return None;
    }

    let resets: Vec<usize> = sentinels.iter().flat_map(|&it| past.command(it, "reset")).collect();
    let node = Arg::nodes(sentinels.iter().map(|sentinel| sentinel.port));
    let replicas = Arg::nodes(replicas);
    let reason = match resets.is_empty() {
        true => sentence!(
            "obstacle-replicas-unknown",
            "{node} never heard of {replicas}. A Sentinel learns the replicas only from the INFO \
             of the master, and {peer} does not answer.",
            node,
            replicas,
            peer
        ),
        false => sentence!(
            "obstacle-replicas-unknown",
            "SENTINEL RESET made {node} forget {replicas}. A Sentinel learns the replicas again \
             from the INFO of the master, but {peer} stopped before that.",
            node,
            replicas,
            peer
        ),
    };
    Some((Obstacle::Specific(reason), resets))
}

fn group_of(sentinel: Member, name: &str) -> Option<MonitoredMaster> {
    sentinel.node().monitored_masters().into_iter().find(|group| group.name == name)
}

impl SentinelVotes {
    /// Counts the Sentinels of `group` that could vote for `sentinel`.
    pub(crate) fn of(
        cluster: &Cluster,
        sentinel: Member,
        group: &MonitoredMaster,
    ) -> SentinelVotes {
        let is_missing = |&other: &Member| {
            !other.is_running()
                || barrier::between(cluster, sentinel, other, Traffic::Commands).is_some()
        };
        let others = group.sentinels.iter().filter_map(|&addr| cluster.current(NodeId::at(addr)));
        let mut missing: Vec<_> = others.filter(is_missing).map(|other| other.port).collect();
        missing.sort();
        let known = group.sentinels.len() as u64 + 1;
        SentinelVotes {
            node: sentinel.port,
            known,
            needed: group.quorum.max(known / 2 + 1),
            missing,
        }
    }

    pub(super) fn usable(&self) -> u64 {
        self.known - self.missing.len() as u64
    }

    pub(crate) fn are_enough(&self) -> bool {
        self.usable() >= self.needed
    }
}
