//! Splits text into index terms.
//!
//! | text | terms |
//! |---|---|
//! | an English word | its stem, or that of its synonym; none for a stop word |
//! | `MOVED` | also the word in capitals, so that a code is told from the verb |
//! | `MovedError` | also each part |
//! | `16,384` | the digits |
//! | `127.0.0.1:7000` | none |
//! | Chinese and Japanese, which have no spaces | each character, and each pair of neighbours |

use std::collections::{BTreeMap, BTreeSet};
use std::net::{Ipv4Addr, SocketAddrV4};
use std::ops::Range;

use rust_stemmers::{Algorithm, Stemmer};

use crate::words::{STOP_WORDS, SYNONYMS};

/// Longer words, in bytes, are checksums or encoded data.
const WORD_MAX: usize = 64;

/// An index term, and the bytes of the text that gave it.
pub struct Token {
    pub term: String,
    pub range: Range<usize>,
}

pub struct Tokenizer {
    stemmer: Stemmer,
    stop_words: BTreeSet<&'static str>,
    /// Maps a stem to the stem that stands for its group of synonyms.
    synonyms: BTreeMap<String, String>,
}

impl Tokenizer {
    pub fn new() -> Tokenizer {
        let stemmer = Stemmer::create(Algorithm::English);
        let mut synonyms = BTreeMap::new();
        for group in SYNONYMS {
            let stems: Vec<String> =
                group.split(' ').map(|word| stemmer.stem(word).into()).collect();
            synonyms.extend(stems.iter().map(|stem| (stem.clone(), stems[0].clone())));
        }
        Tokenizer { stemmer, stop_words: STOP_WORDS.split(' ').collect(), synonyms }
    }

    /// The tokens of a text, ordered by their start. Their ranges may overlap.
    pub fn tokens(&self, text: &str) -> Vec<Token> {
        let mut tokens = Vec::new();
        for range in words(text) {
            let word = &text[range.clone()];
            let terms = self.terms(word).into_iter();
            tokens.extend(terms.map(|term| Token { term, range: range.clone() }));
            let next = text[range.end..].chars().next().filter(|&next| is_ideograph(next));
            if let Some(next) = next.filter(|_| word.starts_with(is_ideograph)) {
                let range = range.start..range.end + next.len_utf8();
                tokens.push(Token { term: text[range.clone()].to_owned(), range });
            }
        }
        tokens
    }

    /// The main term of a word; `None` for a stop word.
    pub fn stem(&self, word: &str) -> Option<String> {
        let word = word.to_lowercase().replace(',', "");
        if self.stop_words.contains(word.as_str()) {
            return None;
        }
        let stem = self.stemmer.stem(&word);
        Some(self.synonyms.get(&*stem).cloned().unwrap_or_else(|| stem.into_owned()))
    }

    fn terms(&self, word: &str) -> Vec<String> {
        let mut terms = Vec::from_iter(self.stem(word));
        if word.len() > 2 && word.bytes().all(|byte| byte.is_ascii_uppercase()) {
            terms.push(word.to_owned());
        }
        terms.extend(camel_case_parts(word).into_iter().filter_map(|part| self.stem(part)));
        terms
    }
}

/// The byte ranges of the words of a text. Each ideograph is a word.
pub fn words(text: &str) -> Vec<Range<usize>> {
    let is_letter = |letter: char| letter.is_alphanumeric() && !is_ideograph(letter);
    let mut words = Vec::new();
    let mut end = 0;
    for (start, first) in text.char_indices().filter(|(_, letter)| letter.is_alphanumeric()) {
        if start < end {
            continue;
        }
        let rest = &text[start..];
        if let Some(length) = address_length(rest) {
            end = start + length;
            continue;
        }
        end = start + rest.find(|letter| !is_letter(letter)).unwrap_or(rest.len());
        end = end.max(start + first.len_utf8());
        while first.is_ascii_digit() && starts_with_thousands(&text[end..]) {
            end += ",000".len();
        }
        if end - start <= WORD_MAX {
            words.push(start..end);
        }
    }
    words
}

/// Whether this is a Han character or a kana.
fn is_ideograph(letter: char) -> bool {
    matches!(letter, '\u{3040}'..='\u{30ff}' | '\u{3400}'..='\u{9fff}' | '\u{f900}'..='\u{faff}')
}

fn starts_with_thousands(text: &str) -> bool {
    let digits = |rest: &str| rest.bytes().take_while(u8::is_ascii_digit).count();
    text.strip_prefix(',').is_some_and(|rest| digits(rest) == 3)
}

/// The length of the IPv4 address, with its port if any, at the start of `text`.
fn address_length(text: &str) -> Option<usize> {
    let is_part = |byte: &u8| byte.is_ascii_digit() || b".:".contains(byte);
    let length = text.bytes().take(WORD_MAX).take_while(is_part).count();
    let address = text[..length].trim_end_matches(['.', ':']);
    (address.parse::<Ipv4Addr>().is_ok() || address.parse::<SocketAddrV4>().is_ok())
        .then_some(length)
}

/// Splits `MovedError` into `Moved` and `Error`. Empty for a word of one part.
fn camel_case_parts(word: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    let mut start = 0;
    for (at, pair) in word.as_bytes().windows(2).enumerate() {
        if pair[0].is_ascii_lowercase() && pair[1].is_ascii_uppercase() {
            parts.push(&word[start..=at]);
            start = at + 1;
        }
    }
    if start > 0 {
        parts.push(&word[start..]);
    }
    parts
}
