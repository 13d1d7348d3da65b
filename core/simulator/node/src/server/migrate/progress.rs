//! The state of a MIGRATE command in progress.

use bytes::Bytes;
use hashslot_base::{ConnId, Time};
use hashslot_store::Reply;

use super::options::MigrateOptions;

/// A MIGRATE command that has not been answered yet.
#[derive(Clone, Debug)]
pub(in crate::server) struct Migration {
    pub(in crate::server) client: ConnId,
    pub(in crate::server) argv: Vec<Bytes>,
    pub(in crate::server) options: MigrateOptions,
    pub(in crate::server) keys: Vec<Bytes>,
    pub(in crate::server) retry: Retry,
    pub(in crate::server) stage: Stage,
    /// The target's replies so far.
    pub(in crate::server) replies: TargetReplies,
    pub(in crate::server) started_at: Time,
}

/// Whether a connection that closes early may still be retried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum Retry {
    Yes,
    No,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum Stage {
    Connecting,
    /// The connection attempt timed out; the commands are written anyway.
    ConnectTimedOut,
    /// The commands have been sent.
    Sent,
}

#[derive(Clone, Debug, Default)]
pub(in crate::server) struct TargetReplies {
    /// The number of replies, to AUTH and SELECT, that precede those for the keys.
    pub(in crate::server) before_keys: usize,
    pub(in crate::server) read: usize,
    /// The error of AUTH or SELECT, which fails all keys.
    pub(in crate::server) setup_error: Option<String>,
    /// The first error for a key.
    pub(in crate::server) error: Option<String>,
    pub(in crate::server) restored: Vec<Bytes>,
}

impl TargetReplies {
    /// Records the target's next reply.
    pub(in crate::server) fn record(&mut self, reply: Reply, keys: &[Bytes]) {
        let at = self.read;
        self.read += 1;
        let error = match reply {
            Reply::Error(text) => Some(text),
            _ => None,
        };
        if at < self.before_keys {
            self.setup_error = self.setup_error.take().or(error);
            return;
        }
        match self.setup_error.clone().or(error) {
            Some(error) => self.error = self.error.take().or(Some(error)),
            None => self.restored.push(keys[at - self.before_keys].clone()),
        }
    }

    pub(in crate::server) fn is_complete(&self, keys: usize) -> bool {
        self.read == self.before_keys + keys
    }

    pub(in crate::server) fn has_key_reply(&self) -> bool {
        self.read > self.before_keys
    }
}

/// The I/O step in which a migration failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum IoFailure {
    Connecting,
    Writing,
    Reading,
}
