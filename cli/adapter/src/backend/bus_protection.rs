//! Finds out whether a server has `cluster-bus-port-protected-mode`.
//!
//! While that setting is on, as it is by default from Redis 8.12 on, a cluster node without TLS
//! refuses to start. A server that lacks the setting refuses to start with it. Patch releases of
//! older versions have gained it, so the server is asked, and its version is not used.

pub const SETTING: &str = "cluster-bus-port-protected-mode";

const OFF: [&str; 2] = ["--cluster-bus-port-protected-mode", "no"];

/// Arguments with which every server exits while it reads its configuration. From Redis 8.0 on, an
/// unknown setting is kept for modules, so the port is invalid too.
pub const PROBE: [&str; 4] = [OFF[0], "probe", "--port", "none"];

/// Returns the arguments that allow a bus without TLS, given a server's output for [`PROBE`]. Only
/// a server that has the setting rejects its value. They do not change where a node listens.
pub fn flags_for(output: &str) -> &'static [&'static str] {
    if output.contains("must be 'yes' or 'no'") { &OFF } else { &[] }
}
