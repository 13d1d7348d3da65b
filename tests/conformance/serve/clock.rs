//! The clock of a served cluster follows real time.

use hashslot_tests::served::Served;
use hashslot_tests::wait::eventually;

#[test]
fn the_nodes_clocks_show_the_time_of_the_wall() {
    let served = Served::in_real_time(&[]);
    let now = || std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap();
    let before = now().as_secs();
    let reply = served.connect(0).command("TIME");
    let seconds: u64 = reply.trim_start_matches('[').split(' ').next().unwrap().parse().unwrap();
    assert!((before.saturating_sub(1)..=now().as_secs() + 1).contains(&seconds), "{reply}");
}

#[test]
fn time_passes_at_the_speed_that_was_chosen() {
    let served = Served::in_real_time(&["--speed", "50"]);
    let mut node = served.connect(0);
    assert_eq!(node.command("SET bar value PX 20000"), "OK");
    let began = std::time::Instant::now();
    eventually("the key expires", || (node.command("GET bar") == "(nil)").then_some(()));
    assert!(began.elapsed() < std::time::Duration::from_secs(15));
}

#[test]
fn a_client_meets_the_new_master_without_any_step() {
    let served = Served::in_real_time(&["--node-timeout", "500ms", "--speed", "5"]);
    assert_eq!(served.connect(2).command("SET foo before"), "OK");
    assert_eq!(served.connect(2).command("WAIT 1 1000"), "1");
    served.perform(&format!("$ kill {}", served.port(2)));
    let moved = format!("MOVED 12182 127.0.0.1:{}", served.port(5));
    eventually("a replica takes over", || {
        (served.connect(0).command("GET foo") == moved).then_some(())
    });
    assert_eq!(served.connect(5).command("GET foo"), "before");
}
