//! A full disk, and the MISCONF errors that follow from it.
//!
//! The rule (Redis 7.0, `aof.c: flushAppendOnlyFile`; `server.c: writeCommandsDeniedByDiskError,
//! processCommand, serverCron`):
//! 1. The first write that does not fit into the AOF is executed and acknowledged. Under
//!    `appendfsync always`, the process exits instead of replying.
//! 2. From then on, writes and PING get MISCONF. The cron tries the write again every second.
//! 3. A failed background save has the same effect if there are save points and
//!    `stop-writes-on-bgsave-error` is on. A save point tries again after five seconds.
//! 4. A replica in either state exits at the next write from its master, unless
//!    `replica-ignore-disk-write-errors` is on.
//!
//! How we differ: a disk has no size. It is full, and then refuses every byte, or it is not.
//! nodes.conf and redis.conf can still be written.

use bytes::Bytes;
use hashslot_store::Reply;
use serde::{Deserialize, Serialize};

use crate::io::Effect;
use crate::io::fact::{Fact, FailedWrite, Work};
use crate::io::notice::HandshakeError;
use crate::server::client::Argv;
use crate::server::{Fsync, Server};

const SAVE_RETRY_DELAY_S: u64 = 5;

/// The file whose error makes a server answer MISCONF.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DiskError {
    /// The append-only file.
    Aof,
    /// The RDB snapshot.
    Rdb,
}

/// The failed writes of one process.
#[derive(Clone, Debug, Default)]
pub(super) struct DiskErrors {
    /// The commands that the AOF has not taken (`aof_buf`).
    unwritten: Vec<Argv>,
    /// When the last background save failed, unless a save has worked since.
    save_failed_at_s: Option<u64>,
}

impl DiskError {
    pub(in crate::server) const fn handshake_error(self) -> HandshakeError {
        match self {
            DiskError::Aof => HandshakeError::AofError,
            DiskError::Rdb => HandshakeError::RdbError,
        }
    }
}

impl Server {
    /// The error for which the server refuses writes (rules 2 and 3).
    pub fn disk_error(&self) -> Option<DiskError> {
        let stops_writes = || {
            !self.config.save.is_empty()
                && !self.config.is_stored_as("stop-writes-on-bgsave-error", "no")
        };
        if self.has_failed_save() && stops_writes() {
            return Some(DiskError::Rdb);
        }
        self.has_aof_error().then_some(DiskError::Aof)
    }

    pub(in crate::server) fn misconf_error(&self) -> Option<Reply> {
        self.disk_error().map(|error| self.error_in_own_name(error.handshake_error()))
    }

    /// The reply for `error`, with the name of this server in place of "Redis".
    pub(in crate::server) fn error_in_own_name(&self, error: HandshakeError) -> Reply {
        let is_renamed = self.profile.speech.tells_name
            && !self.config.is_stored_as("extended-redis-compatibility", "yes");
        Reply::error(error.text().replace("Redis", if is_renamed { "Valkey" } else { "Redis" }))
    }

    pub(in crate::server) fn has_aof_error(&self) -> bool {
        !self.work.disk.unwritten.is_empty()
    }

    pub(in crate::server) fn has_failed_save(&self) -> bool {
        self.work.disk.save_failed_at_s.is_some()
    }

    /// Whether appends to the AOF must wait, because the disk is full or earlier ones wait.
    pub(in crate::server) fn is_aof_stuck(&self) -> bool {
        self.work.hardware.is_disk_full || self.has_aof_error()
    }

    /// Keeps a command that the AOF does not take (rule 1).
    pub(in crate::server) fn keep_unwritten(&mut self, call: &[Bytes]) {
        if self.config.append_fsync == Fsync::Always {
            return self.exit_for(FailedWrite::AofAlways);
        }
        if !self.has_aof_error() {
            self.out.note(Fact::Work(Work::WriteFailed(FailedWrite::Aof)));
        }
        self.work.disk.unwritten.push(call.into());
    }

    /// Appends the commands that have waited, if the disk has room again (rule 2).
    pub(in crate::server) fn retry_aof_write(&mut self) {
        if self.has_aof_error() && !self.work.hardware.is_disk_full {
            let calls = std::mem::take(&mut self.work.disk.unwritten);
            self.feed_append_only_file(calls.iter().map(|call| &call[..]));
            self.out.note(Fact::Work(Work::AofRecovered));
        }
    }

    /// Drops the waiting commands, because the AOF is closed or replaced.
    pub(in crate::server) fn discard_unwritten(&mut self) {
        self.work.disk.unwritten.clear();
    }

    /// Whether writing a new file fails; if so, reports it.
    pub(in crate::server) fn fails_to_write_file(&mut self) -> bool {
        if self.work.hardware.is_disk_full {
            self.out.note(Fact::Work(Work::WriteFailed(FailedWrite::File)));
        }
        self.work.hardware.is_disk_full
    }

    pub(super) fn on_background_save_failed(&mut self) {
        self.work.disk.save_failed_at_s = Some(self.now.seconds());
    }

    pub(in crate::server) fn on_saved(&mut self) {
        self.work.disk.save_failed_at_s = None;
    }

    /// Whether a save point may start a background save now (rule 3).
    pub(in crate::server) fn may_start_save(&self) -> bool {
        let is_old = |at_s: u64| self.now.seconds().saturating_sub(at_s) > SAVE_RETRY_DELAY_S;
        self.work.child.is_none() && self.work.disk.save_failed_at_s.is_none_or(is_old)
    }

    /// Applies rule 4 to a write from the master. Returns whether the process exits.
    pub(in crate::server) fn exits_for_replicated_write(&mut self) -> bool {
        let exits = self.disk_error().is_some()
            && !self.config.is_stored_as("replica-ignore-disk-write-errors", "yes");
        if exits {
            self.exit_for(FailedWrite::Replicated);
        }
        exits
    }

    fn exit_for(&mut self, write: FailedWrite) {
        let scope = self.out.begin(Fact::Work(Work::WriteFailed(write)));
        self.out.push(Effect::Exit);
        self.out.end(scope);
    }
}
