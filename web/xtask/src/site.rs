//! Assembles the site: static files with relative links, for any file server and sub-path.
//!
//! The sources refer to each other by plain names, in double quotes. *Linking* replaces each by the
//! name with the content hash, as `hashslot-manifest` explains. Scripts find the wasm modules and
//! the catalogue through the manifest instead, so that a new module changes no script.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use hashslot_manifest::{Manifest, Offline, QUICK_MARK, UNBUILT, content_hash};

use crate::lessons::Lessons;
use crate::translations::Translations;
use crate::wasm::Modules;
use crate::{assets, pages};

/// The script that must keep its name, for the reason that it gives.
const BOOT: &str = "boot.js";
/// Files that browsers or servers know by name, and that are not stored for offline use.
const FIXED: [&str; 2] = ["sw.js", "worlds.json"];
/// The beginnings of the names of files that only the static pages and the search use.
const FOR_STATIC_PAGES: [&str; 3] = ["glossary.", "read.", "search_engine"];

/// Text files by name.
pub type Texts = BTreeMap<String, String>;

/// The texts of a site, which are all that it needs besides the wasm modules.
pub struct Sources {
    /// Scripts, style sheets, pages and their data.
    pub assets: Texts,
    lessons: Lessons,
    translations: Translations,
}

impl Sources {
    pub fn read(lessons: Lessons) -> Result<Sources> {
        let translations = Translations::read()?;
        Ok(Sources { assets: assets::assemble(&lessons, &translations)?, lessons, translations })
    }

    /// Adds a module script, and loads it in every page.
    pub fn add_script(&mut self, name: &str, source: &str) {
        let element = format!("<script type=\"module\" src=\"{name}\"></script>\n</head>");
        for (_, page) in self.assets.iter_mut().filter(|(file, _)| is_page(file)) {
            *page = page.replacen("</head>", &element, 1);
        }
        self.assets.insert(name.to_owned(), source.to_owned());
    }
}

/// The files of one build.
#[derive(Default)]
pub struct Site {
    pub manifest: Manifest,
    files: BTreeMap<String, Vec<u8>>,
}

impl Site {
    /// Assembles the site around the wasm modules.
    pub fn assemble(sources: &Sources, modules: &Modules) -> Result<Site> {
        let mut site = Site::default();
        site.add_lessons(&sources.lessons)?;
        site.add_translations(&sources.translations);
        for (name, module) in modules {
            site.add_hashed(&format!("{name}.js"), module.bindings.clone().into());
            site.add_hashed(&format!("{name}_bg.wasm"), module.wasm.clone());
        }
        site.add_assets(sources.assets.clone())?;

        // The pages state the hash of the manifest, so it lists them without that hash.
        let build = site.manifest.build();
        for (_, page) in site.files.iter_mut().filter(|(name, _)| is_page(name)) {
            *page = String::from_utf8_lossy(page).replace(UNBUILT, &build).into();
        }
        site.files.insert(site.manifest.file_name(), site.manifest.to_json().into());

        // Without it, GitHub Pages would turn the lessons into HTML.
        site.files.insert(".nojekyll".into(), Vec::new());
        Ok(site)
    }

    /// Tells a program that embeds this site not to publish it.
    pub fn mark_as_quick(&mut self) {
        self.files.insert(QUICK_MARK.into(), Vec::new());
    }

    fn add_lessons(&mut self, lessons: &Lessons) -> Result<()> {
        let current = lessons.all_current().map(|lesson| (lesson, Offline::Always));
        let released = lessons.released().iter().map(|it| (it, Offline::Lesson(it.id.clone())));
        for (lesson, offline) in current.chain(released) {
            let source = lesson.source.as_bytes();
            self.manifest.add_at(&lesson.site_name, &lesson.url(), source, offline);
            self.files.insert(lesson.site_name.clone(), source.to_vec());
        }

        self.add_hashed("catalogue.txt", lessons.catalogue()?.into());
        Ok(())
    }

    /// The PO files keep their names, because a translator edits those of a written site.
    fn add_translations(&mut self, translations: &Translations) {
        for (name, text) in &translations.files {
            // The course page is stored in every language, and needs the texts of its scripts.
            let tag = name.split('.').nth(1).filter(|_| name.ends_with(".po"));
            let offline = match (offline_of(name), tag) {
                (Offline::Always, Some(tag)) => Offline::Language(tag.to_owned()),
                (offline, _) => offline,
            };
            self.add_plain(name, text.clone().into(), offline);
        }
    }

