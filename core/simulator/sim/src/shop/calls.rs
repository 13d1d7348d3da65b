//! The round trips of a customer: the command, its redirects, one retry, and WAIT.
//!
//! After a failure the customer waits for a new slot map, and is turned away if that still names
//! the failed node.

use bytes::Bytes;
use hashslot_base::{ConnId, Slot, Time};
use hashslot_store::{Args, Reply, encode_command};

use super::{Departure, ReadFrom, Shop, template};
use crate::client::{ClientEffect, Endpoint, ParsedRedirect, Redirect, parse_redirect};
use crate::requests::{Outcome, Refusal, Request};

const REDIRECTS_MAX: u32 = 5;

type Effects = Vec<ClientEffect>;

#[derive(Clone, Debug)]
pub(super) struct Customer {
    args: Args,
    request: Request,
    slot: Slot,
    arrived_at: Time,
    phase: Phase,
    conn: Option<ConnId>,
    redirects: u32,
    redirected_by: Option<Endpoint>,
    failure: Option<(Endpoint, Refusal)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Command,
    /// The command, preceded by ASKING.
    Asking,
    Wait {
        replicas: u32,
    },
}

/// The pending request on a connection.
#[derive(Clone, Debug)]
pub(super) struct Call {
    node: Endpoint,
    pub deadline: Time,
    /// `None` for a refresh of the slot map.
    pub customer: Option<Customer>,
}

impl Customer {
    pub fn new(args: Args, now: Time) -> Option<Customer> {
        let request = template::request_of(&args)?;
        Some(Customer {
            args,
            request,
            slot: request.slot()?,
            arrived_at: now,
            phase: Phase::Command,
            conn: None,
            redirects: 0,
            redirected_by: None,
            failure: None,
        })
    }

    pub fn deadline(&self) -> Time {
        self.arrived_at + Shop::TIMEOUT
    }
}

impl Shop {
    pub(super) fn route(&mut self, customer: Customer, now: Time, out: &mut Effects) {
        if !self.router.is_ready {
            return self.parked.push(customer);
        }
        let modulo = &self.design.modulo;
        let node = match self.settings.reads {
            _ if !modulo.is_empty() => modulo[usize::from(customer.slot.number()) % modulo.len()],
            ReadFrom::Replicas if !customer.request.is_write => {
                self.router.reader_of(customer.slot, customer.failure.map(|(node, _)| node), now)
            }
            _ if customer.failure.is_none() => self.router.next_master_of(customer.slot),
            _ => self.router.master_of(customer.slot),
        };
        match customer.failure.filter(|&(failed, _)| failed == node) {
            Some((_, kind)) => self.depart(&customer, node, Outcome::TurnedAway(kind)),
            None => self.submit(Customer { phase: Phase::Command, ..customer }, node, now, out),
        }
    }

    fn submit(&mut self, customer: Customer, node: Endpoint, now: Time, out: &mut Effects) {
        match self.settings.capacity.is_none_or(|rate| self.router.admit(node, rate, now)) {
            true => self.call(node, Some(customer), now, out),
            false => self.depart(&customer, node, Outcome::TurnedAway(Refusal::Overloaded)),
        }
    }

    pub(super) fn call(
        &mut self,
        node: Endpoint,
        customer: Option<Customer>,
        now: Time,
        out: &mut Effects,
    ) {
        let (conn, is_established) = self.pool.acquire(node, out);
        let deadline = customer.as_ref().map_or(now + Shop::TIMEOUT, Customer::deadline);
        self.calls.insert(conn, Call { node, deadline, customer });
        if is_established {
            self.send(conn, out);
        }
    }

    pub(super) fn send(&mut self, conn: ConnId, out: &mut Effects) {
        let Some(call) = self.calls.get_mut(&conn) else { return };
        let bytes = match &mut call.customer {
            None => encode_command(&["CLUSTER", "SLOTS"].map(Bytes::from)),
            Some(Customer { phase: Phase::Wait { replicas }, .. }) => {
                let millis = self.settings.wait_timeout.micros().div_ceil(1_000);
                let words = ["WAIT".to_owned(), replicas.to_string(), millis.to_string()];
                encode_command(&words.map(Bytes::from))
            }
            Some(customer) => {
                let links = &mut self.pool.links;
                links.set_read_only(conn, self.settings.reads == ReadFrom::Replicas, out);
                if customer.phase == Phase::Asking {
                    links.send_asking(conn, out);
                }
                customer.conn = Some(conn);
                encode_command(&customer.args)
            }
        };
        out.push(ClientEffect::Send { conn, bytes });
    }

