//! The execution of MIGRATE: connecting, sending keys and reading replies (rules 3 to 5).

use bytes::{Bytes, BytesMut};
use hashslot_base::{ConnId, Span, slot_of_key};
use hashslot_store::{Context, Group, Reply, Role};

use super::ROWS;
use super::options::{After, Replace};
use super::progress::{Again, Answers, Broken, Migration, Stage};
use crate::io::fact::{Fact, MigrationFailure};
use crate::io::{Effect, Packet, Service};
use crate::server::connection::Conn;
use crate::server::mode::Mode;
use crate::server::process::stats::Stat;
use crate::server::{Refused, Server};

impl Server {
    /// Whether a key exists, deleting it if it has expired. Counts as a keyspace hit or miss.
    pub(super) fn has_key(&mut self, key: &Bytes) -> bool {
        let is_here = self.dump(key).is_some();
        self.stats.count(if is_here { Stat::Hits } else { Stat::Misses });
        is_here
    }

    pub(in crate::server) fn dump(&mut self, key: &Bytes) -> Option<Bytes> {
        let mut context = Context::new(self.now, Role::Master);
        let call = [Bytes::from_static(b"DUMP"), key.clone()];
        let outcome = hashslot_store::execute(&mut self.keyspace, &mut context, &call);
        self.also_propagate(outcome.propagate);
        match outcome.reply {
            Reply::Bulk(payload) => Some(payload),
            _ => None,
        }
    }

    /// Starts the first queued migration, reusing or opening a connection (rule 3).
    pub(super) fn begin_migration(&mut self, mode: &mut dyn Mode) {
        let now_s = self.now.seconds();
        let Some(migration) = self.migrations.queue.front_mut() else { return };
        migration.stage = Stage::Connecting;
        let (host, port) = (migration.call[1].clone(), migration.call[2].clone());
        let (ip, number, timeout) =
            (migration.order.ip, migration.order.port, migration.order.timeout);
        if let Some(conn) = self.migrations.targets.reuse(&host, &port, now_s) {
            return self.send_keys(mode, conn);
        }
        let Some(to) = ip else { return self.break_migration(mode, Broken::Connecting) };
        let conn = self.next_conn();
        self.conns.insert(conn, Conn::ToTarget);
        self.migrations.targets.add(conn, host, port, now_s);
        self.out.push(Effect::Connect { conn, to, port: number, service: Service::Client });
        self.wait_for(conn, timeout);
    }

    /// Sends AUTH, SELECT and all RESTORE-ASKING commands in one pipeline.
    pub(in crate::server) fn send_keys(&mut self, mode: &mut dyn Mode, conn: ConnId) {
        let Some(mut migration) = self.migrations.queue.pop_front() else { return };
        let Migration { order, keys, .. } = &mut migration;
        let mut bytes = BytesMut::new();
        let mut say = |call: &[Bytes]| bytes.extend_from_slice(&hashslot_store::encode_call(call));
        let mut before_keys = 0;
        if !order.auth.is_empty() {
            say(&[&[Bytes::from_static(b"AUTH")], &order.auth[..]].concat());
            before_keys += 1;
        }
        let known = self.migrations.targets.get_mut(conn).and_then(|target| target.database);
        if known != Some(order.database) {
            say(&[Bytes::from_static(b"SELECT"), order.database.to_string().into()]);
            before_keys += 1;
        }
        keys.retain(|key| match self.restore_call(key, order.replace) {
            Some(call) => {
                say(&call);
                true
            }
            None => false,
        });
        migration.stage = Stage::Sent;
        migration.answers = Answers { before_keys, ..Answers::default() };
        self.migrations.queue.push_front(migration);
        if !bytes.is_empty() {
            self.out.send(conn, Packet::Client(bytes.freeze()));
        }
        self.wait_or_finish(mode, conn);
    }

    /// Builds the RESTORE-ASKING command for a key; `None` if the key has expired meanwhile.
    fn restore_call(&mut self, key: &Bytes, replace: Replace) -> Option<Vec<Bytes>> {
        let expiry_ms = self.keyspace.expiry(key).map(|expiry| expiry.millis());
        let left_ms = expiry_ms.map(|expiry_ms| expiry_ms - self.now_ms() as i64);
        let payload = self.dump(key)?;
        let ttl_ms = left_ms.map_or(0, |left_ms| left_ms.max(1));
        let mut call = vec![
            Bytes::from_static(b"RESTORE-ASKING"),
            key.clone(),
            ttl_ms.to_string().into(),
            payload,
        ];
        if replace == Replace::Yes {
            call.push(Bytes::from_static(b"REPLACE"));
        }
        Some(call)
    }

    /// Handles reply bytes from the MIGRATE target (rule 4).
    pub(in crate::server) fn on_target_bytes(
        &mut self,
        mode: &mut dyn Mode,
        conn: ConnId,
        bytes: &Bytes,
    ) {
        let Some(target) = self.migrations.targets.get_mut(conn) else { return };
        target.input.extend_from_slice(bytes);
        let Some(migration) = self.migrations.queue.front_mut() else { return };
        let Migration { stage: Stage::Sent, answers, keys, .. } = migration else { return };
        while !answers.are_all(keys.len())
            && let Ok(Some(reply)) = hashslot_store::decode_reply(&mut target.input)
        {
            answers.take(reply, keys);
        }
        self.wait_or_finish(mode, conn);
    }

