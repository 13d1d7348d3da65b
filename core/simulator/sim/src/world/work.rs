//! The world's side of work that takes time: its steps, and output that a peer does not read.

use bytes::Bytes;
use hashslot_base::{ActorId, ConnId, quote_arg};
use hashslot_node::{Effects, Hardware, Input, WorkStatus};

use super::apply::StepResult;
use crate::actor::{Process, Server};
use crate::directory::endpoint_of;
use crate::network::pipe::Payload;
use crate::step::{ByteSize, PathDirection, Port, WorkStep};
use crate::{Trace, World};

impl World {
    /// What the node of `server` is working on now.
    pub fn work_status(&self, server: &Server) -> WorkStatus {
        server.node.work_status(server.clock(self.setup.epoch, self.now()))
    }

    pub(super) fn apply_work(&mut self, step: &WorkStep) -> StepResult {
        step.ports().into_iter().try_for_each(|port| self.require_data_node(port))?;
        match *step {
            WorkStep::Data { node, ref key, size } => self.declare(node, key.as_ref(), size),
            WorkStep::FillDisk(node) => self.change_hardware(node, |it| it.is_disk_full = true),
            WorkStep::FreeDisk(node) => self.change_hardware(node, |it| it.is_disk_full = false),
            WorkStep::DiskRate { node, rate } => {
                self.change_hardware(node, |it| it.disk_rate = rate.map(ByteSize::bytes))
            }
            WorkStep::Bandwidth { from, to, way, rate } => {
                if way == PathDirection::BothWays {
                    self.set_bandwidth(to, from, rate)?;
                }
                self.set_bandwidth(from, to, rate)
            }
        }
    }

    /// Tells a node how much of its output is unread, on the connections where that can matter.
    pub(super) fn report_unread(&mut self, actor: ActorId, conns: Vec<ConnId>, trace: &mut Trace) {
        let (epoch, now) = (self.setup.epoch, self.now());
        let mut effects = Effects::default();
        for conn in conns {
            let bytes = self.unread_bytes(actor, conn);
            let Some(server) = self.server_mut(actor) else { return };
            let clock = server.clock(epoch, now);
            server.node.on_unread(clock, (conn, bytes), &mut effects);
        }
        self.perform((actor, None), &mut Vec::new(), effects.drain(), trace);
    }

    /// The bytes written to `conn` that are still on their way, or wait for a stopped process.
    fn unread_bytes(&self, actor: ActorId, conn: ConnId) -> u64 {
        let Some((near, far)) = self.network.ends_of(actor, conn) else { return 0 };
        let on_the_way = self.network.in_flight(near).filter_map(|segment| match &segment.load {
            Payload::Packet(packet) => Some(packet),
            Payload::Fin => None,
        });
        let inbox = self.server(far.actor).and_then(|server| match &server.process {
            Process::Paused { missed } => Some(&missed.inbox),
            Process::Busy(busy) => Some(&busy.missed.inbox),
            Process::Running | Process::Ended => None,
        });
        let waiting = inbox.into_iter().flatten().filter_map(|waiting| match &waiting.input {
            Input::Received { conn, packet } if *conn == far.conn => Some(packet),
            _ => None,
        });
        on_the_way.chain(waiting).map(|packet| packet.bulk_bytes()).sum()
    }

    /// Declares data at a master, and at its replicas, which would have got it long ago.
    fn declare(&mut self, port: Port, key: Option<&Bytes>, size: ByteSize) -> StepResult {
        let server = self.require_server(port)?;
        if matches!(server.process, Process::Ended) {
            return Err(format!("{port} is not running: restart it first"));
        }
        if !server.node.is_master() {
            return Err(format!("{port} is a replica: declare the data at its master"));
        }
        if let Some(key) = key.filter(|key| server.node.keyspace().get_stored(key).is_none()) {
            return Err(format!("{port} has no key {}: write it first", quote_arg(key)));
        }
        let master = Some(server.node.known_as());
        let replicas = self.servers().filter(|(.., server)| server.node.master() == master);
        for holder in replicas.map(|(_, port, _)| port).chain([port]).collect::<Vec<Port>>() {
            self.require_server(holder)?.node.declare(key, size.bytes());
        }
        Ok(())
    }

    /// The bytes per second to which `$ bandwidth` has limited the link from `from` to `to`.
    pub fn bandwidth(&self, from: Port, to: Port) -> Option<u64> {
        self.bandwidths.get(&(from, to)).copied()
    }

    fn set_bandwidth(&mut self, from: Port, to: Port, rate: Option<ByteSize>) -> StepResult {
        self.require_node(from).and(self.require_node(to))?;
        match rate {
            Some(rate) => self.bandwidths.insert((from, to), rate.bytes()),
            None => self.bandwidths.remove(&(from, to)),
        };
        self.update_link_rates(from)
    }

    /// Gives a node the rates of its links, by the present addresses of their receivers.
    pub(super) fn update_link_rates(&mut self, from: Port) -> StepResult {
        let own = self.bandwidths.iter().filter(|((sender, _), _)| *sender == from);
        let rates =
            own.filter_map(|(&(_, to), &rate)| Some((endpoint_of(self.addr_of(to)?), rate)));
        let rates = rates.collect();
        self.change_hardware(from, |hardware| hardware.link_rates = rates)
    }

    fn change_hardware(&mut self, port: Port, change: impl FnOnce(&mut Hardware)) -> StepResult {
        let node = &mut self.require_server(port)?.node;
        let mut hardware = node.hardware().clone();
        change(&mut hardware);
        node.set_hardware(hardware);
        Ok(())
    }

    fn require_data_node(&mut self, port: Port) -> StepResult {
        match self.require_server(port)?.node.is_sentinel() {
            true => Err(format!("{port} is a Sentinel and has no data: name a server")),
            false => Ok(()),
        }
    }
}
