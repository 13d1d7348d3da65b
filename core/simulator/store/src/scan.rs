//! Cursor-based iteration, shared by SCAN, SSCAN, HSCAN and ZSCAN.
//!
//! The server keeps no state for a scan: the client sends back only a numeric cursor. Still, every
//! member that is present throughout must be returned.
//!
//! The rule (Redis 7.0, `db.c: scanGenericCommand, parseScanCursorOrReply`, `dict.c: dictScan`):
//! cursor 0 starts a scan and, when returned, ends it. A page has about COUNT members, minus those
//! that do not match. A value in a compact encoding is returned in one page, whatever the cursor. A
//! hash table is walked in the order of its members' hashes, and the cursor is a bit-reversed hash.
//! For a collection, the cursor is checked first, then the key, then the options.
//!
//! Here, a value that can be large keeps its members ordered by their digests. A cursor is then a
//! number between two digests, [`table_page`] finds it by binary search, and no insertion or
//! removal moves another member across it.

use std::cmp::Ordering;
use std::ops::Range;

use bytes::Bytes;

use crate::execute::{Call, CommandResult};
use crate::number::{integer_argument, parse_integer};
use crate::types::sequence::Sequence;
use crate::types::sequence::named::Named;
use crate::types::string::STRING;
use crate::value::Collection;
use crate::{Dialect, Flags, KeyUse, Reply, Spec, c_text, glob_matches};

/// The defaults for the specs of SSCAN, HSCAN and ZSCAN.
pub(super) const SCAN_MEMBERS: Spec = Spec {
    arity: -3,
    flags: Flags::READONLY,
    usage: "key cursor [MATCH pattern] [COUNT count]",
    since: "2.8.0",
    uses: &[KeyUse::READS],
    tips: &["nondeterministic_output"],
    ..STRING
};

/// A scanned member or field, with its score or value if it has one.
pub(super) type Entry = (Bytes, Option<Bytes>);

/// Runs SSCAN, HSCAN or ZSCAN. `page` maps a cursor and a count to the entries and the next cursor.
pub(super) fn scan_members<T: Collection>(
    call: &mut Call,
    page: impl FnOnce(&T, u64, usize) -> (Vec<Entry>, u64),
) -> CommandResult {
    scan_collection(call, ScanTarget::Members, page)
}

/// Runs a collection scan that accepts the options of `scanned`.
pub(super) fn scan_collection<T: Collection>(
    call: &mut Call,
    scanned: ScanTarget,
    page: impl FnOnce(&T, u64, usize) -> (Vec<Entry>, u64),
) -> CommandResult {
    let args = call.args;
    let cursor = read_cursor(&args[2], call.context.dialect())?;
    let Some(value) = call.get::<T>(&args[1])? else {
        return Ok(page_reply(0, Vec::new()).into());
    };
    let options = ScanOptions::parse(&args[3..], scanned)?;
    let (mut entries, next) = page(value, cursor, options.count);
    entries.retain(|(name, _)| options.matches(name));
    let value = |value: Option<Bytes>| value.filter(|_| !options.names_only);
    let texts = entries.into_iter().flat_map(|(name, text)| [Some(name), value(text)]);
    Ok(page_reply(next, texts.flatten().collect()).into())
}

/// Builds a scan reply: the next cursor and the page.
pub(super) fn page_reply(next: u64, texts: Vec<Bytes>) -> Reply {
    let texts = texts.into_iter().map(Reply::Bulk).collect();
    Reply::Array(vec![Reply::bulk(next.to_string()), Reply::Array(texts)])
}

/// Returns the index range of about `count` members of `table` from `cursor` on, and the next
/// cursor.
pub(super) fn table_page<T>(
    table: &Sequence<Named<T>>,
    cursor: u64,
    count: usize,
) -> (Range<usize>, u64) {
    let from = cursor.reverse_bits();
    let is_before = |item: &Named<T>| item.digest() < from;
    let found =
        table.search(|item| if is_before(item) { Ordering::Less } else { Ordering::Greater });
    let begin = found.unwrap_or_else(|place| place);
    let full = begin.saturating_add(count);
    let mut rest = table.range(full - 1..table.len()).map(Named::digest);
    let Some(mut last) = rest.next() else { return (begin..table.len(), 0) };
    for (end, digest) in (full..).zip(rest) {
        // A cursor cannot separate two members with the same digest.
        if digest != last {
            return (begin..end, between(last, digest).reverse_bits());
        }
        last = digest;
    }
    (begin..table.len(), 0)
}

/// Returns the number in `last + 1..=next` with the most trailing zeros. Bit-reversed, it is as
/// small as a real server's cursors.
fn between(last: u64, next: u64) -> u64 {
    let same = (last ^ next).leading_zeros();
    next & !(u64::MAX >> 1 >> same)
}

