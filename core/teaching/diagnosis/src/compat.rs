//! Types and methods that keep the published API and JSON stable, for a node's diagnosis (Why) and
//! for the fault-tolerance check in `survival`.

use hashslot_message::{English, Message};
use serde::{Deserialize, Serialize};

use crate::survival::{Demand, Outcome, Repair, Survival, Verdict};

/// How a problem affects clients.
///
/// Serializes capitalised, as in the JSON of a node's diagnosis; `doctor --json` uses snake case.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Severity {
    /// Commands fail now.
    Outage,
    /// Commands work, but the cluster is degraded.
    Warning,
    /// Commands work again, but data or a master's role was lost.
    Loss,
    /// Nothing has failed, but one failure would cause an outage or a loss.
    Risk,
}

impl From<crate::Severity> for Severity {
    fn from(severity: crate::Severity) -> Severity {
        match severity {
            crate::Severity::Outage => Severity::Outage,
            crate::Severity::Loss => Severity::Loss,
            crate::Severity::Warning => Severity::Warning,
            crate::Severity::Risk => Severity::Risk,
        }
    }
}

/// Parses `Repair::unsolved`, whose strings name failures as lesson goals do: `zone a`.
pub(crate) fn unsolved_losses(repair: &Repair) -> impl Iterator<Item = Demand> {
    repair.unsolved.iter().filter_map(|loss| Demand::parse(loss))
}

impl Survival {
    /// Lists the failures that the cluster survives, in English: `any one machine`, `zone b`.
    pub fn survived(&self) -> Vec<String> {
        self.survived_losses().iter().map(Message::english).collect()
    }
}

impl Repair {
    /// The Redis commands among `steps`, without the `$ run` lines that wait.
    pub fn commands(&self) -> impl Iterator<Item = &str> {
        self.steps.iter().map(String::as_str).filter(|step| !step.starts_with('$'))
    }

    /// Names, in English, the failures that stay fatal after the repair, and the repair's risk.
    pub fn caveat(&self) -> Option<String> {
        self.caveat_in(&English)
    }
}

impl Verdict {
    /// Names the failure domain in English: `zone a`, `machine m1`, `node 7000`.
    pub fn subject(&self) -> String {
        self.loss().english()
    }
}

impl Outcome {
    /// The outcome in one or two English words.
    pub const fn name(self) -> &'static str {
        match self {
            Outcome::LosesData => "loses data",
            Outcome::Stops => "stops",
            Outcome::Survives => "survives",
        }
    }
}