    fn wait_or_finish(&mut self, mode: &mut dyn Mode, conn: ConnId) {
        let Some(migration) = self.migrations.queue.front() else { return };
        if !migration.answers.are_all(migration.keys.len()) {
            return self.wait_for(conn, migration.order.timeout);
        }
        let error = migration.answers.error.clone();
        if let Some(target) = self.migrations.targets.get_mut(conn) {
            target.database = error.is_none().then_some(migration.order.database);
        }
        match error {
            None => self.end_migration(mode, Reply::ok(), None),
            Some(error) => {
                let reply = format!("ERR Target instance replied with error: {error}");
                self.end_migration(mode, Reply::error(reply), Some(MigrationFailure::Refused));
            }
        }
    }

    /// Handles a closed or refused connection to the target, retrying once (rule 5).
    pub(in crate::server) fn on_target_lost(
        &mut self,
        mode: &mut dyn Mode,
        conn: ConnId,
        refused: Refused,
    ) {
        self.conns.remove(conn);
        self.migrations.targets.remove(conn);
        let Some(migration) = self.migrations.queue.front_mut() else { return };
        if migration.again == Again::Yes && !migration.answers.has_any_about_keys() {
            migration.again = Again::No;
            return self.begin_migration(mode);
        }
        let broken = if refused == Refused::Yes { Broken::Writing } else { Broken::Reading };
        self.break_migration(mode, broken);
    }

    /// Handles a timeout on the target's connection. A connect timeout is followed by one more
    /// timeout for writing.
    pub(in crate::server) fn on_target_silent(&mut self, mode: &mut dyn Mode, conn: ConnId) {
        let broken = match self.migrations.queue.front_mut() {
            Some(Migration { stage: stage @ Stage::Connecting, order, .. }) => {
                *stage = Stage::Unanswered;
                let timeout = order.timeout;
                return self.wait_for(conn, timeout);
            }
            Some(Migration { stage: Stage::Unanswered, .. }) => Broken::Writing,
            Some(Migration { stage: Stage::Sent, .. }) | None => Broken::Reading,
        };
        self.close_target(conn);
        self.break_migration(mode, broken);
    }

    /// Blocks the whole process on `conn` for at most `span`.
    fn wait_for(&mut self, conn: ConnId, span: Span) {
        self.waits_for = Some((conn, span));
    }

    fn close_target(&mut self, conn: ConnId) {
        self.conns.remove(conn);
        self.migrations.targets.remove(conn);
        self.out.push(Effect::Close { conn });
    }

    fn break_migration(&mut self, mode: &mut dyn Mode, broken: Broken) {
        let (what, why) = match broken {
            Broken::Connecting => ("connecting to the client", MigrationFailure::Unreachable),
            Broken::Writing => ("writing to target instance", MigrationFailure::Unreachable),
            Broken::Reading => ("reading to target instance", MigrationFailure::Silent),
        };
        let said =
            self.migrations.queue.front().and_then(|migration| migration.answers.error.clone());
        let reply = match said {
            Some(error) => format!("ERR Target instance replied with error: {error}"),
            None => format!("IOERR error or timeout {what}"),
        };
        self.end_migration(mode, Reply::error(reply), Some(why));
    }

    /// Deletes the migrated keys, starts the next queued migration, and replies to the client.
    fn end_migration(
        &mut self,
        mode: &mut dyn Mode,
        reply: Reply,
        failure: Option<MigrationFailure>,
    ) {
        let Some(migration) = self.migrations.queue.pop_front() else { return };
        if reply.is_error() {
            self.stats.failed("migrate", &reply);
        }
        let Migration { client, call, order, keys, answers, since, .. } = migration;
        let slot = slot_of_key(keys.first().or(order.keys.first()).unwrap_or(&call[3]));
        let taken = answers.taken;
        let (to_port, count) = (order.port, taken.len() as u64);
        if let Some(why) = failure {
            self.out.note(Fact::MigrationFailed { slot, to_port, why });
        } else if order.after == After::Keep {
            self.out.note(Fact::KeysCopied { slot, to_port, count });
        }
        if order.after == After::Delete && count > 0 {
            let moved = self.out.begin(Fact::KeysMigrated { slot, to_port, count });
            let mut delete = vec![Bytes::from_static(b"DEL")];
            delete.extend(taken.iter().cloned());
            taken.iter().for_each(|key| drop(self.keyspace.remove(key)));
            self.tracking.begin_call(client);
            self.touch_keys(&taken);
            let gone = |key| (Group::Stream, key);
            self.blocked.touch(&taken.into_iter().map(gone).collect::<Vec<_>>());
            self.stats.changed(count);
            self.also_propagate(vec![delete.into()]);
            self.propagate_unit();
            self.out.end(moved);
        }
        self.slow_log.taken = self.now.since(since);
        self.log_if_slow(client, &ROWS[0].spec, &call);
        self.begin_migration(mode);
        self.finish_call(mode, client, &reply);
    }

    /// Closes the cached MIGRATE connections that have been idle for too long.
    pub(in crate::server) fn close_unused_targets(&mut self) {
        for conn in self.migrations.targets.unused(self.now.seconds()) {
            self.close_target(conn);
        }
    }
}
