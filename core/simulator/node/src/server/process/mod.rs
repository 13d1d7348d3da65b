//! The identity of a server process (incarnation, start time, run ID) and its statistics.
//!
//! The rule (Redis 7.0, `server.c: initServerConfig`): each start has a random run ID. How we
//! differ: it comes from a separate RNG, so that other random choices are not affected; the process
//! ID is synthetic and the same in every simulation run.

pub(super) mod stats;

use hashslot_base::{NodeId, SimRng, Time};

/// One incarnation of a node, from its start to its exit.
#[derive(Clone, Debug)]
pub(super) struct Process {
    incarnation: u32,
    started: Time,
    run_id: NodeId,
}

impl Process {
    pub(super) fn new(seed: u64, port: u16, incarnation: u32, started: Time) -> Process {
        let mut rng = SimRng::new(seed, &format!("run {port}"), incarnation);
        Process { incarnation, started, run_id: NodeId::random(&mut rng) }
    }

    pub(super) fn incarnation(&self) -> u32 {
        self.incarnation
    }

    pub(super) fn run_id(&self) -> NodeId {
        self.run_id
    }

    pub(super) fn uptime_s(&self, now: Time) -> u64 {
        now.seconds().saturating_sub(self.started.seconds())
    }
}

/// Returns a synthetic, deterministic process ID. It is above Linux's limit of 4,194,304, so a
/// signal sent to it reaches no real process.
pub fn process_id(port: u16, incarnation: u32) -> u32 {
    5_000_000 + u32::from(port) + 311 * incarnation
}
