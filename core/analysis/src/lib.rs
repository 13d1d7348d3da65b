//! Studies: analyses of a whole run or of many runs, shared by the web app and the CLI.
//!
//! A study is divided into jobs that can run in parallel. It starts either from a saved run, or
//! from a cluster specification on which it plays its own runs.

mod cluster_spec;
mod compare;
pub mod deploy;
pub mod diagram;
pub mod export;
mod job;
mod odds;
pub mod random_faults;
mod saved_run;
mod search;
mod shrink;
mod sweep;

pub use cluster_spec::Terrain;
pub use compare::{Change, Comparison, Side};
pub use job::{Job, Once, Outcome, Study};
pub use odds::fork::{Course, Fork, Then};
pub use odds::{Odds, OddsReport, Point};
pub use saved_run::{Run, link_to};
pub use search::property::Quarry;
pub use search::searcher::{Act, Find, Ground, Scouted, Tactic};
pub use search::{Found, Search, Seeds, Story};
pub use shrink::{ddmin, shrink};
pub use sweep::measure::{Cost, measure};
pub use sweep::{Experiment, Figures, QUANTITIES, Quantity, Series, Spread, Sweep, histogram};

#[cfg(test)]
mod tests;
