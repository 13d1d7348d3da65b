//! Problems of a cluster in its logs: CLUSTERDOWN, failovers, and failovers that do not happen.

use std::collections::BTreeMap;

use super::history::{Event, Events, History};
use super::messages::Kind::{self, *};
use super::rule::{self, Alternatives, Rule, rule};
use crate::symptoms::sighting::Sighting;
use crate::symptoms::subject::{Subject, number_after};
use crate::symptoms::symptom::{
    ASK_NODES, BUS_CLOSED, CLUSTERDOWN, NO_MAJORITY, Symptom, TLS_MISMATCH, loss, outage, warning,
};
use crate::symptoms::template::{own, why};

/// How long before or after a failover a stall of the old master can have caused it.
const STALL_MS_MAX: u64 = 60_000;
/// The longest time between FAIL and the end of an election that succeeds at once.
const ELECTION_MS_MAX: u64 = 10_000;
/// A node that is marked as FAIL this often is unstable, and was not just restarted.
const FLAPS_MIN: usize = 3;

const NOT_REPLACED: Symptom = outage(
    own("problem-not-replaced", "The master {peer} has failed, and {node} has not replaced it."),
    "a-master-dies",
)
.topic(CLUSTERDOWN.topic);

const TOO_OLD: Symptom = NOT_REPLACED
    .certain(why("obstacle-data-too-old"))
    .repair((
        why("action-force"),
        &["# Only if the master cannot start again with its data:", "{cli} CLUSTER FAILOVER FORCE"],
    ))
    .loses("This loses the writes that {node} has not received.")
    .advice(why("advice-validity-factor"));

const FEW_VOTES: Symptom = NOT_REPLACED
    .certain(why("obstacle-elections-fail"))
    .advice(own(
        "advice-votes",
        "Start the other masters, and let the replica reach them. The log of a master says why \
         it refuses its vote. Use CLUSTER FAILOVER TAKEOVER only if most masters are gone \
         for good.",
    ))
    .ask(ASK_NODES);

const ELECTION: Alternatives = Alternatives {
    ends: &[Elected, Promoted, Demoted, Synced, StateOk],
    rules: &[rule(&[DataTooOld], TOO_OLD), rule(&[ElectionExpired], FEW_VOTES)],
};

const BUS: Alternatives = Alternatives {
    ends: &[StateOk, HandshakeDone],
    rules: &[
        rule(
            &[BusError],
            warning(
                own("problem-bus-refused", "{node} refuses connections on the bus."),
                "security",
            )
            .possible(TLS_MISMATCH)
            .advice(own(
                "advice-tls-cluster",
                "Give all nodes the same tls-cluster, and keep clients off the bus port.",
            ))
            .ask(("Compare this on all nodes.", "{cli} CONFIG GET tls-cluster")),
        )
        .times(3),
        rule(
            &[HandshakeTimeout],
            warning(why("problem-handshake"), "create-a-cluster").likely(BUS_CLOSED).ask(ASK_NODES),
        ),
    ],
};

const MANUAL: Alternatives = Alternatives {
    ends: &[Elected, Promoted, Demoted],
    rules: &[rule(
        &[ManualTimeout],
        warning(
            own("problem-manual-timeout", "A manual failover at {node} has timed out."),
            "planned-failover",
        )
        .possible(own(
            "cause-manual-timeout",
            "The replica has not caught up with its master, or most masters do not know it yet.",
        ))
        .ask(("This shows whether the replica is up to date.", "{cli} INFO replication")),
    )],
};

const STRAY_KEYS: Alternatives = Alternatives {
    ends: &[Demoted, Synced],
    rules: &[rule(
        &[StrayKeys],
        warning(
            own("problem-stray-keys", "{node} has started with keys in slots of other nodes."),
            "open-slots",
        )
        .likely(own("cause-stray-keys", "Its data and its nodes.conf do not belong together."))
        .advice(own("advice-stray-keys", "These slots are open now. Check them before a reshard."))
        .ask(ASK_NODES),
    )],
};

