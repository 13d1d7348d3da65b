//! Failures of redis-cli --cluster, and of the commands of operators.

use hashslot_diagnosis::problem::SlotOpen;

use super::*;

records! {
    |Terms { node, .. }, root, effect, why|

    COMMAND_REFUSED {
        problem sentence!("problem-command-refused", "A command of the operator is refused.");
        cause NOT_IN_CLUSTER: sentence!("cause-not-in-cluster",
            "A cluster node takes its role from the cluster, and has only database 0.");
        cause FAILOVER_RUNS: sentence!("cause-failover-runs",
            "The Sentinel is still doing a failover.");
        cause UNKNOWN_NODE: sentence!("cause-unknown-node",
            "The node does not know this id. The handshake is not finished, or the id is old.");
        cause NOT_EMPTY_MASTER: sentence!("cause-not-empty-master",
            "The node is a master with slots or keys.");
        cause FORGET_REFUSED: sentence!("cause-forget-refused",
            "A node forgets neither itself nor its own master.");
        cause WRONG_ROLE: sentence!("cause-wrong-role",
            "Only a replica can take over, and only a master can get a replica.");
        cause NEEDS_FORCE: sentence!("cause-needs-force",
            "A plain failover needs the master's help, and the master does not answer.");
        advice CLUSTER_COMMANDS: sentence!("advice-cluster-commands",
            "Change roles with CLUSTER REPLICATE and CLUSTER FAILOVER. Do not use Sentinel for a \
             cluster. A replica that gets another master loses its present keys.");
        advice WAIT: sentence!("advice-wait",
            "Wait until it has ended, at most for failover-timeout.");
        advice CURRENT_ID: sentence!("advice-current-id",
            "Take the id from the node's CLUSTER NODES. After CLUSTER MEET, wait until it is \
             listed.");
        advice EMPTY_FIRST: sentence!("advice-empty-first",
            "Move its slots away with a reshard. FLUSHALL also empties it, but loses its keys. If \
             Valkey 9 has several databases, use valkey-cli 9: redis-cli loses the keys outside \
             database 0.");
        advice FORGET_ELSEWHERE: sentence!("advice-forget-elsewhere",
            "Send it only to the other nodes. First give the node's replicas another master.");
        advice CHECK_ROLE: sentence!("advice-check-role",
            "Look up the present roles in CLUSTER NODES.");
        advice FORCE: sentence!("advice-force",
            "Start the master again. CLUSTER FAILOVER FORCE works without it, but loses the writes \
             that the replica has not received. A master that starts without its data also empties \
             its replicas.");
        const COMMAND_REFUSED: Symptom = warning(Problem::COMMAND_REFUSED, "growing-and-shrinking");
        sign Error(
            &[ErrorKind::UnknownNode],
            COMMAND_REFUSED.certain(Cause::UNKNOWN_NODE).advice(Advice::CURRENT_ID),
        );
        sign Error(
            &[ErrorKind::NoSuchNode],
            COMMAND_REFUSED
                .likely(Cause::UNKNOWN_NODE)
                .or(&[Cause::REMOVED_NODE_DOWN])
                .advice(Advice::CURRENT_ID)
                .ask(ASK_NODES),
        );
        sign Error(
            &[ErrorKind::NotEmptyMaster],
            COMMAND_REFUSED.certain(Cause::NOT_EMPTY_MASTER).advice(Advice::EMPTY_FIRST),
        );
        sign Error(
            &[ErrorKind::ForgetRefused],
            COMMAND_REFUSED.certain(Cause::FORGET_REFUSED).advice(Advice::FORGET_ELSEWHERE),
        );
        sign Error(
            &[ErrorKind::NotReplica],
            COMMAND_REFUSED.certain(Cause::WRONG_ROLE).advice(Advice::CHECK_ROLE),
        );
        sign Error(
            &[ErrorKind::MasterFailed],
            COMMAND_REFUSED
                .lesson("planned-failover")
                .certain(Cause::NEEDS_FORCE)
                .advice(Advice::FORCE),
        );
        sign Error(
            &[ErrorKind::NotInCluster],
            COMMAND_REFUSED.certain(Cause::NOT_IN_CLUSTER).advice(Advice::CLUSTER_COMMANDS),
        );
        sign Error(
            &[ErrorKind::FailoverInProgress],
            COMMAND_REFUSED.lesson("sentinel").certain(Cause::FAILOVER_RUNS).advice(Advice::WAIT),
        );
    }

    NOT_ADDED {
        problem sentence!("problem-not-added",
            "{node} cannot join a cluster.", node = node.initial());
        explains [CLUSTER_DOWN, UNASSIGNED, ALONE];
        cause NOT_EMPTY: sentence!("cause-not-empty", "It has keys, or already knows other nodes.");
        cause SLOT_BUSY: sentence!("cause-slot-busy", "It already knows an owner for the slot.");
        advice NOT_EMPTY: sentence!("advice-not-empty",
            "If this is the cluster that you want, it needs no second create. Only if you need \
             neither the node's keys nor its cluster, send it FLUSHALL and CLUSTER RESET.");
        advice CLUSTER_ENABLED: sentence!("advice-cluster-enabled",
            "Start an empty node with cluster-enabled yes. Converting a server with data can lose \
             keys.");
        const NOT_ADDED: Symptom = warning(Problem::NOT_ADDED, "how-news-travels");
        const NOT_EMPTY: Symptom = NOT_ADDED
            .advice(Advice::NOT_EMPTY)
            .ask((|_| message!("This shows what the node already knows."), Node("CLUSTER NODES")));
        sign Error(&[ErrorKind::NodeNotEmpty], NOT_EMPTY.certain(Cause::NOT_EMPTY));
        sign Error(&[ErrorKind::SlotBusy], NOT_EMPTY.certain(Cause::SLOT_BUSY));
        sign Error(
            &[ErrorKind::NotClusterNode],
            NOT_ADDED
                .likely(Cause::NO_CLUSTER)
                .advice(Advice::CLUSTER_ENABLED)
                .ask((|_| message!("This shows the mode."), Node("INFO cluster"))),
        );
    }

    SLOT_OPEN {
        problem SlotOpen::describe_unnamed();
        follows [SlotOpen];
        cause INTERRUPTED_MOVE: sentence!("cause-interrupted-move",
            "A reshard was interrupted, or is still running.");
        sign Error(
            &[ErrorKind::CheckOpenSlots],
            warning(Problem::SLOT_OPEN, "open-slots")
                .likely(Cause::INTERRUPTED_MOVE)
                .advice(Advice::FIX)
                .ask(ASK_NODES),
        );
    }

    NOT_REMOVED {
        problem sentence!("problem-not-removed",
            "{node} cannot be removed.", node = node.initial());
        explains [NO_CONNECTION] if root.has_cause(&[Cause::REMOVED_NODE_DOWN]);
        explains if root.has_cause(&[Cause::REMOVED_NODE_DOWN])
            && effect.has_cause(&[Cause::UNKNOWN_NODE]);
        cause HAS_SLOTS: sentence!("cause-has-slots", "It still has slots.");
        cause REMOVED_NODE_DOWN: sentence!("cause-removed-node-down",
            "The node is down, and del-node finds only the ids of nodes that answer.");
        advice FORGET_EVERYWHERE: sentence!("advice-forget-everywhere",
            "Send CLUSTER FORGET with this id to every other node, within one minute. If it still \
             has slots, start it again instead, or their keys are lost.");
        advice HAS_SLOTS: sentence!("advice-has-slots",
            "Move them away with redis-cli --cluster reshard. If Valkey 9 has several databases, \
             use valkey-cli 9: redis-cli loses the keys outside database 0.");
        const REMOVED_NODE_DOWN: Symptom = warning(Problem::NOT_REMOVED, "growing-and-shrinking")
            .likely(Cause::REMOVED_NODE_DOWN)
            .advice(Advice::FORGET_EVERYWHERE)
            .ask((
                |_| message!("This shows whether it has failed, and whether it has slots."),
                SeedNode("CLUSTER NODES"),
            ));
        sign Error(
            &[ErrorKind::NodeHasSlots],
            warning(Problem::NOT_REMOVED, "growing-and-shrinking")
                .certain(Cause::HAS_SLOTS)
                .advice(Advice::HAS_SLOTS),
        );
    }

    MEET_REFUSED {
        problem sentence!("problem-meet-refused", "CLUSTER MEET is refused.");
        explains [CLUSTER_DOWN, UNASSIGNED, ALONE];
        cause MEET_NAME: sentence!("cause-meet-name",
            "It takes only an IP address, not a hostname.");
        advice MEET_NAME: sentence!("advice-meet-name",
            "Give redis-cli the IP addresses of the nodes.");
        sign Error(
            &[ErrorKind::InvalidAddress],
            warning(Problem::MEET_REFUSED, "how-news-travels")
                .likely(Cause::MEET_NAME)
                .advice(Advice::MEET_NAME)
                .ask((
                    |_| message!("This shows the IP address of a name."),
                    Shell("getent hosts NAME"),
                )),
        );
    }

    FEW_NODES {
        problem sentence!("problem-few-nodes", "The cluster is not created.");
        cause FEW_NODES: sentence!("cause-few-nodes", "There are too few nodes for three masters.");
        advice FEW_NODES: sentence!("advice-few-nodes",
            "Use six nodes, or three and --cluster-replicas 0.");
        sign Error(
            &[ErrorKind::TooFewNodes],
            warning(Problem::FEW_NODES, "troubleshooting")
                .certain(Cause::FEW_NODES)
                .advice(Advice::FEW_NODES),
        );
    }

    NO_JOIN {
        problem sentence!("problem-no-join", "The new nodes do not find each other.");
        explains [CLUSTER_DOWN, UNASSIGNED, ALONE];
        follows [HandshakeStuck, PortClosed];
        advice OPEN_BUS: sentence!("advice-open-bus",
            "Open the bus port of every node to the others. Behind NAT, also set \
             cluster-announce-ip and cluster-announce-bus-port.");
        sign Error(
            &[ErrorKind::WaitingForJoin],
            warning(Problem::NO_JOIN, "from-outside")
                .likely(Cause::BUS_CLOSED)
                .advice(Advice::OPEN_BUS)
                .ask(ASK_NODES),
        );
    }

    DISAGREEMENT {
        problem sentence!("problem-disagreement", "The nodes disagree about the slots.");
        follows [SlotOpen];
        follows if is_ownership(why) || is_lost_master(why);
        cause DISAGREEMENT: sentence!("cause-disagreement",
            "A change has not reached all nodes yet, or some cannot talk on the bus.");
        sign Error(
            &[ErrorKind::ConfigsDiffer],
            warning(Problem::DISAGREEMENT, "how-news-travels")
                .possible(Cause::DISAGREEMENT)
                .ask(ASK_NODES),
        );
    }

    TOOL_FAILS {
        problem sentence!("problem-tool", "The tool that manages the cluster does not start.");
        cause OLD_TOOL: sentence!("cause-old-tool",
            "Redis 5 has replaced redis-trib.rb, which needs Ruby and its gem redis, by redis-cli \
             --cluster. The tool is not the one of this version.");
        advice NEW_TOOL: sentence!("advice-new-tool",
            "Use redis-cli --cluster of Redis 5 or later. It also manages older servers.");
        sign Error(
            &[ErrorKind::TribGemMissing, ErrorKind::OldCli],
            warning(Problem::TOOL_FAILS, "troubleshooting")
                .certain(Cause::OLD_TOOL)
                .advice(Advice::NEW_TOOL),
        );
    }

    LAST_STEP_REFUSED {
        problem sentence!("problem-setslot-refused", "A node refuses a step of a reshard.");
        cause BECAME_REPLICA: sentence!("cause-became-replica",
            "The source has lost its last slot, and has become a replica before redis-cli told it \
             about the move. This is harmless: the slot has moved.");
        cause WRONG_SLOT_OWNER: sentence!("cause-wrong-slot-owner",
            "An earlier move of this slot is not finished, so its owner or its keys are \
             elsewhere.");
        cause REBALANCE_STOPPED: sentence!("cause-rebalance-stopped",
            "A source has lost its last slot, and has become a replica. redis-cli has stopped at \
             its error, so the later moves of the rebalance have not run.");
        advice FIX: sentence!("advice-fix",
            "If no reshard is running, move the remaining keys with MIGRATE, and then change the \
             owner. With the tables of the nodes, the report has the commands. Do not use \
             redis-cli --cluster fix, which can lose keys on Redis 8.8 and Valkey. On Valkey 9, \
             move the keys of every database, or the source deletes the rest.");
        advice CHECK_THEN_REMOVE: sentence!("advice-check-then-remove",
            "Run redis-cli --cluster check. If no slot is open, move the slots that are left. Use \
             del-node only for a node without slots.");
        advice REBALANCE_AGAIN: sentence!("advice-rebalance-again",
            "Run redis-cli --cluster check. If no slot is open, run the rebalance again, until it \
             ends without an error. Remove no node before that.");
        const STEP_REFUSED: Symptom = warning(Problem::LAST_STEP_REFUSED, "growing-and-shrinking");
        sign Error(
            &[ErrorKind::RebalanceStopped],
            STEP_REFUSED
                .likely(Cause::REBALANCE_STOPPED)
                .advice(Advice::REBALANCE_AGAIN)
                .ask(ASK_NODES),
        );
        sign Error(
            &[ErrorKind::SetslotAtReplica],
            STEP_REFUSED
                .likely(Cause::BECAME_REPLICA)
                .advice(Advice::CHECK_THEN_REMOVE)
                .ask(ASK_NODES),
        );
        sign Error(
            &[ErrorKind::WrongSlotOwner],
            STEP_REFUSED.likely(Cause::WRONG_SLOT_OWNER).advice(Advice::FIX).ask(ASK_NODES),
        );
    }

    UNLISTED_MASTER {
        problem sentence!("problem-unlisted-master", "redis-cli misses a replica's master.");
        follows [Absent, LoopbackListed];
        follows if is_lost_master(why) || is_new_id(why);
        cause MASTER_SILENT: sentence!("cause-master-silent", "The master does not answer.");
        sign Error(
            &[ErrorKind::UnlistedMaster],
            warning(Problem::UNLISTED_MASTER, "which-replica-takes-over")
                .likely(Cause::MASTER_SILENT)
                .ask(ASK_NODES),
        );
    }

    KEY_TWICE {
        problem sentence!("problem-key-twice", "A key cannot be moved or restored.");
        explains [SLOT_OPEN];
        cause KEY_TWICE: sentence!("cause-key-twice", "The target already has a key of this name.");
        advice KEY_TWICE: sentence!("advice-key-twice",
            "Compare the two values. MIGRATE with REPLACE keeps the source's value, and deletes \
             the other.");
        sign Error(
            &[ErrorKind::BusyKey],
            warning(Problem::KEY_TWICE, "open-slots")
                .certain(Cause::KEY_TWICE)
                .advice(Advice::KEY_TWICE),
        );
    }

    MIGRATE_FAILED {
        problem sentence!("problem-migrate", "MIGRATE has failed, so a slot is open.");
        explains [SLOT_OPEN];
        follows [SlotOpen];
        cause MIGRATE_TIMEOUT: sentence!("cause-migrate",
            "A key is too large for the timeout, or the source cannot reach the target.");
        cause MIGRATE_NO_AUTH: sentence!("cause-migrate-auth",
            "The target wants a password, and MIGRATE has sent none.");
        cause TARGET_NOT_READY: sentence!("cause-target-not-ready",
            "The target's cluster state is fail. A node that was just added needs a few seconds to \
             learn all slots.");
        cause TRIB_GEM: sentence!("cause-trib-gem",
            "redis-trib.rb does not work with version 4 of the Ruby gem redis: it sends CLIENT in \
             place of MIGRATE. Each new reshard with it fails again.");
        advice MIGRATE: sentence!("advice-migrate",
            "Move the remaining keys with MIGRATE and a longer timeout, and then change the owner. \
             Do not use redis-cli --cluster fix, which can lose keys on Redis 8.8 and Valkey. On \
             Valkey 9, move the keys of every database, or the source deletes the rest.");
        advice MIGRATE_AUTH: sentence!("advice-migrate-auth",
            "Send MIGRATE again with AUTH and the target's password, or with AUTH2 and a user. The \
             keys are still on the source.");
        advice AWAIT_TARGET: sentence!("advice-await-target",
            "The slot that was being moved is open. Wait until the target has cluster_state:ok. \
             Then move the slot's keys with MIGRATE, and change its owner. With the tables of the \
             nodes, the report has the commands.");
        advice TRIB_GEM: sentence!("advice-trib-gem",
            "Finish the move of the open slot first, with MIGRATE. Then use redis-cli --cluster, \
             or the gem redis 3.3.5. Do not start with fix, which can lose keys on Redis 8.8 and \
             Valkey.");
        const MIGRATE_FAILED: Symptom = warning(Problem::MIGRATE_FAILED, "open-slots");
        sign Error(
            &[ErrorKind::MigrateIoError],
            MIGRATE_FAILED.possible(Cause::MIGRATE_TIMEOUT).advice(Advice::MIGRATE).ask(ASK_NODES),
        );
        sign Error(
            &[ErrorKind::MigrateNoAuth],
            MIGRATE_FAILED.certain(Cause::MIGRATE_NO_AUTH).advice(Advice::MIGRATE_AUTH),
        );
        sign Error(
            &[ErrorKind::MigrateTargetDown],
            MIGRATE_FAILED
                .likely(Cause::TARGET_NOT_READY)
                .advice(Advice::AWAIT_TARGET)
                .ask(ASK_NODES),
        );
        sign Error(
            &[ErrorKind::TribSyntax],
            MIGRATE_FAILED.certain(Cause::TRIB_GEM).advice(Advice::TRIB_GEM),
        );
    }
}
