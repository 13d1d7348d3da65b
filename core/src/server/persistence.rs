//! What is on the disk: which keys a process that starts again will find.
//!
//! The problem: after a failure the question is what was kept, and the answer depends on settings
//! and on whether the process or the machine ended. The idea: the disk holds three values, which
//! cost nothing to copy: the keys as the append-only file has them, the same as far as it was
//! forced to the disk, and the last snapshot (RDB file). The file has the keys that the memory has,
//! until keys go away of which it is not told; from then on it is a value of its own, on which each
//! write is done as well.
//!
//! The rule (Redis 7.0, `aof.c: flushAppendOnlyFile`, `rdb.c: rdbSaveInfoAuxFields`, `server.c:
//! serverCron, loadDataFromDisk, prepareForShutdown, finishShutdown`, `replication.c:
//! readSyncBulkPayload`):
//! 1. With `appendonly yes` a start reads the append-only file, and only that. Each write is handed
//!    to the kernel before it is answered, so the end of a process loses nothing; the end of a
//!    machine loses what was not forced to the disk: with `appendfsync everysec` up to a second,
//!    with `no` up to half a minute, with `always` nothing.
//!    A file that is not written any more stays as it is. Nobody tells it of keys that go away with
//!    their slot, or when a replica is reset: after a start they are there again. A full resync
//!    writes the file anew.
//! 2. Otherwise it reads the last snapshot, if there is one. A snapshot is made by SAVE, BGSAVE, a
//!    save point (so many changes in so many seconds), and SHUTDOWN if there are save points.
//! 3. A snapshot knows its place in the history if there was a backlog. A replica that starts with
//!    one goes on from there; a master begins a new history, and keeps that one as the second. What
//!    a replica receives in a full resync replaces its last snapshot.
//! 4. SHUTDOWN waits until the replicas have everything, at most `shutdown-timeout`; writes wait
//!    meanwhile.
//!
//! How we differ: files are not written in a format, saving and loading take no time and do not
//! fail; the kernel writes back every 30 seconds to the moment.

use bytes::Bytes;

use super::Server;
use super::commands::{ADMIN, ADMIN_WITH_DATA, ANY_DATA, Done, Run, ServerRow};
use super::connection::Answer;
use super::pause::{Kind, Purpose};
use super::replication::Attached;
use crate::data::{self, Categories, Context, Flags, Group, Keyspace, Reply, Role, Spec};
use crate::port::Effect;
use crate::port::fact::Fact;
use crate::port::notice::Notice;
use crate::port::stream::ReplId;
use crate::words::{ConnId, Slot};

/// How often the append-only file is forced to the disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fsync {
    EverySecond,
    Always,
    Never,
}

/// How a process ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// The process: what it handed to the kernel is there.
    Process,
    /// The machine: what was forced to the disk is there.
    Machine,
}

/// The keys that a start finds, and their place in a history if it is known.
#[derive(Clone, Debug, Default)]
pub struct Found {
    pub keyspace: Keyspace,
    pub history: Option<(ReplId, u64)>,
}

/// The disk of one node.
#[derive(Clone, Debug, Default)]
pub(super) struct Disk {
    snapshot: Option<Found>,
    /// What the append-only file has, once that is something else than the memory.
    appended: Option<Keyspace>,
    forced: Keyspace,
    forced_at_s: u64,
    saved_at_s: u64,
    saves: u64,
    changes_saved: u64,
    closing: Option<Closing>,
}

/// A SHUTDOWN that waits for replicas.
#[derive(Clone, Copy, Debug)]
struct Closing {
    until_ms: u64,
    save: Save,
}

/// Whether a SHUTDOWN makes a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Save {
    IfThereArePoints,
    Yes,
    No,
}

const WRITE_BACK_S: u64 = 30;

impl Disk {
    pub(super) fn new(found: &Found, now_s: u64) -> Disk {
        let forced = found.keyspace.clone();
        let snapshot = Some(found.clone());
        Disk { snapshot, forced, forced_at_s: now_s, saved_at_s: now_s, ..Disk::default() }
    }

    pub(super) fn saved_at_s(&self) -> u64 {
        self.saved_at_s
    }

    pub(super) fn saves(&self) -> u64 {
        self.saves
    }
}

/// The text of `save`, if it is pairs of numbers.
pub(super) fn check_save_points(text: &str) -> Result<String, &'static str> {
    let words: Vec<&str> = text.split_ascii_whitespace().collect();
    let is_number = |(place, word): (usize, &&str)| {
        let least = if place % 2 == 0 { 1 } else { 0 };
        word.parse::<i32>().is_ok_and(|number| number >= least)
    };
    if words.len() % 2 == 1 || !words.iter().enumerate().all(is_number) {
        return Err("Invalid save parameters");
    }
    Ok(words.join(" "))
}

