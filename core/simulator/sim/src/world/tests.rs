//! Tests of the world: cluster formation, determinism and causality.

use hashslot_node::{Fact, Health, Kind};

use super::*;
use crate::event::PacketSummary;
use crate::step::Step;
use crate::{EventKind, Level, Trace, condition};

fn setup(seed: u64) -> Setup {
    let mut setup = Setup { seed, ..Setup::default() };
    setup.config.node_timeout_ms = 2_000;
    setup
}

/// A formed cluster with a full trace.
struct Harness {
    world: World,
    trace: Trace,
}

impl Harness {
    fn new() -> Harness {
        Harness { world: World::formed(setup(1)), trace: Trace::new(Level::Full) }
    }

    fn play(&mut self, lines: &[&str]) {
        for line in lines {
            self.world.apply(&Step::parse(line).unwrap(), &mut self.trace);
        }
    }
}

#[test]
fn empty_nodes_know_nobody_and_form_a_cluster_only_by_hand() {
    let setup = Setup { masters: 0, replicas: 0, empty: 3, ..setup(2) };
    let mut world = World::formed(setup);
    let mut trace = Trace::new(Level::Off);
    world.run_for(SimDuration::from_secs(30), &mut trace);
    assert_eq!(world.servers().count(), 3);
    for (_, _, server) in world.servers() {
        assert_eq!(server.node.peer_views().count(), 1);
        assert_eq!(server.node.health(), Health::Fail);
    }
}

#[test]
fn a_cluster_forms_by_itself() {
    let world = World::formed(setup(1));
    assert!(world.holds(&condition::Condition::Settled));
    assert!(world.origin() < Time::from_millis(60_000), "{:?}", world.origin());
    let slots = |port| world.node(Port::new(port).unwrap()).unwrap().own_slots().len();
    assert_eq!([7000, 7001, 7002, 7003].map(slots), [5461, 5462, 5461, 0]);
}

#[test]
fn a_cluster_forms_whatever_its_size_and_timeout() {
    for (masters, replicas, timeout) in [(1, 0, 2_000), (3, 0, 15_000), (3, 2, 5_000), (5, 1, 500)]
    {
        let mut setup = Setup { masters, replicas, ..setup(3) };
        setup.config.node_timeout_ms = timeout;
        let world = World::formed(setup);
        assert!(world.holds(&condition::Condition::Settled));
    }
}

#[test]
fn a_run_repeats_itself_at_every_level_of_trace() {
    let run = |level| {
        let mut world = World::formed(setup(9));
        let mut trace = Trace::new(level);
        for line in ["$ workload 50/s keys 20", "$ run 3s", "$ kill 7001", "$ run 10s"] {
            let step: Step = line.parse().unwrap();
            world.apply(&step, &mut trace);
        }
        (world.digest(), world.next_id(ActorId(0)), trace)
    };
    let full = run(Level::Full);
    assert_eq!((full.0, full.1), (run(Level::Full).0, run(Level::Off).1));
    assert_eq!(full.0, run(Level::Off).0);
    let facts = run(Level::Facts);
    let kept = full.2.from(0).filter(|event| !event.kind.is_traffic());
    assert!(facts.2.from(0).eq(kept), "facts have the same names and causes");
}

#[test]
fn a_clone_has_the_same_future() {
    let mut lab = Harness::new();
    lab.play(&["$ run 1500ms", "$ cut 7000 -> 7001", "$ run 1700ms"]);
    let mut copy = Harness { world: lab.world.clone(), trace: lab.trace.clone() };
    lab.play(&["$ heal", "$ run 10s"]);
    copy.play(&["$ heal", "$ run 10s"]);
    assert_eq!(lab.world.digest(), copy.world.digest());
    assert!(lab.trace.from(0).eq(copy.trace.from(0)));
}

#[test]
fn every_cause_is_an_earlier_event() {
    let mut lab = Harness::new();
    lab.play(&["$ run 1s", "$ kill 7001", "$ run until 7004 is master"]);
    let start = lab.trace.get(0).map(|event| event.at);
    for (position, event) in lab.trace.from(0).enumerate() {
        let Some(cause) = event.cause else { continue };
        match lab.trace.position(cause) {
            Some(before) => assert!(before < position, "{event:?}"),
            None => assert_eq!(start.map(|at| event.at.since(at).millis() < 50), Some(true)),
        }
    }
}

