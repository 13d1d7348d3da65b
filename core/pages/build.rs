//! Generates `texts.rs` in `OUT_DIR`: the glossary, and a table of files for each folder of texts.
//!
//! A packaged crate can hold only its own folder, so `texts` has symlinks into the repository,
//! unless git creates none.

#![allow(clippy::disallowed_methods, reason = "a build script reads and writes files")]

use std::path::PathBuf;
use std::{env, fs, io};

/// The name of each table, its folder, and the extension of its files.
const TABLES: [(&str, &str, &str); 4] = [
    ("ANSWERS", "docs/lessons/answers", ".md"),
    ("CLAIMS", "docs/lessons/claims", ".md"),
    ("ERRORS", "docs/lessons/errors", ".md"),
    ("RECORDINGS", "tests/recordings/lessons", ".jsonl"),
];

fn main() -> io::Result<()> {
    let [here, out] = ["CARGO_MANIFEST_DIR", "OUT_DIR"]
        .map(|name| PathBuf::from(env::var_os(name).expect("cargo sets it for build scripts")));
    let packaged = here.join("texts");
    let root = if packaged.join("docs/lessons").is_dir() { packaged } else { here.join("../..") };
    let glossary = root.join("docs/GLOSSARY.md");
    let mut code = format!("pub const GLOSSARY: &str = include_str!({glossary:?});\n");
    for (table, folder, extension) in TABLES {
        let folder = root.join(folder);
        println!("cargo::rerun-if-changed={}", folder.display());
        let mut rows = Vec::new();
        for entry in fs::read_dir(&folder)? {
            let name = entry?.file_name().to_string_lossy().into_owned();
            if name.ends_with(extension) && !name.starts_with('.') {
                rows.push(format!("({name:?}, include_str!({:?})),\n", folder.join(&name)));
            }
        }
        rows.sort();
        code += &format!("const {table}: &[(&str, &str)] = &[\n{}];\n", rows.concat());
    }
    fs::write(out.join("texts.rs"), code)
}
