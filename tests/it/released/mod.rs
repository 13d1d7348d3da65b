//! Compatibility with released commits. `tests/released/README.md` describes the stored files, and
//! how `STORE_RELEASE=<commit>` writes them for a new release.

mod classes;
mod figures;
mod names;
#[cfg(unix)]
mod routes;
mod state;
mod stored;
mod writer;

/// Compiles only while every name of `rust-names.txt` exists. `tests/build.rs` generates it.
#[cfg(unix)]
#[allow(warnings, clippy::all, clippy::unwrap_used)]
mod rust_names {
    include!(concat!(env!("OUT_DIR"), "/rust_names.rs"));
}

#[rustfmt::skip]
#[path = "../../released/27465941/program.rs"]
mod program_27465941;
#[rustfmt::skip]
#[path = "../../released/3bca6030/program.rs"]
mod program_3bca6030;
#[rustfmt::skip]
#[path = "../../released/6928b8e/program.rs"]
mod program_6928b8e;
#[rustfmt::skip]
#[path = "../../released/cd5da01/program.rs"]
mod program_cd5da01;

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::path::Path;
use std::{env, fs};

use hashslot_tests::released::{new_release, read, releases, stored};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Reads the state that is stored beside the file at `path`.
fn state_beside<T: DeserializeOwned>(path: &Path) -> T {
    serde_json::from_str(&read(&path.with_extension("json"))).unwrap()
}

/// With `UPDATE_GOLDEN`, replaces the state that is stored beside the file at `path`.
fn update_state(path: &Path, found: &impl Serialize) {
    if env::var_os("UPDATE_GOLDEN").is_some() {
        let text = serde_json::to_string_pretty(found).unwrap() + "\n";
        fs::write(path.with_extension("json"), text).unwrap();
    }
}

/// Asserts that `found` is the state that is stored beside the file at `path`.
fn assert_state<T: Debug + PartialEq + Serialize + DeserializeOwned>(path: &Path, found: &T) {
    update_state(path, found);
    assert_eq!(*found, state_beside(path), "{}", path.display());
}

/// Asserts that `today` contains every line of each release's stored `list`.
fn assert_still_there(list: &str, today: &BTreeSet<String>) {
    if let Some(folder) = new_release() {
        fs::create_dir_all(&folder).unwrap();
        let lines: String = today.iter().map(|line| format!("{line}\n")).collect();
        fs::write(folder.join(list), lines).unwrap();
    }
    for release in releases() {
        // The first release had no Python package.
        if list == "python.txt" && release.ends_with("cd5da01") {
            continue;
        }
        let text = read(&release.join(list));
        assert!(text.lines().count() > 10, "{list} is a short list");
        let gone: Vec<&str> = text.lines().filter(|line| !today.contains(*line)).collect();
        assert!(gone.is_empty(), "{list} of {}: gone are {gone:#?}", release.display());
    }
}

#[test]
fn a_program_written_against_cd5da01_runs() {
    program_cd5da01::main();
}

#[test]
fn a_program_written_against_6928b8e_runs() {
    program_6928b8e::main();
}

#[test]
fn a_program_written_against_3bca6030_runs() {
    program_3bca6030::main();
}

#[test]
fn a_program_written_against_27465941_runs() {
    program_27465941::main();
}
