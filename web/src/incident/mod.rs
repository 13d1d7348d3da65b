//! Incidents: lessons in which the learner finds a hidden fault with the tools of real life.
//!
//! The lab withholds the cause while an incident is open, so these components only show what they
//! get: the task, the nodes as far as they are known, the question for the cause, and the debrief.

mod cause;
mod column;
mod debrief;
mod known_nodes;
mod programs;
mod task;

pub use column::IncidentColumn;
use hashslot_core::lab::incident::{IncidentRequest, IncidentState};
pub use known_nodes::KnownNodes;
use yew::prelude::*;

use crate::lab::{RequestKind, ViewState};
use crate::lab_client::LabClient;
use crate::model::{Action, TerminalInput};

/// The incident of `shown`, until its debrief.
pub fn open_in(shown: &ViewState) -> Option<&IncidentState> {
    shown.incident.as_ref().filter(|incident| incident.is_open())
}

/// Whether the learner has done anything in the incident.
pub fn is_begun(incident: &IncidentState) -> bool {
    let actions = incident.steps + incident.declarations + incident.hints.len() as u32;
    actions > 0 || incident.seed > 0 || incident.has_ended()
}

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