    pub(super) fn on_received(&mut self, conn: ConnId, bytes: &[u8], now: Time, out: &mut Effects) {
        let Some(link) = self.pool.links.by_conn(conn) else { return };
        link.read_buf.extend_from_slice(bytes);
        let Some(reply) = self.pool.links.next_reply(conn) else { return };
        let Some(Call { node, customer, .. }) = self.calls.remove(&conn) else { return };
        let Some(customer) = customer else {
            self.pool.release(node, conn, out);
            if self.polled.take_if(|polled| *polled == node).is_some() {
                self.router.on_poll(&reply, node, &self.hosts);
            } else if self.router.on_map(&reply, node, &self.hosts, now) {
                for customer in std::mem::take(&mut self.parked) {
                    self.route(customer, now, out);
                }
            }
            return;
        };
        let has_written = customer.request.is_write
            && !matches!(customer.phase, Phase::Wait { .. })
            && !matches!(reply, Reply::Error(_));
        if has_written {
            self.written_bytes += template::stored_bytes(&customer.args);
        }
        let replicas = self.awaited_replicas();
        if has_written && replicas > 0 {
            let customer = Some(Customer { phase: Phase::Wait { replicas }, ..customer });
            let deadline = now + self.settings.wait_timeout + Shop::TIMEOUT;
            self.calls.insert(conn, Call { node, deadline, customer });
            return self.send(conn, out);
        }
        self.pool.release(node, conn, out);
        match parse_redirect(&reply, node, &self.hosts) {
            Some(redirect) => self.follow(customer, (node, redirect), now, out),
            None => self.conclude(customer, node, &reply),
        }
    }

    fn follow(
        &mut self,
        mut customer: Customer,
        (node, redirect): (Endpoint, ParsedRedirect),
        now: Time,
        out: &mut Effects,
    ) {
        if customer.redirects == REDIRECTS_MAX {
            return self.depart(&customer, node, Outcome::TurnedAway(Refusal::Redirect));
        }
        customer.redirects += 1;
        customer.redirected_by = Some(node);
        customer.phase = match redirect.kind {
            Redirect::Ask if self.hosts.omits_asking => Phase::Command,
            Redirect::Ask => Phase::Asking,
            Redirect::Moved => {
                self.router.map.learn(redirect.slot, redirect.to);
                self.router.on_failure(node);
                Phase::Command
            }
        };
        self.submit(customer, redirect.to, now, out);
    }

    fn conclude(&mut self, customer: Customer, node: Endpoint, reply: &Reply) {
        use Refusal::{ClusterDown, Loading, MasterDown, Missing, NoReplicas};
        let outcome = match (customer.phase, reply) {
            (Phase::Wait { replicas }, &Reply::Integer(acks)) if acks >= replicas.into() => {
                Outcome::Sold
            }
            (Phase::Wait { .. }, _) => {
                self.router.on_failure(node);
                Outcome::Unconfirmed
            }
            (_, Reply::Error(text)) => match Refusal::of_error(text) {
                kind @ (ClusterDown | Loading | MasterDown | NoReplicas) => {
                    return self.fail(node, Some(customer), kind);
                }
                kind => Outcome::TurnedAway(kind),
            },
            _ if !customer.request.is_write && has_nil(reply) => Outcome::TurnedAway(Missing),
            _ => Outcome::Sold,
        };
        self.depart(&customer, node, outcome);
    }

    /// Handles a connection that was refused or closed.
    pub(super) fn on_end(&mut self, conn: ConnId, kind: Refusal, out: &mut Effects) {
        self.pool.forget(conn);
        if let Some(Call { node, customer, .. }) = self.calls.remove(&conn) {
            self.pool.evict(node, out);
            self.fail(node, customer, kind);
        }
    }

    fn fail(&mut self, node: Endpoint, customer: Option<Customer>, kind: Refusal) {
        self.router.on_failure(node);
        let Some(customer) = customer else { return };
        match (customer.phase, customer.failure) {
            (Phase::Wait { .. }, _) => self.depart(&customer, node, Outcome::Unconfirmed),
            (_, Some(_)) => self.depart(&customer, node, Outcome::TurnedAway(kind)),
            (_, None) => self.parked.push(Customer { failure: Some((node, kind)), ..customer }),
        }
    }

    /// Ends the calls and the waits whose deadline has come.
    pub(super) fn expire(&mut self, now: Time, out: &mut Effects) {
        while let Some((&conn, _)) = self.calls.iter().find(|(_, call)| call.deadline <= now) {
            self.pool.close(conn, out);
            self.on_end(conn, Refusal::Timeout, out);
        }
        let is_late = |customer: &mut Customer| customer.deadline() <= now;
        for customer in Vec::from_iter(self.parked.extract_if(.., is_late)) {
            let unreached = (self.router.master_of(customer.slot), Refusal::NoConnection);
            let (node, kind) = customer.failure.unwrap_or(unreached);
            self.depart(&customer, node, Outcome::TurnedAway(kind));
        }
    }

    fn depart(&mut self, customer: &Customer, node: Endpoint, outcome: Outcome) {
        let Customer { request, arrived_at, conn, redirected_by, .. } = *customer;
        let args = customer.args.clone();
        let departure = Departure { args, request, arrived_at, node, conn, redirected_by, outcome };
        self.departures.push(departure);
    }
}

fn has_nil(reply: &Reply) -> bool {
    match reply {
        Reply::Array(elements) => elements.contains(&Reply::Null),
        _ => *reply == Reply::Null,
    }
}