#[test]
fn the_news_of_a_promotion_is_40_ms_late() {
    let mut lab = Harness::new();
    lab.play(&["$ run 1s", "$ kill 7001", "$ run until 7004 is master", "$ run 1s"]);
    let when = |wanted: fn(&Fact) -> bool, at: &str| {
        let mut its = lab.trace.from(0).filter(|event| lab.world.name(event.id.owner) == at);
        its.find(|event| matches!(&event.kind, EventKind::Fact(fact) if wanted(fact))).unwrap().at
    };
    let promoted = when(|fact| matches!(fact, Fact::BecameMaster { .. }), "7004");
    let heard = when(|fact| matches!(fact, Fact::SlotsMoved { .. }), "7000");
    assert!((39..=50).contains(&heard.since(promoted).millis()), "{promoted:?} {heard:?}");
}

#[test]
fn a_process_that_goes_on_looks_at_its_clock_before_it_reads() {
    let mut lab = Harness::new();
    lab.play(&["$ run 1s", "$ pause 7000", "$ run 1500ms"]);
    let since = lab.trace.len();
    lab.play(&["$ resume 7000"]);
    let events: Vec<&EventKind> = lab
        .trace
        .from(since)
        .filter(|event| lab.world.name(event.id.owner) == "7000")
        .map(|event| &event.kind)
        .collect();
    let heard = events.iter().position(|kind| matches!(kind, EventKind::Received { .. })).unwrap();
    let is_ping = |kind: &&EventKind| {
        matches!(kind, EventKind::Sent { what: PacketSummary::Bus { kind: Kind::Ping, .. }, .. })
    };
    assert_eq!(events[..heard].iter().filter(|kind| is_ping(kind)).count(), 5);
    assert_eq!(events[heard..].iter().filter(|kind| is_ping(kind)).count(), 0);
}

#[test]
fn senseless_steps_are_refused_with_a_hint() {
    let mut lab = Harness::new();
    lab.play(&["$ kill 9999", "$ restart 7000", "$ resume 7000", "$ add node 7001"]);
    lab.play(&["nobody> PING", "$ workload off", "$ config 7000 no-such-thing 1"]);
    lab.play(&["$ kill 7000", "$ kill 7000", "$ pause 7000"]);
    let refused = lab.trace.from(0).filter(|event| matches!(event.kind, EventKind::Refused(_)));
    assert_eq!(refused.count(), 9);
}

#[test]
fn a_command_takes_a_round_trip() {
    let mut lab = Harness::new();
    lab.play(&["7000> PING"]);
    assert!((1..=2).contains(&lab.world.elapsed().millis()), "{:?}", lab.world.elapsed());
    lab.play(&["$ kill 7000", "7000> PING"]);
    assert!(lab.world.elapsed().millis() < 10);
}

#[test]
fn history_is_small() {
    let mut lab = Harness::new();
    lab.play(&["$ run 60s"]);
    assert!(lab.trace.bytes() / 60 < 20_000, "{}", lab.trace.bytes() / 60);
}

#[test]
fn events_have_names_of_their_own_after_four_billion() {
    let mut world = Harness::new().world;
    let last = u64::from(u32::MAX);
    world.world_count = last;
    world.event_counts.fill(last);
    let mut trace = Trace::new(Level::Full);
    for line in ["7000> SET hello 1", "$ run 1s", "7000> GET hello"] {
        world.apply(&Step::parse(line).unwrap(), &mut trace);
    }
    let counts = |owner| -> Vec<u64> {
        let its = trace.from(0).filter(|event| event.id.owner == owner);
        its.map(|event| event.id.count).collect()
    };
    assert_eq!(counts(ActorId::WORLD), [last, last + 1, last + 2]);
    let of_a_node = counts(ActorId(0));
    assert!(of_a_node.len() > 10 && of_a_node.is_sorted_by(|one, next| one + 1 == *next));
    let id = EventId { owner: ActorId(0), count: last + 5 };
    assert!(trace.find(id).is_some_and(|event| event.id == id));
}
