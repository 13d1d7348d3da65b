//! The simulated nodes of a deployment, and the script of steps that has started them.

use std::net::Ipv4Addr;

use hashslot_base::SimDuration;
use hashslot_diagnosis::sorting::Arrange;
use hashslot_lesson::format::FrontMatter;
use hashslot_lesson::setup_of;
use hashslot_lesson::transcript::execute;
use hashslot_node::{Announcement, Config, Node, Opinion, Service};
use hashslot_sim::bootstrap::sentinels::MASTER_NAME;
use hashslot_sim::condition::Condition;
use hashslot_sim::session::Budget;
use hashslot_sim::step::{
    AddressStep, CliCall, DiskState, Line, MachineStep, Name, NodeAddress, Port, Setting, Step,
};
use hashslot_sim::{Level, Session, Trace, World};

use super::network::Place;
use super::routes::Routes;
use super::start::{Process, release_of};
use super::{Attempt, Doubt};
use crate::copy::script::{command, port};
use crate::{Release, report};

/// The time that the servers get to find each other, in seconds.
pub const PATIENCE_S: u64 = 25;
/// The length of the longest label of a node.
const LABEL_MAX: usize = 16;

pub struct Stage<'a> {
    pub routes: &'a Routes<'a>,
    /// The servers in the order of their nodes, with the Sentinels last.
    pub processes: Vec<&'a Process<'a>>,
    /// The servers that belong together: clusters, or a master with its replicas and Sentinels.
    pub groups: Vec<Group<'a>>,
    session: Session,
    front_matter: String,
    transcript: Vec<String>,
}

pub struct Group<'a> {
    pub members: Vec<&'a Process<'a>>,
    /// Whether the nodes of a cluster have met on their loopback interface.
    pub is_local: bool,
}

impl<'a> Stage<'a> {
    /// Starts an empty node for each server, with its settings and at its address.
    pub(super) fn new(routes: &'a Routes<'a>, processes: Vec<&'a Process<'a>>) -> Attempt<Self> {
        let front_matter = front_matter(&processes);
        let setup = setup_of(&FrontMatter::parse(&front_matter).ok_or(Doubt::TooLarge)?);
        let session = Session::try_with(setup, Level::Facts, Budget::default());
        let (session, transcript) = (session.ok_or(Doubt::Unexplained)?, Vec::new());
        let mut stage =
            Stage { routes, processes, groups: Vec::new(), session, front_matter, transcript };
        // The Sentinels of the setup must let go of the servers first.
        for process in stage.processes.clone().into_iter().rev() {
            stage.configure(process)?;
            stage.perform(Step::Kill(stage.port(process)))?;
        }
        stage.processes.clone().into_iter().try_for_each(|process| stage.boot(process))?;
        stage.perform(Step::Run(SimDuration::from_secs(3)))?;
        Ok(stage)
    }

    pub fn world(&self) -> &World {
        self.session.world()
    }

    pub fn nodes(&self) -> impl Iterator<Item = (&'a Process<'a>, Port)> {
        self.processes.iter().enumerate().map(|(position, &process)| (process, port(position)))
    }

    pub fn members(&self) -> impl Iterator<Item = &'a Process<'a>> {
        self.groups.iter().flat_map(|group| group.members.iter().copied())
    }

    pub fn port(&self, process: &Process) -> Port {
        port(self.position(process))
    }

