//! Problems of a cluster in its logs: CLUSTERDOWN, failovers, and failovers that do not happen.

use std::collections::BTreeMap;

use hashslot_message::message;

use crate::symptoms::evidence::Kind::{self, *};
use crate::symptoms::evidence::{Event, Events, History, Subject, number_after};
use crate::symptoms::noun::Noun;
use crate::symptoms::record::Cause;
use crate::symptoms::records::{
    CLUSTERDOWN, COMPETING_ELECTIONS, ELECTION, FAILOVER_PAUSE, FORCED, MANUAL, MASTER_FAILED,
    MINORITY, NEVER_REPLACED, NEW_ID, NODE_FAILED, REPLACED, REPLACED_ALIVE, REPLACED_SLOW_DISK,
    SAME_ID, SEVERAL_FAILED, TOO_OLD, UNSTABLE,
};
use crate::symptoms::sighting::Sighting;
use crate::symptoms::symptom::ASK_NODES;

/// The maximum time between a master's stall and a failover, for the stall to count as the cause.
const STALL_MS_MAX: u64 = 60_000;
/// The longest time between FAIL and the end of an election that succeeds at once.
const ELECTION_MS_MAX: u64 = 10_000;
/// The number of FAIL marks from which a node counts as flapping, and not as just restarted.
const FLAPS_MIN: usize = 3;
/// FAIL marks within this time belong to one fault: nodes notice it up to a ping interval apart.
const BURST_MS_MAX: u64 = 10_000;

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
        found.extend(manual_timeout(history));
        found.extend(never_replaced(history));
    }
    found
}

/// Finds running nodes that share a node id on different ports. Newer servers start even if another
/// process has locked nodes.conf.
fn same_ids(histories: &[History]) -> Vec<Sighting> {
    let mut owners = BTreeMap::new();
    let running = histories.iter().filter(|log| !log.events.since(&[Started]).has(&[Exit]));
    let sighting = |history| {
        let event = History::last_id(history)?;
        let (first, named) = *owners.entry(event.id()?).or_insert((history, event));
        (first.node.port? != history.node.port?)
            .then(|| first.sighting(SAME_ID, &[named, event]).peer(history.node.clone()))
    };
    running.filter_map(sighting).collect()
}

/// Finds a failed master that has come back with its slots, so no replica had taken over.
fn never_replaced(history: &History) -> Option<Sighting> {
    let is_master = |event: &Event| event.message().contains("nobody is serving its slots");
    let back = history.events.of(&[Recovered]).rfind(is_master)?;
    let failed = history.before(&back).of(&[Failed]).rfind(|failed| failed.id() == back.id())?;
    let mut sighting =
        history.sighting(NEVER_REPLACED, &[failed, back]).peer(history.node_in(&back));
    sighting.node = Subject::default();
    // The state of the cluster says more, if it has changed.
    (!history.events.has(&[StateFail, DataTooOld, ElectionExpired])).then_some(sighting)
}

/// Finds a manual failover that has timed out. FORCE does not wait for the master's offset.
fn manual_timeout(history: &History) -> Option<Sighting> {
    let (mut sighting, sign) = MANUAL.present(history)?;
    let request = history.before(&sign).last_of(&[Manual]);
    if request.is_some_and(|request| request.message().starts_with("Forced")) {
        sighting.symptom = FORCED;
    }
    Some(sighting.quoting(request.map(|request| request.quote())))
}

/// Finds a replica that does not replace its failed master.
fn no_failover(history: &History) -> Option<Sighting> {
    let (mut sighting, sign) = ELECTION.present(history)?;
    let run = history.before(&sign).since(&[Started]);
    if sign.kind == DataTooOld && history.before(&sign).has(&[Started]) && !run.has(&[Synced]) {
        sighting.symptom = TOO_OLD.certain(Cause::NEVER_LINKED);
    }
    let votes = history.events.last_of(&[Votes]).map(|event| event.message()).unwrap_or_default();
    sighting.details.votes = number_after(votes, "so far:");
    sighting.details.quorum = number_after(votes, "quorum:");
    Some(sighting.peer(history.master_at(&sign)))
}

