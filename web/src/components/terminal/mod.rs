//! The terminal: a drawer for sending commands to the cluster, as with redis-cli.
//!
//! A line is parsed here first, so that a syntax error can be shown at its column. Output comes
//! from the lab and is printed as it arrives. In the sandbox, the terminal is always there, and
//! also shows the commands of buttons and menus.

mod history;
mod log;
mod screen;
mod sender;

use std::rc::Rc;

use gloo::timers::callback::Timeout;
use gloo::utils::document;
use hashslot_core::lab::sandbox::RedisCliState;
use hashslot_core::sim::step::{Line, Step};
use hashslot_view::Actor;
use wasm_bindgen::JsCast;
use web_sys::{
    ClipboardEvent, HtmlElement, HtmlInputElement, KeyboardEvent, ScrollLogicalPosition,
};
use yew::prelude::*;

use super::lesson::{element, scroll_to};
use super::{format_time, selected_value};
use crate::hooks::use_is_narrow;
use crate::lab::{Pause, RequestKind, ResponseKind, RunnerRequest, ViewState};
use crate::lab_client::{LabClient, use_lab_client};
use crate::locale::{markup, t};
use crate::model::{Action, Activity, Output, Playback};
use crate::polling::live_status;
use crate::{incident, locale};
use log::Log;
use screen::{InputError, Screen, ScreenAction, syntax_error};
use sender::Sender;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub is_open: bool,
    /// Whether the terminal is a fixed part of the page. `is_open` then only moves the focus.
    pub is_docked: bool,
    pub shown: Option<Rc<ViewState>>,
    /// The key of the open lesson. Another lesson has another cluster, so a change empties the
    /// terminal.
    pub lesson: Option<AttrValue>,
    pub motion: Playback,
    pub output: Rc<Output>,
    /// Lines to run as if they had been typed.
    pub input: Rc<Output>,
}

#[component]
pub fn Terminal(props: &Props) -> Html {
    let client = use_lab_client();
    let screen = use_reducer(Screen::default);
    let field = use_node_ref();
    use_focus(props.is_open, &field);
    {
        let dispatch = screen.dispatcher();
        use_effect_with(props.lesson.clone(), move |_| dispatch.dispatch(ScreenAction::Reset));
    }
    {
        let (dispatch, output) = (screen.dispatcher(), props.output.clone());
        let print = move |_: &u64| dispatch.dispatch(ScreenAction::Print(output.lines.clone()));
        use_effect_with(props.output.serial, print);
    }
    use_input(&props.input, &screen, &client);
    use_incident_transcript(props, &screen);
    use_sandbox_log(props, &screen);
    let Some(shown) = props.shown.as_ref().filter(|_| props.is_open || props.is_docked) else {
        return Html::default();
    };
    let ports = Rc::new(shown.ports.clone());
    let is_moving = props.motion != Playback::Paused;
    let is_past = !shown.is_present && !is_moving && live_status(shown).is_none();
    let on_speaker = {
        let (screen, field) = (screen.clone(), field.clone());
        move |event: Event| {
            let value = selected_value(&event).unwrap_or_default();
            screen.dispatch(ScreenAction::SetSender(Sender::parse(&value)));
            focus(&field);
        }
    };
    let on_close = {
        let client = client.clone();
        move |_: MouseEvent| client.dispatch(Action::ToggleTerminal)
    };
    let placeholder = props.is_docked.then(|| {
        t!("Type a command here. The real commands for all that you click appear here, too.")
    });
    html! {
        <section class="terminal" id="terminal" aria-label={t!("Terminal")}>
            <header>
                <label>
                    { t!("Terminal") }{ " " }
                    <select aria-label={t!("Who asks")} onchange={on_speaker}>
                        { for sender_options(shown, &screen.sender) }
                    </select>
                </label>
                <button class="close" type="button" aria-label={t!("Close the terminal")}
                    onclick={on_close}>{ "\u{d7}" }</button>
            </header>
            <Log rows={screen.rows.clone()} field={field.clone()} {placeholder} />
            <Prompt screen={screen.clone()} {ports} {field} usual={screen.sender.prompt(shown)}
                is_settling={shown.sandbox.as_ref().is_some_and(|sandbox| !sandbox.is_settled)}
                redis_cli={RedisCliState { work: work(shown), ..shown.redis_cli }} />
            <p class={classes!("aside", is_past.then_some("past"))}>
                { effect_note(shown, is_past) }
            </p>
        </section>
    }
}

