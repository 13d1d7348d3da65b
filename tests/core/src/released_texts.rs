//! The built-in texts of each release.
//!
//! The product must ship these texts, so the tests keep no copy. A release has only `texts.txt`, a
//! list of checksums, and a text is found by its checksum wherever the product stores it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use sha2::{Digest, Sha256};

use crate::files::{entries, name_of};
use crate::released::{read, releases};
use crate::root;

/// The name of a release's list, which has the format of `sha256sum`.
pub const LIST: &str = "texts.txt";

/// The folders with the texts that have changed since their release.
pub const ARCHIVES: [&str; 2] = ["core/teaching/catalogue/released", "core/tools/pages/released"];
const CURRENT: &str = "docs/lessons";

/// A line of a release's list.
#[derive(Debug)]
pub struct ReleasedText {
    pub release: String,
    /// The kind of text, such as `lessons` or `answers`.
    pub kind: String,
    pub file: String,
    pub checksum: String,
}

impl ReleasedText {
    /// Every file of the product that holds this text.
    pub fn copies(&self) -> &'static [PathBuf] {
        static BY_CHECKSUM: LazyLock<BTreeMap<String, Vec<PathBuf>>> = LazyLock::new(index);
        BY_CHECKSUM.get(&self.checksum).map_or(&[], Vec::as_slice)
    }

    pub fn path(&self) -> &'static Path {
        self.copies().first().unwrap_or_else(|| panic!("this text is lost: {self:?}"))
    }

    pub fn source(&self) -> String {
        read(self.path())
    }
}

/// The texts of all releases.
pub fn all() -> Vec<ReleasedText> {
    let mut texts = Vec::new();
    for folder in releases() {
        for line in read(&folder.join(LIST)).lines() {
            let (checksum, name) = line.split_once("  ").expect("a checksum and a name");
            let (kind, file) = name.split_once('/').expect("a kind and a file");
            texts.push(ReleasedText {
                release: name_of(&folder),
                kind: kind.to_owned(),
                file: file.to_owned(),
                checksum: checksum.to_owned(),
            });
        }
    }
    texts
}

/// The texts of one kind in one release.
pub fn of(release: &str, kind: &str) -> Vec<ReleasedText> {
    let mut texts = all();
    texts.retain(|text| text.release == release && text.kind == kind);
    assert!(!texts.is_empty(), "{release} has no {kind}");
    texts
}

/// The lesson `file` of a release.
pub fn lesson(release: &str, file: &str) -> ReleasedText {
    let found = of(release, "lessons").into_iter().find(|text| text.file == file);
    found.unwrap_or_else(|| panic!("{release} has no lesson {file}"))
}

/// The checksum of a text, as the lists state it.
pub fn checksum(source: &str) -> String {
    Sha256::digest(source).iter().map(|byte| format!("{byte:02x}")).collect()
}

/// The Markdown files in a folder of the repository, at any depth.
pub fn files_below(folder: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    let mut waiting = vec![root().join(folder)];
    while let Some(path) = waiting.pop() {
        if path.is_dir() {
            waiting.extend(entries(path));
        } else if path.extension().is_some_and(|extension| extension == "md") {
            files.push(path);
        }
    }
    files
}

fn index() -> BTreeMap<String, Vec<PathBuf>> {
    let mut by_checksum = BTreeMap::<_, Vec<_>>::new();
    for path in [CURRENT].into_iter().chain(ARCHIVES).flat_map(files_below) {
        by_checksum.entry(checksum(&read(&path))).or_default().push(path);
    }
    by_checksum
}
