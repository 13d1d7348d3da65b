//! Computes the numbers that a condition can compare.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use hashslot_base::{SLOT_COUNT, SimDuration, SlotSet, Time, slot_of_key};
use hashslot_node::{Fact, Kind, Node, Reassignment};
use hashslot_sim::session::bus_capture::capture;
use hashslot_sim::step::{Domain, Port};
use hashslot_sim::{Session, World};
use hashslot_view as view;
use hashslot_view::lookback::fact_of;
use hashslot_view::scene::request_counts;

use super::Evidence;
use crate::format::Measure;

/// The state of an exercise that the measures read, besides its steps.
#[derive(Clone, Copy, Default)]
pub struct Counters {
    /// The time at which it began; `None` before the first action.
    pub began: Option<Time>,
    pub moves: u32,
    pub moved_keys: u64,
    pub undos: u32,
    /// The number of its first steps that only read, before any move.
    pub questions: usize,
}

impl Evidence<'_> {
    pub fn measure(&self, measure: Measure) -> u64 {
        let world = self.world;
        let masters = || masters(world);
        let stopped = || world.servers().filter(|(.., server)| !server.is_running());
        let sales = world.requests().sales().total();
        match measure {
            Measure::Nodes => count(running(world)),
            Measure::Servers => count(world.servers()),
            Measure::Masters => count(masters()),
            Measure::Replicas => count(running(world).filter(|(_, node)| !node.is_master())),
            Measure::StoppedNodes => count(stopped()),
            Measure::Stopped(node) => count(stopped().filter(|&(_, port, _)| port == node)),
            Measure::StoppedMasters => {
                let ring = view::stage(world).ring;
                let owns = |port: Port| ring.iter().any(|arc| arc.owner == Some(port.number()));
                count(stopped().filter(|&(_, port, _)| owns(port)))
            }
            Measure::MastersWithoutSlots => {
                count(masters().filter(|(_, node)| node.own_slots().is_empty()))
            }
            Measure::MastersWithoutKeys => {
                count(masters().filter(|(_, node)| node.keyspace().is_empty()))
            }
            Measure::MastersWithoutReplica => {
                count(masters().filter(|(_, node)| !has_replica(world, node)))
            }
            Measure::StoppedReplicas => count(stopped().filter(|(.., it)| !it.node.is_master())),
            Measure::Failovers => self.count_facts(|fact| {
                matches!(
                    fact,
                    Fact::BecameMaster { .. } | Fact::Reassigned { how: Reassignment::Leads, .. }
                )
            }),
            Measure::Votes => self.count_facts(|fact| matches!(fact, Fact::VoteGranted { .. })),
            Measure::CutLinks => cut_links(world),
            Measure::OpenSlots => open_slots(world),
            Measure::Machines => {
                let domains = world.placement().domains().into_keys();
                count(domains.filter(|domain| matches!(domain, Domain::Machine(_))))
            }
            Measure::KeysOn(port) => {
                world.node(port).map_or(0, |node| node.keyspace().len() as u64)
            }
            Measure::SlotsOn(port) => {
                world.node(port).map_or(0, |node| node.own_slots().len().into())
            }
            Measure::RestartsOf(port) => {
                let server = world.find(port).and_then(|actor| world.server(actor));
                server.map_or(0, |server| server.incarnation.into())
            }
            Measure::Members => members(world),
            Measure::UnservedSlots => {
                let served =
                    masters().fold(SlotSet::default(), |all, (_, it)| all.with(it.own_slots()));
                (SLOT_COUNT - served.len()).into()
            }
            Measure::FewestSlots => {
                masters().map(|(_, node)| node.own_slots().len().into()).min().unwrap_or(0)
            }
            Measure::Keys => masters().map(|(_, node)| node.keyspace().len() as u64).sum(),
            Measure::HiddenKeys => masters().map(|(_, node)| hidden_keys(node)).sum(),
            Measure::MostKeysInSlot => {
                masters().map(|(_, node)| most_keys_in_slot(node)).max().unwrap_or(0)
            }
            Measure::HighestEpoch => {
                masters().filter_map(|(_, node)| config_epoch(node)).max().unwrap_or(0)
            }
            Measure::MostMemory => most_memory(world),
            Measure::MostRequests => most_requests(self.session),
            Measure::WritesBehind => writes_behind(world),
            Measure::SpreadMillis => spread_millis(self.session).unwrap_or(u64::MAX),
            Measure::PingsPerSecond => pings_per_second(self.session),
            Measure::Sold => sales.sold,
            Measure::TurnedAway => sales.turned_away,
            Measure::Unconfirmed => sales.unconfirmed,
            Measure::Lost => sales.lost,
            Measure::Moves => self.counters.moves.into(),
            Measure::Undos => self.counters.undos.into(),
            Measure::Questions => self.counters.questions as u64,
            Measure::QuestionsTo(node) => {
                let questions = self.steps.iter().take(self.counters.questions);
                count(questions.filter(|it| it.step.ports().contains(&node)))
            }
            Measure::MovedKeys => self.counters.moved_keys,
            Measure::Redirects => self.steps.iter().map(|step| u64::from(step.redirects())).sum(),
        }
    }

    /// Counts the facts of a kind after the exercise's start. One at that very instant is what its
    /// set-up has waited for.
    fn count_facts(&self, is_meant: fn(&Fact) -> bool) -> u64 {
        let Some(began) = self.counters.began else { return 0 };
        let trace = self.session.trace();
        let events = trace.from(trace.at(began)).take_while(|it| it.at <= self.world.now());

        count(events.filter(|event| event.at > began).filter_map(fact_of).filter(|it| is_meant(it)))
    }
}

