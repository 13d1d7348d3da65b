//! Runs the script lines of a button, a menu item or a drag, and shows them in the terminal.

use std::collections::VecDeque;

use gloo::timers::callback::Timeout;
use hashslot_lab::level::LevelRequest;
use hashslot_sim::step::{DiskState, Step};
use yew::Callback;

use super::client::{LabClient, Printed};
use super::model::{Action, Activity, TerminalInput};
use super::query::Answer;
use super::{RequestKind, ResponseKind, ViewState};

/// The step that lets customers come.
pub const OPEN_SHOP: &str = "$ workload 50/s";

/// Opens the sandbox of a first visit, whose first step lets customers come.
pub fn open_first_sandbox(open: RequestKind, client: &LabClient) {
    client.dispatch(Action::CloseLesson);
    client.play(open);
    client.play(RequestKind::Do { line: OPEN_SHOP.to_owned() });
}

/// Runs a script line. A rejection is shown in the status line.
pub fn perform(client: &LabClient, line: String) {
    perform_in_turn(client, [line].into(), Callback::noop());
}

/// Runs script lines until one is rejected, and then calls `on_end`.
pub fn perform_in_turn(client: &LabClient, mut lines: VecDeque<String>, on_end: Callback<()>) {
    let Some(line) = lines.pop_front() else { return on_end.emit(()) };
    let handle = client.clone();
    client.act_then(RequestKind::Do { line: line.clone() }, move |answer| {
        echo(&handle, vec![line], answer);
        if refusal(answer).is_some() {
            on_end.emit(());
            return show_refusal(&handle, answer);
        }
        if !lines.is_empty() {
            handle.fetch(RequestKind::CatchUp, drop);
        }
        perform_in_turn(&handle, lines, on_end);
    });
}

/// Runs script lines, and passes each with its output to `on_output`. An error ends the series, so
/// that it stays the last thing that the terminal shows.
pub fn run_until_error(
    client: &LabClient,
    mut lines: VecDeque<String>,
    on_output: Callback<(String, Answer<Printed>)>,
) {
    let Some(line) = lines.pop_front() else { return };
    let handle = client.clone();
    client.run_line(line.clone(), move |output| {
        let has_worked = output.as_ref().is_ok_and(|printed| !printed.has_error());
        on_output.emit((line, output));
        if has_worked {
            run_until_error(&handle, lines, on_output);
        }
    });
}

/// Shows in the status line why a request was rejected.
pub fn show_refusal(client: &LabClient, answer: &ResponseKind) {
    let Some(why) = refusal(answer) else { return };
    let client = client.clone();
    // Deferred, because the state update that follows would clear the message.
    Timeout::new(0, move || client.dispatch(Action::Status(why.into()))).forget();
}

/// Runs the script lines of one gesture. A level takes them as one action.
pub fn perform_all(client: &LabClient, shown: &ViewState, lines: Vec<String>) {
    match Activity::of(shown) {
        Activity::Level(_) => perform_in_level(client, lines),
        Activity::Incident(incident) if incident.is_open() => {
            client.dispatch(Action::Terminal(TerminalInput::Run { node: None, lines }));
        }
        // As in a level, the stage does not play each of the many commands of redis-cli.
        Activity::Lesson | Activity::Incident(_) if lines.iter().any(|line| is_manager(line)) => {
            let handle = client.clone();
            let skip = move |()| handle.play(RequestKind::CatchUp);
            perform_in_turn(client, lines.into(), skip.into());
        }
        Activity::Lesson | Activity::Incident(_) | Activity::Sandbox(_) => {
            perform_in_turn(client, lines.into(), Callback::noop());
        }
    }
}

pub fn perform_in_level(client: &LabClient, lines: Vec<String>) {
    let handle = client.clone();
    let request = RequestKind::Level(LevelRequest::Act(lines.clone()));
    let lines = lines.into_iter().map(as_on_button).collect();
    client.act_then(request, move |answer| echo(&handle, lines, answer));
}

/// Writes a step with the word of its button, which the terminal and a level's file accept too.
fn as_on_button(line: String) -> String {
    match Step::parse(&line) {
        Ok(Step::Kill(node)) => format!("$ stop {node}"),
        Ok(Step::Restart { node, data: DiskState::Keep }) => format!("$ start {node}"),
        _ => line,
    }
}

fn is_manager(line: &str) -> bool {
    matches!(Step::parse(line), Ok(Step::RedisCli(call)) if call.manages_cluster())
}

/// Shows the lines of a gesture in the terminal, with their output.
fn echo(client: &LabClient, lines: Vec<String>, answer: &ResponseKind) {
    let ResponseKind::Did { printed, .. } = answer else { return };
    let printed = printed.clone();
    client.dispatch(Action::Terminal(TerminalInput::Echo { lines, printed }));
}

/// The reason why a script line was rejected; `None` if it ran.
fn refusal(answer: &ResponseKind) -> Option<String> {
    match answer {
        ResponseKind::Refused { hint } => Some(hint.clone()),
        ResponseKind::Did { shown, .. } => shown.refusal.clone(),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_refused_is_said() {
        let refused = ResponseKind::Refused { hint: "no".to_owned() };
        assert_eq!(refusal(&refused).as_deref(), Some("no"));
        assert_eq!(refusal(&ResponseKind::Why(Vec::new())), None);
    }
}
