//! Full resyncs that fail, that were avoidable, or that have deleted a replica's data.

use hashslot_diagnosis::Advice as WhyAdvice;
use hashslot_diagnosis::problem::{EmptiedByMaster, ReplicaDropped, ReplicationDown};

use super::*;
use crate::symptoms::evidence::Kind::*;

records! {
    |Terms { node, peer, named_node: replica, .. }, root, effect, why|

    COPYING {
        problem ReplicationDown::describe_copying(node, peer);
        explains [READS_REFUSED, WRITES_REFUSED, LOADING];
        sign Info(
            &[("master_link_status", Is("down")), ("master_sync_in_progress", Is("1"))],
            risk(Problem::COPYING, "endless-resync").ask((
                |_| message!("If sync_full keeps growing, the copy never ends."),
                Peer("INFO stats"),
            )),
        );
    }

    DROPPED {
        problem match replica {
            Some(node) => ReplicaDropped::describe(node, peer.initial()),
            None => ReplicaDropped::describe_unnamed(peer.initial()),
        };
        explains [READS_REFUSED, WRITES_REFUSED, LOADING];
        advice BIG_WRITE: ReplicaDropped::prevention();
        const DROPPED: Symptom =
            warning(Problem::DROPPED, "endless-resync").advice(Advice::BIG_WRITE);
    }

    DROPPED_LOADING {
        problem sentence!("problem-dropped-loading",
            "{node} has dropped a replica soon after a full copy.", node = node.initial());
        cause SLOW_LOAD: sentence!("cause-slow-load",
            "The replica needs longer than repl-timeout to load the copy.");
        const SLOW_LOAD: Symptom = warning(Problem::DROPPED_LOADING, "endless-resync")
            .topic(Problem::LINK_TIMEOUTS)
            .likely(Cause::SLOW_LOAD)
            .advice(Advice::REPL_TIMEOUT)
            .ask((
                |_| message!("Compare this with the time of the load in the replica's log."),
                Node("CONFIG GET repl-timeout"),
            ));
    }

    CLIENT_DROPPED {
        problem sentence!("problem-client-dropped",
            "{node} has dropped a client whose output buffer was full.", node = node.initial());
        explains [CONNECTION_CLOSED];
        cause CLIENT_BUFFER: sentence!("cause-client-buffer",
            "The client's unread replies or messages have reached client-output-buffer-limit.");
        advice CLIENT_BUFFER: sentence!("advice-client-buffer",
            "Let the client read faster or ask for less, or raise the limit of its class.");
        const SLOW_READER: Symptom = warning(Problem::CLIENT_DROPPED, "clients-in-production")
            .certain(Cause::CLIENT_BUFFER)
            .advice(Advice::CLIENT_BUFFER);
    }

    EMPTIED {
        problem EmptiedByMaster::describe(node.initial(), peer, message!("all its keys"));
        cause NO_PERSISTENCE: sentence!("cause-no-persistence",
            "{peer} has restarted, and had no data on its disk.", peer = peer.initial());
        advice EMPTY_MASTER: WhyAdvice::KeepData.sentence();
        const EMPTIED: Symptom = loss(Problem::EMPTIED, "restart-and-persistence")
            .likely(Cause::NO_PERSISTENCE)
            .advice(Advice::EMPTY_MASTER)
            .ask(ASK_MASTER_LOG);
    }

    COPY_NOT_SENT {
        problem sentence!("problem-copy-not-sent",
            "{node} has not delivered a full copy to a replica.", node = node.initial());
        cause DISK_OR_MEMORY: sentence!("cause-misconf",
            "Its disk is full, it may not write to its dir, or memory is too short for a fork.");
        cause COPY_DROPPED: sentence!("cause-copy-broken",
            "The replica is lost during each full copy. The copy takes longer than repl-timeout, \
             or the replica runs out of memory.");
        const UNDELIVERED: Symptom = warning(Problem::COPY_NOT_SENT, "endless-resync")
            .topic(Problem::REPLICATION_DOWN)
            .common()
            .ask((
                |_| message!("This shows whether its snapshots fail."),
                Node("INFO persistence"),
            ));
        const NOT_SENT: Alternatives = Alternatives {
            ends: &[ReplicaSynced, Exit],
            rules: &[rule(
                &[CopyNotSent],
                UNDELIVERED.possible(Cause::DISK_OR_MEMORY).or(&[Cause::LINK_TIMEOUTS]),
            )],
        };
    }

    BACKLOG_MISSED {
        problem sentence!("problem-backlog",
            "Replicas of {node} have needed a full copy after a break.", node);
        cause BACKLOG_TOO_SHORT: sentence!("cause-backlog",
            "The backlog no longer had the writes that they had missed.");
        advice BACKLOG: sentence!("advice-backlog",
            "Raise repl-backlog-size to the writes of a few minutes.");
        sign Log(
            rule(
                &[BacklogMissed],
                risk(Problem::BACKLOG_MISSED, "a-server-comes-back")
                    .certain(Cause::BACKLOG_TOO_SHORT)
                    .advice(Advice::BACKLOG),
            )
            .times(2),
        );
    }
}
