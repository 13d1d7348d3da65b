//! Splits a lesson's body into interactive (live) blocks and the prose between them.

use std::ops::{Range, RangeInclusive};

use hashslot_base::TextError;
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};
use serde::{Deserialize, Serialize};

use super::diagnostic::Diagnostics;
use super::markdown::{Markdown, extensions};
use super::names::Names;
use super::{Block, Prose, goal, incident, lab, look, normalize, predict, quiz, task};

/// A fenced interactive block: its attributes and its lines.
pub(super) struct Fence<'a> {
    /// The 1-based line number of the opening fence.
    pub line: usize,
    /// The targets on which the block can run.
    pub place: BlockTarget,
    /// Whether the info string has the word `setup`.
    pub is_setup: bool,
    /// The number after `version=`, or else 1.
    pub version: u32,
    /// The lines between the fences; the first is line `line + 1` of the file.
    pub lines: Vec<&'a str>,
}

/// A line of an interactive block, with its 1-based line number in the file.
#[derive(Clone, Copy)]
pub(crate) struct SourceLine<'a> {
    pub number: usize,
    pub text: &'a str,
}

impl<'a> Fence<'a> {
    pub fn rows(&self) -> impl Iterator<Item = SourceLine<'a>> + '_ {
        let first = self.line + 1;
        let lines = self.lines.iter().enumerate();
        lines.map(move |(index, &text)| SourceLine { number: first + index, text })
    }
}

/// The targets on which a `lab` block can run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BlockTarget {
    /// The simulator or a real cluster.
    Anywhere,
    /// `on=simulator`: a real cluster cannot reproduce the block.
    Simulator,
}

/// Info-string attribute of a `lab` block that runs automatically.
const SETUP: &str = "setup";

type Read = fn(&Fence, &mut Diagnostics, &mut Names) -> Option<Block>;

/// The interactive block kinds: the first word of the info string, and the block's parser.
const KINDS: &[(&str, Read)] = &[
    ("lab", lab::read),
    ("predict", predict::read),
    ("quiz", quiz::read),
    ("look", look::read),
    ("goal", goal::read),
    ("incident", incident::read),
    // Not `task`: released lessons may have plain code blocks with that tag.
    ("level-task", task::read),
    ("level-challenge", task::read_challenge),
];

/// The first words of the info strings of interactive blocks.
pub(crate) fn kind_names() -> impl Iterator<Item = &'static str> {
    KINDS.iter().map(|(name, _)| *name)
}

/// Parses the lesson body, which starts at the 0-based line `body`.
pub(super) fn read(body: usize, diagnostics: &mut Diagnostics, names: &mut Names) -> Vec<Block> {
    let source = markdown(diagnostics.lines().iter().skip(body).copied());
    let line_ends: Vec<usize> = source.match_indices('\n').map(|(at, _)| at).collect();
    let line_at = |byte: usize| body + line_ends.partition_point(|&end| end < byte) + 1;
    let mut blocks = Vec::new();
    let mut prose_from = 0;
    for found in fences(&source) {
        let line = line_at(found.range.start);
        let Some((kind, read)) = kind_of(&found, line, diagnostics) else {
            continue;
        };
        blocks.extend(prose(&source, prose_from..found.range.start, line_at));
        prose_from = found.range.end;
        let Some(fence) = open(&found, line, diagnostics) else {
            continue;
        };
        let lines = normalize::live_lines(kind, &fence.lines);
        let fence = Fence { lines: lines.iter().map(String::as_str).collect(), ..fence };
        blocks.extend(read(&fence, diagnostics, names));
    }
    blocks.extend(prose(&source, prose_from..source.len(), line_at));
    blocks
}

/// Returns the 1-based lines of each paragraph, list or other top-level element of a body that
/// starts at the 0-based line `body`.
pub fn extents(text: &str, body: usize) -> Vec<RangeInclusive<usize>> {
    let source = markdown(text.lines().skip(body));
    let line_ends: Vec<usize> = source.match_indices('\n').map(|(at, _)| at).collect();
    let line_at = |byte: usize| body + line_ends.partition_point(|&end| end < byte) + 1;
    let (mut found, mut end) = (Vec::new(), 0);
    for (_, range) in Parser::new_ext(&source, extensions()).into_offset_iter() {
        if range.start >= end {
            end = range.end;
            found.push(line_at(range.start)..=line_at(source[..end].trim_end().len()));
        }
    }
    found
}

/// Joins lines into one text, normalizing block markers to ASCII.
fn markdown<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    lines.map(normalize::markdown_line).collect::<Vec<_>>().join("\n")
}

/// A fenced code block found by the Markdown parser.
struct RawFence {
    /// The block's byte range, including its fences.
    range: Range<usize>,
    info: String,
    /// Nesting depth in lists and quotes.
    depth: usize,
}

