//! The requests layer: the workload's requests that each node has recently answered.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_base::{Time, quote_arg};
use hashslot_sim::World;
use hashslot_sim::checker::ledger::key_name;
use hashslot_sim::client::workload::HOT_KEY;
use hashslot_sim::client::{ClientNote, Endpoint};
use hashslot_sim::event::EventKind;
use hashslot_sim::trace::Trace;
use serde::{Deserialize, Serialize};

use super::{Context, REQUEST_WINDOW};

/// One node's share of the workload generator's requests in the last three simulated seconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Requests {
    /// The number of requests that the node answered without an error.
    pub answered: u64,
    /// The sum of `answered` over all nodes.
    pub total: u64,
    /// The name of the workload's hot key, if the node answered a read of it.
    pub hot_key: Option<String>,
}

pub(super) fn of(port: u16, counts: &[(u16, u64)], hot_ports: &BTreeSet<u16>) -> Requests {
    Requests {
        answered: counts.iter().find(|&&(node, _)| node == port).map_or(0, |&(_, count)| count),
        total: counts.iter().map(|&(_, count)| count).sum(),
        hot_key: hot_ports.contains(&port).then(|| quote_arg(&key_name(HOT_KEY))),
    }
}

/// Counts the workload's requests that each node answered in the [`REQUEST_WINDOW`] that ends at
/// `world.now()`, among the first `until` events. Sorted by port; a node with none is left out.
pub fn request_counts(world: &World, trace: &Trace, until: usize) -> Vec<(u16, u64)> {
    let answers = recent_notes(world, trace, until).filter_map(|(at, note)| match *note {
        ClientNote::WriteAcknowledged { by, .. } | ClientNote::ReadAnswered { by, .. } => {
            Some((at, by))
        }
        _ => None,
    });
    count_by_port(world, answers).into_iter().collect()
}

/// Returns the ports of the nodes that served the workload's hot key in the last `REQUEST_WINDOW`.
pub(super) fn hot_key_servers(context: &Context) -> BTreeSet<u16> {
    let Context { world, history, .. } = context;
    if world.workload().is_none_or(|(_, workload)| workload.plan().hot_percent == 0) {
        return BTreeSet::new();
    }
    let notes = recent_notes(world, history.trace, history.until);
    let answers = notes.filter_map(|(at, note)| match *note {
        ClientNote::ReadAnswered { by, key: HOT_KEY, .. } => Some((at, by)),
        _ => None,
    });
    count_by_port(world, answers).into_keys().collect()
}

/// Iterates over the client events of the last `REQUEST_WINDOW`; empty if there is no workload.
fn recent_notes<'a>(
    world: &World,
    trace: &'a Trace,
    until: usize,
) -> impl Iterator<Item = (Time, &'a ClientNote)> + use<'a> {
    // Extend `until` to the current time: the displayed event may predate the counting window.
    let until = until.max(trace.at(world.now()));
    let since = Time::from_micros(world.now().micros().saturating_sub(REQUEST_WINDOW.micros()));
    let start = world.workload().map_or(until, |_| trace.at(since));
    trace.from(start).take(until.saturating_sub(start)).filter_map(|event| match &event.kind {
        EventKind::Client(note) => Some((event.at, &**note)),
        _ => None,
    })
}

/// Counts `answers` per node port. Each distinct address is resolved to a port only once.
fn count_by_port(
    world: &World,
    answers: impl Iterator<Item = (Time, Endpoint)>,
) -> BTreeMap<u16, u64> {
    let mut by_address: BTreeMap<Endpoint, (Time, u64)> = BTreeMap::new();
    for (at, address) in answers {
        by_address.entry(address).or_insert((at, 0)).1 += 1;
    }
    let mut by_port = BTreeMap::new();
    for (address, (at, count)) in by_address {
        *by_port.entry(world.directory().port_at(address, at)).or_default() += count;
    }
    by_port
}
