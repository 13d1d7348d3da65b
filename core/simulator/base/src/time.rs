//! Time in whole microseconds.
//!
//! A [`Time`] is an instant on some clock: the world's (zero at its creation) or a node's own
//! (microseconds since the Unix epoch, according to that node). A [`SimDuration`] is a duration.
//! Both are integers, so results are identical on every machine.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// An instant, in microseconds since its clock's zero.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(transparent)]
pub struct Time(u64);

/// A duration in microseconds.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(transparent)]
pub struct SimDuration(u64);

impl Time {
    /// The clock's origin.
    pub const ZERO: Time = Time(0);
    /// The latest representable instant.
    pub const MAX: Time = Time(u64::MAX);

    /// The instant `micros` microseconds after the clock's origin.
    pub const fn from_micros(micros: u64) -> Time {
        Time(micros)
    }

    /// The instant `millis` milliseconds after the clock's origin; saturates.
    pub const fn from_millis(millis: u64) -> Time {
        Time(millis.saturating_mul(1_000))
    }

    /// Microseconds since the clock's origin.
    pub const fn micros(self) -> u64 {
        self.0
    }

    /// Whole milliseconds since the clock's origin.
    pub const fn millis(self) -> u64 {
        self.0 / 1_000
    }

    /// Whole seconds since the clock's origin.
    pub const fn seconds(self) -> u64 {
        self.0 / 1_000_000
    }

    /// The time elapsed since `earlier`; zero if `earlier` is later.
    pub const fn since(self, earlier: Time) -> SimDuration {
        SimDuration(self.0.saturating_sub(earlier.0))
    }
}

impl std::ops::Add<SimDuration> for Time {
    type Output = Time;

    fn add(self, span: SimDuration) -> Time {
        Time(self.0.saturating_add(span.0))
    }
}

impl SimDuration {
    /// The zero duration.
    pub const ZERO: SimDuration = SimDuration(0);
    /// The longest representable duration.
    pub const MAX: SimDuration = SimDuration(u64::MAX);

    /// Creates a duration from microseconds.
    pub const fn from_micros(micros: u64) -> SimDuration {
        SimDuration(micros)
    }

    /// Creates a duration from milliseconds; saturates.
    pub const fn from_millis(millis: u64) -> SimDuration {
        SimDuration(millis.saturating_mul(1_000))
    }

    /// Creates a duration from seconds; saturates.
    pub const fn from_secs(secs: u64) -> SimDuration {
        SimDuration(secs.saturating_mul(1_000_000))
    }

    /// The duration in microseconds.
    pub const fn micros(self) -> u64 {
        self.0
    }

    /// The duration in whole milliseconds.
    pub const fn millis(self) -> u64 {
        self.0 / 1_000
    }

    /// Subtracts `other`, saturating at zero.
    pub const fn saturating_sub(self, other: SimDuration) -> SimDuration {
        SimDuration(self.0.saturating_sub(other.0))
    }
}

impl std::ops::Add for SimDuration {
    type Output = SimDuration;

    fn add(self, other: SimDuration) -> SimDuration {
        SimDuration(self.0.saturating_add(other.0))
    }
}

impl std::ops::Mul<u64> for SimDuration {
    type Output = SimDuration;

    fn mul(self, times: u64) -> SimDuration {
        SimDuration(self.0.saturating_mul(times))
    }
}

/// Prints the shortest exact form that [`SimDuration::from_str`] reads back: `250us`, `900ms`,
/// `1.5s`.
impl fmt::Display for SimDuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (unit, name) = match self.0 {
            micros if micros < 1_000 => (1, "us"),
            micros if micros < 1_000_000 => (1_000, "ms"),
            _ => (1_000_000, "s"),
        };
        write!(f, "{}", self.0 / unit)?;
        let rest = self.0 % unit;
        if rest > 0 {
            let width = unit.ilog10() as usize;
            let digits = format!("{rest:0width$}");
            write!(f, ".{}", digits.trim_end_matches('0'))?;
        }
        f.write_str(name)
    }
}

/// The error for a string that is not a valid duration.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a duration is a number and a unit, as in 250us, 900ms, 5s, 1.5s or 2m")]
pub struct ParseDurationError;

impl FromStr for SimDuration {
    type Err = ParseDurationError;

    /// Parses `NUMBER[.FRACTION]UNIT` with the units us, ms, s, m and h; at most a century.
    fn from_str(text: &str) -> Result<SimDuration, ParseDurationError> {
        let split = text.find(|c: char| c.is_ascii_alphabetic()).ok_or(ParseDurationError)?;
        let (number, unit) = text.split_at(split);
        let unit: u64 = match unit {
            "us" => 1,
            "ms" => 1_000,
            "s" => 1_000_000,
            "m" => 60_000_000,
            "h" => 3_600_000_000,
            _ => return Err(ParseDurationError),
        };
        let (whole, fraction) = number.split_once('.').unwrap_or((number, "0"));
        let digits_only =
            |part: &str| (1..=16).contains(&part.len()) && part.bytes().all(|b| b.is_ascii_digit());
        if !digits_only(whole) || !digits_only(fraction) || fraction.len() > 6 {
            return Err(ParseDurationError);
        }
        let whole: u64 = whole.parse().map_err(|_| ParseDurationError)?;
        let scale = 10u64.pow(fraction.len() as u32);
        let fraction: u64 = fraction.parse().map_err(|_| ParseDurationError)?;
        let micros = whole
            .checked_mul(unit)
            .and_then(|micros| micros.checked_add(fraction * unit / scale))
            .ok_or(ParseDurationError)?;
        const CENTURY: u64 = 100 * 366 * 24 * 3_600_000_000;
        if micros > CENTURY || !(fraction * unit).is_multiple_of(scale) {
            return Err(ParseDurationError);
        }
        Ok(SimDuration(micros))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_duration_prints_as_it_is_parsed() {
        for text in ["0us", "250us", "900ms", "1.5ms", "5s", "1.5s", "7200s", "1.000001s"] {
            assert_eq!(text.parse::<SimDuration>().unwrap().to_string(), text);
        }
        assert_eq!("2m".parse::<SimDuration>().unwrap(), SimDuration::from_secs(120));
    }

    #[test]
    fn invalid_durations_are_rejected() {
        for text in ["", "5", "s", "5 s", "-5s", "1.s", ".5s", "5x", "99999999999999999s", "0.5us"]
        {
            assert_eq!(text.parse::<SimDuration>(), Err(ParseDurationError), "{text}");
        }
    }
}
