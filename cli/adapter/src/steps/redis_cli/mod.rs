//! The steps `$ redis-cli`, `$ answer` and `$ interrupt` on real nodes, with the real redis-cli.
//!
//! The script's command line is never passed on. It is rebuilt from its parsed options, with the
//! addresses and IDs of the run's nodes, and the output is translated back.

mod arguments;
mod child;
mod local;
mod processes;
mod steps;

pub(crate) use processes::RedisClis;
