//! Checks whether a script may start, and runs it.
//!
//! The rule (Redis 7.0, `script.c: scriptPrepareForRun`): a script with declared flags is rejected
//! up front if the server's state does not permit them. Any other script is stopped at its first
//! forbidden command.

use bytes::Bytes;
use hashslot_base::{ConnId, slot_of_key};
use hashslot_store::{Abilities, Protocol, Reply};

use super::busy::{Kind, stay_busy};
use super::lua::{Counted, End, Ended, Told};
use super::run::{Rights, Run, Wrote};
use super::store::Phase;
use crate::server::Server;
use crate::server::commands::Done;
use crate::server::connection::Answer;
use crate::server::dispatch::checks;
use crate::server::memory::evict::Room;
use crate::server::mode::Mode;

/// A client's request to run a script or function.
pub(super) struct Order<'a> {
    pub conn: ConnId,
    pub kind: Kind,
    /// The function's name or the script's SHA1.
    pub name: &'a str,
    pub call: &'a [Bytes],
    pub rights: Rights,
    pub keys: &'a [Bytes],
}

fn refusal(server: &Server, rights: Rights, abilities: Option<Abilities>) -> Option<Reply> {
    let error = |text: &str| Some(Reply::error(text));
    let is_stale = checks::is_stale(server);
    let Some(abilities) = abilities else {
        return is_stale.then(checks::stale);
    };
    if abilities.has(Abilities::NO_CLUSTER) && server.config.cluster_enabled.is_on() {
        return error("ERR Can not run script on cluster, 'no-cluster' flag is set.");
    }
    if is_stale && !abilities.has(Abilities::ALLOW_STALE) {
        return error(
            "MASTERDOWN Link with MASTER is down, replica-serve-stale-data is set to 'no' and \
             'allow-stale' flag is not set on the script.",
        );
    }
    if abilities.has(Abilities::NO_WRITES) {
        return None;
    }
    if checks::is_read_only(server) {
        return error("READONLY Can not run script with write flag on readonly replica");
    }
    if rights == Rights::Read {
        return error("ERR Can not execute a script with write flag using *_ro command.");
    }
    let no_replicas = checks::of_write(server);
    if no_replicas.is_some() {
        return no_replicas;
    }
    if server.evictions.room == Room::Missing && !abilities.has(Abilities::ALLOW_OOM) {
        return error(
            "OOM allow-oom flag is not set on the script, can not run it when used memory > \
             'maxmemory'",
        );
    }
    None
}

/// Runs a script if the server's state permits it. `abilities` are its declared flags.
pub(super) fn start(
    server: &mut Server,
    mode: &mut dyn Mode,
    order: &Order<'_>,
    abilities: Option<Abilities>,
    script: impl FnOnce(&mut Run<'_>) -> Ended,
) -> Done {
    if let Some(error) = refusal(server, order.rights, abilities) {
        return Err(error);
    }
    let only_reads = abilities.is_some_and(|all| all.has(Abilities::NO_WRITES));
    server.scripts.phase = Phase::Runs;
    let told = server.unit.len();
    let mut run = Run {
        server,
        mode,
        conn: order.conn,
        rights: if only_reads { Rights::Read } else { order.rights },
        abilities,
        slot: order.keys.first().map(|key| slot_of_key(key)),
        protocol: Protocol::Resp2,
        told: Told::Yes,
        wrote: Wrote::Nothing,
    };
    let (ended, wrote) = (script(&mut run), run.wrote);
    server.scripts.phase = Phase::Idle;
    if ended.end == End::Never {
        server.unit.truncate(told);
        return Ok(stay_busy(server, order, ended.reply, wrote));
    }
    server.scripts.counted = ended.counted == Counted::Yes && ended.reply.is_error();
    Ok(Answer::One(ended.reply))
}
