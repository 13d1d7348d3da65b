//! Presentation of facts about cluster membership and bus links.

use hashslot_base::Addr;
use hashslot_node::{Fact, ResetKind};

use super::{Presenter, Reporter};
use crate::view::log::{Line, WARNING, addr};
use crate::view::rules;
use crate::view::sentence::{Sentence, TemplateTable, format_ms, known_age};

pub(super) const PRESENTER: Presenter = Presenter { sentence, templates: TEMPLATES, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let at_bus = |key, with: &Addr| {
        by.say(key).with("peer", by.at(*with)).with("bus", format!("{}:{}", with.ip, with.bus_port))
    };
    match fact {
        Fact::HandshakeStarted { with } => by.say("handshake-started").with("peer", by.at(*with)),
        Fact::HandshakeRefused { with } => at_bus("handshake-refused", with),
        Fact::HandshakeExpired { with } => at_bus("handshake-expired", with),
        Fact::PeerLearned { peer, from: Some(from) } => {
            by.about("peer-learned", *peer).with("from", by.name(*from))
        }
        Fact::PeerLearned { peer, from: None } => by.about("peer-met", *peer),
        Fact::PeerIdMismatch { peer, .. } => by.about("peer-id-mismatch", *peer),
        Fact::AddressChanged { peer, to, by: Some(told) } => {
            let say = by.say("address-told").with("by", by.name(*told));
            say.with("peer", by.name(*peer)).with("to", addr(*to))
        }
        Fact::AddressChanged { peer, to, by: None } if by.name(*peer) == by.node => {
            by.say("address-own").with("to", addr(*to))
        }
        Fact::AddressChanged { peer, to, by: None } => {
            by.about("address-changed", *peer).with("to", addr(*to))
        }
        Fact::PeerForgotten { peer } => by.about("peer-forgotten", *peer),
        Fact::GossipBlacklisted { peer, from, .. } => {
            by.about("gossip-blacklisted", *peer).with("from", by.name(*from))
        }
        Fact::NodeReset { kind: ResetKind::Soft } => by.say("reset-soft"),
        Fact::NodeReset { kind: ResetKind::Hard } => by.say("reset-hard"),
        Fact::HostnameHeard { peer, hostname: Some(hostname) } => {
            by.about("hostname-heard", *peer).with("hostname", hostname)
        }
        Fact::HostnameHeard { peer, hostname: None } => by.about("hostname-gone", *peer),
        Fact::FellAsleep { span_ms } => by.say("fell-asleep").with("span", format_ms(*span_ms)),
        Fact::LinkLost { peer } => by.about("link-lost", *peer),
        Fact::LinkRefused { peer } => by.about("link-refused", *peer),
        Fact::AddressRefused { peer, at } => {
            by.about("address-refused", *peer).with("bus", format!("{}:{}", at.ip, at.bus_port))
        }
        Fact::LinkRestored { peer } => by.about("link-restored", *peer),
        Fact::LinkDropped { peer, silent_ms } => match known_age(*silent_ms) {
            Some(age_ms) => by.about("link-dropped", *peer).with("silent", format_ms(age_ms)),
            None => by.about("link-dropped-unheard", *peer),
        },
        other => unreachable!("{other:?} is no fact about links"),
    }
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

const TEMPLATES: TemplateTable = &[
    ("address-changed", "{node} hears that {peer} is at {to} now."),
    ("address-own", "{node} gets a ping from itself, and notes that it is at {to} now."),
    ("address-refused", "{node} cannot connect to {peer}: nobody listens at {bus}."),
    ("address-told", "{by} tells {node} that {peer} is at {to} now."),
    ("fell-asleep", "{node} gets DEBUG SLEEP: it does nothing for {span}."),
    ("gossip-blacklisted", "{node} ignores gossip from {from} about {peer}, after CLUSTER FORGET."),
    ("handshake-expired", "{node} gives up the handshake with {peer}: no answer at {bus}."),
    ("handshake-refused", "{node} cannot reach the bus of {peer}: nobody listens at {bus}."),
    ("handshake-started", "{node} begins a handshake with {peer}."),
    ("hostname-gone", "{node} hears that {peer} has no hostname any more."),
    ("hostname-heard", "{node} hears that {peer} has the hostname {hostname}."),
    (
        "link-dropped",
        "{node} has heard nothing from {peer} for {silent}, and drops the connection.",
    ),
    (
        "link-dropped-unheard",
        "{node} still waits for a first message from {peer}, and drops the connection.",
    ),
    ("link-lost", "{node} loses its connection to {peer}."),
    ("link-refused", "{node} cannot connect to {peer}: nobody listens there."),
    ("link-restored", "{node} is connected to {peer} again."),
    ("peer-forgotten", "{node} forgets {peer}, and ignores gossip about it for 60 s."),
    (
        "peer-id-mismatch",
        "{node} finds another node at the address of {peer}: it does not know where {peer} is.",
    ),
    ("peer-learned", "{node} learns about {peer} from {from}."),
    ("peer-met", "{node} and {peer} have met."),
    ("reset-hard", "{node} forgets all other nodes, its slots, its epochs and its own id."),
    ("reset-soft", "{node} forgets all other nodes and its slots."),
];
