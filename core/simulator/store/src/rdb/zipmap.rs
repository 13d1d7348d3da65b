//! The zipmap encoding, which Redis used for small hashes before 2.6.
//!
//! The rule (Redis 7.0, `zipmap.c: zipmapValidateIntegrity`): one byte for the number of fields
//! (254 or more if unknown), the fields with their values, and the byte 255. Each string follows
//! its length, which is one byte, or 254 and four little-endian bytes. Between a value's length and
//! the value, one byte gives the number of unused bytes after the value.

use bytes::Bytes;

use super::Reader;

const END: u8 = 0xff;
const WIDE: u8 = 0xfe;

/// Decodes a zipmap into alternating fields and values; `None` if it is malformed or empty.
pub(super) fn unpack(bytes: &[u8]) -> Option<Vec<Bytes>> {
    let mut reader = Reader::new(bytes);
    let count = reader.byte()?;
    let mut texts = Vec::new();
    loop {
        let first = reader.byte()?;
        if first == END {
            break;
        }
        let field_len = len(&mut reader, first)?;
        texts.push(Bytes::copy_from_slice(reader.take(field_len)?));
        let first = reader.byte()?;
        let value_len = len(&mut reader, first)?;
        let unused = reader.byte()?;
        texts.push(Bytes::copy_from_slice(reader.take(value_len)?));
        reader.take(unused.into())?;
    }
    let is_counted = count == WIDE || usize::from(count) == texts.len() / 2;
    (!texts.is_empty() && is_counted && bytes.last() == Some(&END)).then_some(texts)
}

fn len(reader: &mut Reader<'_>, first: u8) -> Option<u64> {
    match first {
        WIDE.. => reader.array().map(u32::from_le_bytes).map(u64::from),
        short => Some(short.into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_and_values_are_read() {
        let bytes = b"\x02\x01a\x02\x01bc.\xfe\x01\0\0\0d\x00\x00\xff";
        assert_eq!(unpack(bytes).unwrap(), ["a", "bc", "d", ""]);
        for end in 0..bytes.len() {
            assert_eq!(unpack(&bytes[..end]), None, "{end}");
        }
        assert_eq!(unpack(b"\x00\xff"), None);
        assert_eq!(unpack(b"\x03\x01a\x01\x00b\xff"), None);
        assert_eq!(unpack(b"\xfe\x01a\x01\x00b\xff").unwrap(), ["a", "b"]);
    }
}
