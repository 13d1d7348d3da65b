//! The part of the record that outlives connections, and the counting of outcomes.

use std::collections::VecDeque;
use std::sync::Arc;

use hashslot_base::{ActorId, ConnId, SimDuration, Slot, Time};

use super::audit::Losses;
use super::clients::{Clients, Sender};
use super::history::History;
use super::mistakes::Detector;
use super::nodes::{Context, Nodes};
use super::outages::{Outages, Refused};
use super::retries::Retries;
use super::routings::Routings;
use super::scripts::MissingScripts;
use super::write_log::WriteLog;
use super::{
    ClientId, ClientRecord, Identity, Loss, Order, Outcome, Refusal, Request, Sales, Streak, Visit,
};
use crate::actor::UserKind;
use crate::step::Port;

const SAMPLES_MAX: usize = 16_384;
const SAMPLE_INTERVAL: SimDuration = SimDuration::from_millis(20);
const THROTTLED_MAX: usize = 256;
const UNSERVED_MAX: usize = 16;

/// A served request.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sample {
    pub at: Time,
    pub client: ClientId,
    pub slot: Option<Slot>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Accounts {
    pub clients: Clients,
    pub log: WriteLog,
    pub history: History,
    pub nodes: Nodes,
    pub losses: Losses,
    pub outages: Outages,
    pub routings: Routings,
    pub sales: Sales,
    pub streaks: imbl::Vector<Streak>,
    /// The latest orders for which WAIT has failed. The log has only acknowledged writes.
    pub unconfirmed: imbl::Vector<Order>,
    pub retries: Arc<Retries>,
    pub detector: Arc<Detector>,
    pub missing_scripts: MissingScripts,
    pub samples: imbl::Vector<Sample>,
    /// When a program that was just sampled on a node is due again.
    next_samples: Vec<((ClientId, ActorId), Time)>,
    /// The number of deliveries of replies so far.
    pub batches: u64,
    /// The fingerprints of the last requests of unnamed clients that were not served.
    unserved: VecDeque<(u64, ClientId)>,
}

impl Accounts {
    /// Finds or adds a client that has a name.
    pub fn named(&mut self, identity: Identity, now: Time) -> Sender {
        let (client, folded) = self.clients.enter(identity, now);
        if let Some(folded) = folded {
            Arc::make_mut(&mut self.detector).forget(folded);
        }
        Sender { client, program: client }
    }

    pub fn simulated(&mut self, actor: ActorId, context: &Context) -> Sender {
        let identity = match context.user(actor) {
            Some(UserKind::Workload(_)) => Identity::Workload(actor),
            Some(UserKind::Shop(_)) => Identity::Shop(actor),
            _ => Identity::Simulated(actor, context.network.paths().host(actor).name.clone()),
        };
        self.named(identity, context.now)
    }

    /// Returns the client whose request the `first` of a connection repeats, or else a new one.
    pub fn unnamed(&mut self, conn: ConnId, first: &Request, now: Time) -> Sender {
        let client = match self.unserved.iter().rfind(|(known, _)| *known == first.fingerprint) {
            Some(&(_, client)) => client,
            None => self.named(Identity::Connection(conn), now).client,
        };
        Sender { client, ..Sender::UNKNOWN }
    }

    /// Notes a request that its client may repeat on a new connection.
    pub fn note_unserved(&mut self, sender: Sender, request: &Request) {
        if sender.program == ClientId::OTHERS {
            if self.unserved.len() == UNSERVED_MAX {
                self.unserved.pop_front();
            }
            self.unserved.push_back((request.fingerprint, sender.client));
        }
    }

    /// Returns the record of a client that is active now.
    #[inline(always)]
    pub fn active(&mut self, sender: Sender, now: Time) -> &mut ClientRecord {
        let client = self.clients.get_mut(sender.client);
        client.last_seen = now;
        client
    }

    /// Counts a served request of any client but the shop. Samples it if that is `due`.
    #[inline(always)]
    pub fn serve(
        &mut self,
        sender: Sender,
        (node, port): (ActorId, Port),
        request: &Request,
        due: &mut Time,
        at: Time,
    ) {
        let client = self.active(sender, at);
        client.counts.served += 1;
        let is_load = client.is_load();
        if is_load {
            self.sales.count(Outcome::Sold, 1, Some(port), at);
        }
        self.outages.on_served(sender.program, request, at);
        if at < *due {
            return;
        }
        let (slot, outcome) = (request.slot(), Outcome::Sold);
        let throttled = self.sample(sender, node, slot, at);
        *due = throttled.unwrap_or(at + SAMPLE_INTERVAL);
        if is_load && throttled.is_none() {
            self.sales.add_visit(Visit {
                at,
                node: Some(port),
                slot,
                outcome,
                redirected_by: None,
            });
        }
    }

    pub fn count_refusals(&mut self, sender: Sender, kind: Refusal, count: u64, now: Time) {
        *self.active(sender, now).counts.refusals.entry(kind).or_default() += count;
    }

    /// Counts refused requests of any client but the shop.
    pub fn refuse(&mut self, sender: Sender, refused: Refused, context: &Context) {
        if self.clients.get(sender.client).is_load() {
            let (at, slot, outcome) =
                (context.now, refused.slot, Outcome::TurnedAway(refused.kind));
            let node = refused.node.and_then(|node| context.port(node));
            self.sales.count(outcome, refused.count, node, at);
            self.sales.add_visit(Visit { at, node, slot, outcome, redirected_by: None });
        }
        self.add_refusals(sender, refused, context);
    }

    /// Adds refusals to the counts and outages of their client.
    pub fn add_refusals(&mut self, sender: Sender, refused: Refused, context: &Context) {
        self.count_refusals(sender, refused.kind, refused.count, context.now);
        if refused.kind.is_outage() {
            self.outages.add(sender, refused, &self.nodes, context);
        }
    }

    /// Samples a served request if that is due. Otherwise returns when the next one is.
    pub fn sample(
        &mut self,
        sender: Sender,
        node: ActorId,
        slot: Option<Slot>,
        at: Time,
    ) -> Option<Time> {
        let Sender { client, program } = sender;
        self.next_samples.retain(|&(_, due)| at < due);
        if let Some(&(_, due)) = self.next_samples.iter().find(|(of, _)| *of == (program, node)) {
            return Some(due);
        }
        if self.next_samples.len() == THROTTLED_MAX {
            self.next_samples.remove(0);
        }
        self.next_samples.push(((program, node), at + SAMPLE_INTERVAL));
        if self.samples.len() == SAMPLES_MAX {
            self.samples.pop_front();
        }
        self.samples.push_back(Sample { at, client, slot });
        None
    }

    pub fn memory_bytes(&self) -> usize {
        let loss_bytes = |loss: &Loss| size_of::<Loss>() + size_of_val(&loss.examples[..]);
        self.log.memory_bytes()
            + self.history.memory_bytes()
            + self.outages.memory_bytes()
            + self.sales.memory_bytes()
            + self.streaks.len() * size_of::<Streak>()
            + self.unconfirmed.len() * size_of::<Order>()
            + self.retries.memory_bytes()
            + self.losses.iter().map(loss_bytes).sum::<usize>()
            + self.samples.len() * size_of::<Sample>()
            + self.clients.iter().count() * size_of::<ClientRecord>()
    }
}
