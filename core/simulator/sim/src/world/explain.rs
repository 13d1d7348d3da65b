//! Explanations of conditions: the present value of what a condition tests.
//!
//! An explanation is never an event or a step's output, so its wording affects no digest and no
//! lesson's expected output.

use std::collections::BTreeSet;

use hashslot_base::{NodeId, Slot, SlotSet};
use hashslot_node::{Health, Node, Opinion, PeerView, Role};

use crate::World;
use crate::actor::Process;
use crate::bootstrap::sentinels::are_settled;
use crate::condition::{Condition, Opinion as Claim};
use crate::step::Port;

/// The number of nodes that a list names; the rest are counted.
const LISTED_MAX: usize = 6;

impl World {
    /// Describes the present value of what `condition` tests, whether or not it holds, as in
    /// "7004 is a replica of 7001". The text is English, in lower case and without a full stop.
    /// Any release may reword it.
    pub fn explain(&self, condition: &Condition) -> String {
        self.present_value(condition).unwrap_or_else(|absence| absence)
    }

    /// The error says why a node of the condition has no view.
    fn present_value(&self, condition: &Condition) -> Result<String, String> {
        if let Some(port) = condition.ports().into_iter().find(|&port| self.find(port).is_none()) {
            return Err(format!("there is no node {port}"));
        }
        Ok(match *condition {
            Condition::IsMaster(node) | Condition::IsReplica { node, .. } => {
                format!("{node} is {}", self.role_text(self.observer(node)?.role()))
            }
            Condition::Knows { by, of } => self.explain_peer(by, of, None)?,
            Condition::Sees { by, of, what } => self.explain_peer(by, of, Some(what))?,
            Condition::SeesOwner { by, slot, .. } => match self.observer(by)?.owner_of(slot) {
                Some(owner) => format!("{by} sees {} own {slot}", self.name_of_id(owner)),
                None => format!("{by} sees no owner of slot {slot}"),
            },
            Condition::NoOtherOwner { slot, .. } => self.explain_claims(slot),
            Condition::ClusterOk(node) | Condition::ClusterFail(node) => {
                self.explain_health(node)?
            }
            Condition::Linked { replica, .. } => self.explain_link(replica)?,
            Condition::IsLoading(node) => match self.observer(node)?.is_loading() {
                true => format!("{node} is loading"),
                false => format!("{node} is not loading"),
            },
            Condition::Moves { source, slot } => match self.observer(source)?.is_exporting(slot) {
                true => format!("{source} moves slot {slot}"),
                false => format!("{source} does not move slot {slot}"),
            },
            Condition::Settled if self.setup.sentinels > 0 => self.explain_sentinels(),
            Condition::Settled => self.explain_agreement(),
        })
    }

    /// Returns the node at `port` if it is running, or else the state of its process.
    fn observer(&self, port: Port) -> Result<&Node, String> {
        let server = self.find(port).and_then(|actor| self.server(actor));
        let server = server.ok_or_else(|| format!("there is no node {port}"))?;
        match server.process {
            Process::Running => Ok(&server.node),
            Process::Paused { .. } => Err(format!("{port} is paused")),
            Process::Busy(_) => Err(format!("{port} is busy with a command")),
            Process::Ended => Err(format!("{port} is not running")),
        }
    }

    fn observers(&self) -> impl Iterator<Item = (Port, &Node)> {
        let running = self.servers().filter(|(_, _, server)| server.is_running());
        running.map(|(_, port, server)| (port, &server.node))
    }

    fn explain_peer(&self, by: Port, of: Port, claim: Option<Claim>) -> Result<String, String> {
        self.observer(by)?;
        let Some(peer) = self.peer_view(by, of) else {
            return Ok(format!("{by} does not know {of}"));
        };
        let state = match (claim, peer.opinion) {
            (_, Opinion::Handshake) => return Ok(format!("{by} is in a handshake with {of}")),
            (None, _) => return Ok(format!("{by} knows {of}")),
            (Some(Claim::Master | Claim::Replica), _) => {
                return Ok(format!("{by} sees {of} as {}", self.role_text(peer.role)));
            }
            (_, Opinion::Ok) => Claim::Ok,
            (_, Opinion::Pfail) => Claim::Pfail,
            (_, Opinion::Fail) => Claim::Fail,
            (_, Opinion::Sdown) => Claim::Sdown,
            (_, Opinion::Odown) => Claim::Odown,
        };
        Ok(format!("{by} sees {of} {state}"))
    }

