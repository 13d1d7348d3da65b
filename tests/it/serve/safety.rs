//! Resource limits: one client cannot starve the others or exhaust memory.

use hashslot_tests::served::{Http, RawClient, Served};
use hashslot_tests::wait::eventually;
use std::io::{Read, Write};
use std::time::Duration;

const MEGABYTE: u64 = 1 << 20;

fn assert_serves(served: &Served) {
    assert_eq!(served.connect(0).command("PING"), "PONG");
}

#[test]
#[cfg(target_os = "linux")]
fn an_announced_bulk_takes_no_memory_before_it_comes() {
    let served = Served::start(&["--trace", "off"]);
    assert_serves(&served);
    let before = served.resident_bytes();
    let mut clients: Vec<RawClient> = (0..100).map(|_| served.connect(0)).collect();
    for client in &mut clients {
        client.send(b"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$536870912\r\nhello");
    }
    assert_serves(&served);
    let grown = served.resident_bytes().saturating_sub(before);
    assert!(grown < 100 * MEGABYTE, "{grown} bytes more");
}

#[test]
#[cfg(target_os = "linux")]
fn an_endless_command_is_disconnected() {
    let served = Served::start(&["--trace", "off"]);
    let mut client = served.connect(0);
    client.send(b"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$536870912\r\n");
    let chunk = vec![b'x'; MEGABYTE as usize];
    let sent = (0..512).take_while(|_| client.socket.write_all(&chunk).is_ok()).count();
    assert!(sent < 200, "{sent} megabytes were taken");
    assert_serves(&served);
    assert!(served.resident_bytes() < 700 * MEGABYTE, "{}", served.resident_bytes());
}

#[test]
#[cfg(target_os = "linux")]
fn a_client_that_never_reads_is_disconnected() {
    let served = Served::start(&["--standalone", "--trace", "off"]);
    let mut client = served.connect(0);
    let value = "x".repeat(MEGABYTE as usize);
    assert_eq!(
        client.command(&format!("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n${}\r\n{value}", value.len())),
        "OK"
    );
    let mut slow = served.connect(0);
    slow.socket.set_write_timeout(Some(Duration::from_secs(5))).unwrap();
    let asked = (0..2_000).take_while(|_| slow.socket.write_all(b"GET k\r\n").is_ok()).count();
    eventually("it is closed", || {
        let (_, metrics) = Http::of(&served).get("/metrics");
        metrics.contains("hashslot_closed_for_output_total 1").then_some(())
    });
    assert_serves(&served);
    assert!(served.resident_bytes() < 700 * MEGABYTE, "{asked}: {}", served.resident_bytes());
}

#[test]
#[cfg(target_os = "linux")]
fn a_large_pipeline_hits_the_output_limit() {
    let served = Served::start(&["--standalone", "--trace", "off"]);
    let mut client = served.connect(0);
    assert_eq!(client.command("SETRANGE k 999999 x"), "1000000");
    client.send(&b"GET k\r\n".repeat(2_000));
    eventually("it is closed", || {
        let (_, metrics) = Http::of(&served).get("/metrics");
        metrics.contains("hashslot_closed_for_output_total 1").then_some(())
    });
    assert!(served.resident_bytes() < 700 * MEGABYTE, "{}", served.resident_bytes());
}

#[test]
#[cfg(target_os = "linux")]
fn a_paused_node_applies_backpressure() {
    let served = Served::start(&["--trace", "off"]);
    let line = format!("{{\"line\": \"$ pause {}\"}}", served.port(0));
    assert_eq!(Http::of(&served).post("/api/do", &line).0, 200);
    let before = served.resident_bytes();
    let mut client = served.connect(0);
    client.socket.set_write_timeout(Some(Duration::from_secs(2))).unwrap();
    let call = format!("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$100000\r\n{}\r\n", "x".repeat(100_000));
    let sent = (0..3_000).take_while(|_| client.socket.write_all(call.as_bytes()).is_ok()).count();
    assert!(sent < 1_000, "{sent} calls were taken");
    let grown = served.resident_bytes().saturating_sub(before);
    assert!(grown < 200 * MEGABYTE, "{grown} bytes more");
    assert_eq!(served.connect(1).command("PING"), "PONG");
}

#[test]
fn deep_and_endless_arrays_are_errors() {
    let served = Served::start(&[]);
    for nonsense in ["*1\r\n*1\r\n*1\r\n", "*99999999999\r\n", "*1\r\n$-5\r\n", "*1\r\n$abc\r\n"] {
        let mut client = served.connect(0);
        assert!(client.command(nonsense).starts_with("ERR Protocol error"), "{nonsense:?}");
        assert!(client.is_closed());
    }
    assert_serves(&served);
}

#[test]
#[cfg(target_os = "linux")]
fn thousands_of_idle_connections_fit() {
    let served = Served::start(&["--trace", "off"]);
    let count = 4_000;
    let mut clients: Vec<RawClient> = (0..count).map(|_| served.connect(0)).collect();
    for client in clients.iter_mut().step_by(100) {
        assert_eq!(client.command("PING"), "PONG");
    }
    assert_serves(&served);
    let (_, metrics) = Http::of(&served).get("/metrics");
    assert!(metrics.contains("hashslot_connections_total 40"), "{metrics}");
    assert!(served.resident_bytes() < 300 * MEGABYTE, "{}", served.resident_bytes());
    drop(clients);
    eventually("all have left", || {
        Http::of(&served).get("/metrics").1.contains("hashslot_clients 0\n").then_some(())
    });
}

#[test]
fn a_storm_of_connections_starves_nobody() {
    let served = Served::start(&[]);
    let mut steady = served.connect(1);
    std::thread::scope(|scope| {
        for _ in 0..4 {
            scope.spawn(|| (0..500).for_each(|_| drop(RawClient::try_open(served.port(0)))));
        }
        for _ in 0..100 {
            assert_eq!(steady.command("PING"), "PONG");
        }
    });
    eventually("the storm is over", || {
        Http::of(&served).get("/metrics").1.contains("hashslot_clients 1\n").then_some(())
    });
}

#[test]
fn a_half_closed_connection_gets_its_replies() {
    let served = Served::start(&[]);
    let mut client = served.connect(0);
    client.send(b"PING\r\nPING\r\n");
    client.socket.shutdown(std::net::Shutdown::Write).unwrap();
    let mut replies = String::new();
    client.socket.read_to_string(&mut replies).unwrap();
    assert_eq!(replies, "+PONG\r\n+PONG\r\n");
    eventually("it is gone", || {
        Http::of(&served).get("/metrics").1.contains("hashslot_clients 0\n").then_some(())
    });
}
