//! Problems in the log of a Sentinel.

use std::collections::BTreeMap;

use crate::symptoms::evidence::Instance;
use crate::symptoms::evidence::Kind::*;
use crate::symptoms::evidence::{Event, Events, History, Role, Subject};
use crate::symptoms::record::{Advice, Cause};
use crate::symptoms::records::{
    FLAPPING, INSTANCE_DOWN, MASTER_DOWN, NEVER_AGREED, NEVER_REACHED, NO_GOOD_REPLICA, NO_QUORUM,
    NOT_ELECTED, NOT_PROMOTED, PAST_TILT, PEERS_UNREACHABLE, REBOOTED, REPLICA_UNREACHABLE,
    SWITCHED,
};
use crate::symptoms::sighting::Sighting;

/// The longest time in which Sentinels that can talk agree that a master is down.
const AGREEMENT_MS_MAX: u64 = 5_000;
/// The number of outages from which a master counts as flapping.
const FLAPS_MIN: usize = 3;
/// How much later than `down-after-milliseconds` a Sentinel may notice a silence.
const NOTICE_MS_MAX: u64 = 400;

/// A Sentinel's log events about one monitored master, since that master was last reachable.
#[derive(Default)]
struct Watch<'a> {
    outage: Vec<Event<'a>>,
    /// The last event before the outage.
    previous: Option<Event<'a>>,
    /// The first and the last event of the last outage that a failover has ended.
    failover: Option<[Event<'a>; 2]>,
    /// The replicas and Sentinels that are down.
    absent: BTreeMap<Subject, Event<'a>>,
    /// The events in which the Sentinel has found replicas and Sentinels that it has not reached.
    discovered: BTreeMap<Subject, Event<'a>>,
    /// The start of each outage of the master that has ended without a failover.
    flaps: Vec<Event<'a>>,
    /// The start and end of the last long outage in which the Sentinels never agreed.
    unagreed: Option<[Event<'a>; 2]>,
    /// The last restart of the master that no Sentinel has noticed as an outage.
    reboot: Option<Event<'a>>,
    /// The last SENTINEL RESET, unless a replica was found after it.
    reset: Option<Event<'a>>,
    /// Whether the log has the start of the monitoring.
    has_start: bool,
    /// Whether any event is about a replica.
    has_replica: bool,
}

impl<'a> Watch<'a> {
    /// Whether the Sentinels that answer make a quorum, but have lost the election.
    fn lacks_only_majority(&self) -> bool {
        let answers = |(node, event): (&Subject, &Event)| {
            event.instance().is_some_and(|peer| peer.role == Role::Sentinel)
                && !self.absent.contains_key(node)
        };
        self.outage.has(&[NotElected]) && self.discovered.iter().any(answers)
    }

    /// The event in which the Sentinel has found the instance of `down`, if that has been silent
    /// ever since: it then goes down exactly `down-after-milliseconds` later.
    fn never_answered(&self, down: &Event, down_after_ms: Option<u64>) -> Option<Event<'a>> {
        let found = *self.discovered.get(&down.instance()?.node)?;
        let silence_ms = down.ms_since(&found)?;
        // Without the setting, assume that it is a round number of seconds.
        let usual = [1, 2, 3, 5, 10, 15, 20, 30, 60].map(|seconds| seconds * 1_000);
        let mut limits = down_after_ms.map_or(usual.to_vec(), |ms| vec![ms]).into_iter();
        limits
            .any(|ms| (ms..ms.saturating_add(NOTICE_MS_MAX)).contains(&silence_ms))
            .then_some(found)
    }
}

/// `down_after_ms` is the setting, if the text has it.
pub fn sightings(history: &History, down_after_ms: Option<u64>) -> Vec<Sighting> {
    let mut found = Vec::new();
    let tilts: Vec<Event> = history.events.of(&[Tilt, TiltOver]).collect();
    if tilts.last().is_some_and(|event| event.kind == TiltOver) {
        found.push(history.sighting(PAST_TILT, &tilts));
    }
    let has_exited = history.events.since(&[Started]).has(&[Exit]);
    for (name, watch) in watches(history) {
        found.extend(failover(history, &watch));
        if !has_exited {
            found.extend(not_replaced(history, name, &watch));
            let silent = |down| silent(history, &watch, down, down_after_ms);
            found.extend(watch.absent.values().filter_map(silent));
        }
        let mut of_master = |symptom, events: &[Event]| {
            let master = events.first().and_then(Event::instance).map(|master| master.node);
            let mut sighting = history.sighting(symptom, events).peer(master.unwrap_or_default());
            sighting.details.master_name = Some(name.to_owned());
            found.push(sighting);
        };
        watch
            .unagreed
            .filter(|_| watch.failover.is_none())
            .inspect(|events| of_master(NEVER_AGREED, events));
        watch.reboot.inspect(|event| of_master(REBOOTED, &[*event]));
        if watch.flaps.len() >= FLAPS_MIN {
            of_master(FLAPPING, &watch.flaps);
        }
    }
    found
}

