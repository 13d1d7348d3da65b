//! Symptoms in the errors that servers reply and that client libraries report.

use std::collections::BTreeMap;
use std::net::IpAddr;

use super::logs::resources::{DISK_FULL, NO_AOF};
use super::sighting::Sighting;
use super::subject::Subject;
use super::symptom::{
    ASK_LOG, ASK_NODES, ASK_SLOWLOG, Ask, CLUSTERDOWN, Symptom, TLS_MISMATCH, outage, warning,
};
use super::template::{Template, own, why};
use super::tools;
use crate::Paste;
use crate::paste::Quote;

/// Texts of which a line must contain one, and what it then shows.
pub type Row = (&'static [&'static str], Symptom);

/// The most lines that are quoted for one symptom.
const LINES_MAX: usize = 3;

pub const PROTECTED: Template = own(
    "cause-protected-mode",
    "The server is in protected mode: without a password, it serves only its own machine.",
);
pub const OPEN_PROTECTED: Template = own(
    "advice-protected-mode",
    "Set requirepass and masterauth on all nodes. Only a closed network can do without.",
);

pub const LOADING: Symptom = outage(why("status-loading"), "endless-resync")
    .certain(own("cause-loading", "It loads its data, after a start or for a full copy."))
    .advice(own(
        "advice-loading",
        "Wait, and let clients retry. If it returns again and again, read the node's log.",
    ))
    .ask(("This shows how long it will take.", "{cli} INFO persistence"));

pub const FULL: Symptom =
    outage(own("problem-oom", "{node} refuses writes that need memory."), "memory")
        .certain(own(
            "cause-oom",
            "It has reached maxmemory, and its policy finds no key to evict.",
        ))
        .advice(own(
            "advice-oom",
            "Delete keys, raise maxmemory or add a master. For a cache, set maxmemory-policy \
             allkeys-lru.",
        ));

pub const MAXCLIENTS: Symptom =
    outage(own("problem-maxclients", "{node} refuses new connections."), "clients-in-production")
        .certain(own("cause-maxclients", "It has as many connections as maxclients allows."))
        .advice(own(
            "advice-maxclients",
            "Look for a program that opens connections and never closes them. Use a pool, set \
             timeout, or raise maxclients.",
        ))
        .ask(("This shows who has the connections.", "{cli} CLIENT LIST"));

pub const NO_REPLICAS: Symptom =
    outage(own("problem-writes-refused", "{node} refuses writes with NOREPLICAS."), "split-brain")
        .certain(own(
            "cause-few-replicas",
            "It has fewer good replicas than min-replicas-to-write.",
        ))
        .advice(own("advice-few-replicas", "Start or repair its replicas, or lower the setting."))
        .ask(ASK_REPLICATION);

pub const UNASSIGNED: Symptom = outage(why("problem-unassigned"), "create-a-cluster")
    .topic(CLUSTERDOWN.topic)
    .possible(own(
        "cause-unassigned",
        "The cluster was never created, a master was removed with its slots, or the node has \
         lost its nodes.conf.",
    ))
    .advice(own(
        "advice-unassigned",
        "For new nodes, run redis-cli --cluster create. Otherwise start all masters, and only \
         then run redis-cli --cluster fix. First finish the move of each open slot, or fix can \
         lose its keys.",
    ))
    .ask(ASK_NODES);

pub const ANNOUNCE: Template = own(
    "advice-announce",
    "Set cluster-announce-ip and cluster-announce-port of each node to an address that clients \
     and the other nodes can reach.",
);

const ASK_REPLICATION: Ask = ("This shows the node's role and links.", "{cli} INFO replication");
const ASK_ADDRESSES: Ask = (
    "This shows the addresses that clients get. Send it to the node in the client's settings.",
    "redis-cli -h HOST -p PORT CLUSTER NODES",
);

const DENIED: Symptom = outage(own("problem-denied", "{node} refuses the client."), "security");
const REDIRECTED: Symptom =
    outage(own("problem-redirected", "A client gets a redirect, and fails."), "redirects");

const UNREACHABLE: Symptom =
    outage(own("problem-no-connection", "A client gets no connection to {node}."), "from-outside")
        .ask(ASK_ADDRESSES);
