//! A step-by-step computation of a key's hash slot, for display.
//!
//! Gives the same result as [`hashslot_base::slot_of_key`], but computes CRC16 bit by bit: the
//! register is shifted left, and XORed with the polynomial 0x1021 whenever a one is shifted out.

use hashslot_base::{Slot, hash_tag, slot_of_key};

/// The polynomial of CRC16 (XMODEM).
pub const POLYNOMIAL: u16 = 0x1021;

/// The intermediate values in computing a key's slot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hashing {
    /// The hashed bytes: the hash tag, or the whole key.
    pub hashed: Vec<u8>,
    /// Whether `hashed` is a hash tag rather than the whole key.
    pub is_tag: bool,
    /// Each hashed byte, with the CRC register after it.
    pub bytes: Vec<(u8, u16)>,
    /// The final CRC16.
    pub crc: u16,
    /// The key's hash slot.
    pub slot: Slot,
}

/// Returns the CRC register after XORing in `byte`, and after each of the eight shifts.
pub fn shifts(register: u16, byte: u8) -> [u16; 9] {
    let mut steps = [register ^ (u16::from(byte) << 8); 9];
    for at in 1..steps.len() {
        let before = steps[at - 1];
        let shifted = before << 1;
        steps[at] = if before & 0x8000 == 0 { shifted } else { shifted ^ POLYNOMIAL };
    }
    steps
}

/// Computes the slot of `key`, recording the intermediate values.
pub fn hashing(key: &[u8]) -> Hashing {
    let hashed = hash_tag(key);
    let mut register = 0;
    let mut bytes = Vec::with_capacity(hashed.len());
    for &byte in hashed {
        register = shifts(register, byte)[8];
        bytes.push((byte, register));
    }
    Hashing {
        hashed: hashed.to_vec(),
        is_tag: hashed.len() != key.len(),
        bytes,
        crc: register,
        slot: slot_of_key(key),
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::SLOT_COUNT;

    use super::*;

    #[test]
    fn by_hand_is_the_same_as_by_library() {
        for key in ["", "foo", "user:1000", "{user:1000}:profile", "a{}b", "\u{e4}\u{20ac}"] {
            let hashing = hashing(key.as_bytes());
            assert_eq!(hashing.crc % SLOT_COUNT, hashing.slot.number(), "{key}");
        }
        assert_eq!(hashing(b"123456789").crc, 0x31C3);
        assert!(hashing(b"{user:1000}:profile").is_tag && !hashing(b"a{}b").is_tag);
    }
}
