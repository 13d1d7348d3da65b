//! Real nodes as child processes, with fault injection.
//!
//! All faults go through the kernel: SIGKILL, SIGSTOP, deleted files, dropped packets. The
//! processes, the directory and the firewall rules are removed on drop, including after a panic,
//! and by the [`Reaper`] if hashslot is killed.

mod addresses;
pub(crate) mod loopback;
pub(crate) mod reaper;
pub(crate) mod redis_server;
pub(crate) mod run_dir;
mod upgrade;
pub(crate) mod user_namespace;

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::{fs, mem};

use hashslot_core::base::{Addr, SimDuration};
use hashslot_core::node::{Service, Version};
use hashslot_core::sim::step::{DiskState, MessageKind, Port};

use super::address_table::AddressTable;
use super::faults::firewall::Firewall;
use super::faults::links::{LinkEnd, LinkFaults, ProxiedLinks};
use super::nodes::{CleanupPolicy, NODES_CONF, Nodes, Options};
use super::settings;
use crate::real::backend::{NodeRegistry, ProcessState, ServerBinary};
use crate::real::error::{LiveError, LiveResult};
use addresses::conf_lines;
use loopback::LoopbackSubnet;
use reaper::Reaper;
use redis_server::{LOG, Process};
use run_dir::RunDir;

/// The nodes of one cluster, running as child processes.
pub struct Processes {
    roll: NodeRegistry,
    running: BTreeMap<Port, Process>,
    cuts: BTreeSet<(Port, Port)>,
    paths: ProxiedLinks,
    subnet: LoopbackSubnet,
    addresses: AddressTable,
    program: ServerBinary,
    /// The servers of the nodes that were upgraded.
    upgraded: BTreeMap<Port, ServerBinary>,
    options: Options,
    /// The order of this field and the next two is their drop order.
    firewall: Firewall,
    folder: RunDir,
    reaper: Reaper,
}

impl Processes {
    /// Starts `count` empty, unconnected nodes on consecutive ports from `first_port`.
    pub fn start(
        program: &ServerBinary,
        first_port: u16,
        count: u16,
        options: Options,
    ) -> Result<Processes, LiveError> {
        if count > LoopbackSubnet::NODES_MAX {
            return Err(LiveError::unsupported(format!(
                "{count} nodes are too many: this machine runs at most {}",
                LoopbackSubnet::NODES_MAX
            )));
        }
        program.must_form_a_stage()?;
        let subnet = LoopbackSubnet::reserve(first_port, count)?;
        let folder = RunDir::make()?;
        let reaper = Reaper::start(folder.path())
            .map_err(|error| LiveError::host(format!("no shell `sh` can be started: {error}")))?;
        let mut processes = Processes {
            roll: NodeRegistry::default(),
            running: BTreeMap::new(),
            firewall: Firewall::new(subnet.network()),
            cuts: BTreeSet::new(),
            paths: ProxiedLinks::default(),
            folder,
            reaper,
            subnet,
            addresses: AddressTable::default(),
            program: program.clone(),
            upgraded: BTreeMap::new(),
            options,
        };
        let nodes = processes.options.initial_addresses(first_port, count);
        for &(port, at) in &nodes {
            processes.launch(port, at)?;
        }
        for (port, _) in nodes {
            processes.await_node(port)?;
        }
        Ok(processes)
    }

    fn node_folder(&self, port: Port) -> PathBuf {
        self.folder.path().join(port.to_string())
    }

    fn track_table(&mut self) {
        if let Some(table) = self.firewall.table() {
            self.reaper.table(table);
        }
    }

    /// Starts a new node at the real address that stands for the script's address `at`.
    fn launch(&mut self, port: Port, at: Addr) -> LiveResult {
        let addr = self.real_addr(at)?;
        self.addresses.record_start(port, at);
        self.update_silence(Some(addr.ip))?;
        self.spawn(port, addr)?;
        self.roll.register(port, addr.ip);
        self.roll.relocate(port, addr);
        Ok(())
    }

