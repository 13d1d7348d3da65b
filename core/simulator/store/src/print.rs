//! Formatting of replies as redis-cli prints them.
//!
//! The rule (Redis 7.0, `redis-cli.c: cliFormatReplyTTY`, `cliFormatReplyRaw`): strings are quoted
//! and escaped, other types are labelled, and the items of an aggregate are numbered: `1)` in
//! arrays, `1#` with `=>` in maps, `1~` in sets. A nested aggregate starts after its number, and
//! its further lines are indented by the width of all enclosing numbers; as a map value, a
//! multi-line aggregate starts on its own line. A few commands that return a page of text (INFO,
//! CLUSTER NODES) are printed raw: unquoted and unnumbered.
//!
//! How we differ: redis-cli 7.0 aborts on big numbers; we print their digits. Invalid UTF-8 in raw
//! output becomes replacement characters.

use bytes::Bytes;
use hashslot_base::push_quoted;

use crate::Reply;
use crate::number::format_double;

/// The output format of redis-cli.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PrintForm {
    /// With quotes, type labels and numbering, as in an interactive session.
    Quoted,
    /// The bare text.
    Raw,
}

/// The commands whose reply is printed raw: the leading arguments, and the minimum and maximum
/// argument count including the name.
const RAW_COMMANDS: [(&[&str], usize, usize); 13] = [
    (&["info"], 1, usize::MAX),
    (&["lolwut"], 1, usize::MAX),
    (&["debug", "htstats"], 2, usize::MAX),
    (&["debug", "htstats-key"], 2, usize::MAX),
    (&["debug", "client-eviction"], 2, usize::MAX),
    (&["memory", "malloc-stats"], 2, usize::MAX),
    (&["memory", "doctor"], 2, usize::MAX),
    (&["cluster", "info"], 2, 2),
    (&["cluster", "nodes"], 2, 2),
    (&["client", "list"], 2, usize::MAX),
    (&["client", "info"], 2, usize::MAX),
    (&["latency", "graph"], 3, 3),
    (&["latency", "doctor"], 2, 2),
];

impl PrintForm {
    /// Returns the format that redis-cli uses for the reply to this command.
    pub fn of_call(args: &[Bytes]) -> PrintForm {
        let begins_with = |words: &[&str]| {
            let pairs = words.iter().zip(args);
            pairs.into_iter().all(|(word, arg)| arg.eq_ignore_ascii_case(word.as_bytes()))
        };
        let raw = RAW_COMMANDS.iter().any(|&(words, least, most)| {
            (least..=most).contains(&args.len()) && begins_with(words)
        });
        if raw { PrintForm::Raw } else { PrintForm::Quoted }
    }
}

/// Formats a reply as redis-cli does. The quoted format ends with a newline; the raw format adds
/// none.
pub fn print_reply(reply: &Reply, form: PrintForm) -> String {
    let mut out = String::new();
    match form {
        PrintForm::Quoted => match invalidated_keys(reply) {
            Some(keys) => push_invalidation(&mut out, keys),
            None => push_reply(&mut out, reply, ""),
        },
        PrintForm::Raw => push_raw(&mut out, reply),
    }
    out
}

/// Returns the keys of a client-side caching invalidation message; `None` for a flush or any other
/// reply (`redis-cli.c: isInvalidateReply`).
fn invalidated_keys(reply: &Reply) -> Option<&[Reply]> {
    let Reply::Push(parts) = reply else { return None };
    match parts.as_slice() {
        [Reply::Bulk(word), Reply::Array(keys)] if word[..] == b"invalidate"[..] => Some(keys),
        _ => None,
    }
}

fn push_invalidation(out: &mut String, keys: &[Reply]) {
    out.push_str("-> invalidate: ");
    for (index, key) in keys.iter().enumerate() {
        let Reply::Bulk(name) = key else { continue };
        let lead = if index == 0 { "'" } else { ", '" };
        out.extend([lead, &String::from_utf8_lossy(name), "'"]);
    }
    out.push('\n');
}

/// Appends a reply; its first line continues `out`, and further lines start with `indent`.
fn push_reply(out: &mut String, reply: &Reply, indent: &str) {
    let (items, mark, empty) = match reply {
        Reply::Array(items) => (list_items(items), ')', "(empty array)"),
        Reply::Set(items) => (list_items(items), '~', "(empty set)"),
        Reply::Push(items) => (list_items(items), ')', "(empty push)"),
        Reply::Map(pairs) | Reply::Table(pairs) => {
            let items = pairs.iter().map(|(key, value)| (key, Some(value))).collect();
            (items, '#', "(empty hash)")
        }
        Reply::Pairs(pairs) => return push_reply(out, &nested(pairs), indent),
        single => {
            push_single(out, single);
            return out.push('\n');
        }
    };
    match items.is_empty() {
        true => out.extend([empty, "\n"]),
        false => push_list(out, &items, mark, indent),
    }
}

