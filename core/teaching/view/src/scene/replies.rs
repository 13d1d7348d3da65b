//! One-line summaries of replies, for message labels.

use hashslot_message::{Message, message, plural};
use hashslot_store::{PrintForm, Reply, print_reply};

use super::messages::TEXT_MAX;
use crate::events::shortened;

/// The fields that summarize an INFO section or CLUSTER INFO, most informative first.
const FIELDS: [&str; 10] = [
    "cluster_state",
    "cluster_known_nodes",
    "master_link_status",
    "connected_slaves",
    "connected_clients",
    "rdb_last_bgsave_status",
    "used_memory_human",
    "evicted_keys",
    "keyspace_hits",
    "sync_full",
];
const ITEMS_MAX: usize = 16;

/// The summary of one element of a reply.
enum Item {
    /// Text quoted from the server's reply.
    Text(String),
    /// The reply to CLUSTER NODES, with its number of lines.
    NodeTable(usize),
}

pub(super) fn reply_label(reply: &Reply) -> Message {
    let mut items = Vec::new();
    flatten(reply, &mut items);
    let runs = items.chunk_by(|one, next| matches!((one, next), (Item::Text(_), Item::Text(_))));
    let joined = runs.map(label_of_run).reduce(|one, next| message!("{one}, {next}", one, next));
    joined.unwrap_or_else(|| Message::verbatim(""))
}

/// Makes one label from a CLUSTER NODES item, or from consecutive text items.
fn label_of_run(run: &[Item]) -> Message {
    let mut texts = Vec::new();
    for item in run {
        match item {
            Item::Text(text) => texts.push(text.as_str()),
            Item::NodeTable(nodes) => {
                return plural!(*nodes, "its list of {count} node", "its list of {count} nodes");
            }
        }
    }
    Message::verbatim(shortened(&texts.join(", "), TEXT_MAX))
}

fn flatten(reply: &Reply, items: &mut Vec<Item>) {
    match reply {
        _ if items.len() >= ITEMS_MAX => {}
        Reply::Error(text) => items.push(Item::Text(text.clone())),
        Reply::Bulk(bytes) | Reply::Verbatim { text: bytes, .. } if bytes.contains(&b'\n') => {
            items.push(report(&String::from_utf8_lossy(bytes)));
        }
        Reply::Bulk(bytes) if bytes.len() > TEXT_MAX => {
            flatten(&Reply::Bulk(bytes.slice(..TEXT_MAX)), items);
        }
        Reply::Array(parts) | Reply::Set(parts) if !parts.is_empty() => {
            parts.iter().take(ITEMS_MAX).for_each(|part| match part {
                Reply::Integer(number) => items.push(Item::Text(number.to_string())),
                // Omit the host 127.0.0.1 from the summary: the port alone identifies a node.
                Reply::Bulk(host) if host == "127.0.0.1" => {}
                part => flatten(part, items),
            });
        }
        _ => {
            let printed = print_reply(reply, PrintForm::Quoted);
            let words: Vec<&str> = printed.split_whitespace().take(TEXT_MAX).collect();
            items.push(Item::Text(words.join(" ")));
        }
    }
}

/// Summarizes a multi-line reply: INFO, CLUSTER INFO, CLUSTER NODES, or else its first line.
fn report(text: &str) -> Item {
    let field = |name: &str| text.lines().find(|line| line.split(':').next() == Some(name));
    let mut fields: Vec<&str> = FIELDS.into_iter().filter_map(field).collect();
    if fields.iter().any(|field| !field.ends_with(":0")) {
        fields.retain(|field| !field.ends_with(":0"));
    }
    match fields[..] {
        [] if text.contains("myself,") => Item::NodeTable(text.lines().count()),
        [] => {
            let first = text.lines().find(|line| !line.starts_with('#'));
            Item::Text(format!("{} ...", first.unwrap_or_default()))
        }
        _ => Item::Text(fields.join(" ").replace("cluster_", "")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_reply_is_summarized() {
        let reply_text = |reply: &Reply| reply_label(reply).english();
        let bulk = |text: &'static str| Reply::Bulk(text.into());
        let info = bulk("cluster_state:ok\r\ncluster_size:3\r\ncluster_known_nodes:7\r\n");
        assert_eq!(reply_text(&info), "state:ok known_nodes:7");
        assert_eq!(
            reply_text(&bulk("# Stats\r\nsync_full:0\r\nevicted_keys:1\r\n")),
            "evicted_keys:1"
        );
        assert_eq!(reply_text(&bulk("a1 myself,master\nb2 slave\n")), "its list of 2 nodes");
        let nested =
            Reply::Array(vec![Reply::Integer(1), Reply::Array(vec![bulk("ann"), Reply::Null])]);
        assert_eq!(reply_text(&nested), "1, \"ann\", (nil)");
        let exec = Reply::Array(vec![Reply::ok(), bulk("a1 myself,master\n"), Reply::Integer(2)]);
        assert_eq!(reply_text(&exec), "OK, its list of 1 node, 2");
    }
}
