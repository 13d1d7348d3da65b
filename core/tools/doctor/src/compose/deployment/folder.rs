//! The given files as the folder of a deployment, and positions in them.

use std::collections::{BTreeMap, BTreeSet};

use super::{Gap, Located, path};
use crate::paste::{Files, Quote, head, physical};

/// The most bytes that are read or produced, counting each use of a file or variable.
const WORK_BYTES_MAX: usize = 32 << 20;
/// The cost of one value beyond its text.
const VALUE_BYTES: usize = 64;
const QUOTE_BYTES_MAX: usize = 500;
/// The most lines of a value that are searched for one of its words.
const SEARCH_LINES_MAX: usize = 100;
const WANTED_MAX: usize = 500;

/// The lines of a value in a file. They are 1-based and inclusive.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Span {
    pub file: usize,
    pub first: usize,
    pub last: usize,
}

/// A string with its position.
#[derive(Clone, Debug, Default)]
pub struct Text {
    pub value: String,
    pub span: Span,
}

/// A construct at which a reader has stopped.
#[derive(Clone, Debug)]
pub struct Stop {
    pub gap: Gap,
    pub at: Text,
}

impl Span {
    pub fn line(file: usize, line: usize) -> Span {
        Span { file, first: line, last: line }
    }

    /// The span without its first `lines`.
    pub fn skip(self, lines: usize) -> Span {
        Span { first: (self.first + lines).min(self.last), ..self }
    }

    pub fn text(self, value: impl Into<String>) -> Text {
        Text { value: value.into(), span: self }
    }
}

impl Text {
    /// Another value at the same position.
    pub fn with(&self, value: impl Into<String>) -> Text {
        self.span.text(value)
    }

    pub fn stop(&self, gap: Gap) -> Stop {
        Stop { gap, at: self.with(head(&self.value, QUOTE_BYTES_MAX)) }
    }

    pub fn lines(&self) -> impl Iterator<Item = Text> {
        self.value.lines().enumerate().map(|(index, line)| self.span.skip(index).text(line))
    }
}

/// The files, with a record of those that the readers have asked for.
pub struct Folder<'a> {
    pub paths: Vec<&'a str>,
    pub lines: Vec<Vec<&'a str>>,
    /// The directory of the file that defines the containers, with its separator.
    pub root: &'a str,
    /// The index of each file by its normalised path.
    pub index: BTreeMap<String, usize>,
    /// The paths that were asked for in vain.
    pub wanted: BTreeSet<String>,
    pub opened: BTreeSet<usize>,
    work_bytes: usize,
}

impl<'a> Folder<'a> {
    pub fn new(files: &'a Files) -> Folder<'a> {
        let texts = files.iter().map(|file| file.text.trim_start_matches('\u{feff}'));
        Folder {
            paths: files.iter().map(|file| file.path.as_str()).collect(),
            lines: texts.map(|text| physical(text).collect()).collect(),
            root: "",
            index: files.iter().map(|file| path::join("", &file.path)).zip(0..).collect(),
            wanted: BTreeSet::new(),
            opened: BTreeSet::new(),
            work_bytes: 0,
        }
    }

    /// Counts the work for a value, and fails if there has been too much.
    pub fn spend(&mut self, bytes: usize) -> Result<(), Gap> {
        self.work_bytes = self.work_bytes.saturating_add(bytes).saturating_add(VALUE_BYTES);
        if self.work_bytes > WORK_BYTES_MAX { Err(Gap::TooLarge) } else { Ok(()) }
    }

    /// Reads the file at a normalised path that is relative to the root.
    pub fn open(&mut self, relative: &str) -> Result<Text, Gap> {
        if path::leaves(relative) {
            return Err(Gap::Outside(relative.to_owned()));
        }
        let found = self.index.get(&path::join(self.root, relative));
        let Some(&file) = found.filter(|_| !relative.is_empty()) else {
            if self.wanted.len() < WANTED_MAX && !relative.is_empty() {
                self.wanted.insert(format!("{}{relative}", self.root));
            }
            return Err(Gap::MissingFile(relative.to_owned()));
        };
        self.opened.insert(file);
        self.spend(self.lines[file].len() * VALUE_BYTES)?;
        let text = self.whole(file);
        self.spend(text.value.len())?;
        Ok(text)
    }

    pub fn whole(&self, file: usize) -> Text {
        Span { file, first: 1, last: self.lines[file].len() }.text(self.lines[file].join("\n"))
    }

    /// The line of its span that has the start of `text`, or else the first.
    pub fn quote(&self, text: &Text) -> Quote {
        let Span { file, first, last } = text.span;
        let content = |line: usize| {
            let content = self.lines[file].get(line.saturating_sub(1));
            head(content.unwrap_or(&""), QUOTE_BYTES_MAX).trim()
        };
        let start = head(text.value.trim(), 24);
        let mut lines = (first..=last).take(SEARCH_LINES_MAX);
        let line = lines.find(|line| content(*line).contains(start)).unwrap_or(first);
        Quote { file: self.paths[file].to_owned(), line, text: content(line).to_owned() }
    }

    pub fn locate(&self, text: &Text) -> Located<String> {
        Located { value: text.value.clone(), quote: self.quote(text) }
    }
}
