//! Clients blocked on keys: BLPOP and the other blocking commands.
//!
//! The rule (Redis 7.0, `blocked.c: handleClientsBlockedOnKeys`, `timeout.c:
//! clientsCronHandleTimeout`, `cluster.c: clusterRedirectBlockedClientIfNeeded`):
//! 1. After a command and all its effects, the keys it made ready are handled in order. The clients
//!    blocked on each key are served first come, first served, while the key has data for them.
//! 2. The non-blocking equivalent of the command is propagated to replicas.
//! 3. Ten times a second the node checks that it still serves the key. If not, the client is
//!    redirected to the new owner.
//! 4. Inside a transaction a command never blocks: it replies as if it had timed out.
//!
//! How we differ: the blocked command itself is re-executed for the ready key, whereas Redis has a
//! function per data type. `Waits` describes the differences.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Group, Reply, Row, Waits};

use super::{Awaits, Waiting};
use crate::server::client::Call;
use crate::server::mode::Mode;
use crate::server::{Server, tracking};

/// A command that is blocked on keys.
#[derive(Clone, Debug)]
pub(in crate::server) struct Awaited {
    row: &'static Row,
    /// The arguments as the client sent them.
    args: Call,
    waits: Waits,
}

impl Awaited {
    /// The name of the blocked command.
    pub fn command(&self) -> &'static str {
        self.row.name
    }

    pub fn group(&self) -> Group {
        self.row.group
    }

    /// The table entry and arguments of the blocked command.
    pub fn call(&self) -> (&'static Row, &[Bytes]) {
        (self.row, &self.args)
    }

    pub fn is_for(&self, key: &Bytes) -> bool {
        self.waits.keys.contains(key)
    }
}