    pub fn node<'w>(&self, world: &'w World, process: &Process) -> &'w Node {
        world.node(self.port(process)).expect("the setup has a node for each server")
    }

    pub fn position(&self, process: &Process) -> usize {
        let position = self.processes.iter().position(|known| known.index == process.index);
        position.expect("the server is on this stage")
    }

    /// Performs a step, adds it to the script, and returns its output.
    pub(super) fn perform(&mut self, step: Step) -> Attempt<Vec<String>> {
        self.transcript.push(step.to_string());
        let output = execute(&mut self.session, &Line::Step(step));
        self.transcript.extend((!output.lines.is_empty()).then(|| "...".to_owned()));
        output.refusal.map_or(Ok(output.lines), |_| Err(Doubt::Unexplained.into()))
    }

    /// Sends a command that stands for the directive `name`, and must succeed.
    pub(super) fn require(&mut self, process: &Process, name: &str, words: &[&str]) -> Attempt {
        match &self.perform(command(self.position(process), words))?[..] {
            [reply] if reply.starts_with("OK") => Ok(()),
            _ => Err(Doubt::NotSimulated(process.quote(&[name]).clone()).into()),
        }
    }

    /// Sets what CONFIG SET cannot.
    pub(super) fn set(&mut self, process: &Process, name: &str, value: &str) -> Attempt {
        let (node, value) = (self.port(process), value.to_owned().into());
        let setting = Setting::parse(name).expect("the name is a constant");
        let done = self.perform(Step::Config { node, name: setting, value });
        done.map(drop).map_err(|_| Doubt::NotSimulated(process.quote(&[name]).clone()).into())
    }

    pub(super) fn redis_cli(&mut self, args: Vec<String>) -> Attempt<Vec<String>> {
        let mut call = CliCall::default();
        call.args = args.into_iter().map(Into::into).collect();
        self.perform(Step::RedisCli(call))
    }

    /// Writes the settings of `process` into the configuration file of its node.
    fn configure(&mut self, process: &Process) -> Attempt {
        if process.is_sentinel() {
            return self.require(process, "sentinel", &["SENTINEL", "REMOVE", MASTER_NAME]);
        }
        for (name, mut value) in process.startup.config.changed() {
            if ["cluster-announce-ip", Announcement::HOST_SETTING].contains(&name) {
                value = self.routes.simulated_ip(process.index, &value, process).to_string();
            }
            if Config::is_settable(name) && !Config::is_inert(name) {
                self.require(process, name, &["CONFIG", "SET", name, &value])?;
            }
        }
        if let Some(master) = &process.startup.master {
            let master = self.routes.simulated(process.index, master);
            let (ip, port) = (master.ip().to_string(), master.port().to_string());
            self.require(process, "replicaof", &["REPLICAOF", &ip, &port])?;
        } else if !self.node(self.world(), process).is_master() {
            self.require(process, "replicaof", &["REPLICAOF", "NO", "ONE"])?;
        }
        self.require(process, "", &["CONFIG", "REWRITE"])?;
        let mut renames = process.startup.renames.iter();
        renames.try_for_each(|rename| self.set(process, "rename-command", rename))
    }

    /// Starts the stopped node of `process` as its container.
    fn boot(&mut self, process: &Process) -> Attempt {
        let (routes, node, ip) = (self.routes, self.port(process), self.routes.node_ip(process));
        let name = process.container.container_name.as_ref().unwrap_or(&process.container.name);
        if let Some(machine) = Name::parse(name) {
            let place = MachineStep::Place { nodes: vec![node], machine, zone: None };
            self.perform(Step::Machine(place))?;
        }
        let at = node_address(ip, process.startup.port, process.startup.bus_port)?;
        let data = if process.is_cluster_node() { DiskState::LostConfig } else { DiskState::Empty };
        self.perform(Step::Address(AddressStep::Restart { node, data, at }))?;
        for name in
            routes.network.attachments(process.place).iter().flat_map(|joined| &joined.names)
        {
            // Parsing leaves out the names that a step cannot have.
            if self.world().resolve(name).is_none()
                && let Ok(step) = Step::parse(&format!("$ name {name} for {node}"))
            {
                self.perform(step)?;
            }
        }
        if let Some(outer) = routes.published(process, Service::Client) {
            let bus = routes.published(process, Service::Bus);
            let at = node_address(routes.network.ip(Place::Host), outer, bus)?;
            self.perform(Step::Address(AddressStep::Publish { node, at }))?;
        }
        self.log_in(process)
    }

    /// Gives the prompts of the sandbox the password of a data server.
    fn log_in(&mut self, process: &Process) -> Attempt {
        let password = &process.startup.config.require_pass;
        if password.is_empty() || process.is_sentinel() {
            return Ok(());
        }
        let (ip, port) =
            (self.routes.node_ip(process).to_string(), process.startup.port.to_string());
        let args = ["-c", "-h", &ip, "-p", &port, "-a", password].map(str::to_owned);
        if self.position(process) == 0 {
            self.redis_cli(args.to_vec())?;
        }
        self.redis_cli(args[1..].to_vec()).map(drop)
    }

    /// Lets time pass until every group has formed.
    pub(super) fn settle(&mut self) -> Attempt {
        let seconds = self.wait(&mut self.world().clone(), 0);
        self.perform(Step::Run(SimDuration::from_secs(seconds.unwrap_or(PATIENCE_S))))?;
        seconds.map(drop).ok_or(Doubt::Unexplained.into())
    }

    /// Runs `world` until every group has formed, and returns the seconds that this took. The nodes
    /// of a cluster must hear from each other after the Unix time `since_ms`.
    pub fn wait(&self, world: &mut World, since_ms: u64) -> Option<u64> {
        (1..=PATIENCE_S).find(|_| {
            world.run_for(SimDuration::from_secs(1), &mut Trace::new(Level::Off));
            self.groups.iter().all(|group| {
                group.members.iter().all(|member| self.has_joined(world, member, group, since_ms))
            })
        })
    }

    fn has_joined(&self, world: &World, process: &Process, group: &Group, since_ms: u64) -> bool {
        let node = self.node(world, process);
        if process.is_sentinel() {
            let known = node.peer_views().filter(|peer| peer.opinion == Opinion::Ok);
            return known.count() >= group.members.len();
        }
        let hears = |other: &&Process| {
            let other = self.node(world, other);
            other.id() == node.id()
                || node.peer_view(other.id()).is_some_and(|peer| {
                    peer.opinion == Opinion::Ok
                        && peer.heard_ms > since_ms
                        && peer.role == other.role()
                })
        };
        let is_up = || world.holds(&Condition::ClusterOk(self.port(process)));
        (node.is_master() || node.replication().is_connected())
            && (!process.is_cluster_node() || is_up() && group.members.iter().all(hears))
    }

    /// The servers with their roles, each master followed by its replicas.
    pub fn roster(&self) -> Vec<report::Node> {
        let node = |process: &Process| self.node(self.world(), process);
        let master_of = |process: &Process| match &process.startup.master {
            Some(address) => {
                let to = (address, Service::Client);
                self.routes.connect(Some(process.index), to, |other| other != process).ok()
            }
            None => {
                let id = node(process).master()?;
                self.processes.iter().copied().find(|other| node(other).id() == id)
            }
        };
        let describe = |process: &Process| {
            let written = process.startup.master.as_ref().map(ToString::to_string);
            let master = master_of(process).map(|master| master.container.name.clone()).or(written);
            let role = match master {
                _ if process.is_sentinel() => "sentinel",
                Some(_) => "slave",
                None => "master",
            };
            let slots = process.is_cluster_node().then(|| node(process).own_slots().ranges());
            report::Node {
                name: process.container.name.clone(),
                id: String::new(),
                address: None,
                hostname: None,
                master,
                slots: slots.unwrap_or_default(),
                flags: vec![role.to_owned()],
                port_in_copy: Some(self.port(process).number()),
            }
        };
        let mut processes = self.processes.clone();
        processes.arrange_by(|own| {
            let master = master_of(own).map(|master| master.index);
            (own.is_sentinel(), master.unwrap_or(own.index), master, own.index)
        });
        processes.into_iter().map(describe).collect()
    }

    pub fn lesson(&self) -> String {
        format!(
            "{}These steps start simulated servers with the settings of your containers.\n\n\
             ```lab setup\n{}\n```\n",
            self.front_matter,
            [&self.transcript[..], &self.loopback_mappings()].concat().join("\n")
        )
    }

    /// The steps that let a client in the sandbox follow a redirect to `localhost`, as one on the
    /// host does. A node has only one mapping, so there are none if nodes need the host's address.
    fn loopback_mappings(&self) -> Vec<String> {
        let processes = self.processes.iter();
        if processes.clone().any(|one| one.place == Place::Host || one.announced_host().is_some()) {
            return Vec::new();
        }
        let local = processes.filter(|one| one.startup.config.announce_hostname == "localhost");
        let steps = local.filter_map(|process| {
            let outer = self.routes.published(process, Service::Client)?;
            let at = node_address(Ipv4Addr::LOCALHOST, outer, None).ok()?;
            Some(AddressStep::Publish { node: self.port(process), at }.to_string())
        });
        steps.collect()
    }
}

