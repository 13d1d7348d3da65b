//! The tests of each golden script, lesson, level, incident and answer, named after its file.
//!
//! The files are read at run time, so an edited one is tested without compiling. Scripts and
//! lessons must end with the digest in `digests.txt`. `UPDATE_GOLDEN=1` rewrites the digests and
//! the expected output of scripts.

#![allow(clippy::unwrap_used)]

mod answers;
mod determinism;
mod digests;
mod english;
mod incidents;
mod lessons;
mod levels;
mod pseudo;
mod scripts;
mod stage;

use std::env;
use std::process::ExitCode;

use libtest_mimic::{Arguments, FormatSetting, Trial};

fn main() -> ExitCode {
    let groups = [
        lessons::trials(),
        levels::trials(),
        incidents::trials(),
        answers::trials(),
        scripts::trials(),
        stage::trials(),
    ];
    let mut trials: Vec<Trial> = groups.into_iter().flatten().collect();
    let names: Vec<String> = trials.iter().map(|trial| trial.name().to_owned()).collect();
    trials.push(trial("no_script_or_lesson_is_missing", move || digests::assert_all_exist(&names)));

    // The harness takes one filter, but the other test programs take several.
    let mut args = Vec::from_iter(env::args());
    let count = args[1..].iter().take_while(|arg| !arg.starts_with('-')).count();
    if count > 1 {
        let filters = Vec::from_iter(args.drain(1..=count));
        trials.retain(|trial| filters.iter().any(|filter| trial.name().contains(filter)));
    }

    let mut arguments = Arguments::from_iter(args);
    // Cargo does not pass `--quiet` to a custom harness.
    arguments.format.get_or_insert(FormatSetting::Terse);
    let conclusion = libtest_mimic::run(&arguments, trials);
    if is_updating() {
        digests::write();
    }
    conclusion.exit_code()
}

fn is_updating() -> bool {
    env::var_os("UPDATE_GOLDEN").is_some()
}

/// Creates a test that fails by panicking.
fn trial(name: impl Into<String>, test: impl FnOnce() + Send + 'static) -> Trial {
    Trial::test(name, move || {
        test();
        Ok(())
    })
}
