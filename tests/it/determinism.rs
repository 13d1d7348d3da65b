//! Determinism: a run depends only on its setup and its script, however and wherever it is played.
//!
//! For every golden script the digest is the same on a second run, after seeking to any time from a
//! checkpoint, without a trace, and after saving and loading. The same holds for a run with
//! external clients. The browser tests compare with the web app.
//!
//! Without a full trace, the world fast-forwards the heartbeats of quiescent nodes. This is shown
//! to give the same run for all golden scripts, and for many random clusters, each compared step by
//! step with a copy that does not fast-forward.

use std::fmt::Write as _;
use std::sync::atomic::{AtomicUsize, Ordering};

use hashslot_core::base::{Dice, Span, Time};
use hashslot_core::sim::session::{Moment, Played, Session};
use hashslot_core::sim::step::Step;
use hashslot_core::sim::{Level, Setup, Trace, World};
use hashslot_tests::scripts::{Found, each, runs};
use hashslot_tests::seeds;

/// The number of seek targets per run.
const MOMENTS: u64 = 12;

fn play(found: &Found) -> Session {
    hashslot_digest::session(&found.name, &found.source).unwrap()
}

/// The names of the runs that fail `check`.
fn failing(check: impl Fn(&Found) -> bool + Sync) -> Vec<String> {
    let scripts = runs();
    let passed = each(&scripts, check);
    let failed = scripts.into_iter().zip(passed).filter(|(_, passed)| !passed);
    failed.map(|(found, _)| found.name).collect()
}

#[test]
fn the_same_script_twice_is_the_same_run() {
    let failed = failing(|found| play(found).digest() == play(found).digest());
    assert!(failed.is_empty(), "{failed:?}");
}

/// Random times within a run, unsorted so that seeks go in both directions.
fn moments(session: &Session, name: &str) -> Vec<Time> {
    let begin = session.world().origin();
    let length = session.ends_at().since(begin).micros();
    let mut dice = Dice::new(length, name, 0);
    (0..MOMENTS).map(|_| begin + Span::from_micros(dice.below(length + 1))).collect()
}

/// The digests of a run at the times `at`, played from cluster creation without checkpoints or
/// trace.
fn straight(session: &Session, at: &[Time]) -> Vec<u64> {
    let mut order: Vec<usize> = (0..at.len()).collect();
    order.sort_by_key(|&index| at[index]);
    let mut digests = vec![0; at.len()];
    let mut moment = Moment::new(World::formed(session.setup().clone()));
    let mut nobody = Trace::new(Level::Off);
    for index in order {
        moment.play(session.branch().script(), at[index], &mut nobody);
        digests[index] = moment.world.digest();
    }
    digests
}

#[test]
fn going_back_to_any_moment_is_the_straight_run() {
    let failed = failing(|found| {
        let mut session = play(found);
        let at = moments(&session, &found.name);
        let sought: Vec<u64> = at
            .iter()
            .map(|&time| {
                session.seek(time);
                session.digest()
            })
            .collect();
        sought == straight(&session, &at)
    });
    assert!(failed.is_empty(), "{failed:?}");
}

#[test]
fn the_trace_does_not_change_the_run() {
    let had_lulls = AtomicUsize::new(0);
    let failed = failing(|found| {
        let session = play(found);
        [Level::Off, Level::Facts, Level::Full].into_iter().all(|level| {
            let mut moment = Moment::new(World::formed(session.setup().clone()));
            let origin = moment.world.time_in_lulls();
            let played = moment.play(session.branch().script(), Time::MAX, &mut Trace::new(level));
            let has_lulls = moment.world.time_in_lulls() > origin;
            had_lulls.fetch_add(usize::from(has_lulls), Ordering::Relaxed);
            played == Played::ToTheEnd && moment.world.digest() == session.digest()
        })
    });
    assert!(failed.is_empty(), "{failed:?}");
    let had_lulls = had_lulls.into_inner();
    assert!(had_lulls > 100, "only {had_lulls} runs had lulls");
}

