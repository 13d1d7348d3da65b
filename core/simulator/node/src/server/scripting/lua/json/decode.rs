//! `cjson.decode`: parses JSON into Lua values.
//!
//! An error names the expected token and the 1-based position.

use rilua::{LuaResult, Val, runtime_error};

use super::{DECODE_DEPTH, DECODE_INVALID, NULL};
use crate::server::scripting::lua::stack::{self, Pushed, State, TableRef};

/// The JSON parser state. Reads past the end of the input yield NUL.
struct Parser {
    text: Vec<u8>,
    at: usize,
    depth: i32,
    depth_max: i32,
    /// Nonzero if numbers that are valid in C but not in JSON are accepted
    /// (`decode_invalid_numbers`).
    invalid: i32,
}

/// A JSON token.
enum Token {
    ObjectBegins,
    ObjectEnds,
    ArrayBegins,
    ArrayEnds,
    Text(Vec<u8>),
    Number(f64),
    Boolean(bool),
    Null,
    Colon,
    Comma,
    End,
    Error(&'static str),
}

impl Token {
    fn name(&self) -> &'static str {
        match self {
            Token::ObjectBegins => "T_OBJ_BEGIN",
            Token::ObjectEnds => "T_OBJ_END",
            Token::ArrayBegins => "T_ARR_BEGIN",
            Token::ArrayEnds => "T_ARR_END",
            Token::Text(_) => "T_STRING",
            Token::Number(_) => "T_NUMBER",
            Token::Boolean(_) => "T_BOOLEAN",
            Token::Null => "T_NULL",
            Token::Colon => "T_COLON",
            Token::Comma => "T_COMMA",
            Token::End => "T_END",
            Token::Error(why) => why,
        }
    }
}

/// The first index of a Lua array.
const FIRST: Val = Val::Num(1.0);

/// A token with its start offset.
type SpannedToken = (Token, usize);

pub(super) fn decode(state: &mut State) -> Pushed {
    if stack::arg_count(state) != 1 {
        return Err(state.arg_error(1, "expected 1 argument"));
    }
    let text = state.check_string(1)?;
    if text.len() >= 2 && text[..2].contains(&0) {
        return Err(runtime_error("JSON parser does not support UTF-16 or UTF-32"));
    }
    let (depth_max, invalid) = (DECODE_DEPTH.get(state), DECODE_INVALID.get(state));
    let mut parser = Parser { text, at: 0, depth: 0, depth_max, invalid };
    let first = parser.next();
    let value = parser.value(state, first)?;
    match parser.next() {
        (Token::End, _) => stack::return_one(state, value),
        found => unexpected("the end", &found),
    }
}

fn unexpected<T>(expected: &str, (token, at): &SpannedToken) -> LuaResult<T> {
    let (found, place) = (token.name(), at + 1);
    Err(runtime_error(format!("Expected {expected} but found {found} at character {place}")))
}

impl Parser {
    /// Parses a value. Open tables are kept on an explicit stack, since nesting may be deep.
    fn value(&mut self, state: &mut State, mut found: SpannedToken) -> LuaResult<Val> {
        let mut open: Vec<(TableRef, Val)> = Vec::new();
        loop {
            let mut value = match found.0 {
                Token::Text(text) => stack::string(state, text),
                Token::Number(number) => Val::Num(number),
                Token::Boolean(is_true) => Val::Bool(is_true),
                Token::Null => NULL,
                Token::ObjectBegins | Token::ArrayBegins => {
                    let is_object = matches!(found.0, Token::ObjectBegins);
                    self.descend()?;
                    let table = stack::new_table(state);
                    let first = self.next();
                    let is_empty = match first.0 {
                        Token::ObjectEnds => is_object,
                        Token::ArrayEnds => !is_object,
                        _ => false,
                    };
                    if !is_empty {
                        let key;
                        (key, found) = match is_object {
                            true => (self.key(state, first)?, self.next()),
                            false => (FIRST, first),
                        };
                        open.push((table, key));
                        continue;
                    }
                    self.depth -= 1;
                    Val::Table(table)
                }
                _ => return unexpected("value", &found),
            };
            loop {
                let Some((table, key)) = open.last_mut() else { return Ok(value) };
                stack::set(state, *table, *key, value)?;
                let (next, at) = self.next();
                match (next, &mut *key) {
                    (Token::ArrayEnds, Val::Num(_)) | (Token::ObjectEnds, Val::Str(_)) => {
                        value = Val::Table(*table);
                        self.depth -= 1;
                        open.pop();
                    }
                    (Token::Comma, Val::Num(place)) => {
                        *place += 1.0;
                        found = self.next();
                        break;
                    }
                    (Token::Comma, key) => {
                        let next = self.next();
                        *key = self.key(state, next)?;
                        found = self.next();
                        break;
                    }
                    (next, Val::Num(_)) => return unexpected("comma or array end", &(next, at)),
                    (next, _) => return unexpected("comma or object end", &(next, at)),
                }
            }
        }
    }

