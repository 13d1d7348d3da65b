//! A diagnosis as lines of text, for terminals and transcripts.

use hashslot_base::SimDuration;
use hashslot_message::{Sentence, format_ms};
use hashslot_view::{EventDescription, Reason};

use crate::{Diagnosis, Finding, Outlook, Remedy};

/// The most lines of a finding.
const LINES_MAX: usize = 7;

impl Diagnosis {
    /// Renders the diagnosis in English. A finding takes at most seven lines. The last change
    /// follows if there is no finding, or if it is about to heal and has no advice.
    pub fn lines(&self) -> Vec<String> {
        let headline = format!("{} {}", self.status.english(), self.verdict().english());
        let Some(finding) = &self.finding else {
            return [vec![headline], chain_lines(&self.last_change)].concat();
        };
        let mut lines = finding_lines(headline, finding);
        if matches!(finding.outlook, Outlook::Heals(_)) && finding.advice.is_none() {
            lines.extend(chain_lines(&self.last_change));
        }
        lines
    }

    /// The finding's problem, or the statement that there is none.
    pub fn verdict(&self) -> Sentence {
        let problem = self.finding.as_ref().map(|finding| finding.problem.clone());
        problem.unwrap_or_else(|| Sentence::new("nothing-wrong"))
    }
}

impl Outlook {
    /// Says whether the problem heals by itself; `None` if it is over.
    pub fn sentence(&self) -> Option<Sentence> {
        Some(match self {
            Outlook::Heals(after) => {
                Sentence::new("outlook-heals").with("span", format_ms(after.millis()))
            }
            Outlook::Persists(_) => Sentence::new("outlook-persists"),
            Outlook::Unknown => Sentence::new("outlook-unknown"),
            Outlook::Over => return None,
        })
    }
}

impl Remedy {
    /// Renders the actions, the loss, and a note if the remedy is untried, in English.
    pub fn english(&self) -> String {
        let untried = (!self.is_tried).then(|| Sentence::new("remedy-untried"));
        let sentences = self.actions.iter().chain(&self.loss).chain(&untried);
        sentences.map(Sentence::english).collect::<Vec<_>>().join(" ")
    }
}

/// Formats a timestamped line: `+6.310 s 7000 marks 7001 as PFAIL ...`
pub fn timed(elapsed: SimDuration, text: &str) -> String {
    let elapsed = elapsed.micros();
    format!("+{}.{:03} s {text}", elapsed / 1_000_000, elapsed / 1_000 % 1_000)
}

fn finding_lines(headline: String, finding: &Finding) -> Vec<String> {
    let facts_max = if finding.outlook == Outlook::Over { 2 } else { 1 };
    let mut lines = [vec![headline], cause_lines(&finding.causes, facts_max)].concat();
    let outlook = finding.outlook.sentence().map(|sentence| sentence.english());
    match (outlook, &finding.outlook) {
        (Some(outlook), Outlook::Persists(Some(obstacle))) => {
            lines.push(format!("{outlook} {}", obstacle.reason.english()));
            lines.extend(cause_lines(&obstacle.causes, 0));
        }
        (outlook, _) => lines.extend(outlook),
    }
    lines.extend(finding.delay.iter().map(|it| format!("It is slow: {}", it.english())));
    let advice = finding.advice.as_ref().map(|it| format!("Advice: {}", it.english()));
    let room = LINES_MAX - lines.len() - usize::from(advice.is_some());
    let remedies = ["Remedy:", "Or:"].into_iter().zip(&finding.remedies).take(room);
    lines.extend(remedies.map(|(lead, remedy)| {
        let steps: Vec<String> = remedy.steps.iter().map(|step| format!("`{step}`")).collect();
        format!("{lead} {} {}", remedy.english(), steps.join(", "))
    }));
    lines.extend(advice);
    lines
}

/// Renders up to `facts_max` facts on a line each, and then all steps on one line.
fn cause_lines(causes: &[EventDescription], facts_max: usize) -> Vec<String> {
    let (steps, facts): (Vec<_>, Vec<_>) = causes.iter().partition(|it| it.sentence.key == "step");
    let because =
        |cause: &EventDescription, text: &str| timed(cause.elapsed, &format!("because: {text}"));
    let facts_max = facts_max.max(usize::from(steps.is_empty()));
    let mut lines: Vec<String> =
        facts.iter().take(facts_max).map(|it| because(it, &it.text)).collect();
    if let Some(first) = steps.first() {
        let texts =
            steps.iter().flat_map(|step| &step.sentence.fields).map(|(_, text)| text.as_str());
        let all = Sentence::new("step").with("text", texts.collect::<Vec<_>>().join(", then "));
        lines.push(because(first, &all.english()));
    }
    lines
}

fn chain_lines(chain: &[Reason]) -> Vec<String> {
    let mut lines = Vec::new();
    for Reason { told, also, .. } in chain {
        let lead = if lines.is_empty() { "last change: " } else { "because: " };
        lines.push(timed(told.elapsed, &format!("{lead}{}", told.text)));
        lines.extend(also.iter().map(|also| format!("    with: {}", also.text)));
    }
    lines
}
