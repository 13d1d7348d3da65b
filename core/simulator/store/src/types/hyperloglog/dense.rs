//! The dense HyperLogLog encoding: six bits per register.
//!
//! The rule (Redis 7.0, `hyperloglog.c: HLL_DENSE_GET_REGISTER, HLL_DENSE_SET_REGISTER`): registers
//! are packed from the least significant bit of the first byte on. A register that crosses a byte
//! boundary continues in the low bits of the next byte.

use super::element::REGISTERS;

const BITS: usize = 6;
const MASK: u16 = (1 << BITS) - 1;
pub(super) const BYTES: usize = REGISTERS * BITS / 8;

/// Returns the rank stored in `register`.
pub(super) fn rank(packed: &[u8], register: usize) -> u8 {
    let (byte, shift) = locate(register);
    (pair(packed, byte) >> shift & MASK) as u8
}

/// Stores a six-bit rank in `register`.
pub(super) fn set_rank(packed: &mut [u8], register: usize, rank: u8) {
    let (byte, shift) = locate(register);
    let others = pair(packed, byte) & !(MASK << shift);
    let [low, high] = (others | u16::from(rank) << shift).to_le_bytes();
    packed[byte] = low;
    if let Some(next) = packed.get_mut(byte + 1) {
        *next = high;
    }
}

/// Returns the byte index and bit shift at which `register` starts.
fn locate(register: usize) -> (usize, usize) {
    (register * BITS / 8, register * BITS % 8)
}

/// Reads two bytes as a little-endian integer; a byte past the end is zero.
fn pair(packed: &[u8], byte: usize) -> u16 {
    u16::from_le_bytes([packed[byte], packed.get(byte + 1).copied().unwrap_or(0)])
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimRng;

    use super::*;

    #[test]
    fn registers_do_not_touch_each_other() {
        let mut rng = SimRng::new(1, "registers", 0);
        let (mut packed, mut ranks) = (vec![0; BYTES], vec![0; REGISTERS]);
        for _ in 0..4 * REGISTERS {
            let (register, rank) = (rng.index(REGISTERS), rng.range(64) as u8);
            set_rank(&mut packed, register, rank);
            ranks[register] = rank;
        }
        assert!((0..REGISTERS).map(|register| rank(&packed, register)).eq(ranks));
    }
}
