//! The keys layer: the keys that each node stores, and what happened to those it no longer has.

use bytes::Bytes;
use hashslot_base::{SimDuration, Slot, quote_arg, slot_of_key};
use hashslot_node::Open;
use hashslot_store::{Keyspace, Reply};
use serde::{Deserialize, Serialize};

use super::history::SentCommand;
use super::{Context, Subject};
use crate::own_writes::{LostWrite, lost_writes};
use crate::preview::{ValueSummary, key_info};
use crate::{RoleOnStage, hashing};

/// The keys of one node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Keys {
    /// The total number of keys on the node.
    pub count: u64,
    /// The displayed keys, most relevant first.
    pub chips: Vec<KeyChip>,
    /// The first few of the node's slots that are in MIGRATING or IMPORTING state.
    pub open: Vec<OpenSlot>,
}

/// A key as displayed on a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyChip {
    /// The key's name, quoted if necessary.
    pub name: String,
    /// The key's hash slot.
    pub slot: Slot,
    /// A quoted string, or a collection's type and size. For a lost write, the value that was
    /// written.
    pub value: String,
    /// The encoding, as reported by OBJECT ENCODING; empty if the key is absent.
    pub encoding: String,
    /// The remaining time to live.
    pub ttl: Option<SimDuration>,
    /// Whether the key is present, or why it is not.
    pub state: KeyState,
    /// The key's sort position on the node's card: keys are listed in order of first use.
    pub order: usize,
    /// The summary from which `value` is formatted; `None` if the key is absent.
    pub summary: Option<ValueSummary>,
    /// The size that a `data` step has given the key; else 0.
    pub declared_bytes: u64,
}

/// The state of a key on a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum KeyState {
    /// The node stores the key.
    Present,
    /// The node is a replica, and its master has a different value or none.
    Stale,
    /// MIGRATE moved the key to another node.
    Moved,
    /// A command deleted the key.
    Deleted,
    /// The key's TTL ran out.
    Expired,
    /// The key was evicted under `maxmemory`.
    Evicted,
    /// The node acknowledged the write and still has it, but the owner of the slot does not.
    Stranded,
    /// The write was acknowledged, and the cluster no longer has it.
    Lost,
}

/// A slot in MIGRATING or IMPORTING state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenSlot {
    /// The hash slot.
    pub slot: Slot,
    /// `true` for IMPORTING, `false` for MIGRATING.
    pub is_importing: bool,
    /// The port of the migration's other node, if it is known.
    pub peer: Option<u16>,
}

/// How a key of the shown command maps to its slot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyFocus {
    /// The key's name, quoted if necessary.
    pub name: String,
    /// The hash tag, if only a part of the name is hashed.
    pub tag: Option<String>,
    /// The CRC16 of the hashed part.
    pub crc: u16,
    /// The key's hash slot.
    pub slot: Slot,
    /// Whether the command is CLUSTER KEYSLOT.
    pub is_asked: bool,
}

const CHIPS_MAX: usize = 6;
const FOLLOWED_MAX: usize = 24;
const OPEN_MAX: usize = 2;
const FOCUS_MAX: usize = 4;

/// The keys that the lesson names or the clients have used, the most relevant first.
pub(super) struct Followed {
    pub keys: Vec<Bytes>,
    pub lost: Vec<LostWrite>,
}

impl Followed {
    pub fn of(context: &Context, follow: &[String]) -> Followed {
        let history = &context.history;
        let current = history.current_call().into_iter().flat_map(|call| &call.keys);
        let named = follow.iter().map(|key| Bytes::from(key.clone()));
        let used = history.calls.iter().rev().flat_map(|call| &call.keys);
        let mut keys: Vec<Bytes> = Vec::new();
        let all = current.map(|&key| key.clone()).chain(named).chain(used.map(|&key| key.clone()));
        for key in all {
            if keys.len() < FOLLOWED_MAX && !keys.contains(&key) {
                keys.push(key);
            }
        }
        let positions = history.notes.iter().map(|&(position, _)| position);
        let lost = lost_writes(context.world, history.trace, context.stage, positions);
        Followed { keys, lost }
    }
}

