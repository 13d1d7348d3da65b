//! Creating a world and forming its cluster.
//!
//! The cluster forms through the real protocol, from the commands that `redis-cli --cluster create`
//! would send (Redis 7.0, `redis-cli.c: clusterManagerCommandCreate`): slots for the masters, a
//! config epoch for each node, MEET from every node to the first, and REPLICATE once all know each
//! other. Replicas are assigned to masters round-robin. Formation ends when all replicas are
//! connected and every node knows their offsets. In a large cluster that would take many minutes,
//! because gossip refreshes pong times and so makes direct pings rare; there it is enough that all
//! replicas are connected.

pub mod progress;
pub mod sentinels;

use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use hashslot_base::{ActorId, Addr, ConnId, Digest, EventId, SLOT_COUNT, Span, Time};
use hashslot_node::{
    Config, Effect, Health, Input, Linked, Node, Opinion, Packet, Profile, Role, Service, Version,
};
use hashslot_store::{Reply, decode_reply, encode_call};

use crate::World;
use crate::actor::{Actor, Process, Server, TICK, Waiting};
use crate::client::PATIENCE;
use crate::event::{EventKind, Life};
use crate::network::Network;
use crate::network::paths::Delay;
use crate::scheduler::{Due, Queue};
use crate::step::Port;
use crate::trace::{Level, Trace};
use crate::world::effects::{By, Scratch};
use progress::Forming;

/// The ID of the internal connection on which the world sends commands to a node.
const HAND: ConnId = ConnId(u32::MAX);
/// The window over which the first ticks of new nodes are spread, so that their once-a-second work
/// is not in phase.
const STARTS_WITHIN: Span = Span::from_secs(1);
/// The timeout for cluster formation.
const FORMATION_MAX: Span = Span::from_secs(300);
/// The node count above which formation does not wait for offsets to propagate.
const LARGE: u16 = 100;
const POLL: Span = Span::from_millis(100);
/// The number of progress reports per polling interval.
const TOLD: u64 = 5;
/// The initial uptime of empty nodes: beyond the two seconds after startup in which a node does not
/// evaluate its slots (Redis 7.0, `cluster.c: clusterUpdateState`).
const UP_SINCE: Span = Span::from_secs(4);

/// The parameters from which a world is created.
#[derive(Clone, Debug, PartialEq)]
pub struct Setup {
    /// The number of masters.
    pub masters: u16,
    /// The number of replicas per master.
    pub replicas: u16,
    /// The number of empty, unconnected nodes. If nonzero, `masters` and `replicas` must be 0.
    pub empty: u16,
    /// The number of Sentinels that monitor the master ([`Setup::with_sentinels`]).
    pub sentinels: u16,
    /// The seed of all RNGs.
    pub seed: u64,
    /// The client port of the first node; the others follow consecutively.
    pub first_port: u16,
    /// The default delay of every network path.
    pub delay: Delay,
    /// The nodes' wall-clock time at simulated time zero.
    pub epoch: Time,
    /// How long a command step waits for its reply before the next step runs.
    pub patience: Span,
    /// The initial configuration of every node.
    pub config: Config,
    /// The server version and behaviour to simulate.
    pub profile: Profile,
}

impl Default for Setup {
    /// Three masters with one replica each, on ports 7000 to 7005, starting on 1 January 2026.
    fn default() -> Setup {
        Setup {
            masters: 3,
            replicas: 1,
            empty: 0,
            sentinels: 0,
            seed: 1,
            first_port: 7000,
            delay: Delay { latency: Span::from_micros(200), jitter: Span::from_micros(200) },
            epoch: Time::from_millis(1_767_225_600_000),
            patience: PATIENCE,
            config: Config::default(),
            profile: Profile::REDIS_7_0,
        }
    }
}

impl Setup {
    /// Switches to the profile of another server version, and to its default backlog size.
    pub fn with_version(self, version: Version) -> Setup {
        let mut config = self.config;
        config.repl_backlog_bytes = Profile::of(version).backlog_bytes;
        Setup { profile: Profile::of(version), config, ..self }
    }

    /// The total number of nodes, including Sentinels.
    pub fn nodes(&self) -> u16 {
        self.masters * (1 + self.replicas) + self.empty + self.sentinels
    }
}

