//! Creating a world: its [`Setup`] and its servers.

mod create_cluster;
pub mod progress;
pub mod sentinels;

use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use hashslot_base::{ActorId, Addr, ConnId, Digest, EventId, SimDuration, Time};
use hashslot_node::{Config, Effect, Input, Node, Packet, Profile, Service, Version};
use hashslot_store::{Reply, decode_reply, encode_command};

use crate::actor::{Actor, PendingInput, Process, Server, TICK};
use crate::client::WAITING_AFTER;
use crate::event::{EventKind, Lifecycle};
use crate::network::Network;
use crate::network::paths::Delay;
use crate::scheduler::{Due, Queue};
use crate::step::{NodeAddress, Port};
use crate::trace::{Level, Trace};
use crate::world::effects::{CausedBy, Scratch};
use crate::world::{DesignHistory, Upgrades};
use crate::{Error, World};
pub use create_cluster::slots_of;
use progress::Forming;

/// The ID of the internal connection on which the world sends commands to a node.
const ADMIN_CONN: ConnId = ConnId(u32::MAX);
/// The window over which the first ticks of new nodes are spread, so that their once-a-second work
/// is not in phase.
const STARTS_WITHIN: SimDuration = SimDuration::from_secs(1);
/// The initial uptime of empty nodes: beyond the two seconds after startup in which a node does not
/// evaluate its slots (Redis 7.0, `cluster.c: clusterUpdateState`).
const INITIAL_UPTIME: SimDuration = SimDuration::from_secs(4);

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
    /// The address of the first node; the others have the next IP addresses and the same ports,
    /// and `first_port` only names them. `None` puts all nodes on 127.0.0.1.
    pub address: Option<NodeAddress>,
    /// The default delay of every network path.
    pub delay: Delay,
    /// The nodes' wall-clock time at simulated time zero.
    pub epoch: Time,
    /// How long a command step waits for its reply before the next step runs.
    pub patience: SimDuration,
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
            address: None,
            delay: Delay {
                latency: SimDuration::from_micros(200),
                jitter: SimDuration::from_micros(200),
            },
            epoch: Time::from_millis(1_767_225_600_000),
            patience: WAITING_AFTER,
            config: Config::default(),
            profile: Profile::REDIS_7_0,
        }
    }
}

