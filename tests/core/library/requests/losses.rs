//! Which writes are lost, and which are not.

use hashslot_sim::requests::LossKind;

use super::{Run, cluster, port, standalone};

const CUT: &str = "$ run 10ms; $ cut 7000 <-> 7003";
const FAIL_OVER: &str = "$ kill 7000; $ run until 7003 is master";
const WIPE: &str = "$ kill 7000; $ restart 7000 empty; $ run 8s";

fn losses(run: &Run) -> Vec<(LossKind, u64)> {
    run.record().losses().map(|loss| (loss.how, loss.writes)).collect()
}

#[test]
fn a_promotion_loses_each_unreplicated_write_and_a_later_one_hides_none() {
    let mut run = Run::new(cluster());
    let conn = run.open(7000, "INCR b");
    run.steps(CUT);
    run.send(conn, &"INCR b;".repeat(20));
    let before = run.session.now();
    run.steps(FAIL_OVER);
    run.open(7003, "SET b 100");
    assert_eq!(losses(&run), [(LossKind::Promotion, 20)]);
    let loss = run.record().losses().next().unwrap().clone();
    assert_eq!((loss.node, loss.survivor), (port(7000), Some(port(7003))));
    assert_eq!(loss.cause.map(|event| event.owner), run.session.world().find(port(7003)));
    assert_eq!(loss.examples[0].key.unwrap().to_string(), "b");

    run.session.seek(before);
    assert_eq!((run.counts().acknowledged, run.counts().lost), (21, 0));
    run.session.seek(loss.at);
    assert_eq!(run.record().losses().next(), Some(&loss));
}

#[test]
fn a_deletion_a_blocked_pop_and_a_function_can_be_lost() {
    let mut run = Run::new(cluster());
    run.steps("7000> SET b 1");
    run.open(7000, "BLMOVE {b}jobs {b}taken LEFT LEFT 0");
    run.steps(CUT);
    run.steps(r##"7000> DEL b; 7000> DEL b; 7000> RPUSH {b}jobs x y"##);
    let library = r"#!lua name=l\nredis.register_function('f', function() end)";
    run.steps(&format!("7000> FUNCTION LOAD \"{library}\"; {FAIL_OVER}"));
    let examples = run.record().losses().flat_map(|loss| &loss.examples);
    let commands: Vec<_> = examples.map(|write| write.command).collect();
    assert_eq!(commands, ["del", "rpush", "function|load", "blmove"]);
}

#[test]
fn a_key_that_was_deleted_overwritten_expired_or_evicted_is_not_lost() {
    let mut run = Run::new(cluster());
    let long = "{b}".repeat(20);
    run.open(7000, "SET {b}evicted 1; CONFIG SET maxmemory-policy allkeys-lru maxmemory 1; PING");
    run.open(7000, "CONFIG SET maxmemory 0; SET {b}expired 1 PX 5; SET b 1; SET b 2; DEL b");
    run.open(7000, &format!("SET {long}deleted 1; DEL {long}deleted; SET {long}kept 1"));
    run.open(7002, "SET a 1; SET a 2");
    run.steps("$ run 10ms; $ kill 7002; $ run until 7005 is master");
    assert_eq!((run.counts().acknowledged, run.counts().lost), (10, 0));
    run.steps(WIPE);
    assert_eq!(losses(&run), [(LossKind::Restart, 1)]);
}

#[test]
fn a_server_without_replicas_loses_what_its_file_lacks() {
    let mut run = Run::new(standalone().with_setting("appendonly", "no").unwrap());
    run.open(7000, "INCR n; SAVE; INCR n; INCR n");
    run.open(7001, "INCR n");
    run.steps("$ kill 7000");
    assert_eq!(losses(&run), []);
    run.steps("$ restart 7000; 7000> INCR n; 7000> DEBUG RELOAD");
    assert_eq!(losses(&run), [(LossKind::Restart, 2)]);
    run.steps("7001> REPLICAOF 127.0.0.1 7000");
    assert_eq!(losses(&run), [(LossKind::Restart, 2), (LossKind::Demotion, 1)]);
}

#[test]
fn a_loss_is_withdrawn_if_a_replica_brings_the_writes_back() {
    let mut run = Run::new(cluster());
    run.steps(&format!("7000> SET b 1; {CUT}; {WIPE}"));
    assert_eq!(run.counts().lost, 0);
    run.steps("7003> SAVE; $ kill 7003");
    assert_eq!(losses(&run), [(LossKind::Restart, 1)]);
    run.steps("$ restart 7003; $ run 10ms; 7003> CLUSTER FAILOVER TAKEOVER");
    assert_eq!((run.counts().lost, losses(&run)), (0, vec![]));
}

#[test]
fn a_key_that_was_dropped_with_its_slot_comes_back_with_a_replica() {
    let mut run = Run::new(cluster());
    let id = run.session.world().node(port(7002)).unwrap().id();
    run.steps(&format!("7000> SET b 1; 7002> CLUSTER SETSLOT 3300 NODE {id}; $ run 2s"));
    assert_eq!(losses(&run), [(LossKind::SlotTaken, 1)]);
    run.steps("7000> SET bar 1; $ run 10ms; 7003> CLUSTER FAILOVER TAKEOVER; $ run 1s");
    assert_eq!(losses(&run), []);
}

#[test]
fn a_master_that_the_sentinels_have_replaced_loses_writes_at_once() {
    let mut run = Run::new(cluster().with_sentinels(1, 3));
    run.steps("$ partition 7000 | 7001 7002 7003 7004; 7000> SET a 1");
    run.steps("$ run until 7001 is master; $ run 2s; 7000> SET b 1; 7001> SET c 1");
    assert_eq!(losses(&run), [(LossKind::Promotion, 1), (LossKind::OutdatedMaster, 1)]);
}

#[test]
fn writes_follow_their_keys_through_a_large_migration() {
    let mut run = Run::new(cluster());
    let keys: Vec<_> = (0..7_000).map(|number| format!("{{b}}{number}")).collect();
    let conn = run.open(7000, &keys.iter().flat_map(|key| ["INCR ", key, ";"]).collect::<String>());
    let id = run.session.world().node(port(7000)).unwrap().id();
    run.steps(&format!("7001> CLUSTER SETSLOT 3300 IMPORTING {id}"));
    for batch in keys[10..].chunks(1_000) {
        run.send(conn, &format!("MIGRATE 127.0.0.1 7001 \"\" 0 1000 KEYS {}", batch.join(" ")));
        run.steps("$ run 50ms");
    }
    run.steps(&format!("{WIPE}; $ kill 7001; $ restart 7001 empty; $ run 8s"));
    assert_eq!(losses(&run), [(LossKind::Restart, 10), (LossKind::Restart, 6_990)]);
}

#[test]
fn old_writes_take_no_more_memory_and_still_count() {
    let mut run = Run::new(standalone());
    let conn = run.open(7000, "PING");
    (0..100).for_each(|_| run.send(conn, &"INCR n;".repeat(1_000)));
    assert!(run.record().memory_bytes() < 5 << 20, "{}", run.record().memory_bytes());
    run.steps(WIPE);
    assert_eq!(losses(&run), [(LossKind::Restart, 100_000)]);
}
