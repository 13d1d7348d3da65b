//! Determinism: a run depends only on its setup and its script, however and wherever it is played.
//!
//! For every golden script the digest is the same on a second run, after seeking to any time from a
//! checkpoint, without a trace, and after saving and loading. The same holds for a run with
//! external clients. The browser tests compare with the web app.

use hashslot_core::base::{SimDuration, SimRng, Time};
use hashslot_core::sim::session::{ReplayState, ReplayStop, Session};
use hashslot_core::sim::{Level, Trace, World};
use hashslot_tests::scripts::{ScriptFile, par_map, runs};

/// The number of seek targets per run.
const SEEKS: u64 = 12;

fn play(found: &ScriptFile) -> Session {
    hashslot_digest::session(&found.name, &found.source).unwrap()
}

/// The names of the runs that fail `check`.
fn failing(check: impl Fn(&ScriptFile) -> bool + Sync) -> Vec<String> {
    let scripts = runs();
    let passed = par_map(&scripts, check);
    let failed = scripts.into_iter().zip(passed).filter(|(_, passed)| !passed);
    failed.map(|(found, _)| found.name).collect()
}

#[test]
fn the_same_script_twice_is_the_same_run() {
    let failed = failing(|found| play(found).digest() == play(found).digest());
    assert!(failed.is_empty(), "{failed:?}");
}

/// Random times within a run, unsorted so that seeks go in both directions.
fn seek_targets(session: &Session, name: &str) -> Vec<Time> {
    let begin = session.world().origin();
    let length = session.ends_at().since(begin).micros();
    let mut rng = SimRng::new(length, name, 0);
    (0..SEEKS).map(|_| begin + SimDuration::from_micros(rng.range(length + 1))).collect()
}

/// The digests of a run at the times `at`, played from cluster creation without checkpoints or
/// trace.
fn digests_without_seeking(session: &Session, at: &[Time]) -> Vec<u64> {
    let mut order: Vec<usize> = (0..at.len()).collect();
    order.sort_by_key(|&index| at[index]);
    let mut digests = vec![0; at.len()];
    let mut moment = ReplayState::new(World::formed(session.setup().clone()));
    let mut no_trace = Trace::new(Level::Off);
    for index in order {
        moment.play(session.branch().script(), at[index], &mut no_trace);
        digests[index] = moment.world.digest();
    }
    digests
}

#[test]
fn going_back_to_any_moment_is_the_straight_run() {
    let failed = failing(|found| {
        let mut session = play(found);
        let at = seek_targets(&session, &found.name);
        let sought: Vec<u64> = at
            .iter()
            .map(|&time| {
                session.seek(time);
                session.digest()
            })
            .collect();
        sought == digests_without_seeking(&session, &at)
    });
    assert!(failed.is_empty(), "{failed:?}");
}

#[test]
fn the_trace_does_not_change_the_run() {
    let failed = failing(|found| {
        let session = play(found);
        [Level::Off, Level::Facts, Level::Full].into_iter().all(|level| {
            let mut moment = ReplayState::new(World::formed(session.setup().clone()));
            let played = moment.play(session.branch().script(), Time::MAX, &mut Trace::new(level));
            played == ReplayStop::ToTheEnd && moment.world.digest() == session.digest()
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
