//! Trigonometry with identical results on every platform.
//!
//! The standard library's trigonometric functions depend on the platform, so a browser and a server
//! may differ in the last digit. These use only addition, multiplication, division and square
//! roots, which IEEE 754 rounds exactly. They compute in double-double arithmetic and round once,
//! at the end.
//!
//! The result is the double nearest to the true value. The C library of a real server agrees in all
//! but about one case in a thousand, where it is off by one ulp; which cases depends on its version
//! and on the CPU.

use std::f64::consts::FRAC_PI_2;
use std::ops::{Add, Mul, Neg};

/// A double-double: the unevaluated sum of two doubles, for twice the precision.
#[derive(Clone, Copy, Debug)]
struct DoubleDouble {
    high: f64,
    /// The error term: at most half an ulp of `high`.
    low: f64,
}

impl DoubleDouble {
    const fn of(number: f64) -> DoubleDouble {
        DoubleDouble { high: number, low: 0.0 }
    }

    /// Returns the sum of two doubles with its rounding error (TwoSum).
    const fn sum(one: f64, other: f64) -> DoubleDouble {
        let high = one + other;
        let added = high - one;
        DoubleDouble { high, low: (one - (high - added)) + (other - added) }
    }

    /// Returns the product of two doubles with its rounding error, by splitting each into halves
    /// whose products are exact.
    const fn product(one: f64, other: f64) -> DoubleDouble {
        const UPPER_HALF: u64 = !0 << 27;
        let high = one * other;
        let one_upper = f64::from_bits(one.to_bits() & UPPER_HALF);
        let other_upper = f64::from_bits(other.to_bits() & UPPER_HALF);
        let (one_lower, other_lower) = (one - one_upper, other - other_upper);
        // In this order, nothing is rounded before the last product.
        let low = one_upper * other_upper - high;
        let low = low + one_upper * other_lower + one_lower * other_upper;
        DoubleDouble { high, low: low + one_lower * other_lower }
    }

    const fn add_small(self, little: f64) -> DoubleDouble {
        DoubleDouble::sum(self.high, self.low + little)
    }

    /// Returns `1 / number`.
    const fn inverse(number: f64) -> DoubleDouble {
        let high = 1.0 / number;
        let back = DoubleDouble::product(high, number);
        DoubleDouble { high, low: (1.0 - back.high - back.low) / number }
    }

    fn sqrt(self) -> DoubleDouble {
        let high = self.high.sqrt();
        let missing = self + -DoubleDouble::product(high, high);
        DoubleDouble::sum(high, missing.high / (2.0 * high))
    }
}

impl Add for DoubleDouble {
    type Output = DoubleDouble;

    fn add(self, other: DoubleDouble) -> DoubleDouble {
        DoubleDouble::sum(self.high, other.high).add_small(self.low + other.low)
    }
}

impl Mul for DoubleDouble {
    type Output = DoubleDouble;

    fn mul(self, other: DoubleDouble) -> DoubleDouble {
        let across = self.high * other.low + self.low * other.high;
        DoubleDouble::product(self.high, other.high).add_small(across)
    }
}

impl Neg for DoubleDouble {
    type Output = DoubleDouble;

    fn neg(self) -> DoubleDouble {
        DoubleDouble { high: -self.high, low: -self.low }
    }
}

/// π/2 as a double-double.
const HALF_PI: DoubleDouble = DoubleDouble { high: FRAC_PI_2, low: 6.123_233_995_736_766e-17 };

const TERMS: usize = 13;
/// The number of leading terms summed in double-double; plain doubles suffice for the rest.
const PRECISE_TERMS: usize = 5;

type Series = [DoubleDouble; TERMS];

const SINE: Series = series(1);
const COSINE: Series = series(0);

/// Returns the Taylor coefficients `1/first!`, `-1/(first+2)!`, `1/(first+4)!` and so on.
const fn series(first: usize) -> Series {
    let mut terms = [DoubleDouble::of(1.0); TERMS];
    let (mut factorial, mut at) = (1.0, 1);
    while at < TERMS {
        let number = (2 * at + first) as f64;
        factorial *= -(number * (number - 1.0));
        terms[at] = DoubleDouble::inverse(factorial);
        at += 1;
    }
    terms
}

