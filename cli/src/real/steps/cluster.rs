//! A cluster of real nodes that executes script lines and returns their output.
//!
//! Each step maps to the corresponding real operation. A step that cannot be executed prints
//! `(refused)` with the reason, and is never silently skipped. Time is real: `$ run 5s` takes five
//! seconds. Conditions are polled every few milliseconds.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;
use hashslot_core::base::{NodeId, SimDuration};
use hashslot_core::node::spec_of;
use hashslot_core::sim::condition::Condition;
use hashslot_core::sim::step::{
    ClientKind, ClientName, DiskState, Line, PathDirection, Port, Query, Step,
};
use hashslot_core::sim::{Level, Setup, Trace, World};
use hashslot_core::store::Reply;

use super::clients::{Clients, ObservedNote};
use super::create_cluster;
use super::redis_cli::RedisClis;
use super::safeguard::Safeguard;
use crate::real::backend::{
    NODES_CONF, Nodes, Options, Persistence, ProcessState, ServerBinary, Target, settings,
};
use crate::real::error::{LiveError, LiveResult};
use crate::real::observe::admin::{Admin, BUSY_TIMEOUT, REPLY_TIMEOUT};
use crate::real::observe::dialer::Dialer;
use crate::real::observe::{NameMap, Topology, condition};
use crate::real::plan::require_real;

/// Real nodes, the script's clients, and the mapping between real and script addresses and IDs.
pub struct Cluster {
    pub(crate) redis_clis: RedisClis,
    /// Whether a redirect may name a host, which redis-cli would resolve.
    pub(crate) may_name_hosts: bool,
    pub(crate) clients: Clients,
    pub(super) admin: Admin,
    quick_admin: Admin,
    pub(super) nodes: Box<dyn Nodes>,
    pub(crate) names: NameMap,
    pub(super) ids: BTreeMap<Port, NodeId>,
    /// A simulated world with the same setup, used only for its node IDs, addresses and placement.
    pub(crate) reference: World,
    has_simulated_ids: bool,
    /// Present on an existing cluster, until its changes are undone.
    pub(super) safeguard: Option<Safeguard>,
}

impl Cluster {
    /// Starts the nodes of a setup as processes, and forms its cluster.
    pub fn start(program: &ServerBinary, setup: &Setup) -> Result<Cluster, LiveError> {
        Cluster::with_settings(program, setup, Persistence::Keep, &[])
    }

    /// Starts the nodes of a setup as processes with extra redis.conf settings, and forms its
    /// cluster.
    pub fn with_settings(
        program: &ServerBinary,
        setup: &Setup,
        persistence: Persistence,
        settings: &[(&str, &str)],
    ) -> Result<Cluster, LiveError> {
        let own = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
        let settings = settings.iter().map(own).collect();
        let options = Options { persistence, settings, ..Options::default() };
        Cluster::on(&Target::Processes(program.clone()), setup, options)
    }

    /// Starts the nodes of a setup on a target, and forms its cluster.
    pub fn on(target: &Target, setup: &Setup, mut options: Options) -> Result<Cluster, LiveError> {
        options.settings.splice(0..0, settings::of_a_setup(setup));
        options.sentinels = setup.sentinel_ports();
        options.addresses = settings::addresses(setup);
        let Options { is_confined, has_simulated_ids, .. } = options;
        let nodes = target.start(setup.first_port, setup.nodes(), options)?;
        let mut cluster = Cluster::new(nodes, World::new(setup.clone()), &Dialer::default());
        cluster.has_simulated_ids = has_simulated_ids;
        for port in cluster.nodes.ports() {
            cluster.register_new_node(port)?;
        }
        create_cluster::create_cluster(&mut cluster, setup)?;
        cluster.names.is_confined = is_confined;
        Ok(cluster)
    }

    pub(super) fn new(nodes: Box<dyn Nodes>, reference: World, dialer: &Dialer) -> Cluster {
        Cluster {
            redis_clis: RedisClis::default(),
            may_name_hosts: false,
            clients: Clients::new(reference.setup().patience, dialer.clone()),
            admin: Admin::new(dialer.clone(), REPLY_TIMEOUT),
            quick_admin: Admin::new(dialer.clone(), BUSY_TIMEOUT),
            nodes,
            names: NameMap::default(),
            ids: BTreeMap::new(),
            reference,
            has_simulated_ids: false,
            safeguard: None,
        }
    }

    pub fn nodes(&self) -> &dyn Nodes {
        &*self.nodes
    }

