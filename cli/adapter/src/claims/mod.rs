//! Checks what a lesson claims about Redis: the `promise:` and `when:` lines of its tasks.
//!
//! An experiment gets new nodes, which play the lesson's steps up to it, the shop among them, and
//! then its moves. Any other task is checked where the lesson's own run passes its end. The same
//! steps run in the simulator with many seeds, to tell a difference from chance.
//!
//! | module | job |
//! |---|---|
//! | `plan` | where each task is played, or why it is not |
//! | `experiment` | plays a task on new nodes |
//! | `main_run` | follows the lesson's own run |
//! | `notebook`, `measures` | read a task's conditions from real nodes |
//! | `seeds` | reads them from simulated runs |
//! | `findings` | what either side has shown |
//! | `verdict` | confirmed, different, or not checked |

mod experiment;
mod findings;
mod main_run;
mod measures;
mod notebook;
mod plan;
mod seeds;
mod verdict;

pub use experiment::Progress;
pub use main_run::MainRun;
pub use plan::{ClaimPlan, Experiment, Scope, has_main_run};
