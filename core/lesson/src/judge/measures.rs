//! Computes the numbers that a condition can compare.

use std::collections::BTreeSet;

use hashslot_node::Node;
use hashslot_sim::World;
use hashslot_sim::step::{Domain, Port};
use hashslot_view as view;
use hashslot_view::scene::request_counts;

use super::Evidence;
use crate::format::Measure;

/// What the measures need to know about the exercise so far, beyond its steps.
#[derive(Clone, Copy, Default)]
pub struct Counters<'a> {
    /// The nodes that were replicas when it began.
    pub replicas: &'a [Port],
}

impl Evidence<'_> {
    pub fn measure(&self, measure: Measure) -> u64 {
        let world = self.session.world();
        let strangers = view::strangers(world);
        let masters = || {
            running(world)
                .filter(|(port, node)| node.is_master() && !strangers.contains(&port.number()))
        };
        let stopped = || world.servers().filter(|(.., server)| !server.is_running());
        let has_replica = |master: &Node| {
            running(world).any(|(_, node)| {
                node.master() == Some(master.known_as()) && node.replication().is_connected()
            })
        };
        let count = match measure {
            Measure::Nodes => running(world).count(),
            Measure::Masters => masters().count(),
            Measure::Replicas => running(world).filter(|(_, node)| !node.is_master()).count(),
            Measure::StoppedNodes => stopped().count(),
            Measure::StoppedMasters => {
                let ring = view::stage(world).ring;
                let owns = |port: Port| ring.iter().any(|arc| arc.owner == Some(port.number()));
                stopped().filter(|&(_, port, _)| owns(port)).count()
            }
            Measure::MastersWithoutSlots => {
                masters().filter(|(_, node)| node.own_slots().is_empty()).count()
            }
            Measure::MastersWithoutKeys => {
                masters().filter(|(_, node)| node.keyspace().is_empty()).count()
            }
            Measure::MastersWithoutReplica => {
                masters().filter(|(_, node)| !has_replica(node)).count()
            }
            Measure::Failovers => {
                masters().filter(|(port, _)| self.counters.replicas.contains(port)).count()
            }
            Measure::CutLinks => {
                let cuts = view::stage(world).faults.into_iter().filter(|fault| fault.is_cut);
                let pairs = cuts.map(|cut| (cut.from.min(cut.to), cut.from.max(cut.to)));
                pairs.collect::<BTreeSet<_>>().len()
            }
            Measure::OpenSlots => {
                let open = running(world).flat_map(|(_, node)| node.open_slots());
                open.map(|(slot, _)| slot).collect::<BTreeSet<_>>().len()
            }
            Measure::Machines => {
                let domains = world.placement().domains().into_keys();
                domains.filter(|domain| matches!(domain, Domain::Machine(_))).count()
            }
            Measure::KeysOn(port) => world.node(port).map_or(0, |node| node.keyspace().len()),
            Measure::MostMemory => {
                let share = |(_, node): (Port, &Node)| {
                    percent(node.gauges().used_memory, node.config().memory_max)
                };
                return running(world).map(share).max().unwrap_or(0);
            }
            Measure::MostRequests => {
                let trace = self.session.trace();
                let counts = request_counts(world, trace, trace.len());
                let counts = counts.iter().map(|&(_, count)| count);
                return percent(counts.clone().max().unwrap_or(0), counts.sum());
            }
        };
        count as u64
    }
}

fn running(world: &World) -> impl Iterator<Item = (Port, &Node)> {
    let servers = world.servers().filter(|(.., server)| server.is_running());
    servers.map(|(_, port, server)| (port, &server.node))
}

/// Returns `part` as a percentage of `all`, rounded down as in the UI's gauges; 0 if `all` is 0.
fn percent(part: u64, all: u64) -> u64 {
    part.saturating_mul(100).checked_div(all).unwrap_or(0)
}
