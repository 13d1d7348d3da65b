//! Diagnosis of a real cluster from the text that its nodes and tools print.
//!
//! 1. [`paste`] reads the text into tables of nodes, INFO fields, settings, log entries and errors.
//! 2. `copy` rebuilds the cluster in the simulator. There the rules of Why find the problems and
//!    try the repairs, which `findings` restates for the real cluster. [`capture`] writes the same
//!    copy as a lesson.
//! 3. `symptoms` recognises the problems that logs, settings and errors state directly.
//!
//! The result is a [`Report`]. Addresses in the text are only values: nothing connects to them.

#![warn(missing_docs)]

pub mod capture;
mod case;
mod copy;
mod disagreements;
mod findings;
mod nodes;
pub mod paste;
mod release;
pub mod report;
mod symptoms;

pub use paste::{Paste, ReadError};
pub use release::Release;
pub use report::Report;

use case::Case;
use hashslot_message::English;

/// Diagnoses the cluster that `paste` describes.
pub fn examine(paste: &Paste) -> Report {
    let mut report = Report { parts: paste.parts.clone(), ..Report::default() };
    let evidence = symptoms::Evidence::read(paste);
    let mut symptoms = symptoms::findings(&evidence);
    if let Some(case) = Case::new(paste) {
        report.nodes = nodes::list(&case);
        let points = disagreements::list(&case.layout, &case.names);
        report.disagreements = points.iter().map(|point| point.render(&English)).collect();
        report.copy = case.simulated_copy().map(|copy| report::SimulatedCopy {
            lesson: copy.lesson,
            differences: copy.differences.iter().map(|text| text.render(&English)).collect(),
        });
        (report.findings, report.questions) = findings::find(&case);
        // The tables show that the cluster has recovered. The timeline still has these events.
        if case.is_live() && !report.has_fault() {
            symptoms.retain(|symptom| !findings::is_routine(symptom));
        }
    }
    report.findings = findings::merge(report.findings, symptoms);
    report.timeline =
        symptoms::timeline(&evidence).iter().map(|entry| entry.render(&English)).collect();
    report
}
