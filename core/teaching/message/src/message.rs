//! A message, and its rendering in a locale.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use crate::template::{Token, escape, tokens};
use crate::{Arg, English, Locale, ToArg, spacing};

/// A template text or parameter name: borrowed from a literal, or owned after deserialization.
type Literal = Cow<'static, str>;

/// The English text of a message, with its parameters.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Template {
    /// A template without plural forms.
    Single(Literal),
    /// Forms that depend on a count.
    Plural {
        /// The form for a count of 1.
        one: Literal,
        /// The form for any other count.
        other: Literal,
        /// The count that selects the form.
        count: u64,
    },
    /// A short text that has another meaning elsewhere, and so needs a translation of its own.
    InContext {
        /// The meaning here, for the translator: gettext's `msgctxt`.
        context: Literal,
        /// The text.
        text: Literal,
    },
}

impl Template {
    /// The English template text; for a plural, the form that `count` selects.
    pub fn english(&self) -> &str {
        match self {
            Template::Single(text)
            | Template::InContext { text, .. }
            | Template::Plural { one: text, count: 1, .. } => text,
            Template::Plural { other, .. } => other,
        }
    }
}

/// An English template with typed arguments. See [`message!`](crate::message!).
///
/// It has no `Display`, so that text for a student cannot bypass the locale by accident.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Message {
    /// The English template, boxed so that a `Result` that holds a `Message` stays small.
    pub(crate) template: Box<Template>,
    pub(crate) args: Vec<(Literal, Arg)>,
}

/// A part of a rendered message, for a front end that gives arguments their own markup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Piece<'a> {
    /// Text of the template.
    Text(String),
    /// The name of a parameter, and its argument.
    Arg(&'a str, &'a Arg),
}

impl Piece<'_> {
    /// Renders the piece as text.
    pub fn render(&self, locale: &dyn Locale) -> String {
        match self {
            Piece::Text(text) => text.clone(),
            Piece::Arg(_, arg) => arg.render(locale),
        }
    }
}

/// The message without any text.
impl Default for Message {
    fn default() -> Message {
        Message::plain("")
    }
}

impl Message {
    #[doc(hidden)]
    pub fn from_macro(text: &'static str, args: Vec<(Literal, Arg)>) -> Message {
        Message { template: Box::new(Template::Single(text.into())), args }
    }

    #[doc(hidden)]
    pub fn from_context_macro(context: &'static str, text: &'static str) -> Message {
        let template = Template::InContext { context: context.into(), text: text.into() };
        Message { template: Box::new(template), args: Vec::new() }
    }

