//! YAML settings: keys with scalar or nested values, each with its source position.
//!
//! Front matter needs only a small subset of YAML. `granit-parser` parses the syntax and reports
//! positions; this module turns its events into a tree of bounded depth and size. Lists are
//! rejected, as are anchors, aliases, tags, directives and a second document.

use granit_parser::{Event, Marker, Parser, ScalarStyle, ScanError, StrInput, options};
use hashslot_base::{TextError, nearest};

/// A source position: 1-based line and 1-based column in characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SourcePos {
    pub line: usize,
    pub column: usize,
}

impl SourcePos {
    /// Line 0: a position before the first line of the YAML text.
    const ABOVE: SourcePos = SourcePos { line: 0, column: 1 };

    fn of(marker: &Marker) -> SourcePos {
        SourcePos { line: marker.line().max(1), column: marker.col() + 1 }
    }
}

/// A value with its source position.
#[derive(Clone, Debug)]
pub struct Located<T> {
    pub value: T,
    pub place: SourcePos,
}

/// An error in the settings, with its line number.
#[derive(Debug)]
pub struct SettingsError {
    pub line: usize,
    pub error: TextError,
}

impl SettingsError {
    fn new(
        place: SourcePos,
        length: usize,
        message: String,
        help: impl Into<String>,
    ) -> SettingsError {
        let error = TextError::new(place.column, length, message, help);
        SettingsError { line: place.line, error }
    }
}

/// The allowed keys, each with an example.
pub type Keys = &'static [(&'static str, &'static str)];

/// A YAML mapping with validated keys, in source order.
#[derive(Debug)]
pub struct Settings {
    pub place: SourcePos,
    keys: Keys,
    entries: Entries,
}

/// An accessor that parses the value of a key, if it is set.
type Read<T> = fn(&mut Settings, &str) -> Result<Option<T>, SettingsError>;

/// The entries of a mapping; a null value is `None`.
type Entries = Vec<(Located<String>, Option<Value>)>;

#[derive(Debug)]
enum Value {
    Text(Located<String>),
    /// A nested mapping whose keys have not been validated yet.
    Tree(Located<Entries>),
}

/// The maximum nesting depth of mappings.
const DEPTH_MAX: usize = 4;
const EVENTS_MAX: usize = 1_000;

/// Parses YAML settings. A key that is not in `keys` is an error.
pub fn read(text: &str, keys: Keys) -> Result<Settings, SettingsError> {
    let options = options! {
        disallow_directives: true,
        emit_unresolved_aliases: true,
        flow_nesting_limit: DEPTH_MAX,
        block_nesting_limit: DEPTH_MAX,
    };
    let events = Parser::new_from_str_with_options(text, options);
    let value = Reader { text, events, left: EVENTS_MAX }.document()?;
    Settings::of(Located { value, place: SourcePos::ABOVE }, keys)
}

impl Settings {
    fn of(tree: Located<Entries>, keys: Keys) -> Result<Settings, SettingsError> {
        for (index, (key, _)) in tree.value.iter().enumerate() {
            let (name, length) = (&key.value, key.value.chars().count());
            if !keys.iter().any(|(known, _)| known == name) {
                let message = format!("unknown key `{name}`");
                return Err(SettingsError::new(key.place, length, message, key_help(name, keys)));
            }
            if tree.value[..index].iter().any(|(before, _)| before.value == *name) {
                let message = format!("the key `{name}` is written twice");
                return Err(SettingsError::new(key.place, length, message, "keep one of the two"));
            }
        }
        Ok(Settings { place: tree.place, keys, entries: tree.value })
    }

    /// Takes the string value of `key`, if it is set.
    pub fn text(&mut self, key: &str) -> Result<Option<Located<String>>, SettingsError> {
        match self.take(key) {
            None => Ok(None),
            Some(Value::Text(text)) => Ok(Some(text)),
            Some(other) => Err(self.type_error(key, &other, "one text")),
        }
    }

    /// Takes the non-negative integer value of `key`, if it is set.
    pub fn number<T: TryFrom<u64>>(
        &mut self,
        key: &str,
    ) -> Result<Option<Located<T>>, SettingsError> {
        let Some(value) = self.take(key) else {
            return Ok(None);
        };
        let needed = match &value {
            Value::Text(text) => match whole_number(&text.value).map(T::try_from) {
                Some(Ok(value)) => return Ok(Some(Located { value, place: text.place })),
                Some(Err(_)) => "a smaller number",
                None => "a whole number",
            },
            Value::Tree(_) => "a whole number",
        };
        Err(self.type_error(key, &value, needed))
    }

    /// Takes the nested mapping under `key`, if it is set, and validates it against `keys`.
    pub fn settings(&mut self, key: &str, keys: Keys) -> Result<Option<Settings>, SettingsError> {
        match self.take(key) {
            None => Ok(None),
            Some(Value::Tree(tree)) => Settings::of(tree, keys).map(Some),
            Some(other) => Err(self.type_error(key, &other, "settings of its own")),
        }
    }

