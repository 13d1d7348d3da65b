//! In-place edits of the words of a command, which may be a string or a list of YAML or JSON.

use std::ops::Range;

const QUOTES: [char; 2] = ['"', '\''];
/// The most words after the start of a line among which a word is looked for.
const WORDS_MAX: usize = 200;

/// The byte range of the 1-based line `number`, with its line end.
pub fn line(text: &str, number: usize) -> Option<Range<usize>> {
    let mut lines = text.split_inclusive('\n');
    let start: usize = lines.by_ref().take(number.checked_sub(1)?).map(str::len).sum();
    Some(start..start + lines.next()?.len())
}

pub fn spliced(text: &str, range: Range<usize>, new: &str) -> String {
    [&text[..range.start], new, &text[range.end..]].concat()
}

/// The words from the offset `start` on, without quotes, list markers and line continuations.
fn words(text: &str, mut start: usize) -> impl Iterator<Item = Range<usize>> {
    let is_gap = |c: char| c.is_whitespace() || ",[]\"';&|\\`=".contains(c);
    let all = std::iter::from_fn(move || {
        let first = start + text[start..].find(|c| !is_gap(c))?;
        start = text[first..].find(is_gap).map_or(text.len(), |length| first + length);
        Some(first..start)
    });
    all.filter(|word| &text[word.clone()] != "-").take(WORDS_MAX)
}

/// The first word that `matches`, in the line `number` or after it.
pub fn find(text: &str, number: usize, matches: impl Fn(&str) -> bool) -> Option<Range<usize>> {
    words(text, line(text, number)?.start).find(|word| matches(&text[word.clone()]))
}

/// The `count` words after `word`; `None` if a shell computes one of them.
pub fn after(text: &str, word: &Range<usize>, count: usize) -> Option<Vec<Range<usize>>> {
    let is_value = |word: &str| !word.starts_with("--") && !word.contains("$(");
    let values = words(text, word.end).take(count).filter(|word| is_value(&text[word.clone()]));
    Some(values.collect::<Vec<_>>()).filter(|values| values.len() == count)
}

/// The way in which a word is separated from the next.
#[derive(PartialEq)]
enum Style<'a> {
    Spaces,
    FlowList,
    /// Each item is a line with this prefix.
    BlockList(&'a str),
}

/// The range of `word` with its own quotes, and its style.
fn item<'a>(text: &'a str, word: &Range<usize>) -> (Range<usize>, Style<'a>) {
    let encloses = |&c: &char| text[..word.start].ends_with(c) && text[word.end..].starts_with(c);
    let width = usize::from(QUOTES.iter().any(encloses));
    let whole = word.start - width..word.end + width;
    let (before, rest) = (&text[..whole.start], &text[whole.end..]);
    let prefix = before.rsplit('\n').next().unwrap_or_default();
    let ends_line = rest.split(['\n', '#']).next().is_none_or(|rest| rest.trim().is_empty());
    if before.trim_end().ends_with(['[', ',']) && rest.trim_start().starts_with([']', ',']) {
        (whole, Style::FlowList)
    } else if prefix.trim() == "-" && ends_line {
        (whole, Style::BlockList(prefix))
    } else {
        (whole, Style::Spaces)
    }
}

/// Whether `word` begins a string or an item that has further words, as in `"--port 7000"`.
pub fn begins_string(text: &str, word: &Range<usize>) -> bool {
    let before = &text[..word.start];
    item(text, word).1 == Style::Spaces && (before.ends_with(QUOTES) || before.ends_with("- "))
}

/// Inserts `new` after `word`, in the style of its command.
pub fn insert(text: &str, word: &Range<usize>, new: &[String]) -> String {
    let (whole, style) = item(text, word);
    let written = |word: &String| match style {
        Style::Spaces => format!(" {word}"),
        Style::FlowList => format!(", \"{word}\""),
        Style::BlockList(prefix) => format!("\n{prefix}\"{word}\""),
    };
    spliced(text, whole.end..whole.end, &new.iter().map(written).collect::<String>())
}

/// Removes the words from `first` to `last`, and their line if nothing else is in it.
pub fn remove(text: &str, first: &Range<usize>, last: &Range<usize>) -> String {
    let ((first, style), end) = (item(text, first), item(text, last).0.end);
    let before = text[..first.start].trim_end();
    let kept = match style {
        Style::Spaces => before.trim_end_matches(['\\', '`']),
        Style::FlowList => before.trim_end_matches(','),
        Style::BlockList(_) => before.trim_end_matches('-'),
    };
    spliced(text, kept.trim_end().len()..end, "")
}

/// Appends to the line before `number` all lines from there on that begin with an argument.
pub fn join(text: &str, number: usize) -> Option<String> {
    let is_argument = |line: &str| {
        let word = line.split_whitespace().next().unwrap_or_default();
        word.starts_with("--") || word.trim_end_matches(':').contains(':')
    };
    let mut text = text.to_owned();
    for _ in 0..WORDS_MAX {
        let Some(next) = line(&text, number).filter(|next| is_argument(&text[next.clone()])) else {
            return Some(text);
        };
        let start = text[..next.start].trim_end().trim_end_matches(['\\', ' ']).len();
        let end = next.end - text[next].trim_start().len();
        text.replace_range(start..end, " ");
    }
    None
}
