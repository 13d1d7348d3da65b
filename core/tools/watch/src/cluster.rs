//! The latest knowledge of the whole cluster: its members, their roles and shards, and the slots.
//!
//! A node's own table says best what the node is. A slot belongs to the claim with the greatest
//! config epoch, as in Redis's `clusterUpdateSlotsConfigWith`.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_base::NodeId;
use hashslot_view::SlotArc;

use crate::node::Node;
use crate::poll::{Answer, Poll, Replies};
use crate::table::{Row, Table};
use crate::{names, ring};

/// The most nodes that are tracked.
pub const NODES_MAX: usize = 1_000;

#[derive(Default)]
pub struct Cluster {
    /// The time of the last poll.
    pub now_ms: u64,
    pub nodes: BTreeMap<NodeId, Node>,
    pub ring: Vec<SlotArc>,
    /// The time of the last change of `ring`. An older table may be outdated about slots.
    pub ring_changed_ms: u64,
}

impl Cluster {
    pub fn apply(&mut self, poll: &Poll) {
        // A moment is identified by its time, also after the clock was set back.
        self.now_ms = poll.time_ms.max(self.now_ms.saturating_add(1));
        let mut live = BTreeSet::new();
        for polled in &poll.nodes {
            match &polled.answer {
                Answer::Replied(replies) => self.take(polled.id, replies),
                Answer::Pending => {}
                Answer::Silent | Answer::Refused(_) => continue,
            }
            live.insert(polled.id);
        }
        for (_, node) in self.nodes.iter_mut().filter(|(id, _)| !live.contains(id)) {
            node.live = None;
        }
        self.update_members();
        for polled in &poll.nodes {
            if let Some(node) = self.nodes.get_mut(&polled.id) {
                node.identify(polled);
            }
        }
        self.update_rows();
        let before = self.ring.clone();
        self.update_ring();
        names::assign(&mut self.nodes);
        self.update_shards(&before);
    }

    /// The last tables of the nodes that reply.
    pub fn tables(&self) -> impl Iterator<Item = (NodeId, &Node, &Table)> {
        self.nodes.iter().filter_map(|(id, node)| Some((*id, node, node.table()?)))
    }

    pub fn port(&self, id: NodeId) -> Option<u16> {
        self.nodes.get(&id).map(|node| node.port)
    }

    pub fn master_of(&self, node: &Node) -> Option<&Node> {
        self.nodes.get(&node.row.as_ref().filter(|row| row.is_replica)?.master?)
    }

    fn admit(&mut self, id: NodeId) {
        if self.nodes.len() < NODES_MAX && !self.nodes.contains_key(&id) {
            let port = lowest_free(self.nodes.values().map(|node| node.port).chain([0]));
            self.nodes.insert(id, Node { port, first_seen_ms: self.now_ms, ..Node::default() });
        }
    }

    fn take(&mut self, id: NodeId, replies: &Replies) {
        self.admit(id);
        let text = replies.table.as_ref().and_then(|reply| reply.as_deref().ok());
        let table = text.and_then(|text| Table::read(text, id, self.now_ms));
        let Some(node) = self.nodes.get_mut(&id) else { return };
        let mut verdicts = Vec::new();
        if let Some((old, new)) = node.table().zip(table.as_ref()) {
            let opinions = new.rows.iter().map(|(peer, row)| (*peer, row.opinion));
            verdicts.extend(opinions.filter(|(peer, opinion)| {
                old.rows.get(peer).is_some_and(|row| row.opinion != *opinion)
            }));
        }
        node.take(replies, table, self.now_ms);
        for (peer, opinion) in verdicts {
            self.nodes
                .entry(peer)
                .and_modify(|peer| peer.last_verdict = Some((self.now_ms, opinion)));
        }
    }

    fn update_members(&mut self) {
        let listed: BTreeSet<NodeId> =
            self.tables().flat_map(|(.., table)| table.rows.keys().copied()).collect();
        // New nodes come first, so that none takes the key of a node of the previous moment.
        listed.iter().for_each(|id| self.admit(*id));
        if !listed.is_empty() {
            self.nodes.retain(|id, node| node.live.is_some() || listed.contains(id));
        }
    }

