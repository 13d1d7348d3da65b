//! Requests that were refused, or whose reply never came.

use hashslot_sim::requests::{Refusal, Scope};

use super::{Run, cluster, port};

fn refusals(run: &Run) -> Vec<(Refusal, u64)> {
    run.counts().refusals.into_iter().collect()
}

#[test]
fn an_outage_costs_the_workload_all_of_its_demand() {
    for fault in ["kill", "crash", "pause"] {
        let mut run = Run::new(cluster());
        run.steps("$ workload 100/s; $ run 1s");
        assert_eq!(refusals(&run), []);
        run.steps(&format!("$ {fault} 7000; $ run 9s"));
        let counts = run.counts();
        assert!(counts.refused() > 50, "{fault}: {counts:?}");
        assert!((970..1_030).contains(&(counts.served + counts.refused())), "{fault}: {counts:?}");
        let first = run.record().outages().next().unwrap();
        assert_eq!(first.node, Some(port(7000)));
        assert_eq!(first.cause.map(|event| event.owner), run.session.world().find(port(7000)));
        assert!(run.record().outages().all(|outage| outage.ended > Some(outage.since)));
    }
}

#[test]
fn errors_count_by_kind_and_a_transaction_counts_once() {
    let mut run = Run::new(cluster());
    let id = run.session.world().node(port(7001)).unwrap().id();
    let conn = run.open(7000, "PING; MULTI; SET b 1; INCR b; EXEC; LPOP b; MGET a b");
    run.send(conn, "MULTI; GET a; GET a; EXEC");
    run.send(conn, &format!("CLUSTER SETSLOT 3300 MIGRATING {id}; MGET b {{b}}2; GET {{b}}2"));
    run.steps("7000> GET a; $ kill 7001; 7001> GET c; 7001> PING");
    use Refusal::{CrossSlot, Error, NoConnection, Redirect, TryAgain};
    let kinds = [TryAgain, CrossSlot, Redirect, Error, NoConnection];
    assert_eq!(refusals(&run), kinds.map(|kind| (kind, 1)));
    let counts = run.record().counts(Scope::Real);
    assert_eq!((counts.served, counts.acknowledged, counts.moved, counts.asked), (1, 1, 1, 1));
    let outages: Vec<_> = run.record().outages().map(|outage| outage.first_kind).collect();
    assert_eq!(outages, [TryAgain, NoConnection]);
}

#[test]
fn a_write_that_is_repeated_after_a_timeout_is_done_twice() {
    let faults = [
        ("$ pause 7000", "$ resume 7000"),
        ("$ cut 7000 -> outside", "$ heal"),
        ("$ slow outside -> 7000 300ms", "$ heal"),
    ];
    let writes = [
        ("INCR b", "", 1),
        ("MULTI; INCR b; EXEC", "", 1),
        ("SET b 1", "", 0),
        ("INCR b", "INCR {b}next;", 0),
    ];
    for (fault, repair) in faults {
        for (write, between, twice) in writes {
            let mut run = Run::new(cluster());
            let conn = run.open(7000, "PING");
            run.steps(fault);
            run.send(conn, write);
            run.steps("$ run 100ms");
            run.close(conn);
            run.steps(repair);
            run.open(7000, &format!("{between}{write}"));
            run.steps("$ run 1s");
            let counts = run.counts();
            assert_eq!((counts.unknown, counts.done_twice), (1, twice), "{fault}: {write}");
            assert_eq!(refusals(&run), [(Refusal::Timeout, 1)]);
        }
    }
}

#[test]
fn the_first_request_after_an_outage_is_known_by_its_slots() {
    let mut run = Run::new(cluster());
    let slots = run.session.world().node(port(7000)).unwrap().own_slots().clone();
    run.open(7000, "GET b");
    run.steps("$ kill 7000; $ run until 7003 is master; $ run 1s");
    let back = run.session.now();
    run.open(7002, "GET a");
    assert_eq!(run.record().first_served(Scope::Real, None, back), Some(back));
    assert_eq!(run.record().first_served(Scope::Real, Some(&slots), back), None);
    run.steps("$ run 1s");
    run.open(7003, "GET b");
    assert_eq!(run.record().first_served(Scope::Real, Some(&slots), back), Some(run.session.now()));
}
