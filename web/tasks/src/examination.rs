//! The input and the result of Diagnose, as they travel to and from its worker.

use hashslot_report as report;
use hashslot_report::Report;
use serde::{Deserialize, Serialize};

/// The pasted text, whose name is empty, or a file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Text {
    pub name: String,
    pub text: String,
}

/// The result of an examination.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub struct Examination {
    /// The report with its messages, which the page renders in its locale.
    pub report: Report<report::Text>,
    /// `None` if the text is too long for a link.
    pub links: Option<Links>,
}

/// The text as URL fragments. Neither has a password, or more of a recording than its summary.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub struct Links {
    pub named: String,
    pub anonymous: String,
}