    /// Takes the value of a required key with `read`; a missing key is an error.
    pub fn required<T>(&mut self, key: &str, read: Read<T>) -> Result<T, SettingsError> {
        read(self, key)?.ok_or_else(|| self.missing(key))
    }

    /// Creates an error that applies to the whole mapping.
    pub fn error(&self, message: &str, help: &str) -> SettingsError {
        SettingsError::new(self.place, 1, message.to_owned(), help)
    }

    pub fn missing(&self, key: &str) -> SettingsError {
        let help = format!("write: {}", self.example(key));
        match self.entries.iter().find(|(written, _)| written.value == key) {
            None => {
                let message = format!("the key `{key}` is missing");
                SettingsError::new(SourcePos::ABOVE, 3, message, help)
            }
            Some((written, _)) => {
                let message = format!("the key `{key}` has no value");
                SettingsError::new(written.place, key.chars().count(), message, help)
            }
        }
    }

    /// Takes the value of `key`; `None` if it is absent or null.
    fn take(&mut self, key: &str) -> Option<Value> {
        self.entries.iter_mut().find(|(written, _)| written.value == key)?.1.take()
    }

    /// Creates the error for a value of the wrong type; `needed` describes the expected one.
    fn type_error(&self, key: &str, value: &Value, needed: &str) -> SettingsError {
        let help = format!("write: {}", self.example(key));
        let (place, length, shown) = match value {
            Value::Text(text) => {
                (text.place, text.value.chars().count(), format!("`{}`", text.value))
            }
            Value::Tree(tree) => (tree.place, 1, "settings".to_owned()),
        };
        let message = format!("the key `{key}` needs {needed}, not {shown}");
        SettingsError::new(place, length, message, help)
    }

    fn example(&self, key: &str) -> &'static str {
        let row = self.keys.iter().find(|(known, _)| *known == key);
        row.map_or("the key and its value", |(_, example)| example)
    }
}

/// Parses a decimal integer without sign or leading zeros.
fn whole_number(text: &str) -> Option<u64> {
    let is_number =
        text.bytes().all(|byte| byte.is_ascii_digit()) && (text == "0" || !text.starts_with('0'));
    text.parse().ok().filter(|_| is_number)
}

fn key_help(found: &str, keys: Keys) -> String {
    let known = || keys.iter().map(|(known, _)| *known);
    match nearest(&found.to_lowercase(), known()) {
        Some(near) => format!("did you mean `{near}`?"),
        None => format!("the keys are: {}", known().collect::<Vec<_>>().join(", ")),
    }
}

/// Builds a tree from YAML parser events.
struct Reader<'a> {
    text: &'a str,
    events: Parser<'a, StrInput<'a>>,
    /// The number of YAML parser events still allowed, which bounds the input's size.
    left: usize,
}

impl<'a> Reader<'a> {
    /// Parses the single YAML document. A text without one has no entries.
    fn document(mut self) -> Result<Entries, SettingsError> {
        let mut entries = None;
        loop {
            let (event, place) = self.next()?;
            match event {
                Event::StreamStart { .. } | Event::DocumentEnd { .. } => {}
                Event::StreamEnd { .. } => return Ok(entries.unwrap_or_default()),
                Event::DocumentStart { .. } if entries.is_some() => {
                    let help = "write all settings in one";
                    return Err(self.error_at(place, "settings begin for a second time", help));
                }
                Event::DocumentStart { .. } => {
                    entries = match self.value(1)? {
                        Some(Value::Tree(tree)) => Some(tree.value),
                        Some(Value::Text(text)) => return Err(self.not_a_mapping(text.place)),
                        None => Some(Vec::new()),
                    };
                }
                _ => return Err(self.not_a_mapping(place)),
            }
        }
    }

    /// Parses the next value; `None` if it is null.
    fn value(&mut self, depth: usize) -> Result<Option<Value>, SettingsError> {
        let (event, place) = self.next()?;
        let (message, help) = match event {
            Event::Scalar { value, style: ScalarStyle::Plain { .. }, .. } if is_null(&value) => {
                return Ok(None);
            }
            Event::Scalar { value: text, .. } => {
                return Ok(Some(Value::Text(Located { value: text.into_owned(), place })));
            }
            Event::MappingStart { .. } if depth <= DEPTH_MAX => {
                let value = self.entries(depth)?;
                return Ok(Some(Value::Tree(Located { value, place })));
            }
            Event::MappingStart { .. } => {
                ("this is nested too deeply for a setting", "write one value after the colon")
            }
            _ => (
                "a list is not a setting",
                "write one value after the colon, in quotes if it is a text",
            ),
        };
        Err(self.error_at(place, message, help))
    }

