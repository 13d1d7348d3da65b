//! One-line summaries of replies, for message labels.

use hashslot_message::compat::counted;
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

pub(super) fn reply_text(reply: &Reply) -> String {
    let mut items = Vec::new();
    flatten(reply, &mut items);
    shortened(&items.join(", "), TEXT_MAX)
}

fn flatten(reply: &Reply, items: &mut Vec<String>) {
    match reply {
        _ if items.len() >= ITEMS_MAX => {}
        Reply::Error(text) => items.push(text.clone()),
        Reply::Bulk(bytes) | Reply::Verbatim { text: bytes, .. } if bytes.contains(&b'\n') => {
            items.push(report(&String::from_utf8_lossy(bytes)));
        }
        Reply::Bulk(bytes) if bytes.len() > TEXT_MAX => {
            flatten(&Reply::Bulk(bytes.slice(..TEXT_MAX)), items);
        }
        Reply::Array(parts) | Reply::Set(parts) if !parts.is_empty() => {
            parts.iter().take(ITEMS_MAX).for_each(|part| match part {
                Reply::Integer(number) => items.push(number.to_string()),
                // All simulated nodes have this address, so the port is enough.
                Reply::Bulk(host) if host == "127.0.0.1" => {}
                part => flatten(part, items),
            });
        }
        _ => {
            let printed = print_reply(reply, PrintForm::Quoted);
            items.push(printed.split_whitespace().take(TEXT_MAX).collect::<Vec<_>>().join(" "));
        }
    }
}

/// Summarizes a multi-line reply: INFO, CLUSTER INFO, CLUSTER NODES, or else its first line.
fn report(text: &str) -> String {
    let field = |name: &str| text.lines().find(|it| it.split(':').next() == Some(name));
    let mut fields: Vec<&str> = FIELDS.into_iter().filter_map(field).collect();
    if fields.iter().any(|field| !field.ends_with(":0")) {
        fields.retain(|field| !field.ends_with(":0"));
    }
    match fields[..] {
        [] if text.contains("myself,") => {
            format!("its list of {}", counted(text.lines().count() as u64, "node"))
        }
        [] => format!("{} ...", text.lines().find(|it| !it.starts_with('#')).unwrap_or_default()),
        _ => fields.join(" ").replace("cluster_", ""),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_reply_is_summarized() {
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
    }
}
