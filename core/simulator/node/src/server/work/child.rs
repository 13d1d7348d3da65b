//! Saving snapshots, in the foreground or in a child process.
//!
//! The rule (Redis 7.0, `rdb.c: saveCommand, bgsaveCommand, backgroundSaveDoneHandler`; `server.c:
//! checkChildrenDone`): SAVE blocks the server. A child saves the data as of its fork, and the cron
//! notices its end. There is one child at a time, for a file or for the replicas of a full resync.
//! The old file stays until the new one is complete.

use hashslot_store::{Keyspace, Reply};

use super::Job;
use crate::io::notice::Notice;
use crate::server::{LoadedDataset, Server};

/// A child process that is writing a snapshot.
#[derive(Clone, Debug)]
pub(in crate::server) struct Child {
    pub job: Job,
    pub purpose: Purpose,
}

/// Where a child writes its snapshot.
#[derive(Clone, Debug)]
pub(in crate::server) enum Purpose {
    /// To the RDB file, which then has the first `changes` changes.
    Save { file: LoadedDataset, changes: u64 },
    /// To replicas, which have been told of `sent_bytes` so far.
    Sync { keyspace: Keyspace, offset: u64, sent_bytes: u64 },
}

impl Server {
    /// The error for SAVE and BGSAVE while a child runs.
    pub(in crate::server) fn require_no_child(&self) -> Result<(), Reply> {
        match self.work.child {
            Some(_) => Err(Reply::error("ERR Background save already in progress")),
            None => Ok(()),
        }
    }

    /// Saves a snapshot in the command `name`, which blocks meanwhile. Returns whether it worked.
    pub(in crate::server) fn save_in_foreground(&mut self, name: &str) -> bool {
        if self.fails_to_write_file() {
            return false;
        }
        if let Some(job) = self.save_job() {
            self.block_as_command(name, job.bytes, job.span());
        }
        self.rdb_save();
        self.log(Notice::Saved);
        true
    }

    /// Starts a background save (`rdbSaveBackground`).
    pub(in crate::server) fn background_save(&mut self) {
        self.block_for_fork();
        self.log(Notice::SaveBegun);
        let (file, changes) = (self.current_snapshot(), self.stats.changes());
        match self.save_job().filter(|_| !self.work.hardware.is_disk_full) {
            Some(job) => {
                let purpose = Purpose::Save { file, changes };
                self.work.child = Some(Box::new(Child { job, purpose }));
            }
            None => self.finish_background_save(file, changes),
        }
    }

    /// Ends a background save without a result, because its data is outdated (`killRDBChild`).
    pub(in crate::server) fn kill_saving_child(&mut self) {
        self.work.child.take_if(|child| matches!(child.purpose, Purpose::Save { .. }));
    }

    /// Handles the progress and the end of the child.
    pub(super) fn check_child(&mut self) {
        let now = self.now;
        match self.work.child.take_if(|child| child.job.ends <= now).map(|child| child.purpose) {
            Some(Purpose::Save { file, changes }) => self.finish_background_save(file, changes),
            Some(Purpose::Sync { keyspace, offset, .. }) => self.send_snapshot(offset, &keyspace),
            None => self.continue_transfer(),
        }
    }

    fn finish_background_save(&mut self, file: LoadedDataset, changes: u64) {
        if self.fails_to_write_file() {
            return self.on_background_save_failed();
        }
        self.keep_snapshot(file, changes);
        self.disk.count_save();
        self.log(Notice::SaveDone);
    }
}
