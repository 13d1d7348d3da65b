//! Adds up the clues against each program until they make a finding.

use std::collections::BTreeMap;

use hashslot_base::{SimDuration, Time};

use super::{Mistake, MistakeKind};
use crate::requests::ClientId;

/// The total weight at which clues become a finding.
pub(super) const PROOF: u32 = 12;
/// The weight of a clue that a race can also produce.
pub(super) const HINT: u32 = PROOF / 3;
/// How long a background refresh of the slot map may take.
pub(super) const REFRESH_GRACE: SimDuration = SimDuration::from_secs(2);
/// Clues that are further apart do not add up.
const CLUE_TTL: SimDuration = SimDuration::from_secs(30);

/// One or more occurrences of what may be a mistake.
#[derive(Clone, Debug)]
pub(super) struct Clue {
    pub(super) program: ClientId,
    pub(super) mistake: Mistake,
    pub(super) weight: u32,
    /// When the program could first know that its map was stale, if a refresh is the remedy.
    pub(super) stale_since: Option<Time>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Evidence(BTreeMap<(ClientId, MistakeKind), Clue>);

impl Evidence {
    pub(super) fn add(&mut self, clue: Clue) {
        let (key, at) = ((clue.program, clue.mistake.kind), clue.mistake.last_at);
        match self.0.get_mut(&key) {
            Some(known) if known.weight >= PROOF || at < known.mistake.last_at + CLUE_TTL => {
                known.weight = known.weight.saturating_add(clue.weight);
                known.mistake.merge(&clue.mistake);
            }
            _ => _ = self.0.insert(key, clue),
        }
    }

    /// Adds a mistake that needs no further clue.
    pub(super) fn prove(&mut self, program: ClientId, mistake: Mistake) {
        self.add(Clue { program, mistake, weight: PROOF, stale_since: None });
    }

    /// Withdraws the clues that a refresh in progress explains. Any connection's refresh counts,
    /// because some libraries use one with another name for it.
    pub(super) fn on_map_fetched(&mut self, at: Time) {
        self.0.retain(|_, clue| clue.stale_since.is_none_or(|since| at > since + REFRESH_GRACE));
    }

    pub(super) fn fold(&mut self, program: ClientId) {
        for kind in MistakeKind::ALL {
            if let Some(clue) = self.0.remove(&(program, kind)).filter(|clue| clue.weight >= PROOF)
            {
                self.add(Clue { program: ClientId::OTHERS, ..clue });
            }
        }
    }

    /// Returns the proven mistakes. A program without a map cannot have a wrong one.
    pub(super) fn mistakes(&self) -> Vec<Mistake> {
        let is_proven = |clue: &Clue| clue.weight >= PROOF;
        let is_implied = |clue: &Clue| {
            matches!(clue.mistake.kind, MistakeKind::AskKeptInMap | MistakeKind::NoRefresh)
                && self.0.get(&(clue.program, MistakeKind::NoSlotMap)).is_some_and(is_proven)
        };
        let proven = self.0.values().filter(|clue| is_proven(clue) && !is_implied(clue));
        proven.map(|clue| clue.mistake.clone()).collect()
    }
}