pub(super) fn of(context: &Context, followed: &Followed, node: &Subject) -> Keys {
    let keyspace = node.server.node.keyspace();
    let others = keyspace.names().take(CHIPS_MAX).filter(|key| !followed.keys.contains(key));
    let mut chips = Vec::new();
    for key in followed.keys.iter().chain(others) {
        if chips.len() >= CHIPS_MAX {
            break;
        }
        let is_here = |lost: &&LostWrite| lost.key == *key && lost.by == node.port;
        let lost = followed.lost.iter().rfind(is_here);
        let chip = |summary: Option<ValueSummary>, ttl, state| KeyChip {
            name: quote_arg(key),
            slot: slot_of_key(key),
            value: summary.as_ref().map_or_else(String::new, |value| value.message().english()),
            summary,
            encoding: keyspace.get_stored(key).map_or("", |value| value.encoding()).to_owned(),
            ttl,
            state,
            order: first_use(context, key),
            declared_bytes: keyspace.declared_bytes_of(key),
        };
        let gone =
            removal_reason(context, node, key).filter(|_| keyspace.get_stored(key).is_none());
        let has_value = |lost: &LostWrite| {
            keyspace.get_stored(key).and_then(|value| value.text()) == Some(&lost.bytes)
        };
        // A connected replica has the value from its master, so somebody has written it again.
        let is_back =
            |lost: &LostWrite| has_value(lost) && node.server.node.replication().is_connected();
        if let Some(lost) =
            lost.filter(|lost| gone.is_none() && !lost.is_rewritten && !is_back(lost))
        {
            let has_it = has_value(lost);
            let state = if has_it { KeyState::Stranded } else { KeyState::Lost };
            chips.push(chip(Some(ValueSummary::of_string(&lost.bytes)), None, state));
            if has_it {
                continue;
            }
        }
        let clock = node.server.clock(context.world.epoch(), context.world.now());
        match (ValueSummary::of(keyspace, key), gone) {
            (Some(value), _) => {
                let ttl = key_info(keyspace, key, clock).and_then(|nature| nature.left);
                let state = match is_stale(context, node, key, &value) {
                    true => KeyState::Stale,
                    false => KeyState::Present,
                };
                chips.push(chip(Some(value), ttl, state));
            }
            (None, Some(state)) => chips.push(chip(None, None, state)),
            (None, None) => {}
        }
    }
    let open = node.server.node.open_slots().take(OPEN_MAX).map(|(slot, open)| {
        let (Open::MigratingTo(peer) | Open::ImportingFrom(peer)) = open;
        let is_importing = matches!(open, Open::ImportingFrom(_));
        OpenSlot { slot, is_importing, peer: context.ports.get(peer) }
    });
    Keys { count: keyspace.len() as u64, chips, open: open.collect() }
}

/// The key that the last command read in vain at `node`, while the node still lacks it.
pub(super) fn missing(context: &Context, node: &Subject) -> Option<String> {
    let call = context.history.calls.last().filter(|call| call.node == node.port)?;
    let key =
        call.keys.first().filter(|_| !call.is_write && call.success() == Some(&Reply::Null))?;
    node.server.node.keyspace().get_stored(key).is_none().then(|| quote_arg(key))
}

fn first_use(context: &Context, key: &Bytes) -> usize {
    let mut keys = context.history.calls.iter().flat_map(|call| &call.keys);
    keys.position(|used| *used == key).unwrap_or(FOLLOWED_MAX << 16)
}

fn is_stale(context: &Context, node: &Subject, key: &Bytes, value: &ValueSummary) -> bool {
    let role = context.ports.role(node.server.node.role());
    let RoleOnStage::Replica { of: Some(master) } = role else { return false };
    let original: Option<&Keyspace> = context.server(master).map(|server| server.node.keyspace());
    context.stage.seen_by.is_none()
        && original.is_some_and(|keyspace| ValueSummary::of(keyspace, key).as_ref() != Some(value))
}

/// Infers why a node no longer has a key that a client wrote there. `None` if the recent commands
/// do not show it, or if the reason is no longer displayed.
fn removal_reason(context: &Context, node: &Subject, key: &Bytes) -> Option<KeyState> {
    let history = &context.history;
    let is_change = |call: &&SentCommand| {
        let is_about_key = call.keys.contains(&key) || call.is_any(&["flushall", "flushdb"]);
        let has_effect = match call.success() {
            None | Some(Reply::Null) => false,
            Some(Reply::Simple(status)) => status != "NOKEY",
            Some(_) => true,
        };
        call.node == node.port && call.is_write && is_about_key && has_effect
    };
    let mut changes = history.calls.iter().rev().filter(is_change);
    let last = changes.next()?;
    let is_current = history.current_call().is_some_and(|call| call.position == last.position);
    let is_open = node.server.node.open_slots().any(|(slot, _)| slot == slot_of_key(key));
    if last.is(&["migrate"]) {
        return (is_current || is_open).then_some(KeyState::Moved);
    }
    if last.is_any(&["del", "unlink", "getdel", "flushall", "flushdb"]) {
        let had_it = changes.next().is_some_and(|before| before.keys.contains(&key));
        let is_last = history.calls.iter().rfind(|call| call.is_write)?.position == last.position;
        return ((is_last || is_open) && had_it).then_some(KeyState::Deleted);
    }
    // SET replaces the time to live; other writes keep it.
    let mut since_set = [last].into_iter().chain(changes);
    let timed = since_set.find(|call| call.ttl().is_some() || call.is_any(&["set", "persist"]));
    if timed.is_some_and(|call| call.ttl().is_some_and(|ttl| call.at + ttl <= context.world.now()))
    {
        return Some(KeyState::Expired);
    }
    (node.gauges.evicted_keys > 0).then_some(KeyState::Evicted)
}

/// Returns the slot computation for the displayed command's keys; empty outside a cluster.
pub(super) fn focus(context: &Context) -> Vec<KeyFocus> {
    let call = context.history.current_call().filter(|_| !context.stage.ring.is_empty());
    let Some(call) = call else { return Vec::new() };
    let is_asked = call.is(&["cluster", "keyslot"]);
    let asked = call.args.get(2).filter(|_| is_asked);
    let focus = |key: &Bytes| {
        let hashing = hashing(key);
        KeyFocus {
            name: quote_arg(key),
            tag: hashing.is_tag.then(|| quote_arg(&hashing.hashed)),
            crc: hashing.crc,
            slot: hashing.slot,
            is_asked,
        }
    };
    call.keys.iter().copied().chain(asked).take(FOCUS_MAX).map(focus).collect()
}