    /// Parses an object key and the colon after it.
    fn key(&mut self, state: &mut State, found: SpannedToken) -> LuaResult<Val> {
        let (Token::Text(key), _) = found else { return unexpected("object key string", &found) };
        match self.next() {
            (Token::Colon, _) => Ok(stack::string(state, key)),
            found => unexpected("colon", &found),
        }
    }

    fn descend(&mut self) -> LuaResult<()> {
        self.depth += 1;
        if self.depth <= self.depth_max {
            return Ok(());
        }
        let (depth, at) = (self.depth, self.at);
        let error = format!("Found too many nested data structures ({depth}) at character {at}");
        Err(runtime_error(error))
    }

    fn byte(&self, at: usize) -> u8 {
        self.text.get(at).copied().unwrap_or(0)
    }

    fn begins(&self, word: &str) -> bool {
        self.text[self.at..].starts_with(word.as_bytes())
    }

    fn next(&mut self) -> SpannedToken {
        while matches!(self.byte(self.at), b' ' | b'\t' | b'\n' | b'\r') {
            self.at += 1;
        }
        let start = self.at;
        let simple = match self.byte(start) {
            b'{' => Token::ObjectBegins,
            b'}' => Token::ObjectEnds,
            b'[' => Token::ArrayBegins,
            b']' => Token::ArrayEnds,
            b',' => Token::Comma,
            b':' => Token::Colon,
            0 => return (Token::End, start),
            _ => return self.long_token(start),
        };
        self.at += 1;
        (simple, start)
    }

    /// Lexes a multi-character token. An error in a string is reported at the offending offset.
    fn long_token(&mut self, start: usize) -> SpannedToken {
        let mut word = |len: usize, token| {
            self.at += len;
            (token, start)
        };
        match self.text[start] {
            b'"' => {
                let text = self.quoted();
                let wrong = |why| (Token::Error(why), self.at);
                text.map_or_else(wrong, |text| (Token::Text(text), start))
            }
            b't' if self.text[start..].starts_with(b"true") => word(4, Token::Boolean(true)),
            b'f' if self.text[start..].starts_with(b"false") => word(5, Token::Boolean(false)),
            b'n' if self.text[start..].starts_with(b"null") => word(4, Token::Null),
            b'-' | b'0'..=b'9' if self.invalid == 0 && self.is_invalid() => {
                (Token::Error("invalid number"), start)
            }
            b'-' | b'0'..=b'9' => self.number(start),
            b'+' | b'i' | b'I' | b'n' | b'N' if self.invalid != 0 && self.is_invalid() => {
                self.number(start)
            }
            _ => (Token::Error("invalid token"), start),
        }
    }

    /// Whether the input continues with a number that is valid in C but not in JSON.
    fn is_invalid(&self) -> bool {
        if self.begins("+") {
            return true;
        }
        let at = self.at + usize::from(self.begins("-"));
        let (first, second) = (self.byte(at), self.byte(at + 1));
        let word = [first, second, self.byte(at + 2)].map(|byte| byte.to_ascii_lowercase());
        match first {
            b'0' => second.eq_ignore_ascii_case(&b'x') || second.is_ascii_digit(),
            _ => word == *b"inf" || word == *b"nan",
        }
    }

    fn number(&mut self, start: usize) -> SpannedToken {
        let Some((number, len)) = strtod(&self.text[start..]) else {
            return (Token::Error("invalid number"), start);
        };
        self.at += len;
        (Token::Number(number), start)
    }

