//! Takes client libraries through `hashslot drill`, and generates the table of
//! `docs/test-clients.md`.

mod client;
mod table;

use std::io;

use crate::drill::Drill;
use crate::root;
use client::Client;
pub use client::write_with_redis_rs;

/// The programs only SET single keys, so they never get TRYAGAIN.
const OPTIONS: [&str; 4] = ["--skip", "tryagain", "--recovery-timeout", "20s"];

/// Regenerates the table. Extra clients are given as `NAME=COMMAND`.
pub fn run(further: &[String]) -> io::Result<()> {
    let mut columns = Vec::new();
    for Client { name, mut command } in Client::all(further)? {
        eprintln!("{name} ...");
        let drill = Drill::run(&OPTIONS, command.arg("{port}"))?;
        // A drill stops at a problem that comes before any fault.
        let last = drill.situations.last().filter(|last| last.name != "lost-reply");
        if let Some(problem) = last.and_then(|last| last.problem.as_ref()) {
            let output = problem.output.join("\n");
            return Err(io::Error::other(format!("{name}: {}\n{output}", problem.message)));
        }
        columns.push((name, drill));
    }
    table::save(&root().join("docs/test-clients.md"), &columns)
}
