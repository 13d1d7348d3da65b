//! Entering and leaving fast-forward: moving heartbeat state out of the nodes and back.
//!
//! Fast-forward begins if nothing is in flight on the bus, all nodes are quiescent and know each
//! other, and no node's header would change another's view. It ends before the first queue entry
//! that is neither a cron tick nor replication traffic. A heartbeat that would arrive after the end
//! is built by its sender in the normal way; for that, the sender's timestamps and RNG are
//! restored.

use hashslot_base::{ActorId, ConnId, Span, Time};
use hashslot_node::{Exchanged, Kind, Packet, PeerIdx, Shared};

use super::tables::Tables;
use super::timing_wheel::{Flights, LONGEST_US};
use super::{Late, Link, Lull, Member, Record, Sent, Tie};
use crate::World;
use crate::network::pipe::{self, Load, Segment};
use crate::scheduler::Due;

/// The shortest worthwhile fast-forward: entering and leaving costs about as much as simulating
/// this long.
const SHORTEST: Span = Span::from_millis(400);
/// The longest fast-forward, so that times and header indices fit their small integer types.
const LONGEST: Span = Span::from_secs(1_000);
/// The back-off after a failed attempt to fast-forward.
const UNREST: Span = Span::from_millis(500);
/// The dummy connection ID for a node's link to itself.
const NOBODYS: ConnId = ConnId(0);

impl Lull {
    /// Takes over the nodes' heartbeat state; `None` if the cluster is not quiescent for long
    /// enough.
    pub(super) fn begin(world: &mut World, until: Time) -> Option<Lull> {
        let begins = world.now();
        let delay = world.network.calm_delay()?;
        let (latency_us, jitter_us) = (delay.latency.micros(), delay.jitter.micros());
        if latency_us == 0 || latency_us + jitter_us > u64::from(LONGEST_US) {
            return None;
        }
        if until <= begins + SHORTEST {
            return None;
        }
        let next = world.queue.next_of(|due| match due {
            Due::Tick { .. } => false,
            Due::Net(due) => !world.network.is_void(due),
            Due::Wake { .. } | Due::Turn { .. } | Due::Free { .. } => true,
        });
        let after = until.min(begins + LONGEST) + Span::from_micros(1);
        let ends = next.map_or(after, |next| next.min(after));
        let lull = (ends > begins + SHORTEST)
            .then(|| Lull::take_over(world, ends, (latency_us as u16, jitter_us as u16)))
            .flatten();
        if lull.is_none() {
            world.lulls.restless_until = begins + UNREST;
        }
        lull
    }

    fn take_over(
        world: &mut World,
        ends: Time,
        (latency_us, jitter_us): (u16, u16),
    ) -> Option<Lull> {
        let begins = world.now();
        let clock = Time::from_micros(world.epoch().micros() + begins.micros());
        let (members, records): (Vec<_>, Vec<_>) = members(world)?.into_iter().unzip();
        let count = members.len();
        let mut places = vec![u16::MAX; world.actors.len()];
        for (place, member) in members.iter().enumerate() {
            places[usize::from(member.actor.0)] = place as u16;
        }
        let mut lull = Lull {
            tables: Tables::new(count, clock)?,
            ties: Vec::with_capacity(count * count),
            links: Vec::with_capacity(count * count),
            order: Vec::with_capacity(count * count),
            kin: vec![false; count * count],
            members,
            records,
            places,
            flights: Flights::new(),
            late: Vec::new(),
            due: Vec::new(),
            begins,
            ends,
            latency_us,
            jitter_us,
        };
        for at in 0..count {
            lull.take_ties(at, world)?;
            lull.note_kin(at, world);
        }
        (0..count).all(|at| lull.knows_links(at, world)).then_some(lull)
    }