    /// Links and adds the assets, each after those to which it refers.
    fn add_assets(&mut self, mut waiting: Texts) -> Result<()> {
        for name in FIXED {
            let text = waiting.remove(name).with_context(|| format!("{name} is missing"))?;
            self.add_plain(name, text.into(), Offline::Never);
        }

        let hashed = Vec::from_iter(waiting.keys().filter(|name| !is_page(name)).cloned());
        while let Some(name) = next_to_link(&waiting)? {
            let mut text = waiting.remove(&name).expect("it is one of them");
            for other in hashed.iter().filter(|_| is_linked(&name)) {
                text = link(&text, other, self.manifest.url(other));
            }

            if is_page(&name) {
                self.add_plain(&name, text.into(), Offline::Always);
            } else if name == BOOT {
                let url = format!("{BOOT}?{}", content_hash(text.as_bytes()));
                self.manifest.add_at(BOOT, &url, text.as_bytes(), Offline::Always);
                self.files.insert(name, text.into());
            } else {
                self.add_hashed(&name, text.into());
            }
        }
        Ok(())
    }

    fn add_hashed(&mut self, name: &str, contents: Vec<u8>) {
        let file = self.manifest.add_hashed(name, &contents, offline_of(name));
        self.files.insert(file, contents);
    }

    fn add_plain(&mut self, name: &str, contents: Vec<u8>, offline: Offline) {
        self.manifest.add_plain(name, &contents, offline);
        self.files.insert(name.to_owned(), contents);
    }

    /// Makes a folder hold exactly these files, and the static pages that it has. Unchanged files
    /// keep their modification time, so cargo does not rebuild the program that embeds them.
    pub fn write(&self, folder: &Path) -> Result<()> {
        fs::create_dir_all(folder)?;
        let before = manifest_in(folder)?;

        // A page comes after the files that it needs, since a server may be reading the folder.
        let mut files = Vec::from_iter(&self.files);
        files.sort_by_key(|(name, _)| is_page(name));
        for (name, bytes) in files {
            let path = folder.join(name);
            if fs::read(&path).ok().as_ref() != Some(bytes) {
                fs::write(&path, bytes)
                    .with_context(|| format!("cannot write {}", path.display()))?;
            }
        }
        pages::relink(&folder.join(pages::FOLDER), before.as_ref(), &self.manifest)?;

        let is_stale = |path: &&PathBuf| {
            !self.files.contains_key(&name_of(path)) && !path.ends_with(pages::FOLDER)
        };
        for stale in entries(folder)?.iter().filter(is_stale) {
            if stale.is_dir() { fs::remove_dir_all(stale)? } else { fs::remove_file(stale)? }
        }
        Ok(())
    }
}

fn is_page(name: &str) -> bool {
    name.ends_with(".html")
}

/// Whether a file can refer to others.
fn is_linked(name: &str) -> bool {
    is_page(name) || name.ends_with(".js")
}

fn offline_of(name: &str) -> Offline {
    match FOR_STATIC_PAGES.iter().any(|start| name.starts_with(start)) {
        true => Offline::Never,
        false => Offline::Always,
    }
}

/// Replaces the references to the file `name` by `url`.
fn link(text: &str, name: &str, url: &str) -> String {
    let mut linked = String::new();
    let mut start = 0;
    for at in references(text, name) {
        linked.extend([&text[start..at], url]);
        start = at + name.len();
    }
    linked + &text[start..]
}

/// The offsets of `name` in a text, where it is the whole of a URL in double quotes. A type in a
/// comment, `import("./x.js").Type`, is no reference, and nor is a name that `pathOf` translates.
fn references<'a>(text: &'a str, name: &'a str) -> impl Iterator<Item = usize> + 'a {
    text.match_indices(name).map(|(at, _)| at).filter(move |&at| {
        let before = text[..at].trim_end_matches(['.', '/']);
        let is_quoted = before.ends_with('"') && text[at + name.len()..].starts_with('"');
        is_quoted && !before.ends_with("{import(\"") && !before.ends_with("pathOf(\"")
    })
}

