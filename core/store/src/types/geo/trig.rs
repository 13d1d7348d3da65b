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
struct Fine {
    high: f64,
    /// The error term: at most half an ulp of `high`.
    low: f64,
}

impl Fine {
    const fn of(number: f64) -> Fine {
        Fine { high: number, low: 0.0 }
    }

    /// Returns the sum of two doubles with its rounding error (TwoSum).
    const fn sum(one: f64, other: f64) -> Fine {
        let high = one + other;
        let added = high - one;
        Fine { high, low: (one - (high - added)) + (other - added) }
    }

    /// Returns the product of two doubles with its rounding error, by splitting each into halves
    /// whose products are exact.
    const fn product(one: f64, other: f64) -> Fine {
        const UPPER_HALF: u64 = !0 << 27;
        let high = one * other;
        let one_upper = f64::from_bits(one.to_bits() & UPPER_HALF);
        let other_upper = f64::from_bits(other.to_bits() & UPPER_HALF);
        let (one_lower, other_lower) = (one - one_upper, other - other_upper);
        // In this order, nothing is rounded before the last product.
        let low = one_upper * other_upper - high;
        let low = low + one_upper * other_lower + one_lower * other_upper;
        Fine { high, low: low + one_lower * other_lower }
    }

    const fn plus_little(self, little: f64) -> Fine {
        Fine::sum(self.high, self.low + little)
    }

    /// Returns `1 / number`.
    const fn inverse(number: f64) -> Fine {
        let high = 1.0 / number;
        let back = Fine::product(high, number);
        Fine { high, low: (1.0 - back.high - back.low) / number }
    }

    fn root(self) -> Fine {
        let high = self.high.sqrt();
        let missing = self + -Fine::product(high, high);
        Fine::sum(high, missing.high / (2.0 * high))
    }
}

impl Add for Fine {
    type Output = Fine;

    fn add(self, other: Fine) -> Fine {
        Fine::sum(self.high, other.high).plus_little(self.low + other.low)
    }
}

impl Mul for Fine {
    type Output = Fine;

    fn mul(self, other: Fine) -> Fine {
        let across = self.high * other.low + self.low * other.high;
        Fine::product(self.high, other.high).plus_little(across)
    }
}

impl Neg for Fine {
    type Output = Fine;

    fn neg(self) -> Fine {
        Fine { high: -self.high, low: -self.low }
    }
}

/// π/2 as a double-double.
const QUARTER: Fine = Fine { high: FRAC_PI_2, low: 6.123_233_995_736_766e-17 };

const TERMS: usize = 13;
/// The number of leading terms summed in double-double; plain doubles suffice for the rest.
const FINE_TERMS: usize = 5;

type Series = [Fine; TERMS];

const SINE: Series = series(1);
const COSINE: Series = series(0);

/// Returns the Taylor coefficients `1/first!`, `-1/(first+2)!`, `1/(first+4)!` and so on.
const fn series(first: usize) -> Series {
    let mut terms = [Fine::of(1.0); TERMS];
    let (mut factorial, mut at) = (1.0, 1);
    while at < TERMS {
        let number = (2 * at + first) as f64;
        factorial *= -(number * (number - 1.0));
        terms[at] = Fine::inverse(factorial);
        at += 1;
    }
    terms
}

fn add_up(series: &Series, square: Fine) -> Fine {
    let (fine, rough) = series.split_at(FINE_TERMS);
    let rest = rough.iter().rev().fold(0.0, |sum, term| sum * square.high + term.high);
    fine.iter().rev().fold(Fine::of(rest), |sum, term| sum * square + *term)
}

/// Returns `sin(angle + quarters_more * π/2)`, for an angle of at most a few turns.
fn fine_sine(angle: f64, quarters_more: i64) -> Fine {
    let quarters = (angle / QUARTER.high).round();
    let rest = Fine::sum(angle, -quarters * QUARTER.high).plus_little(-quarters * QUARTER.low);
    let square = rest * rest;
    match (quarters as i64 + quarters_more).rem_euclid(4) {
        0 => rest * add_up(&SINE, square),
        1 => add_up(&COSINE, square),
        2 => -(rest * add_up(&SINE, square)),
        _ => -add_up(&COSINE, square),
    }
}

/// Returns the sine of an angle in radians, of at most a few turns.
pub(super) fn sine(angle: f64) -> f64 {
    fine_sine(angle, 0).high
}

/// Returns the cosine of an angle in radians, of at most a few turns.
pub(super) fn cosine(angle: f64) -> f64 {
    fine_sine(angle, 1).high
}

/// Returns the arcsine of a non-negative value, in `0..=π/2`.
///
/// The initial guess is accurate to four digits (Abramowitz and Stegun, 4.4.45). The sine of its
/// error follows from the angle difference identity, and a short series inverts that small sine.
pub(super) fn arc_of_sine(sine: f64) -> f64 {
    const SMALL: f64 = 0.05;
    if sine >= 1.0 {
        return QUARTER.high;
    }
    let guess = if sine < SMALL {
        sine
    } else {
        let terms = [-0.018_729_3, 0.074_261, -0.212_114_4, 1.570_728_8];
        let factor = terms.into_iter().fold(0.0, |sum, term| sum * sine + term);
        QUARTER.high - (1.0 - sine).sqrt() * factor
    };
    let cosine = (Fine::of(1.0) + -Fine::product(sine, sine)).root();
    let missing = Fine::of(sine) * fine_sine(guess, 1) + -(cosine * fine_sine(guess, 0));
    let square = missing.high * missing.high;
    let bend = missing.high * square * (1.0 / 6.0 + square * 0.075);
    Fine::sum(guess, missing.high).plus_little(missing.low + bend).high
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
            assert_eq!(arc_of_sine(sine), expected, "{sine}");
        }
    }
}
