//! Replies: every type of RESP3.
//!
//! Commands build these values regardless of the client's protocol. The encoder downgrades them for
//! RESP2 clients: a map becomes a flat array, a boolean an integer, and so on.

use std::borrow::Cow;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::resp::lossless;
use crate::{Dialect, shortest_double};

/// A reply, independent of the protocol version.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Reply {
    /// A simple string, without line breaks: `OK`, `PONG`, `string`.
    Simple(Cow<'static, str>),
    /// An error with its code, without the leading dash: `ERR syntax error`.
    Error(String),
    /// A signed 64-bit integer.
    Integer(i64),
    /// A binary-safe bulk string.
    Bulk(#[serde(with = "lossless::bytes")] Bytes),
    /// Null. In RESP2, a bulk string of length -1.
    Null,
    /// A null array. In RESP2, an array of length -1; in RESP3, the same as `Null`.
    NullArray,
    /// An array.
    Array(Vec<Reply>),
    /// A map. In RESP2, a flat array of keys and values.
    Map(Vec<(Reply, Reply)>),
    /// A map that RESP2 encodes as an array of `[key, value]` arrays.
    Table(Vec<(Reply, Reply)>),
    /// A list of pairs: a flat array in RESP2, an array of two-element arrays in RESP3.
    Pairs(Vec<(Reply, Reply)>),
    /// A set. In RESP2, an array.
    Set(Vec<Reply>),
    /// A double. In RESP2, a bulk string.
    Double(#[serde(with = "lossless::double")] f64),
    /// A double that the command has already formatted. In RESP2, a bulk string.
    Decimal(String),
    /// A boolean. In RESP2, the integer 1 or 0.
    Boolean(bool),
    /// The decimal digits of an integer that may not fit in 64 bits.
    BigNumber(String),
    /// A verbatim string; its format is `txt` or `mkd`.
    Verbatim {
        format: [u8; 3],
        #[serde(with = "lossless::bytes")]
        text: Bytes,
    },
    /// An out-of-band push message, not the reply to a command.
    Push(Vec<Reply>),
}

impl Reply {
    /// Returns the reply with its doubles formatted as `dialect` does.
    pub fn format_doubles(self, dialect: &Dialect) -> Reply {
        let pairs = |pairs: Vec<(Reply, Reply)>| {
            let spelled = |(one, other): (Reply, Reply)| {
                (one.format_doubles(dialect), other.format_doubles(dialect))
            };
            pairs.into_iter().map(spelled).collect()
        };
        match self {
            Reply::Double(value) if dialect.shortest_doubles => {
                Reply::Decimal(shortest_double(value))
            }
            Reply::Array(replies) => Reply::Array(
                replies.into_iter().map(|reply| reply.format_doubles(dialect)).collect(),
            ),
            Reply::Pairs(found) => Reply::Pairs(pairs(found)),
            Reply::Table(found) => Reply::Table(pairs(found)),
            other => other,
        }
    }

    /// The simple string `OK`.
    pub const fn ok() -> Reply {
        Reply::simple("OK")
    }

    /// Creates a simple string.
    pub const fn simple(text: &'static str) -> Reply {
        Reply::Simple(Cow::Borrowed(text))
    }

    /// Creates an error reply; `text` includes the error code. CR and LF would end the line on the
    /// wire, so they become spaces (Redis 7.0, `networking.c: addReplyErrorSdsEx`).
    pub fn error(text: impl Into<String>) -> Reply {
        let text = text.into();
        if text.contains(['\r', '\n']) {
            return Reply::Error(text.replace(['\r', '\n'], " "));
        }
        Reply::Error(text)
    }

    /// The error `ERR syntax error`.
    pub fn syntax_error() -> Reply {
        Reply::error("ERR syntax error")
    }

    /// Creates a bulk string.
    pub fn bulk(bytes: impl Into<Bytes>) -> Reply {
        Reply::Bulk(bytes.into())
    }

    /// Creates a verbatim string in the `txt` format, as INFO and CLUSTER NODES return.
    pub fn verbatim(text: impl Into<Bytes>) -> Reply {
        Reply::Verbatim { format: *b"txt", text: text.into() }
    }

    /// Whether this is an error reply.
    pub fn is_error(&self) -> bool {
        matches!(self, Reply::Error(_))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reply_survives_json() {
        let reply = Reply::Array(vec![
            Reply::bulk("text"),
            Reply::bulk(vec![0, 255, 10]),
            Reply::Double(f64::INFINITY),
            Reply::Double(0.1),
            Reply::Decimal("0.1".to_owned()),
            Reply::verbatim("a\nb"),
            Reply::Map(vec![(Reply::bulk("k"), Reply::Null)]),
            Reply::NullArray,
        ]);
        let json = serde_json::to_string(&reply).unwrap();
        assert!(json.contains(r#"{"Bulk":"text"},{"Bulk":[0,255,10]}"#), "{json}");
        assert_eq!(serde_json::from_str::<Reply>(&json).unwrap(), reply);
    }

    #[test]
    fn an_error_is_one_line() {
        assert_eq!(Reply::error("ERR a\r\nb"), Reply::Error("ERR a  b".to_owned()));
    }
}
