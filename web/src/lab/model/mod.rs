//! The UI state. Only the reducer changes it, except that the terminal empties its queue.
//!
//! The lab owns the simulation state. The model holds the latest response, the playback state, and
//! which panels are open.

mod action;
mod aliases;
mod figures;
mod mode;
mod panels;
mod reducer;
mod terminal_queue;
mod tools;

use std::rc::Rc;
use std::sync::Arc;

use hashslot_diagnosis::report::Diagnosis;
use hashslot_lab::presentation::Turn;
use hashslot_lab::record::{Marks, Snapshot};
use hashslot_lesson::format::Gesture;
use hashslot_view::Layers;
use yew::prelude::*;

use super::reveal::{Hold, Revealed};
use super::worlds::World;
use super::{Lesson, LessonInfo, Pause, Reason, Redirected, RunnerRequest, ViewState};
pub use action::Action;
pub use aliases::Aliases;
pub use figures::{DueFigure, Figures};
pub use hashslot_lab::menu::{Form, current_goal, current_task, open_incident};
pub use mode::{Activity, PageMode};
pub use panels::{ClassSheet, Panels, Sheet, Tab};
pub use terminal_queue::{TerminalInput, TerminalQueue};
pub use tools::{ClusterCopy, CopySource, Doctor, Editor, OpenDraft};

/// The UI state of one world.
#[derive(Clone, Default, PartialEq)]
pub struct Model {
    pub mode: PageMode,
    pub engine: Option<AttrValue>,
    pub lessons: Rc<Vec<LessonInfo>>,
    pub lesson: Option<Arc<Lesson>>,
    /// The storage key of the open lesson's progress.
    pub key: Option<AttrValue>,
    pub shown: Option<Rc<ViewState>>,
    pub why: Option<Rc<Explanation>>,
    /// The latest redirects of real clients, oldest first.
    pub redirects: Rc<Vec<Redirected>>,
    pub motion: Playback,
    /// Whether playback is showing the result of the learner's last action. It then does not stop
    /// at decisions.
    pub is_following: bool,
    pub hold: Option<Hold>,
    /// Whether the sandbox runs as fast as it can, until redis-cli has finished.
    pub is_rushing: bool,
    pub terminal_queue: TerminalQueue,
    /// The layers that the learner chose for this lesson.
    pub layers: Option<Layers>,
    /// The option of the open prediction that was chosen by a click on a node.
    pub picked: Option<usize>,
    pub pace: Pace,
    pub error: Option<UiError>,
    /// A one-off status message, such as how an opened link differs from what was shared.
    pub note: Option<AttrValue>,
    /// Whether a request has been pending for a noticeable time.
    pub is_busy: bool,
    /// The gesture whose outcome the lab is computing.
    pub taken: Option<Gesture>,
    pub arrival: Arrival,
    /// An important notice, shown until the user closes it.
    pub notice: Option<AttrValue>,
    /// The progress message while a cluster is forming.
    pub forming: Option<AttrValue>,
    pub connection: ConnectionStatus,
    pub panels: Panels,
    pub figures: Figures,
    /// The number of the user's actions in this lesson.
    pub actions: u32,
    /// The number of times that a lab has opened. It tells late answers about an earlier one apart.
    pub opened: u32,
    /// The open attempt and the unit's marks; `None` until the lab has answered.
    pub work: Option<Rc<Work>>,
    /// The number of changes to the record that did not come from the open lab.
    pub record_changes: u32,
    /// Whether the storage has refused work, which closing the tab would lose.
    pub has_unsaved_work: bool,
}

/// The student's work in the open unit.
#[derive(PartialEq)]
pub struct Work {
    pub snapshot: Snapshot,
    /// The marks of all attempts, for the tasks of the open text.
    pub marks: Marks,
    /// The block at which the attempt stands.
    pub block: usize,
}

/// The answer that the Why tab shows.
#[derive(Clone, PartialEq)]
pub enum Explanation {
    /// The causal chain of an event or a belief.
    Chain(Vec<Reason>),
    Node(Box<Diagnosis>),
    /// The shown branch is the run of the experiment of `diagnosis`, which was made on `branch`.
    Rerun {
        diagnosis: Box<Diagnosis>,
        branch: usize,
    },
}

/// The way in which the open lesson was entered.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Arrival {
    #[default]
    Anew,
    /// Resumed from stored progress.
    Resumed,
    /// Opened from this link or file, whose actions earn nothing.
    Visit(AttrValue),
    /// Opened by "Try it yourself" on a static page, at the moment of its figure.
    Figure,
    /// Restarted. Holds the previous lab as a link, so that the restart can be undone.
    Again(AttrValue),
}

impl Arrival {
    /// Whether the user has begun the lab, and has not got it from a link or a figure.
    pub fn is_own(&self) -> bool {
        !matches!(self, Arrival::Visit(_) | Arrival::Figure)
    }

    /// The link of a visit.
    pub fn visited(&self) -> Option<&str> {
        if let Arrival::Visit(link) = self { Some(link) } else { None }
    }
}

/// The state of the connection to the worker or server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ConnectionStatus {
    /// Not connected yet.
    #[default]
    Connecting,
    Connected,
    /// Disconnected; the next attempt is in `retry_s` seconds.
    Disconnected {
        retry_s: u32,
    },
}

