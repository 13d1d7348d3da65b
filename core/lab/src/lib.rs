//! The lab: one user's interactive session with a lesson on a simulated cluster.
//!
//! A remote front end (a web page with its worker, or a socket) drives a [`Lab`] through
//! serializable, numbered requests and responses; it never touches the simulation. The lab plays
//! the lesson on a [`Session`](hashslot_sim::Session) and keeps a cursor: the *displayed* time, in
//! the past or at the present, to which the stage, the event description and the clock refer. It
//! provides:
//!
//! - the request/response protocol, and the player that runs a lesson on the session;
//! - playback of a whole block in one request, and the course's chapters;
//! - navigation in time, and the view state for a given time and viewpoint;
//! - saving and restoring a lab as text, and watching a cluster served to external clients;
//! - evaluation of goal attempts, and validation of the goals themselves;
//! - step transcripts, queries such as `$ events` and `$ why`, and the built-in lessons.

mod actions;
mod attempt;
mod builtin;
#[doc(hidden)]
pub mod compat;
mod course;
mod goal_validation;
mod inspect;
pub mod lesson;
mod navigation;
mod opening;
mod playback;
mod player;
mod request;
mod response;
mod served;
mod share_link;
mod transcript;
pub mod view;
mod view_state;
mod viewpoint;

pub use attempt::Check;
pub use builtin::{Fetch, SHELF, Shelf};
pub use course::{CHAPTERS, Chapter, FIRST_LESSON, ONE_HOUR, course_order};
pub use inspect::inspect;
pub use opening::own_key;
pub use player::{Pause, Player};
pub use request::{Ask, Request};
pub use response::{
    Answer, Arrow, Exchanged, Lane, LessonState, Mark, Reason, Response, Shelved, Shown,
};
pub use served::{Clock, Live, Served, Watched};
pub use share_link::{LEAD as LINK_LEAD, mended as mended_address};
pub use transcript::{lines_of, perform, printed, setup_of};

use hashslot_base::{ActorId, Time};
use hashslot_sim::step::{Line, Port};

use actions::Deeds;
use lesson::Observation;
use response::Answered;
use served::{Snapshot, Watching};
use share_link::Opened;
use view::{Moments, Names};
use view_state::Place;
use viewpoint::Eyes;

/// The request handler for one user: plays a lesson and tracks the displayed time.
#[derive(Default)]
pub struct Lab {
    desk: Option<Desk>,
    eyes: Eyes,
    /// The latest snapshot of the served cluster, if this lab watches one.
    served: Option<Snapshot>,
    /// The loader for lesson texts that are not embedded in the binary.
    fetch: Option<Fetch>,
}

/// The state of the open lesson or run.
struct Desk {
    opened: Opened,
    player: Player,
    place: Place,
    /// The previous cursor, if the current one continues from it.
    before: Option<Place>,
    /// The milestone index of each branch.
    moments: Vec<Moments>,
    deeds: Deeds,
    /// The end of the last simulated minute that had no milestone.
    idle_until: Option<Time>,
    /// The watch state, if this is a served cluster.
    watch: Option<Watching>,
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
        vec![Response::new(request.id, self.answer(request.ask))]
    }

    fn answer(&mut self, ask: Ask) -> Answered {
        self.allow(&ask)?;
        match ask {
            Ask::Version => Ok(Answer::Version { version: env!("CARGO_PKG_VERSION").to_owned() }),
            Ask::Lessons => Ok(Answer::Lessons(SHELF.iter().map(Shelf::describe).collect())),
            Ask::Watch => self.watch(),
            Ask::Live => self.go_live(),
            Ask::Open { lesson } => self.open_shelved(&lesson),
            Ask::OpenText { file, source } => self.open_text(&file, &source),
            Ask::Again => self.open_again(),
            Ask::OpenRewritten { file, source } => self.open_rewritten(&file, &source),
            other => self.desk.as_mut().ok_or(NOTHING_OPEN)?.answer(other, &mut self.eyes),
        }
    }
}

