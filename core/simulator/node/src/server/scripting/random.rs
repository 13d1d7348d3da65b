//! The generator behind `math.random`.
//!
//! The rule (Redis 7.0, `rand.c: redisLrand48, redisSrand48`): the 48-bit linear congruential
//! generator of POSIX, so that a script gets the same numbers on every machine. Every process
//! starts with the same seed, and the state carries over from one script to the next.

/// The state of the `rand48` generator.
#[derive(Clone, Debug)]
pub(in crate::server) struct Rand48(u64);

const MASK: u64 = (1 << 48) - 1;
/// The low 16 bits of the state after seeding.
const SEED_LOW_BITS: u64 = 0x330e;

impl Default for Rand48 {
    fn default() -> Rand48 {
        Rand48(0x1234_abcd_330e)
    }
}

impl Rand48 {
    pub fn reseed(&mut self, seed: i32) {
        self.0 = u64::from(seed as u32) << 16 | SEED_LOW_BITS;
    }

    /// Returns the next number in `[0, 1)`.
    pub fn next_f64(&mut self) -> f64 {
        self.0 = self.0.wrapping_mul(0x5_deec_e66d).wrapping_add(0xb) & MASK;
        let number = (self.0 >> 17) as i32;
        f64::from(number % i32::MAX) / f64::from(i32::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_gives_what_it_gives_everywhere() {
        let mut random = Rand48::default();
        random.reseed(0);
        assert_eq!(format!("{:.14}", random.next_f64()), "0.17082803611217");
    }
}
