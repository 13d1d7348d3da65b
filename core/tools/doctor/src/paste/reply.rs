//! Array replies, as redis-cli prints them: of SENTINEL, CLUSTER SLOTS, CLUSTER SHARDS and ROLE.
//!
//! Pasting often destroys the indentation, and without a terminal there is none. So a reply is read
//! as a flat list of items, and recognised by their values.

use std::net::IpAddr;

use hashslot_base::SlotRange;

use super::{first_word, is_among, is_hex, is_number, row, split_before};

/// The fields of a Sentinel's record of an instance that the rules read.
const INSTANCE_FIELDS: &str = "name ip port flags last-ok-ping-reply last-ping-reply \
    last-hello-message down-after-milliseconds role-reported num-slaves num-other-sentinels \
    quorum failover-timeout master-link-status master-link-down-time master-host master-port \
    slave-priority replica-priority";

/// A string or an integer of a reply.
#[derive(Clone)]
pub struct Item {
    pub text: String,
    /// The number of its line.
    pub line: usize,
}

/// A field name with its value.
pub type Pair = (String, Item);

/// A node in a reply to CLUSTER SLOTS or CLUSTER SHARDS.
#[derive(Default)]
pub struct SlotNode {
    pub line: usize,
    pub id: Option<String>,
    pub host: String,
    pub port: u16,
    pub is_replica: bool,
    pub has_failed: bool,
}

/// Slots, and the nodes that serve them.
#[derive(Default)]
pub struct Shard {
    pub slots: Vec<SlotRange>,
    pub nodes: Vec<SlotNode>,
}

/// The meaning of a list of items.
pub enum Reply {
    /// A Sentinel's records of masters, replicas or other Sentinels.
    Instances(Vec<Vec<Pair>>),
    Shards(Vec<Shard>),
    /// A reply to ROLE, as the fields of INFO that say the same.
    Role(Vec<Pair>),
    Other,
}

/// The items of a numbered line, such as `1) 1) (integer) 0`, or `1# "port" => "7000"` in RESP3.
pub fn items(line: &str) -> Option<Vec<&str>> {
    let is_index = |word: &str| word.strip_suffix([')', '#']).is_some_and(is_number);
    let is_value = |text: &str| text.starts_with(['"', '(']) || text.is_empty();
    let is_start = |rest: &str| {
        let (index, value) = first_word(super::head(rest, 24));
        is_index(index) && !value.is_empty() && (is_value(value) || is_index(first_word(value).0))
    };
    let values = split_before(line, is_start).flat_map(|item| first_word(item).1.split(" =>"));
    let values = values.map(str::trim).filter(|value| !value.is_empty());
    let values = values.filter(|value| !value.starts_with("(empty"));
    is_start(line).then(|| values.map(value_of).collect()).or_else(|| list_items(line))
}

/// The items of a reply that a program has printed as nested lists, such as `[[0, 99, ['host'`.
fn list_items(line: &str) -> Option<Vec<&str>> {
    let items = line.strip_prefix('[')?.split([',', '[', ']', ' ']).filter(|item| !item.is_empty());
    let value = |item| {
        let text = str::trim_start_matches(item, 'b');
        let is_quoted =
            text.len() > 1 && text.starts_with(['\'', '"']) && text.ends_with(['\'', '"']);
        if is_quoted { Some(&text[1..text.len() - 1]) } else { is_number(item).then_some(item) }
    };
    items.map(value).collect::<Option<Vec<&str>>>().filter(|items| items.len() > 3)
}

fn value_of(text: &str) -> &str {
    let quoted = || text.strip_prefix('"')?.strip_suffix('"');
    let nil = || (text == "(nil)").then_some("");
    text.strip_prefix("(integer) ").or_else(quoted).or_else(nil).unwrap_or(text)
}

/// Recognises a reply. `is_of_sentinel` says that the command was SENTINEL.
pub fn parse(items: &[Item], is_of_sentinel: bool) -> Reply {
    let has = |name: &str| items.iter().any(|item| item.text == name);
    let is_role = |flag: &str| is_among(flag, "master slave sentinel primary replica");
    let has_flags = |pair: &[Item]| pair[0].text == "flags" && pair[1].text.split(',').any(is_role);
    let texts: Vec<&str> = items.iter().take(4).map(|item| item.text.as_str()).collect();
    match texts[..] {
        _ if items.windows(2).any(has_flags) || has("num-other-sentinels") => instances(items),
        _ if has("slots") && has("nodes") => shards(items),
        [first, last, host, port] if range(first, last).is_some() && is_endpoint(host, port) => {
            slots(items)
        }
        ["master", offset, ..] if is_number(offset) => master_role(items),
        ["slave" | "replica", host, port, _] if is_endpoint(host, port) => replica_role(items),
        [host, port]
            if is_endpoint(host, port) && (is_of_sentinel || host.parse::<IpAddr>().is_ok()) =>
        {
            let flags = Item { text: "master".to_owned(), line: items[0].line };
            let fields = [("ip", &items[0]), ("port", &items[1]), ("flags", &flags)];
            Reply::Instances(vec![pairs(fields)])
        }
        _ => Reply::Other,
    }
}

