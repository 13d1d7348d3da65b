//! Conditions on a cluster metric, such as `masters >= 3`. Any way of reaching the value counts.

use std::fmt;
use std::ops::RangeInclusive;

use hashslot_base::{TextError, nearest};
use hashslot_sim::step::Port;
use serde::{Deserialize, Serialize};

/// A cluster metric. Stopped nodes count only where that is said.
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
    /// The nodes that were replicas when they stopped.
    StoppedReplicas,
    /// The masters that own no slot.
    MastersWithoutSlots,
    /// The masters that store no key.
    MastersWithoutKeys,
    /// The masters to which no replica is linked.
    MastersWithoutReplica,
    /// The promotions of replicas since the task began.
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
    /// The greatest share of one node in all customers, or else in the workload's recent
    /// requests, in percent.
    MostRequests,
    /// The customers who were served, without those whose order was lost.
    Sold,
    /// The customers who got an error or no answer.
    TurnedAway,
    /// The orders that too few replicas acknowledged.
    Unconfirmed,
    /// The orders that were confirmed, and then lost.
    Lost,
    /// The learner's moves. A followed redirect is one more.
    Moves,
    /// The nodes, running or stopped.
    Servers,
    /// The MOVED and ASK replies to the learner.
    Redirects,
    /// The keys that the learner's reshards have moved.
    MovedKeys,
    /// The slots that one node, running or stopped, claims.
    SlotsOn(Port),
    /// How often one node was started again.
    RestartsOf(Port),
    /// 1 if the node is stopped, or else 0.
    Stopped(Port),
    /// The most writes that a linked replica lacks.
    WritesBehind,
    /// The milliseconds that the latest news took to reach every node; `u64::MAX` until it has.
    SpreadMillis,
    /// The nodes, running or stopped, that the running members of the cluster list.
    Members,
    /// The slots that no running master owns.
    UnservedSlots,
    /// The slots of the master that has the fewest.
    FewestSlots,
    /// The keys on all masters.
    Keys,
    /// The keys in the fullest slot.
    MostKeysInSlot,
    /// The greatest config epoch of a running master.
    HighestEpoch,
    /// The pings that all nodes will send per second, if no further step is taken.
    PingsPerSecond,
    /// The votes that masters have granted since the task began.
    Votes,
    /// The keys on running masters in slots that these do not own.
    HiddenKeys,
    /// The moves that the learner has taken back in this try at a challenge.
    Undos,
    /// The reads before the first move of a challenge.
    Questions,
    /// Those of the questions that went to one node.
    QuestionsTo(Port),
}

impl Measure {
    pub(crate) fn parse(name: &str) -> Result<Measure, TextError> {
        let known = NAMES.iter().find(|(known, _)| known.eq_ignore_ascii_case(name));
        let of_node = || {
            let (name, port) = name.rsplit_once(' ')?;
            let (_, measure) =
                OF_NODE.iter().find(|(known, _)| known.eq_ignore_ascii_case(name))?;
            Port::parse(port).map(measure)
        };
        let Some(measure) = known.map(|&(_, measure)| measure).or_else(of_node) else {
            let names = NAMES.map(|(name, _)| name);
            let help = match nearest(name, names) {
                Some(near) => format!("did you mean `{near}`?"),
                None => {
                    let of_node = OF_NODE.map(|(name, _)| format!("{name} PORT"));
                    format!("write one of: {}, {}", names.join(", "), of_node.join(", "))
                }
            };
            let message = format!("`{name}` cannot be counted");
            return Err(TextError::new(1, name.chars().count(), message, help));
        };
        Ok(measure)
    }

    /// The node that the measure is about.
    pub(crate) fn node(self) -> Option<Port> {
        use Measure::*;
        match self {
            KeysOn(node) | SlotsOn(node) | RestartsOf(node) | Stopped(node) | QuestionsTo(node) => {
                Some(node)
            }
            _ => None,
        }
    }

    /// Whether the number changes only with the learner's steps, and not as time passes.
    pub(crate) fn counts_steps(self) -> bool {
        use Measure::*;
        matches!(self, Moves | Redirects | MovedKeys | Undos | Questions | QuestionsTo(_))
    }

