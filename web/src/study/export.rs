//! The Export tab: saves the run, its cluster and its drawings as files.

use gloo::utils::document;
use hashslot_core::analysis::export::Format;
use hashslot_core::analysis::{Job, Outcome, SingleJob};
use yew::prelude::*;

use super::picture;
use super::sheet::RunProps;
use super::work::use_study;
use crate::files;

const PICTURES: [(&str, &str); 3] =
    [("#stage", "Stage"), ("#track", "Timeline"), (".slot-map", "Map of slots")];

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
    let formats = [
        (Format::Lesson, "Lesson", "The steps of this run and their output. Add your own text."),
        (Format::Transcript, "redis-cli", "The commands and their answers, as in a terminal."),
        (Format::Mermaid, "Mermaid", "A sequence diagram, which GitHub and many editors show."),
        (Format::JsonLines, "JSON Lines", "Every event and message, for your own programs."),
        (Format::Shiviz, "ShiViz", "A log with vector clocks."),
        (
            Format::Compose(props.elapsed),
            "Docker Compose",
            "Starts real nodes with the slots and replicas that you see now.",
        ),
    ];
    let files = formats.map(|(format, name, about)| {
        let (work, run) = (work.clone(), props.run.clone());
        let onclick = move |_| work.begin(Ok(SingleJob::new(Job::Export(run.clone(), format))));
        html! {
            <li><button type="button" name={format.file()} {onclick}>{ name }</button>{ about }</li>
        }
    });
    let is_there = |selector| matches!(document().query_selector(selector), Ok(Some(_)));
    let pictures = PICTURES.iter().filter(|it| is_there(it.0)).map(|&(selector, title)| {
        html! { <li>{ picture::buttons(selector, title) }{ title }</li> }
    });
    html! {
        <>
            <h2>{ "This run as a file" }</h2>
            <ul class="files">{ for files }</ul>
            <h2>{ "What the page shows now" }</h2>
            <ul class="files">{ for pictures }</ul>
            <p class="dim">{ "The diagrams in the other tabs have their own buttons." }</p>
            if !work.is_complete() { { work.status() } }
        </>
    }
}
