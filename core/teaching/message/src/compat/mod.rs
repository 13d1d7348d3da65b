//! Compatibility with the earlier `Sentence` format: a key and string fields, without a template.
//!
//! `templates.tsv` maps each released key to its English template, for programs that build a
//! sentence from a key or read one from JSON. Sentences made by hashslot carry their own template.

#![allow(deprecated, missing_docs)]

use std::sync::LazyLock;

use serde::{Deserialize, Serialize};

use crate::{Arg, Message, Sentence, Template};

#[deprecated(note = "a `Sentence` carries its template")]
pub static TEMPLATES: LazyLock<Vec<(&str, &str)>> = LazyLock::new(|| {
    include_str!("templates.tsv").lines().filter_map(|line| line.split_once('\t')).collect()
});

#[deprecated(note = "a `Sentence` carries its template")]
pub fn template(key: &str) -> Option<&'static str> {
    let index = TEMPLATES.binary_search_by_key(&key, |&(key, _)| key).ok()?;
    Some(TEMPLATES[index].1)
}

#[deprecated(note = "a `Sentence` carries its template")]
pub fn tables() -> impl Iterator<Item = &'static [(&'static str, &'static str)]> {
    std::iter::once(TEMPLATES.as_slice())
}

#[deprecated(note = "makes a plural by adding an s, which cannot be translated")]
pub fn counted(count: u64, noun: &str) -> String {
    if count == 1 { format!("1 {noun}") } else { format!("{count} {noun}s") }
}

#[doc(hidden)]
impl Sentence {
    /// Adds a field that the template does not use, to keep the JSON output backward compatible.
    pub fn with_released_field(
        mut self,
        index: usize,
        name: &'static str,
        value: &str,
    ) -> Sentence {
        self.message.args.insert(index, (name.into(), Arg::verbatim(value)));
        Sentence::keyed(self.key, self.message)
    }

    #[deprecated(note = "knows only the released keys")]
    pub fn new(key: &str) -> Sentence {
        let text = template(key).map_or_else(|| key.to_owned().into(), Into::into);
        Sentence::keyed(
            key,
            Message { template: Box::new(Template::Single(text)), args: Vec::new() },
        )
    }

    #[deprecated(note = "its value is not typed")]
    pub fn with(mut self, name: &str, value: impl ToString) -> Sentence {
        let value = value.to_string();
        self.message.args.push((name.to_owned().into(), Arg::Verbatim(value.clone())));
        self.fields.push((name.to_owned(), value));
        self
    }
}

/// A sentence in JSON.
#[derive(Serialize, Deserialize)]
pub(crate) struct SentenceJson {
    key: String,
    fields: Vec<(String, String)>,
}

impl From<&Sentence> for SentenceJson {
    fn from(sentence: &Sentence) -> SentenceJson {
        SentenceJson { key: sentence.key.clone(), fields: sentence.fields.clone() }
    }
}

impl From<SentenceJson> for Sentence {
    fn from(json: SentenceJson) -> Sentence {
        let add = |sentence: Sentence, (name, value): &(String, String)| sentence.with(name, value);
        json.fields.iter().fold(Sentence::new(&json.key), add)
    }
}
