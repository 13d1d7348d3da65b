//! UI sentences and log lines for node events about cluster membership and bus links.

use hashslot_base::Addr;
use hashslot_message::{Arg, Sentence, sentence};
use hashslot_node::{Fact, ResetKind};

use super::{Presenter, Reporter};
use crate::facts::known_age;
use crate::log::{Line, WARNING, addr};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let node = &by.node;
    match *fact {
        Fact::HandshakeStarted { with } => sentence!(
            "handshake-started",
            "{node} begins a handshake with {peer}.",
            node,
            peer = by.at(with)
        ),
        Fact::HandshakeRefused { with } => sentence!(
            "handshake-refused",
            "{node} cannot reach the bus of {peer}: nobody listens at {bus}.",
            node,
            peer = by.at(with),
            bus = bus(with)
        ),
        Fact::HandshakeExpired { with } => sentence!(
            "handshake-expired",
            "{node} gives up the handshake with {peer}: no answer at {bus}.",
            node,
            peer = by.at(with),
            bus = bus(with)
        ),
        Fact::PeerLearned { peer, from: Some(from) } => sentence!(
            "peer-learned",
            "{node} learns about {peer} from {from}.",
            node,
            peer = by.name(peer),
            from = by.name(from)
        ),
        Fact::PeerLearned { peer, from: None } => {
            sentence!("peer-met", "{node} and {peer} have met.", node, peer = by.name(peer))
        }
        Fact::PeerForgotten { peer } => sentence!(
            "peer-forgotten",
            "{node} forgets {peer}, and ignores gossip about it for 60 s.",
            node,
            peer = by.name(peer)
        ),
        Fact::GossipBlacklisted { peer, from, .. } => sentence!(
            "gossip-blacklisted",
            "{node} ignores gossip from {from} about {peer}, after CLUSTER FORGET.",
            node,
            peer = by.name(peer),
            from = by.name(from)
        ),
        Fact::NodeReset { kind: ResetKind::Soft } => {
            sentence!("reset-soft", "{node} forgets all other nodes and its slots.", node)
        }
        Fact::NodeReset { kind: ResetKind::Hard } => sentence!(
            "reset-hard",
            "{node} forgets all other nodes, its slots, its epochs and its own id.",
            node
        ),
        Fact::FellAsleep { span_ms } => sentence!(
            "fell-asleep",
            "{node} gets DEBUG SLEEP: it does nothing for {span}.",
            node,
            span = Arg::Millis(span_ms)
        ),
        Fact::PeerIdMismatch { .. } | Fact::AddressChanged { .. } | Fact::HostnameHeard { .. } => {
            of_address(fact, by)
        }
        _ => of_link(fact, by),
    }
}

fn of_address(fact: &Fact, by: &Reporter) -> Sentence {
    let node = &by.node;
    match *fact {
        Fact::PeerIdMismatch { peer, .. } => sentence!(
            "peer-id-mismatch",
            "{node} finds another node at the address of {peer}: it does not know where \
             {peer} is.",
            node,
            peer = by.name(peer)
        ),
        Fact::AddressChanged { peer, to, by: Some(sender) } => sentence!(
            "address-told",
            "{by} tells {node} that {peer} is at {to} now.",
            node,
            by = by.name(sender),
            peer = by.name(peer),
            to = addr(to)
        ),
        Fact::AddressChanged { peer, to, by: None } if by.name(peer) == *node => sentence!(
            "address-own",
            "{node} gets a ping from itself, and notes that it is at {to} now.",
            node,
            to = addr(to)
        ),
        Fact::AddressChanged { peer, to, by: None } => sentence!(
            "address-changed",
            "{node} hears that {peer} is at {to} now.",
            node,
            peer = by.name(peer),
            to = addr(to)
        ),
        Fact::HostnameHeard { peer, hostname: Some(ref hostname) } => sentence!(
            "hostname-heard",
            "{node} hears that {peer} has the hostname {hostname}.",
            node,
            peer = by.name(peer),
            hostname = **hostname
        ),
        Fact::HostnameHeard { peer, hostname: None } => sentence!(
            "hostname-gone",
            "{node} hears that {peer} has no hostname any more.",
            node,
            peer = by.name(peer)
        ),
        ref other => unreachable!("{other:?} is no fact about addresses"),
    }
}

fn of_link(fact: &Fact, by: &Reporter) -> Sentence {
    let node = &by.node;
    match *fact {
        Fact::LinkLost { peer } => sentence!(
            "link-lost",
            "{node} loses its connection to {peer}.",
            node,
            peer = by.name(peer)
        ),
        Fact::LinkRefused { peer } => sentence!(
            "link-refused",
            "{node} cannot connect to {peer}: nobody listens there.",
            node,
            peer = by.name(peer)
        ),
        Fact::AddressRefused { peer, at } => sentence!(
            "address-refused",
            "{node} cannot connect to {peer}: nobody listens at {bus}.",
            node,
            peer = by.name(peer),
            bus = bus(at)
        ),
        Fact::LinkRestored { peer } => sentence!(
            "link-restored",
            "{node} is connected to {peer} again.",
            node,
            peer = by.name(peer)
        ),
        Fact::LinkDropped { peer, silent_ms } if known_age(silent_ms).is_some() => sentence!(
            "link-dropped",
            "{node} has heard nothing from {peer} for {silent}, and drops the connection.",
            node,
            peer = by.name(peer),
            silent = Arg::Millis(silent_ms)
        ),
        Fact::LinkDropped { peer, .. } => sentence!(
            "link-dropped-unheard",
            "{node} still waits for a first message from {peer}, and drops the connection.",
            node,
            peer = by.name(peer)
        ),
        ref other => unreachable!("{other:?} is no fact about links"),
    }
}

/// The address of a node's cluster bus.
fn bus(addr: Addr) -> String {
    format!("{}:{}", addr.ip, addr.bus_port)
}

fn rule(fact: &Fact) -> Option<&'static str> {
    Some(match fact {
        Fact::HandshakeStarted { .. } => rules::HANDSHAKE,
        Fact::HandshakeExpired { .. } | Fact::LinkDropped { .. } => rules::CRON,
        Fact::PeerLearned { from: Some(_), .. } | Fact::GossipBlacklisted { .. } => rules::GOSSIP,
        Fact::PeerLearned { from: None, .. } | Fact::PeerIdMismatch { .. } => rules::PACKET,
        Fact::AddressChanged { .. } => rules::ADDRESS,
        Fact::PeerForgotten { .. } => rules::COMMAND,
        Fact::NodeReset { .. } => rules::RESET,
        Fact::HostnameHeard { .. } => rules::EXTENSIONS,
        Fact::FellAsleep { .. } => rules::DEBUG,
        Fact::HandshakeRefused { .. }
        | Fact::LinkRefused { .. }
        | Fact::AddressRefused { .. }
        | Fact::LinkRestored { .. } => rules::CONNECT,
        _ => return None,
    })
}

fn lines(fact: &Fact) -> Vec<Line> {
    match fact {
        Fact::AddressChanged { peer, to, by: None } => {
            WARNING.log(format!("Address updated for node {peer}, now {}", addr(*to)))
        }
        _ => Vec::new(),
    }
}
