//! Pub/sub: subscriptions and message delivery.
//!
//! The problem: a client subscribes at the node it is connected to, but a message may be published
//! at any node. The idea: every node broadcasts every message, and each delivers it to its own
//! clients. That cost grows with the number of nodes, so there are also *shard channels*: they hash
//! to a slot like keys, only that slot's shard serves them, and their messages stay within it.
//!
//! The rule (Redis 7.0, `pubsub.c: pubsubSubscribeChannel, pubsubPublishMessageInternal,
//! pubsubUnsubscribeAllChannels`, `cluster.c: clusterPropagatePublish, removeChannelsInSlot`): a
//! message is delivered locally first, to channel subscribers and then to matching pattern
//! subscribers, and only then sent to other nodes over this node's outbound links. The reply counts
//! only local receivers. A message is a push in RESP3 and an array in RESP2, and is delivered
//! regardless of CLIENT REPLY. Nothing is stored: a disconnected client misses it. When a slot
//! leaves the shard, the subscribers of its channels are unsubscribed and notified.
//!
//! How we differ: where Redis uses hash table order (patterns at delivery, channels in PUBSUB
//! CHANNELS, UNSUBSCRIBE without arguments), names are sorted or in subscription order.

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_base::{ConnId, Slot, SlotSet, slot_of_key};
use hashslot_store::{Protocol, Reply, glob_matches};

use super::Server;
use super::mode::Reach;
use crate::io::bus_message::Publication;
use crate::io::fact::Fact;

/// The kind of a subscription: channel, pattern or shard channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Channel,
    Pattern,
    Shard,
}

impl Kind {
    /// Returns the prefix of `subscribe`, `unsubscribe` and `message` for this kind.
    const fn prefix(self) -> &'static str {
        match self {
            Kind::Channel => "",
            Kind::Pattern => "p",
            Kind::Shard => "s",
        }
    }
}

/// The subscriptions of a node, indexed by name and by client.
#[derive(Clone, Debug, Default)]
pub(super) struct PubSub {
    /// The subscribers by kind and name, in subscription order.
    listeners: [BTreeMap<Bytes, Vec<ConnId>>; 3],
    /// The subscribed names by client and kind, in subscription order.
    names: BTreeMap<ConnId, [Vec<Bytes>; 3]>,
}

impl PubSub {
    /// Whether a client has any subscription.
    pub(super) fn listens(&self, conn: ConnId) -> bool {
        self.names.contains_key(&conn)
    }

    /// Returns the number of subscribers of a channel or pattern.
    pub(super) fn count(&self, kind: Kind, name: &[u8]) -> usize {
        self.listeners[kind as usize].get(name).map_or(0, Vec::len)
    }

    /// Iterates over the names that have at least one subscriber.
    pub(super) fn active(&self, kind: Kind) -> impl ExactSizeIterator<Item = &Bytes> {
        self.listeners[kind as usize].keys()
    }

    /// Returns the number of a client's subscriptions of one kind.
    pub(super) fn own(&self, conn: ConnId, kind: Kind) -> usize {
        self.names.get(&conn).map_or(0, |names| names[kind as usize].len())
    }

    pub(super) fn subscribe(&mut self, conn: ConnId, kind: Kind, name: &Bytes) {
        let names = &mut self.names.entry(conn).or_default()[kind as usize];
        if !names.contains(name) {
            names.push(name.clone());
            self.listeners[kind as usize].entry(name.clone()).or_default().push(conn);
        }
    }

    pub(super) fn unsubscribe(&mut self, conn: ConnId, kind: Kind, name: &[u8]) {
        let listeners = &mut self.listeners[kind as usize];
        if let Some(list) = listeners.get_mut(name) {
            list.retain(|&listener| listener != conn);
            if list.is_empty() {
                listeners.remove(name);
            }
        }
        let Some(names) = self.names.get_mut(&conn) else { return };
        names[kind as usize].retain(|known| known != name);
        if names.iter().all(Vec::is_empty) {
            self.names.remove(&conn);
        }
    }

