//! Renders a node's diagnosis as lines of text, for terminals and transcripts.

use hashslot_base::SimDuration;
use hashslot_message::{Arg, English, Locale, Message, Sentence, message, sentence};
use hashslot_view::{EventCategory, EventDescription, Reason, shortened};

use super::{Diagnosis, Experiment, Finding, Lead, Obstacle, Outlook, Remedy};
use crate::command;

/// The maximum number of output lines for one finding, without its earlier obstacles.
const LINES_MAX: usize = 7;
/// The maximum number of contributing events that get a line each.
const NAMED_CAUSES_MAX: usize = 3;
/// The most characters of a remedy's step. A MIGRATE with a full batch of short keys fits.
const REMEDY_STEP_CHARS_MAX: usize = 4_000;
/// The kinds of problems that say nothing about the asked node itself.
const ABOUT_REQUESTS: [&str; 2] = ["problem-writes-lost", "problem-requests-failed"];
/// The kind of problem that says nothing about the present.
const ABOUT_A_RISK: &str = "problem-two-masters";
const ABOUT_A_LONE_NODE: &str = "problem-alone";

impl Diagnosis {
    /// Renders the diagnosis in English. A design comes first, then the lead, and the experiment
    /// follows the headline. A finding takes at most six more lines, and two for each earlier
    /// obstacle. The causes of the node's last state change follow if there is no finding, only one
    /// about requests or a risk, or one that heals by itself and has no advice. They are left out
    /// if the finding has named them all, or is a failed command.
    pub fn lines(&self) -> Vec<String> {
        self.lines_in(&English)
    }

    /// Like [`Diagnosis::lines`], in any locale.
    pub fn lines_in(&self, locale: &dyn Locale) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some(design) = &self.design {
            lines.push(design.sentence.render(locale));
            lines.extend(course_line(design, locale));
        }
        let Some(lead) = &self.lead else {
            lines.extend(self.lines_of_state(locale));
            return lines;
        };

        // The state of a failed command begins with its lead.
        let mut rest = if lead.is_whole { Vec::new() } else { self.lines_of_state(locale) };
        if !self.is_about_command() {
            rest.insert(0, lead.sentence.render(locale));
        }
        rest.splice(1..1, course_line(lead, locale).filter(|line| !lines.contains(line)));
        [lines, rest].concat()
    }

    /// Renders the findings, and the state and history of the node.
    fn lines_of_state(&self, locale: &dyn Locale) -> Vec<String> {
        let headline = match self.is_about_command() {
            true => self.summary(),
            false => self.status.message().clone().then(self.summary()),
        };
        let mut lines = vec![headline.render(locale)];
        lines.extend(self.beliefs.as_ref().map(|beliefs| beliefs.render(locale)));
        let mut evidence: Vec<String> =
            self.evidence().iter().map(|it| it.render(locale)).collect();
        if !self.is_about_command() {
            lines.append(&mut evidence);
        }
        let main: Vec<String> =
            self.finding.iter().flat_map(|finding| finding_lines(finding, locale)).collect();
        lines.extend_from_slice(&main);
        lines.extend(self.other_summary().map(|other| other.render(locale)));
        lines.append(&mut evidence);
        lines.extend(self.other_finding.iter().flat_map(|other| finding_lines(other, locale)));
        for found in &self.client_findings {
            lines.push(found.client_message().render(locale));
            lines.extend(finding_lines(found, locale));
        }
        let is_passing = |finding: &Finding| {
            matches!(finding.outlook, Outlook::Heals(_)) && finding.advice.is_none()
        };
        let is_about_requests = |finding: &Finding| {
            self.other_finding.is_none() && ABOUT_REQUESTS.contains(&finding.problem.key.as_str())
        };
        let leaves_room = |found: &Finding| {
            is_passing(found) || is_about_requests(found) || found.problem.key == ABOUT_A_RISK
        };
        if self.finding.as_ref().is_none_or(leaves_room) {
            let mut chain = chain_lines(&self.last_change, locale);
            if chain.iter().skip(1).all(|line| main.contains(line)) {
                chain.truncate(1);
            }
            lines.extend(chain);
        }
        lines
    }

    /// The finding's problem, or the statement that there is none. "Nothing is wrong" needs a next
    /// failure that the shard survives, and no step that has addressed or changed the node.
    pub fn verdict(&self) -> Sentence {
        let is_safe = self.next_failure.as_ref().is_some_and(|next| next.is_risk == Some(false));
        match &self.finding {
            Some(finding) => finding.problem.clone(),
            None if self.notes.iter().any(|note| note.key == "note-own-address") => {
                sentence!("node-works", "Apart from that, no fault shows at this node now.")
            }
            None if is_safe && self.experiment.is_none() && self.client_findings.is_empty() => {
                sentence!("nothing-wrong", "Nothing is wrong here.")
            }
            None if self.design.is_some() => {
                sentence!("node-works", "Apart from the design, no fault shows at this node now.")
            }
            None => sentence!("node-works", "No fault shows at this node now."),
        }
    }

    /// The results of the experiment and of the look ahead, in the order in which they are read.
    fn evidence(&self) -> Vec<Message> {
        let experiment = self.experiment.as_ref().map(Experiment::message);
        let next_failure = self.next_failure.as_ref().map(|next| next.sentence.message().clone());
        match self.experiment.as_ref().is_some_and(|found| found.is_about_risk) {
            true => next_failure.into_iter().chain(experiment).collect(),
            false => experiment.into_iter().chain(next_failure).collect(),
        }
    }

    /// Whether the finding is a failed command. The impact and the experiment then belong to the
    /// node's own problem.
    pub fn is_about_command(&self) -> bool {
        self.finding.as_ref().is_some_and(|finding| finding.problem.key == command::PROBLEM_KEY)
    }

    /// The verdict, with the impact on clients and the notes. What the user has seen comes first.
    pub fn summary(&self) -> Message {
        let verdict = self.verdict();
        let is_verdict_first =
            self.is_about_command() || self.finding.is_some() && self.impact.is_empty();
        match is_verdict_first {
            true => joined([&verdict].into_iter().chain(&self.notes)),
            false => joined(self.impact.iter().chain(&self.notes).chain([&verdict])),
        }
    }

    /// States [`Diagnosis::other_finding`], with the impact that belongs to it.
    pub fn other_summary(&self) -> Option<Message> {
        let impact = self.impact.iter().filter(|_| self.is_about_command());
        let problem = joined(impact.chain([&self.other_finding.as_ref()?.problem]));
        Some(message!("Another problem: {problem}", problem))
    }
}

