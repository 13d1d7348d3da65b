//! Determinism: a run depends only on its setup and its script, however and wherever it is played.
//!
//! For every golden script the digest is the same on a second run, after seeking to any time from a
//! checkpoint, without a trace, and after saving and loading. The same holds for a run with
//! external clients. The browser tests compare with the web app.

use hashslot_core::base::{Dice, Span, Time};
use hashslot_core::sim::session::{Moment, Played, Session};
use hashslot_core::sim::{Level, Trace, World};
use hashslot_tests::scripts::{Found, each, runs};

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
    let failed = failing(|found| {
        let session = play(found);
        [Level::Off, Level::Facts, Level::Full].into_iter().all(|level| {
            let mut moment = Moment::new(World::formed(session.setup().clone()));
            let played = moment.play(session.branch().script(), Time::MAX, &mut Trace::new(level));
            played == Played::ToTheEnd && moment.world.digest() == session.digest()
        })
    });
    assert!(failed.is_empty(), "{failed:?}");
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
