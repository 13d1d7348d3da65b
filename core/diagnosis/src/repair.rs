//! Repairs: the actions from which remedies are planned.
//!
//! Some actions undo a fault. Others change the cluster's configuration, as an operator would.
//! Nothing here decides whether an action helps; `remedy` tries it.

use std::cmp::Reverse;

use hashslot_base::{NodeId, SimDuration, SlotSet, quote_arg};
use hashslot_message::Sentence;
use hashslot_sim::step::{ClockOffset, Port, Step};

use crate::barrier::wrong_announcements;
use crate::members::{Absence, Cluster, Member};
use crate::problem::{Detected, LostMaster, Problem, slot_count};
use crate::{addresses, migration, outage, versions, work};

/// One thing that an operator does.
#[derive(Clone, Debug, PartialEq)]
pub struct Action {
    /// The description, without the field `node`.
    pub sentence: Sentence,
    /// The node that is acted on. Equal actions on several nodes are described together.
    pub node: Option<Port>,
    pub steps: Vec<String>,
}

/// How a replica replaces its master.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failover {
    Force,
    Takeover,
}

impl Action {
    /// Lets the cluster settle before the next round.
    pub fn wait() -> Action {
        Action { sentence: Sentence::new("action-wait"), node: None, steps: Vec::new() }
    }

    fn of_world(key: &str, step: &str) -> Action {
        Action { sentence: Sentence::new(key), node: None, steps: vec![step.to_owned()] }
    }

    /// Whether the action stays in a remedy even if the cluster serves without it, because it
    /// removes a lasting misconfiguration.
    pub fn is_always_kept(&self) -> bool {
        matches!(
            self.sentence.key.as_str(),
            "action-announce"
                | "action-finish-move"
                | "action-free-disk"
                | "action-new-address"
                | "action-rejoin"
                | "action-sentinel-reset"
        )
    }

    pub fn is_restart(&self) -> bool {
        self.sentence.key == "action-restart"
    }

    pub fn on(member: Member, key: &str, step: String) -> Action {
        Action { sentence: Sentence::new(key), node: Some(member.port), steps: vec![step] }
    }

    pub fn command(member: Member, key: &str, command: &str) -> Action {
        Action::on(member, key, format!("{}> {command}", member.port))
    }

    fn with(self, name: &str, value: impl ToString) -> Action {
        Action { sentence: self.sentence.with(name, value), ..self }
    }
}

/// The actions that undo every fault of the network, of a setting or of a process that still runs.
pub fn undo_faults(cluster: &Cluster) -> Vec<Action> {
    let paths = cluster.world.network().paths();
    let mut actions = Vec::new();
    if paths.faults().any(|fault| fault.is_cut || fault.delay.is_some()) {
        actions.push(Action::of_world("action-heal", "$ heal"));
    }
    if paths.faults().any(|fault| !fault.drops.is_empty()) {
        actions.push(Action::of_world("action-undrop", "$ drop none"));
    }
    let paused = cluster.everyone().filter(|it| it.absence() == Some(Absence::Paused));
    actions
        .extend(paused.map(|it| Action::on(it, "action-resume", format!("$ resume {}", it.port))));
    actions.extend(cluster.everyone().filter_map(work::free_disk));
    actions.extend(
        cluster
            .everyone()
            .filter(|it| it.is_alive())
            .flat_map(|it| undo_misconfiguration(cluster, it)),
    );
    actions.extend(addresses::repairs(cluster));
    actions
}

fn undo_misconfiguration(cluster: &Cluster, member: Member) -> Vec<Action> {
    let reset = |setting: &str| {
        let value = if setting.ends_with("port") { "0" } else { "\"\"" };
        Action::command(member, "action-announce", &format!("CONFIG SET {setting} {value}"))
            .with("setting", setting)
    };
    let mut actions: Vec<Action> =
        wrong_announcements(cluster, member).into_iter().map(reset).collect();
    if member.node().is_running_script() {
        actions.push(Action::command(member, "action-script-kill", "SCRIPT KILL"));
    }
    if member.node().dropped_bus_messages().is_some() {
        let command = "DEBUG DROP-CLUSTER-PACKET-FILTER -1";
        actions.push(Action::command(member, "action-debug-filter", command));
    }
    let ahead = member.server.clock_offset();
    if ahead != 0 && ahead.unsigned_abs() <= SimDuration::from_secs(3_600).micros() {
        let step = Step::Clock { node: member.port, offset: ClockOffset::from_micros(-ahead) };
        actions.push(Action::on(member, "action-clock", step.to_string()));
    }
    actions
}

/// The actions that restart the ended members, replicas first: a plan is shortened from the front.
pub fn restarts(cluster: &Cluster) -> Vec<Action> {
    let mut ended: Vec<Member> = cluster.members().filter(|it| !it.is_alive()).collect();
    ended.sort_by_key(|member| member.node().is_master());
    ended.into_iter().map(|member| restart(cluster, member)).collect()
}

