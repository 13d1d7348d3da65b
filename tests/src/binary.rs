//! The `hashslot` binary, for tests that run it.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

use crate::root;

/// The binary under test: the one named by `HASHSLOT_BIN`, as `make test` sets it. Otherwise it is
/// built on first use in this test's profile, because cargo builds it only for its own package's
/// tests.
pub fn binary() -> &'static PathBuf {
    static BINARY: OnceLock<PathBuf> = OnceLock::new();
    BINARY.get_or_init(|| env::var_os("HASHSLOT_BIN").map_or_else(build, PathBuf::from))
}

fn build() -> PathBuf {
    let test = env::current_exe().expect("a test knows its own path");
    let is_profile = |folder: &&Path| !folder.ends_with("deps");
    let folder = test.ancestors().skip(1).find(is_profile).expect("it is in a folder");
    let mut cargo = Command::new(env!("CARGO"));
    // Each command selects the features that the caller's build most likely used.
    match folder.ends_with("release") {
        true => cargo.args(["build", "--quiet", "--release", "--package", "hashslot"]),
        false => cargo.args(["test", "--quiet", "--no-run", "--test", "it"]),
    };
    let status = cargo.current_dir(root()).status().expect("cargo is there, for it runs this test");
    assert!(status.success(), "the binary must build");
    folder.join("hashslot").with_extension(env::consts::EXE_EXTENSION)
}
