//! Scans: one page after the other, whatever comes and goes meanwhile.
//!
//! The problem: a server remembers nothing of a scan. All that it gets back is the cursor, a
//! number; and still a member that is there all the while must be given.
//!
//! The rule (Redis 7.0, `db.c: scanGenericCommand, parseScanCursorOrReply`, `dict.c: dictScan`): 0
//! begins a scan and, as an answer, ends it. A page has about COUNT members, less those that do not
//! match. What has a small form is one page, whatever the cursor is. A hash table is gone through
//! in the order of its members' hashes, and the cursor is a hash with its bits the other way round.
//! Of a key's value, the cursor is checked first, then the key, and last the options.
//!
//! The idea: a value that can be large keeps its members in the order of their digests
//! (`sequence/named`). Then a cursor is a number between two digests, [`table_page`] finds it at
//! once, and nothing that happens to one member moves another one to its other side.

use std::cmp::Ordering;
use std::ops::Range;

use bytes::Bytes;

use super::execute::{Call, Done};
use super::number::{integer_argument, parse_integer};
use super::sequence::Sequence;
use super::sequence::named::Named;
use super::string::STRING;
use super::value::Held;
use super::{Dialect, Flags, KeyUse, Reply, Spec, c_text, glob_matches};

/// What SSCAN, HSCAN and ZSCAN have in common.
pub(super) const SCAN_MEMBERS: Spec = Spec {
    arity: -3,
    flags: Flags::READONLY,
    usage: "key cursor [MATCH pattern] [COUNT count]",
    since: "2.8.0",
    uses: &[KeyUse::READS],
    tips: &["nondeterministic_output"],
    ..STRING
};

/// A member of a value, or the name of a field, and what belongs to it, if anything does.
pub(super) type Entry = (Bytes, Option<Bytes>);

/// Does SSCAN, HSCAN or ZSCAN. `page` takes a cursor and how many entries are wanted, and gives
/// them with the next cursor.
pub(super) fn scan_members<T: Held>(
    call: &mut Call,
    page: impl FnOnce(&T, u64, usize) -> (Vec<Entry>, u64),
) -> Done {
    scan_parts(call, Scanned::Members, page)
}

/// The same of what has these options.
pub(super) fn scan_parts<T: Held>(
    call: &mut Call,
    scanned: Scanned,
    page: impl FnOnce(&T, u64, usize) -> (Vec<Entry>, u64),
) -> Done {
    let args = call.args;
    let cursor = read_cursor(&args[2], call.context.dialect())?;
    let Some(value) = call.get::<T>(&args[1])? else {
        return Ok(page_reply(0, Vec::new()).into());
    };
    let options = ScanOptions::read(&args[3..], scanned)?;
    let (mut entries, next) = page(value, cursor, options.count);
    entries.retain(|(name, _)| options.matches(name));
    let value = |value: Option<Bytes>| value.filter(|_| !options.names_only);
    let texts = entries.into_iter().flat_map(|(name, text)| [Some(name), value(text)]);
    Ok(page_reply(next, texts.flatten().collect()).into())
}

/// A page, as every scan answers with it.
pub(super) fn page_reply(next: u64, texts: Vec<Bytes>) -> Reply {
    let texts = texts.into_iter().map(Reply::Bulk).collect();
    Reply::Array(vec![Reply::bulk(next.to_string()), Reply::Array(texts)])
}

/// The places of about `count` members of a table from a cursor on, and the next page's cursor.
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
        // No cursor is between two members with one digest.
        if digest != last {
            return (begin..end, between(last, digest).reverse_bits());
        }
        last = digest;
    }
    (begin..table.len(), 0)
}

/// Of the numbers above `last`, up to `next`, the one that ends with the most zeros. With its bits
/// the other way round it is as small as the cursors of a real server are.
fn between(last: u64, next: u64) -> u64 {
    let same = (last ^ next).leading_zeros();
    next & !(u64::MAX >> 1 >> same)
}

/// Reads a cursor as C's `strtoul` does: nothing at all is 0, a sign is allowed, a negative number
/// counts down from 2^64, and a byte of zero ends it.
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

/// What is gone through.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scanned {
    Keys,
    /// Those of one value: they have no types.
    Members,
    /// Those of a hash, whose values may be left out.
    Fields,
}

/// What is wanted of a page.
pub(super) struct ScanOptions {
    pattern: Bytes,
    /// At least 1.
    pub count: usize,
    pub type_name: Option<Bytes>,
    names_only: bool,
}

impl ScanOptions {
    /// Reads `[MATCH pattern] [COUNT count]` and, for keys, `[TYPE type]`, in any order.
    pub fn read(words: &[Bytes], scanned: Scanned) -> Result<ScanOptions, Reply> {
        let pattern = Bytes::from_static(b"*");
        let mut options = ScanOptions { pattern, count: 10, type_name: None, names_only: false };
        let mut words = words;
        while let [word, rest @ ..] = words {
            if scanned == Scanned::Fields && word.eq_ignore_ascii_case(b"NOVALUES") {
                (options.names_only, words) = (true, rest);
                continue;
            }
            let [value, rest @ ..] = rest else {
                return Err(Reply::syntax_error());
            };
            words = rest;
            match word.to_ascii_uppercase().as_slice() {
                b"MATCH" => options.pattern = value.clone(),
                b"TYPE" if scanned == Scanned::Keys => options.type_name = Some(value.clone()),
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

/// The pattern that even an empty name matches.
pub(super) fn matches_all(pattern: &[u8]) -> bool {
    pattern == b"*"
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::data::sequence::named;
    use crate::words::Dice;

    fn member(number: u64) -> Named<()> {
        Named::new(format!("member:{number}").into(), ())
    }

    /// Others come and go between two pages: the even ones stay.
    #[test]
    fn who_is_there_all_the_while_is_given_once() {
        const STAYING: u64 = 500;
        for count in [1, 7, 100, usize::MAX] {
            let mut dice = Dice::new(1, "scan", 0);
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
                    let other = member(dice.below(STAYING) * 2 + 1);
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
