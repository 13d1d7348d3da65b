//! Obstacles: why a problem does not end by itself.

use hashslot_base::{Addr, SlotSet};
use hashslot_message::Sentence;
use hashslot_node::Fact;
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::step::Port;

use crate::barrier::{self, Traffic};
use crate::cause::{self, Past};
use crate::failover::{MASTERS_CHECKED_MAX, no_failover, no_majority};
use crate::members::{Absence, Cluster, Member};
use crate::problem::{Detected, Problem};
use crate::trial::Later;
use crate::{addresses, migration, outage, sentinel, versions, work};

/// A reason, and the trace positions of its causes.
pub type Explained = (Sentence, Vec<usize>);

/// Finds the obstacle that keeps a problem from ending. `later` is the world after a long wait, if
/// it could be simulated.
pub fn of(
    cluster: &Cluster,
    detected: &Detected,
    later: Option<&Later>,
    past: &Past,
) -> Option<Explained> {
    of_problem(cluster, detected, later, past).or_else(|| {
        // The problem may end, and uncover another one.
        let remaining = detected.successor_in(&later?.world)?;
        Some((remaining.sentence(), cause::of(cluster, &remaining, past)))
    })
}

fn of_problem(
    cluster: &Cluster,
    detected: &Detected,
    later: Option<&Later>,
    past: &Past,
) -> Option<Explained> {
    let subject = cluster.member(detected.subject)?;
    let barrier_to = |peer, traffic| {
        barrier::between(cluster, subject, cluster.member(peer)?, traffic)
            .map(|it| it.explain(past))
    };
    match &detected.problem {
        Problem::Absent => versions::unreadable_files(cluster, subject, past)
            .or_else(|| plain("obstacle-no-restart")),
        Problem::Alone => plain("obstacle-no-meet"),
        Problem::Minority { missing, .. } => missing
            .iter()
            .filter_map(|master| cluster.member(master.port))
            .find(|&it| it.is_running() && addresses::have_lost_each_other(cluster, subject, it))
            .map(|master| addresses::obstacle(subject, master, past))
            .or_else(|| no_majority(cluster, subject, past))
            .or_else(|| {
                let mut running = missing.iter().filter(|it| it.absence == Absence::Unreachable);
                running.find_map(|master| barrier_to(master.port, Traffic::Heartbeats))
            })
            .or_else(|| no_failover(cluster, subject, missing.first()?, later, past)),
        Problem::MasterLost(lost) if migration::has_missed_failover(cluster, subject, lost) => {
            unheard_claim(cluster, subject, &lost.slots, past)
        }
        Problem::MasterLost(master) => {
            let others = outage::lost_masters(cluster, subject);
            let explain = |it| no_failover(cluster, subject, it, later, past);
            explain(master).or_else(|| others.iter().take(MASTERS_CHECKED_MAX).find_map(explain))
        }
        Problem::SlotsUnassigned(slots) | Problem::SlotsDisowned { slots, .. } => {
            unheard_claim(cluster, subject, slots, past)
        }
        Problem::Superseded { slots, .. } => unheard_claim(cluster, subject, slots, past),
        Problem::Waiting => {
            let reason = Sentence::new("obstacle-clock").with("node", subject.port);
            (subject.server.clock_offset() < 0)
                .then(|| (reason, past.with_root(past.at(subject).clock_jump())))
        }
        Problem::HandshakeFailed { addr, peer, .. } => {
            no_handshake(cluster, subject, (*addr, *peer), past)
        }
        Problem::WritesRefused { .. } => {
            cluster.replicas_of(subject.node().known_as()).find_map(|replica| {
                match replica.absence() {
                    Some(absence) => Some((absence.sentence(replica.port), Vec::new())),
                    None => barrier_to(replica.port, Traffic::Replication),
                }
            })
        }
        Problem::Refuses(refusal) => refusal.obstacle(subject),
        Problem::ReplicationDown { master, .. } => {
            let master = cluster.member(*master)?;
            if let Some(absence) = master.absence() {
                return Some((absence.sentence(master.port), Vec::new()));
            }
            barrier_to(master.port, Traffic::Replication)
                .or_else(|| password(subject, master, past))
                .or_else(|| versions::unreadable_snapshot(subject, master, past))
                .or_else(|| work::failing_resync((subject, master), later, past))
        }
        Problem::PeerUnreachable(peer) => {
            let is_cluster = !subject.node().is_standalone();
            barrier_to(*peer, if is_cluster { Traffic::Heartbeats } else { Traffic::Commands })
        }
        Problem::Estranged { peer, .. } => {
            Some(addresses::obstacle(subject, cluster.member(*peer)?, past))
        }
        Problem::PortClosed { .. } => plain("obstacle-firewall"),
        Problem::OldId { .. } => plain("obstacle-old-id"),
        Problem::SlotOpen { .. } => plain("obstacle-slot-open"),
        Problem::MonitoredMasterDown { name, master, .. } => {
            sentinel::no_failover(cluster, (subject, name), cluster.member(*master)?, later, past)
        }
        Problem::TooFewSentinels { name } => {
            sentinel::too_few_votes(cluster, (subject, name), past)
        }
    }
}

