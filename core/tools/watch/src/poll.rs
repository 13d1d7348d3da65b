//! The input of the model: the replies of the nodes to one round of commands.

use hashslot_base::NodeId;
use hashslot_report::Container;
use serde::{Deserialize, Serialize};

use crate::info::Info;

/// The text of a reply, or the error that the server has sent in its place.
pub type Reply = Result<String, String>;

/// One round of polling. A recording has one of them on each line, as JSON.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Poll {
    /// The start of the round, in Unix milliseconds.
    pub time_ms: u64,
    /// The nodes that the poller knows.
    pub nodes: Vec<NodePoll>,
}

/// One node's part of a [`Poll`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodePoll {
    /// The node id.
    pub id: NodeId,
    /// The name of the node's Compose service or container.
    pub name: Option<String>,
    /// The node's container, if the poller asks Docker and the container still exists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub container: Option<Container>,
    /// The node's port in the lesson that is being replayed.
    pub lesson_port: Option<u16>,
    /// The `HOST:PORT` at which the poller has reached the node, which may announce another.
    pub address: Option<String>,
    /// The outcome of asking the node.
    pub answer: Answer,
}

/// The outcome of asking one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// The reply is late, but not yet overdue. The node keeps its last state.
    Pending,
    /// There is no connection, or no reply in time.
    Silent,
    /// The node has rejected the connection, the login or the request for its id.
    Refused(String),
    /// The node has replied.
    Replied(Replies),
}

/// The replies of one node, in the order of the commands; `None` for one that was not sent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replies {
    /// The reply to INFO.
    pub info: Option<Reply>,
    /// The reply to CLUSTER NODES.
    pub table: Option<Reply>,
    /// The reply to CLUSTER INFO.
    pub cluster_info: Option<Reply>,
    /// The names and values in the reply to `CONFIG GET cluster-*`.
    pub settings: Option<Result<Vec<(String, String)>, String>>,
}

impl Poll {
    /// Drops the INFO fields that nothing reads, which makes a recording much smaller.
    pub fn trim(&mut self) {
        for node in &mut self.nodes {
            let Answer::Replied(replies) = &mut node.answer else { continue };
            for text in replies.info.iter_mut().chain(&mut replies.cluster_info).flatten() {
                *text = Info::read(text).text().to_owned();
            }
        }
    }
}

impl Replies {
    /// Each command that was sent, with its error if it has failed.
    pub(crate) fn outcomes(&self) -> impl Iterator<Item = (Command, Option<&String>)> {
        fn error<T>(reply: &Option<Result<T, String>>) -> Option<Option<&String>> {
            reply.as_ref().map(|reply| reply.as_ref().err())
        }
        let outcomes = [
            (Command::Info, error(&self.info)),
            (Command::ClusterNodes, error(&self.table)),
            (Command::ClusterInfo, error(&self.cluster_info)),
            (Command::ConfigGet, error(&self.settings)),
        ];
        outcomes.into_iter().filter_map(|(command, outcome)| Some((command, outcome?)))
    }
}

/// A command that a node may refuse.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Command {
    Auth,
    Info,
    ClusterNodes,
    ClusterInfo,
    ConfigGet,
}
