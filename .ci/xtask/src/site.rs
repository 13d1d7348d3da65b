//! Assembles the site: static files with relative links, for any file server and sub-path.
//!
//! Files of two builds must never run together. Each file therefore carries the build id, a hash of
//! all files, and requests the others with that id.

use std::collections::BTreeMap;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use wasm_encoder::{CustomSection, Section};

use crate::lessons::{LessonFile, Lessons};
use crate::translations::Translations;
use crate::wasm::Modules;
use crate::{intro, pages, root};

/// Replaced by the build id in the files of `web/static`.
const BUILD_MARKER: &str = "BUILD_OF_THE_SITE";
/// Replaced by the URLs of the lessons.
const LESSONS_MARKER: &str = "LESSONS_OF_THE_SITE";
/// Replaced by the tags of the translated languages.
const LANGUAGES_MARKER: &str = "LANGUAGES_OF_THE_SITE";
/// The parts of `lab.css`, in cascade order.
const LAB_STYLES: &[&str] = &[
    "tokens",
    "base",
    "layout",
    "column",
    "console",
    "exercise",
    "lesson",
    "served",
    "stage",
    "picture",
    "mesh",
    "timeline",
    "says",
    "dock",
    "terminal",
    "sheet",
    "sandbox",
    "level",
    "challenge",
    "doctor",
    "real",
    "incident",
    "editor",
    "class",
    "course",
    "figure",
    "front",
    "print",
    "study",
    "placement",
    "site",
    "search",
    "language",
];
/// The parts of `read.css`, the style sheet of the static pages.
const READ_STYLES: &[&str] = &[
    "tokens",
    "picture",
    "mesh",
    "placement",
    "site",
    "search",
    "read",
    "figure",
    "sequence",
    "language",
];

/// Text files by name.
pub type Texts = BTreeMap<String, String>;

/// The files of one build.
pub struct Site {
    pub build: String,
    files: BTreeMap<String, Vec<u8>>,
}

impl Site {
    /// Assembles the site around the wasm modules.
    pub fn assemble(modules: &Modules, lessons: &Lessons) -> Result<Site> {
        let Modules { lab, figures, search } = modules;
        let mut assets = read_folder(&root().join("web/static"))?;
        assets.insert("lab.css".into(), style_sheet(LAB_STYLES)?);
        assets.insert("read.css".into(), style_sheet(READ_STYLES)?);
        assets.insert("search_engine.js".into(), search.bindings.clone());
        assets.insert("intros.json".into(), intros(lessons, &assets["stages.json"])?);
        assets.insert("figures.js".into(), figures.bindings.clone() + &build_check());
        assets.insert("hashslot.js".into(), lab.bindings.clone() + &build_check());
        let texts = lessons.all().map(|lesson| (lesson.site_name.clone(), lesson.source.clone()));
        let translations = Translations::read()?;
        let texts: Texts = texts.chain(translations.files).collect();

        let mut hasher = DefaultHasher::new();
        (&assets, &texts, &lab.wasm, &figures.wasm, &search.wasm).hash(&mut hasher);
        let build = format!("{:016x}", hasher.finish());

        let urls = lessons.all().map(LessonFile::url).collect::<Vec<_>>().join(" ");
        for text in assets.values_mut() {
            *text = text.replace(BUILD_MARKER, &build).replace(LESSONS_MARKER, &urls);
            *text = text.replace(LANGUAGES_MARKER, &translations.tags.join(" "));
        }
        let texts = assets.into_iter().chain(texts);
        let mut files: BTreeMap<_, _> = texts.map(|(name, text)| (name, text.into())).collect();
        let catalogue = custom_section("catalogue", &lessons.catalogue()?);
        let wasm = [&lab.wasm[..], &catalogue, &custom_section("build", &build)].concat();
        files.insert("hashslot_bg.wasm".into(), wasm);
        let wasm = [&figures.wasm[..], &custom_section("build", &build)].concat();
        files.insert("figures_bg.wasm".into(), wasm);
        files.insert("search_engine_bg.wasm".into(), search.wasm.clone());
        // Without it, GitHub Pages would turn the lessons into HTML.
        files.insert(".nojekyll".into(), Vec::new());
        Ok(Site { build, files })
    }

