//! The lines of array replies. They are collected until the reply ends, and then read together.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_diagnosis::sorting::Arrange;

use super::Reader;
use crate::paste::ids::Address;
use crate::paste::prefix::Prefixed;
use crate::paste::reply::{self, Item, Pair, Reply, Shard};
use crate::paste::row::Entry;
use crate::paste::{Field, Info, PartKind, Row, Table, config, tables};

/// The number of items at which a reply is read, even if more follow.
const ITEMS_MAX: usize = 100_000;

/// The items of the reply that is being read.
#[derive(Default)]
pub struct OpenReply {
    source: Option<String>,
    items: Vec<Item>,
}

impl Reader {
    /// Returns whether the line belongs to a reply. Any other line ends the reply.
    pub(super) fn read_reply(&mut self, number: usize, line: &Prefixed) -> bool {
        // Without a terminal, redis-cli prints each item on a line of its own.
        let is_raw = self.place.origin.prints_array
            && !line.body.contains([' ', '$', '#', '>'])
            && !line.body.ends_with(':');
        let numbered = reply::items(line.body);
        let is_gap = numbered.is_none() && line.body.is_empty();
        let items = numbered.or_else(|| (is_raw && !is_gap).then(|| vec![line.body]));
        let is_other_source = self.reply.source.as_deref() != line.source;
        if !is_gap && (items.is_none() || is_other_source) || self.reply.items.len() > ITEMS_MAX {
            self.end_reply();
        }
        let Some(items) = items else { return is_gap && !self.reply.items.is_empty() };
        self.reply.source = line.source.map(str::to_owned);
        let item = |text: &str| Item { text: text.to_owned(), line: number };
        self.reply.items.extend(items.into_iter().map(item));
        true
    }

    pub(super) fn end_reply(&mut self) {
        if self.reply.items.is_empty() {
            return;
        }
        let OpenReply { source, items } = std::mem::take(&mut self.reply);
        let source = source.as_deref();
        match reply::parse(&items, self.place.origin.is_sentinel_command) {
            Reply::Instances(records) => {
                records.into_iter().for_each(|record| self.add_instance(record, source));
            }
            Reply::Shards(shards) => {
                self.add_shards(shards, source);
                for Item { text, .. } in &items {
                    self.transcribe(source, &format!("1) \"{text}\""));
                }
            }
            Reply::Role(fields) => {
                for (name, Item { text, line }) in fields {
                    self.add_field(line, source, &format!("{name}:{text}"), name, &text);
                }
            }
            Reply::Other => {
                let mut rest = &items[..];
                while let [name, value, after @ ..] = rest {
                    if config::is_name(&name.text) {
                        self.add_setting(value.line, source, &name.text, &value.text);
                        rest = after;
                    } else {
                        rest = &rest[1..];
                    }
                }
            }
        }
    }

    fn add_instance(&mut self, record: Vec<Pair>, prefix: Option<&str>) {
        let mut instance = Info::default();
        for (name, Item { text: value, line }) in record {
            instance.source = self.note(PartKind::SentinelReply, line, prefix);
            self.transcribe(prefix, &format!("1) \"{name}\" 2) \"{value}\""));
            let quote = self.quote(line, &format!("{name} {value}"));
            instance.fields.insert(name, Field { value, quote });
        }
        self.paste.instances.push(instance);
    }

    fn add_shards(&mut self, shards: Vec<Shard>, prefix: Option<&str>) {
        let (mut rows, mut source) = (Vec::<Row>::new(), None);
        let mut by_id = BTreeMap::new();
        for Shard { slots, mut nodes } in shards {
            nodes.arrange_by(|node| (node.is_replica, node.has_failed));
            let (mut slots, mut master) = (Some(slots), None);
            for node in nodes {
                source = self.note(PartKind::ClusterSlots, node.line, prefix);
                let slots = slots.take_if(|_| !node.is_replica).unwrap_or_default();
                let role = if node.is_replica { "slave" } else { "master" };
                let flags = [role].into_iter().chain(node.has_failed.then_some("fail"));
                let flags = flags.chain((node.port == 0).then_some("noaddr"));
                let flags: BTreeSet<String> = flags.map(str::to_owned).collect();
                let text = format!("{}:{} {role}", node.host, node.port);
                let address = Address { host: node.host, port: node.port, ..Address::default() };
                let entry = Entry { id: node.id, address, flags, ..Entry::default() };
                let row = tables::to_row(entry, self.quote(node.line, &text), &mut self.ids);
                let row = Row { master: master.filter(|_| node.is_replica), ..row };
                master = master.or((!node.is_replica).then_some(row.id));
                let index = *by_id.entry(row.id).or_insert(rows.len());
                if index == rows.len() {
                    rows.push(row);
                }
                rows[index].slots.extend(slots);
            }
        }
        self.row_count += rows.len();
        let table = Table { kind: PartKind::ClusterSlots, source, rows, is_partial: true };
        self.add_tables(Some(table).filter(|table| !table.rows.is_empty()));
    }
}
