//! Parsing of doubles, compatible with C's `strtod`.
//!
//! The rule (C11, `strtod`, which Redis calls for scores and weights): optional leading whitespace,
//! an optional sign, then digits with an optional point and exponent. After `0x` the digits are
//! hexadecimal and the exponent is binary. `inf`, `infinity` and `nan` are accepted in any case.
//! Trailing bytes are left unparsed. Input that does not start with a number yields 0 and is left
//! unparsed entirely.
//!
//! A double argument must have neither leading whitespace nor trailing bytes. Overflow, underflow
//! to 0 and `nan` are rejected (Redis 7.0, `util.c: string2d`).

use crate::Reply;

/// The result of `strtod`: the value, the unparsed rest and the range status.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Parsed<'a> {
    pub value: f64,
    pub rest: &'a [u8],
    pub range: Range,
}

/// Whether the parsed number is within the range of a double (`ERANGE` if not).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Range {
    Within,
    Beyond,
}

/// Parses the number at the start of `text`, like `strtod`.
pub(super) fn strtod(text: &[u8]) -> Parsed<'_> {
    let spaces = text.iter().take_while(|byte| is_space(byte)).count();
    let (sign, unsigned) = match &text[spaces..] {
        [b'-', rest @ ..] => (-1.0, rest),
        [b'+', rest @ ..] => (1.0, rest),
        rest => (1.0, rest),
    };
    let read = inf_or_nan(unsigned).or_else(|| hexadecimal(unsigned)).or_else(|| decimal(unsigned));
    match read {
        Some(read) => Parsed { value: sign * read.value, ..read },
        None => Parsed { value: 0.0, rest: text, range: Range::Within },
    }
}

/// Parses all of `text` as a double, like Redis's `string2d`.
pub(super) fn parse_double(text: &[u8]) -> Option<f64> {
    let Parsed { value, rest, range } = strtod(text);
    let is_whole = !text.is_empty() && !is_space(&text[0]) && rest.is_empty();
    let is_lost = range == Range::Beyond && (value == 0.0 || value.is_infinite());
    (is_whole && !is_lost && !value.is_nan()).then_some(value)
}

/// Parses a double argument; the error is Redis's "not a valid float" reply.
pub(super) fn double_argument(text: &[u8]) -> Result<f64, Reply> {
    parse_double(text).ok_or_else(|| Reply::error("ERR value is not a valid float"))
}

fn is_space(byte: &u8) -> bool {
    matches!(byte, b' ' | b'\t'..=b'\r')
}

fn inf_or_nan(text: &[u8]) -> Option<Parsed<'_>> {
    const WORDS: [(&[u8], f64); 3] =
        [(b"infinity", f64::INFINITY), (b"inf", f64::INFINITY), (b"nan", f64::NAN)];
    WORDS.into_iter().find_map(|(word, value)| {
        let (front, rest) = text.split_at_checked(word.len())?;
        front.eq_ignore_ascii_case(word).then_some(Parsed { value, rest, range: Range::Within })
    })
}

fn decimal(text: &[u8]) -> Option<Parsed<'_>> {
    let digits = digits_len(text, u8::is_ascii_digit)?;
    let len = digits + exponent_len(&text[digits..], b'e');
    let value = std::str::from_utf8(&text[..len]).ok()?.parse().ok()?;
    Some(ranged(value, &text[..digits], &text[len..]))
}

fn hexadecimal(text: &[u8]) -> Option<Parsed<'_>> {
    let text = text.strip_prefix(b"0x").or_else(|| text.strip_prefix(b"0X"))?;
    let digits = digits_len(text, u8::is_ascii_hexdigit)?;
    let len = digits + exponent_len(&text[digits..], b'p');
    let spelled = std::str::from_utf8(text[digits..len].get(1..).unwrap_or_default()).ok()?;
    // A missing exponent is 0; one that overflows `i32` is out of range for any double.
    let beyond = if spelled.starts_with('-') { -EXPONENT_MAX } else { EXPONENT_MAX };
    let mut exponent = if spelled.is_empty() { 0 } else { spelled.parse().unwrap_or(beyond) };
    exponent = exponent.clamp(-EXPONENT_MAX, EXPONENT_MAX);
    let (whole, part) = split_at_point(&text[..digits]);
    let mut mantissa = 0_u128;
    for (place, &digit) in whole.iter().chain(part).enumerate() {
        let digit = char::from(digit).to_digit(16).expect("only digits were counted");
        let has_room = mantissa >> 120 == 0;
        if has_room {
            mantissa = mantissa << 4 | u128::from(digit);
        }
        exponent += match (has_room, place < whole.len()) {
            (true, false) => -4,
            (false, true) => 4,
            _ => 0,
        };
    }
    Some(ranged(ldexp(mantissa as f64, exponent), &text[..digits], &text[len..]))
}

/// A bound above the exponent of any double.
const EXPONENT_MAX: i32 = 100_000;

/// Returns `value * 2^exponent`, like `ldexp`.
fn ldexp(mut value: f64, mut exponent: i32) -> f64 {
    const STEP_MAX: i32 = 1_000;
    const BIAS: i32 = 1_023;
    while exponent != 0 && value != 0.0 && value.is_finite() {
        let step = exponent.clamp(-STEP_MAX, STEP_MAX);
        value *= f64::from_bits(((step + BIAS) as u64) << 52);
        exponent -= step;
    }
    value
}

