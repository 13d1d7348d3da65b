//! Applying steps (user actions) to the world.
//!
//! `apply` never fails. An invalid step is rejected with an event that carries a hint; a command
//! that Redis rejects gets an error reply. Every step is an event, and is the cause of the events
//! that it triggers.

use std::borrow::Cow;
use std::sync::Arc;

use hashslot_base::{ActorId, EventId, SimRng, Time};
use hashslot_node::{FailureScope, LoadedDataset, NodesConf};

use super::effects::CausedBy;
use super::path_faults::filter;
use crate::actor::{Actor, MissedInputs, Process, Server, User, UserKind};
use crate::client::workload::{Workload, WorkloadPlan};
use crate::client::{Client, ClientInput};
use crate::directory::endpoint_of;
use crate::event::{EventKind, Lifecycle};
use crate::network::paths::{Delay, HostState};
use crate::redis_cli::Status;
use crate::scheduler::Due;
use crate::step::{
    CliCall, ClientKind, ClientName, DiskState, ForcedSample, NodeAddress, PathDirection, Port,
    Step,
};
use crate::{PendingStep, StepWait, Trace, World};

/// The share of writes among the workload's commands, in percent.
const WRITES_PERCENT: u32 = 50;

/// The outcome of a step; `Err` holds the hint for a rejected one.
pub(super) type StepResult = Result<(), String>;

impl World {
    /// Applies a step and runs the simulation until the step completes. Returns the step's event.
    pub fn apply(&mut self, step: &Step, trace: &mut Trace) -> EventId {
        let begun = self.begin(step, trace);
        self.wait(&begun, Time::MAX, trace);
        begun.event
    }

    /// Applies a step without advancing time. Returns its event and what it still waits for.
    pub fn begin(&mut self, step: &Step, trace: &mut Trace) -> PendingStep {
        let resolved = self.with_ids(step);
        let effective = resolved.as_deref().unwrap_or(step);
        self.digest.word(self.now().micros());
        self.digest.bytes(effective.recorded().as_bytes());
        let kind = EventKind::Step(Box::new(effective.clone()));
        let cause = self.emit((ActorId::WORLD, None), kind, trace);
        let outcome = resolved.and_then(|step| self.execute_step(&step, cause, trace));
        let waits = match outcome {
            Ok(()) => self.waits_for(step),
            Err(hint) => {
                let kind = EventKind::Refused(hint.into_boxed_str());
                self.emit((ActorId::WORLD, Some(cause)), kind, trace);
                StepWait::ForNothing
            }
        };
        self.drain_network(trace);
        PendingStep { event: cause, waits }
    }

