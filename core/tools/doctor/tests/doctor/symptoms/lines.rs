//! Single errors, INFO fields, settings and log messages.

use hashslot_doctor::report::Severity;

use super::{faults, log, report, summary};
use crate::pasted::CONF;

/// Pairs of lines: a text, in which ` | ` is a line break, and its first finding.
const TEXTS: &str = "\
(error) CLUSTERDOWN Hash slot not served
Outage problem-unassigned Possible cause-unassigned
redis.exceptions.ClusterDownError: CLUSTERDOWN The cluster is down
Outage status-clusterdown Possible cause-clusterdown
JedisMovedDataException: MOVED 3999 127.0.0.1:7001
Outage problem-redirected Likely cause-plain-client
(error) MOVED 10778 :0
Outage problem-redirected Likely cause-no-address
ReplyError: Too many Cluster redirections. Last error: ReplyError: MOVED 1 127.0.0.1:7000
Outage problem-redirect-loop Possible cause-redirect-loop
(error) CROSSSLOT Keys in request don't hash to the same slot
Outage problem-crossslot Certain cause-crossslot
(error) TRYAGAIN Multiple keys request during rehashing of slot
Warning problem-tryagain Certain cause-tryagain
(error) READONLY You can't write against a read only slave.
Outage problem-readonly Likely cause-readonly
(error) LOADING Valkey is loading the dataset in memory
Outage status-loading Certain cause-loading
(error) MISCONF Errors writing to the AOF file: No space left on device
Outage problem-misconf-aof Certain cause-disk-full
(error) MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist
Outage problem-misconf-rdb Possible cause-misconf
(error) OOM command not allowed when used memory > 'maxmemory'.
Outage problem-oom Certain cause-oom
ERR max number of clients reached
Outage problem-maxclients Certain cause-maxclients
(error) NOREPLICAS Not enough good replicas to write.
Outage problem-writes-refused Likely cause-few-replicas
(error) EXECABORT Transaction discarded because of previous errors.
Warning problem-execabort Certain cause-execabort
(error) ERR Script attempted to access a non local key in a cluster node
Outage problem-script-key Likely cause-script-key
(error) BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.
Outage status-blocked Certain cause-busy
(error) MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.
Outage problem-masterdown Certain cause-masterdown
(error) DENIED Redis is running in protected mode because protected mode is enabled
Outage problem-denied Certain cause-protected-mode
(error) NOAUTH Authentication required.
Outage problem-denied Certain cause-noauth
(error) WRONGPASS invalid username-password pair or user is disabled.
Outage problem-denied Certain cause-wrongpass
(error) ERR Client sent AUTH, but no password is set
Outage problem-denied Certain cause-no-password
(error) NOPERM this user has no permissions to run the 'cluster|slots' command
Outage problem-denied Certain cause-noperm
(error) ERR This instance has cluster support disabled
Outage problem-no-cluster Certain cause-no-cluster
(error) ERR SELECT is not allowed in cluster mode
Outage problem-select Certain cause-select
(error) NOSCRIPT No matching script. Please use EVAL.
Warning problem-noscript Likely cause-noscript
(error) NOQUORUM 1 usable Sentinels. Not enough available Sentinels to reach the majority
Warning problem-few-sentinels Certain cause-few-sentinels
(error) NOGOODSLAVE No suitable replica to promote
Warning problem-no-candidate Possible obstacle-no-good-replica
redis.exceptions.ConnectionError: [SSL: WRONG_VERSION_NUMBER] wrong version number
Outage problem-no-connection Likely cause-tls-mismatch
Could not connect to Redis at 127.0.0.1:7002: Connection refused
Outage problem-no-connection Likely cause-nothing-listens
Could not connect to Redis at kv.example:7002: Connection refused
Outage problem-no-connection Possible cause-node-down
ClusterAllFailedError: Failed to refresh slots cache.
Outage problem-no-slot-map Possible cause-no-slot-map
redis: all sentinels are unreachable
Outage problem-no-master Possible cause-no-master
JedisConnectionException: Could not get a resource from the pool
Outage problem-pool Possible cause-pool-connect
io.lettuce.core.RedisCommandTimeoutException: Command timed out after 1 minute(s)
Warning problem-timeout Possible cause-timeout
[ERR] Node 127.0.0.1:7000 is not empty. Either the node already knows other nodes
Warning problem-not-added Certain cause-not-empty
[ERR] Node 127.0.0.1:7000 is not empty! Reshard data away and try again.
Warning problem-not-removed Certain cause-has-slots
in `call': ERR Slot 5798 is already busy (Redis::CommandError)
Warning problem-not-added Certain cause-slot-busy
[ERR] Node 127.0.0.1:7000 is not configured as a cluster node.
Warning problem-not-added Likely cause-no-cluster
ERR Invalid node address specified: kv.example:6379
Warning problem-meet-refused Likely cause-meet-name
*** ERROR: Invalid configuration for cluster creation. | *** Redis Cluster requires at least 3 \
master nodes.
Warning problem-few-nodes Certain cause-few-nodes
>>> Sending CLUSTER MEET messages to join the cluster | Waiting for the cluster to join | \
..............................
Warning problem-no-join Likely cause-bus-closed
[ERR] Nodes don't agree about configuration!
Warning problem-disagreement Possible cause-disagreement
[ERR] Not all 16384 slots are covered by nodes.
Outage problem-unassigned Possible cause-unassigned
[WARNING] The following slots are open: 10778.
Warning problem-slot-open Likely cause-interrupted-move
[ERR] Calling MIGRATE: ERR Target instance replied with error: BUSYKEY Target key name
Warning problem-key-twice Certain cause-key-twice
[ERR] IOERR error or timeout reading to target instance
Warning problem-migrate Possible cause-migrate
*** FATAL CONFIG FILE ERROR (Redis 7.0.15) *** | Bad directive or wrong number of arguments
Outage problem-no-start Certain cause-bad-config
cluster_state:fail | cluster_slots_assigned:0 | cluster_known_nodes:1
Outage problem-alone Likely cause-alone
cluster_state:fail | cluster_slots_assigned:16380 | cluster_known_nodes:6
Outage problem-unassigned Possible cause-unassigned
cluster_state:fail | cluster_stats_messages_sent:9 | cluster_stats_messages_received:0
Outage status-clusterdown Possible cause-bus-closed
cluster_state:fail | cluster_slots_assigned:16384 | cluster_slots_fail:5461
Outage problem-slots-failed Certain cause-slots-failed
cluster_state:fail | cluster_slots_pfail:10923 | cluster_slots_fail:0
Outage status-clusterdown Likely cause-no-majority
role:slave | master_link_status:down | master_sync_in_progress:0
Warning problem-replication Possible cause-master-gone
role:slave | master_link_status:down | master_sync_in_progress:1
Risk problem-copying
used_memory:1001 | maxmemory:1000 | maxmemory_policy:noeviction
Outage problem-oom Certain cause-oom
# Persistence | loading:0 | rdb_last_bgsave_status:err
Outage problem-no-snapshot
# Stats | rejected_connections:0 | latest_fork_usec:2500000
Risk problem-slow-fork
# Sentinel | sentinel_tilt:0 | master0:name=m,status=odown,address=127.0.0.1:7000,slaves=1
Outage problem-monitored-absent Possible cause-not-elected
role:master | used_memory:1001 | maxmemory:1000 | maxmemory_policy:volatile-lru
Outage problem-oom Likely cause-nothing-expires
role:slave | used_memory:1001 | maxmemory:1000 | maxmemory_policy:noeviction

connected_clients:90 | cluster_connections:10 | maxclients:100
Outage problem-maxclients Certain cause-maxclients
(error) BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE.
Outage status-blocked Certain cause-busy";

/// The same for the messages of a log.
const MESSAGES: &str = "\
Creating Server TCP listening socket *:6379: bind: Address already in use
Outage problem-no-start Certain cause-port-taken
Can't handle RDB format version 12 | Fatal error loading the DB: Invalid argument. Exiting.
Outage problem-no-start Certain obstacle-files-version
Bad file format reading the append only file: make a backup of your AOF file
Outage problem-no-start Certain cause-aof-corrupt
Redis 7.0.15 crashed by signal: 11, si_code: 1
Outage problem-crashed
Out Of Memory allocating 1024 bytes! | Ready to accept connections
Warning problem-crashed Certain cause-no-memory
Error reply to PING from master: '-DENIED Redis is running in protected mode'
Warning problem-replication Certain cause-protected-mode
Timeout receiving bulk data from MASTER... | Timeout receiving bulk data from PRIMARY...
Warning problem-replication Certain obstacle-repl-timeout
I/O error reading bulk count from MASTER: Success | I/O error trying to sync with MASTER: lost
Warning problem-replication Possible cause-copy-broken
Timeout connecting to the MASTER... | Timeout connecting to the MASTER...
Warning problem-replication Possible obstacle-cut
Write error or short write writing to the DB dump file needed for MASTER: No space left on device
Warning problem-replication Certain obstacle-disk-full
Currently unable to failover: Disconnected from primary for longer than allowed.
Outage problem-not-replaced Certain obstacle-data-too-old
Cluster state changed: fail | Cluster is currently down: I am part of a minority partition.
Outage status-clusterdown Certain cause-no-majority
Clusterbus handshake timeout 127.0.0.1:17001
Warning problem-handshake Likely cause-bus-closed
Manual failover user request accepted. | Manual failover timed out.
Warning problem-manual-timeout Possible cause-manual-timeout
Write error saving DB on disk: No space left on device | Background saving error
Outage problem-no-snapshot Certain cause-disk-full
Write error saving DB on disk: No space left on device | DB saved on disk
Warning problem-no-snapshot Certain cause-disk-full
Can't save in background: fork: Cannot allocate memory
Outage problem-no-snapshot Certain cause-fork
Failed opening the RDB file root (in server root dir /var/spool/cron) for saving: Permission denied
Outage problem-no-snapshot Likely cause-dir-changed
Short write while writing to the AOF file: (nwritten=10, expected=20)
Outage problem-misconf-aof Likely cause-disk-full
Asynchronous AOF fsync is taking too long (disk is busy?).
Warning problem-slow-disk Certain cause-disk-busy
Replica 192.0.2.1:7001 asks for synchronization | Connection with replica 192.0.2.1:7001 lost. | \
Connection with replica 192.0.2.1:7001 lost.
Warning problem-copy-not-sent Possible cause-copy-broken
Disconnecting timedout replica (streaming sync): 192.0.2.1:7001
Warning problem-link-timeouts Possible cause-link-timeouts
Error reply to PING from master: '-LOADING Redis is loading the dataset in memory'
Warning problem-replication Certain cause-master-loading
+monitor master m 192.0.2.1 7000 quorum 2 | -failover-abort-no-good-slave master m 192.0.2.1 7000
Outage problem-monitored-absent Possible cause-no-known-replica
Timeout receiving bulk data from MASTER...
Warning problem-replication Possible obstacle-repl-timeout
Sentinel config file s.conf is not writable: Permission denied. Exiting...
Outage problem-no-start Certain cause-sentinel-conf
Wrong signature trying to load DB from file
Outage problem-no-start Likely cause-rdb-corrupt
Error condition on socket for SYNC: Connection refused
Warning problem-replication Likely cause-master-refuses
Lua slow script detected: still in execution after 5000 milliseconds.
Warning problem-slow-script
Client id=5 flags=P omem=9 scheduled to be closed ASAP for overcoming of output buffer limits.
Warning problem-client-dropped Certain cause-client-buffer
Client id=5 flags=S omem=9 scheduled to be closed ASAP for overcoming of output buffer limits.
Warning problem-dropped
Failed to resolve hostname 'kv-0.example'
Warning problem-unresolved Possible cause-unresolved
+monitor master m 192.0.2.1 7000 quorum 2 | +sdown master m 192.0.2.1 7000
Outage problem-monitored-absent Possible cause-never-reached";

/// Directives that cause no finding, so that the reader takes a few more for a whole file.
const FILE: &str = "appendfsync everysec\ndaemonize no\ndatabases 16\ntimeout 0\nhz 10\n";

fn assert_pairs(pairs: &str, text_of: impl Fn(&[&str]) -> String) {
    let lines: Vec<&str> = pairs.lines().collect();
    let found = |pair: &[&str]| {
        let report = report(&text_of(&pair[0].split(" | ").collect::<Vec<_>>()));
        report.findings.first().map(summary).unwrap_or_default()
    };
    let wrong = lines.chunks(2).map(|pair| (pair, found(pair))).filter(|(pair, it)| it != pair[1]);
    let wrong: Vec<_> = wrong.collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn errors_and_info_fields_give_their_findings() {
    assert_pairs(TEXTS, |lines| lines.join("\n"));
}

#[test]
fn log_messages_give_their_findings() {
    assert_pairs(MESSAGES, |messages| log('M', messages));
}

#[test]
fn keys_that_a_start_deletes_are_a_loss_and_no_open_slot() {
    let stray = "I have keys for slot 7, but the slot is assigned to another node.";
    let after = |end: &str| faults(&log('M', &[&format!("{stray} {end}")]));
    let (deleted, kept) = ("Deleting keys in the slot.", "Setting it to importing state.");
    assert_eq!(after(deleted), ["Loss problem-keys-deleted Likely cause-keys-deleted"]);
    assert_eq!(after(kept), ["Warning problem-stray-keys Likely cause-stray-keys"]);
}

#[test]
fn what_has_passed_without_harm_is_no_fault() {
    let refused = "Error condition on socket for SYNC: Connection refused";
    let logs: [&[&str]; 5] = [
        &[refused, refused, "Successful partial resynchronization with master."],
        &[refused, refused, "Redis is now ready to exit, bye bye..."],
        &["Cluster state changed: fail", "Cluster state changed: ok"],
        &["+tilt #tilt mode entered", "-tilt #tilt mode exited"],
        &["+sdown master m 127.0.0.1 7000", "-sdown master m 127.0.0.1 7000"],
    ];
    for messages in logs {
        assert!(!faults(&log('S', &messages[..messages.len() - 1])).is_empty(), "{messages:?}");
        assert_eq!(faults(&log('S', messages)), [""; 0]);
    }
}

#[test]
fn a_healthy_info_gives_nothing() {
    let text = "cluster_state:ok\ncluster_slots_assigned:16384\ncluster_slots_fail:0\n\
                used_memory:1001\nmaxmemory:0\nmaxmemory_policy:noeviction\nloading:0\n\
                master_link_status:up\nmaster_sync_in_progress:0\nrdb_last_bgsave_status:ok";
    assert_eq!(report(text).findings, []);
}

#[test]
fn requirepass_without_masterauth_is_a_fault_and_no_persistence_a_risk() {
    let report = report(CONF);
    assert_eq!(
        report.findings.iter().map(summary).collect::<Vec<_>>(),
        [
            "Warning problem-cannot-replicate Likely cause-no-masterauth",
            "Risk problem-loopback-bound",
            "Risk problem-no-persistence"
        ]
    );
    assert!(!format!("{report:?}").contains("example-only"));
    assert_eq!(faults(&format!("{CONF}masterauth example-only")), [""; 0]);
    assert_eq!(faults(&CONF.replace("cluster-enabled yes", "")), [""; 0]);
}

#[test]
fn settings_give_their_findings() {
    let pairs = "\
slaveof 127.0.0.1 7001
Outage problem-no-start Certain cause-replicaof
port 0 | tls-port 7000
Warning problem-cannot-replicate Likely cause-plain-replication
requirepass one-example | masterauth another-example
Risk problem-two-passwords
cluster-announce-ip 127.0.0.1
Risk problem-loopback-announced
bind 127.0.0.1 -::1
Risk problem-loopback-bound
protected-mode no
Risk problem-open
cluster-node-timeout 15
Risk problem-short-timeout
cluster-slave-no-failover yes
Risk problem-never-takes-over Certain obstacle-no-failover";
    assert_pairs(pairs, |lines| format!("{FILE}cluster-enabled yes\n{}", lines.join("\n")));
}

#[test]
fn the_other_causes_of_an_error_can_produce_it() {
    let names = |error, words| {
        report(error).findings[0].other_causes.iter().any(|cause| cause.text.contains(words))
    };
    assert!(names("Too many Cluster redirections", "reshard was interrupted"));
    // Nodes that were never joined answer "Hash slot not served".
    assert!(!names("(error) CLUSTERDOWN The cluster is down", "never created"));
}

#[test]
fn the_default_settings_give_at_most_risks() {
    let text = format!("{FILE}bind 127.0.0.1 -::1\nprotected-mode yes\nappendonly no\n");
    assert!(report(&text).findings.iter().all(|it| it.severity == Severity::Risk));
}

#[test]
fn a_name_from_the_text_is_one_argument_of_a_command() {
    let event = "-failover-abort-not-elected master $(id)'x 127.0.0.1 7000";
    let repair = report(&log('X', &[event])).findings[0].repair.clone().unwrap();
    assert_eq!(repair.commands, [r"redis-cli -h HOST -p PORT SENTINEL FAILOVER '$(id)'\''x'"]);
}

#[test]
fn a_replica_that_uses_an_old_address_is_told_its_master_again() {
    let (master, replica) = ("a".repeat(40), "b".repeat(40));
    let text = |host: &str| {
        format!(
            "$ redis-cli -h 127.0.0.3 -p 7001 cluster nodes\n\
             {master} 127.0.0.2:7000@17000 master - 0 1 1 connected 0-16383\n\
             {replica} 127.0.0.3:7001@17001 myself,slave {master} 0 1 1 connected\n\
             $ redis-cli -h 127.0.0.3 -p 7001 info\nrole:slave\nmaster_host:{host}\n\
             master_port:7000\nmaster_link_status:down\nmaster_sync_in_progress:0"
        )
    };
    let repair = |host| report(&text(host)).findings[0].repair.clone();
    let command = format!("redis-cli -h 127.0.0.3 -p 7001 CLUSTER REPLICATE {master}");
    assert_eq!(repair("127.0.0.1").unwrap().commands, [command]);
    assert_eq!(repair("127.0.0.2"), None);
}
