//! The problems that a node's present state can have, and the order in which they are looked for.

use std::collections::BTreeSet;

use hashslot_base::{Addr, NodeId, Slot, SlotSet};
use hashslot_message::Sentence;
use hashslot_message::compat::counted;
use hashslot_node::Service;
use hashslot_sim::World;
use hashslot_sim::step::Port;

use crate::addresses::{self, Estrangement};
use crate::cause::Past;
use crate::members::{Absence, Cluster, Member};
use crate::work::{self, Refusal};
use crate::{Severity, outage, sentinel, warning};

/// A master that does not serve its slots.
#[derive(Clone, Debug)]
pub struct LostMaster {
    pub id: NodeId,
    pub port: Port,
    pub slots: SlotSet,
    pub absence: Absence,
}

/// What is wrong at a node, the *subject*.
#[derive(Clone, Debug)]
pub enum Problem {
    /// The subject's process does not handle commands.
    Absent,
    /// The subject knows no other node and has no slots.
    Alone,
    /// The subject reaches no majority of the `size` masters with slots.
    Minority {
        size: usize,
        missing: Vec<LostMaster>,
    },
    MasterLost(LostMaster),
    /// These slots have no owner in the subject's table.
    SlotsUnassigned(SlotSet),
    /// The subject redirects `slots` to `owner`, which does not claim them.
    SlotsDisowned {
        owner: Port,
        slots: SlotSet,
    },
    /// The subject serves `slots`, which `by` claims with a greater config epoch.
    Superseded {
        by: Port,
        slots: SlotSet,
    },
    /// The subject's state is fail although its table is complete.
    Waiting,
    /// The subject's handshake with `addr` expired at trace position `position`.
    HandshakeFailed {
        addr: Addr,
        /// The node at `addr` at that time, or else the address.
        name: String,
        peer: Option<Port>,
        position: usize,
    },
    /// The subject has fewer good replicas than `min-replicas-to-write`.
    WritesRefused {
        have: u64,
        needed: u64,
    },
    /// The subject answers LOADING or MISCONF.
    Refuses(Refusal),
    /// The subject does not receive the stream of its master.
    ReplicationDown {
        id: NodeId,
        master: Port,
        is_copying: bool,
    },
    /// The subject still lists the id that the node at `port` had before.
    OldId {
        id: NodeId,
        port: Port,
    },
    /// After a move, the subject and `peer` have lost each other.
    Estranged {
        peer: Port,
        how: Estrangement,
    },
    /// A firewall has closed a port of the subject, which is at `addr`.
    PortClosed {
        service: Service,
        addr: Addr,
    },
    /// The subject has flagged a running peer as failing.
    PeerUnreachable(Port),
    SlotOpen {
        slot: Slot,
        source: Port,
        target: Port,
    },
    /// The master that the subject, a Sentinel, monitors as `name` does not answer.
    MonitoredMasterDown {
        name: String,
        master: Port,
        absence: Absence,
    },
    /// The subject, a Sentinel, could not be elected for a failover of `name`.
    TooFewSentinels {
        name: String,
    },
}

/// A rule that finds a problem as seen from one node. Returns it with its subject.
pub type Detector = fn(&Cluster, Member) -> Option<(Port, Problem)>;

/// A problem, and what is needed to tell whether another world still has it.
#[derive(Clone, Debug)]
pub struct Detected {
    pub subject: Port,
    pub problem: Problem,
    pub severity: Severity,
    /// The node from which the problem was seen.
    pub observer: Port,
    detector: Detector,
}

/// The detectors for a running node without an outage, most severe first.
const DETECTORS: [(Detector, Severity); 10] = [
    (addresses::client_port_closed, Severity::Outage),
    (warning::writes_refused, Severity::Outage),
    (addresses::estranged, Severity::Warning),
    (warning::replication_down, Severity::Warning),
    (work::dropped_replica, Severity::Warning),
    (addresses::bus_port_closed, Severity::Warning),
    (sentinel::too_few_sentinels, Severity::Warning),
    (warning::old_id, Severity::Warning),
    (warning::peer_unreachable, Severity::Warning),
    (warning::slot_open, Severity::Warning),
];