pub(super) fn node_address(ip: Ipv4Addr, port: u16, bus: Option<u16>) -> Attempt<NodeAddress> {
    // Above `Port::MAX`, an address needs a bus port even if nothing uses it.
    let bus = bus.or((port > Port::MAX).then(|| port - Port::MAX));
    let bus = bus.map(|bus| format!("@{bus}")).unwrap_or_default();
    format!("{ip}:{port}{bus}").parse().map_err(|_| Doubt::Unexplained.into())
}

fn front_matter(processes: &[&Process]) -> String {
    const TITLE: &str = "Your containers";
    let (count, image) = (processes.len(), &processes[0].container.image);
    let [major, minor, _] = release_of(image);
    let release = Release { is_valkey: image.is_valkey, version: format!("{major}.{minor}") };
    let servers = match processes.iter().filter(|process| process.is_sentinel()).count() {
        0 if processes[0].is_cluster_node() => format!("cluster: {{ empty: {count} }}"),
        0 => format!("servers: {count} standalone"),
        sentinels => {
            format!("sentinel: {{ replicas: {}, sentinels: {sentinels} }}", count - sentinels - 1)
        }
    };
    let label = |(position, process): (usize, &&Process)| {
        let is_plain = |letter: &char| letter.is_ascii_alphanumeric() || "-_.".contains(*letter);
        let name: String = process.container.name.chars().filter(is_plain).collect();
        // The end of a long name tells it from the others.
        let end = match name.split_at(name.len().saturating_sub(LABEL_MAX)) {
            ("", whole) => whole,
            (_, end) => end.split_once(['-', '_']).map_or(end, |(_, words)| words),
        };
        format!("{} = {}", port(position), if end.is_empty() { "redis" } else { end })
    };
    let names: Vec<String> = processes.iter().enumerate().map(label).collect();
    format!(
        "---\nformat: 1\n{}\ntitle: {TITLE}\nabout: The servers of a deployment, simulated.\n\
         minutes: 5\nmisconception: \"You can only try this in real containers.\"\n{servers}\n\
         names: {}\n---\n\n# {TITLE}\n\n",
        release.nearest().front_matter(),
        names.join(", ")
    )
}
