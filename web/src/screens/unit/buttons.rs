//! The buttons of a task or a challenge, and its hints. A button that cannot be used keeps its
//! place, so that no other moves under the learner's finger.

use hashslot_lab::level::LevelRequest;
use hashslot_lesson::format::Task;
use hashslot_lesson::level::ChallengeRequest;
use web_sys::ScrollLogicalPosition;
use yew::prelude::*;

use crate::browser::dom::{element, scroll_to};
use crate::browser::locale::t;
use crate::lab::RequestKind;
use crate::lab::client::{LabClient, use_lab_client};
use crate::widgets::prose::inline_md;

/// The state that the buttons of one card share.
pub struct Buttons {
    pub client: LabClient,
    /// The number of hints that are shown.
    hints: UseStateHandle<usize>,
}

/// Hook: the buttons of a card. A new hint is scrolled into view.
#[hook]
pub fn use_buttons() -> Buttons {
    let hints = use_state(|| 0);
    use_effect_with(*hints, |&hints| {
        if hints > 0 {
            for part in [".card.open > .buttons", ".advice"] {
                element(part).inspect(|part| scroll_to(part, ScrollLogicalPosition::Nearest));
            }
        }
    });
    Buttons { client: use_lab_client(), hints }
}

pub struct Button {
    id: &'static str,
    label: String,
    /// `None` while the button is disabled.
    on_click: Option<Callback<MouseEvent>>,
    /// Whether the button ignores the later clicks of a series.
    is_once: bool,
}

impl Buttons {
    pub fn request(&self, id: &'static str, label: String, request: LevelRequest) -> Button {
        Button { id, label, on_click: Some(self.sender(request)), is_once: true }
    }

    pub fn challenge(&self, id: &'static str, label: String, request: ChallengeRequest) -> Button {
        self.request(id, label, LevelRequest::Challenge(request))
    }

    pub fn undo(&self, is_enabled: bool) -> Html {
        let on_click = is_enabled.then(|| self.sender(LevelRequest::Undo));
        Button { id: "undo", label: t!("Undo"), on_click, is_once: false }.html()
    }

    /// Renders Hint, if `task` has hints.
    pub fn hint(&self, task: &Task) -> Html {
        let hints = self.hints.clone();
        let has_more = *hints < task.hints.len();
        let on_click = has_more.then(|| Callback::from(move |_| hints.set(*hints + 1)));
        let button = Button { id: "hint", label: t!("Hint"), on_click, is_once: false };
        html! { if !task.hints.is_empty() { { button.html() } } }
    }

    /// Renders the revealed hints of `task`, and its note with this index.
    pub fn advice(&self, task: &Task, note: Option<usize>) -> Html {
        let note = note.and_then(|note| task.notes.get(note)).map(|(_, text)| text);
        let advice = task.hints.iter().take(*self.hints).chain(note);
        html! {
            <div class="advice" role="status">
                { for advice.map(|text| html! { <p>{ inline_md(text) }</p> }) }
            </div>
        }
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
        self.with_class(None)
    }

    pub fn primary(self) -> Html {
        self.with_class(Some("primary"))
    }

    pub fn quiet(self) -> Html {
        self.with_class(Some("quiet"))
    }

    fn with_class(self, class: Option<&'static str>) -> Html {
        let Button { id, label, on_click, is_once } = self;
        html! {
            <button key={id} {id} {class} type="button" data-once={is_once.then_some("")}
                aria-disabled={on_click.is_none().to_string()} onclick={on_click.clone()}>
                { label }
            </button>
        }
    }
}
