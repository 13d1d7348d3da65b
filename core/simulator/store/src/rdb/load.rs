//! Decoding of RDB values, in the current and older encodings.
//!
//! The rule (Redis 7.0, `rdb.c: rdbLoadObject`): the type byte selects the serialization: element
//! by element, or packed into one string. An empty collection is invalid, and so is a duplicate
//! member or field. The in-memory encoding depends on this server's size limits; for a value that
//! arrives packed, only the number of elements counts.
//!
//! How we differ: packed strings are always validated, as with `sanitize-dump-payload yes`. Without
//! that setting a real server accepts some corrupt values and may crash later.

use bytes::Bytes;

use super::{Reader, TYPE_STRING, listpack, ziplist, zipmap};
use crate::double::strtod;
use crate::types::hash::Hash;
use crate::types::list::List;
use crate::types::set::Set;
use crate::types::stream::Stream;
use crate::types::zset::Zset;
use crate::value::Collection;
use crate::{EncodingLimits, Value};

const LIST: u8 = 1;
const SET: u8 = 2;
const ZSET: u8 = 3;
const HASH: u8 = 4;
const ZSET_BINARY: u8 = 5;
const HASH_ZIPMAP: u8 = 9;
const LIST_ZIPLIST: u8 = 10;
const SET_INTSET: u8 = 11;
const ZSET_ZIPLIST: u8 = 12;
const HASH_ZIPLIST: u8 = 13;
const LIST_QUICKLIST: u8 = 14;
const HASH_LISTPACK: u8 = 16;
const ZSET_LISTPACK: u8 = 17;
const LIST_QUICKLIST_2: u8 = 18;
const STREAM: u8 = 15;
const STREAM_WITH_COUNTS: u8 = 19;

/// A decoder for a packed encoding (listpack, ziplist).
type Unpack = fn(&[u8]) -> Option<Vec<Bytes>>;

/// Reads a type byte and its value; `None` if the data is malformed.
pub(super) fn load(reader: &mut Reader<'_>, sizes: &EncodingLimits) -> Option<Value> {
    let packed =
        EncodingLimits { hash_value_bytes: u64::MAX, zset_value_bytes: u64::MAX, ..*sizes };
    let form = reader.byte()?;
    let value = match form {
        TYPE_STRING => Value::String(reader.string()?),
        LIST => list(strings(reader)?, sizes),
        LIST_ZIPLIST => list(ziplist::unpack(&reader.string()?)?, sizes),
        LIST_QUICKLIST => list(nodes(reader, |_| Some(Node::Packed(ziplist::unpack)))?, sizes),
        LIST_QUICKLIST_2 => list(nodes(reader, Node::read)?, sizes),
        SET => set(strings(reader)?, sizes)?,
        SET_INTSET => set(intset(&reader.string()?)?, sizes)?,
        ZSET => zset(scored(reader, text_score)?, sizes)?,
        ZSET_BINARY => {
            zset(scored(reader, |reader| reader.array().map(f64::from_le_bytes))?, sizes)?
        }
        ZSET_ZIPLIST => zset(packed_scores(reader, ziplist::unpack)?, &packed)?,
        ZSET_LISTPACK => zset(packed_scores(reader, listpack::unpack)?, &packed)?,
        HASH => hash(fields(reader)?, sizes)?,
        HASH_ZIPMAP => hash(pairs(zipmap::unpack(&reader.string()?)?)?, sizes)?,
        HASH_ZIPLIST => hash(pairs(ziplist::unpack(&reader.string()?)?)?, &packed)?,
        HASH_LISTPACK => hash(pairs(listpack::unpack(&reader.string()?)?)?, &packed)?,
        STREAM | STREAM_WITH_COUNTS => Stream::load(reader, form)?.into_value(),
        _ => return None,
    };
    (!value.is_empty()).then_some(value)
}

fn list(elements: Vec<Bytes>, sizes: &EncodingLimits) -> Value {
    List::of(elements.into_iter().collect(), sizes).into_value()
}

