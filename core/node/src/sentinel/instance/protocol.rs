//! The commands that a Sentinel sends to an instance, and the handling of their replies.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelReconnectInstance, sentinelSendPeriodicCommands,
//! sentinelSendSlaveOf`): a Sentinel has two connections to a server, and one to another Sentinel.
//! It opens missing ones at most once a second. It sends PING each second and a hello every two
//! seconds, and it polls servers with INFO. It stops while 100 commands are pending.
//!
//! It changes the role of a server in one transaction. This also rewrites the server's
//! configuration file and disconnects its clients, so that they query a Sentinel again.
//!
//! How we differ: two Sentinels have a connection for each master that both monitor. Real ones
//! share a single connection.

use hashslot_base::Addr;
use hashslot_store::Reply;

use super::link::{Link, Purpose};
use super::{Instance, Kind};
use crate::io::{Input, Packet};
use crate::sentinel::context::Turn;
use crate::sentinel::settings::Settings;

pub const PING_MS: u64 = 1_000;
pub const HELLO_MS: u64 = 2_000;
pub const INFO_MS: u64 = 10_000;
pub const HELLO_CHANNEL: &str = "__sentinel__:hello";
const PENDING_MAX: usize = 100;

/// A reply or Pub/Sub message from an instance that its group must handle.
pub enum Heard {
    Info(String),
    Hello(String),
    Opinion(Vec<Reply>),
}

impl Instance {
    /// Whether all connections to the instance are open or being opened.
    pub fn is_connected(&self) -> bool {
        self.commands.is_some() && (self.hellos.is_some() || self.kind == Kind::Sentinel)
    }

    pub fn connect(&mut self, settings: &Settings, turn: &mut Turn) {
        let is_due = self.addr.port != 0 && turn.is_older(self.connected_ms, PING_MS - 1);
        if self.is_connected() || !is_due {
            return;
        }
        self.connected_ms = Some(turn.now_ms());
        if self.commands.is_none() {
            let link = self.open("cmd", settings, turn);
            self.health.ping(self.commands.insert(link), turn.now_ms());
        }
        if !self.is_connected() {
            let link = self.open("pubsub", settings, turn);
            self.hellos.insert(link).call(Purpose::Order, &["SUBSCRIBE", HELLO_CHANNEL]);
        }
    }

    /// Opens a connection and queues AUTH and CLIENT SETNAME. Other Sentinels are assumed to share
    /// this one's password.
    fn open(&self, name: &str, settings: &Settings, turn: &mut Turn) -> Link {
        let mut link = Link::open(self.addr, turn.server());
        let login: (&str, &str) = match self.kind {
            Kind::Sentinel => ("", &turn.server().config().require_pass),
            Kind::Master | Kind::Replica => (&settings.user, &settings.password),
        };
        match login {
            (_, "") => {}
            ("", password) => link.call(Purpose::Order, &["AUTH", password]),
            (user, password) => link.call(Purpose::Order, &["AUTH", user, password]),
        }
        let name = format!("sentinel-{:.8}-{name}", turn.id());
        link.call(Purpose::Order, &["CLIENT", "SETNAME", &name]);
        link
    }

    pub fn disconnect(&mut self, turn: &mut Turn) {
        for link in [self.commands.take(), self.hellos.take()].into_iter().flatten() {
            link.close(turn.server());
        }
    }

    pub fn is_hello_due(&self, turn: &Turn) -> bool {
        turn.is_older(self.greeted_ms, HELLO_MS)
    }

    pub fn make_hello_due(&mut self) {
        self.greeted_ms = None;
    }

