//! The nodes of a real cluster, merged from all pasted node tables (views).
//!
//! A node knows its own role and slots best. For a node without a table, a view that reaches it
//! knows more than one that does not.

use std::collections::BTreeMap;

use hashslot_base::NodeId;

use super::moves::{self, Move};
use super::snapshot::{ROWS_MAX, Snapshot, View, is_healthy, split_source};
use crate::paste::{OpenSlot, PartKind, Row};

/// One node of the real cluster.
pub struct Member {
    /// The node's most reliable CLUSTER NODES entry, with the address that its peers have for it.
    pub row: Row,
    /// The index in `Snapshot::views` of the table that this node printed, if it was pasted.
    pub view: Option<usize>,
    /// The node's new address.
    pub moved: Option<Move>,
    /// The entry of an empty node outside the cluster that has probably replaced this one.
    pub successor: Option<Row>,
}

impl Member {
    /// Whether the node has answered, or some node reaches it.
    pub fn is_up(&self) -> bool {
        is_healthy(&self.row)
    }

    /// The entry to address commands to: that of the node's `successor` if any, or else its own.
    pub fn process(&self) -> &Row {
        self.successor.as_ref().unwrap_or(&self.row)
    }

    /// The host at which the process is now; empty if it is unknown.
    pub fn host(&self) -> &str {
        self.moved.as_ref().map_or(&self.process().host, |moved| &moved.host)
    }
}

/// Merges all node tables into one `Member` per node id, in order of first appearance.
pub fn merge(snapshot: &Snapshot) -> Vec<Member> {
    let mut members: Vec<Member> = Vec::new();
    let mut by_id: BTreeMap<NodeId, usize> = BTreeMap::new();
    for (index, view) in snapshot.views.iter().enumerate() {
        for row in &view.rows {
            let own = (view.is_attributed && row.id == view.myself).then_some(index);
            match by_id.get(&row.id) {
                Some(&known) => update(&mut members[known], row, own),
                None if members.len() < ROWS_MAX => {
                    by_id.insert(row.id, members.len());
                    let row = row.clone();
                    members.push(Member { row, view: own, moved: None, successor: None });
                }
                None => {}
            }
        }
    }
    for member in &mut members {
        member.row.flags.remove("myself");
        if let Some(view) = member.view.map(|index| &snapshot.views[index]) {
            take_address_from_source(&mut member.row, view);
        }
    }
    add_checks(snapshot, &mut members, &by_id);
    name_peers_of_open_slots(&mut members);
    add_successors(snapshot, &mut members);
    moves::find(snapshot, &mut members);
    members
}

fn update(member: &mut Member, row: &Row, own: Option<usize>) {
    let rank = |row: &Row| (is_healthy(row), row.config_epoch, row.has("fail"));
    let mut other = row.clone();
    let was_own = member.view.is_some();
    if own.is_some() || !was_own && rank(row) > rank(&member.row) {
        std::mem::swap(&mut member.row, &mut other);
    }
    member.view = member.view.or(own);
    // Prefer the address that peers list: a `myself` entry can have one that no peer uses.
    if !other.host.is_empty() && (member.view.is_some() || member.row.host.is_empty()) {
        (member.row.host, member.row.port) = (other.host, other.port);
        member.row.bus_port = other.bus_port;
    }
}

/// Fills an empty host in `row` from the prompt or command line that printed `view`. A node does
/// not know its own IP address before its first CLUSTER MEET.
pub fn take_address_from_source(row: &mut Row, view: &View) {
    if let Some((host, Some(_))) = view.source.as_deref().map(split_source)
        && row.host.is_empty()
    {
        row.host = host.to_owned();
    }
}

/// Adds what only `redis-cli --cluster check` shows: key counts, and the open slots of nodes
/// without a table.
fn add_checks(snapshot: &Snapshot, members: &mut [Member], by_id: &BTreeMap<NodeId, usize>) {
    let check = snapshot.paste.tables.iter().rfind(|table| table.kind == PartKind::ClusterCheck);
    for row in check.into_iter().flat_map(|table| &table.rows) {
        let Some(member) = by_id.get(&row.id).map(|&index| &mut members[index]) else { continue };
        member.row.keys = row.keys;
        if member.view.is_none() {
            member.row.open_slots.clone_from(&row.open_slots);
        }
    }
}

/// `redis-cli --cluster check` names no peer for an open slot, so this takes the node that has the
/// same slot open in the other direction.
fn name_peers_of_open_slots(members: &mut [Member]) {
    let mut ends = BTreeMap::new();
    for Member { row, .. } in members.iter() {
        ends.extend(row.open_slots.iter().map(|open| ((open.slot, open.is_importing), row.id)));
    }
    for open in members.iter_mut().flat_map(|member| &mut member.row.open_slots) {
        let OpenSlot { slot, is_importing, peer, .. } = *open;
        open.peer = peer.or(ends.get(&(slot, !is_importing)).copied());
    }
}

/// Sets `Member::successor` if there is exactly one `noaddr` entry and exactly one empty node
/// outside the cluster: probably the same server, restarted with a new id.
fn add_successors(snapshot: &Snapshot, members: &mut [Member]) {
    let alone: Vec<&View> = snapshot.outsiders.iter().filter(|view| view.is_alone()).collect();
    let mut lost: Vec<&mut Member> =
        members.iter_mut().filter(|member| member.row.has("noaddr")).collect();
    if let ([view], [member]) = (&alone[..], &mut lost[..]) {
        let mut row = view.rows[0].clone();
        take_address_from_source(&mut row, view);
        member.successor = Some(row).filter(|row| !row.host.is_empty());
    }
}
