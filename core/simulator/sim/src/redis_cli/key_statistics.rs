//! `--bigkeys`, `--memkeys` and `--hotkeys`, as observed with redis-cli 7.0.
//!
//! The real tool pipelines the commands for one page of SCAN, and lists the types in a random
//! order. This one awaits each reply, and has a fixed order.

use bytes::Bytes;
use hashslot_base::push_quoted;
use hashslot_store::Reply;

use super::command::{CLOSED, scan};
use super::program::{Program, Then, words};
use crate::client::Endpoint;

/// Each type with the command for its length, and the unit of that length.
const TYPES: [(&str, &str, &str); 6] = [
    ("string", "STRLEN", "bytes"),
    ("list", "LLEN", "items"),
    ("hash", "HLEN", "fields"),
    ("set", "SCARD", "members"),
    ("zset", "ZCARD", "members"),
    ("stream", "XLEN", "entries"),
];
const HOT_KEYS_MAX: usize = 16;

/// The measure by which a scan ranks the keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum KeyStatistic {
    /// `--bigkeys`: the number of elements.
    Length,
    /// `--memkeys`: MEMORY USAGE.
    Memory,
    /// `--hotkeys`: the LFU counter.
    Frequency,
}

impl KeyStatistic {
    /// The option of redis-cli.
    pub fn option(self) -> &'static str {
        match self {
            KeyStatistic::Length => "--bigkeys",
            KeyStatistic::Memory => "--memkeys",
            KeyStatistic::Frequency => "--hotkeys",
        }
    }

    pub(super) fn of_option(name: &str) -> Option<KeyStatistic> {
        let all = [KeyStatistic::Length, KeyStatistic::Memory, KeyStatistic::Frequency];
        all.into_iter().find(|statistic| statistic.option() == name)
    }

    fn unit(self, type_index: usize) -> &'static str {
        if self == KeyStatistic::Memory { "bytes" } else { TYPES[type_index].2 }
    }
}

/// The results for the keys scanned so far.
#[derive(Clone, Default)]
pub(super) struct Tally {
    sampled: i64,
    name_bytes: i64,
    /// The progress at the start of the current page.
    percent: f64,
    types: [TypeTally; TYPES.len()],
    /// Counters and quoted keys, the hottest first.
    hot: Vec<(i64, String)>,
}

#[derive(Clone, Default)]
struct TypeTally {
    keys: i64,
    total_size: i64,
    biggest_size: i64,
    biggest_key: String,
}

pub(super) fn run(p: &mut Program, node: Endpoint, statistic: KeyStatistic) {
    let is_hot = statistic == KeyStatistic::Frequency;
    require(p, node, (words("DBSIZE"), "Couldn't determine DBSIZE"), move |p, reply| {
        let Reply::Integer(total) = reply else { return p.fail() };
        p.say(format!(
            "\n# Scanning the entire keyspace to find {} keys as well as\n\
             # average sizes per key type.  You can use -i 0.1 to sleep 0.1 sec\n\
             # per 100 SCAN commands (not usually needed).\n",
            if is_hot { "hot" } else { "biggest" }
        ));
        scan(p, node, Bytes::from("0"), move |p, keys| {
            p.tally.percent = ratio(100 * p.tally.sampled, total);
            p.each(keys, move |p, key| match key {
                Reply::Bulk(key) if is_hot => measure_frequency(p, node, key),
                Reply::Bulk(key) => measure_size(p, node, key, statistic),
                _ => p.fail(),
            });
        });
        p.then(move |p| summarize(p, statistic));
    });
}

