//! A server with too many customers: is it one key, one slot, or its share of the slots?

use std::collections::BTreeMap;

use hashslot_base::{SLOT_COUNT, SimDuration, Slot, SlotSet, quote_arg, slot_of_key};
use hashslot_message::{Message, message};
use hashslot_sim::shop::ReadFrom;

use super::{Day, Explanation, Reason, Verdict};
use crate::evidence::Context;

/// The time over which the share of a slot is measured.
const WINDOW: SimDuration = SimDuration::from_secs(2);
/// Fewer requests to one slot can be chance.
const HOT_MIN: usize = 3;

pub(super) fn judge(context: Context) -> Option<Verdict> {
    let (world, node) = (context.cluster.world, context.subject.port);
    let capacity = world.shop()?.1.settings().capacity?;
    let (reason, why) = hot_spot(context).unwrap_or_else(|| (Reason::Overloaded, share(context)));
    let text = message!(
        "{node} can serve {capacity} customers a second, and more came. {why}",
        node,
        capacity,
        why
    );
    // The nodes of a shard share one cause.
    let master = context.subject.node().master().and_then(|id| context.cluster.current(id));
    Some(reason.at(master.map_or(node, |master| master.port), text))
}

pub(super) fn explain_imbalance(day: &Day) -> Option<Explanation> {
    let world = day.past.session.world();
    let sales = world.requests().sales();
    let (count, node) =
        world.servers().map(|(_, port, _)| (sales.at_node(port).all(), port)).max()?;
    let at = sales.recent().rfind(|visit| visit.node == Some(node) && visit.at >= day.since)?.at;
    let (reason, text) = day.examine(node, at, |context| {
        hot_spot(context).or_else(|| Some((Reason::Uneven, share(context))))
    })?;
    let percent = (count * 100).checked_div(sales.total().all())?;
    let headline = message!("{node} got {percent} % of the customers.", node, percent);
    Some(reason.at(node, text).explain(at, headline))
}

fn share(Context { cluster, subject, .. }: Context) -> Message {
    let master = subject.node().master().and_then(|id| cluster.current(id)).unwrap_or(subject);
    let slots = master.node().own_slots();
    let percent = percent_of_slots(slots);
    let mut keys =
        cluster.world.shop().into_iter().flat_map(|(_, shop)| shop.settings().fixed_keys());
    match keys.find(|(key, _)| slots.contains(slot_of_key(key))) {
        Some((key, _)) => message!(
            "It served the hot key {key}. It also served {percent} % of all slots.",
            key = quote_arg(key),
            percent
        ),
        None => message!(
            "It served {percent} % of the slots, and each slot brings its customers.",
            percent
        ),
    }
}

pub(super) fn percent_of_slots(slots: &SlotSet) -> usize {
    (usize::from(slots.len()) * 200 / usize::from(SLOT_COUNT)).div_ceil(2)
}

/// The slot that had most of the subject's recent requests, if one had.
fn hot_slot(Context { cluster, subject, .. }: Context) -> Option<Slot> {
    let recent = cluster.world.requests().sales().recent().rev();
    let recent = recent.take_while(|visit| visit.at + WINDOW >= cluster.world.now());
    let mut counts: BTreeMap<Slot, usize> = BTreeMap::new();
    for visit in recent.filter(|visit| visit.node == Some(subject.port)) {
        visit.slot.into_iter().for_each(|slot| *counts.entry(slot).or_default() += 1);
    }
    let all: usize = counts.values().sum();
    counts.into_iter().find(|&(_, count)| count >= HOT_MIN && count * 2 > all).map(|(slot, _)| slot)
}

fn hot_spot(context: Context) -> Option<(Reason, Message)> {
    let Context { cluster, subject, .. } = context;
    let (slot, settings) = (hot_slot(context)?, cluster.world.shop()?.1.settings());
    let Some((key, is_write)) = settings.fixed_keys().find(|(key, _)| slot_of_key(key) == slot)
    else {
        let why = message!(
            "Their keys were in the same slot, {slot}, and one slot has only one master.",
            slot
        );
        return Some((Reason::HotSlot, why));
    };
    let master = subject.node().master().unwrap_or(subject.node().id());
    let replicas = cluster.replicas_of(master).filter(|replica| replica.is_running()).count();
    let key = quote_arg(key);
    let why = match settings.reads {
        _ if is_write || replicas == 0 => message!(
            "Most wanted {key}, and no other server had it: one key has only one master.",
            key
        ),
        ReadFrom::Masters => {
            message!(
                "Most wanted {key}. A replica had it too, but the shop asked only masters.",
                key
            )
        }
        ReadFrom::Replicas => message!(
            "Most wanted {key}, and only {servers} servers had it.",
            key,
            servers = replicas + 1
        ),
    };
    Some((Reason::HotKey, why))
}
