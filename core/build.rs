//! Makes the shelf of lessons from the folders in which they lie.
//!
//! In the repository they lie beside this crate. A packaged crate can hold only what is in its own
//! folder, so there they are in `texts`, under the same paths (`.ci/package`).
//!
//! A page that is opened needs one lesson, not all of them. So the program that runs in a browser
//! knows only what their front matter says; `cargo xtask site` lays the texts beside it.
//!
//! Written: `today.rs` and `earlier.rs` in `OUT_DIR`, slices of `Shelf` (see `src/lab/shelf.rs`).

#[path = "src/words/digest.rs"]
mod digest;

use std::path::{Path, PathBuf};
use std::{env, fs, io};

use digest::Digest;

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=build.rs");
    let here = PathBuf::from(variable("CARGO_MANIFEST_DIR"));
    let packaged = here.join("texts");
    let root = if packaged.is_dir() { packaged } else { here.join("..") };
    let out = PathBuf::from(variable("OUT_DIR"));

    let mut known = Vec::new();
    let today = rows(&root.join("docs/lessons/en"), "", &mut known)?;
    fs::write(out.join("today.rs"), format!("&[{today}]"))?;
    let mut earlier = String::new();
    for release in entries(&root.join("tests/released"))?.iter().filter(|path| path.is_dir()) {
        let name = release.file_name().unwrap_or_default().to_string_lossy().into_owned();
        earlier.push_str(&rows(&release.join("lessons"), &format!("{name}-"), &mut known)?);
    }
    fs::write(out.join("earlier.rs"), format!("&[{earlier}]"))
}

/// The lessons of a folder, which lie beside the page under their names with `lead` before them.
/// Skips the texts in `known`, and adds the others to it.
fn rows(folder: &Path, lead: &str, known: &mut Vec<String>) -> io::Result<String> {
    println!("cargo::rerun-if-changed={}", folder.display());
    let mut rows = String::new();
    for path in entries(folder)? {
        let file = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        // A lesson of the course has a number.
        let Some((number, id)) = file.strip_suffix(".md").and_then(|name| name.split_once('-'))
        else {
            continue;
        };
        if number.parse::<u16>().is_err() {
            continue;
        }
        let text = fs::read_to_string(&path)?;
        if known.contains(&text) {
            continue;
        }
        known.push(text.clone());
        let source = match &variable("CARGO_CFG_TARGET_ARCH")[..] {
            "wasm32" => "\"\"".to_owned(),
            _ => format!("include_str!({path:?})"),
        };
        let (front, sum) = (front_of(&text), sum_of(&text));
        rows.push_str(&format!(
            "Shelf {{ id: {id:?}, file: {file:?}, source: {source}, front: {front:?}, \
             sum: {sum:?}, path: \"{lead}{file}?{sum}\" }},\n"
        ));
    }
    Ok(rows)
}

/// A text up to the end of its front matter.
fn front_of(text: &str) -> &str {
    const END: &str = "\n---\n";
    text.find(END).map_or(text, |at| &text[..at + END.len()])
}

/// As `Shelf::sum_of` has it.
fn sum_of(text: &str) -> String {
    let mut digest = Digest::new();
    digest.bytes(text.as_bytes());
    format!("{:08x}", digest.value() as u32)
}

/// What lies in a folder, by name.
fn entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut paths = entries.collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}

fn variable(name: &str) -> String {
    env::var(name).unwrap_or_else(|_| panic!("cargo sets {name} for build scripts"))
}
