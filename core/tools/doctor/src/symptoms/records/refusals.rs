//! Commands and clients that a server refuses.

use hashslot_diagnosis::problem::WritesRefused;
use hashslot_diagnosis::status;

use super::*;

records! {
    |Terms { node, .. }, root, effect, why|

    LOADING {
        problem status::loading(node.initial());
        explains if effect.is_unspecific();
        cause LOADING: sentence!("cause-loading",
            "It loads its data, after a start or for a full copy.");
        advice LOADING: sentence!("advice-loading",
            "Wait, and let clients retry. If it returns again and again, read the node's log.");
        const LOADING: Symptom = outage(Problem::LOADING, "endless-resync")
            .certain(Cause::LOADING)
            .advice(Advice::LOADING)
            .ask((|_| message!("This shows how long it will take."), Node("INFO persistence")));
        sign Error(&[ErrorKind::Loading], LOADING);
        sign Info(&[("loading", Is("1"))], LOADING);
    }

    OUT_OF_MEMORY {
        problem sentence!("problem-oom",
            "{node} refuses writes that need memory.", node = node.initial());
        explains [EXEC_ABORT];
        cause MAXMEMORY_REACHED: sentence!("cause-oom",
            "It has reached maxmemory, and its policy finds no key to evict.");
        cause NOTHING_EXPIRES: sentence!("cause-nothing-expires",
            "It has reached maxmemory. Its policy evicts only keys with an expiry, and finds \
             none.");
        advice FREE_MEMORY: sentence!("advice-oom",
            "Delete keys, raise maxmemory or add a master. For a cache, set maxmemory-policy \
             allkeys-lru. That policy can delete any key.");
        const MEMORY_FULL: Symptom = outage(Problem::OUT_OF_MEMORY, "memory")
            .certain(Cause::MAXMEMORY_REACHED)
            .advice(Advice::FREE_MEMORY);
        /// A replica ignores `maxmemory`.
        const IS_MASTER: (&str, Test) = ("role", IsNot("slave"));
        sign Error(&[ErrorKind::Oom], MEMORY_FULL);
        sign Info(
            &[
                ("maxmemory", Above(0)),
                ("used_memory", Reaches("maxmemory")),
                ("maxmemory_policy", Is("noeviction")),
                IS_MASTER,
            ],
            MEMORY_FULL,
        );
        sign Info(
            &[
                ("maxmemory", Above(0)),
                ("used_memory", Reaches("maxmemory")),
                ("maxmemory_policy", Has("volatile")),
                IS_MASTER,
            ],
            MEMORY_FULL.likely(Cause::NOTHING_EXPIRES).ask((
                |_| message!("This shows how many keys have an expiry."),
                Node("INFO keyspace"),
            )),
        );
    }

    MAXCLIENTS {
        problem sentence!("problem-maxclients",
            "{node} refuses new connections.", node = node.initial());
        explains if effect.is_unspecific();
        cause MAXCLIENTS: sentence!("cause-maxclients",
            "It has as many connections as maxclients allows.");
        advice MAXCLIENTS: sentence!("advice-maxclients",
            "Look for a program that opens connections and never closes them. Use a pool, set \
             timeout, or raise maxclients.");
        const MAXCLIENTS: Symptom = outage(Problem::MAXCLIENTS, "clients-in-production")
            .certain(Cause::MAXCLIENTS)
            .advice(Advice::MAXCLIENTS)
            .ask((|_| message!("This shows who has the connections."), Node("CLIENT LIST")));
        sign Error(&[ErrorKind::MaxClients], MAXCLIENTS);
        sign Info(&[("connected_clients", Reaches("maxclients"))], MAXCLIENTS);
    }

    WRITES_REFUSED {
        problem WritesRefused::describe(node.initial());
        cause FEW_REPLICAS: sentence!("cause-few-replicas",
            "It has fewer good replicas than min-replicas-to-write.");
        advice FEW_REPLICAS: sentence!("advice-few-replicas",
            "Start or repair its replicas. A lower setting also ends the error, but a failover can \
             then lose more writes.");
        const NO_REPLICAS: Symptom = outage(Problem::WRITES_REFUSED, "both-sides-keep-selling")
            .certain(Cause::FEW_REPLICAS)
            .advice(Advice::FEW_REPLICAS)
            .ask(ASK_REPLICATION);
        const ASK_REPLICATION: Ask =
            (|_| message!("This shows the node's role and links."), Node("INFO replication"));
        // Valkey also gives this error when the replicas do not acknowledge CLUSTER SETSLOT.
        sign Error(&[ErrorKind::NoReplicas], NO_REPLICAS.likely(Cause::FEW_REPLICAS));
        sign Info(&[("role", Is("master")), ("min_slaves_good_slaves", Is("0"))], NO_REPLICAS);
    }

    DENIED {
        problem sentence!("problem-denied", "{node} refuses the client.", node = node.initial());
        explains [NO_CONNECTION];
        explains if effect.is_unspecific();
        cause SEED_PASSWORD: sentence!("cause-seed-password",
            "The client sends its password only to the first node, as one in a URL often is. The \
             nodes that it discovers get none.");
        cause SENTINEL_LOGIN: sentence!("cause-sentinel-login",
            "The client has one password for the Sentinels and one for the servers. One of the two \
             is not set, or is set although it is not wanted.");
        cause PASSWORD_TO_SENTINEL: sentence!("cause-password-to-sentinel",
            "The client sends the password of the servers to the Sentinels too, and they have \
             none.");
        cause NOAUTH: sentence!("cause-noauth", "The client sent no password.");
        cause WRONGPASS: sentence!("cause-wrongpass",
            "The user or password is wrong, or the user is off.");
        cause NO_PASSWORD: sentence!("cause-no-password",
            "The client sends a password, but it has none.");
        cause NOPERM: sentence!("cause-noperm",
            "The client's user may not use this command, key or channel.");
        cause TLS_OR_PASSWORD: sentence!("cause-tls-or-password",
            "The servers want TLS or a password, and the client does not use it for every node.");
        advice NOAUTH: sentence!("advice-noauth",
            "Give the client the password, for every node. For redis-cli, set REDISCLI_AUTH.");
        advice USERS: sentence!("advice-users",
            "Each node has its own users. Give all nodes the same.");
        advice NO_PASSWORD: sentence!("advice-no-password",
            "Set requirepass on every node, or send none.");
        advice SENTINEL_PROTECTED: sentence!("advice-sentinel-protected",
            "A Sentinel does not read redis.conf. If it is the one that refuses, set requirepass \
             in sentinel.conf, or protected-mode no in a closed network.");
        const ASK_LOGIN: Ask = (
            |_| {
                message!(
                    "Send this with the password. If it works, the client does not send it there."
                )
            },
            Node("--askpass PING"),
        );
        const DENIED: Symptom = outage(Problem::DENIED, "security");
        sign Error(
            &[ErrorKind::ProtectedMode],
            DENIED.certain(Cause::PROTECTED_MODE).advice(Advice::PROTECTED_MODE),
        );
        sign Error(
            &[ErrorKind::NoAuth],
            DENIED.certain(Cause::NOAUTH).advice(Advice::NOAUTH).option(ClientOption::Password),
        );
        sign Error(
            &[ErrorKind::WrongPass],
            DENIED.certain(Cause::WRONGPASS).advice(Advice::USERS).option(ClientOption::Password),
        );
        sign Error(
            &[ErrorKind::NeedlessAuth],
            DENIED.certain(Cause::NO_PASSWORD).advice(Advice::NO_PASSWORD),
        );
        sign Error(
            &[ErrorKind::NoPerm],
            DENIED
                .certain(Cause::NOPERM)
                .ask((|_| message!("This lists what was refused."), Node("ACL LOG"))),
        );
        sign Error(
            &[ErrorKind::AuthOrTls],
            DENIED
                .likely(Cause::TLS_OR_PASSWORD)
                .advice(Advice::NOAUTH)
                .option(ClientOption::Password)
                .ask(ASK_TLS),
        );
    }

    CROSS_SLOT {
        problem sentence!("problem-crossslot", "A command with several keys is refused.");
        explains [EXEC_ABORT];
        cause DIFFERENT_SLOTS: sentence!("cause-crossslot",
            "Its keys are in different hash slots.");
        advice HASH_TAGS: sentence!("advice-crossslot",
            "Give keys that belong together the same hash tag, or send one command per key.");
        sign Error(
            &[ErrorKind::CrossSlot],
            outage(Problem::CROSS_SLOT, "which-server-has-my-key")
                .certain(Cause::DIFFERENT_SLOTS)
                .advice(Advice::HASH_TAGS),
        );
    }

    SCRIPT_KEY {
        problem sentence!("problem-script-key", "A script cannot use one of its keys.");
        cause UNDECLARED_KEY: sentence!("cause-script-key",
            "The script uses a key of another slot, which it did not get in KEYS.");
        advice DECLARE_KEYS: sentence!("advice-script-key",
            "Pass every key in KEYS, and give all of them the same hash tag.");
        sign Error(
            &[ErrorKind::ScriptKey],
            outage(Problem::SCRIPT_KEY, "transactions-and-scripts")
                .likely(Cause::UNDECLARED_KEY)
                .advice(Advice::DECLARE_KEYS)
                .ask((|_| message!("This shows the slot of a key."), Node("CLUSTER KEYSLOT KEY"))),
        );
    }

    EXEC_ABORT {
        problem sentence!("problem-execabort", "A transaction is discarded.");
        cause COMMAND_NOT_QUEUED: sentence!("cause-execabort",
            "The node refused a command between MULTI and EXEC.");
        advice FIRST_ERROR: sentence!("advice-execabort",
            "Find the first error after MULTI. It says why the command was refused.");
        sign Error(
            &[ErrorKind::ExecAbort],
            warning(Problem::EXEC_ABORT, "transactions-and-scripts")
                .certain(Cause::COMMAND_NOT_QUEUED)
                .advice(Advice::FIRST_ERROR),
        );
    }

    TRY_AGAIN {
        problem sentence!("problem-tryagain", "A command with several keys must wait.");
        explains if effect.is_unspecific();
        follows [SlotOpen];
        cause SLOT_MOVING: sentence!("cause-tryagain",
            "Their slot is moving, and the node does not have all of the keys.");
        advice RETRY: sentence!("advice-tryagain", "Retry. If it lasts, the move was interrupted.");
        sign Error(
            &[ErrorKind::TryAgain],
            warning(Problem::TRY_AGAIN, "how-keys-move")
                .certain(Cause::SLOT_MOVING)
                .advice(Advice::RETRY)
                .ask(ASK_NODES),
        );
    }

    BLOCKED {
        problem status::blocked(node.initial());
        explains if effect.is_unspecific();
        cause SLOW_SCRIPT: sentence!("cause-busy",
            "A script runs for longer than busy-reply-threshold.");
        const BUSY: Symptom =
            outage(Problem::BLOCKED, "transactions-and-scripts").certain(Cause::SLOW_SCRIPT);
        sign Error(&[ErrorKind::Busy], BUSY.repair(Action::ScriptKill));
        sign Error(&[ErrorKind::BusyFunction], BUSY.repair(Action::FunctionKill));
    }

    READS_REFUSED {
        problem sentence!("problem-masterdown", "A replica refuses reads.");
        cause STALE_READS_OFF: sentence!("cause-masterdown",
            "It has no link to its master, and replica-serve-stale-data is no.");
        sign Error(
            &[ErrorKind::MasterDown],
            outage(Problem::READS_REFUSED, "when-is-a-write-safe")
                .certain(Cause::STALE_READS_OFF)
                .ask(ASK_LOG),
        );
    }

    NO_CLUSTER {
        problem sentence!("problem-no-cluster", "A cluster command is refused.");
        explains [NO_CONNECTION];
        explains if effect.is_unspecific();
        cause NO_CLUSTER: sentence!("cause-no-cluster", "The server does not run in cluster mode.");
        advice NO_CLUSTER: sentence!("advice-no-cluster",
            "Use a client for a single server, or create a cluster from empty nodes with \
             cluster-enabled yes. Converting a server with data can lose keys.");
        sign Error(
            &[ErrorKind::ClusterDisabled],
            outage(Problem::NO_CLUSTER, "troubleshooting")
                .certain(Cause::NO_CLUSTER)
                .advice(Advice::NO_CLUSTER),
        );
    }

    SELECT_REFUSED {
        problem sentence!("problem-select", "A client cannot select its database.");
        cause ONLY_DATABASE_ZERO: sentence!("cause-select", "This cluster has only database 0.");
        advice SELECT: sentence!("advice-select", "Use database 0, and a prefix for the keys.");
        sign Error(
            &[ErrorKind::Select],
            outage(Problem::SELECT_REFUSED, "which-server-has-my-key")
                .certain(Cause::ONLY_DATABASE_ZERO)
                .advice(Advice::SELECT),
        );
    }

    NO_SCRIPT {
        problem sentence!("problem-noscript", "{node} lacks a script.", node = node.initial());
        cause SCRIPTS_PER_NODE: sentence!("cause-noscript",
            "Each node has its own scripts, until it restarts.");
        advice SEND_EVAL: sentence!("advice-noscript",
            "Let the client send EVAL after this error.");
        sign Error(
            &[ErrorKind::NoScript],
            warning(Problem::NO_SCRIPT, "transactions-and-scripts")
                .likely(Cause::SCRIPTS_PER_NODE)
                .advice(Advice::SEND_EVAL)
                .ask((
                    |_| message!("This shows whether it has it now."),
                    Node("SCRIPT EXISTS SHA1"),
                )),
        );
    }

    UNKNOWN_COMMAND {
        problem sentence!("problem-unknown-command", "A server does not know a command.");
        explains if effect.is_unspecific();
        cause SERVER_TOO_OLD: sentence!("cause-server-too-old",
            "The library uses HELLO or a user name, and the server or a proxy is older than Redis \
             6.");
        cause NOT_SENTINEL: sentence!("cause-not-sentinel",
            "The client takes a server for a Sentinel: its list of Sentinels has the wrong port.");
        cause IS_SENTINEL: sentence!("cause-is-sentinel",
            "The client sends its commands to a Sentinel, which has no data.");
        cause COMMAND_MISSING: sentence!("cause-command-missing",
            "The server is too old for it, lacks a module, or has renamed or disabled the \
             command.");
        cause WRONG_PROMPT: sentence!("cause-wrong-prompt",
            "This is a command for the shell, but it was sent to Redis, as at the prompt of \
             redis-cli.");
        advice LEAVE_CLI: sentence!("advice-leave-cli",
            "Leave redis-cli with quit, and type the line in your shell.");
        advice RESP2: sentence!("advice-resp2", "Set the client to RESP2, without a user name.");
        advice ASK_SENTINEL: sentence!("advice-ask-sentinel",
            "Use the library's Sentinel client. Give it the addresses of the Sentinels, usually on \
             port 26379, and the name in their sentinel monitor line.");
        const UNKNOWN_COMMAND: Symptom = outage(Problem::UNKNOWN_COMMAND, "clients-in-production")
            .ask((|_| message!("This shows the server's version and mode."), Node("INFO server")));
        sign Error(
            &[ErrorKind::NotSentinel],
            UNKNOWN_COMMAND
                .likely(Cause::NOT_SENTINEL)
                .advice(Advice::ASK_SENTINEL)
                .option(ClientOption::SentinelClient),
        );
        sign Error(
            &[ErrorKind::DataCommandAtSentinel],
            UNKNOWN_COMMAND
                .likely(Cause::IS_SENTINEL)
                .or(&[Cause::COMMAND_MISSING])
                .advice(Advice::ASK_SENTINEL)
                .option(ClientOption::SentinelClient),
        );
        sign Error(
            &[ErrorKind::NewerCommand],
            UNKNOWN_COMMAND.likely(Cause::SERVER_TOO_OLD).advice(Advice::RESP2),
        );
        sign Error(
            &[ErrorKind::ShellCommand],
            warning(Problem::UNKNOWN_COMMAND, "troubleshooting")
                .certain(Cause::WRONG_PROMPT)
                .advice(Advice::LEAVE_CLI),
        );
        sign Error(
            &[ErrorKind::UnknownCommand],
            UNKNOWN_COMMAND.possible(Cause::COMMAND_MISSING).or(&[Cause::IS_SENTINEL]),
        );
    }
}
