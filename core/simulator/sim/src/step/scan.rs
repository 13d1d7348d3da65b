//! A left-to-right scanner over the words of a line.

use bytes::Bytes;
use hashslot_base::{
    ParseDurationError, QuoteError, SimDuration, TextError, Word, nearest, split_words,
};

use super::{Party, Port};

/// A cursor over the words of a line.
pub(crate) struct Scan {
    words: Vec<Word>,
    next: usize,
    /// The column after the last word, used for errors about a missing word.
    end_column: usize,
    /// The usage text shown in errors.
    usage: String,
}

impl Scan {
    pub fn new(text: &str, usage: impl Into<String>) -> Result<Scan, QuoteError> {
        let words = split_words(text)?;
        let end_column = words.last().map_or(1, |word| word.column + word.length + 1);
        Ok(Scan { words, next: 0, end_column, usage: usage.into() })
    }

    /// Sets the usage text for subsequent errors.
    pub fn set_usage(&mut self, usage: impl Into<String>) {
        self.usage = usage.into();
    }

    /// Returns the next word without consuming it; invalid UTF-8 becomes U+FFFD.
    pub fn peek(&self) -> Option<String> {
        let word = self.words.get(self.next)?;
        Some(String::from_utf8_lossy(&word.bytes).into_owned())
    }

    pub fn is_at_end(&self) -> bool {
        self.next >= self.words.len()
    }

    /// Consumes the next word; `what` names it in the error if it is missing.
    pub fn word(&mut self, what: &str) -> Result<Word, TextError> {
        let word = self.words.get(self.next).cloned();
        let word = word.ok_or_else(|| self.missing(&format!("the {what}")))?;
        self.next += 1;
        Ok(word)
    }

    /// Makes a word of each of `signs` that is glued to a remaining word, as in `7000<->7001`. Of
    /// two signs that overlap, the first in `signs` counts.
    pub fn separate(&mut self, signs: &[&str]) {
        for word in self.words.split_off(self.next) {
            let text = String::from_utf8_lossy(&word.bytes).into_owned();
            // The columns of a quoted word cannot be counted off.
            if !text.is_ascii() || text.len() != word.length {
                self.words.push(word);
                continue;
            }

            let mut start = 0;
            while start < text.len() {
                let rest = &text[start..];
                let sign = signs.iter().find(|sign| rest.starts_with(**sign));
                let next_sign = || signs.iter().filter_map(|sign| rest.find(sign)).min();
                let length = sign.map(|sign| sign.len()).or_else(next_sign).unwrap_or(rest.len());
                let bytes = word.bytes.slice(start..start + length);
                self.words.push(Word { bytes, column: word.column + start, length });
                start += length;
            }
        }
    }

    /// Consumes all remaining words.
    pub fn rest(&mut self) -> Vec<Bytes> {
        let first = std::mem::replace(&mut self.next, self.words.len());
        self.words[first..].iter().map(|word| word.bytes.clone()).collect()
    }

    /// Consumes the next word as UTF-8 text; `what` names it in errors.
    pub fn text(&mut self, what: &str) -> Result<String, TextError> {
        let word = self.word(what)?;
        String::from_utf8(word.bytes.to_vec()).map_err(|_| self.usage_error(&format!("no {what}")))
    }

    /// Consumes the next word if it equals `expected`, and returns whether it did.
    pub fn eat(&mut self, expected: &str) -> bool {
        let is_it = self.peek().as_deref() == Some(expected);
        self.next += usize::from(is_it);
        is_it
    }

    /// Parses an optional clause: if the next word is `expected`, consumes it and calls `read`.
    pub fn after<T>(
        &mut self,
        expected: &str,
        read: impl FnOnce(&mut Scan) -> Result<T, TextError>,
    ) -> Result<Option<T>, TextError> {
        self.eat(expected).then(|| read(self)).transpose()
    }

    /// Consumes the keyword `expected`, or fails.
    pub fn keyword(&mut self, expected: &str) -> Result<(), TextError> {
        if self.eat(expected) { Ok(()) } else { Err(self.unexpected(&format!("`{expected}`"))) }
    }

