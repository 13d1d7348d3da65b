//! A node's log: the lines that a real server would have written.
//!
//! Operators have to learn to read Redis logs. Each fact that a node records maps to log lines with
//! the level and exact text of Redis 7.0.15. A fact that real Redis does not log, or logs only at
//! debug level, has no line.
//!
//! The format (Redis 7.0, `server.c: serverLogRaw`): `PID:ROLE DAY MONTH YEAR TIME LEVEL TEXT`. The
//! role is C before the server is initialized, then M or S, and always X for a Sentinel; the level
//! is `-` (verbose), `*` (notice) or `#` (warning).
//!
//! Differences from Redis: the PID is synthetic and changes with each start; timestamps use the
//! world's clock, not the node's; the remote ports of connections are synthetic, and so is the id
//! of a node whose bus address leads to no node.

mod disk;
mod lines;
mod notices;

pub(super) use lines::{
    Line, NOTICE, VERBOSE, WARNING, addr, link_ended, snapshot_read, stale_claim,
};
pub(super) use notices::of_notice;

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use hashslot_base::{ActorId, ConnId, NodeId, SimRng, Time};
use hashslot_node::{Fact, Notice, Service, process_id};
use hashslot_sim::World;
use hashslot_sim::client::Endpoint;
use hashslot_sim::event::{Event, EventKind, Lifecycle};
use hashslot_sim::step::Port;
use hashslot_sim::trace::Trace;
use time::{Duration, UtcDateTime};

use super::facts::lines_of;

/// Returns a node's log lines, across restarts, as far back as the trace goes.
pub fn log_of(world: &World, trace: &Trace, owner: ActorId, port: u16) -> Vec<String> {
    let (peers, lines) = (BTreeMap::default(), Vec::new());
    let own = || trace.from(trace.start()).filter(|event| event.id.owner == owner);
    let server = world.server(owner);
    let role_now = if server.is_some_and(|server| !server.node.is_master()) { 'S' } else { 'M' };
    let role = own().find_map(role_before).unwrap_or(role_now);
    // Count the process starts that precede the retained trace.
    let later = own().filter(|event| matches!(event.kind, EventKind::Life(Lifecycle::Started)));
    let now = server.map_or(0, |server| server.incarnation);
    let starts = (now + 1).saturating_sub(later.count() as u32);
    let is_sentinel = server.is_some_and(|server| server.node.is_sentinel());
    let mut writer = Writer { world, port, starts, role, is_sentinel, peers, lines };
    own().for_each(|event| writer.log_event(event));
    writer.lines
}

/// Returns the log lines for `fact` on the node that listens on `port`, each as a level mark and
/// text.
pub fn log_lines_of(fact: &Fact, port: u16) -> Vec<String> {
    let lines = lines_of(fact, port).into_iter();
    lines.map(|(level, text)| format!("{} {text}", level.mark())).collect()
}

/// Returns the role that the node must have had before `event`, if the event implies it. Needed
/// because the trace may begin after the process started.
fn role_before(event: &Event) -> Option<char> {
    let EventKind::Fact(fact) = &event.kind else { return None };
    match **fact {
        Fact::Logged(Notice::OffersHistory | Notice::Started { .. } | Notice::StartedAlone) => {
            Some('M')
        }
        Fact::MasterLinkLost { .. }
        | Fact::MasterTimedOut { .. }
        | Fact::ElectionScheduled { .. }
        | Fact::BecameMaster { .. }
        | Fact::Logged(Notice::MasterLeft | Notice::Connects { .. } | Notice::ConnectFired) => {
            Some('S')
        }
        _ => None,
    }
}

struct Writer<'a> {
    world: &'a World,
    port: u16,
    starts: u32,
    role: char,
    is_sentinel: bool,
    /// The peer and the address of each outgoing bus connection.
    peers: BTreeMap<ConnId, (Option<ActorId>, Endpoint)>,
    lines: Vec<String>,
}

