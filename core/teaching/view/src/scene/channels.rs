//! The channels layer: Pub/Sub subscribers, and the pending entries of consumer groups.

use bytes::Bytes;
use hashslot_base::quote_arg;
use hashslot_store::{Keyspace, Reply};
use serde::{Deserialize, Serialize};

use super::Subject;
use super::keys::Followed;
use crate::preview::{query, texts};

/// One node's Pub/Sub subscribers and stream consumer groups, for display.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Channels {
    /// Each channel with its number of subscribers on this node.
    pub subscribed: Vec<(String, usize)>,
    /// The first few consumer groups of the streams that the lesson names or clients have used.
    pub groups: Vec<ConsumerGroup>,
}

/// A stream's consumer group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConsumerGroup {
    /// The stream's key.
    pub stream: String,
    /// The group's name.
    pub name: String,
    /// The first few entries of the pending entries list, as `(entry id, consumer name)`.
    pub pending: Vec<(String, String)>,
}

const SHOWN_MAX: usize = 3;

pub(super) fn of(followed: &Followed, subject: &Subject) -> Channels {
    let keyspace = subject.server.node.keyspace();
    let is_stream =
        |key: &&Bytes| keyspace.get_stored(key).is_some_and(|value| value.type_name() == "stream");
    let groups = followed.keys.iter().filter(is_stream).flat_map(|key| groups(keyspace, key));
    let channels = subject.gauges.channels.iter().take(SHOWN_MAX);
    Channels {
        subscribed: channels.map(|(name, count)| (quote_arg(name), *count)).collect(),
        groups: groups.take(SHOWN_MAX).collect(),
    }
}

fn groups(keyspace: &Keyspace, key: &Bytes) -> Vec<ConsumerGroup> {
    let group = |info: &Reply| {
        let (Reply::Map(fields) | Reply::Table(fields)) = info else { return None };
        let (_, Reply::Bulk(name)) = fields.first()? else { return None };
        let pending = query(keyspace, &[b"XPENDING", key, name, b"-", b"+", b"4"]);
        let pair = |entry: &Reply| {
            let mut texts = texts(entry).into_iter();
            texts.next().zip(texts.next())
        };
        let pending = items(&pending).iter().filter_map(pair).collect();
        Some(ConsumerGroup { stream: quote_arg(key), name: quote_arg(name), pending })
    };
    items(&query(keyspace, &[b"XINFO", b"GROUPS", key])).iter().filter_map(group).collect()
}

fn items(reply: &Reply) -> &[Reply] {
    match reply {
        Reply::Array(items) => items,
        _ => &[],
    }
}