fn horner(series: &Series, square: DoubleDouble) -> DoubleDouble {
    let (fine, rough) = series.split_at(PRECISE_TERMS);
    let rest = rough.iter().rev().fold(0.0, |sum, term| sum * square.high + term.high);
    fine.iter().rev().fold(DoubleDouble::of(rest), |sum, term| sum * square + *term)
}

/// Returns `sin(angle + quarters_more * π/2)`, for an angle of at most a few turns.
fn precise_sine(angle: f64, quarters_more: i64) -> DoubleDouble {
    let quarters = (angle / HALF_PI.high).round();
    let rest =
        DoubleDouble::sum(angle, -quarters * HALF_PI.high).add_small(-quarters * HALF_PI.low);
    let square = rest * rest;
    match (quarters as i64 + quarters_more).rem_euclid(4) {
        0 => rest * horner(&SINE, square),
        1 => horner(&COSINE, square),
        2 => -(rest * horner(&SINE, square)),
        _ => -horner(&COSINE, square),
    }
}

/// Returns the sine of an angle in radians, of at most a few turns.
pub(super) fn sine(angle: f64) -> f64 {
    precise_sine(angle, 0).high
}

/// Returns the cosine of an angle in radians, of at most a few turns.
pub(super) fn cosine(angle: f64) -> f64 {
    precise_sine(angle, 1).high
}

/// Returns the arcsine of a non-negative value, in `0..=π/2`.
///
/// The initial guess is accurate to four digits (Abramowitz and Stegun, 4.4.45). The sine of its
/// error follows from the angle difference identity, and a short series inverts that small sine.
pub(super) fn arcsine(sine: f64) -> f64 {
    const SMALL: f64 = 0.05;
    if sine >= 1.0 {
        return HALF_PI.high;
    }
    let guess = if sine < SMALL {
        sine
    } else {
        let terms = [-0.018_729_3, 0.074_261, -0.212_114_4, 1.570_728_8];
        let factor = terms.into_iter().fold(0.0, |sum, term| sum * sine + term);
        HALF_PI.high - (1.0 - sine).sqrt() * factor
    };
    let cosine = (DoubleDouble::of(1.0) + -DoubleDouble::product(sine, sine)).sqrt();
    let missing =
        DoubleDouble::of(sine) * precise_sine(guess, 1) + -(cosine * precise_sine(guess, 0));
    let square = missing.high * missing.high;
    let bend = missing.high * square * (1.0 / 6.0 + square * 0.075);
    DoubleDouble::sum(guess, missing.high).add_small(missing.low + bend).high
}

#[cfg(test)]
mod tests {
    use std::f64::consts::{FRAC_1_SQRT_2, FRAC_PI_4};

    use super::*;

    /// The expected values are the doubles nearest to the true ones.
    #[test]
    fn sines_are_right_to_the_last_digit() {
        for (angle, expected_sine, expected_cosine) in [
            (0.0, 0.0, 1.0),
            (1e-07, 9.999999999999982e-08, 0.999999999999995),
            (0.3, 0.29552020666133955, 0.955336489125606),
            (FRAC_PI_4, 0.7071067811865475, FRAC_1_SQRT_2),
            (1.4844222297453324, 0.99627207622075, 0.08626673833405434),
            (2.2, 0.8084964038195901, -0.5885011172553458),
            (3.0, 0.1411200080598672, -0.9899924966004454),
            (std::f64::consts::PI, 1.2246467991473532e-16, -1.0),
            (-1.25, -0.9489846193555862, 0.3153223623952687),
        ] {
            assert_eq!((sine(angle), cosine(angle)), (expected_sine, expected_cosine), "{angle}");
        }
        for (sine, expected) in [
            (0.0, 0.0),
            (1e-09, 1e-09),
            (0.0001, 0.00010000000016666667),
            (0.04999, 0.05001084428479281),
            (0.05, 0.050020856805770016),
            (0.3, 0.3046926540153975),
            (FRAC_1_SQRT_2, 0.7853981633974484),
            (0.9, 1.1197695149986342),
            (0.9999999, 1.5703491131957876),
            (0.9999999999999999, 1.5707963118937354),
            (1.0, FRAC_PI_2),
        ] {
            assert_eq!(arcsine(sine), expected, "{sine}");
        }
    }
}
