//! Generates `texts.rs` in `OUT_DIR`: the glossary, and a table of files for each folder of texts.
//!
//! A packaged crate can hold only its own folder, so `texts` has symlinks into the repository,
//! unless git creates none. `released` has the texts that have changed since their release.

#![allow(clippy::disallowed_methods, reason = "a build script reads and writes files")]

use std::path::{Path, PathBuf};
use std::{env, fs, io};

fn main() -> io::Result<()> {
    let [here, out] = ["CARGO_MANIFEST_DIR", "OUT_DIR"]
        .map(|name| PathBuf::from(env::var_os(name).expect("cargo sets it for build scripts")));
    let packaged = here.join("texts");
    let root =
        if packaged.join("docs/lessons").is_dir() { packaged } else { here.join("../../..") };
    let glossary = root.join("docs/GLOSSARY.md");
    let mut code = format!("pub const GLOSSARY: &str = include_str!({glossary:?});\n");
    let front = root.join("docs/lessons/front/front.md");
    code += &format!("pub const FRONT: &str = include_str!({front:?});\n");

    let tables = [
        ("ANSWERS", root.join("docs/lessons/answers"), ".md"),
        ("CLAIMS", root.join("docs/lessons/claims"), ".md"),
        ("ERRORS", root.join("docs/lessons/errors"), ".md"),
        ("RECORDINGS", here.join("recordings"), ".jsonl"),
    ];
    for (table, folder, extension) in tables {
        println!("cargo::rerun-if-changed={}", folder.display());
        code += &format!("const {table}: Table = {};\n", table_of(&folder, extension)?);
    }

    let releases = here.join("released");
    println!("cargo::rerun-if-changed=released");
    code += "const RELEASED: &[(&str, [Table; 3])] = &[\n";
    for commit in names_in(&releases)? {
        let folders = ["answers", "claims", "errors"].map(|name| releases.join(&commit).join(name));
        let [answers, claims, errors] = folders.map(|folder| match folder.is_dir() {
            true => table_of(&folder, ".md"),
            false => Ok("&[]".to_owned()),
        });
        code += &format!("({commit:?}, [{}, {}, {}]),\n", answers?, claims?, errors?);
    }
    code += "];\n";
    fs::write(out.join("texts.rs"), code)
}

/// The Rust expression for the names and the contents of a folder's files.
fn table_of(folder: &Path, extension: &str) -> io::Result<String> {
    let mut names = names_in(folder)?;
    names.retain(|name| name.ends_with(extension) && !name.starts_with('.'));
    let row = |name: &String| format!("({name:?}, include_str!({:?})),\n", folder.join(name));
    Ok(format!("&[\n{}]", names.iter().map(row).collect::<String>()))
}

/// Lists a folder, sorted by name.
fn names_in(folder: &Path) -> io::Result<Vec<String>> {
    let names = fs::read_dir(folder)?.map(|entry| Ok(entry?.file_name().display().to_string()));
    let mut names = names.collect::<io::Result<Vec<_>>>()?;
    names.sort();
    Ok(names)
}