const ANNOUNCED: Symptom = UNREACHABLE
    .possible(own(
        "cause-internal-address",
        "The node is down, or the cluster announces an address that works only inside its own \
         machine or network.",
    ))
    .advice(ANNOUNCE);

/// The first row that matches a line counts.
const REPLIES: &[Row] = &[
    (
        &[
            "ash slot not served",
            "ot all slots are covered",
            "ot all slots covered",
            "lots are not covered",
            "not covered by the cluster",
        ],
        UNASSIGNED,
    ),
    (
        &["CLUSTERDOWN", "The cluster is down", "ClusterDownError"],
        CLUSTERDOWN.possible(own(
            "cause-clusterdown",
            "A slot has no working master, or the node reaches no majority of the masters.",
        )),
    ),
    (
        &[
            "CROSSSLOT",
            "hash to the same slot",
            "map to the same key slot",
            "keys have different sl",
        ],
        outage(own("problem-crossslot", "A command with several keys is refused."), "hash-slots")
            .certain(own("cause-crossslot", "Its keys are in different hash slots."))
            .advice(own(
                "advice-crossslot",
                "Give keys that belong together the same hash tag, or send one command per key.",
            )),
    ),
    (
        &[
            "oo many Cluster redirections",
            "oo many redirect",
            "TTL exhausted",
            "No more cluster attempts left",
            "MaxRedirectionsException",
            "retry deadline exceeded",
        ],
        outage(own("problem-redirect-loop", "A client gives up after many attempts."), "redirects")
            .possible(own(
                "cause-redirect-loop",
                "The client cannot reach the address to which it is sent, or the nodes disagree \
                 about the owner of a slot.",
            ))
            .advice(ANNOUNCE)
            .ask(ASK_NODES),
    ),
    (
        &["MOVED ", "ASK ", ": moved "],
        REDIRECTED
            .likely(own("cause-plain-client", "The client is not in cluster mode."))
            .advice(own(
                "advice-plain-client",
                "Use the cluster client of your library, or redis-cli -c.",
            ))
            .ask(("If this works, the cluster is fine.", "{cli} -c GET KEY")),
    ),
    (
        &["TRYAGAIN"],
        warning(own("problem-tryagain", "A command with several keys must wait."), "moving-slots")
            .certain(own("cause-tryagain", "Their slot is moving, and only some keys have moved."))
            .advice(own("advice-tryagain", "Retry. If it lasts, the move was interrupted."))
            .ask(ASK_NODES),
    ),
    (
        &["READONLY You can", "write against a read only"],
        outage(own("problem-readonly", "A client sends its writes to a replica."), "sentinel")
            .likely(own(
                "cause-readonly",
                "The roles have changed in a failover, and the client has kept the old address. \
                 Or its address leads to any node.",
            ))
            .advice(own(
                "advice-readonly",
                "Let the client ask Sentinel or the cluster for the master, and reconnect after \
                 this error.",
            ))
            .ask(ASK_REPLICATION),
    ),
    (&["is loading the dataset in memory"], LOADING),
    (&["AOF file: No space left"], NO_AOF.certain(DISK_FULL)),
    (&["Errors writing to the AOF", "to persist data to AOF"], NO_AOF.ask(ASK_LOG)),
    (
        &["MISCONF"],
        outage(why("problem-misconf-rdb"), "endless-resync")
            .possible(own(
                "cause-misconf",
                "Its disk is full, it may not write to its dir, or memory is too short for a fork.",
            ))
            .advice(why("advice-misconf"))
            .ask(ASK_LOG),
    ),
    (&["command not allowed when used memory"], FULL),
    (&["max number of clients"], MAXCLIENTS),
    (&["NOREPLICAS"], NO_REPLICAS),
    (
        &["is busy running a script"],
        outage(why("status-blocked"), "transactions-and-scripts")
            .certain(own("cause-busy", "A script runs for longer than busy-reply-threshold."))
            .repair((
                why("action-script-kill"),
                &["# This works only if the script has not written yet.", "{cli} SCRIPT KILL"],
            )),
    ),
    (
        &["MASTERDOWN"],
        outage(own("problem-masterdown", "A replica refuses reads."), "replication")
            .certain(own(
                "cause-masterdown",
                "It has no link to its master, and replica-serve-stale-data is no.",
            ))
            .ask(ASK_LOG),
    ),
    (&["unning in protected mode"], DENIED.certain(PROTECTED).advice(OPEN_PROTECTED)),
    (
        &["NOAUTH"],
        DENIED.certain(own("cause-noauth", "It wants a password, and has got none.")).advice(own(
            "advice-noauth",
            "Give the client the password, for every node. For redis-cli, set REDISCLI_AUTH.",
        )),
    ),
    (
        &["WRONGPASS", "ERR invalid password"],
        DENIED
            .certain(own("cause-wrongpass", "The user or password is wrong, or the user is off."))
            .advice(own("advice-users", "Each node has its own users. Give all nodes the same.")),
    ),
    (
        &["without any password configured", "no password is set"],
        DENIED
            .certain(own("cause-no-password", "The client sends a password, but it has none."))
            .advice(own("advice-no-password", "Set requirepass on every node, or send none.")),
    ),
    (
        &["NOPERM"],
        DENIED
            .certain(own("cause-noperm", "The client's user may not use this command or key."))
            .ask(("This lists what was refused.", "{cli} ACL LOG")),
    ),
    (
        &["cluster support disabled", "luster mode is not enabled"],
        outage(own("problem-no-cluster", "A cluster command is refused."), "create-a-cluster")
            .certain(own("cause-no-cluster", "The server does not run in cluster mode."))
            .advice(own(
                "advice-no-cluster",
                "Start it with cluster-enabled yes, or use a client for a single server.",
            )),
    ),
    (
        &["SELECT is not allowed in cluster mode"],
        outage(own("problem-select", "A client cannot select its database."), "hash-slots")
            .certain(own("cause-select", "This cluster has only database 0."))
            .advice(own("advice-select", "Use database 0, and a prefix for the keys.")),
    ),
    (
        &["NOSCRIPT"],
        warning(own("problem-noscript", "{node} lacks a script."), "transactions-and-scripts")
            .likely(own("cause-noscript", "Each node has its own scripts, until it restarts."))
            .advice(own("advice-noscript", "Let the client send EVAL after this error."))
            .ask(("This shows whether it has it now.", "{cli} SCRIPT EXISTS SHA1")),
    ),
    (
        &["NOQUORUM"],
        warning(why("problem-few-sentinels"), "sentinel")
            .certain(own("cause-few-sentinels", "Too few of the Sentinels that it knows answer."))
            .advice(why("advice-sentinel-reset")),
    ),
    (
        &["NOGOODSLAVE"],
        warning(own("problem-no-candidate", "Sentinel finds no replica to promote."), "sentinel")
            .possible(why("obstacle-no-good-replica"))
            .ask(("This shows what it knows of them.", "{cli} SENTINEL SLAVES NAME")),
    ),
    (
        &[
            "wrong version number",
            "certificate verify failed",
            "SSL_connect failed",
            "SSLHandshake",
        ],
        UNREACHABLE
            .likely(TLS_MISMATCH)
            .lesson("security")
            .ask(("This shows whether the port uses TLS.", "{cli} --tls --insecure PING")),
    ),
];

