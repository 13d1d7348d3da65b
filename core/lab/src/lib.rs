//! The lab: one user's interactive session with a lesson on a simulated cluster.
//!
//! A remote front end (a web page with its worker, or a socket) drives a [`Lab`] through
//! serializable, numbered requests and responses; it never touches the simulation. The lab plays
//! the lesson on a [`Session`](hashslot_sim::Session) and keeps a cursor: the *displayed* time, in
//! the past or at the present, to which the stage, the event description and the clock refer. It
//! provides:
//!
//! - the request/response protocol, playback of a whole block, and the course's chapters;
//! - navigation in time, and the view state for a given time and viewpoint;
//! - saving and restoring a lab as text, and watching a cluster served to external clients;
//! - the requests at a goal, in a [`level`], and in an incident, which hides what is not found out;
//! - the [`sandbox`], which has no lesson and in which time runs;
//! - [`authoring`]: the preview, the recording and the generated blocks of the editor;
//! - the protocol of a live [`class`], and the built-in lessons.

#![warn(missing_docs)]

mod actions;
pub mod authoring;
mod builtin;
pub mod class;
#[doc(hidden)]
pub mod compat;
mod course;
mod goal;
pub mod hand_in;
mod incident;
pub mod level;
mod navigation;
mod opening;
pub mod paste_link;
mod playback;
mod request;
mod response;
pub mod sandbox;
mod served;
mod share_link;
mod view_state;
mod viewpoint;

pub use builtin::{BUILTIN_INCIDENTS, BUILTIN_LESSONS, BUILTIN_LEVELS, BuiltinLesson, Fetch};
pub use course::{CHAPTERS, Chapter, course_order};
pub use opening::own_key;
pub use request::{Request, RequestKind};
pub use response::{Arrow, Lane, LessonInfo, Mark, Response, ResponseKind, ViewState};
pub use served::{Clock, Live, ServedStatus, WatchMode};
pub use share_link::{PREFIX as LINK_LEAD, repair_fragment as mended_address};

use hashslot_base::{ActorId, Time};
use hashslot_lesson::{Observation, Player};
use hashslot_sim::step::{Line, Port};
use hashslot_view::{self as view, Milestones, Names, Reason};

use actions::ActionLog;
use response::LabResult;
use served::{Snapshot, WatchState};
use share_link::LabSource;
use view_state::ViewCursor;
use viewpoint::Viewpoint;

/// The request handler for one user: plays a lesson and tracks the displayed time.
#[derive(Default)]
pub struct Lab {
    workspace: Option<Workspace>,
    viewpoint: Viewpoint,
    /// The latest snapshot of the served cluster, if this lab watches one.
    served: Option<Snapshot>,
    /// The loader for lesson texts that are not embedded in the binary.
    fetch: Option<Fetch>,
}

/// The state of the open lesson or run.
struct Workspace {
    opened: LabSource,
    player: Player,
    cursor: ViewCursor,
    /// The previous cursor, if the current one continues from it.
    previous: Option<ViewCursor>,
    /// The milestone index of each branch.
    milestones: Vec<Milestones>,
    /// The log of each branch, if this is a sandbox.
    logs: Vec<sandbox::Log>,
    actions: ActionLog,
    /// The end of the last simulated minute that had no milestone.
    idle_until: Option<Time>,
    /// The watch state, if this is a served cluster.
    watch: Option<WatchState>,
    /// The queries so far, while the editor records.
    queries: Option<authoring::Queries>,
}

impl Lab {
    /// Creates a lab with no open lesson.
    pub fn new() -> Lab {
        Lab::default()
    }

    /// Creates a lab that uses `fetch` to load lesson texts that are not embedded in the binary.
    pub fn with_texts_from(fetch: Fetch) -> Lab {
        Lab { fetch: Some(fetch), ..Lab::default() }
    }

