//! The `cause:` and `not:` lines of an incident: the options of its root-cause question.

use serde::{Deserialize, Serialize};

use crate::format::Markdown;
use crate::format::diagnostic::Diagnostics;

/// The minimum number of wrong answers (`not:` lines) in a root-cause question.
const WRONG_MIN: usize = 2;

/// The causes among which a learner chooses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Causes {
    /// The true root cause, from the `cause:` line.
    pub right: Markdown,
    /// The wrong answers, from the `not:` lines.
    pub wrong: Vec<Markdown>,
}

/// A `cause:` or `not:` line, with the lines that continue it.
pub struct CauseLine {
    pub line: usize,
    pub is_right: bool,
    pub text: String,
}

/// Validates the `cause:` and `not:` lines, and builds the options; `None` without a `cause:`.
pub fn check(lines: &[CauseLine], diagnostics: &mut Diagnostics) -> Option<Causes> {
    let options: Vec<Markdown> = lines.iter().map(|line| Markdown::parse(&line.text)).collect();
    let texts: Vec<String> = options.iter().map(Markdown::plain_text).collect();
    let right = lines.iter().position(|line| line.is_right);
    for (index, &CauseLine { line, is_right, .. }) in lines.iter().enumerate() {
        if texts[index].is_empty() {
            let help = "write one sentence, as in `The disk of a master was full.`";
            diagnostics.add_line(line, "this cause has no text", help);
        } else if is_right && right != Some(index) {
            let help = "keep one `cause:`, and write the wrong ones as `not:`";
            diagnostics.add_line(line, "an incident has only one true cause", help);
        } else if let Some(first) = texts[..index].iter().position(|text| *text == texts[index]) {
            let message = format!("line {} has the same cause", lines[first].line);
            diagnostics.add_line(line, message, "write another one, or remove this line");
        }
    }
    let Some(right) = right else {
        let help = "add the true one, as in `cause: The disk of a master was full.`";
        diagnostics.add_line(lines.first()?.line, "this incident has only wrong causes", help);
        return None;
    };
    if lines.len() <= WRONG_MIN {
        let help = "add `not:` lines that sound as likely, as in `not: A master had no memory.`";
        diagnostics.add_line(lines[right].line, "a cause needs at least two wrong ones", help);
    }
    let wrong = options.iter().zip(lines).filter(|(_, line)| !line.is_right);
    let wrong = wrong.map(|(option, _)| option.clone()).collect();
    Some(Causes { right: options[right].clone(), wrong })
}
