//! The identity of a script, and the scripts that nodes were asked for in vain.
//!
//! Libraries try EVALSHA first, and send the body after NOSCRIPT or on a new connection. So both
//! forms are one request, and NOSCRIPT is a refusal only if the script stays missing.

use std::collections::VecDeque;

use bytes::Bytes;
use hashslot_base::{ActorId, SimDuration, Time};
use hashslot_store::{Spec, sha1_hex};

use super::request::key_hash;

const MISSING_MAX: usize = 64;
/// How long a client may take to load a script. Its concurrent calls all get NOSCRIPT meanwhile.
const LOAD_WITHIN: SimDuration = SimDuration::from_secs(1);

/// A hash of the SHA1 of the script that a command runs.
#[inline]
pub(super) fn script_id(spec: &Spec, args: &[Bytes]) -> Option<u64> {
    match spec.name {
        "eval" | "eval_ro" => Some(key_hash(sha1_hex(args.get(1)?).as_bytes())),
        "evalsha" | "evalsha_ro" => Some(key_hash(&args.get(1)?.to_ascii_lowercase())),
        _ => None,
    }
}

/// The time of the first NOSCRIPT, for each node and script that has not run there since.
#[derive(Clone, Debug, Default)]
pub(super) struct MissingScripts(VecDeque<((ActorId, u64), Time)>);

impl MissingScripts {
    /// Notes a NOSCRIPT reply. Returns whether the script should have been loaded by now.
    pub fn on_missing(&mut self, node: ActorId, script: u64, now: Time) -> bool {
        if let Some(&(_, since)) = self.0.iter().find(|(known, _)| *known == (node, script)) {
            return now.since(since) > LOAD_WITHIN;
        }

        if self.0.len() == MISSING_MAX {
            self.0.pop_front();
        }
        self.0.push_back(((node, script), now));
        false
    }

    #[inline]
    pub fn on_served(&mut self, node: ActorId, spec: &Spec, args: &[Bytes]) {
        if !self.0.is_empty()
            && let Some(script) = script_id(spec, args)
        {
            self.0.retain(|(known, _)| *known != (node, script));
        }
    }
}