/// A waiting file that refers to no other waiting one; `None` if none is left.
fn next_to_link(waiting: &Texts) -> Result<Option<String>> {
    if waiting.is_empty() {
        return Ok(None);
    }
    let refers_to = |text: &str, other: &str| references(text, other).next().is_some();
    let is_ready = |(name, text): &(&String, &String)| {
        !is_linked(name) || waiting.keys().all(|other| is_page(other) || !refers_to(text, other))
    };

    let (name, _) = waiting.iter().find(is_ready).with_context(|| {
        format!("some of these scripts import each other: {:?}", Vec::from_iter(waiting.keys()))
    })?;
    Ok(Some(name.clone()))
}

/// The manifest of the site in a folder, if there is one.
pub fn manifest_in(folder: &Path) -> Result<Option<Manifest>> {
    let path = entries(folder)?.into_iter().find(|path| Manifest::is_file_name(&name_of(path)));
    Ok(path.map(fs::read).transpose()?.and_then(|json| Manifest::from_json(&json)))
}

/// The files of a folder, without hidden ones.
pub fn read_folder(folder: &Path) -> Result<Texts> {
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wasm::Module;

    fn sources() -> Sources {
        Sources::read(Lessons::read().unwrap()).unwrap()
    }

    fn site(sources: &Sources, wasm: &str) -> Site {
        let module = Module { wasm: wasm.into(), bindings: String::new() };
        Site::assemble(sources, &Modules::from([("hashslot", module)])).unwrap()
    }

    /// The names of the files whose URL differs between two sites.
    fn renamed(old: &Site, new: &Site) -> Vec<String> {
        let changed = new.manifest.urls().filter(|(name, url)| old.manifest.url(name) != *url);
        changed.map(|(name, _)| name.to_owned()).collect()
    }

    #[test]
    fn a_new_module_renames_no_other_file() {
        let sources = sources();
        let (old, new) = (site(&sources, "old"), site(&sources, "new"));
        assert_eq!(renamed(&old, &new), ["hashslot_bg.wasm"]);
        assert_ne!(old.files["index.html"], new.files["index.html"]);
    }

    #[test]
    fn a_changed_script_renames_those_that_import_it() {
        let mut sources = sources();
        let old = site(&sources, "");
        sources.assets.get_mut("figure_patch.js").unwrap().push('\n');
        let expected = ["figure.js", "figure_patch.js", "lessons.js", "page.js", "read.js"];
        assert_eq!(renamed(&old, &site(&sources, "")), expected);
    }

    #[test]
    fn every_file_that_a_script_or_a_page_loads_exists() {
        let site = site(&sources(), "");
        let leads = ["from \"./", "import \"./", "src=\"", "Worker(\"", "new URL(\""];
        for (name, bytes) in site.files.iter().filter(|(name, _)| is_linked(name)) {
            let text = String::from_utf8_lossy(bytes);
            let urls = leads.iter().flat_map(|lead| text.split(lead).skip(1));
            let files = urls.filter_map(|rest| rest.split(['"', '?']).next());
            for file in files.filter(|file| file.ends_with(".js")) {
                assert!(site.files.contains_key(file), "{name} loads {file}");
            }
        }
    }

    /// WebKit runs a second entry module before the top-level `await` of a shared import has ended.
    #[test]
    fn a_page_has_one_entry_module() {
        for (name, page) in sources().assets.iter().filter(|(name, _)| is_page(name)) {
            assert_eq!(page.matches("<script type=\"module\"").count(), 1, "{name}");
        }
    }

    #[test]
    fn the_static_pages_of_an_older_build_are_linked_again() {
        let folder = tempfile::tempdir().unwrap();
        let page = folder.path().join("read/answers/a.html");
        let text = |site: &Site| {
            let (build, url) = (site.manifest.build(), site.manifest.url("read.css"));
            format!("<html data-build=\"{build}\"><link href=\"../../{url}\">")
        };
        let mut sources = sources();
        let old = site(&sources, "");
        old.write(folder.path()).unwrap();
        fs::create_dir_all(page.parent().unwrap()).unwrap();
        fs::write(&page, text(&old)).unwrap();

        sources.assets.get_mut("read.css").unwrap().push('\n');
        let new = site(&sources, "");
        new.write(folder.path()).unwrap();
        assert_eq!(read(&page).unwrap(), text(&new));
        assert!(!folder.path().join(old.manifest.url("read.css")).exists());
    }
}
