//! Detects anomalies (`Surprise`) in the output of INFO, CLUSTER NODES and `--cluster check`.
//!
//! An anomaly is cleared only by output that contradicts it: a missing line may have been filtered
//! out.

use std::collections::BTreeMap;
use std::mem::discriminant;

use hashslot_base::{SLOT_COUNT, SlotRange};
use hashslot_node::Opinion;
use hashslot_sim::cluster_nodes::Entry;

use super::replies::{Reader, Source};
use super::surprise::Surprise;

/// One node's CLUSTER NODES output, by port: the slots of a master, or `None` for a replica.
pub type Table = BTreeMap<u16, Option<Vec<SlotRange>>>;

impl Reader<'_> {
    /// Records or clears the anomalies shown by the INFO or CLUSTER INFO `fields` of `node`.
    pub(super) fn signs_in_info(&mut self, node: u16, fields: &BTreeMap<&str, &str>) {
        let number = |name: &str| fields.get(name)?.parse::<u64>().ok();
        if let Some(assigned) = number("cluster_slots_assigned") {
            self.mark(node, Surprise::UnownedSlots, assigned < u64::from(SLOT_COUNT));
        }
        if let (Some(used), Some(limit)) = (number("used_memory"), number("maxmemory")) {
            let evicts = fields.get("maxmemory_policy").is_some_and(|name| *name != "noeviction");
            self.mark(node, Surprise::MemoryFull, limit > 0 && used > limit && !evicts);
        }
        let writes = ["aof_last_write_status", "rdb_last_bgsave_status"];
        let writes = writes.map(|name| fields.get(name).copied());
        if writes.contains(&Some("err")) || !writes.contains(&None) {
            self.mark(node, Surprise::DiskError, writes.contains(&Some("err")));
        }
        let states = numbered(fields, "slave").filter_map(|replica| value_in(replica, "state"));
        let states: Vec<&str> = states.collect();
        let is_waiting = states.iter().any(|state| *state != "online");
        if is_waiting || number("connected_slaves") == Some(states.len() as u64) {
            self.mark(node, Surprise::ReplicaNotReady, is_waiting);
        }
        numbered(fields, "master").for_each(|master| self.monitored_master(node, master));
    }

    /// Reads the value of `master0` in the INFO of the Sentinel `by`.
    fn monitored_master(&mut self, by: u16, master: &str) {
        let opinion = match value_in(master, "status") {
            Some("odown") => Opinion::Odown,
            Some("sdown") => Opinion::Sdown,
            _ => Opinion::Ok,
        };
        if let Some(node) = value_in(master, "address").and_then(|address| self.node_at(address)) {
            self.node(node).opinion = self.seen(opinion, by);
        }
    }

    /// Records or clears the anomalies in the CLUSTER NODES output of node `by`. Each row is `(port
    /// of the described node, entry)`.
    pub(super) fn signs_in_table(&mut self, by: u16, rows: &[(u16, Entry)]) {
        let mut table = Table::new();
        for (node, row) in rows {
            let has_flag = |flag: &str| row.has(flag);
            self.mark_for(*node, by, Surprise::NoAddress, has_flag("noaddr"));
            // Ignore link states read from nodes.conf: they date from when the file was last
            // written.
            if self.source != Source::File {
                let is_flagged = ["fail", "fail?", "handshake", "noaddr"].into_iter().any(has_flag);
                let is_down = !row.is_connected && !is_flagged;
                self.mark_for(*node, by, Surprise::Disconnected, is_down);
            }
            if has_flag("master") || has_flag("slave") {
                table.insert(*node, has_flag("master").then(|| row.slots.clone()));
            }
        }
        if self.source == Source::Prompt && !table.is_empty() {
            let size = |range: &SlotRange| range.last.index() - range.first.index() + 1;
            let owned: usize = table.values().flatten().flatten().map(size).sum();
            self.mark(by, Surprise::UnownedSlots, owned < usize::from(SLOT_COUNT));
        }
        if self.source != Source::File {
            self.compare(by, table);
        }
    }

    /// Marks the nodes whose role or slots differ between the CLUSTER NODES of `by` and of another
    /// node.
    fn compare(&mut self, by: u16, table: Table) {
        self.tables.remove(&by);
        for (&node, entry) in &table {
            let differs = |other: &Table| other.get(&node).is_some_and(|theirs| theirs != entry);
            let other = self.tables.iter().find(|(_, other)| differs(other)).map(|(&port, _)| port);
            self.mark(node, Surprise::Disputed(other.unwrap_or(by), by), other.is_some());
        }
        self.tables.insert(by, table);
    }

    /// Reads the conclusions of a `redis-cli --cluster check` that was started at `node`.
    pub(super) fn signs_in_check(&mut self, node: u16, lines: &[String]) {
        let conclusions = [
            ("[ERR] Not all 16384 slots", Surprise::UnownedSlots, true),
            ("[OK] All 16384 slots", Surprise::UnownedSlots, false),
            ("[ERR] Nodes don't agree", Surprise::TablesDiffer, true),
            ("[OK] All nodes agree", Surprise::TablesDiffer, false),
        ];
        for (start, surprise, is_shown) in conclusions {
            if lines.iter().any(|line| line.starts_with(start)) {
                self.mark(node, surprise, is_shown);
            }
        }
    }

    /// Records the anomaly `surprise` on `node` if `is_shown`, and otherwise clears that kind of
    /// anomaly.
    pub(super) fn mark(&mut self, node: u16, surprise: Surprise, is_shown: bool) {
        self.mark_for(node, node, surprise, is_shown);
    }

    /// Like [`Reader::mark`], for an anomaly that node `by` reports about `node`. Reports by other
    /// nodes are kept.
    fn mark_for(&mut self, node: u16, by: u16, surprise: Surprise, is_shown: bool) {
        let kind = discriminant(&surprise);
        let seen = self.seen(surprise, by).filter(|_| is_shown);
        let surprises = &mut self.node(node).surprises;
        surprises.retain(|known| known.by != by || discriminant(&known.value) != kind);
        surprises.extend(seen);
    }
}

/// Iterates over the values of the fields `STEM0`, `STEM1` and so on.
fn numbered<'a>(fields: &'a BTreeMap<&str, &str>, stem: &'a str) -> impl Iterator<Item = &'a str> {
    fields.iter().filter_map(move |(name, value)| {
        name.strip_prefix(stem)?.parse::<u32>().is_ok().then_some(*value)
    })
}

/// Returns the value of `name` in a list such as `port=7003,state=online`.
fn value_in<'a>(list: &'a str, name: &str) -> Option<&'a str> {
    list.split(',').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}
