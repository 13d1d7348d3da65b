//! The tracking options of one client (Redis 7.0, `networking.c: clientCommand`, `tracking.c:
//! checkPrefixCollisionsOrReply, enableTracking`).

use std::collections::BTreeSet;

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::Reply;

use crate::server::commands::arg_text;

/// A flag of CLIENT TRACKING.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TrackingFlag {
    /// BCAST: invalidate all keys with the client's prefixes, whether or not it has read them.
    Broadcast,
    /// OPTIN: track only keys read after CLIENT CACHING YES.
    OptIn,
    /// OPTOUT: track all keys except those read after CLIENT CACHING NO.
    OptOut,
    /// NOLOOP: send no invalidations for the client's own writes.
    NoLoop,
}

/// The client to which invalidations are redirected (REDIRECT).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct RedirectTarget {
    pub id: u64,
    pub conn: ConnId,
}

/// The parsed options of CLIENT TRACKING.
#[derive(Clone, Debug, Default)]
pub(super) struct TrackingOptions {
    pub flags: Vec<TrackingFlag>,
    pub redirect: Option<RedirectTarget>,
    pub prefixes: Vec<Bytes>,
}

/// A client that has tracking enabled.
#[derive(Clone, Debug)]
pub(super) struct Tracker {
    pub conn: ConnId,
    options: TrackingOptions,
    /// The client's BCAST prefixes, sorted.
    pub prefixes: BTreeSet<Bytes>,
    /// Whether the redirection target was found to be disconnected.
    pub is_redirect_broken: bool,
}

impl TrackingOptions {
    pub fn has(&self, flag: TrackingFlag) -> bool {
        self.flags.contains(&flag)
    }

    /// Validates the options, also against the client's previous ones. `Err` is the error reply.
    pub fn check(&self, before: Option<&Tracker>) -> Result<(), Reply> {
        let had = |flag| before.is_some_and(|before| before.has(flag));
        let turned = |from, to| self.has(to) && had(from);
        let is_opt = self.has(TrackingFlag::OptIn) || self.has(TrackingFlag::OptOut);
        let is_broadcast = self.has(TrackingFlag::Broadcast);
        let errors = [
            (
                !is_broadcast && !self.prefixes.is_empty(),
                "PREFIX option requires BCAST mode to be enabled",
            ),
            (
                before.is_some() && had(TrackingFlag::Broadcast) != is_broadcast,
                "You can't switch BCAST mode on/off before disabling tracking for this client, \
                 and then re-enabling it with a different mode.",
            ),
            (is_broadcast && is_opt, "OPTIN and OPTOUT are not compatible with BCAST"),
            (
                self.has(TrackingFlag::OptIn) && self.has(TrackingFlag::OptOut),
                "You can't specify both OPTIN mode and OPTOUT mode",
            ),
            (
                turned(TrackingFlag::OptOut, TrackingFlag::OptIn)
                    || turned(TrackingFlag::OptIn, TrackingFlag::OptOut),
                "You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, \
                 and then re-enabling it with a different mode.",
            ),
        ];
        if let Some((_, why)) = errors.iter().find(|(applies, _)| *applies) {
            return Err(Reply::error(format!("ERR {why}")));
        }
        self.check_prefixes(before)
    }

    /// Checks that no two prefixes of the client overlap.
    fn check_prefixes(&self, before: Option<&Tracker>) -> Result<(), Reply> {
        let overlap = |one: &Bytes, other: &Bytes| one.starts_with(other) || other.starts_with(one);
        for (at, own) in self.prefixes.iter().enumerate() {
            let known = before.into_iter().flat_map(|before| before.prefixes.iter());
            let known = known.map(|known| (known, "an existing"));
            let others =
                known.chain(self.prefixes[at + 1..].iter().map(|it| (it, "another provided")));
            if let Some((other, which)) = others.into_iter().find(|(other, _)| overlap(own, other))
            {
                return Err(Reply::error(format!(
                    "ERR Prefix '{}' overlaps with {which} prefix '{}'. Prefixes for a single \
                     client must not overlap.",
                    arg_text(own),
                    arg_text(other)
                )));
            }
        }
        Ok(())
    }
}

impl Tracker {
    /// Creates a tracker with the options `options`, keeping the previously registered `prefixes`.
    pub fn new(
        conn: ConnId,
        mut options: TrackingOptions,
        mut prefixes: BTreeSet<Bytes>,
    ) -> Tracker {
        let named = std::mem::take(&mut options.prefixes);
        if named.is_empty() && options.has(TrackingFlag::Broadcast) {
            prefixes.insert(Bytes::new());
        }
        for prefix in named {
            prefixes.insert(prefix);
        }
        Tracker { conn, options, prefixes, is_redirect_broken: false }
    }

    pub fn has(&self, flag: TrackingFlag) -> bool {
        self.options.has(flag)
    }

    pub fn redirect(&self) -> Option<RedirectTarget> {
        self.options.redirect
    }
}
