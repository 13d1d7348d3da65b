//! Turns a typed query into terms of the index: completes, corrects and joins its words.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::tokenizer::{Token, Tokenizer, words};
use crate::words::IDEOGRAPH_WORDS;

/// The number of occurrences of each term in the index.
pub type Vocabulary = BTreeMap<String, usize>;

/// The rest of a longer query, such as a pasted stack trace, is ignored. In characters.
const QUERY_MAX: usize = 400;
/// In a query of at most this many words, `ask` also finds the code `ASK`.
const KEYWORDS_MAX: usize = 3;
/// The least length of a term that is completed, and of one that is corrected.
const PREFIX_MIN: usize = 3;
const TYPO_MIN: usize = 5;

/// The terms of `query` that occur in the index.
pub fn terms(query: &str, tokenizer: &Tokenizer, vocabulary: &Vocabulary) -> BTreeSet<String> {
    let query: String = query.chars().take(QUERY_MAX).collect();
    let mut terms = BTreeSet::new();
    for token in without_parts_of_words(tokenizer.tokens(&query), vocabulary) {
        let is_being_typed = token.range.end == query.len();
        terms.extend(match vocabulary.contains_key(&token.term) {
            true => Some(token.term),
            false => nearest(&token.term, is_being_typed, vocabulary),
        });
    }
    let words: Vec<&str> = words(&query).into_iter().map(|range| &query[range]).collect();
    // Compounds, such as `fail over` and `cross-slot`. "Redis Cluster" is not `RedisCluster`.
    let pairs = words.windows(2).filter(|pair| !pair[0].eq_ignore_ascii_case("redis"));
    let joined = pairs.filter_map(|pair| tokenizer.stem(&pair.concat()));
    let keywords = words.iter().filter(|_| words.len() <= KEYWORDS_MAX);
    let codes = keywords.map(|word| word.to_uppercase());
    terms.extend(joined.chain(codes).filter(|term| vocabulary.contains_key(term)));
    terms
}

/// Drops each ideograph that is part of a known pair, unless it is also a word by itself.
fn without_parts_of_words(mut tokens: Vec<Token>, vocabulary: &Vocabulary) -> Vec<Token> {
    let known = tokens.iter().filter(|token| vocabulary.contains_key(&token.term));
    let known: Vec<Range<usize>> = known.map(|token| token.range.clone()).collect();
    tokens.retain(|Token { term, range }| {
        let is_around = |other: &Range<usize>| other.start <= range.start && range.end <= other.end;
        IDEOGRAPH_WORDS.contains(term.as_str())
            || !known.iter().any(|other| other != range && is_around(other))
    });
    tokens
}

/// The most frequent term that completes an unknown one, or else differs from it by one edit.
fn nearest(term: &str, is_being_typed: bool, vocabulary: &Vocabulary) -> Option<String> {
    let most_frequent = |is_near: &dyn Fn(&str) -> bool| {
        let near = vocabulary.iter().filter(|(known, _)| is_near(known));
        near.min_by_key(|(_, count)| Reverse(**count)).map(|(known, _)| known.clone())
    };
    let can_complete = is_being_typed && term.len() >= PREFIX_MIN;
    let can_correct = term.len() >= TYPO_MIN && term.bytes().all(|byte| byte.is_ascii_lowercase());
    let is_typo = |known: &str| {
        known.len().abs_diff(term.len()) <= 1
            && known.bytes().next() == term.bytes().next()
            && strsim::osa_distance(known, term) == 1
    };
    most_frequent(&|known| can_complete && known.starts_with(term))
        .or_else(|| most_frequent(&|known| can_correct && is_typo(known)))
}