/// An item of an aggregate reply; in a map, a key with its value.
type Item<'a> = (&'a Reply, Option<&'a Reply>);

fn list_items(items: &[Reply]) -> Vec<Item<'_>> {
    items.iter().map(|item| (item, None)).collect()
}

/// Converts pairs to two-element arrays, as in RESP3.
fn nested(pairs: &[(Reply, Reply)]) -> Reply {
    let pair = |(one, other): &(Reply, Reply)| Reply::Array(vec![one.clone(), other.clone()]);
    Reply::Array(pairs.iter().map(pair).collect())
}

/// Appends a non-aggregate reply.
fn push_single(out: &mut String, reply: &Reply) {
    match reply {
        Reply::Simple(text) => out.push_str(text),
        Reply::Error(text) => out.extend(["(error) ", text]),
        Reply::Integer(number) => out.push_str(&format!("(integer) {number}")),
        Reply::Bulk(bytes) => push_quoted(out, bytes),
        Reply::Null | Reply::NullArray => out.push_str("(nil)"),
        Reply::Double(value) => out.push_str(&format!("(double) {}", format_double(*value))),
        Reply::Decimal(digits) => out.extend(["(double) ", digits]),
        Reply::Boolean(true) => out.push_str("(true)"),
        Reply::Boolean(false) => out.push_str("(false)"),
        Reply::BigNumber(digits) => out.push_str(digits),
        Reply::Verbatim { text, .. } => out.push_str(&String::from_utf8_lossy(text)),
        Reply::Array(_)
        | Reply::Set(_)
        | Reply::Push(_)
        | Reply::Map(_)
        | Reply::Table(_)
        | Reply::Pairs(_) => {
            unreachable!("lists have items of their own")
        }
    }
}

/// Appends numbered items. Lines after the first are indented past the enclosing numbers, and an
/// item's further lines past its own.
fn push_list(out: &mut String, items: &[Item], mark: char, indent: &str) {
    let digits = items.len().ilog10() as usize + 1;
    let inner = format!("{indent}{:1$}", "", digits + 2);
    for (index, (item, value)) in items.iter().enumerate() {
        if index > 0 {
            out.push_str(indent);
        }
        out.push_str(&format!("{:>digits$}{mark} ", index + 1));
        push_reply(out, item, &inner);
        if let Some(value) = value {
            out.pop();
            out.push_str(" => ");
            if is_multiline(value) {
                out.extend(["\n", &inner]);
            }
            push_reply(out, value, &inner);
        }
    }
}

/// Whether an aggregate reply prints on more than one line.
fn is_multiline(reply: &Reply) -> bool {
    let (len, last) = match reply {
        Reply::Array(items) | Reply::Set(items) | Reply::Push(items) => (items.len(), items.last()),
        Reply::Map(pairs) | Reply::Table(pairs) => {
            (pairs.len(), pairs.last().map(|(_, value)| value))
        }
        Reply::Pairs(pairs) => return !pairs.is_empty(),
        _ => return false,
    };
    len > 1 || last.is_some_and(is_multiline)
}

