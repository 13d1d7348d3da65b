//! The `quiz` block: a multiple-choice question whose answers the author marks.
//!
//! The question comes first, then its options: `( )` for single choice or `[ ]` for multiple
//! choice, with the correct ones marked `(x)` or `[x]`. Text after ` | ` is the feedback for that
//! option. The explanation follows a `---` line.

use hashslot_base::TextError;
use serde::{Deserialize, Serialize};

use super::Block;
use super::blocks::{Fence, SourceLine};
use super::diagnostic::Diagnostics;
use super::markdown::Markdown;
use super::names::Names;
use super::predict::option_mark;
use super::spacing::push_line;

/// A `quiz` block: a multiple-choice question with marked answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quiz {
    /// The 1-based line number of the opening fence.
    pub line: usize,
    /// The number that a teacher raises to say that the question is new.
    #[serde(default)]
    pub version: u32,
    /// The question text.
    pub question: Markdown,
    /// Whether the quiz is single or multiple choice.
    pub marks: Marks,
    /// The possible answers.
    pub options: Vec<QuizOption>,
    /// The explanation shown after answering; may be empty.
    pub explanation: Markdown,
}

/// Whether a quiz is single or multiple choice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Marks {
    /// `( )`: exactly one option is correct.
    One,
    /// `[ ]`: one or more options are correct, and all of them must be chosen.
    Several,
}

/// An option of a quiz.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuizOption {
    /// The option's 1-based line number.
    pub line: usize,
    /// The option's text.
    pub text: Markdown,
    /// Whether the option is marked correct.
    pub is_right: bool,
    /// The feedback shown to a learner who chose this option.
    pub feedback: Option<Markdown>,
}

impl Quiz {
    /// Whether `chosen` holds the indices of exactly the correct options.
    pub fn is_right(&self, chosen: &[usize]) -> bool {
        let mut options = self.options.iter().enumerate();
        options.all(|(index, option)| option.is_right == chosen.contains(&index))
    }
}

/// An unparsed quiz option: its line number, marker and text.
struct RawOption<'a> {
    line: usize,
    mark: &'a str,
    text: String,
}

pub(super) fn read(fence: &Fence, diagnostics: &mut Diagnostics, _: &mut Names) -> Option<Block> {
    let mut question: Vec<&str> = Vec::new();
    let mut written: Vec<RawOption> = Vec::new();
    let mut explanation: Option<Vec<&str>> = None;
    for SourceLine { number, text } in fence.rows() {
        if let Some(explanation) = &mut explanation {
            explanation.push(text);
        } else if text.trim_end() == "---" {
            explanation = Some(Vec::new());
        } else if let Some((mark, text)) = option_mark(text) {
            let (line, text) = (number, text.trim().to_owned());
            written.push(RawOption { line, mark, text });
        } else if let Some(option) = written.last_mut() {
            read_continuation(option, number, text, diagnostics);
        } else {
            question.push(text);
        }
    }
    let marks = check(&question, &written, fence.line, diagnostics)?;
    Some(Block::Quiz(Quiz {
        line: fence.line,
        version: fence.version,
        question: Markdown::parse(question.join("\n").trim()),
        marks,
        options: written.iter().map(option).collect(),
        explanation: Markdown::parse(explanation.unwrap_or_default().join("\n").trim()),
    }))
}

/// Appends an indented continuation line to `option`; reports any other non-blank line.
fn read_continuation(
    option: &mut RawOption,
    number: usize,
    text: &str,
    diagnostics: &mut Diagnostics,
) {
    if text.trim().is_empty() {
        return;
    }
    if text.starts_with("  ") {
        push_line(&mut option.text, text.trim());
        return;
    }
    let help = "write `( ) ANSWER`, or `---` before the explanation";
    diagnostics.add_line(number, "this is not an option", help);
}

fn option(written: &RawOption) -> QuizOption {
    let (text, feedback) = split_feedback(&written.text);
    QuizOption {
        line: written.line,
        text: Markdown::parse(text),
        is_right: is_marked(written),
        feedback: feedback.map(Markdown::parse),
    }
}

fn is_marked(written: &RawOption) -> bool {
    matches!(written.mark, "(x)" | "(X)" | "[x]" | "[X]")
}

/// Splits an option into text and feedback at the first ` | ` or `｜` outside a code span.
fn split_feedback(text: &str) -> (&str, Option<&str>) {
    let mut is_in_code = false;
    for (index, sign) in text.match_indices(['`', '|', '｜']) {
        let (before, after) = (&text[..index], &text[index + sign.len()..]);
        let is_apart =
            before.ends_with(char::is_whitespace) && after.starts_with(char::is_whitespace);
        if sign == "`" {
            is_in_code = !is_in_code;
        } else if !is_in_code && (is_apart || sign == "｜") {
            return (before.trim(), Some(after.trim()));
        }
    }
    (text, None)
}

/// Validates a quiz and returns its marker style; `None` if it has fewer than two options.
fn check(
    question: &[&str],
    written: &[RawOption],
    line: usize,
    diagnostics: &mut Diagnostics,
) -> Option<Marks> {
    if question.iter().all(|text| text.trim().is_empty()) {
        diagnostics.add_line(line, "this quiz asks nothing", "write the question first");
    }
    if written.len() < 2 {
        let help = "write at least two lines `( ) ANSWER`, the right one `(x) ANSWER`";
        diagnostics.add_line(line, "a quiz has at least two options", help);
        return None;
    }
    let first = written.first()?;
    let marks = match first.mark.starts_with('[') {
        true => Marks::Several,
        false => Marks::One,
    };
    check_marks(written, first, diagnostics);
    let right: Vec<&RawOption> = written.iter().filter(|option| is_marked(option)).collect();
    if right.is_empty() {
        let help = match marks {
            Marks::One => "mark the right option `(x)`",
            Marks::Several => "mark the right options `[x]`",
        };
        diagnostics.add_line(line, "this quiz has no right answer", help);
    }
    if marks == Marks::One {
        for option in right.iter().skip(1) {
            let help = "mark one, or write all options with `[ ]` and `[x]`";
            let error = TextError::new(1, 3, "a second right answer", help);
            diagnostics.add(option.line, error);
        }
    }
    Some(marks)
}

fn check_marks(written: &[RawOption], first: &RawOption, diagnostics: &mut Diagnostics) {
    for option in written {
        if option.text.is_empty() {
            let error = TextError::new(5, 0, "this option is empty", "write an answer");
            diagnostics.add(option.line, error);
        }
        if !option.mark.starts_with(&first.mark[..1]) {
            let message = format!("the option in line {} has another kind of mark", first.line);
            let help = "use `( )` for one right answer, `[ ]` for several, not both";
            diagnostics.add(option.line, TextError::new(1, 3, message, help));
        }
    }
}
