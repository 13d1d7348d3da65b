//! The buttons of a level's column. One that cannot be used keeps its place, so that no other
//! button moves under the learner's finger.

use hashslot_lab::level::LevelRequest;
use hashslot_lesson::format::Task;
use hashslot_lesson::level::ChallengeRequest;
use yew::prelude::*;

use crate::browser::locale::t;
use crate::lab::RequestKind;
use crate::lab::client::LabClient;

/// The state that the buttons share.
pub struct Buttons<'a> {
    pub client: &'a LabClient,
    /// The number of hints that are shown.
    pub hints: usize,
    pub on_hint: Callback<MouseEvent>,
}

pub struct Button {
    id: &'static str,
    label: String,
    /// `None` while the button is disabled.
    on_click: Option<Callback<MouseEvent>>,
    /// Whether the button ignores the later clicks of a series.
    is_once: bool,
}

impl Buttons<'_> {
    pub fn challenge(&self, id: &'static str, label: String, request: ChallengeRequest) -> Button {
        let on_click = Some(self.sender(LevelRequest::Challenge(request)));
        Button { id, label, on_click, is_once: true }
    }

    pub fn undo(&self, is_enabled: bool) -> Html {
        let on_click = is_enabled.then(|| self.sender(LevelRequest::Undo));
        Button { id: "undo", label: t!("Undo"), on_click, is_once: false }.html()
    }

    /// Renders Hint, if `task` has hints.
    pub fn hint(&self, task: &Task) -> Html {
        let on_click = (self.hints < task.hints.len()).then(|| self.on_hint.clone());
        let button = Button { id: "hint", label: t!("Hint"), on_click, is_once: false };
        html! { if !task.hints.is_empty() { { button.html() } } }
    }

    /// An event handler that sends `request`.
    pub fn sender<E>(&self, request: LevelRequest) -> Callback<E> {
        let client = self.client.clone();
        Callback::from(move |_| client.act(RequestKind::Level(request.clone())))
    }
}

impl Button {
    pub fn enabled(self, is_enabled: bool) -> Button {
        Button { on_click: self.on_click.filter(|_| is_enabled), ..self }
    }

    pub fn html(self) -> Html {
        self.primary(false)
    }

    /// Renders the button, as the primary one or not.
    pub fn primary(self, is_primary: bool) -> Html {
        let Button { id, label, on_click, is_once } = self;
        html! {
            <button key={id} {id} class={is_primary.then_some("primary")} type="button"
                data-once={is_once.then_some("")} aria-disabled={on_click.is_none().to_string()}
                onclick={on_click.clone()}>{ label }</button>
        }
    }
}
