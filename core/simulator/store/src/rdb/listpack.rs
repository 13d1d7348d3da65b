//! The listpack encoding, in which RDB files store small collections.
//!
//! The rule (Redis 7.0, `listpack.c`): four bytes for the total length, two for the number of
//! entries (65535 if there are more), the entries, and the byte 255. An entry starts with its
//! encoding, integer or string, and ends with its own length for backward traversal (the backlen):
//! seven bits per byte, most significant first, with the high bit set in all but the first byte.
//! Integers are little-endian.

use bytes::Bytes;

use crate::number::parse_integer;

const HEAD_BYTES: usize = 6;
const END: u8 = 0xff;
/// The size of an empty listpack.
pub(crate) const EMPTY_BYTES: usize = HEAD_BYTES + 1;
const COUNT_UNKNOWN: usize = u16::MAX as usize;

/// Encodes `entries` as a listpack.
pub(crate) fn pack<'a>(entries: impl IntoIterator<Item = &'a [u8]>) -> Vec<u8> {
    let (mut bytes, mut count) = (vec![0; HEAD_BYTES], 0);
    for entry in entries {
        push(&mut bytes, entry);
        count += 1;
    }
    bytes.push(END);
    let len = bytes.len() as u32;
    bytes[..4].copy_from_slice(&len.to_le_bytes());
    bytes[4..HEAD_BYTES].copy_from_slice(&(count.min(COUNT_UNKNOWN) as u16).to_le_bytes());
    bytes
}

/// Returns the size of `entry` in a listpack, including its backlen.
pub(crate) fn packed_len(entry: &[u8]) -> usize {
    let len = match (parse_integer(entry), entry.len()) {
        (Some(0..128), _) => 1,
        (Some(-4_096..4_096), _) => 2,
        (Some(-0x8000..0x8000), _) => 3,
        (Some(-0x80_0000..0x80_0000), _) => 4,
        (Some(-0x8000_0000..0x8000_0000), _) => 5,
        (Some(_), _) => 9,
        (None, len @ 0..64) => 1 + len,
        (None, len @ 64..4_096) => 2 + len,
        (None, len) => 5 + len,
    };
    len + backlen_size(len)
}

fn push(bytes: &mut Vec<u8>, entry: &[u8]) {
    let begin = bytes.len();
    match parse_integer(entry) {
        Some(number) => push_number(bytes, number),
        None => {
            match entry.len() {
                len @ 0..64 => bytes.push(0x80 | len as u8),
                len @ 64..4_096 => bytes.extend([0xe0 | (len >> 8) as u8, len as u8]),
                len => {
                    bytes.push(0xf0);
                    bytes.extend((len as u32).to_le_bytes());
                }
            }
            bytes.extend_from_slice(entry);
        }
    }
    push_backlen(bytes.len() - begin, bytes);
}

fn push_number(bytes: &mut Vec<u8>, number: i64) {
    let low = number.to_le_bytes();
    match number {
        0..128 => bytes.push(number as u8),
        -4_096..4_096 => bytes.extend([0xc0 | (number >> 8) as u8 & 0x1f, number as u8]),
        -0x8000..0x8000 => bytes.extend([&[0xf1], &low[..2]].concat()),
        -0x80_0000..0x80_0000 => bytes.extend([&[0xf2], &low[..3]].concat()),
        -0x8000_0000..0x8000_0000 => bytes.extend([&[0xf3], &low[..4]].concat()),
        _ => bytes.extend([&[0xf4], &low[..]].concat()),
    }
}

/// Returns the size of the backlen for an entry of `len` bytes.
fn backlen_size(len: usize) -> usize {
    match len {
        0..128 => 1,
        128..0x3fff => 2,
        0x3fff..0x1f_ffff => 3,
        0x1f_ffff..0xfff_ffff => 4,
        _ => 5,
    }
}

