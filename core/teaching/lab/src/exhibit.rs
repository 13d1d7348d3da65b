//! The picture of a named moment or of a repair, which stands in for the lesson's own run.
//!
//! Such a run gets a workspace of its own. So the timeline, Why and the dock work on it as on any
//! other, and the lesson's workspace stays as it is.

use std::sync::Arc;

use hashslot_base::{SimDuration, Time};
use hashslot_lesson::revisit::{Cell, Exhibit, Focus};
use hashslot_lesson::{Player, Refusal};
use hashslot_sim::Session;
use hashslot_view::scene::things::Pointed;
use hashslot_view::scene::{Scene, scene};
use hashslot_view::{Milestones, Stage, stage};
use serde::{Deserialize, Serialize};

use crate::Mode;
use crate::request::{CursorRequest, QueryRequest, RunRequest};
use crate::response::LabResult;
use crate::task::DECISION_MS;
use crate::view_state::ViewCursor;
use crate::{Picture, ViewState, Viewpoint, Workspace};

/// The frames on the way to a moment of a run that the learner has seen.
const FRAMES: u64 = 16;
/// The frames of a run that is new to them: that of Redis, or of a repair.
const FRAMES_OF_NEW_RUN: u64 = 40;
/// The display time of such a frame, in ms, and the least simulated time between two.
const FRAME_MS: u32 = 100;
const STRIDE_MIN: SimDuration = SimDuration::from_millis(50);

/// The moment or the repair that the picture shows.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExhibitState {
    /// Its place in the text.
    pub focus: Focus,
    /// Whether the learner has gone back to it from a later place.
    pub is_looking_back: bool,
    /// The things that the text names, for which the layout makes room from the first frame.
    pub named: Vec<Pointed>,
    /// The things to light; empty until the picture has reached the moment.
    pub pointed: Vec<Pointed>,
    /// The time since the latest move; `None` before the first.
    pub since_move: Option<SimDuration>,
    /// The 1-based number of that move, if the run has several.
    pub move_number: Option<usize>,
    /// Whether this is the run of the author's solution, because the learner's lacks the moment.
    pub is_substitute: bool,
    /// The broken design under the same fault, beside a repair.
    pub original: Option<Arc<OriginalSide>>,
}

impl Picture {
    /// The things that the text names, if it is about a moment or a repair.
    pub fn named(&self) -> &[Pointed] {
        self.exhibit.as_ref().map_or(&[], |exhibit| &exhibit.named)
    }

    /// Whether a wide stage shows a second side: Redis, or the design without its repair.
    pub fn is_compared(&self) -> bool {
        self.experiment.as_ref().is_some_and(|experiment| experiment.redis.is_some())
            || self.exhibit.as_ref().is_some_and(|exhibit| exhibit.original.is_some())
    }
}

/// The design without its repair, at the displayed time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OriginalSide {
    /// Its nodes, slot owners and network faults.
    pub stage: Stage,
    /// The contents of its layers.
    pub scene: Scene,
}

/// The workspace of an [`Exhibit`], with its other parts.
pub(crate) struct OpenExhibit {
    focus: Focus,
    workspace: Workspace,
    from: Time,
    moves: Vec<Time>,
    /// The times at which playback holds.
    holds: Vec<Time>,
    pointed: Vec<Pointed>,
    is_substitute: bool,
    original: Option<(Session, Milestones)>,
    /// Whether its first playback has yet to end. Until then, the text withholds the result.
    is_unseen: bool,
}

impl Workspace {
    /// Opens the exhibit that the player is focused on, at its end, unless it is open already.
    pub(crate) fn sync_exhibit(&mut self) {
        let focus = self.player.focus();
        if self.exhibit.as_ref().map(|open| open.focus) == focus {
            return;
        }

        let exhibit = focus.zip(self.player.exhibit());
        self.exhibit = exhibit.map(|(focus, it)| OpenExhibit::new(self, focus, it).into());
        if self.exhibit.is_some() {
            // A step that the learner types meanwhile acts at the end of their own run.
            self.unseen_actions = 0;
            self.show_present();
        }
    }

    pub(crate) fn pictured_player(&self) -> &Player {
        self.exhibit.as_ref().map_or(&self.player, |open| &open.workspace.player)
    }

    /// Shows the first frame of the exhibit. The front end requests the rest with `Advance`.
    pub(crate) fn play_exhibit(&mut self) {
        self.sync_exhibit();
        if let Some(open) = &mut self.exhibit {
            open.is_unseen = true;
            open.workspace.move_cursor(ViewCursor { position: None, at: open.from });
        }
    }

    /// Ends the playback of the exhibit, if one is open.
    pub(crate) fn catch_up_exhibit(&mut self) {
        self.sync_exhibit();
        self.exhibit.iter_mut().for_each(|open| open.workspace.show_present());
    }

    pub(crate) fn try_repair(&mut self, cell: Cell) -> Result<(), Refusal> {
        self.player.try_repair(cell)?;
        self.play_exhibit();
        Ok(())
    }

