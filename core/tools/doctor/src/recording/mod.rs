//! Judges an application by a MONITOR recording of its requests to a plain server.
//!
//! 1. `intake` takes the lines of MONITOR out of the inputs, and `line` parses them.
//! 2. `requests` joins them into transactions and scripts, and applies the `rules` of a cluster.
//!    `keyless` has those for commands without a key.
//! 3. `tally` groups the violations by cause, with a `pattern` in place of each key.
//!    `shared_name` finds the name that joins the keys of a script.
//! 4. `findings` words the resulting `summary`, with the options of known `libraries`.
//!
//! Only the summary outlives the reading. It has no value and no whole key, so neither has a
//! report or a link.

mod findings;
mod intake;
mod keyless;
mod libraries;
mod line;
mod pattern;
mod requests;
mod rules;
mod shared_name;
mod summary;
mod tally;

use bytes::Bytes;
use hashslot_base::Slot;
pub use hashslot_view::Incompatibility;

pub(crate) use findings::describe;
pub use intake::Separated;
pub use summary::Summary;
pub use tally::PATTERNS_MAX;

use crate::paste::physical;
use line::Entry;
use requests::{Assembler, Request};

/// A request with its verdict, for comparison with a real cluster.
#[derive(Clone, Debug)]
pub struct Judged {
    /// The 1-based number of its first line.
    pub line: usize,
    /// One command, or those from MULTI to EXEC, without the calls that scripts make.
    pub commands: Vec<Vec<Bytes>>,
    /// The slot of the first declared key.
    pub slot: Option<Slot>,
    /// The rules of a cluster that it breaks.
    pub kinds: Vec<Incompatibility>,
    /// Whether all of its commands were judged.
    pub is_known: bool,
}

impl Judged {
    /// Whether Redis 7.0 refuses the request even at the owner of its slot.
    pub fn is_refused(&self) -> bool {
        self.kinds.iter().any(|kind| !kind.is_silent())
    }
}

/// Judges each complete request of a recording, in the order in which they ended.
pub fn judge(text: &str) -> Vec<Judged> {
    let mut judged = Vec::new();
    let mut keep = |request: Request| {
        let mut kinds = Vec::from_iter(request.violations.iter().map(|found| found.kind));
        kinds.sort();
        kinds.dedup();
        judged.push(Judged {
            line: request.line,
            slot: request.keys.slot(),
            kinds,
            is_known: request.unknown.is_empty(),
            commands: request.commands,
        });
    };

    let mut assembler = Assembler::keeping_commands();
    for (line, number) in physical(text).zip(1..) {
        if let Some(Ok(entry)) = Entry::parse(line) {
            assembler.push(number, entry, &mut keep);
        }
    }
    assembler.finish(&mut keep);
    judged
}
