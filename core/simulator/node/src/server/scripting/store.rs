//! The script cache and the other scripting state of a server.
//!
//! The rule (Redis 7.0, `eval.c: luaCreateFunction, scriptingReset`): a script that was loaded or
//! run is cached until SCRIPT FLUSH or a restart. Scripts are not propagated to replicas; only
//! their effects are.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use hashslot_store::{Reply, ScriptFlags};

use super::busy::BusyScript;
use super::random::Rand48;
use super::{lua, shebang};

/// The scripting state of a server, including the script cache.
#[derive(Clone, Debug, Default)]
pub(in crate::server) struct Scripts {
    cache: Arc<BTreeMap<Bytes, Script>>,
    pub(super) random: Rand48,
    pub(super) phase: ScriptState,
    /// Whether `noscript` commands are denied. The Redis test suite turns this off with DEBUG.
    pub(in crate::server) denied: DeniedCommands,
    /// Whether the last script's error is already counted in the statistics.
    pub(super) counted: bool,
    /// The busy script, if any.
    pub(super) busy: Option<Box<BusyScript>>,
}

/// Which commands are denied to scripts: those flagged `noscript`, or none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum DeniedCommands {
    #[default]
    NoScript,
    Nothing,
}

/// Whether a script is running.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum ScriptState {
    #[default]
    Idle,
    Running,
}

#[derive(Clone, Debug)]
pub(super) struct Script {
    pub body: Bytes,
    /// The script's declared flags; `None` without a shebang.
    pub abilities: Option<ScriptFlags>,
}

impl Scripts {
    /// Whether a script is running, so that the current command comes from it.
    pub(in crate::server) fn is_running(&self) -> bool {
        self.phase == ScriptState::Running
    }

    /// Whether the last script's error was already counted when it was raised. Clears the flag.
    pub(in crate::server) fn take_counted(&mut self) -> bool {
        std::mem::take(&mut self.counted)
    }

    pub fn denies_noscript(&self) -> bool {
        self.denied == DeniedCommands::NoScript
    }

    pub fn has(&self, digest: &[u8]) -> bool {
        self.find(digest).is_some()
    }

    pub(super) fn find(&self, digest: &[u8]) -> Option<&Script> {
        self.cache.get(&Bytes::from(digest.to_ascii_lowercase()))
    }

    /// Compiles and caches a script, and returns its SHA1. `Err` is the error reply.
    pub fn add(&mut self, body: &Bytes) -> Result<Bytes, Reply> {
        let digest = Bytes::from(hashslot_store::sha1_hex(body));
        if self.cache.contains_key(&digest) {
            return Ok(digest);
        }
        let error = |text: String| Reply::error(format!("ERR {text}"));
        let (abilities, text) = shebang::parse(body).map_err(error)?;
        let wrong = |text| error(format!("Error compiling script (new function): {text}"));
        lua::check(text).map_err(wrong)?;
        let script = Script { body: body.clone(), abilities };
        Arc::make_mut(&mut self.cache).insert(digest.clone(), script);
        Ok(digest)
    }

    pub fn flush(&mut self) {
        self.cache = Arc::default();
    }

    /// Returns the number of cached scripts and their total size in bytes.
    pub(in crate::server) fn size(&self) -> (u64, u64) {
        let bytes = self.cache.iter().map(|(digest, script)| digest.len() + script.body.len());
        (self.cache.len() as u64, bytes.sum::<usize>() as u64)
    }
}
