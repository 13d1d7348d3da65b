//! Sentences: translatable descriptions of events.
//!
//! A sentence is a template key and its fields. Each language is a table of templates (see
//! [`super::english`]), so a translation is another table. A field is an already formatted name or
//! number.

use serde::{Deserialize, Serialize};

use super::english;

/// A table of `(key, template)` pairs, sorted by key.
pub type TemplateTable = &'static [(&'static str, &'static str)];

/// A language-independent message: a template key and its fields.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sentence {
    /// The template's key.
    pub key: String,
    /// The fields by name.
    pub fields: Vec<(String, String)>,
}

impl Sentence {
    /// Creates a sentence for the template `key`, without fields.
    pub fn new(key: &str) -> Sentence {
        Sentence { key: key.to_owned(), fields: Vec::new() }
    }

    /// Adds a field.
    pub fn with(mut self, name: &str, value: impl ToString) -> Sentence {
        self.fields.push((name.to_owned(), value.to_string()));
        self
    }

    /// Renders the sentence in English. A value is never searched for fields, since it can be a
    /// key such as `{node}:lock`.
    pub fn english(&self) -> String {
        let mut pieces = english::template(&self.key).unwrap_or(&self.key).split('{');
        let mut text = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let filled = piece.split_once('}').and_then(|(name, rest)| {
                let (_, value) = self.fields.iter().find(|(known, _)| known == name)?;
                Some([value.as_str(), rest])
            });
            text.extend(filled.unwrap_or(["{", piece]));
        }
        text
    }
}

/// Formats milliseconds for display: `640 ms`, `2.1 s`.
pub fn format_ms(millis: u64) -> String {
    match millis {
        0..1_000 => format!("{millis} ms"),
        _ => format!("{}.{} s", millis / 1_000, millis % 1_000 / 100),
    }
}

/// Returns the age of an event, or `None` if it never happened. As in Redis, its time is 0 then, so
/// its age counts from 1970.
pub(super) fn known_age(age_ms: u64) -> Option<u64> {
    const NEVER_MS: u64 = 1_000_000_000_000;
    (age_ms < NEVER_MS).then_some(age_ms)
}

/// Formats a size for display, with binary units: `256 KB`, `1.5 GB`.
pub fn format_bytes(bytes: u64) -> String {
    let units = [("GB", 30), ("MB", 20), ("KB", 10)];
    let Some((unit, shift)) = units.into_iter().find(|(_, shift)| bytes >> shift > 0) else {
        return format!("{bytes} B");
    };
    match ((u128::from(bytes) * 10) >> shift) as u64 {
        tenths @ ..100 if tenths % 10 > 0 => format!("{}.{} {unit}", tenths / 10, tenths % 10),
        tenths => format!("{} {unit}", tenths / 10),
    }
}

/// Formats a count with its noun: `1 vote`, `2 votes`.
pub fn counted(count: u64, noun: &str) -> String {
    if count == 1 { format!("1 {noun}") } else { format!("{count} {noun}s") }
}
