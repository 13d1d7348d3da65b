//! CLUSTER MEET and the handshake: how two nodes come to know each other.
//!
//! The rule (Redis 7.0, `cluster.c: clusterStartHandshake, clusterProcessPacket`): MEET adds an
//! entry with a random ID and the HANDSHAKE flag. The first message to it is a MEET instead of a
//! PING, which makes the receiver start a handshake in return. The PONG supplies the real ID. The
//! cron deletes an entry whose handshake times out.

use hashslot_base::{Addr, ConnId, NodeId};

use crate::cluster::Cluster;
use crate::cluster::bus_links::Link;
use crate::cluster::peers::{Flags, MYSELF, PeerIdx};
use crate::io::bus_message::{Header, Kind, Message};
use crate::io::fact::Fact;
use crate::io::notice::Notice;
use crate::server::Server;
use bytes::Bytes;
use hashslot_store::Reply;

use super::bus_receive::Origin;
use super::commands::CommandResult;
use super::endpoint::BUS_PORT_OFFSET;
use crate::server::subcommand_syntax_error;

/// CLUSTER MEET.
pub(super) fn meet(
    cluster: &mut Cluster,
    client: ConnId,
    args: &[Bytes],
    server: &mut Server,
) -> CommandResult {
    if args.len() > 5 {
        return Err(subcommand_syntax_error(args));
    }
    let text =
        |arg: &Bytes| String::from_utf8_lossy(hashslot_store::c_text(arg, arg.len())).into_owned();
    let read_port = |arg: &Bytes, which: &str| {
        let prefix = server.profile().port_prefix;
        let error = format!("ERR Invalid {prefix}{which} port specified: {}", text(arg));
        hashslot_store::parse_integer(arg).ok_or(Reply::error(error))
    };
    let real = |port: i64| u16::try_from(port).ok().filter(|&port| port != 0);
    let check_range = |port: i64, name: &str| match real(port) {
        None if server.profile().commands.meet_checks_port_range => {
            Err(Reply::error(format!("ERR {name} number is out of range")))
        }
        Some(_) | None => Ok(()),
    };
    let port = read_port(&args[3], "base")?;
    check_range(port, "Port")?;
    let bus_port = match args.get(4) {
        Some(arg) => read_port(arg, "bus")?,
        None => port.saturating_add(i64::from(BUS_PORT_OFFSET)),
    };
    check_range(bus_port, "Cluster bus port")?;
    let ip = server.ip_from(client, hashslot_store::c_text(&args[2], args[2].len()));
    let (Some(ip), Some(port), Some(bus_port)) = (ip, real(port), real(bus_port)) else {
        let (ip, port) = (text(&args[2]), text(&args[3]));
        return Err(Reply::error(format!("ERR Invalid node address specified: {ip}:{port}")));
    };
    cluster.start_handshake(Addr { ip, port, bus_port }, server);
    Ok(Reply::ok())
}

impl Cluster {
    /// Starts a handshake with the node at `addr` (`clusterStartHandshake`), unless one is already
    /// in progress.
    fn start_handshake(&mut self, addr: Addr, server: &mut Server) {
        let mut known = self.peers.indices().iter().map(|&index| &self.peers[index]);
        if known.any(|peer| peer.in_handshake() && peer.addr == addr) {
            return;
        }
        let id = NodeId::random(server.rng());
        self.add_peer(id, addr, Flags::HANDSHAKE.with(Flags::MEET), server);
        server.out().note(Fact::HandshakeStarted { with: addr });
    }

    /// Sets this node's own IP from the local address of an inbound link: on MEET, or on PING if it
    /// is unknown. Skipped if an IP is announced.
    pub(super) fn learn_own_address(&mut self, via: Origin, kind: Kind, server: &mut Server) {
        let Link::Inbound { at, .. } = via.link else { return };
        if self.announces_ip(server) {
            return;
        }
        let known = self.peers.myself().addr.ip;
        if (kind == Kind::Meet || known.is_unspecified()) && known != at {
            self.peers[MYSELF].addr.ip = at;
            server.out().note(Fact::Logged(Notice::OwnAddress { ip: at }));
            self.todo.save = true;
        }
    }

    /// Handles a MEET from an unknown node: starts a handshake with it, and reads its gossip.
    pub(super) fn accept_meet(&mut self, via: Origin, message: &Message, server: &mut Server) {
        let trusts_gossip = server.profile().bus.meet_gossip_adds_nodes;
        if let (Link::Inbound { peer: tied @ Some(_), .. }, true) = (via.link, trusts_gossip) {
            return self.process_gossip(message, tied, server);
        }
        let announced = message.header.addr;
        let ip = if announced.ip.is_unspecified() { via.from } else { announced.ip };
        let addr = Addr { ip, ..announced };
        let id = NodeId::random(server.rng());
        let index = self.add_peer(id, addr, Flags::HANDSHAKE, server);
        server.out().note(Fact::HandshakeStarted { with: addr });
        self.todo.save = true;
        if trusts_gossip {
            self.set_inbound_link(via.conn, index, server);
        }
        self.process_gossip(message, trusts_gossip.then_some(index), server);
    }

    /// Handles a MEET from a long-known node, which lacks this node's link: closes it, so that the
    /// cron opens a new one (Valkey).
    pub(super) fn on_repeated_meet(&mut self, sender: PeerIdx, server: &mut Server) {
        if server.profile().bus.meet_is_repeated
            && self.is_past_handshake_timeout(sender, server)
            && let Some(link) = self.peers[sender].link
        {
            self.free_link(link, server);
        }
    }

    /// Checks the sender id of a message on an outbound link: it completes a handshake, or must
    /// match the known id. Returns whether to continue processing the message.
    pub(super) fn identify_peer(
        &mut self,
        via: Origin,
        peer: PeerIdx,
        sender: Option<PeerIdx>,
        header: &Header,
        server: &mut Server,
    ) -> bool {
        if !self.peers[peer].in_handshake() {
            return self.check_sender_id(via.conn, peer, header, server);
        }
        if let Some(known) = sender {
            server.out().note(Fact::Logged(Notice::KnownAlready { peer: self.peers[known].id }));
            self.update_address_if_needed(via, known, header, server);
            self.delete_peer(peer, server);
            return false;
        }
        self.peers.rename(peer, header.sender);
        let role = if header.flags.any(Flags::MASTER) { Flags::MASTER } else { Flags::REPLICA };
        let flags = &mut self.peers[peer].flags;
        *flags = flags.without(Flags::HANDSHAKE).with(role);
        server.out().note(Fact::PeerLearned { peer: header.sender, from: None });
        self.todo.save = true;
        // The sender was unknown when this message arrived, so only its pong is processed.
        true
    }
}
