//! `hashslot watch` on real nodes, in a real browser. The tests read the nodes' tables on their own
//! connections, and compare the time of each change with the time at which the stage draws it.
//!
//! Run them one at a time: Chromium aborts its requests when a network interface appears.
//! `UPDATE_GOLDEN=1` renews `tests/data/recordings/watch`.

mod faults;
mod layouts;
mod nodes;
mod recording;
mod rights;
mod viewer;
