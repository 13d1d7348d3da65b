//! The UI state, and the reducer that applies actions and lab responses to it.
//!
//! The lab owns the simulation state. The model holds the latest response, the playback state, and
//! which panels are open.

mod action;
mod panels;

use std::rc::Rc;
use std::sync::Arc;

use hashslot_core::base::Layers;
use hashslot_core::lab::diagnosis::Diagnosis;
use yew::prelude::*;

use crate::doctor::Doctor;
use crate::editor::Editor;
use crate::incident;
use crate::lab::{
    Lesson, LessonInfo, Pause, Reason, Redirected, ResponseKind, RunnerRequest, ViewState,
};
use crate::polling::live_status;
use crate::reveal::{Hold, Revealed, hide_setup};
use crate::transport::ConnectionState;
pub use action::Action;
pub use panels::{Panels, Sheet, Tab};

/// The UI state of one world.
#[derive(Clone, Default, PartialEq)]
pub struct Model {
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
    /// The lines that were last printed while time passed in the sandbox, or by a button.
    pub output: Rc<Output>,
    /// The lines that a button last asked the terminal to run.
    pub input: Rc<Output>,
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
    pub arrival: Arrival,
    /// An important notice, shown until the user closes it.
    pub notice: Option<AttrValue>,
    /// The progress message while a cluster is forming.
    pub forming: Option<AttrValue>,
    pub connection: ConnectionStatus,
    pub panels: Panels,
    /// The state of Diagnose, if it is open. The lesson is then the simulated copy.
    pub doctor: Option<Doctor>,
    /// The editor, if it is open. The lesson is then its preview.
    pub editor: Option<Editor>,
    /// The number of the user's actions in this lesson.
    pub actions: u32,
    /// The number of texts that the editor has opened. Each gets an empty terminal.
    pub previews: u32,
}

/// Lines for the terminal. `serial` tells equal lines of two moments apart.
#[derive(Default, PartialEq)]
pub struct Output {
    pub serial: u64,
    pub lines: Vec<String>,
}

/// The answer that the Why tab shows.
#[derive(PartialEq)]
pub enum Explanation {
    /// The causal chain of an event or a belief.
    Chain(Vec<Reason>),
    Node(Box<Diagnosis>),
}

/// How the open lesson was entered.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Arrival {
    #[default]
    Anew,
    /// Resumed from stored progress.
    Resumed,
    /// Opened from a shared link, while the user has stored progress of their own in this lesson.
    Visit,
    /// Restarted. Holds the previous lab as a link, so that the restart can be undone.
    Again(AttrValue),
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

/// The status message after a minute with only heartbeats.
const NOTHING_HAPPENS: &str = "Nothing will happen by itself. Stop a node?";
const NOTHING_HAPPENS_AT_GOAL: &str = "Nothing will happen by itself. What is your next step?";

const SANDBOX_IDLE: &str = "The clock has stopped, because you did nothing for two minutes.";

/// The maximum number of redirects kept.
const REDIRECTS_MAX: usize = 8;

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

