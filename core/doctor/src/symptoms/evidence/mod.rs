//! The typed evidence of a paste: log events, INFO fields, settings and client errors.
//!
//! These readers classify lines and identify the nodes in them. Only `rules` draws conclusions.

mod errors;
mod info;
mod log_line;
mod log_messages;
mod logs;
mod settings;
mod subject;

pub use errors::{ClientError, ErrorKind};
pub use info::InfoReply;
pub use log_line::Line;
pub use log_messages::Kind;
pub use logs::{Event, Events, History, Instance, Role, reason_or_none};
pub use settings::Settings;
pub use subject::{Subject, number_after};

use crate::Paste;

/// The evidence of one paste, other than its tables of nodes.
pub struct Evidence<'a> {
    pub(super) logs: Vec<History<'a>>,
    pub(super) infos: Vec<InfoReply<'a>>,
    pub(super) settings: Vec<Settings<'a>>,
    pub(super) errors: Vec<ClientError<'a>>,
    /// Whether the paste has a table that lists all nodes.
    pub(super) has_whole_table: bool,
}

impl Evidence<'_> {
    /// Classifies the lines of `paste`.
    pub fn read(paste: &Paste) -> Evidence<'_> {
        Evidence {
            logs: History::all(paste),
            infos: paste.infos.iter().map(|info| InfoReply::new(paste, info)).collect(),
            settings: paste.configs.iter().map(Settings).collect(),
            errors: paste.errors.iter().filter_map(ClientError::classify).collect(),
            has_whole_table: paste.tables.iter().any(|table| !table.is_partial),
        }
    }
}
