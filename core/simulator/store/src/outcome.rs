//! The outcome of a command: its reply, what it propagates, and whether it blocks.

use std::sync::Arc;

use bytes::Bytes;

use crate::Reply;

/// A command's arguments, starting with its name. Reference-counted, so that execution, queuing and
/// propagation share them.
pub type Args = Arc<[Bytes]>;

/// The outcome of a command: its reply and its side effects.
#[derive(Clone, Debug, PartialEq)]
pub struct Outcome {
    /// The reply to the client.
    pub reply: Reply,
    /// The commands to propagate to replicas, in order; see [`in_transaction`].
    pub propagate: Vec<Args>,
    /// The modified keys, for WATCH and client tracking.
    pub touched: Vec<Bytes>,
    /// Set if the command wants to block; `reply` then applies only if the client cannot block.
    pub waits: Option<Box<BlockRequest>>,
}

/// A request to block a client on keys (Redis 7.0, `blocked.c: blockForKeys, signalKeyAsReady`).
/// The command is retried when one of the keys is created or gets a stream entry, or when a stream
/// or its group is deleted. On timeout the client gets [`BlockRequest::TIMEOUT_REPLY`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BlockRequest {
    /// The keys to block on; any one of them can unblock the client.
    pub keys: Vec<Bytes>,
    /// The deadline in Unix milliseconds; `None` blocks forever.
    pub until_ms: Option<i64>,
    /// The command to retry, with the ready key in [`woken_by`](crate::Context::woken_by). If it
    /// blocks again, the client keeps its queue position and its deadline.
    pub again: Args,
}

impl BlockRequest {
    /// The reply to any blocking command that times out
    /// (`blocked.c: replyToBlockedClientTimedOut`).
    pub const TIMEOUT_REPLY: Reply = Reply::NullArray;
}

impl From<Reply> for Outcome {
    fn from(reply: Reply) -> Outcome {
        Outcome { reply, propagate: Vec::new(), touched: Vec::new(), waits: None }
    }
}

impl Outcome {
    /// Returns an outcome that marks `key` as modified and propagates `call`.
    pub(super) fn changed(reply: Reply, key: &Bytes, call: impl Into<Args>) -> Outcome {
        Outcome { reply, propagate: vec![call.into()], touched: vec![key.clone()], waits: None }
    }
}

/// Builds a DEL command for `key`.
pub(super) fn del_command(key: &Bytes) -> Args {
    [Bytes::from_static(b"DEL"), key.clone()].into()
}

/// Wraps `calls` in MULTI/EXEC if there is more than one (`server.c: propagatePendingCommands`).
/// Not for use inside EXEC, or after commands that touch arbitrary keys.
pub fn in_transaction(mut calls: Vec<Args>) -> Vec<Args> {
    if calls.len() > 1 {
        calls.insert(0, Args::from([Bytes::from_static(b"MULTI")]));
        calls.push(Args::from([Bytes::from_static(b"EXEC")]));
    }
    calls
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn more_than_one_call_is_a_transaction() {
        let call = |word: &'static str| Args::from([Bytes::from(word)]);
        assert_eq!(in_transaction(vec![call("A")]), [call("A")]);
        assert_eq!(
            in_transaction(vec![call("A"), call("B")]),
            [call("MULTI"), call("A"), call("B"), call("EXEC")]
        );
    }
}
