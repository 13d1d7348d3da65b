//! The behaviour of libraries and cluster clients, as observed on a cluster of Redis 7.0.
//!
//! Every option that is named here is run by `make conformance`.

use hashslot_message::{Message, message};
use hashslot_view::Incompatibility;

use super::summary::Example;

/// A library that chooses its own keys, so that its user can change only its options.
pub struct Library {
    pub name: &'static str,
    owns: fn(&[u8]) -> bool,
    /// The hash tag that the advised option gives to all of its keys.
    pub tag: Option<&'static str>,
    pub cluster_client: fn() -> Message,
    pub advice: fn() -> Message,
}

static LIBRARIES: [Library; 3] = [
    Library {
        name: "BullMQ",
        owns: |key| key.starts_with(b"bull:"),
        tag: Some("bull"),
        cluster_client: || message!("It fails too (BullMQ 6.9.0 with ioredis 5.11.1)."),
        advice: || {
            message!(
                "Use a cluster client, and `{option}` in every Queue, Worker and FlowProducer. All \
                 queues are then on one master. A tag for each queue would break flows across \
                 queues.",
                option = r#"prefix: "{bull}""#
            )
        },
    },
    Library {
        name: "Celery",
        owns: |key| {
            // Kombu puts these two bytes between the name of a queue and a priority.
            key.windows(2).any(|pair| pair == b"\x06\x16")
                || starts_with_any(
                    key,
                    &["_kombu.", "celery-task", "unacked_index", "unacked_mutex"],
                )
                || key == b"celery"
        },
        tag: Some("celery"),
        cluster_client: || message!("Celery 5.7.0 has no cluster client."),
        advice: || {
            message!(
                "Keep Celery on a plain server if you can. Otherwise, set `{option}` in \
                 `broker_transport_options` and `result_backend_transport_options`, and use \
                 database 0. This works only on an endpoint that serves the slot of that tag.",
                option = r#"global_keyprefix: "{celery}""#
            )
        },
    },
    Library {
        name: "RQ",
        owns: |key| {
            starts_with_any(key, &["rq:job:", "rq:queue", "rq:worker", "rq:wip:", "rq:finished:"])
        },
        tag: None,
        cluster_client: || message!("RQ 3.1.0 fails with the cluster client of redis-py 8.1.0."),
        advice: || message!("Keep RQ on a plain server. A tag in the queue's name does not help."),
    },
];

impl Library {
    pub fn of_key(key: &[u8]) -> Option<&'static Library> {
        LIBRARIES.iter().find(|library| (library.owns)(key))
    }

    pub fn named(name: &str) -> Option<&'static Library> {
        LIBRARIES.iter().find(|library| library.name == name)
    }
}

fn starts_with_any(key: &[u8], prefixes: &[&str]) -> bool {
    prefixes.iter().any(|prefix| key.starts_with(prefix.as_bytes()))
}

/// The result of a request with a cluster client.
pub fn cluster_client(example: &Example) -> Message {
    use Incompatibility::{CrossSlotCommand, CrossSlotTransaction, OneNode};

    let (python, ioredis, node) = ("redis-py 8.1.0", "ioredis 5.11.1", "node-redis 6.4.0");
    let command = example.command.as_str();
    match (example.kind, command) {
        (OneNode, "KEYS" | "DBSIZE") => message!(
            "{node} sends {command} to all masters, and {ioredis} to one. {python} asks one, \
             unless you pass `target_nodes=RedisCluster.PRIMARIES`.",
            node,
            command,
            ioredis,
            python
        ),
        (OneNode, "SCAN") => message!(
            "{node} and `scan_iter` of {python} scan all masters, and {ioredis} scans one.",
            node,
            python,
            ioredis
        ),
        (OneNode, "FLUSHDB") => message!(
            "{node} and {python} flush all masters, and {ioredis} flushes one.",
            node,
            python,
            ioredis
        ),
        (CrossSlotCommand, "MGET" | "MSET") => message!(
            "{node} splits {command} by slot, and {ioredis} fails. {python} needs `{method}`.",
            node,
            command,
            ioredis,
            python,
            method = format!("{}_nonatomic", command.to_lowercase())
        ),
        (CrossSlotCommand, "DEL" | "EXISTS") => message!(
            "{node} and {python} split {command} by slot, and {ioredis} fails.",
            node,
            python,
            command,
            ioredis
        ),
        (CrossSlotTransaction, _) => message!(
            "MULTI fails with {node} and {ioredis}. `pipeline()` of {python} silently drops MULTI, \
             so the commands are no longer atomic. With `transaction=True`, it fails.",
            node,
            ioredis,
            python
        ),
        (OneNode | Incompatibility::KeyspaceEvents, _)
        | (Incompatibility::WaitAtOneNode | Incompatibility::SubscribersOfOneNode, _)
        | (CrossSlotCommand, "UNLINK" | "TOUCH" | "SSUBSCRIBE") => {
            message!("The result of {command} depends on the client.", command)
        }
        (Incompatibility::CrossSlotWatch, _) => {
            message!("It depends on the client. A WATCH that goes to another node guards nothing.")
        }
        (CrossSlotCommand | Incompatibility::CrossSlotScript, _) => {
            message!("No client can run {command} across slots in one step.", command)
        }
        _ => message!("The rule is the server's, so a cluster client does not help."),
    }
}