/// Sends a command. An error reply is printed after `context`, and ends the program.
fn require(
    p: &mut Program,
    node: Endpoint,
    (args, context): (Vec<Bytes>, &'static str),
    then: impl Then<Reply>,
) {
    p.call(node, args, move |p, reply| match reply {
        None => p.fail_with(CLOSED),
        Some(Reply::Error(error)) => p.fail_with(format!("{context}: {error}")),
        Some(reply) => then(p, reply),
    });
}

fn measure_size(p: &mut Program, node: Endpoint, key: Bytes, statistic: KeyStatistic) {
    require(p, node, (about("TYPE", &key), "TYPE returned an error"), move |p, reply| {
        let Reply::Simple(found) = reply else { return };
        let Some(index) = TYPES.iter().position(|(name, ..)| *name == found) else { return };
        let (name, length_command, _) = TYPES[index];
        let is_memory = statistic == KeyStatistic::Memory;
        let command = if is_memory { "MEMORY USAGE" } else { length_command };
        let (args, name_bytes, key) = (about(command, &key), key.len() as i64, quoted(&key));
        p.call(node, args, move |p, reply| {
            let size = match reply {
                None => return p.fail_with(CLOSED),
                Some(Reply::Integer(size)) => size,
                Some(_) => {
                    p.say(format!("Warning:  {command} on '{key}' failed (may have changed type)"));
                    0
                }
            };
            p.tally.sampled += 1;
            p.tally.name_bytes += name_bytes;
            let of_type = &mut p.tally.types[index];
            of_type.keys += 1;
            of_type.total_size += size;
            if size > of_type.biggest_size {
                (of_type.biggest_size, of_type.biggest_key) = (size, key.clone());
                let (percent, unit) = (p.tally.percent, statistic.unit(index));
                p.say(format!(
                    "[{percent:05.2}%] Biggest {name:<6} found so far '{key}' with {size} {unit}"
                ));
            }
        });
    });
}

fn measure_frequency(p: &mut Program, node: Endpoint, key: Bytes) {
    require(p, node, (about("OBJECT FREQ", &key), "Error"), move |p, reply| {
        p.tally.sampled += 1;
        let Reply::Integer(counter @ 1..) = reply else { return };
        let rank = p.tally.hot.partition_point(|(other, _)| *other >= counter);
        if rank < HOT_KEYS_MAX {
            let (percent, key) = (p.tally.percent, quoted(&key));
            p.say(format!("[{percent:05.2}%] Hot key '{key}' found so far with counter {counter}"));
            p.tally.hot.insert(rank, (counter, key));
            p.tally.hot.truncate(HOT_KEYS_MAX);
        }
    });
}

fn summarize(p: &mut Program, statistic: KeyStatistic) {
    let Tally { sampled, name_bytes, types, hot, .. } = std::mem::take(&mut p.tally);
    p.say(format!("\n-------- summary -------\n\nSampled {sampled} keys in the keyspace!"));
    if statistic == KeyStatistic::Frequency {
        for (counter, key) in hot {
            p.say(format!("hot key found with counter: {counter}\tkeyname: {key}"));
        }
        return;
    }
    let average = ratio(name_bytes, sampled);
    p.say(format!("Total key length in bytes is {name_bytes} (avg len {average:.2})\n"));
    let rows = (0..TYPES.len()).map(|index| (TYPES[index].0, statistic.unit(index), &types[index]));
    for (name, unit, TypeTally { biggest_size, biggest_key, .. }) in rows.clone() {
        if *biggest_size > 0 {
            p.say(format!("Biggest {name:>6} found '{biggest_key}' has {biggest_size} {unit}"));
        }
    }
    p.say("");
    for (name, unit, &TypeTally { keys, total_size, .. }) in rows {
        let (share, average) = (ratio(100 * keys, sampled), ratio(total_size, keys));
        p.say(format!(
            "{keys} {name}s with {total_size} {unit} ({share:05.2}% of keys, avg size {average:.2})"
        ));
    }
}

fn about(command: &str, key: &Bytes) -> Vec<Bytes> {
    words(command).into_iter().chain([key.clone()]).collect()
}

fn quoted(key: &[u8]) -> String {
    let mut text = String::new();
    push_quoted(&mut text, key);
    text
}

fn ratio(part: i64, whole: i64) -> f64 {
    part as f64 / whole.max(1) as f64
}
