//! The state of the tools that the whole page depends on: Diagnose, the editor, and the simulated
//! copy of a real cluster. Their screens keep the rest.

use std::ops::Range;
use std::rc::Rc;

use hashslot_lab::authoring::Draft;
use hashslot_report::Text;
use yew::AttrValue;

use super::Aliases;
use hashslot_web_tasks::Examination;

/// The state of Diagnose that the whole page depends on.
#[derive(Clone, Default, PartialEq)]
pub struct Doctor {
    /// The link that the text came from.
    pub link: Option<AttrValue>,
    /// The shown result; `None` while the form is shown.
    pub examination: Option<Rc<Examination>>,
}

impl Doctor {
    /// Whether there is a simulated copy for the stage.
    pub fn has_copy(&self) -> bool {
        self.examination.as_ref().is_some_and(|shown| shown.report.copy.is_some())
    }

    /// The real names of the copy's nodes.
    pub fn aliases(&self) -> Aliases {
        self.examination.as_ref().map(|shown| Aliases::of(&shown.report.nodes)).unwrap_or_default()
    }
}

/// The editor's current page.
#[derive(Clone, PartialEq)]
pub enum Editor {
    Start,
    Draft(Rc<OpenDraft>),
}

/// A draft as it was when it was opened.
#[derive(PartialEq)]
pub struct OpenDraft {
    pub id: String,
    pub draft: Draft,
    pub selection: Option<Range<usize>>,
}

/// The origin of the sandbox's cluster.
#[derive(Clone, PartialEq)]
pub struct ClusterCopy {
    pub aliases: Aliases,
    pub source: CopySource,
    /// The points in which the simulator could not reproduce the source.
    pub differences: Vec<Text>,
}

/// The cluster of which a copy was made.
#[derive(Clone, PartialEq)]
pub enum CopySource {
    Watched { time_ms: u64 },
    Diagnosed(Rc<Examination>),
}
