//! Normalizes full-width punctuation and Unicode spaces to ASCII where they are syntax.
//!
//! Input methods type `：（）｜`, and word processors insert no-break spaces. Prose, Redis keys and
//! values keep these characters. No function here adds or removes a line.

use std::borrow::Cow;

use hashslot_base::{narrow, narrowed};

/// Front matter keys whose values contain no user text.
const PLAIN_SETTINGS: &[&str] = &[
    "format",
    "redis",
    "valkey",
    "minutes",
    "lang",
    "layers",
    "broken-rule",
    "cluster",
    "servers",
    "sentinel",
];
pub(super) const PREDICT_KEYS: &[&str] = &["ask", "never", "counter", "cover"];
const GOAL_KEYS: &[&str] = &[
    "tools", "faults", "limit", "when", "hint", "solution", "then", "label", "note", "also",
    "wrong", "shortcut", "refuse", "number",
];

/// Normalizes the lines of the front matter.
pub(super) fn front_matter(lines: &[&str]) -> Vec<String> {
    let mut is_plain = false;
    let normalize = |line: &&str| {
        let mut line = (*line).to_owned();
        if let Some((key, value)) = line.split_once([':', '：'])
            && key.starts_with(|first: char| first.is_ascii_lowercase())
            && key.trim_end().bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'-')
        {
            is_plain = PLAIN_SETTINGS.contains(&key.trim_end());
            if value.trim() == "｜" {
                line = format!("{key}: |");
            } else if line[key.len()..].starts_with('：') {
                line = format!("{key}: {}", value.trim_start());
            }
        }
        if is_plain { narrowed(&line.replace('：', ": ").replace('、', ",")) } else { line }
    };
    lines.iter().map(normalize).collect()
}

/// Normalizes a Markdown line's block marker to ASCII: fence, heading, list item, quote or table.
pub(super) fn markdown_line(line: &str) -> Cow<'_, str> {
    if line.is_ascii() {
        return Cow::Borrowed(line);
    }
    let text = line.trim();
    let ascii = narrowed(line);
    let is_fence = text.starts_with("```") || text.starts_with("~~~");
    // Convert the whole line if it is only syntax: a fence, a blank, a rule or a table delimiter.
    if is_fence && !text.trim_start_matches('`').contains('`')
        || ascii.chars().all(|sign| " |-:=".contains(sign))
    {
        return Cow::Owned(ascii);
    }
    if text.starts_with('｜') && text.ends_with('｜') {
        return Cow::Owned(line.replace('｜', "|"));
    }
    let content = ascii.trim_start_matches([' ', '>']);
    let marker = content.split_once(' ').map_or("", |(marker, _)| marker);
    let is_all =
        |text: &str, test: fn(&u8) -> bool| !text.is_empty() && text.as_bytes().iter().all(test);
    let is_marker = matches!(marker, "-" | "*" | "+")
        || is_all(marker, |&byte| byte == b'#')
        || marker.strip_suffix(['.', ')']).is_some_and(|number| is_all(number, u8::is_ascii_digit));
    let rest = match is_marker {
        true => content[marker.len()..].trim_start_matches(' '),
        false if text.starts_with('>') => content,
        false => return Cow::Borrowed(line),
    };
    let head = &ascii[..ascii.len() - rest.len()];
    Cow::Owned(head.chars().chain(line.chars().skip(head.len())).collect())
}

/// Normalizes the lines of an interactive block of the given `kind`. Steps are normalized by their
/// own parser.
pub(super) fn live_lines(kind: &str, lines: &[&str]) -> Vec<String> {
    let mut is_explanation = false;
    let normalize = |(index, line): (usize, &&str)| match kind {
        "look" => narrowed(line),
        "goal" => goal_line(indented(line)),
        "level-task" | "level-challenge" => {
            let line = with_key(indented(line), &super::task::REPAIR_KEYS);
            goal_line(with_key(line, &super::task::key_names(kind != "level-task")))
        }
        "incident" => goal_line(with_key(indented(line), &super::incident::KEY_NAMES)),
        // Skip line 0, the question: a leading `（ ）` there is a blank to fill, not an option.
        "quiz" if index > 0 && !is_explanation => {
            is_explanation = narrowed(line).trim_end() == "---";
            if is_explanation { "---".to_owned() } else { with_mark(indented(line)) }
        }
        "predict" => with_key(with_mark(indented(line)), PREDICT_KEYS),
        _ => (*line).to_owned(),
    };
    lines.iter().enumerate().map(normalize).collect()
}

/// Converts indentation to spaces. An ideographic space is two columns wide, and a lone tab four.
fn indented(line: &str) -> String {
    let text = line.trim_start();
    match &line[..line.len() - text.len()] {
        "\t" => format!("    {text}"),
        indent => narrowed(&indent.replace('\u{3000}', "  ")) + text,
    }
}

/// Normalizes an option marker such as `（ｘ）`. A full-width bracket needs no space after it.
pub(crate) fn with_mark(line: String) -> String {
    let ascii = |sign: char| match sign {
        '【' => '[',
        '】' => ']',
        '×' => 'x',
        _ => narrow(sign),
    };
    let mut signs = line.chars();
    let written: String = signs.by_ref().take(3).collect();
    let mark: String = written.chars().map(ascii).collect();
    let rest = signs.as_str();
    let rest = match rest.strip_prefix(|next| narrow(next) == ' ') {
        Some(rest) => rest,
        None if written.ends_with(['）', '］', '】']) => rest,
        None => return line,
    };
    if super::predict::option_mark(&mark).is_some() { format!("{mark} {rest}") } else { line }
}

/// Normalizes a full-width colon after one of `keys`.
fn with_key(line: String, keys: &[&str]) -> String {
    match line.split_once([':', '：']) {
        Some((key, value)) if keys.contains(&key.trim_start()) => format!("{key}:{value}"),
        _ => line,
    }
}

fn goal_line(line: String) -> String {
    const ANSWERS: &str = " answers ";
    let line = with_key(line, GOAL_KEYS);
    let ascii = narrowed(&line);
    match (line.split_once(':').map(|(key, _)| key), ascii.find(ANSWERS)) {
        // Normalize only the `answers` keyword; the command and reply around it are user text.
        (Some("when" | "then"), Some(at)) => {
            let before = ascii[..at].chars().count();
            let after = line.chars().skip(before + ANSWERS.len());
            line.chars().take(before).chain(ANSWERS.chars()).chain(after).collect()
        }
        (Some("when" | "then" | "tools" | "faults" | "limit"), _) => ascii.replace('、', ","),
        _ => line,
    }
}
