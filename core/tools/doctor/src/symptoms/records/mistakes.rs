//! Mistakes in a typed command or in a node's files, as beginners make them.

use super::*;

records! {
    |Terms { node, .. }, root, effect, why|

    BAD_ARGUMENTS {
        problem sentence!("problem-bad-arguments", "A command has wrong arguments.");
        explains [CLUSTER_DOWN, UNASSIGNED, ALONE] if root.has_cause(SLOT_CAUSES);
        cause ADDRESS_FORMAT: sentence!("cause-address-format",
            "An address is not written as HOST:PORT.");
        cause BAD_OPTION: sentence!("cause-bad-option",
            "redis-cli does not know an option or subcommand, or its value is missing.");
        cause WRONG_ARITY: sentence!("cause-wrong-arity", "It has too few or too many.");
        cause BAD_SYNTAX: sentence!("cause-bad-syntax",
            "The server does not accept its options. The second word of a value without quotes \
             counts as one.");
        cause CLUSTER_WORD_MISSING: sentence!("cause-cluster-word-missing",
            "The word CLUSTER is missing before it.");
        cause ADDRESS_AS_ID: sentence!("cause-address-as-id",
            "It needs the id of a node, and has got an address.");
        cause BAD_SLOT: sentence!("cause-bad-slot", "A slot is not a number from 0 to 16383.");
        cause SLOT_BRACES: sentence!("cause-slot-braces",
            "Only a shell such as bash expands a range in braces. The prompt of redis-cli does \
             not.");
        advice USAGE: sentence!("advice-usage",
            "Compare it with redis-cli --cluster help, or with help COMMAND at the prompt of \
             redis-cli. Spaces separate the addresses of create, and the host and the port of \
             CLUSTER MEET.");
        advice USE_ID: sentence!("advice-use-id",
            "The id is the first word of the node's line in CLUSTER NODES.");
        advice SLOT_RANGE: sentence!("advice-slot-range",
            "Since Redis 7.0, CLUSTER ADDSLOTSRANGE 0 5000 assigns a range.");
        const SLOT_CAUSES: &[Cause] = &[Cause::BAD_SLOT, Cause::SLOT_BRACES];
        const BAD_ARGUMENTS: Symptom =
            warning(Problem::BAD_ARGUMENTS, "troubleshooting").advice(Advice::USAGE);
        sign Error(&[ErrorKind::AddressFormat], BAD_ARGUMENTS.certain(Cause::ADDRESS_FORMAT));
        sign Error(&[ErrorKind::BadOption], BAD_ARGUMENTS.certain(Cause::BAD_OPTION));
        sign Error(&[ErrorKind::WrongArity], BAD_ARGUMENTS.certain(Cause::WRONG_ARITY));
        sign Error(&[ErrorKind::BadSyntax], BAD_ARGUMENTS.certain(Cause::BAD_SYNTAX));
        sign Error(
            &[ErrorKind::ClusterWordMissing],
            BAD_ARGUMENTS.certain(Cause::CLUSTER_WORD_MISSING),
        );
        sign Error(
            &[ErrorKind::AddressAsId],
            BAD_ARGUMENTS.certain(Cause::ADDRESS_AS_ID).advice(Advice::USE_ID),
        );
        sign Error(
            &[ErrorKind::BadSlot],
            BAD_ARGUMENTS.certain(Cause::BAD_SLOT).advice(Advice::SLOT_RANGE),
        );
    }

    NO_SLOT_MOVED {
        problem sentence!("problem-no-slot-moved", "redis-cli moves no slot.");
        explains if effect.has_cause(&[Cause::NO_SOURCE]);
        cause TARGET_AS_SOURCE: sentence!("cause-target-as-source",
            "The receiving node was also named as the source.");
        cause NO_SOURCE: sentence!("cause-no-source", "No valid source node was named.");
        cause RESHARD_REPLICA: sentence!("cause-reshard-replica",
            "The id is that of a replica. Only masters have slots.");
        cause RESHARD_STRANGER: sentence!("cause-reshard-stranger",
            "No node of the cluster has this id. The node was not added, or the id is mistyped.");
        cause EMPTY_MASTER_SKIPPED: sentence!("cause-empty-master-skipped",
            "A rebalance leaves out the masters that have no slots.");
        cause ALREADY_EVEN: sentence!("cause-already-even", "The slots are already shared evenly.");
        advice MASTER_ID: sentence!("advice-master-id",
            "Copy the whole id from a line that starts with M:. A new node needs add-node first.");
        advice NAME_SOURCES: sentence!("advice-name-sources",
            "As the source, type all, or the id of each master that gives slots and then done.");
        advice USE_EMPTY_MASTERS: sentence!("advice-use-empty-masters",
            "To give slots to a new master, add --cluster-use-empty-masters.");
        const NO_SLOT_MOVED: Symptom = warning(Problem::NO_SLOT_MOVED, "growing-and-shrinking");
        const BAD_RESHARD_NODE: Symptom = NO_SLOT_MOVED.advice(Advice::MASTER_ID).ask(ASK_NODES);
        const EMPTY_MASTER_SKIPPED: Symptom = NO_SLOT_MOVED
            .possible(Cause::EMPTY_MASTER_SKIPPED)
            .or(&[Cause::ALREADY_EVEN])
            .advice(Advice::USE_EMPTY_MASTERS)
            .ask(ASK_NODES);
        const BAD_SOURCE: Symptom = NO_SLOT_MOVED.advice(Advice::NAME_SOURCES);
        sign Error(&[ErrorKind::TargetAsSource], BAD_SOURCE.certain(Cause::TARGET_AS_SOURCE));
        sign Error(&[ErrorKind::NoSource], BAD_SOURCE.certain(Cause::NO_SOURCE));
    }

    NOT_CREATED {
        problem sentence!("problem-not-created", "The cluster is not created.");
        explains [CLUSTER_DOWN, UNASSIGNED, ALONE];
        cause NOT_CONFIRMED: sentence!("cause-not-confirmed",
            "redis-cli has only shown its plan. Any answer but yes, even y, ends it silently.");
        advice CONFIRM: sentence!("advice-confirm",
            "Run create again, and type the whole word yes.");
        const NOT_CONFIRMED: Symptom = outage(Problem::NOT_CREATED, "troubleshooting")
            .likely(Cause::NOT_CONFIRMED)
            .advice(Advice::CONFIRM)
            .ask(ASK_NODES);
    }

    FORGOTTEN_CLUSTER {
        problem sentence!("problem-forgotten-cluster",
            "{node} has a new id, and has forgotten its cluster.", node = node.initial());
        explains if effect.has_cause(&[Cause::NO_OWN_ADDRESS, Cause::ALONE]);
        cause OWN_CONF_LOST: sentence!("cause-own-conf-lost",
            "It has started without its nodes.conf, as in another directory or a new container.");
        advice OLD_DIRECTORY: sentence!("advice-old-directory",
            "Stop it, and start it in the directory that has its old nodes.conf and its data. A \
             master that starts without its data also empties its replicas.");
        const FORGOTTEN_CLUSTER: Symptom = outage(Problem::FORGOTTEN_CLUSTER, "troubleshooting")
            .likely(Cause::OWN_CONF_LOST)
            .advice(Advice::OLD_DIRECTORY)
            .ask((|_| message!("This shows its present directory."), Node("CONFIG GET dir")));
    }

    FILE_REFUSED {
        problem sentence!("problem-file-refused", "A server may not start with this file.");
        cause TRAILING_COMMENT: sentence!("cause-trailing-comment",
            "Redis refuses a comment after a value: it reads the comment as further arguments.");
        cause OTHER_SHARD_ID: sentence!("cause-other-shard-id",
            "A replica has another shard id than its master. Valkey 8.1.1 aborts on that.");
        advice OWN_LINE: sentence!("advice-own-line", "Put each comment on a line of its own.");
        advice SAME_SHARD_ID: sentence!("advice-same-shard-id",
            "While the node is stopped, copy the file. Then give the replica's line the shard-id \
             of its master.");
        const FILE_REFUSED: Symptom =
            outage(Problem::FILE_REFUSED, "troubleshooting").ask(ASK_LOG);
        const TRAILING_COMMENT: Symptom =
            FILE_REFUSED.likely(Cause::TRAILING_COMMENT).advice(Advice::OWN_LINE);
        const OTHER_SHARD_ID: Symptom =
            FILE_REFUSED.as_warning().likely(Cause::OTHER_SHARD_ID).advice(Advice::SAME_SHARD_ID);
    }
}
