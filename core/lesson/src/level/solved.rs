//! Converts a level to an ordinary lesson that runs its solutions, for replay on real servers.

use hashslot_base::SimDuration;
use hashslot_sim::step::{Line, Step};

use super::{Action, REST_MIN};
use crate::Player;
use crate::format::{
    Block, BlockTarget, ConditionKind, Exchange, ExpectedLine, Lab, Lesson, Order, Task,
    TaskCondition,
};

/// Extra time added to each wait measured in the simulator, since real nodes may be slower.
const MARGIN: SimDuration = SimDuration::from_secs(4);

impl Lesson {
    /// Returns the lesson with a `lab` block in place of each task: the steps of its solution, and
    /// the waits after them. A step that meets a reply condition is expected to print that reply.
    /// A challenge is left out, since it has another cluster.
    #[must_use]
    pub fn solved(&self) -> Lesson {
        let mut solved = self.clone();
        if let Some((block, ..)) = self.challenge() {
            solved.blocks.truncate(block);
        }
        if !solved.is_level() {
            return solved;
        }
        let player = Player::test(solved.clone().into());
        for (index, block) in solved.blocks.iter_mut().enumerate() {
            let Some(task) = self.task(index) else { continue };
            let actions = player.actions().iter().filter(|action| action.block == index);
            let played = actions.zip(&task.moves);
            let exchanges = played.flat_map(|(action, step)| exchanges(task, action, step.line));
            let (line, place) = (task.line, BlockTarget::Anywhere);
            *block = Block::Lab(Lab {
                line,
                place,
                is_marked_setup: false,
                exchanges: exchanges.collect(),
            });
        }
        solved
    }
}

fn exchanges(task: &Task, action: &Action, line: usize) -> Vec<Exchange> {
    let anything = || vec![ExpectedLine::parse(line, "...")];
    let exchange = |step: Step, expected: Vec<ExpectedLine>| Exchange {
        line,
        action: Line::Step(step),
        order: Order::Ordered,
        expected,
    };
    let played = action.steps.iter().map(|done| {
        let reply = task.wanted.iter().find_map(|wanted| match wanted {
            TaskCondition::Goal(wanted) if done.prints_answer(wanted) => {
                let ConditionKind::Answer { output, .. } = &wanted.what else { return None };
                // Expect the error as printed, since the condition may give only its code. The
                // leading wildcard allows for redirect notes.
                let is_error = done.printed.last().filter(|last| last.starts_with("(error) "));
                let error = is_error.map(|error| vec![ExpectedLine::parse(line, error)]);
                Some([anything(), error.unwrap_or_else(|| output.clone())].concat())
            }
            _ => None,
        });
        exchange(done.step.clone(), reply.unwrap_or_else(anything))
    });
    let wait = action.rested.since(action.span.1);
    let wait = if wait > REST_MIN { wait + MARGIN } else { wait };
    let wait = (!task.clock_waits).then(|| exchange(Step::Run(wait), anything()));
    played.chain(wait).collect()
}
