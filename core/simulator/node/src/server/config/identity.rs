//! The identity that a server reports: its name, version and version-specific INFO fields.

/// The identity strings and optional INFO fields of one server version.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct ServerIdentity {
    /// `redis` or `valkey`.
    pub name: &'static str,
    pub release: &'static str,
    /// The `redis_version` field of INFO; for Valkey, the Redis release that it is compatible with.
    pub redis_version: &'static str,
    pub build_id: &'static str,
    /// The built-in modules, as `(name, path)`.
    pub modules: &'static [(&'static str, &'static str)],
    /// Whether INFO has `server_name`, and `server_mode` instead of `redis_mode`.
    pub tells_name: bool,
    /// Whether INFO lists the listeners (`listener0`).
    pub tells_listeners: bool,
    /// The INFO fields for the buffer that a replica fills during a full sync.
    pub sync_buffers: &'static [&'static str],
    /// Whether INFO has `replicas_waiting_psync` and a `type` for each replica.
    pub tells_waiting_replicas: bool,
}

impl ServerIdentity {
    pub const REDIS_7_0: ServerIdentity = ServerIdentity {
        name: "redis",
        release: "7.0.15",
        redis_version: "7.0.15",
        build_id: "ae4d7c971a948f0",
        modules: &[],
        tells_name: false,
        tells_listeners: false,
        sync_buffers: &[],
        tells_waiting_replicas: false,
    };

    pub const REDIS_8_0: ServerIdentity = ServerIdentity {
        release: "8.0.2",
        redis_version: "8.0.2",
        build_id: "b843bbd074c0e1da",
        modules: &[("vectorset", "")],
        tells_listeners: true,
        sync_buffers: &["replica_full_sync_buffer_size", "replica_full_sync_buffer_peak"],
        ..ServerIdentity::REDIS_7_0
    };

    pub const REDIS_8_8: ServerIdentity = ServerIdentity {
        release: "8.8.0",
        redis_version: "8.8.0",
        build_id: "4f2889831c03d3fb",
        ..ServerIdentity::REDIS_8_0
    };

    pub const VALKEY_8_1: ServerIdentity = ServerIdentity {
        name: "valkey",
        release: "8.1.1",
        redis_version: "7.2.4",
        build_id: "384b3c0d511f998a",
        tells_name: true,
        tells_listeners: true,
        sync_buffers: &["replicas_repl_buffer_size", "replicas_repl_buffer_peak"],
        tells_waiting_replicas: true,
        ..ServerIdentity::REDIS_7_0
    };

    pub const VALKEY_9: ServerIdentity = ServerIdentity {
        release: "9.1.2",
        build_id: "9108e8f1788612b",
        modules: &[("lua", "lua")],
        ..ServerIdentity::VALKEY_8_1
    };
}
