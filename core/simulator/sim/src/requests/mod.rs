//! The record of requests: what the workload, the simulated clients and real clients saw.
//!
//! Nodes report each command that they process. `links` pairs it with the delivery of its reply,
//! `accounts` counts the outcome, and `write_log` keeps the acknowledged writes. After an event
//! that can lose data, `audit` looks each write up in the `history` of the masters that the
//! `survey` finds. `hooks` has the calls from the world.
//!
//! The record only observes: it emits no event and is not in the digest. Each collection has a
//! bound, except those that grow with the open connections and with promotions and restarts. Of a
//! command it keeps the name, the start of one or two keys, and a hash.

mod accounts;
mod audit;
mod clients;
mod customers;
mod history;
mod hooks;
mod key_pair;
mod link;
mod links;
pub mod mistakes;
mod nodes;
mod observation;
mod orders;
mod outages;
mod outcome;
mod refusal;
mod request;
mod retries;
mod routings;
mod sales;
mod scripts;
mod survey;
mod write_log;

use hashslot_base::{ActorId, ConnId, SlotSet, Time};

pub use clients::{ClientId, ClientRecord, Identity, Scope};
pub use customers::Streak;
pub(crate) use hooks::NodeChange;
pub use key_pair::KeyPair;
pub use links::Connection;
pub use mistakes::{Mistake, MistakeKind};
pub use observation::{Answer, Observation, Seen};
pub use orders::{Order, OrderFate};
pub use outcome::{Counts, Loss, LossKind, LostWrite, Outage, UnknownWrite};
pub use refusal::Refusal;
pub use request::{KeyName, Request, is_repeatable};
pub use routings::RoutedCommand;
pub use sales::{Outcome, Sales, Tally, Visit};

/// The outcomes of all requests so far. A clone shares the large parts.
#[derive(Clone, Debug, Default)]
pub struct RequestRecord {
    links: links::Links,
    accounts: accounts::Accounts,
}

impl RequestRecord {
    /// The clients in the order of their appearance; last [`ClientId::OTHERS`], if it has counts.
    pub fn clients(&self) -> impl Iterator<Item = &ClientRecord> {
        self.accounts.clients.iter()
    }

    /// Returns a client, or [`ClientId::OTHERS`] if it was folded into that.
    pub fn client(&self, id: ClientId) -> &ClientRecord {
        self.accounts.clients.get(id)
    }

    /// Returns the workload or a simulated client; `None` before its first request.
    pub fn of_actor(&self, actor: ActorId) -> Option<&ClientRecord> {
        self.accounts.clients.of_actor(actor)
    }

    /// Returns the client of an external connection that is open or among the last 256 closed.
    pub fn of_connection(&self, conn: ConnId) -> Option<&ClientRecord> {
        self.links.client_of(conn).map(|id| self.client(id))
    }

    /// Sums the counts of the clients in `scope`.
    pub fn counts(&self, scope: Scope) -> Counts {
        let mut sum = Counts::default();
        for client in self.clients().filter(|client| scope.includes(client)) {
            sum.add(&client.counts);
        }
        sum
    }

    /// Like [`Self::counts`], but the MOVED replies that `mistakes` prove unfollowed are refusals.
    pub fn judged_counts(&self, scope: Scope, mistakes: &[Mistake]) -> Counts {
        let mut counts = self.counts(scope);
        for mistake in mistakes {
            if mistake.kind == MistakeKind::NoClusterClient
                && scope.includes(self.client(mistake.client))
            {
                *counts.refusals.entry(Refusal::Redirect).or_default() += mistake.count;
            }
        }
        counts
    }

    /// The outcomes of the shop, the workload and real clients together.
    pub fn sales(&self) -> &Sales {
        &self.accounts.sales
    }

    /// The last 256 streaks of customers that the shop did not serve, oldest first.
    pub fn streaks(&self) -> impl DoubleEndedIterator<Item = &Streak> {
        self.accounts.streaks.iter()
    }

    /// The last 16 commands of scripted clients and refusals of real ones, oldest first.
    pub fn routings(&self) -> impl DoubleEndedIterator<Item = &RoutedCommand> {
        self.accounts.routings.iter()
    }

    /// The last 256 losses, oldest first.
    pub fn losses(&self) -> impl DoubleEndedIterator<Item = &Loss> {
        self.accounts.losses.iter()
    }

    /// The last 256 outages, oldest first.
    pub fn outages(&self) -> impl DoubleEndedIterator<Item = &Outage> {
        self.accounts.outages.iter()
    }

    /// The last 1,024 writes whose reply never arrived, oldest first.
    pub fn unknown_writes(&self) -> impl DoubleEndedIterator<Item = &UnknownWrite> {
        self.accounts.retries.unknown_writes()
    }

    /// The open connections of real clients.
    pub fn connections(&self) -> impl Iterator<Item = Connection> {
        self.links.external().map(|open| Connection { client: self.client(open.client).id, ..open })
    }

    /// Returns the time of the first request served at or after `after`, in `slots` if given. It
    /// reads the last 16,384 samples, of which a program leaves one per node every 20 ms.
    pub fn first_served(&self, scope: Scope, slots: Option<&SlotSet>, after: Time) -> Option<Time> {
        let later = self.accounts.samples.iter().rev().take_while(|sample| sample.at >= after);
        let matching = later.filter(|sample| {
            slots.is_none_or(|slots| sample.slot.is_some_and(|slot| slots.contains(slot)))
                && scope.includes(self.client(sample.client))
        });
        matching.map(|sample| sample.at).min()
    }

    /// The mistakes of real clients as of `now`.
    pub fn mistakes(&self, now: Time) -> Vec<Mistake> {
        let mut mistakes = self.accounts.detector.findings(now);
        for mistake in &mut mistakes {
            mistake.client = self.client(mistake.client).id;
        }
        mistakes
    }

    /// Estimates the size of the record in bytes, without the detector of mistakes.
    pub fn memory_bytes(&self) -> usize {
        self.links.memory_bytes() + self.accounts.memory_bytes()
    }

    /// Estimates the bytes that the record does not share with its `earlier` clone.
    pub(crate) fn bytes_since(&self, earlier: &RequestRecord) -> u64 {
        let log = self.accounts.log.bytes_since(&earlier.accounts.log);
        let sales = self.accounts.sales.bytes_since(&earlier.accounts.sales);
        (self.links.memory_bytes() + log + sales) as u64
    }
}