fn pairs<'a>(fields: impl IntoIterator<Item = (&'a str, &'a Item)>) -> Vec<Pair> {
    fields.into_iter().map(|(name, item)| (name.to_owned(), item.clone())).collect()
}

fn is_endpoint(host: &str, port: &str) -> bool {
    !is_number(host) && !host.contains(' ') && port.parse::<u16>().is_ok()
}

fn range(first: &str, last: &str) -> Option<SlotRange> {
    row::parse_range(&format!("{first}-{last}")).filter(|_| is_number(first) && is_number(last))
}

fn instances(items: &[Item]) -> Reply {
    let (mut records, mut rest) = (Vec::<Vec<Pair>>::new(), items);
    while let [name, value, ..] = rest {
        if !is_among(&name.text, INSTANCE_FIELDS) {
            rest = &rest[1..];
            continue;
        }
        let name = name.text.replace("replica-", "slave-");
        let is_open = |record: &&mut Vec<Pair>| record.iter().all(|(known, _)| *known != name);
        match records.last_mut().filter(is_open) {
            Some(record) => record.push((name, value.clone())),
            None => records.push(vec![(name, value.clone())]),
        }
        rest = &rest[2..];
    }
    Reply::Instances(records)
}

/// Parses CLUSTER SLOTS: two slots, and then a host, a port and perhaps more for each node.
fn slots(items: &[Item]) -> Reply {
    let (mut shards, mut rest) = (Vec::<Shard>::new(), items);
    while let [first, second, after @ ..] = rest {
        if let Some(range) = range(&first.text, &second.text) {
            shards.push(Shard { slots: vec![range], nodes: Vec::new() });
            rest = after;
            continue;
        }
        // The last value of a node can be a hostname, which the next range then follows.
        let is_next_range = after.first().is_some_and(|next| is_number(&next.text))
            && after.get(1).is_some_and(|next| !is_number(&next.text));
        let is_node = is_endpoint(&first.text, &second.text) && !is_id(first) && !is_next_range;
        match shards.last_mut().filter(|_| is_node) {
            Some(shard) => {
                shard.nodes.push(SlotNode {
                    line: first.line,
                    id: after.first().filter(|next| is_id(next)).map(|id| id.text.clone()),
                    host: first.text.clone(),
                    port: second.text.parse().unwrap_or(0),
                    is_replica: !shard.nodes.is_empty(),
                    has_failed: false,
                });
                rest = after;
            }
            None => rest = &rest[1..],
        }
    }
    Reply::Shards(shards)
}

fn is_id(item: &Item) -> bool {
    item.text.len() == 40 && is_hex(&item.text)
}

/// Parses CLUSTER SHARDS.
fn shards(items: &[Item]) -> Reply {
    let mut shards: Vec<Shard> = Vec::new();
    for (at, pair) in items.windows(2).enumerate() {
        let (name, value) = (pair[0].text.as_str(), pair[1].text.as_str());
        if name == "slots" {
            let ends = items[at + 1..].as_chunks().0.iter();
            let slots = ends.map_while(|[first, last]| range(&first.text, &last.text)).collect();
            shards.push(Shard { slots, nodes: Vec::new() });
        }
        let Some(nodes) = shards.last_mut().map(|shard| &mut shard.nodes) else { continue };
        match (name, nodes.last_mut()) {
            ("id", _) => {
                let (line, id) = (pair[1].line, Some(value.to_owned()));
                nodes.push(SlotNode { line, id, ..SlotNode::default() });
            }
            ("port" | "tls-port", Some(node)) if node.port == 0 => {
                node.port = value.parse().unwrap_or(0);
            }
            ("ip" | "endpoint", Some(node)) if !value.is_empty() => node.host = value.to_owned(),
            ("role", Some(node)) => node.is_replica = is_among(value, "replica slave"),
            ("health", Some(node)) => node.has_failed = value.starts_with("fail"),
            _ => {}
        }
    }
    Reply::Shards(shards)
}

fn master_role(items: &[Item]) -> Reply {
    let mut fields = pairs([("role", &items[0])]);
    for (index, [ip, port, _offset]) in items[2..].as_chunks().0.iter().enumerate() {
        let text = format!("ip={},port={},state=online", ip.text, port.text);
        fields.push((format!("slave{index}"), Item { text, line: ip.line }));
    }
    Reply::Role(fields)
}

fn replica_role(items: &[Item]) -> Reply {
    let state = &items[3];
    let item = |text: &str| Item { text: text.to_owned(), line: state.line };
    let link = item(if state.text == "connected" { "up" } else { "down" });
    let is_syncing = item(if state.text == "sync" { "1" } else { "0" });
    let names = ["role", "master_host", "master_port"];
    let derived = [("master_link_status", &link), ("master_sync_in_progress", &is_syncing)];
    Reply::Role(pairs(names.into_iter().zip(items).chain(derived)))
}
