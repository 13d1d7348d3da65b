//! The workload: simulated clients that generate background reads and writes.
//!
//! The cost of a fault shows only under load. A few cluster-aware clients partition the keys, so
//! that each key has one writer and its values increase in write order, and an unresponsive node
//! blocks only the clients that use it. Commands start at a steady rate with a jitter of half an
//! interval. A command whose client is still busy is skipped, as with a bounded connection pool.
//! Reads of the hot key are the exception to the partition: any idle client sends them.
//!
//! Each command ends in one note (acknowledged, answered, or failed), and the clients' notes on
//! redirects and failures are passed on. Individual round trips are not: at hundreds a second they
//! would swamp the trace.

use bytes::Bytes;
use hashslot_base::{SimDuration, SimRng, Time};
use hashslot_store::Reply;

use super::pending::awaited_endpoint;
use super::unserved::{STUCK_AFTER, Unserved, UnservedKind};
use super::{
    Args, CacheChange, Client, ClientEffect, ClientInput, ClientNote, Endpoint, KeyNumber,
    WorkloadError,
};
use crate::checker::ledger::{Ledger, PADDING, key_name, read_value};
use crate::directory::Hosts;
use crate::step::ClientKind;

/// The key that the hot share of a workload reads.
pub const HOT_KEY: KeyNumber = 0;
/// The number of clients, and so of concurrent commands.
const USERS: u32 = 4;
/// The bit position of the client's index within a connection ID.
const USER_SHIFT: u32 = 24;

/// The parameters of a workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WorkloadPlan {
    /// The mean number of commands started per second.
    pub rate_per_second: u32,
    /// The number of keys, which are numbered from 0.
    pub keys: u32,
    /// The share of commands that are writes, in percent.
    pub writes_percent: u32,
    /// The length to which values are padded, in bytes.
    pub value_bytes: usize,
    /// The share of all commands that read [`HOT_KEY`], in percent. `writes_percent` applies to
    /// the rest.
    pub hot_percent: u32,
    /// Whether reads are spread over the master and the replicas of a slot.
    pub from_replicas: bool,
}

/// The load generator: its clients, their pending commands, and the ledger of acknowledged writes.
#[derive(Clone, Debug)]
pub struct Workload {
    plan: WorkloadPlan,
    rng: SimRng,
    users: Vec<Worker>,
    /// The start time of the next command; `None` once the workload is stopped.
    next_at: Option<Time>,
    next_value: u64,
    skipped: u64,
    ledger: Ledger,
    /// What the last input left unserved.
    pub(crate) unserved: Vec<Unserved>,
}

#[derive(Clone, Debug)]
struct Worker {
    client: Client,
    pending: Option<PendingOp>,
}

#[derive(Clone, Copy, Debug)]
struct PendingOp {
    key: KeyNumber,
    kind: OpKind,
    since: Time,
    /// The commands skipped behind this one that are not yet reported.
    skipped: u64,
}

#[derive(Clone, Copy, Debug)]
enum OpKind {
    Write {
        value: u64,
    },
    /// A GET; `acknowledged` is the key's newest acknowledged value when the read began.
    Read {
        acknowledged: Option<u64>,
    },
}

impl Workload {
    pub(crate) fn set_hosts(&mut self, hosts: &Hosts) {
        self.users.iter_mut().for_each(|worker| worker.client.set_hosts(hosts.clone()));
    }

    /// Reseeds the workload's RNG with `seed`.
    pub fn reseed(&mut self, seed: u64) {
        self.rng.reseed(seed);
    }

    /// Creates a workload that starts at `now`, with the seed nodes `via`. Panics if `via` is
    /// empty.
    pub fn new(plan: WorkloadPlan, via: &[Endpoint], rng: SimRng, now: Time) -> Workload {
        assert!(!via.is_empty(), "a workload needs a node to begin with");
        let client = |number: usize| Client::new(ClientKind::Aware, via[number % via.len()]);
        let users = (0..USERS as usize)
            .map(|number| Worker { client: client(number), pending: None })
            .collect();
        let mut workload = Workload {
            plan,
            rng,
            users,
            next_at: None,
            next_value: 1,
            skipped: 0,
            ledger: Ledger::default(),
            unserved: Vec::new(),
        };
        workload.change(plan, now);
        workload
    }

