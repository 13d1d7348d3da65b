//! Full resyncs that never end, that were avoidable, or that have deleted a replica's data.

use std::collections::BTreeMap;

use hashslot_message::format_bytes;

use super::history::{Event, Events, History};
use super::messages::Kind::*;
use super::replica::NO_DATA;
use super::rule::{self, Rule, rule};
use crate::symptoms::sighting::Sighting;
use crate::symptoms::subject::{Subject, number_after};
use crate::symptoms::symptom::{ASK_MASTER_LOG, Symptom, loss, risk, warning};
use crate::symptoms::template::{own, why};

/// A replica that has its copy may still overflow while it loads it, for about this long.
const LOAD_MS_MAX: u64 = 600_000;

const LOOP: Symptom = NO_DATA
    .lesson("endless-resync")
    .certain(why("obstacle-buffer-limit"))
    .repair((
        own("action-buffer-limit", "Give the replicas of {peer} a larger output buffer."),
        &[
            "{peer_cli} CONFIG SET client-output-buffer-limit '{class} {larger}mb 0 0'",
            "{peer_cli} CONFIG REWRITE",
        ],
    ))
    .advice(why("advice-buffer-limit"));

const DROPPED: Symptom =
    warning(why("problem-dropped"), "endless-resync").advice(why("advice-big-write"));

const SLOW_LOAD: Symptom = warning(
    own("problem-dropped-loading", "{node} has dropped a replica soon after a full copy."),
    "endless-resync",
)
.topic("problem-link-timeouts")
.likely(own("cause-slow-load", "The replica needs longer than repl-timeout to load the copy."))
.advice(why("advice-repl-timeout"))
.ask((
    "Compare this with the time of the load in the replica's log.",
    "{cli} CONFIG GET repl-timeout",
));

const SLOW_READER: Symptom = warning(
    own("problem-client-dropped", "{node} has dropped a client whose output buffer was full."),
    "clients-in-production",
)
.certain(own(
    "cause-client-buffer",
    "The client's unread replies or messages have reached client-output-buffer-limit.",
))
.advice(own(
    "advice-client-buffer",
    "Let the client read faster or ask for less, or raise the limit of its class.",
));

const EMPTIED: Symptom = loss(why("problem-emptied"), "restart-and-persistence")
    .likely(own("cause-no-persistence", "{peer} has restarted, and had no data on its disk."))
    .advice(why("advice-empty-master"))
    .ask(ASK_MASTER_LOG);

const BACKLOG: &[Rule] = &[rule(
    &[BacklogMissed],
    risk(
        own("problem-backlog", "Replicas of {node} have needed a full copy after a break."),
        "replication",
    )
    .certain(own("cause-backlog", "The backlog no longer had the writes that they had missed."))
    .advice(own("advice-backlog", "Raise repl-backlog-size to the writes of a few minutes.")),
)
.times(2)];

pub fn sightings(history: &History) -> Vec<Sighting> {
    let (replicas, clients) = overflows(history);
    let mut found: Vec<Sighting> =
        replicas.into_iter().filter_map(|(replica, it)| dropped(history, replica, &it)).collect();
    found.extend((!clients.is_empty()).then(|| history.sighting(SLOW_READER, &clients)));
    found.extend(dropped_while_loading(history));
    found.extend(emptied(history));
    found.extend(rule::each(BACKLOG, history));
    found
}

/// The last overflows of one replica, between which it has never been online.
#[derive(Default)]
struct Streak<'a> {
    overflows: Vec<Event<'a>>,
    /// The line that names the replica.
    lost: Option<Event<'a>>,
    /// The end of a transfer after the last overflow.
    synced: Option<Event<'a>>,
    /// Whether an overflow has followed a complete transfer.
    overflows_while_loading: bool,
}

/// The overflows of each replica, and those of other clients.
fn overflows<'a>(history: &History<'a>) -> (BTreeMap<Subject, Streak<'a>>, Vec<Event<'a>>) {
    let (mut replicas, mut clients) = (BTreeMap::<Subject, Streak>::new(), Vec::new());
    let mut asked = None;
    for event in history.events.of(&[SyncAsked, Overflow, ReplicaSynced]) {
        match event.kind {
            SyncAsked => asked = Some(event),
            Overflow if is_replica(&event) => {
                let next = history.after(&event).iter().take(3).find(|it| it.kind == ReplicaLost);
                let lost = next.copied().filter(|it| it.address().port.is_some()).or(asked);
                let replica = lost.map(|it| it.address()).unwrap_or_default();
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
            // A replica that is online acknowledges, so its last command is REPLCONF.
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
        let quiet_ms = self.synced.and_then(|it| end?.checked_sub(it.entry.time_ms?));
        self.synced.is_some() && (!self.overflows_while_loading || quiet_ms > Some(LOAD_MS_MAX))
    }
}

fn dropped(history: &History, replica: Subject, streak: &Streak) -> Option<Sighting> {
    let used = number_after(streak.overflows.last()?.message(), "omem=").filter(|&it| it > 0);
    let is_loop = streak.overflows.len() > 1;
    let is_old = streak.lost.is_some_and(|it| it.message().to_lowercase().contains("slave"));
    let mut sighting = history.sighting(if is_loop { LOOP } else { DROPPED }, &streak.overflows);
    sighting.is_over = is_loop && streak.is_over(history);
    sighting.node =
        if replica.name.is_some() { replica } else { Subject::named(Some("a replica")) };
    let sighting = sighting
        .peer(history.node.clone())
        .quoting([streak.lost, streak.synced].iter().flatten().map(Event::quote))
        .with("limit", used.map_or("its limit".to_owned(), format_bytes))
        .with("class", if is_old { "slave" } else { "replica" })
        .with("larger", used.map_or(1024, |bytes| (bytes >> 18).max(64)));
    Some(sighting)
}

/// Finds a log that ends with a timeout of a replica that has just got a full copy.
fn dropped_while_loading(history: &History) -> Option<Sighting> {
    let mut events = history.events.of(&[ReplicaSynced, ReplicaTimeout]).rev();
    let timeout = events.next().filter(|it| it.kind == ReplicaTimeout)?;
    let sent = events.next().filter(|it| it.message().starts_with("Synchronization"))?;
    let is_soon =
        timeout.ms_since(&sent)? < LOAD_MS_MAX && sent.address().may_be(&timeout.address());
    is_soon.then(|| history.sighting(SLOW_LOAD, &[sent, timeout]))
}

/// Finds a replica that has lost its master, and then got a full copy without keys from it.
fn emptied(history: &History) -> Option<Sighting> {
    let (mut lost, mut had_data, mut found) = (None, false, None);
    for event in &history.events {
        match event.kind {
            MasterLost => (lost, had_data) = (Some(*event), false),
            Started | NewMaster | Demoted | Synced => lost = None,
            PsyncTried => {
                let offset = event.message().rsplit_once(':').and_then(|it| number_after(it.1, ""));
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
    (history.master_at(&lost) == master).then(|| {
        history.sighting(EMPTIED, &[lost, copy, loaded]).peer(master).with("keys", "all its keys")
    })
}