    /// Copies the pair states and links of the node `at`; `None` if a ping is pending, a link is
    /// not idle, or a peer's header would change its view.
    fn take_ties(&mut self, at: usize, world: &mut World) -> Option<()> {
        let actor = self.members[at].actor;
        let mut ties = vec![None; self.members.len()];
        for (place, row) in self.records[at].rows.clone().into_iter().enumerate() {
            let node = world.server(actor)?.node.member();
            let times = node.times(row);
            let pong_ms = match times.pong_received_ms {
                0 => 0,
                pong_ms => self.tables.past_ms(pong_ms)?,
            };
            let (peer, link) = if place == 0 {
                self.tables.set_pong(at, at, pong_ms);
                (at, Link { opened: NOBODYS, accepted: NOBODYS })
            } else {
                let opened = node.link_to(row)?;
                let (peer, accepted) = world.network.calm_link(actor, opened, self.begins)?;
                let peer = self.place_of(peer);
                let header = self.records[peer].headers.first()?;
                if times.ping_sent_ms != 0 || node.has_news(row, header) {
                    return None;
                }
                self.tables.set_pong(at, peer, pong_ms);
                (peer, Link { opened, accepted })
            };
            self.order.push(peer as u16);
            let path = world.network.paths_mut().dice(actor, self.members[peer].actor).clone();
            let (asked, answered) = (Sent::default(), Sent::default());
            ties[peer] = Some((Tie { path, asked, answered }, link));
        }
        for tie in ties {
            let (tie, link) = tie?;
            self.ties.push(tie);
            self.links.push(link);
        }
        Some(())
    }

    /// Marks the replication link between the node `at` and its master.
    fn note_kin(&mut self, at: usize, world: &World) {
        let actor = self.members[at].actor;
        let link = world.server(actor).and_then(|server| server.node.replication().source_link());
        if let Some(source) = link.and_then(|link| world.network.peer(actor, link)) {
            let (count, source) = (self.members.len(), self.place_of(source));
            self.kin[at * count + source] = true;
            self.kin[source * count + at] = true;
        }
    }

    /// Returns whether the node `at` has associated each inbound link with the peer that opened it.
    fn knows_links(&self, at: usize, world: &World) -> bool {
        let Some(server) = world.server(self.members[at].actor) else { return false };
        self.peers_of(at).skip(1).all(|(row, peer)| {
            let link = self.links[peer * self.members.len() + at].accepted;
            server.node.member().is_link_from(row, link)
        })
    }

    /// Returns the peer table entries of the node `at`, each with its node index; the node itself
    /// is first.
    fn peers_of(&self, at: usize) -> impl Iterator<Item = (PeerIdx, usize)> {
        let order = &self.order[at * self.members.len()..];
        self.records[at].rows.iter().zip(order).map(|(&row, &peer)| (row, usize::from(peer)))
    }

    /// Has the node `from` build a full heartbeat message.
    pub(super) fn write_out(&mut self, kind: Kind, from: usize, world: &mut World) -> Shared {
        self.give_times(from, world);
        self.swap_dice(from, world);
        let message = self.node_mut(from, world).write_heartbeat(kind);
        self.swap_dice(from, world);
        message
    }

    /// Writes the heartbeat timestamps and offsets back to the peer table of the node `at`.
    fn give_times(&self, at: usize, world: &mut World) {
        let (node, server) = self.node_mut(at, world).halves();
        for (row, peer) in self.peers_of(at) {
            let mut times = node.times(row);
            match self.tables.pong_ms(at, peer) {
                0 => {}
                pong_ms => times.pong_received_ms = self.tables.clock_of(pong_ms),
            }
            let pinged = self.last_come(Kind::Ping, peer, at);
            if pinged.is_some() {
                let link = self.links[peer * self.members.len() + at].accepted;
                node.hear_on(row, link, server);
            }
            let heard = pinged.into_iter().chain(self.last_come(Kind::Pong, peer, at));
            if let Some(last) = heard.max_by_key(|it| (it.there_us(), it.header)) {
                times.heard_ms = self.clock_ms(last.there_us());
                times.offset = self.records[peer].headers[usize::from(last.header)].offset;
            }
            let asked = self.ties[at * self.members.len() + peer].asked;
            let is_pending = at != peer && self.tables.is_pending(at, peer);
            times.ping_sent_ms = if is_pending { self.clock_ms(asked.sent_us) } else { 0 };
            node.set_times(row, times);
        }
    }

