//! Counts lazily freed objects (`lazyfreed_objects` in INFO).
//!
//! The rule (Redis 7.0, `lazyfree.c: freeObjAsync, emptyDbAsync`, `db.c: getFlushCommandFlags`): a
//! value with more than 64 allocations is freed in the background by UNLINK, and by DEL with
//! `lazyfree-lazy-user-del`. So are all keys of a flush with ASYNC or `lazyfree-lazy-user-flush`.
//! How we differ: lazy freeing is instant, so nothing is ever pending. Expired, evicted and
//! overwritten keys are never counted, regardless of the settings.

use bytes::Bytes;
use hashslot_store::Spec;

use crate::server::Server;
use crate::server::process::stats::Stat;

const LAZYFREE_THRESHOLD: u64 = 64;

/// Counts the values that a command will free lazily. Must be called before the command runs.
pub(in crate::server) fn count_freed(server: &mut Server, spec: &Spec, args: &[Bytes]) {
    let has_option =
        |word: &str| args[1..].iter().any(|arg| arg.eq_ignore_ascii_case(word.as_bytes()));
    let is_on = |setting: &'static str| {
        server.config.shown.get(&setting).is_some_and(|value| value == "yes")
    };
    let count = match spec.name {
        "unlink" => count_large(server, args),
        "del" if is_on("lazyfree-lazy-user-del") => count_large(server, args),
        "flushall" | "flushdb" => {
            let usually = || is_on("lazyfree-lazy-user-flush") && !has_option("sync");
            if has_option("async") || usually() { server.keyspace.len() as u64 } else { 0 }
        }
        _ => 0,
    };
    server.stats.add(Stat::LazyFreed, count);
}

fn count_large(server: &Server, args: &[Bytes]) -> u64 {
    args[1..].iter().filter(|key| server.keyspace.allocations(key) > LAZYFREE_THRESHOLD).count()
        as u64
}
