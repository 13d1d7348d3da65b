//! Constructors for the simulator steps that reproduce a pasted cluster. A node is an index into
//! `Layout::members`.

use std::collections::BTreeMap;
use std::fmt;

use hashslot_base::SlotRange;
use hashslot_sim::step::{ClientName, Port, Step};

use super::layout;

/// A simulator step, with the option that controls how it is printed in a lesson.
#[derive(Clone, PartialEq, Eq)]
pub struct Scripted {
    pub step: Step,
    /// Whether `run until` states its timeout even if that is the default.
    pub states_timeout: bool,
}

impl From<Step> for Scripted {
    fn from(step: Step) -> Scripted {
        Scripted { step, states_timeout: false }
    }
}

impl fmt::Display for Scripted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.step {
            Step::RunUntil { within: within @ Step::WITHIN_DEFAULT, .. } if self.states_timeout => {
                write!(f, "{} within {within}", self.step)
            }
            _ => self.step.fmt(f),
        }
    }
}

/// The simulated port of the node with index `node`.
pub fn port(node: usize) -> Port {
    let number = u16::try_from(layout::port(node)).ok();
    number.and_then(Port::new).expect("only a small cluster gets a copy")
}

/// The step that sends the Redis command `words` to `node`.
pub fn command(node: usize, words: impl IntoIterator<Item = impl ToString>) -> Step {
    let args = words.into_iter().map(|word| word.to_string().into()).collect();
    Step::command(ClientName::Node(port(node)), args)
}

/// A command whose last argument is the id of `peer`.
pub fn command_with_id(node: usize, words: &[&str], peer: usize) -> Step {
    let id = format!("<id {}>", port(peer));
    let args = words.iter().map(ToString::to_string).chain([id]).map(Into::into).collect();
    let ids = BTreeMap::from([(words.len(), port(peer))]);
    Step::Command { client: ClientName::Node(port(node)), args, ids }
}

/// The step that sends `node` a CLUSTER subcommand with the first and last slot of each range.
pub fn range_command(node: usize, subcommand: &str, ranges: &[SlotRange]) -> Step {
    let ends = ranges.iter().flat_map(|range| [range.first.to_string(), range.last.to_string()]);
    command(node, ["CLUSTER", subcommand].map(str::to_owned).into_iter().chain(ends))
}
