//! The interface through which a script reaches the server that runs it.
//!
//! Rust functions called from Lua receive only the Lua state, so the host is kept in a scoped
//! thread-local while a script runs.

use bytes::Bytes;
use hashslot_store::{Protocol, Reply};
use scoped_tls_hkt::scoped_thread_local;

use crate::server::scripting::random::Rand48;

pub(in crate::server) trait Host {
    /// Executes a command for `redis.call`. `Err` is the reason why it was rejected.
    fn call(&mut self, args: Vec<Bytes>) -> Result<Reply, String>;

    /// Whether the client's ACL user may run a command; `None` if the command is unknown.
    fn acl_check(&mut self, args: &[Bytes]) -> Option<bool>;

    /// Sets the RESP version of the replies that the script receives (`redis.setresp`).
    fn set_protocol(&mut self, protocol: Protocol);

    fn protocol(&self) -> Protocol;

    /// Sets whether subsequent writes are propagated to replicas (`redis.set_repl`).
    fn set_propagation(&mut self, propagate: Propagate);

    fn random(&mut self) -> &mut Rand48;
}

/// Whether a script's writes are propagated to replicas.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum Propagate {
    Yes,
    No,
}

scoped_thread_local!(static mut HOST: for<'a> &'a mut (dyn Host + 'a));

/// Calls `run` with `host` installed as the current host.
pub(super) fn scope<R>(host: &mut dyn Host, run: impl FnOnce() -> R) -> R {
    HOST.set(host, run)
}

/// Calls a closure with the current host; `None` if no script is running.
pub(super) fn with<R>(f: impl FnOnce(&mut dyn Host) -> R) -> Option<R> {
    HOST.is_set().then(|| HOST.with(|host| f(host)))
}

/// Whether a host is installed, that is, a script is running.
pub(super) fn is_set() -> bool {
    HOST.is_set()
}
