//! Detects mistyped interactive blocks, which would be displayed as prose, answers included.

use hashslot_base::{narrowed, nearest};
use hashslot_sim::step::Line;

use crate::format::blocks::{self, SourceLine};
use crate::format::diagnostic::Diagnostics;
use crate::format::normalize::with_mark;
use crate::format::predict::option_mark;

/// The characters that keyboards and input methods give in place of a backtick.
const FENCE_MARKS: &str = "`~´'\"‘’“”ˋ·・•.。…、";
/// The code fence languages that mark a deliberate example, which gets no warning.
const EXAMPLE_TAGS: [&str; 4] = ["text", "txt", "markdown", "md"];
/// The tags that teachers invent for a question without options.
const OPEN_QUESTION_TAGS: [&str; 5] = ["question", "ask", "essay", "exercise", "task"];

/// Warns about mistyped interactive blocks, from the 0-based line `body` (after the front matter).
pub(super) fn report(body: usize, diagnostics: &mut Diagnostics) {
    let lines = diagnostics.lines().to_vec();
    let row = |number: usize| SourceLine { number, text: lines[number - 1] };
    // Set after a mistyped fence, to suppress a second warning for the answer options below it.
    let mut is_reported = false;
    for extent in blocks::extents(&lines.join("\n"), body) {
        let rows: Vec<SourceLine> = extent.map(row).collect();
        let Some(first) = rows.first() else { continue };
        let opening = narrowed(first.text);
        let is_fenced = ["```", "~~~"].iter().any(|fence| {
            first.text.trim_start().starts_with(fence) && !first.text.starts_with("    ")
        });
        if is_fenced {
            let tag = opening.trim_start_matches([' ', '`', '~']).split_whitespace().next();
            check_code_block(tag.unwrap_or_default(), &rows, diagnostics);
            is_reported = false;
        } else if !opening.trim_start().starts_with("<!--") {
            check_prose(&rows, &mut is_reported, diagnostics);
        }
    }
}

fn check_code_block(tag: &str, rows: &[SourceLine], diagnostics: &mut Diagnostics) {
    if blocks::kind_names().any(|name| name == tag) || EXAMPLE_TAGS.contains(&tag) {
        return;
    }

    let tag = tag.to_lowercase();
    let Some(kind) = intended_kind(&tag, &rows[1..]) else {
        if OPEN_QUESTION_TAGS.contains(&tag.as_str()) {
            let message = "students see this block as text, and cannot answer it";
            let help = "begin it with ```quiz and add options, or write an open question as prose";
            diagnostics.add_line(rows[0].number, message, help);
        }
        return;
    };
    let message = format!("students see this block as text: it looks like a `{kind}` block");
    let help = format!("begin it with ```{kind}, or with ```text if it is an example");
    diagnostics.add_line(rows[0].number, message, help);
}

/// Guesses which interactive block the author meant, from the fence's `tag` and its lines. `lab`
/// and `look` lines also occur in ordinary code, so those kinds require a similar `tag`.
fn intended_kind(tag: &str, rows: &[SourceLine]) -> Option<&'static str> {
    let has = |key: &str| rows.iter().any(|row| narrowed(row.text).starts_with(key));
    let letters = |word: &str| {
        let mut letters: Vec<char> = word.chars().collect();
        letters.sort_unstable();
        letters
    };
    let is_near = |kind| nearest(tag, [kind]).is_some() || letters(tag) == letters(kind);
    let first = rows.first().map_or("", |row| row.text);
    if rows.iter().filter(|row| is_option(row.text)).count() >= 2 {
        Some(if has("ask:") { "predict" } else { "quiz" })
    } else if has("star:") && has("solution:") {
        Some("level-challenge")
    } else if has("when:") && has("solution:") {
        Some(if has("fault:") { "incident" } else { "goal" })
    } else if is_near("lab") && Line::has_prompt(first) {
        Some("lab")
    } else {
        (is_near("look") && crate::format::look::read_target(first).is_ok()).then_some("look")
    }
}

fn check_prose(rows: &[SourceLine], is_reported: &mut bool, diagnostics: &mut Diagnostics) {
    for row in rows {
        let text = narrowed(row.text);
        let rest = text.trim().trim_start_matches(|sign| FENCE_MARKS.contains(sign));
        let has_marks = text.trim().chars().count() >= rest.chars().count() + 2;
        let mut words = rest.split_whitespace();
        let tag = words.next().unwrap_or_default().to_lowercase();
        let kind = blocks::kind_names().find(|name| *name == tag);
        let has_only_modifiers = words.all(|word| word == "setup" || word.starts_with("on="));
        if let Some(kind) = kind.filter(|_| has_marks && has_only_modifiers) {
            let message = format!("this does not begin a `{kind}` block: students see its text");
            let help = "begin and end a block with three backticks, ```, at the left margin";
            diagnostics.add_line(row.number, message, help);
            *is_reported = true;
        } else if is_option(row.text) && !*is_reported {
            let help = "put the question between the lines ```quiz and ```";
            diagnostics.add_line(row.number, "this option is outside a block", help);
            *is_reported = true;
        }
    }
}

fn is_option(text: &str) -> bool {
    option_mark(&with_mark(text.trim_start().to_owned())).is_some()
}
