//! The containers of a user's cluster, named one by one or as a Compose project.
//!
//! - [`find`] lists them with the addresses of their servers. It only reads.
//! - A [`Tracker`] keeps such a list up to date, and tolerates stopped and paused containers.
//! - [`LentContainers`] injects faults into them. It acts on a container only by its ID, and only
//!   after it has seen the node's ID inside. It never removes, recreates or reconfigures one.
//! - A [`Loan`] describes the containers before the first fault, so that any process can bring
//!   them back to that state.

mod discovery;
mod doors;
mod faults;
mod holders;
mod identity;
mod inspection;
mod lent;
mod loan;
mod member;
mod restrictions;
mod server;
mod tracker;

pub use discovery::{ContainerNames, NamedContainer, find};
pub use identity::verify;
pub use lent::{LentContainers, LentNode};
pub use loan::Loan;
pub use tracker::Tracker;
