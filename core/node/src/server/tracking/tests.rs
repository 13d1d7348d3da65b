//! Tests of invalidation messages, as clients see them.

use hashslot_base::ConnId;

use crate::server::test_client::Server;

/// Starts a server with a RESP3 client that tracks with the options `how`, and a second client.
fn tracking(how: &str) -> (Server, ConnId, ConnId) {
    let mut server = Server::start_alone();
    let (tracker, other) = (server.connect(), server.connect());
    server.ask(tracker, "HELLO 3");
    assert_eq!(server.ask(tracker, &format!("CLIENT TRACKING ON {how}")), "+OK\r\n");
    (server, tracker, other)
}

fn news(keys: &[&str]) -> String {
    let keys: String = keys.iter().map(|key| format!("${}\r\n{key}\r\n", key.len())).collect();
    let count = keys.matches('$').count();
    format!(">2\r\n$10\r\ninvalidate\r\n*{count}\r\n{keys}")
}

#[test]
fn who_fetched_a_key_is_told_once_that_it_changed() {
    let (mut server, tracker, other) = tracking("");
    server.ask(tracker, "MGET a b");
    for (call, heard) in [("SET a 1", news(&["a"])), ("SET a 2", String::new())] {
        server.ask(other, call);
        assert_eq!(server.heard(tracker), heard);
    }
    assert!(server.ask(other, "INFO stats").contains("tracking_total_keys:1\r\n"));
    server.ask(other, "FLUSHALL");
    assert_eq!(server.heard(tracker), ">2\r\n$10\r\ninvalidate\r\n_\r\n");
    assert!(server.ask(other, "INFO stats").contains("tracking_total_keys:0\r\n"));
}

/// The flush empties the tracking table; the next change must still send an invalidation.
#[test]
fn a_flush_hides_no_later_change() {
    let (mut server, tracker, other) = tracking("");
    server.ask(tracker, "GET a");
    server.ask(tracker, "CLIENT TRACKING OFF");
    server.ask(other, "FLUSHALL");
    server.ask(tracker, "CLIENT TRACKING ON BCAST");
    server.ask(other, "SET a 1");
    assert_eq!(server.heard(tracker), news(&["a"]));
}

#[test]
fn who_changes_a_key_hears_of_it_after_the_reply_or_not_at_all() {
    for (how, heard) in [("", news(&["a"])), ("NOLOOP", String::new())] {
        let (mut server, tracker, _) = tracking(how);
        server.ask(tracker, "GET a");
        assert_eq!(server.ask(tracker, "SET a 1"), format!("+OK\r\n{heard}"));
        server.ask(tracker, "GET a");
        server.ask(tracker, "MULTI");
        server.ask(tracker, "INCR a");
        server.ask(tracker, "PING");
        assert_eq!(server.ask(tracker, "EXEC"), format!("*2\r\n:2\r\n+PONG\r\n{heard}"));
    }
}

#[test]
fn only_chosen_keys_are_remembered() {
    for (how, choice, fetched, chosen) in
        [("OPTIN", "YES", "", "a"), ("OPTOUT", "NO", "a", ""), ("", "YES", "a", "a")]
    {
        let (mut server, tracker, other) = tracking(how);
        for (before, key) in
            [("PING".to_owned(), fetched), (format!("CLIENT CACHING {choice}"), chosen)]
        {
            server.ask(tracker, &before);
            server.ask(tracker, "GET a");
            server.ask(other, "SET a 1");
            let heard = if key.is_empty() { String::new() } else { news(&[key]) };
            assert_eq!(server.heard(tracker), heard, "{how} {before}");
        }
    }
}

#[test]
fn each_prefix_has_a_message_of_its_own() {
    let (mut server, tracker, other) = tracking("BCAST PREFIX a PREFIX b NOLOOP");
    server.ask(other, "MSET b1 1 a2 1 a1 1 c 1");
    assert_eq!(server.heard(tracker), news(&["a1", "a2"]) + &news(&["b1"]));
    assert_eq!(server.ask(tracker, "SET a1 2"), "+OK\r\n");
    assert_eq!(server.ask(tracker, "SET a1 2 PXAT 1"), "+OK\r\n");
    assert_eq!(server.ask(tracker, "GET a1"), format!("_\r\n{}", news(&["a1"])));
}

#[test]
fn a_client_of_resp2_has_another_one_listen() {
    let mut server = Server::start_alone();
    let (tracker, listener, other) = (server.connect(), server.connect(), server.connect());
    let id = server.ask(listener, "CLIENT ID");
    let id = id[1..].trim_end();
    server.ask(listener, "SUBSCRIBE __redis__:invalidate");
    server.ask(tracker, &format!("CLIENT TRACKING ON REDIRECT {id}"));
    server.ask(tracker, "GET a");
    server.ask(other, "SET a 1");
    let message = "*3\r\n$7\r\nmessage\r\n$20\r\n__redis__:invalidate\r\n*1\r\n$1\r\na\r\n";
    assert_eq!(server.heard(listener), message);
    server.ask(tracker, "HELLO 3");
    server.ask(tracker, "GET a");
    server.ask(listener, "QUIT");
    server.ask(other, "SET a 1");
    let broken = format!(">2\r\n$21\r\ntracking-redir-broken\r\n:{id}\r\n");
    assert_eq!(server.heard(tracker), broken);
    assert!(server.ask(tracker, "CLIENT INFO").contains(" flags=tR "));
}

#[test]
fn keys_beyond_the_limit_are_forgotten_and_told() {
    let (mut server, tracker, other) = tracking("");
    server.ask(tracker, "MGET a b c");
    server.ask(other, "CONFIG SET tracking-table-max-keys 1");
    server.ask(other, "PING");
    assert_eq!(server.heard(tracker), news(&["a"]) + &news(&["b"]));
}

#[test]
fn who_tracks_no_more_is_told_nothing() {
    for end in ["CLIENT TRACKING OFF", "RESET"] {
        let (mut server, tracker, other) = tracking("");
        server.ask(tracker, "GET a");
        server.ask(tracker, end);
        server.ask(other, "SET a 1");
        assert_eq!(server.heard(tracker), "", "{end}");
        assert!(server.ask(other, "INFO clients").contains("tracking_clients:0\r\n"));
    }
}
