//! The timestamps of Redis, syslog and ISO 8601.
//!
//! Each parser returns the milliseconds since 1970 and the rest of the text. Time zones are
//! ignored, and a date without a year is in 1970.

use time::{Date, Month};

use super::first_word;

const MONTHS: [&str; 12] =
    ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

/// Parses any timestamp that a server writes into its log.
pub fn of_server(text: &str) -> Option<(u64, &str)> {
    of_redis(text).or_else(|| iso(text)).or_else(|| digits(text, 13..=13))
}

/// Parses `25 Dec 2026 21:59:08.894`. Redis prints the year since 5.0.
pub fn of_redis(text: &str) -> Option<(u64, &str)> {
    let (day, rest) = digits(text, 1..=2)?;
    let (month, rest) = month(rest.strip_prefix(' ')?.trim_start())?;
    let (year, rest) = digits(rest, 4..=4).unwrap_or((1970, rest));
    let (ms, rest) = clock(rest.trim_start())?;
    Some((midnight_ms(year, month, day)? + ms, rest))
}

/// Parses `Dec 25 21:59:08`.
pub fn of_syslog(text: &str) -> Option<(u64, &str)> {
    let (month, rest) = month(text)?;
    let (day, rest) = digits(rest, 1..=2)?;
    let (ms, rest) = clock(rest.trim_start())?;
    Some((midnight_ms(1970, month, day)? + ms, rest))
}

/// Parses `2026-12-25T21:59:08.894Z`, also with slashes, a space, a comma or an offset.
pub fn iso(text: &str) -> Option<(u64, &str)> {
    let (year, rest) = digits(text, 4..=4)?;
    let (month, rest) = digits(rest.strip_prefix(['-', '/'])?, 2..=2)?;
    let (day, rest) = digits(rest.strip_prefix(['-', '/'])?, 2..=2)?;
    let (ms, rest) = clock(rest.strip_prefix(['T', 't', ' '])?)?;
    let rest = match rest.strip_prefix(['+', '-']) {
        Some(offset) => offset.trim_start_matches(|c: char| c.is_ascii_digit() || c == ':'),
        None => rest.strip_prefix(['Z', 'z']).unwrap_or(rest),
    };
    Some((midnight_ms(year, month, day)? + ms, rest))
}

/// Parses `21:59:08`, with an optional fraction, to the milliseconds since midnight.
pub fn clock(text: &str) -> Option<(u64, &str)> {
    let (hours, rest) = digits(text, 1..=2)?;
    let (minutes, rest) = digits(rest.strip_prefix(':')?, 2..=2)?;
    let (seconds, rest) = digits(rest.strip_prefix(':')?, 2..=2)?;
    let fraction = rest.strip_prefix(['.', ',']).and_then(|after| digits(after, 1..=9));
    let (ms, rest) = fraction.map_or((0, rest), |(value, after)| {
        let places = rest.len() - after.len() - 1;
        (value * 1000 / 10u64.pow(places as u32), after)
    });
    Some((((hours * 60 + minutes) * 60 + seconds) * 1000 + ms, rest))
}

fn digits(text: &str, count: std::ops::RangeInclusive<usize>) -> Option<(u64, &str)> {
    let length = text.bytes().take(count.end() + 1).take_while(u8::is_ascii_digit).count();
    let (number, rest) = text.split_at(length);
    count.contains(&length).then(|| number.parse().ok().map(|value| (value, rest)))?
}

fn month(text: &str) -> Option<(u64, &str)> {
    let (word, rest) = first_word(text);
    let index = MONTHS.iter().position(|month| month.eq_ignore_ascii_case(word))?;
    Some((index as u64 + 1, rest))
}

fn midnight_ms(year: u64, month: u64, day: u64) -> Option<u64> {
    if year < 1970 || !(1..=12).contains(&month) || !(1..=31).contains(&day) {
        return None;
    }

    // A date without a year can be 29 February, which 1970 lacks. So the days may overflow.
    let month = Month::try_from(month as u8).ok()?;
    let first = Date::from_calendar_date(year as i32, month, 1).ok()?;
    let seconds = first.midnight().as_utc().unix_timestamp() as u64;
    Some((seconds + (day - 1) * 86_400) * 1_000)
}
