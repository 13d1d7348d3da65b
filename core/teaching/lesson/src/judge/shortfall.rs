//! Tells an author why a solution has not met a condition.

use hashslot_base::SimDuration;
use hashslot_sim::condition::Condition;

use super::checklist::of_count;
use super::{Criterion, Evidence, StepOutcome};
use crate::format::finding::quote_output;
use crate::format::{ConditionKind, GoalCondition, begins_with};

/// The longest wait that is suggested.
const WAIT_MAX: SimDuration = SimDuration::from_secs(60);

/// Returns the value that `wanted` has, and what the solution printed last.
pub fn explain<'a>(wanted: impl Into<Criterion<'a>>, evidence: &Evidence) -> String {
    let value = match wanted.into() {
        Criterion::Exchange(wanted) => return of_reply(wanted, evidence),
        Criterion::State(condition) => of_state(condition, evidence),
        Criterion::Count(wanted) => {
            let count = evidence.measure(wanted.measure);
            format!("{}, but the number is {count}", of_count(wanted).english())
        }
        Criterion::Survives(losses) => match losses.shortfall(evidence.world) {
            Some(shortfall) => shortfall.english(),
            None => "the cluster survives this only at another moment".to_owned(),
        },
        Criterion::Reply(_) => "no step has got this reply".to_owned(),
    };

    let last = evidence.steps.iter().rfind(|step| !step.printed.is_empty());
    [value].into_iter().chain(last.map(|step| output_of(step))).collect::<Vec<_>>().join("\n")
}

fn of_state(condition: &Condition, evidence: &Evidence) -> String {
    if evidence.world.holds(condition) {
        return "it is true at the end, but has not lasted long enough: add a `run`".to_owned();
    }

    let value = format!("at the end, {}", evidence.world.explain(condition));
    let mut later = evidence.session.clone();
    match later.run_until(condition, WAIT_MAX) {
        true => format!("{value}\nit becomes true by waiting: add `run until {condition}`"),
        false => value,
    }
}

fn of_reply(wanted: &GoalCondition, evidence: &Evidence) -> String {
    if evidence.steps.iter().any(|step| step.answers(wanted)) {
        return "this reply came before the `when:` lines above it were true".to_owned();
    }

    let ConditionKind::Answer { words, .. } = &wanted.what else { return String::new() };
    let has_same_name = |step: &&&StepOutcome| {
        step.step.sent_command().is_some_and(|args| begins_with(&args, &words[..1]))
    };
    match evidence.steps.iter().rfind(has_same_name) {
        Some(step) => output_of(step),
        None => format!("no step of the solution sends {}", words[0]),
    }
}

/// Quotes the end of a step's output, where redis-cli says what went wrong.
fn output_of(step: &StepOutcome) -> String {
    const LINES_MAX: usize = 6;
    let is_manager = step.step.sent_command().is_none();
    let skipped = if is_manager { step.printed.len().saturating_sub(LINES_MAX) } else { 0 };
    let ending = if skipped > 0 { " at its end" } else { "" };
    format!("`{}` printed{ending}:\n{}", step.with_id_args, quote_output(&step.printed[skipped..]))
}
