//! The output of `redis-cli --cluster` and of redis-trib.
//!
//! Most subcommands print a check, which lists the nodes. `create` first prints its plan in the
//! same form; that is not the state of the cluster, so it is not read as a table.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_base::{NodeId, Slot};

use super::ids::{self, Address, Ids};
use super::row::{self, Entry};
use super::{OpenSlot, PartKind, Quote, Row, Table, first_word, is_number, split_before, tables};

const WAITING: &str = "Waiting for the cluster to join";
const PROBLEMS: [&str; 5] =
    ["[ERR]", "[WARNING]", "*** ", "Could not connect to ", "clusterManagerMoveSlot "];
const PLAN: [&str; 4] =
    ["Performing hash slots allocation", "Creating cluster", "Adding replica ", "Master["];
const PROGRESS: [&str; 15] = [
    WAITING,
    "[OK]",
    "Performing Cluster Check",
    "Can I set the above configuration",
    "Check for open slots",
    "Check slots coverage",
    "Nodes configuration updated",
    "Assign a different config epoch",
    "Sending CLUSTER ",
    "Send CLUSTER MEET",
    "Adding node ",
    "Connecting to node ",
    "Fixing open slot",
    "Fixing slots coverage",
    "Moving slot ",
];

/// Whether the line is a warning or an error of `redis-cli --cluster`.
pub fn is_problem(line: &str) -> bool {
    let is_banner = line.starts_with("*** ") && !line.contains(char::is_lowercase);
    PROBLEMS.iter().any(|start| starts_with(line, start)) && !is_banner
}

/// Whether only `redis-cli --cluster` or redis-trib can have printed the line.
pub fn is_specific(line: &str) -> bool {
    let lower = super::head(line, 400).to_ascii_lowercase();
    let words = ["node", "slot", "cluster", "redis", "valkey", "replica", "slave"];
    !line.starts_with(['[', '*', 'C']) || words.iter().any(|word| lower.contains(word))
}

/// Whether the line is a status message of `redis-cli --cluster`.
pub fn is_message(line: &str) -> bool {
    is_problem(line) || PLAN.iter().chain(&PROGRESS).any(|start| starts_with(line, start))
}

/// Whether `text` begins like an output line of `redis-cli --cluster`.
pub fn is_line_start(text: &str) -> bool {
    let text = super::head(text, 200);
    let (word, rest) = first_word(text);
    matches!(word, ">>>" | "replicates")
        || node(text).is_some()
        || word.starts_with("slots:")
        || is_number(word) && rest.starts_with("additional replica")
        || summary(text).is_some()
        || is_message(text)
}

/// Whether `line` is several output lines of `redis-cli --cluster` that have lost their line
/// breaks.
pub fn is_joined(line: &str) -> bool {
    let marks = [" slots:", " [OK] ", " [ERR] ", " [WARNING] ", " >>> ", " slaves. "];
    let has_mark = line.contains([':', '[', '|']) && marks.iter().any(|mark| line.contains(mark));
    has_mark
        && split_before(line, is_line_start).filter(|piece| is_line_start(piece)).nth(1).is_some()
}

fn starts_with(line: &str, start: &str) -> bool {
    line.get(..start.len()).is_some_and(|head| head.eq_ignore_ascii_case(start))
}

/// Parses `M: id address` to the role, the id and the address.
fn node(line: &str) -> Option<(&'static str, &str, Address)> {
    let (mark, rest) = first_word(line);
    let role = match mark {
        "M:" | "m:" => "master",
        "S:" | "s:" => "slave",
        _ => return None,
    };
    let (id, rest) = first_word(rest);
    Some((role, id, Address::parse(first_word(rest).0)?))
}

/// Parses `address (id...) -> 5 keys | ...` to the start of the id, and the number of keys.
fn summary(line: &str) -> Option<(&str, u64)> {
    let (id, rest) = first_word(first_word(line).1);
    let id = id.strip_prefix('(')?.strip_suffix("...)")?;
    let (keys, rest) = first_word(rest.strip_prefix("-> ")?);
    starts_with(rest, "keys").then_some((id, keys.parse().ok()?))
}

/// The parser state for the output of `redis-cli --cluster`.
#[derive(Default)]
pub struct Checks {
    /// The node table of each completely parsed cluster check.
    pub finished: Vec<Table>,
    /// The line "Waiting for the cluster to join" of `--cluster create`, unless progress followed.
    pub waiting: Option<Quote>,
    rows: Vec<Row>,
    ids: BTreeSet<NodeId>,
    by_address: BTreeMap<(String, u16), usize>,
    keys: BTreeMap<String, u64>,
    source: Option<String>,
    is_plan: bool,
    has_end: bool,
    lacks_slots: bool,
    /// The list of slots, while its lines are being read.
    slots: Option<String>,
    /// The number of entries and open slots in all checks.
    pub count: usize,
}