/// Counts the keys that are on a different master in `after` than in `before`.
pub fn moved_keys(before: &World, after: &World) -> u64 {
    let holders = |world: &World| -> BTreeMap<Bytes, Port> {
        let masters = world.servers().filter(|(.., server)| server.node.is_master());
        let keys = masters.flat_map(|(_, port, server)| {
            server.node.keyspace().names().map(move |key| (key.clone(), port))
        });
        keys.collect()
    };
    let before = holders(before);
    let has_moved = |(key, port): &(Bytes, Port)| before.get(key).is_some_and(|old| old != port);
    holders(after).into_iter().filter(has_moved).count() as u64
}

fn hidden_keys(node: &Node) -> u64 {
    count(node.keyspace().names().filter(|key| !node.own_slots().contains(slot_of_key(key))))
}

fn count(items: impl Iterator) -> u64 {
    items.count() as u64
}

fn running(world: &World) -> impl Iterator<Item = (Port, &Node)> {
    let servers = world.servers().filter(|(.., server)| server.is_running());
    servers.map(|(_, port, server)| (port, &server.node))
}

/// The running masters that have joined a cluster.
pub(super) fn masters(world: &World) -> impl Iterator<Item = (Port, &Node)> {
    running(world).filter(|(_, node)| node.is_master() && !view::is_stranger(node))
}

/// A removed node still counts while any member lists it.
fn members(world: &World) -> u64 {
    let members = running(world).filter(|(_, node)| !view::is_stranger(node));
    let listed = members.flat_map(|(_, node)| node.peer_views().map(|peer| peer.id));
    listed.collect::<BTreeSet<_>>().len() as u64
}

fn config_epoch(node: &Node) -> Option<u64> {
    Some(node.peer_view(node.id())?.config_epoch)
}

fn most_keys_in_slot(node: &Node) -> u64 {
    let mut counts = BTreeMap::new();
    for key in node.keyspace().names() {
        *counts.entry(slot_of_key(key)).or_insert(0) += 1;
    }
    counts.into_values().max().unwrap_or(0)
}

pub(super) fn has_replica(world: &World, master: &Node) -> bool {
    running(world).any(|(_, node)| {
        node.master() == Some(master.known_as()) && node.replication().is_connected()
    })
}

fn cut_links(world: &World) -> u64 {
    let cuts = view::stage(world).faults.into_iter().filter(|fault| fault.is_cut);
    let pairs = cuts.map(|cut| (cut.from.min(cut.to), cut.from.max(cut.to)));
    pairs.collect::<BTreeSet<_>>().len() as u64
}

fn open_slots(world: &World) -> u64 {
    let open = running(world).flat_map(|(_, node)| node.open_slots());
    open.map(|(slot, _)| slot).collect::<BTreeSet<_>>().len() as u64
}

fn writes_behind(world: &World) -> u64 {
    let lags = running(world).filter_map(|(_, replica)| {
        let (_, master) =
            running(world).find(|(_, one)| Some(one.known_as()) == replica.master())?;
        master.writes_after(replica.replication().offset())
    });
    lags.max().unwrap_or(0)
}

fn spread_millis(session: &Session) -> Option<u64> {
    let mut index = view::Milestones::default();
    index.read(session.trace());
    Some(view::mesh::Mesh::of(session, &index, None)?.completed()?.millis())
}

/// Pings come in waves, so they are averaged over two waves of the default node timeout.
fn pings_per_second(session: &Session) -> u64 {
    const SECONDS: u64 = 15;

    let now = session.now();
    let deliveries = capture(session, now, now + SimDuration::from_secs(SECONDS));
    let pings = count(deliveries.iter().filter(|it| it.message.kind() == Kind::Ping));
    (pings + SECONDS / 2) / SECONDS
}

fn most_memory(world: &World) -> u64 {
    let share = |node: &Node| percent(node.gauges().used_memory, node.config().memory_max);
    running(world).map(|(_, node)| share(node)).max().unwrap_or(0)
}

fn most_requests(session: &Session) -> u64 {
    let (world, sales) = (session.world(), session.world().requests().sales());
    let counts: Vec<u64> = if world.shop().is_some() {
        world.servers().map(|(_, port, _)| sales.at_node(port).all()).collect()
    } else {
        let recent = request_counts(world, session.trace(), session.position());
        recent.into_iter().map(|(_, count)| count).collect()
    };
    percent(counts.iter().copied().max().unwrap_or(0), counts.iter().sum())
}

/// Returns `part` as a percentage of `all`, rounded down as in the UI's gauges; 0 if `all` is 0.
fn percent(part: u64, all: u64) -> u64 {
    part.saturating_mul(100).checked_div(all).unwrap_or(0)
}
