//! Markdown fixes for CJK text, which has no spaces between words.
//!
//! CommonMark turns every line break into a space, and sees no emphasis in `**注意：**这个`,
//! because `**` between punctuation and a letter is not right-flanking.

use hashslot_base::is_cjk;
use pulldown_cmark::{CowStr, Event, Parser};

use super::markdown::extensions;

/// U+2060 WORD JOINER: invisible, and neither space nor punctuation, so CommonMark accepts an
/// adjacent `*` as an emphasis delimiter.
const JOINER: char = '\u{2060}';

/// Parses `source` into events, allowing emphasis next to CJK punctuation and dropping soft breaks
/// within CJK text.
pub(super) fn events(source: &str) -> Vec<Event<'static>> {
    let joined = with_joiners(source);
    let clean = |text: CowStr| CowStr::from(text.replace(JOINER, ""));
    let owned = |event: Event| match event {
        _ if joined.len() == source.len() => event.into_static(),
        Event::Text(text) => Event::Text(clean(text)),
        Event::Code(text) => Event::Code(clean(text)),
        Event::Html(text) => Event::Html(clean(text)),
        _ => event.into_static(),
    };
    let mut events: Vec<_> = Parser::new_ext(&joined, extensions()).map(owned).collect();
    let is_dropped = |at: usize| {
        let before = || events[..at].iter().rev().find_map(text_of)?.chars().next_back();
        let after = || events[at + 1..].iter().find_map(text_of)?.chars().next();
        events[at] == Event::SoftBreak && !needs_space(before(), after())
    };
    let mut dropped = (0..events.len()).map(is_dropped).collect::<Vec<_>>().into_iter();
    events.retain(|_| dropped.next() != Some(true));
    events
}

/// Appends a continuation line to a text.
pub(super) fn push_line(text: &mut String, line: &str) {
    if needs_space(text.chars().next_back(), line.chars().next()) {
        text.push(' ');
    }
    text.push_str(line);
}

fn text_of<'a>(event: &'a Event) -> Option<&'a str> {
    match event {
        Event::Text(text) | Event::Code(text) => Some(&**text).filter(|text| !text.is_empty()),
        Event::Start(_) | Event::End(_) => None,
        _ => Some(""),
    }
}

/// Whether a line break between two characters should become a space.
fn needs_space(before: Option<char>, after: Option<char>) -> bool {
    let Some((before, after)) = before.zip(after) else { return true };
    !(is_cjk_sign(before, after) || is_cjk_sign(after, before) || is_cjk(before) && is_cjk(after))
}

/// Whether `sign` is CJK punctuation. Curly quotes and dashes count if `neighbour` is CJK.
fn is_cjk_sign(sign: char, neighbour: char) -> bool {
    !sign.is_ascii()
        && !sign.is_alphanumeric()
        && !sign.is_whitespace()
        && (is_cjk(sign) || is_cjk(neighbour))
}

/// Inserts [`JOINER`] between CJK punctuation and a run of `*` with a letter on its other side.
fn with_joiners(source: &str) -> String {
    let mut joined = String::with_capacity(source.len());
    let mut rest = source;
    while let Some(at) = rest.find('*') {
        joined.push_str(&rest[..at]);
        let tail = rest[at..].trim_start_matches('*');
        let before = joined.chars().next_back().unwrap_or(' ');
        let after = tail.chars().next().unwrap_or(' ');
        joined.extend((is_cjk_sign(before, after) && after.is_alphanumeric()).then_some(JOINER));
        joined.push_str(&rest[at..rest.len() - tail.len()]);
        joined.extend((is_cjk_sign(after, before) && before.is_alphanumeric()).then_some(JOINER));
        rest = tail;
    }
    joined + rest
}

#[cfg(test)]
mod tests {
    use crate::format::Markdown;

    fn shown(source: &str) -> String {
        Markdown::parse(source).plain_text()
    }

    #[test]
    fn a_line_break_within_chinese_adds_no_space() {
        assert_eq!(
            shown("这是第一行，\n这是\n**第二**\n行。\nRedis"),
            "这是第一行，这是第二行。Redis"
        );
        assert_eq!(shown("one\ntwo 节点\n7000\n한국\n어"), "one two 节点 7000 한국 어");
    }

    #[test]
    fn emphasis_works_beside_chinese_punctuation() {
        assert_eq!(shown("键。**注意：**这个，是**“槽”**的"), "键。注意：这个，是“槽”的");
        assert_eq!(shown("键。**`k`**，`a：*b`"), "键。k，a：*b");
    }
}
