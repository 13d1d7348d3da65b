//! One simulated Redis process, as a pure state machine.
//!
//! [`Node::handle`] takes the time and an input and produces effects; it has no access to a clock,
//! a socket or another node. A node is a redis-server ([`Server`]) with its cluster state
//! ([`Member`]), or a standalone server if `cluster-enabled` is off; such a server may be a
//! [`Sentinel`]. This module only routes inputs to these parts and orders their work.

mod cluster;
#[doc(hidden)]
pub mod compat;
mod io;
mod sentinel;
mod sentinel_view;
mod server;
mod standalone;
mod view;

use std::sync::{Arc, LazyLock};

use hashslot_base::{Addr, Dice, Span, Time};

use cluster::{Beginning, Member};
use sentinel::Sentinel;
use server::{Expected, Mode, Refused, Server, Start};
use standalone::Alone;

#[doc(hidden)]
pub use cluster::Times;
pub use cluster::{
    Belief, Corrupt, Drawn, Durable, Exchanged, Linked, Open, Opinion, PeerIdx, Role, Round,
    draw_oldest, draw_told,
};
pub use io::alert::{Alert, Figure, Signal};
pub use io::bus_message::{
    Body, Gossip, Header, Health, Kind, Manual, Message, Publication, Shared, Update,
    digest_heartbeat,
};
pub use io::fact::{
    ElectionImpossible, EpochSet, Fact, FailCleared, FailoverWay, FullSyncReason, HandoverRefused,
    ImportReason, MigrationFailure, MigrationRefused, Reassignment, ReplicaReason, ResetKind,
    StateHeld, StateReason, Topic, UpdateIgnored, VoteIgnored, VoteRefused,
};
pub use io::flags::Flags;
pub use io::notice::{Gave, Held, Identity, LoadedFrom, NotContinued, Notice, Told};
pub use io::repl_message::{Part, ReplId};
pub use io::{Caused, Effect, Effects, Input, Packet, Service};
pub use server::{
    BrokenRule, ConfError, Config, End, Endpoint, Found, Fsync, Gauges, LinkPhase, Profile, Switch,
    UnknownVersion, Version, process_id,
};

/// The parameters for starting a node.
#[derive(Clone, Debug)]
pub struct Setup {
    /// The address that the node listens on.
    pub addr: Addr,
    /// The world's seed, from which the node's RNG is derived.
    pub seed: u64,
    /// The number of earlier starts of this node.
    pub incarnation: u32,
    /// The server configuration (redis.conf).
    pub config: Config,
    /// The behavior of the simulated Redis or Valkey version.
    pub profile: Profile,
    /// The node's own clock at startup.
    pub now: Time,
    /// The node's nodes.conf, if it has one.
    pub durable: Option<Arc<Durable>>,
    /// The dataset on the node's disk.
    pub found: Found,
}

/// A simulated Redis process: a cluster node, a standalone server or a Sentinel.
#[derive(Clone, Debug)]
pub struct Node {
    server: Server,
    /// The cluster state; `None` outside cluster mode.
    member: Option<Member>,
    sentinel: Option<Box<Sentinel>>,
    identity: Identity,
}

/// Whether an input added work for `beforeSleep`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Left {
    /// The input added deferred work.
    Work,
    /// The input added no deferred work.
    Nothing,
}

/// A random choice whose outcome a step can force.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Draw {
    /// The delay before the next election, excluding the rank delay.
    ElectionDelay,
}

impl Node {
    /// Starts a node from its saved files, or as a new node with a random id.
    pub fn new(setup: Setup) -> Node {
        let Setup { addr, seed, incarnation, config, profile, now, durable, found } = setup;
        let mut dice = Dice::new(seed, &addr.port.to_string(), incarnation);
        let is_alone = !config.cluster_enabled.is_on();
        let has_files = durable.is_some() || is_alone && incarnation > 0;
        let identity = if has_files { Identity::Loaded } else { Identity::Made };
        let beginning = (!is_alone).then(|| Beginning::new(durable, addr, now.millis(), &mut dice));
        let own = config
            .replica_of
            .map_or(hashslot_store::Role::Master, |_| hashslot_store::Role::Replica);
        let role = beginning.as_ref().map_or(own, Beginning::part);
        let start = Start { addr, seed, incarnation, config, profile, now, dice, role, found };
        let mut server = Server::new(start);
        let member = beginning.map(|beginning| Member::new(beginning, &mut server));
        let is_sentinel = server.config().sentinel.is_on();
        let sentinel = is_sentinel.then(|| Box::new(Sentinel::new(&mut server)));
        Node { server, member, sentinel, identity }
    }

    /// Restores a restarted Sentinel's persistent state from its previous process `last`. Does
    /// nothing for other nodes.
    pub fn inherit(&mut self, last: &Node) {
        if let Some(sentinel) = last.sentinel.as_deref() {
            self.sentinel = Some(Box::new(sentinel.restarted(self.server.now_ms())));
        }
    }

    /// Samples the time until a Sentinel's next timer run; `None` for other nodes, whose period is
    /// fixed.
    pub fn draw_period(&self, dice: &mut Dice) -> Option<Span> {
        self.sentinel.as_deref().map(|_| sentinel::draw_period(dice))
    }

    /// Handles one input, runs `beforeSleep`, and appends the resulting effects to `out`.
    pub fn handle(&mut self, now: Time, input: Input, out: &mut Effects) {
        self.act(now, out, |node| {
            node.read(input);
            node.before_sleep();
        });
    }