    /// Fails with a suggestion if the next word looks like a typo of `expected`.
    pub fn near_keyword(&self, expected: &str) -> Result<(), TextError> {
        match self.peek() {
            Some(found) if nearest(&found, [expected]).is_some() => {
                let (column, length) = self.position(self.next);
                let help = format!("did you mean `{expected}`?");
                Err(TextError::new(column, length, format!("unknown word `{found}`"), help))
            }
            _ => Ok(()),
        }
    }

    /// Parses a node's port.
    pub fn port(&mut self) -> Result<Port, TextError> {
        let found = self.text("node")?;
        Port::parse(&found).ok_or_else(|| {
            let message = format!("`{found}` is not a node");
            self.error_at_last(message, "nodes are named by their port, as in 7000")
        })
    }

    /// Parses a node's port or `outside`.
    pub fn party(&mut self) -> Result<Party, TextError> {
        if self.eat(Party::OUTSIDE) { Ok(Party::Outside) } else { self.port().map(Party::Node) }
    }

    /// Parses a duration.
    pub fn span(&mut self) -> Result<SimDuration, TextError> {
        let found = self.text("duration")?;
        found.parse().map_err(|error: ParseDurationError| {
            self.error_at_last(format!("`{found}` is not a duration"), error.to_string())
        })
    }

    /// Parses a positive integer.
    pub fn count(&mut self, what: &str) -> Result<u32, TextError> {
        let found = self.text(what)?;
        let number = whole_number(&found).filter(|&number| number > 0);
        number.ok_or_else(|| {
            let message = format!("`{found}` is not a valid {what}");
            self.error_at_last(message, "write a whole number from 1 up")
        })
    }

    /// Parses one of the keywords in `rows` and returns its value.
    pub fn choice<T: Copy>(&mut self, what: &str, rows: &[(&str, T)]) -> Result<T, TextError> {
        let found = self.text(what)?;
        if let Some((_, value)) = rows.iter().find(|(name, _)| *name == found) {
            return Ok(*value);
        }
        let names: Vec<&str> = rows.iter().map(|(name, _)| *name).collect();
        let help = match nearest(&found, names.iter().copied()) {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("one of: {}", names.join(", ")),
        };
        Err(self.error_at_last(format!("`{found}` is not a valid {what}"), help))
    }

    /// Fails if any words remain.
    pub fn finish(&mut self) -> Result<(), TextError> {
        let Some(next) = self.peek() else { return Ok(()) };
        let error = self.unexpected("the end of the line");
        if !["and", "or", "&&", "||"].contains(&next.to_ascii_lowercase().as_str()) {
            return Err(error);
        }
        let message = format!("`{next}` cannot join two steps or two conditions");
        Err(TextError { message, help: "write each on a line of its own".to_owned(), ..error })
    }

    /// Returns an error located at the last word consumed.
    pub fn error_at_last(&self, message: impl Into<String>, help: impl Into<String>) -> TextError {
        let (column, length) = self.position(self.next.saturating_sub(1));
        TextError::new(column, length, message, help)
    }

    fn usage_error(&self, message: &str) -> TextError {
        self.error_at_last(message, self.usage_help())
    }

    /// Returns an error for an unexpected or missing next word.
    pub fn unexpected(&self, expected: &str) -> TextError {
        let Some(found) = self.peek() else {
            return self.missing(expected);
        };
        let (column, length) = self.position(self.next);
        let message = format!("expected {expected}, found `{found}`");
        TextError::new(column, length, message, self.usage_help())
    }

    fn missing(&self, what: &str) -> TextError {
        let message = format!("{what} is missing here");
        TextError::new(self.end_column, 0, message, self.usage_help())
    }

    fn usage_help(&self) -> String {
        format!("write: {}", self.usage)
    }

    fn position(&self, index: usize) -> (usize, usize) {
        match self.words.get(index) {
            Some(word) => (word.column, word.length),
            None => (self.end_column, 0),
        }
    }
}

/// Parses an integer in canonical form: digits only, without a sign or leading zeros.
pub(crate) fn whole_number(text: &str) -> Option<u32> {
    let is_plain = text.bytes().all(|byte| byte.is_ascii_digit());
    let is_short = text == "0" || !text.starts_with('0');
    (is_plain && is_short).then(|| text.parse().ok()).flatten()
}
