//! Blocked clients: who waits, for what, and until when.
//!
//! The rule (Redis 7.0, `blocked.c`, `timeout.c: handleBlockedClientsTimeout`):
//! 1. A client waits for replicas to have its writes (`wait`), or for a key to have something for
//!    it (`await_keys`). It reads nothing meanwhile. Times are looked at whenever the node wakes.
//! 2. CLIENT UNBLOCK wakes it as if its time were over, or with an error; either counts as a call
//!    that failed.
//! 3. When the node begins to follow a master, whoever is blocked gets an error and is
//!    disconnected: what it waits for will not come. Calls that a pause put off are not meant.

use std::collections::VecDeque;

use bytes::Bytes;

use super::Server;
use super::await_keys::Awaited;
use super::client::{Call, Serving};
use super::commands::wrong_subcommand;
use super::replication::Replication;
use crate::data::{self, Flags, Group, Reply, Waits};
use crate::words::ConnId;

/// A client that waits.
#[derive(Clone, Debug)]
pub(super) struct Waiting {
    pub conn: ConnId,
    /// 0 or less: without end.
    pub until_ms: i64,
    pub awaits: Awaits,
}

/// What a client waits for.
#[derive(Clone, Debug)]
pub(super) enum Awaits {
    /// So many replicas that have the stream up to here.
    Acks {
        replicas: i64,
        offset: u64,
    },
    /// The same before this call runs.
    Confirmation {
        replicas: usize,
        offset: u64,
        call: Call,
    },
    Keys(Box<Awaited>),
}

impl Awaits {
    /// The name of the command that waits.
    fn command(&self) -> &'static str {
        match self {
            Awaits::Acks { .. } => "wait",
            Awaits::Confirmation { .. } => "cluster|setslot",
            Awaits::Keys(awaited) => awaited.command(),
        }
    }
}

/// Who is blocked, in the order in which it began.
#[derive(Clone, Debug, Default)]
pub(super) struct Blocked {
    list: Vec<Waiting>,
    /// Keys that changed while somebody waits for them.
    ready: VecDeque<Bytes>,
    /// Whose call the replicas have: it comes again, and runs.
    confirmed: Vec<ConnId>,
}

impl Blocked {
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// How many do not wait for ever.
    pub fn timed(&self) -> usize {
        self.list.iter().filter(|waiting| waiting.until_ms > 0).count()
    }

    pub fn add(&mut self, waiting: Waiting) {
        self.list.push(waiting);
    }

    pub fn forget(&mut self, conn: ConnId) {
        self.list.retain(|waiting| waiting.conn != conn);
        self.take_confirmed(conn);
    }

    /// The calls that enough replicas have, with their clients, which wait no longer.
    pub fn confirmed(&mut self, replication: &Replication) -> Vec<(ConnId, Call)> {
        let mut confirmed = Vec::new();
        self.list.retain(|waiting| match &waiting.awaits {
            Awaits::Confirmation { replicas, offset, call }
                if replication.acked_by(*offset) >= *replicas =>
            {
                confirmed.push((waiting.conn, call.clone()));
                false
            }
            _ => true,
        });
        self.confirmed.extend(confirmed.iter().map(|(conn, _)| *conn));
        confirmed
    }

    /// Whether the call that a client makes is one that the replicas have.
    pub fn take_confirmed(&mut self, conn: ConnId) -> bool {
        let before = self.confirmed.len();
        self.confirmed.retain(|&other| other != conn);
        self.confirmed.len() < before
    }

    pub(super) fn find(&self, conn: ConnId) -> Option<&Waiting> {
        self.list.iter().find(|waiting| waiting.conn == conn)
    }

    /// Those who wait for keys, each with its client.
    pub fn for_keys(&self) -> impl Iterator<Item = (ConnId, &Awaited)> {
        self.list.iter().filter_map(|waiting| match &waiting.awaits {
            Awaits::Keys(awaited) => Some((waiting.conn, &**awaited)),
            Awaits::Acks { .. } | Awaits::Confirmation { .. } => None,
        })
    }

