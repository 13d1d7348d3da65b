//! The kinds of workspace, each with the state that only it has.

use hashslot_base::SimDuration;
use hashslot_lesson::Player;

use super::Workspace;
use crate::authoring::Queries;
use crate::sandbox::{Log, Sandbox};
use crate::served::WatchState;
use crate::share_link::LabSource;

/// The kind of workspace. Within a unit, the player's activity selects the handler of a request.
pub(crate) enum Kind {
    /// A lesson, a level, a workshop, an incident or a saved run.
    Unit,
    /// A lesson whose steps the editor records, with the queries that were typed meanwhile.
    Recording(Queries),
    Sandbox(OpenSandbox),
    Served(WatchState),
}

/// The state of a sandbox besides its run.
pub(crate) struct OpenSandbox {
    pub start: Sandbox,
    /// The log of each branch.
    pub logs: Vec<Log>,
    /// The elapsed time at which the copy of a real cluster was complete, if this is one.
    pub copied_at: Option<SimDuration>,
    /// The number of recorded edits of the shell.
    pub edits: usize,
}

impl Kind {
    /// The kind at the start of what was `opened`.
    pub fn of(opened: &LabSource, player: &Player) -> Kind {
        let sandbox = |start| {
            Kind::Sandbox(OpenSandbox { start, logs: Vec::new(), copied_at: None, edits: 0 })
        };
        match opened {
            LabSource::Sandbox(start) => sandbox(*start),
            LabSource::Copy(_) => {
                sandbox(Sandbox { version: player.lesson().front.version, ..Sandbox::default() })
            }
            LabSource::Shelved { .. } | LabSource::Text { .. } => Kind::Unit,
        }
    }
}

impl Workspace {
    pub(crate) fn sandbox(&self) -> Option<&OpenSandbox> {
        if let Kind::Sandbox(sandbox) = &self.kind { Some(sandbox) } else { None }
    }

    pub(crate) fn watch(&self) -> Option<WatchState> {
        if let Kind::Served(watch) = self.kind { Some(watch) } else { None }
    }
}