impl Desk {
    /// Creates the state with the cursor at `at` and an empty action log.
    fn new(opened: Opened, player: Player, at: Time, watch: Option<Watching>) -> Desk {
        Desk {
            opened,
            player,
            place: Place { position: None, at },
            before: None,
            moments: Vec::new(),
            deeds: Deeds::default(),
            idle_until: None,
            watch,
        }
    }

    fn answer(&mut self, ask: Ask, eyes: &mut Eyes) -> Answered {
        self.prepare_to_watch(&ask)?;
        let past = self.past();
        let answer = self.do_it(&ask, eyes)?;
        if self.watch.is_none() {
            self.deeds.note(&ask, past);
        }
        Ok(answer)
    }

    fn do_it(&mut self, ask: &Ask, eyes: &mut Eyes) -> Answered {
        // A live view advances by itself, so `Show` continues from the previous cursor.
        if !(*ask == Ask::Show && self.is_live()) {
            self.before = None;
        }
        match ask {
            Ask::Continue => self.tell_runner(Observation::Seen)?,
            Ask::Choose { option } => self.tell_runner(Observation::Chosen(*option))?,
            Ask::ChooseAll { options } => {
                self.tell_runner(Observation::ChosenAll(options.clone()))?
            }
            Ask::WhatIf { option } => self.tell_runner(Observation::WhatIf(*option))?,
            Ask::Do { line } => return self.do_line(line, eyes),
            Ask::BackToLesson => {
                self.player.back_to_lesson();
                self.show_present();
            }
            Ask::Switch { branch } => {
                self.player.switch(*branch)?;
                self.show_present();
            }
            Ask::Drop { branch } => {
                self.player.drop_branch(*branch)?;
                self.moments.remove(*branch);
                self.show_present();
            }
            Ask::Step { direction, filter } => self.step(*direction, *filter),
            Ask::Seek { elapsed } => self.seek(*elapsed),
            Ask::ShowEvent { position } => self.show_event(*position),
            Ask::Pass { span } => self.pass(*span),
            // A live cluster advances by itself.
            Ask::PlayOn if self.is_live() => {}
            Ask::PlayOn => self.play_on(),
            Ask::See { by } => {
                let port = by.and_then(Port::new);
                port.map(|port| self.actor(port.number())).transpose()?;
                eyes.by = port;
            }
            Ask::ShowTraffic { traffic } => eyes.traffic = *traffic,
            Ask::RunBlock { block } => self.run_block(*block)?,
            Ask::Advance => self.advance(),
            Ask::CatchUp => self.catch_up(),
            Ask::Show => {}
            question => return self.look_up(question, eyes),
        }
        Ok(Answer::Shown(Box::new(self.shown(eyes))))
    }

    /// Handles the read-only requests.
    fn look_up(&self, ask: &Ask, eyes: &Eyes) -> Answered {
        let session = self.player.session();
        let (world, trace) = (session.world(), session.trace());
        let names = Names::of(world);
        Ok(match ask {
            Ask::Why { position } => self.why(&names, Some(*position)),
            Ask::WhyNode { node } => {
                let owner = self.actor(*node)?;
                self.why(&names, view::why_node(trace, owner, self.until()))
            }
            Ask::WhyBelief { by, of } => {
                let pair = (self.actor(*by)?, self.actor(*of)?);
                self.why(&names, view::why_belief(trace, &names, pair, self.until()))
            }
            Ask::Beliefs => Answer::Beliefs(view::beliefs(world)),
            Ask::Events { kinds, of, text } => {
                let filter = (*kinds, of.as_deref(), text.as_str());
                let here = self.until().saturating_sub(1);
                Answer::Events(view::event_list(trace, &names, world.origin(), here, filter))
            }
            Ask::Slots => Answer::Slots(view::slot_map(world, &view_state::stage(world, eyes))),
            Ask::Writes => {
                let here = self.until().saturating_sub(1);
                Answer::Writes(view::writes(world, trace, &view::stage(world), here))
            }
            Ask::Link if self.opened.carried_bytes() > share_link::OPENED_MAX => {
                let hint = "this run is too long for a link: share the file that it came from";
                return Err(hint.to_owned());
            }
            Ask::Link => Answer::Link { text: share_link::write(&self.saved()) },
            Ask::SaveRun => {
                let file = format!("{}.session", session.branch().name().replace(' ', "-"));
                let text = session.save().map_err(|error| error.to_string())?;
                Answer::Saved { file, text }
            }
            _ => return Err("this cannot be asked of an open lesson".to_owned()),
        })
    }

