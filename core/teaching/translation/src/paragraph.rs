//! A paragraph as one line of Markdown, which is its key in a PO file.
//!
//! The key is printed from the parsed paragraph, so wrapping or indenting its source differently
//! does not make its translation stale.

use hashslot_lesson::format::{Inline, Markdown, Node};

/// Put before a line, it keeps a leading `1.` or `>` from starting another kind of block.
const GUARD: &str = ". ";

/// The key of a paragraph, a heading or a table cell.
pub fn key_of(inlines: &[Inline]) -> String {
    let mut key = String::new();
    print(inlines, &mut key);
    key.trim().to_owned()
}

/// The key of a text without markup, such as a title or the label of a button.
pub fn key_of_plain(text: &str) -> String {
    key_of(&[Inline::Text(text.to_owned())])
}

fn print(inlines: &[Inline], key: &mut String) {
    for inline in inlines {
        let (open, inner, close): (&str, &[Inline], String) = match inline {
            Inline::Text(text) => {
                for letter in text.chars() {
                    key.extend("\\*`[".contains(letter).then_some('\\'));
                    key.push(letter);
                }
                continue;
            }
            Inline::Code(code) if code.contains('`') => ("`` ", &[], format!("{code} ``")),
            Inline::Code(code) => ("`", &[], format!("{code}`")),
            Inline::Emphasis(inner) => ("*", inner, "*".into()),
            Inline::Strong(inner) => ("**", inner, "**".into()),
            Inline::Struck(inner) => ("~~", inner, "~~".into()),
            Inline::Link { to, inlines } => ("[", inlines, format!("]({to})")),
            Inline::Image { from, about } => ("![", &[], format!("{about}]({from})")),
            Inline::Break => ("\\\n", &[], String::new()),
        };
        key.push_str(open);
        print(inner, key);
        key.push_str(&close);
    }
}

/// Parses a key or its translation; `None` unless it is one paragraph.
pub(crate) fn parse(line: &str) -> Option<Vec<Inline>> {
    let nodes = Markdown::parse(&format!("{GUARD}{line}")).nodes;
    let [Node::Paragraph(mut inlines)] = <[Node; 1]>::try_from(nodes).ok()? else { return None };
    let Some(Inline::Text(first)) = inlines.first_mut() else { return None };
    *first = first.strip_prefix(GUARD)?.to_owned();
    inlines.retain(|inline| *inline != Inline::Text(String::new()));
    Some(inlines)
}

/// Calls `visit` for each inline, nested ones too.
pub(crate) fn walk<'a>(inlines: &'a [Inline], visit: &mut dyn FnMut(&'a Inline)) {
    for inline in inlines {
        visit(inline);
        match inline {
            Inline::Emphasis(inner)
            | Inline::Strong(inner)
            | Inline::Struck(inner)
            | Inline::Link { inlines: inner, .. } => walk(inner, visit),
            Inline::Text(_) | Inline::Code(_) | Inline::Image { .. } | Inline::Break => {}
        }
    }
}

/// The text outside code spans.
pub(crate) fn words_of(inlines: &[Inline]) -> String {
    let mut words = String::new();
    walk(inlines, &mut |inline| match inline {
        Inline::Text(text) => words.push_str(text),
        Inline::Code(_) | Inline::Break => words.push(' '),
        _ => {}
    });
    words
}

/// The text without markup.
pub(crate) fn plain_text(inlines: &[Inline]) -> String {
    Markdown { source: String::new(), nodes: vec![Node::Paragraph(inlines.to_vec())] }.plain_text()
}

/// Whether there is a word to translate. Numbers, code and words in capitals need no translation.
pub(crate) fn has_words(inlines: &[Inline]) -> bool {
    let is_word = |part: &str| part.len() > 1 && part.contains(char::is_lowercase);
    words_of(inlines).split(|letter: char| !letter.is_alphabetic()).any(is_word)
}

/// Applies `change` to the text outside code spans.
pub(crate) fn map_text(inlines: &[Inline], change: fn(&str) -> String) -> Vec<Inline> {
    let map = |inline: &Inline| match inline {
        Inline::Text(text) => Inline::Text(change(text)),
        Inline::Emphasis(inner) => Inline::Emphasis(map_text(inner, change)),
        Inline::Strong(inner) => Inline::Strong(map_text(inner, change)),
        Inline::Struck(inner) => Inline::Struck(map_text(inner, change)),
        Inline::Link { to, inlines } => {
            Inline::Link { to: to.clone(), inlines: map_text(inlines, change) }
        }
        Inline::Code(_) | Inline::Image { .. } | Inline::Break => inline.clone(),
    };
    inlines.iter().map(map).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(source: &str) -> String {
        match &Markdown::parse(source).nodes[..] {
            [Node::Paragraph(inlines)] => key_of(inlines),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn a_key_does_not_depend_on_line_breaks_or_the_style_of_emphasis() {
        assert_eq!(key("__Ask__\n   `a` in [it](x.md)."), "**Ask** `a` in [it](x.md).");
    }

    #[test]
    fn a_key_parses_to_its_paragraph() {
        for line in ["**a** 2 \\* 3", "1. no list", "> no quote", "`` a`b ``", "\\[x](y)", "a\\\nb"]
        {
            assert_eq!(key_of(&parse(line).unwrap()), line);
        }
        assert_eq!(parse("one\n\ntwo"), None);
    }

    #[test]
    fn numbers_codes_and_commands_are_no_words() {
        let has = |line| has_words(&parse(line).unwrap());
        assert_eq!(
            ["7000", "`get`", "MOVED", "2 s", "0 to 9"].map(has),
            [false, false, false, false, true]
        );
    }
}
