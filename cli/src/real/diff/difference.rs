//! Finds behaviour of a real cluster that no simulated run showed.
//!
//! The recordings are aligned step by step, and each step is compared by these rules:
//! 1. Replies: at least one simulated cluster gives exactly the same reply, now or slightly later.
//! 2. The duration of a `run until`: between the shortest and the longest simulated one, widened by
//!    half of their spread and by [`SLACK`], because a real machine has other load.
//! 3. Log lines written while time passed: each kind of real line occurs in a simulated cluster at
//!    that step or an adjacent one, and each kind that all simulated clusters write occurs in the
//!    real log. Which of several equivalent nodes writes a line is random, so it is ignored; rule 5
//!    compares each node's view.
//! 4. Numbers in a log line: within the bounds that the simulator's rules define, if any.
//! 5. Node views: at least one simulated cluster shows the same value now, slightly later, or at
//!    the previous step. A value counts as different only if it stays so for about a second, to
//!    allow for messages in flight. The effect of starting or stopping a node is compared at the
//!    next command or after time has passed, because a real start is not instant.

use std::collections::BTreeSet;

use hashslot_core::base::Span;
use hashslot_core::node::Profile;
use hashslot_core::sim::step::{Line, Step};
use serde::Serialize;

use super::bounds;
use super::recording::{END, Recording, Taken};
use super::rules::{Rule, explained_by, likely};
use super::snapshot::{Look, Place};

/// How much longer or shorter a step may take on a real machine.
const SLACK: Span = Span::from_millis(500);
/// A wait shorter than this counts as instant: polling all real nodes can take this long even if
/// the condition already holds.
const NO_TIME: Span = Span::from_millis(200);
/// How long a view must stay different to count, to allow for messages in flight.
const UNDER_WAY: Span = Span::from_millis(900);
/// Maximum number of steps between a kill and the step that reads the log lines it caused.
const KILLS_BEFORE: usize = 2;
/// Maximum number of distinct simulator results shown for one difference.
const SHOWN_MAX: usize = 3;

/// The kind of observation that differs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    Reply,
    Timing,
    Log,
    View,
}

/// An observation on the real cluster that no simulated run matched.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Difference {
    /// The zero-based index of the step.
    pub step: usize,
    /// The step's one-based line in the lesson; 0 for the final wait after the last step.
    pub line: usize,
    /// The text of the step as executed.
    pub action: String,
    pub kind: Kind,
    /// Where the difference was observed, such as a node's log or a field of a reply.
    pub place: String,
    /// The values in the simulated runs, each with the number of seeds that gave it.
    pub expected: Vec<String>,
    pub observed: String,
    /// For a log line: milliseconds since the first log line of the step.
    pub at_ms: Option<i64>,
    pub rule: &'static Rule,
    /// Whether `rule` documents this difference as expected.
    pub is_explained: bool,
}

/// A difference with its context, before a rule is assigned to it.
pub(super) struct Found<'a> {
    pub taken: &'a Taken,
    pub kind: Kind,
    pub place: String,
    pub expected: Vec<String>,
    pub observed: String,
    pub at_ms: Option<i64>,
    /// Whether a one-way partition is in effect.
    pub is_half_cut: bool,
    /// Whether a node was killed since time last passed.
    pub is_after_kill: bool,
    /// The adjacent real steps whose logs are compared together with this one.
    pub beside: Vec<&'a Taken>,
}

