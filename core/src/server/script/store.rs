//! The scripts that a server knows by their digests.
//!
//! The rule (Redis 7.0, `eval.c: luaCreateFunction, scriptingReset`): a script that was loaded or
//! run once is kept until SCRIPT FLUSH or a restart. Replicas are not told; they hear what a script
//! changes.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;

use super::busy::Busy;
use super::lua;
use super::random::Random;
use super::shebang;
use crate::data::{self, Abilities, Reply};

/// What a server keeps for its scripts.
#[derive(Clone, Debug, Default)]
pub(in crate::server) struct Scripts {
    known: Arc<BTreeMap<Bytes, Script>>,
    pub(super) random: Random,
    pub(super) phase: Phase,
    /// Whether scripts may call everything, as tests of Redis want it.
    pub(in crate::server) denied: Denied,
    /// Whether the error that the last script gave is in the statistics.
    pub(super) counted: bool,
    /// The script that does not end.
    pub(super) busy: Option<Box<Busy>>,
}

/// What a script may not call.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum Denied {
    #[default]
    Some,
    Nothing,
}

/// Whether a script runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Phase {
    #[default]
    Idle,
    Runs,
}

#[derive(Clone, Debug)]
pub(super) struct Script {
    pub body: Bytes,
    /// What it may do, if it says so.
    pub abilities: Option<Abilities>,
}

impl Scripts {
    /// Whether what is called now is called by a script.
    pub(in crate::server) fn runs(&self) -> bool {
        self.phase == Phase::Runs
    }

    /// Whether the error of the script that just ran was counted when it happened.
    pub(in crate::server) fn take_counted(&mut self) -> bool {
        std::mem::take(&mut self.counted)
    }

    pub fn denies(&self) -> bool {
        self.denied == Denied::Some
    }

    pub fn has(&self, digest: &[u8]) -> bool {
        self.find(digest).is_some()
    }

    pub(super) fn find(&self, digest: &[u8]) -> Option<&Script> {
        self.known.get(&Bytes::from(digest.to_ascii_lowercase()))
    }

    /// Keeps a script; its digest. The error says why it is none.
    pub fn add(&mut self, body: &Bytes) -> Result<Bytes, Reply> {
        let digest = Bytes::from(data::sha1_hex(body));
        if self.known.contains_key(&digest) {
            return Ok(digest);
        }
        let error = |text: String| Reply::error(format!("ERR {text}"));
        let (abilities, text) = shebang::read(body).map_err(error)?;
        let wrong = |text| error(format!("Error compiling script (new function): {text}"));
        lua::check(text).map_err(wrong)?;
        let script = Script { body: body.clone(), abilities };
        Arc::make_mut(&mut self.known).insert(digest.clone(), script);
        Ok(digest)
    }

    pub fn forget(&mut self) {
        self.known = Arc::default();
    }

    /// How many there are, and how many bytes they have.
    pub(in crate::server) fn size(&self) -> (u64, u64) {
        let bytes = self.known.iter().map(|(digest, script)| digest.len() + script.body.len());
        (self.known.len() as u64, bytes.sum::<usize>() as u64)
    }
}