/// The actions that solve a problem without restarting the nodes that are gone: failovers in a
/// cluster, and commands to Sentinels. Empty if there are none.
pub fn replacements(cluster: &Cluster, detected: &Detected, how: Failover) -> Vec<Action> {
    let Some(subject) = cluster.member(detected.subject) else { return Vec::new() };
    let named = |name: &str| quote_arg(name.as_bytes());
    match &detected.problem {
        Problem::MonitoredMasterDown { name, absence: Absence::Ended, .. } => {
            let command = format!("SENTINEL FAILOVER {}", named(name));
            vec![Action::command(subject, "action-sentinel-failover", &command)]
        }
        Problem::TooFewSentinels { name } => {
            let command = format!("SENTINEL RESET {}", named(name));
            let sentinels = cluster.running().filter(|it| it.node().is_sentinel());
            sentinels.map(|it| Action::command(it, "action-sentinel-reset", &command)).collect()
        }
        Problem::Minority { .. } | Problem::MasterLost(_) => {
            let mut ended = outage::lost_masters(cluster, subject);
            ended.retain(|master| master.absence == Absence::Ended);
            let (replaced, others): (Vec<_>, Vec<_>) =
                ended.iter().partition(|master| cluster.best_replica_of(master.id).is_some());
            let others = others.into_iter().filter(|_| !replaced.is_empty());
            let restarts = others
                .filter_map(|master| cluster.member(master.port))
                .map(|it| restart(cluster, it));
            restarts.chain(replaced.iter().filter_map(|it| fail_over(cluster, it, how))).collect()
        }
        _ => Vec::new(),
    }
}

/// The actions that promote the replicas among `holders`, one per master, before they copy a master
/// that has lost their keys.
pub fn rescues(cluster: &Cluster, holders: &[Port], how: Failover) -> Vec<Action> {
    let holders = holders.iter().filter_map(|&port| cluster.member(port));
    let mut replicas: Vec<Member> =
        holders.filter(|it| it.is_running() && it.node().master().is_some()).collect();
    replicas.sort_by_key(|it| (it.node().master(), Reverse(it.node().replication().offset())));
    replicas.dedup_by_key(|it| it.node().master());
    replicas
        .into_iter()
        .filter(|it| !it.node().is_standalone())
        .map(|it| promote(it, how))
        .collect()
}

/// The actions that repair the configuration behind a problem that no fault explains any more.
pub fn reconfiguration(cluster: &Cluster, subject: Member, problem: &Problem) -> Vec<Action> {
    let found = match problem {
        Problem::Alone => {
            let is_subject = |id| cluster.holder(id).is_some_and(|it| it.port == subject.port);
            let lists_it =
                |it: &Member| it.node().peer_views().skip(1).any(|view| is_subject(view.id));
            match cluster.everyone().filter(|it| it.is_running()).find(lists_it) {
                Some(former_peer) => Some(meet(subject, former_peer)),
                None => return find_owner(cluster, subject, &SlotSet::EMPTY.complement()),
            }
        }
        Problem::Minority { .. } | Problem::MasterLost(_) => {
            let lost = outage::lost_masters(cluster, subject);
            return lost.iter().flat_map(|master| replace(cluster, subject, master)).collect();
        }
        Problem::SlotsUnassigned(slots)
        | Problem::SlotsDisowned { slots, .. }
        | Problem::Superseded { slots, .. } => return find_owner(cluster, subject, slots),
        Problem::HandshakeFailed { peer, .. } => {
            peer.and_then(|port| cluster.member(port)).map(|peer| meet(subject, peer))
        }
        Problem::SlotOpen { slot, source, target } => {
            migration::finish(cluster, *slot, *source, *target)
        }
        Problem::OldId { id, port } => {
            let rejoined = cluster.member(*port).and_then(|member| rejoin(cluster, member));
            let others = subject.node().peer_views().filter(|view| {
                view.id != *id && view.slots.is_empty() && cluster.current(view.id).is_none()
            });
            let others = others.filter_map(|view| Some((view.id, cluster.holder(view.id)?.port)));
            let old = [(*id, *port)].into_iter().chain(others);
            return old.map(|(id, port)| forget(cluster, id, port)).chain(rejoined).collect();
        }
        Problem::Refuses(refusal) => refusal.repair(subject),
        Problem::ReplicationDown { master, .. } => cluster.member(*master).and_then(|master| {
            versions::upgrade_replica(subject, master)
                .or_else(|| work::raise_limit(cluster, master))
        }),
        Problem::PeerUnreachable(_) => None,
        Problem::Estranged { .. } | Problem::PortClosed { .. } => None,
        Problem::WritesRefused { have, .. } => {
            let command = format!("CONFIG SET min-replicas-to-write {have}");
            Some(Action::command(subject, "action-min-replicas", &command))
        }
        Problem::MonitoredMasterDown { .. } | Problem::TooFewSentinels { .. } => None,
        Problem::Absent | Problem::Waiting => None,
    };
    found.into_iter().collect()
}