fn set(members: Vec<Bytes>, sizes: &EncodingLimits) -> Option<Value> {
    let mut set = Set::default();
    let are_new = members.iter().all(|member| set.add(member, sizes));
    are_new.then(|| set.into_value())
}

fn zset(members: Vec<(Bytes, f64)>, sizes: &EncodingLimits) -> Option<Value> {
    let mut zset = Zset::default();
    let are_right = members
        .iter()
        .all(|(member, score)| !score.is_nan() && zset.set(member, *score, sizes).is_none());
    are_right.then(|| zset.into_value())
}

fn hash(fields: Vec<(Bytes, Bytes)>, sizes: &EncodingLimits) -> Option<Value> {
    Hash::of(fields, sizes).map(Collection::into_value)
}

/// Reads a count and then that many items. Each item takes at least one byte, so a bogus count
/// fails at the end of the input.
fn counted<T>(
    reader: &mut Reader<'_>,
    read: impl Fn(&mut Reader<'_>) -> Option<T>,
) -> Option<Vec<T>> {
    (0..reader.plain_len()?).map(|_| read(reader)).collect()
}

fn strings(reader: &mut Reader<'_>) -> Option<Vec<Bytes>> {
    counted(reader, |reader| reader.string())
}

fn fields(reader: &mut Reader<'_>) -> Option<Vec<(Bytes, Bytes)>> {
    counted(reader, |reader| Some((reader.string()?, reader.string()?)))
}

fn scored(
    reader: &mut Reader<'_>,
    score: fn(&mut Reader<'_>) -> Option<f64>,
) -> Option<Vec<(Bytes, f64)>> {
    counted(reader, |reader| Some((reader.string()?, score(reader)?)))
}

/// Reads a score stored as length-prefixed text (`rdbLoadDoubleValue`).
fn text_score(reader: &mut Reader<'_>) -> Option<f64> {
    match reader.byte()? {
        255 => Some(f64::NEG_INFINITY),
        254 => Some(f64::INFINITY),
        253 => None,
        len => {
            let text = reader.take(len.into())?;
            let read = strtod(text);
            (read.rest.len() < text.len()).then_some(read.value)
        }
    }
}

fn packed_scores(reader: &mut Reader<'_>, unpack: Unpack) -> Option<Vec<(Bytes, f64)>> {
    let pairs = pairs(unpack(&reader.string()?)?)?;
    Some(pairs.into_iter().map(|(member, score)| (member, strtod(&score).value)).collect())
}

/// Groups `entries` into pairs; `None` if their number is odd.
fn pairs(entries: Vec<Bytes>) -> Option<Vec<(Bytes, Bytes)>> {
    let (pairs, []) = entries.as_chunks() else { return None };
    Some(pairs.iter().map(|[one, other]| (one.clone(), other.clone())).collect())
}

/// The container type of a quicklist node.
enum Node {
    Packed(Unpack),
    /// A single large element.
    Plain,
}

impl Node {
    fn read(reader: &mut Reader<'_>) -> Option<Node> {
        match reader.plain_len()? {
            1 => Some(Node::Plain),
            2 => Some(Node::Packed(listpack::unpack)),
            _ => None,
        }
    }
}

/// Reads the elements of all quicklist nodes; `next` reads each node's container type. A node may
/// be empty.
fn nodes(reader: &mut Reader<'_>, next: fn(&mut Reader<'_>) -> Option<Node>) -> Option<Vec<Bytes>> {
    let mut elements = Vec::new();
    for _ in 0..reader.plain_len()? {
        let node = next(reader)?;
        let text = reader.string().filter(|text| !text.is_empty())?;
        match node {
            Node::Packed(unpack) => elements.extend(unpack(&text)?),
            Node::Plain => elements.push(text),
        }
    }
    Some(elements)
}

/// Decodes an intset (`intset.c: intsetValidateIntegrity`): the integer width, the count, and the
/// integers in ascending order.
fn intset(bytes: &[u8]) -> Option<Vec<Bytes>> {
    let mut reader = Reader::new(bytes);
    let size = u32::from_le_bytes(reader.array()?) as usize;
    let count = u32::from_le_bytes(reader.array()?) as usize;
    let is_whole = matches!(size, 2 | 4 | 8) && reader.rest.len() == size.checked_mul(count)?;
    if !is_whole {
        return None;
    }
    let number = |bytes: &[u8]| {
        let mut wide = [0; 8];
        wide[8 - size..].copy_from_slice(bytes);
        i64::from_le_bytes(wide) >> (64 - 8 * size)
    };
    let numbers: Vec<i64> = reader.rest.chunks_exact(size).map(number).collect();
    let are_sorted = numbers.is_sorted_by(|one, next| one < next);
    are_sorted.then(|| numbers.iter().map(|number| number.to_string().into()).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Payloads without a footer, each with what a real server dumps after restoring it.
    const FORMS: [(&[u8], &[u8]); 18] = [
        (
            b"\x01\x03\x01a\xc0\x05\0",
            b"\x12\x01\x02\x0e\x0e\0\0\0\x03\0\x81a\x02\x05\x01\x80\x01\xff",
        ),
        (
            b"\x0a\x14\x14\0\0\0\x10\0\0\0\x03\0\0\x02ab\x04\xf3\x02\xfe\x80\xff",
            b"\x12\x01\x02\x10\x10\0\0\0\x03\0\x82ab\x03\x02\x01\xdf\x80\x02\xff",
        ),
        (
            b"\x0e\x02\x11\x11\0\0\0\x0e\0\0\0\x02\0\0\x02ab\x04\xf3\xff\
              \x0b\x0b\0\0\0\n\0\0\0\0\0\xff",
            b"\x12\x01\x02\r\r\0\0\0\x02\0\x82ab\x03\x02\x01\xff",
        ),
        (
            b"\x12\x02\x02\x0c\x0c\0\0\0\x02\0\x81f\x02\x05\x01\xff\x02\x07\x07\0\0\0\0\0\xff",
            b"\x12\x01\x02\x0c\x0c\0\0\0\x02\0\x81f\x02\x05\x01\xff",
        ),
        (b"\x02\x01\x01a", b"\x02\x01\x01a"),
        (b"\x02\x02\xc0\x07\xc0\x05", b"\x0b\x0c\x02\0\0\0\x02\0\0\0\x05\0\x07\0"),
        (
            b"\x0b\x10\x04\0\0\0\x02\0\0\0\x90\xee\xfe\xff\x06\0\0\0",
            b"\x0b\x10\x04\0\0\0\x02\0\0\0\x90\xee\xfe\xff\x06\0\0\0",
        ),
        (
            b"\x03\x05\x01a\x031.5\x01b\xff\x01c\xfe\x01d\x02-3\x01e\x06 0x10z",
            b"\x11++\0\0\0\n\0\x81b\x02\x84-inf\x05\x81d\x02\xdf\xfd\x02\x81a\x02\x831.5\x04\
              \x81e\x02\x10\x01\x81c\x02\x83inf\x04\xff",
        ),
        (
            b"\x05\x02\x01a\0\0\0\0\0\0\xf8?\x01b\0\0\0\0\0\0\x08\xc0",
            b"\x11\x15\x15\0\0\0\x04\0\x81b\x02\xdf\xfd\x02\x81a\x02\x831.5\x04\xff",
        ),
        (
            b"\x0c\x19\x19\0\0\0\x13\0\0\0\x04\0\0\x02ab\x04\xf3\x02\x01c\x03\x033.5\xff",
            b"\x11\x15\x15\0\0\0\x04\0\x82ab\x03\x02\x01\x81c\x02\x833.5\x04\xff",
        ),
        (
            b"\x11\x14\x14\0\0\0\x04\0\x81f\x02\x05\x01\x81g\x02\x837.5\x04\xff",
            b"\x11\x14\x14\0\0\0\x04\0\x81f\x02\x05\x01\x81g\x02\x837.5\x04\xff",
        ),
        (
            b"\x04\x02\x01f\x01v\xc0\x05\0",
            b"\x10\x11\x11\0\0\0\x04\0\x81f\x02\x81v\x02\x05\x01\x80\x01\xff",
        ),
        (b"\x04\x01\x01f\xc3\t@F\x01vv\xe09\0\x01vv", b"\x04\x01\x01f\xc3\t@F\x01vv\xe09\0\x01vv"),
        (
            b"\x09\x11\x02\x01a\x01\x001\x02bc\x03\x02def..\xff",
            b"\x10\x15\x15\0\0\0\x04\0\x81a\x02\x01\x01\x82bc\x03\x83def\x04\xff",
        ),
        (
            b"\x0d\x19\x19\0\0\0\x13\0\0\0\x04\0\0\x02ab\x04\xf3\x02\x01c\x03\x033.5\xff",
            b"\x10\x15\x15\0\0\0\x04\0\x82ab\x03\x02\x01\x81c\x02\x833.5\x04\xff",
        ),
        (
            b"\x10\x12\x12\0\0\0\x04\0\x81f\x02\x05\x01\x81g\x02\x81w\x02\xff",
            b"\x10\x12\x12\0\0\0\x04\0\x81f\x02\x05\x01\x81g\x02\x81w\x02\xff",
        ),
        // A packed value stays packed, however long its elements are.
        (
            b"\x10\xc3\x17@P\x07P\0\0\0\x04\0\xbff\xe05\0\t@\x05\x01\x81g\x02\x81w\x02\xff",
            b"\x10\xc3\x17@P\x07P\0\0\0\x04\0\xbff\xe05\0\t@\x05\x01\x81g\x02\x81w\x02\xff",
        ),
        (b"\0\xc1\x10'", b"\0\xc1\x10'"),
    ];

    fn read(bytes: &[u8]) -> Option<Value> {
        load(&mut Reader::new(bytes), &EncodingLimits::DEFAULT)
    }

    #[test]
    fn every_form_is_read_and_written_as_by_the_real_server() {
        for (old, new) in FORMS {
            let value = read(old).unwrap_or_else(|| panic!("{}", old.escape_ascii()));
            let mut written = vec![value.rdb_type()];
            value.save(&mut written);
            assert_eq!(written.escape_ascii().to_string(), new.escape_ascii().to_string());
            assert_eq!(read(new), Some(value));
            for end in 0..old.len() {
                assert_eq!(read(&old[..end]), None, "{} {end}", old.escape_ascii());
            }
        }
    }

    #[test]
    fn what_is_empty_or_there_twice_is_no_value() {
        for bytes in [
            &b"\x01\0"[..],
            b"\x12\x01\x02\x07\x07\0\0\0\0\0\xff",
            b"\x12\x01\x03\x01a",
            b"\x12\x01\x01\0",
            b"\x02\x02\x01a\x01a",
            b"\x0b\x08\x02\0\0\0\0\0\0\0",
            b"\x0b\x0c\x02\0\0\0\x02\0\0\0\x05\0\x05\0",
            b"\x0b\x0a\x03\0\0\0\x02\0\0\0\x05\0\x05\0",
            b"\x05\x01\x01a\0\0\0\0\0\0\xf8\x7f",
            b"\x03\x01\x01a\xfd",
            b"\x03\x01\x01a\x01x",
            b"\x04\x02\x01f\x01v\x01f\x01v",
            b"\x10\x0c\x0c\0\0\0\x01\0\x85abcd\x05\xff",
            // A module value, and an unknown type.
            b"\x07\x01",
            b"\x08\x01",
        ] {
            assert_eq!(read(bytes), None, "{}", bytes.escape_ascii());
        }
    }

    #[test]
    fn a_number_of_elements_is_not_believed() {
        for form in [LIST, SET, ZSET, HASH, ZSET_BINARY, LIST_QUICKLIST, LIST_QUICKLIST_2] {
            let bytes = [&[form, 0x81], &u64::MAX.to_be_bytes()[..], b"\x01a\x01b"].concat();
            assert_eq!(read(&bytes), None, "{form}");
        }
    }
}