fn fences(source: &str) -> Vec<RawFence> {
    let mut found = Vec::new();
    let mut depth = 0usize;
    for (event, range) in Parser::new_ext(source, extensions()).into_offset_iter() {
        match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => {
                let info = info.into_string();
                found.push(RawFence { range, info, depth });
                depth += 1;
            }
            Event::Start(_) => depth += 1,
            Event::End(_) => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    found
}

/// Returns the name and parser of an interactive block. Returns `None` for other blocks, and
/// reports one that is nested in a list or quote.
fn kind_of(
    found: &RawFence,
    line: usize,
    diagnostics: &mut Diagnostics,
) -> Option<(&'static str, Read)> {
    let word = found.info.split_whitespace().next()?;
    let Some((name, read)) = KINDS.iter().find(|(name, _)| *name == word) else {
        report_near_miss(word, line, diagnostics);
        return None;
    };
    if found.depth > 0 {
        let message = format!("a `{name}` block cannot be in a list or a quote");
        diagnostics.add_line(line, message, "put its fences at the left margin");
        return None;
    }
    Some((name, *read))
}

/// Reports near misses such as `Lab` or `labs`, which would otherwise silently be plain code
/// blocks.
fn report_near_miss(word: &str, line: usize, diagnostics: &mut Diagnostics) {
    let lower = word.to_ascii_lowercase();
    let singular = lower.strip_suffix('s').unwrap_or(&lower);
    if KINDS.iter().any(|(name, _)| *name == singular || *name == lower) {
        let message = format!("`{word}` is not a live block");
        let length = word.chars().count();
        let column = column_of(diagnostics.lines()[line - 1], word);
        let help = format!("did you mean `{singular}`?");
        diagnostics.add(line, TextError::new(column, length, message, help));
    }
}

fn column_of(text: &str, word: &str) -> usize {
    let before = text.find(word).map_or("", |index| &text[..index]);
    before.chars().count() + 1
}

/// Extracts an interactive block's lines and attributes. Reports an error and returns `None` if the
/// block is unclosed or an attribute is unknown.
fn open<'a>(found: &RawFence, line: usize, diagnostics: &mut Diagnostics<'a>) -> Option<Fence<'a>> {
    let opening = diagnostics.lines()[line - 1];
    let indent = opening.len() - opening.trim_start().len();
    let mark = opening.trim_start().chars().next().unwrap_or('`');
    let width = opening.trim_start().chars().take_while(|&c| c == mark).count();
    let is_closing = |text: &str| {
        let text = text.trim();
        text.len() >= width && text.chars().all(|c| c == mark)
    };
    let rest = &diagnostics.lines()[line..];
    let end = rest.iter().position(|text| is_closing(text) || opens_block(text, mark, width));
    let Some(count) = end.filter(|&count| is_closing(rest[count])) else {
        let fence = mark.to_string().repeat(width);
        let (message, help) = match end {
            None => {
                ("this block is never closed".to_owned(), format!("end it with a line {fence}"))
            }
            Some(count) => (
                format!("this block is not closed before line {} begins another", line + 1 + count),
                format!("end it with a line {fence}; if that line is output, write \\ before it"),
            ),
        };
        diagnostics.add_line(line, message, help);
        return None;
    };
    let is_blank = |c: char| c == ' ';
    let lines = rest[..count].iter().map(|text| {
        let blanks = text.len() - text.trim_start_matches(is_blank).len();
        &text[indent.min(blanks)..]
    });
    let lines = lines.collect();
    let place = parse_target(found, line, diagnostics)?;
    let is_setup = found.info.split_whitespace().any(|word| word == SETUP);
    let version = found.info.split_whitespace().find_map(version_in).unwrap_or(1);
    Some(Fence { line, place, is_setup, version, lines })
}

/// Whether `text` would open a fenced block if the enclosing one were closed.
fn opens_block(text: &str, mark: char, width: usize) -> bool {
    let fence = text.trim_start();
    let info = fence.trim_start_matches(mark);
    let is_indented = text.len() - fence.len() > 3;
    fence.len() - info.len() >= width
        && !is_indented
        && !info.trim().is_empty()
        && !info.contains('`')
}

/// Returns the 1-based line of the last top-level fenced block, of any kind, if that block is
/// unclosed.
pub(super) fn unclosed(source: &str) -> Option<usize> {
    let source = markdown(source.lines());
    let last = fences(&source).into_iter().rfind(|found| found.depth == 0)?;
    let text = source[last.range.clone()].trim();
    let mark = text.chars().next()?;
    let width = text.chars().take_while(|&c| c == mark).count();
    let closing = text.lines().skip(1).last().map_or("", str::trim);
    let is_closed = closing.len() >= width && closing.chars().all(|c| c == mark);
    (!is_closed).then(|| source[..last.range.start].matches('\n').count() + 1)
}

fn version_in(word: &str) -> Option<u32> {
    word.strip_prefix("version=")?.parse().ok()
}

/// Parses the `on=` attribute of the info string. Reports an unknown attribute and returns `None`.
fn parse_target(
    found: &RawFence,
    line: usize,
    diagnostics: &mut Diagnostics,
) -> Option<BlockTarget> {
    let is_lab = found.info.split_whitespace().next() == Some("lab");
    let is_question = matches!(found.info.split_whitespace().next(), Some("predict" | "quiz"));
    let is_flag = |word: &str| is_lab && word == SETUP || is_question && version_in(word).is_some();
    let mut words = found.info.split_whitespace().filter(|&word| !is_flag(word));
    match words.nth(1) {
        None => Some(BlockTarget::Anywhere),
        Some("on=simulator") if is_lab => Some(BlockTarget::Simulator),
        Some(other) => {
            let column = column_of(diagnostics.lines()[line - 1], other);
            let message = format!("`{other}` means nothing here");
            let help = "`lab` can have `setup` and `on=simulator`, and a question `version=2`";
            diagnostics.add(line, TextError::new(column, other.chars().count(), message, help));
            None
        }
    }
}

fn prose(source: &str, range: Range<usize>, line_at: impl Fn(usize) -> usize) -> Option<Block> {
    let text = &source[range.clone()];
    let trimmed = text.trim_start_matches(['\n', '\r', ' ']);
    let begin = range.start + (text.len() - trimmed.len());
    let trimmed = trimmed.trim_end();
    (!trimmed.is_empty())
        .then(|| Block::Prose(Prose { line: line_at(begin), text: Markdown::parse(trimmed) }))
}
