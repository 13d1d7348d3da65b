//! Key previews: type, encoding, TTL and first elements.
//!
//! Elements are read with the type's own commands, so a preview shows nothing that a client could
//! not see.

use bytes::Bytes;
use hashslot_base::{SimDuration, Time, quote_arg};
use hashslot_message::{Arg, Message, ToArg, message, plural};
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

/// A collection type, and the commands that read it.
struct Collection {
    type_name: &'static str,
    /// The command that counts the elements.
    count: &'static str,
    /// The command that reads the first elements, with `key` in place of the key.
    read: &'static [&'static str],
    /// Formats the preview from the element count and the text of the first elements.
    preview: fn(i64, String) -> Message,
}

const COLLECTIONS: [Collection; 5] = [
    Collection {
        type_name: "list",
        count: "LLEN",
        read: &["LRANGE", "key", "0", "7"],
        preview: |len, first| {
            plural!(len, "{count} element: {first}", "{count} elements: {first}", first)
        },
    },
    Collection {
        type_name: "set",
        count: "SCARD",
        read: &["SSCAN", "key", "0", "COUNT", "8"],
        preview: members,
    },
    Collection {
        type_name: "zset",
        count: "ZCARD",
        read: &["ZRANGE", "key", "0", "7", "WITHSCORES"],
        preview: members,
    },
    Collection {
        type_name: "hash",
        count: "HLEN",
        read: &["HSCAN", "key", "0", "COUNT", "8"],
        preview: |len, first| {
            plural!(len, "{count} field: {first}", "{count} fields: {first}", first)
        },
    },
    Collection {
        type_name: "stream",
        count: "XLEN",
        read: &["XREVRANGE", "key", "+", "-", "COUNT", "3"],
        preview: |len, first| {
            plural!(len, "{count} entry: {first}", "{count} entries: {first}", first)
        },
    },
];

fn members(len: i64, first: String) -> Message {
    plural!(len, "{count} member: {first}", "{count} members: {first}", first)
}

/// A short summary of a key's value, for the cluster diagram. Usable as a `Message` argument.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ValueSummary {
    /// A short, printable string, in quotes.
    Text(String),
    /// The length in bytes of a long or binary string.
    Size(u64),
    /// Any other type.
    Collection {
        /// The type, as reported by TYPE.
        type_name: String,
        /// The number of elements.
        len: u64,
    },
}

impl ValueSummary {
    /// Summarizes the value of `key`; `None` if it does not exist.
    pub(super) fn of(keyspace: &Keyspace, key: &Bytes) -> Option<ValueSummary> {
        let value = keyspace.get_stored(key)?;
        if let Some(text) = value.text() {
            return Some(ValueSummary::of_string(text));
        }
        let Collection { type_name, count, .. } = collection(value.type_name())?;
        let Reply::Integer(len) = query(keyspace, &[count.as_bytes(), key]) else { return None };
        Some(ValueSummary::Collection { type_name: (*type_name).to_owned(), len: len as u64 })
    }

    /// Summarizes a string. Its size is rounded down to the displayed unit, so that summaries that
    /// look equal compare equal.
    pub(super) fn of_string(bytes: &[u8]) -> ValueSummary {
        let short = (bytes.len() <= TEXT_MAX).then(|| str::from_utf8(bytes).ok()).flatten();
        let printable = short.filter(|text| !text.contains(char::is_control));
        match (bytes.len(), printable) {
            (_, Some(text)) => ValueSummary::Text(format!("\"{text}\"")),
            (len @ ..10_000, _) => ValueSummary::Size(len as u64),
            (len @ ..1_000_000, _) => ValueSummary::Size((len - len % 1_000) as u64),
            (len, _) => ValueSummary::Size((len - len % 1_000_000) as u64),
        }
    }

    /// The summary as a label: `"alice"`, `64 bytes`, `list of 3`.
    pub fn message(&self) -> Message {
        match self {
            ValueSummary::Text(text) => Message::verbatim(text),
            ValueSummary::Size(len @ ..10_000) => plural!(*len, "{count} byte", "{count} bytes"),
            ValueSummary::Size(len @ ..1_000_000) => message!("{size} KB", size = len / 1_000),
            ValueSummary::Size(len) => message!("{size} MB", size = len / 1_000_000),
            ValueSummary::Collection { type_name, len } => {
                message!("{type_name} of {len}", type_name, len)
            }
        }
    }
}

impl ToArg for ValueSummary {
    fn to_arg(&self) -> Arg {
        self.message().to_arg()
    }
}

fn collection(type_name: &str) -> Option<&'static Collection> {
    COLLECTIONS.iter().find(|collection| collection.type_name == type_name)
}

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
pub fn preview(keyspace: &Keyspace, key: &Bytes) -> Option<Message> {
    let value = keyspace.get_stored(key)?;
    if let Some(text) = value.text() {
        return Some(Message::verbatim(shortened(&quote_arg(text), TEXT_MAX)));
    }
    let Collection { count, read, preview, .. } = collection(value.type_name())?;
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
    Some(preview(count, shortened(&texts.join(" "), TEXT_MAX)))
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
            assert_eq!(preview(&keyspace, &call[1]).unwrap().english(), expected);
        }
    }
}
