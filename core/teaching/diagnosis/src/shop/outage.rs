//! Customers who got no reply or CLUSTERDOWN: the missing master, and why it was not replaced.

use hashslot_base::{SimDuration, Time};
use hashslot_message::{Arg, message};
use hashslot_node::Fact;
use hashslot_sim::EventKind;
use hashslot_sim::event::Lifecycle;
use hashslot_sim::step::Port;
use hashslot_view::lookback::fact_of;

use super::{Day, Explanation, Reason, Verdict};
use crate::evidence::Context;
use crate::evidence::world::{Absence, Cluster, Member};
use crate::obstacle::barrier::{self, Traffic};
use crate::obstacle::failover;
use crate::problem::master_lost::LostMaster;
use crate::{Obstacle, Wording, detect, trial};

pub(super) fn judge(day: &Day, context: Context) -> Option<Verdict> {
    let Context { cluster, subject, past } = context;
    let is_missing = |master: &Member| {
        !master.is_running()
            && (master.port == subject.port
                || cluster.claimant(master.node().own_slots()).is_none())
    };
    let urgency = |master: &Member| {
        let stop = std::cmp::Reverse(past.at(*master).stop_of(master.actor));
        (cluster.best_replica_of(master.node().id()).is_some(), stop)
    };
    if let Some(subject) = owners(cluster).filter(is_missing).min_by_key(urgency) {
        return absent_master(day, Context { subject, ..context });
    }
    let cut_off = |subject: Member| {
        let second = day.second_of(isolation(Context { subject, ..context })?)?;
        let node = subject.port;
        let text = message!(
            "At {second} s the network cut the master {node} off. A master that cannot reach most \
             masters stops selling, and a failover takes time.",
            second,
            node
        );
        Some(Reason::CutOff.at(node, text))
    };
    let restarted = |master: Member| {
        let back = past.at(master);
        let started = past.trace().get(back.start_of_process(master.actor)?)?.at;
        let is_recent = cluster.world.now() <= started + trial::failure_timeout(cluster.world) * 3;
        Some(returned(
            master.port,
            day.second_of(back.stop_of(master.actor).filter(|_| is_recent)?)?,
        ))
    };
    owners(cluster).find_map(cut_off).or_else(|| owners(cluster).find_map(restarted)).or_else(
        || {
            let sentence = detect::own_outage(cluster, subject)?.sentence(Wording::World);
            Some(Reason::Other.at(subject.port, sentence.message().clone()))
        },
    )
}

/// Explains why the master that stopped first still owns slots at the end of the day.
pub(super) fn explain_no_successor(day: &Day) -> Option<Explanation> {
    let world = day.past.session.world();
    let ring = hashslot_view::stage(world).ring;
    let owns = |port: Port| ring.iter().any(|arc| arc.owner == Some(port.number()));
    let stopped = world.servers().filter(|(_, port, server)| !server.is_running() && owns(*port));
    let stop = |port| {
        day.examine(port, world.now(), |at| at.past.at(at.subject).stop_of(at.subject.actor))
    };
    let node = stopped.map(|(_, port, _)| port).min_by_key(|&port| stop(port))?;

    let verdict = day.examine(node, world.now(), |context| absent_master(day, context))?;
    // By then the others have noticed the failure.
    let noticed = day.past.trace().get(stop(node)?)?.at + trial::failure_timeout(world) * 2;
    Some(verdict.explain(noticed.min(world.now()), message!("{node} has no successor.", node)))
}

fn owners<'a>(cluster: &Cluster<'a>) -> impl Iterator<Item = Member<'a>> {
    cluster.members().filter(|one| one.node().is_master() && !one.node().own_slots().is_empty())
}

/// The trace position of the fault that keeps the subject from the majority of the masters.
pub(super) fn isolation(Context { cluster, subject, past }: Context) -> Option<usize> {
    let voters = subject.voters().filter_map(|voter| cluster.current(voter.id));
    let barriers: Vec<_> = voters
        .filter(|voter| voter.port != subject.port)
        .filter_map(|voter| barrier::between(cluster, subject, voter, Traffic::Heartbeats))
        .collect();
    let is_minority = barriers.len() * 2 >= subject.voters().count();
    barriers.iter().filter(|_| is_minority).flat_map(|barrier| barrier.causes(past)).max()
}

