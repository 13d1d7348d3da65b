//! `hashslot clean`: removes what earlier runs on real nodes have left behind.
//!
//! A run cleans up after itself, unless it was asked to keep its nodes or was killed.

use std::io::Write;

use clap::Parser;
use hashslot::failure::Failure;
use hashslot::output;

const EXAMPLES: &str = "\
Examples:
  hashslot clean                                          on this machine
  DOCKER_HOST=tcp://docker.example:2375 hashslot clean    on another engine

It does not touch runs that are still active, or anything that hashslot has not made.
It prints what it removes, and what it leaves for a reason.

Exit codes:
  0  done
  2  the command line could not be understood";

#[derive(Debug, Parser)]
#[command(after_help = EXAMPLES)]
pub struct CleanArgs {}

#[cfg(unix)]
pub fn run(_: &CleanArgs) -> Result<(), Failure> {
    let messages = hashslot::real::clean();
    let mut out = output::stdout();
    for line in &messages {
        writeln!(out, "{line}")?;
    }
    if messages.is_empty() {
        writeln!(out, "there is nothing to remove")?;
    }
    Ok(())
}

/// Reports that there is nothing to remove: real nodes are supported on Unix only.
#[cfg(not(unix))]
pub fn run(_: &CleanArgs) -> Result<(), Failure> {
    writeln!(output::stdout(), "there is nothing to remove")?;
    Ok(())
}
