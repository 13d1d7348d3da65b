//! Why a run of redis-cli has failed, as a value. The diagnosis reads this, never the output.

use hashslot_base::{EventId, Slot, Time};

use super::program::Progress;
use crate::client::Endpoint;

/// A run of redis-cli that has not done what it was asked to do.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct FailedRun {
    /// The step that started the run.
    pub origin: EventId,
    /// The time at which the run ended.
    pub at: Time,
    /// The check that ended it.
    pub check: FailedCheck,
    /// The migration that it has begun and not finished.
    pub migration: Option<SlotMigration>,
    /// The progress of a reshard or a rebalance.
    pub progress: Progress,
    /// The answers in the dialog of a reshard, each with the option that replaces its question.
    pub answers: Vec<(&'static str, String)>,
}

/// The move of one slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SlotMigration {
    /// The slot.
    pub slot: Slot,
    /// The master that gives the slot away.
    pub source: Endpoint,
    /// The master that takes the slot.
    pub target: Endpoint,
}

/// The reason why redis-cli gives up.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum FailedCheck {
    /// The command line is invalid.
    Usage(UsageError),
    /// The answer to a confirmation was not `yes`.
    Declined,
    /// The piped input ended before a question was answered.
    InputEnded,

    /// The connection to the node was refused, timed out or was lost.
    NoConnection(Endpoint),
    /// `node` has answered a command with `error`.
    ErrorReply { node: Endpoint, error: String },
    /// The server is not in cluster mode.
    NotInClusterMode(Endpoint),

    /// A node that must be empty has keys.
    HasKeys(Endpoint),
    /// A node that must be empty knows other nodes.
    KnowsOthers(Endpoint),
    /// A node that must be empty has functions.
    HasFunctions(Endpoint),
    /// The nodes of `create` make fewer than three masters.
    TooFewNodes,
    /// The node of `del-node` still owns slots.
    HasSlots(Endpoint),
    /// No node that redis-cli has loaded has this ID. It loads only those that it can reach.
    UnknownId(String),
    /// The source or target of a reshard with this ID is a replica.
    NotAMaster(String),

    /// The nodes name different owners for a slot.
    Disagreement,
    /// This slot, and perhaps later ones, is migrating or importing.
    OpenSlot(Slot),
    /// Some slots are claimed by no reachable node.
    UncoveredSlots,
    /// Several masters claim this slot, or have keys in it.
    SeveralOwners(Slot),
    /// `fix` does not reach all masters.
    UnreachableMasters,
    /// `fix` has no rule for the state of this open slot.
    UnfixableSlot(Slot),
    /// The target of a migration has a key of the source, and the values may differ.
    KeyOnBothNodes,

    /// A reshard has no source but its target.
    NoSources,
    /// A weight of `rebalance` is negative, or all are zero.
    InvalidWeights,
    /// The value of `set-timeout` is too small.
    TimeoutTooShort,
}

/// A mistake on the command line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum UsageError {
    /// This option is unknown, lacks its value, or may not be repeated.
    Option(String),
    /// This is no subcommand of `--cluster`.
    Subcommand(String),
    /// The subcommand has too few or too many arguments.
    ArgumentCount,
    /// This is no valid address.
    Address(String),
}
