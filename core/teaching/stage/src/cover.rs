//! Hides the parts of the stage that would reveal the answer to a prediction: a lesson's
//! multiple-choice question about the output of the next command.
//!
//! A cover depends on the question, never on its answer. It is always visible: a warning that was
//! merely left out would show a state that is not true.

use hashslot_base::{SimDuration, quote_arg, slot_of_key};
use hashslot_lesson::format::Predict;
use hashslot_message::{Message, message};
use hashslot_node::spec_of;
use hashslot_sim::step::{ClientName, Step};
use hashslot_view::scene::{Change, Moment};
use hashslot_view::{RoleOnStage, owner_in};

use crate::{Snapshot, duration};

/// The parts of the diagram to hide while a prediction question is unanswered. Lost writes and
/// wrong addresses are always hidden then.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cover {
    /// The nodes whose keys are hidden: the one that will answer, and its replicas.
    pub ports: Vec<u16>,
    /// The keys that the question reads; empty if it counts all keys.
    pub keys: Vec<String>,
    /// Whether to hide the cluster state, because CLUSTERDOWN is a possible answer.
    pub hides_health: bool,
    /// Whether to hide paused writes, because a blocked command is a possible answer.
    pub hides_pause: bool,
    /// Whether to hide loading and disk errors, because LOADING or MISCONF is a possible answer.
    pub hides_refusal: bool,
    /// Whether to hide replication lag, because the question asks for the reply to WAIT.
    pub hides_links: bool,
    /// The node that will answer, if it is known.
    pub asked: Option<u16>,
    /// If the whole picture is the answer: the time that has passed behind the cover.
    pub curtain: Option<SimDuration>,
}

impl Cover {
    /// Determines what to hide for the question `predict`, whose step has not run yet.
    pub fn of(predict: &Predict, snapshot: &Snapshot) -> Cover {
        let lines = || predict.options.iter().flat_map(|option| &option.output);
        let offers = |word: &str| lines().any(|line| line.text.contains(word));
        let (ports, keys) = read(&predict.step, snapshot).unwrap_or_default();
        let command = predict.step.sent_command();
        Cover {
            ports,
            keys,
            hides_health: offers("CLUSTERDOWN"),
            hides_pause: offers("(waiting)"),
            hides_refusal: offers("LOADING") || offers("MISCONF"),
            hides_links: command
                .and_then(|args| spec_of(&args))
                .is_some_and(|it| it.name == "wait"),
            asked: asked(&predict.step, snapshot),
            curtain: None,
        }
    }

    /// The cover for the latest instant that the lesson may show. `hidden` is the time from there
    /// to the question.
    pub fn at_question(predict: &Predict, snapshot: &Snapshot, hidden: SimDuration) -> Cover {
        let curtain = predict.needs_curtain().then_some(hidden);
        Cover { curtain, ..Cover::of(predict, snapshot) }
    }

    /// The caption that replaces that of `moment`, if that could give the answer away.
    pub fn caption(&self, moment: Option<&Moment>) -> Option<Message> {
        match self.curtain {
            Some(hidden) if hidden.millis() >= 100 => {
                let time = duration(hidden);
                Some(message!("{time} pass behind this cover. Answer, and you see them.", time))
            }
            Some(_) => Some(message!("The picture would give the answer away, so it is covered.")),
            None => moment
                .filter(|moment| self.conceals(moment))
                .map(|_| message!("The last event is covered until you answer.")),
        }
    }

    pub(crate) fn conceals(&self, moment: &Moment) -> bool {
        let is_wait = matches!(moment.changes[..], [(_, Change::Timer { .. })]);
        self.curtain.is_some() || moment.is_of_cluster && !is_wait
    }

    /// Whether the node at `port` may be the one that answers.
    pub(crate) fn is_asked(&self, port: u16) -> bool {
        self.asked.is_none_or(|asked| asked == port)
    }
}

/// The node that will answer `step`, after any redirect that its client follows.
fn asked(step: &Step, snapshot: &Snapshot) -> Option<u16> {
    let args = step.sent_command()?;
    let key = spec_of(&args).and_then(|spec| spec.keys_of(&args).next());
    let owner = key.and_then(|key| owner_in(&snapshot.stage.ring, slot_of_key(key)));
    match step {
        Step::Command { client: ClientName::Node(port), .. } => Some(port.number()),
        Step::Command { client: ClientName::Named(name), .. } => {
            let card = snapshot.scene.clients.iter().find(|card| card.name == name.as_str())?;
            owner.filter(|_| !card.map.is_empty()).or(card.node)
        }
        Step::RedisCli(call) => {
            let options = call.options().ok()?;
            let first = Some(options.server.port).filter(|&port| has_node(snapshot, port));
            owner.filter(|_| options.follows_redirects).or(first).or(owner)
        }
        _ => owner.or(Some(snapshot.cli_at)),
    }
}

fn has_node(snapshot: &Snapshot, port: u16) -> bool {
    snapshot.stage.nodes.iter().any(|node| node.port == port)
}

/// The nodes and keys that a step reads; `None` if it writes, or is answered by a node of another
/// shard.
fn read(step: &Step, snapshot: &Snapshot) -> Option<(Vec<u16>, Vec<String>)> {
    let args = step.sent_command()?;
    let spec = spec_of(&args).filter(|spec| !spec.is_write())?;
    let keys: Vec<_> = spec.keys_of(&args).collect();
    let owner = keys.first().and_then(|key| owner_in(&snapshot.stage.ring, slot_of_key(key)));
    let port = asked(step, snapshot)?;

    let shards = &snapshot.scene.shards;
    let shard = |port| shards.iter().find(|(node, _)| *node == port).map(|(_, shard)| shard);
    let may_have_key = !keys.is_empty() && owner.is_none_or(|owner| shard(owner) == shard(port));
    let ports = snapshot.stage.nodes.iter().filter(|node| match node.role {
        RoleOnStage::Sentinel => false,
        role => node.port == port || role == RoleOnStage::Replica { of: Some(port) },
    });
    let keys = keys.into_iter().map(|key| quote_arg(key)).collect();
    (may_have_key || spec.name == "dbsize").then(|| (ports.map(|node| node.port).collect(), keys))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::Run;

    #[test]
    fn only_a_read_in_the_shard_of_its_key_is_covered() {
        let run = Run::of(3, 1, &[]);
        let cover = |line| read(&Step::parse(line).unwrap(), &run.snapshot());
        assert_eq!(cover("7005> GET foo"), Some((vec![7005], vec!["foo".to_owned()])));
        assert_eq!(cover("> TTL foo"), Some((vec![7002, 7005], vec!["foo".to_owned()])));
        assert_eq!(cover("7003> DBSIZE"), Some((vec![7003], vec![])));
        assert_eq!(cover("$ redis-cli -c -p 7000 GET foo"), cover("> GET foo"));
        assert_eq!(cover("$ redis-cli -p 7000 GET foo"), None);
        assert_eq!((cover("7000> GET foo"), cover("7002> SET foo 1")), (None, None));
    }
}
