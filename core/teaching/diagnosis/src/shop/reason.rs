//! The kinds of causes of a bad day, and their names.

use hashslot_message::Message;
use hashslot_sim::step::Port;
use serde::{Deserialize, Serialize};

use super::Verdict;

macro_rules! reasons {
    ($($variant:ident, $name:literal, $about:literal;)*) => {
        /// The kind of the cause in an [`super::Explanation`].
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(rename_all = "kebab-case")]
        pub enum Reason {
            $(#[doc = $about] $variant),*
        }

        impl Reason {
            /// The names of all kinds, in declaration order.
            pub const NAMES: &[&str] = &[$($name),*];
        }
    };
}

reasons! {
    OutOfMemory, "out-of-memory", "A master has reached `maxmemory`.";
    CrossSlot, "cross-slot", "One command had keys in several slots.";
    HotKey, "hot-key", "One key had most of a server's requests.";
    HotSlot, "hot-slot", "The keys of one slot had most of a server's requests.";
    Overloaded, "overloaded", "The requests of many slots exceeded a server's capacity.";
    Uneven, "uneven", "One server had the most requests, in many slots.";
    FailoverGap, "failover-gap", "A master stopped, and its replica needed time to replace it.";
    Stopped, "stopped", "A master stopped, and returned before a failover.";
    Stalled, "stalled", "A master was paused or blocked.";
    NoReplica, "no-replica", "A master without a replica stopped.";
    ReplicaDown, "replica-down", "A master stopped, and its replicas were down too.";
    NoMajority, "no-majority", "A master stopped, and too few were left to vote.";
    CutOff, "cut-off", "A master could not reach the majority.";
    TooFewReplicas, "too-few-replicas", "`min-replicas-to-write` was not met.";
    WaitTooMany, "wait-too-many", "WAIT asked for more replicas than the master had.";
    WaitUnreachable, "wait-unreachable", "WAIT needed a replica that was down or cut off.";
    KeyLeftBehind, "key-left-behind", "A slot changed its owner without its keys.";
    RedirectLoop, "redirect-loop", "Two nodes redirected to each other.";
    LostLinkCut, "lost-link-cut", "A replica took over after its link had broken.";
    LostCutOff, "lost-cut-off", "A master in the minority confirmed writes, and was replaced.";
    LostInFlight, "lost-in-flight", "A replica took over before the last writes reached it.";
    LostRestart, "lost-restart", "A master restarted without its last writes.";
    LostSlot, "lost-slot", "A master dropped the keys of a slot that it had lost.";
    Other, "other", "Any other cause.";
}

impl Reason {
    /// The name in lessons and JSON.
    pub fn name(self) -> &'static str {
        Reason::NAMES[self as usize]
    }

    /// Whether the cause is a master that stopped. Each such master is a cause of its own.
    pub(super) fn is_stop_of_master(self) -> bool {
        use Reason::{FailoverGap, NoReplica, ReplicaDown, Stopped};
        matches!(self, FailoverGap | Stopped | NoReplica | ReplicaDown)
    }

    pub(super) fn at(self, node: Port, text: Message) -> Verdict {
        Verdict { reason: self, node: Some(node), text }
    }
}
