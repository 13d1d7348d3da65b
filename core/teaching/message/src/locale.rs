//! Locales: the language of messages, and the names of nodes.

use std::borrow::Cow;

use crate::Template;
use crate::template::{Token, escape, tokens};

/// The language and node names with which messages are rendered. The default methods give English.
pub trait Locale {
    /// Returns the form of `template` in this language, with the same parameters.
    fn translate<'a>(&'a self, template: &'a Template) -> Cow<'a, str> {
        template.english().into()
    }

    /// Names the node that has `port` in the simulator.
    fn node(&self, port: u16) -> String {
        port.to_string()
    }

    /// The text between the items of a list, except before the last.
    fn list_separator(&self) -> &str {
        ", "
    }

    /// Whether spaces separate words and sentences. If not, a space beside a parameter is dropped
    /// where it would stand within Chinese text.
    fn has_word_spaces(&self) -> bool {
        true
    }
}

/// The English locale, which renders templates untranslated.
#[derive(Clone, Copy, Debug)]
pub struct English;

impl Locale for English {}

/// A pseudo-language for tests: `⟦Wääïït.⟧`. It doubles and accents vowels, so text that bypasses
/// messages stands out, and so does a layout that has no room for a longer language.
#[derive(Clone, Copy, Debug)]
pub struct Pseudo;

impl Pseudo {
    /// Doubles and accents the vowels of a text that is no template.
    pub fn accent(text: &str) -> String {
        text.chars().map(accented).collect()
    }
}

impl Locale for Pseudo {
    fn translate<'a>(&'a self, template: &'a Template) -> Cow<'a, str> {
        let translate = |token| match token {
            Token::Parameter(name) => format!("{{{name}}}"),
            Token::Text(text) | Token::StrayBrace(text) => escape(&Pseudo::accent(text)),
        };
        format!("⟦{}⟧", tokens(template.english()).map(translate).collect::<String>()).into()
    }
}

/// Doubles and accents a vowel.
fn accented(letter: char) -> String {
    let replacement = match letter {
        'a' => 'ä',
        'e' => 'é',
        'i' => 'ï',
        'o' => 'ö',
        'u' => 'ü',
        _ => return letter.to_string(),
    };
    [replacement; 2].iter().collect()
}
