//! Barriers: what keeps one kind of traffic from passing between two running nodes.

use hashslot_base::{Addr, SimDuration};
use hashslot_message::{Sentence, format_ms};
use hashslot_node::{Kind, Service};
use hashslot_sim::network::paths::Filter;
use hashslot_sim::step::{Party, Step};
use hashslot_view::lookback::is_cut_between;

use crate::addresses;
use crate::cause::Past;
use crate::members::{Cluster, Member};
use crate::obstacle::Explained;

/// An exchange that one node starts with another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Traffic {
    Heartbeats,
    Handshake,
    Votes,
    Replication,
    /// The commands of a Sentinel.
    Commands,
}

/// A fault between the nodes `from` and `to`.
#[derive(Clone, Copy)]
pub struct Barrier<'a> {
    from: Member<'a>,
    to: Member<'a>,
    kind: BarrierKind,
}

#[derive(Clone, Copy)]
enum BarrierKind {
    Cut,
    /// The network drops one kind of message from `from` to `to`.
    Drop(&'static str),
    /// The round trip takes this long.
    Slow(SimDuration),
    /// `to` announces an address at which it does not listen, through this setting.
    Address(&'static str),
    /// A firewall has closed this port of `to`.
    Closed(Service),
    /// After a move, neither node has a working address of the other.
    Moved,
    /// `to` drops one kind of message because of DEBUG DROP-CLUSTER-PACKET-FILTER.
    DebugFilter(&'static str),
}

/// Finds a barrier to `traffic` that `from` starts with `to`.
pub fn between<'a>(
    cluster: &Cluster,
    from: Member<'a>,
    to: Member<'a>,
    traffic: Traffic,
) -> Option<Barrier<'a>> {
    let paths = cluster.world.network().paths();
    let barrier = |kind| Barrier { from, to, kind };
    if paths.is_cut(from.actor, to.actor) || paths.is_cut(to.actor, from.actor) {
        return Some(barrier(BarrierKind::Cut));
    }
    if paths.is_closed(to.actor, traffic.service()) {
        return Some(barrier(BarrierKind::Closed(traffic.service())));
    }
    if addresses::have_lost_each_other(cluster, from, to) {
        return Some(barrier(BarrierKind::Moved));
    }
    let mut wrong = wrong_announcements(cluster, to).into_iter();
    if let Some(setting) = wrong.find(|&setting| traffic.depends_on(setting)) {
        return Some(barrier(BarrierKind::Address(setting)));
    }
    let dropped = |from: Member<'a>, to: Member<'a>, filter: Filter| {
        let (name, is_filtered) = match filter {
            Filter::Bus(kind) => (kind.name(), to.node().dropped_bus_messages() == Some(kind)),
            Filter::Replication => ("replication", false),
        };
        let kind =
            if is_filtered { BarrierKind::DebugFilter(name) } else { BarrierKind::Drop(name) };
        (is_filtered || paths.drops(from.actor, to.actor, filter)).then_some(Barrier {
            from,
            to,
            kind,
        })
    };
    let lost = traffic.messages().and_then(|(request, reply)| {
        dropped(from, to, request).or_else(|| dropped(to, from, reply))
    });
    let round_trip =
        paths.delay(from.actor, to.actor).latency + paths.delay(to.actor, from.actor).latency;
    // A new link takes two round trips before its first pong.
    let is_slow = traffic != Traffic::Replication
        && round_trip.millis() > from.node().config().node_timeout_ms / 2;
    lost.or(is_slow.then(|| barrier(BarrierKind::Slow(round_trip))))
}

/// The `cluster-announce-*` settings of a node that name an address at which it does not listen.
pub fn wrong_announcements(cluster: &Cluster, member: Member) -> Vec<&'static str> {
    let (config, real) = (member.node().config(), member.addr);
    let or_own =
        |announced: u64, own| u16::try_from(announced).ok().filter(|&it| it != 0).unwrap_or(own);
    let announced = Addr {
        ip: config.announce_ip.parse().unwrap_or(real.ip),
        port: or_own(config.announce_port, real.port),
        bus_port: or_own(config.announce_bus_port, real.bus_port),
    };
    let is_mapped = |service| addresses::leads_to(cluster, announced, service, member);
    if announced != real && is_mapped(Service::Client) && is_mapped(Service::Bus) {
        return Vec::new();
    }
    let differs = |announced: u64, real: u16| announced != 0 && announced != u64::from(real);
    let has_other_ip = !config.announce_ip.is_empty() && config.announce_ip != real.ip.to_string();
    let settings = [
        ("cluster-announce-ip", has_other_ip),
        ("cluster-announce-port", differs(config.announce_port, real.port)),
        ("cluster-announce-bus-port", differs(config.announce_bus_port, real.bus_port)),
    ];
    let is_cluster = !member.node().is_standalone();
    settings.into_iter().filter(|&(_, is_wrong)| is_wrong && is_cluster).map(|it| it.0).collect()
}