/// Compares the real recording with the simulated ones and returns all differences in step order.
pub fn differences(
    real: &Recording,
    simulated: &[Recording],
    profile: &Profile,
    leaves_out: &[&str],
) -> Vec<Difference> {
    let sides = Sides { real, simulated, profile, leaves_out };
    let mut all = Vec::new();
    let mut half_cut = false;
    for (index, taken) in real.steps.iter().enumerate() {
        half_cut = is_half_cut(half_cut, &taken.action);
        if taken.came.not_done.is_some() {
            continue;
        }
        let mut found = Vec::new();
        found.extend(sides.said(index));
        found.extend(sides.timing(index));
        found.extend(sides.logged(index));
        found.extend(sides.bounds(index));
        found.extend(sides.seen(index));
        for mut one in found {
            one.is_half_cut = half_cut;
            one.is_after_kill = sides.is_after_kill(index);
            let explained = explained_by(&one);
            all.push(Difference {
                step: index,
                line: taken.line,
                action: taken.action.to_string(),
                kind: one.kind,
                rule: explained.unwrap_or_else(|| likely(&one)),
                is_explained: explained.is_some(),
                place: tame(&one.place),
                expected: one.expected.iter().map(|text| tame(text)).collect(),
                observed: tame(&one.observed),
                at_ms: one.at_ms,
            });
        }
    }
    all
}

fn is_half_cut(was: bool, action: &Line) -> bool {
    use hashslot_core::sim::step::Way;
    match action {
        Line::Step(Step::Cut { way: Way::OneWay, .. }) => true,
        Line::Step(Step::Heal(_)) => false,
        _ => was,
    }
}

struct Sides<'a> {
    real: &'a Recording,
    simulated: &'a [Recording],
    profile: &'a Profile,
    /// Parts of node views that are excluded from the comparison.
    leaves_out: &'a [&'a str],
}

