//! Snapshots, append-only files and the disk.

use hashslot_diagnosis::problem::Refusal;

use super::*;
use crate::symptoms::evidence::Kind::*;

records! {
    |Terms { node, details, .. }, root, effect, why|

    MISCONF_RDB {
        problem Refusal::describe_rdb_error(node.initial());
        sign Error(
            &[ErrorKind::Misconf],
            outage(Problem::MISCONF_RDB, "troubleshooting")
                .possible(Cause::DISK_OR_MEMORY)
                .advice(Advice::MISCONF)
                .ask(ASK_LOG),
        );
    }

    NO_SNAPSHOT {
        problem sentence!("problem-no-snapshot",
            "{node} cannot save a snapshot. With the default settings, it then refuses writes with \
             MISCONF.", node = node.initial());
        cause DIR_CHANGED: sentence!("cause-dir-changed",
            "Its snapshot goes to a system folder. Attackers set dir like this on servers that \
             have no password.");
        cause SNAPSHOT_UNWRITABLE: sentence!("cause-unwritable",
            "It cannot write the file: {reason}.", reason = details.reason());
        cause FORK_REFUSED: sentence!("cause-fork",
            "The system refuses the process for it: {reason}.", reason = details.reason());
        cause CHILD_KILLED: sentence!("cause-child-killed",
            "The system kills the snapshot for lack of memory.");
        advice WATCH_SAVES: sentence!("advice-watch-saves",
            "Watch the free space and rdb_last_bgsave_status of each node.");
        advice INTRUSION: sentence!("advice-intrusion",
            "Close the port to the internet, set a password, and check the machine.");
        advice SNAPSHOT_MEMORY: sentence!("advice-snapshot-memory",
            "Leave free memory for the pages that change during a snapshot.");
        const NO_SNAPSHOT: Symptom = outage(Problem::NO_SNAPSHOT, "troubleshooting")
            .topic(Problem::MISCONF_RDB)
            .advice(Advice::WATCH_SAVES);
        sign Info(&[("rdb_last_bgsave_status", Is("err"))], NO_SNAPSHOT.ask(ASK_LOG));
        sign OpenOrOver(Alternatives {
            ends: &[Saved, Ready],
            rules: &[
                rule(&[SaveFailed], NO_SNAPSHOT.certain(Cause::DISK_FULL).repair(Action::FreeDisk))
                    .saying(&["No space", "quota"]),
                rule(
                    &[SaveFailed],
                    NO_SNAPSHOT
                        .likely(Cause::DIR_CHANGED)
                        .lesson("security")
                        .advice(Advice::INTRUSION)
                        .ask((
                            |_| message!("This shows where the snapshot goes."),
                            Node("CONFIG GET dir"),
                        )),
                )
                .saying(&[
                    "/cron",
                    "/.ssh",
                    "root dir /etc)",
                    "authorized_keys",
                    ".php ",
                ]),
                rule(
                    &[SaveFailed],
                    NO_SNAPSHOT.certain(Cause::SNAPSHOT_UNWRITABLE).repair(Action::Save),
                )
                .saying(&[": "]),
                rule(
                    &[ForkFailed],
                    NO_SNAPSHOT
                        .certain(Cause::FORK_REFUSED)
                        .lesson("memory")
                        .advice(Advice::OVERCOMMIT),
                ),
                rule(
                    &[SaveKilled],
                    NO_SNAPSHOT
                        .likely(Cause::CHILD_KILLED)
                        .lesson("memory")
                        .advice(Advice::SNAPSHOT_MEMORY)
                        .ask((
                            |_| message!("This shows whether the system has killed it."),
                            Shell("dmesg | grep -i oom"),
                        )),
                ),
                rule(&[SaveFailed], NO_SNAPSHOT.ask(ASK_LOG)),
            ],
        });
    }

    MISCONF_AOF {
        problem Refusal::describe_aof_error(node.initial());
        cause DISK_FULL: sentence!("cause-disk-full", "Its disk is full.");
        cause AOF_ERROR: sentence!("cause-aof-error",
            "The system says: {reason}.", reason = details.reason());
        advice MISCONF: Refusal::workaround();
        const NO_AOF: Symptom =
            outage(Problem::MISCONF_AOF, "troubleshooting").advice(Advice::MISCONF);
        sign Error(&[ErrorKind::AofNoSpace], NO_AOF.certain(Cause::DISK_FULL));
        sign Error(&[ErrorKind::AofWrite], NO_AOF.ask(ASK_LOG));
        sign Info(&[("aof_last_write_status", Is("err"))], NO_AOF.ask(ASK_LOG));
        sign OpenOrOver(Alternatives {
            ends: &[AofRecovered, Ready],
            rules: &[
                rule(&[AofFailed], NO_AOF.certain(Cause::DISK_FULL)).saying(&["No space", "quota"]),
                rule(&[AofFailed], NO_AOF.certain(Cause::AOF_ERROR)).saying(&["Error writing"]),
                rule(
                    &[AofFailed],
                    NO_AOF
                        .likely(Cause::DISK_FULL)
                        .ask((|_| message!("This shows the free space."), Shell("df -h"))),
                ),
            ],
        });
    }

    SLOW_DISK {
        problem sentence!("problem-slow-disk",
            "{node} has had to wait for its disk, and its clients with it.", node = node.initial());
        explains [TIMEOUT];
        explains if is_failover(effect);
        becomes STALLED_INTO_FAILOVER if is_failover(effect);
        cause DISK_BUSY: sentence!("cause-disk-busy",
            "Its disk is too slow for the append-only file, or is busy with a snapshot or other \
             work.");
        advice SLOW_DISK: sentence!("advice-slow-disk",
            "Give the append-only file a faster disk, or one of its own. A wait that is longer \
             than the node timeout causes a failover.");
        const SLOW_DISK: Symptom = warning(Problem::SLOW_DISK, "restart-and-persistence")
            .certain(Cause::DISK_BUSY)
            .advice(Advice::SLOW_DISK);
        sign Info(&[("aof_delayed_fsync", Above(0))], SLOW_DISK.as_risk());
        sign Log(rule(&[SlowFsync], SLOW_DISK));
    }

    STALLED_FAILOVER {
        problem sentence!("problem-stalled-failover",
            "A master that was still running has been replaced.");
        explains if is_failover(effect);
        cause DISK_STALL: sentence!("cause-replaced-slow-disk",
            "The master waited for its disk for longer than down-after-milliseconds or the node \
             timeout, so it counted as down. It is a replica now, and refuses the writes of \
             clients that still use it.");
        advice FASTER_DISK: sentence!("advice-faster-disk",
            "Give the append-only file a faster disk, or raise the time after which the master \
             counts as down. Let clients ask for the master again after READONLY.");
        /// A slow disk in a text that also shows a failover.
        const STALLED_INTO_FAILOVER: Symptom =
            warning(Problem::STALLED_FAILOVER, "is-it-really-dead")
                .likely(Cause::DISK_STALL)
                .advice(Advice::FASTER_DISK)
                .option(ClientOption::SentinelClient)
                .ask((
                    |_| message!("aof_delayed_fsync counts the waits."),
                    Node("INFO persistence"),
                ));
    }

    NO_REWRITE {
        problem sentence!("problem-no-rewrite",
            "{node} cannot compact its append-only file, so the file keeps growing.",
            node = node.initial());
        sign Open(Alternatives {
            ends: &[Ready],
            rules: &[rule(
                &[RewriteFailed],
                warning(Problem::NO_REWRITE, "restart-and-persistence")
                    .possible(Cause::DISK_OR_MEMORY)
                    .ask((
                        |_| message!("This shows whether it still fails."),
                        Node("INFO persistence"),
                    )),
            )],
        });
    }

    NO_SHUTDOWN {
        problem sentence!("problem-no-shutdown",
            "{node} refuses to shut down.", node = node.initial());
        cause CANNOT_SAVE: sentence!("cause-cannot-save", "It cannot save its data first.");
        advice SHUTDOWN: sentence!("advice-shutdown",
            "Repair its disk first. SHUTDOWN NOSAVE ends it, but loses the writes since its last \
             save.");
        sign Open(Alternatives {
            ends: &[Exit, Ready],
            rules: &[rule(
                &[ShutdownFailed],
                warning(Problem::NO_SHUTDOWN, "restart-and-persistence")
                    .certain(Cause::CANNOT_SAVE)
                    .advice(Advice::SHUTDOWN),
            )],
        });
    }

    UNSAVED_EXIT {
        problem sentence!("problem-unsaved-exit",
            "{node} has exited with writes that its disk or a replica lacks.",
            node = node.initial());
        advice NEWEST_COPY: sentence!("advice-newest-copy",
            "Before it starts again as a master, check whether a replica has newer data.");
        sign Log(rule(
            &[UnsavedExit],
            warning(Problem::UNSAVED_EXIT, "restart-and-persistence").advice(Advice::NEWEST_COPY),
        ));
    }

    CONFIG_NOT_SAVED {
        problem sentence!("problem-config-not-saved",
            "{node} cannot save its settings, so a restart brings back the old ones.",
            node = node.initial());
        cause CONFIG_READ_ONLY: sentence!("cause-config-read-only",
            "It may not replace its configuration file, or that is mounted as a single file.");
        sign Log(rule(
            &[ConfigNotSaved],
            warning(Problem::CONFIG_NOT_SAVED, "restart-and-persistence")
                .likely(Cause::CONFIG_READ_ONLY)
                .advice(Advice::SENTINEL_CONF)
                .ask((
                    |_| message!("This tries again, and the log gets the reason."),
                    Node("CONFIG REWRITE"),
                )),
        ));
    }
}