impl World {
    /// Creates a world whose nodes are started but empty and unconnected.
    pub fn new(setup: Setup) -> World {
        let mut world = World {
            network: Network::new(setup.seed, setup.delay),
            queue: Queue::default(),
            actors: Vec::new(),
            clients: Vec::new(),
            workload: None,
            door: None,
            past_ids: Vec::new(),
            counts: Vec::new(),
            world_count: 0,
            digest: Digest::new(),
            watch: Default::default(),
            origin: Time::ZERO,
            scratch: Scratch::default(),
            outbox: Default::default(),
            setup: Arc::new(setup),
        };
        let mut trace = Trace::new(Level::Off);
        for index in 0..world.setup.nodes() {
            let port = Port::new(world.setup.first_port + index).expect("ports stay below 55536");
            world.add_server(port, None, &mut trace);
        }
        world
    }

    /// Creates a world and forms its cluster, or only starts the nodes if the setup asks for empty
    /// ones. Elapsed time counts from then. Panics if the cluster does not form.
    pub fn formed(setup: Setup) -> World {
        let world = World::try_formed(setup.clone());
        world.unwrap_or_else(|| panic!("{setup:?} forms no cluster"))
    }

    /// Creates a world and forms its cluster; `None` if it does not form, as when the network delay
    /// exceeds the node timeout.
    pub fn try_formed(setup: Setup) -> Option<World> {
        let mut world = World::new(setup);
        let mut trace = Trace::new(Level::Off);
        let is_ready = match world.setup.empty {
            0 if world.setup.sentinels > 0 => world.form_with_sentinels(&mut trace),
            0 => {
                let has_formed = world.form(&mut trace);
                progress::tell(|| Forming::Over);
                has_formed
            }
            _ => {
                world.run_for(UP_SINCE, &mut trace);
                true
            }
        };
        world.origin = world.now();
        is_ready.then_some(world)
    }

    /// Forms the cluster. Returns false on timeout.
    fn form(&mut self, trace: &mut Trace) -> bool {
        progress::tell(|| self.forming());
        self.found_cluster(trace);
        if !self.form_until(trace, World::all_have_joined) {
            return false;
        }
        self.attach_replicas(trace);
        self.form_until(trace, World::all_are_in_step)
    }

    /// Forms the Sentinel topology. Returns false on timeout.
    fn form_with_sentinels(&mut self, trace: &mut Trace) -> bool {
        let limit = self.now() + FORMATION_MAX;
        self.run_for(STARTS_WITHIN, trace);
        for round in sentinels::founding(&self.setup, "127.0.0.1") {
            for (port, words) in &round.orders {
                let node = self.find(*port).expect("all nodes of the setup were started");
                self.found(node, &words.iter().map(String::as_str).collect::<Vec<_>>(), trace);
            }
            while !round.until.iter().all(|it| self.holds(it)) && self.now() < limit {
                self.run_for(POLL, trace);
            }
        }
        self.run_for(sentinels::LINKED_WITHIN, trace);
        self.now() < limit
    }

    /// Executes a command on a node over an internal connection, in zero time. Returns null if
    /// there is no immediate reply.
    pub fn command(&mut self, node: ActorId, args: &[&[u8]], trace: &mut Trace) -> Reply {
        let call: Vec<Bytes> = args.iter().map(|arg| Bytes::copy_from_slice(arg)).collect();
        let ip = std::net::Ipv4Addr::LOCALHOST;
        let login = self.login(node);
        let mut bytes = BytesMut::from(&login[..]);
        bytes.extend_from_slice(&encode_call(&call));
        let packet = Packet::Client(bytes.freeze());
        let inputs = [
            Input::Accepted { conn: HAND, service: Service::Client, from: ip, at: ip, host: None },
            Input::Received { conn: HAND, packet },
            Input::LinkClosed { conn: HAND },
        ];
        let mut answer = BytesMut::new();
        for input in inputs {
            answer.extend_from_slice(&self.serve_by_hand(node, input, trace));
        }
        self.drain_network(trace);
        if !login.is_empty() {
            // Skip the AUTH reply: a failure shows in the reply to the command.
            let _ = decode_reply(&mut answer);
        }
        match decode_reply(&mut answer) {
            Ok(Some(reply)) => reply,
            Ok(None) | Err(_) => Reply::Null,
        }
    }

    /// Returns the encoded AUTH command for the node; empty if it has no password.
    fn login(&self, node: ActorId) -> Bytes {
        let Some(server) = self.server(node) else { return Bytes::new() };
        let password = &server.node.config().require_pass;
        match password.is_empty() {
            true => Bytes::new(),
            false => encode_call(&[Bytes::from_static(b"AUTH"), password.clone().into()]),
        }
    }