fn watches<'a>(history: &History<'a>) -> BTreeMap<&'a str, Watch<'a>> {
    let kinds = [
        Monitor,
        Reset,
        Discovered,
        Rebooted,
        Down,
        Up,
        Agreed,
        NotElected,
        NoGoodReplica,
        PromotionTimeout,
        Switched,
    ];
    let mut watches: BTreeMap<&str, Watch> = BTreeMap::new();
    for event in history.events.of(&kinds) {
        let Some(Instance { role, master_name, node }) = event.instance() else { continue };
        let watch = watches.entry(master_name).or_default();
        watch.has_start |= event.kind == Monitor;
        watch.has_replica |= role == Role::Replica;
        watch.reset.take_if(|_| role == Role::Replica || matches!(event.kind, Up | Switched));
        match event.kind {
            Reset => {
                watch.reset = Some(event);
                watch.absent.clear();
            }
            Down if role != Role::Master => drop(watch.absent.insert(node, event)),
            Up if role != Role::Master => {
                watch.absent.remove(&node);
                watch.discovered.remove(&node);
            }
            // After a failover, the old master is listed as a replica, although it is down.
            Discovered if watch.failover.is_some() && role == Role::Replica => {}
            Rebooted if role == Role::Master && watch.outage.is_empty() => {
                watch.reboot = Some(event)
            }
            Rebooted => {}
            Discovered => drop(watch.discovered.insert(node, event)),
            Monitor | Up | Switched => {
                let down = watch.outage.first().filter(|_| event.kind == Switched);
                watch.failover = down.map(|down| [*down, event]).or(watch.failover);
                watch.flaps.extend(watch.outage.first().filter(|_| event.kind == Up));
                if let ([down], Up) = (&watch.outage[..], event.kind)
                    && event.ms_since(down) > Some(AGREEMENT_MS_MAX)
                {
                    watch.unagreed = Some([*down, event]);
                }
                watch.reboot.take_if(|_| event.kind == Up);
                watch.outage.clear();
                watch.previous = Some(event);
                watch.absent.remove(&node);
                if event.kind == Monitor {
                    watch.absent.clear();
                }
            }
            _ => watch.outage.push(event),
        }
    }
    watches
}

fn not_replaced(history: &History, name: &str, watch: &Watch) -> Option<Sighting> {
    const AT_ONCE_MS_MAX: u64 = 35_000;
    let (first, aborts) = (watch.outage.first()?, [NotElected, NoGoodReplica, PromotionTimeout]);
    let is_sentinel =
        |down: &&Event| down.instance().is_some_and(|peer| peer.role == Role::Sentinel);
    let lost = || watch.absent.values().filter(is_sentinel);
    let is_at_once = |event: Event| {
        event.kind == Monitor && first.ms_since(&event).is_some_and(|ms| ms < AT_ONCE_MS_MAX)
    };
    let symptom = match watch.outage.last_of(&aborts).map(|event| event.kind) {
        Some(NotElected) => NOT_ELECTED,
        Some(NoGoodReplica) if watch.reset.is_some() => {
            NO_GOOD_REPLICA.likely(Cause::RESET_WITHOUT_MASTER).advice(Advice::AFTER_RESET)
        }
        Some(NoGoodReplica) if watch.absent.values().any(|down| !is_sentinel(&down)) => {
            NO_GOOD_REPLICA
                .likely(Cause::REPLICAS_LOST)
                .or(&[Cause::SENTINEL_PASSWORD, Cause::REPLICAS_STALE])
                .advice(Advice::REPLICA_ANNOUNCE)
        }
        Some(NoGoodReplica) if watch.has_start && !watch.has_replica => NO_GOOD_REPLICA
            .possible(Cause::NO_KNOWN_REPLICA)
            .or(&[Cause::REPLICAS_STALE, Cause::PRIORITY_ZERO])
            .advice(Advice::KNOWN_REPLICA),
        Some(NoGoodReplica) => NO_GOOD_REPLICA,
        Some(_) => NOT_PROMOTED,
        None if watch.outage.has(&[Agreed]) => MASTER_DOWN
            .possible(Cause::NOT_ELECTED)
            .or(&[Cause::NO_GOOD_REPLICA, Cause::NOT_PROMOTED]),
        None if lost().next().is_none()
            && watch.discovered.is_empty()
            && watch.previous.is_some_and(is_at_once) =>
        {
            NEVER_REACHED
        }
        None => NO_QUORUM,
    };
    let mut sighting = history.sighting(symptom, &watch.outage).peer(first.instance()?.node);
    sighting.details.master_name = Some(name.to_owned());
    Some(sighting.quoting(watch.reset.iter().chain(lost()).map(Event::quote)))
}

fn failover(history: &History, watch: &Watch) -> Option<Sighting> {
    let [down, switched] = watch.failover?;
    let mut sighting = history.sighting(SWITCHED, &[down, switched]).peer(down.instance()?.node);
    sighting.details.successor = switched.instance()?.node.name;
    Some(sighting)
}

/// Reports a replica or Sentinel that is down.
fn silent(
    history: &History,
    watch: &Watch,
    down: &Event,
    down_after_ms: Option<u64>,
) -> Option<Sighting> {
    let Instance { role, node, master_name } = down.instance()?;
    let mut sighting = absent(node, role == Role::Sentinel).quoting([down.quote()]);
    let is_outvoted = role == Role::Sentinel && watch.lacks_only_majority();
    if let Some(found) = watch.never_answered(down, down_after_ms).filter(|_| !is_outvoted) {
        sighting = sighting.quoting([found.quote()]);
        sighting.symptom = REPLICA_UNREACHABLE;
        if role == Role::Sentinel {
            (sighting.symptom, sighting.peer) = (PEERS_UNREACHABLE, Subject::default());
        }
    }
    sighting.node = history.node.clone();
    sighting.details.master_name = Some(master_name.to_owned());
    Some(sighting)
}

/// The occurrence of a replica or Sentinel that does not answer, without its lines.
pub fn absent(node: Subject, is_sentinel: bool) -> Sighting {
    let symptom =
        if is_sentinel { INSTANCE_DOWN.advice(Advice::SENTINEL_RESET) } else { INSTANCE_DOWN };
    let mut sighting = Sighting::new(symptom, Subject::default()).peer(node);
    sighting.details.is_peer_sentinel = is_sentinel;
    sighting
}
