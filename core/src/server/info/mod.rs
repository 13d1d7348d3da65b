//! INFO: what a server says of itself, section by section.
//!
//! The rule (Redis 7.0, `server.c: infoCommand, genInfoSectionDict, genRedisInfoString`): sections
//! are named in any number and case; `default`, `all` and `everything` stand for several, and so
//! does nothing. What is named is given once, in the order of the server; what is not known gives
//! nothing. How we differ: processor time and the allocator are not modelled, so these numbers are
//! constants or derived from the keys; see each file.

mod gauges;
mod memory;
mod persistence;
mod process;
mod replication;
mod stats;

use bytes::Bytes;
pub use gauges::Gauges;

use crate::data::Reply;
use crate::server::{Mode, Server};

/// The lines of a section as they are written.
pub(super) struct Lines(String);

impl Lines {
    fn line(&mut self, name: &str, value: impl std::fmt::Display) {
        self.text(&format!("{name}:{value}\r\n"));
    }

    /// Lines of what is always zero here; spaces part their names.
    fn zeros(&mut self, names: &str) {
        names.split(' ').for_each(|name| self.line(name, 0));
    }

    fn text(&mut self, text: &str) {
        self.0.push_str(text);
    }
}

struct Section {
    /// Its name, but for the case.
    title: &'static str,
    asked: Asked,
    write: fn(&Server, &dyn Mode, &mut Lines),
}

/// By which general word a section is meant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Asked {
    ByDefault,
    WithAll,
}

const SECTIONS: &[Section] = &[
    Section { title: "Server", asked: Asked::ByDefault, write: process::server },
    Section { title: "Clients", asked: Asked::ByDefault, write: process::clients },
    Section { title: "Memory", asked: Asked::ByDefault, write: memory::memory },
    Section { title: "Persistence", asked: Asked::ByDefault, write: persistence::persistence },
    Section { title: "Stats", asked: Asked::ByDefault, write: stats::stats },
    Section { title: "Replication", asked: Asked::ByDefault, write: replication::replication },
    Section { title: "CPU", asked: Asked::ByDefault, write: process::cpu },
    Section { title: "Modules", asked: Asked::ByDefault, write: |_, _, _| {} },
    Section { title: "Commandstats", asked: Asked::WithAll, write: stats::commands },
    Section { title: "Errorstats", asked: Asked::ByDefault, write: stats::errors },
    Section { title: "Latencystats", asked: Asked::WithAll, write: stats::latencies },
    Section { title: "Cluster", asked: Asked::ByDefault, write: process::cluster },
    Section { title: "Keyspace", asked: Asked::ByDefault, write: stats::keyspace },
];

impl Section {
    fn is_meant_by(&self, word: &[u8]) -> bool {
        let is = |name: &str| word.eq_ignore_ascii_case(name.as_bytes());
        let by_default = self.asked == Asked::ByDefault;
        is(self.title) || is("all") || is("everything") || (by_default && is("default"))
    }
}

/// The sections that are named; `words` are the arguments after INFO.
pub(in crate::server) fn server_info(server: &Server, mode: &dyn Mode, words: &[Bytes]) -> Reply {
    let default = [Bytes::from_static(b"default")];
    Reply::verbatim(info_text(server, mode, if words.is_empty() { &default } else { words }))
}

/// The text of the sections that these words mean.
pub fn info_text(server: &Server, mode: &dyn Mode, words: &[Bytes]) -> String {
    let mut lines = Lines(String::new());
    for section in SECTIONS.iter().filter(|section| words.iter().any(|w| section.is_meant_by(w))) {
        if !lines.0.is_empty() {
            lines.text("\r\n");
        }
        lines.text(&format!("# {}\r\n", section.title));
        (section.write)(server, mode, &mut lines);
    }
    lines.0
}
