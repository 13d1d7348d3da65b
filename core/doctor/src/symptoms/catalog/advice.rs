//! The advice that symptoms give, each with its sentence.

use hashslot_diagnosis::Advice;
use hashslot_diagnosis::problem::{BlockedIntoFailover, Refusal, ReplicaDropped};
use hashslot_message::sentence;

use super::terms::Terms;

catalog! {
    /// Manual steps or prevention, as prose.
    pub enum SymptomAdvice;
    |Terms { details, .. }|

    // Errors and replies
    ProtectedMode => sentence!("advice-protected-mode",
        "Set requirepass and masterauth on all nodes. Only a closed network can do without."),
    Loading => sentence!("advice-loading",
        "Wait, and let clients retry. If it returns again and again, read the node's log."),
    FreeMemory => sentence!("advice-oom",
        "Delete keys, raise maxmemory or add a master. For a cache, set maxmemory-policy \
         allkeys-lru. That policy can delete any key."),
    Maxclients => sentence!("advice-maxclients",
        "Look for a program that opens connections and never closes them. Use a pool, set \
         timeout, or raise maxclients."),
    FewReplicas => sentence!("advice-few-replicas",
        "Start or repair its replicas. A lower setting also ends the error, but a failover can \
         then lose more writes."),
    Unassigned => sentence!("advice-unassigned",
        "For new nodes, run redis-cli --cluster create. Otherwise start all masters, and only \
         then run redis-cli --cluster fix. First finish the move of each open slot, or fix can \
         lose its keys. On Valkey 9, fix can also lose the keys outside database 0."),
    Announce => sentence!("advice-announce",
        "Set cluster-announce-ip and cluster-announce-port of each node to an address that \
         clients and the other nodes can reach."),
    LoopbackCluster => sentence!("advice-loopback-cluster",
        "Let each node listen at the address of its machine (bind), and set cluster-announce-ip to \
         it. The keys stay. Create new clusters with these addresses."),
    PublishPorts => sentence!("advice-publish-ports",
        "Publish the client port and the bus port of every node. Set cluster-announce-ip to the \
         host's address, and cluster-announce-port and cluster-announce-bus-port to the published \
         ports. Or use the host's network, or run the client in a container."),
    SentinelAnnounce => sentence!("advice-sentinel-announce",
        "Monitor the master at an address that clients reach. Set replica-announce-ip and \
         replica-announce-port on every server, and sentinel announce-ip on every Sentinel."),
    ServiceName => sentence!("advice-service-name", "Use the name of the other container."),
    ServerAddress => sentence!("advice-server-address",
        "Check which address the client really gets. Between containers, use the service's name."),
    NodeDown => sentence!("advice-node-down",
        "Start the server. If another has replaced it, let the client look up the nodes again. A \
         master that starts without its data also empties its replicas."),
    OpenPorts => sentence!("advice-open-ports",
        "Open the port of every server to the client, not only that of the first."),
    Refresh => sentence!("advice-refresh",
        "Let the client load the slot map again, from time to time and after errors."),
    Retries => sentence!("advice-retries",
        "Let the client retry for longer than the node timeout, and load the slot map again."),
    Pool => sentence!("advice-pool",
        "Return each connection, also after an error. Then look for slow commands, and only then \
         enlarge the pool."),
    Timeouts => sentence!("advice-timeouts",
        "Replace slow commands and very large values first. A longer timeout only hides them."),
    LongerTimeout => sentence!("advice-longer-timeout", "Try a timeout of a few seconds."),
    OpenBus => sentence!("advice-open-bus",
        "Open the bus port of every node to the others. Behind NAT, also set cluster-announce-ip \
         and cluster-announce-bus-port."),
    Reconnect => sentence!("advice-reconnect",
        "Let the client connect again, and test idle connections before it uses them."),
    KeepClient => sentence!("advice-keep-client",
        "Connect one client at the start, and close it at the end. Look for an earlier error."),
    ResolvableNames => sentence!("advice-resolvable-names",
        "Use and announce names that the client can resolve, or run it in the servers' network."),
    ReadFromMaster => sentence!("advice-read-from-master",
        "Let the client read from the master if there is no replica."),
    ClientTls => sentence!("advice-client-tls",
        "Switch TLS on or off on both sides. A certificate must name the announced addresses."),
    UpgradeClient => sentence!("advice-upgrade-client", "Use a newer version of the library."),
    Resp2 => sentence!("advice-resp2", "Set the client to RESP2, without a user name."),
    AskSentinel => sentence!("advice-ask-sentinel",
        "Use the library's Sentinel client. Give it the addresses of the Sentinels, usually on \
         port 26379, and the name in their sentinel monitor line."),
    SentinelLogin => sentence!("advice-sentinel-login",
        "The Sentinels and the servers each have their own password and TLS settings."),
    ClusterCommands => sentence!("advice-cluster-commands",
        "Change roles with CLUSTER REPLICATE and CLUSTER FAILOVER. Do not use Sentinel for a \
         cluster. A replica that gets another master loses its present keys."),
    Wait => sentence!("advice-wait", "Wait until it has ended, at most for failover-timeout."),
    HashTags => sentence!("advice-crossslot",
        "Give keys that belong together the same hash tag, or send one command per key."),
    DeclareKeys => sentence!("advice-script-key",
        "Pass every key in KEYS, and give all of them the same hash tag."),
    FirstError => sentence!("advice-execabort",
        "Find the first error after MULTI. It says why the command was refused."),
    PlainClient => sentence!("advice-plain-client",
        "Use the cluster client of your library, or redis-cli -c."),
    Retry => sentence!("advice-tryagain", "Retry. If it lasts, the move was interrupted."),
    DiscoverMaster => sentence!("advice-readonly",
        "Let the client ask Sentinel or the cluster for the master, and reconnect after this \
         error."),
    Misconf => Refusal::workaround(),
    Noauth => sentence!("advice-noauth",
        "Give the client the password, for every node. For redis-cli, set REDISCLI_AUTH."),
    Users => sentence!("advice-users", "Each node has its own users. Give all nodes the same."),
    NoPassword => sentence!("advice-no-password", "Set requirepass on every node, or send none."),
    NoCluster => sentence!("advice-no-cluster",
        "Start it with cluster-enabled yes, or use a client for a single server. Save its data \
         before a restart, or it loses its keys."),
    Select => sentence!("advice-select", "Use database 0, and a prefix for the keys."),
    SendEval => sentence!("advice-noscript", "Let the client send EVAL after this error."),
    SentinelReset => Advice::ResetSentinels.sentence(),
    NodesConf => Advice::KeepNodesConf.sentence(),

    // redis-cli --cluster
    NotEmpty => sentence!("advice-not-empty",
        "If this is the cluster that you want, it needs no second create. Only if you need \
         neither the node's keys nor its cluster, send it FLUSHALL and CLUSTER RESET."),
    Fix => sentence!("advice-fix",
        "If no reshard is running, move the remaining keys with MIGRATE, and then change the \
         owner. With the tables of the nodes, the report has the commands. Do not use redis-cli \
         --cluster fix, which can lose keys on Redis 8.8 and Valkey. On Valkey 9, move the keys \
         of every database, or the source deletes the rest."),
    HasSlots => sentence!("advice-has-slots",
        "Move them away with redis-cli --cluster reshard. If Valkey 9 has several databases, use \
         valkey-cli 9: redis-cli loses the keys outside database 0."),
    ClusterEnabled => sentence!("advice-cluster-enabled",
        "Start it with cluster-enabled yes. Save its data before a restart, or it loses its keys."),
    MeetName => sentence!("advice-meet-name", "Give redis-cli the IP addresses of the nodes."),
    FewNodes => sentence!("advice-few-nodes", "Use six nodes, or three and --cluster-replicas 0."),
    KeyTwice => sentence!("advice-key-twice",
        "Compare the two values. MIGRATE with REPLACE keeps that of the source, and deletes the \
         other."),
    Migrate => sentence!("advice-migrate",
        "Move the remaining keys with MIGRATE and a longer timeout, and then change the owner. Do \
         not use redis-cli --cluster fix, which can lose keys on Redis 8.8 and Valkey. On Valkey \
         9, move the keys of every database, or the source deletes the rest."),
    NewTool => sentence!("advice-new-tool",
        "Use redis-cli --cluster of Redis 5 or later. It also manages older servers."),
    TribGem => sentence!("advice-trib-gem",
        "Finish the move of the open slot first, with MIGRATE. Then use redis-cli --cluster, or \
         the gem redis 3.3.5. Do not start with fix, which can lose keys on Redis 8.8 and Valkey."),
    CheckThenRemove => sentence!("advice-check-then-remove",
        "Run redis-cli --cluster check. If no slot is open, go on, for example with del-node."),
    CurrentId => sentence!("advice-current-id",
        "Take the id from the node's CLUSTER NODES. After CLUSTER MEET, wait until it is listed."),
    EmptyFirst => sentence!("advice-empty-first",
        "Move its slots away with a reshard. FLUSHALL also empties it, but loses its keys. If \
         Valkey 9 has several databases, use valkey-cli 9: redis-cli loses the keys outside \
         database 0."),
    ForgetElsewhere => sentence!("advice-forget-elsewhere",
        "Send it only to the other nodes. First give the node's replicas another master."),
    CheckRole => sentence!("advice-check-role", "Look up the present roles in CLUSTER NODES."),
    Force => sentence!("advice-force",
        "Start the master again. CLUSTER FAILOVER FORCE works without it, but loses the writes \
         that the replica has not received. A master that starts without its data also empties \
         its replicas."),
    SentinelStart => sentence!("advice-sentinel-start",
        "Start it with redis-sentinel. Put one sentinel monitor line before the master's options."),
    WriteOnce => sentence!("advice-write-once",
        "Remove the second line, and let the script write the file only if there is none."),
    Paths => sentence!("advice-paths", "Check the path, its mount and its owner."),
    BadConfig => sentence!("advice-bad-config",
        "The next lines name it. Check that the file is meant for this version."),

    // INFO
    Alone => sentence!("advice-alone",
        "Run redis-cli --cluster create for a new cluster, or else add-node."),
    MeetAgain => sentence!("advice-meet-again",
        "Send one node CLUSTER MEET with the new address of each other node."),
    SlowFork => sentence!("advice-slow-fork",
        "Keep less data on each node, and turn transparent huge pages off. A fork that is longer \
         than the node timeout causes a failover."),

    // Settings
    Masterauth => Advice::MasterAuth.sentence(),
    Replicaof => sentence!("advice-replicaof", "Remove the line, and use CLUSTER REPLICATE."),
    OnePassword => sentence!("advice-one-password",
        "Roles change in a failover, so use one password."),
    TlsEverywhere => sentence!("advice-tls-everywhere",
        "Set tls-replication yes, and tls-cluster yes."),
    Persistence => sentence!("advice-persistence",
        "Run CONFIG SET appendonly yes, and change the file only after the rewrite: a restart \
         before that loses the data. Or let a replica take over before a master starts again."),
    LoopbackBound => sentence!("advice-loopback-bound",
        "For servers on several machines, put the machine's address first in bind."),
    RequirePassword => sentence!("advice-open", "Set requirepass and masterauth, or define users."),
    MeetBusPort => sentence!("advice-meet-bus-port",
        "Send CLUSTER MEET yourself, with the bus port as its third argument."),
    ShortTimeout => sentence!("advice-short-timeout",
        "The node timeout is in milliseconds. Try 5000."),
    NoFailover => sentence!("advice-no-failover", "Give its master another replica that may."),

    // Starts and crashes
    ConfLocked => sentence!("advice-conf-locked",
        "Give each node its own dir or cluster-config-file. If the other process is an earlier \
         start of this node, stop it first. In a new dir, a node starts without its keys."),
    ConfCorrupt => sentence!("advice-conf-corrupt",
        "Keep a copy of the file. Check that cluster-config-file does not name redis.conf, and \
         that no newer version wrote the file. Without the file the node gets a new id: let a \
         replica take over first, then add the node again."),
    WritableDir => sentence!("advice-writable-dir",
        "Check that dir exists and has free space, and that the server's user may write there."),
    FilesVersion => sentence!("advice-files-version",
        "Start the node with the version that wrote the files."),
    CopyKeys => sentence!("advice-copy-keys",
        "Keep the file, and start the server that wrote it. To change the server, copy the keys \
         with ordinary commands: replication, DUMP and MIGRATE use the same format."),
    OldSettings => sentence!("advice-old-settings",
        "Start it with the settings that wrote the data. Do not delete the files."),
    NamedSetting => sentence!("advice-named-setting", "Correct what the line names."),
    Kernel => sentence!("advice-kernel", "Change the kernel as the line says."),
    AofCorrupt => sentence!("advice-aof-corrupt",
        "If a replica has the data, let it take over. Otherwise copy the files, and run \
         redis-check-aof --fix. That drops everything after the damage."),
    RdbCorrupt => sentence!("advice-rdb-corrupt",
        "Check the file with redis-check-rdb. Let a replica take over, or restore a backup. Do \
         not start a master without its data: its replicas would copy that."),
    TlsFiles => sentence!("advice-tls-files",
        "The line before names the setting. Check that the server's user may read the certificate \
         and the key."),
    PortTaken => sentence!("advice-port-taken",
        "Find the process with ss -ltnp. A cluster node also needs its port plus 10000."),
    Bind => sentence!("advice-bind", "List only addresses of this machine in bind."),
    Maxmemory => sentence!("advice-maxmemory",
        "Set maxmemory well below the machine's memory. With an eviction policy, the node then \
         deletes the keys that do not fit."),
    Crash => sentence!("advice-crash",
        "Start it again, and keep the whole crash report for the server's maintainers. A newer \
         patch release may correct the fault. A master that starts without its data also empties \
         its replicas."),
    AofTruncated => sentence!("advice-aof-truncated",
        "Check the disk. The rest of the file was loaded."),

    // Disk, memory and connections
    WatchSaves => sentence!("advice-watch-saves",
        "Watch the free space and rdb_last_bgsave_status of each node."),
    SlowDisk => sentence!("advice-slow-disk",
        "Give the append-only file a faster disk, or one of its own. A wait that is longer than \
         the node timeout causes a failover."),
    FasterDisk => sentence!("advice-faster-disk",
        "Give the append-only file a faster disk, or raise the time after which the master counts \
         as down. Let clients ask for the master again after READONLY."),
    Shutdown => sentence!("advice-shutdown",
        "Repair its disk first. SHUTDOWN NOSAVE ends it, but loses the writes since its last \
         save."),
    NewestCopy => sentence!("advice-newest-copy",
        "Before it starts again as a master, check whether a replica has newer data."),
    Supervised => sentence!("advice-supervised",
        "Match supervised, daemonize and pidfile to the unit that starts the server."),
    Report => sentence!("advice-report",
        "Read the reason in the line. If it repeats, report it to the server's maintainers."),
    Overcommit => sentence!("advice-overcommit",
        "Run sysctl vm.overcommit_memory=1 on the machine, and keep it set."),
    Intrusion => sentence!("advice-intrusion",
        "Close the port to the internet, set a password, and check the machine."),
    SnapshotMemory => sentence!("advice-snapshot-memory",
        "Leave free memory for the pages that change during a snapshot."),
    SlowCommand => BlockedIntoFailover::prevention(),
    NoFiles => sentence!("advice-no-files", "Raise ulimit -n, and look for leaked connections."),
    TlsClients => sentence!("advice-tls-clients",
        "Check clients, replicas and health checks. With tls-auth-clients yes, each needs a \
         certificate."),
    Http => sentence!("advice-http", "Find the sender, and close the port to strangers."),
    FewFiles => sentence!("advice-few-files", "Raise ulimit -n to maxclients plus 32."),

    // Replication
    TlsReplication => sentence!("advice-tls-replication",
        "If the master's port uses TLS, set tls-replication yes on all nodes. Give all nodes \
         certificates of the same authority."),
    MasterAddress => sentence!("advice-master-address",
        "Check that the master runs, that this is still its address, and that its bind and the \
         firewall let the replica in."),
    Addresses => Advice::StableAddresses.sentence(),
    OwnAddress => sentence!("advice-own-address",
        "Send it REPLICAOF with the address of the master. It then loses the keys that this \
         master does not have."),
    ForeignMaster => sentence!("advice-foreign-master",
        "If it was an intruder, close the port, set a password, and set the machine up again."),
    SamePassword => sentence!("advice-same-password",
        "Give all nodes the same requirepass and masterauth, or give them neither."),
    ReplicaAcl => sentence!("advice-replica-acl",
        "On the master, allow +psync +replconf +ping for the user in masteruser. The dual channel \
         of Valkey also needs +sync."),
    MasterDisk => sentence!("advice-master-disk", "Repair the disk of the master first."),
    ReplicaChain => sentence!("advice-replica-chain",
        "Follow the chain of masters. If it is a circle, make the node with the newest data a \
         master. The others then lose the keys that it does not have."),
    UpgradeReplica => sentence!("advice-upgrade-replica", "Give the replica its master's version."),
    ReplicaDisk => sentence!("advice-replica-disk",
        "Free space on the replica. It needs room for a second snapshot."),
    ReplicaDir => sentence!("advice-replica-dir", "Set dir to a folder that the server may write."),
    ReplTimeout => Advice::ReplTimeout.sentence(),
    BufferLimit => Advice::BufferLimit.sentence(),

    // Full resyncs
    BigWrite => ReplicaDropped::prevention(),
    ClientBuffer => sentence!("advice-client-buffer",
        "Let the client read faster or ask for less, or raise the limit of its class."),
    EmptyMaster => Advice::KeepData.sentence(),
    Backlog => sentence!("advice-backlog",
        "Raise repl-backlog-size to the writes of a few minutes."),

    // Failure detection and failover
    ValidityFactor => Advice::ValidityFactor.sentence(),
    Votes => sentence!("advice-votes",
        "Start the other masters, and let the replica reach them. The log of a master says why it \
         refuses its vote. Use CLUSTER FAILOVER TAKEOVER only if most masters are gone for good. \
         It loses the writes that the replica has not received."),
    TlsCluster => sentence!("advice-tls-cluster",
        "Give all nodes the same tls-cluster, and keep clients off the bus port."),
    StrayKeys => sentence!("advice-stray-keys",
        "These slots are open now. Check them before a reshard."),
    KeysDeleted => sentence!("advice-keys-deleted",
        "Copy its data files now, before it writes them again. If the owners of these slots lack \
         the keys, load the copy or a backup into a server without cluster mode, and take them \
         from there."),
    BusBuffer => sentence!("advice-bus-buffer", "Use sharded Pub/Sub, or raise the limit."),
    Fsync => sentence!("advice-fsync",
        "Give the nodes faster disks, or raise cluster-node-timeout."),
    SameId => sentence!("advice-same-id",
        "Give each node its own dir or cluster-config-file. In a new dir, a node starts without \
         its keys."),

    // Sentinel
    AuthPass => Advice::AuthPass.sentence(),
    MonitorAddress => sentence!("advice-monitor-address",
        "Write the address of the master's machine or container into sentinel monitor and \
         replicaof, also on the master's own machine."),
    ReplicaAnnounce => sentence!("advice-replica-announce",
        "Set replica-announce-ip and replica-announce-port on every server, to an address that the \
         Sentinels and clients reach."),
    SentinelsMeet => sentence!("advice-sentinels-meet",
        "Compare sentinel monitor and sentinel myid in the files of all Sentinels."),
    SentinelId => sentence!("advice-sentinel-id",
        "Give each Sentinel its own file, without a copied myid, and its own sentinel announce-ip. \
         Keep that file across restarts."),
    SentinelPort => sentence!("advice-sentinel-port",
        "Open the port of each Sentinel to the others, and give all the same password. SENTINEL \
         RESET does not help."),
    SentinelProtected => sentence!("advice-sentinel-protected",
        "A Sentinel does not read redis.conf. If it is the one that refuses, set requirepass in \
         sentinel.conf, or protected-mode no in a closed network."),
    FastDns => sentence!("advice-fast-dns",
        "Use addresses or names that exist while a pod is down, and a short timeout for DNS."),
    ThreeSentinels => sentence!("advice-three-sentinels", "Run three, on three machines."),
    KnownReplica => sentence!("advice-known-replica",
        "Give the master a replica, and check that its link is up."),
    KeepCommand => sentence!("advice-keep-command",
        "Give {command} a secret name instead, and tell it to every Sentinel with sentinel \
         rename-command.", command = details.value()),
    Priority => sentence!("advice-priority", "Give at least one replica a priority above 0."),
    SentinelScript => sentence!("advice-sentinel-script",
        "Run the script by hand, as the Sentinel's user."),
    Reconf => sentence!("advice-reconf",
        "Check their links. If a full copy takes long, raise failover-timeout."),
    Tilt => sentence!("advice-tilt",
        "TILT ends after 30 quiet seconds. Look for a CPU limit, a slow disk or slow DNS."),
    Unresolved => sentence!("advice-unresolved",
        "Set sentinel resolve-hostnames yes, and use names that always resolve."),
    SentinelConf => sentence!("advice-sentinel-conf",
        "Copy the file into a folder that the server may write. Mount the folder, not the file."),
}