impl Server {
    /// What a start after this end finds.
    pub fn on_disk(&self, end: End) -> Found {
        if !self.config_file.append_only.is_on() {
            return self.disk.snapshot.clone().unwrap_or_default();
        }
        let forced = end == End::Process || self.config.append_fsync == Fsync::Always;
        let all = forced && self.config.append_only.is_on();
        let keyspace = if all { self.appended() } else { &self.disk.forced };
        Found { keyspace: keyspace.clone(), history: None }
    }

    /// What the append-only file has.
    pub(super) fn appended(&self) -> &Keyspace {
        self.disk.appended.as_ref().unwrap_or(&self.keyspace)
    }

    /// Keys are about to go away, and the append-only file will not be told.
    pub(super) fn leave_in_file(&mut self) {
        if self.config.append_only.is_on() && self.disk.appended.is_none() {
            self.disk.appended = Some(self.keyspace.clone());
        }
    }

    /// All keys go away.
    pub fn drop_all_keys(&mut self) {
        self.leave_in_file();
        let before = self.keyspace.clone();
        self.keyspace.clear();
        self.touch_all_keys(&before);
    }

    /// The keys of slots go away. In Redis 7.0 nobody is told of it: no replica, no client that
    /// watches such a key, no file.
    pub fn drop_slots(&mut self, slots: &[Slot]) {
        if slots.is_empty() {
            return;
        }
        if !self.profile().lost_keys_are_told {
            self.leave_in_file();
        }
        let dropped: Vec<Bytes> =
            slots.iter().flat_map(|&slot| self.keyspace.remove_slot(slot)).collect();
        self.out.note(Fact::KeysDropped { count: dropped.len() as u64 });
        if self.profile().lost_keys_are_told {
            self.touch_keys(&dropped);
            let delete = |key: Bytes| [Bytes::from_static(b"DEL"), key].into();
            self.propagate(dropped.into_iter().map(delete).collect());
        }
    }

    /// Calls that changed keys go into the append-only file.
    pub(super) fn append<'a>(&mut self, calls: impl IntoIterator<Item = &'a [Bytes]>) {
        let Some(file) = &mut self.disk.appended else { return };
        let mut context = Context::new(self.now, Role::Applying);
        for call in calls {
            data::execute(file, &mut context, call);
        }
    }

    /// The append-only file is written anew.
    pub(super) fn rewrite_file(&mut self) {
        self.disk.appended = None;
    }

    /// Once a second: what is forced to the disk, and the save points.
    pub(super) fn persist(&mut self) {
        self.close_if_ready();
        if !self.is_new_second() {
            return;
        }
        let now_s = self.now.seconds();
        let due = match self.config.append_fsync {
            Fsync::EverySecond | Fsync::Always => true,
            Fsync::Never => now_s.saturating_sub(self.disk.forced_at_s) >= WRITE_BACK_S,
        };
        if !self.config.append_only.is_on() {
            self.rewrite_file();
        } else if due {
            self.disk.forced = self.appended().clone();
            self.disk.forced_at_s = now_s;
        }
        let (changes, passed_s) = (self.unsaved(), now_s.saturating_sub(self.disk.saved_at_s));
        let is_due = |&(seconds, least): &(u64, u64)| changes >= least && passed_s > seconds;
        if changes > 0
            && let Some((seconds, _)) = self.config.save_points().into_iter().find(is_due)
        {
            self.log(Notice::SavePoint { changes, seconds });
            self.save_aside();
        }
    }

    /// How many changes there were since the last snapshot.
    pub(super) fn unsaved(&self) -> u64 {
        self.stats.changes() - self.disk.changes_saved
    }

    fn save_aside(&mut self) {
        self.log(Notice::SaveBegun);
        self.make_snapshot();
        self.log(Notice::SaveDone);
    }

    /// The keys of the last snapshot.
    pub(super) fn snapshot_keys(&self) -> Keyspace {
        self.disk.snapshot.as_ref().map_or_else(Keyspace::new, |found| found.keyspace.clone())
    }

    /// Rule 3.
    pub(super) fn make_snapshot(&mut self) {
        let replication = &self.replication;
        let place = (replication.replid, replication.offset);
        let history = replication.backlog.is_some().then_some(place);
        self.disk.snapshot = Some(Found { keyspace: self.keyspace.clone(), history });
        self.disk.saved_at_s = self.now.seconds();
        self.disk.changes_saved = self.stats.changes();
        self.disk.saves += 1;
    }

    /// Rule 3: what the master has sent is in the memory, and in the file of the last snapshot.
    pub(super) fn keep_received_snapshot(&mut self) {
        let history = Some((self.replication.replid, self.replication.offset));
        self.disk.snapshot = Some(Found { keyspace: self.keyspace.clone(), history });
    }

    fn close(&mut self, save: Save) {
        self.tell_of_replicas();
        let points = !self.config.save_points().is_empty();
        if self.config.append_only.is_on() {
            self.disk.forced = self.appended().clone();
            self.log(Notice::AofForced);
        }
        if save == Save::Yes || (save == Save::IfThereArePoints && points) {
            self.log(Notice::FinalSave);
            self.make_snapshot();
            self.log(Notice::Saved);
        }
        self.log(Notice::Bye);
        self.out.push(Effect::Exit);
    }

    /// How far the replicas are with whom this node ends.
    fn tell_of_replicas(&mut self) {
        let end = self.replication.offset;
        let lagging = self.replication.attached(self.now.seconds()).filter(|one| one.acked != end);
        for Attached { addr: replica, state, acked, lag_s } in lagging {
            let behind = end.saturating_sub(acked);
            let lags = Notice::ReplicaLags { replica, behind, lag_s, state };
            self.out.note(Fact::Logged(lags));
        }
        let (ready, all) = self.replication.ready_to_close();
        if all > 0 {
            self.log(Notice::ReplicasInSync { ready, all });
        }
    }

    /// Rule 4.
    fn close_if_ready(&mut self) {
        let Some(Closing { until_ms, save }) = self.disk.closing else { return };
        let (ready, all) = self.replication.ready_to_close();
        if ready == all || self.now_ms() >= until_ms {
            self.disk.closing = None;
            self.close(save);
        }
    }
}

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec = Spec { flags: ADMIN_WITH_DATA, group: Group::Server, ..Spec::BLANK };
    Spec { name, arity, usage, summary, ..COMMON }
}

