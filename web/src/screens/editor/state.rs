//! The state of an open draft, and the events that change it.

use std::ops::Range;
use std::rc::Rc;

use hashslot_lab::authoring::{Action as EditAction, AuthorRequest};
use yew::{AttrValue, Reducible};

use super::source::Change;
use crate::lab::model::OpenDraft;

#[derive(Clone, PartialEq)]
pub struct State {
    pub text: AttrValue,
    /// The 1-based line of the caret.
    pub line: usize,
    pub change: Rc<Change>,
    pub is_recording: bool,
    /// The action that a worker is applying.
    pub pending: Option<EditAction>,
    /// Why the last action failed.
    pub refusal: Option<String>,
    /// Whether a phone shows the lesson instead of the text.
    pub shows_lesson: bool,
    pub shows_help: bool,
}

pub enum Event {
    Typed(String),
    Moved(usize),
    /// Replaces the text, and selects these bytes.
    Replace(String, Option<Range<usize>>),
    Record(bool),
    Apply(Option<EditAction>),
    Refused(String),
    /// The user has acted in the lab, which outdates a refusal.
    Acted,
    ToggleLesson,
    ToggleHelp,
}

impl State {
    pub fn new(opened: &OpenDraft) -> State {
        let text = opened.draft.text();
        let selection = opened.selection.clone().or(Some(0..0));
        State {
            text: text.clone().into(),
            line: 1,
            change: Rc::new(Change { serial: 0, text, selection }),
            is_recording: false,
            pending: None,
            refusal: None,
            shows_lesson: false,
            shows_help: false,
        }
    }

    pub fn record_request(&self) -> AuthorRequest {
        AuthorRequest::Record { text: self.text.to_string(), line: self.line }
    }

    pub fn is_locked(&self) -> bool {
        self.is_recording || self.pending.is_some()
    }
}

impl Reducible for State {
    type Action = Event;

    fn reduce(self: Rc<Self>, event: Event) -> Rc<Self> {
        let mut state = State { refusal: None, ..(*self).clone() };
        match event {
            Event::Typed(text) if text == *self.text => return self,
            Event::Moved(line) if line == self.line || self.is_locked() => return self,
            Event::Typed(text) => state.text = text.into(),
            Event::Moved(line) => state.line = line,
            Event::Replace(text, selection) => {
                state.change = Rc::new(Change { serial: self.change.serial + 1, text, selection });
                (state.is_recording, state.pending, state.shows_lesson) = (false, None, false);
            }
            Event::Record(is_on) => (state.is_recording, state.pending) = (is_on, None),
            Event::Apply(action) => state.pending = action,
            Event::Refused(why) => (state.refusal, state.pending) = (Some(why), None),
            Event::Acted => {}
            Event::ToggleLesson => state.shows_lesson = !self.shows_lesson,
            Event::ToggleHelp => state.shows_help = !self.shows_help,
        }
        Rc::new(state)
    }
}
