//! Compares the PO files in `docs/translations` with the English source, and updates them.

mod merge;
mod scripts;
mod source;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::{fmt, fs};

use hashslot_translation::{
    Domain, Language, Mismatch, Translation, WORDINGS_CONTEXT, message_mismatch,
    paragraph_mismatch, po,
};
use polib::catalog::Catalog;
use polib::message::MessageView;

use crate::root;
pub use merge::merge;
pub use source::{Entry, Key, entries};

/// A fault of one entry of a PO file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding {
    /// The source has this text, and its translation is absent, empty or fuzzy.
    Missing(String),
    /// The source no longer has this text.
    Stale(String),
    /// The translation of this text differs from it in more than words.
    Wrong(String, Mismatch),
}

impl fmt::Display for Finding {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Finding::Missing(text) => write!(formatter, "missing: {text}"),
            Finding::Stale(text) => write!(formatter, "stale: {text}"),
            Finding::Wrong(text, mismatch) => write!(formatter, "wrong, {mismatch}: {text}"),
        }
    }
}

/// The path of a PO file in the repository.
pub fn path(language: &Language, domain: Domain) -> PathBuf {
    root().join("docs/translations").join(language.tag).join(domain.file())
}

/// Loads all PO files of a language.
pub fn load(language: &'static Language) -> Translation {
    let mut translation = Translation::new(language);
    for domain in Domain::ALL {
        let text = fs::read_to_string(path(language, domain)).expect("the PO file exists");
        translation.add(domain, &text).expect("the PO file is valid");
    }
    translation
}

/// Reads a PO file; one that does not exist is empty. The error names the file.
pub fn read(language: &Language, domain: Domain) -> Result<Catalog, String> {
    let path = path(language, domain);
    let failed = |error: &dyn fmt::Display| format!("{}: {error}", path.display());
    if !path.exists() {
        return Ok(merge::empty(language));
    }
    let text = fs::read_to_string(&path).map_err(|error| failed(&error))?;
    po::parse(&text).map_err(|error| failed(&error))
}

/// Compares a PO file with the `entries` that the source has for its domain.
pub fn compare(domain: Domain, entries: &[Entry], catalog: &Catalog) -> Vec<Finding> {
    let done = || catalog.messages().filter(|old| old.is_translated() && !old.is_fuzzy());
    let translated: BTreeSet<Key> = done().map(Key::of).collect();
    let wanted: BTreeSet<&Key> = entries.iter().map(|entry| &entry.key).collect();
    let missing = entries.iter().filter(|entry| !translated.contains(&entry.key));
    let stale = translated.iter().filter(|key| !wanted.contains(key));
    let wrong =
        done().filter_map(|old| Some(Finding::Wrong(old.msgid().into(), mismatch(domain, old)?)));
    (missing.map(|entry| Finding::Missing(entry.key.text.clone())))
        .chain(stale.map(|key| Finding::Stale(key.text.clone())))
        .chain(wrong)
        .collect()
}

fn mismatch(domain: Domain, entry: &dyn MessageView) -> Option<Mismatch> {
    let key = entry.msgid();
    match (entry.msgid_plural(), entry.msgstr_plural(), entry.msgstr()) {
        _ if entry.msgctxt() == Some(WORDINGS_CONTEXT) => None,
        (Ok(plural), Ok(forms), _) => {
            forms.iter().find_map(|form| message_mismatch(&[key, plural], form))
        }
        (.., text) if domain.is_prose() => paragraph_mismatch(key, text.ok()?),
        (.., text) => message_mismatch(&[key], text.ok()?),
    }
}