const DELETIONS: &[Rule] = &[rule(
    &[StrayKeysDeleted],
    loss(
        own("problem-keys-deleted", "{node} has deleted its keys in slots of other nodes."),
        "open-slots",
    )
    .likely(own(
        "cause-keys-deleted",
        "It has started with data that does not belong to its nodes.conf, as after a restore on \
         the wrong node or an unfinished move.",
    ))
    .advice(own(
        "advice-keys-deleted",
        "Copy its data files now, before it writes them again. If the owners of these slots lack \
         the keys, load the copy or a backup into a server without cluster mode, and take them \
         from there.",
    ))
    .ask(ASK_NODES),
)];

const MASTER_FAILED: Symptom = CLUSTERDOWN.lesson("a-master-dies").likely(own(
    "cause-master-failed",
    "{peer} is marked as FAIL, and no replica has taken its slots.",
));
const FAILOVER_PAUSE: Symptom = MASTER_FAILED.likely(own(
    "cause-failover-pause",
    "{peer} is marked as FAIL, and its slots have no master for a few seconds.",
));
const MINORITY: Symptom = CLUSTERDOWN.lesson("split-brain");

const NODE_FAILED: Symptom =
    warning(own("problem-marked-failed", "{peer} is marked as FAIL."), "failure-detection")
        .topic(CLUSTERDOWN.topic)
        .common()
        .ask(ASK_NODES);

const UNSTABLE: Symptom = warning(
    own("problem-unstable", "{peer} has failed and returned several times."),
    "failure-detection",
)
.possible(own(
    "cause-unstable",
    "It restarts, or slow commands, a slow disk or the network hold it up for longer than the \
     node timeout.",
))
.advice(why("advice-slow-command"))
.ask(("This lists its slowest commands.", "{peer_cli} SLOWLOG GET 10"));

const REPLACED: Symptom = warning(
    own("problem-failover", "The master {peer} stopped answering, and {node} has replaced it."),
    "a-master-dies",
)
.ask((
    "The log of the old master shows whether it was stopped or blocked. This shows where it is.",
    "{peer_cli} CONFIG GET logfile",
));

const REPLACED_ALIVE: Symptom = REPLACED
    .likely(own(
        "cause-replaced-alive",
        "The process of {peer} kept running. It was blocked or cut off for longer than the node \
         timeout, and has lost the writes of that time.",
    ))
    .lesson("failure-detection")
    .advice(why("advice-slow-command"))
    .ask(("This lists the old master's slowest commands.", "{peer_cli} SLOWLOG GET 10"));

const REPLACED_SLOW_DISK: Symptom = REPLACED
    .likely(own("cause-replaced-slow-disk", "{peer} was running, but waited for its disk."))
    .lesson("failure-detection")
    .advice(own("advice-fsync", "Give the nodes faster disks, or raise cluster-node-timeout."));

const NEW_ID: Symptom = warning(why("problem-old-id"), "running-it-for-real")
    .certain(own("cause-conf-lost", "{peer} has started without its nodes.conf."))
    .advice(why("advice-nodes-conf"))
    .ask(ASK_NODES);

const SAME_ID: Symptom =
    warning(own("problem-same-id", "{node} and {peer} have the same id."), "running-it-for-real")
        .likely(own(
            "cause-same-id",
            "They share one nodes.conf, or one has a copy of the other's.",
        ))
        .advice(own("advice-same-id", "Give each node its own dir or cluster-config-file."))
        .ask(("Compare this on both nodes.", "{cli} CLUSTER MYID"));

