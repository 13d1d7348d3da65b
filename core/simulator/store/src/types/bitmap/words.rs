//! Bit counting, searching and merging, a 64-bit word at a time.
//!
//! Bit offsets count from the most significant bit of the first byte. They are `u64` on every
//! target: a string can have more bits than a 32-bit `usize` can count.

use std::ops::Range;

const WORD_BYTES: usize = 8;

/// Iterates over `bytes` as big-endian words; the last word is zero-padded.
fn words(bytes: &[u8]) -> impl Iterator<Item = u64> {
    let (whole, rest) = bytes.as_chunks::<WORD_BYTES>();
    let mut last = [0; WORD_BYTES];
    last[..rest.len()].copy_from_slice(rest);
    let last = (!rest.is_empty()).then_some(last);
    whole.iter().copied().chain(last).map(u64::from_be_bytes)
}

/// Counts the set bits in a range of bit offsets, which must be in bounds.
pub(super) fn count_ones(bytes: &[u8], offsets: Range<u64>) -> u64 {
    if offsets.is_empty() {
        return 0;
    }
    let (first, end) = ((offsets.start / 8) as usize, offsets.end.div_ceil(8) as usize);
    let before = u32::from(bytes[first]) >> (8 - offsets.start % 8);
    let behind = u32::from(bytes[end - 1]) & 0xff >> ((offsets.end - 1) % 8 + 1);
    let all: u64 = words(&bytes[first..end]).map(|word| u64::from(word.count_ones())).sum();
    all - u64::from(before.count_ones() + behind.count_ones())
}

/// Returns the offset of the first bit equal to `bit` in a range of bit offsets, which must be in
/// bounds.
pub(super) fn find(bytes: &[u8], offsets: Range<u64>, bit: Bit) -> Option<u64> {
    let (first, end) = ((offsets.start / 8) as usize, offsets.end.div_ceil(8) as usize);
    let matches = words(&bytes[first..end]).map(|word| if bit == Bit::One { word } else { !word });
    // Mask off the bits of the first word that precede the range.
    let masks = [u64::MAX >> (offsets.start % 8)].into_iter().chain(std::iter::repeat(u64::MAX));
    let found = matches.zip(masks).map(|(word, mask)| word & mask).enumerate();
    let (index, word) = found.into_iter().find(|&(_, word)| word != 0)?;
    let place = (first * 8 + index * 64) as u64 + u64::from(word.leading_zeros());
    (place < offsets.end).then_some(place)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Bit {
    Zero,
    One,
}

/// Combines `others` into `bytes` with a bitwise `operation`, over their common length.
pub(super) fn merge(bytes: &mut [u8], others: &[u8], operation: impl Fn(u64, u64) -> u64) {
    let len = bytes.len().min(others.len());
    let (words, rest) = bytes[..len].as_chunks_mut::<WORD_BYTES>();
    let (other_words, other_rest) = others[..len].as_chunks::<WORD_BYTES>();
    for (word, other) in words.iter_mut().zip(other_words) {
        *word = operation(u64::from_ne_bytes(*word), u64::from_ne_bytes(*other)).to_ne_bytes();
    }
    for (byte, other) in rest.iter_mut().zip(other_rest) {
        *byte = operation((*byte).into(), (*other).into()) as u8;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_tell_the_same_as_single_bits() {
        let bytes: Vec<u8> = (0..19).map(|n: u8| n.wrapping_mul(97) & 0x3c).collect();
        let is_one = |place: &u64| bytes[*place as usize / 8] & 0x80 >> (place % 8) != 0;
        let all = bytes.len() as u64 * 8;
        for start in 0..all {
            for end in start..=all {
                let offsets = start..end;
                let ones = offsets.clone().filter(is_one).count() as u64;
                assert_eq!(count_ones(&bytes, offsets.clone()), ones, "{offsets:?}");
                let first = offsets.clone().find(is_one);
                assert_eq!(find(&bytes, offsets.clone(), Bit::One), first, "{offsets:?}");
                let first = offsets.clone().find(|place| !is_one(place));
                assert_eq!(find(&bytes, offsets.clone(), Bit::Zero), first, "{offsets:?}");
            }
        }
    }

    #[test]
    fn what_one_string_lacks_stays_as_it_is() {
        let mut bytes = [0b1100; 21];
        merge(&mut bytes, &[0b1010; 18], |one, other| one ^ other);
        assert_eq!(bytes[..18], [0b0110; 18]);
        assert_eq!(bytes[18..], [0b1100; 3]);
    }
}