    /// Handles one of the inputs that queued up for the process, and defers the `beforeSleep` work
    /// to [`Node::sleep`]. Returns whether this input added such work.
    pub fn read_one(&mut self, now: Time, input: Input, out: &mut Effects) -> Left {
        let todo = |node: &Node| node.member.as_ref().map(Member::todo);
        let before = todo(self);
        self.act(now, out, |node| {
            node.read(input);
            node.serve_clients();
        });
        if todo(self) == before { Left::Nothing } else { Left::Work }
    }

    /// Runs the deferred `beforeSleep` work, appending its effects to `out`.
    pub fn sleep(&mut self, now: Time, out: &mut Effects) {
        self.act(now, out, Node::before_sleep);
    }

    /// Sets the clock to `now` and runs the closure, collecting its effects in `out`.
    fn act(&mut self, now: Time, out: &mut Effects, deed: impl FnOnce(&mut Node)) {
        self.server.set_now(now);
        self.server.exchange(out);
        deed(self);
        self.server.exchange(out);
    }

    fn read(&mut self, input: Input) {
        if matches!(input, Input::Tick) && self.server.is_busy() {
            return;
        }
        if let Some(sentinel) = self.sentinel.as_deref_mut() {
            return sentinel.handle(&mut self.server, input);
        }
        let Node { server, member, .. } = self;
        let Some(member) = member else {
            return match input {
                Input::Started => self.announce(),
                Input::Tick => server.tick(),
                other => server.handle(&mut Alone::of(server), other),
            };
        };
        member.verify_slots_of_keys(server);
        match input {
            Input::Started => self.announce(),
            Input::Tick => {
                server.tick();
                member.on_tick(server);
                server.turn_waiting_clients_away(member);
            }
            Input::Accepted { conn, service: Service::Bus, from, at, .. } => {
                member.accept_link(conn, from, at, server);
            }
            Input::LinkUp { conn } if member.has_link(conn) => member.on_link_up(conn, server),
            Input::LinkRefused { conn } if member.has_link(conn) => {
                member.on_link_closed(conn, Refused::Yes, server);
            }
            Input::LinkClosed { conn } if member.has_link(conn) => {
                member.on_link_closed(conn, Refused::No, server);
            }
            Input::Received { conn, packet: Packet::Bus(message) } => {
                member.on_message(conn, &message, server);
                server.out().recycle(message);
            }
            other => server.handle(member, other),
        }
    }

    /// Emits the startup log messages.
    fn announce(&mut self) {
        let identity = self.identity;
        self.server.out().note(Fact::Logged(match &self.member {
            Some(member) => Notice::Started { id: member.id(), identity },
            None => Notice::StartedAlone,
        }));
        self.server.announce(match identity {
            Identity::Loaded => Expected::Data,
            Identity::Made => Expected::Nothing,
        });
    }

    fn before_sleep(&mut self) {
        if !self.server.is_busy() {
            self.server.end_waits();
            if let Some(member) = &mut self.member {
                member.before_sleep(&mut self.server);
            }
        }
        self.serve_clients();
    }

    fn serve_clients(&mut self) {
        if let Some(sentinel) = self.sentinel.as_deref_mut() {
            return self.server.before_sleep(sentinel);
        }
        match &mut self.member {
            Some(member) => {
                member.close_shard_channels(&mut self.server);
                self.server.before_sleep(member);
            }
            None => self.server.before_sleep(&mut Alone::of(&self.server)),
        }
    }

    /// The node's RNG, for sampling on its behalf during fast-forward.
    pub fn dice_mut(&mut self) -> &mut Dice {
        self.server.dice()
    }

    /// Forces the next random choice of this kind to be `value`.
    pub fn force(&mut self, draw: Draw, value: Span) {
        match (draw, &mut self.member) {
            (Draw::ElectionDelay, Some(member)) => member.force_election_delay(value.millis()),
            (Draw::ElectionDelay, None) => {}
        }
    }

    /// Sets a configuration parameter. The error describes the valid input.
    pub fn configure(&mut self, name: &str, value: &str) -> Result<(), String> {
        self.server.configure(name, value)?;
        if let Some(member) = &mut self.member {
            member.follow_settings(&mut self.server);
        }
        Ok(())
    }
}

/// The specs of all Redis 7.0 commands and subcommands that a node supports, without container
/// commands.
pub fn specs() -> impl Iterator<Item = &'static hashslot_store::Spec> {
    server::specs().chain(cluster::specs())
}

/// Like `specs`, plus the commands of newer versions and of Sentinel.
pub fn specs_ever() -> impl Iterator<Item = &'static hashslot_store::Spec> {
    specs().chain(newer_specs().iter().copied())
}

fn newer_specs() -> &'static [&'static hashslot_store::Spec] {
    static ALL: LazyLock<Vec<&'static hashslot_store::Spec>> = LazyLock::new(|| {
        let of_version = |version| {
            let profile = Profile::of(version);
            let of_cluster: Vec<_> = cluster::specs_of(&profile).collect();
            profile.additions.specs().chain(of_cluster)
        };
        let all = Version::ALL.into_iter().flat_map(of_version).chain(sentinel::specs());
        all.filter(|spec| !specs().any(|known| known.name == spec.name)).collect()
    });
    &ALL
}

/// Looks up the spec of the command or subcommand in `args`, ignoring case, across all versions.
pub fn spec_of(args: &[bytes::Bytes]) -> Option<&'static hashslot_store::Spec> {
    let is_said = |(word, at): (&str, usize)| {
        args.get(at).is_some_and(|arg| arg.eq_ignore_ascii_case(word.as_bytes()))
    };
    specs_ever().find(|spec| spec.name.split('|').zip(0..).all(is_said))
}
