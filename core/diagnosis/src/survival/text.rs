//! The verdicts on losses in English, for the page and for terminals.

use hashslot_message::Sentence;

use super::{Demand, Outcome, Repair, Scope, Survival, Verdict};

/// The most machines or zones that a summary names.
const NAMED_MAX: usize = 4;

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
