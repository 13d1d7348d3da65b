//! Setting types: validation, parsing, formatting and error messages.
//!
//! The rule (Redis 7.0, `config.c: boolConfigSet, numericConfigSet, enumConfigSet,
//! sdsConfigSet`; `util.c: memtoull`): booleans and enums are case-insensitive; a number has only
//! digits; a size may have a unit, where `k` is 1000 and `kb` is 1024. How we differ: bytes that
//! are not UTF-8 become replacement characters.

use std::fmt::Display;

use super::Config;
use super::table::ROWS;
use crate::server::Server;

/// A yes-or-no setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Switch {
    /// Enabled.
    Yes,
    /// Disabled.
    No,
}

impl Switch {
    /// Whether the setting is `yes`.
    pub const fn is_on(self) -> bool {
        matches!(self, Switch::Yes)
    }

    /// Returns `yes` or `no`, as written in redis.conf.
    pub const fn name(self) -> &'static str {
        if self.is_on() { "yes" } else { "no" }
    }
}

/// The definition of one setting in the settings table.
pub(super) struct Row {
    pub name: &'static str,
    pub alias: Option<&'static str>,
    pub kind: Kind,
    pub place: Place,
}

/// The type and valid values of a setting.
pub(super) enum Kind {
    /// An integer within inclusive bounds.
    Number(i64, i64),
    /// A size in bytes, with an optional unit, within inclusive bounds.
    Size(u64, u64),
    Switch,
    /// One of these names.
    Choice(&'static [&'static str]),
    /// A string checked by this function, which returns the normalized value or an error message.
    Text(fn(&str) -> Result<String, &'static str>),
}

