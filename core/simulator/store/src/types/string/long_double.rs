//! A software x87 `long double`, with a 64-bit mantissa.
//!
//! INCRBYFLOAT adds in C's `long double` and prints more digits than Rust's floats have. Here a
//! number is a 64-bit integer times a power of two, and the steps that must be exact (decimal
//! conversion in both directions, addition) use arbitrary-precision integers.
//!
//! The rule (Redis 7.0, `util.c: string2ld, ld2string`): the whole string must parse, as with C's
//! `strtold`. A number is printed with 17 decimals, then trailing zeros and a trailing point are
//! removed. How we differ: hexadecimal, `inf`, `nan` and subnormal numbers are not parsed here.

/// An extended-precision float: a sign, a normalized mantissa (or 0), and a binary exponent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LongDouble {
    sign: Sign,
    mantissa: u64,
    exponent: i32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sign {
    Plus,
    Minus,
}

/// An arbitrary-precision unsigned integer, least significant limb first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct BigUint(Vec<u32>);

impl BigUint {
    fn of(number: u64) -> BigUint {
        BigUint(vec![number as u32, (number >> 32) as u32]).trimmed()
    }

    fn trimmed(mut self) -> BigUint {
        while self.0.last() == Some(&0) {
            self.0.pop();
        }
        self
    }

    fn is_zero(&self) -> bool {
        self.0.is_empty()
    }

    fn mul_add(&mut self, factor: u32, more: u32) {
        let mut carry = u64::from(more);
        for digit in &mut self.0 {
            carry += u64::from(*digit) * u64::from(factor);
            *digit = carry as u32;
            carry >>= 32;
        }
        if carry > 0 {
            self.0.push(carry as u32);
        }
    }

    /// Divides in place and returns the remainder.
    fn divide(&mut self, by: u32) -> u32 {
        let mut rest = 0u64;
        for digit in self.0.iter_mut().rev() {
            rest = rest << 32 | u64::from(*digit);
            *digit = (rest / u64::from(by)) as u32;
            rest %= u64::from(by);
        }
        *self = std::mem::take(self).trimmed();
        rest as u32
    }

    fn bits(&self) -> usize {
        self.0.last().map_or(0, |top| self.0.len() * 32 - top.leading_zeros() as usize)
    }

    fn bit(&self, at: usize) -> bool {
        self.0.get(at / 32).is_some_and(|digit| digit >> (at % 32) & 1 == 1)
    }

    fn shifted_left(&self, by: usize) -> BigUint {
        let mut shifted = BigUint([vec![0; by / 32], self.0.clone()].concat());
        shifted.mul_add(1 << (by % 32), 0);
        shifted
    }

    fn shifted_right(&self, by: usize) -> BigUint {
        let mut shifted = BigUint(self.0.get(by / 32..).unwrap_or_default().to_vec());
        shifted.divide(1 << (by % 32));
        shifted
    }

    fn has_bits_below(&self, at: usize) -> bool {
        (0..at.min(self.bits())).any(|place| self.bit(place))
    }

    /// Returns `self + factor * other`, which must not be negative.
    fn plus(&self, factor: i64, other: &BigUint) -> BigUint {
        let mut sum = Vec::new();
        let mut carry = 0;
        for at in 0..=self.0.len().max(other.0.len()) {
            let digit = |big: &BigUint| i64::from(big.0.get(at).copied().unwrap_or(0));
            carry += digit(self) + factor * digit(other);
            sum.push(carry as u32);
            carry >>= 32;
        }
        BigUint(sum).trimmed()
    }

    fn is_less_than(&self, other: &BigUint) -> bool {
        let key = |big: &BigUint| (big.0.len(), big.0.iter().rev().copied().collect::<Vec<u32>>());
        key(self) < key(other)
    }

