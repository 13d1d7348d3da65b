//! Client libraries that fail to find or to keep a server.

use super::*;

records! {
    |Terms { .. }, root, effect, why|

    REDIRECTED {
        problem sentence!("problem-redirected", "A client gets a redirect, and fails.");
        explains [EXEC_ABORT];
        cause PLAIN_CLIENT: sentence!("cause-plain-client", "The client is not in cluster mode.");
        cause NO_ADDRESS: sentence!("cause-no-address",
            "The slot's owner has no address: another node answers there now, often the same \
             server without its nodes.conf.");
        advice PLAIN_CLIENT: sentence!("advice-plain-client",
            "Use the cluster client of your library, or redis-cli -c.");
        const REDIRECTED: Symptom = outage(Problem::REDIRECTED, "asking-the-wrong-server");
        /// The symptom of a redirect to a node without an address.
        const NO_ADDRESS: Symptom = REDIRECTED
            .lesson("troubleshooting")
            .likely(Cause::NO_ADDRESS)
            .advice(Advice::NODES_CONF)
            .ask(ASK_NODES);
        sign Error(
            &[ErrorKind::Redirect],
            REDIRECTED
                .likely(Cause::PLAIN_CLIENT)
                .advice(Advice::PLAIN_CLIENT)
                .option(ClientOption::ClusterClient)
                .ask((
                    |_| message!("If this works, the redirect is valid. A slot may still be open."),
                    Node("-c GET KEY"),
                )),
        );
    }

    REDIRECT_LOOP {
        problem sentence!("problem-redirect-loop", "A client gives up after many attempts.");
        unspecific true;
        explains [TIMEOUT, CONNECTION_CLOSED, NO_POOLED_CONNECTION, REDIRECTED];
        follows [SlotOpen];
        follows if is_lost_master(why) || is_ownership(why) || is_new_id(why);
        cause REDIRECT_LOOP: sentence!("cause-redirect-loop",
            "The client cannot reach the address to which it is sent. The nodes may announce \
             127.0.0.1, or an address of an inner network.");
        cause RETRIES_TOO_SHORT: sentence!("cause-retries",
            "A master has failed, and the client has used up its attempts before a replica took \
             over.");
        cause CIRCULAR_REDIRECTS: sentence!("cause-circular-redirects",
            "Two nodes redirect to each other: a reshard was interrupted, or a change has not \
             reached all nodes over the bus.");
        advice RETRIES: sentence!("advice-retries",
            "Let the client retry for longer than the node timeout, and load the slot map again.");
        sign Error(
            &[ErrorKind::TooManyRedirects],
            outage(Problem::REDIRECT_LOOP, "asking-the-wrong-server")
                .possible(Cause::REDIRECT_LOOP)
                .or(&[Cause::RETRIES_TOO_SHORT, Cause::CIRCULAR_REDIRECTS])
                .advice(Advice::TEST_ADDRESSES)
                .ask(ASK_NODES),
        );
        sign Error(
            &[ErrorKind::RetriesExhausted],
            outage(Problem::REDIRECT_LOOP, "clients-in-production")
                .possible(Cause::RETRIES_TOO_SHORT)
                .or(&[Cause::INTERNAL_ADDRESS, Cause::SLOW_OR_GONE])
                .advice(Advice::RETRIES)
                .option(ClientOption::Retries)
                .ask(ASK_ADDRESSES),
        );
    }

    WRITES_TO_REPLICA {
        problem sentence!("problem-readonly", "A client sends its writes to a replica.");
        explains [SWITCHED, FAILOVER, EXEC_ABORT];
        cause ROLES_CHANGED: sentence!("cause-readonly",
            "The roles have changed in a failover, and the client has kept the old address.");
        cause ANY_NODE: sentence!("cause-any-node",
            "The client's address leads to any node, as a Kubernetes service or a load balancer \
             does, or to a replica.");
        advice DISCOVER_MASTER: sentence!("advice-readonly",
            "Let the client ask Sentinel or the cluster for the master, and reconnect after this \
             error.");
        sign Error(
            &[ErrorKind::ReadOnly],
            outage(Problem::WRITES_TO_REPLICA, "sentinel")
                .likely(Cause::ROLES_CHANGED)
                .or(&[Cause::ANY_NODE])
                .advice(Advice::DISCOVER_MASTER)
                .option(ClientOption::SentinelClient)
                .ask(ASK_REPLICATION),
        );
    }

    NO_SLOT_MAP {
        problem sentence!("problem-no-slot-map", "A client cannot load the slot map.");
        unspecific true;
        explains [TIMEOUT, CONNECTION_CLOSED, NO_POOLED_CONNECTION];
        follows if is_lost_master(why) || is_ownership(why) || is_new_id(why);
        cause MANAGED_TLS: sentence!("cause-managed-tls",
            "The service has encryption in transit, and the client does not use TLS for every \
             node.");
        cause NO_SLOT_MAP: sentence!("cause-no-slot-map",
            "It reaches no node: neither those in its settings, nor at the addresses that they \
             announce.");
        cause CLIENT_TOO_OLD: sentence!("cause-client-too-old",
            "The library is older than the server, and cannot read its reply.");
        advice UPGRADE_CLIENT: sentence!("advice-upgrade-client",
            "Use a newer version of the library.");
        sign Error(
            &[ErrorKind::ClientTooOld],
            outage(Problem::NO_SLOT_MAP, "rolling-upgrade")
                .certain(Cause::CLIENT_TOO_OLD)
                .advice(Advice::UPGRADE_CLIENT),
        );
        sign Error(
            &[ErrorKind::NoSlotMap],
            outage(Problem::NO_SLOT_MAP, "from-outside")
                .possible(Cause::NO_SLOT_MAP)
                .or(&[Cause::TLS_OR_PASSWORD, Cause::NO_CLUSTER])
                .advice(Advice::TEST_ADDRESSES)
                .ask(ASK_ADDRESSES),
        );
    }

    NO_MASTER {
        problem sentence!("problem-no-master", "A client cannot find the master.");
        unspecific true;
        explains [TIMEOUT, CONNECTION_CLOSED, NO_POOLED_CONNECTION];
        follows if is_lost_master(why) || is_ownership(why) || is_new_id(why);
        cause NO_MASTER: sentence!("cause-no-master",
            "It reaches no Sentinel, or the Sentinels want a password of their own.");
        cause MASTER_NAME: sentence!("cause-master-name",
            "It asks for a name that no Sentinel monitors.");
        cause MASTER_IS_DOWN: sentence!("cause-master-is-down",
            "The Sentinels count the master as down, or name an address that the client cannot \
             reach.");
        advice SENTINEL_LOGIN: sentence!("advice-sentinel-login",
            "The Sentinels and the servers each have their own password and TLS settings.");
        const ASK_SENTINEL: Ask = (
            |_| message!("Send this to a Sentinel, from the client's machine."),
            Node("SENTINEL MASTERS"),
        );
        const NO_MASTER: Symptom = outage(Problem::NO_MASTER, "sentinel").ask(ASK_SENTINEL);
        sign Error(
            &[ErrorKind::UnknownMasterName],
            NO_MASTER
                .likely(Cause::MASTER_NAME)
                .advice(Advice::ASK_SENTINEL)
                .option(ClientOption::SentinelClient),
        );
        sign Error(
            &[ErrorKind::FewSentinels],
            NO_MASTER
                .likely(Cause::SENTINELS_APART)
                .or(&[Cause::SENTINELS_UNREACHABLE])
                .advice(Advice::SENTINELS_MEET),
        );
        sign Error(
            &[ErrorKind::NoSentinel, ErrorKind::NoMasterFound],
            NO_MASTER
                .possible(Cause::NO_MASTER)
                .or(&[Cause::MASTER_IS_DOWN, Cause::MASTER_NAME])
                .advice(Advice::SENTINEL_LOGIN),
        );
    }

    POOL_EXHAUSTED {
        problem sentence!("problem-pool", "All connections of a client's pool are in use.");
        explains if effect.is_unspecific();
        cause POOL_EXHAUSTED: sentence!("cause-pool",
            "The program does not return its connections, or needs more while replies are slow.");
        advice POOL: sentence!("advice-pool",
            "Return each connection, also after an error. Then look for slow commands, and only \
             then enlarge the pool.");
        const POOL: Symptom = outage(Problem::POOL_EXHAUSTED, "clients-in-production")
            .ask((|_| message!("This shows the connections."), Node("CLIENT LIST")));
        sign Error(
            &[ErrorKind::PoolExhausted],
            POOL.likely(Cause::POOL_EXHAUSTED).advice(Advice::POOL).option(ClientOption::PoolSize),
        );
    }

    QUEUE_FULL {
        problem sentence!("problem-queue-full", "A client's queue of commands is full.");
        cause QUEUE_GROWS: sentence!("cause-queue-grows",
            "The client has no connection, or the program sends faster than the server answers.");
        advice QUEUE: sentence!("advice-queue",
            "Look for an earlier error, and wait for replies before you send more. Only then \
             enlarge the queue.");
        sign Error(
            &[ErrorKind::QueueFull],
            outage(Problem::QUEUE_FULL, "clients-in-production")
                .likely(Cause::QUEUE_GROWS)
                .advice(Advice::QUEUE)
                .option(ClientOption::QueueSize)
                .ask(ASK_SLOWLOG),
        );
    }

    TIMEOUT {
        problem sentence!("problem-timeout", "A client gets no reply in time.");
        unspecific true;
        explains [CONNECTION_CLOSED, NO_POOLED_CONNECTION];
        follows if is_lost_master(why) || is_ownership(why) || is_new_id(why);
        cause SHORT_TIMEOUT: sentence!("cause-short-timeout",
            "The client's own timeout is a fraction of a second, and ends before the answer \
             comes.");
        cause CLIENT_BUSY: sentence!("cause-client-busy",
            "The client's own process is short of threads or CPU, or waits behind a very large \
             value.");
        cause SLOW_OR_GONE: sentence!("cause-timeout",
            "A slow command blocks the node, or the client still uses a node that is gone.");
        advice TIMEOUTS: sentence!("advice-timeouts",
            "Replace slow commands and very large values first. A longer timeout only hides them.");
        advice LONGER_TIMEOUT: sentence!("advice-longer-timeout",
            "Try a timeout of a few seconds.");
        sign Error(
            &[ErrorKind::Timeout],
            warning(Problem::TIMEOUT, "clients-in-production")
                .possible(Cause::SLOW_OR_GONE)
                .or(&[Cause::CLIENT_BUSY])
                .advice(Advice::TIMEOUTS)
                .option(ClientOption::Timeout)
                .ask(ASK_SLOWLOG),
        );
    }

    CONNECTION_CLOSED {
        problem sentence!("problem-connection-closed", "A client has lost its connection.");
        unspecific true;
        explains [NO_POOLED_CONNECTION];
        follows if is_lost_master(why) || is_ownership(why) || is_new_id(why);
        cause SERVER_CLOSED: sentence!("cause-server-closed",
            "The server has restarted, or has closed the connection in a failover.");
        cause IDLE_CLOSED: sentence!("cause-idle-closed",
            "The server's timeout, a proxy or a firewall has closed a connection that was idle.");
        advice RECONNECT: sentence!("advice-reconnect",
            "Let the client connect again, and test idle connections before it uses them.");
        sign Error(
            &[ErrorKind::ConnectionClosed],
            warning(Problem::CONNECTION_CLOSED, "clients-in-production")
                .possible(Cause::SERVER_CLOSED)
                .or(&[Cause::IDLE_CLOSED, Cause::TLS_MISMATCH])
                .advice(Advice::RECONNECT)
                .ask(ASK_UPTIME),
        );
    }

    NO_POOLED_CONNECTION {
        problem sentence!("problem-pool", "A client gets no connection from its pool.");
        unspecific true;
        follows if is_lost_master(why) || is_ownership(why) || is_new_id(why);
        cause POOL_CANNOT_CONNECT: sentence!("cause-pool-connect",
            "The client cannot open a new connection. The error that follows says why.");
        sign Error(
            &[ErrorKind::NoPooledConnection],
            Symptom { problem: Problem::NO_POOLED_CONNECTION, ..POOL }
                .topic(Problem::NO_POOLED_CONNECTION)
                .possible(Cause::POOL_CANNOT_CONNECT)
                .or(&[Cause::POOL_EXHAUSTED]),
        );
    }

    CLIENT_CLOSED {
        problem sentence!("problem-client-closed", "A program uses a client that is closed.");
        cause USED_AFTER_CLOSE: sentence!("cause-client-closed",
            "The program has closed the client or not connected it, or the client has given up \
             after an earlier error.");
        advice KEEP_CLIENT: sentence!("advice-keep-client",
            "Connect one client at the start, and close it at the end. Look for an earlier error.");
        const ASK_UPTIME: Ask = (
            |_| message!("Its uptime shows whether the server has restarted."),
            Node("INFO server"),
        );
        sign Error(
            &[ErrorKind::ClientClosed],
            outage(Problem::CLIENT_CLOSED, "clients-in-production")
                .possible(Cause::USED_AFTER_CLOSE)
                .or(&[Cause::SERVER_CLOSED])
                .advice(Advice::KEEP_CLIENT)
                .ask(ASK_UPTIME),
        );
    }

    STALE_SLOT_MAP {
        problem sentence!("problem-stale-slot-map",
            "A client does not know the node that serves a slot.");
        explains if effect.is_unspecific();
        follows [Absent, LoopbackListed];
        follows if is_lost_master(why) || is_new_id(why);
        cause STALE_SLOT_MAP: sentence!("cause-stale-slot-map",
            "Its slot map is old: a node was added, was replaced or has a new address, and the \
             client has not loaded the map again.");
        advice REFRESH: sentence!("advice-refresh",
            "Let the client load the slot map again, from time to time and after errors.");
        sign Error(
            &[ErrorKind::StaleSlotMap],
            outage(Problem::STALE_SLOT_MAP, "clients-in-production")
                .likely(Cause::STALE_SLOT_MAP)
                .advice(Advice::REFRESH)
                .option(ClientOption::Refresh)
                .ask(ASK_ADDRESSES),
        );
    }

    NO_READ_REPLICA {
        problem sentence!("problem-no-read-replica", "A client finds no replica to read from.");
        cause NO_READ_REPLICA: sentence!("cause-no-read-replica",
            "The master has no working replica, or the client cannot reach their addresses.");
        advice READ_FROM_MASTER: sentence!("advice-read-from-master",
            "Let the client read from the master if there is no replica.");
        sign Error(
            &[ErrorKind::NoReplicaFound],
            warning(Problem::NO_READ_REPLICA, "when-is-a-write-safe")
                .possible(Cause::NO_READ_REPLICA)
                .advice(Advice::READ_FROM_MASTER)
                .ask(ASK_REPLICATION),
        );
    }
}
