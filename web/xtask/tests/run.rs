//! `make run`, with a stand-in for cargo whose build ends when the test says so, and fails.

#![cfg(unix)]
#![allow(clippy::unwrap_used)]

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Stdio};

const CARGO: &str = r#"#!/bin/sh
case "$*" in
metadata*) echo '{"packages": []}' ;;
*wasm32*)
    read -r _
    echo '{"reason": "compiler-message", "message": {"level": "error", "rendered": "no slot"}}'
    exit 101
    ;;
esac
"#;

fn get(address: &str, path: &str) -> String {
    let mut stream = TcpStream::connect(address).unwrap();
    write!(stream, "GET {path} HTTP/1.0\r\n\r\n").unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    response
}

#[test]
fn the_front_page_is_served_before_the_build_ends_and_a_failure_ends_the_task() {
    let folder = tempfile::tempdir().unwrap();
    let cargo = folder.path().join("cargo");
    fs::write(&cargo, CARGO).unwrap();
    fs::set_permissions(&cargo, fs::Permissions::from_mode(0o755)).unwrap();

    let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
    command.args(["run", "--no-open", "--port", "0"]).env("CARGO", cargo);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut task = command.spawn().unwrap();
    let mut line = String::new();
    BufReader::new(task.stdout.as_mut().unwrap()).read_line(&mut line).unwrap();
    let address = line.split('/').nth(2).unwrap();

    assert!(get(address, "/lessons.html").contains("Learn Redis Cluster"));
    assert!(get(address, "/index.html").contains("Starting the simulator"));
    assert!(get(address, "/read/answers/index.html").contains("This page is not built yet"));
    assert!(get(address, "/building").contains(r#""step":"lab""#));

    // This closes the input on which the stand-in waits.
    let output = task.wait_with_output().unwrap();
    assert!(!output.status.success());
    assert!(String::from_utf8_lossy(&output.stderr).contains("does not compile\n\nno slot"));
}
