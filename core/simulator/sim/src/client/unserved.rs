//! Demand of the workload that no node has refused or served, for the record of requests.

use hashslot_base::{SimDuration, Time};
use hashslot_store::Reply;

use super::{ClientNote, Endpoint, Failure, KeyNumber};
use crate::requests::Refusal;

/// Commands that are skipped during a shorter wait only met a busy client, and are not reported.
pub(super) const STUCK_AFTER: SimDuration = SimDuration::from_millis(100);

/// What became of the command for `key`, begun at `since`, or of those that waited behind it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Unserved {
    pub kind: UnservedKind,
    pub node: Endpoint,
    pub key: KeyNumber,
    pub since: Time,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum UnservedKind {
    Failed(Failure),
    Redirected,
    Skipped(u64),
}

impl Unserved {
    /// Reads the final note of a command.
    pub(super) fn of(note: &ClientNote, key: KeyNumber, since: Time) -> Option<Unserved> {
        let (node, kind) = match note {
            ClientNote::Failed { node, how, .. } => (*node, UnservedKind::Failed(*how)),
            ClientNote::Answered { node, reply: Reply::Error(text), .. }
                if Refusal::of_error(text) == Refusal::Redirect =>
            {
                (*node, UnservedKind::Redirected)
            }
            _ => return None,
        };
        Some(Unserved { kind, node, key, since })
    }
}