    /// Handles one request and returns its responses.
    pub fn handle(&mut self, request: Request) -> Vec<Response> {
        vec![Response::new(request.id, self.dispatch(request.ask))]
    }

    fn dispatch(&mut self, ask: RequestKind) -> LabResult {
        self.allow(&ask)?;
        match ask {
            RequestKind::Version => {
                Ok(ResponseKind::Version { version: env!("CARGO_PKG_VERSION").to_owned() })
            }
            RequestKind::Lessons => Ok(ResponseKind::Lessons(
                BuiltinLesson::all().map(BuiltinLesson::describe).collect(),
            )),
            RequestKind::Watch => self.watch(),
            RequestKind::Live => self.go_live(),
            RequestKind::Open { lesson } => self.open_builtin(&lesson),
            RequestKind::OpenText { file, source } => self.open_text(&file, &source),
            RequestKind::OpenSandbox(sandbox) => self.open_sandbox(sandbox),
            RequestKind::Again => self.open_again(),
            RequestKind::OpenRewritten { file, source } => self.open_rewritten(&file, &source),
            RequestKind::Author(request) => self.on_author(request),
            other => {
                let workspace = self.workspace.as_mut().ok_or(NOTHING_OPEN)?;
                // These add steps of their own, which are recorded. So a replay calls `handle`.
                if workspace.sandbox().is_some() {
                    workspace.handle_in_sandbox(other, &mut self.viewpoint)
                } else if workspace.player.is_at_goal() {
                    workspace.handle_at_goal(other, &mut self.viewpoint)
                } else {
                    workspace.handle(other, &mut self.viewpoint)
                }
            }
        }
    }
}

impl Workspace {
    /// Creates the state with the cursor at `at` and an empty action log.
    fn new(opened: LabSource, player: Player, at: Time, watch: Option<WatchState>) -> Workspace {
        Workspace {
            opened,
            player,
            cursor: ViewCursor { position: None, at },
            previous: None,
            milestones: Vec::new(),
            logs: Vec::new(),
            actions: ActionLog::default(),
            idle_until: None,
            watch,
            queries: None,
        }
    }

    fn handle(&mut self, ask: RequestKind, viewpoint: &mut Viewpoint) -> LabResult {
        self.prepare_to_watch(&ask)?;
        let past = self.past();
        if self.player.open_incident().is_some() {
            let answer = self.execute_in_incident(&ask, viewpoint)?;
            self.actions.record_in_incident(&ask);
            return Ok(answer);
        }
        let answer = match self.player.lesson().is_level() {
            true => self.execute_in_level(&ask, viewpoint)?,
            false => self.execute(&ask, viewpoint)?,
        };
        if self.watch.is_none() {
            self.actions.record(&ask, past);
        }
        Ok(answer)
    }