/// Where the value of a setting is stored.
pub(super) enum Place {
    /// In an unsigned field, clamped to the given cap.
    Number(fn(&mut Config) -> &mut u64, u64),
    /// In a signed field.
    Signed(fn(&mut Config) -> &mut i64),
    Switch(fn(&mut Config) -> &mut Switch),
    /// In an enum field: the variant names, and a getter and a setter by index.
    Choice(&'static [&'static str], fn(&Config) -> usize, fn(&mut Config, usize)),
    Text(fn(&mut Config) -> &mut String),
    /// Only in `Config::shown`; the string is the default.
    Shown(&'static str),
    /// Like `Shown`, but CONFIG GET patterns do not match it (hidden config).
    Hidden(&'static str),
    /// An immutable setting with this constant value.
    Fixed(&'static str),
    /// A protected setting with this constant value; clients cannot change it.
    Protected(&'static str),
    /// An immutable setting whose value is computed from the server.
    Own(fn(&Server) -> String),
    /// The port, which cannot change: a node cannot listen on another one.
    Port,
}

impl Kind {
    /// Validates a value. Returns its normalized text or the error message.
    pub(super) fn check(&self, text: &str) -> Result<String, String> {
        match self {
            Kind::Number(least, most) => {
                let number = hashslot_store::parse_integer(text.as_bytes())
                    .ok_or("argument couldn't be parsed into an integer")?;
                within(number, *least, *most)
            }
            Kind::Size(least, most) => {
                let bytes = parse_size(text).ok_or("argument must be a memory value")?;
                within(bytes, *least, *most)
            }
            Kind::Switch => match &*text.to_ascii_lowercase() {
                word @ ("yes" | "no") => Ok(word.to_owned()),
                _ => Err("argument must be 'yes' or 'no'".to_owned()),
            },
            Kind::Choice(words) => {
                let found = words.iter().find(|word| word.eq_ignore_ascii_case(text));
                found.map(|&word| word.to_owned()).ok_or_else(|| {
                    let words = words.join(", ");
                    format!("argument(s) must be one of the following: {words}")
                })
            }
            Kind::Text(check) => Ok(check(text)?),
        }
    }
}

fn within<T: PartialOrd + Display>(value: T, least: T, most: T) -> Result<String, String> {
    if least <= value && value <= most {
        return Ok(value.to_string());
    }
    Err(format!("argument must be between {least} and {most} inclusive"))
}

/// Parses a size with an optional unit (`memtoull`). Digits that overflow 64 bits saturate, and no
/// digits mean zero. `None` for an unknown unit.
pub(in crate::server) fn parse_size(text: &str) -> Option<u64> {
    let unit_at = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    let (digits, unit) = text.split_at(unit_at);
    let factor = match &*unit.to_ascii_lowercase() {
        "" | "b" => 1,
        "k" => 1_000,
        "kb" => 1 << 10,
        "m" => 1_000_000,
        "mb" => 1 << 20,
        "g" => 1_000_000_000,
        "gb" => 1 << 30,
        _ => return None,
    };
    let number = if digits.is_empty() { 0 } else { digits.parse().unwrap_or(u64::MAX) };
    Some(number.wrapping_mul(factor))
}

impl Row {
    /// Returns the CONFIG SET error for an immutable or protected setting; `None` if it is mutable.
    pub(super) fn fixed(&self) -> Option<&'static str> {
        match self.place {
            Place::Fixed(_) | Place::Own(_) | Place::Port => Some("can't set immutable config"),
            Place::Protected(_) => Some("can't set protected config"),
            _ => None,
        }
    }

    /// Returns the value as text; empty for settings that are computed from the server.
    pub(super) fn read(&self, config: &Config) -> String {
        if let Some(shown) = config.shown.get(&self.name) {
            return shown.clone();
        }
        let mut copy = config.clone();
        match &self.place {
            Place::Number(field, _) => field(&mut copy).to_string(),
            Place::Signed(field) => field(&mut copy).to_string(),
            Place::Switch(field) => field(&mut copy).name().to_owned(),
            Place::Choice(words, read, _) => words[read(config)].to_owned(),
            Place::Text(field) => field(&mut copy).clone(),
            Place::Shown(text)
            | Place::Hidden(text)
            | Place::Fixed(text)
            | Place::Protected(text) => (*text).to_owned(),
            Place::Own(_) | Place::Port => String::new(),
        }
    }

    pub(super) fn read_of(&self, server: &Server) -> String {
        match &self.place {
            Place::Own(tell) => tell(server),
            Place::Port => server.listens_at.port.to_string(),
            _ => self.read(&server.config),
        }
    }

    /// Validates and stores a value, or returns the error message. Panics if the setting is
    /// immutable.
    pub(super) fn write(&self, config: &mut Config, text: &str) -> Result<(), String> {
        let shown = self.kind.check(text)?;
        config.shown.remove(&self.name);
        match &self.place {
            Place::Number(field, felt_most) => {
                let number: u64 = shown.parse().unwrap_or(0);
                *field(config) = number.min(*felt_most);
                if number > *felt_most {
                    config.shown.insert(self.name, shown);
                }
            }
            Place::Signed(field) => *field(config) = shown.parse().unwrap_or(0),
            Place::Switch(field) if shown == Switch::Yes.name() => *field(config) = Switch::Yes,
            Place::Switch(field) => *field(config) = Switch::No,
            Place::Choice(words, _, write) => {
                let place = words.iter().position(|word| *word == shown);
                write(config, place.expect("it is one of the words"));
            }
            Place::Text(field) => *field(config) = shown,
            Place::Shown(usual) | Place::Hidden(usual) if shown == *usual => {}
            Place::Shown(_) | Place::Hidden(_) => {
                config.shown.insert(self.name, shown);
            }
            Place::Fixed(_) | Place::Protected(_) | Place::Own(_) | Place::Port => {
                unreachable!("{} is fixed", self.name)
            }
        }
        Ok(())
    }

    /// Describes the valid values, for user-facing error messages.
    pub(super) fn expects(&self) -> String {
        match self.kind {
            Kind::Number(least, most) => format!("a whole number, {least} to {most}"),
            Kind::Size(..) => "a number of bytes, or one with k, kb, m, mb, g or gb".to_owned(),
            Kind::Switch => "yes or no".to_owned(),
            Kind::Choice(words) => format!("one of {}", words.join(", ")),
            Kind::Text(check) => match check("?") {
                Err(why) => format!("another text: {why}"),
                Ok(_) => "a text".to_owned(),
            },
        }
    }
}

/// A setting under its name or its alias. As in Redis, the two count as separate entries.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    pub row: &'static Row,
    pub name: &'static str,
}

impl Entry {
    /// Iterates over all settings, once per name and alias.
    pub(super) fn all() -> impl Iterator<Item = Entry> {
        ROWS.iter().flat_map(|row| {
            let names = std::iter::once(row.name).chain(row.alias);
            names.map(move |name| Entry { row, name })
        })
    }

    pub(super) fn find(name: &[u8]) -> Option<Entry> {
        Entry::all().find(|entry| entry.name.as_bytes().eq_ignore_ascii_case(name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_have_units_of_a_thousand_and_of_1024() {
        for (text, bytes) in [
            ("5", Some(5)),
            ("5b", Some(5)),
            ("1k", Some(1_000)),
            ("1kb", Some(1_024)),
            ("1GB", Some(1 << 30)),
            ("", Some(0)),
            ("99999999999999999999", Some(u64::MAX)),
            ("1xb", None),
            ("-1", None),
            ("1 mb", None),
        ] {
            assert_eq!(parse_size(text), bytes, "{text}");
        }
    }
}
