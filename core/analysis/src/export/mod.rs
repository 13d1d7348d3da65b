//! Export of a run as a lesson, transcript, diagram, log or Compose file.

mod escape;
mod events;
pub mod lesson;

use hashslot_base::Span;
use hashslot_lab::lesson::Stage;
use hashslot_sim::Session;
use serde::{Deserialize, Serialize};

use crate::Run;
use crate::deploy::compose::{self, Clients};
use crate::deploy::topology::Shape;
use crate::deploy::{NODES_MAX, Plan};

pub use escape::escape_lines;
pub use events::{Detail, Events, TooOld};

/// An export format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Format {
    /// A lesson in Markdown.
    Lesson,
    /// A redis-cli transcript.
    Transcript,
    /// A Mermaid sequence diagram.
    Mermaid,
    /// All events, as one JSON object per line.
    JsonLines,
    /// A ShiViz log with vector clocks.
    Shiviz,
    /// A Docker Compose file for the cluster as it is at this time of the run.
    Compose(Span),
}

impl Format {
    /// The suggested file name for this format.
    pub const fn file(self) -> &'static str {
        match self {
            Format::Lesson => "my-lesson.md",
            Format::Transcript => "redis-cli.txt",
            Format::Mermaid => "messages.mmd",
            Format::JsonLines => "events.jsonl",
            Format::Shiviz => "shiviz.log",
            Format::Compose(_) => "compose.yaml",
        }
    }

    pub(super) fn write(self, run: &Run) -> Result<String, String> {
        Ok(match self {
            Format::Lesson => lesson::of_run(&run.of_steps()?)?,
            Format::Transcript => all(&run.of_steps()?, Detail::News)?.transcript(),
            Format::Mermaid => all(&run.with_messages()?, Detail::News)?.mermaid(),
            Format::JsonLines => all(&run.with_messages()?, Detail::All)?.json(),
            Format::Shiviz => all(&run.with_messages()?, Detail::News)?.shiviz(),
            Format::Compose(elapsed) => {
                let mut session = run.with_facts()?;
                session.seek(session.world().origin() + elapsed);
                let shape = Shape::of(session.world())
                    .ok_or("these nodes are not a cluster at this moment")?;
                if shape.nodes.len() > NODES_MAX {
                    return Err(format!("at most {NODES_MAX} nodes can be exported"));
                }
                compose::write(&Plan::new(shape, Stage::FIRST_PORT, None, None), Clients::Host)
            }
        })
    }
}

/// Selects the events of a whole run.
fn all(session: &Session, detail: Detail) -> Result<Events<'_>, String> {
    Events::of(session, Span::ZERO..=Span::MAX, detail).map_err(|error| {
        format!("{error}: use a shorter run, or `hashslot events FILE --from {}`", error.kept_from)
    })
}
