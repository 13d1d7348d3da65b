//! The kinds of work in a lab, each with the state that only it has.

use hashslot_base::SimDuration;
use hashslot_lesson::Player;

use super::Workspace;
use crate::authoring::Queries;
use crate::sandbox::{Log, Sandbox};
use crate::served::WatchState;
use crate::share_link::LabSource;

/// The kind of workspace, which selects the handler of each request.
pub(crate) enum Activity {
    /// A lesson or a saved run.
    Lesson,
    /// A lesson whose steps the editor records, with the queries that were typed meanwhile.
    Recording(Queries),
    Level {
        /// The number of last actions whose end has not been displayed yet.
        unseen_actions: usize,
    },
    /// An incident. Once it has ended, its run can be explored like a lesson's.
    Incident,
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

impl Activity {
    /// The activity at the start of what was `opened`.
    pub fn of(opened: &LabSource, player: &Player) -> Activity {
        let sandbox = |start| {
            Activity::Sandbox(OpenSandbox { start, logs: Vec::new(), copied_at: None, edits: 0 })
        };
        match opened {
            LabSource::Sandbox(start) => sandbox(*start),
            LabSource::Copy(_) => {
                sandbox(Sandbox { version: player.lesson().front.version, ..Sandbox::default() })
            }
            _ if player.lesson().is_level() => Activity::Level { unseen_actions: 0 },
            _ if player.incident_attempt().is_some() => Activity::Incident,
            LabSource::Shelved { .. } | LabSource::Text { .. } => Activity::Lesson,
        }
    }
}

impl Workspace {
    pub(crate) fn sandbox(&self) -> Option<&OpenSandbox> {
        if let Activity::Sandbox(sandbox) = &self.activity { Some(sandbox) } else { None }
    }

    pub(crate) fn watch(&self) -> Option<WatchState> {
        if let Activity::Served(watch) = self.activity { Some(watch) } else { None }
    }

    pub(crate) fn unseen_actions(&self) -> usize {
        if let Activity::Level { unseen_actions } = self.activity { unseen_actions } else { 0 }
    }
}
