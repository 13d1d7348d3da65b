//! Slips: steps that have changed nothing, and so cost nothing.

use bytes::Bytes;
use hashslot_node::spec_of;
use hashslot_sim::client::ClientNote;
use hashslot_sim::redis_cli::ProcessNote;
use hashslot_store::Reply;

use super::exchange::Exchange;
use crate::format::is_free_command;

/// The commands whose reply counts what they have changed.
const COUNTING: [&str; 11] = [
    "del",
    "unlink",
    "expire",
    "pexpire",
    "persist",
    "hdel",
    "sadd",
    "srem",
    "zrem",
    "setnx",
    "client|kill",
];

/// Whether the `last` exchange of `command` shows that it had no effect.
///
/// An author who lists a read as a tool wants to count the tries. So a read is a slip only if
/// Redis did not understand it.
pub(super) fn had_no_effect(command: &[Bytes], last: &Exchange) -> bool {
    if is_free_command(command) {
        return last.error_code() == Some("ERR");
    }

    let name = spec_of(command).map_or("", |spec| spec.name);
    let has_option = |option: &[u8]| command.iter().any(|arg| arg.eq_ignore_ascii_case(option));
    match &last.reply {
        Some(Reply::Error(_)) => true,
        Some(Reply::Integer(0)) => COUNTING.contains(&name),
        Some(_) if last.lines == ["NOKEY"] => name == "migrate",
        Some(_) if last.lines == ["(nil)"] => name == "set" && !has_option(b"get"),
        Some(_) => false,
        // A connection that breaks later may have delivered the command.
        None => last.lines.iter().any(|line| line.starts_with("Could not connect")),
    }
}

/// Tracks whether a call of `redis-cli --cluster` has changed the cluster.
#[derive(Clone, Debug, Default)]
pub(super) struct ManagerEffect {
    awaits_change: bool,
    has_changed: bool,
    has_exited: bool,
}

impl ManagerEffect {
    pub fn observe(&mut self, note: &ClientNote) {
        match note {
            ClientNote::Asked { args, .. } if !self.has_changed => {
                self.awaits_change = !is_free_command(args);
            }
            ClientNote::Answered { reply, .. } => {
                self.has_changed |= self.awaits_change && !matches!(reply, Reply::Error(_));
            }
            ClientNote::Process(ProcessNote::Exited(_)) => self.has_exited = true,
            _ => {}
        }
    }

    /// Whether the call is over, and has only read or been refused.
    pub fn is_none(&self) -> bool {
        self.has_exited && !self.has_changed
    }
}