impl Writer<'_> {
    fn log_event(&mut self, event: &Event) {
        match &event.kind {
            EventKind::Life(Lifecycle::Started) => self.start(event.at),
            EventKind::Life(Lifecycle::Failed) => {
                self.start(event.at);
                let line = WARNING.log("Unrecoverable error: corrupted cluster config file.");
                self.write(event.at, line);
                self.starts -= 1;
            }
            EventKind::Life(Lifecycle::Incompatible { rdb_version }) => {
                self.start(event.at);
                let line = WARNING.log(format!("Can't handle RDB format version {rdb_version}"));
                self.write(event.at, line);
                self.starts -= 1;
            }
            EventKind::Accepted { conn, service: Service::Bus, from } => {
                let from = self.remote_addr(*conn, *from, event.at);
                let text = format!("Accepting cluster node connection from {from}");
                self.write(event.at, VERBOSE.log(text));
            }
            EventKind::Accepted { conn, service: Service::Client, from } => {
                let from = self.remote_addr(*conn, *from, event.at);
                self.write(event.at, VERBOSE.log(format!("Accepted {from}")));
            }
            EventKind::Connecting { conn, to, addr, service: Service::Bus } => {
                self.peers.insert(*conn, (*to, *addr));
            }
            EventKind::LinkRefused { conn } => {
                let refused = self.peers.remove(conn).and_then(|to| self.refused(to));
                self.write(event.at, refused.unwrap_or_default());
            }
            EventKind::Fact(fact) => {
                self.change_role(fact);
                self.write(event.at, lines_of(fact, self.listening_port()));
            }
            _ => {}
        }
    }

    /// Writes the startup lines that precede loading the node's identity.
    fn start(&mut self, at: Time) {
        self.starts += 1;
        self.peers.clear();
        self.role = 'C';
        let version = "version=7.0.15, bits=64, commit=00000000, modified=0";
        let started = format!("Redis {version}, pid={}, just started", self.pid());
        self.write(at, WARNING.log("oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo"));
        self.write(at, WARNING.log(started));
        self.write(at, WARNING.log("Configuration loaded"));
        self.role = 'M';
        self.write(at, NOTICE.log("monotonic clock: POSIX clock_gettime"));
    }

    /// Returns the log line for a refused connection to a peer's bus port.
    fn refused(&self, (to, at): (Option<ActorId>, Endpoint)) -> Option<Vec<Line>> {
        let id = match to {
            Some(to) => self.world.server(to)?.node.id(),
            None => NodeId::random(&mut SimRng::new(0, &at.to_string(), 0)),
        };
        let text = format!("Connection with Node {id} at {at} failed: Connection refused");
        Some(VERBOSE.log(text))
    }

    /// Updates the role letter. A process counts as a replica from the moment it is given a master.
    fn change_role(&mut self, fact: &Fact) {
        match fact {
            Fact::Logged(Notice::OffersHistory | Notice::Connects { .. }) => self.role = 'S',
            Fact::Logged(Notice::MasterLeft | Notice::SecondId { .. })
            | Fact::BecameMaster { .. } => self.role = 'M',
            _ => {}
        }
    }

    /// Returns the remote address of an accepted connection, with a synthetic port.
    fn remote_addr(&self, conn: ConnId, from: Option<ActorId>, at: Time) -> String {
        const FIRST: u32 = 32_768;
        let node = from.and_then(|from| self.world.network().paths().host(from).node);
        let ip = node.map_or(Ipv4Addr::LOCALHOST, |node| self.world.directory().ip_at(node, at));
        format!("{ip}:{}", FIRST + conn.0 % 28_000)
    }

    fn listening_port(&self) -> u16 {
        Port::new(self.port)
            .and_then(|port| self.world.addr_of(port))
            .map_or(self.port, |addr| addr.port)
    }

    fn pid(&self) -> u32 {
        process_id(self.port, self.starts.saturating_sub(1))
    }

    fn write(&mut self, at: Time, lines: Vec<Line>) {
        let (pid, role) = (self.pid(), if self.is_sentinel { 'X' } else { self.role });
        let millis = (self.world.epoch().micros() + at.micros()) / 1_000;
        self.lines.extend(lines.into_iter().map(|(level, text)| {
            format!("{pid}:{role} {} {} {text}", date_text(millis), level.mark())
        }));
    }
}

/// The date and time of a Unix time in milliseconds. It saturates at the end of the year 9999.
pub fn utc_time(millis: u64) -> UtcDateTime {
    let since_epoch = Duration::milliseconds(millis.try_into().unwrap_or(i64::MAX));
    UtcDateTime::UNIX_EPOCH.saturating_add(since_epoch)
}

/// Formats a Unix time in milliseconds as `Thu Nov 26 20:50:18 2026`.
pub(super) fn calendar_text(millis: u64) -> String {
    let time = utc_time(millis);
    let (year, month, day) = time.to_calendar_date();
    let (hour, minute, second) = time.as_hms();
    format!("{:.3} {month:.3} {day:2} {hour:02}:{minute:02}:{second:02} {year}", time.weekday())
}

/// Formats a Unix time in milliseconds as `26 Nov 2026 20:50:18.188`.
fn date_text(millis: u64) -> String {
    let time = utc_time(millis);
    let (year, month, day) = time.to_calendar_date();
    let (hour, minute, second, millis) = time.as_hms_milli();
    format!("{day:02} {month:.3} {year} {hour:02}:{minute:02}:{second:02}.{millis:03}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_those_of_the_calendar() {
        for (seconds, text) in [
            (0, "01 Jan 1970 00:00:00.000"),
            (951_782_400, "29 Feb 2000 00:00:00.000"),
            (1_767_225_600, "01 Jan 2026 00:00:00.000"),
            (1_795_726_024, "26 Nov 2026 20:47:04.000"),
            (4_107_542_400, "01 Mar 2100 00:00:00.000"),
        ] {
            assert_eq!(date_text(seconds * 1_000), text);
        }
        assert_eq!(calendar_text(1_767_225_600_000), "Thu Jan  1 00:00:00 2026");
        assert_eq!(date_text(u64::MAX), "31 Dec 9999 23:59:59.999");
    }
}
