//! The help of the simulated redis-cli, and what to do about the features that it lacks.

pub(super) const VERSION: &str = "redis-cli 7.0.15";

pub(super) const HELP: &str = "\
Usage: redis-cli [OPTIONS] [cmd [arg [arg ...]]]
The simulated redis-cli has these options:
  -p PORT            the node; -h HOST is accepted, and always means this machine
  -u URI             the same as redis://USER:PASSWORD@HOST:PORT
  -c                 follow MOVED and ASK
  -a PASSWORD        authenticate; also --user NAME and --no-auth-warning
  -n DB, -3          select a database; use RESP3
  -r COUNT           repeat the command; -i SECONDS waits in between
  --raw              print replies without quotes and types
  --scan             list the keys of one node; also --pattern PATTERN
  --bigkeys          find the biggest keys of one node; also --memkeys and --hotkeys
  --cluster COMMAND  manage a cluster: see --cluster help";

pub(super) const INVALID_ADDRESS: &str = "[ERR] Invalid arguments: you need to pass either a \
    valid address (ie. 120.0.0.1:7000) or space separated IP and port (ie. 120.0.0.1 7000)";

pub(super) const NO_TLS: &str = "simulated connections have no TLS: leave out the options for it";
const NO_IMPORT: &str =
    "there is no server outside of the cluster; MIGRATE copies keys between nodes";
const KEY_STATISTICS: &str = "use --scan, and MEMORY USAGE for a key";

/// Each subcommand with its operands, and its options without the prefix `--cluster-`.
pub(super) const CLUSTER_HELP: &[(&str, &str, &[&str])] = &[
    ("create", "HOST:PORT ...", &["replicas N", "yes"]),
    ("check", "HOST:PORT", &["search-multiple-owners"]),
    ("info", "HOST:PORT", &[]),
    ("fix", "HOST:PORT", &["search-multiple-owners", "fix-with-unreachable-masters"]),
    (
        "reshard",
        "HOST:PORT",
        &["from ID,...|all", "to ID", "slots N", "yes", "timeout MS", "pipeline N", "replace"],
    ),
    (
        "rebalance",
        "HOST:PORT",
        &[
            "weight ID=WEIGHT ...",
            "use-empty-masters",
            "threshold PERCENT",
            "simulate",
            "timeout MS",
            "pipeline N",
            "replace",
        ],
    ),
    ("add-node", "NEW_HOST:PORT EXISTING_HOST:PORT", &["slave", "master-id ID"]),
    ("del-node", "HOST:PORT ID", &[]),
    ("call", "HOST:PORT COMMAND ...", &["only-masters", "only-replicas"]),
    ("set-timeout", "HOST:PORT MS", &[]),
];

pub(super) fn cluster_help() -> String {
    let mut lines = vec!["Cluster Manager Commands:".to_owned()];
    for (name, operands, options) in CLUSTER_HELP {
        lines.push(format!("  {name:15}{operands}"));
        lines.extend(options.iter().map(|option| format!("  {:15}--cluster-{option}", "")));
    }
    lines.push("HOST:PORT is any node of the cluster. For ID, you can write <id 7000>.".to_owned());
    lines.join("\n")
}

/// The options that are not simulated, and what to do instead.
const UNSUPPORTED: &[(&[&str], &str)] = &[
    (
        &["--rdb", "--functions-rdb"],
        "there are no files here; BGSAVE makes a snapshot on the node's simulated disk",
    ),
    (
        &["--pipe", "--pipe-timeout", "-x", "-X", "--askpass"],
        "there are no files here; for many keys, use DEBUG POPULATE or `$ workload 50/s`",
    ),
    (&["--eval", "--ldb", "--ldb-sync-mode"], "there are no files here; send the script with EVAL"),
    (
        &["--latency", "--latency-history", "--latency-dist", "--intrinsic-latency", "--lru-test"],
        "commands take no time here; `$ slow` sets the delay of a link",
    ),
    (&["--stat"], "send INFO, with -r and -i to repeat it"),
    (&["--memkeys-samples", "--hotkeys-count"], KEY_STATISTICS),
    (&["--keystats", "--keystats-samples", "--cursor", "--top"], KEY_STATISTICS),
    (
        &["--vset-recall", "--vset-recall-count", "--vset-recall-ef", "--vset-recall-ele"],
        "simulated nodes have no vector sets",
    ),
    (
        &["--cluster-use-atomic-slot-migration"],
        "leave it out to move the keys one by one, or send CLUSTER MIGRATESLOTS to a source that \
         runs Valkey 9",
    ),
    (
        &["--cluster-copy", "--cluster-from-user", "--cluster-from-pass", "--cluster-from-askpass"],
        NO_IMPORT,
    ),
    (&["--replica", "--slave"], "MONITOR at a replica shows the replication stream"),
    (&["-s", "--rdma"], "nodes listen on TCP only; use -p"),
    (
        &["--csv", "--json", "--quoted-json", "--quoted-input", "--quoted-pattern", "-d", "-D"],
        "use --raw, or the default format",
    ),
    (
        &["-e", "--show-pushes", "--mono", "-t", "-4", "-6", "--mptcp", "--count", "--name"],
        "leave it out",
    ),
    (&["--tls-ciphers", "--tls-ciphersuites"], NO_TLS),
    (&["--tls", "--sni", "--cacert", "--cacertdir", "--cert", "--key", "--insecure"], NO_TLS),
];

pub(super) fn unsupported_option(name: &str) -> Option<String> {
    let (_, instead) = UNSUPPORTED.iter().find(|(names, _)| names.contains(&name))?;
    Some(format!("the simulated redis-cli has no {name}: {instead}"))
}

pub(super) fn no_subcommand(name: &str) -> String {
    let instead = match name {
        "import" => NO_IMPORT,
        _ => "there are no files here; use `--cluster call HOST:PORT BGSAVE`",
    };
    format!("the simulated redis-cli has no --cluster {name}: {instead}")
}

/// Returns a hint if the command would keep the connection open for pushes.
pub(super) fn unsupported_command(name: &str, port: u16) -> Option<String> {
    const ENDLESS: [&str; 6] =
        ["SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "MONITOR", "SYNC", "PSYNC"];
    let name = ENDLESS.into_iter().find(|it| it.eq_ignore_ascii_case(name))?;
    Some(format!("{name} needs a client that stays connected: write `{port}> {name} ...`"))
}
