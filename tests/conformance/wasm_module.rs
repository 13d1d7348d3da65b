//! The simulator compiles to a wasm module without imports, so it cannot read a clock or entropy,
//! and it produces the same digests there.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use hashslot_tests::report::skip;
use hashslot_tests::scripts::{ScriptFile, par_map, runs};

#[test]
fn a_wasm_module_without_imports_plays_the_same_run() {
    let scripts = runs();
    let Some(digests) = digests_in_wasm(&scripts) else { return };
    let native =
        par_map(&scripts, |found| format!("{:x}", hashslot_digest::digest(&found.source).unwrap()));
    assert_eq!(digests.len(), native.len());
    let pairs = native.iter().zip(&digests).zip(&scripts);
    let differ = pairs.filter(|((native, wasm), _)| native != wasm);
    let differ: Vec<String> = differ
        .map(|((native, wasm), found)| format!("{}: {native} and {wasm}", found.name))
        .collect();
    assert!(differ.is_empty(), "native and wasm: {differ:#?}");
}

/// Builds the script player for wasm and returns the module's path.
fn build_module() -> PathBuf {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    // A folder of its own: the page has other compiler flags, and each build would undo the other.
    let target = Path::new(env!("CARGO_TARGET_TMPDIR")).join("wasm-module");
    let build = Command::new(env!("CARGO"))
        .args(["build", "--quiet", "--package", "hashslot-digest", "--profile", "web"])
        .args(["--target", "wasm32-unknown-unknown", "--target-dir"])
        .arg(&target)
        .current_dir(root)
        .output()
        .unwrap();
    let stderr = String::from_utf8_lossy(&build.stderr);
    assert!(build.status.success(), "for wasm: rustup target add wasm32-unknown-unknown\n{stderr}");
    target.join("wasm32-unknown-unknown/web/hashslot_digest.wasm")
}

/// Runs the scripts in the wasm module under Node and returns each digest or panic message. Returns
/// `None` and reports a skip if Node is not installed.
fn digests_in_wasm(scripts: &[ScriptFile]) -> Option<Vec<String>> {
    let player = Path::new(env!("CARGO_MANIFEST_DIR")).join("conformance/wasm_module.mjs");
    let mut node = Command::new("node");
    node.arg(player).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let Ok(mut child) = node.arg(build_module()).spawn() else {
        skip("node is not installed: .ci/setup conformance");
        return None;
    };
    let sources: Vec<&str> = scripts.iter().map(|found| &*found.source).collect();
    let mut input = child.stdin.take().unwrap();
    let written = input.write_all(&serde_json::to_vec(&sources).unwrap());
    drop(input);
    let output = child.wait_with_output().unwrap();
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "the module is not played: {}\n{stderr}", output.status);
    written.unwrap();
    Some(serde_json::from_slice(&output.stdout).unwrap())
}
