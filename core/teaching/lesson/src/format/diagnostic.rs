//! Diagnostics: errors in a lesson, rendered with the offending text underlined.

use std::fmt::Write;

use hashslot_base::{DecodeError, TextError, is_cjk};
use serde::{Deserialize, Serialize};

/// An error at a position in a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Diagnostic {
    /// The file name.
    pub file: String,
    /// The 1-based line number.
    pub line: usize,
    /// The 1-based column, in characters.
    pub column: usize,
    /// The length of the offending text in characters; 0 if something is missing at this position.
    pub length: usize,
    /// The description of the error.
    pub message: String,
    /// Advice on how to fix the error.
    pub help: String,
    /// The source line, for underlining.
    pub text: String,
}

/// Whether rendered text uses ANSI colour codes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Colour {
    /// No colour codes.
    Plain,
    /// ANSI colour codes.
    Ansi,
}

/// The maximum number of characters of a source line that are shown.
const SHOWN_MAX: usize = 120;

impl Diagnostic {
    /// Creates the diagnostic for a file that cannot be read as text.
    pub fn of_file(file: &str, unreadable: DecodeError) -> Diagnostic {
        let DecodeError { line, error, text } = unreadable;
        diagnostic(file, &text, line, error)
    }

    /// Renders the diagnostic as a multi-line error that ends with a newline.
    pub fn render(&self, colour: Colour) -> String {
        self.render_as("error", "1;31", colour)
    }

    /// Renders the diagnostic as a note, for a difference that does not fail a test.
    pub fn render_note(&self, colour: Colour) -> String {
        self.render_as("note", "1;33", colour)
    }

    /// Renders the diagnostic as a warning, for a probable mistake that does not fail a test.
    pub fn render_warning(&self, colour: Colour) -> String {
        self.render_as("warning", "1;33", colour)
    }

    fn render_as(&self, level: &str, level_code: &str, colour: Colour) -> String {
        let paint = |code: &str, text: &str| match colour {
            Colour::Plain => text.to_owned(),
            Colour::Ansi => format!("\x1b[{code}m{text}\x1b[0m"),
        };
        let blue = |text: &str| paint("1;34", text);
        let number = self.line.to_string();
        let margin = " ".repeat(number.len());
        let bar = blue("|");
        let (shown, column) = self.window();
        let length = self.length.clamp(1, SHOWN_MAX);
        // A terminal gives a CJK character two columns.
        let width = |skipped: usize, count: usize| {
            count + shown.chars().skip(skipped).take(count).filter(|&letter| is_cjk(letter)).count()
        };
        let marks = paint(level_code, &"^".repeat(width(column - 1, length)));
        let marks = format!("{}{marks}", " ".repeat(width(0, column - 1)));
        let mut text = String::new();
        let _ = writeln!(text, "{}: {}", paint(level_code, level), paint("1", &self.message));
        let arrow = blue("-->");
        let _ = writeln!(text, "{margin}{arrow} {}:{}:{}", self.file, self.line, self.column);
        let _ = writeln!(text, "{margin} {bar}");
        let _ = writeln!(text, "{} {bar} {shown}", blue(&number));
        let _ = writeln!(text, "{margin} {bar} {marks}");
        for line in self.help.lines() {
            let _ = writeln!(text, "{margin} {} {line}", blue("="));
        }
        text
    }

    /// Returns the visible part of the source line and the error's column within it.
    fn window(&self) -> (String, usize) {
        let skipped = match self.column > SHOWN_MAX - 20 {
            true => self.column - 40,
            false => 0,
        };
        let characters = self.text.chars().skip(skipped).take(SHOWN_MAX);
        let shown: String = characters.map(visible).collect();
        (shown.trim_end().to_owned(), self.column - skipped)
    }
}

/// Replaces a tab or control character by a one-column character, to keep the underline aligned.
fn visible(character: char) -> char {
    match character {
        '\t' => ' ',
        hidden if hidden.is_control() => '\u{fffd}',
        shown => shown,
    }
}

/// Renders all diagnostics, separated by blank lines.
pub fn render_all(diagnostics: &[Diagnostic], colour: Colour) -> String {
    let texts: Vec<String> =
        diagnostics.iter().map(|diagnostic| diagnostic.render(colour)).collect();
    texts.join("\n")
}

/// Collects the diagnostics of one file.
pub(crate) struct Diagnostics<'a> {
    file: &'a str,
    lines: Vec<&'a str>,
    found: Vec<Diagnostic>,
}

/// The maximum number of diagnostics collected per file.
const DIAGNOSTICS_MAX: usize = 50;

impl<'a> Diagnostics<'a> {
    pub fn new(file: &'a str, source: &'a str) -> Diagnostics<'a> {
        Diagnostics { file, lines: lines_of(source), found: Vec::new() }
    }

    pub fn has_errors(&self) -> bool {
        !self.found.is_empty()
    }

    pub fn lines(&self) -> &[&'a str] {
        &self.lines
    }

    /// Reports an error on the 1-based `line`.
    pub fn add(&mut self, line: usize, error: TextError) {
        if self.found.len() < DIAGNOSTICS_MAX {
            let text = self.lines.get(line.wrapping_sub(1)).copied().unwrap_or("");
            self.found.push(diagnostic(self.file, text, line, error));
        }
    }

    /// Reports an error that spans the whole 1-based `line`.
    pub fn add_line(&mut self, line: usize, message: impl Into<String>, help: impl Into<String>) {
        let text = self.lines.get(line - 1).copied().unwrap_or("");
        let indent = text.chars().take_while(|c| c.is_whitespace()).count();
        let length = text.trim().chars().count();
        self.add(line, TextError::new(indent + 1, length, message, help));
    }

    /// Returns the diagnostics, sorted by position.
    pub fn finish(mut self) -> Vec<Diagnostic> {
        self.found.sort_by_key(|found| (found.line, found.column));
        self.found
    }
}

/// Creates a diagnostic for the 1-based `line`, whose content is `text`.
pub(super) fn diagnostic(file: &str, text: &str, line: usize, error: TextError) -> Diagnostic {
    Diagnostic {
        file: file.to_owned(),
        line,
        column: error.column.max(1),
        length: error.length,
        message: error.message,
        help: error.help,
        text: text.to_owned(),
    }
}

/// Splits `source` into lines, stripping `\r\n` or `\n`.
fn lines_of(source: &str) -> Vec<&str> {
    let lines = source.split('\n');
    lines.map(|line| line.strip_suffix('\r').unwrap_or(line)).collect()
}
