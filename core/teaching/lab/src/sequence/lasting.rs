//! The faults of earlier steps that a figure must name, because they explain what it shows.

use hashslot_sim::step::{Line, Step};

use hashslot_lesson::run_steps::RunStep;

/// Returns the faults among `steps` that no later one of them ends.
pub fn lasting_faults<'a>(steps: &'a [RunStep]) -> Vec<&'a Step> {
    let mut faults: Vec<&Step> = Vec::new();
    for step in steps {
        let Line::Step(step) = &step.action else { continue };
        faults.retain(|fault| !ends(&step.without_address(), fault));
        let stops = matches!(step, Step::Kill(_) | Step::Crash(_) | Step::Pause(_));
        if stops || matches!(step, Step::Cut { .. } | Step::Partition(_) | Step::Drop { .. }) {
            faults.push(step);
        }
    }
    faults
}

fn ends(step: &Step, fault: &Step) -> bool {
    match (step, fault) {
        (
            Step::Restart { node, .. } | Step::Upgrade { node, .. } | Step::Resume(node),
            Step::Kill(stopped) | Step::Crash(stopped) | Step::Pause(stopped),
        ) => node == stopped,
        (Step::Heal(Some((one, other))), Step::Cut { from, to, .. }) => {
            [(one, other), (other, one)].contains(&(from, to))
        }
        (Step::Heal(None), Step::Cut { .. } | Step::Partition(_))
        | (Step::Undrop, Step::Drop { .. }) => true,
        _ => false,
    }
}
