//! Build tasks that are too involved for the Makefile.

mod api;
mod intro;
mod site;
mod wasm;

use std::env;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::{Context, Result, bail, ensure};

const USAGE: &str = "\
usage: cargo xtask TASK

  site               build the page into target/site
  site --wasm-pack   the same with wasm-pack, as for the packages; fails if the result differs
  api CHECKOUT       print a Rust file that names every path that CHECKOUT exports";

fn main() -> ExitCode {
    let args: Vec<String> = env::args().skip(1).collect();
    match run(&args.iter().map(String::as_str).collect::<Vec<_>>()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(args: &[&str]) -> Result<()> {
    match args {
        ["site"] => site::write(&wasm::build()?),
        ["site", "--wasm-pack"] => {
            let packed = wasm::build_with_wasm_pack()?;
            ensure!(packed == wasm::build()?, "wasm-pack built another page than the tested one");
            site::write(&packed)
        }
        ["api", checkout] => api::print(Path::new(checkout)),
        ["help" | "--help" | "-h"] => {
            println!("{USAGE}");
            Ok(())
        }
        _ => bail!("unknown task\n\n{USAGE}"),
    }
}

/// The root of the repository.
fn root() -> PathBuf {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    here.ancestors().nth(2).expect("this crate is in .ci/xtask").to_owned()
}

/// The cargo that started this task.
fn cargo() -> Command {
    Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
}

/// Runs a command; a non-zero exit status is an error.
fn execute(command: &mut Command) -> Result<()> {
    let program = command.get_program().to_string_lossy().into_owned();
    let status = command.status().with_context(|| format!("cannot start {program}"))?;
    ensure!(status.success(), "{program} failed ({status})");
    Ok(())
}
