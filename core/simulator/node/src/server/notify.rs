//! Keyspace notifications.
//!
//! The rule (Redis 7.0, `notify.c: notifyKeyspaceEvent`): an event of a class enabled in
//! `notify-keyspace-events` is published on the key's channel with the event name as the message,
//! and on the event's channel with the key as the message, if the setting enables them.
//! Notifications are local to the node: to see all keys of a cluster, a client must subscribe at
//! every master.

use bytes::Bytes;
use hashslot_store::{EventClasses, KeyEvent};

use super::Server;
use super::mode::PublishScope;
use crate::io::bus_message::Publication;

impl Server {
    /// Publishes `events` on the enabled keyspace and keyevent channels.
    pub(super) fn notify_keyspace_events(&mut self, events: Vec<KeyEvent>) {
        let enabled = self.config.event_classes();
        for KeyEvent { name, key, .. } in events {
            let name = Bytes::from_static(name.as_bytes());
            let channels = [
                (EventClasses::BY_KEY, "__keyspace@0__:", &key, &name),
                (EventClasses::BY_EVENT, "__keyevent@0__:", &name, &key),
            ];
            for (_, prefix, about, message) in
                channels.into_iter().filter(|&(class, ..)| enabled.any(class))
            {
                let channel = Bytes::from([prefix.as_bytes(), about].concat());
                self.publish_locally(
                    PublishScope::Everybody,
                    &Publication { channel, message: message.clone() },
                );
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    #[test]
    fn events_are_published_as_the_setting_says() {
        let mut server = TestServer::start_standalone();
        let (listener, client) = (server.connect(), server.connect());
        server.send(listener, "PSUBSCRIBE __key*");
        server.send(client, "SET a 1");
        assert_eq!(server.send(client, "CONFIG SET notify-keyspace-events KEx"), "+OK\r\n");
        server.send(client, "SET b 1 PXAT 1");
        server.send(client, "GET b");
        let heard = server.output(listener);
        assert!(!heard.contains("\r\na\r\n"), "{heard}");
        for part in ["__keyspace@0__:b\r\n$7\r\nexpired", "__keyevent@0__:expired\r\n$1\r\nb"] {
            assert!(heard.contains(part), "{heard}");
        }
    }
}
