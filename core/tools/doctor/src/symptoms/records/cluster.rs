//! A cluster's state, its bus and the identity of its nodes.

use hashslot_diagnosis::problem::{Alone, HandshakeFailed, OldId, SlotsUnassigned};
use hashslot_diagnosis::{Advice as WhyAdvice, status};

use super::*;
use crate::symptoms::evidence::Kind::*;

records! {
    |Terms { node, peer, details, .. }, root, effect, why|

    CLUSTER_DOWN {
        problem status::cluster_down(node.initial());
        explains if effect.is_unspecific();
        follows [PeerUnreachable];
        follows if is_lost_master(why) || is_ownership(why) || is_new_id(why);
        cause NO_MAJORITY: sentence!("cause-no-majority",
            "{node} reaches no majority of the masters. They are down, the network is cut, or \
             their addresses have changed.", node = node.initial());
        cause BUS_CLOSED: sentence!("cause-bus-closed",
            "The nodes cannot reach each other on the cluster bus. Its port is the client port \
             plus 10000. A firewall closes it, or a node announces a wrong address.");
        cause NO_MASTER_OR_MAJORITY: sentence!("cause-clusterdown",
            "A slot has no working master, or the node reaches no majority of the masters.");
        cause PARTLY_ASSIGNED: sentence!("cause-partly-assigned",
            "Other slots have no owner, for example because a master was removed with its slots.");
        cause NEW_ADDRESSES: sentence!("cause-new-addresses",
            "It has had no message on the bus since its start. The nodes have restarted with new \
             addresses, as pods do, and look for each other at the old ones.");
        cause MASTER_FAILED: sentence!("cause-master-failed",
            "{peer} is marked as FAIL, and no replica has taken its slots.", peer = peer.initial());
        cause FAILOVER_PAUSE: sentence!("cause-failover-pause",
            "{peer} is marked as FAIL, and its slots have no master for a few seconds.",
            peer = peer.initial());
        advice MEET_AGAIN: sentence!("advice-meet-again",
            "Send each replica CLUSTER MEET with the new address of its master. Then let one \
             master meet the other masters.");
        const MASTER_FAILED: Symptom =
            CLUSTERDOWN.lesson("which-replica-takes-over").likely(Cause::MASTER_FAILED);
        const FAILOVER_PAUSE: Symptom = MASTER_FAILED.likely(Cause::FAILOVER_PAUSE);
        const MINORITY: Symptom = CLUSTERDOWN.lesson("both-sides-keep-selling");
        /// The base of all symptoms in which nodes answer CLUSTERDOWN.
        const CLUSTERDOWN: Symptom =
            outage(Problem::CLUSTER_DOWN, "troubleshooting").common().ask(ASK_NODES);
        const FAILS: (&str, Test) = ("cluster_state", Is("fail"));
        /// The symptoms in CLUSTER INFO. Only the first row that matches counts.
        const CLUSTER_INFO: &[(Tests, Symptom)] = &[
            (
                &[FAILS, ("cluster_known_nodes", Is("1")), ("cluster_slots_assigned", Is("0"))],
                outage(Problem::ALONE, "how-news-travels")
                    .topic(Problem::CLUSTER_DOWN)
                    .likely(Cause::ALONE)
                    .ask(ASK_LOG)
                    .advice(Advice::ALONE),
            ),
            // The counters start at 0 with the process, and only a working bus spreads the slots.
            (
                &[
                    FAILS,
                    ("cluster_slots_assigned", Is("16384")),
                    ("cluster_slots_pfail", Above(0)),
                    ("cluster_stats_messages_received", Is("0")),
                ],
                CLUSTERDOWN
                    .lesson("new-addresses")
                    .likely(Cause::NEW_ADDRESSES)
                    .or(&[Cause::BUS_CLOSED])
                    .advice(Advice::MEET_AGAIN),
            ),
            (
                &[
                    FAILS,
                    ("cluster_stats_messages_sent", Above(0)),
                    ("cluster_stats_messages_received", Is("0")),
                ],
                CLUSTERDOWN.lesson("new-addresses").possible(Cause::BUS_CLOSED),
            ),
            (&[FAILS, ("cluster_slots_assigned", Below(SLOTS))], UNASSIGNED),
            (
                &[("cluster_slots_fail", Above(0))],
                outage(Problem::SLOTS_FAILED, "which-replica-takes-over")
                    .topic(Problem::CLUSTER_DOWN)
                    .certain(Cause::SLOTS_FAILED)
                    .ask(ASK_NODES),
            ),
            (
                &[FAILS, ("cluster_slots_pfail", Above(0))],
                CLUSTERDOWN.lesson("both-sides-keep-selling").likely(Cause::NO_MAJORITY),
            ),
            (&[FAILS], CLUSTERDOWN.possible(Cause::NO_MASTER_OR_MAJORITY).or(&[Cause::UNASSIGNED])),
            (
                &[("cluster_slots_assigned", Below(SLOTS)), ("cluster_slots_assigned", Above(0))],
                UNASSIGNED,
            ),
        ];
        sign Error(
            &[ErrorKind::ClusterDown],
            CLUSTERDOWN.possible(Cause::NO_MASTER_OR_MAJORITY).or(&[Cause::PARTLY_ASSIGNED]),
        );
    }

    UNASSIGNED {
        problem SlotsUnassigned::describe(node.initial(), details.unassigned_slots());
        explains if effect.is_unspecific();
        follows if is_ownership(why) || is_lost_master(why);
        cause UNASSIGNED: sentence!("cause-unassigned",
            "The cluster was never created, a master was reset or removed with its slots, or the \
             node has lost its nodes.conf.");
        cause RESET: sentence!("cause-reset",
            "CLUSTER RESET has removed the slots: a node that is reset forgets its own slots and \
             all other nodes. CLUSTER MEET brings back the nodes, but not those slots.");
        advice UNASSIGNED: sentence!("advice-unassigned",
            "For new nodes, run redis-cli --cluster create. Otherwise start all masters, and only \
             then run redis-cli --cluster fix. First finish the move of each open slot, or fix can \
             lose its keys. On Valkey 9, fix can also lose the keys outside database 0.");
        const UNASSIGNED: Symptom = outage(Problem::UNASSIGNED, "troubleshooting")
            .topic(Problem::CLUSTER_DOWN)
            .possible(Cause::UNASSIGNED)
            .advice(Advice::UNASSIGNED)
            .ask(ASK_NODES);
        sign Error(&[ErrorKind::SlotNotServed], UNASSIGNED);
        sign Error(&[ErrorKind::CheckUncovered], UNASSIGNED);
    }

    ALONE {
        problem Alone::describe(node.initial());
        explains if effect.is_unspecific();
        follows [Alone, SeparateClusters];
        follows if is_new_id(why);
        cause ALONE: sentence!("cause-alone",
            "It never joined a cluster, was reset, or has lost its nodes.conf.");
        advice ALONE: sentence!("advice-alone",
            "Run redis-cli --cluster create for a new cluster, or else add-node.");
    }

    SLOTS_FAILED {
        problem sentence!("problem-slots-failed",
            "Nobody serves {failed}.", failed = slot_count(details.failed_slots));
        explains [NO_CONNECTION] if root.concerns(&effect.node);
        explains if effect.is_unspecific();
        follows if is_lost_master(why);
        cause SLOTS_FAILED: sentence!("cause-slots-failed",
            "Their master is marked as FAIL, and no replica has taken over.");
    }

    NO_MASTER_FOR_SLOTS {
        problem sentence!("problem-no-master-for-slots",
            "The client finds no working master for the slots of {node}.", node);
        explains [UNASSIGNED, NO_CONNECTION];
        explains if effect.is_unspecific();
        follows if is_lost_master(why);
        sign Error(
            &[ErrorKind::SlotsOfFailedMaster],
            outage(Problem::NO_MASTER_FOR_SLOTS, "which-replica-takes-over")
                .likely(Cause::SLOTS_FAILED)
                .advice(Advice::NODE_DOWN)
                .ask((
                    |_| message!("This shows whether it has failed, and whether it has slots."),
                    SeedNode("CLUSTER NODES"),
                )),
        );
    }

    BUS_TIMEOUT {
        problem sentence!("problem-bus-timeout",
            "The connections of {node} on the cluster bus time out.", node);
        follows [HandshakeStuck, PortClosed];
        cause PEER_MACHINE_DOWN: sentence!("cause-peer-machine-down",
            "The machine of the other node is down.");
        sign OpenAtPeer(Alternatives {
            ends: &[StateOk, HandshakeDone],
            rules: &[rule(
                &[LinkFailed],
                warning(Problem::BUS_TIMEOUT, "from-outside")
                    .possible(Cause::BUS_CLOSED)
                    .or(&[Cause::PEER_MACHINE_DOWN])
                    .advice(Advice::OPEN_BUS)
                    .ask(ASK_NODES),
            )
            .saying(&["timed out"])
            .times(2)],
        });
    }

    BUS_REFUSED {
        problem sentence!("problem-bus-refused",
            "{node} refuses connections on the bus.", node = node.initial());
        explains [HANDSHAKE_FAILED];
        advice TLS_CLUSTER: sentence!("advice-tls-cluster",
            "Give all nodes the same tls-cluster, and keep clients off the bus port.");
        sign OpenAtPeer(Alternatives {
            ends: &[StateOk, HandshakeDone],
            rules: &[rule(
                &[BusError],
                warning(Problem::BUS_REFUSED, "security")
                    .possible(Cause::TLS_MISMATCH)
                    .advice(Advice::TLS_CLUSTER)
                    .ask((
                        |_| message!("Compare this on all nodes."),
                        Node("CONFIG GET tls-cluster"),
                    )),
            )
            .times(3)],
        });
    }

    BUS_BUFFER {
        problem sentence!("problem-bus-buffer",
            "{node} has dropped a link of the bus.", node = node.initial());
        cause BUS_BUFFER: sentence!("cause-bus-buffer",
            "A slow node, or much PUBLISH, has filled the link up to cluster-link-sendbuf-limit.");
        advice BUS_BUFFER: sentence!("advice-bus-buffer",
            "Use sharded Pub/Sub, or raise the limit.");
        sign OpenAtPeer(Alternatives {
            ends: &[StateOk, HandshakeDone],
            rules: &[rule(
                &[BusBuffer],
                warning(Problem::BUS_BUFFER, "pubsub-and-streams")
                    .certain(Cause::BUS_BUFFER)
                    .advice(Advice::BUS_BUFFER),
            )],
        });
    }

    HANDSHAKE_FAILED {
        problem HandshakeFailed::describe(node, peer);
        follows [HandshakeStuck];
        follows if is_lost_master(why) || is_lost_node(why);
        sign OpenAtPeer(Alternatives {
            ends: &[StateOk, HandshakeDone],
            rules: &[rule(
                &[HandshakeTimeout],
                warning(Problem::HANDSHAKE_FAILED, "how-news-travels")
                    .likely(Cause::BUS_CLOSED)
                    .ask(ASK_NODES),
            )],
        });
    }

    STRAY_KEYS {
        problem sentence!("problem-stray-keys",
            "{node} has started with keys in slots of other nodes.", node = node.initial());
        cause STRAY_KEYS: sentence!("cause-stray-keys",
            "Its data and its nodes.conf do not belong together.");
        advice STRAY_KEYS: sentence!("advice-stray-keys",
            "These slots are open now. Check them before a reshard.");
        sign Open(Alternatives {
            ends: &[Demoted, Synced],
            rules: &[rule(
                &[StrayKeys],
                warning(Problem::STRAY_KEYS, "open-slots")
                    .likely(Cause::STRAY_KEYS)
                    .advice(Advice::STRAY_KEYS)
                    .ask(ASK_NODES),
            )],
        });
    }

    KEYS_DELETED {
        problem sentence!("problem-keys-deleted",
            "{node} has deleted its keys in slots of other nodes.", node = node.initial());
        cause KEYS_DELETED: sentence!("cause-keys-deleted",
            "It has started with data that does not belong to its nodes.conf, as after a restore \
             on the wrong node or an unfinished move.");
        advice KEYS_DELETED: sentence!("advice-keys-deleted",
            "Copy its data files now, before it writes them again. If the owners of these slots \
             lack the keys, load the copy or a backup into a server without cluster mode, and take \
             them from there.");
        sign Log(rule(
            &[StrayKeysDeleted],
            loss(Problem::KEYS_DELETED, "open-slots")
                .likely(Cause::KEYS_DELETED)
                .advice(Advice::KEYS_DELETED)
                .ask(ASK_NODES),
        ));
    }

    OLD_ID {
        problem OldId::describe(node.initial(), peer.initial());
        follows if is_new_id(why) || is_lost_master(why);
        cause CONF_LOST: sentence!("cause-conf-lost",
            "{peer} has started without its nodes.conf.", peer = peer.initial());
        advice NODES_CONF: WhyAdvice::KeepNodesConf.sentence();
        const NEW_ID: Symptom = warning(Problem::OLD_ID, "restart-and-persistence")
            .certain(Cause::CONF_LOST)
            .advice(Advice::NODES_CONF)
            .ask(ASK_NODES);
    }

    SAME_ID {
        problem sentence!("problem-same-id",
            "{node} and {peer} have the same id.", node = node.initial(), peer);
        cause SAME_ID: sentence!("cause-same-id",
            "They share one nodes.conf, or one has a copy of the other's.");
        advice SAME_ID: sentence!("advice-same-id",
            "Give each node its own dir or cluster-config-file. In a new dir, a node starts \
             without its keys.");
        const SAME_ID: Symptom = warning(Problem::SAME_ID, "restart-and-persistence")
            .likely(Cause::SAME_ID)
            .advice(Advice::SAME_ID)
            .ask((|_| message!("Compare this on both nodes."), Node("CLUSTER MYID")));
    }

    BUS_UNPROTECTED {
        problem sentence!("problem-bus-unprotected",
            "Any host that reaches the bus port of {node} can act as a node of the cluster.", node);
        cause BUS_WITHOUT_TLS: sentence!("cause-bus-without-tls",
            "The cluster bus has no password. Only TLS protects it, and that is off.");
        advice PROTECT_BUS: sentence!("advice-protect-bus",
            "Let only the other nodes reach the bus port, or set tls-cluster yes.");
        sign Log(rule(
            &[BusUnprotected],
            risk(Problem::BUS_UNPROTECTED, "security")
                .certain(Cause::BUS_WITHOUT_TLS)
                .advice(Advice::PROTECT_BUS),
        ));
    }
}
