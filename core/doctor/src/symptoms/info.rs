//! Symptoms in the fields of CLUSTER INFO and INFO.

use hashslot_message::compat::counted;
use hashslot_message::format_ms;

use super::errors::{FULL, LOADING, MAXCLIENTS, NO_REPLICAS, UNASSIGNED};
use super::logs::replica::NO_DATA;
use super::logs::resources::{NO_AOF, NO_SNAPSHOT, SLOW_DISK};
use super::logs::sentinel::{NOT_REPLACED, TILT};
use super::sighting::Sighting;
use super::subject::Subject;
use super::symptom::{
    ASK_LOG, ASK_NODES, BUS_CLOSED, CLUSTERDOWN, NO_MAJORITY, Symptom, outage, risk, warning,
};
use super::template::{own, why};
use crate::Paste;
use crate::paste::Info;
use Test::{Above, Below, Has, Is, Reaches};

const SLOTS: u64 = 16_384;

/// A condition on a field. It does not hold if the field is missing.
enum Test {
    Is(&'static str),
    Has(&'static str),
    Above(u64),
    Below(u64),
    /// The value is at least that of this other field.
    Reaches(&'static str),
}

/// The conditions that must all hold, and what they then show.
type Row = (&'static [(&'static str, Test)], Symptom);

const FAILS: (&str, Test) = ("cluster_state", Is("fail"));

/// The first row that matches counts.
const CLUSTER: &[Row] = &[
    (
        &[FAILS, ("cluster_known_nodes", Is("1")), ("cluster_slots_assigned", Is("0"))],
        outage(why("problem-alone"), "create-a-cluster")
            .topic(CLUSTERDOWN.topic)
            .likely(own("cause-alone", "It never joined a cluster, or has lost its nodes.conf."))
            .ask(ASK_LOG)
            .advice(own(
                "advice-alone",
                "Run redis-cli --cluster create for a new cluster, or else add-node.",
            )),
    ),
    (
        &[
            FAILS,
            ("cluster_stats_messages_sent", Above(0)),
            ("cluster_stats_messages_received", Is("0")),
        ],
        CLUSTERDOWN.lesson("new-addresses").possible(BUS_CLOSED),
    ),
    (&[FAILS, ("cluster_slots_assigned", Below(SLOTS))], UNASSIGNED),
    (
        &[("cluster_slots_fail", Above(0))],
        outage(own("problem-slots-failed", "Nobody serves {failed}."), "a-master-dies")
            .topic(CLUSTERDOWN.topic)
            .certain(own(
                "cause-slots-failed",
                "Their master is marked as FAIL, and no replica has taken over.",
            ))
            .ask(ASK_NODES),
    ),
    (
        &[FAILS, ("cluster_slots_pfail", Above(0))],
        CLUSTERDOWN.lesson("split-brain").likely(NO_MAJORITY),
    ),
    (&[FAILS], CLUSTERDOWN),
    (&[("cluster_slots_assigned", Below(SLOTS)), ("cluster_slots_assigned", Above(0))], UNASSIGNED),
];

/// Every row that matches counts.
const SERVER: &[Row] = &[
    (&[("loading", Is("1"))], LOADING),
    (&[("rdb_last_bgsave_status", Is("err"))], NO_SNAPSHOT.ask(ASK_LOG)),
    (&[("aof_last_write_status", Is("err"))], NO_AOF.ask(ASK_LOG)),
    (
        &[
            ("maxmemory", Above(0)),
            ("used_memory", Reaches("maxmemory")),
            ("maxmemory_policy", Is("noeviction")),
        ],
        FULL,
    ),
    (&[("connected_clients", Reaches("maxclients"))], MAXCLIENTS),
    (&[("role", Is("master")), ("min_slaves_good_slaves", Is("0"))], NO_REPLICAS),
    (
        &[("master_link_status", Is("down")), ("master_sync_in_progress", Is("0"))],
        NO_DATA.ask(ASK_LOG),
    ),
    (
        &[("master_link_status", Is("down")), ("master_sync_in_progress", Is("1"))],
        risk(why("problem-copying"), "endless-resync")
            .ask(("If sync_full keeps growing, the copy never ends.", "{peer_cli} INFO stats")),
    ),
    (&[("sentinel_tilt", Is("1"))], TILT),
    (
        &[("master0", Has("down,"))],
        NOT_REPLACED.ask(("The log of the Sentinel has the reason.", "tail -n 100 sentinel.log")),
    ),
    (
        &[("rejected_connections", Above(0))],
        risk(own("problem-rejected", "{node} has refused connections."), "clients-in-production")
            .topic(MAXCLIENTS.topic)
            .possible(own("cause-rejected", "It had reached maxclients, or is in protected mode."))
            .ask(("This shows how many clients it has now.", "{cli} INFO clients")),
    ),
    (&[("aof_delayed_fsync", Above(0))], SLOW_DISK),
    (
        &[("latest_fork_usec", Above(1_000_000))],
        risk(own("problem-slow-fork", "The last fork has blocked {node} for {fork}."), "memory")
            .advice(own(
                "advice-slow-fork",
                "Keep less data on each node, and turn transparent huge pages off. A fork that is \
                 longer than the node timeout causes a failover.",
            )),
    ),
    (
        &[("used_memory", Above(1 << 30)), ("mem_fragmentation_ratio", Below(1))],
        warning(own("problem-swapped", "Part of the data of {node} is not in RAM."), "memory")
            .possible(own("cause-swapped", "The system has moved it to swap, which is slow."))
            .ask(("Run this on its machine, and look at si and so.", "vmstat 1 5")),
    ),
];

const OLD_ADDRESS: Symptom = NO_DATA
    .lesson("new-addresses")
    .certain(own(
        "cause-old-master-address",
        "It still connects to {peer}, although its own table has its master at {address}.",
    ))
    .repair((
        own("action-replicate-again", "Tell {node} again which master it has."),
        &["{cli} CLUSTER REPLICATE {id}"],
    ));

pub fn sightings(paste: &Paste) -> Vec<Sighting> {
    let mut found = Vec::new();
    for info in &paste.infos {
        let holds = |row: &&Row| row.0.iter().all(|(name, test)| test.holds(info, name));
        // The node's table shows the state of the slots better than its counters do.
        let cluster = CLUSTER.iter().find(holds).filter(|_| info.table.is_none());
        let rows = cluster.into_iter().chain(SERVER.iter().filter(holds));
        found.extend(rows.map(|row| with_old_address(sighting(info, row), paste, info)));
    }
    found
}

/// Adds the cause if a replica's link is down because it does not use the address in its table.
/// Redis 7.0 does not redirect replication when it learns the address from gossip.
fn with_old_address(mut sighting: Sighting, paste: &Paste, info: &Info) -> Sighting {
    let listed = || {
        let rows = &paste.tables.get(info.table?)?.rows;
        let id = rows.iter().find(|row| row.has("myself"))?.master?;
        let row = rows.iter().find(|row| row.id == id && row.is_connected)?;
        let master = Subject::at(&row.host, row.port)?;
        (master.ip()? != sighting.peer.ip()?).then_some((row, master.name?))
    };
    let is_down = sighting.symptom.problem.key == NO_DATA.problem.key;
    let Some((row, address)) = is_down.then(listed).flatten() else { return sighting };
    sighting.symptom = OLD_ADDRESS;
    let host = info.fields.get("master_host").map(|field| &field.quote);
    sighting
        .quoting(host.into_iter().chain([&row.quote]))
        .with("address", address)
        .with("id", row.id)
}

impl Test {
    fn holds(&self, info: &Info, name: &str) -> bool {
        let (value, own) = (text(info, name), number(info, name));
        match *self {
            Is(wanted) => value == Some(wanted),
            Has(part) => value.is_some_and(|value| value.contains(part)),
            Above(limit) => own.is_some_and(|own| own > limit),
            Below(limit) => own.is_some_and(|own| own < limit),
            Reaches(other) => own.zip(number(info, other)).is_some_and(|(own, other)| own >= other),
        }
    }
}

fn sighting(info: &Info, (tests, symptom): &Row) -> Sighting {
    let port = |name| number(info, name).and_then(|port| u16::try_from(port).ok());
    let mut node = Subject::named(info.source.as_deref());
    node.port = node.port.or(port("tcp_port").filter(|&port| port > 0));
    let master = text(info, "master_host").zip(port("master_port"));
    let master = master.and_then(|(host, port)| Subject::at(host, port));
    let master =
        master.or_else(|| Subject::first_in(text(info, "master0")?.split_once("address=")?.1));
    let names = tests.iter().flat_map(|(name, test)| match test {
        Reaches(other) => [*name, *other],
        Is(_) | Has(_) | Above(_) | Below(_) => [*name; 2],
    });
    let count = |name| number(info, name).unwrap_or_default();
    let unassigned = SLOTS.saturating_sub(count("cluster_slots_assigned"));
    Sighting::new(*symptom, node)
        .peer(master.unwrap_or_default())
        .quoting(names.filter_map(|name| Some(&info.fields.get(name)?.quote)))
        .with("slots", counted(unassigned, "slot"))
        .with("failed", counted(count("cluster_slots_fail"), "slot"))
        .with("fork", format_ms(count("latest_fork_usec") / 1_000))
}

fn text<'a>(info: &'a Info, name: &str) -> Option<&'a str> {
    Some(info.fields.get(name)?.value.trim())
}

/// The whole part of a field's value.
fn number(info: &Info, name: &str) -> Option<u64> {
    text(info, name)?.split('.').next()?.parse().ok()
}
