//! The MIGRATE command: moves keys to another node and blocks until they have arrived.
//!
//! The problem: no client may ever see a moving key on two nodes or on none. The idea: the source
//! sends the values to the target as a client would, and does *nothing else* until the target has
//! replied. Only then does it delete the accepted keys. Other clients wait meanwhile.
//!
//! The rule (Redis 7.0, `cluster.c: migrateCommand, migrateGetSocket`):
//! 1. The options are parsed, then the timeout and the database. A timeout of 0 or less means one
//!    second.
//! 2. Missing keys are skipped; if none is left, the reply is NOKEY.
//! 3. A connection to the target is opened, or one used in the last ten seconds is reused. One
//!    pipeline carries AUTH if requested, SELECT unless the database is already selected, and
//!    RESTORE-ASKING for each key with its remaining TTL.
//! 4. The timeout applies to each reply. A key whose reply is not an error is deleted, unless COPY
//!    was given, and a DEL is propagated. If AUTH or SELECT failed, no key is deleted.
//! 5. After all replies are read, the target's first error becomes the reply. A connection that
//!    closes before the reply for the first key is retried once; a timeout is not.
//! 6. If the connection attempt times out, the commands are written anyway, with the same timeout,
//!    so the error is a write error. Only an unresolvable host gives a connect error, immediately.
//!
//! The submodules hold the parsed arguments, the progress of a migration, and the connection cache.
//!
//! How we differ: a real process also blocks while it connects to an unresponsive address, and
//! sends its replies to earlier commands of the same input only afterwards.

pub(super) mod options;
pub(super) mod progress;
pub(super) mod targets;
mod transfer;

use std::collections::VecDeque;
use std::net::Ipv4Addr;

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Categories, FindKeys, Flags, Group, KeyRule, KeySpec, KeyUse, Reply, Spec};

use super::Server;
use super::commands::{CommandResult, Handler, ServerCommand};
use super::connection::Response;
use super::mode::Mode;
use crate::io::fact::Fact;
use options::MigrateOptions;
use progress::{Migration, Retry, Stage, TargetReplies};
use targets::SocketCache;

pub(super) const COMMANDS: &[ServerCommand] = &[ServerCommand {
    spec: Spec {
        name: "migrate",
        arity: -6,
        flags: Flags::WRITE.with(Flags::MOVABLE_KEYS).with(Flags::MOVES_KEYS),
        keys: KeySpec::new(3, 3, 1),
        usage: "host port key| destination-db timeout [COPY] [REPLACE] \
                [AUTH password|AUTH2 username password] [KEYS key [key ...]]",
        summary: "Atomically transfer a key from a Redis instance to another one.",
        since: "2.6.0",
        group: Group::Generic,
        rules: &[
            KeyRule::at(3, KeyUse::TAKES),
            KeyRule {
                find: FindKeys::Range { last: -1, step: 1, limit: 0 },
                ..KeyRule::after("KEYS", -2, KeyUse::TAKES_SOME)
            },
        ],
        finds: Some(options::key_indices),
        tips: &["nondeterministic_output"],
        categories: Some(Categories::KEYSPACE.with(Categories::DANGEROUS)),
        hides: |args, place| {
            Spec::is_after(args, "auth2", 6, place, 2) || Spec::is_after(args, "auth", 6, place, 1)
        },
        ..Spec::BLANK
    },
    run: Handler::WithMode(migrate),
}];

/// The pending MIGRATE commands and the cached connections to their targets.
#[derive(Clone, Debug, Default)]
pub(super) struct Migrations {
    /// The pending migrations; only the first is in progress.
    pub(super) queue: VecDeque<Migration>,
    pub(super) targets: SocketCache,
    last_ip: Option<Ipv4Addr>,
}

impl Server {
    /// The IP address to which the last MIGRATE went.
    pub fn last_migration_ip(&self) -> Option<Ipv4Addr> {
        self.migrations.last_ip
    }
}

fn migrate(
    server: &mut Server,
    mode: &mut dyn Mode,
    client: ConnId,
    args: &[Bytes],
) -> CommandResult {
    let mut options = MigrateOptions::parse(args)?;
    // Loopback addresses are one machine only for a node that shares 127.0.0.1.
    let is_shared = server.listen_addr.ip == Ipv4Addr::LOCALHOST;
    let literal = server.ip_from(client, &args[1]).filter(|_| !is_shared);
    options.ip = literal.or(server.own_ip_from(client, &args[1])).or(options.ip);
    server.migrations.last_ip = options.ip;
    let keys: Vec<Bytes> = options.keys.iter().filter(|key| server.has_key(key)).cloned().collect();
    let Some(first) = keys.first() else { return Ok(Reply::simple("NOKEY").into()) };
    let slot = hashslot_base::slot_of_key(first);
    server.out.note(Fact::MigrationStarted {
        slot,
        to_port: options.port,
        count: keys.len() as u64,
    });
    server.migrations.queue.push_back(Migration {
        client,
        argv: args.to_vec(),
        options,
        keys,
        retry: Retry::Yes,
        stage: Stage::Connecting,
        replies: TargetReplies::default(),
        started_at: server.now,
    });
    if server.migrations.queue.len() == 1 {
        server.begin_migration(mode);
    }
    Ok(Response::Deferred)
}