    /// Sends the INFO, PING and hello that are due, given the PING and INFO periods
    /// (`sentinelSendPeriodicCommands`).
    pub fn poll(&mut self, (ping_ms, info_ms): (u64, u64), hello: Option<&str>, turn: &mut Turn) {
        let is_connected = self.is_connected();
        let has_room = |link: &&mut Link| is_connected && link.pending() < PENDING_MAX;
        let Some(link) = self.commands.as_mut().filter(has_room) else { return };
        if self.kind != Kind::Sentinel && turn.is_older(self.reported_ms, info_ms) {
            link.call(Purpose::Info, &["INFO"]);
        }
        if self.health.is_ping_due(ping_ms, turn) {
            self.health.ping(link, turn.now_ms());
        }
        if let Some(hello) = hello {
            link.call(Purpose::Hello, &["PUBLISH", HELLO_CHANNEL, hello]);
        }
        link.flush(turn.server());
    }

    /// Sends SENTINEL IS-MASTER-DOWN-BY-ADDR to another Sentinel. It also requests a vote unless
    /// `candidate` is `*`.
    pub fn ask_opinion(&mut self, master: Addr, candidate: &str, turn: &mut Turn) {
        let Some(link) = &mut self.commands else { return };
        let (ip, port) = (master.ip.to_string(), master.port.to_string());
        let epoch = turn.epoch().to_string();
        let words = ["SENTINEL", "is-master-down-by-addr", &ip, &port, &epoch, candidate];
        link.call(Purpose::Opinion, &words);
        link.flush(turn.server());
    }

    /// Sends the SLAVEOF transaction to a server (`sentinelSendSlaveOf`); `None` means NO ONE.
    pub fn reassign(&mut self, master: Option<Addr>, turn: &mut Turn) {
        let Some(link) = &mut self.commands else { return };
        let (host, port) = match master {
            Some(Addr { ip, port, .. }) => (ip.to_string(), port.to_string()),
            None => ("NO".to_owned(), "ONE".to_owned()),
        };
        let calls: [&[&str]; 6] = [
            &["MULTI"],
            &["SLAVEOF", &host, &port],
            &["CONFIG", "REWRITE"],
            &["CLIENT", "KILL", "TYPE", "normal"],
            &["CLIENT", "KILL", "TYPE", "pubsub"],
            &["EXEC"],
        ];
        calls.into_iter().for_each(|words| link.call(Purpose::Order, words));
        link.flush(turn.server());
    }

    /// Handles a connection input, and returns the messages for the group; `None` if the connection
    /// is not this instance's.
    pub fn on_link(&mut self, input: &Input, turn: &mut Turn) -> Option<Vec<Heard>> {
        let conn = input.conn()?;
        let is_it = |place: &&mut Option<Link>| place.as_ref().map(Link::conn) == Some(conn);
        let place = [&mut self.commands, &mut self.hellos].into_iter().find(is_it)?;
        let mut replies = Vec::new();
        match input {
            Input::LinkUp { .. } => place.as_mut()?.on_up(turn.server()),
            Input::Received { packet: Packet::Client(bytes), .. } => {
                replies = place.as_mut()?.read(bytes);
            }
            Input::LinkRefused { .. } | Input::LinkClosed { .. } => *place = None,
            _ => {}
        }
        let heard = |(purpose, reply)| self.on_reply(purpose, reply, turn.now_ms());
        Some(replies.into_iter().filter_map(heard).collect())
    }

    fn on_reply(&mut self, purpose: Option<Purpose>, reply: Reply, now_ms: u64) -> Option<Heard> {
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        match (purpose, reply) {
            (Some(Purpose::Ping), reply) => {
                self.health.on_reply(&reply, self.commands.as_mut()?, now_ms);
                None
            }
            (Some(Purpose::Hello), Reply::Integer(_)) => {
                self.greeted_ms = Some(now_ms);
                None
            }
            (Some(Purpose::Info), Reply::Bulk(info)) => Some(Heard::Info(text(&info))),
            (Some(Purpose::Opinion), Reply::Array(parts)) => Some(Heard::Opinion(parts)),
            (None, Reply::Array(parts)) => {
                self.on_hello(now_ms);
                let [_, _, Reply::Bulk(hello)] = &parts[..] else { return None };
                Some(Heard::Hello(text(hello)))
            }
            _ => None,
        }
    }
}
