//! Fast-forward: cheap simulation of periods in which the cluster bus carries only heartbeats.
//!
//! A hundred nodes with a node timeout of two seconds exchange 19,000 heartbeats a second, and
//! almost all of them change only a few timestamps in two node tables. While all nodes are
//! quiescent and the network is fault-free, the world keeps these timestamps in arrays and
//! simulates the heartbeats itself. Everything else runs normally: timers fire, replicas
//! acknowledge, keys expire.
//!
//! The run is identical. Each heartbeat is sent at the same time, to the same node, with the same
//! RNG samples, consumes the same event IDs and enters the digest in the same order as if the nodes
//! had exchanged it. Afterwards every node, connection and path is in the state it would have
//! reached. A full trace records every message and disables fast-forward, so comparing runs across
//! trace levels compares the two implementations.
//!
//! The speed comes from skipped work: an unchanged header is not processed, and gossip entries are
//! sampled only if the receiver could learn something from the sender.
//!
//! Fast-forward ends before anything else is due: a step, a client, or any other queue entry.
//! Heartbeats still in flight then are built in full by their senders.

mod handover;
mod tables;
mod timing_wheel;

use std::sync::Arc;

use hashslot_base::{ActorId, ConnId, Dice, EventId, Span, Time};
use hashslot_node::{
    Effects, Exchanged, Header, Input, Kind, Node, PeerIdx, Round, Shared, digest_heartbeat,
    draw_oldest,
};

use super::effects::SEND;
use crate::World;
use crate::actor::Waiting;
use crate::scheduler::{Due, NetDue};
use crate::trace::Trace;
use tables::Tables;
use timing_wheel::{Flights, Heartbeat};

/// The heartbeat state held on behalf of the nodes during a fast-forward. Nodes are identified by
/// their index in `members`, and times are microseconds since its start.
struct Lull {
    members: Vec<Member>,
    records: Vec<Record>,
    /// The index in `members` of each actor.
    places: Vec<u16>,
    /// For each node, the indices of its peers in node table order; a row-major matrix.
    order: Vec<u16>,
    /// Which pairs have a replication link; a row-major matrix. Replication shares the path with
    /// their heartbeats, so the RNGs of these paths stay in the network.
    kin: Vec<bool>,
    /// The state of each ordered pair of nodes; a row-major matrix.
    ties: Vec<Tie>,
    links: Vec<Link>,
    tables: Tables,
    flights: Flights,
    /// Heartbeats that will still be in flight at the end, as full messages.
    late: Vec<Late>,
    /// Scratch buffer for the pings of one tick: peer index and delay.
    due: Vec<(usize, u16)>,
    begins: Time,
    ends: Time,
    latency_us: u16,
    jitter_us: u16,
}

/// The per-node state that every heartbeat touches; fits in one cache line.
#[repr(align(64))]
struct Member {
    actor: ActorId,
    /// The index of the node's latest header in `Record::headers`; `seal` is that header's hash.
    header: u16,
    seal: u64,
    dice: Dice,
    exchanged: Exchanged,
    /// The time at which the node last received a heartbeat.
    heard_us: u32,
}

/// The rarely accessed per-node state.
struct Record {
    /// Every distinct bus header of the node since the fast-forward began.
    headers: Vec<Arc<Header>>,
    /// The entries of the node's peer table, in order.
    rows: Vec<PeerIdx>,
}

/// Whether a node's bus header is the previous one or a new one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shown {
    Before,
    New,
}

/// The heartbeat state of one ordered pair of nodes. Kept small, since there is one for every pair.
#[derive(Clone)]
struct Tie {
    /// The RNG of the network path to the peer.
    path: Dice,
    /// The last ping sent to the peer; `answered` is the last pong.
    asked: Sent,
    answered: Sent,
}

/// The connection IDs of an outbound bus link, at the opener and at the acceptor.
#[derive(Clone, Copy)]
struct Link {
    opened: ConnId,
    accepted: ConnId,
}

/// The timing of a sent heartbeat; a delay of 0 means that none was sent.
#[derive(Clone, Copy, Default)]
struct Sent {
    sent_us: u32,
    delay_us: u16,
    /// The index of its header among the sender's headers.
    header: u16,
}

impl Sent {
    fn there_us(self) -> u32 {
        self.sent_us + u32::from(self.delay_us)
    }
}

/// A heartbeat that arrives after the fast-forward ends. The pair state holds only the last
/// heartbeat sent, so `before` keeps the last one that arrived.
struct Late {
    from: u16,
    to: u16,
    before: Sent,
    sequence: u64,
    sent: EventId,
    message: Shared,
}