/// Errors of the connection, which count only if no reply matches the line.
const CONNECTIONS: &[Row] = &[
    (
        &[
            "ould not connect to",
            "can't connect to node",
            "nable to connect to",
            "ailed to connect to",
            "onnection refused",
            "ECONNREFUSED",
            "ETIMEDOUT",
            "EHOSTUNREACH",
            "o route to host",
            "onnect timed out",
            "onnection timed out",
            "Timeout connecting",
            "dial tcp",
        ],
        UNREACHABLE,
    ),
    (
        &[
            "Failed to refresh slots cache",
            "No reachable node in cluster",
            "Cluster cannot be connected",
            "Could not initialize cluster slots",
            "Cannot retrieve initial cluster partitions",
            "one of startup nodes is available",
            "is not known in the cluster view",
        ],
        outage(own("problem-no-slot-map", "A client cannot load the slot map."), "from-outside")
            .possible(own(
                "cause-no-slot-map",
                "It cannot reach the nodes at the addresses that they announce, or its password \
                 or TLS setting is wrong.",
            ))
            .advice(ANNOUNCE)
            .ask(ASK_ADDRESSES),
    ),
    (
        &["entinels are unreachable", "entinels down", "No master found for"],
        outage(own("problem-no-master", "A client cannot find the master."), "sentinel")
            .possible(own(
                "cause-no-master",
                "It reaches no Sentinel, lacks their password, or asks for another master's name.",
            ))
            .ask(("Send this to a Sentinel from the client's machine.", "{cli} SENTINEL MASTERS")),
    ),
    (
        &["Could not get a resource from the pool", "pool timeout"],
        outage(own("problem-pool", "A client's pool has no connection."), "clients-in-production")
            .possible(own(
                "cause-pool",
                "The client cannot connect, or all its connections are in use or were never \
                 returned. The error that follows says which.",
            ))
            .ask(("This shows the connections.", "{cli} CLIENT LIST")),
    ),
    (
        &["Command timed out", "Read timed out", "i/o timeout", "Timeout reading", "TimeoutExcep"],
        warning(own("problem-timeout", "A client gets no reply in time."), "clients-in-production")
            .possible(own(
                "cause-timeout",
                "A slow command blocks the node, or the client still uses a node that is gone.",
            ))
            .ask(ASK_SLOWLOG),
    ),
];