/// Appends the backlen for an entry of `len` bytes.
fn push_backlen(len: usize, bytes: &mut Vec<u8>) {
    let groups = backlen_size(len);
    for group in (0..groups).rev() {
        let more = if group + 1 == groups { 0 } else { 0x80 };
        bytes.push((len >> (7 * group)) as u8 & 0x7f | more);
    }
}

/// Decodes a listpack; `None` if it is malformed.
pub(crate) fn unpack(bytes: &[u8]) -> Option<Vec<Bytes>> {
    let (head, mut rest) = bytes.split_at_checked(HEAD_BYTES)?;
    let (len, count) = head.split_at(4);
    if u32::from_le_bytes(len.try_into().ok()?) as usize != bytes.len() {
        return None;
    }
    let mut entries = Vec::new();
    while *rest.first()? != END {
        let (entry, len) = read(rest)?;
        let mut backlen = Vec::new();
        push_backlen(len, &mut backlen);
        rest = rest.get(len..)?.strip_prefix(&backlen[..])?;
        entries.push(entry);
    }
    let count = usize::from(u16::from_le_bytes(count.try_into().ok()?));
    (rest.len() == 1 && (count == COUNT_UNKNOWN || count == entries.len())).then_some(entries)
}

/// Decodes the first entry. Returns it with its encoded size, excluding the backlen.
fn read(bytes: &[u8]) -> Option<(Bytes, usize)> {
    let (&first, rest) = bytes.split_first()?;
    let number = |bytes: usize| {
        let mut wide = [0; 8];
        wide[8 - bytes..].copy_from_slice(rest.get(..bytes)?);
        let number = i64::from_le_bytes(wide) >> (64 - 8 * bytes);
        Some((Bytes::from(number.to_string()), 1 + bytes))
    };
    let text = |head: usize, len: usize| {
        let text = bytes.get(head..head.checked_add(len)?)?;
        Some((Bytes::copy_from_slice(text), head + len))
    };
    match first {
        0..0x80 => Some((Bytes::from(first.to_string()), 1)),
        0x80..0xc0 => text(1, usize::from(first & 0x3f)),
        0xc0..0xe0 => {
            let wide = i16::from_be_bytes([first & 0x1f, *rest.first()?]);
            Some((Bytes::from((wide << 3 >> 3).to_string()), 2))
        }
        0xe0..0xf0 => text(2, usize::from(first & 0x0f) << 8 | usize::from(*rest.first()?)),
        0xf0 => text(5, u32::from_le_bytes(rest.get(..4)?.try_into().ok()?) as usize),
        0xf1 => number(2),
        0xf2 => number(3),
        0xf3 => number(4),
        0xf4 => number(8),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimRng;

    use super::*;

    #[test]
    fn what_is_packed_comes_back() {
        let mut entries: Vec<Vec<u8>> = vec![b"".into(), b"a".into(), b"-0".into(), b"007".into()];
        for bits in 0..63 {
            for number in [1_i64 << bits, (1 << bits) - 1, -(1 << bits), -(1 << bits) - 1] {
                entries.push(number.to_string().into());
            }
        }
        entries.extend([63, 64, 4_095, 4_096, 20_000].map(|len| vec![b'x'; len]));
        let packed = pack(entries.iter().map(|entry| &entry[..]));
        assert_eq!(unpack(&packed).unwrap(), entries);
        let lens: usize = entries.iter().map(|entry| packed_len(entry)).sum();
        assert_eq!(packed.len(), HEAD_BYTES + lens + 1);
    }

    #[test]
    fn bytes_at_random_do_no_harm() {
        let mut rng = SimRng::new(1, "listpack", 0);
        let packed = pack([&b"one"[..], b"2", b"-70000", &[7; 100]]);
        for _ in 0..20_000 {
            let mut changed = packed.clone();
            let at = rng.range(changed.len() as u64) as usize;
            changed[at] = rng.range(256) as u8;
            changed.truncate(rng.range(2 * packed.len() as u64) as usize);
            unpack(&changed);
        }
        assert_eq!(unpack(&[]), None);
        assert_eq!(unpack(&packed[1..]), None);
    }
}
