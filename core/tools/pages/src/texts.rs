//! The embedded texts: short answers, the glossary, and recordings of real servers.

use hashslot_lab::reading::{Collection, PageId};

/// The names and the contents of a folder's files.
type Table = &'static [(&'static str, &'static str)];

include!(concat!(env!("OUT_DIR"), "/texts.rs"));

/// The lesson file of a built-in answer, false claim or error.
#[derive(Clone, Debug)]
pub struct AnswerText {
    /// The page that is made from the file.
    pub id: PageId,
    /// The file name, which starts with a number.
    pub file: &'static str,
    /// The Markdown source.
    pub source: &'static str,
}

/// Iterates over the answers, the false claims and the errors, each sorted by number.
pub fn answer_texts() -> impl Iterator<Item = AnswerText> {
    texts_of([ANSWERS, CLAIMS, ERRORS])
}

/// Iterates over the texts that have changed since a release, each with the commit of that release.
pub fn released_answers() -> impl Iterator<Item = (&'static str, AnswerText)> {
    RELEASED.iter().flat_map(|&(commit, tables)| texts_of(tables).map(move |text| (commit, text)))
}

fn texts_of(tables: [Table; 3]) -> impl Iterator<Item = AnswerText> {
    let collections = [Collection::Answers, Collection::Claims, Collection::Errors];
    collections.into_iter().zip(tables).flat_map(|(collection, table)| {
        table.iter().filter_map(move |&(file, source)| {
            let (_, name) = file.strip_suffix(".md")?.split_once('-')?;
            Some(AnswerText { id: PageId::new(collection, name), file, source })
        })
    })
}

/// The contents of a file in `core/tools/pages/recordings`.
pub fn recording(file: &str) -> Option<&'static str> {
    RECORDINGS.iter().find(|(name, _)| *name == file).map(|(_, text)| *text)
}