/// The symptom of a redirect to a node without an address.
const NO_ADDRESS: Symptom = REDIRECTED
    .lesson("running-it-for-real")
    .likely(own(
        "cause-no-address",
        "The slot's owner has no address: another node answers there now, often the same server \
         without its nodes.conf.",
    ))
    .advice(why("advice-nodes-conf"))
    .ask(ASK_NODES);

pub fn sightings(paste: &Paste) -> Vec<Sighting> {
    // A whole table shows the state of the slots better than a summary does.
    let has_table = paste.tables.iter().any(|table| !table.is_partial);
    let summaries = if has_table { &[] } else { tools::SUMMARIES };
    let rows: Vec<&Row> =
        [tools::ERRORS, summaries, REPLIES, CONNECTIONS].into_iter().flatten().collect();
    let mut lines: BTreeMap<usize, Vec<&Quote>> = BTreeMap::new();
    for quote in &paste.errors {
        let matches = |row: &&Row| row.0.iter().any(|text| quote.text.contains(text));
        let found = rows.iter().position(matches).map(|at| lines.entry(at).or_default());
        if let Some(quotes) = found.filter(|quotes| quotes.len() < LINES_MAX) {
            quotes.push(quote);
        }
    }
    let mut found: Vec<Sighting> =
        lines.into_iter().map(|(at, quotes)| sighting(rows[at].1, &quotes)).collect();
    // A client that tries to connect to the target of a redirect is in cluster mode.
    let unreachable = found.iter().filter(|it| it.symptom.topic == UNREACHABLE.topic);
    let tried: Vec<Subject> =
        unreachable.map(|it| it.node.clone()).filter(|it| it.port.is_some()).collect();
    found.retain(|it| it.symptom.topic != REDIRECTED.topic || !tried.contains(&it.node));
    found
}

fn sighting(symptom: Symptom, quotes: &[&Quote]) -> Sighting {
    let node = quotes.iter().find_map(|it| Subject::first_in(&it.text)).unwrap_or_default();
    let is_internal =
        matches!(node.ip(), Some(IpAddr::V4(ip)) if ip.is_private() || ip.is_loopback());
    let symptom = match symptom.topic {
        topic if topic == REDIRECTED.topic && quotes.iter().any(|it| it.text.contains(" :0")) => {
            NO_ADDRESS
        }
        topic if topic == UNREACHABLE.topic && symptom.cause.is_none() && is_internal => ANNOUNCED,
        _ => symptom,
    };
    Sighting::new(symptom, node).quoting(quotes.iter().copied()).with("slots", "some slots")
}
