//! Checks a lesson's assertions during a test. Their steps run on a copy of the session.

use hashslot_base::SimDuration;
use hashslot_sim::Session;

use super::Player;
use crate::format::{Assertion, AssertionFlaw, Block, Claim, Finding, Ids, Mismatch};
use crate::transcript;

/// How long to keep simulating after a failed assertion, to report when it would become true.
const WAIT_MAX: SimDuration = SimDuration::from_secs(60);

impl Player {
    /// Whether every interactive block above `assertion` in the lesson has been played.
    pub(super) fn has_reached(&self, assertion: &Assertion) -> bool {
        self.lesson().blocks.get(self.block()).is_none_or(|block| block.line() > assertion.line)
    }

    /// Checks the claims of `assertion` in order, and reports only the first that fails.
    pub(super) fn check(&self, assertion: &Assertion) -> Option<Finding> {
        let mut copy = self.session.clone();
        let (begun, mut since) = (copy.world().elapsed(), self.start_of_lab_above(assertion.line));
        let mut ids = Ids::default();
        assertion.claims.iter().find_map(|claim| {
            if matches!(claim, Claim::Prints(_)) {
                since = begun;
            }
            check_claim(claim, &mut copy, since, &mut ids)
        })
    }

    /// The elapsed time at which the last `lab` block above `line` began.
    fn start_of_lab_above(&self, line: usize) -> SimDuration {
        let is_above = |block: &&Block| matches!(block, Block::Lab(_)) && block.line() < line;
        let lab = self.lesson().blocks.iter().rfind(is_above).map_or(0, Block::line);
        self.done
            .iter()
            .rfind(|step| step.line < lab)
            .map_or(SimDuration::ZERO, |step| step.elapsed)
    }
}

fn check_claim(
    claim: &Claim,
    session: &mut Session,
    since: SimDuration,
    ids: &mut Ids,
) -> Option<Finding> {
    let now = session.now();
    let (line, flaw) = match claim {
        Claim::Holds { condition, .. } if session.world().holds(condition) => return None,
        Claim::Holds { line, condition } => {
            let wait = session.run_until(condition, WAIT_MAX).then(|| session.now().since(now));
            (*line, AssertionFlaw::Condition(wait))
        }
        Claim::Took { line, bounds } => {
            let took = now.since(session.world().origin() + since);
            (*line, Some(took).filter(|took| !bounds.contains(took)).map(AssertionFlaw::Took)?)
        }
        Claim::Prints(exchange) => {
            let printed = transcript::perform(session, &exchange.action);
            (exchange.line, AssertionFlaw::Printed(Mismatch::find(exchange, &printed, ids)?.got))
        }
    };
    Some(Finding::Assertion { line, flaw })
}
