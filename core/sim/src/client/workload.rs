//! The workload: simulated clients that generate background reads and writes.
//!
//! The cost of a fault shows only under load. A few cluster-aware clients partition the keys, so
//! that each key has one writer and its values increase in write order, and an unresponsive node
//! blocks only the clients that use it. Commands start at a steady rate with a jitter of half an
//! interval. A command whose client is still busy is skipped, as with a bounded connection pool.
//!
//! Each command ends in one note (acknowledged, answered, or failed), and the clients' notes on
//! redirects and failures are passed on. Individual round trips are not: at hundreds a second they
//! would swamp the trace.

use bytes::Bytes;
use hashslot_base::{Dice, Span, Time};
use hashslot_store::Reply;

use super::{Args, Client, ClientEffect, ClientInput, ClientNote, Endpoint, KeyNumber, Refusal};
use crate::checker::ledger::{Ledger, key_name, read_value};
use crate::step::ClientKind;

/// The number of clients, and so of concurrent commands.
const USERS: u32 = 4;
/// The bit position of the client's index within a connection ID.
const USER_SHIFT: u32 = 24;

/// The parameters of a workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Plan {
    /// The mean number of commands started per second.
    pub rate_per_second: u32,
    /// The number of keys, which are numbered from 0.
    pub keys: u32,
    /// The share of commands that are writes, in percent.
    pub writes_percent: u32,
}

/// The load generator: its clients, their pending commands, and the ledger of acknowledged writes.
#[derive(Clone, Debug)]
pub struct Workload {
    plan: Plan,
    dice: Dice,
    users: Vec<User>,
    /// The start time of the next command; `None` once the workload is stopped.
    next_at: Option<Time>,
    next_value: u64,
    skipped: u64,
    ledger: Ledger,
}

#[derive(Clone, Debug)]
struct User {
    client: Client,
    errand: Option<Errand>,
}

#[derive(Clone, Copy, Debug)]
struct Errand {
    key: KeyNumber,
    what: What,
    since: Time,
}

#[derive(Clone, Copy, Debug)]
enum What {
    Write {
        value: u64,
    },
    /// A GET; `acknowledged` is the key's newest acknowledged value when the read began.
    Read {
        acknowledged: Option<u64>,
    },
}

impl Workload {
    /// Reseeds the workload's RNG with `fate`.
    pub fn turn_dice(&mut self, fate: u64) {
        self.dice.turn(fate);
    }

    /// Creates a workload that starts at `now`, with the seed nodes `via`. Panics if `via` is
    /// empty.
    pub fn new(plan: Plan, via: &[Endpoint], dice: Dice, now: Time) -> Workload {
        assert!(!via.is_empty(), "a workload needs a node to begin with");
        let client = |number: usize| Client::new(ClientKind::Aware, via[number % via.len()]);
        let users = (0..USERS as usize)
            .map(|number| User { client: client(number), errand: None })
            .collect();
        Workload {
            plan,
            dice,
            users,
            next_at: Some(now),
            next_value: 1,
            skipped: 0,
            ledger: Ledger::default(),
        }
    }

    /// The current parameters.
    pub fn plan(&self) -> Plan {
        self.plan
    }

    /// Restarts the workload with new parameters; the ledger is kept.
    pub fn change(&mut self, plan: Plan, now: Time) {
        self.plan = plan;
        self.next_at = Some(now);
    }

    /// Stops issuing commands; pending ones still complete.
    pub fn stop(&mut self) {
        self.next_at = None;
    }

    /// The ledger of acknowledged writes.
    pub fn ledger(&self) -> &Ledger {
        &self.ledger
    }

    /// The number of commands skipped because their client was busy.
    pub fn skipped(&self) -> u64 {
        self.skipped
    }

    /// The time at which the workload next needs a [`ClientInput::Wake`]. Early wake-ups are
    /// harmless.
    pub fn wakes_at(&self) -> Option<Time> {
        let users = self.users.iter().filter_map(|user| user.client.wakes_at());
        users.chain(self.next_at).min()
    }

    /// Handles one input and appends the resulting effects to `out`.
    pub fn handle(&mut self, now: Time, mut input: ClientInput, out: &mut Vec<ClientEffect>) {
        let conn = match &mut input {
            ClientInput::Ask(_) => return,
            ClientInput::Wake => return self.on_wake(now, out),
            ClientInput::LinkUp { conn }
            | ClientInput::LinkRefused { conn }
            | ClientInput::LinkClosed { conn }
            | ClientInput::Received { conn, .. } => conn,
        };
        let user = (conn.0 >> USER_SHIFT) as usize;
        conn.0 &= (1 << USER_SHIFT) - 1;
        if user < self.users.len() {
            self.tell(user, now, input, out);
        }
    }

