//! A lull: time in which nothing but heartbeats passes between the nodes.
//!
//! The problem: a hundred nodes with a node-timeout of two seconds exchange 19,000 heartbeats a
//! second, and nearly none of them changes anything but a few times in two tables. The idea: while
//! all nodes are calm (`node::calm`) and the weather is good, the world keeps these times for them,
//! in arrays, and exchanges their heartbeats itself. Everything else goes its usual way: timers
//! fire, replicas acknowledge, keys expire.
//!
//! It is the same run. Each heartbeat is sent at the same moment, to the same node, with the same
//! draws, counts as the same events and goes into the digest in the same order, as if the nodes had
//! exchanged it; and when the lull is over, each node, connection and path is as it would have
//! been. A run with a full trace, which keeps every message, has no lulls: so whoever compares runs
//! at all levels of trace compares these two ways.
//!
//! What makes it fast is what need not be done: a header without news is not read, and whom a
//! message tells of is drawn only if its receiver could learn anything from its sender.
//!
//! A lull ends before anything else is due: a step, a client, whatever waits in the queue. What is
//! still under way then was written in full by its sender (`handover`).

mod flights;
mod handover;
mod tables;

use std::sync::Arc;

use flights::{Flights, Heartbeat};
use tables::Tables;

use super::World;
use super::actor::Waiting;
use super::perform::SEND;
use super::queue::{Due, NetDue};
use super::trace::Trace;
use crate::node::{
    Effects, Exchanged, Header, Input, Kind, Node, PeerIdx, Round, Shared, digest_heartbeat,
    draw_oldest,
};
use crate::words::{ActorId, ConnId, Dice, EventId, Span, Time};

/// What the world keeps for the nodes meanwhile. Nodes go by their places among the members, times
/// by the microseconds since the lull began.
struct Lull {
    members: Vec<Member>,
    records: Vec<Record>,
    /// The place of each actor.
    places: Vec<u16>,
    /// Whom each member knows, in the order of its own table, row by row.
    order: Vec<u16>,
    /// Who shares a stream of writes with whom, row by row. It takes the same path as their
    /// heartbeats, so the dice of these paths stay with the network.
    kin: Vec<bool>,
    /// What each member holds of each one, row by row.
    ties: Vec<Tie>,
    links: Vec<Link>,
    tables: Tables,
    flights: Flights,
    /// What will be under way at the end, written in full.
    late: Vec<Late>,
    /// Room for the pings of one tick, with their delays.
    due: Vec<(usize, u16)>,
    begins: Time,
    ends: Time,
    latency_us: u16,
    jitter_us: u16,
}

/// What each heartbeat of a member touches: a line of the processor's cache.
#[repr(align(64))]
struct Member {
    actor: ActorId,
    /// The number of its last header, and the word that stands for it in a digest.
    header: u16,
    seal: u64,
    dice: Dice,
    exchanged: Exchanged,
    /// When it last received anything.
    heard_us: u32,
}

/// What else is to be known of a member.
struct Record {
    /// All that it has said of itself since the lull began.
    headers: Vec<Arc<Header>>,
    /// The rows of its table, in their order.
    rows: Vec<PeerIdx>,
}

/// Whether a member has said the same before.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shown {
    Before,
    New,
}

/// What one member holds of another one. There are many of them, so they are small.
#[derive(Clone)]
struct Tie {
    /// The dice of the path to the other one.
    path: Dice,
    /// The last ping and the last pong that went to the other one.
    asked: Sent,
    answered: Sent,
}

/// The link that one member has opened to another one, and the other's name for it.
#[derive(Clone, Copy)]
struct Link {
    opened: ConnId,
    accepted: ConnId,
}

/// A heartbeat that has left; its delay is 0 if there was none.
#[derive(Clone, Copy, Default)]
struct Sent {
    sent_us: u32,
    delay_us: u16,
    /// Which of its sender's headers it has.
    header: u16,
}

impl Sent {
    fn there_us(self) -> u32 {
        self.sent_us + u32::from(self.delay_us)
    }
}

/// A heartbeat that arrives after the end. A tie remembers the last that has left; what the other
/// one has heard by the end is the one `before` it.
struct Late {
    from: u16,
    to: u16,
    before: Sent,
    sequence: u64,
    sent: EventId,
    message: Shared,
}

/// What a world remembers of its lulls. Nothing follows from it.
#[derive(Clone, Copy, Debug, Default)]
pub struct Lulls {
    /// Before this time nobody looks for one.
    restless_until: Time,
    passed: Span,
}

impl World {
    /// How much of the world's time has passed in lulls.
    pub fn time_in_lulls(&self) -> Span {
        self.lulls.passed
    }

    /// Lets time pass up to `until`, or as long as there is a lull; whether any has passed.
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

    /// The timer of a node fires: it keeps its own house, and its peers are pinged for it.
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

    /// Something of the stream of writes passes, which its receiver sees to itself.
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

    /// A member gets its dice to do something by itself, or gives them back.
    fn swap_dice(&mut self, at: usize, world: &mut World) {
        let node = self.node_mut(at, world);
        std::mem::swap(node.dice_mut(), &mut self.members[at].dice);
    }

    fn node_mut<'a>(&self, at: usize, world: &'a mut World) -> &'a mut Node {
        &mut world.server_mut(self.members[at].actor).expect("members are servers").node
    }

    /// A member says this of itself from now on.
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

    /// Rules 2 and 3 of a tick: a random peer is pinged, and all that were not heard for long.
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
        // First all draws: while one tie comes from memory, so do the next ones.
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

    /// Microseconds since the lull began.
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
