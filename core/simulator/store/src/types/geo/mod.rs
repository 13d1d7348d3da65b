//! Geospatial indexes, stored as sorted sets.
//!
//! The rule (Redis 7.0, `geo.c`): a location is a member of a sorted set whose score is its
//! geohash. So all sorted set commands work on a geo index, and geo commands treat any score as a
//! geohash. Coordinates are in degrees, longitude first; the areas near the poles cannot be
//! indexed.

mod area;
mod geohash;
pub(crate) mod members;
mod options;
mod partial_sort;
pub(crate) mod search;
mod trig;

use crate::{Dialect, Group, KeySpec, Reply, Spec};

/// The defaults for the specs of geo commands.
const GEO: Spec = Spec { keys: KeySpec::ONE, since: "3.2.0", group: Group::Geo, ..Spec::BLANK };

/// A longitude and latitude, in degrees.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Point {
    longitude: f64,
    latitude: f64,
}

impl Point {
    /// Parses longitude and latitude arguments; fails if they are outside the indexable range.
    fn parse(longitude: &[u8], latitude: &[u8]) -> Result<Point, Reply> {
        let degrees = |text| parse_number(text, "value is not a valid float");
        let point = Point { longitude: degrees(longitude)?, latitude: degrees(latitude)? };
        if point.is_in_grid() {
            return Ok(point);
        }
        let Point { longitude, latitude } = point;
        Err(Reply::error(format!(
            "ERR invalid longitude,latitude pair {longitude:.6},{latitude:.6}"
        )))
    }

    fn reply(self, dialect: &Dialect) -> Reply {
        let to_reply = if dialect.shortest_places { Reply::Double } else { coordinate };
        Reply::Array([self.longitude, self.latitude].map(to_reply).into())
    }
}

/// Formats a coordinate with up to 17 decimals (`util.c: ld2string`).
fn coordinate(degrees: f64) -> Reply {
    let digits = format!("{degrees:.17}");
    let digits = digits.trim_end_matches('0').trim_end_matches('.');
    Reply::Decimal(if digits == "-0" { "0" } else { digits }.to_owned())
}

/// Formats a distance with four decimals (`util.c: fixedpoint_d2string`).
fn distance(length: f64) -> Reply {
    let parts = (length * 10_000.0).round_ties_even() as u64;
    Reply::bulk(format!("{}.{:04}", parts / 10_000, parts % 10_000))
}

/// Parses a double; on failure the error reply has the message `error`.
///
/// The rule (`util.c: string2d`): the syntax is that of C's `strtod`, including infinity; overflow
/// and underflow are rejected. How we differ: hexadecimal is not accepted.
fn parse_number(text: &[u8], error: &str) -> Result<f64, Reply> {
    let parsed = std::str::from_utf8(text).ok().and_then(|text| text.parse::<f64>().ok());
    let is_letter = |byte: &u8| matches!(byte, b'i' | b'I');
    let digits = text.split(|byte| matches!(byte, b'e' | b'E')).next().unwrap_or_default();
    let is_exact = |number: &f64| {
        let is_nothing = !digits.iter().any(|digit| matches!(digit, b'1'..=b'9'));
        match *number {
            0.0 => is_nothing,
            number => !number.is_nan() && number.is_infinite() == text.iter().any(is_letter),
        }
    };
    parsed.filter(is_exact).ok_or_else(|| Reply::error(format!("ERR {error}")))
}

/// Returns the number of metres in the named unit (`geo.c: extractUnitOrReply`).
fn metres_in(unit: &[u8]) -> Result<f64, Reply> {
    match unit.to_ascii_uppercase().as_slice() {
        b"M" => Ok(1.0),
        b"KM" => Ok(1_000.0),
        b"FT" => Ok(0.3048),
        b"MI" => Ok(1_609.34),
        _ => Err(Reply::error("ERR unsupported unit provided. please use M, KM, FT, MI")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_spelled_as_in_c() {
        for (text, expected) in [
            ("1", Some(1.0)),
            ("+.5e1", Some(5.0)),
            ("-5.", Some(-5.0)),
            ("0e5", Some(0.0)),
            ("Infinity", Some(f64::INFINITY)),
            ("-inf", Some(f64::NEG_INFINITY)),
            ("1e-310", Some(1e-310)),
            ("1e-400", None),
            ("1e400", None),
            ("nan", None),
            (" 1", None),
            ("1 ", None),
            (".", None),
            ("", None),
        ] {
            assert_eq!(parse_number(text.as_bytes(), "").ok(), expected, "{text:?}");
        }
    }

    #[test]
    fn digits_end_where_they_say_nothing() {
        for (degrees, digits) in [
            (13.361389338970184, "13.36138933897018433"),
            (-0.0, "0"),
            (100.0, "100"),
            (2.682209014892578e-6, "0.00000268220901489"),
        ] {
            assert_eq!(coordinate(degrees), Reply::Decimal(digits.to_owned()));
        }
        for (length, digits) in
            [(0.0, "0.0000"), (0.00125, "0.0012"), (166274.15156, "166274.1516")]
        {
            assert_eq!(distance(length), Reply::bulk(digits));
        }
    }
}
