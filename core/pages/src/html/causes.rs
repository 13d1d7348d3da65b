//! The causes of an error reply, from the rules of the doctor.

use hashslot_doctor::paste::Input;
use hashslot_doctor::report::{Certainty, Finding};
use hashslot_doctor::{Paste, examine};
use maud::{Markup, html};

use super::ROOT;
use super::transcript::commands;
use crate::Site;

/// Renders the doctor's finding for each line of `errors`. Lines with equal findings share one.
pub fn causes(site: &Site, errors: &str) -> Markup {
    let mut groups: Vec<(Vec<&str>, Finding)> = Vec::new();
    for (error, finding) in errors.lines().filter_map(|error| Some((error, diagnose(error)?))) {
        match groups
            .iter_mut()
            .find(|(_, known)| (&known.cause, &known.repair) == (&finding.cause, &finding.repair))
        {
            Some((errors, _)) => errors.push(error),
            None => groups.push((vec![error], finding)),
        }
    }
    html! {
        @if site.language().is_translated() {
            p.translation-note { (t!(site, "The causes and repairs below are in English.")) }
        }
        @for (errors, finding) in &groups {
            .cause {
                @for error in errors { p { samp { (error) } } }
                (explanation(site, finding))
            }
        }
        p { a href={ (ROOT) "index.html#diagnose" } {
            (t!(site, "Paste your own error, log or CLUSTER NODES to find your cause"))
        } }
    }
}

fn diagnose(error: &str) -> Option<Finding> {
    let paste = Paste::read(&[Input { name: "", text: error }]).ok()?;
    examine(&paste).findings.into_iter().next()
}

fn explanation(site: &Site, finding: &Finding) -> Markup {
    let label = |certainty| match certainty {
        Certainty::Certain => t!(site, "The cause"),
        Certainty::Likely => t!(site, "The likely cause"),
        Certainty::Possible => t!(site, "One possible cause"),
    };
    let lang = site.language().is_translated().then_some("en");
    html! {
        dl {
            @if let Some(cause) = &finding.cause {
                dt { (label(cause.certainty)) }
                dd lang=[lang] { (finding.problem.text) " " (cause.statement.text) }
            }
            @if !finding.other_causes.is_empty() {
                dt { (t!(site, "Also possible")) }
                @for other in &finding.other_causes { dd lang=[lang] { (other.text) } }
            }
            @if let Some(repair) = &finding.repair {
                dt { (t!(site, "The repair")) }
                @for text in repair.actions.iter().chain(&repair.loss) { dd lang=[lang] { (text) } }
                dd lang=[lang] { (commands(&repair.commands)) }
            }
            @if let Some(advice) = &finding.advice {
                dt { (t!(site, "Advice")) }
                dd lang=[lang] { (advice.text) }
            }
            @if let Some(question) = &finding.question {
                dt { (t!(site, "To find out more")) }
                dd lang=[lang] { (commands(std::slice::from_ref(&question.command))) }
                dd lang=[lang] { (question.purpose) }
            }
        }
    }
}
