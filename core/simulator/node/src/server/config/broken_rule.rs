//! Fault injection: protocol rules that can be broken on purpose.
//!
//! A check that never fails may be unable to fail. So a test breaks a rule and verifies that an
//! invariant, or the comparison with a real cluster, detects it. To show why a rule exists, a
//! lesson uses a [`Design`](super::design::Design).

use serde::{Deserialize, Serialize};

/// A protocol rule that the nodes or the network violate on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum BrokenRule {
    /// A voter does not record that it has voted in this epoch or for this master's failover.
    ForgetsVotes,
    /// A replica requests votes without incrementing the current epoch, and assumes that it has a
    /// majority.
    ElectsItself,
    /// A node adopts the current epoch of every message, even a lower one.
    EpochFalls,
    /// A replica adds every command of the replication stream to its offset twice.
    CountsTwice,
    /// A master never gives up slots to a node with a greater config epoch.
    NeverYields,
    /// A node that claims slots with an outdated config epoch gets no UPDATE message.
    WithholdsUpdates,
    /// Clients are redirected with ASK where MOVED is due.
    AsksForMoved,
    /// A one-way partition drops messages without affecting connections, as if they were datagrams.
    CutsDatagrams,
}

impl BrokenRule {
    /// All rules, with the names that users type.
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

    /// Looks up a rule by its kebab-case name, ignoring case.
    pub fn named(name: &str) -> Option<BrokenRule> {
        BrokenRule::ALL
            .iter()
            .find(|(known, _)| known.eq_ignore_ascii_case(name))
            .map(|&(_, rule)| rule)
    }

    /// Returns the rule's kebab-case name.
    pub fn name(self) -> &'static str {
        BrokenRule::ALL.iter().find(|(_, rule)| *rule == self).map_or("", |(name, _)| name)
    }
}
