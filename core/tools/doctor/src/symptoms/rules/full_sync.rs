//! Full resyncs that never end, that were avoidable, or that have deleted a replica's data.

use std::collections::BTreeMap;

use hashslot_message::message;

use crate::symptoms::evidence::Kind::*;
use crate::symptoms::evidence::{Event, Events, History, Subject, number_after};
use crate::symptoms::noun::Noun;
use crate::symptoms::record::{Advice, Cause};
use crate::symptoms::records::{
    DROPPED, EMPTIED, NOT_SENT, RESYNC_LOOP, SILENT_REPLICA, SLOW_LOAD, SLOW_READER, UNDELIVERED,
};
use crate::symptoms::sighting::Sighting;

/// A replica's output buffer may still overflow for about this long while it loads the snapshot.
const LOAD_MS_MAX: u64 = 600_000;

pub fn sightings(history: &History) -> Vec<Sighting> {
    let (replicas, clients) = overflows(history);
    let mut found: Vec<Sighting> = replicas
        .into_iter()
        .filter_map(|(replica, streak)| dropped(history, replica, &streak))
        .collect();
    found.extend((!clients.is_empty()).then(|| history.sighting(SLOW_READER, &clients)));
    found.extend(dropped_while_loading(history));
    found.extend(emptied(history));
    if found.is_empty() {
        found.extend(NOT_SENT.present(history).map(|(sighting, _)| sighting));
    }
    if found.is_empty() {
        found.extend(lost_replica(history));
    }
    found
}

/// Consecutive output buffer overflows of one replica, which never came online between them.
#[derive(Default)]
struct Streak<'a> {
    overflows: Vec<Event<'a>>,
    /// The log event of the lost connection, which names the replica.
    lost: Option<Event<'a>>,
    /// The log event of a completed RDB transfer after the last overflow.
    synced: Option<Event<'a>>,
    /// Whether an overflow has followed a complete transfer.
    overflows_while_loading: bool,
}

/// Collects the output buffer overflows in a master's log: per replica, and those of other clients.
fn overflows<'a>(history: &History<'a>) -> (BTreeMap<Subject, Streak<'a>>, Vec<Event<'a>>) {
    let (mut replicas, mut clients) = (BTreeMap::<Subject, Streak>::new(), Vec::new());
    let mut asked = None;
    for event in history.events.of(&[SyncAsked, Overflow, ReplicaSynced]) {
        match event.kind {
            SyncAsked => asked = Some(event),
            Overflow if is_replica(&event) => {
                let next =
                    history.after(&event).iter().take(3).find(|next| next.kind == ReplicaLost);
                let lost = next.copied().filter(|lost| lost.address().port.is_some()).or(asked);
                let replica = lost.map(|lost| lost.address()).unwrap_or_default();
                replicas.entry(replica).or_default().add(event, lost);
            }
            Overflow => clients.push(event),
            _ if replicas.is_empty() => {}
            _ => {
                if let Some(streak) = replicas.get_mut(&event.address()) {
                    streak.synced.get_or_insert(event);
                }
            }
        }
    }
    (replicas, clients)
}

fn is_replica(overflow: &Event) -> bool {
    overflow.message().split(' ').any(|word| word.starts_with("flags=") && word.contains('S'))
}

impl<'a> Streak<'a> {
    fn add(&mut self, overflow: Event<'a>, lost: Option<Event<'a>>) {
        if self.synced.take().is_some() {
            // An online replica sends REPLCONF ACK, so any other last command means that it was
            // still loading.
            self.overflows_while_loading = !overflow.message().contains("cmd=replconf");
            if !self.overflows_while_loading {
                self.overflows.clear();
            }
        }
        self.overflows.push(overflow);
        self.lost = lost;
    }

    fn is_over(&self, history: &History) -> bool {
        let end = history.log.entries.last().and_then(|entry| entry.time_ms);
        let quiet_ms = self.synced.and_then(|event| end?.checked_sub(event.entry.time_ms?));
        self.synced.is_some() && (!self.overflows_while_loading || quiet_ms > Some(LOAD_MS_MAX))
    }
}

