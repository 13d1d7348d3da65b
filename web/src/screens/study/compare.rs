//! The tab "What if?": this run, beside the same run with another setting.

use hashslot_analysis::{Change, Comparison, Job, Outcome, Side, SingleJob};
use hashslot_base::SimDuration;
use hashslot_message::{Message, plural};
use hashslot_view::EventDescription;
use yew::prelude::*;

use super::field::Field;
use super::form::{FormValues, SETTINGS, choice, field, form, suggesting};
use super::sheet::RunProps;
use super::work::use_study;
use crate::browser::locale::{render, render_markup, t};
use crate::widgets::clock::format_time;

#[component]
pub fn Compare(props: &RunProps) -> Html {
    let work = use_study::<SingleJob, _>(props.run.clone());
    let fields = [
        suggesting(Field::Setting, SETTINGS[0], &SETTINGS),
        field(Field::Value, "1000"),
        choice(Field::From, [("", t!("the beginning")), ("now", t!("the moment on the stage"))]),
    ];
    let (run, elapsed) = (props.run.clone(), props.elapsed);
    let read = move |values: &FormValues| {
        let at = if values.text(Field::From).is_empty() { SimDuration::ZERO } else { elapsed };
        let change =
            Change { setting: values.text(Field::Setting), value: values.text(Field::Value), at };
        Ok(SingleJob::new(Job::Compare(run.clone(), change)))
    };
    let result = match work.study().as_deref().and_then(SingleJob::outcome) {
        Some(Outcome::Compared(comparison)) => table(comparison),
        _ => work.status(),
    };
    html! {
        <>
            <p>
                { t!("Change one setting of all nodes. Both runs get the same steps at the same \
                      times, and then 30 more seconds. Timeouts are in milliseconds.") }
            </p>
            { form(&work, fields, t!("Compare"), read) }
            { result }
        </>
    }
}

fn table(Comparison { change, sides: [was, changed] }: &Comparison) -> Html {
    let (setting, value) = (&change.setting, &change.value);
    let head = |title: String, side: &Side| {
        let open = html! { <a href={format!("#{}", side.fragment)}>{ t!("Open") }</a> };
        let link = match side.untold {
            0 => open,
            later => render_markup(
                &plural!(
                    later,
                    "{open} for {count} later event",
                    "{open} for {count} later events",
                    open = ""
                ),
                &[("open", open)],
            ),
        };
        html! { <th scope="col">{ title }{ " " }{ link }</th> }
    };
    let rows = side_by_side(&was.story, &changed.story);
    if rows.is_empty() {
        return html! { <p>{ t!("Nothing happens in either run. Kill a node first.") }</p> };
    }
    let row = |(elapsed, events): Pair<'_>| {
        html! {
            <tr class={classes!((events[0] == events[1]).then_some("dim"))}>
                <td>{ format_time(elapsed) }</td>
                { for events.map(|event| html! { <td>{ event.map(render) }</td> }) }
            </tr>
        }
    };
    html! {
        <table class="sides">
            <thead>
                <tr>
                    <th scope="col">{ t!("Time") }</th>
                    { head(t!("As it was"), was) }
                    { head(t!("With {setting} {value}", setting, value), changed) }
                </tr>
            </thead>
            <tbody>{ for rows.into_iter().map(row) }</tbody>
        </table>
    }
}

/// A time, and the event of each run at that time.
type Pair<'a> = (SimDuration, [Option<&'a Message>; 2]);

/// Merges the events of both runs by time. An event that occurs in both shares a row.
fn side_by_side<'a>(left: &'a [EventDescription], right: &'a [EventDescription]) -> Vec<Pair<'a>> {
    /// The tolerance for matching events, in ms; message latencies vary randomly.
    const SAME_MS: u64 = 10;
    let mut rows: Vec<Pair<'a>> =
        left.iter().map(|entry| (entry.elapsed, [Some(entry.sentence.message()), None])).collect();
    for entry in right {
        let message = Some(entry.sentence.message());
        let is_same = |row: &&mut Pair<'a>| {
            row.1 == [message, None] && row.0.millis().abs_diff(entry.elapsed.millis()) < SAME_MS
        };
        match rows.iter_mut().find(is_same) {
            Some(row) => row.1[1] = message,
            None => rows.push((entry.elapsed, [None, message])),
        }
    }
    rows.sort_by_key(|row| row.0);
    rows
}
