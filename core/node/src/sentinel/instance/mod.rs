//! A monitored instance: a master, a replica or another Sentinel, in one Sentinel's view.
//!
//! The submodules cover its connections, periodic commands, SDOWN detection, INFO parsing and reply
//! fields.

mod fields;
mod health;
mod info;
mod link;
mod protocol;

use hashslot_base::Addr;

use health::Health;
use info::Report;
use link::Link;

pub(super) use fields::Fields;
pub(super) use protocol::{HELLO_CHANNEL, HELLO_MS, Heard, INFO_MS, PING_MS};

/// The role that a Sentinel attributes to an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Master,
    Replica,
    Sentinel,
}

impl Kind {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Kind::Master => "master",
            Kind::Replica => "slave",
            Kind::Sentinel => "sentinel",
        }
    }
}

/// A monitored master, replica or Sentinel (`sentinelRedisInstance`). Times are in milliseconds of
/// the Sentinel's clock.
#[derive(Clone, Debug)]
pub(super) struct Instance {
    kind: Kind,
    addr: Addr,
    /// The run id of a server, or the id of a Sentinel.
    id: Option<String>,
    commands: Option<Link>,
    /// The Pub/Sub connection to a server, subscribed to the hello channel.
    hellos: Option<Link>,
    connected_ms: Option<u64>,
    /// When the instance last acknowledged a hello published by this Sentinel.
    greeted_ms: Option<u64>,
    /// When a hello was last received from this Sentinel instance, or through this server.
    hello_ms: u64,
    health: Health,
    report: Report,
    reported_ms: Option<u64>,
    role_since_ms: u64,
    /// When the reported role or master last changed.
    follows_since_ms: u64,
}

/// The differences between a server's latest INFO and its previous one.
pub(super) struct Changes {
    pub has_restarted: bool,
    pub has_other_role: bool,
}

impl Instance {
    pub fn new(kind: Kind, addr: Addr, now_ms: u64) -> Instance {
        Instance {
            kind,
            addr,
            id: None,
            commands: None,
            hellos: None,
            connected_ms: None,
            greeted_ms: None,
            hello_ms: now_ms,
            health: Health::new(now_ms),
            report: Report::new(kind),
            reported_ms: None,
            role_since_ms: now_ms,
            follows_since_ms: now_ms,
        }
    }

    pub fn fellow(id: &str, addr: Addr, now_ms: u64) -> Instance {
        Instance { id: Some(id.to_owned()), ..Instance::new(Kind::Sentinel, addr, now_ms) }
    }

    /// Creates a fresh instance at `addr` that inherits this one's reconnect, hello and INFO
    /// timers.
    pub fn successor(&self, addr: Addr, now_ms: u64) -> Instance {
        let Instance { kind, connected_ms, greeted_ms, reported_ms, .. } = *self;
        Instance { connected_ms, greeted_ms, reported_ms, ..Instance::new(kind, addr, now_ms) }
    }

    pub fn kind(&self) -> Kind {
        self.kind
    }

    pub fn addr(&self) -> Addr {
        self.addr
    }

    pub fn id(&self) -> Option<&str> {
        self.id.as_deref()
    }

    pub fn health(&self) -> &Health {
        &self.health
    }

    pub fn is_down(&self) -> bool {
        self.health.down_since_ms().is_some()
    }

    pub fn report(&self) -> &Report {
        &self.report
    }

    pub fn reported_ms(&self) -> Option<u64> {
        self.reported_ms
    }

    pub fn follows_since_ms(&self) -> u64 {
        self.follows_since_ms
    }

    pub fn on_hello(&mut self, now_ms: u64) {
        self.hello_ms = now_ms;
    }

    pub fn on_info(&mut self, info: &str, now_ms: u64) -> Changes {
        let id = std::mem::replace(&mut self.id, info::field(info, "run_id").map(str::to_owned));
        let Report { role, master, .. } = self.report;
        self.report.read(info);
        self.reported_ms = Some(now_ms);
        let has_other_role = role != self.report.role;
        if has_other_role {
            self.role_since_ms = now_ms;
        }
        if has_other_role || master != self.report.master {
            self.follows_since_ms = now_ms;
        }
        Changes { has_restarted: id.is_some() && id != self.id, has_other_role }
    }
}