pub fn sightings(histories: &[History]) -> Vec<Sighting> {
    let mut found = same_ids(histories);
    let demotions: BTreeMap<u64, (&History, Event)> = histories
        .iter()
        .filter_map(|history| Some((history, demotion_while_running(history)?)))
        .filter_map(|(history, event)| Some((event.entry.time_ms?, (history, event))))
        .collect();
    for history in histories {
        found.extend(no_failover(history));
        found.extend(state(history));
        found.extend(failed_nodes(history));
        found.extend(failover(history, &demotions));
        found.extend(new_id(history));
        found.extend(rule::each(DELETIONS, history));
        let others = [BUS, MANUAL, STRAY_KEYS].map(|rules| rules.present(history));
        found.extend(others.into_iter().flatten().map(|(it, sign)| it.peer(sign.address())));
    }
    found
}

/// Finds running nodes with one id and different ports. Newer servers start in spite of the lock.
fn same_ids(histories: &[History]) -> Vec<Sighting> {
    let mut owners = BTreeMap::new();
    let running = histories.iter().filter(|it| !it.events.since(&[Started]).has(&[Exit]));
    let sighting = |history| {
        let event = History::last_id(history)?;
        let (first, named) = *owners.entry(event.id()?).or_insert((history, event));
        (first.node.port? != history.node.port?)
            .then(|| first.sighting(SAME_ID, &[named, event]).peer(history.node.clone()))
    };
    running.filter_map(sighting).collect()
}

/// Finds a replica that does not replace its failed master.
fn no_failover(history: &History) -> Option<Sighting> {
    let (mut sighting, sign) = ELECTION.present(history)?;
    let run = history.before(&sign).since(&[Started]);
    if sign.kind == DataTooOld && history.before(&sign).has(&[Started]) && !run.has(&[Synced]) {
        sighting.symptom = TOO_OLD.certain(why("obstacle-never-linked"));
    }
    let votes = history.events.last_of(&[Votes]).map(|it| it.message()).unwrap_or_default();
    let count = |label, default: &str| {
        number_after(votes, label).map_or(default.to_owned(), |count| count.to_string())
    };
    let sighting = sighting
        .peer(history.master_at(&sign))
        .with("limit", "the allowed time")
        .with("have", count("so far:", "too few votes"))
        .with("needed", count("quorum:", "those of most masters"));
    Some(sighting)
}

/// Finds the last time in which the node's state was `fail`.
fn state(history: &History) -> Option<Sighting> {
    let down = history.events.last_of(&[StateFail])?;
    let (before, after) = (history.before(&down), history.after(&down));
    let end = after.of(&[StateOk]).next();
    let start = before.len() - before.since(&[StateOk, Started]).len();
    let during = &history.events[start..end.map_or(history.events.len(), |it| it.at)];
    let failed = during.last_of(&[Failed]);
    // The state also fails briefly while a cluster forms, and while all its nodes are shut down.
    if end.is_some() && failed.is_none() && end?.ms_since(&down) < Some(5_000)
        || end.is_none() && after.has(&[Exit])
    {
        return None;
    }
    let is_brief = end.and_then(|end| end.ms_since(&down)).is_some_and(|ms| ms <= ELECTION_MS_MAX);
    let stated = during.last_of(&[Minority, Uncovered]);
    let symptom = match (stated.map(|it| it.kind), failed) {
        (Some(Minority), _) => MINORITY.certain(NO_MAJORITY).ask(ASK_NODES),
        (_, Some(_)) if is_brief => FAILOVER_PAUSE,
        (_, Some(_)) => MASTER_FAILED,
        (Some(_), None) => CLUSTERDOWN,
        (None, None) => MINORITY.possible(NO_MAJORITY),
    };
    let events: Vec<Event> = [failed, Some(down), stated, end].into_iter().flatten().collect();
    let mut sighting = history.sighting(symptom, &events);
    sighting.is_over = end.is_some();
    // All nodes report the same failed master, so the finding names none of them.
    if let Some(failed) = failed.filter(|_| stated.is_none_or(|it| it.kind != Minority)) {
        sighting.peer = history.node_in(&failed);
        sighting.node.name = Some("The cluster".to_owned());
    }
    Some(sighting)
}

