//! Symptoms in the errors of `redis-cli --cluster`, redis-trib and the commands that they send.

use super::errors::{ANNOUNCE, Row, UNASSIGNED};
use super::logs::startup::NO_START;
use super::symptom::{ASK_NODES, BUS_CLOSED, Symptom, warning};
use super::template::own;

const NOT_ADDED: Symptom =
    warning(own("problem-not-added", "{node} cannot join a cluster."), "create-a-cluster");

const NOT_EMPTY: Symptom = NOT_ADDED
    .advice(own(
        "advice-not-empty",
        "If this is the cluster that you want, it needs no second create. Only if you need \
         neither the node's keys nor its cluster, send it FLUSHALL and CLUSTER RESET.",
    ))
    .ask(("This shows what the node already knows.", "{cli} CLUSTER NODES"));

/// What a check says about slots, for a text without its whole table.
pub const SUMMARIES: &[Row] = &[
    (&["slots are covered by nodes"], UNASSIGNED),
    (
        &["slots in migrating state", "slots in importing state", "following slots are open"],
        warning(own("problem-slot-open", "The move of a slot is not finished."), "open-slots")
            .likely(own(
                "cause-interrupted-move",
                "A reshard was interrupted, or is still running.",
            ))
            .advice(own(
                "advice-fix",
                "If no reshard is running, move the remaining keys with MIGRATE, and then change \
                 the owner. With the tables of the nodes, the report has the commands. Do not use \
                 redis-cli --cluster fix, which can lose keys on Redis 8.8 and Valkey.",
            ))
            .ask(ASK_NODES),
    ),
];

pub const ERRORS: &[Row] = &[
    (
        &["is not empty! Reshard"],
        warning(own("problem-not-removed", "{node} cannot be removed."), "growing-and-shrinking")
            .certain(own("cause-has-slots", "It still has slots."))
            .advice(own("advice-has-slots", "Move them away with redis-cli --cluster reshard.")),
    ),
    (
        &["is not empty"],
        NOT_EMPTY.certain(own("cause-not-empty", "It has keys, or already knows other nodes.")),
    ),
    (
        &["is already busy"],
        NOT_EMPTY.certain(own("cause-slot-busy", "It already knows an owner for the slot.")),
    ),
    (
        &["is not configured as a cluster node"],
        NOT_ADDED
            .likely(own("cause-no-cluster", "The server does not run in cluster mode."))
            .advice(own("advice-cluster-enabled", "Start it with cluster-enabled yes."))
            .ask(("This shows the mode.", "{cli} INFO cluster")),
    ),
    (
        &["Invalid node address specified"],
        warning(own("problem-meet-refused", "CLUSTER MEET is refused."), "create-a-cluster")
            .likely(own("cause-meet-name", "It takes only an IP address, not a hostname."))
            .advice(own("advice-meet-name", "Give redis-cli the IP addresses of the nodes."))
            .ask(("This shows the IP address of a name.", "getent hosts NAME")),
    ),
    (
        &["requires at least 3 master nodes"],
        warning(own("problem-few-nodes", "The cluster is not created."), "create-a-cluster")
            .certain(own("cause-few-nodes", "There are too few nodes for three masters."))
            .advice(own("advice-few-nodes", "Use six nodes, or three and --cluster-replicas 0.")),
    ),
    (
        &["Waiting for the cluster to join", "may be unreachable"],
        warning(own("problem-no-join", "The new nodes do not find each other."), "from-outside")
            .likely(BUS_CLOSED)
            .advice(ANNOUNCE)
            .ask(ASK_NODES),
    ),
    (
        &["don't agree about configuration"],
        warning(own("problem-disagreement", "The nodes disagree about the slots."), "gossip")
            .possible(own(
                "cause-disagreement",
                "A change has not reached all nodes yet, or some cannot talk on the bus.",
            ))
            .ask(ASK_NODES),
    ),
    (
        &["BUSYKEY", "Target key name is busy"],
        warning(own("problem-key-twice", "A key cannot be moved or restored."), "open-slots")
            .certain(own("cause-key-twice", "The target already has a key of this name."))
            .advice(own(
                "advice-key-twice",
                "Compare the two values. MIGRATE with REPLACE keeps that of the source, and \
                 deletes the other.",
            )),
    ),
    (
        &["IOERR error or timeout"],
        warning(own("problem-migrate", "MIGRATE has failed, so a slot is open."), "open-slots")
            .possible(own(
                "cause-migrate",
                "A key is too large for the timeout, or the source cannot reach the target.",
            ))
            .advice(own(
                "advice-migrate",
                "Move the remaining keys with MIGRATE and a longer timeout, and then change the \
                 owner. Do not use redis-cli --cluster fix, which can lose keys on Redis 8.8 and \
                 Valkey.",
            ))
            .ask(ASK_NODES),
    ),
    (
        &["FATAL CONFIG FILE ERROR", "Bad directive or wrong number of arguments"],
        NO_START
            .certain(own("cause-bad-config", "It refuses a line of its configuration."))
            .lesson("running-it-for-real")
            .advice(own(
                "advice-bad-config",
                "The next lines name it. Check that the file is meant for this version.",
            )),
    ),
];
