//! An open draft: its tools, its text and its mistakes.

use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use hashslot_core::lab::authoring::{
    Action as EditAction, AuthorRequest, Draft, Edit, insertion_line,
};
use hashslot_core::lesson::Diagnostic;
use yew::prelude::*;

use super::drafts::Lifetime;
use super::help::help;
use super::hooks::{use_check, use_dropped_lessons, use_preview, use_stored_draft};
use super::mistakes::Mistakes;
use super::recording::Recording;
use super::save::SaveSheet;
use super::source::{Change, Source};
use super::{Opened, Run, button, create};
use crate::hooks::use_is_narrow;
use crate::lab::{Lesson, RequestKind, ResponseKind};
use crate::lab_client::{LabClient, use_lab_client};
use crate::model::{Action, Sheet};
use crate::task::{RunningTask, Task};

const FIRST_STEP: &str = "Choose Record, and do something with the cluster. You can keep it as \
                          steps, a prediction, a goal or an incident.";
const ONLY_IN_TAB: &str = "Your browser's storage is full or switched off. This draft survives a \
                           reload, but save it as a file before you close this tab.";

#[derive(Properties, PartialEq)]
pub struct Props {
    pub opened: Rc<Opened>,
    /// The lesson that the lab has open.
    pub lesson: Option<Arc<Lesson>>,
    /// The number of the user's actions in the lab.
    pub actions: u32,
    pub run: Option<Run>,
    pub is_saving: bool,
}

#[derive(Clone, PartialEq)]
struct State {
    text: AttrValue,
    /// The 1-based line of the caret.
    line: usize,
    change: Rc<Change>,
    is_recording: bool,
    /// The action that a worker is applying.
    pending: Option<EditAction>,
    /// Why the last action failed.
    refusal: Option<String>,
    /// Whether a phone shows the lesson instead of the text.
    shows_lesson: bool,
    shows_help: bool,
}

enum Event {
    Typed(String),
    Moved(usize),
    /// Replaces the text, and selects these bytes.
    Replace(String, Option<Range<usize>>),
    Record(bool),
    Apply(Option<EditAction>),
    Refused(String),
    ToggleLesson,
    ToggleHelp,
}

impl State {
    fn new(opened: &Opened) -> State {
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

    fn record_request(&self) -> AuthorRequest {
        AuthorRequest::Record { text: self.text.to_string(), line: self.line }
    }

    fn is_locked(&self) -> bool {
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
            Event::ToggleLesson => state.shows_lesson = !self.shows_lesson,
            Event::ToggleHelp => state.shows_help = !self.shows_help,
        }
        Rc::new(state)
    }
}

#[component]
pub fn Workbench(props: &Props) -> Html {
    let client = use_lab_client();
    let state = use_reducer_eq(|| State::new(&props.opened));
    let send = {
        let state = state.dispatcher();
        Callback::from(move |event| state.dispatch(event))
    };
    let on_other_tab = send.reform(|text| Event::Replace(text, None));
    let (draft, lifetime) = use_stored_draft(&props.opened, &state.text, on_other_tab);
    let checked = use_check(&state.text);
    let previewed = (!state.is_recording).then(|| state.text.clone());
    use_preview(previewed, state.line, props.lesson.as_deref(), &client);
    use_pending_action(&state, &send, &client);
    use_dropped_lessons(&client);
    // On a phone, the terminal would cover the recording.
    let is_narrow = use_is_narrow();
    use_effect_with(state.is_recording, {
        let client = client.clone();
        move |&is_recording| client.dispatch(Action::ShowTerminal(is_recording && !is_narrow))
    });

    let report = checked.as_ref().and_then(|checked| checked.report.as_ref().ok());
    let mistakes = report.map(|report| report.mistakes.clone()).unwrap_or_default();
    let has_mistakes = !mistakes.is_empty();
    let is_outdated = checked.as_ref().is_none_or(|checked| checked.text != state.text);
    let on_mistake = {
        let text = state.text.clone();
        send.reform(move |it: Diagnostic| {
            Event::Replace(text.to_string(), Some(bytes_of(&it, &text)))
        })
    };
    let class =
        classes!("editor", (state.shows_lesson || state.is_recording).then_some("shows-lesson"));
    html! {
        <>
            <section {class} aria-label="Editor">
                { tools(&state, &send, &client) }
                if state.shows_help { { help() } }
                if !state.is_recording { { message(&state, &send) } }
                if lifetime == Lifetime::Tab {
                    <p id="only-in-tab" class="editor-message" role="alert">{ ONLY_IN_TAB }</p>
                }
                if !state.text.contains("```") && !state.is_recording {
                    <p class="editor-message tip">{ FIRST_STEP }</p>
                }
                <Source text={state.text.clone()} change={state.change.clone()} {mistakes}
                    marker={state.is_recording.then(|| insertion_line(&state.text, state.line))}
                    is_locked={state.is_locked()} on_text={send.reform(Event::Typed)}
                    on_line={send.reform(Event::Moved)} />
                <Mistakes {checked} {is_outdated} {on_mistake}
                    on_update={send.reform(|()| Event::Apply(Some(EditAction::UpdateOutput)))} />
            </section>
            if state.is_recording {
                <Recording start={state.record_request()} moment={(props.actions, props.run)}
                    message={message(&state, &send)}
                    on_cancel={send.reform(|()| Event::Record(false))}
                    on_action={send.reform(|action| Event::Apply(Some(action)))} />
            } else if props.lesson.is_none() && has_mistakes {
                <section class="beside-editor" aria-label="Lesson">
                    <p>{ "The lesson appears here when you have corrected the mistakes." }</p>
                </section>
            }
            if props.is_saving { <SaveSheet draft={draft.borrow().clone()} {has_mistakes} /> }
        </>
    }
}

