//! The UI state, and the reducer that applies actions and lab responses to it.
//!
//! The lab owns the simulation state. The model holds the latest response, the playback state, and
//! which panels are open.

use std::rc::Rc;
use std::sync::Arc;

use hashslot_core::base::Layers;
use hashslot_core::lesson::Sight;
use yew::prelude::*;

use crate::lab::{Answer, Lesson, Pause, Reason, Redirected, RunnerAsk, Shelved, Shown};
use crate::polling::present;
use crate::reveal::{Hold, Revealed, hide_setup};
use crate::transport::Fate;

/// The UI state of one world.
#[derive(Clone, Default, PartialEq)]
pub struct Model {
    pub engine: Option<AttrValue>,
    pub lessons: Rc<Vec<Shelved>>,
    pub lesson: Option<Arc<Lesson>>,
    /// The storage key of the open lesson's progress.
    pub key: Option<AttrValue>,
    pub shown: Option<Rc<Shown>>,
    pub why: Option<Rc<Vec<Reason>>>,
    /// The latest redirects of real clients, oldest first.
    pub redirects: Rc<Vec<Redirected>>,
    pub motion: Motion,
    /// Whether playback is showing the result of the learner's last action. It then does not stop
    /// at decisions.
    pub is_following: bool,
    pub hold: Option<Hold>,
    /// The layers that the learner chose for this lesson.
    pub layers: Option<Layers>,
    /// The option of the open prediction that was chosen by a click on a node.
    pub picked: Option<usize>,
    pub pace: Pace,
    pub trouble: Option<Trouble>,
    /// A one-off status message, such as how an opened link differs from what was shared.
    pub note: Option<AttrValue>,
    /// Whether a request has been pending for a noticeable time.
    pub is_busy: bool,
    pub arrival: Arrival,
    /// An important notice, shown until the user closes it.
    pub notice: Option<AttrValue>,
    /// The progress message while a cluster is forming.
    pub forming: Option<AttrValue>,
    pub far_end: FarEnd,
    pub desk: Desk,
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
pub enum FarEnd {
    /// Not connected yet.
    #[default]
    Coming,
    Here,
    /// Disconnected; the next attempt is in `retry_s` seconds.
    Away {
        retry_s: u32,
    },
}

impl FarEnd {
    pub fn is_away(self) -> bool {
        matches!(self, FarEnd::Away { .. })
    }
}

/// The open panels and the highlighted targets.
#[derive(Clone, Default, PartialEq)]
pub struct Desk {
    pub tab: Option<Tab>,
    pub is_terminal_open: bool,
    pub is_presenting: bool,
    /// The open modal dialog.
    pub sheet: Option<Sheet>,
    /// The targets highlighted on the stage, by a `look` block or the Why tab.
    pub ringed: Rc<Vec<Sight>>,
}

/// The tabs of the dock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tab {
    #[default]
    Events,
    Beliefs,
    Why,
    Slots,
    Writes,
}

/// The modal dialogs; at most one is open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sheet {
    Share,
    /// The confirmation for restarting the whole course.
    Course,
    Keys,
}

/// The playback state.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Motion {
    #[default]
    Still,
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

/// The maximum number of redirects kept.
const REDIRECTS_MAX: usize = 8;

/// An error to show to the user.
#[derive(Clone, PartialEq)]
pub enum Trouble {
    /// The worker crashed; no further requests are possible.
    Lost,
    /// A request was rejected; the lab is still usable.
    Refused(AttrValue),
    /// The lesson has errors; holds the formatted diagnostics.
    Broken(Vec<AttrValue>),
}

/// An action of the model's reducer.
#[derive(Clone)]
pub enum Action {
    /// The state of the connection changed.
    Met(Fate),
    /// Closes the current lesson, because another one is being opened.
    Leave,
    Answered(Answer),
    /// The response to an action of the learner; the stage plays its outcome automatically.
    Moved(Answer),
    /// The response to a periodic poll of a served cluster.
    Watched(Answer),
    Play,
    Pause,
    /// Pauses playback before a seek, so that it stays at the state that is returned.
    Look,
    SetPace(Pace),
    /// Shows a one-off status message.
    Say(AttrValue),
    OpenTab(Option<Tab>),
    OpenSheet(Option<Sheet>),
    ToggleTerminal,
    TogglePresent,
    Busy(bool),
    /// A lesson was opened: how it was entered, and the lab's response.
    Arrived(Arrival, Answer),
    /// Shows an important notice; `None` dismisses it.
    Notice(Option<AttrValue>),
    Ring(Vec<Sight>),
    ShowLayers(Layers),
    /// A click on a node chose this option of the open prediction.
    Pick(usize),
    /// Closes the topmost panel.
    Escape,
}