    /// Starts a new, empty node on its own machine.
    pub(super) fn add_server(&mut self, port: Port, cause: Option<EventId>, trace: &mut Trace) {
        let name = Arc::from(port.to_string());
        let actor = self.network.add_host(name, Some(Addr::loopback(port.number())));
        let mut config = self.setup.config.clone();
        if self.setup.sentinel_ports().contains(&port.number()) {
            config.sentinel = hashslot_node::Switch::Yes;
        }
        let server = self.new_server(port, (0, 0), config, (None, hashslot_node::Found::default()));
        self.actors.push(Arc::new(Actor::Server(Box::new(server))));
        self.counts.push(0);
        self.start_timer(actor, STARTS_WITHIN);
        self.start((actor, cause), trace);
    }

    /// Records the start of a process and delivers `Input::Started` to it.
    pub(super) fn start(&mut self, by: By, trace: &mut Trace) {
        let started = self.happen(by, EventKind::Life(Life::Started), trace);
        let waiting = Waiting { input: Input::Started, peer: None, cause: Some(started) };
        self.serve(by.0, waiting, trace);
    }

    /// Creates a server whose process starts now, from its configuration, nodes.conf and saved
    /// data.
    pub(super) fn new_server(
        &self,
        port: Port,
        (incarnation, clock_offset): (u32, i64),
        config: Config,
        (durable, found): (Option<Arc<hashslot_node::Durable>>, hashslot_node::Found),
    ) -> Server {
        let Setup { seed, profile, epoch, .. } = *self.setup;
        let now = epoch.micros() + self.now().micros();
        let node = Node::new(hashslot_node::Setup {
            addr: Addr::loopback(port.number()),
            seed,
            incarnation,
            config,
            profile,
            now: Time::from_micros(now.saturating_add_signed(clock_offset)),
            durable,
            found,
        });
        Server::new(node, seed, &port.to_string(), incarnation, clock_offset)
    }

    pub(super) fn start_timer(&mut self, actor: ActorId, within: Span) {
        let now = self.now();
        if let Some(server) = self.server_mut(actor) {
            let (at, incarnation) = (now + server.first_tick(within), server.incarnation);
            self.queue.push(at, Due::Tick { actor, incarnation });
        }
    }

    /// Has a node handle an input on the [`HAND`] connection, and returns the bytes it writes
    /// there.
    fn serve_by_hand(&mut self, node: ActorId, input: Input, trace: &mut Trace) -> Vec<u8> {
        let (epoch, now) = (self.setup.epoch, self.now());
        let Some(server) = self.server_mut(node) else { return Vec::new() };
        if !matches!(server.process, Process::Running) {
            return Vec::new();
        }
        let clock = server.clock(epoch, now);
        let mut effects = hashslot_node::Effects::default();
        server.node.handle(clock, input, &mut effects);
        let caused: Vec<_> = effects.drain().collect();
        let mut answer = Vec::new();
        for one in &caused {
            if let Effect::Send { conn: HAND, packet: Packet::Client(bytes) } = &one.effect {
                answer.extend_from_slice(bytes);
            }
        }
        self.perform((node, None), &mut Vec::new(), caused.into_iter(), trace);
        answer
    }

    fn found_cluster(&mut self, trace: &mut Trace) {
        let first = self.setup.first_port.to_string();
        for index in 0..self.setup.nodes() {
            let node = ActorId(index);
            if let Some((from, to)) = slots_of(index, self.setup.masters) {
                let (from, to) = (from.to_string(), to.to_string());
                self.found(node, &["CLUSTER", "ADDSLOTSRANGE", &from, &to], trace);
            }
            let epoch = (index + 1).to_string();
            self.found(node, &["CLUSTER", "SET-CONFIG-EPOCH", &epoch], trace);
        }
        for index in 1..self.setup.nodes() {
            self.found(ActorId(index), &["CLUSTER", "MEET", "127.0.0.1", &first], trace);
        }
    }

    fn attach_replicas(&mut self, trace: &mut Trace) {
        let masters = self.setup.masters;
        for index in masters..self.setup.nodes() {
            let master = self.server(ActorId((index - masters) % masters));
            let id = master.expect("masters come first").node.id().to_string();
            self.found(ActorId(index), &["CLUSTER", "REPLICATE", &id], trace);
        }
    }

