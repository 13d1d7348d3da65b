//! LZF, the string compression of RDB files and DUMP payloads.
//!
//! Payloads from a real server must be readable here, and ours should match a real server's byte
//! for byte. The format: a control byte `n` below 32 is followed by `n + 1` literal bytes; any
//! other starts a back-reference to data up to 8 KB earlier.
//!
//! The rule (Redis 7.0, `lzf_d.c: lzf_decompress`; `lzf_c.c: lzf_compress`): the compressor makes
//! one pass. A hash table holds the last position of each three-byte hash. If the bytes there
//! match, and are not at position 0, it emits a back-reference of up to 264 bytes. Within a match
//! only the last two positions are hashed. It fails if the output would exceed the given size.
//!
//! How we differ: Redis does not clear the hash table between inputs, so it may very rarely find a
//! match that we do not. Both outputs decompress to the same data.

const HASH_BITS: u32 = 16;
const LITERALS_MAX: usize = 1 << 5;
const DISTANCE_MAX: usize = 1 << 13;
const MATCH_MAX: usize = (1 << 8) + (1 << 3);

/// Compresses `text`; `None` if the output would exceed `room` bytes.
pub(crate) fn compress(text: &[u8], room: usize) -> Option<Vec<u8>> {
    let mut table = vec![0u32; 1 << HASH_BITS];
    let mut packed = Output { bytes: Vec::with_capacity(room), room, literals: 0 };
    packed.open_run();
    let mut at = 0;
    while at + 2 < text.len() {
        let place = &mut table[hash(text, at)];
        let before = std::mem::replace(place, at as u32) as usize;
        if !is_match(text, before, at) {
            packed.literal(text[at])?;
            at += 1;
            continue;
        }
        let len = match_len(text, before, at);
        packed.back_reference(at - before - 1, len)?;
        at += len;
        if at + 2 >= text.len() {
            break;
        }
        for passed in [at - 2, at - 1] {
            table[hash(text, passed)] = passed as u32;
        }
    }
    packed.finish(&text[at..])
}

/// Returns the hash table index of the three bytes at `at`.
fn hash(text: &[u8], at: usize) -> usize {
    let three = u32::from(text[at]) << 16 | u32::from(text[at + 1]) << 8 | u32::from(text[at + 2]);
    let mixed = (three >> (24 - HASH_BITS)).wrapping_sub(three.wrapping_mul(5));
    (mixed & ((1 << HASH_BITS) - 1)) as usize
}

/// Whether the three bytes at `before` and `at` match and are close enough for a back-reference.
/// Position 0 also marks an unused table slot.
fn is_match(text: &[u8], before: usize, at: usize) -> bool {
    before > 0
        && before < at
        && at - before - 1 < DISTANCE_MAX
        && text[before..before + 3] == text[at..at + 3]
}

/// Returns the match length, up to the maximum of one back-reference. The limit excludes the last
/// two bytes of the input, but if it exceeds 16, the first 19 bytes are compared regardless.
fn match_len(text: &[u8], before: usize, at: usize) -> usize {
    const UNLIMITED: usize = 16;
    let most = (text.len() - at - 2).min(MATCH_MAX);
    let sure = if most > UNLIMITED { 3 + UNLIMITED } else { 3 };
    let equal = |len: &usize| text[before + len] == text[at + len];
    let mut len = (3..sure).find(|len| !equal(len)).unwrap_or(sure);
    let word = |at: usize| text[at..].first_chunk().copied().map(u64::from_ne_bytes);
    while len >= sure && len + 8 <= most && word(before + len) == word(at + len) {
        len += 8;
    }
    while len >= sure && len < most && equal(&len) {
        len += 1;
    }
    len
}

/// The compressed output so far; its last literal run is still open.
struct Output {
    bytes: Vec<u8>,
    room: usize,
    literals: usize,
}

impl Output {
    /// Reserves the length byte of a new literal run.
    fn open_run(&mut self) {
        self.bytes.push(0);
        self.literals = 0;
    }

    /// Writes the length byte of the literal run, or removes it if the run is empty.
    fn close_run(&mut self) {
        if self.literals == 0 {
            self.bytes.pop();
            return;
        }
        let start = self.bytes.len() - self.literals - 1;
        self.bytes[start] = (self.literals - 1) as u8;
    }

