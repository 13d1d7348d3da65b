//! The two scales of a finding: the severity of its problem, and the certainty of its cause.

use serde::{Deserialize, Serialize};

/// How a problem affects clients, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Severity {
    /// Commands fail.
    Outage,
    /// Data or a master's role was lost.
    Loss,
    /// Commands work, but the cluster is degraded.
    Warning,
    /// Nothing has failed, but one failure would cause an outage or a loss.
    Risk,
}

/// How well the evidence supports a cause, the best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Certainty {
    /// The evidence states the cause, or allows no other.
    Certain,
    /// The cause explains all the evidence, but another could too.
    Likely,
    /// The cause is one of several.
    Possible,
}
