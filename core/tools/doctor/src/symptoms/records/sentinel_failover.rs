//! Failovers by Sentinel, and the reasons why they do not happen.

use hashslot_diagnosis::problem::{MonitoredMasterDown, TooFewSentinels};
use hashslot_diagnosis::{Advice as WhyAdvice, Obstacle};

use super::*;
use crate::symptoms::evidence::Kind::*;

records! {
    |Terms { node, peer, sentinel, named_peer: master, details, .. }, root, effect, why|

    FEW_SENTINELS {
        problem TooFewSentinels::describe(node);
        cause FEW_SENTINELS: sentence!("cause-few-sentinels",
            "Too few of the Sentinels that it knows answer.");
        sign Error(
            &[ErrorKind::NoQuorum],
            warning(Problem::FEW_SENTINELS, "sentinel")
                .certain(Cause::FEW_SENTINELS)
                .advice(Advice::SENTINEL_RESET),
        );
    }

    NO_CANDIDATE {
        problem sentence!("problem-no-candidate", "Sentinel finds no replica to promote.");
        cause NO_CANDIDATE: Obstacle::describe_no_good_replica(peer);
        sign Error(
            &[ErrorKind::NoGoodReplica],
            warning(Problem::NO_CANDIDATE, "sentinel")
                .possible(Cause::NO_CANDIDATE)
                .ask((|_| message!("This shows what it knows of them."), Sentinel("SLAVES"))),
        );
    }

    MONITORED_ABSENT {
        problem match master {
            Some(peer) => MonitoredMasterDown::describe(sentinel, peer),
            None => MonitoredMasterDown::describe_unnamed(sentinel),
        };
        explains [NO_CONNECTION] if root.concerns(&effect.node);
        explains [REPLICATION_DOWN] if misses_master(effect, &root.peer);
        explains if effect.is_unspecific();
        cause NO_GOOD_REPLICA: sentence!("cause-no-good-replica",
            "No replica may take over. Each gives the Sentinel no good answer, has old data or has \
             replica-priority 0, or the Sentinel knows none."),
            explains if is_silent_replica(effect);
        cause NOT_ELECTED: sentence!("cause-not-elected",
            "{node} gets too few votes. A leader needs those of most Sentinels that it has ever \
             known, also of those that are gone.", node = node.initial()),
            explains if is_silent_sentinel(effect);
        cause NOT_PROMOTED: sentence!("cause-not-promoted",
            "The chosen replica does not obey: its SLAVEOF or CONFIG is renamed, or not allowed.");
        cause NO_QUORUM: sentence!("cause-no-quorum",
            "Too few Sentinels agree that the master is down. The others are gone, cannot talk to \
             this one, or still reach the master."),
            explains if is_silent_sentinel(effect);
        cause NEVER_REACHED: sentence!("cause-never-reached",
            "The Sentinel has not reached the master since its own start. The address may be old, \
             or the master may want a password."),
            explains if is_unexplained_outage(effect) && root.doubt() < effect.doubt();
        cause QUORUM_ABOVE: sentence!("cause-quorum-above",
            "The quorum is above the number of Sentinels.");
        cause REPLICAS_LOST: sentence!("cause-no-good-replica",
            "The Sentinel gets no answer from the replicas at the addresses that it knows. They \
             have stopped or have new addresses, or NAT hides their real ones."),
            explains if is_silent_replica(effect);
        cause REPLICAS_STALE: sentence!("cause-replicas-stale",
            "The replicas answer, but have had no link to the master for too long, as without \
             masterauth.");
        cause RESET_WITHOUT_MASTER: sentence!("cause-sentinel-reset",
            "After SENTINEL RESET, the Sentinel knows no replica. It learns of them only from the \
             master, which has not answered since."),
            explains if lacks_replica(root, effect) || is_before_promotion(effect);
        advice AFTER_RESET: sentence!("advice-after-reset",
            "Start the master again, with its data. If it is gone for good, send REPLICAOF NO ONE \
             to one replica. Then let the others replicate it, and every Sentinel monitor it.");
        const MASTER_DOWN: Symptom =
            outage(Problem::MONITORED_ABSENT, "sentinel").common().ask(ASK_QUORUM);
        const NO_GOOD_REPLICA: Symptom =
            MASTER_DOWN.certain(Cause::NO_GOOD_REPLICA).ask(ASK_REPLICAS);
        const NOT_ELECTED: Symptom = MASTER_DOWN
            .likely(Cause::NOT_ELECTED)
            .repair(Action::SentinelFailover)
            .advice(Advice::SENTINEL_RESET);
        const NOT_PROMOTED: Symptom = MASTER_DOWN
            .possible(Cause::NOT_PROMOTED)
            .ask((|_| message!("This shows the replica's role."), Sentinel("SLAVES")));
        const NO_QUORUM: Symptom = MASTER_DOWN
            .possible(Cause::NO_QUORUM)
            .or(&[Cause::SENTINEL_PASSWORD, Cause::QUORUM_ABOVE]);
        const NEVER_REACHED: Symptom = MASTER_DOWN
            .possible(Cause::NEVER_REACHED)
            .advice(Advice::AUTH_PASS)
            .ask((|_| message!("Run this on the Sentinel's machine."), Peer("PING")));
    }

    NO_FAILOVER {
        problem sentence!("problem-no-failover",
            "If {peer} fails, {node} cannot replace it.", peer, node = sentinel);
        cause PASSWORDS_DIFFER: sentence!("cause-passwords-differ",
            "The servers have different passwords. A Sentinel uses one for all, so it takes the \
             others for down."),
            explains if lacks_replica(root, effect) || effect.is(&[Problem::TWO_PASSWORDS]);
        cause QUORUM_TOO_HIGH: Sentence::keyed("obstacle-quorum-too-high",
            plural!(details.sentinels,
            "The quorum is {quorum}, but only one Sentinel is known.",
            "The quorum is {quorum}, but only {count} Sentinels are known.",
            quorum = details.quorum())),
            explains if lacks_votes(effect) || is_before_promotion(effect);
        cause SENTINELS_APART: sentence!("cause-sentinels-apart",
            "There is only one Sentinel, or they have not found each other. They meet through the \
             master, so they must monitor the same one under one name, and have different ids."),
            explains if lacks_votes(effect) || is_before_promotion(effect);
        cause SENTINELS_ABSENT: sentence!("cause-sentinels-absent",
            "Of the {known} Sentinels that it knows, it gets no answer from {absent}. A failover \
             needs the quorum, and the votes of most of them, also of those that are gone.",
            known = details.sentinels, absent = details.absent),
            explains if lacks_votes(effect) || is_before_promotion(effect);
        cause MANY_SENTINELS: sentence!("cause-many-sentinels",
            "It counts {known} Sentinels. If fewer run, the others are old ones that it has not \
             forgotten. A failover needs the votes of most of all {known}.",
            known = details.sentinels),
            explains if lacks_votes(effect) || is_before_promotion(effect);
        cause SENTINELS_WITHOUT_PORT: sentence!("cause-sentinels-without-port",
            "An entry with port 0 is the old id of a Sentinel that was replaced. It never votes, \
             but still counts towards the majority that a failover needs."),
            explains if lacks_votes(effect) || is_before_promotion(effect);
        cause TWO_SENTINELS: sentence!("cause-two-sentinels",
            "There are only two Sentinels. If one fails with the master, the other is no \
             majority."),
            explains if lacks_votes(effect) || is_before_promotion(effect);
        cause SENTINELS_UNREACHABLE: sentence!("cause-sentinels-unreachable",
            "The other Sentinels do not answer it. It has found them through the master, but \
             their port is closed to it: by a firewall, bind, protected mode or a password, or \
             they announce a wrong address."),
            explains if lacks_votes(effect) || is_before_promotion(effect);
        cause NO_KNOWN_REPLICA: sentence!("cause-no-known-replica",
            "It knows no replica. None has connected to the master while the Sentinel was \
             watching."),
            explains if lacks_replica(root, effect) || is_before_promotion(effect);
        cause REPLICAS_DOWN: sentence!("cause-replicas-down",
            "All replicas have stopped, or are cut off."),
            explains if lacks_replica(root, effect) || is_before_promotion(effect);
        cause COMMAND_RENAMED: sentence!("cause-command-renamed",
            "The servers have renamed {command}, and the Sentinels do not know its new name. They \
             need it to monitor or promote a replica.", command = details.value()),
            explains if is_before_promotion(effect) || effect.has_cause(&[Cause::NOT_PROMOTED]);
        cause COMMAND_DISABLED: sentence!("cause-command-disabled",
            "The servers have disabled {command}. The Sentinels need it to monitor or promote a \
             replica.", command = details.value()),
            explains if is_before_promotion(effect) || effect.has_cause(&[Cause::NOT_PROMOTED]);
        advice SENTINEL_RESET: WhyAdvice::ResetSentinels.sentence();
        advice RESET_WITH_MASTER: sentence!("advice-reset-with-master",
            "While the master answers, send SENTINEL RESET to each Sentinel, 30 seconds apart. If \
             the master has stopped, send SENTINEL FAILOVER first.");
        advice SENTINELS_MEET: sentence!("advice-sentinels-meet",
            "Compare sentinel monitor and sentinel myid in the files of all Sentinels.");
        advice SENTINEL_PORT: sentence!("advice-sentinel-port",
            "Open the port of each Sentinel to the others, and give all the same password. \
             SENTINEL RESET does not help.");
        advice THREE_SENTINELS: sentence!("advice-three-sentinels",
            "Run three, on three machines.");
        advice KNOWN_REPLICA: sentence!("advice-known-replica",
            "Give the master a replica, and check that its link is up.");
        advice KEEP_COMMAND: sentence!("advice-keep-command",
            "Give {command} a secret name instead, and tell it to every Sentinel with sentinel \
             rename-command.", command = details.value());
        const NO_FAILOVER: Symptom = warning(Problem::NO_FAILOVER, "sentinel");
        const STALE_SENTINELS: Symptom = NO_FAILOVER.advice(Advice::SENTINEL_RESET).ask(ASK_QUORUM);
        const LONE_SENTINEL: Symptom = NO_FAILOVER
            .likely(Cause::SENTINELS_APART)
            .or(&[Cause::QUORUM_TOO_HIGH])
            .advice(Advice::SENTINELS_MEET)
            .ask(ASK_QUORUM);
        const NO_KNOWN_REPLICA: Symptom =
            NO_FAILOVER.likely(Cause::NO_KNOWN_REPLICA).advice(Advice::KNOWN_REPLICA).ask((
                |_| message!("Send this to each replica. It shows whom it follows."),
                Node("INFO replication"),
            ));
        const REPLICAS_DOWN: Symptom = NO_FAILOVER
            .possible(Cause::REPLICAS_DOWN)
            .or(&[Cause::REPLICA_BEHIND_PROXY, Cause::SENTINEL_PASSWORD])
            .advice(Advice::REPLICA_ANNOUNCE)
            .ask(ASK_REPLICAS);
        const ASK_QUORUM: Ask =
            (|_| message!("This counts the Sentinels that can vote."), Sentinel("CKQUORUM"));
        const ASK_REPLICAS: Ask = (
            |_| message!("This shows what the Sentinel knows of the replicas."),
            Sentinel("SLAVES"),
        );
        const PEERS_UNREACHABLE: Symptom =
            NO_FAILOVER.likely(Cause::SENTINELS_UNREACHABLE).advice(Advice::SENTINEL_PORT).ask((
                |_| message!("Run this on this Sentinel's machine, for another Sentinel."),
                SeedNode("PING"),
            ));
    }

    NEVER_AGREED {
        problem sentence!("problem-never-agreed",
            "{peer} did not answer for a while, and the Sentinels did not start a failover.",
            peer = peer.initial());
        const NEVER_AGREED: Symptom = warning(Problem::NEVER_AGREED, "sentinel")
            .possible(Cause::NO_QUORUM)
            .or(&[Cause::SENTINELS_APART, Cause::QUORUM_ABOVE])
            .advice(Advice::SENTINELS_MEET)
            .ask(ASK_QUORUM);
    }

    RECONF_TIMEOUT {
        problem sentence!("problem-reconf-timeout",
            "After a failover, some replicas have not followed the new master in time.");
        advice RECONF: sentence!("advice-reconf",
            "Check their links. If a full copy takes long, raise failover-timeout.");
        sign Open(Alternatives {
            ends: &[],
            rules: &[rule(
                &[ReconfTimeout],
                warning(Problem::RECONF_TIMEOUT, "sentinel").advice(Advice::RECONF),
            )],
        });
    }

    SWITCHED {
        problem match master {
            Some(peer) => sentence!("problem-switched",
                "The master {peer} stopped answering, and {new} has replaced it.",
                peer, new = details.successor()),
            None => sentence!("problem-switched",
                "The master stopped answering, and {new} has replaced it.",
                new = details.successor()),
        };
        explains [NO_CONNECTION] if root.concerns(&effect.node);
        explains [INSTANCE_DOWN] if root.peer == effect.peer;
        explains if effect.is_unspecific();
        const SWITCHED: Symptom = warning(Problem::SWITCHED, "sentinel").ask(ASK_OLD_MASTER_LOG);
    }
}