    fn on_wake(&mut self, now: Time, out: &mut Vec<ClientEffect>) {
        for user in 0..self.users.len() {
            let wakes_at = self.users[user].client.wakes_at();
            if wakes_at.is_some_and(|at| at <= now) {
                self.tell(user, now, ClientInput::Wake, out);
            }
        }
        while let Some(due) = self.next_at.filter(|&at| at <= now) {
            let interval = 1_000_000 / u64::from(self.plan.rate_per_second.max(1));
            let jittered = interval / 2 + self.dice.below(interval + 1);
            self.next_at = Some(due + Span::from_micros(jittered.max(1)));
            self.begin(now, out);
        }
    }

    /// Starts a random command, unless the client for its key is busy.
    fn begin(&mut self, now: Time, out: &mut Vec<ClientEffect>) {
        let key = self.dice.below(u64::from(self.plan.keys)) as KeyNumber;
        let is_write = self.dice.below(100) < u64::from(self.plan.writes_percent);
        let user = (key % USERS) as usize;
        if self.users[user].errand.is_some() {
            self.skipped += 1;
            return;
        }
        let (what, args) = match is_write {
            true => {
                let value = self.next_value;
                self.next_value += 1;
                (What::Write { value }, set(key, value))
            }
            false => {
                let acknowledged = self.ledger.get(key).map(|promise| promise.value);
                (What::Read { acknowledged }, get(key))
            }
        };
        self.users[user].errand = Some(Errand { key, what, since: now });
        self.tell(user, now, ClientInput::Ask(args), out);
    }

    fn tell(&mut self, user: usize, now: Time, input: ClientInput, out: &mut Vec<ClientEffect>) {
        let mut effects = Vec::new();
        self.users[user].client.handle(now, input, &mut effects);
        for mut effect in effects {
            if let ClientEffect::Connect { conn, .. }
            | ClientEffect::Send { conn, .. }
            | ClientEffect::Close { conn } = &mut effect
            {
                conn.0 |= (user as u32) << USER_SHIFT;
            }
            match effect {
                ClientEffect::Note(note) => self.on_note(user, now, note, out),
                effect => out.push(effect),
            }
        }
    }

    fn on_note(&mut self, user: usize, now: Time, note: ClientNote, out: &mut Vec<ClientEffect>) {
        let errand = &mut self.users[user].errand;
        let ends = if note.is_last_word() { errand.take() } else { None };
        let refused = match (ends, &note) {
            (Some(errand), ClientNote::Answered { node, reply, .. }) => {
                let note = self.on_answer(errand, *node, reply, now);
                return out.push(ClientEffect::Note(note));
            }
            (Some(errand), ClientNote::Failed { how, .. }) => {
                Some(errand.refused(Refusal::Failed(*how), now))
            }
            (_, ClientNote::Asked { .. } | ClientNote::Waiting { .. }) => return,
            _ => None,
        };
        out.extend([note].into_iter().chain(refused).map(ClientEffect::Note));
    }

    fn on_answer(&mut self, errand: Errand, by: Endpoint, reply: &Reply, now: Time) -> ClientNote {
        let Errand { key, what, since } = errand;
        let waited = now.since(since);
        match (what, reply) {
            (_, Reply::Error(text)) => errand.refused(Refusal::Error(text.clone()), now),
            (What::Write { value }, _) => {
                self.ledger.record(key, value, by, now);
                ClientNote::WriteAcknowledged { by, key, value, waited }
            }
            (What::Read { acknowledged }, reply) => {
                let value = match reply {
                    Reply::Bulk(bytes) => read_value(bytes),
                    _ => None,
                };
                ClientNote::ReadAnswered { by, key, value, acknowledged, waited }
            }
        }
    }
}

impl Errand {
    fn refused(self, why: Refusal, now: Time) -> ClientNote {
        ClientNote::NotAcknowledged { key: self.key, why, waited: now.since(self.since) }
    }
}

fn set(key: KeyNumber, value: u64) -> Args {
    let value = Bytes::from(value.to_string());
    Args::from([Bytes::from_static(b"SET"), key_name(key), value])
}