    /// Returns the names of one kind to which a client is subscribed.
    pub(super) fn names_of(&self, conn: ConnId, kind: Kind) -> Vec<Bytes> {
        self.names.get(&conn).map_or_else(Vec::new, |names| names[kind as usize].clone())
    }

    /// Removes all subscriptions of a client without notifying it.
    pub(super) fn forget(&mut self, conn: ConnId) {
        for kind in [Kind::Channel, Kind::Pattern, Kind::Shard] {
            for name in self.names_of(conn, kind) {
                self.unsubscribe(conn, kind, &name);
            }
        }
    }

    /// Returns the receivers of a publication, each with its message, in delivery order.
    fn audience(&self, kind: Kind, said: &Publication) -> Vec<(ConnId, Reply)> {
        let (channel, message) = (&said.channel, &said.message);
        let own = self.listeners[kind as usize].get(channel).into_iter().flatten();
        let heard = push([text(kind, "message"), bulk(channel), bulk(message)]);
        let mut audience: Vec<_> = own.map(|&conn| (conn, heard.clone())).collect();
        if kind == Kind::Channel {
            let patterns = self.listeners[Kind::Pattern as usize].iter();
            for (pattern, list) in patterns.filter(|(pattern, _)| glob_matches(pattern, channel)) {
                let parts = [bulk(pattern), bulk(channel), bulk(message)];
                let heard = [text(Kind::Pattern, "message")].into_iter().chain(parts);
                let heard = Reply::Push(heard.collect());
                audience.extend(list.iter().map(|&conn| (conn, heard.clone())));
            }
        }
        audience
    }
}

fn text(kind: Kind, word: &str) -> Reply {
    Reply::bulk(format!("{}{word}", kind.prefix()))
}

fn bulk(bytes: &Bytes) -> Reply {
    Reply::Bulk(bytes.clone())
}

fn push<const N: usize>(parts: [Reply; N]) -> Reply {
    Reply::Push(parts.into())
}

impl Server {
    /// Subscribes a client and sends the confirmation.
    pub(super) fn subscribe(&mut self, conn: ConnId, kind: Kind, name: &Bytes) {
        self.pubsub.subscribe(conn, kind, name);
        self.confirm(conn, kind, "subscribe", bulk(name));
    }

    /// Unsubscribes a client and sends the confirmation, even if it was not subscribed.
    pub(super) fn unsubscribe(&mut self, conn: ConnId, kind: Kind, name: &Bytes) {
        self.pubsub.unsubscribe(conn, kind, name);
        self.confirm(conn, kind, "unsubscribe", bulk(name));
    }

    /// Ends all of a client's subscriptions of one kind. Sends a confirmation even if there were
    /// none.
    pub(super) fn unsubscribe_all(&mut self, conn: ConnId, kind: Kind) {
        let names = self.pubsub.names_of(conn, kind);
        names.iter().for_each(|name| self.unsubscribe(conn, kind, name));
        if names.is_empty() {
            self.confirm(conn, kind, "unsubscribe", Reply::Null);
        }
    }

    /// Sends a subscribe or unsubscribe confirmation with the subscription count. Channels and
    /// patterns are counted together.
    fn confirm(&mut self, conn: ConnId, kind: Kind, word: &str, name: Reply) {
        let own = |kind| self.pubsub.own(conn, kind);
        let count = match kind {
            Kind::Shard => own(Kind::Shard),
            Kind::Channel | Kind::Pattern => own(Kind::Channel) + own(Kind::Pattern),
        };
        self.send_to_client(conn, &push([text(kind, word), name, Reply::Integer(count as i64)]));
    }

