//! The address under which a master lists a replica.
//!
//! The rule (Redis 7.0, `replication.c: syncWithMaster, replconfCommand, roleCommand`): in the
//! handshake, a replica sends `replica-announce-port` in place of its own port, and
//! `replica-announce-ip` if it is set. The master checks neither. It shows them in INFO and ROLE,
//! and FAILOVER connects to them. So a changed setting takes effect with the next handshake.
//!
//! How we differ: both values travel in one message. Logs and events name the true address.

use std::sync::Arc;

use hashslot_base::Addr;

use super::replica_link::Replica;
use crate::io::repl_message::ReplMessage;
use crate::server::{Config, Server};

/// The length of the longest host that a master accepts (`NET_HOST_STR_LEN`, less its NUL).
pub(super) const HOST_BYTES_MAX: usize = 255;

/// The parts of its address that a replica has replaced.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Announcement {
    /// `replica-announce-ip`, which can be any text.
    pub host: Option<Arc<str>>,
    /// `replica-announce-port`.
    pub port: Option<u16>,
}

impl Announcement {
    /// The name of the setting for the host.
    pub const HOST_SETTING: &str = "replica-announce-ip";
    /// The name of the setting for the port.
    pub const PORT_SETTING: &str = "replica-announce-port";

    /// Returns what a replica with this configuration announces in its next handshake.
    pub fn of(config: &Config) -> Announcement {
        let host = config.shown.get(Self::HOST_SETTING).filter(|host| host.len() <= HOST_BYTES_MAX);
        Announcement {
            host: host.map(|host| host.as_str().into()),
            port: config.shown.get(Self::PORT_SETTING).and_then(|port| port.parse().ok()),
        }
    }

    /// Returns the announced address of a replica at `own`; `None` if the host is no IPv4 address.
    pub fn addr(&self, own: Addr) -> Option<Addr> {
        let ip = self.host.as_deref().map_or(Some(own.ip), |host| host.parse().ok())?;
        Some(Addr::of(ip, self.port.unwrap_or(own.port)))
    }
}

impl Replica {
    /// The port that INFO and ROLE show.
    pub(in crate::server) fn listed_port(&self) -> u16 {
        self.announced.port.unwrap_or(self.addr.port)
    }

    /// The address that FAILOVER uses. No host name is resolved: the true address stands for it.
    pub(super) fn listed_addr(&self) -> Addr {
        self.announced.addr(self.addr).unwrap_or(self.addr)
    }
}

impl Server {
    /// Builds the handshake message in which this replica reports its address.
    pub(super) fn address_message(&self) -> ReplMessage {
        let port = self.listen_addr.port;
        match Announcement::of(&self.config) {
            Announcement { host: None, port: None } => ReplMessage::Port { port },
            Announcement { host, port: announced_port } => {
                ReplMessage::Announce { port, host, announced_port }
            }
        }
    }
}