    /// Substitutes the current node IDs into a step, and the nodes of its machine or zone. Fails
    /// with a hint if one does not exist, or if a node has no ID.
    pub fn with_ids<'a>(&self, step: &'a Step) -> Result<Cow<'a, Step>, String> {
        if let Step::Machine(step) = step {
            return Ok(Cow::Owned(Step::Machine(self.with_domain_nodes(step)?)));
        }
        let id_of = |port| self.node(port).map(|node| node.id());
        step.with_ids(id_of).map_err(|port| match self.require_node(port) {
            Err(hint) => hint,
            Ok(_) => format!("{} has no id: start it first", port.number()),
        })
    }

    /// Returns the wait (duration, condition or reply) that completes an applied step.
    fn waits_for(&self, step: &Step) -> StepWait {
        match step {
            Step::Run(span) => StepWait::ForTime { limit: self.now() + *span },
            Step::RunUntil { condition, within } => {
                StepWait::ForCondition { condition: *condition, limit: self.now() + *within }
            }
            Step::Command { client, .. } => match self.client(client) {
                Some((client, _)) => {
                    StepWait::ForReply { client, limit: self.now() + self.setup.patience }
                }
                None => StepWait::ForNothing,
            },
            Step::Upgrade { node, .. } => self.wait_for_upgrade(*node),
            Step::RedisCli(CliCall { is_background: false, .. }) | Step::Answer(_) => {
                self.wait_for_redis_cli()
            }
            _ => StepWait::ForNothing,
        }
    }

    fn execute_step(&mut self, step: &Step, cause: EventId, trace: &mut Trace) -> StepResult {
        match step {
            Step::Command { client, args, .. } => {
                let by = (self.client_named(client)?, Some(cause));
                self.serve_user(by, ClientInput::Ask(args.as_slice().into()), None, trace);
            }
            Step::Client { name, kind, via } => {
                self.add_client(ClientName::Named(name.clone()), *kind, *via)?;
            }
            Step::Kill(node) => {
                let actor = self.require_alive(*node)?;
                let killed = self.end_process((actor, Some(cause)), Lifecycle::Killed, trace);
                self.network.kill(actor, killed, &mut self.queue);
            }
            Step::Terminate(node) => {
                self.require_alive(*node)?;
                self.require_server(*node)?.node.on_sigterm();
            }
            Step::Upgrade { node, to } => self.upgrade(*node, *to, cause, trace)?,
            Step::Crash(node) => self.crash_machine_of(*node, cause, trace)?,
            Step::Machine(step) => self.apply_machine_step(step, cause, trace)?,
            Step::Restart { node, data } => self.restart(*node, (*data, None), cause, trace)?,
            Step::Pause(node) => self.pause(*node, cause, trace)?,
            Step::Resume(node) => self.resume(*node, cause, trace)?,
            Step::Cut { from, to, way } => self.for_each_direction(*from, *to, *way, World::cut)?,
            Step::Heal(None) => {
                for (from, to) in self.network.paths().cut_or_slow() {
                    self.heal(from, to);
                }
            }
            Step::Heal(Some((one, other))) => {
                self.for_each_direction(*one, *other, PathDirection::BothWays, World::heal)?;
            }
            Step::Partition(groups) => self.partition(groups)?,
            Step::Slow { from, to, way, latency, jitter } => {
                let delay = Delay { latency: *latency, jitter: *jitter };
                self.for_each_direction(*from, *to, *way, |world, from, to| {
                    world.network.paths_mut().slow(from, to, delay);
                })?;
            }
            Step::Drop { kind, from, to, way } => {
                let filter = filter(*kind);
                self.for_each_direction(*from, *to, *way, |world, from, to| {
                    world.drop_messages(from, to, filter)
                })?;
            }
            Step::Design(designs) => self.follow_designs(*designs)?,
            Step::Undrop => self.network.paths_mut().undrop(),
            Step::Roll { node, what: ForcedSample::ElectionDelay, value } => {
                self.require_server(*node)?
                    .node
                    .force(hashslot_node::RandomChoice::ElectionDelay, *value);
            }
            Step::Clock { node, offset } => {
                self.require_server(*node)?.shift_clock(offset.micros())
            }
            Step::AddNode(port) => self.add_node(*port, None, cause, trace)?,
            Step::AddSentinel(port) => self.add_sentinel(*port, cause, trace)?,
            Step::Address(step) => self.execute_address_step(step, cause, trace)?,
            Step::Workload { rate_per_second, keys, value_size, hot_percent, from_replicas } => {
                self.set_workload(WorkloadPlan {
                    rate_per_second: *rate_per_second,
                    keys: *keys,
                    writes_percent: WRITES_PERCENT,
                    value_bytes: value_size.map_or(0, |size| size.bytes() as usize),
                    hot_percent: *hot_percent,
                    from_replicas: *from_replicas,
                })?
            }
            Step::Work(step) => self.apply_work(step)?,
            Step::Shop(step) => self.apply_shop(step)?,
            Step::WorkloadOff => self.stop_workload()?,
            Step::Config { node, name, value } => {
                let value = String::from_utf8_lossy(value);
                self.require_server(*node)?.node.configure(name.as_str(), &value)?;
            }
            Step::RedisCli(call) => self.start_redis_cli(call, cause, trace)?,
            Step::Answer(line) => self.answer_redis_cli(line, cause, trace)?,
            Step::Interrupt => self.interrupt_redis_cli(cause, trace)?,
            Step::Run(_) | Step::RunUntil { .. } => {}
        }
        Ok(())
    }

    pub(super) fn crash(&mut self, port: Port, cause: EventId, trace: &mut Trace) -> StepResult {
        let actor = self.require_node(port)?;
        if self.network.paths().is_down(actor) {
            return Err(format!("{} has crashed already: restart it first", port.number()));
        }
        self.end_process((actor, Some(cause)), Lifecycle::Crashed, trace);
        self.network.crash(actor, &mut self.queue);
        Ok(())
    }

    pub(super) fn restart(
        &mut self,
        port: Port,
        (data, at): (DiskState, Option<NodeAddress>),
        cause: EventId,
        trace: &mut Trace,
    ) -> StepResult {
        let actor = self.require_node(port)?;
        let down = self.network.paths().is_down(actor);
        let end = if down { FailureScope::Machine } else { FailureScope::Process };
        let last = self.require_addr(port)?;
        let addr = at.map_or(last, |at| at.or(last));
        let has_moves = at.is_some() || !self.directory.is_plain();
        let is_free = if has_moves { self.require_free(port, addr) } else { Ok(()) };
        let server = self.require_server(port)?;
        if !matches!(server.process, Process::Ended) {
            return Err(format!("{} has not ended: kill or crash it first", port.number()));
        }
        is_free?;
        let found = || server.node.on_disk(end);
        if server.node.is_standalone()
            && matches!(data, DiskState::LostConfig | DiskState::TornConfig)
        {
            return Err(format!("{} belongs to no cluster: it has no nodes.conf", port.number()));
        }
        let saved = (!server.node.is_standalone()).then(|| server.node.nodes_conf().text());
        let (durable, found) = match data {
            DiskState::Keep => (saved, found()),
            DiskState::Empty => (saved, LoadedDataset::default()),
            DiskState::LostConfig => (None, LoadedDataset::default()),
            DiskState::TornConfig => (saved.as_deref().map(torn), found()),
        };
        let Some(durable) = durable.map(|text| NodesConf::parse(&text)).transpose().ok() else {
            self.emit((actor, Some(cause)), EventKind::Life(Lifecycle::Failed), trace);
            return Ok(());
        };
        let config = server.node.config_file().clone();
        let times = (server.incarnation + 1, server.clock_offset());
        let hardware = server.node.hardware().clone();
        let old_data = server.node.keyspace().clone();
        if let Some(failure) = self.load_failure(port, &found) {
            self.emit((actor, Some(cause)), EventKind::Life(failure), trace);
            return Ok(());
        }
        let mut server =
            self.new_server((port, addr), times, config, (durable.map(Arc::new), found));
        server.node.set_hardware(hardware);
        self.save_writes_before_restart(actor);
        self.replace_server(actor, server);
        self.listen(actor, port, addr);
        self.network.boot(actor, &mut self.queue);
        self.observe_restart(actor, &old_data, cause);
        self.start((actor, Some(cause)), trace);
        Ok(())
    }

    fn pause(&mut self, port: Port, cause: EventId, trace: &mut Trace) -> StepResult {
        let actor = self.require_alive(port)?;
        let number = port.number();
        let server = self.require_server(port)?;
        match server.process {
            Process::Running => {}
            Process::Busy(_) => {
                return Err(format!("{number} is busy with a call: wait until that is done"));
            }
            Process::Paused { .. } | Process::Ended => {
                return Err(format!("{number} is paused already: resume it first"));
            }
        }
        server.process = Process::Paused { missed: MissedInputs::default() };
        let paused = self.emit((actor, Some(cause)), EventKind::Life(Lifecycle::Paused), trace);
        self.observe_stop(actor, paused);
        Ok(())
    }

    /// Resumes a paused process, which then handles its deferred inputs.
    fn resume(&mut self, port: Port, cause: EventId, trace: &mut Trace) -> StepResult {
        let actor = self.require_alive(port)?;
        let hint = || format!("{} is not paused: there is nothing to resume", port.number());
        let server = self.server_mut(actor).ok_or_else(hint)?;
        let Process::Paused { missed } = &mut server.process else { return Err(hint()) };
        let missed = std::mem::take(missed);
        server.process = Process::Running;
        let resumed = self.emit((actor, Some(cause)), EventKind::Life(Lifecycle::Resumed), trace);
        self.catch_up((actor, Some(resumed)), missed, trace);
        Ok(())
    }

    pub(super) fn end_process(
        &mut self,
        by: CausedBy,
        how: Lifecycle,
        trace: &mut Trace,
    ) -> EventId {
        if let Some(server) = self.server_mut(by.0) {
            server.process = Process::Ended;
        }
        let ended = self.emit(by, EventKind::Life(how), trace);
        self.observe_stop(by.0, ended);
        ended
    }

    pub(super) fn add_node(
        &mut self,
        port: Port,
        at: Option<NodeAddress>,
        cause: EventId,
        trace: &mut Trace,
    ) -> StepResult {
        if self.find(port).is_some() {
            let free = self.servers().map(|(_, port, _)| port.number()).max().unwrap_or(6999) + 1;
            return Err(format!("{} exists already: {free} is free", port.number()));
        }
        let usual = self.next_addr(port);
        let addr = at.map_or(usual, |at| at.or(usual));
        if at.is_some() || !self.directory.is_plain() {
            self.require_free(port, addr)?;
        }
        self.add_server((port, addr), Some(cause), trace);
        Ok(())
    }

    pub(crate) fn is_waiting(&self, actor: ActorId) -> bool {
        match self.user(actor).map(|user| &user.who) {
            Some(UserKind::Client(client)) => client.unanswered() > 0,
            Some(UserKind::RedisCli(process)) => process.status() == Status::Working,
            Some(UserKind::Workload(_) | UserKind::Shop(_) | UserKind::Outside) | None => false,
        }
    }

    /// Returns the client with this name. The CLI client and the per-node clients are created on
    /// first use.
    pub(super) fn client_named(&mut self, name: &ClientName) -> Result<ActorId, String> {
        if let Some((actor, _)) = self.client(name) {
            return Ok(actor);
        }
        match name {
            ClientName::Cli => {
                let lowest = self.servers().map(|(_, port, _)| port).min();
                let via = lowest.ok_or("there is no node to talk to: add one first")?;
                self.add_client(name.clone(), ClientKind::Follow, via)
            }
            ClientName::Node(port) => self.add_client(name.clone(), ClientKind::Plain, *port),
            ClientName::Named(client) => {
                let client = client.as_str();
                Err(format!("there is no client {client}: `$ client {client} plain via 7000`"))
            }
        }
    }

    pub(super) fn add_client(
        &mut self,
        name: ClientName,
        kind: ClientKind,
        via: Port,
    ) -> Result<ActorId, String> {
        let via = endpoint_of(self.require_addr(via)?);
        let host = match &name {
            ClientName::Cli => "cli".to_owned(),
            ClientName::Node(port) => format!("client of {}", port.number()),
            ClientName::Named(name) => name.as_str().to_owned(),
        };
        if self.client(&name).is_some() {
            return Err(format!("there is a client {host} already: give this one another name"));
        }

        let client = Client::new(kind, via).with_waiting_after(self.setup.patience);
        let actor = self.add_user(&host, UserKind::Client(client));
        self.clients.push((name, actor));
        Ok(actor)
    }

    pub(crate) fn add_user(&mut self, name: &str, who: UserKind) -> ActorId {
        let actor = self.network.add_host(Arc::from(name), None);
        self.actors.push(Arc::new(Actor::User(Box::new(User::new(who)))));
        self.event_counts.push(0);
        actor
    }

    fn set_workload(&mut self, plan: WorkloadPlan) -> StepResult {
        if self.setup.sentinels > 0 {
            return Err("a workload needs a cluster: send commands yourself".to_owned());
        }
        if self.actors.is_empty() {
            return Err("there is no node to talk to: add one first".to_owned());
        }
        let now = self.now();
        let known = self.workload.and_then(|actor| self.user_mut(actor));
        if let Some(User { who: UserKind::Workload(workload), .. }) = known {
            workload.change(plan, now);
        } else {
            let addrs = self.servers().filter_map(|(it, ..)| self.network.paths().host(it).addr);
            let via: Vec<_> = addrs.map(endpoint_of).collect();
            let rng = SimRng::new(self.setup.seed, "workload", 0);
            let workload = Workload::new(plan, &via, rng, now);
            self.workload = Some(self.add_user("workload", UserKind::Workload(workload)));
        }
        if let Some(actor) = self.workload {
            self.queue.push(now, Due::Wake { actor });
        }
        Ok(())
    }

    fn stop_workload(&mut self) -> StepResult {
        match self.workload.and_then(|actor| self.user_mut(actor)) {
            Some(User { who: UserKind::Workload(workload), .. }) => {
                workload.stop();
                Ok(())
            }
            Some(_) | None => Err("there is no workload to stop".to_owned()),
        }
    }

    /// Returns the actor of the node at `port`, running or not, or a hint if there is no such node.
    pub fn require_node(&self, port: Port) -> Result<ActorId, String> {
        self.find(port).ok_or_else(|| {
            let known: Vec<_> = self.servers().map(|(_, p, _)| p.number().to_string()).collect();
            format!("there is no node {}: the nodes are {}", port.number(), known.join(", "))
        })
    }

    pub(super) fn require_server(&mut self, port: Port) -> Result<&mut Server, String> {
        let actor = self.require_node(port)?;
        self.server_mut(actor).ok_or_else(|| format!("{} is not a server", port.number()))
    }

    /// Returns the actor of the node at `port`, or a hint if it has no process. A paused process
    /// counts.
    fn require_alive(&self, port: Port) -> Result<ActorId, String> {
        let actor = self.require_node(port)?;
        match self.network.paths().host(actor).state {
            HostState::Up => Ok(actor),
            HostState::NoProcess | HostState::Down => {
                Err(format!("{} is not running: restart it first", port.number()))
            }
        }
    }
}

/// Truncates a nodes.conf in the middle of its last node line, as an interrupted write would.
fn torn(text: &str) -> String {
    let last_node = text.lines().rev().nth(1).unwrap_or(text);
    let keep = text.len() - text.lines().last().map_or(0, |line| line.len() + 1) - last_node.len();
    text[..keep + last_node.len() / 4].to_owned()
}