/// Fast-forward statistics and back-off state. They do not affect the run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Lulls {
    /// No fast-forward is attempted before this time.
    restless_until: Time,
    passed: Span,
}

impl World {
    /// The total simulated time that was fast-forwarded.
    pub fn time_in_lulls(&self) -> Span {
        self.lulls.passed
    }

    /// Fast-forwards up to `until` or the end of the quiescent period. Returns false if
    /// fast-forward is not possible.
    pub(super) fn pass_lull(&mut self, until: Time, trace: &mut Trace) -> bool {
        if trace.keeps_traffic() || self.now() < self.lulls.restless_until {
            return false;
        }
        let Some(mut lull) = Lull::begin(self, until) else { return false };
        lull.pass(self, trace);
        self.lulls.passed = self.lulls.passed + self.now().since(lull.begins);
        lull.hand_back(self);
        true
    }
}

impl Lull {
    fn pass(&mut self, world: &mut World, trace: &mut Trace) {
        loop {
            let next = world.queue.next_rank().filter(|&(at, _)| at < self.ends);
            self.deliver_before(next.unwrap_or((self.ends, 0)), world);
            if next.is_none() {
                return;
            }
            match world.queue.pop() {
                Some(Due::Tick { actor, incarnation }) => {
                    self.tick(actor, incarnation, world, trace);
                }
                Some(Due::Net(due)) => self.let_pass(due, world, trace),
                _ => unreachable!("a lull ends before anybody else wakes"),
            }
        }
    }

    /// Handles a node's cron tick: the node runs its own cron, and its pings are sent on its
    /// behalf.
    fn tick(&mut self, actor: ActorId, incarnation: u32, world: &mut World, trace: &mut Trace) {
        let (now, at) = (world.now(), self.place_of(actor));
        let Some(server) = world.server_mut(actor).filter(|it| it.incarnation == incarnation)
        else {
            return;
        };
        let next = now + server.next_tick();
        world.queue.push(next, Due::Tick { actor, incarnation });
        let tick = Waiting { input: Input::Tick, peer: None, cause: None };
        let dice = &mut self.members[at].dice;
        let keep_house = |node: &mut Node, now, _, out: &mut Effects| {
            std::mem::swap(node.dice_mut(), dice);
            let round = node.keep_house(now, out);
            std::mem::swap(node.dice_mut(), dice);
            round
        };
        let (_, round) = world.hand_over(actor, tick, keep_house, trace);
        let Some(Round { header, pings_one, old_ms }) = round else { return };
        if self.show(at, header) == Shown::New {
            world.watch_server((actor, None), trace);
        }
        self.ping_for(at, pings_one, old_ms, world);
    }

    /// Dispatches a network event of a replication link, which the node handles normally.
    fn let_pass(&mut self, due: NetDue, world: &mut World, trace: &mut Trace) {
        let actor = world.network.acts_on(due).filter(|&actor| world.server(actor).is_some());
        let Some(at) = actor.map(|actor| self.place_of(actor)) else {
            return world.let_happen(Due::Net(due), trace);
        };
        self.swap_dice(at, world);
        world.let_happen(Due::Net(due), trace);
        let header = self.node_mut(at, world).shown_header();
        self.show(at, header);
        self.swap_dice(at, world);
    }

    /// Swaps a node's RNG with the one held here: called before and after the node runs its own
    /// code.
    fn swap_dice(&mut self, at: usize, world: &mut World) {
        let node = self.node_mut(at, world);
        std::mem::swap(node.dice_mut(), &mut self.members[at].dice);
    }

