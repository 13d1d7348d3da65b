//! The full-text index of a course: an inverted index from word stems to lessons.
//!
//! `web/static/lessons.js` queries it. The index carries the stemmer's parameters, so that the
//! script stems a query by the same rule. `xtask` includes this file, for the built-in lessons.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use serde_json::json;

/// The stemmer strips the first of these that leaves at least `STEM_MIN` characters.
const SUFFIXES: [&str; 10] = ["ions", "ence", "ion", "ing", "ies", "ed", "es", "e", "s", "y"];
const STEM_MIN: usize = 4;
/// Lengths of indexed words, in characters. Longer ones are node ids and checksums.
const WORD_LENGTH: RangeInclusive<usize> = 2..=24;

/// The stems of all words of a Markdown text, without numbers and embedded images.
pub fn stems(source: &str) -> BTreeSet<String> {
    let text = source.to_lowercase();
    text.split_whitespace()
        .filter(|chunk| !chunk.contains(";base64,"))
        .flat_map(|chunk| chunk.split(|c: char| !c.is_alphanumeric()))
        .filter(|word| word.starts_with(char::is_alphabetic))
        .filter(|word| WORD_LENGTH.contains(&word.chars().count()))
        .map(|word| stem(word).to_owned())
        .collect()
}

fn stem(word: &str) -> &str {
    let mut stems = SUFFIXES.iter().filter_map(|suffix| word.strip_suffix(suffix));
    stems.find(|stem| stem.chars().count() >= STEM_MIN).unwrap_or(word)
}

/// The index as JSON; a lesson is named by its position in `lessons`. Stems are alphanumeric, so
/// the result needs no escaping inside a `<script>` element.
pub fn index<'a>(lessons: impl Iterator<Item = &'a BTreeSet<String>>) -> String {
    let mut stems: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (position, lesson) in lessons.enumerate() {
        for stem in lesson {
            stems.entry(stem).or_default().push(position);
        }
    }
    json!({ "stemMin": STEM_MIN, "stems": stems, "suffixes": SUFFIXES }).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forms_of_a_word_share_a_stem() {
        assert_eq!(Vec::from_iter(stems("Evict, evicts; `evicted` EVICTION")), ["evict"]);
        assert_eq!(Vec::from_iter(stems("cache caches caching")), ["cach"]);
    }

    #[test]
    fn markup_numbers_and_images_are_not_indexed() {
        let text = "</script> 7000 ![x](data:image/png;base64,ab/cd+ef) Gr\u{f6}\u{df}t";
        assert_eq!(Vec::from_iter(stems(text)), ["gr\u{f6}\u{df}t", "script"]);
    }
}
