//! Symptoms in the errors that servers reply and that client libraries and tools report.

use super::context::in_context;
use crate::errors::ErrorKind;
use crate::symptoms::evidence::Evidence;
use crate::symptoms::records::NO_ADDRESS;
use crate::symptoms::sighting::Sighting;
use crate::symptoms::symptom::Symptom;

/// The most lines that are quoted for one symptom.
const LINES_MAX: usize = 3;

/// The errors that say why a server refuses its configuration.
const REASONS: &[ErrorKind] = &[
    ErrorKind::ReplicaofDirective,
    ErrorKind::SentinelHostname,
    ErrorKind::SentinelDirective,
    ErrorKind::SentinelOrder,
    ErrorKind::SentinelTwice,
    ErrorKind::FileUnreadable,
    ErrorKind::BusUnprotected,
];

/// Finds the errors of `kind`, whose general meaning is `symptom`.
pub fn sighting(evidence: &Evidence, kind: ErrorKind, symptom: Symptom) -> Option<Sighting> {
    let is_superseded = match kind {
        // A table has the slots that these lines of `redis-cli --cluster check` summarise.
        ErrorKind::CheckUncovered | ErrorKind::CheckOpenSlots => evidence.has_whole_table,
        ErrorKind::BadDirective => {
            evidence.errors.iter().any(|error| REASONS.contains(&error.kind))
        }
        _ => false,
    };
    let errors =
        Vec::from_iter(evidence.errors.iter().filter(|error| error.kind == kind).take(LINES_MAX));
    if errors.is_empty() || is_superseded {
        return None;
    }
    let node = errors.iter().find_map(|error| error.node()).unwrap_or_default();
    let symptom = match kind {
        ErrorKind::Redirect if errors.iter().any(|error| error.has_empty_address()) => NO_ADDRESS,
        _ => in_context(symptom, kind, &evidence.paste.topics),
    };
    Some(Sighting::new(symptom, node).quoting(errors.iter().map(|error| error.quote)))
}
