//! Hints for steps that fail a test: why a wait timed out, and which wait prevents a CLUSTERDOWN.
//!
//! Hints extend the help of diagnostics. They are never part of a step's output, so expected output
//! does not depend on them.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use hashslot_sim::condition::Condition;
use hashslot_sim::event::PacketSummary;
use hashslot_sim::step::{Line, Port, Step};
use hashslot_sim::{EventKind, Session};

use crate::format::failure::is_cluster_down;
use crate::format::{Diagnostic, Finding};
use crate::{Player, RunnerRequest, transcript};

/// More help for the diagnostics on `lines`.
pub(crate) struct Hint {
    lines: RangeInclusive<usize>,
    text: String,
}

impl Player {
    /// Returns the errors of a finished test, with what the run has shown about their causes.
    pub fn mistakes(&self, is_strict: bool) -> Vec<Diagnostic> {
        self.with_hints(self.lesson().mistakes_among(self.findings(), is_strict))
    }

    /// Extends the help of those `diagnostics` that are about a step with a hint.
    #[doc(hidden)]
    pub fn with_hints(&self, mut diagnostics: Vec<Diagnostic>) -> Vec<Diagnostic> {
        for diagnostic in &mut diagnostics {
            if let Some(hint) = self.hints.iter().find(|hint| hint.lines.contains(&diagnostic.line))
            {
                diagnostic.help = format!("{}\n{}", diagnostic.help, hint.text);
            }
        }
        diagnostics
    }

    /// Looks for a hint just after a test has handled `request`. There were `known` findings
    /// before it.
    pub(crate) fn collect_hint(&mut self, request: &RunnerRequest, known: usize) {
        let RunnerRequest::Perform { line, action } = request else { return };
        let (lines, is_down) = match self.findings().get(known) {
            Some(Finding::Output(mismatch)) => {
                let last = mismatch.expected.last().map_or(*line, |expected| expected.line);
                let is_expected = mismatch.expected.iter().any(|line| is_cluster_down(&line.text));
                (*line..=last, has_cluster_down(&mismatch.got) && !is_expected)
            }
            Some(Finding::NoOption { got, .. }) => (*line..=*line, has_cluster_down(got)),
            Some(Finding::Forbidden { option, got }) => (*option..=*option, has_cluster_down(got)),
            _ => (*line..=*line, false),
        };

        let world = self.session().world();
        let text = match (action, self.done().last()) {
            (Line::Step(Step::RunUntil { condition, .. }), _) if !world.holds(condition) => {
                Some(format!("at the end of the wait, {}", world.explain(condition)))
            }
            (_, Some(step)) if is_down => advice_to_wait(self.session(), action, step.position),
            _ => None,
        };
        self.hints.extend(text.map(|text| Hint { lines, text }));
    }
}

/// Returns the waits after which `action`, which began at the trace position `from`, gets no
/// CLUSTERDOWN; `None` if waiting does not help.
///
/// There is a wait for each node that the command reaches, since under another seed any of them
/// can be the last to serve.
fn advice_to_wait(session: &Session, action: &Line, from: usize) -> Option<String> {
    let mut trial = session.clone();
    let mut nodes = nodes_asked(&trial, from);
    loop {
        for &node in &nodes {
            trial.run_until(&Condition::ClusterOk(node), Step::WITHIN_DEFAULT).then_some(())?;
        }

        // A node that serves again can redirect to one that does not yet.
        let (from, known) = (trial.position(), nodes.len());
        let is_down = has_cluster_down(&transcript::perform(&mut trial, action));
        nodes.extend(nodes_asked(&trial, from));
        if !is_down {
            break;
        }
        if nodes.len() == known {
            return None;
        }
    }

    let wait = |&node: &Port| format!("\n$ run until {}", Condition::ClusterOk(node));
    let waits: String = nodes.iter().map(wait).collect();
    Some(format!("the cluster serves this command a little later; wait before this step:{waits}"))
}

/// Returns the running nodes to which clients other than the workload have written since `from`.
fn nodes_asked(session: &Session, from: usize) -> BTreeSet<Port> {
    let world = session.world();
    let workload = world.workload().map(|(actor, _)| actor);
    let events = session.trace().from(from).filter(|event| Some(event.id.owner) != workload);
    let asked: BTreeSet<_> = events
        .filter_map(|event| match event.kind {
            EventKind::Sent { to, what: PacketSummary::Client { .. }, .. } => to,
            _ => None,
        })
        .collect();
    let servers = world.servers().filter(|(actor, ..)| asked.contains(actor));
    servers.filter(|(.., server)| server.is_running()).map(|(_, port, _)| port).collect()
}

fn has_cluster_down(printed: &[String]) -> bool {
    printed.iter().any(|line| is_cluster_down(line))
}
