//! Figures: pictures of the stage at one moment of a run, and sequences of its events.

mod block;
pub mod live;
mod moments;
mod run;
mod sight;

use std::ops::Range;

use hashslot_lab::reading::Moment;
use hashslot_lesson::format::{Inline, Markdown, Node};

use crate::{Article, Recording};
pub use block::mistakes;
pub use moments::{MomentRun, ShownMoment};
pub use run::Run;
pub use sight::warnings as sight_warnings;

/// A longer step is not quoted in a caption. In characters.
const QUOTED_STEP_MAX: usize = 60;

/// A picture of the stage or a sequence, with its caption and the steps that lead to it.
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
    /// The point of the figure, at the bottom of the picture.
    pub(crate) conclusion: Option<Markdown>,
    /// `None` for a picture of the stage.
    pub(crate) sequence: Option<Box<hashslot_lesson::format::sequence::Options>>,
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
        let (source, steps) = (source.clone(), count..count);
        Figure { caption, source, steps, simulated: None, conclusion: None, sequence: None }
    }

    /// The author's texts, which are translated.
    pub fn texts(&self) -> impl Iterator<Item = &Markdown> {
        let notes = self.sequence.iter().flat_map(|options| options.texts());
        [&self.caption].into_iter().chain(&self.simulated).chain(notes).chain(&self.conclusion)
    }

    /// The moment that the picture shows.
    pub fn moment(&self) -> Moment {
        let checksum = self.source.link_checksum();
        Moment { page: self.source.id.clone(), steps: self.steps.end, checksum }
    }

    /// Plays the run, and returns whether the recording has the same replies to the printed steps.
    pub fn is_confirmed_by(&self, recording: &Recording) -> bool {
        let mut run = Run::new(&self.source.lesson);
        let done = run.play_to(self.steps.end);
        recording.agreement(&self.source.lesson, done, self.steps.clone()).is_some()
    }
}
