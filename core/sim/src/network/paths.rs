//! Hosts and the network paths between them: delays, cuts and message filters.
//!
//! Each directed pair of hosts has its own RNG, seeded from both names, so that a fault on one path
//! does not perturb the others. Faults are stored sparsely: a path has an entry only while it has a
//! fault.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

use hashslot_base::{ActorId, Addr, Dice, Span};
use hashslot_node::{Kind, Service};

use crate::network::pipe::Way;

/// A simulated machine.
#[derive(Clone, Debug)]
pub struct Host {
    /// The port of a node, or the name of a client.
    pub name: Arc<str>,
    /// The listening address; `None` for a client.
    pub addr: Option<Addr>,
    /// The state of the machine and its process.
    pub state: HostState,
}

/// The state of a machine and its process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HostState {
    /// The machine is up and has a process.
    Up,
    /// The machine is up without a process: new connections are refused and old ones reset.
    NoProcess,
    /// The machine is down and does not respond.
    Down,
}

/// The one-way delay of a path: `latency` plus up to `jitter`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delay {
    /// The minimum delay.
    pub latency: Span,
    /// The maximum additional delay, sampled uniformly.
    pub jitter: Span,
}

impl Delay {
    /// No delay.
    pub const NONE: Delay = Delay { latency: Span::ZERO, jitter: Span::ZERO };
}

/// The result of looking up the target of a connection attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Found {
    /// The actor whose listening address it is.
    Listener(ActorId),
    /// The machine exists, but the port is closed.
    Nobody,
    /// No machine has this IP address.
    Nothing,
}

/// The faults of one directed path.
#[derive(Clone, Debug, Default)]
struct Trouble {
    is_cut: bool,
    delay: Option<Delay>,
    /// A bitmask of the bus message types that are dropped.
    dropped: u32,
    drops_replication: bool,
}

impl Trouble {
    fn is_none(&self) -> bool {
        !self.is_cut && self.delay.is_none() && self.dropped == 0 && !self.drops_replication
    }
}

/// The public description of the faults on one directed path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PathFault {
    /// The sending host.
    pub from: ActorId,
    /// The receiving host.
    pub to: ActorId,
    /// Whether the path is cut.
    pub is_cut: bool,
    /// The delay, if it overrides the default.
    pub delay: Option<Delay>,
    /// The names of the dropped bus message types, and `replication` if that is dropped.
    pub drops: Vec<&'static str>,
}

/// A class of messages that a path can drop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Filter {
    /// Cluster bus messages of one type.
    Bus(Kind),
    /// Replication traffic.
    Replication,
}

/// All hosts and the network paths between them.
#[derive(Clone, Debug)]
pub struct Paths {
    seed: u64,
    delay: Delay,
    hosts: Vec<Host>,
    /// The actor and service at each listening address.
    listeners: Arc<BTreeMap<(Ipv4Addr, u16), (ActorId, Service)>>,
    trouble: BTreeMap<(ActorId, ActorId), Trouble>,
    /// The host whose paths have zero delay unless explicitly slowed.
    near: Option<ActorId>,
    /// The number of machines that are down.
    down: u32,
    /// The RNG of each path, indexed by sender and receiver; created lazily.
    dice: Vec<Arc<Vec<Option<Dice>>>>,
}

impl Paths {
    /// Creates an empty set of hosts; `delay` is the default delay of every path.
    pub fn new(seed: u64, delay: Delay) -> Paths {
        Paths {
            seed,
            delay,
            hosts: Vec::new(),
            listeners: Arc::default(),
            trouble: BTreeMap::new(),
            near: None,
            down: 0,
            dice: Vec::new(),
        }
    }

    /// Adds a host that is up, listening on `addr` if given, and returns its actor ID.
    pub fn add(&mut self, name: Arc<str>, addr: Option<Addr>) -> ActorId {
        let index = u16::try_from(self.hosts.len()).expect("fewer than 65,535 actors");
        let actor = ActorId(index);
        if let Some(Addr { ip, port, bus_port }) = addr {
            let listeners = Arc::make_mut(&mut self.listeners);
            listeners.insert((ip, port), (actor, Service::Client));
            listeners.insert((ip, bus_port), (actor, Service::Bus));
        }
        self.hosts.push(Host { name, addr, state: HostState::Up });
        self.dice.push(Arc::default());
        actor
    }

    /// Returns an actor's host.
    pub fn host(&self, actor: ActorId) -> &Host {
        &self.hosts[usize::from(actor.0)]
    }

    /// Sets the state of an actor's host.
    pub fn set_state(&mut self, actor: ActorId, state: HostState) {
        let host = &mut self.hosts[usize::from(actor.0)];
        let was_down = u32::from(host.state == HostState::Down);
        host.state = state;
        self.down = self.down - was_down + u32::from(state == HostState::Down);
    }

    /// Gives all paths to and from this host zero delay, unless they are explicitly slowed.
    pub fn bring_near(&mut self, actor: ActorId) {
        self.near = Some(actor);
    }

    /// Looks up the listener at an address. A listener for the other service counts as a closed
    /// port.
    pub fn find(&self, ip: Ipv4Addr, port: u16, service: Service) -> Found {
        match self.listeners.get(&(ip, port)) {
            Some(&(actor, serves)) if serves == service => Found::Listener(actor),
            Some(_) => Found::Nobody,
            None if self.listeners.keys().any(|&(known, _)| known == ip) => Found::Nobody,
            None => Found::Nothing,
        }
    }

