//! Addresses that a client or a server cannot reach.

use hashslot_diagnosis::problem::ReplicaMisannounced;

use super::*;

records! {
    |Terms { node, peer, details, .. }, root, effect, why|

    NO_CONNECTION {
        problem sentence!("problem-no-connection", "A client gets no connection to {node}.", node);
        explains [NO_CONNECTION] if root.doubt() < effect.doubt();
        explains [REDIRECTED] if root.node == effect.node;
        explains if effect.is_unspecific();
        follows [Absent, LoopbackListed];
        follows if is_lost_master(why) || is_new_id(why);
        cause INTERNAL_ADDRESS: sentence!("cause-internal-address",
            "The servers announce an address that works only inside their own machine or network, \
             such as 127.0.0.1 or that of a container. The client is outside.");
        cause NODE_DOWN: sentence!("cause-node-down",
            "The server has stopped, or is starting again.");
        cause NOTHING_LISTENS: sentence!("cause-nothing-listens",
            "Nothing listens on this port. The server has not started, has stopped, or has another \
             port.");
        cause OLD_ADDRESS: sentence!("cause-old-address",
            "The server has a new address or was replaced, and the client still uses the old one.");
        cause OWN_MACHINE: sentence!("cause-own-machine",
            "The client looks for the server on its own machine, or in its own container. This is \
             also the default, if it does not read the address in its settings.");
        cause NOT_LISTENING: sentence!("cause-not-listening",
            "The server listens at other addresses (bind), or its container does not publish the \
             port.");
        cause FIREWALL: sentence!("cause-firewall",
            "A firewall drops the connection, or there is no route to the server.");
        cause STALE_OWN_ADDRESS: sentence!("cause-stale-own-address",
            "The node has a new address, but still lists the old one from its nodes.conf for \
             itself.");
        cause CERTIFICATE: sentence!("cause-certificate",
            "The client does not trust the certificate, or that lacks the address which the server \
             announces.");
        advice SERVER_ADDRESS: sentence!("advice-server-address",
            "Check which address the client really gets. Between containers, use the service's \
             name.");
        advice NODE_DOWN: sentence!("advice-node-down",
            "Start the server. If another has replaced it, let the client look up the nodes again. \
             A master that starts without its data also empties its replicas.");
        advice FIND_SERVER: sentence!("advice-find-server",
            "Start the server without daemonize, so that it shows why it ends. A master that \
             starts without its data also empties its replicas.");
        advice TEST_ADDRESSES: sentence!("advice-test-addresses",
            "On the client's machine, send PING to the address in its settings, and then to each \
             address that this server lists. Change the announced addresses only if the first \
             answers and the others do not.");
        advice OPEN_PORTS: sentence!("advice-open-ports",
            "Open the port of every server to the client, not only that of the first.");
        advice CLIENT_TLS: sentence!("advice-client-tls",
            "Switch TLS on or off on both sides. A certificate must name the announced addresses.");
        const ASK_MASTER: Ask = (
            |_| {
                message!(
                    "This shows the address that clients get, and its state. Send it to a Sentinel."
                )
            },
            SeedNode("SENTINEL MASTERS"),
        );
        const ASK_PING: Ask = (
            |_| {
                message!(
                    "Run this on the client's machine, and then on the server's. If only the \
                     second answers, the server runs."
                )
            },
            Node("PING"),
        );
        const UNREACHABLE: Symptom =
            outage(Problem::NO_CONNECTION, "from-outside").ask(ASK_ADDRESSES);
        /// The text does not show that any server announces the address.
        const PERHAPS_ANNOUNCED: Symptom = UNREACHABLE
            .possible(Cause::INTERNAL_ADDRESS)
            .or(&[Cause::NODE_DOWN, Cause::OLD_ADDRESS])
            .advice(Advice::TEST_ADDRESSES);
        const ANNOUNCED: Symptom =
            PERHAPS_ANNOUNCED.advice(Advice::ANNOUNCE).option(ClientOption::AddressMap);
        const OWN_MACHINE: Symptom = UNREACHABLE
            .possible(Cause::OWN_MACHINE)
            .or(&[Cause::NODE_DOWN, Cause::INTERNAL_ADDRESS])
            .advice(Advice::SERVER_ADDRESS)
            .ask(ASK_PING);
        const NOTHING_LISTENS: Symptom = UNREACHABLE
            .lesson("from-outside")
            .likely(Cause::NOTHING_LISTENS)
            .or(&[Cause::INTERNAL_ADDRESS])
            .advice(Advice::FIND_SERVER)
            .ask((|_| message!("This lists the ports that are in use."), Shell("ss -ltnp")));
        const CONNECT_REFUSED: Symptom = UNREACHABLE
            .possible(Cause::NODE_DOWN)
            .or(&[Cause::NOT_LISTENING, Cause::OLD_ADDRESS])
            .advice(Advice::NODE_DOWN);
        const CONNECT_TIMEOUT: Symptom = UNREACHABLE
            .possible(Cause::FIREWALL)
            .or(&[Cause::INTERNAL_ADDRESS, Cause::NODE_DOWN])
            .advice(Advice::OPEN_PORTS);
        const ASK_TLS: Ask =
            (|_| message!("This shows whether the port uses TLS."), Node("--tls --insecure PING"));
        const CLIENT_TLS: Symptom = UNREACHABLE
            .lesson("security")
            .advice(Advice::CLIENT_TLS)
            .option(ClientOption::Tls)
            .ask(ASK_TLS);
        sign Error(&[ErrorKind::Certificate], CLIENT_TLS.likely(Cause::CERTIFICATE));
        sign Error(&[ErrorKind::Tls], CLIENT_TLS.likely(Cause::TLS_MISMATCH));
    }

    UNKNOWN_HOST {
        problem sentence!("problem-unknown-host", "A client cannot resolve a server's name.");
        explains [NO_CONNECTION];
        explains if effect.is_unspecific();
        cause INNER_NAME: sentence!("cause-inner-name",
            "The name exists only inside the network of the servers, such as that of Compose or \
             Kubernetes, and the client is outside.");
        cause NAME_GONE: sentence!("cause-name-gone",
            "The name is misspelt, or has no address while its pod or container is down.");
        advice RESOLVABLE_NAMES: sentence!("advice-resolvable-names",
            "Use and announce names that the client can resolve, or run it in the servers' \
             network.");
        sign Error(
            &[ErrorKind::UnknownHost],
            outage(Problem::UNKNOWN_HOST, "from-outside")
                .possible(Cause::INNER_NAME)
                .or(&[Cause::NAME_GONE])
                .advice(Advice::RESOLVABLE_NAMES)
                .ask((
                    |_| message!("Run this beside the client, and beside a server."),
                    Shell("getent hosts NAME"),
                )),
        );
    }

    OUTSIDE_CLIENTS {
        problem sentence!("problem-outside-clients",
            "Clients outside get addresses that they cannot reach.");
        explains [NO_CONNECTION, REDIRECTED];
        explains if effect.is_unspecific();
        cause CREATED_ON_LOOPBACK: sentence!("cause-created-on-loopback",
            "The nodes know each other at loopback addresses, as after a create with 127.0.0.1. A \
             client on another machine then connects to itself.");
        cause CONTAINER_ADDRESS: sentence!("cause-container-address",
            "The servers announce the addresses and ports inside their containers, not those that \
             the host publishes. Only other containers reach these, and on Linux the host itself.");
        cause NO_OWN_ADDRESS: sentence!("cause-no-own-address",
            "A node learns its own address only when another node meets it. Until then it lists an \
             empty one, which older clients cannot use.");
        cause BEHIND_NAT: sentence!("cause-behind-nat",
            "{node} is behind NAT: it lists itself at its private address, and the others at \
             public ones.", node = node.initial());
        advice ANNOUNCE: sentence!("advice-announce",
            "Set cluster-announce-ip and cluster-announce-port of each node to an address that \
             clients and the other nodes can reach.");
        advice LOOPBACK_CLUSTER: sentence!("advice-loopback-cluster",
            "Let each node listen at the address of its machine (bind), and set \
             cluster-announce-ip to it. The keys stay. Create new clusters with these addresses.");
        advice PUBLISH_PORTS: sentence!("advice-publish-ports",
            "Publish the client port and the bus port of every node. Set cluster-announce-ip to \
             the host's address, and cluster-announce-port and cluster-announce-bus-port to the \
             published ports. Or use the host's network, or run the client in a container.");
        advice SENTINEL_ANNOUNCE: sentence!("advice-sentinel-announce",
            "Monitor the master at an address that clients reach. Set replica-announce-ip and \
             replica-announce-port on every server, and sentinel announce-ip on every Sentinel.");
        const OUTSIDE: Symptom = warning(Problem::OUTSIDE_CLIENTS, "from-outside")
            .advice(Advice::ANNOUNCE)
            .option(ClientOption::AddressMap)
            .ask(ASK_ADDRESSES);
        const LOOPBACK: Symptom =
            OUTSIDE.likely(Cause::CREATED_ON_LOOPBACK).advice(Advice::LOOPBACK_CLUSTER);
        const ASK_ADDRESSES: Ask = (
            |_| {
                message!(
                    "This shows the addresses that clients get, and which nodes have failed. \
                     Send it to the node in the client's settings."
                )
            },
            SeedNode("CLUSTER NODES"),
        );
    }

    MASTER_ADDRESS {
        problem sentence!("problem-master-address",
            "Sentinel looks for the master at {peer}, and tells this address to clients and \
             replicas.", peer);
        explains [NO_CONNECTION, WRITES_TO_REPLICA];
        explains if effect.is_unspecific();
        cause MONITORS_LOOPBACK: sentence!("cause-monitors-loopback",
            "Its sentinel monitor line has a loopback address. On every other machine, that leads \
             to the wrong server or to none."),
            explains if effect.has_cause(&[Cause::NEVER_REACHED])
                || root.severity() != Severity::Risk && stops_failover(root, effect);
        advice MONITOR_ADDRESS: sentence!("advice-monitor-address",
            "Write the address of the master's machine or container into sentinel monitor and \
             replicaof, also on the master's own machine.");
        const MONITORS_LOOPBACK: Symptom = risk(Problem::MASTER_ADDRESS, "sentinel")
            .likely(Cause::MONITORS_LOOPBACK)
            .advice(Advice::MONITOR_ADDRESS)
            .ask((
                |_| message!("This shows the address that clients get."),
                Node("SENTINEL MASTERS"),
            ));
    }

    REPLICA_ADDRESS {
        problem ReplicaMisannounced::describe(peer.initial(), details.value());
        cause REPLICA_BEHIND_PROXY: sentence!("cause-replica-behind-proxy",
            "The master lists each replica at the address from which its connection comes. A proxy \
             or NAT in between hides the real one."),
            explains if lacks_replica(root, effect)
                || is_before_promotion(effect)
                || effect.has_cause(&[Cause::REPLICAS_DOWN, Cause::REPLICAS_UNREACHABLE]);
        advice REPLICA_ANNOUNCE: sentence!("advice-replica-announce",
            "Set replica-announce-ip and replica-announce-port on every server, to an address that \
             the Sentinels and clients reach.");
        const HIDDEN_REPLICAS: Symptom = warning(Problem::REPLICA_ADDRESS, "sentinel")
            .likely(Cause::REPLICA_BEHIND_PROXY)
            .advice(Advice::REPLICA_ANNOUNCE)
            .remedy(Remedy::AnnounceReplicas)
            .ask((
                |_| message!("Send this to each replica. It shows the address that it announces."),
                Node("CONFIG GET '*-announce-*'"),
            ));
    }
}
