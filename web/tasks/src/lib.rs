//! The messages between the page and its task workers. The two are separate wasm modules, so that
//! a student does not download the tools. The encoding is `postcard`.

mod examination;

use hashslot_analysis::Job;
use hashslot_lab::authoring;
use serde::{Deserialize, Serialize};

pub use examination::{Examination, Links, Text};

/// A message to a task worker. The reply is a `Result` with a message for the user as its error.
#[derive(Serialize, Deserialize)]
pub enum Task {
    /// A job of a study; yields an `Outcome`.
    Study(Box<Job>),
    /// The texts of Diagnose; yields an `Examination`.
    Examine(Vec<Text>),
    /// The files of a deployment so far; yields the paths of the files that they use.
    WantedFiles(Vec<Text>),
    /// The test of a draft; yields a `Report`.
    Check(String),
    /// An action of the editor at a line; yields an `Edit`.
    Edit { text: String, line: usize, action: authoring::Action },
    /// Yields the URL fragment that opens a draft.
    Link { file: String, text: String },
}
