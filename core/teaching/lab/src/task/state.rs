//! The part of the view state about a level.

use hashslot_base::{SimDuration, Slot, Time, quote_arg, slot_of_key};
use hashslot_lesson::LESSON;
use hashslot_lesson::format::{Block, Gesture, Move, Task, reply_in};
use hashslot_lesson::judge::StepOutcome;
use hashslot_lesson::task::{Action, ChallengeState, Offer};
use hashslot_message::Message;
use hashslot_sim::World;
use hashslot_sim::step::Step;
use hashslot_view::scene::{Change, Entry, KeyFocus, MessageKind, Party, Scene, scene};
use hashslot_view::shop::Shop;
use hashslot_view::{Stage, hashing, shortened, stage};
use serde::{Deserialize, Serialize};

use super::WorkshopState;
use crate::Mode;
use crate::sandbox::hide_removed_nodes;
use crate::sandbox::real_command::real_command;
use crate::{ViewState, Workspace};

/// The maximum length of `TaskState::key_slots`.
const KEYS_MAX: usize = 48;
/// The maximum number of lines of a reply that is displayed in a level.
const REPLY_LINES_MAX: usize = 4;
const REPLY_MAX: usize = 90;

/// The state of the tasks at the displayed time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TaskState {
    /// The index of the current lesson block. It advances only after an action's animation ends.
    pub block: usize,
    /// Whether each condition of the current task holds.
    pub met: Vec<bool>,
    /// The index in `Task::notes` of the feedback to show for the last action, if any.
    pub note: Option<usize>,
    /// The number of actions that can be undone.
    pub actions: usize,
    /// The steps of the last action.
    pub ran: Vec<Ran>,
    /// The one line of the last action, if it has sent a command to every node.
    pub broadcast: Option<String>,
    /// The number of keys that the last action has moved, if it was a reshard.
    pub moved_keys: Option<u64>,
    /// The slots of the masters' keys, if the learner moves slots or names keys in this tour.
    pub key_slots: Vec<Slot>,
    /// The challenge, once it has begun. It has no result until its day has been displayed.
    pub challenge: Option<ChallengeState>,
    /// The moves that the learner can make. Nodes offer none while the past is displayed.
    pub offers: Vec<Offer>,
    /// Whether the end of the challenge's day is being displayed for the first time.
    pub is_day: bool,
    /// The time at which the cluster was formed.
    pub origin: Time,
    /// The display time of this frame in ms, if playback shows time as flowing.
    pub frame_ms: Option<u32>,
    /// The time from which the last action, or the day, can be watched again.
    pub replay_from: Option<SimDuration>,
    /// A sentence about the latest event.
    pub caption: Option<Message>,
    /// The further state of a workshop.
    pub workshop: Option<WorkshopState>,
}

/// A step of an action, for display.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Ran {
    /// The step as one would type it.
    pub step: String,
    /// The command's reply on one line, if it is short and the animation has reached it.
    pub reply: Option<String>,
    /// The shell command that a step of the simulator stands for.
    pub real_command: Option<String>,
}

fn ran(action: &Action, is_over: bool, world: &World) -> Vec<Ran> {
    // If the last reply is too long to quote, an earlier one would be mistaken for it.
    let last = action.steps.iter().rfind(|done| done.step.sent_command().is_some());
    let is_quoted =
        is_over && last.is_some_and(|it| reply_in(&it.printed).len() <= REPLY_LINES_MAX);

    let ran = |StepOutcome { step, printed, .. }: &StepOutcome| {
        let reply = (is_quoted && step.sent_command().is_some()).then(|| reply_in(printed));
        let reply = reply.filter(|lines| lines.len() <= REPLY_LINES_MAX);
        let words = reply.map(|lines| lines.join(" "));
        let reply = words.map(|text| text.split_whitespace().collect::<Vec<_>>().join(" "));
        Ran {
            step: step.to_string(),
            reply: reply.map(|text| shortened(&text, REPLY_MAX)),
            real_command: real_command(step, world),
        }
    };

    // Nobody would type the steps that steer the simulated customers, or the wait after a move.
    let only_waits = action.steps.iter().all(|outcome| outcome.step.only_waits());
    let is_left_out = |outcome: &StepOutcome| {
        matches!(outcome.step, Step::Shop(_)) || outcome.step.only_waits() && !only_waits
    };
    action.steps.iter().filter(|outcome| !is_left_out(outcome)).map(ran).collect()
}