/// Steps from which the fast-forward test samples; in half of its rounds it applies none.
const DEEDS: [&str; 18] = [
    "$ run 0s",
    "$ run 1us",
    "$ run 300us",
    "7000> SET {user}:1 alice PX 7000",
    "7001> CLUSTER SAVECONFIG",
    "$ pause 7001",
    "$ resume 7001",
    "$ kill 7002",
    "$ restart 7002",
    "$ cut 7000 <-> 7002",
    "$ heal",
    "$ slow 7000 -> 7001 3ms",
    "$ clock 7001 +10s",
    "$ clock 7001 -10s",
    "$ config 7000 repl-ping-replica-period 1000",
    "$ config 7000 repl-backlog-ttl 5",
    "$ config 7001 requirepass secret",
    "$ config 7000 cluster-announce-port 7001",
];

/// Creates a cluster with a random size, timeouts and network delay.
fn some_cluster(seed: u64, dice: &mut Dice) -> World {
    let mut one_of = |some: &[u64]| some[dice.below(some.len() as u64) as usize];
    let mut setup = Setup { seed, ..Setup::default() };
    setup.masters = 3 + one_of(&[0, 0, 1, 4]) as u16;
    setup.replicas = one_of(&[0, 1, 1, 2]) as u16;
    setup.config.node_timeout_ms = one_of(&[500, 1_000, 2_000, 2_000, 15_000]);
    setup.config.repl_timeout_s = one_of(&[60, 60, 60, 4]);
    setup.delay.latency = Span::from_micros(one_of(&[1, 20, 200, 200, 400]));
    setup.delay.jitter = Span::from_micros(one_of(&[0, 1, 100, 200]));
    World::formed(setup)
}

/// Dumps the observable state: the digest, and each node's INFO, CLUSTER replies and view.
fn shown(world: &mut World) -> String {
    let actors: Vec<_> = world.servers().map(|(actor, _, _)| actor).collect();
    let calls: [&[&[u8]]; 4] =
        [&[b"CLUSTER", b"NODES"], &[b"CLUSTER", b"INFO"], &[b"CLUSTER", b"LINKS"], &[b"INFO"]];
    let mut nobody = Trace::new(Level::Off);
    let mut shown = format!("{:x} {:?}\n", world.digest(), world.next_at());
    for (actor, call) in actors.into_iter().flat_map(|actor| calls.map(|call| (actor, call))) {
        let reply = world.command(actor, call, &mut nobody);
        writeln!(shown, "{actor:?} {reply:?}").unwrap();
    }
    for (_, port, server) in world.servers() {
        writeln!(shown, "{port} {:?}", server.node.beliefs().collect::<Vec<_>>()).unwrap();
    }
    shown
}

#[test]
fn a_lull_changes_nothing() {
    let shares = seeds::play(seeds::count_by_tier(30, 100), |seed| {
        let mut dice = Dice::new(seed, "lulls", 0);
        let mut slow = some_cluster(seed, &mut dice);
        let mut quick = slow.clone();
        let (mut full, mut facts) = (Trace::new(Level::Full), Trace::new(Level::Facts));
        let begin = slow.now();
        for round in 0..12 {
            let seconds = [6, 6, 6, 60][dice.below(4) as usize];
            let span = Span::from_micros(dice.below(seconds * 1_000_000));
            slow.run_for(span, &mut full);
            quick.run_for(span, &mut facts);
            let deed = DEEDS.get(dice.below(2 * DEEDS.len() as u64) as usize).copied();
            if let Some(step) = deed.map(|deed| Step::parse(deed).unwrap()) {
                slow.apply(&step, &mut full);
                quick.apply(&step, &mut facts);
            }
            let same = shown(&mut slow) == shown(&mut quick);
            assert!(same, "seed {seed}, round {round}: {span} and {deed:?}");
        }
        assert_eq!(slow.time_in_lulls(), Span::ZERO, "every message is wanted");
        (quick.time_in_lulls().micros(), quick.now().since(begin).micros())
    });
    let (lulls, total) = shares.iter().fold((0, 0), |all, one| (all.0 + one.0, all.1 + one.1));
    assert!(lulls * 4 > total, "only {lulls} of {total} us were lulls");
}

#[test]
fn what_was_saved_is_the_same_run() {
    let failed = failing(|found| {
        let session = play(found);
        let loaded = Session::load(&session.save().unwrap());
        loaded.is_ok_and(|loaded| {
            loaded.digest() == session.digest() && loaded.save().unwrap() == session.save().unwrap()
        })
    });
    assert!(failed.is_empty(), "{failed:?}");
}