/// Finds the last period in the log during which `cluster_state` was `fail`.
fn state(history: &History) -> Option<Sighting> {
    let down = history.events.last_of(&[StateFail])?;
    let (before, after) = (history.before(&down), history.after(&down));
    let end = after.of(&[StateOk]).next();
    let start = before.len() - before.since(&[StateOk, Started]).len();
    let during = &history.events[start..end.map_or(history.events.len(), |event| event.at)];
    // The mark just before the change has caused it. A later one may be that of a replica.
    let trigger = before[start..].last_of(&[Failed]);
    let is_back = |mark: &Event| after.of(&[Recovered]).any(|back| back.id() == mark.id());
    let failed = trigger.filter(|mark| end.is_some() || !is_back(mark));
    let failed = failed.or_else(|| during.last_of(&[Failed]));
    // The state also fails briefly while a cluster forms, and while all its nodes are shut down.
    if end.is_some() && failed.is_none() && end?.ms_since(&down) < Some(5_000)
        || end.is_none() && after.has(&[Exit])
    {
        return None;
    }
    let is_brief = end.and_then(|end| end.ms_since(&down)).is_some_and(|ms| ms <= ELECTION_MS_MAX);
    let stated = during.last_of(&[Minority, Uncovered]);
    let symptom = match (stated.map(|event| event.kind), failed) {
        (Some(Minority), _) => MINORITY.certain(Cause::NO_MAJORITY).ask(ASK_NODES),
        (_, Some(_)) if is_brief => FAILOVER_PAUSE,
        (_, Some(_)) => MASTER_FAILED,
        (Some(_), None) => CLUSTERDOWN.possible(Cause::UNASSIGNED).or(&[Cause::NO_REPLICA_LEFT]),
        (None, None) => MINORITY.possible(Cause::NO_MAJORITY).or(&[Cause::UNASSIGNED]),
    };
    let events: Vec<Event> = [failed, Some(down), stated, end].into_iter().flatten().collect();
    let mut sighting = history.sighting(symptom, &events);
    sighting.is_over = end.is_some();
    // Every node logs the same failed master, so the finding does not name the reporting node.
    if let Some(failed) = failed.filter(|_| stated.is_none_or(|event| event.kind != Minority)) {
        sighting.peer = history.node_in(&failed);
        sighting.node.name = Some(Noun::phrase(message!("The cluster"), message!("the cluster")));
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

    // All sightings of a single node merge into one, which would hide that there are several.
    let is_failed = |(failures, last): &&(Vec<Event>, Option<Kind>)| {
        *last == Some(Failed) && failures.len() < FLAPS_MIN
    };
    let open =
        marks.values().filter(is_failed).filter_map(|(failures, _)| failures.last().copied());
    let several = several_failed(history, open.filter(|mark| mark.id().is_some()).collect());

    let sighting = |(failures, last): (Vec<Event>, Option<Kind>)| {
        let peer = history.node_in(failures.last()?);
        let symptom = if failures.len() >= FLAPS_MIN { UNSTABLE } else { NODE_FAILED };
        (peer.name.is_some() && (failures.len() >= FLAPS_MIN || last == Some(Failed)))
            .then(|| history.sighting(symptom, &failures).peer(peer))
    };
    marks.into_values().filter_map(sighting).chain(several).collect()
}

/// Describes the `marks` of the nodes that are still failed, if there are several.
fn several_failed(history: &History, mut marks: Vec<Event>) -> Option<Sighting> {
    marks.sort_by_key(|mark| mark.at);
    let [first, .., last] = marks[..] else { return None };
    let burst_ms = last.ms_since(&first).filter(|&ms| ms <= BURST_MS_MAX);

    let is_lost_race = |event: &&Event| event.message().contains("already voted for epoch");
    let refusal = history.after(&first).iter().find(is_lost_race);
    let symptom = match (burst_ms, refusal) {
        (Some(_), Some(_)) => COMPETING_ELECTIONS,
        (Some(_), None) => SEVERAL_FAILED.likely(Cause::SHARED_FAULT),
        (None, _) => SEVERAL_FAILED,
    };

    let mut sighting = history.sighting(symptom, &marks).quoting(refusal.map(Event::quote));
    sighting.details.failed_nodes = marks.len();
    sighting.details.burst_ms = burst_ms;
    Some(sighting)
}

/// Finds the last automatic failover that promoted this node. Manual failovers are ignored.
fn failover(history: &History, demotions: &BTreeMap<u64, (&History, Event)>) -> Option<Sighting> {
    let (mut is_manual, mut won) = (false, None);
    for event in history.events.of(&[Manual, ManualTimeout, Promoted, Elected]) {
        won = (event.kind == Elected && !is_manual).then_some(event).or(won);
        is_manual = event.kind == Manual;
    }
    let won = won?;
    let failed = history.before(&won).since(&[Synced]).last_of(&[Failed]);
    let events: Vec<Event> = failed.into_iter().chain([won]).collect();
    let master = history.before(&won).last_of(&[Connecting]).map(|event| event.address());
    let sighting = history.sighting(REPLACED, &events).peer(master.unwrap_or_default());
    let near = won.entry.time_ms.and_then(|at| {
        let mut near =
            demotions.range(at..at.saturating_add(STALL_MS_MAX)).map(|(_, demotion)| demotion);
        near.find(|(old, _)| old.node.may_be(&sighting.peer))
    });
    let Some((old, demoted)) = near else { return Some(sighting) };
    let is_near = |event: &Event| demoted.ms_since(event).is_some_and(|ms| ms < STALL_MS_MAX);
    let stall = old.before(demoted).last_of(&[SlowFsync, SlowScript]).filter(is_near);
    let mut sighting = sighting.quoting(stall.iter().chain([demoted]).map(Event::quote));
    let is_disk = stall.is_some_and(|event| event.kind == SlowFsync);
    sighting.symptom = if is_disk { REPLACED_SLOW_DISK } else { REPLACED_ALIVE };
    Some(sighting)
}

/// The last log event in which a master was demoted without a restart or a manual failover.
fn demotion_while_running<'a>(history: &History<'a>) -> Option<Event<'a>> {
    let demoted = history.events.of(&[Demoted]).rfind(|event| event.entry.role == Some('M'))?;
    let excuse = history.before(&demoted).last_of(&[Started, Ready, Manual]);
    let has_served = |event: &Event| {
        event.kind != Manual && history.events[event.at..demoted.at].has(&[StateOk])
    };
    let is_old = |event: &Event| demoted.ms_since(event) > Some(STALL_MS_MAX);
    excuse.is_none_or(|event| has_served(&event) || is_old(&event)).then_some(demoted)
}

/// Finds a member of a cluster that has restarted without its nodes.conf, and has not joined again.
fn new_id(history: &History) -> Option<Sighting> {
    let new = history.events.last_of(&[NewId])?;
    let member = history.before(&new).last_of(&[StateOk])?;
    let mut sighting = history.sighting(NEW_ID, &[member, new]).peer(history.node.clone());
    let others = Noun::phrase(message!("Every other node"), message!("every other node"));
    sighting.node = Subject::described(others);
    (!history.after(&new).has(&[StateOk])).then_some(sighting)
}
