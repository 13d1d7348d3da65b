//! A master that starts from a snapshot with keys of a slot that it has given away since.

use super::{Run, setup};

/// The keys `{k2}:…` are in slot 449, which moves from 7000 to 7001 after the snapshots.
fn after_a_move() -> Run {
    let setup = setup(3, 0).with_setting("appendonly", "no").unwrap();
    Run::of(setup).play(
        "> MSET {k2}:deleted old {k2}:changed old {k2}:same old
         7000> SAVE
         7001> SAVE
         cluster reshard @7000 --cluster-from <id 7000> --cluster-to <id 7001> \
             --cluster-slots 450 --cluster-yes
         > DEL {k2}:deleted
         > SET {k2}:changed new
         $ run 1s",
    )
}

fn follow_remedy(run: Run) -> Run {
    let remedy = run.why(7000).finding.unwrap().remedies.remove(0);
    assert!(remedy.loss.is_none(), "{remedy:#?}");
    run.play(&remedy.steps.join("\n")).play("$ run 3s")
}

#[track_caller]
fn has_live_values(run: Run) -> Run {
    run.prints("> GET {k2}:deleted", "(nil)")
        .prints("> GET {k2}:changed", "new")
        .prints("> GET {k2}:same", "old")
        .prints("7000> DBSIZE", "(integer) 0")
}

#[test]
fn the_remedy_revives_no_deleted_key_and_survives_the_next_restart() {
    let restart = "$ kill 7000\n$ restart 7000\n$ run 5s";
    let run = after_a_move().play(restart);
    run.says(7000, &["7000 started with keys of slot 449", "Delete the old copies", "All 2 keys"]);

    let run = has_live_values(follow_remedy(run));
    has_live_values(run.play(restart));
}

#[test]
fn a_failed_check_gets_the_same_remedy_even_before_the_node_starts() {
    for start in ["$ restart 7000", "$ run 1ms"] {
        let run = after_a_move().play("$ kill 7000").play(start).play("cluster check @7001");
        has_live_values(run.mends(&["Delete the old copies"]));
    }
}

#[test]
fn old_copies_are_still_known_after_stable_and_another_restart() {
    let run = after_a_move().play(
        "$ kill 7000
         $ restart 7000
         7000> CLUSTER SETSLOT 449 STABLE
         $ run 1s
         $ kill 7000
         $ restart 7000
         $ run 5s",
    );
    has_live_values(follow_remedy(run));
}

#[test]
fn the_last_copy_of_a_key_that_the_owner_has_lost_is_kept() {
    let run = after_a_move().play(
        "$ kill 7000
         $ kill 7001
         $ restart 7000
         $ restart 7001
         $ run 5s",
    );
    let found = run.why(7000);
    let mut findings = found.finding.iter().chain(&found.other_finding);
    let remedy = findings.find_map(|it| it.remedies.first()).unwrap();

    run.play(&remedy.steps.join("\n"))
        .prints("> GET {k2}:same", "old")
        .prints("> GET {k2}:changed", "old")
        .prints("> GET {k2}:deleted", "(nil)");
}