impl<'a> Sides<'a> {
    fn found(&self, index: usize, kind: Kind, place: &str) -> Found<'a> {
        Found {
            taken: &self.real.steps[index],
            kind,
            place: place.to_owned(),
            expected: Vec::new(),
            observed: String::new(),
            at_ms: None,
            is_half_cut: false,
            is_after_kill: false,
            beside: self.beside(index).into_iter().map(|at| &self.real.steps[at]).collect(),
        }
    }

    /// Returns step `index` of every simulated recording.
    fn peers(&self, index: usize) -> impl Iterator<Item = &'a Taken> + use<'a> {
        self.simulated.iter().filter_map(move |recording| recording.steps.get(index))
    }

    fn said(&self, index: usize) -> Option<Found<'a>> {
        let real = self.real.steps[index].came.said.first()?;
        let is_known = self.peers(index).any(|taken| taken.came.said.contains(real));
        let first = |taken: &Taken| taken.came.said.first().map(|said| shown(said));
        (!is_known).then(|| Found {
            expected: counted(self.peers(index).filter_map(first)),
            observed: shown(real),
            ..self.found(index, Kind::Reply, "the answer")
        })
    }

    fn timing(&self, index: usize) -> Option<Found<'a>> {
        let taken = &self.real.steps[index];
        let Line::Step(Step::RunUntil { .. }) = &taken.action else { return None };
        let in_vain = |taken: &Taken| taken.came.said.first().is_some_and(|said| !said.is_empty());
        let spans: Vec<u64> = self
            .peers(index)
            .filter(|taken| !in_vain(taken))
            .map(|taken| taken.came.took.micros())
            .collect();
        let (low, high) = (*spans.iter().min()?, *spans.iter().max()?);
        let slack = (high - low) / 2 + SLACK.micros();
        let took = taken.came.took.micros();
        let fits = (low.saturating_sub(slack)..=high + slack).contains(&took);
        (!fits && !in_vain(taken)).then(|| Found {
            expected: vec![format!("{} to {} ms", low / 1_000, high / 1_000)],
            observed: format!("{} ms", took / 1_000),
            ..self.found(index, Kind::Timing, "how long it took")
        })
    }

    fn logged(&self, index: usize) -> Vec<Found<'a>> {
        let taken = &self.real.steps[index];
        if !taken.lets_time_pass() || !taken.came.has_logs {
            return Vec::new();
        }
        let beside = self.beside(index);
        let expected: BTreeSet<&str> =
            beside.iter().flat_map(|&at| self.peers(at)).flat_map(Taken::kinds).collect();
        let mut found = Vec::new();
        let mut told = BTreeSet::new();
        // A simulated node may write the same line just after its recording ends.
        let is_last = index + 1 == self.real.steps.len();
        let judged_ms = if is_last { (END.millis() - SLACK.millis()) as i64 } else { i64::MAX };
        for logged in taken.came.logged.iter().filter(|logged| logged.at_ms < judged_ms) {
            if !expected.contains(&logged.kind[..]) && told.insert((logged.node, &logged.kind)) {
                found.push(Found {
                    expected: vec!["no such line".to_owned()],
                    observed: logged.text.clone(),
                    at_ms: Some(logged.at_ms),
                    ..self.found(index, Kind::Log, &format!("the log of {}", logged.node))
                });
            }
        }
        let mut always = self.peers(index).map(Taken::kinds);
        let first = always.next().unwrap_or_default();
        let always = always.fold(first, |all, one| &all & &one);
        let is_logged =
            |one: &&str| beside.iter().any(|&at| self.real.steps[at].kinds().contains(one));
        for kind in always.into_iter().filter(|one| !is_logged(one)) {
            found.push(Found {
                expected: vec![kind.to_owned()],
                observed: "no such line".to_owned(),
                ..self.found(index, Kind::Log, "the logs")
            });
        }
        found
    }

    /// Whether a node was killed between the last two steps that let time pass, or just before.
    fn is_after_kill(&self, index: usize) -> bool {
        // The first step that lets time pass reads the logs of all steps before it.
        let from = self.beside(index).first().copied().filter(|&at| at < index).unwrap_or(0);
        let steps = &self.real.steps[from.saturating_sub(KILLS_BEFORE)..=index];
        steps.iter().any(|taken| matches!(taken.action, Line::Step(Step::Kill(_))))
    }

    /// Returns step `index` and the adjacent steps that let time pass. Several conditions can
    /// become true between two polls of real nodes, so a step that took no time extends the window
    /// to the next one.
    fn beside(&self, index: usize) -> Vec<usize> {
        let taken = |at: &usize| &self.real.steps[*at];
        let timed = |at: &usize| taken(at).lets_time_pass();
        let until_time_passed = |all: &mut dyn Iterator<Item = usize>| {
            let mut near = Vec::new();
            for at in all.filter(timed) {
                near.push(at);
                if taken(&at).came.took >= NO_TIME {
                    break;
                }
            }
            near
        };
        let mut near = until_time_passed(&mut (0..index).rev());
        near.reverse();
        near.push(index);
        near.extend(until_time_passed(&mut (index + 1..self.real.steps.len())));
        near
    }

    fn bounds(&self, index: usize) -> Vec<Found<'a>> {
        let lines = self.real.steps[index].came.logged.iter();
        let beyond = lines.filter_map(|logged| {
            let wanted = bounds::broken(&logged.text, self.profile)?;
            Some(Found {
                expected: vec![wanted],
                observed: logged.text.clone(),
                at_ms: Some(logged.at_ms),
                ..self.found(index, Kind::Log, &format!("the log of {}", logged.node))
            })
        });
        beyond.collect()
    }

    fn seen(&self, index: usize) -> Vec<Found<'a>> {
        let Some(look) = self.real.steps[index].came.looks.first() else { return Vec::new() };
        if !self.is_looked_at(index) {
            return Vec::new();
        }
        let before = (0..index).rev().find(|at| self.is_looked_at(*at));
        let mut places: BTreeSet<&Place> = look.keys().collect();
        places.extend(self.always_shown(index));
        places.retain(|place| !self.leaves_out.contains(&&place.about[..]));
        let is_new = |place: &Place| before.is_none_or(|at| !self.is_odd(at, place));
        let stays = |place: &Place| self.until_time_passed(index).all(|at| self.is_odd(at, place));
        let odd = places.into_iter().filter(|place| is_new(place) && stays(place));
        odd.map(|place| Found {
            expected: counted(self.peers(index).filter_map(|taken| {
                let look = taken.came.looks.first()?;
                Some(look.get(place).cloned().unwrap_or_else(|| NOTHING.to_owned()))
            })),
            observed: look.get(place).cloned().unwrap_or_else(|| NOTHING.to_owned()),
            ..self.found(index, Kind::View, &place.to_string())
        })
        .collect()
    }

    /// Whether node views are compared after this step.
    fn is_looked_at(&self, index: usize) -> bool {
        let taken = &self.real.steps[index];
        taken.lets_time_pass() || matches!(taken.action, Line::Step(Step::Command { .. }))
    }

    /// Returns the view keys present in every snapshot of every simulated run at this step.
    fn always_shown(&self, index: usize) -> BTreeSet<&'a Place> {
        let mut looks = self.peers(index).flat_map(|taken| &taken.came.looks);
        let Some(first) = looks.next() else { return BTreeSet::new() };
        let mut always: BTreeSet<&Place> = first.keys().collect();
        for look in looks {
            always.retain(|place| look.contains_key(place));
        }
        always
    }

    /// Returns the steps from `index` until [`UNDER_WAY`] has elapsed, or to the last step.
    fn until_time_passed(&self, index: usize) -> impl Iterator<Item = usize> {
        let steps = &self.real.steps;
        let mut passed = Span::ZERO;
        let mut end = index;
        while passed < UNDER_WAY && end + 1 < steps.len() {
            end += 1;
            if steps[end].lets_time_pass() {
                passed = passed + steps[end].came.took;
            }
        }
        index..=end
    }

    /// Whether the real value at `place` matches no simulated run at this step or the previous one.
    fn is_odd(&self, index: usize, place: &Place) -> bool {
        let Some(look) = self.real.steps[index].came.looks.first() else { return false };
        let real = look.get(place);
        let before = index.checked_sub(1).into_iter().flat_map(|at| self.peers(at));
        let shows = |look: &Look| look.get(place) == real;
        let mut known = self.peers(index).chain(before);
        !known.any(|taken| taken.came.looks.iter().any(shows))
    }
}

