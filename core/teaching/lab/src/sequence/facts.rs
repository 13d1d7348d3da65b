//! The rows of the decisions of nodes and Sentinels.

use hashslot_base::NodeId;
use hashslot_message::{Arg, Message, message, plural};
use hashslot_node::ElectionImpossible::{WaitingDelay, WaitingVotes};
use hashslot_node::{Alert, Fact, Reassignment, Signal, Work};
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::{Event, EventKind};
use hashslot_view::{Actor, RoleOnStage};

use super::events::Walk;
use super::{Layer, Row, Shape, Tone};

impl Walk<'_> {
    /// `sentence` is the description of the fact in the space-time diagram.
    pub fn fact(&self, event: &Event, fact: &Fact, sentence: &Message) -> Option<Row> {
        let node = self.actor(event.id.owner);
        let at = |tone, label| Row::new(Shape::At(node.clone()), tone, label);
        let told = |tone| at(tone, sentence.clone());
        let name = |id| self.names.node_arg(id);
        let follows = |master: Arg| {
            at(Tone::Role, message!("{node} becomes a replica of {master}", node, master))
        };
        Some(match *fact {
            Fact::BecameMaster { .. } | Fact::Reassigned { how: Reassignment::Leads, .. } => {
                at(Tone::Role, message!("{node} becomes master", node))
            }
            Fact::BecameReplica { of, .. } => follows(name(of)),
            Fact::Reassigned { how: Reassignment::Follows(master), .. } => {
                follows(self.names.addr_arg(master, event.at))
            }
            Fact::KeysMigrated { to_port, count, .. } => {
                let label = plural!(count, "{count} key moves", "{count} keys move");
                Row::arrow(node, Actor::Node(to_port), Tone::Plain, label)
            }
            Fact::Work(Work::Blocked { .. }) | Fact::FellAsleep { .. } => told(Tone::Warning),
            Fact::PfailSet { peer, .. } => {
                let label = message!("{node} suspects {peer}: PFAIL", node, peer = name(peer));
                at(Tone::Warning, label).in_layer(Layer::Failure)
            }
            Fact::ReportAdded { peer, by, .. } if self.report_matters(event, peer) => {
                let label = message!("gossip: {node} does not answer", node = name(peer));
                let from = self.actor(self.names.actor_of(by)?);
                Row::arrow(from, node, Tone::Plain, label).in_layer(Layer::Failure)
            }
            Fact::FailSet { .. } => told(Tone::Fault).in_layer(Layer::Failure),
            Fact::PfailCleared { .. } | Fact::FailCleared { .. } => {
                told(Tone::Plain).in_layer(Layer::Failure)
            }
            Fact::ElectionScheduled { .. } | Fact::RankRaised { .. } => {
                told(Tone::Plain).in_layer(Layer::Election)
            }
            Fact::ElectionImpossible { why: WaitingDelay { .. } | WaitingVotes { .. }, .. } => {
                return None;
            }
            Fact::ElectionImpossible { .. } | Fact::ElectionExpired { .. } => {
                told(Tone::Warning).in_layer(Layer::Election)
            }
            Fact::PeerLearned { peer, from: Some(from) } => {
                let label = message!("gossip: I know {node}", node = name(peer));
                let from = self.actor(self.names.actor_of(from)?);
                Row::arrow(from, node, Tone::Plain, label).in_layer(Layer::Gossip)
            }
            Fact::Work(Work::ReplicaOverflowed { .. }) => told(Tone::Fault).in_layer(Layer::Sync),
            Fact::Alert(ref alert) => self.alert(event, alert, sentence)?,
            _ => return None,
        })
    }

    /// The first drawn event with such a fact.
    fn first(&self, is_wanted: impl Fn(&Fact) -> bool) -> Option<&Event> {
        let mut events = self.events(self.span.start).map(|(_, event)| event);
        events.find(|event| matches!(&event.kind, EventKind::Fact(fact) if is_wanted(fact)))
    }

    /// Whether a failure report comes before FAIL, to a master or to the node that declares FAIL.
    fn report_matters(&self, report: &Event, failed: NodeId) -> bool {
        let receiver = self.node(&self.actor(report.id.owner));
        let is_master = receiver.is_some_and(|node| node.role == RoleOnStage::Master);
        match self.first(|fact| matches!(fact, Fact::FailSet { peer, .. } if *peer == failed)) {
            Some(fail) => report.at <= fail.at && (is_master || fail.id.owner == report.id.owner),
            None => is_master,
        }
    }

    fn alert(&self, event: &Event, alert: &Alert, sentence: &Message) -> Option<Row> {
        let node = self.actor(event.id.owner);
        let peer = Actor::Node(self.names.port_at(endpoint_of(alert.about?), event.at));
        let at = |tone, label| Row::new(Shape::At(node.clone()), tone, label);
        let sends = |label| Row::arrow(node.clone(), peer.clone(), Tone::Plain, label);
        let row = match alert.signal {
            Signal::Sdown => {
                let label = message!("{node} suspects {peer}: SDOWN", node, peer);
                return Some(at(Tone::Warning, label).in_layer(Layer::Failure));
            }
            Signal::Odown => {
                let elected = self.first(|fact| {
                    matches!(fact, Fact::Alert(other)
                        if other.signal == Signal::Elected && other.about == alert.about)
                });
                if elected.is_some_and(|elected| elected.at < event.at) {
                    return None;
                }
                return Some(at(Tone::Fault, sentence.clone()).in_layer(Layer::Failure));
            }
            Signal::Vote if peer != node => sends(message!("vote")),
            Signal::Elected | Signal::Selected => at(Tone::Plain, sentence.clone()),
            Signal::NotElected | Signal::NoGoodReplica => at(Tone::Warning, sentence.clone()),
            Signal::AwaitsPromotion => sends(Message::verbatim("REPLICAOF NO ONE")),
            Signal::ReconfSent | Signal::Convert | Signal::Fix => {
                sends(message!("REPLICAOF the new master"))
            }
            Signal::Switch => at(Tone::Plain, message!("{node} publishes +switch-master", node)),
            _ => return None,
        };
        Some(row.in_layer(Layer::Election))
    }
}
