//! The starting state of an incident, and the outcome of its reference solution.
//!
//! A learner's repair may lose as much data and disable the same safety settings as the reference
//! solution. The solution is run lazily, only when that comparison is needed.

use std::sync::OnceLock;

use hashslot_sim::session::Bookmark;
use hashslot_sim::{Session, World};

use super::checks::LASTS;
use super::run::Run;
use super::written::Missing;
use crate::player::SOLUTION;

/// A snapshot of the run after the hidden fault steps, from which the learner starts.
pub struct Start {
    pub world: World,
    bookmark: Bookmark,
    run: Run,
    solved: OnceLock<Solved>,
}

/// The outcome of the reference solution.
pub struct Solved {
    pub world: World,
    pub destroyed: Missing,
}

impl Start {
    pub fn new(session: &Session, run: &Run) -> Start {
        let (world, bookmark) = (session.world().clone(), session.bookmark());
        Start { world, bookmark, run: run.clone(), solved: OnceLock::new() }
    }

    /// Plays the reference solution on a new branch that forks where the learner began.
    pub fn play_solution(&self, session: &mut Session) -> Run {
        let mut run = self.run.clone();
        session.fork_at(&self.bookmark, SOLUTION);
        for step in &self.run.incident.solution {
            if run.refusal(session, &step.action).is_none() {
                run.perform(session, &step.action);
            }
        }
        run
    }

    /// Plays the reference solution once, on a copy of `session`.
    pub fn solved(&self, session: &Session) -> &Solved {
        self.solved.get_or_init(|| {
            let mut copy = session.clone();
            let mut run = self.play_solution(&mut copy);
            run.wait(&mut copy, LASTS);
            let destroyed = run.written.destroyed(&run.written.missing(copy.world()));
            Solved { world: copy.world().clone(), destroyed }
        })
    }
}
