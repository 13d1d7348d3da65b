//! The fields of CLUSTER INFO and INFO: `name:value`.

use std::collections::BTreeMap;

use super::{Info, PartKind, Table, first_word, is_among, is_number, split_before};

/// The name prefixes by which a line is recognised as a field of INFO or CLUSTER INFO.
const FAMILIES: &str = "cluster_ master_ slave_ replica_ repl_ used_memory maxmemory mem_ rdb_ \
    aof_ sync_ sentinel_ connected_ total_ uptime_in_ errorstat_ loading_ evicted_ rejected_ \
    blocked_ instantaneous_ latest_fork_ min_slaves_";
const NAMES: &str = "role loading maxclients redis_version redis_mode valkey_version server_name \
    server_mode run_id tcp_port process_id";

/// Whether the line starts with a field that only Redis prints.
pub fn starts(line: &str) -> bool {
    field(line).is_some_and(|(name, value)| {
        let name = name.to_ascii_lowercase();
        let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
        match stem {
            "role" => is_among(first_word(value).0, "master slave replica primary"),
            "slave" | "master" | "db" => stem != name && value.contains('='),
            // `master_1:6379` is an address.
            _ if stem.ends_with('_') => false,
            _ => {
                is_among(&name, NAMES) || FAMILIES.split(' ').any(|prefix| name.starts_with(prefix))
            }
        }
    })
}

/// Whether the line can be an INFO field, given that the previous line is one.
pub fn continues(line: &str) -> bool {
    field(line).is_some_and(|(name, value)| {
        let is_tight = line.len() == name.len() + 1 + value.len();
        let is_lower = name.starts_with(|c: char| c.is_ascii_lowercase());
        is_tight && is_lower && (name.contains('_') || is_among(name, "os hz executable module"))
    })
}

/// The fields of a line: each as its text, its name in lower case, and its value.
pub fn fields(line: &str) -> impl Iterator<Item = (&str, String, &str)> {
    let is_start = |rest: &str| {
        let rest = super::head(rest, 200);
        rest.starts_with("# ") || starts(rest) || continues(rest)
    };
    split_before(line, is_start).filter_map(|text| {
        let (name, value) = field(text)?;
        let name = if name.starts_with("errorstat_") { name.into() } else { name.to_lowercase() };
        Some((text, name, value.trim_matches(['"', '\'', ',', ' '])))
    })
}

/// Skips what precedes the first field of a reply: a quote, a bullet or the heading of a section.
pub fn without_lead(line: &str) -> &str {
    let after_heading =
        line.strip_prefix("# ").map(|text| first_word(text).1).filter(|text| starts(text));
    after_heading.unwrap_or(line).trim_start_matches(['"', '*', '•', '●', ' '])
}

fn field(line: &str) -> Option<(&str, &str)> {
    let end = line.find(|c: char| !c.is_ascii_alphanumeric() && !"_-|".contains(c))?;
    let value = line[end..].strip_prefix(':').filter(|_| end > 0)?;
    (!is_number(&line[..end])).then(|| (&line[..end], value.trim_start()))
}

/// Sets `Info::table` to the node table of the same node. `sections` holds the number of the input
/// section of each INFO reply and of each table.
pub fn link(infos: &mut [Info], tables: &[Table], sections: (&[usize], &[usize])) {
    let key = |source: &Option<String>, section: usize| source.clone().ok_or(section);
    let mut groups: BTreeMap<Result<String, usize>, (Vec<usize>, Vec<usize>)> = BTreeMap::new();
    let mut by_address = BTreeMap::new();
    for (index, table) in tables.iter().enumerate() {
        if table.kind != PartKind::ClusterCheck {
            groups.entry(key(&table.source, sections.1[index])).or_default().1.push(index);
        }
        let own = table.rows.iter().filter(|row| row.has("myself"));
        by_address.extend(own.map(|row| (format!("{}:{}", row.host, row.port), index)));
    }
    for (index, info) in infos.iter_mut().enumerate() {
        info.table = info.source.as_ref().and_then(|source| by_address.get(source).copied());
        groups.entry(key(&info.source, sections.0[index])).or_default().0.push(index);
    }
    for (key, (replies, tables)) in groups {
        for (at, &reply) in replies.iter().enumerate() {
            let paired = tables.get(at).filter(|_| tables.len() == replies.len());
            let table = paired.or(tables.last().filter(|_| key.is_ok()));
            infos[reply].table = table.copied().or(infos[reply].table);
        }
    }
}
