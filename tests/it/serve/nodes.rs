//! The served nodes as seen by real clients.

use std::process::Command;

use hashslot_tests::binary;
use hashslot_tests::served::{RawClient, Served};

#[test]
fn every_node_answers_on_its_own_port() {
    let served = Served::start(&[]);
    for index in 0..6 {
        assert_eq!(served.connect(index).command("PING"), "PONG");
    }
    let (first, last) = (served.port(0), served.port(5));
    assert!(served.banner[1].contains(&format!("ports {first} to {last}")));
    assert_eq!(served.banner[2], format!("Try: redis-cli -c -p {first}"));
}

#[test]
fn a_key_of_another_node_is_moved_there() {
    let served = Served::start(&[]);
    let third = served.port(2);
    assert_eq!(served.connect(0).command("GET foo"), format!("MOVED 12182 127.0.0.1:{third}"));
    assert_eq!(served.connect(2).command("SET foo bar"), "OK");
    assert_eq!(served.connect(2).command("GET foo"), "bar");
}

#[test]
fn one_node_alone_owns_all_slots() {
    let served = Served::start(&["--standalone"]);
    let mut node = served.connect(0);
    assert_eq!(node.command("SET foo bar"), "OK");
    assert!(node.command("CLUSTER INFO").contains("cluster_slots_ok:16384"));
    assert!(RawClient::try_open(served.port(1)).is_err());
}

#[test]
fn servers_without_a_cluster_know_of_none() {
    let served = Served::start(&["--servers", "2"]);
    let mut first = served.connect(0);
    assert_eq!(first.command("MSET foo 1 hello 2"), "OK");
    assert!(first.command("CLUSTER INFO").contains("cluster support disabled"));
    assert_eq!(served.connect(1).command("DBSIZE"), "0");
}

#[test]
fn empty_nodes_wait_to_be_met() {
    let served = Served::start(&["--empty", "--nodes", "2"]);
    let mut first = served.connect(0);
    assert!(first.command("GET foo").starts_with("CLUSTERDOWN"));
    assert!(first.command("CLUSTER INFO").contains("cluster_known_nodes:1"));
    assert_eq!(first.command(&format!("CLUSTER MEET 127.0.0.1 {}", served.port(1))), "OK");
    served.perform("$ run 1s");
    for index in [0, 1] {
        assert!(served.connect(index).command("CLUSTER INFO").contains("cluster_known_nodes:2"));
    }
}

#[test]
fn a_setting_and_the_node_timeout_hold_for_all_nodes() {
    let options = ["--node-timeout", "1500ms", "--set", "cluster-require-full-coverage=no"];
    let served = Served::start(&options);
    let text = served.connect(3).command("CONFIG GET cluster-node-timeout");
    assert_eq!(text, "[cluster-node-timeout 1500]");
    let text = served.connect(4).command("CONFIG GET cluster-require-full-coverage");
    assert_eq!(text, "[cluster-require-full-coverage no]");
}

#[test]
fn a_port_in_use_is_named_with_the_flag_that_helps() {
    let served = Served::start(&[]);
    let output = Command::new(binary())
        .args(["serve", "--redis", "--no-open", "--port", "0", "--first-port"])
        .arg(served.port(0).to_string())
        .output()
        .unwrap();
    let text = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(1));
    assert!(text.contains(&served.port(0).to_string()) && text.contains("--first-port"), "{text}");
}