/// The advice that goes with an obstacle, if the remedy alone does not teach it.
pub fn advice(reason: &Sentence) -> Option<Sentence> {
    const ADVICE: [(&str, &str); 10] = [
        ("obstacle-old-address", "advice-addresses"),
        ("obstacle-address-dropped", "advice-addresses"),
        ("obstacle-no-leader", "advice-sentinel-reset"),
        ("obstacle-never-linked", "advice-validity-factor"),
        ("obstacle-no-address", "advice-nodes-conf"),
        ("obstacle-old-id", "advice-nodes-conf"),
        ("obstacle-buffer-limit", "advice-buffer-limit"),
        ("obstacle-repl-timeout", "advice-repl-timeout"),
        ("obstacle-password", "advice-masterauth"),
        ("obstacle-sentinel-password", "advice-auth-pass"),
    ];
    ADVICE.iter().find(|(key, _)| *key == reason.key).map(|(_, key)| Sentence::new(key))
}

fn plain(key: &str) -> Option<Explained> {
    Some((Sentence::new(key), Vec::new()))
}

/// Explains why `subject` does not learn the true owner of `slots`.
fn unheard_claim(
    cluster: &Cluster,
    subject: Member,
    slots: &SlotSet,
    past: &Past,
) -> Option<Explained> {
    let Some(owner) = outage::claimant(cluster, slots) else { return plain("obstacle-no-claim") };
    let say = |key| Sentence::new(key).with("node", subject.port).with("peer", owner.port);
    if !subject.knows(owner) {
        let id = owner.node().id();
        let causes =
            past.fact(subject, |it| matches!(it, Fact::PeerForgotten { peer } if *peer == id));
        return Some((say("obstacle-unknown-owner"), causes));
    }
    if let Some(barrier) = barrier::between(cluster, subject, owner, Traffic::Heartbeats) {
        return Some(barrier.explain(past));
    }
    let is_importing = subject.node().open_slots().any(|(slot, _)| slots.contains(slot));
    is_importing.then(|| (say("obstacle-importing"), Vec::new()))
}

fn no_handshake(
    cluster: &Cluster,
    subject: Member,
    (addr, peer): (Addr, Option<Port>),
    past: &Past,
) -> Option<Explained> {
    let Some(peer) = peer.and_then(|port| cluster.member(port)) else {
        let reason = match cluster.world.directory().is_plain() {
            true => Sentence::new("obstacle-no-node").with("port", addr.port),
            false => Sentence::new("obstacle-no-node-at").with("address", endpoint_of(addr)),
        };
        return Some((reason, Vec::new()));
    };
    if let Some(absence) = peer.absence() {
        return Some((absence.sentence(peer.port), cause::of_absence(peer, past)));
    }
    let real = peer.addr;
    let wrong = Sentence::new("obstacle-bus-address")
        .with("peer", peer.port)
        .with("address", format!("{}:{}", real.ip, real.bus_port));
    let barrier = barrier::between(cluster, subject, peer, Traffic::Handshake);
    barrier
        .map(|barrier| barrier.explain(past))
        .or_else(|| {
            ((addr.ip, addr.bus_port) != (real.ip, real.bus_port)).then(|| (wrong, Vec::new()))
        })
        .or_else(|| plain("obstacle-no-meet"))
}

fn password(replica: Member, master: Member, past: &Past) -> Option<Explained> {
    let (given, wanted) = (replica.node().config(), master.node().config());
    let is_wrong = given.master_user.is_empty() && given.master_auth != wanted.require_pass;
    let reason =
        Sentence::new("obstacle-password").with("node", replica.port).with("peer", master.port);
    let causes = [past.setting(master, "requirepass"), past.setting(replica, "masterauth")];
    is_wrong.then(|| (reason, causes.concat()))
}