fn dropped(history: &History, replica: Subject, streak: &Streak) -> Option<Sighting> {
    let used = number_after(streak.overflows.last()?.message(), "omem=");
    let is_loop = streak.overflows.len() > 1;
    let mut sighting =
        history.sighting(if is_loop { RESYNC_LOOP } else { DROPPED }, &streak.overflows);
    sighting.is_over = is_loop && streak.is_over(history);
    sighting.node = replica;
    // Only a resync loop needs a fallback name: the message for one disconnect has a nameless form.
    if is_loop {
        let any_replica = || Noun::phrase(message!("A replica"), message!("a replica"));
        sighting.node.name.get_or_insert_with(any_replica);
    }
    sighting.details.buffer_bytes = used.filter(|&bytes| bytes > 0);
    sighting.details.says_slave =
        streak.lost.is_some_and(|lost| lost.message().to_lowercase().contains("slave"));
    let quotes = [streak.lost, streak.synced].into_iter().flatten().map(|event| event.quote());
    Some(sighting.peer(history.node.clone()).quoting(quotes))
}

/// Finds a log that ends with a timeout of a replica that has just received a full resync.
fn dropped_while_loading(history: &History) -> Option<Sighting> {
    let mut events = history.events.of(&[ReplicaSynced, ReplicaTimeout]).rev();
    let timeout = events.next().filter(|event| event.kind == ReplicaTimeout)?;
    let sent = events.next().filter(|event| event.message().starts_with("Synchronization"))?;
    let is_soon =
        timeout.ms_since(&sent)? < LOAD_MS_MAX && sent.address().may_be(&timeout.address());
    is_soon.then(|| history.sighting(SLOW_LOAD, &[sent, timeout]))
}

/// Finds a log that ends with a silent replica, or with one that is lost in each full resync.
fn lost_replica(history: &History) -> Option<Sighting> {
    let events = history.events.since(&[ReplicaSynced, Exit, Demoted, Started]);
    let timeout =
        events.last_of(&[ReplicaTimeout]).filter(|last| !history.after(last).has(&[SyncAsked]));
    let first = events.of(&[SyncAsked]).next();
    let losses: Vec<Event> =
        first.iter().flat_map(|first| history.after(first).of(&[ReplicaLost])).collect();
    let (symptom, signs) = match timeout {
        _ if losses.len() > 1 => {
            (UNDELIVERED.possible(Cause::COPY_DROPPED).advice(Advice::REPL_TIMEOUT), losses)
        }
        Some(timeout) => (SILENT_REPLICA, vec![timeout]),
        None => return None,
    };
    let mut sighting = history.sighting(symptom, &signs);
    sighting.details.times = signs.len();
    Some(sighting)
}

/// Finds a replica that lost its master, and then got an empty data set in a full resync.
fn emptied(history: &History) -> Option<Sighting> {
    let (mut lost, mut had_data, mut found) = (None, false, None);
    for event in &history.events {
        match event.kind {
            MasterLost => (lost, had_data) = (Some(*event), false),
            Started | NewMaster | Demoted | Synced => lost = None,
            PsyncTried => {
                let offset =
                    event.message().rsplit_once(':').and_then(|(_, rest)| number_after(rest, ""));
                had_data = offset > Some(1);
            }
            KeysLoaded if had_data && number_after(event.message(), "loaded:") == Some(0) => {
                found = lost.map(|lost| [lost, *event]).or(found);
            }
            _ => {}
        }
    }
    let [lost, loaded] = found?;
    let master = history.master_at(&loaded);
    let copy = history.before(&loaded).last_of(&[CopyStarted])?;
    (history.master_at(&lost) == master)
        .then(|| history.sighting(EMPTIED, &[lost, copy, loaded]).peer(master))
}