    /// Parses entries up to the end of the current mapping.
    fn entries(&mut self, depth: usize) -> Result<Entries, SettingsError> {
        let mut entries = Vec::new();
        loop {
            let (event, place) = self.next()?;
            let key = match event {
                Event::MappingEnd { .. } => return Ok(entries),
                Event::Scalar { value: text, .. } => Located { value: text.into_owned(), place },
                _ => {
                    let help = "write the key, a colon and the value, as in minutes: 15";
                    return Err(self.error_at(place, "a key is a word", help));
                }
            };
            entries.push((key, self.value(depth + 1)?));
        }
    }

    /// Returns the next event. Rejects anchors, aliases and tags, and enforces the event limit.
    fn next(&mut self) -> Result<(Event<'a>, SourcePos), SettingsError> {
        let (event, span) = match self.events.next() {
            Some(Ok(event)) => event,
            Some(Err(error)) => return Err(self.syntax_error(&error)),
            None => return Ok((Event::stream_end(), SourcePos::ABOVE)),
        };
        let place = SourcePos::of(&span.start);
        if self.left == 0 {
            let help = "keep to the settings that a lesson has";
            return Err(self.error_at(place, "there are too many settings", help));
        }
        self.left -= 1;
        if event.is_alias() || event.anchor_id().is_some() {
            let message = "anchors (`&`) and aliases (`*`) have no meaning here";
            let help = "write the value itself, in quotes if it is a text";
            return Err(self.error_at(place, message, help));
        }
        if event.tag().is_some() {
            let place = span.tag_start.as_ref().map_or(place, SourcePos::of);
            let message = "tags (`!`) have no meaning here";
            let help = "write the value alone, in quotes if it is a text";
            return Err(self.error_at(place, message, help));
        }
        Ok((event, place))
    }

    /// Converts a YAML syntax error.
    fn syntax_error(&self, error: &ScanError) -> SettingsError {
        let message = format!("this is not YAML: {}", error.info());
        let help = "values with `:`, `#` or quotes must be quoted, as in title: \"...\"";
        self.error_at(SourcePos::of(error.marker()), &message, help)
    }

    fn not_a_mapping(&self, place: SourcePos) -> SettingsError {
        let help = "write a key, a colon and a value, as in minutes: 15";
        self.error_at(place, "settings are expected here", help)
    }

    /// Creates an error that spans from `place` to the end of its line.
    fn error_at(&self, place: SourcePos, message: &str, help: &str) -> SettingsError {
        let shown = self.text.lines().nth(place.line.max(1) - 1).unwrap_or("");
        let length = shown.chars().skip(place.column - 1).count();
        SettingsError::new(place, length, message.to_owned(), help)
    }
}

/// Whether a plain scalar is YAML's null.
fn is_null(text: &str) -> bool {
    matches!(text, "" | "~" | "null" | "Null" | "NULL")
}

/// Reads an optional key whose value is one of `words`. Any other value is reported.
pub(super) fn word_of(
    settings: &mut Settings,
    (key, words): (&'static str, &[&'static str]),
    diagnostics: &mut super::diagnostic::Diagnostics,
) -> Result<Option<&'static str>, SettingsError> {
    let Some(written) = settings.text(key)? else { return Ok(None) };
    let word = words.iter().copied().find(|word| written.value.eq_ignore_ascii_case(word));
    if word.is_none() {
        let message = format!("`{key}` cannot be `{}`", written.value);
        let lines = Vec::from_iter(words.iter().map(|word| format!("`{key}: {word}`")));
        let help = format!("write {}, or leave this line out", lines.join(" or "));
        super::front_matter::report_invalid(&written, &message, &help, diagnostics);
    }
    Ok(word)
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEYS: Keys = &[("a", "a: 1"), ("b", "b: { a: 1 }")];

    #[test]
    fn both_styles_of_yaml_say_the_same() {
        let flow = "# a comment\na: 'x: y' # another\nb: { a: \"3\", b: null }\n";
        let block = "\"a\": \"x: y\"\nb:\n  a: 3\n  b: ~\n";
        for text in [flow, block] {
            let mut settings = read(text, KEYS).unwrap();
            assert_eq!(settings.text("a").unwrap().unwrap().value, "x: y");
            let mut inner = settings.settings("b", KEYS).unwrap().unwrap();
            assert_eq!(inner.number::<u16>("a").unwrap().unwrap().value, 3);
            assert!(inner.text("b").unwrap().is_none());
        }
    }

    #[test]
    fn numbers_have_one_spelling() {
        for text in ["03", "+3", "-3", "3.0", "0x3", "", "18446744073709551616"] {
            assert_eq!(whole_number(text), None, "{text}");
        }
        assert_eq!(whole_number("0"), Some(0));
    }

    #[test]
    fn unbounded_input_is_rejected() {
        let many = "a: 1\n".repeat(5_000);
        let bombs = ["[", "{a: ", "- ", "&a [*a, ", "? ", "a: &b\n ", "!t "];
        for text in bombs.iter().map(|bomb| bomb.repeat(20_000)).chain([many]) {
            let mistake = read(&text, KEYS).unwrap_err();
            assert!(!mistake.error.help.is_empty(), "{mistake:?}");
        }
    }
}
