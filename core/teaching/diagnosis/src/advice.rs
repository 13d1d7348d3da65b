//! Advice: manual steps or prevention that the commands of a repair do not cover.

use hashslot_message::{Arg, Sentence, sentence};
use hashslot_sim::step::Port;

use crate::survival::Scope;

/// A recommendation that goes with a finding.
#[derive(Clone, Debug)]
pub enum Advice {
    /// Nodes should keep their addresses.
    StableAddresses,
    /// SENTINEL RESET should follow the replacement of a Sentinel.
    ResetSentinels,
    /// Two Sentinels are too few.
    ThirdSentinel,
    /// `cluster-replica-validity-factor 0` lets a replica with stale data fail over.
    ValidityFactor,
    /// nodes.conf should survive a restart.
    KeepNodesConf,
    /// The output buffer of replicas should hold the writes of a full resync.
    BufferLimit,
    /// `repl-timeout` should be longer.
    ReplTimeout,
    /// A replica needs the password of its master.
    MasterAuth,
    /// A Sentinel needs the password of its master.
    AuthPass,
    /// A replica should announce an address that the Sentinels reach.
    ReplicaAddress,
    /// This command should not be disabled on servers that Sentinels manage.
    KeepCommand(&'static str),
    /// A master should not start without its data.
    KeepData,
    /// A new cluster needs its slots assigned.
    CreateCluster,
    /// Slots need an owner.
    FixSlots,
    /// A slot migration should be finished before CLUSTER FORGET is sent for this node.
    FinishMoveFirst(Port),
    /// These nodes are still down after the repair.
    BringBack(Vec<Port>),
    /// Each master needs a replica.
    AddReplicas,
    /// `min-replicas-to-write` needs spare replicas.
    MoreReplicas,
    /// The cluster needs a third master.
    AddMasters,
    /// The servers need Sentinels.
    AddSentinels,
    /// The nodes need more machines or zones.
    SpreadNodes(Scope),
    /// The servers and Sentinels need more machines or zones.
    SpreadSentinels(Scope),
    /// Refers the user to Why, the diagnosis of one node, for the reason of a failed failover.
    AskWhy,
    /// Advice specific to one kind of problem, which supplies the sentence.
    Specific(Sentence),
}

impl Advice {
    /// States the advice.
    pub fn sentence(&self) -> Sentence {
        match self {
            Advice::StableAddresses => sentence!(
                "advice-addresses",
                "Give each node an address that survives a restart, or restart only one node at a \
                 time. A replica whose link stays down after the repair needs CLUSTER REPLICATE."
            ),
            Advice::ResetSentinels => sentence!(
                "advice-sentinel-reset",
                "A Sentinel never forgets another one. After you replace one, send SENTINEL RESET \
                 to the others."
            ),
            Advice::ThirdSentinel => sentence!(
                "advice-third-sentinel",
                "One of two Sentinels is no majority. Run at least three, on three machines."
            ),
            Advice::ValidityFactor => sentence!(
                "advice-validity-factor",
                "With cluster-replica-validity-factor 0, a replica takes over even with old data."
            ),
            Advice::KeepNodesConf => sentence!(
                "advice-nodes-conf",
                "Keep nodes.conf on a disk that survives a restart. It contains the node's id."
            ),
            Advice::BufferLimit => sentence!(
                "advice-buffer-limit",
                "The limit must hold all writes that come while a replica copies and loads the \
                 data. The master needs that much free memory."
            ),
            Advice::ReplTimeout => sentence!(
                "advice-repl-timeout",
                "Raise repl-timeout on the replica and on its master."
            ),
            Advice::MasterAuth => sentence!(
                "advice-masterauth",
                "Set masterauth of the replica to the requirepass of its master."
            ),
            Advice::AuthPass => sentence!(
                "advice-auth-pass",
                "Give every Sentinel the password, with SENTINEL SET and auth-pass."
            ),
            Advice::ReplicaAddress => sentence!(
                "advice-replica-address",
                "A replica must announce an address that the Sentinels can reach. They learn a new \
                 address only while the master runs."
            ),
            Advice::KeepCommand(command) => sentence!(
                "advice-keep-command",
                "Give {command} a secret name instead, and tell it to every Sentinel. Until then, \
                 send REPLICAOF to the other servers yourself after a promotion.",
                command
            ),
            Advice::KeepData => sentence!(
                "advice-empty-master",
                "Only a backup has the lost keys now. Keep the data on disk with appendonly yes. \
                 Without it, only a replica that keeps running can save the keys, by taking over \
                 before the empty master starts."
            ),
            Advice::CreateCluster => sentence!(
                "advice-create",
                "For a new cluster, use redis-cli --cluster create. It also assigns the slots."
            ),
            Advice::FixSlots => sentence!(
                "advice-fix",
                "If every master answers and no slot is open, redis-cli --cluster fix can give \
                 these slots an owner. With an open slot it can lose keys: then use CLUSTER \
                 ADDSLOTS on the master that has their keys."
            ),
            Advice::FinishMoveFirst(peer) => sentence!(
                "advice-move-first",
                "Finish the move of the open slot before you send CLUSTER FORGET for {peer}. That \
                 command closes the slot, and clients would not find the keys that have moved.",
                peer
            ),
            Advice::BringBack(nodes) => sentence!(
                "advice-rest",
                "When all slots are served again, also bring back {node}.",
                node = Arg::nodes(nodes.clone())
            ),
            Advice::AddReplicas => sentence!(
                "survival-add-replicas",
                "Give every master a replica on another machine."
            ),
            Advice::MoreReplicas => sentence!(
                "survival-more-replicas",
                "Give every master more replicas than min-replicas-to-write asks for."
            ),
            Advice::AddMasters => sentence!(
                "survival-add-masters",
                "A failover needs a majority of the masters. Use at least three."
            ),
            Advice::AddSentinels => sentence!(
                "survival-add-sentinels",
                "Add three Sentinels, or promote a replica by hand after a loss."
            ),
            Advice::SpreadNodes(scope) => spread_nodes(*scope),
            Advice::SpreadSentinels(scope) => spread_sentinels(*scope),
            Advice::AskWhy => sentence!(
                "survival-ask-why",
                "Play this loss. Then ask why the replica is in its state."
            ),
            Advice::Specific(sentence) => sentence.clone(),
        }
    }
}

fn spread_nodes(scope: Scope) -> Sentence {
    match scope {
        Scope::Node | Scope::Machine => sentence!(
            "survival-spread-nodes",
            "Spread the nodes over three or more machines, with fewer than half of the masters in \
             each."
        ),
        Scope::Zone => sentence!(
            "survival-spread-nodes",
            "Spread the nodes over three or more zones, with fewer than half of the masters in \
             each."
        ),
    }
}

fn spread_sentinels(scope: Scope) -> Sentence {
    match scope {
        Scope::Node | Scope::Machine => sentence!(
            "survival-spread-sentinels",
            "Spread the servers and the Sentinels over three or more machines."
        ),
        Scope::Zone => sentence!(
            "survival-spread-sentinels",
            "Spread the servers and the Sentinels over three or more zones."
        ),
    }
}
