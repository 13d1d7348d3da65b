//! Presentation of facts about cluster membership and bus links.

use hashslot_base::Addr;
use hashslot_message::{Sentence, format_ms};
use hashslot_node::{Fact, ResetKind};

use super::{Presenter, Reporter};
use crate::facts::known_age;
use crate::log::{Line, WARNING, addr};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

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
