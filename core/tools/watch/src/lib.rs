//! The model of a watched real cluster. It has no clock or socket: the CLI passes it each [`Poll`].
//!
//! 1. `cluster` folds the replies into the latest knowledge of each `node`.
//! 2. `projection` turns that into the input of the stage, and leaves out what is outdated.
//! 3. `events` compares it with that of the poll before.
//! 4. [`History`] keeps a bounded number of these moments, each with its [`Evidence`] for the
//!    doctor.
//!
//! Only `Evidence::diagnose` simulates, which needs the feature `doctor`. Everything in a [`Frame`]
//! was seen on the real nodes.

#![warn(missing_docs)]

mod cluster;
mod events;
mod evidence;
mod frame;
mod history;
mod info;
mod names;
mod node;
mod poll;
mod projection;
pub mod protocol;
mod remark;
mod ring;
mod status;
mod table;

pub use evidence::{Diagnosis, Evidence};
pub use frame::{Event, EventKind, Frame};
pub use hashslot_report::{Container, ContainerState};
pub use history::History;
pub use poll::{Answer, NodePoll, Poll, Replies, Reply};
pub use protocol::*;
pub use remark::Remark;
