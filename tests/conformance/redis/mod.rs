//! Comparisons with single real servers that depend on real time, or on the newer servers.

mod backlog;
mod bus;
mod newer;
mod node;
mod wire;

use hashslot_tests::real::call;