impl Traffic {
    /// The request and the reply of the exchange, if a filter can drop them.
    fn messages(self) -> Option<(Filter, Filter)> {
        let bus = |request, reply| Some((Filter::Bus(request), Filter::Bus(reply)));
        match self {
            Traffic::Heartbeats => bus(Kind::Ping, Kind::Pong),
            Traffic::Handshake => bus(Kind::Meet, Kind::Pong),
            Traffic::Votes => bus(Kind::AuthRequest, Kind::AuthAck),
            Traffic::Replication => Some((Filter::Replication, Filter::Replication)),
            Traffic::Commands => None,
        }
    }

    fn service(self) -> Service {
        match self {
            Traffic::Heartbeats | Traffic::Handshake | Traffic::Votes => Service::Bus,
            Traffic::Replication | Traffic::Commands => Service::Client,
        }
    }

    fn depends_on(self, setting: &str) -> bool {
        match self {
            Traffic::Heartbeats | Traffic::Handshake | Traffic::Votes => {
                setting != "cluster-announce-port"
            }
            Traffic::Replication => setting != "cluster-announce-bus-port",
            Traffic::Commands => false,
        }
    }
}

impl Barrier<'_> {
    /// Describes the barrier, with the step that put it there.
    pub fn explain(self, past: &Past) -> Explained {
        let say = |key| Sentence::new(key).with("node", self.from.port).with("peer", self.to.port);
        let reason = match self.kind {
            BarrierKind::Cut => say("obstacle-cut"),
            BarrierKind::Closed(service) => {
                addresses::about_port("obstacle-closed", self.to.addr, service)
                    .with("node", self.from.port)
                    .with("peer", self.to.port)
            }
            BarrierKind::Moved => return addresses::obstacle(self.from, self.to, past),
            BarrierKind::Drop(what) | BarrierKind::DebugFilter(what) => {
                say("obstacle-drop").with("what", what)
            }
            BarrierKind::Slow(span) => say("obstacle-slow").with("span", format_ms(span.millis())),
            BarrierKind::Address(setting) => say("obstacle-address").with("setting", setting),
        };
        (reason, self.causes(past))
    }

    pub fn causes(self, past: &Past) -> Vec<usize> {
        let (one, other) = (self.from.port, self.to.port);
        let joins = |ends: [Party; 2]| ends.contains(&one.into()) && ends.contains(&other.into());
        match self.kind {
            BarrierKind::Cut => past.step(|step| is_cut_between(step, one, other)),
            BarrierKind::Drop(what) => past.step(|step| {
                matches!(*step, Step::Drop { from, to, .. } if joins([from.into(), to.into()]))
                    && step.to_string().split(' ').nth(2) == Some(what)
            }),
            BarrierKind::Slow(_) => {
                past.step(|step| matches!(*step, Step::Slow { from, to, .. } if joins([from, to])))
            }
            BarrierKind::Closed(service) => {
                Vec::from_iter(past.at(self.to).closing_of(self.to.actor, service))
            }
            BarrierKind::Moved => addresses::moves(self.from, self.to, past),
            BarrierKind::Address(setting) => past.setting(self.to, setting),
            BarrierKind::DebugFilter(_) => past.command(self.to, "drop-cluster-packet-filter"),
        }
    }
}
