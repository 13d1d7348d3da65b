//! Node faults as seen by connected clients.

use hashslot_tests::served::{RawClient, Served};
use hashslot_tests::wait::{TIMEOUT, eventually};
use std::io::Read;
use std::time::Duration;

#[test]
fn a_killed_node_refuses_and_a_restarted_one_serves() {
    let served = Served::start(&[]);
    let port = served.port(1);
    let mut client = served.connect(1);
    assert_eq!(client.command("PING"), "PONG");
    served.perform(&format!("$ kill {port}"));
    served.perform("$ run 10ms");
    assert!(client.is_closed());
    eventually("it refuses", || RawClient::try_open(port).is_err().then_some(()));
    served.perform(&format!("$ restart {port}"));
    let mut again = eventually("it listens again", || RawClient::try_open(port).ok());
    assert_eq!(again.command("PING"), "PONG");
}

#[test]
fn a_paused_node_hangs_and_a_resumed_one_answers() {
    let served = Served::start(&[]);
    let port = served.port(1);
    let mut client = served.connect(1);
    assert_eq!(client.command("PING"), "PONG");
    served.perform(&format!("$ pause {port}"));
    client.send(b"PING\r\n");
    let mut other = served.connect(1);
    other.send(b"PING\r\n");
    client.socket.set_read_timeout(Some(Duration::from_millis(300))).unwrap();
    assert!(client.socket.read(&mut [0; 16]).is_err(), "nobody answers");
    client.socket.set_read_timeout(Some(TIMEOUT)).unwrap();
    served.perform(&format!("$ resume {port}"));
    served.perform("$ run 10ms");
    assert_eq!(client.reply().unwrap(), "PONG");
    assert_eq!(other.reply().unwrap(), "PONG");
}

#[test]
fn a_node_that_is_cut_off_is_silent_until_it_heals() {
    let served = Served::start(&[]);
    let port = served.port(2);
    let mut client = served.connect(2);
    assert_eq!(client.command("PING"), "PONG");
    served.perform(&format!("$ cut outside <-> {port}"));
    client.send(b"PING\r\n");
    client.socket.set_read_timeout(Some(Duration::from_millis(300))).unwrap();
    assert!(client.socket.read(&mut [0; 16]).is_err(), "nobody answers");
    client.socket.set_read_timeout(Some(TIMEOUT)).unwrap();
    served.perform("$ heal");
    served.perform("$ run 5s");
    assert_eq!(client.reply().unwrap(), "PONG");
}

#[test]
fn a_new_node_gets_a_port() {
    let served = Served::start(&[]);
    let port = served.port(6);
    assert!(RawClient::try_open(port).is_err());
    served.perform(&format!("$ add node {port}"));
    let mut node = eventually("it listens", || RawClient::try_open(port).ok());
    assert_eq!(node.command("PING"), "PONG");
    assert!(node.command("CLUSTER INFO").contains("cluster_known_nodes:1"));
}

#[test]
fn a_client_that_asks_on_meets_the_new_master() {
    let served = Served::start(&["--node-timeout", "500ms"]);
    assert_eq!(served.connect(2).command("SET foo before"), "OK");
    served.perform("$ run 10ms");
    served.perform(&format!("$ kill {}", served.port(2)));
    served.perform("$ run 5s");
    let new_master = served.port(5);
    assert_eq!(served.connect(0).command("GET foo"), format!("MOVED 12182 127.0.0.1:{new_master}"));
    assert_eq!(RawClient::open(new_master).command("GET foo"), "before");
}

#[test]
fn a_client_that_shuts_a_node_down_finds_it_refusing() {
    let served = Served::start(&[]);
    served.connect(5).send(b"SHUTDOWN NOSAVE\r\n");
    eventually("it refuses", || RawClient::try_open(served.port(5)).is_err().then_some(()));
}
