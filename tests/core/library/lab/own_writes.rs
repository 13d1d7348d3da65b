//! Tests of the status of client writes.

use hashslot_sim::bootstrap::Setup;
use hashslot_sim::session::Session;
use hashslot_sim::step::{Port, Step};
use hashslot_view::{WriteStatus, own_writes, stage};

fn statuses(lines: &[&str]) -> Vec<WriteStatus> {
    let mut session = Session::new(Setup::default());
    for line in lines {
        session.apply(&Step::parse(line).unwrap());
    }
    let (world, trace) = (session.world(), session.trace());
    let told = own_writes(world, trace, &stage(world), trace.len());
    told.into_iter().map(|write| write.fate).collect()
}

#[test]
fn a_write_that_was_replicated_is_kept_and_a_later_one_replaces_it() {
    let kept = WriteStatus::Kept { owner: 7002, copies: vec![7005] };
    assert_eq!(statuses(&["7002> SET foo a", "$ run 1s"]), std::slice::from_ref(&kept));
    let twice = statuses(&["> SET foo a", "> SET foo b", "> GET foo", "$ run 1s"]);
    assert_eq!(twice, [WriteStatus::Replaced { by: 7002 }, kept]);
}

#[test]
fn what_was_not_written_is_said() {
    let moved = WriteStatus::Refused("MOVED 12182 127.0.0.1:7002".to_owned());
    assert_eq!(statuses(&["7000> SET foo a"]), [moved]);
    let twice = statuses(&["7002> SET foo a NX", "7002> SET foo b NX"]);
    assert_eq!(twice[1], WriteStatus::Refused("nothing was changed".to_owned()));
}

#[test]
fn a_write_that_no_replica_has_is_lost_with_its_master() {
    let told = statuses(&[
        "$ drop replication 7002 -> 7005",
        "7002> SET foo a",
        "$ kill 7002",
        "$ run until 7005 is master",
    ]);
    assert_eq!(told, [WriteStatus::Lost { by: 7002, owner: Some(7005), copies: vec![] }]);
}

#[test]
fn a_write_that_moved_before_its_slot_is_kept() {
    let world = Session::new(Setup::default());
    let id = |port| world.world().node(Port::new(port).unwrap()).unwrap().id();
    let told = statuses(&[
        "7002> SET foo a",
        &format!("7000> CLUSTER SETSLOT 12182 IMPORTING {}", id(7002)),
        &format!("7002> CLUSTER SETSLOT 12182 MIGRATING {}", id(7000)),
        "7002> MIGRATE 127.0.0.1 7000 foo 0 500",
        "$ run 100ms",
    ]);
    assert_eq!(told, [WriteStatus::Kept { owner: 7000, copies: vec![] }]);
}

#[test]
fn a_write_that_never_reached_the_new_master_is_lost_and_not_replaced() {
    let failover = |fault: &str| {
        let until = ["$ run until 7005 is master", "$ run until 7005 cluster ok"];
        statuses(&[
            fault,
            "7002> SET foo a",
            "$ run 1s",
            "$ kill 7002",
            until[0],
            until[1],
            "7005> SET foo b",
        ])
    };
    let lost = WriteStatus::Lost { by: 7002, owner: Some(7005), copies: vec![] };
    assert_eq!(failover("$ cut 7002 -> 7005")[0], lost);
    assert_eq!(failover("$ run 1s")[0], WriteStatus::Replaced { by: 7002 });
}

#[test]
fn a_key_that_a_script_or_an_unanswered_write_changed_is_not_lost() {
    let script = "7002> EVAL \"redis.call('INCR', KEYS[1])\" 1 foo";
    assert_eq!(statuses(&["7002> SET foo 1", script]), [WriteStatus::Acknowledged { by: 7002 }]);
    let told = statuses(&[
        "$ client app aware via 7002",
        "app> INCR foo",
        "$ pause 7002",
        "app> INCR foo",
        "$ run 3s",
        "$ resume 7002",
        "$ run 1s",
        "$ kill 7002",
    ]);
    assert_eq!(told, [WriteStatus::Acknowledged { by: 7002 }, WriteStatus::Unanswered]);
}

#[test]
fn nothing_is_claimed_of_what_expires() {
    let told = statuses(&["7002> SET foo a PX 100", "$ run 1s"]);
    assert_eq!(told, [WriteStatus::Acknowledged { by: 7002 }]);
}
