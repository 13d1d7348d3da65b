//! Step transcripts: a line's output, as `redis-cli --no-raw` would print it.

use std::fmt::Display;

use hashslot_sim::session::{Session, printed};
use hashslot_sim::step::{Line, Step};
use hashslot_sim::{EventKind, World};

use crate::inspect::try_inspect;

/// The start of the line that shows a refusal.
const REFUSED: &str = "(refused) ";

/// Returns the line that shows a refusal.
pub fn refusal_line(reason: impl Display) -> String {
    format!("{REFUSED}{reason}")
}

/// Reads the reason from a line that [`refusal_line`] has written.
///
/// A stored value can print the same text, so use [`Output::refusal`] wherever there is one. This
/// is for released signatures and formats that have only lines.
pub fn read_refusal(line: &str) -> Option<&str> {
    line.strip_prefix(REFUSED)
}

/// Whether the reason of a refusal is that a `run until` has reached its limit.
pub(crate) fn is_timeout(reason: &str) -> bool {
    reason.ends_with(" did not come true in time")
}

/// Explains why `line` has timed out, if it has just been executed and rejected for that `reason`.
/// The explanation is not part of its output, which lessons compare.
pub fn explain_timeout(world: &World, line: &Line, reason: Option<&str>) -> Option<String> {
    let Line::Step(Step::RunUntil { condition, .. }) = line else { return None };
    reason.is_some_and(is_timeout).then(|| world.explain(condition))
}

/// The result of executing a step or query.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Output {
    /// The text for a terminal, including a `(refused)` line for `refusal`.
    pub lines: Vec<String>,
    /// The simulator's reason for rejecting the line, in English. A Redis error reply is not one.
    pub refusal: Option<String>,
}

impl Output {
    /// The output of a line that was rejected before it ran.
    pub(crate) fn refused(reason: impl Into<String>) -> Output {
        let reason = reason.into();
        Output { lines: vec![refusal_line(&reason)], refusal: Some(reason) }
    }
}

impl From<Vec<String>> for Output {
    fn from(lines: Vec<String>) -> Output {
        Output { lines, refusal: None }
    }
}

/// Executes a step or query on `session` and returns its output lines.
pub fn perform(session: &mut Session, line: &Line) -> Vec<String> {
    execute(session, line).lines
}

/// Like [`perform`], and also tells whether the line was rejected.
pub fn execute(session: &mut Session, line: &Line) -> Output {
    execute_with(session, line, Session::apply)
}

/// Like [`execute`], with `apply` in place of [`Session::apply`].
pub(crate) fn execute_with(
    session: &mut Session,
    line: &Line,
    apply: fn(&mut Session, &Step),
) -> Output {
    if let Some(hint) = unknown_node(session.world(), line) {
        return Output::refused(hint);
    }
    let step = match line {
        Line::Ask(ask) => {
            return try_inspect(session, ask).map_or_else(Output::refused, Output::from);
        }
        Line::Shell(_) => return Output::refused("a shell line works only in a `lab` block"),
        Line::Step(step) => step,
    };
    let nodes = u64::from(session.setup().nodes());
    let time_max = Session::node_time_max(nodes);
    if step.time_max() > time_max {
        let seconds = time_max.millis() / 1_000;
        let hint = format!("with {nodes} nodes, one run takes at most {seconds} s");
        return Output::refused(hint);
    }
    if let Err(hint) = session.world().with_ids(step) {
        return Output::refused(hint);
    }
    let (from, known) = (session.position(), session.world().violations().len());
    apply(session, step);
    let mut lines = printed(session.world(), session.trace(), from);
    // Print new invariant violations as bugs, unless a rule of Redis was replaced on purpose.
    if session.world().is_faithful() {
        let new = session.world().violations().iter().skip(known);
        lines.extend(new.map(|violation| format!("(bug) {violation}")));
    }
    let refusal = session.trace().from(from).find_map(|event| match &event.kind {
        EventKind::Refused(reason) => Some(reason.to_string()),
        _ => None,
    });
    Output { lines, refusal }
}

/// Returns an error hint if a query or a `run until` condition names a node that does not exist.
fn unknown_node(world: &World, line: &Line) -> Option<String> {
    let is_about_nodes = matches!(line, Line::Ask(_) | Line::Step(Step::RunUntil { .. }));
    let ports = if is_about_nodes { line.ports() } else { Vec::new() };
    ports.into_iter().find_map(|port| world.require_node(port).err())
}

#[cfg(test)]
mod tests {
    use hashslot_sim::Setup;

    use super::*;
    use crate::format::{error_in, error_of};

    fn session() -> Session {
        Session::new(Setup { masters: 1, replicas: 0, ..Setup::default() })
    }

    fn run(session: &mut Session, line: &str) -> Output {
        execute(session, &Line::parse(line).unwrap())
    }

    #[test]
    fn the_simulator_prints_a_refusal_in_the_same_form() {
        let output = run(&mut session(), "$ resume 7000");
        let reason = output.refusal.unwrap();

        assert_eq!(output.lines, [refusal_line(&reason)]);
        assert_eq!(read_refusal(&output.lines[0]), Some(reason.as_str()));
    }

    #[test]
    fn a_value_that_prints_like_a_refusal_is_none() {
        let mut session = session();
        run(&mut session, r#"> SET b "(refused) no""#);
        let get = Step::parse("$ redis-cli --raw -p 7000 GET b").unwrap();
        let output = execute(&mut session, &Line::Step(get.clone()));

        assert_eq!(output, Output::from(vec!["(refused) no".to_owned()]));
        assert_eq!(error_in(&get, &output.lines, output.refusal.as_deref()), None);

        // Lines alone cannot tell the difference.
        assert!(error_of(&get, &output.lines).is_some());
    }
}