fn ranged<'a>(value: f64, digits: &[u8], rest: &'a [u8]) -> Parsed<'a> {
    let is_zero = digits.iter().all(|digit| matches!(digit, b'0' | b'.'));
    let range = if value.is_normal() || is_zero { Range::Within } else { Range::Beyond };
    Parsed { value, rest, range }
}

/// Returns the length of the leading digits, including a point; `None` if there is no digit.
fn digits_len(text: &[u8], is_digit: fn(&u8) -> bool) -> Option<usize> {
    let digits = |text: &[u8]| text.iter().take_while(|byte| is_digit(byte)).count();
    let whole = digits(text);
    let part = text[whole..].strip_prefix(b".").map(digits);
    let len = whole + part.map_or(0, |part| 1 + part);
    (whole + part.unwrap_or(0) > 0).then_some(len)
}

/// Returns the length of the exponent introduced by `letter`; 0 if it has no digits.
fn exponent_len(text: &[u8], letter: u8) -> usize {
    let [first, rest @ ..] = text else { return 0 };
    let sign = usize::from(matches!(rest.first(), Some(b'+' | b'-')));
    let digits = rest[sign..].iter().take_while(|byte| byte.is_ascii_digit()).count();
    if first.eq_ignore_ascii_case(&letter) && digits > 0 { 1 + sign + digits } else { 0 }
}

fn split_at_point(digits: &[u8]) -> (&[u8], &[u8]) {
    let point = digits.iter().position(|&byte| byte == b'.').unwrap_or(digits.len());
    (&digits[..point], digits.get(point + 1..).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected values come from glibc's `strtod`.
    #[test]
    fn doubles_are_read_as_in_c() {
        for (text, value, rest) in [
            ("1.5", 1.5, ""),
            (" \t+.5x", 0.5, "x"),
            ("-3.", -3.0, ""),
            ("1e3", 1_000.0, ""),
            ("1e", 1.0, "e"),
            ("1e+x", 1.0, "e+x"),
            ("1 2", 1.0, " 2"),
            (".", 0.0, "."),
            ("", 0.0, ""),
            (" x", 0.0, " x"),
            ("-", 0.0, "-"),
            ("Infinity!", f64::INFINITY, "!"),
            ("-infi", f64::NEG_INFINITY, "i"),
            ("0x1F", 31.0, ""),
            ("0X.8p1z", 1.0, "z"),
            ("0x1.8p-1", 0.75, ""),
            ("0x", 0.0, "x"),
            (
                "0xfffffffffffffffffffffffffffffffffffff",
                356_811_923_176_489_970_264_571_492_362_373_784_095_686_656.0,
                "",
            ),
            ("0x1p-1022", f64::MIN_POSITIVE, ""),
            ("0x0p99999999999", 0.0, ""),
        ] {
            let expected = Parsed { value, rest: rest.as_bytes(), range: Range::Within };
            assert_eq!(strtod(text.as_bytes()), expected, "{text}");
        }
        assert!(strtod(b"nan").value.is_nan());
    }

    #[test]
    fn digits_may_say_more_than_a_double_holds() {
        for (text, value) in [
            ("1e400", f64::INFINITY),
            ("-1e400", f64::NEG_INFINITY),
            ("1e-400", 0.0),
            ("1e-310", 1e-310),
            ("0x1p99999999999", f64::INFINITY),
            ("0x1p-99999999999", 0.0),
        ] {
            let expected = Parsed { value, rest: b"", range: Range::Beyond };
            assert_eq!(strtod(text.as_bytes()), expected, "{text}");
        }
        assert_eq!(strtod(b"0e400").range, Range::Within);
    }

    /// The expected values come from a real server's replies to `ZADD k INCR x m`.
    #[test]
    fn an_argument_is_a_double_and_nothing_else() {
        for (text, value) in [
            ("1.5", Some(1.5)),
            ("-.5e1", Some(-5.0)),
            ("+7.", Some(7.0)),
            ("inf", Some(f64::INFINITY)),
            ("-Infinity", Some(f64::NEG_INFINITY)),
            ("0x10", Some(16.0)),
            ("-0X1.8P+3", Some(-12.0)),
            ("0x.8", Some(0.5)),
            ("0x1.00000000000008p0", Some(1.0)),
            ("0x1.000000000000080000000001p0", Some(1.0 + f64::EPSILON)),
            ("0x1.fffffffffffff8p1023", None),
            ("0x1.fffffffffffff7p1023", Some(f64::MAX)),
            ("0x1p-1074", Some(5e-324)),
            ("0x1p-1075", None),
            ("0x1.8p-1075", Some(5e-324)),
            ("0x0p99999999999", Some(0.0)),
            ("0e999", Some(0.0)),
            ("1e308", Some(1e308)),
            ("1e309", None),
            ("1e-400", None),
            ("4e-324", Some(5e-324)),
            ("nan", None),
            ("", None),
            (" 1", None),
            ("1 ", None),
            ("1\0", None),
            ("0x", None),
            ("0x.", None),
            ("0x1p", None),
            ("0x1.2.3", None),
            ("e5", None),
            ("1e", None),
            (".", None),
            ("1,5", None),
        ] {
            assert_eq!(parse_double(text.as_bytes()), value, "{text:?}");
        }
    }
}
