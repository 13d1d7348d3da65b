//! Finds English text in the page's source that is no message, and so cannot be translated.
//!
//! This is a heuristic on string literals. It finds any word that `html!` shows directly, and
//! elsewhere any text that reads as prose or as a label. A single lower-case word that reaches the
//! page through a variable escapes it; the pseudo-language shows those.

use super::MACROS;
use super::tokens::{Token, tokenize};

/// The macros and functions whose text is for developers or for the style sheet.
const TECHNICAL_CALLS: [&str; 8] =
    ["expect", "expect_throw", "panic", "unreachable", "error", "allow", "classes", "on_crash"];
/// Words that are frequent in prose, and rare in commands, selectors and CSS classes.
const FUNCTION_WORDS: [&str; 26] = [
    "a", "an", "the", "this", "that", "it", "its", "you", "your", "is", "are", "was", "has",
    "have", "does", "cannot", "not", "no", "of", "and", "or", "with", "by", "for", "in", "more",
];
/// Words that are the same in every language.
const SYMBOLS: [&str; 8] = ["ms", "min", "px", "hashslot", "Redis", "Docker", "Compose", "Mermaid"];

/// A string literal and the syntax around it.
struct Literal<'a> {
    text: &'a str,
    before: &'a [Token<'a>],
    after: &'a [Token<'a>],
    /// The macros and functions that it is an argument of, at any depth.
    callees: Vec<&'a str>,
}

/// Returns the line and text of each literal in `source` that should be a message.
/// `text_attributes` are the HTML attributes whose values a user reads.
pub fn untranslated(source: &str, text_attributes: &[&str]) -> Vec<(usize, String)> {
    let (tokens, lines): (Vec<Token>, Vec<usize>) = tokenize(source).into_iter().unzip();
    let (mut open, mut found) = (Vec::new(), Vec::new());
    for (index, token) in tokens.iter().enumerate() {
        let (before, after) = (&tokens[..index], &tokens[index + 1..]);
        match token {
            Token::Punct('(' | '[' | '{') => open.push(match before {
                [.., Token::Word(name), Token::Punct('!')] => Some(*name),
                [.., Token::Word(name)] if matches!(token, Token::Punct('(')) => Some(*name),
                _ => None,
            }),
            Token::Punct(')' | ']' | '}') => drop(open.pop()),
            Token::Text(text) => {
                let callees = open.iter().flatten().copied().collect();
                if (Literal { text, before, after, callees }).is_untranslated(text_attributes) {
                    found.push((lines[index], text.clone()));
                }
            }
            Token::Word(_) | Token::Punct(_) => {}
        }
    }
    found
}

impl Literal<'_> {
    fn is_untranslated(&self, text_attributes: &[&str]) -> bool {
        let is_argument = matches!(self.before, [.., Token::Punct('=')]);
        let is_template = self.callees.last().is_some_and(|name| MACROS.contains(name));
        if (is_template && !is_argument)
            || self.is_code()
            || self.callees.iter().any(|name| TECHNICAL_CALLS.contains(name))
        {
            return false;
        }
        let is_shown = self.callees.contains(&"html")
            && match self.attribute().as_deref() {
                Some("class") => return false,
                Some(name) => text_attributes.contains(&name),
                None => self.is_text_node(),
            };
        let words = words(self.text);
        let has_ordinary_word = words.iter().any(|word| is_ordinary(word));
        let is_label = has_ordinary_word && is_capitalized(words[0]);
        let is_prose = self.text.contains(' ')
            && !self.text.starts_with("$ ")
            && words.iter().any(|word| FUNCTION_WORDS.contains(word));
        (is_label && !self.is_key_name())
            || (is_prose && !self.is_selector_list())
            || (is_shown && has_ordinary_word)
    }

    /// The tokens before the literal, or before the `format!` whose template it is.
    fn before_value(&self) -> &[Token<'_>] {
        match self.before {
            [before @ .., Token::Word("format"), Token::Punct('!'), Token::Punct('(')] => before,
            before => before,
        }
    }

    /// The name in `name="..."` or `name={"..."}`.
    fn attribute(&self) -> Option<String> {
        let ([name @ .., Token::Punct('=')] | [name @ .., Token::Punct('='), Token::Punct('{')]) =
            self.before_value()
        else {
            return None;
        };
        match name {
            [.., Token::Word(first), Token::Punct('-'), Token::Word(last)] => {
                Some(format!("{first}-{last}"))
            }
            [.., Token::Word(name)] => Some((*name).to_owned()),
            _ => None,
        }
    }

    /// Whether the literal is the content of a `<code>` or `<kbd>` element.
    fn is_code(&self) -> bool {
        let before = self.before_value();
        matches!(before, [.., Token::Punct('<'), Token::Word("code" | "kbd"), Token::Punct('>'), _])
    }

    /// Whether the literal is a child of an element.
    fn is_text_node(&self) -> bool {
        match self.before_value() {
            [.., Token::Punct('='), Token::Punct('>'), _] => false,
            [.., Token::Punct('>' | '{' | '}'), Token::Punct('{')] => true,
            _ => false,
        }
    }

    /// Whether the literal is one word in a pattern or a comparison, as for `KeyboardEvent::key`.
    fn is_key_name(&self) -> bool {
        let is_pattern = matches!(
            self.after,
            [Token::Punct('|' | '=') | Token::Word("if"), ..]
                | [Token::Punct(','), Token::Word("_"), ..]
        ) || matches!(self.before, [.., Token::Text(_), Token::Punct('|')]);
        let is_compared = matches!(self.before, [.., Token::Punct('=' | '!'), Token::Punct('=')]);
        !self.text.contains(' ') && (is_pattern || is_compared)
    }

    /// Whether the literal is a list of CSS selectors with the element `a`.
    fn is_selector_list(&self) -> bool {
        self.text.split(", ").all(|selector| !selector.contains(' '))
    }
}

/// The parts between spaces that are letters only, apart from the punctuation of prose.
fn words(text: &str) -> Vec<&str> {
    let is_word =
        |part: &&str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_alphabetic());
    let parts = text.split_whitespace().map(|part| part.trim_start_matches('('));
    let parts = parts.map(|part| part.trim_end_matches(['.', ',', ':', ';', '?', '!', ')']));
    parts.filter(is_word).collect()
}

/// Whether a word needs a translation, unlike a symbol or a word of Redis in capitals.
fn is_ordinary(word: &str) -> bool {
    word.len() > 1 && word != word.to_uppercase() && !SYMBOLS.contains(&word)
}

fn is_capitalized(word: &str) -> bool {
    let (first, rest) = word.split_at(1);
    first != first.to_lowercase() && !rest.is_empty() && rest == rest.to_lowercase()
}
