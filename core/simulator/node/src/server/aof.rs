//! The append-only file (AOF): its contents, rewrites, and changes of its settings at run time.
//!
//! The rule (Redis 7.0, `aof.c: stopAppendOnly, startAppendOnly, rewriteAppendOnlyFile`):
//! 1. Turning `appendonly` off fsyncs and closes the file. It stays on disk, without later writes.
//! 2. Turning it on rewrites the file from memory. So does BGREWRITEAOF, even while it is off. A
//!    rewritten file is fsynced.
//! 3. Writes made under `appendfsync always` stay fsynced when the policy changes.
//! 4. Redis 8 records the replication offset when it rewrites or closes the file. A start counts on
//!    from that offset plus the bytes written since (`updateReplOffsetAndResetEndOffset`). The
//!    replication ID is not recorded, so a replica still needs a full resync.
//!
//! How we differ: a rewrite takes only the time of its fork. If it fails on a full disk, it is not
//! tried again. The file has no SELECT, so its bytes are missing from the offset.

use bytes::Bytes;
use hashslot_store::{Context, Keyspace, Role, command_len};

use super::{Fsync, Server};

impl Server {
    /// Returns the contents of the AOF.
    pub(super) fn aof_keys(&self) -> &Keyspace {
        self.disk.aof.as_ref().unwrap_or(&self.keyspace)
    }

    /// Detaches the AOF from the keyspace. Call it before dropping keys without logging their
    /// deletion.
    pub(super) fn detach_aof(&mut self) {
        if self.disk.aof.is_none() {
            self.disk.aof = Some(self.keyspace.clone());
        }
    }

    /// Applies write commands to the AOF, if it is open.
    pub(super) fn feed_append_only_file<'a>(
        &mut self,
        calls: impl IntoIterator<Item = &'a [Bytes]> + Clone,
    ) {
        if !self.config.append_only.is_on() {
            return;
        }
        if self.is_aof_stuck() {
            return calls.into_iter().for_each(|call| self.keep_unwritten(call));
        }
        self.disk.aof_offset += calls.clone().into_iter().map(command_len).sum::<u64>();

        // A file that is not detached shares the keyspace, which has these writes already.
        let Some(file) = self.disk.aof.as_mut() else { return };
        file.set_history_position(self.keyspace.history_position());
        let mut context = Context::new(self.now, Role::Applying);
        for call in calls {
            hashslot_store::execute(file, &mut context, call);
        }
    }

    /// Makes the contents of the AOF survive a crash of the machine.
    pub(super) fn fsync_aof(&mut self) {
        self.disk.fsynced = self.aof_keys().clone();
        self.disk.fsynced_offset = self.disk.aof_offset;
    }

    /// Fsyncs the AOF for the last time, with the exact offset (rule 4).
    pub(super) fn close_aof(&mut self) {
        if self.profile.aof_keeps_offset {
            self.disk.aof_offset = self.replication.offset;
        }
        self.fsync_aof();
    }

    /// Rewrites the AOF from the in-memory keyspace (rule 2).
    pub(super) fn rewrite_aof(&mut self) {
        if self.fails_to_write_file() {
            return;
        }
        self.discard_unwritten();
        self.disk.aof = (!self.config.append_only.is_on()).then(|| self.keyspace.clone());
        self.disk.aof_offset =
            if self.profile.aof_keeps_offset { self.replication.offset } else { 0 };
        self.fsync_aof();
        self.disk.aof_version = self.profile.dialect.dump_version;
    }

    /// Applies a change of `appendonly` or `appendfsync`.
    pub(super) fn apply_aof_config(&mut self) {
        let settings = (self.config.append_only, self.config.append_fsync);
        let (append_only, fsync) = std::mem::replace(&mut self.disk.aof_settings, settings);
        match (append_only.is_on(), self.config.append_only.is_on()) {
            (true, false) => {
                self.discard_unwritten();
                self.detach_aof();
                self.close_aof();
            }
            (false, true) => self.rewrite_aof(),
            (true, true) if fsync == Fsync::Always => self.fsync_aof(),
            (true, true) | (false, false) => {}
        }
    }
}
