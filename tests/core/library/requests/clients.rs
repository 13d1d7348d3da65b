//! The names of real clients, and what is kept of them.

use super::{Run, cluster, standalone};

#[test]
fn connections_are_grouped_by_name_library_or_a_repeated_request() {
    let mut run = Run::new(cluster());
    let info = "CLIENT SETINFO LIB-NAME redis-py; client setinfo lib-ver 5.0.1";
    run.open(7000, &format!("{info}; CLIENT SETNAME shop; GET b"));
    run.open(7002, "HELLO 3 SETNAME shop; GET a");
    run.open(7000, &format!("{info}; GET b"));
    run.open(7000, "GET b; GET a");
    run.open(7002, "GET a");
    run.open(7000, "GET b");
    run.open(7000, "PING");
    let describe = |client: &hashslot_sim::requests::ClientRecord| {
        let library = client.library.as_deref().unwrap_or("-");
        format!("{}, {library}, {}", client.name(), client.counts.served)
    };
    let expected = [
        "shop, redis-py 5.0.1, 2",
        "redis-py, redis-py 5.0.1, 1",
        "connection 3, -, 2",
        "connection 5, -, 1",
    ];
    assert_eq!(run.record().clients().map(describe).collect::<Vec<_>>(), expected);
}

#[test]
fn any_number_of_connections_takes_the_same_memory() {
    let mut run = Run::new(standalone());
    run.open(7000, "CLIENT SETNAME shop");
    let sizes = [(); 2].map(|()| {
        for _ in 0..1_000 {
            let conn = run.open(7000, "GET b; BLPOP jobs 0");
            run.close(conn);
        }
        run.record().memory_bytes()
    });
    assert_eq!(sizes[0], sizes[1]);
    assert_eq!((run.record().clients().count(), run.counts().served), (65, 2_000));
    assert_eq!(run.record().clients().next().unwrap().name(), "shop");
}

#[test]
fn no_password_and_no_value_is_kept() {
    let commands = "SET visible hunter2; AUTH hunter2; HELLO 3 AUTH setname hunter2; \
        ACL SETUSER app >hunter2; CONFIG SET masterauth hunter2; \
        MIGRATE 127.0.0.1 7001 none 0 10 AUTH hunter2; hunter2 hunter2";
    let mut run = Run::new(standalone());
    let conn = run.open(7000, commands);
    run.steps("$ cut 7000 -> outside; $ pause 7001");
    run.send(conn, commands);
    run.open(7001, commands);
    let everything = format!("{:?}", run.record());
    assert!(everything.contains("visible") && !everything.contains("hunter2"), "{everything}");
}
