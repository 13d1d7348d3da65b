//! In-process fuzz targets for untrusted input.
//!
//! Each target takes bytes and must neither panic nor hang. The fuzzer searches for inputs that
//! reach new code. Those worth keeping are stored in `tests/data/corpus`, which a test replays.

pub mod api;
pub mod data;
pub mod mutate;
pub mod paste;
pub mod record;
pub mod resp;
pub mod shell;

use std::fs;
use std::path::PathBuf;

use crate::root;

/// A fuzz target: its name and its function.
pub type Target = (&'static str, fn(&[u8]));

/// All fuzz targets.
pub const TARGETS: &[Target] = &[
    ("resp", resp::feed),
    ("data", data::feed),
    ("record", record::feed),
    ("api", api::feed),
    ("paste", paste::feed),
    ("shell", shell::feed),
];

/// The stored inputs of a target with their paths, sorted by path.
pub fn corpus(target: &str) -> Vec<(PathBuf, Vec<u8>)> {
    let folder = root().join("tests/data/corpus").join(target);
    let entries = fs::read_dir(&folder).expect("each target has a corpus");
    let mut paths: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    paths.sort();
    let read = |path: PathBuf| {
        let bytes = fs::read(&path).expect("an input can be read");
        (path, bytes)
    };
    paths.into_iter().map(read).collect()
}