fn get(key: KeyNumber) -> Args {
    Args::from([Bytes::from_static(b"GET"), key_name(key)])
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use bytes::BytesMut;
    use hashslot_store::{Protocol, decode_call, encode_reply};

    use super::*;

    const PLAN: Plan = Plan { rate_per_second: 100, keys: 20, writes_percent: 50 };

    fn node() -> Endpoint {
        Endpoint::new(std::net::Ipv4Addr::LOCALHOST, 7000)
    }

    /// Runs a workload against one mock server that owns all slots and replies immediately.
    fn run(seed: u64, until: Time) -> (Workload, Vec<ClientNote>) {
        let dice = Dice::new(seed, "workload", 0);
        let mut workload = Workload::new(PLAN, &[node()], dice, Time::ZERO);
        let mut keys: BTreeMap<Bytes, Bytes> = BTreeMap::new();
        let mut notes = Vec::new();
        while let Some(now) = workload.wakes_at().filter(|&at| at < until) {
            let mut inputs = vec![ClientInput::Wake];
            while !inputs.is_empty() {
                let mut out = Vec::new();
                for input in inputs.drain(..) {
                    workload.handle(now, input, &mut out);
                }
                for effect in out {
                    match effect {
                        ClientEffect::Connect { conn, .. } => {
                            inputs.push(ClientInput::LinkUp { conn });
                        }
                        ClientEffect::Send { conn, bytes } => {
                            let reply = answer(&mut keys, &bytes);
                            let mut bytes = BytesMut::new();
                            encode_reply(&reply, Protocol::Resp2, &mut bytes);
                            let bytes = bytes.freeze();
                            inputs.push(ClientInput::Received { conn, bytes });
                        }
                        ClientEffect::Close { .. } => {}
                        ClientEffect::Note(note) => notes.push(note),
                    }
                }
            }
        }
        (workload, notes)
    }

    fn answer(keys: &mut BTreeMap<Bytes, Bytes>, call: &Bytes) -> Reply {
        let call = decode_call(&mut BytesMut::from(&call[..])).unwrap().unwrap();
        let word = |place: usize| call[place].clone();
        match &word(0)[..] {
            b"SET" => {
                keys.insert(word(1), word(2));
                Reply::ok()
            }
            b"GET" => keys.get(&word(1)).cloned().map_or(Reply::Null, Reply::Bulk),
            _ => {
                let node = Reply::Array(vec![Reply::bulk("127.0.0.1"), Reply::Integer(7000)]);
                let run = vec![Reply::Integer(0), Reply::Integer(16_383), node];
                Reply::Array(vec![Reply::Array(run)])
            }
        }
    }

    #[test]
    fn it_keeps_its_rate_and_its_mix() {
        let (workload, notes) = run(1, Time::from_millis(10_000));
        let writes = workload.ledger().count();
        assert!((430..570).contains(&writes), "{writes}");
        assert!((950..1_050).contains(&notes.len()), "{}", notes.len());
        assert_eq!(workload.skipped(), 0);
    }

    #[test]
    fn every_read_is_fresh_on_one_server() {
        let (_, notes) = run(2, Time::from_millis(5_000));
        let reads = notes.iter().filter_map(|note| match note {
            ClientNote::ReadAnswered { value, acknowledged, .. } => Some((value, acknowledged)),
            _ => None,
        });
        assert!(reads.clone().count() > 100);
        reads.for_each(|(value, acknowledged)| assert!(value >= acknowledged));
    }

    #[test]
    fn the_same_seed_does_the_same() {
        let end = Time::from_millis(2_000);
        assert_eq!(run(3, end).1, run(3, end).1);
        assert_ne!(run(3, end).1, run(4, end).1);
    }

    #[test]
    fn a_silent_node_holds_up_its_users_and_no_more_begins() {
        let dice = Dice::new(1, "workload", 0);
        let mut workload = Workload::new(PLAN, &[node()], dice, Time::ZERO);
        let mut out = Vec::new();
        workload.handle(Time::from_millis(1_000), ClientInput::Wake, &mut out);
        let connects =
            out.iter().filter(|effect| matches!(effect, ClientEffect::Connect { .. })).count();
        assert_eq!(connects, USERS as usize);
        assert!(workload.skipped() > 50);
        workload.stop();
        out.clear();
        workload.handle(Time::from_millis(4_000), ClientInput::Wake, &mut out);
        let failed = out.iter().filter(|effect| {
            matches!(effect, ClientEffect::Note(ClientNote::NotAcknowledged { .. }))
        });
        assert_eq!(failed.count(), USERS as usize);
        assert_eq!(workload.wakes_at(), None);
    }
}
