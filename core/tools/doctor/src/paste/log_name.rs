//! Generated display names for pasted logs that have no label, or share one.

use hashslot_message::{Message, ToArg, message};

/// The parts of a log's name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LogName {
    /// The container, pod, host or file; empty if the text has none.
    pub(crate) label: String,
    /// The server's identity from its own log lines; set only if `label` is empty or ambiguous.
    pub(crate) server: Option<Server>,
    /// The 1-based position among the logs with this label and server.
    pub(crate) ordinal: usize,
}

/// The identity of a server according to its own log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Server {
    Port(u16),
    Process(u32),
}

impl LogName {
    /// Whether the display name is just `label`, with no server or ordinal added.
    pub(super) fn is_label(&self) -> bool {
        !self.label.is_empty() && self.server.is_none() && self.ordinal == 1
    }

    /// The name, such as `redis.log, port 7000`.
    pub(crate) fn message(&self) -> Message {
        let server = self.server.map(|server| match server {
            Server::Port(port) => message!("port {port}", port = u32::from(port)),
            Server::Process(pid) => message!("process {pid}", pid),
        });
        self.numbered(match (self.label.as_str(), server) {
            ("", None) => message!("the log"),
            ("", Some(server)) => server,
            (label, None) => Message::verbatim(label),
            (label, Some(server)) => message!("{label}, {server}", label, server),
        })
    }

    /// Adds the ordinal to `name`, unless it is 1.
    pub(crate) fn numbered(&self, name: impl ToArg) -> Message {
        match self.ordinal {
            1 => message!("{name}", name),
            ordinal => message!("{name} ({ordinal})", name, ordinal),
        }
    }
}
