//! Resource limits for real clients.
//!
//! A client decides how much it sends, how slowly it reads and how often it connects. Everything
//! that it can make grow has a limit here, beyond which its connection is closed or left unread, so
//! other clients are unaffected. Redis does not limit the output of normal clients by default
//! (`client-output-buffer-limit`); this server always does.

use std::sync::atomic::{AtomicUsize, Ordering};

/// Maximum output queued for one client; beyond it, the connection is closed.
pub const PEER_OUTPUT_BYTES_MAX: usize = 64 << 20;
/// Maximum output queued for all clients; beyond it, a client that gets more output is closed.
pub const OUTPUT_BYTES_MAX: usize = 256 << 20;
/// Maximum size of one client's unfinished command; beyond it, the connection is closed.
pub const PEER_INPUT_BYTES_MAX: u64 = 64 << 20;
/// Maximum input of one client in flight to its node; beyond it, reading is suspended.
pub const IN_FLIGHT_BYTES_MAX: u64 = 4 << 20;
/// Maximum unprocessed input of all clients; beyond it, a client that sends more is closed.
pub const INPUT_BYTES_MAX: u64 = 256 << 20;
/// The size of one socket read, which becomes one input of the world.
pub const READ_BYTES: usize = 64 << 10;
/// The listen backlog of each node's socket.
pub const BACKLOG: u32 = 1_024;
/// The TCP keepalive time that detects dead clients, as Redis's `tcp-keepalive`.
pub const KEEPALIVE_SECONDS: u64 = 300;
/// The reply to a client that exceeds the connection limit.
pub const TOO_MANY: &[u8] = b"-ERR max number of clients reached\r\n";
/// File descriptors reserved for listeners, files and HTTP.
#[cfg(unix)]
const SPARE_DESCRIPTORS: u64 = 128;

static PEERS_MAX: AtomicUsize = AtomicUsize::new(900);

/// Returns the maximum number of concurrent clients, derived from the file descriptor limit.
pub fn peers_max() -> usize {
    PEERS_MAX.load(Ordering::Relaxed)
}

/// Raises the file descriptor limit to the hard limit, and derives the client limit from it.
#[cfg(unix)]
pub fn raise_descriptors(listeners: usize) {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
    let known = getrlimit(Resource::Nofile);
    let wanted = Rlimit { current: known.maximum, maximum: known.maximum };
    // On failure, the client limit is lower, and excess clients get an error reply.
    let _ = setrlimit(Resource::Nofile, wanted);
    let descriptors = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX);
    let room = descriptors.saturating_sub(SPARE_DESCRIPTORS + listeners as u64).max(16);
    PEERS_MAX.store(usize::try_from(room).unwrap_or(usize::MAX), Ordering::Relaxed);
}

#[cfg(not(unix))]
pub fn raise_descriptors(_: usize) {
    PEERS_MAX.store(10_000, Ordering::Relaxed);
}