    fn node_mut<'a>(&self, at: usize, world: &'a mut World) -> &'a mut Node {
        &mut world.server_mut(self.members[at].actor).expect("members are servers").node
    }

    /// Records a node's current bus header. Panics if it changed in anything but the replication
    /// offset.
    fn show(&mut self, at: usize, header: Arc<Header>) -> Shown {
        let headers = &mut self.records[at].headers;
        let last = headers.last().expect("everybody has a header");
        if Arc::ptr_eq(last, &header) {
            return Shown::Before;
        }
        assert!(header.differs_in_offset(last), "a calm node has no news but its offset");
        let member = &mut self.members[at];
        (member.header, member.seal) = (headers.len() as u16, header.seal);
        headers.push(header);
        Shown::New
    }

    /// Sends the pings of `clusterCron` (rules 2 and 3 of a tick): to one random peer, and to all
    /// whose last pong is too old.
    fn ping_for(&mut self, at: usize, pings_one: bool, old_ms: u64, world: &mut World) {
        let now_us = self.micros(world.now());
        let count = self.members.len();
        let peer_at = |order: &[u16], place| usize::from(order[at * count + place]);
        if pings_one {
            let oldest = draw_oldest(&mut self.members[at].dice, count, |place| {
                let peer = peer_at(&self.order, place);
                (peer != at).then(|| u64::from(self.tables.pong_ms(at, peer)))
            });
            if let Some(place) = oldest {
                let peer = peer_at(&self.order, place);
                let delay_us = self.draw_delay(at, peer, world);
                self.send(Kind::Ping, (at, peer), (now_us, delay_us), world);
            }
        }
        let old_ms = self.tables.ms_of(old_ms).unwrap_or(0);
        if !self.tables.has_older(at, old_ms) {
            return;
        }
        // Sample all delays first, so that the cache misses on the pair states overlap.
        let mut due = std::mem::take(&mut self.due);
        for place in 1..count {
            let peer = peer_at(&self.order, place);
            if self.tables.pong_ms(at, peer) < old_ms && !self.tables.is_pending(at, peer) {
                due.push((peer, self.draw_delay(at, peer, world)));
            }
        }
        for (peer, delay_us) in due.drain(..) {
            self.send(Kind::Ping, (at, peer), (now_us, delay_us), world);
        }
        self.due = due;
    }

    fn draw_delay(&mut self, from: usize, to: usize, world: &mut World) -> u16 {
        let place = from * self.members.len() + to;
        let dice = if self.kin[place] {
            let (from, to) = (self.members[from].actor, self.members[to].actor);
            world.network.paths_mut().dice(from, to)
        } else {
            &mut self.ties[place].path
        };
        self.latency_us + dice.below(u64::from(self.jitter_us) + 1) as u16
    }

    fn deliver_before(&mut self, (time, sequence): (Time, u64), world: &mut World) {
        let bound = (self.micros(time), sequence);
        while let Some((now_us, heartbeat)) = self.flights.land_before(bound) {
            self.receive(heartbeat, now_us, world);
        }
    }

    fn receive(&mut self, heartbeat: Heartbeat, now_us: u32, world: &mut World) {
        let Heartbeat { from, to, kind, .. } = heartbeat;
        let (from, at) = (usize::from(from), usize::from(to));
        let member = &mut self.members[at];
        member.heard_us = now_us;
        member.exchanged.received[kind as usize] += 1;
        world.next_id(member.actor);
        match kind {
            Kind::Ping => {
                let delay_us = self.draw_delay(at, from, world);
                self.send(Kind::Pong, (at, from), (now_us, delay_us), world);
            }
            _ => self.tables.hear_pong(at, from, now_us),
        }
        if self.tables.may_teach(from, at) {
            let order = &self.order[from * self.members.len()..][..self.members.len()];
            self.tables.teach(&heartbeat, order, now_us);
        }
    }

    fn send(
        &mut self,
        kind: Kind,
        (from, to): (usize, usize),
        (now_us, delay_us): (u32, u16),
        world: &mut World,
    ) {
        let count = self.members.len();
        let member = &mut self.members[from];
        let tie = &mut self.ties[from * count + to];
        let last = match kind {
            Kind::Ping => &mut tie.asked,
            _ => &mut tie.answered,
        };
        let passed = Sent { sent_us: now_us, delay_us, header: member.header };
        let before = std::mem::replace(last, passed);
        if kind == Kind::Ping {
            self.tables.ping(from, to);
        }
        member.exchanged.sent[kind as usize] += 1;
        let now = self.begins + Span::from_micros(u64::from(now_us));
        world.take_in_at(now, member.actor, SEND, |digest| {
            digest_heartbeat(member.seal, kind, digest);
        });
        let sent = world.next_id(member.actor);
        let sequence = world.queue.take_number();
        if now + Span::from_micros(u64::from(delay_us)) >= self.ends {
            let message = self.write_out(kind, from, world);
            let (from, to) = (from as u16, to as u16);
            return self.late.push(Late { from, to, before, sequence, sent, message });
        }
        let (number, moment) = (member.dice.bits(), self.tables.moment());
        let heartbeat = Heartbeat { from: from as u16, to: to as u16, kind, moment, number };
        self.flights.add(heartbeat, (now_us, passed.there_us()), sequence);
    }

    /// Converts a time to microseconds since the fast-forward began.
    fn micros(&self, time: Time) -> u32 {
        time.since(self.begins).micros() as u32
    }

    fn time(&self, micros: u32) -> Time {
        self.begins + Span::from_micros(u64::from(micros))
    }

    fn place_of(&self, actor: ActorId) -> usize {
        usize::from(self.places[usize::from(actor.0)])
    }
}
