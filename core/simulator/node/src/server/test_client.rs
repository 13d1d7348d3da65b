//! A test harness with a single node and its clients: command lines in, raw RESP out.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use hashslot_base::{Addr, ConnId, SimDuration, Time, split_bytes};
use hashslot_store::encode_command;

use crate::{
    Config, Effect, Effects, Input, LoadedDataset, Node, Packet, Profile, Service, Setup, Switch,
};

/// A single node for unit tests. Its clock stays at Unix time 1,000 s until [`TestServer::wait`] is
/// called.
pub(super) struct TestServer {
    server: Node,
    now: Time,
    output: BTreeMap<ConnId, Vec<u8>>,
    connected: u32,
}

impl TestServer {
    pub(super) fn start() -> TestServer {
        TestServer::start_with(Config::default())
    }

    /// Starts a standalone server, which serves all keys immediately.
    pub(super) fn start_standalone() -> TestServer {
        TestServer::start_with(Config { cluster_enabled: Switch::No, ..Config::default() })
    }

    fn start_with(config: Config) -> TestServer {
        let now = Time::from_millis(1_000_000);
        let server = Node::new(Setup {
            addr: Addr { ip: Ipv4Addr::LOCALHOST, port: 7000, bus_port: 17000 },
            seed: 1,
            incarnation: 0,
            config,
            profile: Profile::REDIS_7_0,
            now,
            durable: None,
            found: LoadedDataset::default(),
        });
        TestServer { server, now, output: BTreeMap::new(), connected: 0 }
    }

    pub(super) fn connect(&mut self) -> ConnId {
        self.connected += 1;
        let conn = ConnId(1_000 + self.connected);
        let (service, from) = (Service::Client, Ipv4Addr::LOCALHOST);
        self.handle(Input::Accepted { conn, service, from, at: from, host: None });
        conn
    }

    /// Takes the output that a client has received since the last call.
    pub(super) fn output(&mut self, conn: ConnId) -> String {
        let bytes = self.output.remove(&conn).unwrap_or_default();
        String::from_utf8_lossy(&bytes).into_owned()
    }

    /// Sends a command line and returns the client's output, including push messages.
    pub(super) fn send(&mut self, conn: ConnId, line: &str) -> String {
        self.output.remove(&conn);
        let bytes = encode_command(&split_bytes(line.as_bytes()).unwrap());
        self.handle(Input::Received { conn, packet: Packet::Client(bytes) });
        self.output(conn)
    }

    /// Advances the clock, running the cron every 100 ms.
    pub(super) fn wait(&mut self, millis: u64) {
        for _ in 0..millis / 100 {
            self.now = self.now + SimDuration::from_millis(100);
            self.handle(Input::Tick);
        }
    }

    fn handle(&mut self, input: Input) {
        let mut out = Effects::default();
        self.server.handle(self.now, input, &mut out);
        for caused in out.drain() {
            if let Effect::Send { conn, packet: Packet::Client(bytes) } = caused.effect {
                self.output.entry(conn).or_default().extend_from_slice(&bytes);
            }
        }
    }
}
