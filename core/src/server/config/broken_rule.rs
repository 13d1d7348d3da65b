//! Rules that are broken on purpose.
//!
//! A check that never fails may be unable to. So a test breaks a rule and sees that an invariant,
//! or the comparison with a real cluster, notices. A lesson breaks one to show what it is good for.

use serde::{Deserialize, Serialize};

/// A rule that the nodes, or the network, do not keep.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum BrokenRule {
    /// A voter does not remember that it voted in this epoch, or about this master.
    ForgetsVotes,
    /// A replica asks for votes in the epoch that is, without raising it, and takes its own wish
    /// for a majority.
    ElectsItself,
    /// A node takes the current epoch of every message, even if it is lower.
    EpochFalls,
    /// A replica counts every command of the stream twice.
    CountsTwice,
    /// A master never gives way to a greater config epoch.
    NeverYields,
    /// Who claims slots against a greater config epoch is not told.
    WithholdsUpdates,
    /// Clients are sent on for this once where they should be sent on for good.
    AsksForMoved,
    /// A cut of one way loses messages and leaves connections alone, as if they were datagrams.
    CutsDatagrams,
}

impl BrokenRule {
    /// All rules, by the names that one types.
    pub const ALL: [(&str, BrokenRule); 8] = [
        ("forgets-votes", BrokenRule::ForgetsVotes),
        ("elects-itself", BrokenRule::ElectsItself),
        ("epoch-falls", BrokenRule::EpochFalls),
        ("counts-twice", BrokenRule::CountsTwice),
        ("never-yields", BrokenRule::NeverYields),
        ("withholds-updates", BrokenRule::WithholdsUpdates),
        ("asks-for-moved", BrokenRule::AsksForMoved),
        ("cuts-datagrams", BrokenRule::CutsDatagrams),
    ];

    pub fn named(name: &str) -> Option<BrokenRule> {
        BrokenRule::ALL
            .iter()
            .find(|(known, _)| known.eq_ignore_ascii_case(name))
            .map(|&(_, rule)| rule)
    }

    pub fn name(self) -> &'static str {
        BrokenRule::ALL.iter().find(|(_, rule)| *rule == self).map_or("", |(name, _)| name)
    }
}
