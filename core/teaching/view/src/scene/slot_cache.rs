//! A cluster-aware client's slot map, compared with the current owners of the slots.

use hashslot_base::{ActorId, Slot, SlotRange, slot_of_key};
use hashslot_node::Service;
use hashslot_sim::client::slot_cache::{CachedRange, SlotCache};
use hashslot_sim::client::{Client, ClientNote, Redirect};
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::network::paths::AddrLookup;
use serde::{Deserialize, Serialize};

use super::Context;
use super::clients::{PROMPT, card_name};
use super::journal::Journal;
use crate::SlotArc;

/// The entry of a client's slot map that its last command with a key has used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MapEntry {
    /// The slot of the key.
    pub slot: Slot,
    /// The last redirect of that command, while the command is displayed.
    pub redirect: Option<Redirect>,
}

/// Returns the slot ranges that the client's map routes wrongly; none if the map is empty.
pub(super) fn stale_ranges(context: &Context, client: &Client) -> Vec<SlotRange> {
    let runs = client.cache().runs();
    let mut stale: Vec<SlotRange> = Vec::new();
    let paths = context.world.network().paths();
    let node_of = |run: &CachedRange| match paths.find(*run.by.ip(), run.by.port(), Service::Client)
    {
        AddrLookup::Listener(node) => context.port_of(node),
        _ => None,
    };
    for arc in context.stage.ring.iter().filter(|_| !runs.is_empty()) {
        let overlaps = |run: &&CachedRange| {
            run.slots.first <= arc.slots.last && arc.slots.first <= run.slots.last
        };
        let is_wrong = |run: &&CachedRange| arc.owner.is_none() || node_of(run) != arc.owner;
        stale.extend(runs.iter().filter(overlaps).filter(is_wrong).map(|run| SlotRange {
            first: run.slots.first.max(arc.slots.first),
            last: run.slots.last.min(arc.slots.last),
        }));
    }
    stale
}

pub(super) fn entry(context: &Context, actor: ActorId, client: &Client) -> Option<MapEntry> {
    let calls = context.history.calls.iter().rev().filter(|call| call.client == actor);
    let slot = calls.filter_map(|call| call.keys.first()).map(|key| slot_of_key(key)).next()?;
    client.cache().owner(slot)?;
    let own = context.history.exchange().iter().filter(|(_, event)| event.id.owner == actor);
    let redirect = own.rev().find_map(|(_, event)| match &event.kind {
        EventKind::Client(note) => match **note {
            ClientNote::Redirected { kind, .. } => Some(kind),
            _ => None,
        },
        _ => None,
    });
    Some(MapEntry { slot, redirect })
}

/// The slot map that a client receives in `event`, if that is a reply to CLUSTER SLOTS.
pub(super) fn map_in(event: &Event) -> Option<SlotCache> {
    let EventKind::Client(note) = &event.kind else { return None };
    let ClientNote::Answered { node, reply, .. } = &**note else { return None };
    SlotCache::from_reply(reply, *node).filter(|map| !map.is_empty())
}

/// The map in the last reply to CLUSTER SLOTS at a prompt.
pub(super) fn fetched(context: &Context, journal: &Journal) -> Vec<SlotArc> {
    let past = journal.slot_maps.iter().rev().filter(|&&at| at < context.history.until);
    let mut replies = past.filter_map(|&at| context.history.trace.get(at));
    let map =
        replies.find(|event| card_name(context, event.id.owner) == PROMPT).and_then(|event| {
            let arc = |run: &CachedRange| SlotArc {
                slots: run.slots,
                owner: Some(context.port_at(run.by, event.at)),
            };
            Some(map_in(event)?.runs().iter().map(arc).collect())
        });
    map.unwrap_or_default()
}