impl Checks {
    /// Parses a line, and returns whether it is output of `redis-cli --cluster`.
    pub fn read(&mut self, line: &str, quote: impl Fn() -> Quote, ids: &mut Ids) -> bool {
        let (word, rest) = first_word(line);
        if let Some((role, id, address)) = node(line) {
            let flags = BTreeSet::from([role.to_owned()]);
            let entry = Entry { id: Some(id.to_owned()), address, flags, ..Entry::default() };
            self.add(tables::to_row(entry, quote(), ids));
        } else if let Some((id, keys)) = summary(line) {
            self.keys.insert(id.to_ascii_lowercase(), keys);
        } else if starts_with(line, "slots:") && !self.rows.is_empty() {
            self.slots = Some(String::new());
            self.read_slots(&line["slots:".len()..]);
        } else if word.eq_ignore_ascii_case("replicates") && !self.rows.is_empty() {
            let master = ids.parse(first_word(rest).0);
            self.rows.iter_mut().next_back().into_iter().for_each(|row| row.master = master);
        } else if is_message(line) {
            self.read_message(line, quote);
        } else if self.slots.is_some() && line.starts_with(|c| "0123456789[],-(s)".contains(c)) {
            self.read_slots(line);
        } else {
            return is_number(word) && starts_with(rest, "additional replica");
        }
        true
    }

    fn add(&mut self, row: Row) {
        if self.has_end || self.ids.contains(&row.id) {
            self.end();
        }
        self.lacks_slots |= self.slots.take().is_some();
        self.ids.insert(row.id);
        self.by_address.insert((row.host.clone(), row.port), self.rows.len());
        self.rows.push(row);
        self.count += 1;
    }

    /// Reads a piece of `[0-99],[200] (101 slots) master`. redis-trib prints no brackets.
    fn read_slots(&mut self, piece: &str) {
        let Some(mut list) = self.slots.take() else { return };
        let Some((last, count)) = piece.split_once('(') else {
            list.push_str(piece);
            self.slots = Some(list);
            return;
        };
        let Some(row) = self.rows.last_mut() else { return };
        list.push_str(last);
        row.slots = list.split([',', '[', ']', ' ']).filter_map(row::parse_range).collect();
        let listed =
            row.slots.iter().map(|range| (range.last.index() - range.first.index() + 1) as u64);
        self.lacks_slots |= first_word(count).0.parse() != Ok(listed.sum::<u64>());
    }

    fn read_message(&mut self, line: &str, quote: impl Fn() -> Quote) {
        let lower = super::head(line, 200).to_ascii_lowercase();
        if lower.starts_with("performing cluster check") {
            self.end();
            self.waiting = None;
            let node = lower.split_once("using node ").map(|(_, rest)| rest.trim_end_matches(')'));
            self.source = Some(node.unwrap_or_default().to_owned());
        } else if PLAN.iter().any(|start| starts_with(line, start)) {
            self.end();
            self.is_plan = true;
        } else if lower.starts_with("can i set") || starts_with(line, WAITING) {
            self.is_plan |= self.source.is_none();
            self.end();
            self.waiting = starts_with(line, WAITING).then(&quote);
        } else if lower.contains("agree about") || lower.contains("slots are covered") {
            self.has_end = !self.rows.is_empty();
        } else if lower.starts_with("[ok] new node added") {
            self.waiting = None;
        } else if let Some((_, rest)) = lower.split_once("] node ") {
            self.read_open_slots(line, first_word(rest).0, &quote());
        }
    }

    /// Reads `[WARNING] Node ADDRESS has slots in importing state 5,6.`
    fn read_open_slots(&mut self, line: &str, address: &str, quote: &Quote) -> Option<()> {
        let line = line.to_ascii_lowercase();
        let (state, list) = line.split_once(" has slots in ")?.1.split_once(" state")?;
        let address =
            Address::parse(address).filter(|parsed| !ids::is_masked_host(&parsed.host))?;
        let row = &mut self.rows[*self.by_address.get(&(address.host, address.port))?];
        let slots = list.split(|c: char| !c.is_ascii_digit()).filter_map(|slot| slot.parse().ok());
        for slot in slots.filter_map(Slot::new).take(super::ROWS_MAX) {
            let is_importing = state == "importing";
            row.open_slots.push(OpenSlot { slot, is_importing, peer: None, quote: quote.clone() });
            self.count += 1;
        }
        Some(())
    }

    /// Finishes the cluster check being parsed, and stores its node table.
    pub fn end(&mut self) {
        let mut rows = std::mem::take(&mut self.rows);
        let source = self.source.take();
        let lacks_slots = std::mem::take(&mut self.lacks_slots) | self.slots.take().is_some();
        let is_partial = !std::mem::take(&mut self.has_end) || source.is_none() || lacks_slots;
        self.ids.clear();
        self.by_address.clear();
        if !std::mem::take(&mut self.is_plan) && !rows.is_empty() {
            for row in &mut rows {
                row.keys = self.keys.remove(&row.id.to_string()[..8]);
            }
            let source = source.filter(|name| !name.is_empty());
            self.finished.push(Table { kind: PartKind::ClusterCheck, source, rows, is_partial });
        }
    }
}