impl Server {
    /// Blocks a client whose command found no data (`blockForKeys`).
    pub(in crate::server) fn await_keys(
        &mut self,
        conn: ConnId,
        (row, args): (&'static Row, &Call),
        waits: Waits,
    ) {
        let until_ms = waits.until_ms.unwrap_or(0);
        let awaits = Awaits::Keys(Box::new(Awaited { row, args: args.clone(), waits }));
        self.blocked.add(Waiting { conn, until_ms, awaits });
    }

    /// Serves the clients blocked on keys that became ready (rules 1 and 2).
    pub(in crate::server) fn serve_ready_keys(&mut self) {
        while let Some(key) = self.blocked.next_ready() {
            let for_it = self.blocked.for_keys().filter(|(_, awaited)| awaited.is_for(&key));
            let for_it: Vec<(ConnId, Awaited)> =
                for_it.map(|(conn, awaited)| (conn, awaited.clone())).collect();
            for (conn, Awaited { row, args, waits }) in for_it {
                let mut context = self.call_context();
                context.woken_by = Some(key.clone());
                self.tracking.begin_call(conn);
                let outcome = row.execute(&mut self.keyspace, &mut context, &waits.again);
                if outcome.waits.is_some() {
                    self.end_context(context);
                    tracking::end_call(self);
                    continue;
                }
                let reply = self.take_outcome(outcome);
                if reply.is_error() {
                    self.stats.failed(row.name, &reply);
                }
                self.end_context(context);
                self.propagate_unit();
                self.wake_with(conn, &reply);
                self.log_if_slow(conn, row, &args);
                tracking::end_call(self);
            }
        }
    }

    /// Unblocks, with a redirection error, the clients blocked on keys that this node no longer
    /// serves (rule 3).
    pub fn turn_waiting_clients_away(&mut self, mode: &dyn Mode) {
        let errors = self.blocked.for_keys().filter_map(|(conn, awaited)| {
            let key = awaited.waits.keys.first()?;
            Some((conn, mode.turns_away(self, conn, &awaited.row.spec, key)?))
        });
        for (conn, error) in errors.collect::<Vec<(ConnId, Reply)>>() {
            self.wake_with(conn, &error);
        }
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::ConnId;

    use crate::server::test_client::Server;

    const NOTHING: &str = "*-1\r\n";

    /// Connects one blocked client per command in `calls`, plus one client that is not blocked.
    fn waiting<const N: usize>(server: &mut Server, calls: [&str; N]) -> ([ConnId; N], ConnId) {
        let clients = calls.map(|call| {
            let client = server.connect();
            assert_eq!(server.ask(client, call), "", "{call}");
            client
        });
        (clients, server.connect())
    }

    #[test]
    fn who_waits_longest_is_served_first() {
        let mut server = Server::start_alone();
        let calls = ["BLPOP k 1", "BZPOPMIN k 0", "BLPOP other k 0", "BLPOP k 0"];
        let ([first, zset, second, third], writer) = waiting(&mut server, calls);
        server.ask(writer, "RPUSH k a b");
        assert_eq!(server.heard(first), "*2\r\n$1\r\nk\r\n$1\r\na\r\n");
        assert_eq!(server.heard(second), "*2\r\n$1\r\nk\r\n$1\r\nb\r\n");
        assert_eq!(server.ask(writer, "EXISTS k"), ":0\r\n");
        server.ask(writer, "ZADD k 1 m");
        assert_eq!(server.heard(zset), "*3\r\n$1\r\nk\r\n$1\r\nm\r\n$1\r\n1\r\n");
        assert_eq!(server.heard(third), "");
    }

    #[test]
    fn who_is_woken_in_vain_keeps_its_place_and_its_time() {
        let mut server = Server::start_alone();
        let ([brief, first, second], writer) =
            waiting(&mut server, ["BLMOVE k to LEFT LEFT 1", "BLPOP k 0", "BLPOP k 0"]);
        server.wait(900);
        for call in ["MULTI", "RPUSH k a", "DEL k", "EXEC"] {
            server.ask(writer, call);
        }
        server.wait(200);
        assert_eq!(server.heard(brief), NOTHING);
        server.ask(writer, "RPUSH k a");
        assert_eq!(server.heard(first), "*2\r\n$1\r\nk\r\n$1\r\na\r\n");
        assert_eq!(server.heard(second), "");
    }

    #[test]
    fn what_is_moved_serves_who_waits_for_it() {
        let mut server = Server::start_alone();
        let calls = ["BLPOP c 0", "BRPOPLPUSH b c 0", "BLMOVE a b LEFT LEFT 0"];
        let ([last, ..], writer) = waiting(&mut server, calls);
        server.ask(writer, "RPUSH a x");
        assert_eq!(server.heard(last), "*2\r\n$1\r\nc\r\n$1\r\nx\r\n");
        assert_eq!(server.ask(writer, "DBSIZE"), ":0\r\n");
    }

    #[test]
    fn a_move_to_no_list_is_an_error_also_later() {
        let mut server = Server::start_alone();
        let ([mover], writer) = waiting(&mut server, ["BLMOVE a b LEFT LEFT 0"]);
        server.ask(writer, "SET b text");
        server.ask(writer, "RPUSH a x");
        assert!(server.heard(mover).starts_with("-WRONGTYPE "));
        assert_eq!(server.ask(writer, "LLEN a"), ":1\r\n");
    }

    #[test]
    fn a_consumer_learns_that_its_stream_or_group_is_gone() {
        let gone = "-UNBLOCKED the stream key no longer exists\r\n";
        let no_group =
            "-NOGROUP the consumer group this client was blocked on no longer exists\r\n";
        for (call, told) in [
            ("DEL s", gone),
            ("SET s text", gone),
            ("SET s text KEEPTTL", gone),
            ("RENAME s other", gone),
            ("FLUSHALL", gone),
            ("PEXPIRE s 1", gone),
            ("XGROUP DESTROY s g", no_group),
            ("XGROUP DESTROY s other", ""),
            ("XTRIM s MAXLEN 0", ""),
        ] {
            let mut server = Server::start_alone();
            let writer = server.connect();
            server.ask(writer, "XGROUP CREATE s g $ MKSTREAM");
            let wait = "XREADGROUP GROUP g me BLOCK 0 STREAMS s >";
            let ([consumer, reader], _) = waiting(&mut server, [wait, "XREAD BLOCK 0 STREAMS s $"]);
            server.ask(writer, call);
            server.wait(200);
            assert_eq!(server.heard(consumer), told, "{call}");
            assert_eq!(server.heard(reader), "", "{call}");
        }
    }

    #[test]
    fn only_a_new_entry_wakes_who_reads_a_stream() {
        let mut server = Server::start_alone();
        let writer = server.connect();
        server.ask(writer, "XADD s 5 f v");
        server.ask(writer, "XDEL s 5");
        let ([reader], _) = waiting(&mut server, ["XREAD BLOCK 0 STREAMS s 1"]);
        server.ask(writer, "XSETID s 7");
        server.ask(writer, "XGROUP CREATE s g $");
        assert_eq!(server.heard(reader), "");
        server.ask(writer, "XADD s 8 f v");
        assert!(server.heard(reader).contains("8-0"));
    }

    #[test]
    fn nobody_waits_inside_of_a_transaction() {
        let mut server = Server::start_alone();
        let client = server.connect();
        for call in ["MULTI", "BLPOP k 0", "BLMOVE k l LEFT LEFT 0", "BZPOPMIN k 0"] {
            server.ask(client, call);
        }
        assert_eq!(server.ask(client, "EXEC"), "*3\r\n*-1\r\n$-1\r\n*-1\r\n");
    }
}