    /// The current parameters.
    pub fn plan(&self) -> WorkloadPlan {
        self.plan
    }

    /// Restarts the workload with new parameters; the ledger is kept.
    pub fn change(&mut self, plan: WorkloadPlan, now: Time) {
        self.plan = plan;
        self.next_at = Some(now);
        for worker in &mut self.users {
            worker.client.set_replica_reads(plan.from_replicas);
        }
    }

    /// Stops issuing commands; pending ones still complete.
    pub fn stop(&mut self) {
        self.next_at = None;
    }

    /// Returns whether it issues commands.
    pub fn is_running(&self) -> bool {
        self.next_at.is_some()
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
        self.unserved.clear();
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
            self.deliver(user, now, input, out);
        }
    }

    fn on_wake(&mut self, now: Time, out: &mut Vec<ClientEffect>) {
        for user in 0..self.users.len() {
            let wakes_at = self.users[user].client.wakes_at();
            if wakes_at.is_some_and(|at| at <= now) {
                self.deliver(user, now, ClientInput::Wake, out);
            }
        }
        while let Some(due) = self.next_at.filter(|&at| at <= now) {
            let interval = 1_000_000 / u64::from(self.plan.rate_per_second.max(1));
            let jittered = interval / 2 + self.rng.range(interval + 1);
            self.next_at = Some(due + SimDuration::from_micros(jittered.max(1)));
            self.begin(now, out);
        }
    }

    /// Draws a command: its key, whether it writes, and the index of its client.
    fn draw(&mut self) -> (KeyNumber, bool, usize) {
        let writer = |key: KeyNumber| (key % USERS) as usize;
        let hot_percent = u64::from(self.plan.hot_percent);
        // Without a hot key no sample is drawn for it, so that saved runs keep their digests.
        if hot_percent == 0 || self.rng.range(100) >= hot_percent {
            let key = self.rng.range(u64::from(self.plan.keys)) as KeyNumber;
            let is_write = self.rng.range(100) < u64::from(self.plan.writes_percent);
            return (key, is_write, writer(key));
        }
        if self.ledger.get(HOT_KEY).is_none() {
            return (HOT_KEY, true, writer(HOT_KEY));
        }
        let idle = self.users.iter().rposition(|worker| worker.pending.is_none());
        (HOT_KEY, false, idle.unwrap_or(writer(HOT_KEY)))
    }

    /// Starts a random command, unless its client is busy.
    fn begin(&mut self, now: Time, out: &mut Vec<ClientEffect>) {
        let (key, is_write, user) = self.draw();
        if let Worker { client, pending: Some(op) } = &mut self.users[user] {
            self.skipped += 1;
            op.skipped += 1;
            if now.since(op.since) >= STUCK_AFTER
                && let Some(node) = awaited_endpoint(client)
            {
                let kind = UnservedKind::Skipped(std::mem::take(&mut op.skipped));
                self.unserved.push(Unserved { kind, node, key: op.key, since: op.since });
            }
            return;
        }
        let (kind, args) = match is_write {
            true => {
                let value = self.next_value;
                self.next_value += 1;
                (OpKind::Write { value }, set(key, value, self.plan.value_bytes))
            }
            false => {
                let acknowledged = self.ledger.get(key).map(|acked| acked.value);
                (OpKind::Read { acknowledged }, get(key))
            }
        };
        self.users[user].pending = Some(PendingOp { key, kind, since: now, skipped: 0 });
        self.deliver(user, now, ClientInput::Ask(args), out);
    }

    fn deliver(&mut self, user: usize, now: Time, input: ClientInput, out: &mut Vec<ClientEffect>) {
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
        let op = &mut self.users[user].pending;
        let ends = if note.is_final() { op.take() } else { None };
        self.unserved.extend(ends.and_then(|op| Unserved::of(&note, op.key, op.since)));
        let refused = match (ends, &note) {
            (Some(op), ClientNote::Answered { node, reply, .. }) => {
                let note = self.on_reply(op, *node, reply, now);
                return out.push(ClientEffect::Note(note));
            }
            (Some(op), ClientNote::Failed { how, .. }) => {
                Some(op.failed(WorkloadError::Failed(*how), now))
            }
            (_, ClientNote::Asked { .. } | ClientNote::Waiting { .. }) => return,
            // Most periodic refreshes find the same owners.
            (_, ClientNote::CacheRefreshed { changed: CacheChange::Known, .. })
                if self.plan.from_replicas =>
            {
                return;
            }
            _ => None,
        };
        out.extend([note].into_iter().chain(refused).map(ClientEffect::Note));
    }

    fn on_reply(&mut self, op: PendingOp, by: Endpoint, reply: &Reply, now: Time) -> ClientNote {
        let PendingOp { key, kind, since, .. } = op;
        let waited = now.since(since);
        match (kind, reply) {
            (_, Reply::Error(text)) => op.failed(WorkloadError::Error(text.clone()), now),
            (OpKind::Write { value }, _) => {
                self.ledger.record(key, value, by, now);
                ClientNote::WriteAcknowledged { by, key, value, waited }
            }
            (OpKind::Read { acknowledged }, reply) => {
                let value = match reply {
                    Reply::Bulk(bytes) => read_value(bytes),
                    _ => None,
                };
                ClientNote::ReadAnswered { by, key, value, acknowledged, waited }
            }
        }
    }
}