    /// Returns the last heartbeat of this kind that arrives before the end, if any.
    fn last_come(&self, kind: Kind, from: usize, to: usize) -> Option<Sent> {
        let tie = &self.ties[from * self.members.len() + to];
        let mut last = if kind == Kind::Ping { tie.asked } else { tie.answered };
        if self.time(last.there_us()) >= self.ends {
            let is_it = |late: &&Late| {
                let ends = (usize::from(late.from), usize::from(late.to));
                ends == (from, to) && late.message.kind() == kind
            };
            last = self.late.iter().find(is_it).map_or(last, |late| late.before);
        }
        (last.delay_us != 0).then_some(last)
    }

    fn clock_ms(&self, micros: u32) -> u64 {
        self.tables.clock_of(self.tables.millis(micros))
    }

    /// Restores nodes, connections and in-flight heartbeats to the state that normal simulation
    /// would have reached.
    pub(super) fn hand_back(mut self, world: &mut World) {
        let epoch = world.epoch();
        for at in 0..self.members.len() {
            self.give_times(at, world);
            self.resume_links(at, world);
            self.swap_dice(at, world);
            let member = &self.members[at];
            let heard = self.time(member.heard_us);
            let clock = Time::from_micros(epoch.micros() + heard.micros());
            self.node_mut(at, world).resume(clock, &member.exchanged);
        }
        for late in std::mem::take(&mut self.late) {
            let Late { from, to, sequence, sent, message, .. } = late;
            let (from, to) = (usize::from(from), usize::from(to));
            let (there, back) = (from * self.members.len() + to, to * self.members.len() + from);
            let (conn, passed) = match message.kind() {
                Kind::Ping => (self.links[there].opened, self.ties[there].asked),
                _ => (self.links[back].accepted, self.ties[there].answered),
            };
            let (from, at) = (self.members[from].actor, self.time(passed.there_us()));
            let segment = Segment { load: Load::Packet(Packet::Bus(message)), sent };
            world.network.put_on_way((from, conn), segment, (at, sequence), &mut world.queue);
        }
    }

    /// Updates the outbound links of the node `at`, and the RNGs of its paths, for the heartbeats
    /// they carried.
    fn resume_links(&self, at: usize, world: &mut World) {
        let count = self.members.len();
        let times = |passed: Sent| {
            let (sent, arrival) = (self.time(passed.sent_us), self.time(passed.there_us()));
            (passed.delay_us != 0).then_some(pipe::Passed { sent, arrival })
        };
        for peer in (0..count).filter(|&peer| peer != at) {
            let (mine, other) = (&self.ties[at * count + peer], &self.ties[peer * count + at]);
            let (actor, to) = (self.members[at].actor, self.members[peer].actor);
            let end = (actor, self.links[at * count + peer].opened);
            world.network.resume_link(end, times(mine.asked), times(other.answered));
            if !self.kin[at * count + peer] {
                *world.network.paths_mut().dice(actor, to) = mine.path.clone();
            }
        }
    }
}

/// Returns the initial state of all nodes; `None` unless each is quiescent and knows all the
/// others.
fn members(world: &mut World) -> Option<Vec<(Member, Record)>> {
    let actors: Vec<ActorId> = world.servers().map(|(actor, _, _)| actor).collect();
    let is_calm = world.servers().all(|(_, _, server)| {
        let is_on_time = server.is_running() && server.clock_offset() == 0;
        is_on_time && server.node.is_calm() && server.node.known().len() == actors.len()
    });
    if !is_calm || actors.len() < 2 || !world.is_nobody_outranked() {
        return None;
    }
    let join = |actor| {
        let node = &mut world.server_mut(actor)?.node;
        let header = node.shown_header();
        let member = Member {
            actor,
            header: 0,
            seal: header.seal,
            dice: node.dice_mut().clone(),
            exchanged: Exchanged::default(),
            heard_us: 0,
        };
        Some((member, Record { headers: vec![header], rows: node.known().to_vec() }))
    };
    actors.into_iter().map(join).collect()
}