/// Hook: echoes and sends the lines of each new `input`.
#[hook]
fn use_input(input: &Rc<Output>, screen: &UseReducerHandle<Screen>, client: &LabClient) {
    let (lines, screen, client) = (input.clone(), screen.clone(), client.clone());
    use_effect_with(input.serial, move |_| {
        for line in &lines.lines {
            screen.dispatch(ScreenAction::Echo(line.clone()));
            send(&screen, line.clone(), &client);
        }
    });
}

/// Hook: starts each attempt at an incident with its own lines, so that a reload keeps them.
#[hook]
fn use_incident_transcript(props: &Props, screen: &UseReducerHandle<Screen>) {
    let (shown, screen) = (props.shown.clone(), screen.dispatcher());
    let seed = shown.as_ref().and_then(|shown| Some(shown.incident.as_ref()?.seed));
    use_effect_with((props.lesson.clone(), seed), move |_| {
        let Some(incident) = shown.as_ref().and_then(|shown| shown.incident.as_ref()) else {
            return;
        };
        screen.dispatch(ScreenAction::Clear);
        screen.dispatch(ScreenAction::SetSender(Sender::Follow));
        for typed in &incident.transcript {
            screen.dispatch(ScreenAction::Echo(typed.line.clone()));
            screen.dispatch(ScreenAction::Print(typed.printed.clone()));
        }
    });
}

/// Hook: keeps the scrollback in step with the log of a sandbox.
#[hook]
fn use_sandbox_log(props: &Props, screen: &UseReducerHandle<Screen>) {
    let (shown, screen) = (props.shown.clone(), screen.dispatcher());
    let last_step = shown.as_deref().and_then(screen::last_step);
    use_effect_with((props.lesson.clone(), last_step), move |_| {
        if let Some(sandbox) = shown.as_ref().and_then(|shown| shown.sandbox.as_ref()) {
            screen.dispatch(ScreenAction::Follow(sandbox.log.clone()));
        }
    });
}

/// The progress of a redis-cli that goes on by itself, which it does only in the sandbox.
fn work(shown: &ViewState) -> Option<hashslot_core::sim::redis_cli::Progress> {
    shown.redis_cli.work.filter(|_| Activity::of(shown).is_sandbox())
}

/// The note below the prompt that explains how an entered line will affect the run.
fn effect_note(shown: &ViewState, is_past: bool) -> String {
    if live_status(shown).is_some() {
        return t!("Your line acts on the served cluster itself: its clients notice.");
    }
    let run = match shown.branch() {
        _ if shown.live.is_some() => {
            t!("It starts a run of your own, which your clients do not notice.")
        }
        _ if Activity::of(shown).is_sandbox() => {
            t!("Paste lines from any guide to redis-cli, or type help.")
        }
        _ if incident::open_in(shown).is_some() => {
            t!("Start a line with a port to ask that node: 7001> INFO. Tab completes.")
        }
        _ if is_at_goal(shown) => t!("Your line is a step towards the goal of the lesson."),
        Some(_) => t!("This is a run of your own: the button Back to the lesson leads back."),
        None => {
            t!("A command of your own leaves the lesson's run; a button on the timeline leads \
                back.")
        }
    };
    let moment = is_past.then(|| {
        t!(
            "Your line acts at the moment that is shown, +{time}.",
            time = format_time(shown.elapsed)
        )
    });
    locale::sentences(moment.into_iter().chain([run]))
}

fn is_at_goal(shown: &ViewState) -> bool {
    let is_goal = matches!(shown.lesson.ask, RunnerRequest::Goal { .. });
    is_goal && shown.lesson.pause == Pause::Waiting
}

/// Hook: focuses the input when the terminal opens, and restores the previous focus when it closes.
#[hook]
fn use_focus(is_open: bool, field: &NodeRef) {
    let (field, is_narrow) = (field.clone(), use_is_narrow());
    let before = use_mut_ref(|| None::<HtmlElement>);
    use_effect_with(is_open, move |&is_open| {
        if crate::editor::has_focus() {
            before.take();
        } else if is_open {
            let active = document().active_element();
            *before.borrow_mut() = active.and_then(|active| active.dyn_into().ok());
            focus(&field);
            // On a phone, the terminal takes room from the column. The task stays in view.
            let task = element(".lesson-block:last-child .goal .task, .incident .goal .checks");
            task.filter(|_| is_narrow)
                .inspect(|task| scroll_to(task, ScrollLogicalPosition::Start));
        } else if let Some(element) = before.borrow_mut().take() {
            // Ignore the error: a removed element needs no focus.
            let _ = element.focus();
        }
    });
}

