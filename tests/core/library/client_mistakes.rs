//! Each mistake of a real client, planted alone, is named; correct clients get no finding.

use std::collections::BTreeMap;

use hashslot_core::base::ConnId;
use hashslot_core::sim::{ExternalInput, ExternalOutput};
use hashslot_core::{Condition, Port, Session, Setup, SimDuration, Step, slot_of_key};
use hashslot_sim::requests::MistakeKind::{self, *};
use hashslot_sim::requests::Scope;

/// Keys of 7000, 7001, 7001 and 7002.
const KEYS: [&str; 4] = ["b", "user:1", "c", "a"];

/// A scripted cluster client, and the cluster that it uses.
struct Client {
    session: Session,
    mistake: Option<MistakeKind>,
    name: Option<&'static str>,
    owners: BTreeMap<&'static str, u16>,
    conns: BTreeMap<u16, ConnId>,
    opened: u32,
    /// Steps to run while the next command waits for its reply.
    meanwhile: &'static [&'static str],
}

impl Client {
    fn new(mistake: Option<MistakeKind>) -> Client {
        let setup = Setup::default().with_setting("cluster-node-timeout", "2000").unwrap();
        let (session, owners, conns) = (Session::new(setup), BTreeMap::new(), BTreeMap::new());
        Client { session, mistake, name: None, owners, conns, opened: 0, meanwhile: &[] }
    }

    fn has(&self, mistake: MistakeKind) -> bool {
        self.mistake == Some(mistake)
    }

    fn steps(&mut self, lines: &[&str]) {
        lines.iter().for_each(|line| self.session.apply(&Step::parse(line).unwrap()));
    }

    fn pass(&mut self, millis: u64) {
        self.session.pass_to(self.session.now() + SimDuration::from_millis(millis));
    }

    fn input(&mut self, input: ExternalInput) {
        self.session.apply_external(self.session.now() + SimDuration::from_micros(50), input);
    }

    /// Returns the reply; `None` after a connection error or a timeout.
    fn send(&mut self, port: u16, line: &str) -> Option<String> {
        let conn = self.conns.get(&port).copied().unwrap_or(ConnId(self.opened));
        if self.conns.insert(port, conn).is_none() {
            self.opened += 1;
            self.input(ExternalInput::Open { conn, to: Port::new(port).unwrap(), host: None });
        }
        self.input(ExternalInput::Send { conn, bytes: format!("{line}\r\n").into() });
        let meanwhile = std::mem::take(&mut self.meanwhile);
        self.steps(meanwhile);
        for _ in 0..if self.has(NoTimeout) { 300 } else { 10 } {
            let mut reply = None;
            for output in self.session.take_external_output() {
                match output {
                    ExternalOutput::Received { bytes, .. } => reply = Some(bytes),
                    ExternalOutput::Refused { conn } | ExternalOutput::Closed { conn } => {
                        self.conns.retain(|_, open| *open != conn);
                    }
                    ExternalOutput::Up { .. } => {}
                }
            }
            if reply.is_some() || !self.conns.contains_key(&port) {
                return reply.map(|bytes| String::from_utf8_lossy(&bytes).trim().to_owned());
            }
            self.pass(100);
        }
        self.conns.remove(&port);
        self.input(ExternalInput::Close { conn });
        None
    }

    fn refresh(&mut self) {
        self.send(7000, "CLUSTER SLOTS");
        for (key, port) in KEYS.into_iter().flat_map(|key| (7000..7006).map(move |at| (key, at))) {
            let owns = format!("7000 sees {port} own {}", slot_of_key(key.as_bytes()));
            if self.session.world().holds(&Condition::parse(&owns).unwrap()) {
                self.owners.insert(key, port);
            }
        }
    }

    fn call(&mut self, key: &'static str, line: &str) {
        let mapped = self.owners.get(key).filter(|_| !self.has(NoSlotMap));
        let (mut port, mut is_asked) = (mapped.copied().unwrap_or(7000), false);
        for _ in 0..4 {
            if let Some(name) = self.name.filter(|_| !self.conns.contains_key(&port)) {
                self.send(port, &format!("CLIENT SETNAME {name}"));
            }
            if is_asked && !self.has(NoAsking) {
                self.send(port, "ASKING");
            }
            match self.send(port, line) {
                Some(reply) if reply.starts_with("-MOVED") || reply.starts_with("-ASK") => {
                    port = reply.rsplit(':').next().unwrap().parse().unwrap();
                    is_asked = reply.starts_with("-ASK");
                    if !is_asked || self.has(AskKeptInMap) {
                        self.owners.insert(key, port);
                    }
                }
                None if self.has(BlindRetry) => self.refresh(),
                None if !self.has(NoRefresh) => return self.refresh(),
                _ => return,
            }
        }
    }

