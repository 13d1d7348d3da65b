//! The values that fill a symptom's message templates, with fallback phrases for unknown ones.

use hashslot_base::NodeId;
use hashslot_message::{Arg, Message, ToArg, message, plural};

use super::evidence::{Subject, reason_or_none};
use super::noun::Noun;

/// The nodes and values that fill the sentences of one occurrence of a symptom.
pub struct Terms<'a> {
    /// The node with the problem.
    pub node: Noun,
    /// The other node, which is usually the master of `node`.
    pub peer: Noun,
    /// `node`, in a sentence in which it is a Sentinel.
    pub sentinel: Noun,
    /// `node`, if the text identifies it.
    pub named_node: Option<&'a Noun>,
    /// `peer`, if the text identifies it.
    pub named_peer: Option<&'a Noun>,
    pub details: &'a Details,
}

impl<'a> Terms<'a> {
    pub fn new(node: &'a Subject, peer: &'a Subject, details: &'a Details) -> Terms<'a> {
        Terms {
            node: node.name.clone().unwrap_or_else(Noun::the_node),
            peer: peer.name.clone().unwrap_or_else(Noun::the_master),
            sentinel: node.name.clone().unwrap_or_else(Noun::sentinel),
            named_node: node.name.as_ref(),
            named_peer: peer.name.as_ref(),
            details,
        }
    }
}

/// The values extracted from the lines that show a symptom. `None` stands for an unknown value.
#[derive(Clone, Default)]
pub struct Details {
    /// The text of `strerror` in the last log message.
    pub reason: Option<String>,
    /// The number of log messages that show the problem.
    pub times: usize,
    pub unassigned_slots: Option<u64>,
    pub failed_slots: u64,
    /// The number of nodes that are marked as FAIL.
    pub failed_nodes: usize,
    /// The time from the first of those marks to the last, if it is short.
    pub burst_ms: Option<u64>,
    /// The duration of the last fork.
    pub fork_ms: u64,
    /// The votes that a replica has got in its last election.
    pub votes: Option<u64>,
    /// The votes that the replica needs to win an election.
    pub quorum: Option<u64>,
    /// The size of the output buffer at its overflow.
    pub buffer_bytes: Option<u64>,
    /// Whether the server calls a replica `slave`, as it does before Redis 5.
    pub says_slave: bool,
    /// The server's name and version, such as `Redis 7.0.15`.
    pub server: Option<String>,
    /// The RDB format that the server has refused.
    pub rdb_format: Option<u64>,
    /// The id and address of a replica's master, according to the replica's CLUSTER NODES.
    pub listed_master: Option<(NodeId, Noun)>,
    /// The name under which a Sentinel monitors the master.
    pub master_name: Option<String>,
    /// The node that a Sentinel has promoted.
    pub successor: Option<Noun>,
    pub is_peer_sentinel: bool,
    /// The number of Sentinels that a Sentinel knows, itself included.
    pub sentinels: u64,
    /// How many of `sentinels` do not answer.
    pub absent: u64,
    /// An address or the name of a command.
    pub value: Option<String>,
}

impl Details {
    /// The name under which a Sentinel monitors the master, or a sample name if it is unknown.
    pub fn master_name(&self) -> &str {
        self.master_name.as_deref().unwrap_or("NAME")
    }

    pub fn reason(&self) -> Arg {
        reason_or_none(self.reason.as_deref())
    }

    pub fn unassigned_slots(&self) -> Message {
        self.unassigned_slots.map_or_else(|| message!("some slots"), slot_count)
    }

    pub fn votes(&self) -> Arg {
        or_phrase(self.votes, message!("too few votes"))
    }

    pub fn quorum(&self) -> Arg {
        or_phrase(self.quorum, message!("those of most masters"))
    }

    pub fn buffer_limit(&self) -> Arg {
        or_phrase(self.buffer_bytes.map(Arg::Bytes), message!("its limit"))
    }

    pub fn server(&self) -> Arg {
        or_phrase(self.server.as_ref(), message!("a version"))
    }

    pub fn rdb_format(&self) -> Message {
        match self.rdb_format {
            Some(number) => message!("RDB format {number}", number),
            None => message!("another RDB format"),
        }
    }

    pub fn listed_address(&self) -> Arg {
        let address = self.listed_master.as_ref().map(|(_, address)| address);
        or_phrase(address, message!("another address"))
    }

    pub fn value(&self) -> Arg {
        or_phrase(self.value.as_ref(), message!("(unnamed)"))
    }

    pub fn successor(&self) -> Arg {
        or_phrase(self.successor.as_ref(), message!("a replica"))
    }
}

pub fn slot_count(count: u64) -> Message {
    plural!(count, "{count} slot", "{count} slots")
}

fn or_phrase(value: Option<impl ToArg>, phrase: Message) -> Arg {
    value.map_or_else(|| phrase.to_arg(), |value| value.to_arg())
}
