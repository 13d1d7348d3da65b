//! Survival: what the loss of each node, machine and zone does to a cluster.
//!
//! Each loss is played on a copy of the world (`loss`). If the cluster does not survive them all,
//! `repair` plans changes of roles on a static model (`layout`), plays them on a copy, and plays
//! the losses again. `text` has the wording.

mod layout;
mod loss;
mod repair;
mod text;

use std::fmt;

use hashslot_message::Sentence;
use hashslot_sim::World;
use hashslot_sim::step::{Domain, Name, Port};
use serde::{Deserialize, Serialize};

use loss::Baseline;

/// The most nodes of a cluster whose losses are played. The work grows with the third power.
pub const NODES_MAX: usize = 60;

/// The verdicts on all single losses.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Survival {
    /// The verdicts: those of the zones, the machines, and the running nodes.
    pub verdicts: Vec<Verdict>,
    /// Commands after which the cluster survives more losses.
    pub repair: Option<Repair>,
    /// Advice on the topology, if no repair makes the cluster survive every loss.
    pub advice: Option<Sentence>,
}

/// The outcome of the permanent loss of one node, machine or zone.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Verdict {
    /// The kind of failure domain that is lost.
    pub scope: Scope,
    /// Its name, or the port of a node.
    pub name: String,
    /// The result.
    pub outcome: Outcome,
    /// The reason for the result.
    pub reason: Sentence,
    /// The steps that play the loss, as lines of a script.
    pub steps: Vec<String>,
}

/// The size of a loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Scope {
    /// One process; the other nodes of its machine keep running.
    Node,
    /// All nodes of one machine.
    Machine,
    /// All nodes of one zone.
    Zone,
}

/// The result of a loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Outcome {
    /// No surviving node has all the data of a lost master, apart from writes in flight.
    LosesData,
    /// The data survives, but some of it is not served until an operator steps in.
    Stops,
    /// Everything is served again without help.
    Survives,
}

/// A repair that was played on a copy of the world.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Repair {
    /// The steps, as lines of a script: the commands, each followed by a wait for its effect.
    pub steps: Vec<String>,
    /// The losses that the cluster does not survive even then.
    pub unsolved: Vec<String>,
    /// Whether a replica changes its master.
    #[serde(default)]
    pub moves_replicas: bool,
}

/// The losses that a goal asks a cluster to survive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Demand {
    /// The size of the losses.
    pub scope: Scope,
    /// The one machine, zone or node; `None` for each of them.
    pub name: Option<String>,
}

/// The nodes that one loss takes.
#[derive(Clone, Debug)]
struct Loss {
    scope: Scope,
    name: String,
    nodes: Vec<Port>,
}

/// Plays every single loss on copies of `world`, and looks for a repair.
///
/// # Errors
///
/// A sentence, if the cluster is too large or does not work now.
///
/// # Examples
///
/// ```
/// # use hashslot_lab::survival::{Outcome, survival};
/// # use hashslot_sim::{Error, Session, Setup};
/// let mut session = Session::start(Setup::default())?;
/// session.execute("$ place 7000 7003 on m1")?;
///
/// let found = survival(session.world()).expect("the cluster works");
/// let worst = found.worst().expect("m1 has a master and its only replica");
/// assert_eq!((worst.name.as_str(), worst.outcome), ("m1", Outcome::LosesData));
/// # Ok::<(), Error>(())
/// ```
pub fn survival(world: &World) -> Result<Survival, Sentence> {
    let baseline = Baseline::of(world)?;
    let losses = baseline.losses();
    let verdicts = verdicts(&baseline, &losses);
    let repair = repair::find(&baseline, &losses, &verdicts);
    let is_solved = repair.as_ref().is_some_and(|repair| repair.unsolved.is_empty());
    let advice = worst(&verdicts).filter(|_| !is_solved).map(|it| repair::advice(&baseline, it));
    Ok(Survival { verdicts, repair, advice })
}