/// Parses a cursor like C's `strtoul`: the empty string is 0, a sign is allowed, a negative number
/// wraps around from 2^64, and a NUL byte ends it. Newer versions are stricter.
pub(super) fn read_cursor(text: &[u8], dialect: &Dialect) -> Result<u64, Reply> {
    let cursor = match dialect.cursors_are_numbers {
        false => parse_cursor(text),
        true => Some(text.trim_ascii_start())
            .filter(|text| !text.is_empty() && parse_integer(text).is_none_or(|number| number >= 0))
            .and_then(parse_cursor),
    };
    cursor.ok_or_else(|| Reply::error("ERR invalid cursor"))
}

fn parse_cursor(text: &[u8]) -> Option<u64> {
    let (negative, digits) = match c_text(text, text.len()) {
        [b'-', digits @ ..] => (true, digits),
        [b'+', digits @ ..] => (false, digits),
        [] => return Some(0),
        digits => (false, digits),
    };
    if digits.is_empty() || !digits.iter().all(u8::is_ascii_digit) {
        return None;
    }
    let number: u64 = std::str::from_utf8(digits).ok()?.parse().ok()?;
    Some(if negative { number.wrapping_neg() } else { number })
}

/// The target of a scan, which determines the options it accepts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ScanTarget {
    Keys,
    /// The members of a collection; TYPE is not accepted.
    Members,
    /// The fields of a hash; NOVALUES is accepted.
    Fields,
}

/// The MATCH, COUNT, TYPE and NOVALUES options of a scan.
pub(super) struct ScanOptions {
    pattern: Bytes,
    /// The COUNT option; at least 1.
    pub count: usize,
    pub type_name: Option<Bytes>,
    names_only: bool,
}

impl ScanOptions {
    /// Parses `[MATCH pattern] [COUNT count]` and, for keys, `[TYPE type]`, in any order.
    pub fn parse(words: &[Bytes], scanned: ScanTarget) -> Result<ScanOptions, Reply> {
        let pattern = Bytes::from_static(b"*");
        let mut options = ScanOptions { pattern, count: 10, type_name: None, names_only: false };
        let mut words = words;
        while let [word, rest @ ..] = words {
            if scanned == ScanTarget::Fields && word.eq_ignore_ascii_case(b"NOVALUES") {
                (options.names_only, words) = (true, rest);
                continue;
            }
            let [value, rest @ ..] = rest else {
                return Err(Reply::syntax_error());
            };
            words = rest;
            match word.to_ascii_uppercase().as_slice() {
                b"MATCH" => options.pattern = value.clone(),
                b"TYPE" if scanned == ScanTarget::Keys => options.type_name = Some(value.clone()),
                b"COUNT" => {
                    let count = integer_argument(value)?;
                    if count < 1 {
                        return Err(Reply::syntax_error());
                    }
                    options.count = usize::try_from(count).unwrap_or(usize::MAX);
                }
                _ => return Err(Reply::syntax_error()),
            }
        }
        Ok(options)
    }

    pub fn matches(&self, name: &[u8]) -> bool {
        matches_all(&self.pattern) || glob_matches(&self.pattern, name)
    }
}

/// Whether `pattern` is `*`, which matches even the empty name.
pub(super) fn matches_all(pattern: &[u8]) -> bool {
    pattern == b"*"
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimRng;

    use super::*;
    use crate::types::sequence::named;

    fn member(number: u64) -> Named<()> {
        Named::new(format!("member:{number}").into(), ())
    }

    /// Odd members are added and removed between pages; the even ones stay.
    #[test]
    fn members_present_throughout_are_returned_once() {
        const STAYING: u64 = 500;
        for count in [1, 7, 100, usize::MAX] {
            let mut rng = SimRng::new(1, "scan", 0);
            let mut table = Sequence::default();
            for number in 0..STAYING {
                table.put(member(number * 2));
            }
            let (mut given, mut cursor) = (Vec::new(), 0);
            loop {
                let (places, next) = table_page(&table, cursor, count);
                given.extend(table.range(places).cloned());
                if next == 0 {
                    break;
                }
                cursor = next;
                for _ in 0..20 {
                    let other = member(rng.range(STAYING) * 2 + 1);
                    if table.take(other.name()).is_none() {
                        table.put(other);
                    }
                }
            }
            let len = given.len();
            named::sort(&mut given);
            given.dedup();
            assert_eq!(given.len(), len, "nobody is given twice");
            for number in 0..STAYING {
                assert!(given.contains(&member(number * 2)), "{number} with {count} on a page");
            }
        }
    }

    #[test]
    fn cursors_are_small() {
        let mut table: Vec<Named<()>> = (0..16).map(member).collect();
        named::sort(&mut table);
        let table: Sequence<Named<()>> = table.into_iter().collect();
        let (mut cursor, mut pages) = (0, 0);
        loop {
            let (places, next) = table_page(&table, cursor, 1);
            assert_eq!(places.len(), 1);
            pages += 1;
            if next == 0 {
                break;
            }
            assert!(next < 1 << 16, "{next}");
            cursor = next;
        }
        assert_eq!(pages, 16);
        assert_eq!(table_page(&Sequence::<Named<()>>::default(), 5, 1), (0..0, 0));
    }
}
