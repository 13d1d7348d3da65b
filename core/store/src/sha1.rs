//! SHA-1 (FIPS 180-4).
//!
//! Used for digests, such as those by which two servers compare their datasets; not for security.

pub(super) const DIGEST_BYTES: usize = 20;
const BLOCK_BYTES: usize = 64;
/// The size of the message length field at the end of the last block.
const LENGTH_BYTES: usize = 8;

pub(super) fn sha1(text: &[u8]) -> [u8; DIGEST_BYTES] {
    let mut padded = text.to_vec();
    padded.push(0x80);
    while padded.len() % BLOCK_BYTES != BLOCK_BYTES - LENGTH_BYTES {
        padded.push(0);
    }
    padded.extend((text.len() as u64 * 8).to_be_bytes());
    let start = [0x6745_2301, 0xefcd_ab89, 0x98ba_dcfe, 0x1032_5476, 0xc3d2_e1f0];
    let state = padded.chunks_exact(BLOCK_BYTES).fold(start, add_block);
    let mut digest = [0; DIGEST_BYTES];
    for (place, word) in digest.chunks_exact_mut(4).zip(state) {
        place.copy_from_slice(&word.to_be_bytes());
    }
    digest
}

/// Returns the SHA-1 of `text` in lowercase hex.
pub fn sha1_hex(text: &[u8]) -> String {
    let half = |bits: u8| char::from_digit(bits.into(), 16).expect("four bits are one digit");
    sha1(text).iter().flat_map(|byte| [half(byte >> 4), half(byte & 15)]).collect()
}

fn add_block(state: [u32; 5], block: &[u8]) -> [u32; 5] {
    let mut words = [0u32; 80];
    for (word, bytes) in words.iter_mut().zip(block.chunks_exact(4)) {
        *word = bytes.iter().fold(0, |word, &byte| word << 8 | u32::from(byte));
    }
    for at in 16..80 {
        let mixed = words[at - 3] ^ words[at - 8] ^ words[at - 14] ^ words[at - 16];
        words[at] = mixed.rotate_left(1);
    }
    let [mut a, mut b, mut c, mut d, mut e] = state;
    for (round, word) in words.into_iter().enumerate() {
        let (chosen, constant) = match round / 20 {
            0 => (b & c | !b & d, 0x5a82_7999),
            1 => (b ^ c ^ d, 0x6ed9_eba1),
            2 => (b & c | b & d | c & d, 0x8f1b_bcdc),
            _ => (b ^ c ^ d, 0xca62_c1d6u32),
        };
        let sum = a.rotate_left(5).wrapping_add(chosen).wrapping_add(e);
        let sum = sum.wrapping_add(constant).wrapping_add(word);
        (a, b, c, d, e) = (sum, a, b.rotate_left(30), c, d);
    }
    let after = [a, b, c, d, e];
    std::array::from_fn(|place| state[place].wrapping_add(after[place]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_gives_the_digests_of_the_standard() {
        let hex = |text: &[u8]| -> String {
            let half =
                |bits: u8| char::from_digit(bits.into(), 16).expect("four bits are one digit");
            sha1(text).iter().flat_map(|byte| [half(byte >> 4), half(byte & 15)]).collect()
        };
        assert_eq!(hex(b""), "da39a3ee5e6b4b0d3255bfef95601890afd80709");
        assert_eq!(hex(b"abc"), "a9993e364706816aba3e25717850c26c9cd0d89d");
        let long = b"abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq";
        assert_eq!(hex(long), "84983e441c3bd26ebaae4aa1f95129e5e54670f1");
    }
}
