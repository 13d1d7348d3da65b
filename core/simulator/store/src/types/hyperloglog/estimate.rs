//! The HyperLogLog cardinality estimator.
//!
//! The rule (Redis 7.0, `hyperloglog.c: hllCount`; O. Ertl, New cardinality estimation algorithms
//! for HyperLogLog sketches, 2017): a register with rank r has seen about 2^r elements. The
//! estimate is their harmonic mean with two corrections: `sigma` for empty registers and `tau` for
//! saturated ones. It is rounded half away from zero; one that overflows becomes `i64::MIN`, as the
//! hardware conversion does.

use super::element::{RANK_MAX, REGISTERS};

/// The number of registers with each rank.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Histogram([u32; 64]);

impl Histogram {
    /// Builds a histogram from `(rank, count)` pairs.
    pub fn of(ranks: impl IntoIterator<Item = (u8, u32)>) -> Histogram {
        let mut counts = [0_u32; 64];
        for (rank, times) in ranks {
            let count = &mut counts[usize::from(rank)];
            *count = count.saturating_add(times);
        }
        Histogram(counts)
    }

    fn count(&self, rank: u8) -> f64 {
        f64::from(self.0[usize::from(rank)])
    }

    /// Returns the estimated cardinality.
    pub fn estimate(&self) -> i64 {
        /// `1 / (2 ln 2)`.
        const ALPHA: f64 = 0.721_347_520_444_481_7;
        const ALL: f64 = REGISTERS as f64;
        let highest = tau((ALL - self.count(RANK_MAX)) / ALL) * ALL;
        let sum = (1..RANK_MAX).rev().fold(highest, |sum, rank| (sum + self.count(rank)) * 0.5);
        let sum = sum + ALL * sigma(self.count(0) / ALL);
        let estimate = (ALPHA * ALL * ALL / sum).round();
        if estimate < i64::MAX as f64 { estimate as i64 } else { i64::MIN }
    }
}

/// Sums x + x^2 + 2 x^4 + 4 x^8 + ... until it converges.
fn sigma(mut x: f64) -> f64 {
    if x == 1.0 {
        return f64::INFINITY;
    }
    let (mut sum, mut factor) = (x, 1.0);
    loop {
        x *= x;
        let before = sum;
        sum += x * factor;
        factor += factor;
        if sum == before {
            return sum;
        }
    }
}

/// Sums (1 - x - (1 - x^(1/2))^2 / 2 - (1 - x^(1/4))^2 / 4 - ...) / 3 until it converges.
fn tau(mut x: f64) -> f64 {
    if x == 0.0 || x == 1.0 {
        return 0.0;
    }
    let (mut sum, mut factor) = (1.0 - x, 1.0);
    loop {
        x = x.sqrt();
        let before = sum;
        factor *= 0.5;
        sum -= (1.0 - x) * (1.0 - x) * factor;
        if sum == before {
            return sum / 3.0;
        }
    }
}
