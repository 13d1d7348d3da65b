//! Incidents: lessons in which the learner finds a hidden fault with the tools of real life.
//!
//! The lab withholds the cause while an incident is open, so these components only show what they
//! get: the task, the nodes as far as they are known, the question for the cause, and the debrief.

mod card;
mod cause;
mod debrief;
mod known_nodes;
mod programs;
mod task;

use hashslot_lesson::incident::IncidentRequest;
use yew::prelude::*;

use crate::lab::RequestKind;
use crate::lab::client::LabClient;
use crate::lab::model::{Action, TerminalInput};
pub use card::IncidentCard;
pub use known_nodes::KnownNodes;

/// A click handler that enters `line` in the terminal.
fn enter(client: &LabClient, line: String) -> Callback<MouseEvent> {
    let client = client.clone();
    let input = TerminalInput::Run { node: None, lines: vec![line] };
    Callback::from(move |_| client.dispatch(Action::Terminal(input.clone())))
}

/// A click handler that sends `request` to the lab.
fn request(client: &LabClient, request: IncidentRequest) -> Callback<MouseEvent> {
    let client = client.clone();
    Callback::from(move |_| client.look(RequestKind::Incident(request)))
}