    fn found(&mut self, node: ActorId, args: &[&str], trace: &mut Trace) {
        let bytes: Vec<&[u8]> = args.iter().map(|arg| arg.as_bytes()).collect();
        let reply = self.command(node, &bytes, trace);
        assert!(reply == Reply::ok(), "{args:?} at {}: {reply:?}", self.name(node));
    }

    /// Runs until `is_done` holds. Returns false on timeout.
    fn form_until(&mut self, trace: &mut Trace, is_done: fn(&World) -> bool) -> bool {
        let limit = self.now() + FORMATION_MAX;
        while !is_done(self) && self.now() < limit {
            for _ in 0..TOLD {
                self.run_for(Span::from_micros(POLL.micros() / TOLD), trace);
                progress::tell(|| self.forming());
            }
        }
        is_done(self)
    }

    fn forming(&self) -> Forming {
        let nodes = self.setup.nodes();
        let known = |node: &Node| node.beliefs().count().min(usize::from(nodes));
        let pairs: usize = self.servers().map(|(_, _, server)| known(&server.node)).sum();
        match (pairs / usize::from(nodes).max(1)) as u16 {
            known if known < nodes => Forming::Joining { known, nodes },
            _ => Forming::Settling { nodes },
        }
    }

    /// Returns whether every node is linked to every other and knows the owner of every slot.
    fn all_have_joined(&self) -> bool {
        let count = usize::from(self.setup.nodes());
        self.servers().all(|(_, _, server)| {
            let node = &server.node;
            let slots: u32 = node.beliefs().map(|belief| u32::from(belief.slots.len())).sum();
            node.beliefs().count() == count
                && slots == u32::from(SLOT_COUNT)
                && node.health() == Health::Ok
                && node
                    .beliefs()
                    .all(|belief| belief.opinion == Opinion::Ok && belief.linked == Linked::Yes)
        })
    }

    /// Returns whether all replicas are connected and, except in a large cluster, every node knows
    /// all roles and offsets.
    fn all_are_in_step(&self) -> bool {
        let (masters, nodes) = (self.setup.masters, self.setup.nodes());
        self.servers().all(|(ActorId(index), _, server)| {
            let node = &server.node;
            let follows = index < masters || node.replication().is_connected();
            node.health() == Health::Ok && follows && (nodes > LARGE || self.knows_all(node))
        })
    }

    /// Returns whether a node knows all replicas and has seen every node's replication offset.
    fn knows_all(&self, node: &Node) -> bool {
        let replicas = usize::from(self.setup.nodes() - self.setup.masters);
        let has_offset = self.setup.replicas > 0;
        (!has_offset || node.beliefs().all(|belief| belief.offset > 0))
            && node.beliefs().filter(|belief| belief.role != Role::Master).count() == replicas
    }

    /// Replaces a server with its restarted incarnation and starts its timer.
    pub(super) fn replace_server(&mut self, actor: ActorId, mut new: Server) {
        if let Some(server) = self.server_mut(actor) {
            new.node.inherit(&server.node);
            let id = new.node.id();
            let past = std::mem::replace(server, new).node.id();
            if past != id {
                self.past_ids.push((actor, past));
            }
        }
        self.start_timer(actor, TICK);
    }
}

/// Returns the inclusive slot range that redis-cli assigns to master `index`: equal fractional
/// shares of 16,384, with ends rounded half away from zero. `None` for a replica's index.
pub fn slots_of(index: u16, masters: u16) -> Option<(u64, u64)> {
    if index >= masters {
        return None;
    }
    let count = u64::from(masters);
    // The rounded last slot of the first `shares` shares.
    let last = |shares: u64| (2 * shares * u64::from(SLOT_COUNT) + count) / (2 * count) - 1;
    let index = u64::from(index);
    let first = if index == 0 { 0 } else { last(index) + 1 };
    let last = if index + 1 == count { u64::from(SLOT_COUNT) - 1 } else { last(index + 1) };
    Some((first, last))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn masters_get_the_slots_that_redis_cli_gives_them() {
        let all = |masters| (0..masters).map(|i| slots_of(i, masters).unwrap()).collect::<Vec<_>>();
        assert_eq!(all(3), [(0, 5460), (5461, 10922), (10923, 16383)]);
        assert_eq!(all(4), [(0, 4095), (4096, 8191), (8192, 12287), (12288, 16383)]);
        let five = [(0, 3276), (3277, 6553), (6554, 9829), (9830, 13106), (13107, 16383)];
        assert_eq!(all(5), five);
        assert_eq!(slots_of(3, 3), None);
    }
}