    fn literal(&mut self, byte: u8) -> Option<()> {
        if self.bytes.len() >= self.room {
            return None;
        }
        self.push_literal(byte);
        Some(())
    }

    fn push_literal(&mut self, byte: u8) {
        self.bytes.push(byte);
        self.literals += 1;
        if self.literals == LITERALS_MAX {
            self.close_run();
            self.open_run();
        }
    }

    fn back_reference(&mut self, distance: usize, len: usize) -> Option<()> {
        self.close_run();
        if self.bytes.len() + 3 + 1 >= self.room {
            return None;
        }
        let high = (distance >> 8) as u8;
        match len - 2 {
            short @ ..7 => self.bytes.push(high + ((short as u8) << 5)),
            long => self.bytes.extend([high + (7 << 5), (long - 7) as u8]),
        }
        self.bytes.push(distance as u8);
        self.open_run();
        Some(())
    }

    /// Appends the remaining input as literals; fails unless there is room for three more bytes.
    fn finish(mut self, rest: &[u8]) -> Option<Vec<u8>> {
        if self.bytes.len() + 3 > self.room {
            return None;
        }
        for &byte in rest {
            self.push_literal(byte);
        }
        self.close_run();
        Some(self.bytes)
    }
}

/// Decompresses `packed`; `None` unless the result is exactly `len` bytes long.
pub(crate) fn decompress(packed: &[u8], len: usize) -> Option<Vec<u8>> {
    let text = unpack(packed, len).unwrap_or_default();
    (text.len() == len).then_some(text)
}

fn unpack(mut packed: &[u8], room: usize) -> Option<Vec<u8>> {
    let mut text = Vec::new();
    while let Some((&control, rest)) = packed.split_first() {
        let control = usize::from(control);
        packed = if control < LITERALS_MAX {
            let (run, rest) = rest.split_at_checked(control + 1)?;
            text.extend_from_slice(run);
            rest
        } else {
            let (len, rest) = match control >> 5 {
                7 => (7 + usize::from(*rest.first()?), &rest[1..]),
                short => (short, rest),
            };
            let (&low, rest) = rest.split_first()?;
            let distance = (control & 0x1f) << 8 | usize::from(low);
            let from = text.len().checked_sub(distance + 1)?;
            if text.len() + len + 2 > room {
                return None;
            }

            // The source may overlap the bytes that it produces, and then repeats itself.
            let end = text.len() + len + 2;
            while text.len() < end {
                let count = (text.len() - from).min(end - text.len());
                text.extend_from_within(from..from + count);
            }
            rest
        };
        if text.len() > room {
            return None;
        }
    }
    Some(text)
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimRng;

    use super::*;

    #[test]
    fn known_texts_are_packed_as_liblzf_packs_them() {
        let packed = compress(&[b'a'; 100], 96).unwrap();
        assert_eq!(packed, [1, b'a', b'a', 0xe0, 87, 0, 1, b'a', b'a']);
        assert_eq!(decompress(&packed, 100).unwrap(), [b'a'; 100]);
        assert_eq!(compress(b"abcdefghijklmnopqrstuvwxyz", 22), None);
    }

    #[test]
    fn what_was_packed_is_unpacked() {
        let mut rng = SimRng::new(1, "lzf", 0);
        let mut packed_some = 0;
        for _ in 0..2_000 {
            let letters = 1 + rng.range(6);
            let len = 5 + rng.range(600) as usize;
            let text: Vec<u8> = (0..len).map(|_| b'a' + rng.range(letters) as u8).collect();
            if let Some(packed) = compress(&text, len - 4) {
                packed_some += 1;
                assert!(packed.len() <= len);
                assert_eq!(decompress(&packed, len).unwrap(), text);
            }
        }
        assert!(packed_some > 1_000, "{packed_some}");
    }

    #[test]
    fn bytes_that_are_no_packed_text_are_refused() {
        let mut rng = SimRng::new(2, "lzf", 0);
        for _ in 0..5_000 {
            let len = rng.range(40) as usize;
            let bytes: Vec<u8> = (0..len).map(|_| rng.next_u64() as u8).collect();
            if let Some(text) = decompress(&bytes, 64) {
                assert_eq!(text.len(), 64);
            }
        }
        assert_eq!(decompress(&[0x20, 0], 4), None);
        assert_eq!(decompress(&[5, b'a'], 6), None);
        assert_eq!(decompress(&[0, b'a'], 2), None);
    }
}
