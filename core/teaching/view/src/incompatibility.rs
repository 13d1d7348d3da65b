//! The ways in which a request that works on one server fails on a cluster.
//!
//! The doctor finds them in a MONITOR recording, and a served cluster in its clients' requests.
//! Both describe them with these messages.

use hashslot_message::{Message, message};
use serde::{Deserialize, Serialize};

/// A kind of request that a cluster refuses or answers wrongly. The silent kinds sort first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Incompatibility {
    /// A command such as KEYS, SCAN, DBSIZE or FLUSHDB, which sees the keys of one node.
    OneNode,
    /// A subscription to keyspace notifications, which each node sends for its own keys only.
    KeyspaceEvents,
    /// WAIT or WAITAOF, which covers only the writes that its own connection has sent.
    WaitAtOneNode,
    /// PUBSUB, which counts the subscribers and channels of one node.
    SubscribersOfOneNode,
    /// A script uses an undeclared key outside the slot of its declared keys.
    UndeclaredKey,
    /// WATCH names a key outside the slot of the transaction that follows.
    CrossSlotWatch,
    /// One command has keys of several slots.
    CrossSlotCommand,
    /// The commands between MULTI and EXEC have keys of several slots.
    CrossSlotTransaction,
    /// A script or function declares keys of several slots.
    CrossSlotScript,
    /// A function, or a script with a shebang, uses an undeclared key in another slot.
    CrossSlotCall,
    /// SELECT, MOVE, SWAPDB or COPY names a database other than 0.
    OtherDatabase,
    /// SORT reads further keys through BY or GET.
    SortPattern,
}

impl Incompatibility {
    /// The path of the English page that explains all kinds, relative to the root of the site.
    pub const ANSWER: &str = "read/answers/will-my-application-work.html";

    /// The stable name, which is also the serialized form.
    pub fn name(self) -> &'static str {
        match self {
            Self::OneNode => "one-node",
            Self::KeyspaceEvents => "keyspace-events",
            Self::WaitAtOneNode => "wait-at-one-node",
            Self::SubscribersOfOneNode => "subscribers-of-one-node",
            Self::UndeclaredKey => "undeclared-key",
            Self::CrossSlotWatch => "cross-slot-watch",
            Self::CrossSlotCommand => "cross-slot-command",
            Self::CrossSlotTransaction => "cross-slot-transaction",
            Self::CrossSlotScript => "cross-slot-script",
            Self::CrossSlotCall => "cross-slot-call",
            Self::OtherDatabase => "other-database",
            Self::SortPattern => "sort-pattern",
        }
    }

    /// Whether such a request can pass without an error. Redis 7.0 always refuses the other kinds.
    pub fn is_silent(self) -> bool {
        self < Self::CrossSlotCommand
    }

    /// A label of a few words.
    pub fn title(self) -> Message {
        match self {
            Self::OneNode | Self::WaitAtOneNode | Self::SubscribersOfOneNode => {
                message!("sees one node only")
            }
            Self::KeyspaceEvents => message!("events of one node only"),
            Self::UndeclaredKey | Self::CrossSlotCall => message!("undeclared key in a script"),
            Self::CrossSlotWatch => message!("WATCH in another slot"),
            Self::CrossSlotCommand => message!("several slots in one command"),
            Self::CrossSlotTransaction => message!("several slots in one transaction"),
            Self::CrossSlotScript => message!("several slots in one script"),
            Self::OtherDatabase => message!("a database other than 0"),
            Self::SortPattern => message!("SORT with BY or GET"),
        }
    }

    /// A sentence that states the problem.
    pub fn problem(self) -> Message {
        match self {
            Self::OneNode => message!("A command for all keys sees the keys of one node only."),
            Self::KeyspaceEvents => {
                message!("A subscriber gets the keyspace notifications of one node only.")
            }
            Self::WaitAtOneNode => message!("WAIT covers the writes to one master only."),
            Self::SubscribersOfOneNode => {
                message!("PUBSUB sees the subscribers of one node only.")
            }
            Self::UndeclaredKey | Self::CrossSlotCall => {
                message!("A script uses keys that it does not declare.")
            }
            Self::CrossSlotWatch => {
                message!("WATCH guards a key outside the slot of its transaction.")
            }
            Self::CrossSlotCommand => message!("One command has keys of several slots."),
            Self::CrossSlotTransaction => message!("One transaction has keys of several slots."),
            Self::CrossSlotScript => message!("One script has keys of several slots."),
            Self::OtherDatabase => message!("The application uses a database other than 0."),
            Self::SortPattern => message!("SORT reads other keys through BY or GET."),
        }
    }

    /// The change that is right whatever the keys and the library are.
    pub fn advice(self) -> Message {
        match self {
            Self::OneNode => message!(
                "Send the command to every master, and combine the results. SCAN needs a separate \
                 cursor for each master."
            ),
            Self::KeyspaceEvents => {
                message!("Enable the notifications on every node, and subscribe on every master.")
            }
            Self::WaitAtOneNode => message!(
                "Send WAIT on the same connection as each write, to the master of its key."
            ),
            Self::SubscribersOfOneNode => {
                message!("Ask every node, the replicas too, and add up the results.")
            }
            Self::UndeclaredKey | Self::CrossSlotCall => message!(
                "Pass every key to the script in KEYS. All of them must be in one slot, so use any \
                 other key outside the script."
            ),
            Self::CrossSlotWatch => {
                message!("Watch only keys that are in the slot of the transaction.")
            }
            Self::CrossSlotCommand => message!(
                "Send one command for each slot, and combine the results in the application. \
                 Together, these commands are not atomic."
            ),
            Self::CrossSlotTransaction => message!(
                "If the commands need not be atomic, send them separately, without MULTI. \
                 Otherwise, their keys must be in one slot."
            ),
            Self::CrossSlotScript => message!(
                "Split the script into one call for each slot. Keys that must change together must \
                 be in one slot."
            ),
            Self::OtherDatabase => {
                message!("Use database 0, and keep the data apart with a prefix in the key names.")
            }
            Self::SortPattern => {
                message!("Read the other keys with separate commands, and sort in the application.")
            }
        }
    }
}
