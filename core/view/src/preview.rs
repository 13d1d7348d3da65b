//! Key previews: type, encoding, TTL and first elements.
//!
//! Elements are read with the type's own commands, so a preview shows nothing that a client could
//! not see.

use bytes::Bytes;
use hashslot_base::{SimDuration, Time, quote_arg};
use hashslot_store::{Context, Keyspace, Reply, Role, execute};
use serde::{Deserialize, Serialize};

use crate::events::shortened;

/// A key's metadata: type, encoding and TTL.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyInfo {
    /// The type, as reported by TYPE.
    pub type_name: String,
    /// The encoding, as reported by OBJECT ENCODING.
    pub encoding: String,
    /// The remaining time to live; `None` if the key does not expire.
    pub left: Option<SimDuration>,
}

/// The maximum length of a value's preview.
const TEXT_MAX: usize = 40;
/// For each collection type: its element noun, its length command, and the command that reads its
/// first elements.
const READS: [(&str, [&str; 2], &str, &[&str]); 5] = [
    ("list", ["element", "elements"], "LLEN", &["LRANGE", "key", "0", "7"]),
    ("set", ["member", "members"], "SCARD", &["SSCAN", "key", "0", "COUNT", "8"]),
    ("zset", ["member", "members"], "ZCARD", &["ZRANGE", "key", "0", "7", "WITHSCORES"]),
    ("hash", ["field", "fields"], "HLEN", &["HSCAN", "key", "0", "COUNT", "8"]),
    ("stream", ["entry", "entries"], "XLEN", &["XREVRANGE", "key", "+", "-", "COUNT", "3"]),
];

pub fn key_info(keyspace: &Keyspace, key: &[u8], now: Time) -> Option<KeyInfo> {
    let value = keyspace.get_stored(key)?;
    let left = keyspace.expiry(key).map(|expiry| {
        let left_ms = expiry.millis().saturating_sub(now.millis() as i64);
        SimDuration::from_millis(left_ms.max(0) as u64)
    });
    let (type_name, encoding) = (value.type_name().to_owned(), value.encoding().to_owned());
    Some(KeyInfo { type_name, encoding, left })
}

/// Returns a preview of a value: a string's text, or a collection's size and first elements. `None`
/// if the key does not exist.
pub fn preview(keyspace: &Keyspace, key: &Bytes) -> Option<String> {
    let value = keyspace.get_stored(key)?;
    if let Some(text) = value.text() {
        return Some(shortened(&quote_arg(text), TEXT_MAX));
    }
    let (_, [one, many], count, read) =
        READS.iter().find(|(name, ..)| *name == value.type_name())?;
    let ask = |words: &[&str]| {
        let arg =
            |word: &&str| if *word == "key" { key.clone() } else { Bytes::from(word.to_string()) };
        let call: Vec<Bytes> = words.iter().map(arg).collect();
        query(keyspace, &call.iter().map(|arg| &arg[..]).collect::<Vec<_>>())
    };
    let Reply::Integer(count) = ask(&[count, "key"]) else { return None };
    let mut texts = Vec::new();
    let read = ask(read);
    collect(if is_scan_reply(&read) { last(&read) } else { &read }, &mut texts);
    let noun = if count == 1 { one } else { many };
    Some(format!("{count} {noun}: {}", shortened(&texts.join(" "), TEXT_MAX)))
}

/// Returns a short summary of a value: a quoted string, or a collection's type and size.
pub(super) fn summary(keyspace: &Keyspace, key: &Bytes) -> Option<String> {
    let value = keyspace.get_stored(key)?;
    if let Some(text) = value.text() {
        return Some(quoted(text));
    }
    let (_, _, count, _) = READS.iter().find(|(name, ..)| *name == value.type_name())?;
    let Reply::Integer(count) = query(keyspace, &[count.as_bytes(), key]) else { return None };
    Some(format!("{} of {count}", value.type_name()))
}

/// Quotes a string; returns its size instead if it is long or binary.
pub(super) fn quoted(text: &[u8]) -> String {
    let printable = str::from_utf8(text).ok().filter(|it| !it.contains(char::is_control));
    match (text.len(), printable) {
        (..=TEXT_MAX, Some(text)) => format!("\"{text}\""),
        (1, _) => "1 byte".to_owned(),
        (bytes @ ..10_000, _) => format!("{bytes} bytes"),
        (bytes @ ..1_000_000, _) => format!("{} KB", bytes / 1_000),
        (bytes, _) => format!("{} MB", bytes / 1_000_000),
    }
}

/// Runs a read-only command on a copy of the keyspace, without expiring keys.
pub(super) fn query(keyspace: &Keyspace, call: &[&[u8]]) -> Reply {
    let call: Vec<Bytes> = call.iter().map(|arg| Bytes::copy_from_slice(arg)).collect();
    execute(&mut keyspace.clone(), &mut Context::new(Time::ZERO, Role::Applying), &call).reply
}

/// Returns all strings and scores in a reply, in order.
pub(super) fn texts(reply: &Reply) -> Vec<String> {
    let mut texts = Vec::new();
    collect(reply, &mut texts);
    texts
}

/// Whether `reply` is a SCAN reply: a cursor and its elements.
fn is_scan_reply(reply: &Reply) -> bool {
    matches!(reply, Reply::Array(parts)
        if matches!(&parts[..], [Reply::Bulk(_), Reply::Array(_)]))
}

fn last(reply: &Reply) -> &Reply {
    match reply {
        Reply::Array(parts) => parts.last().unwrap_or(reply),
        _ => reply,
    }
}

/// Appends all strings and scores in `reply` to `texts`, in order.
fn collect(reply: &Reply, texts: &mut Vec<String>) {
    match reply {
        Reply::Array(items) | Reply::Set(items) | Reply::Push(items) => {
            items.iter().for_each(|item| collect(item, texts));
        }
        Reply::Map(pairs) | Reply::Table(pairs) | Reply::Pairs(pairs) => {
            for (one, other) in pairs {
                collect(one, texts);
                collect(other, texts);
            }
        }
        Reply::Bulk(text) => texts.push(quote_arg(text)),
        Reply::Double(number) => texts.push(hashslot_store::format_double(*number)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::split_args;

    use super::*;

    #[test]
    fn every_type_has_a_preview() {
        let mut keyspace = Keyspace::new();
        for (line, type_name, encoding, expected) in [
            ("SET k v", "string", "embstr", "v"),
            ("RPUSH l a b c", "list", "quicklist", "3 elements: a b c"),
            ("SADD s 1", "set", "intset", "1 member: 1"),
            ("ZADD z 2 b 1 a", "zset", "listpack", "2 members: a 1 b 2"),
            ("HSET h name ada", "hash", "listpack", "1 field: name ada"),
            ("XADD x 5-0 t 21", "stream", "stream", "1 entry: 5-0 t 21"),
        ] {
            let call = split_args(line).unwrap();
            let mut context = Context::new(Time::ZERO, Role::Master);
            assert!(!execute(&mut keyspace, &mut context, &call).reply.is_error());
            let nature = key_info(&keyspace, &call[1], Time::ZERO).unwrap();
            assert_eq!((&*nature.type_name, &*nature.encoding), (type_name, encoding));
            assert_eq!(preview(&keyspace, &call[1]).unwrap(), expected);
        }
    }
}
