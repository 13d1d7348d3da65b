//! Hashing of a HyperLogLog element to a register and a rank.
//!
//! The rule (Redis 7.0, `hyperloglog.c: hllPatLen, MurmurHash64A`): an element is hashed to 64 bits
//! with MurmurHash2. The low 14 bits select one of the 16384 registers. The rank is the 1-based
//! position of the first 1 in the other bits: one element in two has rank 1, one in four rank 2,
//! and so on. If all are 0, the rank is 51.

/// The number of registers.
pub(super) const REGISTERS: usize = 1 << REGISTER_BITS;
const REGISTER_BITS: u32 = 14;
/// The highest rank that an element can have.
pub(super) const RANK_MAX: u8 = (u64::BITS - REGISTER_BITS) as u8 + 1;

/// The register and rank that an element hashes to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct RegisterRank {
    pub register: usize,
    pub rank: u8,
}

impl RegisterRank {
    pub fn of(element: &[u8]) -> RegisterRank {
        let hash = murmur(element);
        let rest = hash >> REGISTER_BITS;
        let rank = (rest.trailing_zeros() as u8).saturating_add(1).min(RANK_MAX);
        RegisterRank { register: hash as usize % REGISTERS, rank }
    }
}

/// MurmurHash64A, with Redis's seed.
fn murmur(bytes: &[u8]) -> u64 {
    const SEED: u64 = 0xadc8_3b19;
    const FACTOR: u64 = 0xc6a4_a793_5bd1_e995;
    let stir = |word: u64| word ^ word >> 47;
    let (words, rest) = bytes.as_chunks::<8>();
    let mut hash = SEED ^ (bytes.len() as u64).wrapping_mul(FACTOR);
    for word in words {
        let word = stir(u64::from_le_bytes(*word).wrapping_mul(FACTOR));
        hash = (hash ^ word.wrapping_mul(FACTOR)).wrapping_mul(FACTOR);
    }
    if !rest.is_empty() {
        let mut last = [0; 8];
        last[..rest.len()].copy_from_slice(rest);
        hash = (hash ^ u64::from_le_bytes(last)).wrapping_mul(FACTOR);
    }
    stir(stir(hash).wrapping_mul(FACTOR))
}