    /// Returns whether a path delivers packets: it is not cut and both machines are up.
    pub fn way(&self, from: ActorId, to: ActorId) -> Way {
        let is_shut = self.down > 0 && (self.is_down(from) || self.is_down(to))
            || self.trouble(from, to).is_some_and(|trouble| trouble.is_cut);
        if is_shut { Way::Shut } else { Way::Open }
    }

    /// Returns whether an actor's machine is down.
    pub fn is_down(&self, actor: ActorId) -> bool {
        self.host(actor).state == HostState::Down
    }

    /// Returns the current delay of a directed path.
    pub fn delay(&self, from: ActorId, to: ActorId) -> Delay {
        let usual = match self.near {
            Some(near) if near == from || near == to => Delay::NONE,
            _ => self.delay,
        };
        self.trouble(from, to).and_then(|trouble| trouble.delay).unwrap_or(usual)
    }

    /// Returns the default delay; `None` if any path has a fault or any machine is down.
    pub fn calm_delay(&self) -> Option<Delay> {
        (self.trouble.is_empty() && self.down == 0).then_some(self.delay)
    }

    /// Returns whether a directed path drops messages of this class.
    pub fn drops(&self, from: ActorId, to: ActorId, what: Filter) -> bool {
        self.trouble(from, to).is_some_and(|trouble| match what {
            Filter::Bus(kind) => trouble.dropped & 1 << kind as u32 != 0,
            Filter::Replication => trouble.drops_replication,
        })
    }

    /// Returns the RNG of a directed path, creating it on first use.
    pub fn dice(&mut self, from: ActorId, to: ActorId) -> &mut Dice {
        let row = Arc::make_mut(&mut self.dice[usize::from(from.0)]);
        let index = usize::from(to.0);
        if row.len() <= index {
            row.resize(index + 1, None);
        }
        row[index].get_or_insert_with(|| {
            let name = |actor: ActorId| &self.hosts[usize::from(actor.0)].name;
            Dice::new(self.seed, &format!("link {}-{}", name(from), name(to)), 0)
        })
    }

    /// Reseeds the RNGs of all paths used so far with `fate`.
    pub fn turn_dice(&mut self, fate: u64) {
        for row in &mut self.dice {
            Arc::make_mut(row).iter_mut().flatten().for_each(|dice| dice.turn(fate));
        }
    }

    /// Marks a directed path as cut.
    pub fn cut(&mut self, from: ActorId, to: ActorId) {
        self.trouble.entry((from, to)).or_default().is_cut = true;
    }

    /// Overrides the delay of a directed path.
    pub fn slow(&mut self, from: ActorId, to: ActorId, delay: Delay) {
        self.trouble.entry((from, to)).or_default().delay = Some(delay);
    }

    /// Makes a directed path drop messages of this class.
    pub fn drop(&mut self, from: ActorId, to: ActorId, what: Filter) {
        let trouble = self.trouble.entry((from, to)).or_default();
        match what {
            Filter::Bus(kind) => trouble.dropped |= 1 << kind as u32,
            Filter::Replication => trouble.drops_replication = true,
        }
    }

    /// Clears the cut and the delay override of a directed path; message filters stay.
    pub fn heal(&mut self, from: ActorId, to: ActorId) {
        if let Some(trouble) = self.trouble.get_mut(&(from, to)) {
            trouble.is_cut = false;
            trouble.delay = None;
        }
        self.forget_what_is_fine();
    }

    /// Clears all message filters.
    pub fn undrop(&mut self) {
        for trouble in self.trouble.values_mut() {
            trouble.dropped = 0;
            trouble.drops_replication = false;
        }
        self.forget_what_is_fine();
    }

    /// Returns the directed paths that are cut or slowed.
    pub fn troubled(&self) -> Vec<(ActorId, ActorId)> {
        let bad = |trouble: &Trouble| trouble.is_cut || trouble.delay.is_some();
        self.trouble.iter().filter(|(_, trouble)| bad(trouble)).map(|(&pair, _)| pair).collect()
    }

    /// Iterates over all faulty paths, ordered by sender and receiver.
    pub fn faults(&self) -> impl Iterator<Item = PathFault> + '_ {
        self.trouble.iter().map(|(&(from, to), trouble)| {
            let is_dropped = |kind: &Kind| trouble.dropped & 1 << *kind as u32 != 0;
            let kinds = Kind::ALL.into_iter().filter(is_dropped).map(Kind::name);
            let stream = trouble.drops_replication.then_some("replication");
            let drops = kinds.chain(stream).collect();
            PathFault { from, to, is_cut: trouble.is_cut, delay: trouble.delay, drops }
        })
    }

    /// Returns whether a directed path is cut.
    pub fn is_cut(&self, from: ActorId, to: ActorId) -> bool {
        self.trouble(from, to).is_some_and(|trouble| trouble.is_cut)
    }

    fn trouble(&self, from: ActorId, to: ActorId) -> Option<&Trouble> {
        if self.trouble.is_empty() { None } else { self.trouble.get(&(from, to)) }
    }

    fn forget_what_is_fine(&mut self) {
        self.trouble.retain(|_, trouble| !trouble.is_none());
    }
}