impl PendingOp {
    fn failed(self, why: WorkloadError, now: Time) -> ClientNote {
        ClientNote::NotAcknowledged { key: self.key, why, waited: now.since(self.since) }
    }
}

fn set(key: KeyNumber, value: u64, bytes: usize) -> Args {
    let mut value = value.to_string().into_bytes();
    value.resize(value.len().max(bytes), PADDING);
    Args::from([Bytes::from_static(b"SET"), key_name(key), value.into()])
}

fn get(key: KeyNumber) -> Args {
    Args::from([Bytes::from_static(b"GET"), key_name(key)])
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use bytes::BytesMut;
    use hashslot_store::{Protocol, decode_command, encode_reply};

    use super::*;

    const PLAN: WorkloadPlan = WorkloadPlan {
        rate_per_second: 100,
        keys: 20,
        writes_percent: 50,
        value_bytes: 0,
        hot_percent: 0,
        from_replicas: false,
    };

    fn node() -> Endpoint {
        Endpoint::new(std::net::Ipv4Addr::LOCALHOST, 7000)
    }

    /// Runs a workload against one mock server that owns all slots and replies immediately.
    fn run(seed: u64, until: Time) -> (Workload, Vec<ClientNote>) {
        run_plan(PLAN, seed, until)
    }

    fn run_plan(plan: WorkloadPlan, seed: u64, until: Time) -> (Workload, Vec<ClientNote>) {
        let rng = SimRng::new(seed, "workload", 0);
        let mut workload = Workload::new(plan, &[node()], rng, Time::ZERO);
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
        let call = decode_command(&mut BytesMut::from(&call[..])).unwrap().unwrap();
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
    fn the_hot_key_is_written_and_then_gets_its_share() {
        let plan = WorkloadPlan { hot_percent: 75, keys: 100_000, ..PLAN };
        let (_, notes) = run_plan(plan, 1, Time::from_millis(10_000));
        let is_hot = |note: &&ClientNote| {
            matches!(note, ClientNote::ReadAnswered { key: HOT_KEY, value: Some(_), .. })
        };
        let reads = notes.iter().filter(is_hot).count();
        assert!((700..800).contains(&reads), "{reads}");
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
        let rng = SimRng::new(1, "workload", 0);
        let mut workload = Workload::new(PLAN, &[node()], rng, Time::ZERO);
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
