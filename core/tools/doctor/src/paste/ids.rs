//! Node ids and addresses, which people often shorten or mask before they paste them.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_base::{Digest, NodeId};

use super::{Limit, ReadError, Table, is_among, is_hex, is_number};

const MASK_WORDS: &str = "ip host hostname redacted hidden masked id node-id nodeid node_id";
/// The port assumed for an address whose port the user has masked.
const DEFAULT_PORT: u16 = 6379;

/// Maps each generated node id to the shortened or masked id that it stands for in the text.
#[derive(Default)]
pub struct Ids(BTreeMap<NodeId, String>);

impl Ids {
    /// Parses a node id, and generates one for a shortened or masked `word`; `None` if too little
    /// is visible to distinguish nodes.
    pub fn parse(&mut self, word: &str) -> Option<NodeId> {
        let word = word.to_ascii_lowercase();
        if let Some(id) = NodeId::parse(word.as_bytes()) {
            return Some(id);
        }
        let word = word.trim_end_matches('.');
        let id = substitute(word);
        if !is_mask(word) {
            self.0.insert(id, word.to_owned());
            return Some(id);
        }
        None
    }

    /// Replaces each shortened node id in `tables` by the longer id that it matches, if that is
    /// unique.
    pub fn complete(&self, tables: &mut [Table]) -> Result<(), ReadError> {
        let rows = tables.iter().flat_map(|table| &table.rows);
        let listed: BTreeSet<NodeId> =
            rows.flat_map(|row| row.master.into_iter().chain([row.id])).collect();
        Limit::Ids.check(listed.len().max(self.0.len()))?;
        let text = |id: &NodeId| self.0.get(id).cloned().unwrap_or_else(|| id.to_string());
        let listed: Vec<(NodeId, String)> = listed.iter().map(|id| (*id, text(id))).collect();
        let longer = self.0.iter().filter_map(|(short, word)| {
            let (start, end) = visible_ends(word);
            let found = listed.iter().filter(|(id, text)| {
                let is_longer = id != short && text.len() > start.len() + end.len();
                let has_ends = text.starts_with(start) && text.ends_with(end);
                is_longer && (has_ends || text.ends_with(word)) && is_hex(text)
            });
            let (id, longest) = found.clone().max_by_key(|(_, text)| text.len())?;
            let is_unique = found.into_iter().all(|(_, text)| longest.starts_with(text));
            (is_unique && start.len() + end.len() >= 4).then_some((*short, *id))
        });
        let longer: BTreeMap<NodeId, NodeId> = longer.collect();
        for row in tables.iter_mut().flat_map(|table| &mut table.rows) {
            let peers = row.open_slots.iter_mut().filter_map(|open| open.peer.as_mut());
            for id in peers.chain(&mut row.master).chain([&mut row.id]) {
                *id = longer.get(id).copied().unwrap_or(*id);
            }
        }
        Ok(())
    }
}

/// The hex digits before and after the masked part of an id.
fn visible_ends(word: &str) -> (&str, &str) {
    let is_mask = |c: char| !c.is_ascii_hexdigit();
    match (word.split_once(is_mask), word.rsplit_once(is_mask)) {
        (Some((start, _)), Some((_, end))) => (start, end),
        _ => (word, ""),
    }
}

/// Generates a deterministic node id for the masked id `word`, starting with its visible digits.
pub fn substitute(word: &str) -> NodeId {
    let mut digest = Digest::new();
    digest.bytes(word.as_bytes());
    let fill = format!("{:016x}", digest.value()).repeat(3);
    let digits = super::head(visible_ends(word).0, 24).to_ascii_lowercase() + &fill;
    NodeId::parse(&digits.as_bytes()[..40]).expect("these are 40 lower-case hex digits")
}

/// Whether `word` can be an id: in full, shortened or masked.
pub fn is_id(word: &str) -> bool {
    let is_part = |c: char| c.is_ascii_hexdigit() || "xX*.".contains(c);
    let is_label = word.starts_with('<') && word.ends_with('>');
    word.len() >= 4 && word.len() <= 48 && word.chars().all(is_part) || is_label
}

fn is_mask(word: &str) -> bool {
    let word = word.trim_matches(['<', '>', '[', ']', '{', '}']);
    word.chars().all(|c| "xX*.#?_-".contains(c)) || is_among(word, MASK_WORDS)
}

/// Whether the part of `host` that would tell machines apart is masked.
pub fn is_masked_host(host: &str) -> bool {
    let last = host.rsplit('.').next().unwrap_or_default();
    let is_cut = last.ends_with(['*', 'x']) && is_number(last.trim_end_matches(['*', 'x']));
    !host.is_empty() && (is_mask(last) || is_cut)
}

/// Gives each node whose host is masked a host of its own, since equal masks do not show that
/// nodes share a machine.
pub fn separate_masked_hosts(tables: &mut [Table]) {
    let mut numbers = BTreeMap::new();
    for row in tables.iter_mut().flat_map(|table| &mut table.rows) {
        if is_masked_host(&row.host) {
            let next = numbers.len() + 1;
            row.host = format!("hidden-{}", numbers.entry(row.id).or_insert(next));
        }
    }
}

/// The address field of CLUSTER NODES: `ip:port@bus[,hostname[,name=value]...]`.
#[derive(Clone, Debug, Default)]
pub struct Address {
    /// The IP address or name, in lower case and without brackets.
    pub host: String,
    /// The client port.
    pub port: u16,
    /// The bus port.
    pub bus_port: Option<u16>,
    /// The TLS port.
    pub tls_port: Option<u16>,
    /// The announced hostname.
    pub hostname: Option<String>,
    /// Whether there are auxiliary fields, which only `nodes.conf` has.
    pub has_aux_fields: bool,
}

impl Address {
    /// Parses the field. A masked address needs no port.
    pub fn parse(word: &str) -> Option<Address> {
        let mut fields = word.split(',');
        let first = fields.next().filter(|field| !field.is_empty() && word.len() < 1_000)?;
        let (client, bus) = first.split_once('@').unwrap_or((first, ""));
        let (host, port) = match client.rsplit_once(':') {
            Some((host, port))
                if is_mask(port) && !port.is_empty() || is_among(port, "port <port>") =>
            {
                (host, DEFAULT_PORT)
            }
            Some((host, port)) => (host, port.parse().ok()?),
            None if is_mask(client) && client.len() > 1 => (client, DEFAULT_PORT),
            None => return None,
        };
        let mut address = Address {
            host: host.trim_matches(['[', ']']).to_lowercase(),
            port,
            bus_port: bus.parse().ok(),
            ..Address::default()
        };
        for field in fields.filter(|field| !field.is_empty()) {
            address.has_aux_fields |= field.contains('=');
            match field.split_once('=') {
                Some(("tls-port", port)) => {
                    address.tls_port = port.parse().ok().filter(|number| *number > 0)
                }
                Some(_) => {}
                None => address.hostname = Some(field.to_lowercase()),
            }
        }
        Some(address)
    }
}