impl Workspace {
    /// Whether the picture is that of a task: one is open, or the text still speaks of its result.
    pub(crate) fn shows_task(&self) -> bool {
        let player = &self.player;
        if player.activity().is_on_main_run() || self.unseen_actions > 0 {
            return true;
        }

        let session = player.session();
        let is_latest = |action: &Action| action.until == session.trace().len();
        let needs_own_picture = matches!(
            player.lesson().blocks.get(player.block()),
            Some(Block::Goal(_) | Block::Predict(_))
        );
        let is_result = session.current() == LESSON && !needs_own_picture;
        (is_result || player.is_after_experiment())
            && player.actions().last().is_some_and(is_latest)
    }

    /// Adds the state of the tasks to `shown`, while the picture is theirs.
    pub(crate) fn add_task(&mut self, shown: &mut ViewState) {
        if !self.shows_task() {
            return;
        }
        if shown.is_caught_up {
            self.unseen_actions = 0;
        }
        if self.player.lesson().is_workshop() {
            hide_removed_nodes(shown, self.player.guide());
        }

        let level = self.task_state(shown);
        if level.challenge.is_some() {
            self.restore_own_exchange(&mut shown.picture.scene);
        }
        self.simplify_scene(shown, &level);
        shown.replay_from = level.replay_from;
        shown.mode = Mode::Task(level.into());
        if shown.call().is_some() {
            conceal(shown);
        }
    }

    /// Shows the learner's last command and client again, if a hidden step has sent one since.
    fn restore_own_exchange(&mut self, shown: &mut Scene) {
        let action = self.displayed_action().filter(|action| action.has_commands());
        let Some(ended) = action.map(|action| action.span.1) else { return };
        let until = self.player.session().trace().at(ended + SimDuration::from_micros(1));
        let mut later = shown.messages.iter().filter(|sent| sent.position >= until);
        if !later.any(|sent| sent.kind == MessageKind::Command) {
            return;
        }
        self.player.seek(ended);
        let session = self.player.session();
        let (world, moments) = (session.world(), &self.milestones[session.current()]);
        let then = scene((world, session.trace()), moments, &stage(world), until, &[]);
        (shown.clients, shown.messages, shown.focus) = (then.clients, then.messages, then.focus);
        self.player.seek(self.cursor.at);
    }

    /// The last action with steps that has begun by the displayed time.
    fn displayed_action(&self) -> Option<&Action> {
        let mut begun = self.actions_on_stage().iter().rev();
        begun.find(|action| action.span.0 <= self.cursor.at).filter(|last| !last.steps.is_empty())
    }

    fn task_state(&self, shown: &ViewState) -> TaskState {
        let (lesson, world) = (self.player.lesson(), self.player.session().world());
        let actions = self.player.actions();
        let (seen, unseen) = actions.split_at(actions.len().saturating_sub(self.unseen_actions));
        let block = unseen.first().map_or(self.player.block(), |action| action.block);
        let last = seen.last().filter(|action| action.block == block);
        let open = || vec![false; lesson.task(block).map_or(0, |task| task.wanted.len())];

        let is_day = unseen.iter().any(|action| action.score.is_some());
        let mut challenge = self.player.challenge();
        if let Some(challenge) = challenge.as_mut().filter(|_| is_day) {
            challenge.result = None;
        }
        let is_open = block == self.player.block() && !is_day && !self.player.is_after_experiment();
        let mut offers = if is_open { self.player.offers() } else { Vec::new() };
        offers.retain(|offer| offer.node.is_none() || shown.is_caught_up);

        // The customers of a challenge write more keys than there is room for dots.
        let mut tour = lesson.tasks().filter(|task| task.challenge().is_none());
        let has_dots = challenge.is_none()
            && tour.any(|task| task.tool(Gesture::MoveSlots).is_some() || has_field(task));
        let masters = world.servers().filter(|(.., server)| has_dots && server.node.is_master());
        let keys = masters.flat_map(|(.., server)| server.node.keyspace().names());
        let keys = keys.take(KEYS_MAX);
        let (clip, action, now) = (self.clip(), self.displayed_action(), self.cursor.at);

        // Once the lesson has run further steps, an earlier task's reply contradicts the picture.
        let is_outdated = |last: &Action| last.block != block && shown.until > last.until;
        // The terminal of a workshop shows the lines.
        let quoted = action.filter(|last| last.entry.is_none() && !is_outdated(last));

        TaskState {
            block,
            met: last.map_or_else(open, |action| action.met.clone()),
            note: last.and_then(|action| action.note).filter(|_| unseen.is_empty()),
            actions: actions.len(),
            ran: quoted.map_or(Vec::new(), |last| {
                ran(last, shown.is_caught_up || now > last.span.1, world)
            }),
            broadcast: action.and_then(|action| match &action.moves[..] {
                [Move::Broadcast(step)] => Some(step.to_string()),
                _ => None,
            }),
            moved_keys: action.filter(|last| !is_outdated(last)).and_then(|last| last.moved_keys),
            key_slots: keys.map(|key| slot_of_key(key)).collect(),
            challenge,
            offers,
            is_day,
            origin: world.origin(),
            frame_ms: clip.as_ref().and_then(|clip| clip.frame_ms(now)),
            replay_from: clip.and_then(|clip| Some(clip.start()?.since(world.origin()))),
            caption: self.caption(shown).filter(|_| !self.player.is_on_call()),
            workshop: self.workshop_state(block),
        }
    }

