//! Read-only answers about a Sentinel's next promotion: which replica it would select, and whether
//! that replica would accept the transaction.
//!
//! The rule (Redis 7.0, `multi.c: execCommand`): one rejected command discards the transaction.
//! If MULTI itself is rejected, SLAVEOF runs on its own.

use bytes::Bytes;

use crate::Node;
use crate::sentinel::{PromotionCandidate, slaveof_transaction};

/// A command of the promotion that a replica rejects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RejectedCommand {
    /// The original name of the command, in upper case.
    pub command: &'static str,
    /// The reason for the rejection.
    pub reason: Rejection,
}

/// The reason why a server rejects a command of a Sentinel.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Rejection {
    /// The ACL `user` lacks the `permission`, such as `config|rewrite`.
    Denied { user: String, permission: &'static str },
    /// The server has the command under `name`, and the Sentinel sends another one.
    Renamed { name: String },
    /// `rename-command` has removed the command.
    Disabled,
}

/// The replicas that `sentinel` knows for the master `name`, in its order of preference.
pub fn promotion_candidates(sentinel: &Node, name: &str) -> Vec<PromotionCandidate> {
    let now_ms = sentinel.server.now_ms();
    let state = sentinel.sentinel.as_deref();
    state.map_or_else(Vec::new, |state| state.promotion_candidates(name, now_ms))
}

/// The rejected commands that keep `sentinel` from changing the role of `server`, which belongs to
/// the master `name`. Empty if it can do so.
pub fn rejected_commands(sentinel: &Node, name: &str, server: &Node) -> Vec<RejectedCommand> {
    let Some(settings) = sentinel.sentinel.as_deref().and_then(|state| state.settings_of(name))
    else {
        return Vec::new();
    };
    let check = |words: &[&'static str]| {
        let command = words[0];
        let reason = match server.config().command_name(command) {
            None => Rejection::Disabled,
            Some(name) if !name.eq_ignore_ascii_case(settings.renames.name_of(command)) => {
                Rejection::Renamed { name: name.to_owned() }
            }
            Some(_) => {
                let args: Vec<Bytes> = words.iter().map(|&word| word.into()).collect();
                let (user, permission) = server
                    .server
                    .missing_permission((&settings.user, &settings.password), &args)?;
                Rejection::Denied { user, permission }
            }
        };
        Some(RejectedCommand { command, reason })
    };
    let transaction = slaveof_transaction("NO", "ONE");
    let is_atomic = check(&transaction[0]).is_none();
    let needed = if is_atomic { &transaction[1..] } else { &transaction[1..2] };
    let mut rejected: Vec<_> = needed.iter().filter_map(|words| check(words)).collect();
    rejected.dedup();
    rejected
}