impl Reducible for Model {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut model = (*self).clone();
        match action {
            Action::ConnectionChanged(state) => model.set_connection(state),
            Action::CloseLesson => model = model.without_lesson(),
            Action::OpenDoctor(doctor) => {
                model = Model { doctor: Some(doctor), ..model.without_lesson() };
                model.panels = Panels::default();
            }
            Action::OpenEditor(editor) => {
                model = Model { editor: Some(editor), ..model.without_lesson() };
                model.panels = Panels::default();
            }
            Action::Answered(answer) => model.apply_response(answer),
            Action::Acted(answer) => {
                model.why = None;
                model.picked = None;
                model.actions += 1;
                model.hold = model.hold.or_else(|| model.hold_for(&answer));
                model.apply_response(answer);
                model.follow();
                model.run_sandbox();
                // The response to an action in a level shows its first moment already.
                if model.is_level() && model.motion == Playback::Starting {
                    model.motion = Playback::Playing;
                }
            }
            Action::Polled(answer) => model.apply_poll(answer),
            Action::Play if model.hold.is_some() => model.follow(),
            Action::Play => {
                model.start_playback();
                model.run_sandbox();
            }
            Action::Rush => {
                model.is_rushing = true;
                model.run_sandbox();
            }
            Action::Pause => model.motion = Playback::Paused,
            Action::Look => {
                model.motion = Playback::Paused;
                model.is_following = false;
            }
            Action::SetPace(pace) => model.pace = pace,
            Action::Status(text) => model.note = Some(text),
            Action::OpenTab(tab) => model.panels.tab = tab,
            Action::OpenSheet(sheet) => model.panels.sheet = sheet,
            Action::ToggleTerminal => {
                model.panels.is_terminal_open = !model.panels.is_terminal_open;
            }
            Action::ShowTerminal(is_open) => model.panels.is_terminal_open = is_open,
            Action::Enter(line) => {
                model.input = Rc::new(Output { serial: model.input.serial + 1, lines: vec![line] });
                model.panels.is_terminal_open = true;
            }
            Action::Print(lines) => {
                model.output = Rc::new(Output { serial: model.output.serial + 1, lines });
                model.panels.is_terminal_open = true;
            }
            Action::TogglePresent => model.panels.is_presenting = !model.panels.is_presenting,
            Action::Busy(is_busy) => {
                model.is_busy = is_busy;
                model.forming = model.forming.filter(|_| is_busy);
            }
            Action::Arrived(arrival, answer) => {
                model.apply_response(answer);
                model.arrival = arrival;
            }
            Action::Notice(text) => model.notice = text,
            Action::Highlight(sights) => model.panels.ringed = Rc::new(sights),
            Action::ShowLayers(layers) => model.layers = Some(layers),
            Action::Pick(option) => model.picked = Some(option),
            Action::Escape => model.panels.close_one(),
        }
        Rc::new(model)
    }
}

impl Model {
    fn without_lesson(self) -> Model {
        let Model { engine, lessons, pace, panels, connection, notice, .. } = self;
        Model { engine, lessons, pace, panels, connection, notice, ..Model::default() }
    }

    fn set_connection(&mut self, state: ConnectionState) {
        match state {
            ConnectionState::Connected => self.connection = ConnectionStatus::Connected,
            ConnectionState::Forming(progress) => self.forming = Some(progress.into()),
            ConnectionState::Disconnected { retry_s } => {
                self.connection = ConnectionStatus::Disconnected { retry_s }
            }
            ConnectionState::Crashed => self.error = Some(UiError::Crashed),
        }
    }

    /// Applies a poll response, keeping the current error and status message.
    fn apply_poll(&mut self, answer: ResponseKind) {
        let messages = (self.error.clone(), self.note.clone());
        match answer {
            ResponseKind::Shown(shown) => self.show(*shown),
            ResponseKind::Did { printed: lines, shown, .. } if self.is_sandbox() => {
                if !lines.is_empty() {
                    self.output = Rc::new(Output { serial: self.output.serial + 1, lines });
                }
                self.show(*shown);
            }
            ResponseKind::Refused { hint } if self.is_sandbox() => {
                (self.motion, self.note) = (Playback::Paused, Some(hint.into()));
                return;
            }
            // Ignore a failed poll: the user did not cause it, and it will be repeated.
            _ => return,
        }
        (self.error, self.note) = (messages.0, self.note.take().or(messages.1));
    }

