//! The ways in which a request is refused.

use crate::client::Failure;

/// The reason why a request was not served.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Refusal {
    /// CLUSTERDOWN.
    ClusterDown,
    /// TRYAGAIN: the keys are on both sides of a migration.
    TryAgain,
    /// CROSSSLOT.
    CrossSlot,
    /// READONLY: a write reached a replica.
    ReadOnly,
    /// NOREPLICAS.
    NoReplicas,
    /// LOADING.
    Loading,
    /// MASTERDOWN.
    MasterDown,
    /// BUSY: a script blocks the node.
    Busy,
    /// OOM.
    OutOfMemory,
    /// MISCONF: the node cannot write to its disk.
    Misconf,
    /// NOAUTH or NOPERM.
    Denied,
    /// A client did not follow a redirect, or had followed too many.
    Redirect,
    /// Any other error reply, such as WRONGTYPE.
    Error,
    /// The client could not connect.
    NoConnection,
    /// The node or the network ended the connection before the reply.
    Closed,
    /// The client gave up waiting for the reply.
    Timeout,
    /// The workload did not send it, because its client was stuck on an earlier request.
    Skipped,
    /// The shop did not send it, because the server was at its capacity.
    Overloaded,
    /// A customer of the shop read a key that the node did not have.
    Missing,
    /// SELECT, MOVE, SWAPDB or COPY named a database other than 0.
    OtherDatabase,
    /// A script used a key of another node or slot.
    NonLocalKey,
    /// SORT had a BY or GET pattern for keys of other slots.
    SortPattern,
    /// NOSCRIPT for a script that the client has had time to load.
    NoScript,
}

/// Each kind with its name and its error code, in declaration order.
const TABLE: [(Refusal, &str, Option<&str>); 23] = [
    (Refusal::ClusterDown, "clusterdown", Some("CLUSTERDOWN")),
    (Refusal::TryAgain, "tryagain", Some("TRYAGAIN")),
    (Refusal::CrossSlot, "crossslot", Some("CROSSSLOT")),
    (Refusal::ReadOnly, "readonly", Some("READONLY")),
    (Refusal::NoReplicas, "noreplicas", Some("NOREPLICAS")),
    (Refusal::Loading, "loading", Some("LOADING")),
    (Refusal::MasterDown, "masterdown", Some("MASTERDOWN")),
    (Refusal::Busy, "busy", Some("BUSY")),
    (Refusal::OutOfMemory, "oom", Some("OOM")),
    (Refusal::Misconf, "misconf", Some("MISCONF")),
    (Refusal::Denied, "denied", None),
    (Refusal::Redirect, "redirect", None),
    (Refusal::Error, "error", None),
    (Refusal::NoConnection, "no_connection", None),
    (Refusal::Closed, "closed", None),
    (Refusal::Timeout, "timeout", None),
    (Refusal::Skipped, "skipped", None),
    (Refusal::Overloaded, "overloaded", None),
    (Refusal::Missing, "missing", None),
    (Refusal::OtherDatabase, "other_database", None),
    (Refusal::NonLocalKey, "non_local_key", None),
    (Refusal::SortPattern, "sort_pattern", None),
    (Refusal::NoScript, "noscript", Some("NOSCRIPT")),
];

/// The kinds that share the code ERR, by a part of their text in any profile.
const PHRASES: [(&str, Refusal); 8] = [
    ("SELECT is not allowed in cluster mode", Refusal::OtherDatabase),
    ("MOVE is not allowed in cluster mode", Refusal::OtherDatabase),
    ("SWAPDB is not allowed in cluster mode", Refusal::OtherDatabase),
    ("another database is not allowed in cluster mode", Refusal::OtherDatabase),
    ("DB index is out of range", Refusal::OtherDatabase),
    ("access a non local key", Refusal::NonLocalKey),
    ("attempted to access keys that do", Refusal::NonLocalKey),
    ("option of SORT denied in Cluster mode", Refusal::SortPattern),
];

impl Refusal {
    /// All kinds, in declaration order.
    pub const ALL: [Refusal; 23] = {
        let (mut all, mut index) = ([Refusal::Error; 23], 0);
        while index < all.len() {
            all[index] = TABLE[index].0;
            assert!(all[index] as usize == index);
            index += 1;
        }
        all
    };

    /// The name in JSON and in metrics.
    pub fn name(self) -> &'static str {
        TABLE[self as usize].1
    }

    /// The first word of the error reply, if the kind has exactly one.
    pub fn code(self) -> Option<&'static str> {
        TABLE[self as usize].2
    }

    /// Whether the state of the servers causes it, rather than the request.
    pub fn is_outage(self) -> bool {
        !matches!(
            self,
            Refusal::CrossSlot
                | Refusal::Denied
                | Refusal::Error
                | Refusal::Missing
                | Refusal::OtherDatabase
                | Refusal::NonLocalKey
                | Refusal::SortPattern
                | Refusal::NoScript
        )
    }

    /// Whether reads are served meanwhile.
    pub(super) fn spares_reads(self) -> bool {
        use Refusal::{Misconf, NoReplicas, OutOfMemory, ReadOnly};
        matches!(self, ReadOnly | NoReplicas | OutOfMemory | Misconf)
    }

    /// Classifies an error reply.
    pub fn of_error(text: &str) -> Refusal {
        let text = text.trim_start_matches("EXECABORT Transaction discarded because of: ");
        match text.split(' ').next() {
            Some("NOAUTH" | "NOPERM") => Refusal::Denied,
            Some("MOVED" | "ASK") => Refusal::Redirect,
            Some("ERR") => {
                let known = PHRASES.iter().find(|(phrase, _)| text.contains(phrase));
                known.map_or(Refusal::Error, |&(_, kind)| kind)
            }
            code => TABLE.iter().find(|row| row.2 == code).map_or(Refusal::Error, |row| row.0),
        }
    }

    pub(super) fn of_failure(failure: Failure) -> Refusal {
        match failure {
            Failure::Refused | Failure::ConnectTimeout => Refusal::NoConnection,
            Failure::Closed => Refusal::Closed,
            Failure::ReplyTimeout => Refusal::Timeout,
        }
    }
}
