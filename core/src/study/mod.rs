//! Studies: work on a whole run, or on many runs. The page and the command line share all of it.
//!
//! | file | question |
//! |---|---|
//! | `search` | which short run loses a write? |
//! | `sweep` | what does a failure cost, for each value of a setting? |
//! | `odds` | how likely was it, and when was it too late? |
//! | `compare` | what happens in the same run with another setting? |
//! | `diagram` | who told whom what, and what can have caused what? |
//! | `export`, `deploy` | the run, and its cluster, as files for other programs |
//!
//! `job` says how the work is shared between processors. A study begins with a `run` that somebody
//! has played, or with a `terrain` on which it plays its own.

mod compare;
pub mod deploy;
pub mod diagram;
pub mod export;
mod job;
mod odds;
mod run;
mod search;
mod sweep;
mod terrain;

pub use compare::{Change, Comparison, Side};
pub use job::{Job, Once, Outcome, Study};
pub use odds::{Odds, OddsReport, Point};
pub use run::{Run, link_to};
pub use search::{Found, Search, Seeds, Story};
pub use sweep::{Experiment, Figures, QUANTITIES, Quantity, Series, Spread, Sweep, histogram};
pub use terrain::Terrain;

#[cfg(test)]
mod tests;
