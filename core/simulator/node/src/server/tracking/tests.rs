//! Tests of invalidation messages, as clients see them.

use hashslot_base::ConnId;

use crate::server::test_client::TestServer;

/// Starts a server with a RESP3 client that tracks with the options `how`, and a second client.
fn tracking(how: &str) -> (TestServer, ConnId, ConnId) {
    let mut server = TestServer::start_standalone();
    let (tracker, other) = (server.connect(), server.connect());
    server.send(tracker, "HELLO 3");
    assert_eq!(server.send(tracker, &format!("CLIENT TRACKING ON {how}")), "+OK\r\n");
    (server, tracker, other)
}

fn invalidation(keys: &[&str]) -> String {
    let keys: String = keys.iter().map(|key| format!("${}\r\n{key}\r\n", key.len())).collect();
    let count = keys.matches('$').count();
    format!(">2\r\n$10\r\ninvalidate\r\n*{count}\r\n{keys}")
}

#[test]
fn a_reader_gets_one_invalidation() {
    let (mut server, tracker, other) = tracking("");
    server.send(tracker, "MGET a b");
    for (call, heard) in [("SET a 1", invalidation(&["a"])), ("SET a 2", String::new())] {
        server.send(other, call);
        assert_eq!(server.output(tracker), heard);
    }
    assert!(server.send(other, "INFO stats").contains("tracking_total_keys:1\r\n"));
    server.send(other, "FLUSHALL");
    assert_eq!(server.output(tracker), ">2\r\n$10\r\ninvalidate\r\n_\r\n");
    assert!(server.send(other, "INFO stats").contains("tracking_total_keys:0\r\n"));
}

/// The flush empties the tracking table; the next change must still send an invalidation.
#[test]
fn a_flush_hides_no_later_change() {
    let (mut server, tracker, other) = tracking("");
    server.send(tracker, "GET a");
    server.send(tracker, "CLIENT TRACKING OFF");
    server.send(other, "FLUSHALL");
    server.send(tracker, "CLIENT TRACKING ON BCAST");
    server.send(other, "SET a 1");
    assert_eq!(server.output(tracker), invalidation(&["a"]));
}

#[test]
fn own_writes_invalidate_after_the_reply_unless_noloop() {
    for (how, heard) in [("", invalidation(&["a"])), ("NOLOOP", String::new())] {
        let (mut server, tracker, _) = tracking(how);
        server.send(tracker, "GET a");
        assert_eq!(server.send(tracker, "SET a 1"), format!("+OK\r\n{heard}"));
        server.send(tracker, "GET a");
        server.send(tracker, "MULTI");
        server.send(tracker, "INCR a");
        server.send(tracker, "PING");
        assert_eq!(server.send(tracker, "EXEC"), format!("*2\r\n:2\r\n+PONG\r\n{heard}"));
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
            server.send(tracker, &before);
            server.send(tracker, "GET a");
            server.send(other, "SET a 1");
            let heard = if key.is_empty() { String::new() } else { invalidation(&[key]) };
            assert_eq!(server.output(tracker), heard, "{how} {before}");
        }
    }
}

#[test]
fn each_prefix_has_a_message_of_its_own() {
    let (mut server, tracker, other) = tracking("BCAST PREFIX a PREFIX b NOLOOP");
    server.send(other, "MSET b1 1 a2 1 a1 1 c 1");
    assert_eq!(server.output(tracker), invalidation(&["a1", "a2"]) + &invalidation(&["b1"]));
    assert_eq!(server.send(tracker, "SET a1 2"), "+OK\r\n");
    assert_eq!(server.send(tracker, "SET a1 2 PXAT 1"), "+OK\r\n");
    assert_eq!(server.send(tracker, "GET a1"), format!("_\r\n{}", invalidation(&["a1"])));
}

#[test]
fn a_client_of_resp2_has_another_one_listen() {
    let mut server = TestServer::start_standalone();
    let (tracker, listener, other) = (server.connect(), server.connect(), server.connect());
    let id = server.send(listener, "CLIENT ID");
    let id = id[1..].trim_end();
    server.send(listener, "SUBSCRIBE __redis__:invalidate");
    server.send(tracker, &format!("CLIENT TRACKING ON REDIRECT {id}"));
    server.send(tracker, "GET a");
    server.send(other, "SET a 1");
    let message = "*3\r\n$7\r\nmessage\r\n$20\r\n__redis__:invalidate\r\n*1\r\n$1\r\na\r\n";
    assert_eq!(server.output(listener), message);
    server.send(tracker, "HELLO 3");
    server.send(tracker, "GET a");
    server.send(listener, "QUIT");
    server.send(other, "SET a 1");
    let broken = format!(">2\r\n$21\r\ntracking-redir-broken\r\n:{id}\r\n");
    assert_eq!(server.output(tracker), broken);
    assert!(server.send(tracker, "CLIENT INFO").contains(" flags=tR "));
}

#[test]
fn keys_beyond_the_limit_are_invalidated() {
    let (mut server, tracker, other) = tracking("");
    server.send(tracker, "MGET a b c");
    server.send(other, "CONFIG SET tracking-table-max-keys 1");
    server.send(other, "PING");
    assert_eq!(server.output(tracker), invalidation(&["a"]) + &invalidation(&["b"]));
}

#[test]
fn tracking_off_stops_invalidations() {
    for end in ["CLIENT TRACKING OFF", "RESET"] {
        let (mut server, tracker, other) = tracking("");
        server.send(tracker, "GET a");
        server.send(tracker, end);
        server.send(other, "SET a 1");
        assert_eq!(server.output(tracker), "", "{end}");
        assert!(server.send(other, "INFO clients").contains("tracking_clients:0\r\n"));
    }
}
