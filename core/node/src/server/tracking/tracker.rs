//! The tracking options of one client (Redis 7.0, `networking.c: clientCommand`, `tracking.c:
//! checkPrefixCollisionsOrReply, enableTracking`).

use std::collections::BTreeSet;

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::Reply;

use crate::server::commands::typed;

/// A flag of CLIENT TRACKING.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Way {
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
pub(super) struct Listener {
    pub id: u64,
    pub conn: ConnId,
}

/// The parsed options of CLIENT TRACKING.
#[derive(Clone, Debug, Default)]
pub(super) struct Wish {
    pub ways: Vec<Way>,
    pub listener: Option<Listener>,
    pub prefixes: Vec<Bytes>,
}

/// A client that has tracking enabled.
#[derive(Clone, Debug)]
pub(super) struct Tracker {
    pub conn: ConnId,
    wish: Wish,
    /// The client's BCAST prefixes, sorted.
    pub prefixes: BTreeSet<Bytes>,
    /// Whether the redirection target was found to be disconnected.
    pub is_broken: bool,
}

impl Wish {
    pub fn has(&self, way: Way) -> bool {
        self.ways.contains(&way)
    }

    /// Validates the options, also against the client's previous ones. `Err` is the error reply.
    pub fn check(&self, before: Option<&Tracker>) -> Result<(), Reply> {
        let had = |way| before.is_some_and(|before| before.has(way));
        let turned = |from, to| self.has(to) && had(from);
        let of_choice = self.has(Way::OptIn) || self.has(Way::OptOut);
        let is_broadcast = self.has(Way::Broadcast);
        let refusals = [
            (
                !is_broadcast && !self.prefixes.is_empty(),
                "PREFIX option requires BCAST mode to be enabled",
            ),
            (
                before.is_some() && had(Way::Broadcast) != is_broadcast,
                "You can't switch BCAST mode on/off before disabling tracking for this client, \
                 and then re-enabling it with a different mode.",
            ),
            (is_broadcast && of_choice, "OPTIN and OPTOUT are not compatible with BCAST"),
            (
                self.has(Way::OptIn) && self.has(Way::OptOut),
                "You can't specify both OPTIN mode and OPTOUT mode",
            ),
            (
                turned(Way::OptOut, Way::OptIn) || turned(Way::OptIn, Way::OptOut),
                "You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, \
                 and then re-enabling it with a different mode.",
            ),
        ];
        if let Some((_, why)) = refusals.iter().find(|(applies, _)| *applies) {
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
                    typed(own),
                    typed(other)
                )));
            }
        }
        Ok(())
    }
}

impl Tracker {
    /// Creates a tracker with the options `wish`, keeping the previously registered `prefixes`.
    pub fn new(conn: ConnId, mut wish: Wish, mut prefixes: BTreeSet<Bytes>) -> Tracker {
        let named = std::mem::take(&mut wish.prefixes);
        if named.is_empty() && wish.has(Way::Broadcast) {
            prefixes.insert(Bytes::new());
        }
        for prefix in named {
            prefixes.insert(prefix);
        }
        Tracker { conn, wish, prefixes, is_broken: false }
    }

    pub fn has(&self, way: Way) -> bool {
        self.wish.has(way)
    }

    pub fn listener(&self) -> Option<Listener> {
        self.wish.listener
    }
}