impl Reducible for Model {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut model = (*self).clone();
        match action {
            Action::Met(fate) => model.meet(fate),
            Action::Leave => {
                let Model { engine, lessons, pace, desk, far_end, notice, .. } = model;
                model = Model { engine, lessons, pace, desk, far_end, notice, ..Model::default() };
            }
            Action::Answered(answer) => model.hear(answer),
            Action::Moved(answer) => {
                model.why = None;
                model.picked = None;
                model.hold = model.hold.or_else(|| model.hold_for(&answer));
                model.hear(answer);
                model.follow();
            }
            Action::Watched(answer) => model.see(answer),
            Action::Play if model.hold.is_some() => model.follow(),
            Action::Play => model.set_going(),
            Action::Pause => model.motion = Motion::Still,
            Action::Look => {
                model.motion = Motion::Still;
                model.is_following = false;
            }
            Action::SetPace(pace) => model.pace = pace,
            Action::Say(text) => model.note = Some(text),
            Action::OpenTab(tab) => model.desk.tab = tab,
            Action::OpenSheet(sheet) => model.desk.sheet = sheet,
            Action::ToggleTerminal => {
                model.desk.is_terminal_open = !model.desk.is_terminal_open;
            }
            Action::TogglePresent => model.desk.is_presenting = !model.desk.is_presenting,
            Action::Busy(is_busy) => {
                model.is_busy = is_busy;
                model.forming = model.forming.filter(|_| is_busy);
            }
            Action::Arrived(arrival, answer) => {
                model.hear(answer);
                model.arrival = arrival;
            }
            Action::Notice(text) => model.notice = text,
            Action::Ring(sights) => model.desk.ringed = Rc::new(sights),
            Action::ShowLayers(layers) => model.layers = Some(layers),
            Action::Pick(option) => model.picked = Some(option),
            Action::Escape => model.desk.close_one(),
        }
        Rc::new(model)
    }
}

impl Desk {
    fn close_one(&mut self) {
        if self.sheet.take().is_some() {
            return;
        }
        if self.is_terminal_open {
            self.is_terminal_open = false;
        } else if self.tab.take().is_none() {
            self.is_presenting = false;
        }
    }
}

impl Model {
    fn meet(&mut self, fate: Fate) {
        match fate {
            Fate::Up => self.far_end = FarEnd::Here,
            Fate::Forming(how_far) => self.forming = Some(how_far.into()),
            Fate::Away { retry_s } => self.far_end = FarEnd::Away { retry_s },
            Fate::Broken => self.trouble = Some(Trouble::Lost),
        }
    }

    /// Applies a poll response, keeping the current error and status message.
    fn see(&mut self, answer: Answer) {
        let said = (self.trouble.clone(), self.note.clone());
        match answer {
            Answer::Shown(shown) => self.show(*shown),
            // Ignore a failed poll: the user did not cause it, and it will be repeated.
            _ => return,
        }
        (self.trouble, self.note) = said;
    }

    fn hear(&mut self, answer: Answer) {
        self.forming = None;
        // A file's diagnostics stay until a version of it opens.
        let stays =
            matches!(self.trouble, Some(Trouble::Broken(_))) && matches!(answer, Answer::Shown(_));
        if !stays && !matches!(self.trouble, Some(Trouble::Lost)) {
            self.trouble = None;
        }
        match answer {
            Answer::Version { version } => self.engine = Some(version.into()),
            Answer::Lessons(lessons) => self.lessons = Rc::new(lessons),
            Answer::Opened { lesson, key, shown, note, .. } => {
                self.lesson = Some(lesson);
                self.key = Some(key.into());
                self.why = None;
                self.hold = None;
                self.motion = Motion::Still;
                self.arrival = Arrival::Anew;
                self.redirects = Rc::default();
                self.show(*shown);
                self.note = note.map(AttrValue::from);
            }
            // Ignore late responses for a lesson that has been closed.
            Answer::Shown(_) | Answer::Did { .. } if self.lesson.is_none() => {}
            Answer::Shown(shown) | Answer::Did { shown, .. } => self.show(*shown),
            Answer::Why(reasons) => {
                self.why = Some(Rc::new(reasons));
                self.desk.tab = Some(Tab::Why);
            }
            Answer::Refused { hint } => self.trouble = Some(Trouble::Refused(hint.into())),
            Answer::Broken { diagnostics } => {
                let texts = diagnostics.into_iter().map(AttrValue::from);
                self.trouble = Some(Trouble::Broken(texts.collect()));
            }
            // These responses go only to the component that requested them.
            Answer::Beliefs(_)
            | Answer::Events(_)
            | Answer::Slots(_)
            | Answer::Writes(_)
            | Answer::Link { .. }
            | Answer::Saved { .. } => {}
        }
    }

    fn show(&mut self, mut shown: Shown) {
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
        self.motion = match (shown.is_present || stops, self.motion) {
            (true, _) | (_, Motion::Still) => Motion::Still,
            (false, _) => Motion::Playing,
        };
        self.note = shown.is_idle.then_some(NOTHING_HAPPENS.into());
        let redirects = std::mem::take(&mut shown.redirects);
        if present(&shown).is_some() {
            self.remember(redirects);
        }
        self.shown = Some(Rc::new(shown));
    }

