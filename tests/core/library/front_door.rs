//! The names that `hashslot-core` exports. Each is a promise, so none is added without a reason.

use std::fs;

use hashslot_core_tests::root;

fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap()
}

/// The paths that `source`, the file of the module `module`, re-exports by name.
fn exports(module: &str, source: &str) -> Vec<String> {
    let (mut found, mut inner, mut is_in_use) = (Vec::new(), String::new(), false);
    for line in source.lines().filter(|line| !line.trim_start().starts_with(['/', '#'])) {
        if let Some(name) = line.strip_prefix("pub mod ").and_then(|it| it.strip_suffix(" {")) {
            inner = format!("::{name}");
        } else if line == "}" {
            inner.clear();
        }

        let start = line.trim_start().strip_prefix("pub use ");
        is_in_use |= start.is_some();
        if is_in_use {
            for path in start.unwrap_or(line).split([',', '{', '}', ';']) {
                let name = path.trim().rsplit([':', ' ']).next().unwrap();
                if !["", "*"].contains(&name) {
                    found.push(format!("{module}{inner}::{name}"));
                }
            }
        }
        is_in_use &= !line.ends_with(';');
    }
    found
}

/// The exports of `source` that have no reason. A name at the root needs a row in the table of
/// the crate's documentation. A hidden path must have been released.
fn unexplained(module: &str, source: &str) -> Vec<String> {
    let released = read("tests/released/rust-names.txt");
    let is_released = |path: &str| released.split([' ', '<', '\n']).any(|word| word == path);
    let has_row = |name: &str| {
        source
            .lines()
            .any(|line| line.starts_with("//! |") && line.contains(&format!("[`{name}`]")))
    };

    let is_explained = |path: &String| match path.strip_prefix("hashslot_core::").unwrap() {
        // The hidden aliases of whole modules.
        "data" | "explore" | "study" | "words" | "world" => true,
        name if !name.contains("::") => has_row(name),
        _ => is_released(path),
    };
    exports(module, source).into_iter().filter(|path| !is_explained(path)).collect()
}

#[test]
fn the_library_exports_no_name_without_a_reason() {
    let mut found = unexplained("hashslot_core", &read("core/src/lib.rs"));
    for module in ["lab", "lesson", "view"] {
        let source = read(&format!("core/src/{module}.rs"));
        found.extend(unexplained(&format!("hashslot_core::{module}"), &source));
    }
    assert_eq!(found, [""; 0], "export it from the root, with a row in the table that says why");
}

#[test]
fn a_further_name_is_noticed() {
    let source = read("core/src/lib.rs")
        .replace("hashslot_store::Reply,", "hashslot_store::{Reply, Value},")
        .replace("split_words,", "split_words, split_lines,");
    let found = unexplained("hashslot_core", &source);
    assert_eq!(found, ["hashslot_core::Value", "hashslot_core::base::split_lines"]);
}

#[test]
fn the_documentation_shows_no_module() {
    let source = read("core/src/lib.rs");
    let modules = source.lines().filter(|line| line.starts_with("pub mod "));
    assert_eq!(modules.count(), source.matches("#[doc(hidden)]\npub mod ").count());
}
