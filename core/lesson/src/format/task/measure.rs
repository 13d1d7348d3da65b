//! Conditions on a cluster metric, such as `masters >= 3`. Any way of reaching the value counts.

use std::ops::RangeInclusive;

use hashslot_base::{TextError, nearest};
use hashslot_sim::step::Port;
use serde::{Deserialize, Serialize};

/// A cluster metric. Only `StoppedNodes` and `StoppedMasters` count stopped nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Measure {
    /// The number of running nodes.
    Nodes,
    /// The masters that have joined the cluster.
    Masters,
    /// The number of running replicas.
    Replicas,
    /// The stopped nodes.
    StoppedNodes,
    /// The stopped masters that no replica has replaced.
    StoppedMasters,
    /// The masters that own no slot.
    MastersWithoutSlots,
    /// The masters that store no key.
    MastersWithoutKeys,
    /// The masters to which no replica is linked.
    MastersWithoutReplica,
    /// The replicas that have become masters since the task began.
    Failovers,
    /// The pairs of nodes whose path is cut.
    CutLinks,
    /// The slots that are MIGRATING or IMPORTING.
    OpenSlots,
    /// The named machines that have a node.
    Machines,
    /// The keys of one node.
    KeysOn(Port),
    /// The greatest `used_memory` of a node, in percent of its `maxmemory`.
    MostMemory,
    /// The greatest share of one node in the workload's recent requests, in percent.
    MostRequests,
}

const NAMES: [(&str, Measure); 14] = [
    ("nodes", Measure::Nodes),
    ("masters", Measure::Masters),
    ("replicas", Measure::Replicas),
    ("stopped nodes", Measure::StoppedNodes),
    ("stopped masters", Measure::StoppedMasters),
    ("masters without slots", Measure::MastersWithoutSlots),
    ("masters without keys", Measure::MastersWithoutKeys),
    ("masters without replica", Measure::MastersWithoutReplica),
    ("failovers", Measure::Failovers),
    ("cut links", Measure::CutLinks),
    ("open slots", Measure::OpenSlots),
    ("machines", Measure::Machines),
    ("most memory %", Measure::MostMemory),
    ("most requests %", Measure::MostRequests),
];

/// A measure with the values that satisfy the condition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Comparison {
    /// The measured quantity.
    pub measure: Measure,
    /// The accepted values.
    pub range: RangeInclusive<u64>,
}

impl Comparison {
    /// Parses `MEASURE >= N`, `<= N` or `= N`; `None` if `text` compares nothing.
    pub(super) fn parse(text: &str) -> Option<Result<Comparison, TextError>> {
        let (left, number) = text.split_once('=')?;
        let name = left.trim_end_matches(['<', '>']).trim();
        let wrong = |message: String, help: String| {
            Some(Err(TextError::new(1, text.chars().count(), message, help)))
        };
        let known = NAMES.iter().find(|(known, _)| known.eq_ignore_ascii_case(name));
        let keys_on = || name.strip_prefix("keys on ").and_then(Port::parse).map(Measure::KeysOn);
        let Some(measure) = known.map(|&(_, measure)| measure).or_else(keys_on) else {
            let names = NAMES.map(|(name, _)| name);
            let help = match nearest(name, names) {
                Some(near) => format!("did you mean `{near}`?"),
                None => format!("write one of: {}, keys on PORT", names.join(", ")),
            };
            return wrong(format!("`{name}` cannot be counted"), help);
        };
        let Ok(value) = number.trim().parse::<u64>() else {
            let help = format!("write a whole number, as in `{name} >= 3`");
            return wrong(format!("`{}` is not a number", number.trim()), help);
        };
        let range = match left.chars().next_back() {
            Some('>') => value..=u64::MAX,
            Some('<') => 0..=value,
            _ => value..=value,
        };
        Some(Ok(Comparison { measure, range }))
    }
}