    /// Appends the new redirects, keeping the latest `REDIRECTS_MAX`.
    fn remember(&mut self, redirects: Vec<Redirected>) {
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
    fn is_decision(&self, shown: &Shown) -> bool {
        let position = |shown: &Shown| shown.now.as_ref().map(|told| told.position);
        let here = position(shown);
        let is_new = self.shown.as_ref().is_none_or(|before| position(before) != here);
        let mut marks = shown.marks.iter();
        is_new && marks.any(|mark| Some(mark.position) == here && mark.moment.is_stop())
    }

    /// The part of the lesson that the column shows.
    pub fn revealed(&self) -> Option<Revealed> {
        self.shown.as_ref().map(|shown| Revealed::of(&shown.lesson, self.hold))
    }

    /// The block index of the unanswered prediction, if any.
    pub fn question(&self) -> Option<usize> {
        let state = &self.shown.as_ref().filter(|_| self.hold.is_none())?.lesson;
        match state.ask {
            RunnerAsk::Predict { block } if state.pause == Pause::Waiting => Some(block),
            _ => None,
        }
    }

    fn hold_for(&self, answer: &Answer) -> Option<Hold> {
        let Answer::Shown(after) = answer else { return None };
        Hold::begin(&self.shown.as_ref()?.lesson, &after.lesson)
    }

    /// Starts playing the outcome of the learner's last action.
    fn follow(&mut self) {
        if self.shown.as_ref().is_some_and(|shown| !shown.is_caught_up) {
            self.is_following = true;
            self.set_going();
        }
    }

    fn set_going(&mut self) {
        let is_behind = self.shown.as_ref().is_some_and(|shown| !shown.is_present);
        if is_behind && self.motion == Motion::Still {
            self.motion = Motion::Starting;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::{Ask, Lab, Request};

    fn can_read_on(model: &Model) -> bool {
        model.shown.as_ref().is_some_and(|shown| shown.lesson.can_read_on())
    }

    fn after(model: Rc<Model>, lab: &mut Lab, ask: Ask) -> Rc<Model> {
        let answer = lab.handle(Request { id: 1, ask }).remove(0).answer;
        model.reduce(Action::Moved(answer))
    }

    #[test]
    fn the_stage_follows_what_the_lesson_does() {
        let (mut lab, model) = (Lab::default(), Rc::new(Model::default()));
        let model = after(model, &mut lab, Ask::Open { lesson: "a-master-dies".to_owned() });
        assert!(can_read_on(&model) && model.motion == Motion::Still);
        let model = after(model, &mut lab, Ask::Continue);
        assert!(!can_read_on(&model));
        let model = after(model, &mut lab, Ask::Continue);
        assert!(model.motion == Motion::Starting, "a command was run, and is yet to be shown");
        let present = model.shown.as_ref().unwrap().present;
        let model = after(model, &mut lab, Ask::Seek { elapsed: present });
        assert!(model.motion == Motion::Still, "all is shown");
    }

    #[test]
    fn output_appears_only_when_the_stage_has_shown_its_reply() {
        let (mut lab, model) = (Lab::default(), Rc::new(Model::default()));
        let source = "---\nformat: 1\nredis: \"7.0\"\ntitle: T\nabout: A.\nminutes: 1\n\
            misconception: M\ncluster: { masters: 3, node-timeout: 2s }\n---\n\n```lab\n\
            7002> SET foo 1\nOK\n$ kill 7001\n$ run 9s\n```\n\nText.\n\n```predict\n\
            ask: Which state?\n7000> CLUSTER INFO\n( ) a\n    never: No.\n( ) b\n```\n";
        let open = Ask::OpenText { file: "t.md".to_owned(), source: source.to_owned() };
        let mut model = after(after(model, &mut lab, open), &mut lab, Ask::RunBlock { block: 0 });
        let mut seen = Vec::new();
        while model.hold.is_some() {
            let state = model.revealed().unwrap().state;
            seen.push((
                state.block,
                state.done.len(),
                model.shown.as_ref().unwrap().scene.messages.len(),
            ));
            model = after(model, &mut lab, Ask::Advance);
        }
        // First nothing, then the command, then its reply; the stage stops before the wait.
        assert_eq!(seen[..3], [(0, 0, 0), (0, 0, 1), (0, 1, 2)]);
        let shown = model.shown.clone().unwrap();
        assert!(
            shown.is_caught_up && shown.elapsed.millis() < 100 && shown.present.millis() > 9_000
        );
        assert_eq!(model.revealed().unwrap().state.done.len(), 2);
    }

    #[test]
    fn a_refusal_is_said_and_the_page_goes_on() {
        let (mut lab, model) = (Lab::default(), Rc::new(Model::default()));
        let model = after(model, &mut lab, Ask::Open { lesson: "nothing".to_owned() });
        assert!(
            matches!(&model.trouble, Some(Trouble::Refused(hint)) if hint.contains("redirects"))
        );
        let model = after(model, &mut lab, Ask::Open { lesson: "redirects".to_owned() });
        assert!(model.trouble.is_none() && model.lesson.is_some());
    }
}
