//! A cluster-aware client's slot map, compared with the current owners of the slots.

use std::net::Ipv4Addr;

use hashslot_base::{ActorId, Slot, SlotRange, slot_of_key};
use hashslot_node::Service;
use hashslot_sim::client::slot_cache::{CachedRange, SlotCache};
use hashslot_sim::client::{Client, ClientNote, Endpoint, Redirect};
use hashslot_sim::event::EventKind;
use hashslot_sim::network::paths::AddrLookup;
use serde::{Deserialize, Serialize};

use super::Context;
use super::clients::{PROMPT, card_name};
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

/// The map in the last reply to CLUSTER SLOTS at a prompt.
pub(super) fn fetched(context: &Context) -> Vec<SlotArc> {
    let calls = context.history.calls.iter().rev().filter(|call| call.is(&["cluster", "slots"]));
    let map = calls.filter(|call| card_name(context, call.client) == PROMPT).find_map(|call| {
        let map =
            SlotCache::from_reply(call.success()?, Endpoint::new(Ipv4Addr::LOCALHOST, call.node))?;
        let arc = |run: &CachedRange| SlotArc {
            slots: run.slots,
            owner: Some(context.port_at(run.by, call.at)),
        };
        Some(map.runs().iter().map(arc).collect())
    });
    map.unwrap_or_default()
}