impl Finding {
    /// Whether the problem is that the node belongs to no cluster.
    pub fn is_about_lone_node(&self) -> bool {
        self.problem.key == ABOUT_A_LONE_NODE
    }

    /// States the problem as one of [`Diagnosis::client_findings`].
    pub fn client_message(&self) -> Message {
        message!("What clients saw: {problem}", problem = self.problem)
    }

    /// Says why the problem heals late; `None` if it does not.
    pub fn delay_message(&self) -> Option<Message> {
        self.delay.as_ref().map(|reason| message!("It is slow: {reason}", reason))
    }
}

impl Obstacle {
    /// Describes the obstacle as one of [`Finding::earlier_obstacles`].
    pub fn earlier_message(&self) -> Message {
        message!("An earlier obstacle: {reason}", reason = self.reason)
    }
}

impl Outlook {
    /// Says whether the problem heals by itself; `None` if it is over.
    pub fn sentence(&self) -> Option<Sentence> {
        Some(match self {
            Outlook::Heals(span) => {
                sentence!("outlook-heals", "This heals by itself in {span}.", span)
            }
            Outlook::Persists(_) => sentence!("outlook-persists", "This does not heal by itself."),
            Outlook::Chance { heals, runs, .. } => sentence!(
                "outlook-chance",
                "Whether this heals by itself is chance. With different timing, it healed in \
                 {heals} of {runs} runs.",
                heals,
                runs
            ),
            Outlook::Unknown => sentence!(
                "outlook-unknown",
                "The cluster is too large or too slow to find out whether this heals by itself."
            ),
            Outlook::Over => return None,
        })
    }

    /// For an outlook that is chance, says what has kept the problem from healing in a run.
    pub fn bad_luck(&self) -> Option<Message> {
        let Outlook::Chance { obstacle: Some(reason), .. } = self else { return None };
        Some(message!("This is how a run ended that did not heal: {reason}", reason))
    }
}

impl Remedy {
    /// Renders the repair in English: its data loss, its actions and price, and a note if it was
    /// not simulated.
    pub fn english(&self) -> String {
        self.render(&English)
    }

    /// Like [`Remedy::english`], in any locale.
    pub fn render(&self, locale: &dyn Locale) -> String {
        let untried = (!self.is_tried).then(|| {
            sentence!("remedy-untried", "This was not tried, because the cluster is too large.")
        });
        let price = self.price.map(|price| price.sentence(self.loss.is_some()));
        let sentences = self.loss.iter().chain(&self.actions).chain(&price).chain(&untried);
        sentences.map(|sentence| sentence.render(locale)).collect::<Vec<_>>().join(" ")
    }
}

fn course_line(lead: &Lead, locale: &dyn Locale) -> Option<String> {
    let name = Arg::verbatim(lead.chapter.as_deref()?);
    Some(message!("The course explains this: hashslot run {name}", name).render(locale))
}