    /// Mutable access to the nodes, for operations that have no script step.
    pub fn nodes_mut(&mut self) -> &mut dyn Nodes {
        &mut *self.nodes
    }

    pub fn setup(&self) -> &Setup {
        self.reference.setup()
    }

    pub fn names(&self) -> &NameMap {
        &self.names
    }

    /// The real id of a node.
    pub fn id_of(&self, port: Port) -> Option<NodeId> {
        self.ids.get(&port).copied()
    }

    /// Sends an out-of-band command and returns the untranslated reply; `None` if the node is not
    /// running or does not reply.
    pub fn ask_node(&mut self, port: Port, words: &[&str]) -> Option<Reply> {
        let addr = self.admin_addr(port)?;
        self.admin.query(port, addr, words)
    }

    /// Like [`Cluster::ask_node`], but with a short timeout if a client is waiting on the node: the
    /// node may be blocked, and waiting would use up lesson time. Other nodes get the full timeout,
    /// since slowness there means a loaded machine.
    pub fn probe(&mut self, port: Port, words: &[&str]) -> Option<Reply> {
        let addr = self.admin_addr(port)?;
        let is_busy = self.clients.has_one_waiting_at(self.endpoint(port));
        let by = if is_busy { &mut self.quick_admin } else { &mut self.admin };
        by.query(port, addr, words)
    }

    pub fn ask_text(&mut self, port: Port, words: &[&str]) -> Option<String> {
        let addr = self.admin_addr(port)?;
        self.admin.query_text(port, addr, words)
    }

    /// Returns the address for out-of-band commands, or `None` if the node is not running.
    pub(crate) fn admin_addr(&self, port: Port) -> Option<SocketAddr> {
        let is_running = self.nodes.standing(port) == Some(ProcessState::Running);
        self.door(port).filter(|_| is_running)
    }

    /// Returns the address at which this machine reaches a node, or last reached it.
    pub(crate) fn door(&self, port: Port) -> Option<SocketAddr> {
        match &self.names.existing {
            Some(existing) => existing.door(port),
            None => self.nodes.door(port).map(SocketAddr::from),
        }
    }

    /// Returns a node's parsed `CLUSTER NODES` reply.
    pub fn topology(&mut self, port: Port) -> Option<Topology> {
        Topology::parse(&self.ask_text(port, &["CLUSTER", "NODES"])?)
    }

    /// Executes a script line and returns its output.
    pub fn perform(&mut self, line: &Line) -> Vec<String> {
        let mut printed = Vec::new();
        let verdict = match line {
            Line::Step(step) => {
                let (noted, verdict) = self.apply(step);
                for ObservedNote { client, kind, note } in noted {
                    printed.extend(note.lines(&prompt_name(&client), kind));
                }
                verdict
            }
            Line::Ask(Query::Log(port)) => {
                printed.extend(self.lines_of(&self.nodes.log_text(*port)));
                Ok(())
            }
            Line::Ask(Query::NodesConf(port)) => {
                printed.extend(self.lines_of(&self.nodes.file(*port, NODES_CONF)));
                Ok(())
            }
            Line::Ask(_) => Err(LiveError::unsupported("only the simulator can show this")),
        };
        printed.extend(verdict.err().map(|err| format!("(refused) {err}")));
        printed
    }

    /// Splits a node's file into lines, translated to the script's addresses and IDs.
    fn lines_of(&self, text: &str) -> Vec<String> {
        let text = self.names.text_to_script(text.as_bytes());
        text.lines().map(str::to_owned).collect()
    }

    /// Executes a step, blocking until it is complete. Returns the client events and whether the
    /// step succeeded.
    pub fn apply(&mut self, step: &Step) -> (Vec<ObservedNote>, LiveResult) {
        let verdict = match self.reference.with_ids(step).map(Cow::into_owned) {
            Ok(step) if self.is_existing() => self.execute_guarded(&step),
            Ok(step) => self.execute(&step),
            Err(hint) => refused(&hint),
        };
        ([self.clients.take_notes(), self.redis_cli_notes(step)].concat(), verdict)
    }

