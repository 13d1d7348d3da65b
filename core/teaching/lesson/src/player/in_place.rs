//! Runs steps directly on the current branch instead of forking, as the sandbox does.

use hashslot_sim::Session;
use hashslot_sim::redis_cli::Mode;
use hashslot_sim::session::printed;
use hashslot_sim::step::{Line, Step};

use super::Player;
use crate::transcript::Output;
use crate::{STEP_GAP, transcript};

impl Player {
    /// Applies `step` to the current branch and returns its output. Forks only if the session is
    /// rewound, and does not wait for `redis-cli --cluster` to finish.
    #[doc(hidden)]
    pub fn do_in_place(&mut self, step: Step) -> Output {
        if !self.session.is_at_end() {
            self.session.fork(self.session.name_of(&step));
        }
        let known = self.session.trace().len();
        self.session.run_for(STEP_GAP);
        let earlier = printed(self.session.world(), self.session.trace(), known);
        let apply = if starts_manager(&step) { Session::begin } else { Session::apply };
        let mut output = transcript::execute_with(&mut self.session, &Line::Step(step), apply);
        output.lines.splice(..0, earlier);
        output
    }
}

fn starts_manager(step: &Step) -> bool {
    match step {
        Step::RedisCli(call) => {
            call.options().is_ok_and(|options| matches!(options.mode, Mode::Cluster(_)))
        }
        _ => matches!(step, Step::Answer(_)),
    }
}