    fn execute(&mut self, ask: &RequestKind, viewpoint: &mut Viewpoint) -> LabResult {
        // A live view advances by itself, so `Show` continues from the previous cursor.
        if !(*ask == RequestKind::Show && self.is_live()) {
            self.previous = None;
        }
        match ask {
            RequestKind::Continue => self.feed_runner(Observation::Seen)?,
            RequestKind::ContinueWithResult => {
                self.player.continue_with_result()?;
                self.show_present();
            }
            RequestKind::Choose { option } => self.feed_runner(Observation::Chosen(*option))?,
            RequestKind::ChooseAll { options } => {
                self.feed_runner(Observation::ChosenAll(options.clone()))?
            }
            RequestKind::WhatIf { option } => self.feed_runner(Observation::WhatIf(*option))?,
            RequestKind::Do { line } => return self.do_line(line, viewpoint),
            RequestKind::Incident(request) => return self.on_incident(*request, viewpoint),
            RequestKind::Elapse { span } => return self.elapse(*span, viewpoint),
            RequestKind::Try { lines } => {
                self.player.try_on_branch(lines)?;
                self.player.seek(self.cursor.at);
            }
            RequestKind::BackToLesson => {
                self.player.back_to_lesson();
                self.show_present();
            }
            RequestKind::Switch { branch } => {
                self.player.switch(*branch)?;
                self.show_present();
            }
            RequestKind::Drop { branch } => {
                self.player.drop_branch(*branch)?;
                self.milestones.remove(*branch);
                self.logs.clear();
                self.show_present();
            }
            RequestKind::Step { direction, filter } => self.step(*direction, *filter),
            RequestKind::Seek { elapsed } => self.seek(*elapsed),
            RequestKind::ShowEvent { position } => self.show_event(*position),
            RequestKind::Pass { span } => self.pass(*span),
            // A live cluster advances by itself.
            RequestKind::PlayOn if self.is_live() => {}
            RequestKind::PlayOn => self.play_on(),
            RequestKind::See { by } => {
                let port = by.and_then(Port::new);
                port.map(|port| self.actor(port.number())).transpose()?;
                viewpoint.by = port;
            }
            RequestKind::ShowTraffic { traffic } => viewpoint.traffic = *traffic,
            RequestKind::RunBlock { block } => self.run_block(*block)?,
            RequestKind::Advance => self.advance(),
            RequestKind::CatchUp => self.catch_up(),
            RequestKind::Show => {}
            question => return self.look_up(question, viewpoint),
        }
        Ok(ResponseKind::Shown(Box::new(self.view_state(viewpoint))))
    }

    /// Handles the read-only requests.
    fn look_up(&self, ask: &RequestKind, viewpoint: &Viewpoint) -> LabResult {
        let session = self.player.session();
        let (world, trace) = (session.world(), session.trace());
        let names = Names::of(world);
        Ok(match ask {
            RequestKind::Why { position } => self.why(&names, Some(*position)),
            RequestKind::WhyNode { node } => {
                let owner = self.actor(*node)?;
                self.why(&names, view::why_node(trace, owner, self.until()))
            }
            RequestKind::WhyBelief { by, of } => {
                let pair = (self.actor(*by)?, self.actor(*of)?);
                self.why(&names, view::why_belief(trace, &names, pair, self.until()))
            }
            RequestKind::Diagnose { node } => {
                let found = Port::new(*node).and_then(|port| self.player.diagnose(port));
                ResponseKind::Diagnosis(
                    found.ok_or_else(|| format!("there is no node {node}"))?.into(),
                )
            }
            RequestKind::Survival => ResponseKind::Survival(self.player.survival()?.into()),
            RequestKind::Beliefs => ResponseKind::Beliefs(view::beliefs(world)),
            RequestKind::Events { kinds, of, text } => {
                let filter = (*kinds, of.as_deref(), text.as_str());
                let here = self.until().saturating_sub(1);
                ResponseKind::Events(view::event_list(trace, &names, world.origin(), here, filter))
            }
            RequestKind::Slots => {
                ResponseKind::Slots(view::slot_map(world, &view_state::stage(world, viewpoint)))
            }
            RequestKind::Writes => {
                let here = self.until().saturating_sub(1);
                ResponseKind::Writes(view::writes(world, trace, &view::stage(world), here))
            }
            RequestKind::Link if self.opened.embedded_bytes() > share_link::EMBEDDED_MAX => {
                let hint = "this run is too long for a link: share the file that it came from";
                return Err(hint.to_owned());
            }
            RequestKind::Link => ResponseKind::Link { text: share_link::write(&self.saved()) },
            RequestKind::SaveRun => {
                let file = format!("{}.session", session.branch().name().replace(' ', "-"));
                let text = session.save().map_err(|error| error.to_string())?;
                ResponseKind::Saved { file, text }
            }
            _ => return Err("this cannot be asked of an open lesson".to_owned()),
        })
    }

