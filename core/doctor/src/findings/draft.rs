//! A finding whose sentences and steps still name nodes by their ports in the copy.

use hashslot_base::SlotSet;
use hashslot_message::Sentence;

use crate::case::Case;
use crate::copy::layout::port;
use crate::copy::migrations::Migration;
use crate::paste::Quote;
use crate::report::Severity;

/// A finding in terms of the copy.
pub struct Draft {
    pub severity: Severity,
    pub problem: Sentence,
    /// The node whose view shows the problem.
    pub subject: usize,
    /// The nodes that the problem is about, the main one first.
    pub nodes: Vec<usize>,
    /// Further nodes with the same problem.
    pub others: Vec<usize>,
    /// The slots that the problem is about.
    pub slots: SlotSet,
    /// Evidence other than the entries of `nodes`.
    pub quotes: Vec<Quote>,
    pub cause: Option<Sentence>,
    pub plan: Option<Plan>,
    pub advice: Option<Sentence>,
}

/// A repair in terms of the copy.
pub struct Plan {
    pub actions: Vec<Sentence>,
    pub steps: Vec<String>,
    /// Whether the steps have healed the copy.
    pub is_tried: bool,
    /// The moves that the plan consists of, if any. Their steps name only the sample keys.
    pub migrations: Vec<Migration>,
}

/// Problems of one topic can be the same problem.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Topic {
    Reachability,
    Ownership,
    Migration,
    Other,
}

impl Draft {
    pub fn new(severity: Severity, problem: Sentence, subject: usize, nodes: Vec<usize>) -> Draft {
        Draft {
            severity,
            problem,
            subject,
            nodes,
            others: Vec::new(),
            slots: SlotSet::EMPTY,
            quotes: Vec::new(),
            cause: None,
            plan: None,
            advice: None,
        }
    }

    fn topic(&self) -> Topic {
        match self.problem.key.as_str() {
            "problem-unassigned" | "problem-disowned" | "problem-superseded" => Topic::Ownership,
            "problem-slot-open" => Topic::Migration,
            "problem-handshake" | "problem-separate" => Topic::Other,
            _ if self.severity == Severity::Risk => Topic::Other,
            _ => Topic::Reachability,
        }
    }

    /// Takes from the same problem in the tables what the trials on the copy have not found.
    pub fn complete_with(&mut self, other: Draft) {
        if self.problem.key != other.problem.key || self.nodes.first() != other.nodes.first() {
            return;
        }
        let heals = self.cause.take_if(|it| it.key == "outlook-heals" && other.cause.is_some());
        self.cause = self.cause.take().or(other.cause);
        self.plan = self.plan.take().or(other.plan.filter(|_| heals.is_none()));
        self.advice = heals.or(self.advice.take()).or(other.advice.filter(|_| self.plan.is_none()));
    }

    /// Whether `later` is the same problem, or follows from this one.
    pub fn covers(&self, later: &Draft) -> bool {
        let is_about = |node: &usize| self.nodes.contains(node) || self.others.contains(node);
        self.topic() == later.topic()
            && match self.topic() {
                Topic::Reachability if self.problem.key == "problem-minority" => {
                    later.problem.key != "problem-old-id"
                }
                Topic::Reachability => later.nodes.first().is_some_and(is_about),
                Topic::Ownership => !self.slots.common_with(&later.slots).is_empty(),
                Topic::Migration => true,
                Topic::Other => false,
            }
    }
}

/// Starts a sentence about two members.
pub fn about(key: &str, node: usize, peer: usize) -> Sentence {
    Sentence::new(key).with("node", port(node)).with("peer", port(peer))
}

/// The value of a sentence's field.
pub fn field<'a>(sentence: &'a Sentence, name: &str) -> Option<&'a str> {
    sentence.fields.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str())
}

/// The members that a field of a sentence names.
pub fn nodes_in(case: &Case, sentence: &Sentence, name: &str) -> Vec<usize> {
    let words = field(sentence, name).unwrap_or_default().split([' ', ',']);
    words.filter_map(|word| case.layout.index_at(word.parse().ok()?)).collect()
}
