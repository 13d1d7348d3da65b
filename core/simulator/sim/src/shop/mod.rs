//! The shop: an open-loop load generator, whose customers arrive whether or not the cluster
//! answers.
//!
//! It behaves like one application with a cluster client. `arrivals` produces the customers,
//! `router` chooses their nodes, and `calls` sends their commands over the connections of `pool`.
//! Each customer ends in exactly one [`Outcome`], which goes to the record of requests.
//!
//! Difference from Redis: commands take no time here, so a server's capacity is a rate limit in the
//! shop. The excess is shed, where a real server would answer ever more slowly.

mod arrivals;
mod calls;
mod pool;
mod router;
pub(crate) mod template;

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_base::{ConnId, SimDuration, SimRng, Time};
use hashslot_store::Args;

use crate::client::slot_cache::SlotCache;
use crate::client::{ClientEffect, ClientInput, Endpoint};
use crate::directory::Hosts;
use crate::requests::{Outcome, Refusal, Request};
pub(crate) use crate::step::MapRefresh;
pub use crate::step::{Limit, ReadFrom, ShopStep};
use arrivals::Arrivals;
use calls::{Call, Customer};
use pool::Pool;
use router::Router;

/// The shop closes when it has written this much, because values are really stored.
const WRITTEN_BYTES_MAX: u64 = 256 << 20;

/// The shop's configuration, set by [`ShopStep`]s.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settings {
    /// The template of a customer's command.
    pub order: Vec<Bytes>,
    /// The percentage of the customers who use another template, and that template.
    pub browse: Option<(u32, Vec<Bytes>)>,
    /// The greatest value of `<n>`.
    pub numbers: Option<u32>,
    /// The replicas that must acknowledge a write; with 0, no WAIT is sent.
    pub wait_replicas: u32,
    /// The timeout of WAIT.
    pub wait_timeout: SimDuration,
    /// The nodes that get reads.
    pub reads: ReadFrom,
    /// The requests per second that each server can take.
    pub capacity: Option<u32>,
    /// When the slot map is fetched again.
    pub map: MapRefresh,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            order: ["SET", "order:<n>", "paid"].map(Bytes::from).to_vec(),
            browse: None,
            numbers: None,
            wait_replicas: 0,
            wait_timeout: ShopStep::WAIT_DEFAULT,
            reads: ReadFrom::Masters,
            capacity: None,
            map: MapRefresh::Periodic,
        }
    }
}

impl Settings {
    /// The first keys of the templates that have no `<n>`, and whether each is written.
    pub fn fixed_keys(&self) -> impl Iterator<Item = (&Bytes, bool)> {
        let templates = self.browse.iter().map(|(_, args)| args).chain([&self.order]);
        templates.filter_map(|args| template::fixed_key(args))
    }
}

/// The shop's part in the designs that are in force. The default is that of Redis.
#[derive(Clone, Debug, Default)]
pub(crate) struct DesignRole {
    /// The masters among which the remainder of the hash chooses; empty if the slot map does.
    pub modulo: Vec<Endpoint>,
    /// Whether every write waits for a replica, whatever the settings say.
    pub always_waits: bool,
}

/// A customer who has left.
#[derive(Clone, Debug)]
pub struct Departure {
    /// The command.
    pub args: Args,
    /// What the customer wanted.
    pub request: Request,
    /// The time at which the customer came.
    pub arrived_at: Time,
    /// The node to which the command was last sent.
    pub node: Endpoint,
    /// The connection on which the command was last sent.
    pub conn: Option<ConnId>,
    /// The node that has redirected the command, if any.
    pub redirected_by: Option<Endpoint>,
    /// How the request has ended.
    pub outcome: Outcome,
}

/// The state machine of the shop.
#[derive(Clone, Debug)]
pub struct Shop {
    settings: Settings,
    arrivals: Arrivals,
    router: Router,
    pool: Pool,
    calls: BTreeMap<ConnId, Call>,
    /// The customers who wait for the next slot map.
    parked: Vec<Customer>,
    /// The node whose map is being polled, under [`MapRefresh::Mixed`].
    polled: Option<Endpoint>,
    written_bytes: u64,
    pub(crate) hosts: Hosts,
    pub(crate) design: DesignRole,
    departures: Vec<Departure>,
}

impl Shop {
    /// How long a customer waits for a reply, in addition to the timeout of WAIT.
    pub const TIMEOUT: SimDuration = SimDuration::from_secs(1);

    /// Creates a closed shop. The world drives it, or the adapter does on real sockets.
    pub fn new(seed: u64) -> Shop {
        Shop {
            settings: Settings::default(),
            arrivals: Arrivals::new(SimRng::new(seed, "shop", 0)),
            router: Router::default(),
            pool: Pool::default(),
            calls: BTreeMap::new(),
            parked: Vec::new(),
            polled: None,
            written_bytes: 0,
            hosts: Hosts::default(),
            design: DesignRole::default(),
            departures: Vec::new(),
        }
    }

