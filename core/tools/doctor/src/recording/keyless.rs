//! The commands without a key. No slot tells a client where to send them.
//!
//! This is an allow-list: a command that has no entry here is not judged.

use bytes::Bytes;
use hashslot_store::glob_matches;
use hashslot_view::Incompatibility;

use crate::paste::is_among;

/// The behaviour of a keyless command on a cluster.
pub enum Verdict {
    Works,
    Breaks(Incompatibility),
    Unknown,
}

/// They concern only their own connection. Libraries send ever new subcommands of CLIENT as they
/// connect, which have the spec `client`.
const OF_CONNECTION: &str = "asking auth client client|capa client|getname client|id client|info \
    client|no-evict client|no-touch client|reply client|setinfo client|setname discard echo exec \
    hello multi ping quit readonly readwrite reset select unwatch";
/// Every node gives an equally good answer.
const OF_ANY_NODE: &str = "acl|whoami command command|count command|docs command|getkeys \
    command|info command|list config|get info module|list time";
/// A published message reaches the subscribers of all nodes.
const OF_CHANNELS: &str = "psubscribe publish punsubscribe subscribe sunsubscribe unsubscribe";
/// The calls of a script are judged one by one, and a client loads scripts on every master.
const OF_SCRIPTS: &str = "eval eval_ro evalsha evalsha_ro fcall fcall_ro function|load \
    script|exists script|load";

const OF_ALL_KEYS: &str = "dbsize flushall flushdb keys randomkey scan";
const OF_SUBSCRIBERS: &str =
    "pubsub|channels pubsub|numpat pubsub|numsub pubsub|shardchannels pubsub|shardnumsub";

/// The events that applications commonly subscribe to.
const EVENTS: [&str; 6] = ["del", "evicted", "expire", "expired", "hset", "set"];

/// Judges a command that has no key. `args` fit its arity.
pub fn judge(command: &str, args: &[Bytes]) -> Verdict {
    use Incompatibility::*;
    let (is_in, operands) = (|list| is_among(command, list), &args[1..]);
    Verdict::Breaks(match command {
        // Libraries send a bare INFO as they connect, so only this section counts.
        "info" if operands.iter().any(|it| it.eq_ignore_ascii_case(b"keyspace")) => OneNode,
        "select" if args[1] != "0" => OtherDatabase,
        "swapdb" => OtherDatabase,
        "subscribe" if operands.iter().any(|it| it.starts_with(b"__key")) => KeyspaceEvents,
        "psubscribe" if operands.iter().any(|it| matches_events(it)) => KeyspaceEvents,
        // With a cluster client, the adapter of Socket.IO asks every node itself.
        "pubsub|numsub" if args.get(2).is_some_and(|it| it.starts_with(b"socket.io")) => {
            return Verdict::Works;
        }
        "wait" | "waitaof" => WaitAtOneNode,
        _ if is_in(OF_ALL_KEYS) => OneNode,
        _ if is_in(OF_SUBSCRIBERS) => SubscribersOfOneNode,
        _ if [OF_CONNECTION, OF_ANY_NODE, OF_CHANNELS, OF_SCRIPTS].into_iter().any(is_in) => {
            return Verdict::Works;
        }
        _ => return Verdict::Unknown,
    })
}

/// Whether a pattern of PSUBSCRIBE is meant for keyspace notifications, as `*:expired` is.
fn matches_events(pattern: &[u8]) -> bool {
    let names_them = pattern.starts_with(b"__key")
        || pattern.windows(8).any(|part| part == b"keyspace" || part == b"keyevent");
    let matches = |event| glob_matches(pattern, format!("__keyevent@0__:{event}").as_bytes());
    names_them || EVENTS.into_iter().any(matches)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_listed_command_exists_and_needs_no_key() {
        let works = [OF_CONNECTION, OF_ANY_NODE, OF_CHANNELS, OF_SCRIPTS];
        let names = works.into_iter().chain([OF_ALL_KEYS, OF_SUBSCRIBERS]);
        for name in names.flat_map(str::split_whitespace) {
            let words: Vec<Bytes> = name.split('|').map(|word| word.to_owned().into()).collect();
            let spec = crate::recording::rules::spec_of(&words).expect(name);
            assert_eq!(spec.keys_of(&words).next(), None, "{name}");
        }
    }
}
