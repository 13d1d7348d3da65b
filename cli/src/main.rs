//! The `hashslot` binary: parses the command line, runs one command, and returns its exit code.
//!
//! Each command is one module. It returns `Ok` or a `Failure`, whose message says what went wrong
//! and what to do. `main` maps the result to the exit code.

mod args;
#[cfg(unix)]
mod capture;
#[cfg(unix)]
mod check;
mod clean;
mod completion;
mod ctl;
mod editor;
mod events;
mod explore;
mod export;
#[cfg(unix)]
mod line;
mod new;
mod news;
mod odds;
mod parallel;
mod prose;
#[cfg(unix)]
mod release;
#[cfg(unix)]
mod replay;
mod results;
mod run;
mod shell;
mod slot;
mod studies;
mod sweep;
mod test;
mod variant;

use std::io::Write;
use std::process::ExitCode;

use hashslot::{course, errln, failure, file, lessons, output, overwritten};
use hashslot::{profile, progress, serve, terminal};
use hashslot_core::world::forming;

use args::{Args, Command};
use failure::{Failure, INTERRUPTED};

/// A served cluster makes many small allocations, for which the system allocator on Linux is slow.
#[cfg(target_os = "linux")]
#[global_allocator]
static MEMORY: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The exit code for a usage error or for work that could not be done; clap uses the same.
const USAGE: u8 = 2;

fn main() -> ExitCode {
    let args = Args::read();
    progress::start();
    forming::listen(progress::on_forming);
    let outcome = match args.command {
        None => serve::run(&args.serve),
        Some(Command::Serve(serve)) => serve::run_command(&serve),
        Some(Command::Ctl(ctl)) => ctl::run(&ctl),
        Some(Command::Run(run)) => run::run(&run),
        Some(Command::New(new)) => new::run(&new),
        Some(Command::Editor(editor)) => editor::run(&editor),
        Some(Command::Explore(explore)) => explore::run(&explore),
        Some(Command::Events(events)) => events::run(&events),
        Some(Command::Odds(odds)) => odds::run(&odds),
        Some(Command::Sweep(sweep)) => sweep::run(&sweep),
        Some(Command::Site(site)) => course::run(&site),
        Some(Command::Test(test)) => test::run(&test),
        Some(Command::Variant(variant)) => variant::run(&variant),
        Some(Command::Results(results)) => results::run(&results),
        #[cfg(unix)]
        Some(Command::Replay(replay)) => replay::run(&replay),
        #[cfg(unix)]
        Some(Command::Check(check)) => check::run(&check),
        #[cfg(unix)]
        Some(Command::Capture(capture)) => capture::run(&capture),
        Some(Command::Export(export)) => export::run(&export),
        Some(Command::Shell(shell)) => shell::run(&shell),
        Some(Command::Clean(clean)) => clean::run(&clean),
        Some(Command::Slot(slot)) => slot::run(&slot),
        Some(Command::Completion(completion)) => completion::run(&completion),
    };
    progress::stop();
    match outcome.and_then(|()| Ok(output::stdout().flush()?)) {
        Ok(()) | Err(Failure::Left) => ExitCode::SUCCESS,
        Err(Failure::Shown) => ExitCode::FAILURE,
        Err(Failure::Unable) => ExitCode::from(USAGE),
        Err(Failure::Interrupted) => {
            errln!("hashslot: interrupted; everything that it had started is removed");
            ExitCode::from(INTERRUPTED)
        }
        Err(Failure::Said(sentence)) => {
            errln!("hashslot: {sentence}");
            ExitCode::FAILURE
        }
        Err(Failure::Usage(sentence)) => {
            errln!("hashslot: {sentence}");
            ExitCode::from(USAGE)
        }
    }
}
