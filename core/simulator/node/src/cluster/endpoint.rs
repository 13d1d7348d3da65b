//! Announced addresses and hostnames, and the endpoints reported to clients.
//!
//! The problem: a node behind NAT, or one whose clients verify hostnames (TLS), cannot be reached
//! at its socket address. The idea: a node *announces* another address, or a hostname; other nodes
//! pass the hostname on to clients, but never use it themselves.
//!
//! The rule (Redis 7.0, `cluster.c: clusterUpdateMyselfIp, clusterUpdateMyselfAnnouncedPorts,
//! updateAnnouncedHostname, clusterProcessPingExtensions, getPreferredEndpoint`):
//! 1. An announced IP is sent in every header, and the node no longer learns its own address from
//!    sockets. Without one the field is empty, and the receiver uses the socket's peer address.
//! 2. Announced ports replace the real ones; the bus port stays the real one unless it is announced
//!    too.
//! 3. A hostname is sent as an extension of PING, PONG and MEET; a message without it clears the
//!    hostname. It is saved only with the next change that triggers a save.
//! 4. Redirects, CLUSTER SLOTS and SHARDS use the endpoint type preferred *by the replying node*:
//!    the IP; the hostname, or `?` if there is none; or nothing, which means the host that the
//!    client contacted.
//! 5. In Valkey, an announced client IP or port replaces the node's address in all replies, but not
//!    on the bus or in replication (`clusterNodeIp, clusterNodeClientPort`).

use std::net::Ipv4Addr;
use std::sync::Arc;

use hashslot_base::{Addr, ConnId};
use hashslot_store::Reply;

use super::Cluster;
use super::peers::{MYSELF, PeerIdx};
use crate::io::bus_message::{Announced, Message};
use crate::io::fact::Fact;
use crate::server::{Endpoint, Server};

/// The default offset of the bus port from the client port (`CLUSTER_PORT_INCR`).
pub(super) const BUS_PORT_OFFSET: u16 = 10_000;

impl Cluster {
    /// The hostname that this node announces.
    pub(super) fn announced_hostname(&self, server: &Server) -> Option<Arc<str>> {
        let hostname = &server.config().announce_hostname;
        (!hostname.is_empty()).then(|| Arc::from(&**hostname))
    }

    pub(super) fn announces_ip(&self, server: &Server) -> bool {
        !server.config().announce_ip.is_empty()
    }

    /// This node's address for message headers: the IP is unspecified unless one is announced
    /// (rules 1 and 2).
    pub(super) fn announced_addr(&self, server: &Server) -> Addr {
        let me = self.peers.myself().addr;
        let ip = if self.announces_ip(server) { me.ip } else { Ipv4Addr::UNSPECIFIED };
        Addr { ip, ..me }
    }

    /// Applies the `cluster-announce-*` settings to this node's own entry.
    pub(super) fn update_myself_address(&mut self, server: &Server) {
        let config = &server.config();
        let port = |announced: u64, own: u16| match u16::try_from(announced) {
            Ok(0) | Err(_) => own,
            Ok(port) => port,
        };
        let mut addr = Addr {
            ip: self.peers.myself().addr.ip,
            port: port(config.announce_port, server.listen_addr().port),
            bus_port: port(config.announce_bus_port, server.listen_addr().bus_port),
        };
        if let Ok(announced) = config.announce_ip.parse() {
            addr.ip = announced;
            self.announced_ip = Some(announced);
        } else if self.announced_ip.take().is_some() {
            addr.ip = Ipv4Addr::UNSPECIFIED;
        }
        self.peers[MYSELF].addr = addr;
        let known = self.peers.cold(MYSELF).extra().hostname.as_deref().unwrap_or_default();
        if known != server.config().announce_hostname {
            self.peers.cold_mut(MYSELF).extra_mut().hostname = self.announced_hostname(server);
        }
        // A separator of nodes.conf in the name would corrupt the file.
        let is_storable = |name: &String| !name.contains(|it: char| it <= ' ' || it == ',');
        let announced = Announced {
            nodename: config.stored("cluster-announce-human-nodename").filter(is_storable),
            zone: config
                .availability_zone()
                .filter(|zone| server.profile().zones_spread && is_storable(zone)),
            client_ip: config.stored("cluster-announce-client-ipv4"),
            client_port: config.stored("cluster-announce-client-port"),
        };
        self.set_announced(MYSELF, announced.shared());
    }

    /// Records a node's announced name and client address.
    pub(super) fn set_announced(&mut self, index: PeerIdx, announced: Option<Arc<Announced>>) {
        if self.peers.cold(index).extra().announced != announced {
            self.peers.cold_mut(index).extra_mut().announced = announced;
            self.todo.save = true;
        }
    }

    /// The IP address of a node in a reply to `client` (rule 5).
    pub(super) fn client_ip(&self, index: PeerIdx, client: ConnId, server: &Server) -> String {
        match self.peers.cold(index).extra().announced.as_ref().and_then(|it| it.client_ip) {
            Some(ip) => ip.to_string(),
            None => server.ip_for(client, self.peers[index].addr),
        }
    }

    /// The `availability-zone` field of a node in CLUSTER SLOTS and SHARDS, if it has one.
    pub(super) fn zone_field(&self, index: PeerIdx) -> Option<(Reply, Reply)> {
        let zone = self.peers.cold(index).extra().announced.as_ref()?.zone.clone()?;
        self.profile.zones_spread.then(|| (Reply::bulk("availability-zone"), Reply::bulk(zone)))
    }

    /// The port of a node in replies (rule 5).
    pub(super) fn client_port(&self, index: PeerIdx) -> u16 {
        let announced = self.peers.cold(index).extra().announced.as_ref();
        announced.and_then(|it| it.client_port).unwrap_or(self.peers[index].addr.port)
    }

    /// Updates the sender's hostname from a heartbeat's extension (rule 3).
    pub(super) fn update_hostname(
        &mut self,
        sender: PeerIdx,
        message: &Message,
        server: &mut Server,
    ) {
        if self.peers.cold(sender).extra().hostname == message.hostname {
            return;
        }
        let hostname = message.hostname.clone();
        let peer = self.peers[sender].id;
        server
            .out()
            .note(Fact::HostnameHeard { peer, hostname: hostname.as_deref().map(Box::from) });
        self.peers.cold_mut(sender).extra_mut().hostname = hostname;
    }

    /// The hostname of a node, if one is known.
    pub(super) fn hostname_of<'a>(&'a self, index: PeerIdx, server: &'a Server) -> Option<&'a str> {
        match index {
            MYSELF => Some(&*server.config().announce_hostname).filter(|name| !name.is_empty()),
            _ => self.peers.cold(index).extra().hostname.as_deref(),
        }
    }

    /// A node's endpoint for redirects and CLUSTER SLOTS (`getPreferredEndpoint`); empty if the
    /// client should reuse the host that it contacted.
    pub(super) fn preferred_endpoint(
        &self,
        index: PeerIdx,
        client: ConnId,
        server: &Server,
    ) -> String {
        match server.config().preferred_endpoint {
            Endpoint::Ip => self.client_ip(index, client, server),
            Endpoint::Hostname => self.hostname_of(index, server).unwrap_or("?").to_owned(),
            Endpoint::Unknown => String::new(),
        }
    }
}
