//! The lines that list nodes: CLUSTER NODES, `nodes.conf` and `redis-cli --cluster`.

use super::{Reader, quote};
use crate::paste::prefix::Prefixed;
use crate::paste::tables::{self, Item, OpenTable};
use crate::paste::{PartKind, Table, check, errors, head, is_hex, row};

/// The size at which buffered CLUSTER NODES lines are parsed, even if more follow.
const BLOCK_BYTES_MAX: usize = 1 << 20;

impl Reader {
    pub(super) fn read_rows(&mut self, number: usize, text: &str, line: &Prefixed) -> bool {
        let body = line.body;
        if head(body, 17).eq_ignore_ascii_case("vars currentEpoch") {
            self.end_block();
            self.table.iter_mut().for_each(|open| open.table.kind = PartKind::NodesConf);
            self.end_table();
            let last =
                self.paste.parts.last_mut().filter(|part| part.kind == PartKind::ClusterNodes);
            last.into_iter().for_each(|part| part.kind = PartKind::NodesConf);
            self.transcribe(line.source, body);
            return true;
        }
        let is_open = self.block.bytes() > 0 && line.time_ms.is_none();
        let is_start = row::is_in(body) || body.len() == 40 && is_hex(body);
        if !(is_start || is_open && row::can_be_rest(body)) {
            return false;
        }
        let is_other_source = is_start && self.block.source.as_deref() != line.source;
        let bytes_max = if is_start { BLOCK_BYTES_MAX } else { 2 * BLOCK_BYTES_MAX };
        if is_other_source || self.block.bytes() > bytes_max {
            self.end_block();
            self.block.source = line.source.map(str::to_owned);
        }
        self.block.push(number, text, body);
        true
    }

    pub(super) fn end_block(&mut self) {
        if self.block.bytes() == 0 {
            return;
        }
        let block = std::mem::take(&mut self.block);
        for item in block.items() {
            match item {
                Item::Entry(number, entry) => self.add_row(number, *entry, block.source.as_deref()),
                Item::Omission => self.mark_omission(),
            }
        }
    }

    fn add_row(&mut self, number: usize, entry: row::Entry, prefix: Option<&str>) {
        let is_file = entry.address.has_aux_fields || self.place.origin.is_nodes_conf;
        let kind = if is_file { PartKind::NodesConf } else { PartKind::ClusterNodes };
        let source = self.note(kind, number, prefix);
        if prefix.is_some() && self.table.as_ref().is_some_and(|open| open.table.source != source) {
            self.end_table();
        }
        self.transcribe(prefix, &entry.text);
        let is_partial = entry.is_connected.is_none()
            || self.place.origin.is_filtered
            || std::mem::take(&mut self.place.is_after_ellipsis);
        let quote = self.quote(number, &entry.text);
        let row = tables::to_row(entry, quote, &mut self.ids);
        self.row_count += 1 + row.open_slots.len();
        let open = self.table.get_or_insert_with(|| OpenTable::new(kind, source));
        let finished = open.push(row, prefix);
        open.table.is_partial |= is_partial;
        self.add_tables(finished);
    }

    pub(super) fn end_table(&mut self) {
        self.end_block();
        let table = self.table.take().map(|open| open.table);
        self.add_tables(table);
    }

    pub(super) fn add_tables(&mut self, tables: impl IntoIterator<Item = Table>) {
        self.paste.tables.extend(tables);
        self.sections.1.resize(self.paste.tables.len(), self.place.section);
    }

    pub(super) fn collect_checks(&mut self) {
        let finished = std::mem::take(&mut self.checks.finished);
        self.add_tables(finished);
    }

    pub(super) fn read_check(&mut self, number: usize, line: &Prefixed) -> bool {
        let (file, body) = (&self.place.file, line.body);
        if !self.checks.read(body, || quote(file, number, body), &mut self.ids) {
            return false;
        }
        // Other programs also mark their lines with `[WARNING]` or stars.
        let is_foreign =
            self.place.kind != Some(PartKind::ClusterCheck) && !check::is_specific(body);
        if is_foreign {
            return false;
        }
        self.note(PartKind::ClusterCheck, number, None);
        self.collect_checks();
        if check::is_problem(body) || errors::is_error(body) && !check::is_message(body) {
            self.paste.errors.push(self.quote(number, body));
        }
        self.transcribe(None, body);
        true
    }
}