    fn explain_claims(&self, slot: Slot) -> String {
        let claimants = self.observers().filter(|(_, node)| node.owner_of(slot) == Some(node.id()));
        let ports: Vec<Port> = claimants.map(|(port, _)| port).collect();
        match ports.is_empty() {
            true => format!("no running node claims slot {slot}"),
            false => format!("{} slot {slot}", with_verb(&ports, "claims", "claim")),
        }
    }

    fn explain_health(&self, port: Port) -> Result<String, String> {
        let node = self.observer(port)?;
        if node.health() == Health::Ok {
            return Ok(format!("{port} has cluster_state:ok"));
        }

        let state = format!("{port} has cluster_state:fail");
        if let Some(slot) = Slot::all().find(|&slot| node.owner_of(slot).is_none()) {
            return Ok(format!("{state}, and sees no owner of slot {slot}"));
        }
        let owner_with = |opinion: Opinion| {
            node.peer_views().find(|peer| peer.opinion == opinion && !peer.slots.is_empty())
        };
        Ok(match (owner_with(Opinion::Fail), owner_with(Opinion::Pfail)) {
            (Some(owner), _) => format!("{state}, and sees {} fail", self.name_of_id(owner.id)),
            (_, Some(owner)) => format!("{state}, and sees {} pfail", self.name_of_id(owner.id)),
            (None, None) => state,
        })
    }

    fn explain_link(&self, replica: Port) -> Result<String, String> {
        let node = self.observer(replica)?;
        let role = format!("{replica} is {}", self.role_text(node.role()));
        Ok(match (node.master(), node.replication().is_connected()) {
            (None, _) => role,
            (Some(_), true) => format!("{role}, and its link is up"),
            (Some(_), false) => format!("{role}, and its link is down"),
        })
    }

    /// Names the first subject on which the running nodes disagree, and what each says about it.
    fn explain_agreement(&self) -> String {
        if self.observers().next().is_none() {
            return "no node is running".to_owned();
        }

        // A node in handshake has a random ID, which no other node knows.
        for (port, node) in self.observers() {
            if let Some(peer) = node.peer_views().find(|peer| peer.opinion == Opinion::Handshake) {
                let mut ports = self.servers().map(|(_, other, _)| other);
                return match ports.find(|&other| self.addr_of(other) == Some(peer.addr)) {
                    Some(other) => format!("{port} is in a handshake with {other}"),
                    None => format!("{port} is in a handshake with an unknown address"),
                };
            }
        }

        // Ordered by name, so that the seed does not choose the subject.
        let known = self.observers().flat_map(|(_, node)| node.peer_views().map(|peer| peer.id));
        let mut ids = Vec::from_iter(known.collect::<BTreeSet<NodeId>>());
        ids.sort_by_cached_key(|&id| self.name_of_id(id));
        let dispute = ids.into_iter().find_map(|id| self.dispute_about(id));
        dispute.unwrap_or_else(|| "all running nodes agree".to_owned())
    }

