//! Adapters between typed findings and the released form of Why's answer.

use serde::{Deserialize, Serialize};

/// How a problem affects clients.
///
/// The JSON of Why spells these variants with capitals, unlike that of the doctor.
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