    /// Keys may have something for calls of these groups. If none of a group waits, whatever for,
    /// nobody looks at its keys (`blocked.c: signalKeyAsReady`).
    pub fn touch(&mut self, ready: &[(Group, Bytes)]) {
        if self.list.is_empty() {
            return;
        }
        for (group, key) in ready {
            let waits = self.for_keys().any(|(_, awaited)| awaited.group() == *group);
            let is_awaited = waits && self.for_keys().any(|(_, awaited)| awaited.is_for(key));
            if is_awaited && !self.ready.contains(key) {
                self.ready.push_back(key.clone());
            }
        }
    }

    pub fn next_ready(&mut self) -> Option<Bytes> {
        self.ready.pop_front()
    }
}

/// CLIENT UNBLOCK (rule 2).
pub(super) fn unblock(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let as_timeout = match args.get(3) {
        _ if args.len() > 4 => return Err(wrong_subcommand(args)),
        None => true,
        Some(word) if word.eq_ignore_ascii_case(b"timeout") => true,
        Some(word) if word.eq_ignore_ascii_case(b"error") => false,
        Some(_) => {
            return Err(Reply::error("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR"));
        }
    };
    let id = data::integer_argument(&args[2])?;
    let client = server.clients().find(|(_, client)| i64::try_from(client.id) == Ok(id));
    let waiting = client.and_then(|(conn, _)| server.blocked.find(conn));
    let Some(waiting) = waiting else { return Ok(Reply::Integer(0)) };
    let reply = if as_timeout {
        server.reply_when_over(waiting)
    } else {
        Reply::error("UNBLOCKED client unblocked via CLIENT UNBLOCK")
    };
    let Waiting { conn, awaits, .. } = waiting.clone();
    server.stats.failed(awaits.command(), &reply);
    server.wake_with(conn, &reply);
    if let Awaits::Keys(awaited) = awaits {
        let (row, args) = awaited.call();
        server.log_if_slow(conn, row, args);
    }
    Ok(Reply::Integer(1))
}

impl Server {
    /// Answers those whose time is over.
    pub fn end_waits(&mut self) {
        let now_ms = self.now_ms() as i64;
        self.wake_those(|_, waiting| waiting.until_ms > 0 && waiting.until_ms < now_ms);
    }

    /// Answers those of whom this holds as if their time were over.
    pub(super) fn wake_those(&mut self, holds: impl Fn(&Server, &Waiting) -> bool) {
        if self.blocked.list.is_empty() {
            return;
        }
        let woken = self.blocked.list.iter().filter(|waiting| holds(self, waiting));
        let woken: Vec<(ConnId, Reply)> =
            woken.map(|waiting| (waiting.conn, self.reply_when_over(waiting))).collect();
        for (conn, reply) in woken {
            self.wake_with(conn, &reply);
        }
    }

    /// What a client is told whose time is over.
    fn reply_when_over(&self, waiting: &Waiting) -> Reply {
        match &waiting.awaits {
            Awaits::Acks { offset, .. } => {
                Reply::Integer(self.replication.acked_by(*offset) as i64)
            }
            Awaits::Confirmation { .. } => {
                Reply::error("NOREPLICAS Not enough good replicas to write.")
            }
            Awaits::Keys(_) => Waits::OVER,
        }
    }

    /// Answers a blocked client, and serves it again before the node sleeps.
    pub(super) fn wake_with(&mut self, conn: ConnId, reply: &Reply) {
        self.blocked.forget(conn);
        self.reply_to_client(conn, reply);
        if let Some(client) = self.client_mut(conn) {
            client.end_call(Flags::NONE);
        }
        self.wake_client(conn);
    }

    /// Rule 3 (`blocked.c: disconnectAllBlockedClients`).
    pub(super) fn disconnect_blocked_clients(&mut self) {
        let blocked = self.clients().filter(|(_, client)| client.serving == Serving::Blocked);
        let blocked: Vec<ConnId> = blocked.map(|(conn, _)| conn).collect();
        let error = Reply::error(
            "UNBLOCKED force unblock from blocking operation, instance state changed (master -> \
             replica?)",
        );
        for conn in blocked {
            self.blocked.forget(conn);
            self.reply_to_client(conn, &error);
            self.close_after_reply(conn);
        }
    }
}