    /// Adds a module script, and loads it in every page.
    pub fn add_script(&mut self, name: &str, source: &str) {
        let element = format!("<script type=\"module\" src=\"{name}\"></script>\n</head>");
        for (_, page) in self.files.iter_mut().filter(|(file, _)| file.ends_with(".html")) {
            *page = String::from_utf8_lossy(page).replacen("</head>", &element, 1).into();
        }
        self.files.insert(name.to_owned(), source.into());
    }

    /// Makes a folder hold exactly these files, and the static pages that it has. Unchanged files
    /// keep their modification time, so cargo does not rebuild the program that embeds them.
    pub fn write(&self, folder: &Path) -> Result<()> {
        fs::create_dir_all(folder)?;
        for (name, bytes) in &self.files {
            let path = folder.join(name);
            if fs::read(&path).ok().as_ref() != Some(bytes) {
                fs::write(&path, bytes)
                    .with_context(|| format!("cannot write {}", path.display()))?;
            }
        }
        let is_stale = |path: &&PathBuf| {
            !self.files.contains_key(&name_of(path)) && !path.ends_with(pages::FOLDER)
        };
        for stale in entries(folder)?.iter().filter(is_stale) {
            if stale.is_dir() { fs::remove_dir_all(stale)? } else { fs::remove_file(stale)? }
        }
        Ok(())
    }
}

fn style_sheet(parts: &[&str]) -> Result<String> {
    let parts = parts.iter().map(|name| read(&root().join(format!("web/static/css/{name}.css"))));
    Ok(format!("{}/* {BUILD_MARKER} */\n", parts.collect::<Result<String>>()?))
}

/// `{"build": ID, "first": id, "picture": svg, "lessons": [[id, html], ...]}`. `first` is level 1,
/// and `picture` its stage from `stages.json`, or null.
fn intros(lessons: &Lessons, stages: &str) -> Result<String> {
    let all = lessons.levels().iter().chain(lessons.current());
    let intros: Vec<_> = all.map(|lesson| (&lesson.id, intro::render(&lesson.source))).collect();
    let first = lessons.levels().first().map(|level| &level.id);
    let stages: serde_json::Value = serde_json::from_str(stages)?;
    let intros = serde_json::json!({
        "build": BUILD_MARKER, "first": first, "picture": stages["level"], "lessons": intros,
    });
    Ok(intros.to_string())
}

/// Exports `isOfBuild`, which checks that the bindings and the module belong to a build.
fn build_check() -> String {
    format!(
        "export const isOfBuild = (build) => build === \"{BUILD_MARKER}\" && new TextDecoder()\
         .decode(WebAssembly.Module.customSections(wasmModule, \"build\")[0]) === build;\n"
    )
}

/// Encodes a custom section of a wasm module.
fn custom_section(name: &str, text: &str) -> Vec<u8> {
    let mut encoded = Vec::new();
    CustomSection { name: name.into(), data: text.as_bytes().into() }.append_to(&mut encoded);
    encoded
}

/// The files of a folder, without hidden ones.
fn read_folder(folder: &Path) -> Result<Texts> {
    let is_wanted = |path: &&PathBuf| path.is_file() && !name_of(path).starts_with('.');
    entries(folder)?.iter().filter(is_wanted).map(|path| Ok((name_of(path), read(path)?))).collect()
}

pub fn entries(folder: &Path) -> Result<Vec<PathBuf>> {
    let listed =
        fs::read_dir(folder).with_context(|| format!("cannot list {}", folder.display()))?;
    let mut paths = listed.map(|entry| Ok(entry?.path())).collect::<Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}

pub fn read(path: &Path) -> Result<String> {
    fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))
}

pub fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}
