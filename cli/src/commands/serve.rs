//! `hashslot serve`. It is part of the library, so that tests and other programs can embed it.

pub use hashslot::serve::{run, run_command};
