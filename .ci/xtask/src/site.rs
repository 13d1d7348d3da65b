//! Assembles `target/site`: static files with relative links, for any file server and sub-path.
//!
//! Files of two builds must never run together. Each file therefore carries the build id, a hash of
//! all files, and requests the others with that id.

use std::collections::BTreeMap;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use crate::wasm::Module;
use crate::{intro, root};

/// Replaced by the build id in the files of `web/static`.
const BUILD_MARKER: &str = "BUILD_OF_THE_SITE";
/// Replaced by the file names of the lessons.
const LESSONS_MARKER: &str = "LESSONS_OF_THE_SITE";
/// The parts of `lab.css`, in cascade order.
const STYLE_SHEETS: [&str; 19] = [
    "tokens", "base", "layout", "lesson", "stage", "picture", "timeline", "says", "dock",
    "terminal", "sheet", "sandbox", "doctor", "incident", "editor", "class", "course", "print",
    "study",
];

/// Text files by name.
type Texts = BTreeMap<String, String>;

/// Writes the site around a wasm module.
pub fn write(module: &Module) -> Result<()> {
    let mut assets = read_folder(&root().join("web/static"))?;
    let current = lessons_in(&root().join("docs/lessons/en"))?;
    assets.insert("lab.css".into(), format!("{}/* {BUILD_MARKER} */\n", style_sheet()?));
    assets.insert("intros.json".into(), intros(&current));
    assets.insert("hashslot.js".into(), module.bindings.clone() + &build_check());
    let incidents = lessons_in(&root().join("docs/lessons/incidents"))?;
    let incidents = incidents.into_iter().map(|(file, text)| (format!("incident-{file}"), text));
    let lessons = with_released_lessons(current.into_iter().chain(incidents).collect())?;

    let mut hasher = DefaultHasher::new();
    (&assets, &lessons, &module.wasm).hash(&mut hasher);
    let build = format!("{:016x}", hasher.finish());

    let names = lessons.keys().map(String::as_str).collect::<Vec<_>>().join(" ");
    for text in assets.values_mut() {
        *text = text.replace(BUILD_MARKER, &build).replace(LESSONS_MARKER, &names);
    }
    let texts = assets.into_iter().chain(lessons);
    let mut files: BTreeMap<_, _> = texts.map(|(name, text)| (name, text.into_bytes())).collect();
    files.insert("hashslot_bg.wasm".into(), with_build_section(&module.wasm, &build));
    // Without it, GitHub Pages would turn the lessons into HTML.
    files.insert(".nojekyll".into(), Vec::new());
    sync(&root().join("target/site"), &files)
}

fn style_sheet() -> Result<String> {
    STYLE_SHEETS
        .iter()
        .map(|name| read(&root().join(format!("web/static/css/{name}.css"))))
        .collect()
}

/// `{"build": ID, "lessons": [[id, html], ...]}`, in the order of the course.
fn intros(lessons: &Texts) -> String {
    let intros = lessons.iter().filter_map(|(file, text)| {
        let (_number, id) = file.strip_suffix(".md")?.split_once('-')?;
        Some((id, intro::render(text)))
    });
    serde_json::json!({ "build": BUILD_MARKER, "lessons": intros.collect::<Vec<_>>() }).to_string()
}

/// Exports `isOfBuild`, which checks that the bindings and the module belong to a build.
fn build_check() -> String {
    format!(
        "export const isOfBuild = (build) => build === \"{BUILD_MARKER}\" && new TextDecoder()\
         .decode(WebAssembly.Module.customSections(wasmModule, \"build\")[0]) === build;\n"
    )
}

/// Appends a custom section named `build`. Both lengths fit into one byte of LEB128.
fn with_build_section(wasm: &[u8], build: &str) -> Vec<u8> {
    const NAME: &[u8] = b"build";
    let header = [0, (1 + NAME.len() + build.len()) as u8, NAME.len() as u8];
    [wasm, &header, NAME, build.as_bytes()].concat()
}

/// Adds each released text that no lesson has any more, as `COMMIT-FILE`. `hashslot-lessons` makes
/// the same choice.
fn with_released_lessons(mut lessons: Texts) -> Result<Texts> {
    for release in entries(&root().join("tests/released"))?.iter().filter(|path| path.is_dir()) {
        for (file, text) in lessons_in(&release.join("lessons"))? {
            if !lessons.values().any(|known| *known == text) {
                lessons.insert(format!("{}-{file}", name_of(release)), text);
            }
        }
    }
    Ok(lessons)
}

/// The lessons of the course; their file names start with a number.
fn lessons_in(folder: &Path) -> Result<Texts> {
    let mut files = read_folder(folder)?;
    files.retain(|name, _| name.starts_with(|c: char| c.is_ascii_digit()) && name.ends_with(".md"));
    Ok(files)
}

/// Makes a folder hold exactly these files. Unchanged files keep their modification time, so cargo
/// does not rebuild the program that embeds them.
fn sync(folder: &Path, files: &BTreeMap<String, Vec<u8>>) -> Result<()> {
    fs::create_dir_all(folder)?;
    for (name, bytes) in files {
        let path = folder.join(name);
        if fs::read(&path).ok().as_ref() != Some(bytes) {
            fs::write(&path, bytes).with_context(|| format!("cannot write {}", path.display()))?;
        }
    }
    for stale in entries(folder)?.iter().filter(|path| !files.contains_key(&name_of(path))) {
        if stale.is_dir() { fs::remove_dir_all(stale)? } else { fs::remove_file(stale)? }
    }
    Ok(())
}

/// The files of a folder, without hidden ones.
fn read_folder(folder: &Path) -> Result<Texts> {
    let is_wanted = |path: &&PathBuf| path.is_file() && !name_of(path).starts_with('.');
    entries(folder)?.iter().filter(is_wanted).map(|path| Ok((name_of(path), read(path)?))).collect()
}

fn entries(folder: &Path) -> Result<Vec<PathBuf>> {
    let listed =
        fs::read_dir(folder).with_context(|| format!("cannot list {}", folder.display()))?;
    let mut paths = listed.map(|entry| Ok(entry?.path())).collect::<Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}

fn read(path: &Path) -> Result<String> {
    fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))
}

fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}
