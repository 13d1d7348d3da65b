//! The mistakes of an incident that only playing it shows.

use hashslot_sim::step::Port;
use serde::{Deserialize, Serialize};

/// The reason why an incident failed validation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum IncidentFlaw {
    /// A hidden step or a step of the solution was rejected, with this hint.
    Refused(String),
    /// A redis-cli of the hidden steps has not ended.
    RedisCliRuns,
    /// This node of `gone:` has a process.
    NotGone(Port),
    /// No hidden step has written this key of `keep:`.
    NotWritten(String),
    /// All checks pass before any repair.
    NoSymptom,
    /// The incident resolves itself if time passes.
    SolvedByWaiting,
    /// Restarting all nodes resolves the incident.
    SolvedByRestarting,
    /// A check fails after the solution, with this result.
    Unsolved(String),
}

impl IncidentFlaw {
    /// Returns the diagnostic's message and help text.
    pub(in crate::format) fn message_and_help(&self) -> (String, String) {
        let (message, help) = match self {
            IncidentFlaw::Refused(hint) => ("this step was refused", hint.as_str()),
            IncidentFlaw::RedisCliRuns => (
                "redis-cli still runs when the learner begins",
                "let it finish, or end it with `fault: interrupt`",
            ),
            IncidentFlaw::NotGone(node) => {
                let help = format!("stop it first: `fault: crash {node}`");
                return (format!("{node} is in `gone:`, but it still runs"), help);
            }
            IncidentFlaw::NotWritten(key) => {
                let help = "let a client write it in a `fault:` line, without a time to live";
                return (format!("`{key}` is in `keep:`, but nobody has written it"), help.into());
            }
            IncidentFlaw::NoSymptom => (
                "everything works when this incident begins",
                "add a `when:` line that fails because of the fault",
            ),
            IncidentFlaw::SolvedByWaiting => (
                "this incident is solved by waiting",
                "make the fault last, or repeat its cause with `every:`",
            ),
            IncidentFlaw::SolvedByRestarting => (
                "this incident is solved by restarting everything",
                "save a changed setting with CONFIG REWRITE, or name dead nodes in `gone:`",
            ),
            IncidentFlaw::Unsolved(got) => {
                let help = format!("got: {got}\ndoes the solution need `run` at its end?");
                return ("this still fails after the solution".to_owned(), help);
            }
        };
        (message.to_owned(), help.to_owned())
    }
}