/// Finds the most severe problem that affects the node `asked`.
pub fn detect(cluster: &Cluster, asked: Member, past: &Past) -> Option<Detected> {
    let run = |(detector, severity): (Detector, Severity), observer: Member| {
        let (subject, problem) = detector(cluster, observer)?;
        Some(Detected { subject, problem, severity, observer: observer.port, detector })
    };
    let outage = |observer| run((outage::seen_from, Severity::Outage), observer);
    let is_stopped = matches!(asked.absence(), Some(Absence::Ended | Absence::Paused));
    if let Some(found) = run((work::refusal, Severity::Outage), asked).filter(|_| !is_stopped) {
        return Some(found);
    }
    if !asked.is_running() {
        let own = || run((absent, Severity::Outage), asked);
        return cluster.running().find_map(outage).or_else(own);
    }
    let handshake = |severity| {
        let (subject, problem) = warning::handshake_failed(cluster, asked, past)?;
        Some(Detected { subject, problem, severity, observer: asked.port, detector: absent })
    };
    match outage(asked) {
        Some(found) if matches!(found.problem, Problem::Alone | Problem::SlotsUnassigned(_)) => {
            handshake(Severity::Outage).or(Some(found))
        }
        // A master whose address was dropped is not counted as failed: that is another problem.
        Some(found)
            if matches!(
                found.problem,
                Problem::MasterLost(LostMaster { absence: Absence::Unreachable, .. })
            ) && !asked.is_cluster_down() =>
        {
            run((addresses::estranged, Severity::Warning), asked).or(Some(found))
        }
        Some(found) => Some(found),
        None => DETECTORS
            .into_iter()
            .find_map(|detector| run(detector, asked))
            .or_else(|| handshake(Severity::Warning)),
    }
}

/// Finds every problem that affects the node `asked`, and the members that are not running. One
/// fault can be found several times.
pub fn detect_all(cluster: &Cluster, asked: Member, past: &Past) -> Vec<Detected> {
    let run = |(detector, severity): (Detector, Severity), observer: Member| {
        let (subject, problem) = detector(cluster, observer)?;
        Some(Detected { subject, problem, severity, observer: observer.port, detector })
    };
    let mut all = Vec::from_iter(detect(cluster, asked, past));
    if asked.is_running() && !asked.node().is_standalone() {
        let lost = outage::lost_masters(cluster, asked).into_iter().map(Problem::MasterLost);
        all.extend(lost.chain(outage::unassigned(asked)).map(|problem| Detected {
            subject: asked.port,
            problem,
            severity: Severity::Outage,
            observer: asked.port,
            detector: outage::seen_from,
        }));
        all.extend(DETECTORS.into_iter().filter_map(|detector| run(detector, asked)));
    }
    all.extend(cluster.members().filter_map(|member| run((absent, Severity::Outage), member)));
    all
}

fn absent(_: &Cluster, member: Member) -> Option<(Port, Problem)> {
    (!member.is_running()).then_some((member.port, Problem::Absent))
}

impl Detected {
    /// Whether the problem is gone in `world`.
    pub fn is_solved_in(&self, world: &World) -> bool {
        Cluster::around(world, self.observer).is_some_and(|cluster| self.is_solved(&cluster))
    }

    /// Whether the problem is gone in `world`, and no running member has an outage.
    pub fn is_repaired_in(&self, world: &World) -> bool {
        let Some(cluster) = Cluster::around(world, self.observer) else { return false };
        // Nodes that have only met have no slots to serve yet.
        let is_new = matches!(self.problem, Problem::HandshakeFailed { .. })
            && cluster.members().all(|member| member.node().own_slots().is_empty());
        self.is_solved(&cluster)
            && (is_new || cluster.running().all(|it| outage::own(&cluster, it).is_none()))
    }

    /// The different problem that the same detector finds in `world`, if any.
    pub fn successor_in(&self, world: &World) -> Option<Detected> {
        let cluster = Cluster::around(world, self.observer)?;
        let (subject, problem) = (self.detector)(&cluster, cluster.member(self.observer)?)?;
        let found = Detected { subject, problem, ..*self };
        (found.sentence() != self.sentence()).then_some(found)
    }