    /// Handles a request that is about the picture, if an exhibit is open.
    pub(crate) fn handle_in_exhibit(
        &mut self,
        request: &RunRequest,
        viewpoint: &mut Viewpoint,
    ) -> Option<LabResult> {
        self.sync_exhibit();
        let open = self.exhibit.as_mut()?;
        open.workspace.locale = self.locale;

        match request {
            RunRequest::Cursor(CursorRequest::Advance) => open.advance(),
            RunRequest::Cursor(request) => {
                open.workspace.previous = None;
                if let Err(refusal) = open.workspace.move_by(*request, viewpoint) {
                    return Some(Err(refusal));
                }
            }
            RunRequest::Query(QueryRequest::Inspect(_)) => {
                return Some(open.workspace.execute(request, viewpoint));
            }
            RunRequest::Query(_) | RunRequest::Play(_) => return None,
        }
        Some(Ok(self.shown(viewpoint)))
    }

    /// The picture of the exhibit, with the lesson's own progress.
    pub(crate) fn view_of_exhibit(&mut self, viewpoint: &Viewpoint) -> Option<ViewState> {
        self.sync_exhibit();
        let (player, open) = (&self.player, self.exhibit.as_mut()?);
        let mut shown = open.workspace.view_state(viewpoint);
        open.is_unseen &= !shown.is_caught_up;

        shown.lesson = player.state().into();
        shown.repairs = player.repair_results().clone();
        let from = open.from.since(open.workspace.origin());
        shown.replay_from = (from < shown.present).then_some(from);

        if let Mode::Task(level) = &mut shown.mode {
            // The text goes on after a repair only when the picture has shown that it holds.
            let is_held = open.is_unseen && !open.is_moment() && !player.is_looking_back();
            level.block = if is_held { open.focus.block() } else { player.block() };
            level.actions = player.actions().len();
            level.replay_from = shown.replay_from;
            let is_decision = open.holds.contains(&open.workspace.cursor.at);
            level.frame_ms = Some(if is_decision { DECISION_MS } else { FRAME_MS });
        }
        if let Some(experiment) = &mut shown.picture.experiment {
            experiment.redis =
                open.shows_redis().then(|| open.workspace.redis_side(true)).flatten().map(Arc::new);
            if !open.is_moment() {
                (experiment.designs, experiment.is_secret) = (shown.picture.scene.designs, false);
            }
        }

        let at = open.workspace.cursor.at;
        let latest = open.moves.iter().rposition(|&made| made <= at);
        shown.picture.exhibit = Some(ExhibitState {
            focus: open.focus,
            is_looking_back: player.is_looking_back(),
            named: open.pointed.clone(),
            pointed: if shown.is_caught_up { open.pointed.clone() } else { Vec::new() },
            since_move: latest.map(|index| at.since(open.moves[index])),
            move_number: latest.filter(|_| open.moves.len() > 1).map(|index| index + 1),
            is_substitute: open.is_substitute,
            original: open.original_side().map(Arc::new),
        });
        Some(shown)
    }
}

impl OpenExhibit {
    fn new(lesson: &Workspace, focus: Focus, exhibit: Exhibit) -> OpenExhibit {
        let Exhibit { player, from, moves, pointed, is_substitute, original } = exhibit;
        let mut workspace = Workspace::new(lesson.opened.clone(), player, from);
        workspace.show_present();
        workspace.previous = None;

        // A repair is a new run, so its votes are worth a pause. Those of one round are one frame.
        let trace = workspace.player.session().trace();
        let events = trace.at(from)..trace.len();
        let is_repair = matches!(focus, Focus::Repair(_));
        let mut holds = if is_repair { workspace.decisions(events) } else { Vec::new() };
        holds.dedup_by(|later, first| later.since(*first) < STRIDE_MIN);
        holds.iter_mut().for_each(|hold| *hold = *hold + STRIDE_MIN);

        let original = original.map(|session| (session, Milestones::default()));
        let is_unseen = false;
        OpenExhibit {
            focus,
            workspace,
            from,
            moves,
            holds,
            pointed,
            is_substitute,
            original,
            is_unseen,
        }
    }

    fn is_moment(&self) -> bool {
        matches!(self.focus, Focus::Moment(_))
    }

    fn shows_redis(&self) -> bool {
        let block = &self.workspace.player.lesson().blocks[self.focus.block()];
        block.moment().is_some_and(|moment| moment.shows_redis)
    }

    /// Shows the next frame on the way to the end. A long wait takes no longer than a short one.
    fn advance(&mut self) {
        let length = self.workspace.player.session().ends_at().since(self.from);
        let is_seen = self.is_moment() && !self.shows_redis();
        let frames = if is_seen { FRAMES } else { FRAMES_OF_NEW_RUN };
        let stride = SimDuration::from_micros(length.micros() / frames + 1).max(STRIDE_MIN);

        let workspace = &mut self.workspace;
        let now = workspace.cursor.at;
        let next =
            self.holds.iter().copied().filter(|&hold| hold > now).fold(now + stride, Time::min);
        workspace.seek(next.since(workspace.origin()));
    }

    /// The original at the same distance from its end. Both runs are equally long.
    fn original_side(&mut self) -> Option<OriginalSide> {
        let (session, milestones) = self.original.as_mut()?;
        let player = &self.workspace.player;
        let left = player.session().ends_at().since(self.workspace.cursor.at);
        session.seek(Time::from_micros(session.ends_at().micros().saturating_sub(left.micros())));
        milestones.read(session.trace());

        let (world, stage) = (session.world(), stage(session.world()));
        let follow = &player.lesson().front.staging.follow;
        let mut scene =
            scene((world, session.trace()), milestones, &stage, session.position(), follow);
        scene.come_to_rest();
        scene.messages.clear();
        scene.focus.clear();
        Some(OriginalSide { stage, scene })
    }
}