    fn apply_response(&mut self, answer: ResponseKind) {
        self.forming = None;
        // A file's diagnostics stay until a version of it opens.
        let stays = matches!(self.error, Some(UiError::InvalidLesson(_)))
            && matches!(answer, ResponseKind::Shown(_));
        if !stays && !matches!(self.error, Some(UiError::Crashed)) {
            self.error = None;
        }
        match answer {
            ResponseKind::Version { version } => self.engine = Some(version.into()),
            ResponseKind::Lessons(lessons) => self.lessons = Rc::new(lessons),
            ResponseKind::Opened { lesson, key, shown, note, .. } => {
                self.lesson = Some(lesson);
                self.key = Some(key.into());
                if self.editor.is_some() {
                    (self.previews, self.input) = (self.previews + 1, Rc::default());
                }
                self.why = None;
                self.hold = None;
                self.motion = Playback::Paused;
                self.arrival = Arrival::Anew;
                self.redirects = Rc::default();
                self.show(*shown);
                self.note = note.map(AttrValue::from);
                if self.shown.as_ref().is_some_and(|shown| shown.is_present) {
                    self.run_sandbox();
                }
            }
            // Ignore late responses for a lesson that has been closed.
            ResponseKind::Shown(_) | ResponseKind::Did { .. } if self.lesson.is_none() => {}
            ResponseKind::Shown(shown) | ResponseKind::Did { shown, .. } => self.show(*shown),
            ResponseKind::Why(reasons) => self.explain(Explanation::Chain(reasons)),
            ResponseKind::Diagnosis(diagnosis) => self.explain(Explanation::Node(diagnosis)),
            ResponseKind::Refused { hint } => self.error = Some(UiError::Rejected(hint.into())),
            ResponseKind::Broken { diagnostics } => {
                let texts = diagnostics.into_iter().map(AttrValue::from);
                self.error = Some(UiError::InvalidLesson(texts.collect()));
            }
            // These responses go only to the component that requested them.
            ResponseKind::Beliefs(_)
            | ResponseKind::Events(_)
            | ResponseKind::Slots(_)
            | ResponseKind::Writes(_)
            | ResponseKind::Survival(_)
            | ResponseKind::Recorded(_)
            | ResponseKind::Link { .. }
            | ResponseKind::Saved { .. } => {}
        }
    }

    fn explain(&mut self, explanation: Explanation) {
        self.why = Some(Rc::new(explanation));
        self.panels.tab = Some(Tab::Why);
    }

    fn show(&mut self, mut shown: ViewState) {
        // An explanation and its remedies belong to one branch.
        let branch = |shown: &ViewState| shown.branch().map(|lane| lane.branch);
        if self.shown.as_deref().is_some_and(|before| branch(before) != branch(&shown)) {
            self.why = None;
        }
        let is_new = self.shown.as_ref().is_none_or(|before| before.violation.is_none());
        if let Some(violation) = shown.violation.clone().filter(|_| is_new) {
            self.notice = Some(violation.into());
        }
        // Reuse the `Arc` of an unchanged lesson state, so that the long lesson column is not
        // rendered again.
        let before = self.shown.as_ref().map(|before| &before.lesson);
        if let Some(same) = before.filter(|before| **before == shown.lesson) {
            shown.lesson = same.clone();
        }
        if let Some(lesson) = &self.lesson {
            hide_setup(lesson, &mut shown);
        }
        self.hold = self.hold.and_then(|hold| hold.follow(&shown));
        let stops = match self.is_following {
            true => shown.is_caught_up,
            false => self.pace != Pace::Film && self.is_decision(&shown),
        };
        self.is_following &= !shown.is_caught_up;
        self.is_rushing &= shown.redis_cli.work.is_some();
        let (pauses, idle_note) = match shown.sandbox {
            Some(_) => (shown.is_idle, SANDBOX_IDLE),
            None if matches!(shown.lesson.ask, RunnerRequest::Goal { .. }) => {
                (shown.is_present || stops, NOTHING_HAPPENS_AT_GOAL)
            }
            None => (shown.is_present || stops, NOTHING_HAPPENS),
        };
        self.motion = match (pauses, self.motion) {
            (true, _) | (_, Playback::Paused) => Playback::Paused,
            (false, _) => Playback::Playing,
        };
        self.note = shown.is_idle.then_some(idle_note.into());
        let redirects = std::mem::take(&mut shown.redirects);
        if live_status(&shown).is_some() {
            self.add_redirects(redirects);
        }
        self.shown = Some(Rc::new(shown));
    }

