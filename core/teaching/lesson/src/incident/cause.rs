//! The multiple-choice question about an incident's root cause, asked before the debrief.

use hashslot_base::SimRng;
use hashslot_message::{Message, message};
use serde::{Deserialize, Serialize};

use crate::format::{Causes, Markdown};
use crate::{Refusal, refusal};

/// The multiple-choice question about an incident's root cause. It does not mark the true option.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CauseQuestion {
    /// Whether the incident has ended with a repair; otherwise the learner gave up.
    pub is_solved: bool,
    /// The true cause and the wrong ones, shuffled.
    pub options: Vec<Markdown>,
}

/// The learner's answer to a [`CauseQuestion`]. It does not count in the verdict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct NamedCause {
    /// The text of the chosen option; `None` if the learner skipped the question.
    pub chosen: Option<String>,
    /// The text of the true cause.
    pub right: String,
    /// Whether the learner chose the true cause.
    pub is_right: bool,
}

impl CauseQuestion {
    /// The translatable wording of the root-cause question.
    pub fn text() -> Message {
        message!("What do you think was the cause?")
    }

    /// Shuffles the options. Their order depends only on `seed` and on their texts.
    pub(super) fn new(causes: &Causes, seed: u32, is_solved: bool) -> CauseQuestion {
        let mut options = causes.wrong.clone();
        options.push(causes.right.clone());
        options.sort_by_cached_key(|option| SimRng::new(seed.into(), &option.source, 0).next_u64());
        CauseQuestion { is_solved, options }
    }

    /// Grades the 0-based `option`; `None` skips the question. Fails if there is no such option.
    pub(super) fn answer(
        &self,
        causes: &Causes,
        option: Option<usize>,
    ) -> Result<NamedCause, Refusal> {
        let missing =
            || refusal!("choose one of the {count} causes, or pass", count = self.options.len());
        let chosen = option.map(|index| self.options.get(index).ok_or_else(missing)).transpose()?;
        Ok(NamedCause {
            chosen: chosen.map(Markdown::plain_text),
            right: causes.right.plain_text(),
            is_right: chosen == Some(&causes.right),
        })
    }
}

impl NamedCause {
    /// Returns `(label, cause)` rows to display: the learner's choice if wrong, then the true
    /// cause.
    pub fn rows(&self) -> Vec<(Message, &str)> {
        match &self.chosen {
            Some(_) if self.is_right => vec![(message!("Yes, you found the cause:"), &self.right)],
            Some(chosen) => {
                vec![
                    (message!("You chose:"), chosen),
                    (message!("This time, the cause was another one:"), &self.right),
                ]
            }
            None => vec![(message!("The cause was:"), &self.right)],
        }
    }
}
