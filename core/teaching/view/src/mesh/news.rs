//! Finds the latest piece of news in a trace, and reads from each node's table whether it has it.

use hashslot_base::{ActorId, NodeId, SimDuration, Slot, Time};
use hashslot_node::{Fact, Opinion};
use hashslot_sim::event::{Event, EventKind, Lifecycle, PacketSummary};
use hashslot_sim::{Session, World};
use serde::{Deserialize, Serialize};

use super::{MeshNode, MessageId, News, port_of};
use crate::scene::BLACKLIST_TTL;
use crate::stage::process_status;
use crate::{Names, ProcessStatus};

/// The number of indexed events that a frame reads.
const WINDOW: usize = 2_000;

/// A kind of change that spreads over the bus.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NewsKind {
    /// A node is new.
    Joined,
    /// A node is deleted from tables.
    Forgotten,
    /// A forgotten node is added again.
    Returned,
    /// A node does not answer.
    Failure,
    /// A node answers again.
    Recovered,
    /// A node has new slots, among them this one.
    Owner(Slot),
}

/// The state of the news in one node's table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Knowledge {
    /// The table does not have it.
    Unaware,
    /// The table has PFAIL, and the news is a failure.
    Suspects,
    /// The table has it. For a failure, that is FAIL.
    Knows,
}

/// One piece of news, with the events by which nodes learned it.
pub(super) struct Spread<'a> {
    pub kind: NewsKind,
    pub id: NodeId,
    subject: ActorId,
    began: Time,
    events: Vec<&'a Event>,
}

/// Whether the journal has to index `event` for [`Spread::latest`].
pub(crate) fn is_relevant(event: &Event) -> bool {
    match &event.kind {
        EventKind::Life(_) => true,
        EventKind::Fact(fact) => of_fact(fact).is_some() || is_handshake(event),
        _ => false,
    }
}

fn is_handshake(event: &Event) -> bool {
    matches!(&event.kind, EventKind::Fact(fact) if matches!(**fact, Fact::HandshakeStarted { .. }))
}

fn is_suspicion(event: &Event) -> bool {
    matches!(&event.kind, EventKind::Fact(fact) if matches!(**fact, Fact::PfailSet { .. }))
}

fn of_fact(fact: &Fact) -> Option<(NewsKind, NodeId)> {
    Some(match *fact {
        Fact::PeerLearned { peer, .. } => (NewsKind::Joined, peer),
        Fact::PeerForgotten { peer } => (NewsKind::Forgotten, peer),
        Fact::PfailSet { peer, .. }
        | Fact::FailSet { peer, .. }
        | Fact::FailHeard { peer, .. }
        | Fact::FailAssumed { peer } => (NewsKind::Failure, peer),
        Fact::PfailCleared { peer } | Fact::FailCleared { peer, .. } => (NewsKind::Recovered, peer),
        Fact::SlotsMoved { from: Some(_), to, first: slot, .. }
        | Fact::SlotGiven { to, slot, .. } => (NewsKind::Owner(slot), to),
        _ => return None,
    })
}

fn of_event(world: &World, event: &Event) -> Option<(NewsKind, NodeId)> {
    let server = world.server(event.id.owner)?;
    match &event.kind {
        EventKind::Fact(fact) => of_fact(fact),
        EventKind::Life(Lifecycle::Started) if server.incarnation == 0 => {
            Some((NewsKind::Joined, server.node.id()))
        }
        EventKind::Life(
            Lifecycle::Killed | Lifecycle::Crashed | Lifecycle::Exited | Lifecycle::Paused,
        ) => Some((NewsKind::Failure, server.node.id())),
        _ => None,
    }
}

