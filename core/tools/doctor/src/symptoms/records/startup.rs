//! Servers that fail to start, or have crashed.

use hashslot_diagnosis::problem::Absent;

use super::*;
use crate::symptoms::evidence::Kind::*;

records! {
    |Terms { node, details, .. }, root, effect, why|

    NO_START {
        problem sentence!("problem-no-start",
            "{node} cannot run, and ends at once.", node = node.initial());
        explains [NO_CONNECTION] if root.concerns(&effect.node);
        explains [REPLICATION_DOWN] if misses_master(effect, &root.node);
        explains if effect.is_unspecific();
        cause BAD_CONFIG: sentence!("cause-bad-config",
            "It refuses its configuration: a directive that this version does not know, a value, \
             or a combination of settings.");
        cause BUS_PROTECTED_MODE: sentence!("cause-bus-protected-mode",
            "Its cluster bus has no TLS, so it would be unprotected. \
             cluster-bus-port-protected-mode forbids that.");
        cause SENTINEL_DIRECTIVE: sentence!("cause-sentinel-directive",
            "It has got the file of a Sentinel, but was not started as one.");
        cause SENTINEL_ORDER: sentence!("cause-sentinel-order",
            "A line names a master that no earlier sentinel monitor line defines.");
        cause SENTINEL_TWICE: sentence!("cause-sentinel-twice",
            "A line is in its file twice. A Sentinel rewrites its file, and a start script has \
             added its own lines again.");
        cause FILE_UNREADABLE: sentence!("cause-file-unreadable",
            "It cannot open its configuration or log file: the path or the permissions are wrong.");
        cause REPLICAOF: sentence!("cause-replicaof",
            "A cluster node may not have a replicaof line.");
        cause CONF_LOCKED: sentence!("cause-conf-locked",
            "Another process uses the same nodes.conf.");
        cause CONF_CORRUPT: sentence!("cause-conf-corrupt",
            "It cannot read its nodes.conf. The file is damaged, or has another format.");
        cause CONF_UNWRITABLE: sentence!("cause-conf-unwritable",
            "It cannot write its nodes.conf.");
        cause FILES_VERSION: Absent::describe_newer_files(
            node.initial(), details.server(),
            message!("a server with {format}", format = details.rdb_format()));
        cause FOREIGN_RDB: sentence!("obstacle-files-version",
            "The snapshot is from Redis 7.4 or later. Valkey reads only those of Redis 7.2 and \
             earlier.");
        cause VALKEY_RDB: sentence!("cause-valkey-rdb",
            "The snapshot is from Valkey 9, whose files Redis and older versions cannot read.");
        cause LOAD_FAILED: sentence!("cause-load-failed",
            "It cannot load a data file: {reason}.", reason = details.reason());
        cause DATA_MISMATCH: sentence!("cause-data-mismatch",
            "Its data needs other settings: more databases, a module, or the old names of \
             commands.");
        cause BAD_SETTING: sentence!("cause-bad-setting",
            "It cannot use the setting that the line names.");
        cause KERNEL_BUG: sentence!("cause-kernel-bug",
            "The kernel has a fault that can damage snapshots.");
        cause AOF_CORRUPT: sentence!("cause-aof-corrupt", "It cannot read its append-only file.");
        cause RDB_CORRUPT: sentence!("cause-rdb-corrupt", "It cannot load its snapshot.");
        cause TLS_FILES: sentence!("cause-tls-files", "It cannot use its TLS settings or files.");
        cause PORT_TAKEN: sentence!("cause-port-taken",
            "Another process listens on one of its ports.");
        cause BIND_FAILED: sentence!("cause-bind",
            "It cannot listen at an address in bind: {reason}.", reason = details.reason());
        advice BUS_PROTECTED_MODE: sentence!("advice-bus-protected-mode",
            "Set tls-cluster yes, with certificates. If only trusted hosts reach the bus port, you \
             can set cluster-bus-port-protected-mode no instead.");
        advice SENTINEL_START: sentence!("advice-sentinel-start",
            "Start it with redis-sentinel. Put one sentinel monitor line before the master's \
             options.");
        advice WRITE_ONCE: sentence!("advice-write-once",
            "Remove the second line, and let the script write the file only if there is none.");
        advice PATHS: sentence!("advice-paths", "Check the path, its mount and its owner.");
        advice BAD_CONFIG: sentence!("advice-bad-config",
            "The next lines name it. Check that the file is meant for this version.");
        advice REPLICAOF: sentence!("advice-replicaof",
            "Remove the line, and use CLUSTER REPLICATE.");
        advice CONF_LOCKED: sentence!("advice-conf-locked",
            "Give each node its own dir or cluster-config-file. If the other process is an earlier \
             start of this node, stop it first. In a new dir, a node starts without its keys.");
        advice CONF_CORRUPT: sentence!("advice-conf-corrupt",
            "Keep a copy of the file. Check that cluster-config-file does not name redis.conf, and \
             that no newer version wrote the file. Without the file the node gets a new id: let a \
             replica take over first, then add the node again.");
        advice WRITABLE_DIR: sentence!("advice-writable-dir",
            "Check that dir exists and has free space, and that the server's user may write \
             there.");
        advice FILES_VERSION: sentence!("advice-files-version",
            "Start the node with the version that wrote the files.");
        advice COPY_KEYS: sentence!("advice-copy-keys",
            "Keep the file, and start the server that wrote it. To change the server, copy the \
             keys with ordinary commands: replication, DUMP and MIGRATE use the same format.");
        advice OLD_SETTINGS: sentence!("advice-old-settings",
            "Start it with the settings that wrote the data. Do not delete the files.");
        advice NAMED_SETTING: sentence!("advice-named-setting", "Correct what the line names.");
        advice KERNEL: sentence!("advice-kernel", "Change the kernel as the line says.");
        advice AOF_CORRUPT: sentence!("advice-aof-corrupt",
            "If a replica has the data, let it take over. Otherwise copy the files, and run \
             redis-check-aof --fix. That drops everything after the damage.");
        advice RDB_CORRUPT: sentence!("advice-rdb-corrupt",
            "Check the file with redis-check-rdb. Let a replica take over, or restore a backup. Do \
             not start a master without its data: its replicas would copy that.");
        advice TLS_FILES: sentence!("advice-tls-files",
            "The line before names the setting. Check that the server's user may read the \
             certificate and the key.");
        advice PORT_TAKEN: sentence!("advice-port-taken",
            "Find the process with ss -ltnp. A cluster node also needs its port plus 10000.");
        advice BIND: sentence!("advice-bind", "List only addresses of this machine in bind.");
        const NO_START: Symptom = outage(Problem::NO_START, "restart-and-persistence");
        const NO_LISTENING: Symptom = NO_START.lesson("troubleshooting");
        const START: Alternatives = Alternatives {
            ends: &[Ready],
            rules: &[
                rule(
                    &[ConfLocked],
                    NO_LISTENING.certain(Cause::CONF_LOCKED).advice(Advice::CONF_LOCKED),
                ),
                rule(
                    &[ConfCorrupt],
                    NO_START.certain(Cause::CONF_CORRUPT).advice(Advice::CONF_CORRUPT),
                ),
                rule(
                    &[ConfUnwritable],
                    NO_LISTENING.certain(Cause::CONF_UNWRITABLE).advice(Advice::WRITABLE_DIR),
                ),
                rule(
                    &[RdbVersion],
                    NO_START
                        .certain(Cause::FILES_VERSION)
                        .lesson("rolling-upgrade")
                        .advice(Advice::FILES_VERSION),
                ),
                rule(
                    &[AofCorrupt],
                    NO_START.certain(Cause::AOF_CORRUPT).advice(Advice::AOF_CORRUPT),
                ),
                rule(
                    &[RdbCorrupt],
                    NO_START
                        .likely(Cause::RDB_CORRUPT)
                        .or(&[Cause::VALKEY_RDB])
                        .advice(Advice::RDB_CORRUPT)
                        .ask((
                            |_| {
                                message!(
                                    "A snapshot starts with REDIS, or with VALKEY since Valkey 9."
                                )
                            },
                            Shell("head -c 9 dump.rdb"),
                        )),
                )
                .saying(&["Wrong signature"]),
                rule(
                    &[DataMismatch],
                    NO_START.certain(Cause::DATA_MISMATCH).advice(Advice::OLD_SETTINGS),
                ),
                rule(&[KernelBug], NO_LISTENING.certain(Cause::KERNEL_BUG).advice(Advice::KERNEL)),
                rule(
                    &[RdbCorrupt],
                    NO_START.certain(Cause::RDB_CORRUPT).advice(Advice::RDB_CORRUPT),
                ),
                rule(
                    &[BadTlsFiles],
                    NO_START.certain(Cause::TLS_FILES).lesson("security").advice(Advice::TLS_FILES),
                ),
                rule(
                    &[CannotListen],
                    NO_LISTENING.certain(Cause::PORT_TAKEN).advice(Advice::PORT_TAKEN),
                )
                .saying(&["already in use"]),
                rule(
                    &[CannotListen],
                    NO_LISTENING.likely(Cause::BIND_FAILED).advice(Advice::BIND).ask((
                        |_| message!("This lists the addresses of the machine."),
                        Shell("ip -brief address"),
                    )),
                ),
                rule(
                    &[BadSetting],
                    NO_LISTENING.certain(Cause::BAD_SETTING).advice(Advice::NAMED_SETTING),
                ),
                rule(
                    &[LoadFailed],
                    NO_START.certain(Cause::LOAD_FAILED).advice(Advice::RDB_CORRUPT),
                ),
            ],
        };
        const BAD_START: Symptom = NO_START.lesson("troubleshooting");
        const BAD_SENTINEL: Symptom = NO_START.lesson("sentinel").advice(Advice::SENTINEL_START);
        sign Error(
            &[ErrorKind::ReplicaofDirective],
            BAD_START.certain(Cause::REPLICAOF).advice(Advice::REPLICAOF),
        );
        sign Error(
            &[ErrorKind::SentinelHostname],
            BAD_SENTINEL
                .likely(Cause::NO_RESOLVE_HOSTNAMES)
                .or(&[Cause::NAME_GONE])
                .advice(Advice::UNRESOLVED)
                .ask((
                    |_| message!("Run this on the Sentinel's machine."),
                    Shell("getent hosts NAME"),
                )),
        );
        sign Error(
            &[ErrorKind::SentinelDirective],
            BAD_SENTINEL.certain(Cause::SENTINEL_DIRECTIVE),
        );
        sign Error(
            &[ErrorKind::SentinelTwice],
            BAD_SENTINEL.likely(Cause::SENTINEL_TWICE).advice(Advice::WRITE_ONCE).ask((
                |_| message!("This shows the lines that are there twice."),
                Shell("sort sentinel.conf | uniq -d"),
            )),
        );
        sign Error(&[ErrorKind::SentinelOrder], BAD_SENTINEL.certain(Cause::SENTINEL_ORDER));
        sign Error(
            &[ErrorKind::FileUnreadable],
            BAD_START.certain(Cause::FILE_UNREADABLE).advice(Advice::PATHS),
        );
        sign Error(
            &[ErrorKind::BusUnprotected],
            BAD_START.certain(Cause::BUS_PROTECTED_MODE).advice(Advice::BUS_PROTECTED_MODE),
        );
        sign Error(
            &[ErrorKind::BadDirective],
            BAD_START.certain(Cause::BAD_CONFIG).advice(Advice::BAD_CONFIG),
        );
        sign Setting(
            NO_START.certain(Cause::REPLICAOF)
                .lesson("troubleshooting")
                .advice(Advice::REPLICAOF),
            &["cluster-enabled", "replicaof"],
            |config| config.is_file() && config.is_cluster() && config.is_replica(),
        );
    }

    CRASHED {
        problem sentence!("problem-crashed", "{node} has crashed.", node = node.initial());
        explains [NO_CONNECTION] if root.concerns(&effect.node);
        explains [REPLICATION_DOWN] if misses_master(effect, &root.node);
        explains if effect.is_unspecific();
        cause KILLED: sentence!("cause-killed",
            "The system has killed it, because memory ran out.");
        cause NO_MEMORY: sentence!("cause-no-memory", "The system has refused it more memory.");
        advice MAXMEMORY: sentence!("advice-maxmemory",
            "Set maxmemory well below the machine's memory. With an eviction policy, the node then \
             deletes the keys that do not fit.");
        advice CRASH: sentence!("advice-crash",
            "Start it again, and keep the whole crash report for the server's maintainers. A newer \
             patch release may correct the fault. A master that starts without its data also \
             empties its replicas.");
        const CRASHED: Symptom = outage(Problem::CRASHED, "which-replica-takes-over");
        const CRASH: Alternatives = Alternatives {
            ends: &[Ready],
            rules: &[
                rule(
                    &[OutOfMemory],
                    CRASHED.certain(Cause::NO_MEMORY).lesson("memory").advice(Advice::MAXMEMORY),
                ),
                rule(&[Crash], CRASHED.advice(Advice::CRASH)),
            ],
        };
        sign Error(
            &[ErrorKind::Killed],
            CRASHED.lesson("memory").certain(Cause::KILLED).advice(Advice::MAXMEMORY),
        );
    }

    AOF_TRUNCATED {
        problem sentence!("problem-aof-truncated",
            "{node} has dropped the last write of its append-only file.", node = node.initial());
        cause AOF_TRUNCATED: sentence!("cause-aof-truncated",
            "The machine stopped, or its disk filled, during a write.");
        advice AOF_TRUNCATED: sentence!("advice-aof-truncated",
            "Check the disk. The rest of the file was loaded.");
        sign Log(rule(
            &[AofTruncated],
            loss(Problem::AOF_TRUNCATED, "restart-and-persistence")
                .likely(Cause::AOF_TRUNCATED)
                .advice(Advice::AOF_TRUNCATED)
                .ask((|_| message!("This shows the free space."), Shell("df -h"))),
        ));
    }
}
