//! The INFO command and its sections.
//!
//! The rule (Redis 7.0, `server.c: infoCommand, genInfoSectionDict, genRedisInfoString`): any
//! number of sections can be named, ignoring case. `default`, `all` and `everything` select
//! several, and no argument means `default`. Each section appears once, in a fixed order; unknown
//! names are ignored. How we differ: CPU time and the allocator are not modeled, so those numbers
//! are constants or derived from the keys.

mod gauges;
mod memory;
mod persistence;
mod process;
mod replication;
mod stats;

use bytes::Bytes;
pub use gauges::Gauges;

use hashslot_store::Reply;

use crate::server::{Mode, Server};

/// A builder for the text of INFO.
pub(super) struct Lines(String);

impl Lines {
    fn line(&mut self, name: &str, value: impl std::fmt::Display) {
        self.text(&format!("{name}:{value}\r\n"));
    }

    /// Writes a field with the value 0 for each of the space-separated `names`.
    fn zeros(&mut self, names: &str) {
        names.split(' ').for_each(|name| self.line(name, 0));
    }

    fn text(&mut self, text: &str) {
        self.0.push_str(text);
    }
}

struct Section {
    /// The section heading, matched case-insensitively.
    title: &'static str,
    asked: Asked,
    write: fn(&Server, &dyn Mode, &mut Lines),
}

/// Whether a section is part of `default`, or only of `all` and `everything`.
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

/// Returns the reply of INFO; `words` are its arguments.
pub(super) fn server_info(server: &Server, mode: &dyn Mode, words: &[Bytes]) -> Reply {
    let default = [Bytes::from_static(b"default")];
    Reply::verbatim(info_text(server, mode, if words.is_empty() { &default } else { words }))
}

/// Returns the text of the INFO sections selected by `words`.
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