impl Setup {
    /// Returns the setup with a redis.conf setting changed on every node.
    ///
    /// # Errors
    ///
    /// [`Error::Setting`] if the profile has no such setting, or the value is invalid.
    ///
    /// # Examples
    ///
    /// ```
    /// # use hashslot_sim::{Error, Setup};
    /// let setup = Setup::default().with_setting("cluster-node-timeout", "2000")?;
    /// assert_eq!(setup.config.node_timeout_ms, 2_000);
    /// assert!(setup.with_setting("cluster-node-timeout", "soon").is_err());
    /// # Ok::<(), Error>(())
    /// ```
    pub fn with_setting(mut self, name: &str, value: &str) -> Result<Setup, Error> {
        let invalid = |reason| Error::Setting { name: name.to_owned(), reason };
        self.config.set_at_start_for(&self.profile, name, value).map_err(invalid)?;
        Ok(self)
    }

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
            placement: Arc::default(),
            actors: Vec::new(),
            clients: Vec::new(),
            redis_clis: Vec::new(),
            sentinels: setup.sentinel_ports().filter_map(Port::new).collect(),
            workload: None,
            shop: None,
            external: None,
            past_ids: Vec::new(),
            upgrades: Upgrades::default(),
            designs: DesignHistory::default(),
            directory: Default::default(),
            hosts: Default::default(),
            beside: Vec::new(),
            bandwidths: Default::default(),
            reverses_cli_peers: false,
            event_counts: Vec::new(),
            world_count: 0,
            digest: Digest::new(),
            checker: Default::default(),
            requests: Default::default(),
            origin: Time::ZERO,
            scratch: Scratch::default(),
            outbox: Default::default(),
            setup: Arc::new(setup),
        };
        let mut trace = Trace::new(Level::Off);
        for index in 0..world.setup.nodes() {
            let port = Port::new(world.setup.first_port + index).expect("ports stay below 55536");
            world.add_server((port, world.setup.addr_of(port)), None, &mut trace);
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
                progress::report_progress(|| Forming::Over);
                has_formed
            }
            _ => {
                world.run_for(INITIAL_UPTIME, &mut trace);
                true
            }
        };
        world.origin = world.now();
        is_ready.then_some(world)
    }

    /// Executes a command on a node over an internal connection, in zero time. Returns null if
    /// there is no immediate reply.
    pub fn command(&mut self, node: ActorId, args: &[&[u8]], trace: &mut Trace) -> Reply {
        let call: Vec<Bytes> = args.iter().map(|arg| Bytes::copy_from_slice(arg)).collect();
        let ip = std::net::Ipv4Addr::LOCALHOST;
        let login = self.auth_command(node);
        let mut bytes = BytesMut::from(&login[..]);
        bytes.extend_from_slice(&encode_command(&call));
        let packet = Packet::Client(bytes.freeze());
        let inputs = [
            Input::Accepted {
                conn: ADMIN_CONN,
                service: Service::Client,
                from: ip,
                at: ip,
                host: None,
            },
            Input::Received { conn: ADMIN_CONN, packet },
            Input::LinkClosed { conn: ADMIN_CONN },
        ];
        let mut answer = BytesMut::new();
        for input in inputs {
            answer.extend_from_slice(&self.serve_admin(node, input, trace));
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
    fn auth_command(&self, node: ActorId) -> Bytes {
        let Some(server) = self.server(node) else { return Bytes::new() };
        let password = &server.node.config().require_pass;
        match password.is_empty() {
            true => Bytes::new(),
            false => encode_command(&[Bytes::from_static(b"AUTH"), password.clone().into()]),
        }
    }

    /// Starts a new, empty node on its own machine.
    pub(super) fn add_server(
        &mut self,
        (port, addr): (Port, Addr),
        cause: Option<EventId>,
        trace: &mut Trace,
    ) {
        let name = Arc::from(port.to_string());
        let actor = self.network.add_host(name, None);
        self.listen(actor, port, addr);
        let mut config = self.setup.config.clone();
        if self.sentinels.contains(&port) {
            config.sentinel = hashslot_node::Switch::Yes;
        }
        let server = self.new_server(
            (port, addr),
            (0, 0),
            config,
            (None, hashslot_node::LoadedDataset::default()),
        );
        self.actors.push(Arc::new(Actor::Server(Box::new(server))));
        self.event_counts.push(0);
        self.start_timer(actor, STARTS_WITHIN);
        self.start((actor, cause), trace);
    }

    /// Records the start of a process and delivers `Input::Started` to it.
    pub(super) fn start(&mut self, by: CausedBy, trace: &mut Trace) {
        let started = self.emit(by, EventKind::Life(Lifecycle::Started), trace);
        let waiting = PendingInput { input: Input::Started, peer: None, cause: Some(started) };
        self.serve(by.0, waiting, trace);
    }

    /// Creates a server whose process starts now, from its configuration, nodes.conf and saved
    /// data.
    pub(super) fn new_server(
        &self,
        (port, addr): (Port, Addr),
        (incarnation, clock_offset): (u32, i64),
        config: Config,
        (nodes_conf, dataset): (
            Option<Arc<hashslot_node::NodesConf>>,
            hashslot_node::LoadedDataset,
        ),
    ) -> Server {
        let Setup { seed, epoch, .. } = *self.setup;
        let now = epoch.micros() + self.now().micros();
        let node = Node::named(
            port.number(),
            hashslot_node::Setup {
                addr,
                seed,
                incarnation,
                config,
                profile: self.installed_profile(port),
                now: Time::from_micros(now.saturating_add_signed(clock_offset)),
                durable: nodes_conf,
                found: dataset,
            },
        );
        Server::new(node, seed, &port.to_string(), incarnation, clock_offset)
    }

    pub(super) fn start_timer(&mut self, actor: ActorId, within: SimDuration) {
        let now = self.now();
        if let Some(server) = self.server_mut(actor) {
            let (at, incarnation) = (now + server.first_tick(within), server.incarnation);
            self.queue.push(at, Due::Tick { actor, incarnation });
        }
    }

    /// Has a node handle an input on the [`ADMIN_CONN`] connection, and returns the bytes it writes
    /// there.
    fn serve_admin(&mut self, node: ActorId, input: Input, trace: &mut Trace) -> Vec<u8> {
        let (epoch, now) = (self.setup.epoch, self.now());
        let Some(server) = self.server_mut(node) else { return Vec::new() };
        if !matches!(server.process, Process::Running) {
            return Vec::new();
        }
        let clock = server.clock(epoch, now);
        let mut effects = hashslot_node::Effects::default();
        server.node.handle(clock, input, &mut effects);
        self.observe_activities((node, None), effects.activities());
        let caused: Vec<_> = effects.drain().collect();
        let mut answer = Vec::new();
        for one in &caused {
            if let Effect::Send { conn: ADMIN_CONN, packet: Packet::Client(bytes) } = &one.effect {
                answer.extend_from_slice(bytes);
            }
        }
        self.perform((node, None), &mut Vec::new(), caused.into_iter(), trace);
        answer
    }

    /// Replaces a server with its restarted incarnation and starts its timer.
    pub(super) fn replace_server(&mut self, actor: ActorId, mut new: Server) {
        if let Some(server) = self.server_mut(actor) {
            new.node.inherit_sentinel_state(&server.node);
            let id = new.node.id();
            let past = std::mem::replace(server, new).node.id();
            if past != id {
                self.past_ids.push((actor, past));
            }
        }
        self.start_timer(actor, TICK);
    }
}
