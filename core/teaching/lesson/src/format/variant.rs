//! Per-student variants of a lesson.
//!
//! Variants discourage copying answers. The author writes an ordinary lesson and lists word
//! substitutions in `variants:`. The first row holds the words used in the text; each student gets
//! one of the rows, and the options of each question shuffled. Both are derived from the student's
//! name, so the same name always gives the same text.
//!
//! A variant is itself an ordinary lesson. Only the lines of options change position.

use std::ops::Range;

use hashslot_base::{Digest, is_word_character};

use super::{Block, Lesson};

/// The front matter key that holds the variant rows.
const KEY: &str = "variants";

impl Lesson {
    /// The number of variants; 1 if the lesson defines none.
    pub fn variant_count(&self) -> usize {
        self.front.variants.len().max(1)
    }

    /// Returns the lesson's source with the words of the 0-based `row` substituted.
    pub fn variant(&self, row: usize) -> String {
        let rows = &self.front.variants;
        let (Some(old), Some(new)) = (rows.first(), rows.get(row)) else {
            return self.source.clone();
        };
        let pairs = substitutions(old, new);
        let settings = variants_range(&self.source);
        let line = |(number, line): (usize, &str)| match settings.contains(&number) {
            true if line.ends_with('\r') => "#\r".to_owned(),
            true => "#".to_owned(),
            false => replaced(line, &pairs),
        };
        self.source.split('\n').enumerate().map(line).collect::<Vec<_>>().join("\n")
    }

    /// Returns the lesson's source for `student`: one variant, with shuffled options.
    pub fn variant_for(&self, student: &str) -> String {
        let row = student_hash(student, 0, 0) % self.variant_count() as u64;
        let text = self.variant(row as usize);
        let mut lines: Vec<&str> = text.split('\n').collect();
        for block in &self.blocks {
            let options: Vec<usize> = match block {
                Block::Predict(predict) => {
                    predict.options.iter().map(|option| option.line).collect()
                }
                Block::Quiz(quiz) => quiz.options.iter().map(|option| option.line).collect(),
                _ => continue,
            };
            shuffle(&mut lines, &options, student);
        }
        lines.join("\n")
    }
}

/// Replaces the words of the variant row `old` in a text by those of the row `new`.
pub fn replace_words(text: &str, old: &[String], new: &[String]) -> String {
    replaced(text, &substitutions(old, new))
}

/// Pairs the words of two rows, the longest old word first.
fn substitutions<'a>(old: &'a [String], new: &'a [String]) -> Vec<(&'a str, &'a str)> {
    let mut pairs: Vec<(&str, &str)> =
        old.iter().map(String::as_str).zip(new.iter().map(String::as_str)).collect();
    pairs.sort_by_key(|(old, _)| std::cmp::Reverse(old.len()));
    pairs
}

/// Returns the 0-based line range of the `variants` setting.
fn variants_range(source: &str) -> Range<usize> {
    let mut lines = source.split('\n').enumerate();
    let is_key =
        |line: &str| line.strip_prefix(KEY).is_some_and(|rest| rest.starts_with([':', '：']));
    let Some((first, _)) = lines.find(|(_, line)| is_key(line)) else { return 0..0 };
    let is_after = |(_, line): &(usize, &str)| !line.starts_with([' ', '\t']);
    first..lines.find(is_after).map_or(first + 1, |(number, _)| number)
}

/// Applies the substitutions `pairs` (sorted longest first) to `line`. Only whole words match: 7001
/// does not match in 17001, but in `节点7001是`.
fn replaced(line: &str, pairs: &[(&str, &str)]) -> String {
    let mut text = String::new();
    let mut rest = line;
    while let Some(next) = rest.chars().next() {
        let is_apart = |before: Option<char>, after: Option<char>| {
            !(before.is_some_and(is_word_character) && after.is_some_and(is_word_character))
        };
        let matches_here = |(old, _): &&(&str, &str)| {
            rest.strip_prefix(old).is_some_and(|after| {
                let before = line[..line.len() - rest.len()].chars().next_back();
                is_apart(before, old.chars().next())
                    && is_apart(old.chars().next_back(), after.chars().next())
            })
        };
        let (old, new) = match pairs.iter().find(matches_here) {
            Some((old, new)) => (old.len(), *new),
            None => (next.len_utf8(), &rest[..next.len_utf8()]),
        };
        text.push_str(new);
        rest = &rest[old..];
    }
    text
}

/// Shuffles the options that start on the 1-based lines `options`, deterministically for `student`.
/// Indented lines move with their option.
fn shuffle(lines: &mut [&str], options: &[usize], student: &str) {
    let (Some(&first), Some(&last)) = (options.first(), options.last()) else { return };
    let indent = |line: &str| line.len() - line.trim_start().len();
    let own = indent(lines[last - 1]);
    let below =
        lines[last..].iter().take_while(|line| indent(line) > own && !line.trim().is_empty());
    let end = last + below.count();
    let ends = options[1..].iter().map(|line| line - 1).chain([end]);
    let mut order: Vec<Range<usize>> =
        options.iter().map(|line| line - 1).zip(ends).map(|(a, b)| a..b).collect();
    order.sort_by_key(|option| student_hash(student, first, option.start));
    let new: Vec<&str> = order.into_iter().flat_map(|option| lines[option].to_vec()).collect();
    lines[first - 1..end].copy_from_slice(&new);
}

/// Hashes a student's name and a position in the lesson.
fn student_hash(student: &str, block: usize, option: usize) -> u64 {
    let mut digest = Digest::new();
    digest.bytes(student.as_bytes());
    digest.word(block as u64);
    digest.word(option as u64);
    digest.value()
}