    /// Compares the views of one node in the same respects as `settled` does.
    fn dispute_about(&self, id: NodeId) -> Option<String> {
        let name = self.name_of_id(id);
        let mut views: Vec<(Port, PeerView<'_>)> = Vec::new();
        let mut unaware = Vec::new();
        for (port, node) in self.observers() {
            match node.peer_view(id) {
                Some(view) => views.push((port, view)),
                None => unaware.push(port),
            }
        }
        if !unaware.is_empty() {
            let aware: Vec<Port> = views.iter().map(|(port, _)| *port).collect();
            let aware = with_verb(&aware, "knows", "know");
            return Some(format!("{aware} {name}, but {} not", with_verb(&unaware, "does", "do")));
        }

        let poll = |subject: String, answer: &dyn Fn(&PeerView<'_>) -> String| {
            let answers = views.iter().map(|(port, view)| (*port, answer(view)));
            disagreement(&subject, answers)
        };
        let yes_or_no = |is_so: bool| if is_so { "yes" } else { "no" }.to_owned();
        let role = poll(format!("the role of {name}"), &|view| self.role_text(view.role));
        let failure = poll(format!("whether {name} has failed"), &|view| {
            yes_or_no(view.opinion == Opinion::Fail)
        });
        role.or(failure).or_else(|| {
            let first = views.first()?.1.slots;
            let slot = views.iter().find_map(|(_, view)| first_difference(first, view.slots))?;
            let subject = format!("whether {name} owns slot {slot}");
            poll(subject, &|view| yes_or_no(view.slots.contains(slot)))
        })
    }

    fn explain_sentinels(&self) -> String {
        let (sentinels, servers): (Vec<Port>, Vec<Port>) =
            self.observers().map(|(port, _)| port).partition(|port| self.sentinels.contains(port));
        if sentinels.is_empty() {
            return "no sentinel is running".to_owned();
        }

        // The evaluation stops at the condition that decides it.
        let mut decisive = None;
        let holds = |condition: Condition| {
            decisive = Some(condition);
            self.holds(&condition)
        };
        if are_settled(&sentinels, &servers, holds) {
            return "all running sentinels name the same healthy master".to_owned();
        }
        match decisive {
            None | Some(Condition::Sees { what: Claim::Master, .. }) => {
                self.explain_named_masters(&sentinels)
            }
            Some(condition) => self.explain(&condition),
        }
    }

    /// Explains why the Sentinels have no running master in common.
    fn explain_named_masters(&self, sentinels: &[Port]) -> String {
        let named_by = |sentinel: Port| {
            let mut peers = self.running(sentinel).into_iter().flat_map(Node::peer_views);
            let master = peers.find(|peer| peer.role == Role::Master);
            master.map_or_else(|| "none".to_owned(), |master| self.name_of_id(master.id))
        };
        let answers = sentinels.iter().map(|&sentinel| (sentinel, named_by(sentinel)));
        disagreement("the master", answers).unwrap_or_else(|| {
            format!("the sentinels name no running master: they say {}", named_by(sentinels[0]))
        })
    }

    fn role_text(&self, role: Role) -> String {
        match role {
            Role::Master => "a master".to_owned(),
            Role::Replica { of: Some(of) } => format!("a replica of {}", self.name_of_id(of)),
            Role::Replica { of: None } => "a replica of an unknown master".to_owned(),
            Role::Sentinel => "a sentinel".to_owned(),
        }
    }

    fn name_of_id(&self, id: NodeId) -> String {
        let present = self.servers().find(|(_, _, server)| server.node.known_as() == id);
        let past = self.past_ids.iter().find(|(_, past)| *past == id);
        match (present, past) {
            (Some((_, port, _)), _) => port.to_string(),
            (None, Some((actor, _))) => format!("the former {}", self.name(*actor)),
            (None, None) => "an unknown node".to_owned(),
        }
    }
}

/// Groups the nodes by their answers; `None` if all give the same.
fn disagreement(subject: &str, answers: impl Iterator<Item = (Port, String)>) -> Option<String> {
    let mut groups: Vec<(String, Vec<Port>)> = Vec::new();
    for (port, answer) in answers {
        match groups.iter_mut().find(|(known, _)| *known == answer) {
            Some((_, ports)) => ports.push(port),
            None => groups.push((answer, vec![port])),
        }
    }
    let said: Vec<String> = groups
        .iter()
        .map(|(answer, ports)| format!("{} {answer}", with_verb(ports, "says", "say")))
        .collect();
    (said.len() > 1).then(|| format!("the nodes disagree about {subject}: {}", said.join("; ")))
}

/// Returns the lowest slot that is in only one of the sets.
fn first_difference(one: &SlotSet, other: &SlotSet) -> Option<Slot> {
    one.without(other).with(&other.without(one)).iter().next()
}

/// Lists the nodes as the subject of a verb: "7000 and 7001 say".
fn with_verb(ports: &[Port], singular: &str, plural: &str) -> String {
    let mut names: Vec<String> = ports.iter().take(LISTED_MAX).map(Port::to_string).collect();
    if ports.len() > LISTED_MAX {
        names.push(format!("{} more", ports.len() - LISTED_MAX));
    }
    let last = names.pop().unwrap_or_default();
    match names.is_empty() {
        true => format!("{last} {singular}"),
        false => format!("{} and {last} {plural}", names.join(", ")),
    }
}
