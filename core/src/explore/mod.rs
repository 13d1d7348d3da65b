//! Exploration: many seeds of random faults, to find a run that breaks what must never break.
//!
//! A test by example shows what its author thought of. Here each seed is a cluster, a workload and
//! a minute of faults that nobody thought of; the invariants watch every event, and after the last
//! fault all nodes have a minute to agree. What is found is a script, [`shrink`] makes it short,
//! and it plays in the shell like any other.
//!
//! `hunt` looks for what Redis permits and nobody wants, and makes short runs of it. `odds` says
//! how likely that was, and `experiment` what a failure costs clients.
//!
//! - `schedule`: the faults of a seed; `operator`: who moves slots and plans failovers meanwhile;
//!   `lockers`: who shares a lock; `report`: what came of it; `shrink`: less of the same;
//! - `quarry`: what a hunt is after; `plots` and `orders`: the runs that it tries; `auditor`: the
//!   invariants that need a whole run.

mod auditor;
mod experiment;
mod hunt;
mod lockers;
mod odds;
mod operator;
mod orders;
mod plots;
mod quarry;
mod report;
mod schedule;
mod shrink;

use crate::data::Reply;
use crate::node::Fact;
use crate::words::{Slot, SlotSet, Span, Time};
use crate::world::client::ClientNote;
use crate::world::hazard::Hazard;
use crate::world::invariant::Broken;
use crate::world::{EventKind, Level, Setup, Trace, World};
pub use auditor::Auditor;
pub use experiment::{Cost, measure};
pub use hunt::{Act, Find, Ground, Scouted, Tactic};
pub use odds::{Course, Fork, Then};
pub use quarry::Quarry;
pub use report::{Run, Summary};
pub use schedule::{FAULTS_FOR, Fault, HEAL_FOR, Timed, schedule};
pub use shrink::shrink;

/// The name under which a cluster that does not agree in the end is reported.
pub const AGREEMENT: &str = "agreement-after-heal";

/// The cluster of a seed: three masters with two replicas each, which take two seconds to miss a
/// node.
pub fn setup(seed: u64) -> Setup {
    let mut setup = Setup { seed, replicas: 2, ..Setup::default() };
    setup.config.node_timeout_ms = 2_000;
    setup
}

/// Plays the schedule of a cluster's seed.
pub fn explore(setup: &Setup) -> Run {
    play(setup, &schedule(setup))
}

/// Plays a schedule to its end, and lets the cluster agree after it: on all slots but those that an
/// operator moved, and those that a node has open. A move that is disturbed may leave a slot
/// without an owner that all agree on; and who has a slot open takes no news of its owner, as a
/// master does with the slots of its keys if it is started again after they went to others (Redis
/// 7.0, `cluster.c: verifyClusterConfigWithData, clusterUpdateSlotsConfigWith`). Both last until
/// somebody repairs it (`redis-cli --cluster fix`); Redis promises no more.
///
/// If in the end they differ only on slots that nobody claims, the run has lost them. This happens
/// to Redis, though hardly ever: the first word that a node has from a former master may be an
/// UPDATE, and that tells it the config epoch of a replica (its new master's), but not the role. So
/// it holds that epoch for the one of the old claims, and tells the owner of the slots that they
/// went there. An owner to whom other slots are left stays a master, and never claims them again.
pub fn play(setup: &Setup, steps: &[Timed]) -> Run {
    let mut world = World::formed(setup.clone());
    let mut trace = Trace::new(Level::Facts);
    let mut done = [0; Fault::COUNT];
    let mut given_up = Vec::new();
    let mut moved = SlotSet::default();
    for Timed { at, step, deed } in steps {
        let part = deed.and_then(|deed| deed.part);
        if part.is_some_and(|part| given_up.contains(&part.number)) {
            continue;
        }
        if let Some(part) = part {
            moved.insert(part.slot);
        }
        world.run_until(world.origin() + *at, &mut trace);
        let before = trace.len();
        world.apply(step, &mut trace);
        let Some(deed) = deed else { continue };
        if succeeded(&trace, before) {
            done[deed.fault as usize] += 1;
        } else if let Some(part) = part {
            given_up.push(part.number);
        }
    }
    let deadline = world.now() + HEAL_FOR;
    let disagreement = agrees_by(&mut world, deadline, &moved, &mut trace).err();
    let mut run = count(setup.seed, &trace, done);
    run.broken = world.broken().to_vec();
    if let Some(disagreement) = disagreement {
        let excused: SlotSet = moved.iter().chain(unclaimed(&world)).collect();
        run.has_lost_slots = world.agreement_but_for(&open_or(&excused, &world)).is_ok();
        run.broken.extend((!run.has_lost_slots).then_some(disagreement));
    }
    run.writes_acknowledged = world.workload().map_or(0, |(_, workload)| workload.ledger().count());
    run.digest = world.digest();
    run
}

/// Whether a command was answered since then, and not with an error.
fn succeeded(trace: &Trace, since: usize) -> bool {
    trace.from(since).any(|event| {
        matches!(&event.kind, EventKind::Client(note)
            if matches!(&**note, ClientNote::Answered { reply, .. }
                if !matches!(reply, Reply::Error(_))))
    })
}

/// Lets time pass until all agree, and looks once a second.
fn agrees_by(
    world: &mut World,
    deadline: Time,
    moved: &SlotSet,
    trace: &mut Trace,
) -> Result<(), Broken> {
    const LOOK: Span = Span::from_secs(1);
    loop {
        match world.agreement_but_for(&open_or(moved, world)) {
            Ok(()) => return Ok(()),
            Err(found) if world.now() >= deadline => {
                return Err(Broken {
                    name: AGREEMENT.to_owned(),
                    at: world.now(),
                    detail: found.to_string(),
                });
            }
            Err(_) => world.run_for(LOOK, trace),
        }
    }
}

/// These slots, and those that some node has open.
fn open_or(slots: &SlotSet, world: &World) -> SlotSet {
    let nodes = world.servers().map(|(_, _, server)| &server.node);
    let open = nodes.flat_map(|node| node.open_slots()).map(|(slot, _)| slot);
    open.chain(slots.iter()).collect()
}

/// The slots that no running node calls its own.
fn unclaimed(world: &World) -> impl Iterator<Item = Slot> {
    let running = world.servers().filter(|(_, _, server)| server.is_running());
    let claimed = running.flat_map(|(_, _, server)| server.node.own_slots().iter());
    let claimed: SlotSet = claimed.collect();
    Slot::all().filter(move |&slot| !claimed.contains(slot))
}

/// What the trace tells of a run.
fn count(seed: u64, trace: &Trace, faults: [u32; Fault::COUNT]) -> Run {
    let hazards = Hazard::WAYS.iter().map(|&way| (way, 0)).collect();
    let mut run = Run { seed, faults, hazards, ..Run::default() };
    for event in trace.from(0) {
        match &event.kind {
            EventKind::Step(step) => {
                if let Some(fault) = Fault::of(step) {
                    run.faults[fault as usize] += 1;
                }
            }
            EventKind::Refused(_) => run.refused += 1,
            EventKind::Fact(fact) if matches!(**fact, Fact::BecameMaster { .. }) => {
                run.failovers += 1;
            }
            EventKind::Hazard(hazard) => {
                let way = hazard.way();
                let known = run.hazards.iter_mut().filter(|(known, _)| *known == way);
                known.for_each(|(_, count)| *count += 1);
            }
            _ => {}
        }
    }
    run
}

#[cfg(test)]
mod tests;
