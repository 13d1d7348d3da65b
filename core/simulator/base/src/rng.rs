//! Seeded randomness: one stream per owner.
//!
//! Each node, link and client has its own RNG as part of its state. The stream is derived from the
//! world's seed, the owner's name and its incarnation, so that a fault or an extra node does not
//! change the random numbers of the others and two runs remain comparable.

use std::collections::BTreeSet;

use rand_core::Rng;
use rand_pcg::Pcg32;

use crate::Digest;

/// A deterministic random number generator (PCG32) owned by one node, link or client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SimRng(Pcg32);

impl SimRng {
    /// Creates the RNG of `owner` for a world seed. Each restart of the owner is a new
    /// `incarnation` and gets a different stream.
    pub fn new(seed: u64, owner: &str, incarnation: u32) -> SimRng {
        let mut name = Digest::new();
        name.bytes(owner.as_bytes());
        name.word(u64::from(incarnation));
        SimRng(Pcg32::new(seed, name.value()))
    }

    /// Returns a uniform sample from `0..limit`; 0 when `limit` is 0 or 1.
    pub fn range(&mut self, limit: u64) -> u64 {
        if limit <= 1 {
            return 0;
        }
        let product = u128::from(self.next_u64()) * u128::from(limit);
        (product >> 64) as u64
    }

    /// Returns a uniform index in `0..limit`, for small limits. Uses 32 random bits, so it takes
    /// half as long as `below`.
    pub fn index(&mut self, limit: usize) -> usize {
        let product = u64::from(self.0.next_u32()) * limit as u64;
        (product >> 32) as usize
    }

    /// Samples `count` distinct values from `0..limit` (all of them if there are fewer), in
    /// ascending order. Every subset is equally likely.
    pub fn sample(&mut self, count: usize, limit: usize) -> Vec<usize> {
        let mut drawn = BTreeSet::new();
        // Floyd's algorithm: the limit grows by one per sample, and a duplicate is replaced by the
        // new highest value, which cannot be in the set yet.
        for highest in limit.saturating_sub(count)..limit {
            let draw = self.range(highest as u64 + 1) as usize;
            if !drawn.insert(draw) {
                drawn.insert(highest);
            }
        }
        drawn.into_iter().collect()
    }

    /// Creates an RNG from a seed. Used to fork a child RNG: the parent advances by one sample,
    /// however many the child consumes.
    pub fn from_seed(number: u64) -> SimRng {
        SimRng(Pcg32::new(number, 0))
    }

    /// Switches to a different stream, derived from the current state and `by`.
    pub fn reseed(&mut self, by: u64) {
        let bits = self.next_u64();
        self.0 = Pcg32::new(bits ^ by, bits);
    }

    /// Returns 64 random bits.
    pub fn next_u64(&mut self) -> u64 {
        self.0.next_u64()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn owners_draw_from_streams_of_their_own() {
        let draw = |owner, incarnation| {
            let mut rng = SimRng::new(7, owner, incarnation);
            (0..4).map(|_| rng.range(1_000)).collect::<Vec<_>>()
        };
        assert_eq!(draw("7000", 0), draw("7000", 0));
        assert_ne!(draw("7000", 0), draw("7001", 0));
        assert_ne!(draw("7000", 0), draw("7000", 1));
    }

    #[test]
    fn draws_cover_the_range_and_stay_in_it() {
        let mut rng = SimRng::new(1, "x", 0);
        let mut seen = [0u32; 10];
        for _ in 0..10_000 {
            seen[rng.range(10) as usize] += 1;
        }
        assert!(seen.iter().all(|&count| (800..1_200).contains(&count)), "{seen:?}");
    }

    #[test]
    fn several_draws_are_different_and_each_is_as_likely() {
        let mut rng = SimRng::new(1, "x", 0);
        let mut seen = [0u32; 10];
        for _ in 0..10_000 {
            let drawn = rng.sample(3, 10);
            assert!(drawn.len() == 3 && drawn.is_sorted_by(|one, next| one < next));
            drawn.iter().for_each(|&draw| seen[draw] += 1);
        }
        assert!(seen.iter().all(|&count| (2_800..3_200).contains(&count)), "{seen:?}");
        assert_eq!(rng.sample(usize::MAX, 4), [0, 1, 2, 3]);
        assert!(rng.sample(0, 4).is_empty());
        assert!(rng.sample(2, 0).is_empty());
    }
}
