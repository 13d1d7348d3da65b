//! The tab "Find a way to lose data": random faults, until each hazard has a short run.

use hashslot_core::analysis::{
    ClusterSpec, LessonText, Property, Search, SearchFinding, SearchStrategy, Seeds,
};
use hashslot_core::node::BrokenRule;
use hashslot_core::sim::condition::Condition;
use hashslot_core::view::counted;
use yew::prelude::*;

use super::form::{FormValues, choice, cluster_fields, form, suggesting};
use super::work::use_study;
use crate::files;

const SEEDS: Seeds = Seeds { first: 1, stride: 1, count: 1_000 };

#[component]
pub fn SearchPanel() -> Html {
    let work = use_study::<Search, _>(());
    let hazards =
        Property::HAZARDS.map(|property| (property.name(), LessonText::of(property).title));
    let rules = BrokenRule::ALL.map(|(name, _)| (name, name));
    let fields = [
        choice("Look for", [("", "Everything")].into_iter().chain(hazards)),
        suggesting("Or a condition", "", &["7000 cluster fail", "7004 is master"]),
        choice("Break a rule", [("", "none")].into_iter().chain(rules)),
        choice("Try", [("", "random faults"), ("1", "each message late")]),
    ];
    let missing =
        |property| html! { <p class="dim">{ "Not found: " }{ LessonText::of(property).title }</p> };
    html! {
        <>
            <p>
                { "hashslot tries faults in many clusters. If something goes wrong, it leaves out \
                   every step that is not necessary. You get a short lesson." }
            </p>
            { form(&work, fields.into_iter().chain(cluster_fields()), "Search", read) }
            { work.status() }
            if let Some(search) = work.study() {
                <div class="tiles">{ for search.found().iter().map(tile) }</div>
                if !work.is_working() { { for search.missing().map(missing) } }
            }
        </>
    }
}

fn read(values: &FormValues) -> Result<Search, String> {
    let broken_rule = BrokenRule::named(&values.text("Break a rule"));
    let wanted = match (values.text("Or a condition").as_str(), values.text("Look for").parse()) {
        ("", Ok(property)) => vec![property],
        ("", Err(_)) if broken_rule.is_some() => vec![Property::Invariant],
        ("", Err(_)) => Property::HAZARDS.to_vec(),
        (text, _) => {
            vec![Property::Condition(Condition::parse(text).map_err(|it| it.to_string())?)]
        }
    };
    let tactic = values.number("Try").map_or(SearchStrategy::Random, SearchStrategy::Orders);
    Search::new(ClusterSpec { broken_rule, ..values.cluster_spec()? }, tactic, SEEDS, &wanted)
}

fn tile(found: &SearchFinding) -> Html {
    let (name, lesson) = (found.trouble.to_string(), found.lesson.clone());
    let (file, story) = (format!("{name}.md"), LessonText::of(found.trouble));
    let onclick = move |_| files::save(&file, &lesson);
    let size = format!(" {}, seed {}.", counted(found.faults as u64, "fault"), found.seed);
    html! {
        <article data-trouble={name}>
            <h2>{ story.title }</h2>
            <p class="dim">{ story.about }{ size }</p>
            <pre>{ found.steps.join("\n") }</pre>
            <p class="saves">
                <a href={format!("#{}", found.fragment)}>{ "Open as a lesson" }</a>
                <button type="button" {onclick}>{ "Save" }</button>
            </p>
        </article>
    }
}