impl<'a> Spread<'a> {
    /// Finds the news that began last. `index` has the positions of the relevant events.
    pub fn latest(session: &'a Session, index: &[usize]) -> Option<Spread<'a>> {
        let world = session.world();
        let names = Names::of(world);
        let present = session.position();
        let end = index.partition_point(|&position| position < present);

        let mut spreads = Vec::new();
        for &position in &index[end.saturating_sub(WINDOW)..end] {
            if let Some(event) = session.trace().get(position) {
                Spread::add_event(&mut spreads, world, &names, event);
            }
        }

        // The two sides of a partition suspect each other. The news is the larger side's view.
        let is_failure = |spread: &Spread| spread.kind == NewsKind::Failure;
        let last = spreads.pop()?;
        if !is_failure(&last) || !world.server(last.subject)?.is_running() {
            return Some(last);
        }
        let failures = spreads.into_iter().rev().take_while(is_failure).chain([last]);
        failures.max_by_key(|spread| (spread.events.len(), spread.subject))
    }

    /// Adds an event to the news that it belongs to, or begins new news with it. `spreads` has the
    /// last news about each node, oldest first.
    fn add_event(spreads: &mut Vec<Spread<'a>>, world: &World, names: &Names, event: &'a Event) {
        // A new node may wait long for its MEET, and nothing can spread before.
        if let Some(last) = spreads.last_mut().filter(|_| is_handshake(event))
            && last.kind == NewsKind::Joined
            && last.events.len() == 1
            && last.events[0].id.owner == last.subject
        {
            last.began = event.at;
            last.events.push(event);
        }

        // A forgotten node that sends a MEET joins anew: gossip has not brought it back.
        if is_handshake(event) {
            spreads.retain(|it| it.kind != NewsKind::Forgotten || it.subject != event.id.owner);
        }

        let Some((mut kind, id)) = of_event(world, event) else { return };
        let Some(subject) = names.actor_of(id) else { return };
        let earlier = spreads.iter_mut().find(|spread| spread.id == id);

        if kind == NewsKind::Joined {
            match earlier.as_ref().map(|spread| spread.kind) {
                Some(NewsKind::Forgotten | NewsKind::Returned) => kind = NewsKind::Returned,
                Some(NewsKind::Joined) => {}
                // A new node learns of all the old ones, which is no news to the cluster.
                _ if event.id.owner > subject => return,
                _ => {}
            }
        }

        match earlier {
            Some(spread) if spread.kind == kind => spread.events.push(event),
            earlier => {
                // The time that a forgotten node takes to return counts from the FORGET.
                let forgotten = earlier.filter(|_| kind == NewsKind::Returned);
                let began = forgotten.map_or(event.at, |spread| spread.began);
                spreads.retain(|spread| spread.id != id);
                spreads.push(Spread { kind, id, subject, began, events: vec![event] });
            }
        }
    }

    pub fn news(&self, world: &World) -> Option<News> {
        let about = port_of(world, self.subject)?;
        Some(News { kind: self.kind, about, age: world.now().since(self.began) })
    }

    /// Reads the table of `actor`; `None` for the subject itself and for a stopped node.
    pub fn knowledge(&self, world: &World, actor: ActorId) -> Option<Knowledge> {
        let server = world.server(actor)?;
        if actor == self.subject || process_status(server) == ProcessStatus::Gone {
            return None;
        }

        let opinion = server.node.peer_view(self.id).map(|peer| peer.opinion);
        let knows = match self.kind {
            NewsKind::Joined | NewsKind::Returned => opinion.is_some(),
            NewsKind::Forgotten => opinion.is_none(),
            NewsKind::Failure if opinion == Some(Opinion::Pfail) => {
                return Some(Knowledge::Suspects);
            }
            NewsKind::Failure => opinion == Some(Opinion::Fail),
            NewsKind::Recovered => opinion == Some(Opinion::Ok),
            NewsKind::Owner(slot) => server.node.owner_of(slot) == Some(self.id),
        };
        Some(if knows { Knowledge::Knows } else { Knowledge::Unaware })
    }

    /// Fills in what the node `actor` has of the news, since when, and from whom.
    pub fn describe(&self, session: &Session, actor: ActorId, node: &mut MeshNode) {
        node.knowledge = self.knowledge(session.world(), actor);
        let own = || self.events.iter().filter(|event| event.id.owner == actor);

        if matches!(node.knowledge, Some(Knowledge::Suspects | Knowledge::Knows)) {
            let suspicion = own().rfind(|event| is_suspicion(event));
            node.suspected = suspicion.map(|event| event.at.since(self.began));
        }
        if node.knowledge == Some(Knowledge::Knows) {
            // Without an event, the node has known all along, like one that never forgot.
            let event = own().rfind(|event| !is_suspicion(event) && !is_handshake(event));
            node.learned = Some(event.map_or(SimDuration::ZERO, |one| one.at.since(self.began)));
            node.source = event.and_then(|event| source(session, event));

            let forgotten = event.filter(|_| self.kind == NewsKind::Forgotten);
            let banned_until = forgotten.map(|event| event.at + BLACKLIST_TTL);
            node.ban =
                banned_until.filter(|&end| end > session.now()).map(|end| end.since(session.now()));
        }
    }
}

/// Follows the causes of a fact to the bus message that brought it.
fn source<'a>(session: &'a Session, mut event: &'a Event) -> Option<(u16, MessageId)> {
    loop {
        match &event.kind {
            // The node has counted a majority itself: nobody has told it.
            EventKind::Fact(fact) if matches!(**fact, Fact::FailSet { .. }) => return None,
            EventKind::Fact(_) => event = session.trace().find(event.cause?)?,
            EventKind::Received {
                from: Some(from),
                what: PacketSummary::Bus { .. } | PacketSummary::News(_),
                ..
            } => {
                let id = MessageId { at: event.at, event: event.id };
                return Some((port_of(session.world(), *from)?, id));
            }
            _ => return None,
        }
    }
}