fn absent_master(day: &Day, context: Context) -> Option<Verdict> {
    let Context { subject, past, .. } = context;
    let (node, absence, back) = (subject.port, subject.absence()?, past.at(subject));
    let stop = match absence {
        Absence::Blocked => back.blocking_of(subject.actor),
        _ => back.stop_of(subject.actor),
    }?;
    let second = day.second_of(stop)?;
    if absence != Absence::Ended {
        let text = message!(
            "At {second} s the master {node} froze. Its customers got no answer, and a replica \
             can take over only after the node timeout.",
            second,
            node
        );
        return Some(Reason::Stalled.at(node, text));
    }
    let slots = subject.node().own_slots().clone();
    let master = LostMaster { id: subject.node().id(), port: node, slots, absence };
    if let Some((obstacle, _)) = failover::no_failover(context, &master, None) {
        // A replica that has outlived its master may have had an obstacle of its own.
        let earlier = last_moment_with_replica(context, &obstacle, stop)
            .and_then(|time| day.examine(node, time, |then| absent_master(day, then)))
            .filter(|verdict| !matches!(verdict.reason, Reason::FailoverGap | Reason::Stopped));
        return Some(earlier.unwrap_or_else(|| blocked(context, &obstacle, second)));
    }
    let text = match recovery(day, subject, stop) {
        Some((peer, _)) if peer == node => return Some(returned(node, second)),
        _ if !past.designs().has_votes() => message!(
            "At {second} s {node} stopped while it was still a master. Its replica had to wait for \
             the node timeout.",
            second,
            node
        ),
        Some((peer, span)) => message!(
            "At {second} s {node} stopped while it was still a master. The others needed {span} to \
             notice that and to elect {peer}.",
            second,
            node,
            span,
            peer
        ),
        None => message!(
            "At {second} s {node} stopped while it was still a master. The others need time to \
             notice that and to elect its replica.",
            second,
            node
        ),
    };
    Some(Reason::FailoverGap.at(node, text))
}

/// The moment before the last replica stopped, if it had outlived its master by a node timeout.
fn last_moment_with_replica(context: Context, obstacle: &Obstacle, stop: usize) -> Option<Time> {
    let Context { cluster, past, .. } = context;
    let Obstacle::ReplicasAbsent { missing, .. } = obstacle else { return None };
    let stopped_at = |&port: &Port| {
        let replica = cluster.member(port)?;
        Some(past.trace().get(past.at(replica).stop_of(replica.actor)?)?.at)
    };
    let master_stopped = past.trace().get(stop)?.at;
    let lifetime = missing.iter().filter_map(stopped_at).max()?.since(master_stopped);

    (lifetime > trial::failure_timeout(cluster.world))
        .then(|| master_stopped + lifetime.saturating_sub(SimDuration::from_millis(1)))
}

fn returned(node: Port, second: u64) -> Verdict {
    let text = message!(
        "At {second} s {node} stopped while it was still a master. Nobody served its slots until \
         it was back and ready.",
        second,
        node
    );
    Reason::Stopped.at(node, text)
}

/// The node that first restarted as `master` or replaced it after the event at `stop`, and when.
fn recovery(day: &Day, master: Member, stop: usize) -> Option<(Port, SimDuration)> {
    let (session, trace) = (day.past.session, day.past.trace());
    let event = trace.from(stop).take(session.position() - stop).find(|event| {
        matches!(fact_of(event), Some(Fact::BecameMaster { of, .. }) if *of == master.node().id())
            || event.id.owner == master.actor
                && matches!(event.kind, EventKind::Life(Lifecycle::Started))
    })?;
    let (_, port, _) = session.world().servers().find(|(actor, ..)| *actor == event.id.owner)?;
    Some((port, event.at.since(trace.get(stop)?.at)))
}

fn blocked(Context { cluster, subject, .. }: Context, obstacle: &Obstacle, second: u64) -> Verdict {
    let (node, placement) = (subject.port, cluster.world.placement());
    let is_beside = |&replica: &Port| {
        placement.machine_of(node).is_some_and(|own| placement.machine_of(replica) == Some(own))
    };
    let (reason, why) = match obstacle {
        Obstacle::NoReplica { .. } => (
            Reason::NoReplica,
            match cluster.members().any(|member| member.node().master().is_some()) {
                true => {
                    message!("It had no replica to take over, and slots do not move by themselves.")
                }
                false => message!("No other server had a copy of its keys, so none took over."),
            },
        ),
        Obstacle::ReplicasAbsent { missing, .. } => {
            let replicas = Arg::nodes(missing.iter().copied());
            let why = match missing.iter().all(is_beside) {
                true => {
                    message!("No replica was left: {replicas} ran on the same machine.", replicas)
                }
                false => message!("No replica was left: {replicas} had stopped too.", replicas),
            };
            (Reason::ReplicaDown, why)
        }
        Obstacle::NoMajority { have, size } => (
            Reason::NoMajority,
            message!(
                "Its replica needed votes from {needed} of the {size} masters that own slots, but \
                 only {have} could vote.",
                needed = size / 2 + 1,
                size,
                have
            ),
        ),
        Obstacle::OnlyMaster => (Reason::NoMajority, obstacle.sentence().message().clone()),
        _ => (Reason::Other, obstacle.sentence().message().clone()),
    };
    let text =
        message!("At {second} s {node} stopped while it owned slots. {why}", second, node, why);
    reason.at(node, text)
}
