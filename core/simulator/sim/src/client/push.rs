//! Distinguishing pushes (pub/sub messages, MONITOR lines) from command replies.
//!
//! In RESP2 a pub/sub message is an ordinary array, and must not be mistaken for the pending reply.
//! The client tracks whether a connection is subscribed, since every confirmation carries the
//! subscription count; on such a connection only pushes begin with the pub/sub keywords. RESP3 has
//! a push type. A MONITOR line is a simple string that begins with a timestamp and an address,
//! which no reply does.

use bytes::Bytes;
use hashslot_store::Reply;

/// The subscription counts of a connection, as last confirmed by the server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Subscriptions {
    channels: i64,
    shard_channels: i64,
}

impl Subscriptions {
    pub fn is_any(self) -> bool {
        self.channels > 0 || self.shard_channels > 0
    }

    /// Updates the counts if `reply` is a (un)subscribe confirmation. Shard channels are counted
    /// separately.
    pub fn update(&mut self, reply: &Reply) {
        let (Reply::Array(parts) | Reply::Push(parts)) = reply else { return };
        if parts.iter().any(|part| matches!(part, Reply::Array(_) | Reply::Push(_))) {
            // The reply of EXEC, which may contain confirmations.
            return parts.iter().for_each(|part| self.update(part));
        }
        if let (Some(PushKind::Confirmation), [Reply::Bulk(word), _, Reply::Integer(count)]) =
            (push_kind(reply, *self), &parts[..])
        {
            let is_shard = word.starts_with(b"ss") || word.starts_with(b"sun");
            *(if is_shard { &mut self.shard_channels } else { &mut self.channels }) = *count;
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PushKind {
    /// A published message, a tracking invalidation or a MONITOR line.
    Message,
    /// A subscribe or unsubscribe confirmation; sent unsolicited when a slot leaves its shard.
    Confirmation,
}

const MESSAGES: [&[u8]; 3] = [b"message", b"pmessage", b"smessage"];
const CONFIRMATIONS: [&[u8]; 6] =
    [b"subscribe", b"unsubscribe", b"psubscribe", b"punsubscribe", b"ssubscribe", b"sunsubscribe"];

/// Classifies a reply as a push; `None` for an ordinary reply.
pub(super) fn push_kind(reply: &Reply, subscriptions: Subscriptions) -> Option<PushKind> {
    let (parts, is_marked) = match reply {
        Reply::Simple(line) if is_monitor_line(line) => return Some(PushKind::Message),
        Reply::Push(parts) => (parts, true),
        Reply::Array(parts) => (parts, false),
        _ => return None,
    };
    let Some(Reply::Bulk(first)) = parts.first() else { return None };
    let is_message = MESSAGES.contains(&&**first) && (3..=4).contains(&parts.len());
    if is_message && (is_marked || subscriptions.is_any()) {
        return Some(PushKind::Message);
    }
    let is_count = matches!(parts.last(), Some(Reply::Integer(_)));
    let confirms = CONFIRMATIONS.contains(&&**first) && parts.len() == 3 && is_count;
    if confirms { Some(PushKind::Confirmation) } else { is_marked.then_some(PushKind::Message) }
}

/// Returns whether a simple string is a line of MONITOR output.
fn is_monitor_line(line: &str) -> bool {
    let Some((time, rest)) = line.split_once(" [") else { return false };
    time.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.') && rest.contains("] \"")
}

/// Returns whether a command ends all subscriptions (RESET, QUIT).
pub(super) fn ends_subscriptions(args: &[Bytes]) -> bool {
    let is = |word: &[u8]| args.first().is_some_and(|name| name.eq_ignore_ascii_case(word));
    is(b"reset") || is(b"quit")
}

/// Returns whether a command is answered with (un)subscribe confirmations.
pub(super) fn expects_confirmation(args: &[Bytes]) -> bool {
    let name = args.first().map(|name| name.to_ascii_lowercase());
    name.is_some_and(|name| CONFIRMATIONS.contains(&&*name))
}
