//! The prose of a report as messages, and its rendering in a locale.

use hashslot_message::{Locale, Message, Sentence};
use serde::{Deserialize, Serialize};

use super::{
    Answer, Cause, DeploymentReport, Disagreement, Finding, Opinion, Question, Repair, Report,
    SimulatedCopy, Statement, TimelineEntry, Traffic, Unread,
};

/// A text of a report before a front end renders it. Nodes already have their real names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Text {
    /// Translatable text: a sequence of sentences, or a single label.
    Messages(Vec<Message>),
    /// A comment among lines for a shell. It renders as one line that starts with `#`.
    Comment(Message),
    /// Text that is never translated, such as a command, a name or a value.
    Verbatim(String),
}

impl Text {
    /// Renders the text.
    pub fn render(&self, locale: &dyn Locale) -> String {
        match self {
            Text::Messages(messages) => {
                let all = messages.iter().cloned().reduce(Message::then);
                all.map(|all| all.render(locale)).unwrap_or_default()
            }
            // A line break in a name would end the comment.
            Text::Comment(message) => {
                format!("# {}", message.render(locale).replace(char::is_control, "?"))
            }
            Text::Verbatim(text) => text.clone(),
        }
    }
}

impl From<Message> for Text {
    fn from(message: Message) -> Text {
        Text::Messages(vec![message])
    }
}

impl FromIterator<Message> for Text {
    fn from_iter<I: IntoIterator<Item = Message>>(messages: I) -> Text {
        Text::Messages(messages.into_iter().collect())
    }
}

impl From<Sentence> for Statement<Text> {
    fn from(sentence: Sentence) -> Statement<Text> {
        Statement { kind: sentence.key.clone(), text: Message::from(sentence).into() }
    }
}

impl Report<Text> {
    /// Renders every text of the report.
    pub fn render(&self, locale: &dyn Locale) -> Report {
        let copy = self.copy.as_ref().map(|copy| SimulatedCopy {
            lesson: copy.lesson.clone(),
            differences: render_all(&copy.differences, locale),
        });
        Report {
            outcome: self.outcome,
            parts: self.parts.clone(),
            nodes: self.nodes.clone(),
            disagreements: self.disagreements.iter().map(|point| point.render(locale)).collect(),
            findings: self.findings.iter().map(|finding| finding.render(locale)).collect(),
            timeline: self.timeline.iter().map(|entry| entry.render(locale)).collect(),
            copy,
            questions: self.questions.iter().map(|question| question.render(locale)).collect(),
            unexplained: self.unexplained.clone(),
            shown: render_all(&self.shown, locale),
            deployment: self.deployment.as_ref().map(|played| played.render(locale)),
            recording: self.recording.clone(),
        }
    }
}

impl DeploymentReport<Text> {
    fn render(&self, locale: &dyn Locale) -> DeploymentReport {
        let answer = |answer: &Answer<Text>| Answer {
            trial: answer.trial,
            verdict: answer.verdict,
            text: answer.text.render(locale),
        };
        let unread = |unread: &Unread<Text>| Unread {
            text: unread.text.render(locale),
            quote: unread.quote.clone(),
        };
        DeploymentReport {
            answers: self.answers.iter().map(answer).collect(),
            unread: self.unread.iter().map(unread).collect(),
        }
    }
}

impl Finding<Text> {
    /// Renders every text of the finding.
    pub fn render(&self, locale: &dyn Locale) -> Finding {
        let statement = |statement: &Statement<Text>| Statement {
            kind: statement.kind.clone(),
            text: statement.text.render(locale),
        };
        let cause = |cause: &Cause<Text>| Cause {
            statement: statement(&cause.statement),
            certainty: cause.certainty,
        };
        let repair = |repair: &Repair<Text>| Repair {
            actions: render_all(&repair.actions, locale),
            commands: render_all(&repair.commands, locale),
            is_tried: repair.is_tried,
            loss: repair.loss.as_ref().map(|loss| loss.render(locale)),
            steps: repair.steps.clone(),
            changes: repair.changes.clone(),
        };
        Finding {
            severity: self.severity,
            problem: statement(&self.problem),
            evidence: self.evidence.clone(),
            cause: self.cause.as_ref().map(cause),
            other_causes: self.other_causes.iter().map(statement).collect(),
            lesson: self.lesson.clone(),
            repair: self.repair.as_ref().map(repair),
            advice: self.advice.as_ref().map(statement),
            question: self.question.as_ref().map(|question| question.render(locale)),
            traffic: self.traffic.as_ref().map(|traffic| traffic.render(locale)),
        }
    }
}

impl Traffic<Text> {
    fn render(&self, locale: &dyn Locale) -> Traffic {
        Traffic {
            kinds: self.kinds.clone(),
            requests: self.requests,
            library: self.library.clone(),
            patterns: self.patterns.clone(),
            keys: self.keys.clone(),
            plain_client: self.plain_client.render(locale),
            cluster_client: self.cluster_client.render(locale),
            price: self.price.as_ref().map(|price| price.render(locale)),
            shares: self.shares,
        }
    }
}

impl Question<Text> {
    /// Renders the question's `purpose` in `locale`.
    pub fn render(&self, locale: &dyn Locale) -> Question {
        Question { purpose: self.purpose.render(locale), command: self.command.clone() }
    }
}

impl Disagreement<Text> {
    /// Renders the subject and the values.
    pub fn render(&self, locale: &dyn Locale) -> Disagreement {
        let opinion = |opinion: &Opinion<Text>| Opinion {
            value: opinion.value.render(locale),
            nodes: opinion.nodes.clone(),
        };
        let opinions = self.opinions.iter().map(opinion).collect();
        Disagreement { subject: self.subject.render(locale), opinions }
    }
}

impl TimelineEntry<Text> {
    /// Renders the source and the event.
    pub fn render(&self, locale: &dyn Locale) -> TimelineEntry {
        TimelineEntry {
            time: self.time.clone(),
            source: self.source.render(locale),
            text: self.text.render(locale),
            count: self.count,
            quote: self.quote.clone(),
        }
    }
}

fn render_all(texts: &[Text], locale: &dyn Locale) -> Vec<String> {
    texts.iter().map(|text| text.render(locale)).collect()
}