impl ConnectionStatus {
    pub fn is_disconnected(self) -> bool {
        matches!(self, ConnectionStatus::Disconnected { .. })
    }
}

/// The playback state.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Playback {
    #[default]
    Paused,
    /// Playback has just started: the next state is shown without delay.
    Starting,
    Playing,
}

/// The playback speed. It does not affect the simulation.
#[derive(Clone, Copy, Default, PartialEq, Debug)]
pub enum Pace {
    /// Event by event, each shown long enough to be read, skipping idle time. Stops at decisions.
    #[default]
    Story,
    /// Event by event, without stopping at decisions.
    Film,
    /// A constant rate, in simulated seconds per real second. Stops at decisions.
    Steady(f64),
}

/// An error to show to the user.
#[derive(Clone, PartialEq)]
pub enum UiError {
    /// The worker crashed; no further requests are possible.
    Crashed,
    /// A request was rejected; the lab is still usable.
    Rejected(AttrValue),
    /// The lesson has errors; holds the formatted diagnostics.
    InvalidLesson(Vec<AttrValue>),
}

impl Model {
    /// The state of `world` before its lab has answered.
    pub fn new(world: World) -> Model {
        let mode = match world {
            World::Page => PageMode::Learning,
            World::Served => PageMode::Served,
        };
        Model { mode, ..Model::default() }
    }

    /// The part of the lesson that the column shows.
    pub fn revealed(&self) -> Option<Revealed> {
        let revealed = Revealed::of(self.shown.as_ref()?, self.hold);
        let is_playing = self.is_following && self.motion != Playback::Paused;
        Some(if is_playing { revealed.during_playback() } else { revealed })
    }

    /// The block index of the unanswered prediction, if any. There is none at the moment of a
    /// figure, where the stage must show all that the figure does.
    pub fn question(&self) -> Option<usize> {
        let is_at_figure = self.arrival == Arrival::Figure && self.actions == 0;
        let is_moment = self.turn().is_some_and(|turn| turn.content.is_picture());
        let is_open = self.hold.is_none() && !is_at_figure && !is_moment;
        let state = &self.shown.as_ref().filter(|_| is_open)?.lesson;
        match state.ask {
            RunnerRequest::Predict { block } if state.pause == Pause::Waiting => Some(block),
            _ => None,
        }
    }

    /// The displayed turn, while the lab presents.
    pub fn turn(&self) -> Option<&Turn> {
        self.shown.as_ref()?.turn.as_ref()
    }

    /// The shown state, unless it is that of a presentation beside the user's own work.
    pub fn own_shown(&self) -> Option<&ViewState> {
        self.shown.as_deref().filter(|_| self.turn().is_none_or(|turn| turn.lead.is_some()))
    }

    /// The activity that the lab has open; a lesson while it has none.
    pub fn activity(&self) -> Activity<'_> {
        self.shown.as_deref().map_or(Activity::Lesson, Activity::of)
    }

    /// The user's stars in the open unit. During a challenge's day, the stored ones would give its
    /// result away.
    pub fn shown_stars(&self) -> Option<u8> {
        let work = self.work.as_ref().filter(|_| self.mode.is_learning())?;
        Some(work.marks.stars)
    }

    /// Whether the day of a challenge is playing.
    pub fn is_day(&self) -> bool {
        self.shown.as_ref().and_then(|shown| shown.task()).is_some_and(|level| level.is_day)
    }

    /// Whether an incident or a call is open.
    pub fn is_investigating(&self) -> bool {
        self.shown.as_ref().is_some_and(|shown| shown.known_nodes().is_some())
    }

    /// The open tab of the dock. There is none during an incident, since it would show the cause.
    pub fn tab(&self) -> Option<Tab> {
        self.panels.tab.filter(|_| !self.is_investigating())
    }

    /// Whether a student plays a unit, whose screen keeps its tools behind "Step by step".
    pub fn is_in_unit(&self) -> bool {
        self.mode.is_learning() && self.lesson.is_some() && !self.is_sandbox()
    }

    /// Whether the moments, the timeline and Why are in view.
    pub fn shows_steps(&self) -> bool {
        // On a run of their own, the learner needs the timeline to let time pass.
        let state = self.shown.as_ref().map(|shown| &shown.lesson);
        let is_away = state.is_some_and(|it| it.pause == Pause::Away && !it.shows_result);
        let is_asked_for =
            self.panels.shows_steps || self.panels.tab.is_some() && !self.is_workshop();
        !self.is_investigating() && (is_asked_for || is_away || !self.has_transport())
    }

    /// Whether the caption has the few buttons for playback that replace the timeline.
    pub fn has_transport(&self) -> bool {
        self.is_in_unit() || self.shows_task()
    }

    /// Whether the sandbox is open.
    pub fn is_sandbox(&self) -> bool {
        self.activity().is_sandbox()
    }

    /// Whether the open level is a workshop, whose terminal is always in view.
    pub fn is_workshop(&self) -> bool {
        self.shown.as_ref().is_some_and(|shown| shown.workshop().is_some())
    }

    /// Whether the picture is that of a task, as it always is in a level.
    pub fn shows_task(&self) -> bool {
        self.activity().is_task()
    }
}

#[cfg(test)]
mod tests;
