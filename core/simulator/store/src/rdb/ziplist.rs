//! The ziplist encoding, which Redis used for small collections before 7.0.
//!
//! The rule (Redis 7.0, `ziplist.c: ziplistValidateIntegrity, zipEntrySafe`): four bytes for the
//! total length, four for the offset of the last entry, two for the number of entries (65535 if
//! there are more), the entries, and the byte 255. An entry starts with the length of the previous
//! one: one byte, or 254 and four bytes. An encoding byte follows, for a string or an integer.
//! Integers are little-endian, but string lengths are big-endian.

use bytes::Bytes;

use super::Reader;

const HEAD_BYTES: usize = 10;
const END: u8 = 0xff;
const WIDE: u8 = 0xfe;
const COUNT_UNKNOWN: usize = u16::MAX as usize;

/// Decodes a ziplist; `None` if it is malformed.
pub(super) fn unpack(bytes: &[u8]) -> Option<Vec<Bytes>> {
    let mut reader = Reader::new(bytes);
    let len = u32::from_le_bytes(reader.array()?) as usize;
    let last_at = u32::from_le_bytes(reader.array()?) as usize;
    let count = usize::from(u16::from_le_bytes(reader.array()?));
    let (mut entries, mut at, mut before) = (Vec::new(), HEAD_BYTES, 0);
    while *reader.rest.first()? != END {
        entries.push(entry(&mut reader, before)?);
        before = bytes.len() - reader.rest.len() - at;
        at += before;
    }
    let last_is_right =
        if entries.is_empty() { last_at < bytes.len() } else { last_at == at - before };
    let is_whole = len == bytes.len() && at + 1 == len;
    let is_counted = count == COUNT_UNKNOWN || count == entries.len();
    (is_whole && last_is_right && is_counted).then_some(entries)
}

/// Reads one entry and checks that its `prevlen` equals `before`.
fn entry(reader: &mut Reader<'_>, before: usize) -> Option<Bytes> {
    let prevlen = match reader.byte()? {
        WIDE => u32::from_le_bytes(reader.array()?) as usize,
        short => usize::from(short),
    };
    if prevlen != before {
        return None;
    }
    let first = reader.byte()?;
    let low = u32::from(first & 0x3f);
    let number = match first {
        0..0x40 => return text(reader, low),
        0x40..0x80 => {
            let len = low << 8 | u32::from(reader.byte()?);
            return text(reader, len);
        }
        0x80..0xc0 => {
            let len = u32::from_be_bytes(reader.array()?);
            return text(reader, len);
        }
        0xc0 => i64::from(i16::from_le_bytes(reader.array()?)),
        0xd0 => i64::from(i32::from_le_bytes(reader.array()?)),
        0xe0 => i64::from_le_bytes(reader.array()?),
        0xf0 => {
            let [low, middle, high] = reader.array()?;
            i64::from(i32::from_le_bytes([0, low, middle, high]) >> 8)
        }
        0xf1..=0xfd => i64::from(first & 0x0f) - 1,
        0xfe => i64::from(i8::from_le_bytes(reader.array()?)),
        _ => return None,
    };
    Some(number.to_string().into())
}

fn text(reader: &mut Reader<'_>, len: u32) -> Option<Bytes> {
    reader.take(len.into()).map(Bytes::copy_from_slice)
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimRng;

    use super::*;

    /// Builds a ziplist from encoded entries, adding the `prevlen` of each.
    fn ziplist(entries: &[&[u8]]) -> Vec<u8> {
        let (mut body, mut before) = (Vec::new(), 0);
        for entry in entries {
            match u8::try_from(before) {
                Ok(short @ ..WIDE) => body.push(short),
                _ => body.extend([&[WIDE], &(before as u32).to_le_bytes()[..]].concat()),
            }
            body.extend_from_slice(entry);
            before = entry.len() + if before < 254 { 1 } else { 5 };
        }
        let len = (HEAD_BYTES + body.len() + 1) as u32;
        let last_at = len - 1 - before as u32;
        let mut bytes = [len.to_le_bytes(), last_at.to_le_bytes()].concat();
        bytes.extend((entries.len() as u16).to_le_bytes());
        bytes.extend(body);
        bytes.push(END);
        bytes
    }

    #[test]
    fn entries_come_in_every_form() {
        let long = [&[0x41, 0x2c][..], &[b'x'; 300]].concat();
        let longer = [&[0x80, 0, 0, 0, 2][..], b"yz"].concat();
        let bytes = ziplist(&[
            b"\x02ab",
            &long,
            &longer,
            b"\xc0\x00\x80",
            b"\xd0\x00\x00\x01\x00",
            b"\xe0\xff\xff\xff\xff\xff\xff\xff\x7f",
            b"\xf0\xff\xff\xff",
            b"\xf1",
            b"\xfd",
            b"\xfe\x80",
        ]);
        let numbers =
            ["-32768", "65536", "9223372036854775807", "-1", "0", "12", "-128"].map(Bytes::from);
        let texts = [Bytes::from("ab"), Bytes::from("x".repeat(300)), Bytes::from("yz")];
        assert_eq!(unpack(&bytes).unwrap(), [&texts[..], &numbers[..]].concat());
        assert_eq!(unpack(&ziplist(&[])).unwrap(), Vec::<Bytes>::new());
    }

    #[test]
    fn what_is_no_ziplist_is_refused() {
        let bytes = ziplist(&[b"\x02ab", b"\xf2", b"\xfe\x80"]);
        for at in 0..bytes.len() {
            assert_eq!(unpack(&bytes[..at]), None, "{at}");
        }
        for (at, byte) in [(0, 99), (4, 11), (8, 2), (10, 1), (11, 3), (14, 3), (15, 0xff)] {
            let mut changed = bytes.clone();
            changed[at] = byte;
            assert_eq!(unpack(&changed), None, "{at}");
        }
        let mut rng = SimRng::new(1, "ziplist", 0);
        for _ in 0..20_000 {
            let mut changed = bytes.clone();
            for _ in 0..2 {
                let at = rng.range(changed.len() as u64) as usize;
                changed[at] = rng.next_u64() as u8;
            }
            unpack(&changed);
        }
    }
}