pub(super) const ROWS: &[ServerRow] = &[
    ServerRow {
        spec: Spec {
            flags: ADMIN_WITH_DATA.with(Flags::NO_MULTI),
            ..spec("save", 1, "", "Make a snapshot of the keys.")
        },
        run: Run::Reply(|server, _, _| {
            server.make_snapshot();
            server.log(Notice::Saved);
            Ok(Reply::ok())
        }),
    },
    ServerRow {
        spec: spec("bgsave", -1, "[SCHEDULE]", "Make a snapshot of the keys aside."),
        run: Run::Reply(|server, _, args| {
            match &args[1..] {
                [] => {}
                [word] if word.eq_ignore_ascii_case(b"SCHEDULE") => {}
                _ => return Err(Reply::syntax_error()),
            }
            server.save_aside();
            Ok(Reply::simple("Background saving started"))
        }),
    },
    ServerRow {
        spec: spec("bgrewriteaof", 1, "", "Write the append-only file anew."),
        run: Run::Reply(|server, _, _| {
            server.rewrite_file();
            server.out.note(Fact::FileRewritten { keys: server.keyspace.len() as u64 });
            Ok(Reply::simple("Background append only file rewriting started"))
        }),
    },
    ServerRow {
        spec: Spec {
            flags: ANY_DATA.with(Flags::FAST),
            tips: &["nondeterministic_output"],
            categories: Some(Categories::ADMIN.with(Categories::DANGEROUS)),
            ..spec("lastsave", 1, "", "When the last snapshot was made.")
        },
        run: Run::Reply(|server, _, _| Ok(Reply::Integer(server.disk.saved_at_s as i64))),
    },
    ServerRow {
        spec: Spec {
            flags: ADMIN.with(Flags::NO_MULTI).with(Flags::ALLOW_BUSY),
            ..spec("shutdown", -1, "[NOSAVE | SAVE] [NOW] [FORCE] [ABORT]", "End the process.")
        },
        run: Run::Answer(shutdown),
    },
];

fn shutdown(server: &mut Server, _: ConnId, args: &[Bytes]) -> Done {
    let mut words: Vec<String> =
        args[1..].iter().map(|word| String::from_utf8_lossy(word).to_ascii_lowercase()).collect();
    let mut take = |word: &str| {
        let before = words.len();
        words.retain(|known| known != word);
        words.len() < before
    };
    let (save, no_save) = (take("save"), take("nosave"));
    let (now, abort) = (take("now"), take("abort"));
    let force = take("force");
    if !words.is_empty() || (save && no_save) || (abort && (save || no_save || now || force)) {
        return Err(Reply::syntax_error());
    }
    if abort {
        return server.abort_shutdown().map(Answer::One);
    }
    if let Some(error) = server.scripts.refusal().filter(|_| !no_save) {
        return Err(error);
    }
    let save = match (save, no_save) {
        (true, _) => Save::Yes,
        (false, true) => Save::No,
        (false, false) => Save::IfThereArePoints,
    };
    server.log(Notice::ShutdownAsked);
    let (ready, all) = server.replication.ready_to_close();
    if now || ready == all {
        server.close(save);
    } else {
        server.await_replicas(save);
    }
    Ok(Answer::Nothing)
}

impl Server {
    fn await_replicas(&mut self, save: Save) {
        let until_ms = self.now_ms() + self.config.shutdown_timeout_s * 1_000;
        self.log(Notice::WaitsForReplicas);
        self.disk.closing = Some(Closing { until_ms, save });
        self.pause_clients(Purpose::Shutdown, Kind::Writes, u64::MAX);
        self.replication.want_acks();
    }

    fn abort_shutdown(&mut self) -> Result<Reply, Reply> {
        if self.disk.closing.take().is_none() {
            return Err(Reply::error("ERR No shutdown in progress."));
        }
        self.unpause_clients(Purpose::Shutdown);
        Ok(Reply::ok())
    }
}
