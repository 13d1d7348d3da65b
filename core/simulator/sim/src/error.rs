//! The error type of the high-level API.

use hashslot_base::TextError;

use crate::condition::Condition;
use crate::session::LoadError;

/// Why a simulation could not be set up, or a step could not be run.
///
/// An error reply of Redis is not an `Error`: it is the ordinary output of a command.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// A setting is unknown, or its value is invalid.
    #[error("invalid setting `{name}`: {reason}")]
    Setting {
        /// The name of the setting, as in redis.conf.
        name: String,
        /// What is wrong with it.
        reason: String,
    },
    /// The nodes did not form a cluster, for example because the latency exceeds the node timeout.
    #[error("the cluster did not form; check the latency and the node timeout")]
    Formation,
    /// A line is not a valid step.
    #[error(transparent)]
    Syntax(#[from] TextError),
    /// A valid step cannot be applied, such as killing a node that does not exist.
    #[error("the step was refused: {0}")]
    Refused(String),
    /// The condition of `run until` did not become true within its time limit.
    #[error("`{0}` did not become true in time")]
    Timeout(Condition),
    /// A saved run could not be loaded.
    #[error(transparent)]
    Load(#[from] LoadError),
    /// An analysis cannot run with its parameters.
    #[error("{0}")]
    Analysis(String),
}
