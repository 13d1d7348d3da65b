//! Converts pasted node tables to the input types of the detectors in `hashslot_diagnosis`.

use std::collections::BTreeMap;
use std::net::SocketAddrV4;

use hashslot_base::{Addr, SlotSet};
use hashslot_diagnosis::evidence::{
    Absence, Entry, Handshake, NodeTable, OpenMark, Peer, RealNode, Roster, SlotMove,
};
use hashslot_node::{Opinion, Role};
use hashslot_sim::step::{BUS_OFFSET, Port};

use crate::copy::layout::Layout;
use crate::copy::members::take_address_from_source;
use crate::copy::migrations::{self, MIGRATIONS_MAX, Migration, SampleKeys};
use crate::copy::script::port;
use crate::copy::snapshot::{View, is_failing, is_flagged, slot_set};
use crate::nodes::name_of;
use crate::paste::{OpenSlot, PartKind, Row};

/// Builds the `Roster`: one entry per node, merged from all pasted node tables.
pub fn read(layout: &Layout) -> Roster {
    let (view, all) = (layout.snapshot.view(), 0..layout.members.len());
    let (unassigned, is_check) = (view.unassigned(), view.kind == PartKind::ClusterCheck);
    let mark = |(node, open): (usize, &OpenSlot)| OpenMark {
        node: port(node),
        slot: open.slot,
        peer: open.peer.and_then(|id| layout.index_of(id)).map(port),
        is_importing: open.is_importing,
    };
    Roster {
        table: NodeTable {
            observer: port(layout.myself()),
            entries: all.clone().map(|node| merged_entry(layout, node)).collect(),
            // `redis-cli --cluster check` leaves out the masters that do not answer.
            is_partial: view.is_partial || is_check && !unassigned.is_empty(),
            unassigned,
            marks: migrations::marks(layout).map(mark).collect(),
            health: None,
        },
        nodes: all.map(|node| real_node(layout, node)).collect(),
        observers: layout.observers.iter().copied().map(port).collect(),
        is_excerpt: view.is_partial,
        is_check,
        moves: moves(layout),
        handshakes: handshakes(layout),
        outsiders: outsider_rows(layout).iter().map(name_of).collect(),
    }
}

/// Converts each pasted node table to a `NodeTable`, lazily.
pub fn tables(layout: &Layout, roster: &Roster) -> impl Iterator<Item = NodeTable> {
    let entry = |row: &Row| match layout.index_of(row.id) {
        Some(node) => {
            let merged = &roster.table.entries[node];
            let is_same = row.slots == layout.row(node).slots;
            let slots = if is_same { merged.slots.clone() } else { slot_set(&row.slots) };
            let Entry { port, is_up, absence, own_slots, .. } = merged.clone();
            Entry { port, is_up, absence, own_slots, ..entry_of(row, slots) }
        }
        None => entry_of(row, slot_set(&row.slots)),
    };
    layout.views().map(move |(node, view)| NodeTable {
        observer: port(node),
        entries: view.rows.iter().map(entry).collect(),
        unassigned: view.unassigned(),
        marks: roster.table.marks.iter().filter(|mark| mark.node == port(node)).copied().collect(),
        is_partial: view.is_partial,
        health: None,
    })
}

/// Whether exactly one running node now has the address of the failing `node`. Several nodes with
/// one address mean that the user has masked the addresses.
pub fn has_lost_its_address(layout: &Layout, node: usize) -> bool {
    let row = layout.row(node);
    let is_there = |other: &Row| (&other.host, other.port) == (&row.host, row.port);
    is_failing(row)
        && row.port != 0
        && layout.members.iter().filter(|other| other.is_up() && is_there(&other.row)).count() == 1
}

/// The entries in handshake, in the order of [`Roster::handshakes`].
pub fn handshake_rows<'a>(layout: &'a Layout) -> impl Iterator<Item = &'a Row> {
    layout.snapshot.views.iter().flat_map(|view| &view.handshakes)
}