    pub(crate) fn execute(&mut self, step: &Step) -> LiveResult {
        if self.names.is_confined {
            self.check_confined(step)?;
        }
        match step {
            Step::Command { client, args, .. } => self.command(client, args),
            Step::Client { name, kind, via } => {
                self.add_client(ClientName::Named(name.clone()), *kind, *via)
            }
            Step::Kill(node) => self.nodes.kill(*node),
            Step::Terminate(node) => self.nodes.terminate(*node),
            Step::Upgrade { node, to } => {
                // The clients must notice that their connections have closed.
                self.nodes.upgrade(*node, *to).map(|()| self.run_for(SimDuration::from_millis(20)))
            }
            Step::Crash(node) => self.crash_machine_of(*node),
            Step::Machine(step) => self.apply_machine_step(step),
            Step::Restart { node, data } if self.has_addresses() => {
                self.restart_at(step, *node, *data)
            }
            Step::Restart { node, data } => self.restart(*node, *data),
            Step::Pause(node) => self.nodes.pause(*node),
            Step::Resume(node) => self.nodes.resume(*node),
            Step::Cut { from, to, way } => {
                self.between(*from, *to, *way, |nodes, from, to| nodes.cut(from, to))
            }
            Step::Heal(None) => self.nodes.heal_all(),
            Step::Heal(Some((one, other))) => {
                self.between(*one, *other, PathDirection::BothWays, |nodes, from, to| {
                    nodes.heal(from, to)
                })
            }
            Step::Partition(groups) => self.partition(groups),
            Step::Drop { kind, from, to, way } => self.drop_messages(*kind, *from, *to, *way),
            Step::Undrop => self.drop_none(),
            Step::AddNode(port) if self.has_addresses() => self.add_node_at(step, *port),
            Step::AddNode(port) => self.add_node(*port),
            Step::AddSentinel(port) => self.add_sentinel(*port),
            Step::Address(step) => self.execute_address_step(step),
            Step::Config { node, name, value } => self.configure(*node, name.as_str(), value),
            Step::Run(span) => {
                self.run_for(*span);
                Ok(())
            }
            Step::RunUntil { condition, within } => self.run_until(condition, *within),
            Step::Slow { from, to, way, latency, jitter } => {
                self.between(*from, *to, *way, |nodes, from, to| {
                    nodes.slow(from, to, *latency, *jitter)
                })
            }
            Step::RedisCli(call) => self.start_redis_cli(call),
            Step::Answer(line) => self.answer_redis_cli(line),
            Step::Interrupt => self.redis_clis.interrupt(&self.names),
            Step::Work(step) => super::work::apply(self, step),
            Step::Roll { .. }
            | Step::Clock { .. }
            | Step::Workload { .. }
            | Step::WorkloadOff
            | Step::Shop(_) => require_real(step),
        }
    }

    fn command(&mut self, name: &ClientName, args: &[Bytes]) -> LiveResult {
        self.make_client(name)?;
        self.clients.send_and_wait(name, args, &self.names);
        if let (ClientName::Node(port), [_, _, mode]) = (name, args)
            && spec_of(args).is_some_and(|spec| spec.name == "cluster|reset")
            && mode.eq_ignore_ascii_case(b"hard")
        {
            return self.follow_hard_reset(*port);
        }
        Ok(())
    }

    /// Registers the new ID of a node after CLUSTER RESET HARD, unless the node has refused it.
    pub(crate) fn follow_hard_reset(&mut self, port: Port) -> LiveResult {
        let id = self.ask_text(port, &["CLUSTER", "MYID"]);
        let id = id.and_then(|id| NodeId::parse(id.as_bytes()));
        let is_new = id.is_some() && id != self.id_of(port);
        let Some(node) = self.reference.find(port).filter(|_| is_new) else { return Ok(()) };
        self.reference.command(node, &[b"CLUSTER", b"RESET", b"HARD"], &mut Trace::new(Level::Off));
        self.register_node(port)
    }

    /// Creates the implicit client of a prompt on first use. Fails for an undeclared named client.
    pub(crate) fn make_client(&mut self, name: &ClientName) -> LiveResult {
        if self.clients.has(name) {
            return Ok(());
        }
        match name {
            ClientName::Cli => {
                let lowest = self.nodes.ports().into_iter().min();
                let via =
                    lowest.ok_or_else(|| LiveError::invalid("there is no node: add one first"))?;
                self.add_client(ClientName::Cli, ClientKind::Follow, via)
            }
            ClientName::Node(port) => self.add_client(name.clone(), ClientKind::Plain, *port),
            ClientName::Named(client) => {
                let client = client.as_str();
                let hint =
                    format!("there is no client {client}: `$ client {client} plain via 7000`");
                Err(LiveError::invalid(hint))
            }
        }
    }

