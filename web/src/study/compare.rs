//! The tab "What if?": this run, beside the same run with another setting.

use hashslot_core::analysis::{Change, Comparison, Job, Outcome, Side, SingleJob};
use hashslot_core::base::SimDuration;
use hashslot_core::view::EventDescription;
use yew::prelude::*;

use super::form::{FormValues, SETTINGS, choice, field, form, suggesting};
use super::sheet::RunProps;
use super::work::use_study;
use crate::components::format_time;

#[component]
pub fn Compare(props: &RunProps) -> Html {
    let work = use_study::<SingleJob, _>(props.run.clone());
    let fields = [
        suggesting("Setting", SETTINGS[0], &SETTINGS),
        field("Value", "1000"),
        choice("From", [("", "the beginning"), ("now", "the moment on the stage")]),
    ];
    let (run, elapsed) = (props.run.clone(), props.elapsed);
    let read = move |values: &FormValues| {
        let at = if values.text("From").is_empty() { SimDuration::ZERO } else { elapsed };
        let change = Change { setting: values.text("Setting"), value: values.text("Value"), at };
        Ok(SingleJob::new(Job::Compare(run.clone(), change)))
    };
    let result = match work.study().as_deref().and_then(SingleJob::outcome) {
        Some(Outcome::Compared(comparison)) => table(comparison),
        _ => work.status(),
    };
    html! {
        <>
            <p>
                { "Change one setting of all nodes. Both runs get the same steps at the same \
                   times, and then 30 more seconds. Timeouts are in milliseconds." }
            </p>
            { form(&work, fields, "Compare", read) }
            { result }
        </>
    }
}

fn table(Comparison { change, sides: [was, changed] }: &Comparison) -> Html {
    let head = |title: String, side: &Side| {
        html! {
            <th scope="col">
                { title }{ " " }<a href={format!("#{}", side.fragment)}>{ "Open" }</a>
                if side.untold > 0 { { format!(" for {} later events", side.untold) } }
            </th>
        }
    };
    let rows = side_by_side(&was.story, &changed.story);
    if rows.is_empty() {
        return html! { <p>{ "Nothing happens in either run. Kill a node first." }</p> };
    }
    let row = |(elapsed, texts): Pair<'_>| {
        html! {
            <tr class={classes!((texts[0] == texts[1]).then_some("dim"))}>
                <td>{ format_time(elapsed) }</td>
                { for texts.map(|text| html! { <td>{ text }</td> }) }
            </tr>
        }
    };
    html! {
        <table class="sides">
            <thead>
                <tr>
                    <th scope="col">{ "Time" }</th>
                    { head("As it was".to_owned(), was) }
                    { head(format!("With {} {}", change.setting, change.value), changed) }
                </tr>
            </thead>
            <tbody>{ for rows.into_iter().map(row) }</tbody>
        </table>
    }
}

/// A time, and the event text of each run at that time.
type Pair<'a> = (SimDuration, [&'a str; 2]);

/// Merges the events of both runs by time. An event that occurs in both shares a row.
fn side_by_side<'a>(left: &'a [EventDescription], right: &'a [EventDescription]) -> Vec<Pair<'a>> {
    /// The tolerance for matching events, in ms; message latencies vary randomly.
    const SAME_MS: u64 = 10;
    let mut rows: Vec<Pair<'a>> =
        left.iter().map(|entry| (entry.elapsed, [&entry.text, ""])).collect();
    for entry in right {
        let is_same = |row: &&mut Pair<'a>| {
            row.1 == [&entry.text, ""] && row.0.millis().abs_diff(entry.elapsed.millis()) < SAME_MS
        };
        match rows.iter_mut().find(is_same) {
            Some(row) => row.1[1] = &entry.text,
            None => rows.push((entry.elapsed, ["", &entry.text])),
        }
    }
    rows.sort_by_key(|row| row.0);
    rows
}
