//! The viewpoint: whose view the stage shows, and which messages.

use hashslot_sim::step::Port;
use hashslot_view::Traffic;

/// The user's display options. They do not affect the simulation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Viewpoint {
    /// The node whose view is shown; `None` for the actual state plus every node's view.
    pub by: Option<Port>,
    pub traffic: Traffic,
}