fn focus(field: &NodeRef) {
    if let Some(element) = field.cast::<HtmlElement>() {
        let _ = element.focus();
    }
}

/// Renders the options of the client selector.
fn sender_options(shown: &ViewState, current: &Sender) -> Vec<Html> {
    let mut all = vec![(Sender::Follow, "redis-cli -c".to_owned())];
    all.push((Sender::World, t!("$ the world")));
    let plain =
        shown.ports.iter().map(|&port| (Sender::Node(port), format!("redis-cli -p {port}")));
    all.extend(plain);
    for client in &shown.client_actors {
        if let Actor::Named(name) = client {
            all.push((Sender::Named(name.clone()), t!("client {name}", name)));
        }
    }
    let option = |(speaker, text): (Sender, String)| {
        let is_chosen = speaker == *current;
        html! { <option value={speaker.value()} selected={is_chosen}>{ text }</option> }
    };
    all.into_iter().map(option).collect()
}

#[derive(Properties, PartialEq)]
struct PromptProps {
    screen: UseReducerHandle<Screen>,
    ports: Rc<Vec<u16>>,
    field: NodeRef,
    /// The prompt of the chosen sender.
    usual: String,
    redis_cli: RedisCliState,
    /// Whether time runs and the nodes do not agree yet.
    is_settling: bool,
}

/// The longest time that a pasted line waits for the nodes to agree, as a reader of a guide would.
const SETTLE_MS: u32 = 5000;

/// The prompt and its input field.
#[component]
fn Prompt(props: &PromptProps) -> Html {
    let client = use_lab_client();
    let screen = &props.screen;
    let RedisCliState { is_asking, work } = props.redis_cli;
    let prompt = match (screen.continued.is_empty(), is_asking) {
        (false, _) => ">".to_owned(),
        (true, true) => t!("answer:"),
        (true, false) => props.usual.clone(),
    };
    let is_ready = !screen.is_waiting && work.is_none();
    let must_wait = props.is_settling && !is_asking && screen.continued.is_empty();
    {
        let (screen, prompt, client) = (screen.clone(), prompt.clone(), client.clone());
        use_effect_with((screen.pasted.len(), is_ready, must_wait), move |_| {
            let line = screen.pasted.front().filter(|_| is_ready).cloned();
            let timeout = line.map(|line| {
                Timeout::new(if must_wait { SETTLE_MS } else { 0 }, move || {
                    screen.dispatch(ScreenAction::TakePasted);
                    enter(&screen, &line, (&prompt, is_asking), &client);
                })
            });
            move || drop(timeout)
        });
    }
    let on_paste = {
        let screen = screen.clone();
        move |event: Event| {
            let data = event.unchecked_ref::<ClipboardEvent>().clipboard_data();
            let text = data.and_then(|data| data.get_data("text").ok()).unwrap_or_default();
            if text.trim().contains(['\n', '\r']) {
                event.prevent_default();
                screen.dispatch(ScreenAction::Paste(text));
            }
        }
    };
    let on_text = {
        let screen = screen.clone();
        move |event: InputEvent| {
            let field =
                event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
            if let Some(field) = field {
                screen.dispatch(ScreenAction::Type(field.value()));
            }
        }
    };
    let on_key = {
        let (screen, ports, prompt) = (screen.clone(), props.ports.clone(), prompt.clone());
        move |event: KeyboardEvent| {
            let action = match (event.key().as_str(), event.ctrl_key()) {
                ("l", true) => ScreenAction::Clear,
                // With a selection, Ctrl+C copies instead.
                ("c", true) if !is_selecting(&event) => {
                    if is_asking || work.is_some() {
                        send(&screen, Step::Interrupt.to_string(), &client);
                    }
                    ScreenAction::Cancel(prompt.clone())
                }
                ("ArrowUp", _) => ScreenAction::Older,
                ("ArrowDown", _) => ScreenAction::Newer,
                ("Tab", _) if !event.shift_key() && !screen.typed.is_empty() => {
                    ScreenAction::Complete(ports.clone())
                }
                ("`", _) if screen.typed.is_empty() => {
                    event.prevent_default();
                    return client.dispatch(Action::ToggleTerminal);
                }
                // As in a shell, a line that is typed ahead waits for its turn.
                ("Enter", _)
                    if !screen.pasted.is_empty() || !is_ready && screen.typed.trim() == "yes" =>
                {
                    ScreenAction::Paste(String::new())
                }
                ("Enter", _) => {
                    event.prevent_default();
                    return enter(&screen, &screen.typed, (&prompt, is_asking), &client);
                }
                _ => return,
            };
            event.prevent_default();
            screen.dispatch(action);
        }
    };
    let hint = screen.sender.hint(&screen.typed);
    html! {
        <>
            if let Some(mistake) = &screen.mistake { { error_view(mistake) } }
            if let Some(line) = screen.pasted.front().filter(|_| must_wait || work.is_some()) {
                <p class="queued" role="status">{ queued_note(line, work.is_some()) }</p>
            }
            <div class="entry">
                <label for="terminal-line">{ &prompt }</label>
                <div class="field">
                    <span class="ghost" aria-hidden="true">
                        <span>{ &screen.typed }</span>{ hint.clone() }
                    </span>
                    <input type="text" id="terminal-line" ref={props.field.clone()}
                        value={screen.typed.clone()} oninput={on_text} onkeydown={on_key}
                        onpaste={on_paste}
                        aria-describedby="terminal-hint"
                        aria-invalid={screen.mistake.is_some().to_string()}
                        autocapitalize="off" autocomplete="off" autocorrect="off"
                        spellcheck="false" enterkeyhint="go" />
                    <span id="terminal-hint" class="unseen">{ hint }</span>
                </div>
            </div>
        </>
    }
}