    fn update_rows(&mut self) {
        let best =
            |(id, node): (&NodeId, &Node)| (self.best_row(*id, node), self.address(*id, node));
        let updates: Vec<_> = self.nodes.iter().map(best).collect();
        for (node, (row, address)) in self.nodes.values_mut().zip(updates) {
            node.address = address.or(node.address.take());
            let Some(row) = row else { continue };
            if row.is_replica || row.slots.is_empty() {
                node.promotion = None;
            } else if node.row.as_ref().is_some_and(|old| old.is_replica) {
                node.promotion = Some((self.now_ms, row.epoch));
            }
            node.row = Some(row);
        }
    }

    /// The node's own entry if this poll has read it, or else the most recent one.
    fn best_row(&self, id: NodeId, node: &Node) -> Option<Row> {
        let own = node.table().and_then(|table| table.rows.get(&id));
        let is_replica = node.info().and_then(|info| info.get("role")).map(|role| role != "master");
        // A peer may not have heard of a new role yet. It overrules the node only with proof.
        let is_credible = |row: &&Row| {
            own.is_none_or(|own| {
                row.master == own.master
                    || row.epoch > own.epoch && !row.slots.is_empty()
                    || row.is_replica != own.is_replica && Some(row.is_replica) == is_replica
            })
        };
        let ranked = self.tables().filter_map(|(by, _, table)| {
            let row = table.rows.get(&id).filter(is_credible)?;
            Some(((by == id && table.time_ms == self.now_ms, row.epoch, table.time_ms), row))
        });
        ranked.max_by_key(|(rank, _)| *rank).map(|(_, row)| row.clone())
    }

    /// The address in the tables of peers: a node that has moved may still list its old one.
    fn address(&self, id: NodeId, node: &Node) -> Option<String> {
        let ranked = self.tables().filter_map(|(by, _, table)| {
            let address = table.rows.get(&id)?.address.as_ref()?;
            Some((by != id, node.address.as_ref() == Some(address), address))
        });
        ranked.max().map(|(.., address)| address.clone())
    }

    /// The tables of one poll are not read at one instant, so a moving slot may be in neither its
    /// source's nor its target's own entry. The entries of their peers close that gap.
    fn update_ring(&mut self) {
        let fresh = self.tables().filter(|(.., table)| table.time_ms == self.now_ms);
        let hearsay = fresh.flat_map(|(.., table)| &table.rows);
        let hearsay = hearsay.filter_map(|(id, row)| Some((row, false, self.port(*id)?)));
        let best =
            self.nodes.values().filter_map(|node| Some((node.row.as_ref()?, true, node.port)));
        let ring = ring::resolve(best.chain(hearsay).flat_map(|(row, is_best, port)| {
            row.slots.iter().map(move |range| (*range, (row.epoch, is_best), port))
        }));
        if ring != self.ring {
            (self.ring, self.ring_changed_ms) = (ring, self.now_ms);
        }
    }

    /// A replica joins its master's shard, and stays in it when it is promoted.
    fn update_shards(&mut self, before: &[SlotArc]) {
        let (mut masters, replicas): (Vec<NodeId>, Vec<NodeId>) =
            self.nodes.keys().partition(|id| self.master_of(&self.nodes[*id]).is_none());
        masters.sort_by_cached_key(|id| {
            let node = &self.nodes[id];
            let first = ring::first_slot(&self.ring, node.port);
            (first.is_none(), ring::first_slot(before, node.port).is_none(), first, &node.name)
        });
        let mut led = BTreeSet::new();
        for id in masters {
            let node = &self.nodes[&id];
            let leads = ring::first_slot(&self.ring, node.port).is_some()
                || node.table().is_some_and(|table| table.rows.len() == 1);
            let shard = self.place(id, node.shard.filter(|shard| !leads || !led.contains(shard)));
            led.extend(leads.then_some(shard));
        }
        for id in replicas {
            let chain = std::iter::successors(self.nodes.get(&id), |node| self.master_of(node));
            // Two nodes can briefly replicate each other, so the walk is bounded.
            self.place(id, chain.take(4).filter_map(|node| node.shard).last());
        }
    }

    /// Puts a node into `shard`, or else into a new one.
    fn place(&mut self, id: NodeId, shard: Option<u16>) -> u16 {
        let used = self.nodes.values().filter_map(|node| node.shard);
        let shard = shard.unwrap_or_else(|| lowest_free(used));
        self.nodes.entry(id).and_modify(|node| node.shard = Some(shard));
        shard
    }
}

fn lowest_free(used: impl Iterator<Item = u16>) -> u16 {
    let used: BTreeSet<u16> = used.collect();
    (0..u16::MAX).find(|number| !used.contains(number)).expect("the nodes are bounded")
}
