//! `serve` in a build that may lack the page. `tests/e2e/embedded_page` tests what it serves.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

#[test]
fn the_lab_is_served_or_the_error_names_make_run() {
    let mut process = Command::new(env!("CARGO_BIN_EXE_hashslot"))
        .args(["--no-open", "--port", "0"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the binary was built for this test");
    let mut line = String::new();
    let stdout = process.stdout.as_mut().expect("its output is piped");
    BufReader::new(stdout).read_line(&mut line).expect("its output is text");
    if !line.is_empty() {
        process.kill().expect("it is running");
    }
    let output = process.wait_with_output().expect("it ends");
    if !line.contains("http://") {
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(error.contains("`make run`"), "{line}{error}");
        assert_eq!(output.status.code(), Some(1));
    }
}