/// Like [`survival`], without looking for a repair.
pub fn without_repair(world: &World) -> Result<Survival, Sentence> {
    let baseline = Baseline::of(world)?;
    Ok(Survival { verdicts: verdicts(&baseline, &baseline.losses()), repair: None, advice: None })
}

/// Plays each loss, the largest first. A loss shares an earlier trial if it takes the same nodes,
/// or if the cluster survived the loss of the same masters and of further replicas.
fn verdicts(baseline: &Baseline, losses: &[Loss]) -> Vec<Verdict> {
    let mut verdicts: Vec<Verdict> = Vec::new();
    for loss in losses {
        let is_covered_by = |(earlier, verdict): &(&Loss, &Verdict)| {
            earlier.nodes == loss.nodes
                || verdict.outcome == Outcome::Survives
                    && loss.nodes.iter().all(|node| earlier.nodes.contains(node))
                    && baseline.masters_in(earlier) == baseline.masters_in(loss)
        };
        let (outcome, reason, wait) = match losses.iter().zip(&verdicts).find(is_covered_by) {
            Some((_, known)) => (known.outcome, known.reason.clone(), known.steps[1].clone()),
            None => {
                let (outcome, reason, took) = baseline.play(loss);
                (outcome, reason, format!("$ run {took}"))
            }
        };
        let (name, steps) = (loss.name.clone(), vec![baseline.step_of(loss), wait]);
        verdicts.push(Verdict { scope: loss.scope, name, outcome, reason, steps });
    }
    verdicts
}

fn worst(verdicts: &[Verdict]) -> Option<&Verdict> {
    let failed = verdicts.iter().filter(|it| it.outcome != Outcome::Survives);
    failed.min_by_key(|it| (it.scope, it.outcome))
}

impl Survival {
    /// The smallest loss that the cluster does not survive; among equals, one that loses data.
    pub fn worst(&self) -> Option<&Verdict> {
        worst(&self.verdicts)
    }
}

impl Demand {
    /// Parses `any zone`, `any machine`, `any node`, `zone NAME`, `machine NAME` or `node PORT`.
    pub fn parse(text: &str) -> Option<Demand> {
        let scope = |word| Scope::ALL.into_iter().find(|scope| scope.name() == word);
        match text.split_whitespace().collect::<Vec<_>>()[..] {
            ["any", kind] => Some(Demand { scope: scope(kind)?, name: None }),
            [kind, name] => {
                let (scope, is_port) = (scope(kind)?, Port::parse(name).is_some());
                let is_name =
                    if scope == Scope::Node { is_port } else { Name::parse(name).is_some() };
                is_name.then(|| Demand { scope, name: Some(name.to_owned()) })
            }
            _ => None,
        }
    }

    /// Whether the cluster works, has such a node, machine or zone, and survives its loss.
    pub fn is_met(&self, world: &World) -> bool {
        let Ok(baseline) = Baseline::of(world) else { return false };
        let mut losses = baseline.losses();
        losses.retain(|it| it.scope == self.scope && self.name.iter().all(|name| *name == it.name));
        !losses.is_empty() && losses.iter().all(|it| baseline.play(it).0 == Outcome::Survives)
    }
}

impl fmt::Display for Demand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.name {
            Some(name) => write!(f, "{} {name}", self.scope.name()),
            None => write!(f, "any one {}", self.scope.name()),
        }
    }
}

impl Scope {
    /// All scopes, the smallest first.
    pub const ALL: [Scope; 3] = [Scope::Node, Scope::Machine, Scope::Zone];

    /// The word for the scope in steps and goals.
    pub const fn name(self) -> &'static str {
        match self {
            Scope::Node => "node",
            Scope::Machine => "machine",
            Scope::Zone => "zone",
        }
    }
}

impl Loss {
    fn of_domain(domain: Domain, nodes: Vec<Port>) -> Loss {
        let (scope, name) = match domain {
            Domain::Machine(name) => (Scope::Machine, name),
            Domain::Zone(name) => (Scope::Zone, name),
        };
        Loss { scope, name: name.to_string(), nodes }
    }
}
