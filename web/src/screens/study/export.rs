//! The Export tab: saves the run, its cluster and its drawings as files.

use gloo::utils::document;
use hashslot_analysis::export::Format;
use hashslot_analysis::{Job, Outcome, SingleJob};
use hashslot_base::SimDuration;
use hashslot_message::{Message, message};
use yew::prelude::*;

use super::picture;
use super::sheet::RunProps;
use super::work::use_study;
use crate::browser::files;
use crate::browser::locale::{render, t};

/// The selector and the title of each drawing of the page.
fn drawings() -> [(&'static str, Message); 3] {
    [
        ("#stage", message!("Stage")),
        ("#track", message!("Timeline")),
        (".slot-map", message!("Map of slots")),
    ]
}

/// Each format with its name and its description. `elapsed` is the time on the stage.
fn formats(elapsed: SimDuration) -> [(Format, String, String); 6] {
    [
        (
            Format::Lesson,
            t!("Lesson"),
            t!("The steps of this run and their output. Add your own text."),
        ),
        (
            Format::Transcript,
            "redis-cli".to_owned(),
            t!("The commands and their answers, as in a terminal."),
        ),
        (
            Format::Mermaid,
            "Mermaid".to_owned(),
            t!("A sequence diagram, which GitHub and many editors show."),
        ),
        (
            Format::JsonLines,
            "JSON Lines".to_owned(),
            t!("Every event and message, for your own programs."),
        ),
        (Format::Shiviz, "ShiViz".to_owned(), t!("A log with vector clocks.")),
        (
            Format::Compose(elapsed),
            "Docker Compose".to_owned(),
            t!("Starts real nodes with the slots and replicas that you see now."),
        ),
    ]
}

#[component]
pub fn Export(props: &RunProps) -> Html {
    let work = use_study::<SingleJob, _>(props.run.clone());
    let done = work.clone();
    use_effect_with(work.is_complete(), move |_| {
        if let Some(Outcome::Exported(format, text)) =
            done.study().as_deref().and_then(SingleJob::outcome)
        {
            files::save(format.file(), text);
        }
    });
    let files = formats(props.elapsed).map(|(format, name, about)| {
        let (work, run) = (work.clone(), props.run.clone());
        let onclick = move |_| work.begin(Ok(SingleJob::new(Job::Export(run.clone(), format))));
        html! {
            <li><button type="button" name={format.file()} {onclick}>{ name }</button>{ about }</li>
        }
    });
    let is_there = |selector: &str| matches!(document().query_selector(selector), Ok(Some(_)));
    let pictures = drawings().into_iter().filter(|(selector, _)| is_there(selector)).map(
        |(selector, title)| {
            html! { <li>{ picture::buttons(selector, &title) }{ render(&title) }</li> }
        },
    );
    html! {
        <>
            <h2>{ t!("This run as a file") }</h2>
            <ul class="files">{ for files }</ul>
            <h2>{ t!("What the page shows now") }</h2>
            <ul class="files">{ for pictures }</ul>
            <p class="dim">{ t!("The diagrams in the other tabs have their own buttons.") }</p>
            if !work.is_complete() { { work.status() } }
        </>
    }
}