    fn work(&mut self, seconds: u64) {
        let end = self.session.now() + SimDuration::from_secs(seconds);
        while self.session.now() < end {
            for key in KEYS {
                self.call(key, &format!("INCR {key}"));
                self.pass(25);
            }
            self.call("b", if self.has(CrossSlot) { "MGET b a" } else { "MGET b {b}2" });
        }
    }

    fn migration(&mut self) {
        self.steps(&[
            "7002> CLUSTER SETSLOT 10778 IMPORTING <id 7001>",
            "7001> CLUSTER SETSLOT 10778 MIGRATING <id 7002>",
            "7001> MIGRATE 127.0.0.1 7002 user:1 0 1000",
        ]);
        self.work(1);
        self.steps(&[
            "7002> CLUSTER SETSLOT 10778 NODE <id 7002>",
            "7001> CLUSTER SETSLOT 10778 NODE <id 7002>",
        ]);
        self.work(1);
    }

    fn lost_reply(&mut self) {
        self.steps(&["$ slow 7001 -> outside 80ms"]);
        self.meanwhile = &["$ heal", "$ close 7001 client", "$ open 7001 client"];
        self.call("c", "INCR c");
        self.work(1);
    }

    fn findings(&self) -> Vec<MistakeKind> {
        let mistakes = self.session.world().requests().mistakes(self.session.now());
        mistakes.iter().map(|mistake| mistake.kind).collect()
    }
}

#[test]
fn each_mistake_alone_is_named_and_a_correct_client_has_none() {
    for mistake in [None].into_iter().chain(MistakeKind::ALL.map(Some)) {
        for name in [None, Some("shop")] {
            let mut client = Client { name, ..Client::new(mistake) };
            client.work(1);
            client.lost_reply();
            client.migration();
            client.steps(&["$ pause 7001"]);
            client.work(15);
            assert_eq!(client.findings(), Vec::from_iter(mistake), "{name:?}");
            let counts = client.session.world().requests().counts(Scope::Real);
            assert!(
                counts.asked > 0 && (counts.unknown > 0 || client.has(NoSlotMap)),
                "{counts:?}"
            );
        }
    }
}

#[test]
fn a_busy_client_that_misses_the_successor_of_a_dead_master_has_no_refresh() {
    for (mistake, busy_s, expected) in
        [(Some(NoRefresh), 15, Some(NoRefresh)), (Some(NoRefresh), 0, None), (None, 15, None)]
    {
        let mut client = Client::new(mistake);
        client.work(1);
        client.steps(&["$ kill 7001"]);
        client.work(busy_s);
        client.pass(15_000);
        assert_eq!(client.findings(), Vec::from_iter(expected), "{mistake:?} {busy_s}");
    }
}

#[test]
fn a_refresh_in_the_background_excuses_a_stale_map_only_briefly() {
    for (pause_ms, expected) in [(10, None), (500, Some(NoRefresh))] {
        let mut client = Client::new(None);
        client.steps(&["7004> CLUSTER FAILOVER", "$ run 1s"]);
        for _ in 0..10 {
            client.owners.insert("c", 7001);
            client.call("c", "INCR c");
            client.pass(pause_ms);
        }
        client.refresh();
        assert_eq!(client.findings(), Vec::from_iter(expected));
    }
}

#[test]
fn pipelines_and_other_programs_may_get_the_same_moved() {
    let mut client = Client::new(None);
    for _ in 0..20 {
        for port in [7000, 7000, 7001, 7001] {
            client.send(port, &["GET c"; 10].join("\r\n"));
        }
        client.conns.clear();
    }
    assert_eq!(client.findings(), []);
}

#[test]
fn no_slot_map_is_found_with_many_keys_and_with_short_connections() {
    for (keys, reconnects) in [(2_000, false), (20, true)] {
        let mut client = Client::new(Some(NoSlotMap));
        for key in (0..3).flat_map(|_| 0..keys) {
            client.call("b", &format!("GET key:{key}"));
            while reconnects && let Some((_, conn)) = client.conns.pop_first() {
                client.input(ExternalInput::Close { conn });
            }
        }
        assert_eq!(client.findings(), [NoSlotMap], "{keys}");
    }
}

#[test]
fn a_blocking_command_and_an_abandoned_connection_need_no_timeout() {
    let mut client = Client::new(Some(NoTimeout));
    client.send(7000, "BLPOP {b}queue 0");
    client.mistake = None;
    client.work(1);
    client.steps(&["$ pause 7001"]);
    let conn = client.conns.remove(&7001).unwrap();
    client.input(ExternalInput::Send { conn, bytes: "GET c\r\n".into() });
    client.work(15);
    assert_eq!(client.findings(), []);
}
