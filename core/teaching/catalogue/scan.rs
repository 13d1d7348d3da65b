//! Finds the lesson files of a checkout. A module of this crate's build script and of `xtask`, so
//! that the program and the site have the same catalogue.

use std::path::{Path, PathBuf};
use std::{fs, io};

use hashslot_base::Digest;

/// The folders below the root that hold the current texts, one for each of `KINDS`.
pub const FOLDERS: [&str; 4] =
    ["docs/lessons/en", "docs/lessons/levels", "docs/lessons/incidents", "docs/lessons/workshops"];
/// For each kind of text, its folder in a release, and the start of its names on the site.
const KINDS: [(&str, &str); 4] =
    [("lessons", ""), ("levels", "level-"), ("incidents", "incident-"), ("workshops", "workshop-")];

/// One version of a lesson.
pub struct LessonFile {
    pub id: String,
    pub file: String,
    /// The file name on the site, unique among all versions.
    pub site_name: String,
    pub source: String,
}

/// The current texts of each kind, and then the texts in `releases` that differ from them.
pub fn scan(root: &Path, releases: &Path) -> io::Result<[Vec<LessonFile>; 5]> {
    let mut tables: [Vec<LessonFile>; 5] = Default::default();
    for ((table, folder), (_, kind)) in tables.iter_mut().zip(FOLDERS).zip(KINDS) {
        *table = read_folder(&root.join(folder), kind)?;
    }

    for release in entries(releases)? {
        for (folder, kind) in KINDS {
            let folder = release.join(folder);
            if !folder.is_dir() {
                continue;
            }
            for lesson in read_folder(&folder, &format!("{}-{kind}", name_of(&release)))? {
                if !tables.iter().flatten().any(|known| known.source == lesson.source) {
                    tables[KINDS.len()].push(lesson);
                }
            }
        }
    }
    Ok(tables)
}

impl LessonFile {
    /// The start of the source, up to the end of the front matter.
    pub fn front(&self) -> &str {
        const END: &str = "\n---\n";
        self.source.find(END).map_or(&self.source, |at| &self.source[..at + END.len()])
    }

    /// The checksum that identifies the source in links. `hashslot-lab` verifies it.
    pub fn sum(&self) -> String {
        let mut digest = Digest::new();
        digest.bytes(self.source.as_bytes());
        format!("{:08x}", digest.value() as u32)
    }

    /// The URL of the source, relative to the web app.
    pub fn url(&self) -> String {
        format!("{}?{}", self.site_name, self.sum())
    }
}

/// Reads the files named `NUMBER-ID.md`; `prefix` precedes their names on the site.
fn read_folder(folder: &Path, prefix: &str) -> io::Result<Vec<LessonFile>> {
    let mut lessons = Vec::new();
    for path in entries(folder)? {
        let file = name_of(&path);
        let parts = file.strip_suffix(".md").and_then(|stem| stem.split_once('-'));
        let Some((_, id)) = parts.filter(|(number, _)| number.parse::<u16>().is_ok()) else {
            continue;
        };
        let source = fs::read_to_string(&path).map_err(|error| with_path(&path, &error))?;
        let (id, site_name) = (id.to_owned(), format!("{prefix}{file}"));
        lessons.push(LessonFile { id, file, site_name, source });
    }
    Ok(lessons)
}

/// Lists a folder, sorted by name.
fn entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder).map_err(|error| with_path(folder, &error))?;
    let mut paths = entries.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}

fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

fn with_path(path: &Path, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("cannot read {}: {error}", path.display()))
}