    fn spawn(&mut self, port: Port, addr: Addr) -> LiveResult {
        let folder = self.node_folder(port);
        let program = self.upgraded.get(&port).unwrap_or(&self.program);
        let flags = settings::flags(port, &self.options, program.bus_flags());
        let process = Process::spawn(program, &folder, &self.settings(port, addr), &flags)?;
        self.reaper.track(process.pid());
        self.running.insert(port, process);
        Ok(())
    }

    fn await_node(&mut self, port: Port) -> LiveResult {
        let folder = self.node_folder(port);
        if let Some(place) = self.roll.place(port)
            && let Some(process) = self.running.remove(&port)
        {
            self.running.insert(port, process.wait_until_up(&folder, place)?);
        }
        Ok(())
    }

    fn end(&mut self, port: Port, standing: ProcessState) {
        self.roll.set_state(port, standing);
        if let Some(process) = self.running.remove(&port) {
            let pid = process.pid();
            drop(process);
            self.reaper.untrack(pid);
        }
    }

    fn settings(&self, port: Port, addr: Addr) -> String {
        let all = settings::of_a_node(port, &self.options).into_iter();
        all.map(|(name, value)| format!("{name} {value}\n")).chain([conf_lines(addr)]).collect()
    }

    /// Starts an ended node again, at the real address `addr` or at its last one.
    fn start_again(&mut self, port: Port, data: DiskState, addr: Option<Addr>) -> LiveResult {
        if self.running.get_mut(&port).is_some_and(Process::is_ending) {
            self.end(port, ProcessState::Ended);
        }
        self.roll.may_restart(port, data)?;
        let Some(addr) = addr.or(self.roll.addr(port)) else { return Ok(()) };
        self.relocate(port, addr)?;
        let folder = self.node_folder(port);
        if data != DiskState::Keep {
            remove(&folder.join("appendonlydir"))?;
            remove(&folder.join("dump.rdb"))?;
        }
        if data == DiskState::LostConfig {
            remove(&folder.join(NODES_CONF))?;
        }
        self.update_silence(Some(addr.ip))?;
        self.spawn(port, addr)?;
        self.await_node(port)?;
        self.roll.set_state(port, ProcessState::Running);
        Ok(())
    }
}

impl LinkFaults for Processes {
    fn end(&mut self, port: Port) -> Result<LinkEnd, LiveError> {
        self.addresses.record_proxy()?;
        Ok(LinkEnd { port, ip: self.roll.ip(port)?, namespace: None })
    }

    fn firewall(&mut self, _: Port) -> Result<&mut Firewall, LiveError> {
        Ok(&mut self.firewall)
    }

    fn paths(&mut self) -> &mut ProxiedLinks {
        &mut self.paths
    }
}

impl Nodes for Processes {
    fn roll(&self) -> &NodeRegistry {
        &self.roll
    }

    fn describe(&self) -> String {
        format!("redis-server {} as processes of this machine", self.program.version())
    }

    fn folder(&self, port: Port) -> Option<PathBuf> {
        Some(self.node_folder(port))
    }

    fn pid(&self, port: Port) -> Option<u32> {
        self.running.get(&port).map(Process::pid)
    }

    fn file(&self, port: Port, name: &str) -> String {
        let bytes = fs::read(self.node_folder(port).join(name)).unwrap_or_default();
        String::from_utf8_lossy(&bytes).into_owned()
    }

    fn log_text(&self, port: Port) -> String {
        self.file(port, LOG)
    }

    fn add(&mut self, port: Port) -> LiveResult {
        self.add_at(port, Addr::loopback(port.number()))
    }

    fn add_at(&mut self, port: Port, at: Addr) -> LiveResult {
        self.roll.may_add(port)?;
        self.launch(port, at)?;
        self.await_node(port)
    }

    fn expect_sentinel(&mut self, port: Port) -> LiveResult {
        self.roll.may_add(port)?;
        self.options.added_sentinels.push(port);
        Ok(())
    }

    fn kill(&mut self, port: Port) -> LiveResult {
        self.roll.may_kill(port)?;
        self.end(port, ProcessState::Ended);
        Ok(())
    }

    fn terminate(&mut self, port: Port) -> LiveResult {
        self.roll.may_kill(port)?;
        self.running.get_mut(&port).map_or(Ok(()), Process::terminate)
    }