    /// Returns the causal chain of the event at `position`; empty for `None`.
    fn why(&self, names: &Names, position: Option<usize>) -> Answer {
        let trace = self.player.session().trace();
        let origin = self.player.session().world().origin();
        let tell = |position| view::tell(trace, position, origin, names);
        let chain = position.map(|position| view::why(trace, names, position));
        let reason = |because: &view::Because| {
            let also = because.also.iter().filter_map(|&also| tell(also)).collect();
            let rule = trace.get(because.position).and_then(view::rule_of).map(str::to_owned);
            Some(Reason { told: tell(because.position)?, rule, also })
        };
        Answer::Why(chain.iter().flatten().filter_map(reason).collect())
    }

    fn actor(&self, node: u16) -> Result<ActorId, String> {
        let found = Port::new(node).and_then(|port| self.player.session().world().find(port));
        found.ok_or_else(|| format!("there is no node {node}"))
    }

    /// Passes the learner's input to the runner and plays to the next pause. The cursor stays put:
    /// the front end catches up at its own pace.
    fn tell_runner(&mut self, observation: Observation) -> Result<(), String> {
        if self.player.is_at_goal() {
            self.player.back_to_lesson();
            self.show_present();
        }
        self.player.seek_present();
        let told = self.player.tell(observation);
        if told.is_ok() {
            self.player.play_to_pause();
        }
        self.player.seek(self.place.at);
        told
    }

    fn do_line(&mut self, line: &str, eyes: &Eyes) -> Answered {
        // An attempt starts at the end of the lesson's main run, wherever the cursor is.
        if self.player.is_before_attempt() && matches!(Line::parse(line), Ok(Line::Step(_))) {
            self.show_present();
        }
        let done = self.player.do_line(line);
        let printed = done.map_err(|error| format!("{}; {}", error.message, error.help))?;
        let cli_at = self.cli_at();
        self.player.seek(self.place.at);
        Ok(Answer::Did { printed, cli_at, shown: Box::new(self.shown(eyes)) })
    }

    /// Builds the view state at the cursor.
    fn shown(&mut self, eyes: &Eyes) -> Shown {
        self.read_moments();
        let mut shown =
            view_state::shown(&self.player, &self.moments, eyes, self.place, self.before);
        let end = self.player.session().ends_at();
        shown.live = self.live();
        shown.cli_at = self.cli_at();
        shown.is_caught_up = shown.is_present || self.is_at_horizon();
        if shown.live.is_some() {
            // A cluster served for days has too many milestones to display.
            keep_last(&mut shown.marks, WATCHED_MARKS_MAX);
            shown.lanes.iter_mut().for_each(|it| keep_last(&mut it.moments, WATCHED_MARKS_MAX));
        }
        shown.is_idle = shown.is_present && self.idle_until == Some(end);
        shown
    }

    fn read_moments(&mut self) {
        let branches = self.player.session().branches();
        self.moments.resize_with(branches.len(), Moments::default);
        for (branch, moments) in branches.iter().zip(&mut self.moments) {
            moments.read(branch.trace());
        }
    }

    /// The number of events up to and including the displayed one.
    fn until(&self) -> usize {
        let trace = self.player.session().trace();
        self.place.position.map_or_else(|| trace.at(self.place.at), |position| position + 1)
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