fn tools(state: &State, send: &Callback<Event>, client: &LabClient) -> Html {
    let on_record = {
        let (send, client, state) = (send.clone(), client.clone(), state.clone());
        move |_: MouseEvent| record(state.record_request(), &send, &client)
    };
    let insert = |id: &'static str, text: &'static str, title: &'static str, action: EditAction| {
        let onclick = send.reform(move |_| Event::Apply(Some(action.clone())));
        let disabled = state.is_locked();
        html! { <button {id} {title} type="button" {disabled} {onclick}>{ text }</button> }
    };
    let client = client.clone();
    let on_save = Callback::from(move |()| client.dispatch(Action::OpenSheet(Some(Sheet::Share))));
    html! {
        <div class="editor-tools">
            <button id="record" type="button" disabled={state.is_locked()} onclick={on_record}
                title="Record steps, a prediction, a goal or an incident">
                { "Record" }
            </button>
            { insert("predict", "Prediction", "Make a prediction of the command at the cursor",
                EditAction::PredictStep) }
            { insert("add-quiz", "Quiz", "Add a question with answers to choose from",
                EditAction::Quiz) }
            <span class="gap" />
            <button id="show-lesson" type="button" disabled={state.is_recording}
                onclick={send.reform(|_| Event::ToggleLesson)}>
                { if state.shows_lesson { "Text" } else { "Lesson" } }
            </button>
            <button id="show-help" type="button" aria-expanded={state.shows_help.to_string()}
                onclick={send.reform(|_| Event::ToggleHelp)}>{ "Help" }</button>
            { button("save", "Save", on_save) }
        </div>
    }
}

/// Renders the running action, or the reason why the last one failed.
fn message(state: &State, send: &Callback<Event>) -> Html {
    match (&state.pending, &state.refusal) {
        (Some(_), _) => html! {
            <p class="editor-message working" role="status">
                { "The simulator is trying it ..." }
                { button("stop-action", "Stop", send.reform(|()| Event::Apply(None))) }
            </p>
        },
        (None, Some(why)) => {
            html! { <p id="refusal" class="editor-message" role="alert">{ why }</p> }
        }
        (None, None) => Html::default(),
    }
}

fn record(request: AuthorRequest, send: &Callback<Event>, client: &LabClient) {
    let (send, handle) = (send.clone(), client.clone());
    client.fetch(RequestKind::Author(request), move |answer| match answer {
        ResponseKind::Refused { hint } => send.emit(Event::Refused(hint)),
        opened => {
            handle.dispatch(Action::Answered(opened));
            send.emit(Event::Record(true));
        }
    });
}

/// Hook: applies the pending action in a worker.
#[hook]
fn use_pending_action(state: &State, send: &Callback<Event>, client: &LabClient) {
    let (text, line, send, client) = (state.text.clone(), state.line, send.clone(), client.clone());
    use_effect_with(state.pending.clone(), move |action| {
        let on_end = Callback::from(move |edit: Result<Edit, String>| match edit {
            Ok(edit) if edit.is_new_lesson => {
                create(Draft::new("", &edit.text), edit.selection, &client)
            }
            Ok(edit) => send.emit(Event::Replace(edit.text, edit.selection)),
            Err(why) => send.emit(Event::Refused(why)),
        });
        let task = action.clone().map(|action| Task::Edit { text: text.to_string(), line, action });
        let task = task.and_then(|task| RunningTask::start(&task, on_end));
        move || drop(task)
    });
}

/// The bytes of `text` that a mistake underlines.
fn bytes_of(mistake: &Diagnostic, text: &str) -> Range<usize> {
    let start: usize = text.split_inclusive('\n').take(mistake.line - 1).map(str::len).sum();
    let after =
        |count| start + text[start..].chars().take(count).map(char::len_utf8).sum::<usize>();
    after(mistake.column - 1)..after(mistake.column - 1 + mistake.length)
}