    fn add_client(&mut self, name: ClientName, kind: ClientKind, via: Port) -> LiveResult {
        if self.nodes.standing(via).is_none() {
            return Err(LiveError::invalid(format!("there is no node {via}")));
        }
        if self.clients.has(&name) {
            let name = prompt_name(&name);
            let hint = format!("there is a client {name} already: give this one another name");
            return Err(LiveError::invalid(hint));
        }
        self.clients.add(name, kind, self.endpoint(via));
        Ok(())
    }

    fn restart(&mut self, port: Port, data: DiskState) -> LiveResult {
        self.nodes.restart(port, data)?;
        let mut trace = Trace::new(Level::Off);
        self.reference.begin(&Step::Kill(port), &mut trace);
        self.reference.begin(&Step::Restart { node: port, data }, &mut trace);
        if self.is_existing() {
            return self.reconnect(port);
        }
        // A node that is still loading cannot tell its ID. It has kept its files.
        if super::work::is_on(self, port, "loading") { Ok(()) } else { self.register_node(port) }
    }

    fn add_node(&mut self, port: Port) -> LiveResult {
        self.nodes.add(port)?;
        self.reference.begin(&Step::AddNode(port), &mut Trace::new(Level::Off));
        self.register_new_node(port)
    }

    /// Registers a node that knows no other yet. For [`Options::has_simulated_ids`], it is first
    /// restarted with the nodes.conf of its simulated counterpart.
    pub(crate) fn register_new_node(&mut self, port: Port) -> LiveResult {
        if let Some(namesake) = self.reference.node(port).filter(|_| self.has_simulated_ids) {
            let folder = self.nodes.folder(port);
            let folder =
                folder.ok_or_else(|| LiveError::unsupported("only a process can get an id"))?;
            self.nodes.kill(port)?;
            std::fs::write(folder.join(NODES_CONF), namesake.nodes_conf().text())
                .map_err(|error| LiveError::host(format!("{port} gets no nodes.conf: {error}")))?;
            self.nodes.restart(port, DiskState::Keep)?;
        }
        self.register_node(port)
    }

    /// Queries a node's address and ID, and registers their script equivalents.
    pub(crate) fn register_node(&mut self, port: Port) -> LiveResult {
        let silent = || LiveError::unreachable(format!("{port} does not report its id"));
        let addr = self.nodes.place(port).ok_or_else(silent)?;
        let door = self.nodes.door(port).ok_or_else(silent)?;
        self.names.add_door(*addr.ip(), door);
        match self.reference.addr_of(port).zip(self.nodes.roll().addr(port)) {
            Some((at, real)) if !self.is_at_usual_address(port) => self.names.add_site(at, real),
            _ => self.names.add_node(port, *addr.ip(), door),
        }
        let family = match self.is_sentinel(port) {
            true => "SENTINEL",
            false if self.setup().config.cluster_enabled.is_on() => "CLUSTER",
            false => return Ok(()),
        };
        let id = self.ask_text(port, &[family, "MYID"]).ok_or_else(silent)?;
        let id = NodeId::parse(id.as_bytes()).ok_or_else(silent)?;
        self.ids.insert(port, id);
        if let Some(namesake) = self.reference.node(port) {
            self.names.add_id(id, namesake.id());
        }
        Ok(())
    }

    fn configure(&mut self, node: Port, name: &str, value: &[u8]) -> LiveResult {
        self.admin_command(node, &["CONFIG", "SET", name, &String::from_utf8_lossy(value)])
    }

    pub(super) fn admin_command(&mut self, node: Port, words: &[&str]) -> LiveResult {
        match self.ask_node(node, words) {
            Some(Reply::Error(error)) => Err(LiveError::server(error)),
            Some(_) => Ok(()),
            None => Err(LiveError::unreachable(format!("{node} does not answer"))),
        }
    }

    /// Waits for the given duration while processing client I/O.
    pub fn run_for(&mut self, span: SimDuration) {
        self.clients.run_for(Duration::from_micros(span.micros()), &self.names);
    }

    fn run_until(&mut self, condition: &Condition, within: SimDuration) -> LiveResult {
        condition::wait_for(self, condition, within, |cluster, until| {
            cluster.clients.poll(until, &cluster.names);
        })
    }
}

pub(super) fn refused(why: &str) -> LiveResult {
    Err(LiveError::invalid(why))
}

/// Returns a client's name as it appears before the `>` of its prompt.
pub(crate) fn prompt_name(name: &ClientName) -> String {
    match name {
        ClientName::Cli => String::new(),
        ClientName::Node(port) => port.to_string(),
        ClientName::Named(name) => name.as_str().to_owned(),
    }
}