    /// Drops the node's packets before killing it, so that peers see no connection reset.
    fn crash(&mut self, port: Port) -> LiveResult {
        self.roll.may_crash(port)?;
        self.silence_crashed(port)?;
        self.end(port, ProcessState::Crashed);
        Ok(())
    }

    fn restart(&mut self, port: Port, data: DiskState) -> LiveResult {
        self.start_again(port, data, None)
    }

    fn restart_at(&mut self, port: Port, data: DiskState, at: Addr) -> LiveResult {
        let addr = self.real_addr(at)?;
        self.start_again(port, data, Some(addr))
    }

    fn close_ports(&mut self, ports: &[(Port, Service)]) -> LiveResult {
        self.set_closed(ports)
    }

    fn vacate(&mut self, ips: &[Ipv4Addr]) -> LiveResult {
        self.set_vacant(ips)
    }

    fn upgrade(&mut self, port: Port, to: Version) -> LiveResult {
        self.replace_server(port, to)
    }

    fn pause(&mut self, port: Port) -> LiveResult {
        self.roll.may_pause(port)?;
        self.running.get(&port).map_or(Ok(()), Process::pause)?;
        self.roll.set_state(port, ProcessState::Paused);
        Ok(())
    }

    fn resume(&mut self, port: Port) -> LiveResult {
        self.roll.may_resume(port)?;
        self.running.get(&port).map_or(Ok(()), Process::resume)?;
        self.roll.set_state(port, ProcessState::Running);
        Ok(())
    }

    fn cut(&mut self, from: Port, to: Port) -> LiveResult {
        self.cut_all(&[(from, to)])
    }

    fn cut_all(&mut self, links: &[(Port, Port)]) -> LiveResult {
        let ips = |&(from, to): &(Port, Port)| Ok((self.roll.ip(from)?, self.roll.ip(to)?));
        let pairs: Vec<_> = links.iter().map(ips).collect::<Result<_, LiveError>>()?;
        self.firewall.cut_all(&pairs)?;
        self.cuts.extend(links);
        self.track_table();
        Ok(())
    }

    fn heal(&mut self, from: Port, to: Port) -> LiveResult {
        let (source, sink) = (self.roll.ip(from)?, self.roll.ip(to)?);
        self.paths.heal(from, to);
        match self.cuts.remove(&(from, to)) {
            true => self.firewall.heal(source, sink),
            false => Ok(()),
        }
    }

    fn heal_all(&mut self) -> LiveResult {
        self.paths.heal_all();
        self.cuts.clear();
        self.firewall.heal_all()
    }

    fn slow(
        &mut self,
        from: Port,
        to: Port,
        latency: SimDuration,
        jitter: SimDuration,
    ) -> LiveResult {
        let done = self.slow_down(from, to, latency, jitter);
        self.track_table();
        done
    }

    fn lose(&mut self, from: Port, to: Port, percent: u8) -> LiveResult {
        let done = self.lose_some(from, to, percent);
        self.track_table();
        done
    }

    fn drop_kind(&mut self, kind: MessageKind, from: Port, to: Port) -> LiveResult {
        let done = self.drop_some(kind, from, to);
        self.track_table();
        done
    }

    fn drop_none(&mut self) -> LiveResult {
        self.paths.drop_none();
        Ok(())
    }

    fn sever(&mut self, one: Port, other: Port) -> LiveResult {
        let done = self.break_connections(one, other);
        self.track_table();
        done
    }
}

impl Drop for Processes {
    fn drop(&mut self) {
        if self.options.afterwards == CleanupPolicy::Leave {
            mem::take(&mut self.running).into_values().for_each(Process::leave);
            self.firewall.leave();
            self.folder.leave();
        }
    }
}

/// Removes a file or directory, if it exists.
fn remove(path: &Path) -> Result<(), LiveError> {
    let removed = match path.is_dir() {
        true => fs::remove_dir_all(path),
        false if path.exists() => fs::remove_file(path),
        false => Ok(()),
    };
    removed
        .map_err(|error| LiveError::host(format!("{} cannot be removed: {error}", path.display())))
}
