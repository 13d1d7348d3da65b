//! Removes the notes for the teacher, `<!-- ... -->`, from a lesson that goes to students.
//!
//! The web app hides comments, but the published file is public. A comment in code, in a command or
//! in a reply is content, and is kept.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};

/// The lesson without its notes. It renders as before, and a note between paragraphs leaves its
/// line breaks, so the blocks after it keep their line numbers.
pub fn without_notes(source: &str) -> String {
    let (front, body) = source.split_at(body_start(source));
    let notes = notes(body);
    if notes.is_empty() {
        return source.to_owned();
    }
    let mut text = replaced(body, &notes, "");
    // A comment can also be syntax: it separates two lists, for example.
    if !structure(&text).eq(structure(body)) {
        text = replaced(body, &notes, "<!-- -->");
    }
    let line_end = if source.contains("\r\n") { "\r\n" } else { "\n" };
    format!("{front}{}{line_end}", text.trim_end())
}

/// The byte offset after the front matter; 0 if there is none.
pub(super) fn body_start(source: &str) -> usize {
    let mut offset = 0;
    let mut is_open = false;
    for line in source.split_inclusive('\n') {
        offset += line.len();
        match (line.trim_start_matches('\u{feff}').trim(), is_open) {
            ("---", true) => return offset,
            ("---", false) => is_open = true,
            ("", _) | (_, true) => {}
            (_, false) => break,
        }
    }
    0
}

/// A parser with the Markdown extensions of lessons.
pub(super) fn parser(text: &str) -> Parser<'_> {
    Parser::new_ext(text, Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH)
}

struct Note {
    range: Range<usize>,
    is_inline: bool,
}

fn notes(body: &str) -> Vec<Note> {
    let mut notes = Vec::new();
    for (event, range) in parser(body).into_offset_iter() {
        match event {
            Event::InlineHtml(html) if html.starts_with("<!--") => {
                notes.push(Note { range, is_inline: true });
            }
            Event::Start(Tag::HtmlBlock) => notes.extend(in_html(body, range)),
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => {
                let kind = info.split_whitespace().next().unwrap_or_default();
                notes.extend(in_live_block(body, range, kind));
            }
            _ => {}
        }
    }
    notes
}

/// Finds the closed comments in an HTML block. The web app shows an unclosed one as text.
fn in_html(body: &str, block: Range<usize>) -> Vec<Note> {
    let mut notes = Vec::new();
    let mut from = block.start;
    while let Some(start) = body[from..block.end].find("<!--").map(|at| from + at) {
        // `<!-->` is a whole comment, so the search begins at the opening dashes.
        let Some(length) = body[start + 2..block.end].find("-->") else { break };
        from = start + 2 + length + "-->".len();
        notes.push(Note { range: start..from, is_inline: false });
    }
    notes
}

/// Finds the inline comments in the Markdown lines of a live block.
fn in_live_block(body: &str, block: Range<usize>, kind: &str) -> Vec<Note> {
    let is_markdown = |line: &str| match kind {
        "quiz" => true,
        "predict" => line.starts_with("ask:") || line.starts_with("never:"),
        "goal" => line.starts_with("hint:"),
        _ => false,
    };
    let mut notes = Vec::new();
    let mut end = block.start;
    for line in body[block].split_inclusive('\n') {
        end += line.len();
        let line = line.trim_start();
        if !is_markdown(line) {
            continue;
        }
        let start = end - line.len();
        for (event, range) in parser(line).into_offset_iter() {
            if matches!(event, Event::InlineHtml(html) if html.starts_with("<!--")) {
                notes.push(Note { range: start + range.start..start + range.end, is_inline: true });
            }
        }
    }
    notes
}

fn replaced(body: &str, notes: &[Note], replacement: &str) -> String {
    let mut text = String::with_capacity(body.len());
    let mut copied = 0;
    for Note { range, is_inline } in notes {
        text.push_str(&body[copied..range.start]);
        let breaks = body[range.clone()].matches(['\r', '\n']).filter(|_| !is_inline);
        text.push_str(replacement);
        text.extend(breaks);
        copied = range.end;
    }
    text + &body[copied..]
}

/// The nesting of a text's elements, without HTML blocks.
fn structure(text: &str) -> impl Iterator<Item = TagEnd> {
    parser(text).filter_map(|event| match event {
        Event::End(tag) if tag != TagEnd::HtmlBlock => Some(tag),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use hashslot_core::lab::BUILTIN_LESSONS;
    use hashslot_core::lesson::{Block, Lesson};

    use super::*;

    #[test]
    fn notes_are_removed_wherever_the_page_hides_them() {
        for (source, expected) in [
            ("a\n\n<!-- x\n\n```lab\n> GET k\n```\n-->\nb\n", "a\n\n\n\n\n\n\n\nb\n"),
            ("a <!-- x --> b <!--\nx\n--> c\n", "a  b  c\n"),
            ("a\r\n\r\n<!--\r\nx\r\n-->\r\n", "a\r\n"),
            ("<div><!-- x --><!-->\n</div>\n", "<div>\n</div>\n"),
            ("1. a\n\n<!-- x -->\n\n1. b\n", "1. a\n\n<!-- -->\n\n1. b\n"),
            ("```quiz\nWhy?<!-- x -->\n```\n", "```quiz\nWhy?\n```\n"),
            ("```goal\nhint: a<!-- x -->\n```\n", "```goal\nhint: a\n```\n"),
        ] {
            assert_eq!(without_notes(source), expected);
        }
    }

    #[test]
    fn comments_that_are_content_stay() {
        for source in [
            "---\ntitle: a <!-- b -->\n---\ntext",
            "`<!-- code -->`\n\n```html\n<!-- code -->\n```\n",
            "```lab\n> SET a \"<!-- value -->\"\n```\n",
            "```predict\n> GET a\n( ) \"<!-- value -->\"\n```\n",
            "<!-- never closed\n",
        ] {
            assert_eq!(without_notes(source), source);
        }
    }

    #[test]
    fn the_built_in_lessons_keep_their_live_blocks() {
        let live = |source: &str| {
            let mut blocks = Lesson::parse("a.md", source).unwrap().blocks;
            blocks.retain(|block| !matches!(block, Block::Prose(_)));
            blocks
        };
        for lesson in BUILTIN_LESSONS {
            let stripped = without_notes(lesson.source);
            assert!(!stripped.contains("For the teacher"), "{}", lesson.file);
            assert!(live(&stripped) == live(lesson.source), "{}", lesson.file);
        }
    }
}