fn restart(cluster: &Cluster, member: Member) -> Action {
    versions::restore_program(cluster, member).unwrap_or_else(|| {
        Action::on(member, "action-restart", format!("$ restart {}", member.port))
    })
}

fn meet(member: Member, peer: Member) -> Action {
    Action::command(member, "action-meet", &addresses::meet_command(peer.addr))
        .with("peer", peer.port)
}

fn fail_over(cluster: &Cluster, master: &LostMaster, how: Failover) -> Option<Action> {
    Some(promote(cluster.best_replica_of(master.id)?, how))
}

fn promote(replica: Member, how: Failover) -> Action {
    match how {
        Failover::Force => Action::command(replica, "action-force", "CLUSTER FAILOVER FORCE"),
        Failover::Takeover => {
            Action::command(replica, "action-takeover", "CLUSTER FAILOVER TAKEOVER")
        }
    }
}

/// Gets the slots of a lost master served: by its replica, by itself, or by any master.
fn replace(cluster: &Cluster, subject: Member, master: &LostMaster) -> Vec<Action> {
    let holder = cluster.member(master.port);
    match (master.absence, holder) {
        (Absence::Ended, Some(holder)) => vec![restart(cluster, holder)],
        (Absence::Unreachable, Some(holder)) => vec![meet(holder, subject)],
        (Absence::NewId, _) => match fail_over(cluster, master, Failover::Takeover) {
            Some(action) => vec![action],
            None => vec![forget(cluster, master.id, master.port)],
        },
        _ => Vec::new(),
    }
}

fn forget(cluster: &Cluster, id: NodeId, port: Port) -> Action {
    let knows = |it: &Member| it.opinion_of(id).is_some();
    let forget = |it: Member| format!("{}> CLUSTER FORGET {id}", it.port);
    let steps = cluster.running().filter(knows).map(forget).collect();
    Action { sentence: Sentence::new("action-forget").with("peer", port), node: None, steps }
}

/// Adds an empty stranger as a replica of the master with the fewest replicas.
fn rejoin(cluster: &Cluster, member: Member) -> Option<Action> {
    let node = member.node();
    if !member.is_running() || node.known_nodes() > 1 || !node.keyspace().is_empty() {
        return None;
    }
    let masters = cluster.running().filter(|it| !it.node().own_slots().is_empty());
    let master = masters.min_by_key(|it| cluster.replicas_of(it.node().id()).count())?;
    let (port, of) = (member.port, master.port);
    let mut steps = meet(member, master).steps;
    steps.push(format!("$ run until {port} knows {of}"));
    steps.push(format!("{port}> CLUSTER REPLICATE <id {of}>"));
    let sentence = Sentence::new("action-rejoin").with("peer", of);
    Some(Action { sentence, node: Some(port), steps })
}

/// Makes `subject` learn the owner of `slots`, or gives them one if no node claims them.
fn find_owner(cluster: &Cluster, subject: Member, slots: &SlotSet) -> Vec<Action> {
    let claimed = |it: Member| it.node().own_slots().clone();
    let unclaimed = cluster.everyone().map(claimed);
    let unclaimed = unclaimed.fold(slots.clone(), |left, claimed| left.without(&claimed));
    let Some(owner) = outage::claimant(cluster, &slots.without(&unclaimed)) else {
        return assign(cluster, subject, &unclaimed)
            .filter(|_| !unclaimed.is_empty())
            .into_iter()
            .collect();
    };
    if !subject.knows(owner) || !owner.knows(subject) {
        return vec![meet(subject, owner)];
    }
    migration::release(cluster, subject, slots)
}

/// Assigns slots that nobody claims, preferably to the master that has their keys.
fn assign(cluster: &Cluster, subject: Member, slots: &SlotSet) -> Option<Action> {
    let believed = slots
        .iter()
        .next()
        .and_then(|slot| cluster.running().find_map(|member| member.node().owner_of(slot)));
    let keys_of =
        |it: &Member| it.node().keyspace().used_slots().filter(|&s| slots.contains(s)).count();
    let rank =
        |it: &Member| (keys_of(it), Some(it.node().id()) == believed, it.port == subject.port);
    let owner = cluster.running().filter(|it| it.node().is_master()).max_by_key(rank)?;
    let ranges = |slots: &SlotSet| {
        let pairs = slots.ranges().into_iter().map(|it| format!("{} {}", it.first, it.last));
        pairs.collect::<Vec<_>>().join(" ")
    };
    let bound: SlotSet = slots.iter().filter(|&it| owner.node().owner_of(it).is_some()).collect();
    let mut commands = Vec::new();
    if !bound.is_empty() {
        commands.push(format!("DELSLOTSRANGE {}", ranges(&bound)));
    }
    commands.push(format!("ADDSLOTSRANGE {}", ranges(slots)));
    let steps = commands.iter().map(|it| format!("{}> CLUSTER {it}", owner.port)).collect();
    let sentence = Sentence::new("action-assign").with("slots", slot_count(slots));
    Some(Action { sentence, node: Some(owner.port), steps })
}