    /// Returns the causal chain of the event at `position`; empty for `None`.
    fn why(&self, names: &Names, position: Option<usize>) -> ResponseKind {
        let chain = position.map(|at| Reason::chain(self.player.session(), names, at));
        ResponseKind::Why(chain.unwrap_or_default())
    }

    fn actor(&self, node: u16) -> Result<ActorId, String> {
        let found = Port::new(node).and_then(|port| self.player.session().world().find(port));
        found.ok_or_else(|| format!("there is no node {node}"))
    }

    /// Passes the learner's input to the runner and plays to the next pause. The cursor stays put:
    /// the front end catches up at its own pace.
    fn feed_runner(&mut self, observation: Observation) -> Result<(), String> {
        if self.player.is_at_goal() {
            self.player.back_to_lesson();
            self.show_present();
        }
        self.player.seek_present();
        let result = self.player.observe(observation);
        if result.is_ok() {
            self.player.play_to_pause();
        }
        self.player.seek(self.cursor.at);
        result
    }

    fn do_line(&mut self, line: &str, viewpoint: &Viewpoint) -> LabResult {
        if let (Some(_), Ok(Line::Step(step))) = (self.sandbox(), Line::parse(line)) {
            return self.do_in_sandbox(step, viewpoint);
        }
        // An attempt starts at the end of the lesson's main run, wherever the cursor is.
        if self.player.is_before_attempt() && matches!(Line::parse(line), Ok(Line::Step(_))) {
            self.show_present();
        }
        let done = self.player.do_line(line);
        let printed = done.map_err(|error| format!("{}; {}", error.message, error.help))?;
        if let (Some(queries), Ok(query @ Line::Ask(_))) = (&mut self.queries, Line::parse(line)) {
            queries.add(query, self.player.session().branch());
        }
        let cli_at = self.cli_at();
        self.player.seek(self.cursor.at);
        Ok(ResponseKind::Did { printed, cli_at, shown: Box::new(self.view_state(viewpoint)) })
    }

    /// Builds the view state at the cursor.
    fn view_state(&mut self, viewpoint: &Viewpoint) -> ViewState {
        if let Some(attempt) = self.player.open_incident() {
            return self.view_of_incident(attempt, viewpoint);
        }
        self.index_milestones();
        let mut shown = view_state::build(
            &self.player,
            &self.milestones,
            viewpoint,
            self.cursor,
            self.previous,
        );
        let end = self.player.session().ends_at();
        shown.live = self.live();
        shown.cli_at = self.cli_at();
        shown.is_caught_up = shown.is_present || self.is_at_horizon();
        self.add_sandbox(&mut shown);
        self.add_level(&mut shown);
        if shown.live.is_some() || shown.sandbox.is_some() {
            // A cluster that runs for long has too many milestones to display.
            keep_last(&mut shown.marks, WATCHED_MARKS_MAX);
            shown.lanes.iter_mut().for_each(|it| keep_last(&mut it.moments, WATCHED_MARKS_MAX));
        }
        shown.is_idle = shown.is_present && self.idle_until == Some(end);
        shown
    }

    fn index_milestones(&mut self) {
        let branches = self.player.session().branches();
        self.milestones.resize_with(branches.len(), Milestones::default);
        for (branch, moments) in branches.iter().zip(&mut self.milestones) {
            moments.read(branch.trace());
        }
    }

    /// The number of events up to and including the displayed one.
    fn until(&self) -> usize {
        let trace = self.player.session().trace();
        self.cursor.position.map_or_else(|| trace.at(self.cursor.at), |position| position + 1)
    }

    fn origin(&self) -> Time {
        self.player.session().world().origin()
    }
}

const NOTHING_OPEN: &str = "open a lesson first";
/// The maximum number of milestones displayed for a served cluster.
const WATCHED_MARKS_MAX: usize = 60;

fn keep_last<T>(all: &mut Vec<T>, count: usize) {
    all.drain(..all.len().saturating_sub(count));
}
