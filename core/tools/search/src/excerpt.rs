//! The two lines of text under a hit, with the matching words marked.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use serde::Serialize;

use crate::tokenizer::{Token, Tokenizer};

/// The length of an excerpt, and of the text before its first match, in bytes.
const LENGTH_MAX: usize = 220;
const LEAD_MAX: usize = 70;
const ELLIPSIS: &str = "\u{2026}";

/// A piece of an excerpt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Span {
    /// Plain text.
    pub text: String,
    /// Whether the text is a word of the query.
    pub is_match: bool,
}

/// Cuts out the part of `text` that has the most distinct `terms`.
pub fn excerpt(text: &str, terms: &BTreeSet<String>, tokenizer: &Tokenizer) -> Vec<Span> {
    let mut matches = tokenizer.tokens(text);
    matches.retain(|token| terms.contains(&token.term));
    let mut spans = Vec::new();
    let mut push = |text: &str, is_match: bool| {
        spans.extend((!text.is_empty()).then(|| Span { text: text.to_owned(), is_match }));
    };
    let first = if text.len() > LENGTH_MAX { densest(&matches) } else { 0 };
    let earliest = text.ceil_char_boundary(first.saturating_sub(LEAD_MAX));
    let lead = &text[earliest..first];
    let after = |stop: &str| lead.rfind(stop).map(|at| at + stop.len());
    let mut at = match after(". ").max(after("。")) {
        Some(sentence) => earliest + sentence,
        None if earliest == 0 => 0,
        None => {
            push(ELLIPSIS, false);
            earliest + lead.find(' ').unwrap_or(0)
        }
    };
    let end = text.floor_char_boundary(at + LENGTH_MAX);
    for Token { range, .. } in matches {
        if range.start >= at && range.end <= end {
            push(&text[at..range.start], false);
            at = range.end;
            push(&text[range], true);
        }
    }
    push(&text[at..end], false);
    push(if end < text.len() { ELLIPSIS } else { "" }, false);
    spans
}

/// The byte offset of the match that is closely followed by the most distinct terms.
fn densest(matches: &[Token]) -> usize {
    let distinct = |first: usize| {
        let end = matches[first].range.start + LENGTH_MAX - LEAD_MAX;
        let near = matches[first..].iter().take_while(|token| token.range.end <= end);
        near.map(|token| &token.term).collect::<BTreeSet<_>>().len()
    };
    let best = (0..matches.len()).min_by_key(|&first| Reverse(distinct(first)));
    best.map_or(0, |first| matches[first].range.start)
}
