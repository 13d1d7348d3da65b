//! A read-only summary of a node's slow work, for views and diagnoses.

use hashslot_base::{SimDuration, Time};
use serde::{Deserialize, Serialize};

use super::{DiskError, Job, Purpose};
use crate::io::fact::Blocker;
use crate::server::Server;

/// What a node is working on at one instant.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct WorkStatus {
    /// The declared data in memory, in bytes.
    pub declared_bytes: u64,
    /// The work that blocks the process.
    pub blocked: Option<(Blocker, Progress)>,
    /// The load during which the node answers LOADING.
    pub loading: Option<Progress>,
    /// The background save.
    pub saving: Option<Progress>,
    /// The replicas that get a snapshot, or whose output buffers are not empty.
    pub replicas: Vec<ReplicaBuffer>,
    /// How many replicas this process has dropped because of their output buffers.
    pub replica_overflows: u64,
    /// Whether the disk is full.
    pub is_disk_full: bool,
    /// The error for which the node answers MISCONF.
    pub disk_error: Option<DiskError>,
}

/// How far a piece of work has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The bytes that are done.
    pub done_bytes: u64,
    /// The bytes of the whole work.
    pub bytes: u64,
    /// The time until the end.
    pub left: SimDuration,
}

/// A master's output buffer for one replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaBuffer {
    /// The replica's IP address.
    pub ip: std::net::Ipv4Addr,
    /// The replica's port; in a scene, its name.
    pub port: u16,
    /// The bytes in the buffer (`omem`).
    pub bytes: u64,
    /// The hard limit, or without one the soft limit, in bytes.
    pub limit_bytes: Option<u64>,
    /// The transfer of the snapshot, while it lasts.
    pub transfer: Option<Progress>,
}

impl Progress {
    /// The share that is done, in percent.
    pub fn percent(self) -> u64 {
        self.done_bytes * 100 / self.bytes.max(1)
    }

    fn of(job: Job, now: Time) -> Progress {
        Progress { done_bytes: job.done_bytes(now), bytes: job.bytes, left: job.ends.since(now) }
    }
}

impl Server {
    /// Summarizes the slow work at the time `now` of the node's clock.
    pub fn work_status(&self, now: Time) -> WorkStatus {
        let progress = |job| Progress::of(job, now);
        let child = self.work.child.as_deref();
        let is_save = child.is_some_and(|it| matches!(it.purpose, Purpose::Save { .. }));
        let child = child.map(|child| progress(child.job));
        let limit = self.work.limits.replica;
        let buffers = self.replication.replicas.iter().map(|replica| ReplicaBuffer {
            ip: replica.addr.ip,
            port: replica.addr.port,
            bytes: replica.buffer.bytes(),
            limit_bytes: [limit.hard, limit.soft].into_iter().find(|&bytes| bytes < u64::MAX),
            transfer: child.filter(|_| replica.gets_snapshot()),
        });
        let blocked = self.work.blocked.clone().filter(|(_, job)| job.ends > now);
        WorkStatus {
            declared_bytes: self.keyspace.declared_bytes(),
            blocked: blocked.map(|(by, job)| (by, progress(job))),
            loading: self.loading_job().map(progress),
            saving: child.filter(|_| is_save),
            replicas: buffers.filter(|it| it.bytes > 0 || it.transfer.is_some()).collect(),
            replica_overflows: self.work.replica_overflows,
            is_disk_full: self.work.hardware.is_disk_full,
            disk_error: self.disk_error(),
        }
    }

    /// The time that it takes to send this node's data to any node and to load it here: an estimate
    /// of a full resync, and a bound for a restart.
    pub fn resync_span(&self) -> SimDuration {
        let places: Vec<_> = self.work.hardware.link_rates.keys().copied().collect();
        let jobs = [self.transfer_job(&places), self.load_job()].into_iter().flatten();
        jobs.fold(self.flush_span(self.keyspace.declared_bytes()), |sum, job| sum + job.span())
    }
}