/// Renders the reason why a pasted line has not run yet.
fn queued_note(line: &str, is_redis_cli_busy: bool) -> Html {
    let line = html! { <code>{ line }</code> };
    match is_redis_cli_busy {
        true => markup!("Waits until redis-cli is ready: {line}", line = line),
        false => markup!("Waits until the nodes agree: {line}", line = line),
    }
}

fn error_view(mistake: &InputError) -> Html {
    html! {
        <div class="mistake" role="alert">
            if let Some((line, marks)) = &mistake.place {
                <pre>{ line }{ "\n" }{ marks }</pre>
            }
            <p>{ &mistake.message }</p>
        </div>
    }
}

/// Handles an entered line: runs a built-in such as `help` or `clear`, or parses it and sends it to
/// the lab.
fn enter(
    screen: &UseReducerHandle<Screen>,
    typed: &str,
    (prompt, is_asking): (&str, bool),
    client: &LabClient,
) {
    let whole = format!("{}{}", screen.continued, sender::without_prompt(typed.trim(), prompt));
    let typed = whole.trim();
    let answer = sender::answer(typed).filter(|_| is_asking);
    let own = typed.strip_prefix("$ ").filter(|rest| rest.starts_with("help")).unwrap_or(typed);
    let (word, rest) = own.split_once(' ').unwrap_or((own, ""));
    let prompt = prompt.to_owned();
    match word.to_ascii_lowercase().as_str() {
        _ if screen.is_waiting => {}
        "" if !is_asking => screen.dispatch(ScreenAction::Blank(prompt)),
        "clear" if rest.is_empty() => screen.dispatch(ScreenAction::Clear),
        "exit" | "quit" if rest.is_empty() => {
            screen.dispatch(ScreenAction::Type(String::new()));
            client.dispatch(Action::ToggleTerminal);
        }
        "help" | "?" => screen.dispatch(ScreenAction::Help(prompt, rest.to_owned())),
        _ => {
            if let Some(start) = Line::continued(typed) {
                return screen.dispatch(ScreenAction::Continue(prompt, format!("{start} ")));
            }
            let line = answer.unwrap_or_else(|| screen.sender.line(typed));
            if let Some(mistake) = syntax_error(&line) {
                return screen.dispatch(ScreenAction::Invalid(prompt, mistake));
            }
            screen.dispatch(ScreenAction::Enter(prompt));
            send(screen, line, client);
        }
    }
}

fn send(screen: &UseReducerHandle<Screen>, line: String, client: &LabClient) {
    let (dispatch, sender) = (screen.dispatcher(), Sender::after(&line));
    client.act_then(RequestKind::Do { line }, move |answer| {
        let is_connected =
            matches!(answer, ResponseKind::Did { printed, .. } if printed.is_empty());
        if let Some(sender) = sender.filter(|_| is_connected) {
            dispatch.dispatch(ScreenAction::SetSender(sender));
        }
        dispatch.dispatch(ScreenAction::Response(answer.clone()));
    });
}

/// Whether part of the line is selected.
fn is_selecting(event: &KeyboardEvent) -> bool {
    let field = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
    let ends = field.map(|field| (field.selection_start(), field.selection_end()));
    matches!(ends, Some((Ok(Some(start)), Ok(Some(end)))) if start < end)
}