    /// Delivers a message to local subscribers. Returns the number of receivers.
    pub fn deliver(&mut self, reach: Reach, said: &Publication) -> usize {
        let kind = match reach {
            Reach::Everybody => Kind::Channel,
            Reach::Shard => Kind::Shard,
        };
        let audience = self.pubsub.audience(kind, said);
        for (conn, heard) in &audience {
            self.send_to_client(*conn, heard);
        }
        audience.len()
    }

    /// Unsubscribes all clients from the shard channels of slots that left the shard.
    pub fn close_shard_channels(&mut self, left: &SlotSet) {
        let gone = |name: &&Bytes| left.contains(slot_of_key(name));
        let gone: Vec<Bytes> = self.pubsub.active(Kind::Shard).filter(gone).cloned().collect();
        for name in &gone {
            let listeners = self.pubsub.listeners[Kind::Shard as usize].get(name);
            for conn in listeners.cloned().unwrap_or_default() {
                self.unsubscribe(conn, Kind::Shard, name);
            }
        }
        if let Some(first) = gone.first() {
            let (count, slot): (usize, Slot) = (gone.len(), slot_of_key(first));
            self.out.note(Fact::ShardChannelsClosed { count: count as u64, slot });
        }
    }

    /// Whether a client is a RESP2 subscriber, which cannot distinguish messages from replies.
    pub(super) fn is_in_subscribed_context(&self, conn: ConnId) -> bool {
        self.pubsub.listens(conn)
            && self.client(conn).is_some_and(|client| client.protocol == Protocol::Resp2)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(text: &'static str) -> Bytes {
        Bytes::from_static(text.as_bytes())
    }

    #[test]
    fn a_client_that_ended_all_its_subscriptions_listens_no_more() {
        let mut pubsub = PubSub::default();
        let conn = ConnId(1);
        pubsub.subscribe(conn, Kind::Channel, &name("a"));
        pubsub.subscribe(conn, Kind::Channel, &name("a"));
        pubsub.subscribe(conn, Kind::Pattern, &name("a*"));
        assert_eq!(pubsub.count(Kind::Channel, b"a"), 1);
        pubsub.unsubscribe(conn, Kind::Channel, b"a");
        assert!(pubsub.listens(conn));
        assert_eq!(pubsub.active(Kind::Channel).len(), 0);
        pubsub.unsubscribe(conn, Kind::Pattern, b"a*");
        assert!(!pubsub.listens(conn));
    }

    #[test]
    fn a_channel_is_heard_before_patterns_and_twice_by_who_has_both() {
        let mut pubsub = PubSub::default();
        for (conn, kind, of) in [
            (1, Kind::Pattern, "n*"),
            (2, Kind::Channel, "news"),
            (1, Kind::Channel, "news"),
            (3, Kind::Shard, "news"),
            (4, Kind::Pattern, "old*"),
        ] {
            pubsub.subscribe(ConnId(conn), kind, &name(of));
        }
        let said = Publication { channel: name("news"), message: name("x") };
        let heard = |kind| pubsub.audience(kind, &said).into_iter().map(|(conn, _)| conn.0);
        assert_eq!(heard(Kind::Channel).collect::<Vec<_>>(), [2, 1, 1]);
        assert_eq!(heard(Kind::Shard).collect::<Vec<_>>(), [3]);
    }

    #[test]
    fn a_forgotten_client_leaves_nothing_behind() {
        let mut pubsub = PubSub::default();
        for kind in [Kind::Channel, Kind::Pattern, Kind::Shard] {
            pubsub.subscribe(ConnId(1), kind, &name("a"));
            pubsub.subscribe(ConnId(2), kind, &name("a"));
        }
        pubsub.forget(ConnId(1));
        for kind in [Kind::Channel, Kind::Pattern, Kind::Shard] {
            assert_eq!((pubsub.count(kind, b"a"), pubsub.own(ConnId(2), kind)), (1, 1));
        }
        assert!(!pubsub.listens(ConnId(1)));
    }
}
