//! The verdicts on losses in English, for the page and for terminals.

use super::{Demand, Outcome, Repair, Scope, Survival, Verdict};
use crate::view::{Sentence, TemplateTable};

/// The most machines or zones that a summary names.
const NAMED_MAX: usize = 4;

pub const TEMPLATES: TemplateTable = &[
    ("survival-add-masters", "A failover needs a majority of the masters. Use at least three."),
    ("survival-add-replicas", "Give every master a replica on another machine."),
    ("survival-add-sentinels", "Add three Sentinels, or promote a replica by hand after a loss."),
    ("survival-all", "This cluster survives the loss of {what}."),
    ("survival-ask-why", "Play this loss. Then ask why the replica is in its state."),
    ("survival-behind", "{node} takes over, but it has missed writes of {peer}."),
    ("survival-failover", "{node} would take over within {span}."),
    ("survival-idle", "No master is lost."),
    ("survival-loses-data", "This cluster loses data if it loses {what}."),
    (
        "survival-more-replicas",
        "Give every master more replicas than min-replicas-to-write asks for.",
    ),
    ("survival-no-copy", "{node} and every copy of its data ({peer}) are lost together."),
    ("survival-no-failover", "No replica takes over from {node}."),
    ("survival-no-majority", "{lost} of {all} masters would be gone, so no majority is left."),
    ("survival-no-quorum", "{lost} of {all} Sentinels would be gone, so too few are left to vote."),
    ("survival-no-replica", "No replica has a copy of the data of {node}."),
    ("survival-no-sentinel", "Without Sentinel, no replica takes over by itself."),
    (
        "survival-not-working",
        "This cluster does not serve all keys now. Let it recover, or ask why it does not.",
    ),
    (
        "survival-spread-nodes",
        "Spread the nodes over three or more {scope}s, with fewer than half of the masters in \
         each.",
    ),
    (
        "survival-spread-sentinels",
        "Spread the servers and the Sentinels over three or more {scope}s.",
    ),
    ("survival-stops", "This cluster does not survive the loss of {what}."),
    ("survival-too-few-replicas", "{node} would refuse writes, because of min-replicas-to-write."),
    (
        "survival-too-large",
        "Losses are tried only with up to {nodes} nodes, and a node timeout of up to 2 minutes.",
    ),
];

impl Survival {
    /// Names the worst loss, or else the losses that the cluster survives.
    pub fn headline(&self) -> Sentence {
        let (key, what) = match self.worst() {
            Some(it) if it.outcome == Outcome::LosesData => ("survival-loses-data", it.subject()),
            Some(it) => ("survival-stops", it.subject()),
            None => ("survival-all", self.survived().join(" or ")),
        };
        Sentence::new(key).with("what", what)
    }

    /// Summarises the losses that the cluster survives: `any one machine`, `zone b`.
    pub fn survived(&self) -> Vec<String> {
        let mut parts = Vec::new();
        for scope in Scope::ALL {
            let all = self.verdicts.iter().filter(|it| it.scope == scope);
            let (good, bad): (Vec<_>, Vec<_>) = all.partition(|it| it.outcome == Outcome::Survives);
            match (good.len(), bad.len()) {
                (0, _) => {}
                (_, 0) => parts.push(Demand { scope, name: None }.to_string()),
                (..=NAMED_MAX, _) => parts.extend(good.iter().map(|it| it.subject())),
                (count, rest) => {
                    parts.push(format!("{count} of {} {}s", count + rest, scope.name()))
                }
            }
        }
        if parts.len() > 1 && parts[1] == "any one machine" && parts[0] == "any one node" {
            parts.remove(0);
        }
        parts
    }

    /// Renders the headline, a line for each verdict, and the repair.
    pub fn lines(&self) -> Vec<String> {
        let width = self.verdicts.iter().map(|it| it.subject().len()).max().unwrap_or(0);
        let row = |it: &Verdict| {
            format!("{:width$}  {:10}  {}", it.subject(), it.outcome.name(), it.reason.english())
        };
        let mut lines = vec![self.headline().english()];
        lines.extend(self.verdicts.iter().map(row));
        if let Some(repair) = &self.repair {
            let steps: Vec<String> = repair.steps.iter().map(|step| format!("`{step}`")).collect();
            lines.push(format!("Repair: {}", steps.join(", ")));
            lines.extend(repair.caveat());
        }
        lines.extend(self.advice.iter().map(|it| format!("Advice: {}", it.english())));
        lines
    }
}

impl Repair {
    /// The commands, without the waits.
    pub fn commands(&self) -> impl Iterator<Item = &str> {
        self.steps.iter().map(String::as_str).filter(|step| !step.starts_with('$'))
    }

    /// Names the losses that the repair does not help against, and its risk.
    pub fn caveat(&self) -> Option<String> {
        const RISK: &str =
            "If a master fails before its new replica has a copy, its keys can be lost.";
        let names = self.unsolved.join(", ");
        let unsolved =
            (!names.is_empty()).then(|| format!("Even then, it does not survive: {names}."));
        let parts: Vec<&str> =
            unsolved.as_deref().into_iter().chain(self.moves_replicas.then_some(RISK)).collect();
        (!parts.is_empty()).then(|| parts.join(" "))
    }
}

impl Verdict {
    /// What is lost: `zone a`, `machine m1`, `node 7000`.
    pub fn subject(&self) -> String {
        format!("{} {}", self.scope.name(), self.name)
    }
}

impl Outcome {
    /// The outcome in one or two words.
    pub const fn name(self) -> &'static str {
        match self {
            Outcome::LosesData => "loses data",
            Outcome::Stops => "stops",
            Outcome::Survives => "survives",
        }
    }
}
