//! What client libraries do while something happens to their cluster: the table of
//! `docs/clients.md`.
//!
//! Each client is a program that writes one key after the other, for as long as it is let, and says
//! of each call how long it took and whether it failed (`client`). All of them use the same served
//! cluster at the same time. After a while something happens to it (`situation`). What counts is
//! how many calls fail, and after which time none does any more (`table`).

mod client;
mod situation;
mod table;

use std::io;
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

use crate::binary::{binary, root};
pub use client::write_with_redis_rs;
use client::{Call, Client};
use situation::{Cluster, SITUATIONS};
use table::Row;

/// How long clients write before anything happens, and how long they are watched afterwards.
const BEFORE: Duration = Duration::from_secs(3);
const AFTER: Duration = Duration::from_secs(20);

/// Makes the table anew. Further clients are given as `NAME=COMMAND`.
pub fn run(further: &[String]) -> io::Result<()> {
    let clients = Client::all(further)?;
    let mut rows = Vec::new();
    for situation in SITUATIONS {
        eprintln!("{} ...", situation.title);
        let cluster = Cluster::start(binary())?;
        let writing = clients.iter().map(|client| client.start(cluster.first_port));
        let writing = writing.collect::<io::Result<Vec<_>>>()?;
        sleep(BEFORE);
        let begun = Instant::now();
        situation.happen(&cluster)?;
        sleep(AFTER);
        let calls: Vec<Vec<Call>> = writing.into_iter().map(client::Writing::end).collect();
        rows.push(Row::new(situation.title, begun, &calls));
    }
    let names: Vec<&str> = clients.iter().map(|client| client.name.as_str()).collect();
    table::save(&root().join("docs/clients.md"), &names, &rows)
}

/// A command of words without quotes.
fn command(text: &str) -> io::Result<Command> {
    let mut words = text.split_whitespace();
    let program = words.next().ok_or_else(|| io::Error::other("a command is empty"))?;
    let mut command = Command::new(program);
    command.args(words);
    Ok(command)
}