    /// Hides cluster bus messages, and client messages that the learner did not cause.
    fn simplify_scene(&self, shown: &mut ViewState, level: &TaskState) {
        let (lesson, action) = (self.player.lesson(), self.displayed_action());
        let is_set_up = self.actions_on_stage().last().is_none_or(|last| shown.until > last.until);
        if is_set_up {
            shown.now = None;
        }
        let scene = &mut shown.picture.scene;
        if is_set_up || !action.is_some_and(Action::has_commands) {
            let is_client = |party: &Party| matches!(party, Party::Client(_));
            scene.messages.retain(|sent| !is_client(&sent.from) && !is_client(&sent.to));
            scene.focus.clear();
        }
        if action.is_some_and(Action::follows_redirects) {
            let last = scene.messages.iter().rposition(|sent| sent.kind == MessageKind::Redirect);
            scene.messages.drain(..last.map_or(0, |redirect| redirect + 1));
        }
        // Only an experiment follows the pings that bring a new name.
        let is_news = |(_, change): &(u16, Change)| {
            matches!(change, Change::Entry { state: Entry::Added, .. })
        };
        let has_news = scene.moment.as_ref().is_some_and(|it| it.changes.iter().any(is_news));
        if !has_news || shown.is_caught_up || self.player.experiment().is_none() {
            scene.messages.retain(|sent| sent.kind != MessageKind::Bus);
        }
        // In an experiment, the bubbles say who suspects whom.
        if self.player.experiment().is_some() {
            scene.messages.retain(|sent| sent.kind != MessageKind::Report);
        }
        if action.and_then(|action| lesson.task(action.block)).is_some_and(has_field) {
            scene.focus.iter_mut().for_each(|key| key.is_asked = true);
        }
        let is_on_stage = |task: &&Task| task.challenge().is_some() == level.challenge.is_some();
        let Some(task) = lesson.task(level.block).filter(is_on_stage) else { return };
        if task.hides_pin {
            // The slot that the learner has asked for with CLUSTER KEYSLOT is no secret.
            scene.focus.retain(|key| key.is_asked);
        } else if shown.is_caught_up && task.tool(Gesture::Ask).is_some() {
            scene.focus = asked_keys(task, &level.met);
        }
    }
}

/// Leaves only the shop in the picture of an open call. Its nodes are drawn from the replies.
fn conceal(shown: &mut ViewState) {
    let picture = &mut shown.picture;
    let shop = picture.scene.shop.take();
    let shop = shop.map(|shop| Shop { visits: Vec::new(), servers: Vec::new(), ..shop });

    picture.scene = Scene { shop, ..Scene::default() };
    picture.stage =
        Stage { nodes: Vec::new(), ring: Vec::new(), faults: Vec::new(), ..picture.stage };
    (shown.now, shown.violation, shown.marks) = (None, None, Vec::new());
}

fn has_field(task: &Task) -> bool {
    task.controls.iter().any(|control| control.is_field)
}

/// The keys of the command that a click on a node would send.
fn asked_keys(task: &Task, met: &[bool]) -> Vec<KeyFocus> {
    let args = task.question(met).unwrap_or_default();
    let keys = hashslot_node::spec_of(&args).into_iter().flat_map(|spec| spec.keys_of(&args));
    let focus = |key: &bytes::Bytes| {
        let hashing = hashing(key);
        let (name, crc, slot) = (quote_arg(key), hashing.crc, hashing.slot);
        KeyFocus { name, tag: None, crc, slot, is_asked: false }
    };
    keys.map(focus).collect()
}
