//! Splits a PO file into fields. Line breaks end comments, and are otherwise white space.

use std::{iter, mem};

use polib::message::MessageFlags;

use super::{PoError, PoErrorKind};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Keyword {
    Domain,
    Context,
    Id,
    IdPlural,
    Str,
    /// `msgstr[n]`.
    Form(usize),
}

/// A keyword, with the comments before it and its unescaped, concatenated strings.
pub struct Field {
    pub comments: Comments,
    pub line: usize,
    pub keyword: Keyword,
    pub text: String,
}

#[derive(Default)]
pub struct Comments {
    pub translator: Vec<String>,
    pub extracted: Vec<String>,
    pub references: Vec<String>,
    pub flags: MessageFlags,
}

impl Comments {
    /// Adds a comment, given without its `#`.
    fn add(&mut self, comment: &str) {
        let text = |rest: &str| rest.strip_prefix(' ').unwrap_or(rest).trim_end().to_owned();
        match comment.split_at_checked(1) {
            Some((".", rest)) => self.extracted.push(text(rest)),
            Some((":", rest)) => self.references.push(text(rest)),
            Some(("," | "!", rest)) => {
                let flags = rest.split(',').flat_map(str::split_whitespace);
                flags.for_each(|flag| self.flags.add_flag(flag));
            }
            // The comments so far belong to an obsolete entry.
            Some(("~", rest)) if !rest.trim().is_empty() => *self = Comments::default(),
            Some(("~" | "|", _)) => {}
            _ => self.translator.push(text(comment)),
        }
    }
}

pub fn fields(text: &str) -> Result<Vec<Field>, PoError> {
    let rest = text.trim_start_matches('\u{feff}');
    let mut lexer = Lexer { rest, line: 1, comments: Comments::default() };
    iter::from_fn(|| lexer.peek_token().map(|_| lexer.field())).collect()
}

struct Lexer<'a> {
    rest: &'a str,
    line: usize,
    /// The comments since the last keyword.
    comments: Comments,
}

impl Lexer<'_> {
    /// The next character. As in C, a backslash joins two lines anywhere.
    fn peek(&mut self) -> Option<char> {
        while let [b'\\', b'\n', ..] = self.rest.as_bytes() {
            self.rest = &self.rest[2..];
            self.line += 1;
        }
        self.rest.chars().next()
    }

    fn next_if(&mut self, accepts: impl Fn(char) -> bool) -> Option<char> {
        let next = self.peek().filter(|&next| accepts(next))?;
        self.rest = &self.rest[next.len_utf8()..];
        self.line += usize::from(next == '\n');
        Some(next)
    }

    fn take_while(&mut self, accepts: impl Fn(char) -> bool) -> String {
        iter::from_fn(|| self.next_if(&accepts)).collect()
    }

    /// Consumes white space and comments, and returns the first character of the next token.
    fn peek_token(&mut self) -> Option<char> {
        while let Some(first) = self.next_if(|next| next.is_whitespace() || next == '#') {
            if first == '#' {
                let comment = self.take_while(|next| next != '\n');
                self.comments.add(&comment);
            }
        }
        self.peek()
    }

    /// Consumes `symbol` if it starts the next token.
    fn eat(&mut self, symbol: char) -> bool {
        self.peek_token();
        self.next_if(|next| next == symbol).is_some()
    }

    fn field(&mut self) -> Result<Field, PoError> {
        let (line, comments) = (self.line, mem::take(&mut self.comments));
        let keyword = self.keyword().ok_or(PoError { line, kind: PoErrorKind::Keyword })?;
        if self.peek_token() != Some('"') {
            return Err(PoError { line, kind: PoErrorKind::Unquoted });
        }
        let mut bytes = Vec::new();
        while self.eat('"') {
            self.string(&mut bytes).map_err(|kind| PoError { line: self.line, kind })?;
        }
        Ok(Field { comments, line, keyword, text: String::from_utf8_lossy(&bytes).into_owned() })
    }

    fn keyword(&mut self) -> Option<Keyword> {
        match self.take_while(|next| next.is_ascii_alphanumeric() || next == '_').as_str() {
            "domain" => Some(Keyword::Domain),
            "msgctxt" => Some(Keyword::Context),
            "msgid" => Some(Keyword::Id),
            "msgid_plural" => Some(Keyword::IdPlural),
            "msgstr" if self.eat('[') => {
                self.peek_token();
                let index = self.take_while(|next| next.is_ascii_digit()).parse().ok()?;
                self.eat(']').then_some(Keyword::Form(index))
            }
            "msgstr" => Some(Keyword::Str),
            _ => None,
        }
    }

    /// Appends a string whose opening quote is consumed. Numeric escapes are bytes, not characters.
    fn string(&mut self, bytes: &mut Vec<u8>) -> Result<(), PoErrorKind> {
        loop {
            match self.next_if(|next| next != '\n').ok_or(PoErrorKind::Unquoted)? {
                '"' => return Ok(()),
                '\\' => bytes.push(self.escape().ok_or(PoErrorKind::Escape)?),
                other => bytes.extend_from_slice(other.encode_utf8(&mut [0; 4]).as_bytes()),
            }
        }
    }

    fn escape(&mut self) -> Option<u8> {
        self.number(8, 3).or_else(|| match self.next_if(|next| next != '\n')? {
            'a' => Some(0x07),
            'b' => Some(0x08),
            't' => Some(b'\t'),
            'n' => Some(b'\n'),
            'v' => Some(0x0b),
            'f' => Some(0x0c),
            'r' => Some(b'\r'),
            '"' => Some(b'"'),
            '\\' => Some(b'\\'),
            'x' => self.number(16, usize::MAX),
            _ => None,
        })
    }

    /// The low byte of a number; `None` if no digit follows.
    fn number(&mut self, radix: u32, digits_max: usize) -> Option<u8> {
        let digits = iter::from_fn(|| self.next_if(|next| next.is_digit(radix))?.to_digit(radix));
        let value = digits.take(digits_max).reduce(|value, digit| (value * radix + digit) % 256)?;
        value.try_into().ok()
    }
}