    /// The constructor behind `plural!`. A negative `count` is treated as 0.
    #[doc(hidden)]
    pub fn from_plural_macro(
        [one, other]: [&'static str; 2],
        count: impl TryInto<u64>,
        mut args: Vec<(Literal, Arg)>,
    ) -> Message {
        let count = count.try_into().unwrap_or_default();
        if args.iter().all(|(name, _)| name != "count") {
            args.push(("count".into(), Arg::Number(count.into())));
        }
        Message {
            template: Box::new(Template::Plural { one: one.into(), other: other.into(), count }),
            args,
        }
    }

    /// Makes the message of a constant that [`translatable!`](crate::translatable!) has marked.
    pub fn plain(text: &'static str) -> Message {
        Message::from_macro(text, Vec::new())
    }

    /// Appends the whole sentence `next`. The locale decides whether a space separates them.
    #[must_use]
    pub fn then(self, next: Message) -> Message {
        crate::message!("{first} {next}", first = self, next)
    }

    /// Wraps text that is never translated, such as a Redis reply or a lesson author's prose.
    pub fn verbatim(text: impl Into<String>) -> Message {
        Message::from_macro("{text}", vec![("text".into(), Arg::Verbatim(text.into()))])
    }

    /// Makes a message from parameterless `text` defined in a crate that cannot use `message!`.
    /// Tools that extract strings for translation must also scan the table that `text` comes from.
    pub fn from_table(text: &'static str) -> Message {
        Message::from_macro(text, Vec::new())
    }

    /// Makes a message from a name that a lesson gives to a node or a client, such as `shop`.
    pub fn from_lesson(name: &str) -> Message {
        Message { template: Box::new(Template::Single(escape(name).into())), args: Vec::new() }
    }

    /// Replaces the argument `name`, if the message has one.
    pub fn with_arg(mut self, name: &str, value: impl ToArg) -> Message {
        if let Some((_, arg)) = self.args.iter_mut().find(|(known, _)| known == name) {
            *arg = value.to_arg();
        }
        self
    }

    /// Replaces each `Arg::Node(port)` argument, including nested ones, by the text `name(port)`.
    pub fn name_nodes(&mut self, name: &dyn Fn(u16) -> String) {
        self.args.iter_mut().for_each(|(_, arg)| arg.name_nodes(name));
    }

    /// The English template.
    pub fn template(&self) -> &Template {
        &self.template
    }

    /// The arguments with their names, in the order in which they were given.
    pub fn args(&self) -> impl Iterator<Item = (&str, &Arg)> {
        self.args.iter().map(|(name, arg)| (&**name, arg))
    }

    /// Renders the message in English.
    pub fn english(&self) -> String {
        self.render(&English)
    }

    /// Renders the message. An argument is never searched for parameters, since it can be a key
    /// such as `{node}:lock`.
    pub fn render(&self, locale: &dyn Locale) -> String {
        if !locale.has_word_spaces() {
            return self.pieces(locale).iter().map(|piece| piece.render(locale)).collect();
        }
        let template = self.translated(locale);
        let mut text = String::with_capacity(template.len());
        for token in tokens(&template) {
            match token {
                Token::Text(part) | Token::StrayBrace(part) => text.push_str(part),
                Token::Parameter(name) => match self.args().find(|(known, _)| *known == name) {
                    Some((_, arg)) => text.push_str(&arg.render(locale)),
                    None => text.extend(["{", name, "}"]),
                },
            }
        }
        text
    }

    /// Returns the template in `locale`. A template of only parameters is returned untranslated.
    fn translated<'a>(&'a self, locale: &'a dyn Locale) -> Cow<'a, str> {
        let english = self.template.english();
        let has_text = tokens(english).any(|token| !matches!(token, Token::Parameter(_)));
        if has_text { locale.translate(&self.template) } else { english.into() }
    }

    /// Translates the template, and splits it at its parameters. A parameter without an
    /// argument, which only a translation can have, stays as text.
    pub fn pieces(&self, locale: &dyn Locale) -> Vec<Piece<'_>> {
        let text = self.translated(locale);
        let piece = |token| match token {
            Token::Text(text) | Token::StrayBrace(text) => Piece::Text(text.to_owned()),
            Token::Parameter(name) => match self.args().find(|(known, _)| *known == name) {
                Some((name, arg)) => Piece::Arg(name, arg),
                None => Piece::Text(format!("{{{name}}}")),
            },
        };
        let mut pieces: Vec<Piece> = tokens(&text).map(piece).collect();
        if !locale.has_word_spaces() {
            spacing::drop_inner_spaces(&mut pieces, locale);
        }
        pieces
    }
}

#[cfg(test)]
mod tests {
    use crate::{Arg, Message, Pseudo, message, plural};

    #[test]
    fn an_argument_is_not_searched_for_parameters() {
        let locked = message!("{key} is on {node}.", key = "{node}:lock", node = Arg::Node(7001));
        assert_eq!(locked.english(), "{node}:lock is on 7001.");
    }

    #[test]
    fn the_count_selects_the_form() {
        let replies = |count: usize| plural!(count, "One reply.", "{count} replies.").english();
        assert_eq!([0, 1, 2].map(replies), ["0 replies.", "One reply.", "2 replies."]);
    }

    #[test]
    fn nested_messages_are_translated_and_verbatim_text_is_not() {
        let votes = plural!(2, "{count} vote", "{count} votes");
        let got = message!("{who} got {votes}.", who = "app", votes);
        assert_eq!(got.render(&Pseudo), "⟦app gööt ⟦2 vöötéés⟧.⟧");
        assert_eq!(Message::verbatim("(nil)").render(&Pseudo), "(nil)");
    }
}