const NOTHING: &str = "nothing";

/// Replaces control characters other than newline, so the text is safe to print to a terminal.
fn tame(text: &str) -> String {
    let shown = |c: char| if c.is_control() && c != '\n' { '\u{fffd}' } else { c };
    text.chars().map(shown).collect()
}

fn shown(said: &[String]) -> String {
    match said {
        [] => NOTHING.to_owned(),
        lines => lines.join("\n"),
    }
}

/// Returns the most frequent distinct values, each with the number of seeds that gave it.
fn counted(answers: impl Iterator<Item = String>) -> Vec<String> {
    let mut counts: Vec<(String, usize)> = Vec::new();
    let mut all = 0;
    for answer in answers {
        all += 1;
        match counts.iter_mut().find(|(known, _)| *known == answer) {
            Some((_, count)) => *count += 1,
            None => counts.push((answer, 1)),
        }
    }
    counts.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    let shown = counts.into_iter().take(SHOWN_MAX).map(|(answer, count)| match count == all {
        true => answer,
        false => format!("{answer} (with {count} of {all} seeds)"),
    });
    shown.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::real::diff::recording::Came;

    /// Whether the logs of the last step count as following a kill.
    fn ends_after_kill(lines: &[&str]) -> bool {
        let step = |line: &&str| {
            let came = Came { took: Span::from_secs(1), ..Came::default() };
            Taken { line: 1, action: Line::parse(line).unwrap(), came }
        };
        let real = Recording { steps: lines.iter().map(step).collect(), findings: Vec::new() };
        let profile = &Profile::REDIS_7_0;
        let sides = Sides { real: &real, simulated: &[], profile, leaves_out: &[] };
        sides.is_after_kill(lines.len() - 1)
    }

    #[test]
    fn a_kill_counts_until_the_logs_have_been_read() {
        let (kill, ping, run) = ("$ kill 7000", "7001> PING", "$ run 1s");
        assert!(ends_after_kill(&[kill, ping, ping, ping, run]));
        assert!(ends_after_kill(&[run, kill, ping, ping, ping, run]));
        assert!(!ends_after_kill(&[kill, ping, ping, ping, run, run]));
        assert!(!ends_after_kill(&[ping, run]));
    }
}
