//! Measures how client libraries behave during cluster faults, and generates the table of
//! `docs/test-clients.md`.
//!
//! Each client is a program that writes keys in a loop and reports each command's duration and
//! result. All clients use the same served cluster at once. After a warm-up, a scenario is applied
//! to the cluster. The table shows how many commands fail and how long recovery takes.

mod client;
mod scenario;
mod table;

use std::io;
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

use crate::{binary, root};
pub use client::write_with_redis_rs;
use client::{Client, WriteOutcome};
use scenario::{Cluster, SCENARIOS};
use table::Row;

/// The warm-up time before a scenario, and the observation time after it.
const BEFORE: Duration = Duration::from_secs(3);
const AFTER: Duration = Duration::from_secs(20);

/// Regenerates the table. Extra clients are given as `NAME=COMMAND`.
pub fn run(further: &[String]) -> io::Result<()> {
    let clients = Client::all(further)?;
    let mut rows = Vec::new();
    for scenario in SCENARIOS {
        eprintln!("{} ...", scenario.title);
        let cluster = Cluster::start(binary())?;
        let writing = clients.iter().map(|client| client.start(cluster.first_port));
        let writing = writing.collect::<io::Result<Vec<_>>>()?;
        sleep(BEFORE);
        let begun = Instant::now();
        scenario.apply(&cluster)?;
        sleep(AFTER);
        let calls: Vec<Vec<WriteOutcome>> =
            writing.into_iter().map(client::RunningClient::stop).collect();
        rows.push(Row::new(scenario.title, begun, &calls));
    }
    let names: Vec<&str> = clients.iter().map(|client| client.name.as_str()).collect();
    table::save(&root().join("docs/test-clients.md"), &names, &rows)
}

/// Builds a command from whitespace-separated words, without quoting.
fn command(text: &str) -> io::Result<Command> {
    let mut words = text.split_whitespace();
    let program = words.next().ok_or_else(|| io::Error::other("a command is empty"))?;
    let mut command = Command::new(program);
    command.args(words);
    Ok(command)
}
