//! Tracks the keys that clients read, and sends invalidation messages.
//!
//! The rule (Redis 7.0, `tracking.c: trackingInvalidateKey, sendTrackingMessage,
//! trackingLimitUsedSlots`): the rule numbers are those of the parent module. If the redirection
//! target has disconnected, a RESP3 tracking client is notified. Each time the table stays over its
//! limit, the next pass removes 100 more keys than the last.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Args, Outcome, Protocol, Reply, Spec};

use super::tracker::TrackingFlag;
use crate::server::Server;
use crate::server::client::Caching;

/// Tracks the keys of a finished command that has read keys; for a script, those it declared (rule
/// 1).
pub(in crate::server) fn remember_keys(
    server: &mut Server,
    conn: ConnId,
    spec: &Spec,
    args: &[Bytes],
) {
    if !std::mem::take(&mut server.tracking.reads) || !server.tracking.is_active() {
        return;
    }
    let Some(client) = server.client(conn) else { return };
    let (id, has_caching) = (client.id, client.caching == Caching::Set);
    let tracking = &mut server.tracking;
    let Some(tracker) = tracking.trackers.get(&id) else { return };
    let is_skipped = (tracker.has(TrackingFlag::OptIn) && !has_caching)
        || (tracker.has(TrackingFlag::OptOut) && has_caching);
    if !is_skipped && !tracker.has(TrackingFlag::Broadcast) {
        spec.keys_of(args).for_each(|key| tracking.table.add(key, id));
    }
}

/// Sends the flush invalidation if `outcome` is a flush. Call it before the keys are touched (rule
/// 3).
pub(in crate::server) fn note_flush(server: &mut Server, outcome: &Outcome) {
    if server.tracking.is_active() && flushes(outcome) {
        invalidate_all(server);
        server.tracking.flushed = true;
    }
}

/// Invalidates modified keys, whatever modified them (rules 1 and 2).
pub(in crate::server) fn invalidate_keys(server: &mut Server, keys: &[Bytes]) {
    let expired = std::mem::take(&mut server.tracking.expired);
    if std::mem::take(&mut server.tracking.flushed) || !server.tracking.is_active() {
        return;
    }
    let caller = server.tracking.caller.and_then(|conn| server.client(conn)).map(|own| own.id);
    for (at, key) in (0..).zip(keys) {
        server.tracking.prefixes.touch(key, caller.filter(|_| at >= expired));
        invalidate_key(server, key);
    }
}

/// Invalidates all keys after a flush and clears the tracking table (rule 3).
pub(in crate::server) fn invalidate_all(server: &mut Server) {
    let trackers = server.tracking.trackers.iter();
    let trackers: Vec<(u64, ConnId)> = trackers.map(|(&id, own)| (id, own.conn)).collect();
    for (id, conn) in trackers {
        if server.tracking.caller == Some(conn) {
            server.tracking.pending.push((id, None));
        } else {
            send_invalidation(server, id, Reply::Null);
        }
    }
    server.tracking.table = Default::default();
}

/// Sends the invalidations that were deferred until after the caller's reply (rule 4).
pub(in crate::server) fn end_command(server: &mut Server) {
    server.tracking.caller = None;
    for (id, key) in std::mem::take(&mut server.tracking.pending) {
        send_invalidation(server, id, key.map_or(Reply::Null, |key| list([key])));
    }
}

/// Sends the collected BCAST invalidations. Called from `before_sleep` (rule 2).
pub(in crate::server) fn broadcast_invalidations(server: &mut Server) {
    if server.tracking.prefixes.len() == 0 {
        return;
    }
    for (clients, keys) in server.tracking.prefixes.take() {
        for id in clients {
            let tracker = server.tracking.trackers.get(&id);
            let own = tracker.filter(|tracker| tracker.has(TrackingFlag::NoLoop)).map(|_| id);
            let changed = keys.iter().filter(|(_, by)| own.is_none() || *by != own);
            let changed: Vec<Bytes> = changed.map(|(key, _)| key.clone()).collect();
            if !changed.is_empty() {
                send_invalidation(server, id, list(changed));
            }
        }
    }
}