    /// Appends the new redirects, keeping the latest `REDIRECTS_MAX`.
    fn add_redirects(&mut self, redirects: Vec<Redirected>) {
        let last = self.redirects.last().map(|redirect| redirect.position);
        let is_new = |it: &Redirected| last.is_none_or(|last| it.position > last);
        let new: Vec<Redirected> = redirects.into_iter().filter(is_new).collect();
        if !new.is_empty() {
            let all = Rc::make_mut(&mut self.redirects);
            all.extend(new);
            all.drain(..all.len().saturating_sub(REDIRECTS_MAX));
        }
    }

    /// Whether the newly shown event is a decision, at which playback stops: once per kind per
    /// fault.
    fn is_decision(&self, shown: &ViewState) -> bool {
        let position = |shown: &ViewState| shown.now.as_ref().map(|entry| entry.position);
        let here = position(shown);
        let is_new = self.shown.as_ref().is_none_or(|before| position(before) != here);
        let mut marks = shown.marks.iter();
        is_new && marks.any(|mark| Some(mark.position) == here && mark.moment.is_stop())
    }

    /// The part of the lesson that the column shows.
    pub fn revealed(&self) -> Option<Revealed> {
        let revealed = Revealed::of(self.shown.as_ref()?, self.hold);
        let is_playing = self.is_following && self.motion != Playback::Paused;
        Some(if is_playing { revealed.during_playback() } else { revealed })
    }

    /// The block index of the unanswered prediction, if any.
    pub fn question(&self) -> Option<usize> {
        let state = &self.shown.as_ref().filter(|_| self.hold.is_none())?.lesson;
        match state.ask {
            RunnerRequest::Predict { block } if state.pause == Pause::Waiting => Some(block),
            _ => None,
        }
    }

    fn hold_for(&self, answer: &ResponseKind) -> Option<Hold> {
        let ResponseKind::Shown(after) = answer else { return None };
        Hold::begin(&self.shown.as_ref().filter(|_| !self.is_level())?.lesson, &after.lesson)
    }

    /// Starts playing the outcome of the learner's last action.
    fn follow(&mut self) {
        if self.shown.as_ref().is_some_and(|shown| !shown.is_caught_up) {
            self.is_following = true;
            self.start_playback();
        }
    }

    /// The name of the tool that uses the lab in place of a lesson.
    pub fn tool(&self) -> Option<&'static str> {
        let editor = self.editor.as_ref().map(|_| "Write a lesson");
        self.doctor.as_ref().map(|_| "Diagnose").or(editor)
    }

    /// Whether an incident is open.
    pub fn is_investigating(&self) -> bool {
        self.shown.as_deref().and_then(incident::open_in).is_some()
    }

    /// The open tab of the dock. There is none during an incident, since it would show the cause.
    pub fn tab(&self) -> Option<Tab> {
        self.panels.tab.filter(|_| !self.is_investigating())
    }

    pub fn is_sandbox(&self) -> bool {
        self.shown.as_ref().is_some_and(|shown| shown.sandbox.is_some())
    }

    pub fn is_level(&self) -> bool {
        self.shown.as_ref().is_some_and(|shown| shown.level.is_some())
    }

    /// Lets the time of the sandbox run, if one is open.
    fn run_sandbox(&mut self) {
        if self.is_sandbox() && self.motion == Playback::Paused {
            (self.motion, self.note) = (Playback::Starting, None);
        }
    }

    fn start_playback(&mut self) {
        let is_behind = self.shown.as_ref().is_some_and(|shown| !shown.is_present);
        if is_behind && self.motion == Playback::Paused {
            self.motion = Playback::Starting;
        }
    }
}

#[cfg(test)]
mod tests;