    /// The current settings.
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The replicas that must acknowledge a write, by the settings or by a design.
    pub fn awaited_replicas(&self) -> u32 {
        self.settings.wait_replicas.max(self.design.always_waits.into())
    }

    /// Under the design `modulo`, the masters among which the remainder chooses; else empty.
    pub fn modulo_masters(&self) -> &[Endpoint] {
        &self.design.modulo
    }

    /// Whether customers are arriving.
    pub fn is_open(&self) -> bool {
        self.arrivals.is_open()
    }

    /// Whether it is closed, and every customer has left.
    pub fn is_idle(&self) -> bool {
        !self.is_open()
            && self.parked.is_empty()
            && self.calls.values().all(|call| call.customer.is_none())
    }

    /// The time of the last opening. A change of the rate is none.
    pub fn opened_at(&self) -> Option<Time> {
        self.arrivals.opened_at
    }

    /// The time at which it has closed, or will close if that is known.
    pub fn closes_at(&self) -> Option<Time> {
        self.arrivals.closes_at
    }

    /// The cached slot map.
    pub fn map(&self) -> &SlotCache {
        &self.router.map
    }

    /// Sets the names by which it resolves the hosts in replies.
    pub fn set_hosts(&mut self, hosts: Hosts) {
        self.hosts = hosts;
    }

    /// Returns the customers who have left since the last call. Call it after each input.
    pub fn take_departures(&mut self) -> Vec<Departure> {
        std::mem::take(&mut self.departures)
    }

    pub(crate) fn reseed(&mut self, seed: u64) {
        self.arrivals.rng.reseed(seed);
    }

    /// Whether it has written as much as it may.
    pub fn is_exhausted(&self) -> bool {
        self.written_bytes > WRITTEN_BYTES_MAX
    }

    /// Applies a step. `seeds` must not be empty.
    pub fn apply(&mut self, step: ShopStep, seeds: Vec<Endpoint>, now: Time) {
        match step {
            ShopStep::Open { rate_per_second, limit } => {
                if self.is_idle() {
                    self.router = Router::new(seeds);
                }
                self.arrivals.open(rate_per_second, limit, now);
            }
            ShopStep::Close => self.arrivals.close(now),
            ShopStep::Order(command) => self.settings.order = command,
            ShopStep::Browse(browse) => self.settings.browse = browse,
            ShopStep::Numbers(last) => self.settings.numbers = last,
            ShopStep::Wait { replicas, timeout } => {
                (self.settings.wait_replicas, self.settings.wait_timeout) = (replicas, timeout);
            }
            ShopStep::Reads(from) => self.settings.reads = from,
            ShopStep::Capacity(rate) => self.settings.capacity = rate,
            ShopStep::Map(refresh) => self.settings.map = refresh,
        }
    }

    /// The time at which it needs [`ClientInput::Wake`].
    pub fn wakes_at(&self) -> Option<Time> {
        let calls = self.calls.values().map(|call| call.deadline);
        let deadlines = calls.chain(self.parked.iter().map(Customer::deadline));
        deadlines.chain(self.arrivals.wakes_at()).chain(self.refresh_due()).min()
    }

    fn refresh_due(&self) -> Option<Time> {
        let is_awaited = !self.parked.is_empty();
        let is_wanted = self.settings.map != MapRefresh::Lazy || self.router.doubts_map();
        (is_awaited || is_wanted && self.is_open()).then(|| self.router.refresh_due(is_awaited))
    }

    /// Takes one input, and appends what must be done on its connections to `out`.
    pub fn handle(&mut self, now: Time, input: ClientInput, out: &mut Vec<ClientEffect>) {
        match input {
            ClientInput::Ask(_) => {}
            ClientInput::Wake => {
                self.expire(now, out);
                while let Some(args) = self.arrivals.take(&self.settings, now) {
                    if let Some(customer) = Customer::new(args, now) {
                        self.route(customer, now, out);
                    }
                }
            }
            ClientInput::LinkUp { conn } => self.send(conn, out),
            ClientInput::LinkRefused { conn } => self.on_end(conn, Refusal::NoConnection, out),
            ClientInput::LinkClosed { conn } => self.on_end(conn, Refusal::Closed, out),
            ClientInput::Received { conn, bytes } => self.on_received(conn, &bytes, now, out),
        }
        if self.is_exhausted() {
            self.arrivals.close(now);
        }
        if self.refresh_due().is_some_and(|due| due <= now) {
            let is_needed = !self.parked.is_empty() || self.router.doubts_map();
            let is_poll = self.settings.map == MapRefresh::Mixed && !is_needed;
            self.polled = is_poll.then(|| self.router.begin_poll(now));

            let is_awaited = !self.parked.is_empty();
            let node = self.polled.unwrap_or_else(|| self.router.begin_refresh(is_awaited, now));
            self.call(node, None, now, out);
        }
    }
}
