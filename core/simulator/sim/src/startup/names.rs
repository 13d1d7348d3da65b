//! The names of directives beyond the table of settings, and the releases that have added them
//! (`config.c: static_configs`, `sentinel.c: sentinelHandleConfiguration`).

use super::Release;

/// Directives that a server accepts, and that change nothing in a simulated one.
const WITHOUT_EFFECT: &str = "active-defrag-* activerehashing always-show-logo aof-disable-auto-gc \
    aof_rewrite_cpulist aof-rewrite-cpulist appenddirname bgsave_cpulist bgsave-cpulist \
    bind-source-addr bio_cpulist bio-cpulist commandlog-* crash-* databases dir disable-thp \
    dynamic-hz enable-debug-command enable-module-command enable-protected-configs gopher-enabled \
    hide-user-data-from-log hz ignore-warnings include io-threads io-threads-do-reads \
    jemalloc-bg-thread latency-tracking-info-percentiles list-max-listpack-entries \
    list-max-listpack-value locale-collate logfile loglevel lua-enable-deprecated-api \
    lua-replicate-commands max-new-* no-appendfsync-on-rewrite oom-score-adj oom-score-adj-values \
    pidfile proc-title-template propagation-error-behavior rdb-del-sync-files \
    rdb-save-incremental-fsync rdb-version-check rdbchecksum repl-diskless-load \
    sanitize-dump-payload server_cpulist server-cpulist set-max-listpack-* set-proc-title \
    socket-mark-id supervised syslog-* tcp-backlog tls-* unixsocket*";

/// Directives that take a number of arguments other than one.
const VARIADIC: &str = "bind client-output-buffer-limit latency-tracking-info-percentiles \
    loadmodule oom-score-adj-values rename-command replicaof save sentinel shutdown-on-* user";

/// Directives and options of Sentinel, by the first release that has them.
const SINCE: [(Release, &str); 5] = [
    ([6, 0, 0], "acl* io-threads* jemalloc-bg-thread lazyfree-lazy-user-del rdb-del-sync-files"),
    (
        [6, 2, 0],
        "announce-hostnames disable-thp lazyfree-lazy-user-flush proc-title-template \
         resolve-hostnames set-proc-title",
    ),
    (
        [7, 0, 0],
        "aof-timestamp-enabled appenddirname cluster-announce-hostname cluster-port \
         cluster-preferred-endpoint-type enable-* latency-tracking* \
         master-reboot-down-after-period repl-diskless-sync-max-replicas shutdown-*",
    ),
    ([7, 2, 0], "cluster-announce-human-nodename locale-collate set-max-listpack-*"),
    ([8, 0, 0], "cluster-announce-client-* cluster-bus-port-protected-mode"),
];

/// Whether `name` is in a list of names, in which a final `*` stands for any text.
pub(super) fn is_among(name: &str, list: &str) -> bool {
    list.split_ascii_whitespace()
        .any(|entry| entry.strip_suffix('*').map_or(entry == name, |start| name.starts_with(start)))
}

pub(super) fn is_without_effect(name: &str) -> bool {
    is_among(name, WITHOUT_EFFECT)
}

pub(super) fn is_variadic(name: &str) -> bool {
    is_among(name, VARIADIC)
}

pub(super) fn is_too_new(name: &str, release: Release) -> bool {
    SINCE.iter().any(|(since, list)| release < *since && is_among(name, list))
}
