//! Authoring errors in an `incident` block that are detected by running it.

use hashslot_sim::step::Port;
use serde::{Deserialize, Serialize};

/// The reason why an incident failed validation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum IncidentFlaw {
    /// A `fault:` or `solution:` step was rejected; holds the reason.
    Refused(String),
    /// A redis-cli process started by a `fault:` step is still running when the incident begins.
    RedisCliRuns,
    /// The node is listed in `gone:` as permanently lost, but its process still exists.
    NotGone(Port),
    /// The key is listed in `keep:` as data to preserve, but no `fault:` step wrote it.
    NotWritten(String),
    /// All checks pass before any repair.
    NoSymptom,
    /// The incident resolves itself if time passes.
    SolvedByWaiting,
    /// Restarting all nodes resolves the incident.
    SolvedByRestarting,
    /// A repair check still fails after the reference solution; holds the failure's text.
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