    fn is_solved(&self, cluster: &Cluster) -> bool {
        if let Problem::HandshakeFailed { peer, .. } = self.problem {
            let pair = cluster.member(self.subject).zip(peer.and_then(|it| cluster.member(it)));
            return pair.is_some_and(|(one, other)| one.knows(other) && other.knows(one));
        }
        let observer = cluster.member(self.observer);
        observer.is_some_and(|it| it.is_running() && (self.detector)(cluster, it).is_none())
    }

    /// Describes the problem.
    pub fn sentence(&self) -> Sentence {
        let say = |key| Sentence::new(key).with("node", self.subject);
        match &self.problem {
            Problem::Absent => Sentence::new("problem-absent"),
            Problem::Alone => say("problem-alone"),
            Problem::Minority { size, missing } => say("problem-minority")
                .with("reachable", size - missing.len())
                .with("size", counted(*size as u64, "master"))
                .with("missing", listed(missing.iter().map(|master| master.port))),
            Problem::MasterLost(LostMaster { port, slots, absence, .. }) => match absence {
                Absence::Ended => Sentence::new("problem-master-ended"),
                Absence::Paused | Absence::Blocked => Sentence::new("problem-master-silent"),
                Absence::NewId => say("problem-master-new-id"),
                Absence::Unreachable => say("problem-master-unreachable"),
            }
            .with("peer", port)
            .with("slots", slot_count(slots)),
            Problem::SlotsUnassigned(slots) => {
                say("problem-unassigned").with("slots", slot_count(slots))
            }
            Problem::SlotsDisowned { owner, slots } => {
                say("problem-disowned").with("peer", owner).with("slots", slot_count(slots))
            }
            Problem::Superseded { by, slots } => {
                say("problem-superseded").with("peer", by).with("slots", slot_count(slots))
            }
            Problem::Waiting => say("problem-waiting"),
            Problem::HandshakeFailed { name, .. } => say("problem-handshake").with("peer", name),
            Problem::Estranged { peer, how } => match how {
                Estrangement::OwnMaster => say("problem-own-master"),
                Estrangement::Lost => say("problem-estranged"),
            }
            .with("peer", peer),
            Problem::PortClosed { service, addr } => {
                addresses::about_port("problem-port-closed", *addr, *service)
                    .with("node", self.subject)
            }
            Problem::WritesRefused { have, needed } => say("problem-writes-refused")
                .with("have", counted(*have, "good replica"))
                .with("needed", needed),
            Problem::Refuses(refusal) => refusal.sentence(self.subject),
            Problem::ReplicationDown { master, is_copying, .. } => {
                say(if *is_copying { "problem-copying" } else { "problem-replication" })
                    .with("peer", master)
            }
            Problem::PeerUnreachable(peer) => say("problem-peer-unreachable").with("peer", peer),
            Problem::SlotOpen { slot, source, target } => Sentence::new("problem-slot-open")
                .with("slot", slot)
                .with("source", source)
                .with("target", target),
            Problem::MonitoredMasterDown { master, absence, .. } => match absence {
                Absence::Unreachable => say("problem-monitored-unreachable"),
                _ => say("problem-monitored-absent"),
            }
            .with("peer", master),
            Problem::OldId { port, .. } => say("problem-old-id").with("peer", port),
            Problem::TooFewSentinels { .. } => say("problem-few-sentinels"),
        }
    }
}

/// Formats a set of slots: `slot 5061`, or `5462 slots`.
pub fn slot_count(slots: &SlotSet) -> String {
    match (slots.iter().next(), slots.len()) {
        (Some(slot), 1) => format!("slot {slot}"),
        (_, count) => format!("{count} slots"),
    }
}

/// Formats distinct ports in order: `7001, 7002 and 7003`. A long list ends with a count.
pub fn listed(ports: impl IntoIterator<Item = Port>) -> String {
    const NAMED_MAX: usize = 5;
    let sorted: BTreeSet<Port> = ports.into_iter().collect();
    let mut names: Vec<String> = sorted.iter().map(Port::to_string).collect();
    if names.len() > NAMED_MAX + 1 {
        let rest = names.split_off(NAMED_MAX).len();
        names.push(format!("{rest} more"));
    }
    match names.split_last() {
        Some((last, [])) => last.clone(),
        Some((last, others)) => format!("{} and {last}", others.join(", ")),
        None => String::new(),
    }
}
