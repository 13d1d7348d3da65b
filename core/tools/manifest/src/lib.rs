//! The manifest of a site: the URL, the content hash and the size of each file of the web app.
//!
//! Files of two builds must never run together. A script, style sheet or module therefore has the
//! hash of its contents in its name, and refers to others by such names. A server answers that name
//! with the right bytes, or not at all. The manifest is named in the same way, and its hash is the
//! *build ID*, which each page states in `data-build`.

#![warn(missing_docs)]

use std::collections::BTreeMap;

use hashslot_base::Digest;
use serde::{Deserialize, Serialize};

/// The build ID of an empty manifest. The site task replaces it in the committed pages.
pub const UNBUILT: &str = "BUILD_OF_THE_SITE";
/// An empty file that marks the site of `make run`, whose modules are too large to publish.
pub const QUICK_MARK: &str = ".quick";
const HASH_DIGITS: usize = 16;

/// The files of one build, by the names that they have in the sources.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Manifest(BTreeMap<String, Entry>);

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Entry {
    url: String,
    hash: String,
    bytes: usize,
    offline: Offline,
}

/// When a browser stores a file for offline use.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Offline {
    /// For every reader.
    Always,
    /// For a reader of the language with this tag.
    Language(String),
    /// For a learner who has opened the lesson with this ID.
    Lesson(String),
    /// The file is of no use without the network.
    Never,
}

impl Manifest {
    /// Adds a file whose name gets the hash of its contents, and returns that name.
    pub fn add_hashed(&mut self, name: &str, contents: &[u8], offline: Offline) -> String {
        let url = hashed_name(name, &content_hash(contents));
        self.add_at(name, &url, contents, offline);
        url
    }

    /// Adds a file that keeps its name, such as a page, or a text that people edit on a site.
    pub fn add_plain(&mut self, name: &str, contents: &[u8], offline: Offline) {
        self.add_at(name, name, contents, offline);
    }

    /// Adds a file with a URL of its own. One that differs from `name` must change with the file.
    pub fn add_at(&mut self, name: &str, url: &str, contents: &[u8], offline: Offline) {
        let (url, hash) = (url.to_owned(), content_hash(contents));
        self.0.insert(name.to_owned(), Entry { url, hash, bytes: contents.len(), offline });
    }

    /// The URL of a file, relative to the site. That of an unlisted file is its name.
    pub fn url<'a>(&'a self, name: &'a str) -> &'a str {
        self.0.get(name).map_or(name, |entry| &entry.url)
    }

    /// The name and the URL of each file.
    pub fn urls(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, entry)| (name.as_str(), entry.url.as_str()))
    }

    /// The build ID: a hash of all entries.
    pub fn build(&self) -> String {
        if self.0.is_empty() {
            return UNBUILT.to_owned();
        }
        let mut digest = Digest::new();
        for Entry { url, hash, offline, .. } in self.0.values() {
            digest.bytes(url.as_bytes());
            digest.bytes(hash.as_bytes());
            digest.word(u64::from(*offline == Offline::Always));
        }
        hex(digest)
    }

    /// The name of the manifest's own file. `web/static/manifest.js` derives it in the same way.
    pub fn file_name(&self) -> String {
        hashed_name("manifest.json", &self.build())
    }

    /// Whether `name` is the file of some manifest.
    pub fn is_file_name(name: &str) -> bool {
        name.starts_with("manifest.") && name.ends_with(".json") && has_hash(name)
    }

    /// The contents of the manifest's own file.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a manifest is plain data")
    }

    /// Reads the output of [`Manifest::to_json`]; `None` for any other text.
    pub fn from_json(json: &[u8]) -> Option<Manifest> {
        serde_json::from_slice(json).ok()
    }
}

/// Hashes the contents of a file.
pub fn content_hash(contents: &[u8]) -> String {
    let mut digest = Digest::new();
    digest.bytes(contents);
    hex(digest)
}

/// Whether a file name has a content hash, so that a cache may keep the file for good.
pub fn has_hash(name: &str) -> bool {
    let is_hash = |part: &str| {
        part.len() == HASH_DIGITS && part.bytes().all(|digit| digit.is_ascii_hexdigit())
    };
    name.rsplit('.').nth(1).is_some_and(is_hash)
}

fn hex(digest: Digest) -> String {
    format!("{:0HASH_DIGITS$x}", digest.value())
}

fn hashed_name(name: &str, hash: &str) -> String {
    let (stem, extension) = name.rsplit_once('.').expect("a file of the site has an extension");
    format!("{stem}.{hash}.{extension}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn manifest(script: &str) -> Manifest {
        let mut manifest = Manifest::default();
        manifest.add_hashed("page.js", script.as_bytes(), Offline::Always);
        manifest.add_hashed("lab.css", b"p {}", Offline::Always);
        manifest.add_plain("levels.zh-Hans.po", b"", Offline::Language("zh-Hans".to_owned()));
        manifest
    }

    #[test]
    fn a_change_renames_its_own_file_and_the_manifest_and_no_other() {
        let (old, new) = (manifest("one"), manifest("two"));
        assert_ne!(old.url("page.js"), new.url("page.js"));
        assert_ne!(old.file_name(), new.file_name());
        assert_eq!(old.url("lab.css"), new.url("lab.css"));

        assert!(has_hash(new.url("page.js")) && !has_hash(new.url("levels.zh-Hans.po")));
        assert!(Manifest::is_file_name(&new.file_name()));
        assert!(!Manifest::is_file_name("manifest.json"));
    }

    #[test]
    fn a_manifest_that_is_read_again_has_the_same_build() {
        let written = manifest("one");
        let read = Manifest::from_json(written.to_json().as_bytes()).unwrap();
        assert_eq!(read.build(), written.build());
    }
}