    /// Formats the number in decimal.
    fn decimal(mut self) -> String {
        const NINE_DIGITS: u32 = 1_000_000_000;
        let mut parts = Vec::new();
        while !self.is_zero() {
            parts.push(self.divide(NINE_DIGITS));
        }
        let mut text = parts.pop().unwrap_or(0).to_string();
        parts.iter().rev().for_each(|part| text += &format!("{part:09}"));
        text
    }
}

impl LongDouble {
    /// Parses a decimal number; `None` if it is malformed or out of range.
    pub(crate) fn parse(text: &[u8]) -> Option<LongDouble> {
        /// A bound on the digit count and the decimal exponent, beyond which a number overflows or
        /// underflows.
        const EXPONENT_MOST: i64 = 5_000;
        let (sign, rest) = match text {
            [b'-', rest @ ..] => (Sign::Minus, rest),
            [b'+', rest @ ..] => (Sign::Plus, rest),
            _ => (Sign::Plus, text),
        };
        let mark = rest.iter().position(|byte| matches!(byte, b'e' | b'E'));
        let (digits, exponent) = match mark {
            Some(at) => (&rest[..at], parse_exponent(&rest[at + 1..])?),
            None => (rest, 0),
        };
        let point = digits.iter().position(|&byte| byte == b'.').unwrap_or(digits.len());
        let after = digits.len().saturating_sub(point + 1);
        let mut number = BigUint::default();
        let mut count = 0;
        for (at, byte) in digits.iter().enumerate() {
            match byte {
                b'0'..=b'9' => number.mul_add(10, u32::from(byte - b'0')),
                b'.' if at == point => continue,
                _ => return None,
            }
            count += 1;
        }
        if count == 0 || count > EXPONENT_MOST {
            return None;
        }
        let scale = exponent - after as i64;
        if number.is_zero() {
            return Some(LongDouble { sign, mantissa: 0, exponent: 0 });
        }
        if scale.abs() > 2 * EXPONENT_MOST {
            return None;
        }
        LongDouble::scaled(sign, number, scale)
    }

    /// Returns `number * 10^scale`, rounded; `None` if it is out of range.
    fn scaled(sign: Sign, mut number: BigUint, scale: i64) -> Option<LongDouble> {
        if scale >= 0 {
            (0..scale).for_each(|_| number.mul_add(10, 0));
            return LongDouble::rounded(sign, &number, 0);
        }
        // Compute the quotient with far more bits than are kept, so that repeated division by ten
        // loses only lower ones. The last bit is a sticky bit that records any loss.
        let up = number.bits().max(70) + 70 + 4 * scale.unsigned_abs() as usize;
        let mut quotient = number.shifted_left(up);
        let mut cut_off = 0;
        for _ in 0..-scale {
            cut_off |= quotient.divide(10);
        }
        quotient.0[0] |= u32::from(cut_off > 0);
        LongDouble::rounded(sign, &quotient, -(up as i64))
    }

    /// Rounds `number * 2^exponent` to a 64-bit mantissa, ties to even; `None` if it is out of
    /// range.
    fn rounded(sign: Sign, number: &BigUint, exponent: i64) -> Option<LongDouble> {
        const DIGITS: usize = 64;
        const EXPONENT_MAX: i64 = 16_383 - 63;
        const EXPONENT_MIN: i64 = -16_382 - 63;
        if number.is_zero() {
            return Some(LongDouble { sign: Sign::Plus, mantissa: 0, exponent: 0 });
        }
        let drop = number.bits().saturating_sub(DIGITS);
        let lift = DIGITS.saturating_sub(number.bits());
        let kept = number.shifted_right(drop).shifted_left(lift);
        let mut mantissa = kept.0.iter().rev().fold(0, |sum, &digit| sum << 32 | u64::from(digit));
        let mut exponent = exponent + drop as i64 - lift as i64;
        let half = drop > 0 && number.bit(drop - 1);
        if half && (number.has_bits_below(drop - 1) || mantissa & 1 == 1) {
            mantissa = mantissa.wrapping_add(1);
            if mantissa == 0 {
                (mantissa, exponent) = (1 << 63, exponent + 1);
            }
        }
        if !(EXPONENT_MIN..=EXPONENT_MAX).contains(&exponent) {
            return None;
        }
        Some(LongDouble { sign, mantissa, exponent: exponent as i32 })
    }