    /// Whether the number never falls during a run.
    pub(crate) fn only_grows(self) -> bool {
        use Measure::*;
        matches!(
            self,
            TurnedAway
                | Unconfirmed
                | Lost
                | Moves
                | Servers
                | Redirects
                | MovedKeys
                | RestartsOf(_)
                | Undos
        )
    }
}

/// The name, as a condition writes it.
impl fmt::Display for Measure {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let Some(node) = self.node() else {
            let named = NAMES.iter().find(|(_, measure)| measure == self);
            return out.write_str(named.map_or("", |(name, _)| name));
        };
        let named = OF_NODE.iter().find(|(_, measure)| measure(node) == *self);
        write!(out, "{} {node}", named.map_or("", |(name, _)| name))
    }
}

type OfNode = fn(Port) -> Measure;

/// The measures whose name is followed by a port.
const OF_NODE: [(&str, OfNode); 5] = [
    ("keys on", Measure::KeysOn),
    ("slots on", Measure::SlotsOn),
    ("restarts of", Measure::RestartsOf),
    ("stopped", Measure::Stopped),
    ("questions to", Measure::QuestionsTo),
];

const NAMES: [(&str, Measure); 36] = [
    ("nodes", Measure::Nodes),
    ("masters", Measure::Masters),
    ("replicas", Measure::Replicas),
    ("stopped nodes", Measure::StoppedNodes),
    ("stopped masters", Measure::StoppedMasters),
    ("stopped replicas", Measure::StoppedReplicas),
    ("masters without slots", Measure::MastersWithoutSlots),
    ("masters without keys", Measure::MastersWithoutKeys),
    ("masters without replica", Measure::MastersWithoutReplica),
    ("failovers", Measure::Failovers),
    ("votes", Measure::Votes),
    ("cut links", Measure::CutLinks),
    ("open slots", Measure::OpenSlots),
    ("machines", Measure::Machines),
    ("most memory %", Measure::MostMemory),
    ("most requests %", Measure::MostRequests),
    ("sold", Measure::Sold),
    ("turned away", Measure::TurnedAway),
    ("unconfirmed", Measure::Unconfirmed),
    ("lost", Measure::Lost),
    ("moves", Measure::Moves),
    ("undos", Measure::Undos),
    ("questions", Measure::Questions),
    ("servers", Measure::Servers),
    ("redirects", Measure::Redirects),
    ("moved keys", Measure::MovedKeys),
    ("writes behind", Measure::WritesBehind),
    ("spread ms", Measure::SpreadMillis),
    ("pings per second", Measure::PingsPerSecond),
    ("members", Measure::Members),
    ("unserved slots", Measure::UnservedSlots),
    ("fewest slots", Measure::FewestSlots),
    ("keys", Measure::Keys),
    ("hidden keys", Measure::HiddenKeys),
    ("most keys in a slot", Measure::MostKeysInSlot),
    ("highest epoch", Measure::HighestEpoch),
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
    /// Requires that `measure` has a value in `range`.
    pub fn new(measure: Measure, range: RangeInclusive<u64>) -> Comparison {
        Comparison { measure, range }
    }

    /// Parses `MEASURE >= N`, `<= N` or `= N`; `None` if `text` compares nothing.
    pub(crate) fn parse(text: &str) -> Option<Result<Comparison, TextError>> {
        let (left, number) = text.split_once('=')?;
        let name = left.trim_end_matches(['<', '>']).trim();
        let wrong = |message: String, help: String| {
            Some(Err(TextError::new(1, text.chars().count(), message, help)))
        };
        let measure = match Measure::parse(name) {
            Ok(measure) => measure,
            Err(error) => return wrong(error.message, error.help),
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

impl fmt::Display for Comparison {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let measure = self.measure;
        match (*self.range.start(), *self.range.end()) {
            (least, most) if least == most => write!(out, "{measure} = {least}"),
            (least, u64::MAX) => write!(out, "{measure} >= {least}"),
            (_, most) => write!(out, "{measure} <= {most}"),
        }
    }
}