/// The `myself` entries of the pasted tables that share no node with the diagnosed cluster.
pub fn outsider_rows(layout: &Layout) -> Vec<Row> {
    let is_stranger = |view: &&View| {
        !view.is_partial && layout.members.iter().all(|member| member.process().id != view.myself)
    };
    let own = |view: &View| {
        let mut row = view.row(view.myself)?.clone();
        take_address_from_source(&mut row, view);
        Some(row)
    };
    layout.snapshot.outsiders.iter().filter(is_stranger).filter_map(own).collect()
}

/// Converts one CLUSTER NODES row. Fields that need other tables are left as unknown.
fn entry_of(row: &Row, slots: SlotSet) -> Entry {
    let opinion = match (row.has("fail"), row.has("fail?")) {
        (true, _) => Opinion::Fail,
        (false, true) => Opinion::Pfail,
        (false, false) => Opinion::Ok,
    };
    let master = row.master.filter(|_| slots.is_empty());
    Entry {
        id: row.id,
        port: None,
        role: master.map_or(Role::Master, |id| Role::Replica { of: Some(id) }),
        slots,
        opinion,
        has_address: !row.has("noaddr"),
        is_flagged: is_flagged(row),
        is_up: false,
        absence: None,
        own_slots: None,
    }
}

fn merged_entry(layout: &Layout, node: usize) -> Entry {
    let (member, row) = (&layout.members[node], layout.row(node));
    let is_replaced = row.has("noaddr") || has_lost_its_address(layout, node);
    let slots = slot_set(&row.slots);
    Entry {
        port: Some(port(node)),
        is_up: member.is_up(),
        // A table cannot tell a process that has ended from one that is paused or cut off.
        absence: is_flagged(row).then_some(if is_replaced {
            Absence::NewId
        } else {
            Absence::Ended
        }),
        own_slots: member.view.map(|_| slots.clone()),
        ..entry_of(row, slots)
    }
}

fn real_node(layout: &Layout, node: usize) -> RealNode {
    let (member, row) = (&layout.members[node], layout.row(node));
    RealNode {
        peer: peer(layout, node),
        former_addr: member.moved.as_ref().map(|_| addr(layout.first_address(node))),
        master: row.master,
        is_master_listed: row.master.is_some_and(|id| layout.snapshot.view().row(id).is_some()),
        config_epoch: row.config_epoch,
        listed_host: row.host.clone(),
        host: member.host().to_owned(),
        is_linked: row.is_connected,
        refuses_failover: row.has("nofailover"),
        is_promoted: layout.promoted.contains(&node),
        has_only_outbound_links: layout.has_closed_bus(node),
    }
}

fn moves(layout: &Layout) -> Vec<SlotMove> {
    let slot_move = |Migration { slot, source, target, stage, is_one_sided }| SlotMove {
        slot,
        source: port(source),
        target: peer(layout, target),
        stage,
        is_one_sided,
        sample_key: SampleKeys::of(slot).left,
    };
    let open = migrations::open_slots(layout);
    let first = open.iter().take(MIGRATIONS_MAX);
    first.filter_map(|slot| migrations::of(layout, slot)).map(slot_move).collect()
}

fn handshakes(layout: &Layout) -> Vec<Handshake> {
    let flagged = layout.select(is_flagged).into_iter().rev();
    let by_address: BTreeMap<(&str, u16), Port> = flagged
        .map(|node| ((&*layout.row(node).host, layout.row(node).port), port(node)))
        .collect();
    let mut all = Vec::new();
    for (table, view) in layout.snapshot.views.iter().enumerate() {
        let now_ms = view.time_ms();
        all.extend(view.handshakes.iter().map(|row| Handshake {
            table,
            name: name_of(row),
            is_linked: row.is_connected,
            silence_ms: if row.ping_sent_ms == 0 { 0 } else { now_ms - row.ping_sent_ms },
            listed_as: by_address.get(&(row.host.as_str(), row.port)).copied(),
        }));
    }
    all
}

fn peer(layout: &Layout, node: usize) -> Peer {
    Peer { port: port(node), addr: addr(layout.last_address(node)) }
}

fn addr(address: SocketAddrV4) -> Addr {
    Addr { ip: *address.ip(), port: address.port(), bus_port: address.port() + BUS_OFFSET }
}
