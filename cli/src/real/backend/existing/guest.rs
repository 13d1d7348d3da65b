//! The nodes of a cluster as a guest has them: running, and with no access to their machines.

use std::net::{Ipv4Addr, SocketAddrV4};

use hashslot_core::base::SimDuration;
use hashslot_core::sim::step::{DiskState, MessageKind, Port};

use super::CapturedCluster;
use crate::real::backend::{NodeRegistry, Nodes};
use crate::real::error::{LiveError, LiveResult};

pub struct GuestNodes {
    registry: NodeRegistry,
    release: String,
}

impl GuestNodes {
    pub fn of(captured: &CapturedCluster) -> GuestNodes {
        let mut registry = NodeRegistry::default();
        captured
            .members
            .iter()
            .for_each(|node| registry.register(node.port, Ipv4Addr::UNSPECIFIED));
        GuestNodes { registry, release: captured.release().to_string() }
    }
}

fn no_access() -> LiveResult {
    Err(LiveError::unsupported("a guest has no access to the machines of the cluster"))
}

impl Nodes for GuestNodes {
    fn roll(&self) -> &NodeRegistry {
        &self.registry
    }

    fn describe(&self) -> String {
        format!("{} as a guest", self.release)
    }

    /// The addresses need not be IPv4, so the cluster's `Translator` has them.
    fn place(&self, _: Port) -> Option<SocketAddrV4> {
        None
    }

    fn pid(&self, _: Port) -> Option<u32> {
        None
    }

    fn file(&self, _: Port, _: &str) -> String {
        String::new()
    }

    fn log_text(&self, _: Port) -> String {
        String::new()
    }

    fn add(&mut self, _: Port) -> LiveResult {
        no_access()
    }

    fn kill(&mut self, _: Port) -> LiveResult {
        no_access()
    }

    fn crash(&mut self, _: Port) -> LiveResult {
        no_access()
    }

    fn restart(&mut self, _: Port, _: DiskState) -> LiveResult {
        no_access()
    }

    fn pause(&mut self, _: Port) -> LiveResult {
        no_access()
    }

    fn resume(&mut self, _: Port) -> LiveResult {
        no_access()
    }

    fn cut(&mut self, _: Port, _: Port) -> LiveResult {
        no_access()
    }

    fn heal(&mut self, _: Port, _: Port) -> LiveResult {
        no_access()
    }

    fn heal_all(&mut self) -> LiveResult {
        no_access()
    }

    fn slow(&mut self, _: Port, _: Port, _: SimDuration, _: SimDuration) -> LiveResult {
        no_access()
    }

    fn lose(&mut self, _: Port, _: Port, _: u8) -> LiveResult {
        no_access()
    }

    fn drop_kind(&mut self, _: MessageKind, _: Port, _: Port) -> LiveResult {
        no_access()
    }

    fn drop_none(&mut self) -> LiveResult {
        no_access()
    }

    fn sever(&mut self, _: Port, _: Port) -> LiveResult {
        no_access()
    }
}
