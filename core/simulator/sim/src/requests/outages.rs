//! Grouping refusals into outages, and ending these when the client is served again.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use hashslot_base::{ActorId, SimDuration, Slot, SlotSet, Time};
use hashslot_node::Health;

use super::clients::Sender;
use super::nodes::{Context, Nodes};
use super::{ClientId, Outage, Refusal, Request};
use crate::actor::Process;

const OUTAGES_MAX: usize = 256;
/// A refusal this soon after the end of an outage continues it.
const RELAPSE_WITHIN: SimDuration = SimDuration::from_secs(1);

/// `count` refusals of one kind, the first for a request made at `since`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Refused {
    pub kind: Refusal,
    pub node: Option<ActorId>,
    pub slot: Option<Slot>,
    pub since: Time,
    pub count: u64,
}

#[derive(Clone, Debug)]
struct Entry {
    outage: Outage,
    program: ClientId,
    node: Option<ActorId>,
    /// A request served in one of these slots ends it; if there are none, any request.
    slots: SlotSet,
    spares_reads: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Outages {
    list: VecDeque<Arc<Entry>>,
    /// The indices of those that have not ended.
    open: Vec<usize>,
}

impl Outages {
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Outage> {
        self.list.iter().map(|entry| &entry.outage)
    }

    pub fn add(&mut self, sender: Sender, refused: Refused, nodes: &Nodes, context: &Context) {
        let current = self.list.iter().rposition(|entry| {
            (entry.program, entry.node) == (sender.program, refused.node)
                && entry.outage.ended.is_none_or(|end| context.now.since(end) < RELAPSE_WITHIN)
        });
        let index = current.unwrap_or_else(|| self.begin(sender, refused, nodes, context));
        if !self.open.contains(&index) {
            self.open.push(index);
        }
        let Entry { outage, slots, spares_reads, .. } = Arc::make_mut(&mut self.list[index]);
        (outage.last, outage.ended) = (context.now, None);
        outage.slot = outage.slot.or(refused.slot);
        *outage.refusals.entry(refused.kind).or_default() += refused.count;
        *spares_reads = refused.kind.spares_reads();
        let server = refused.node.and_then(|node| context.server(node));
        if let Some(slot) = refused.slot
            && server.is_none_or(|server| !server.node.is_standalone())
        {
            slots.insert(slot);
        }
    }

    fn begin(&mut self, by: Sender, refused: Refused, nodes: &Nodes, context: &Context) -> usize {
        if self.list.len() == OUTAGES_MAX {
            self.list.pop_front();
            self.open = self.open.iter().filter_map(|index| index.checked_sub(1)).collect();
        }
        let Refused { kind, node, slot, since, .. } = refused;
        let server = node.and_then(|node| context.server(node));
        let cause = node.zip(server).and_then(|(node, server)| match server.process {
            Process::Ended | Process::Paused { .. } => nodes.get(node).stop,
            _ => nodes.get(node).state_change.filter(|_| server.node.health() != Health::Ok),
        });
        let whole = server.filter(|_| !matches!(kind, Refusal::TryAgain | Refusal::Redirect));
        let slots = whole.map(|server| server.node.own_slots().clone()).unwrap_or_default();
        let outage = Outage {
            client: by.client,
            node: node.and_then(|node| context.port(node)),
            slot,
            since,
            last: since,
            ended: None,
            first_kind: kind,
            refusals: BTreeMap::new(),
            cause,
        };
        let entry = Entry { outage, program: by.program, node, slots, spares_reads: false };
        self.list.push_back(Arc::new(entry));
        self.list.len() - 1
    }

    pub fn on_served(&mut self, program: ClientId, request: &Request, now: Time) {
        if self.open.is_empty() {
            return;
        }
        self.open.retain(|&index| {
            let entry = &mut self.list[index];
            let is_over = entry.program == program
                && (request.is_write || !entry.spares_reads)
                && (entry.slots.is_empty()
                    || request.slot().is_some_and(|slot| entry.slots.contains(slot)));
            if is_over {
                Arc::make_mut(entry).outage.ended = Some(now);
            }
            !is_over
        });
    }

    pub fn memory_bytes(&self) -> usize {
        self.list.iter().map(|entry| size_of::<Entry>() + size_of_val(entry.slots.words())).sum()
    }
}