/// Invalidates tracked keys while there are more than `tracking-table-max-keys`, up to a bounded
/// number per call.
pub(in crate::server) fn limit_used_slots(server: &mut Server) {
    const KEYS_PER_PASS: u64 = 100;
    let max_keys = server.config.tracked_keys_max;
    let is_over = |server: &Server| server.tracking.table.len() as u64 > max_keys;
    if max_keys == 0 || server.tracking.trackers.is_empty() {
        return;
    }
    for _ in 0..KEYS_PER_PASS * (server.tracking.over_limit_count + 1) {
        match server.tracking.table.first().cloned() {
            Some(key) if is_over(server) => invalidate_key(server, &key),
            _ => break,
        }
    }
    server.tracking.over_limit_count =
        if is_over(server) { server.tracking.over_limit_count + 1 } else { 0 };
}

/// Turns tracking off for a client. Its keys stay in the table until they change.
pub(in crate::server) fn disable(server: &mut Server, conn: ConnId) {
    let Some(client) = server.client_mut(conn) else { return };
    client.caching = Caching::Unset;
    let id = client.id;
    if server.tracking.trackers.remove(&id).is_some() {
        server.tracking.prefixes.remove_client(id);
    }
}

/// Whether `outcome` contains FLUSHALL or FLUSHDB.
fn flushes(outcome: &Outcome) -> bool {
    let is_flush = |call: &Args| {
        let is = |word: &[u8]| call.first().is_some_and(|name| name.eq_ignore_ascii_case(word));
        is(b"flushall") || is(b"flushdb")
    };
    outcome.propagate.iter().any(is_flush)
}

/// Sends an invalidation to the clients that have read `key`, and removes it from the table.
fn invalidate_key(server: &mut Server, key: &Bytes) {
    for id in server.tracking.table.take(key) {
        let tracking = &mut server.tracking;
        let Some(tracker) = tracking.trackers.get(&id) else { continue };
        let is_own = tracking.caller == Some(tracker.conn);
        if tracker.has(TrackingFlag::Broadcast) || (is_own && tracker.has(TrackingFlag::NoLoop)) {
            continue;
        }
        if is_own {
            tracking.pending.push((id, Some(key.clone())));
        } else {
            send_invalidation(server, id, list([key.clone()]));
        }
    }
}

/// Sends an invalidation to a client or its redirection target (rule 5).
fn send_invalidation(server: &mut Server, id: u64, payload: Reply) {
    let Some(tracker) = server.tracking.trackers.get(&id) else { return };
    let (own, listener) = (tracker.conn, tracker.redirect());
    let receiver = listener.map_or(own, |listener| listener.conn);
    let expected = listener.map_or(id, |listener| listener.id);
    let client = server.client(receiver).filter(|client| client.id == expected);
    let parts = match client.map(|client| client.protocol) {
        None => return report_broken_redirect(server, id, own, expected),
        Some(Protocol::Resp3) => vec![Reply::bulk("invalidate"), payload],
        Some(Protocol::Resp2) if listener.is_some() && server.pubsub.is_subscribed(receiver) => {
            vec![Reply::bulk("message"), Reply::bulk("__redis__:invalidate"), payload]
        }
        Some(Protocol::Resp2) => return,
    };
    server.send_to_client(receiver, &Reply::Push(parts));
}

fn report_broken_redirect(server: &mut Server, id: u64, own: ConnId, listener: u64) {
    if let Some(tracker) = server.tracking.trackers.get_mut(&id) {
        tracker.is_redirect_broken = true;
    }
    if server.client(own).is_some_and(|client| client.protocol == Protocol::Resp3) {
        let parts = [Reply::bulk("tracking-redir-broken"), Reply::Integer(listener as i64)];
        server.send_to_client(own, &Reply::Push(parts.into()));
    }
}

fn list(keys: impl IntoIterator<Item = Bytes>) -> Reply {
    Reply::Array(keys.into_iter().map(Reply::Bulk).collect())
}
