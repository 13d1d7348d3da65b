//! Figures: pictures of the stage at one moment of a run.

mod block;
mod run;

use std::ops::Range;

use hashslot_lab::reading::Moment;
use hashslot_lesson::format::{Inline, Markdown, Node};

use crate::{Article, Recording};
pub use block::mistakes;
pub use run::Run;

/// A longer step is not quoted in a caption. In characters.
const QUOTED_STEP_MAX: usize = 60;

/// A picture of the stage, with its caption and the steps that lead to it.
#[derive(Clone, Debug)]
pub struct Figure {
    /// The sentence under the picture.
    pub caption: Markdown,
    /// The lesson that has the run. It need not be that of the page.
    pub source: Article,
    /// The indices of the steps that are printed under the picture. The picture shows the run after
    /// `steps.end` steps, even if the range is empty.
    pub steps: Range<usize>,
    /// The reason why real servers cannot play the steps.
    pub simulated: Option<Markdown>,
}

impl Figure {
    /// A figure without printed steps, after the first `count` steps, of which `step` is the last.
    pub(crate) fn after(step: &str, source: &Article, count: usize) -> Figure {
        let text = match step.chars().count() {
            ..=QUOTED_STEP_MAX => format!("After the step {step}"),
            _ => "After the last step above".to_owned(),
        };
        let nodes = vec![Node::Paragraph(vec![Inline::Text(text.clone())])];
        let caption = Markdown { source: text, nodes };
        Figure { caption, source: source.clone(), steps: count..count, simulated: None }
    }

    /// The moment that the picture shows.
    pub fn moment(&self) -> Moment {
        Moment { page: self.source.id.clone(), steps: self.steps.end }
    }

    /// Plays the run, and returns whether the recording has the same replies to the printed steps.
    pub fn is_confirmed_by(&self, recording: &Recording) -> bool {
        let mut run = Run::new(&self.source.lesson);
        let done = run.play_to(self.steps.end);
        recording.agreement(&self.source.lesson, done, self.steps.clone()).is_some()
    }
}
