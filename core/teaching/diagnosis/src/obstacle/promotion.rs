//! The reasons why an elected Sentinel promotes none of the running replicas.
//!
//! The Sentinel must know a working address of a replica, find it eligible, and get the transaction
//! of the promotion accepted (`sentinel.c: sentinelSelectSlave, sentinelSendSlaveOf`).

use hashslot_base::{Addr, NodeId, SimDuration};
use hashslot_node::{
    Announcement, Ineligibility, Node, PromotionCandidate, Rejection, Service,
    promotion_candidates, rejected_commands,
};

use super::barrier::{self, Traffic};
use super::{Explained, Obstacle, addresses};
use crate::cause;
use crate::evidence::Context;
use crate::evidence::world::{Cluster, Member};

/// Explains why `judge`, the diagnosed Sentinel now or after a wait, does not promote a replica of
/// `master`, which it monitors as `name`.
pub fn no_promotion(
    context: Context,
    (name, master): (&str, Member),
    judge: &Node,
) -> Option<Explained> {
    let Context { cluster, subject: sentinel, past } = context;
    let running = |candidate: PromotionCandidate| {
        let replica = server_at(cluster, candidate.addr).filter(|server| server.is_running())?;
        Some((replica, candidate.ineligibility))
    };
    let replicas: Vec<_> =
        promotion_candidates(judge, name).into_iter().filter_map(running).collect();
    if let Some(&(selected, _)) = replicas.iter().find(|(_, flaw)| flaw.is_none()) {
        return rejection(context, name, selected);
    }
    let stale = replicas.iter().find_map(|&(replica, flaw)| match flaw? {
        Ineligibility::LinkDown { missed_ms, limit_ms } => {
            Some(lost_link(context, (master, replica), (missed_ms, limit_ms)))
        }
        Ineligibility::Down | Ineligibility::PriorityZero | Ineligibility::StaleInfo => None,
    });
    let cut_off = || {
        let mut barriers = replicas.iter().filter_map(|&(replica, _)| {
            barrier::between(cluster, sentinel, replica, Traffic::Commands)
        });
        Some(barriers.next()?.explain(past))
    };
    let silent = || {
        let &(replica, _) = replicas.iter().find(|(_, flaw)| {
            matches!(flaw, Some(Ineligibility::Down | Ineligibility::StaleInfo))
        })?;
        let obstacle = Obstacle::ReplicaSilent { node: sentinel.port, peer: replica.port };
        Some((obstacle, cause::of_silence(cluster, sentinel, replica, past)))
    };
    stale.or_else(|| wrong_address(context, master)).or_else(cut_off).or_else(silent)
}

/// Explains that `replica` discards the transaction with which the Sentinel promotes it.
fn rejection(context: Context, name: &str, replica: Member) -> Option<Explained> {
    let Context { subject: sentinel, past, .. } = context;
    let rejected = rejected_commands(sentinel.node(), name, replica.node()).into_iter().next()?;
    let causes = match rejected.reason {
        Rejection::Denied { .. } => past.command(replica, "setuser"),
        Rejection::Renamed { .. } | Rejection::Disabled => {
            [past.setting(replica, "rename-command"), past.command(sentinel, "rename-command")]
                .concat()
        }
    };
    Some((
        Obstacle::PromotionRejected { node: sentinel.port, peer: replica.port, rejected },
        causes,
    ))
}

/// Explains that the Sentinel takes the data of `replica` for too old. A Sentinel dates the failure
/// from its own SDOWN, so one that started later counts the whole outage against the replica.
fn lost_link(
    Context { subject: sentinel, past, .. }: Context,
    (master, replica): (Member, Member),
    (missed_ms, limit_ms): (u64, u64),
) -> Explained {
    let back = past.at(sentinel);
    let (started, stopped) = (back.start_of_process(sentinel.actor), back.stop_of(master.actor));
    let is_late_start = master.is_stopped() && started > stopped;
    let obstacle = Obstacle::LinkLostEarly {
        node: sentinel.port,
        peer: replica.port,
        missed: SimDuration::from_secs(missed_ms.div_ceil(1_000)),
        limit: SimDuration::from_millis(limit_ms),
        is_late_start,
    };
    let cause = if is_late_start { started } else { past.at(replica).interruption_of_stream() };
    (obstacle, past.with_root(cause))
}

/// Explains that the diagnosed Sentinel looks for a replica of `master` at a wrong address.
pub fn wrong_address(context: Context, master: Member) -> Option<Explained> {
    let Context { cluster, subject, past } = context;
    let (replica, settings) = misannounced(cluster, subject, master).into_iter().next()?;
    let causes = settings.iter().flat_map(|setting| past.setting(replica, setting)).collect();
    let (node, peer, setting) = (subject.port, replica.port, settings[0]);
    Some((Obstacle::ReplicaMisannounced { node, peer, setting }, causes))
}

/// The running replicas of `master` that announce a wrong address, and of which `sentinel` knows no
/// working one. Each comes with its wrong settings, of which there is at least one.
pub fn misannounced<'a>(
    cluster: &Cluster<'a>,
    sentinel: Member,
    master: Member,
) -> Vec<(Member<'a>, Vec<&'static str>)> {
    let with_wrong_settings = |replica: Member<'a>| {
        let leads_there = |addr| addresses::leads_to(cluster, addr, Service::Client, replica);
        let announced = Announcement::of(replica.node().config());
        if announced.addr(replica.addr).is_some_and(leads_there)
            || sentinel.node().peer_views().any(|view| leads_there(view.addr))
        {
            return None;
        }
        let host = announced.host.filter(|host| **host != replica.addr.ip.to_string());
        let port = announced.port.filter(|&port| port != replica.addr.port);
        let settings =
            [host.map(|_| Announcement::HOST_SETTING), port.map(|_| Announcement::PORT_SETTING)];
        let settings: Vec<&str> = settings.into_iter().flatten().collect();
        (!settings.is_empty()).then_some((replica, settings))
    };
    let replicas = cluster.replicas_of(master.node().known_as());
    replicas.filter(|replica| replica.is_running()).filter_map(with_wrong_settings).collect()
}

/// The server that has the address `addr`, or to which that address is mapped.
pub fn server_at<'a>(cluster: &Cluster<'a>, addr: Addr) -> Option<Member<'a>> {
    let is_mapped = |&member: &Member| addresses::leads_to(cluster, addr, Service::Client, member);
    cluster.current(NodeId::at(addr)).or_else(|| cluster.members().find(is_mapped))
}