    fn quoted(&mut self) -> Result<Vec<u8>, &'static str> {
        self.at += 1;
        let mut text = Vec::new();
        loop {
            match self.byte(self.at) {
                b'"' => break,
                0 => return Err("unexpected end of string"),
                b'\\' => {
                    let plain = match self.byte(self.at + 1) {
                        byte @ (b'"' | b'\\' | b'/') => byte,
                        b'b' => 8,
                        b't' => b'\t',
                        b'n' => b'\n',
                        b'f' => 12,
                        b'r' => b'\r',
                        b'u' => {
                            let (point, len) =
                                self.unicode_escape().ok_or("invalid unicode escape code")?;
                            text.extend(point.encode_utf8(&mut [0; 4]).bytes());
                            self.at += len;
                            continue;
                        }
                        _ => return Err("invalid escape code"),
                    };
                    text.push(plain);
                    self.at += 2;
                }
                byte => {
                    text.push(byte);
                    self.at += 1;
                }
            }
        }
        self.at += 1;
        Ok(text)
    }

    /// Decodes a `\u00e9` escape or a surrogate pair. Returns the character and the escape's
    /// length.
    fn unicode_escape(&self) -> Option<(char, usize)> {
        const LEN: usize = 6;
        let unit = |at: usize| {
            let digits = (0..4).map(|place| char::from(self.byte(at + 2 + place)).to_digit(16));
            digits.into_iter().try_fold(0, |all, digit| Some(all << 4 | digit?))
        };
        let first = unit(self.at)?;
        if first & 0xf800 != 0xd800 {
            return Some((char::from_u32(first)?, LEN));
        }
        let next = self.at + LEN;
        let is_pair = self.byte(next) == b'\\' && self.byte(next + 1) == b'u';
        let second = unit(next).filter(|second| is_pair && second & 0xfc00 == 0xdc00)?;
        let point = ((first & 0x3ff) << 10 | second & 0x3ff) + 0x1_0000;
        (first & 0x400 == 0).then(|| char::from_u32(point))?.map(|point| (point, 2 * LEN))
    }
}

/// Parses a numeric prefix like C's `strtod`. Returns the number and its length.
fn strtod(text: &[u8]) -> Option<(f64, usize)> {
    let sign = usize::from(matches!(text.first(), Some(b'+' | b'-')));
    let rest = &text[sign..];
    let signed = |number: f64| if text[0] == b'-' { -number } else { number };
    let begins = |word: &str| {
        rest.get(..word.len()).is_some_and(|start| start.eq_ignore_ascii_case(word.as_bytes()))
    };
    for (word, number) in [("infinity", f64::INFINITY), ("inf", f64::INFINITY), ("nan", f64::NAN)] {
        if begins(word) {
            return Some((signed(number), sign + word.len()));
        }
    }
    if begins("0x") && rest.get(2).is_some_and(u8::is_ascii_hexdigit) {
        let digits = rest[2..].iter().take_while(|byte| byte.is_ascii_hexdigit());
        let add = |all: f64, byte: &u8| {
            all * 16.0 + f64::from(char::from(*byte).to_digit(16).unwrap_or(0))
        };
        return Some((signed(digits.clone().fold(0.0, add)), sign + 2 + digits.count()));
    }
    let digits = |from: usize| rest[from..].iter().take_while(|byte| byte.is_ascii_digit()).count();
    let whole = digits(0);
    let mut end = whole;
    if rest.get(end) == Some(&b'.') {
        let decimals = digits(end + 1);
        if whole + decimals == 0 {
            return None;
        }
        end += 1 + decimals;
    }
    if end == 0 {
        return None;
    }
    if matches!(rest.get(end), Some(b'e' | b'E')) {
        let sign = usize::from(matches!(rest.get(end + 1), Some(b'+' | b'-')));
        let exponent = rest.get(end + 1 + sign).map_or(0, |_| digits(end + 1 + sign));
        if exponent > 0 {
            end += 1 + sign + exponent;
        }
    }
    let number = std::str::from_utf8(&rest[..end]).ok()?.parse().ok()?;
    Some((signed(number), sign + end))
}