fn joined<'a>(sentences: impl DoubleEndedIterator<Item = &'a Sentence>) -> Message {
    let messages = sentences.map(|sentence| sentence.message().clone());
    messages.rev().reduce(|rest, first| first.then(rest)).unwrap_or_default()
}

/// Formats a timestamped line: `+6.310 s 7000 marks 7001 as PFAIL ...`
pub fn timed(elapsed: SimDuration, text: &str) -> String {
    let elapsed = elapsed.micros();
    format!("+{}.{:03} s {text}", elapsed / 1_000_000, elapsed / 1_000 % 1_000)
}

/// Renders the lines below the headline.
fn finding_lines(finding: &Finding, locale: &dyn Locale) -> Vec<String> {
    let events_max = if finding.outlook == Outlook::Over { 2 } else { 1 };
    let mut lines = cause_lines(&finding.causes, events_max, locale);
    let after_causes = lines.len();
    let outlook = finding.outlook.sentence().map(|sentence| sentence.render(locale));
    match (outlook, &finding.outlook) {
        (Some(outlook), Outlook::Persists(Some(obstacle))) => {
            lines.push(format!("{outlook} {}", obstacle.reason.render(locale)));
            lines.extend(cause_lines(&obstacle.causes, 0, locale));
        }
        (outlook, _) => lines.extend(outlook),
    }
    lines.extend(finding.outlook.bad_luck().map(|reason| reason.render(locale)));
    lines.extend(finding.delay_message().map(|delay| delay.render(locale)));
    let advice = finding.advice.as_ref().map(|advice| message!("Advice: {advice}", advice));
    let room = LINES_MAX - 1 - lines.len() - usize::from(advice.is_some());
    for (index, remedy) in finding.remedies.iter().take(room.min(2)).enumerate() {
        let quote = |step: &String| format!("`{}`", shortened(step, REMEDY_STEP_CHARS_MAX));
        let steps: Vec<String> = remedy.steps.iter().map(quote).collect();
        let (actions, steps) = (remedy.render(locale), steps.join(", "));
        let line = match index {
            0 => message!("Remedy: {actions} {steps}", actions, steps),
            _ => message!("Or: {actions} {steps}", actions, steps),
        };
        lines.push(line.render(locale));
    }
    lines.extend(advice.map(|advice| advice.render(locale)));
    let earlier = finding.earlier_obstacles.iter().flat_map(|obstacle| {
        let reason = obstacle.earlier_message().render(locale);
        [reason].into_iter().chain(cause_lines(&obstacle.causes, 0, locale))
    });
    lines.splice(after_causes..after_causes, earlier);
    lines
}

/// Renders up to `events_max` events on a line each, and then all steps on one line.
fn cause_lines(causes: &[EventDescription], events_max: usize, locale: &dyn Locale) -> Vec<String> {
    let (mut events, mut steps) = (Vec::new(), Vec::new());
    for cause in causes {
        match &cause.category {
            EventCategory::Step(line) => steps.push((cause.elapsed, Message::verbatim(line))),
            _ => events.push((cause.elapsed, cause.sentence.message().clone())),
        }
    }
    events.truncate(events_max.max(usize::from(steps.is_empty())));
    let steps = steps.into_iter().reduce(|(elapsed, steps), (_, next)| {
        (elapsed, message!("{steps}, then {next}", steps, next))
    });
    let steps = steps.map(|(elapsed, text)| (elapsed, message!("You: {text}", text)));
    let because =
        |(elapsed, cause)| timed(elapsed, &message!("because: {cause}", cause).render(locale));
    events.into_iter().chain(steps).map(because).collect()
}

fn chain_lines(chain: &[Reason], locale: &dyn Locale) -> Vec<String> {
    let mut lines = Vec::new();
    for Reason { told, also, .. } in chain {
        let line = match lines.is_empty() {
            true => message!("last change: {event}", event = told.sentence),
            false => message!("because: {cause}", cause = told.sentence),
        };
        lines.push(timed(told.elapsed, &line.render(locale)));
        lines.extend(with_lines(also).iter().map(|with| format!("    {}", with.render(locale))));
    }
    lines
}

/// Names a few contributing events one by one, and counts many.
fn with_lines(also: &[EventDescription]) -> Vec<Message> {
    let is_vote = |it: &EventDescription| matches!(it.category, EventCategory::VoteReceived { .. });
    let with = |event: &EventDescription| message!("with: {event}", event = event.sentence);
    match (also.len(), also) {
        (..=NAMED_CAUSES_MAX, _) | (_, []) => also.iter().map(with).collect(),
        (count, _) if also.iter().all(is_vote) => {
            vec![message!("with: the votes of {count} masters", count)]
        }
        (count, [first, ..]) => {
            vec![
                with(first)
                    .then(message!("{count} more such events took part.", count = count - 1)),
            ]
        }
    }
}
