//! Failure reports: which masters report which nodes as failing, and when they last did.
//!
//! A healthy cluster has none, and every gossip entry checks for that. So reports are stored apart
//! from the peers, in a map that is normally empty.

use std::collections::BTreeMap;

use super::PeerIdx;

/// The failure reports about all nodes (`clusterNodeFailReport`).
#[derive(Clone, Debug, Default)]
pub struct FailureReports {
    /// The reporters and report times (ms) by reported node. No list is empty.
    about: BTreeMap<PeerIdx, Vec<(PeerIdx, u64)>>,
}

impl FailureReports {
    /// Whether there are no reports about any node.
    pub fn is_empty(&self) -> bool {
        self.about.is_empty()
    }

    /// The number of reports about a node, including expired ones not yet removed.
    pub fn count(&self, about: PeerIdx) -> u64 {
        self.about.get(&about).map_or(0, |reports| reports.len() as u64)
    }

    /// The reporters and report times about a node, including expired ones not yet removed.
    pub fn about(&self, about: PeerIdx) -> &[(PeerIdx, u64)] {
        self.about.get(&about).map_or(&[], Vec::as_slice)
    }

    /// Adds or refreshes the report by `by` about a node. Returns whether it is new.
    pub fn add(&mut self, about: PeerIdx, by: PeerIdx, now_ms: u64) -> bool {
        let reports = self.about.entry(about).or_default();
        let known = reports.iter_mut().find(|(reporter, _)| *reporter == by);
        let is_new = known.is_none();
        match known {
            Some((_, at_ms)) => *at_ms = now_ms,
            None => reports.push((by, now_ms)),
        }
        is_new
    }

    /// Keeps the reports about a node that satisfy `is_kept(reporter, time_ms)`. Returns the number
    /// removed.
    pub fn retain(&mut self, about: PeerIdx, is_kept: impl Fn(PeerIdx, u64) -> bool) -> usize {
        let Some(reports) = self.about.get_mut(&about) else { return 0 };
        let before = reports.len();
        reports.retain(|&(by, at_ms)| is_kept(by, at_ms));
        let left = reports.len();
        if left == 0 {
            self.about.remove(&about);
        }
        before - left
    }

    /// Removes all reports by and about a node.
    pub fn forget(&mut self, node: PeerIdx) {
        self.about.remove(&node);
        self.about.retain(|_, reports| {
            reports.retain(|&(by, _)| by != node);
            !reports.is_empty()
        });
    }
}