    /// Returns the sum; `None` if it is out of range.
    pub(crate) fn plus(self, other: LongDouble) -> Option<LongDouble> {
        if self.mantissa == 0 || other.mantissa == 0 {
            return Some(if self.mantissa == 0 { other } else { self });
        }
        let low = self.exponent.min(other.exponent);
        let whole =
            |one: LongDouble| BigUint::of(one.mantissa).shifted_left((one.exponent - low) as usize);
        let (one, and) = (whole(self), whole(other));
        let (sign, sum) = match (self.sign == other.sign, one.is_less_than(&and)) {
            (true, _) => (self.sign, one.plus(1, &and)),
            (false, true) => (other.sign, and.plus(-1, &one)),
            (false, false) => (self.sign, one.plus(-1, &and)),
        };
        LongDouble::rounded(sign, &sum, i64::from(low))
    }

    /// Formats the number with at most 17 decimals (`LD_STR_HUMAN`).
    pub(crate) fn format(self) -> String {
        const PLACES: usize = 17;
        let mut number = BigUint::of(self.mantissa);
        (0..PLACES).for_each(|_| number.mul_add(10, 0));
        let number = if self.exponent >= 0 {
            number.shifted_left(self.exponent as usize)
        } else {
            let drop = self.exponent.unsigned_abs() as usize;
            let down = number.shifted_right(drop);
            let half = number.bit(drop - 1);
            let above = number.has_bits_below(drop - 1) || down.bit(0);
            if half && above { down.plus(1, &BigUint::of(1)) } else { down }
        };
        let digits = format!("{:0>1$}", number.decimal(), PLACES + 1);
        let (whole, part) = digits.split_at(digits.len() - PLACES);
        let text = format!("{whole}.{part}");
        let text = text.trim_end_matches('0').trim_end_matches('.');
        let minus = if self.sign == Sign::Minus && text != "0" { "-" } else { "" };
        format!("{minus}{text}")
    }
}

fn parse_exponent(text: &[u8]) -> Option<i64> {
    let text = std::str::from_utf8(text).ok()?;
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let most = i64::from(i32::MAX);
    let exponent = digits.parse().unwrap_or(most).min(most);
    Some(if text.starts_with('-') { -exponent } else { exponent })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sum(one: &str, other: &str) -> Option<String> {
        let one = LongDouble::parse(one.as_bytes())?;
        Some(one.plus(LongDouble::parse(other.as_bytes())?)?.format())
    }

    /// The expected sums come from a real server.
    #[test]
    fn sums_are_those_of_a_long_double() {
        for (one, other, expected) in [
            ("0", "0.1", "0.1"),
            ("0.1", "0.2", "0.3"),
            ("10.5", "0.1", "10.6"),
            ("3.0e3", "200", "3200"),
            ("1", "-1", "0"),
            ("-1.5", "1", "-0.5"),
            ("1e20", "1", "100000000000000000000"),
            ("10000.1", "0", "10000.09999999999999964"),
            ("1234567.891", "1.1", "1234568.99099999999998545"),
            ("0.00000000000000001", "0", "0.00000000000000001"),
            ("0.000000000000000005", "0", "0"),
            ("0", "-1e-30", "0"),
            ("-0", "-0", "0"),
            ("+1", "1.", "2"),
            ("0", "1e17", "100000000000000000"),
            ("5", "1e-18", "5"),
        ] {
            assert_eq!(sum(one, other).as_deref(), Some(expected), "{one} {other}");
        }
        assert_eq!(sum("1e4932", "1e4932"), None);
        for wrong in
            ["", "x", "1x", " 1", "1 ", ".", "1e", "e5", "1.2.3", "--1", "1e5000", "1e-5000"]
        {
            assert_eq!(LongDouble::parse(wrong.as_bytes()), None, "{wrong}");
        }
    }
}
