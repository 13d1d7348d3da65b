//! The requests of the page and the responses of the CLI. No request carries a command.

use hashslot_base::SimDuration;
use hashslot_message::Message;
use serde::{Deserialize, Serialize};

use crate::{Diagnosis, Frame};

/// A request of the page. `at_ms` selects the last moment up to that time; `None` is the present.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Request {
    /// Asks for the view of a moment.
    View { at_ms: Option<u64> },
    /// Asks for the problems and the simulated copy of a moment.
    Diagnose { at_ms: Option<u64> },
    /// Plays the next step of a replay if its number is `step`, so a repeated request is harmless.
    Next { step: u32 },
    /// Ends a replay.
    End,
}

/// The response to a [`Request`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Response {
    /// The response to `View`, `Next` and `End`.
    View(Box<View>),
    /// The response to `Diagnose`.
    Diagnosis(Box<Diagnosis>),
    /// The reason why the request cannot be served.
    Refused(Message),
}

/// The content of the page.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct View {
    /// The CLI's clock in Unix milliseconds, which gives the age of the frame.
    pub now_ms: u64,
    /// The requested moment; `None` before the first poll.
    pub frame: Option<Frame>,
    /// The lesson of `replay --open`; `None` for `watch`.
    pub replay: Option<Replay>,
}

/// The progress of a lesson on real nodes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Replay {
    /// The lesson's title, in English.
    pub title: String,
    /// The lesson up to its next step.
    pub items: Vec<Item>,
    /// The number of steps that have been played.
    pub steps_done: u32,
    /// The number of steps in the plan.
    pub steps: u32,
    /// The current activity.
    pub phase: Phase,
}

/// A part of a replayed lesson.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Item {
    /// Prose, as English Markdown.
    Text(String),
    /// A step with its results.
    Step(PlayedStep),
    /// A remark of hashslot, such as the result of the comparison.
    Note(Message),
}

/// A step that the real and the simulated cluster have played.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PlayedStep {
    /// The step as the lesson has it.
    pub line: String,
    /// The result on the real nodes.
    pub real: Output,
    /// The result in the simulator.
    pub simulated: Output,
    /// The comparison of the two results.
    pub verdict: Verdict,
}

/// The result of a step.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Output {
    /// The printed lines; empty for a step that prints nothing.
    Lines(Vec<String>),
    /// The shortest and the longest duration of a wait, over all runs.
    Took { least: SimDuration, most: SimDuration },
}

/// The comparison of a real result with the simulated one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// The results agree.
    Same,
    /// The results differ.
    Different,
    /// The step has no result that can be compared.
    NotCompared,
    /// The real nodes could not play the step.
    Failed,
}

/// The current activity of a [`Replay`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Phase {
    /// The nodes and the simulated runs are being prepared.
    Starting,
    /// The step `line` waits for a [`Request::Next`] with the number `step`.
    Waiting { step: u32, line: String },
    /// The step `line` is being played.
    Running { line: String },
    /// All steps are played, and the nodes still run.
    Played,
    /// The changes are being undone.
    Ending,
    /// The replay is over, with this `summary`. The CLI exits.
    Ended { summary: Vec<Message> },
}