fn push_raw(out: &mut String, reply: &Reply) {
    match reply {
        Reply::Error(text) => out.extend([text, "\n"]),
        Reply::Null | Reply::NullArray => {}
        Reply::Integer(number) => out.push_str(&number.to_string()),
        Reply::Bulk(bytes) => out.push_str(&String::from_utf8_lossy(bytes)),
        Reply::Double(value) => out.push_str(&format_double(*value)),
        Reply::Decimal(digits) => out.push_str(digits),
        Reply::Array(items) | Reply::Set(items) | Reply::Push(items) => {
            for (index, item) in items.iter().enumerate() {
                if index > 0 {
                    out.push('\n');
                }
                push_raw(out, item);
            }
        }
        Reply::Map(pairs) | Reply::Table(pairs) => {
            for (index, (key, value)) in pairs.iter().enumerate() {
                if index > 0 {
                    out.push('\n');
                }
                push_raw(out, key);
                out.push(' ');
                push_raw(out, value);
            }
        }
        Reply::Pairs(pairs) => push_raw(out, &nested(pairs)),
        single => push_single(out, single),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::decode_reply;

    /// The expected text is what redis-cli 7.0.15 printed for these bytes.
    #[test]
    fn replies_print_as_in_redis_cli() {
        let ten = ":1\r\n".repeat(10);
        let eleven = format!("*11\r\n{ten}*2\r\n:1\r\n:2\r\n");
        let numbered: String = (1..=10).map(|n| format!("{n:>2}) (integer) 1\n")).collect();
        let pairs = "%2\r\n:1\r\n:2\r\n:3\r\n:4\r\n";
        for (sent, printed) in [
            ("+OK\r\n", "OK\n"),
            ("-MOVED 1 a:1\r\n", "(error) MOVED 1 a:1\n"),
            (":-5\r\n", "(integer) -5\n"),
            ("$-1\r\n", "(nil)\n"),
            ("*-1\r\n", "(nil)\n"),
            ("_\r\n", "(nil)\n"),
            ("$0\r\n\r\n", "\"\"\n"),
            ("$9\r\na'b~\x7f\"\\\n\0\r\n", "\"a'b~\\x7f\\\"\\\\\\n\\x00\"\n"),
            ("$2\r\n\u{e9}\r\n", "\"\\xc3\\xa9\"\n"),
            ("*0\r\n", "(empty array)\n"),
            ("%0\r\n", "(empty hash)\n"),
            ("~0\r\n", "(empty set)\n"),
            (
                ">2\r\n$10\r\ninvalidate\r\n*2\r\n$1\r\na\r\n$1\r\nb\r\n",
                "-> invalidate: 'a', 'b'\n",
            ),
            (">2\r\n$10\r\ninvalidate\r\n_\r\n", "1) \"invalidate\"\n2) (nil)\n"),
            ("|1\r\n:1\r\n:2\r\n+OK\r\n", "OK\n"),
            (
                "*2\r\n:1\r\n*2\r\n$1\r\na\r\n*0\r\n",
                "1) (integer) 1\n2) 1) \"a\"\n   2) (empty array)\n",
            ),
            (&eleven, &format!("{numbered}11) 1) (integer) 1\n    2) (integer) 2\n")),
            (
                "%2\r\n$1\r\na\r\n:1\r\n$1\r\nb\r\n*2\r\n:1\r\n*2\r\n:3\r\n$-1\r\n",
                "1# \"a\" => (integer) 1\n2# \"b\" => \n   1) (integer) 1\n   \
                 2) 1) (integer) 3\n      2) (nil)\n",
            ),
            (
                "%1\r\n*2\r\n:1\r\n:2\r\n%1\r\n:1\r\n:2\r\n",
                "1# 1) (integer) 1\n   2) (integer) 2 => 1# (integer) 1 => (integer) 2\n",
            ),
            (
                &format!("%1\r\n$1\r\nk\r\n%1\r\n:0\r\n{pairs}"),
                "1# \"k\" => \n   1# (integer) 0 => \n      1# (integer) 1 => (integer) 2\n      \
                 2# (integer) 3 => (integer) 4\n",
            ),
            (
                &format!("%1\r\n{pairs}:1\r\n"),
                "1# 1# (integer) 1 => (integer) 2\n   \
                 2# (integer) 3 => (integer) 4 => (integer) 1\n",
            ),
            ("~2\r\n:1\r\n~1\r\n:2\r\n", "1~ (integer) 1\n2~ 1~ (integer) 2\n"),
            ("#t\r\n", "(true)\n"),
            (",1.5\r\n", "(double) 1.5\n"),
            (",inf\r\n", "(double) inf\n"),
            (",13.36138933897018433\r\n", "(double) 13.36138933897018433\n"),
            ("=15\r\ntxt:Some string\r\n", "Some string\n"),
            ("*2\r\n=7\r\ntxt:a\nb\r\n:1\r\n", "1) a\nb\n2) (integer) 1\n"),
            ("*2\r\n-ERR a\r\n+OK\r\n", "1) (error) ERR a\n2) OK\n"),
        ] {
            let mut bytes = sent.as_bytes().into();
            let reply = decode_reply(&mut bytes).unwrap().unwrap();
            assert_eq!(print_reply(&reply, PrintForm::Quoted), printed, "{sent:?}");
        }
    }

    #[test]
    fn raw_replies_print_as_in_redis_cli() {
        for (sent, printed) in [
            ("-ERR x\r\n", "ERR x\n"),
            ("*2\r\n:1\r\n$1\r\na\r\n", "1\na"),
            ("%1\r\n:1\r\n:2\r\n", "1 2"),
            ("$-1\r\n", ""),
            ("=7\r\ntxt:a\nb\r\n", "a\nb"),
            ("#t\r\n", "(true)"),
            ("*2\r\n*2\r\n:1\r\n:2\r\n:3\r\n", "1\n2\n3"),
        ] {
            let mut bytes = sent.as_bytes().into();
            let reply = decode_reply(&mut bytes).unwrap().unwrap();
            assert_eq!(print_reply(&reply, PrintForm::Raw), printed, "{sent:?}");
        }
    }

    #[test]
    fn pages_of_text_are_shown_raw() {
        for (line, form) in [
            ("CLUSTER nodes", PrintForm::Raw),
            ("cluster nodes x", PrintForm::Quoted),
            ("cluster slots", PrintForm::Quoted),
            ("info x y", PrintForm::Raw),
            ("client info x", PrintForm::Raw),
            ("latency graph", PrintForm::Quoted),
            ("get x", PrintForm::Quoted),
            ("client", PrintForm::Quoted),
        ] {
            let args = hashslot_base::split_bytes(line.as_bytes()).unwrap();
            assert_eq!(PrintForm::of_call(&args), form, "{line}");
        }
    }
}