/// Finds the nodes that are still marked as FAIL, and those that are marked again and again.
fn failed_nodes(history: &History) -> Vec<Sighting> {
    let mut marks: BTreeMap<&str, (Vec<Event>, Option<Kind>)> = BTreeMap::new();
    for event in history.events.since(&[Started, Exit]).of(&[Failed, Recovered, Forgotten]) {
        let (failures, last) = marks.entry(event.id().unwrap_or_default()).or_default();
        if last.replace(event.kind) != Some(Failed) && event.kind == Failed {
            failures.push(event);
        }
    }
    let sighting = |(failures, last): (Vec<Event>, Option<Kind>)| {
        let peer = history.node_in(failures.last()?);
        let symptom = if failures.len() >= FLAPS_MIN { UNSTABLE } else { NODE_FAILED };
        (peer.name.is_some() && (failures.len() >= FLAPS_MIN || last == Some(Failed)))
            .then(|| history.sighting(symptom, &failures).peer(peer))
    };
    marks.into_values().filter_map(sighting).collect()
}

/// Finds the last election that the node has won without being told to.
fn failover(history: &History, demotions: &BTreeMap<u64, (&History, Event)>) -> Option<Sighting> {
    let (mut is_manual, mut won) = (false, None);
    for event in history.events.of(&[Manual, ManualTimeout, Promoted, Elected]) {
        won = Some(event).filter(|it| it.kind == Elected && !is_manual).or(won);
        is_manual = event.kind == Manual;
    }
    let won = won?;
    let failed = history.before(&won).since(&[Synced]).last_of(&[Failed]);
    let events: Vec<Event> = failed.into_iter().chain([won]).collect();
    let master = history.before(&won).last_of(&[Connecting]).map(|it| it.address());
    let sighting = history.sighting(REPLACED, &events).peer(master.unwrap_or_default());
    let near = won.entry.time_ms.and_then(|at| {
        let mut near = demotions.range(at..at.saturating_add(STALL_MS_MAX)).map(|(_, it)| it);
        near.find(|(old, _)| old.node.may_be(&sighting.peer))
    });
    let Some((old, demoted)) = near else { return Some(sighting) };
    let is_near = |it: &Event| demoted.ms_since(it).is_some_and(|ms| ms < STALL_MS_MAX);
    let stall = old.before(demoted).last_of(&[SlowFsync, SlowScript]).filter(is_near);
    let mut sighting = sighting.quoting(stall.iter().chain([demoted]).map(Event::quote));
    let is_disk = stall.is_some_and(|it| it.kind == SlowFsync);
    sighting.symptom = if is_disk { REPLACED_SLOW_DISK } else { REPLACED_ALIVE };
    Some(sighting)
}

/// The last event in which a master that was neither restarted nor asked has lost its role.
fn demotion_while_running<'a>(history: &History<'a>) -> Option<Event<'a>> {
    let demoted = history.events.of(&[Demoted]).rfind(|it| it.entry.role == Some('M'))?;
    let excuse = history.before(&demoted).last_of(&[Started, Ready, Manual]);
    let has_served =
        |it: &Event| it.kind != Manual && history.events[it.at..demoted.at].has(&[StateOk]);
    let is_old = |it: &Event| demoted.ms_since(it) > Some(STALL_MS_MAX);
    excuse.is_none_or(|it| has_served(&it) || is_old(&it)).then_some(demoted)
}

/// Finds a member of a cluster that has restarted without its nodes.conf, and has not joined again.
fn new_id(history: &History) -> Option<Sighting> {
    let new = history.events.last_of(&[NewId])?;
    let member = history.before(&new).last_of(&[StateOk])?;
    let mut sighting = history.sighting(NEW_ID, &[member, new]).peer(history.node.clone());
    sighting.node = Subject::named(Some("Every other node"));
    (!history.after(&new).has(&[StateOk])).then_some(sighting)
}
