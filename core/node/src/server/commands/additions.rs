//! Commands that only some server versions have, or that differ between versions.
//!
//! A profile selects the command tables of its version. Their entries take precedence over the
//! common tables.

use bytes::Bytes;
use hashslot_store::{NEWER, Row, Spec};

use super::{Command, ServerRow, client};

const SINCE_7_2: &[&[ServerRow]] = &[client::SINCE_7_2];

/// The extra command tables of one server version.
#[derive(Clone, Copy)]
pub struct Additions {
    data: &'static [&'static [Row]],
    server: &'static [&'static [ServerRow]],
}

/// Compares the tables by address.
impl PartialEq for Additions {
    fn eq(&self, other: &Additions) -> bool {
        std::ptr::eq(self.data, other.data) && std::ptr::eq(self.server, other.server)
    }
}

impl Eq for Additions {}

impl Additions {
    pub const NONE: Additions = Additions { data: &[], server: &[] };
    pub const REDIS_8_0: Additions = Additions { data: NEWER[0], server: SINCE_7_2 };
    pub const VALKEY_8_1: Additions = Additions { data: NEWER[1], server: SINCE_7_2 };
    pub const VALKEY_9: Additions = Additions { data: NEWER[2], server: SINCE_7_2 };

    /// Iterates over the data commands.
    pub fn rows(self) -> impl Iterator<Item = &'static Row> {
        self.data.iter().copied().flatten()
    }

    fn server_rows(self) -> impl Iterator<Item = &'static ServerRow> {
        self.server.iter().copied().flatten()
    }

    pub fn specs(self) -> impl Iterator<Item = &'static Spec> {
        let of_data = self.rows().map(|row| &row.spec);
        of_data.chain(self.server_rows().map(|row| &row.spec))
    }

    /// Looks up the data command named by `call`.
    pub fn row(self, call: &[Bytes]) -> Option<&'static Row> {
        self.rows().find(|row| is_meant(&row.spec, call))
    }

    pub(in crate::server) fn find(self, call: &[Bytes]) -> Option<Command> {
        let of_server = || self.server_rows().find(|row| is_meant(&row.spec, call));
        self.row(call).map(Command::Data).or_else(|| of_server().map(Command::Server))
    }
}

/// Whether `call` names the command or subcommand `spec`, ignoring case.
pub fn is_meant(spec: &Spec, call: &[Bytes]) -> bool {
    let mut words = spec.name.split('|');
    words.all({
        let mut said = call.iter();
        move |word| said.next().is_some_and(|said| said.eq_ignore_ascii_case(word.as_bytes()))
    })
}
