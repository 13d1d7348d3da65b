//! The Messages tab: the run as a space-time diagram, with filters and one selected event.
//!
//! The list is virtualized: only the rows in view are drawn.

mod drawing;
mod scroll;

use std::rc::Rc;
use std::sync::Arc;

use hashslot_analysis::diagram::{Diagram, DiagramFilter, Topic};
use hashslot_analysis::{Job, Outcome, SingleJob};
use hashslot_base::SimDuration;
use hashslot_message::{Message, ToArg, message, plural};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::form::form;
use super::picture;
use super::sheet::RunProps;
use super::work::use_study;
use crate::browser::dom::selected_value;
use crate::browser::locale::{self, render, t, tn};
use crate::browser::media::use_is_narrow;
use drawing::Chart;
use scroll::Scroll;

#[component]
pub fn Messages(props: &RunProps) -> Html {
    let work = use_study::<SingleJob, _>(props.run.clone());
    let begun = work.clone();
    use_effect_with(props.run.clone(), move |run| {
        begun.begin(Ok(SingleJob::new(Job::Draw(run.clone()))))
    });
    match work.study().as_deref().and_then(SingleJob::outcome) {
        Some(Outcome::Drawn(diagram)) => html! {
            <Drawn diagram={diagram.clone()} elapsed={props.elapsed} on_show={&props.on_show} />
        },
        _ if work.is_working() => work.status(),
        _ => {
            let run = props.run.clone();
            let again = form(&work, [], t!("Draw the diagram"), move |_| {
                Ok(SingleJob::new(Job::Draw(run.clone())))
            });
            html! { <>{ work.status() }{ again }</> }
        }
    }
}

#[derive(Properties, PartialEq)]
struct Props {
    diagram: Arc<Diagram>,
    elapsed: SimDuration,
    on_show: Callback<SimDuration>,
}

/// The view of one diagram. A new run mounts a new instance.
#[component]
fn Drawn(Props { diagram, elapsed, on_show }: &Props) -> Html {
    let filter = use_state_eq(DiagramFilter::default);
    let chosen = use_state_eq(|| None::<u32>);
    let lane_width = if use_is_narrow() { 38 } else { 58 };
    let chart: Rc<Chart> = use_memo(((*filter).clone(), lane_width), |(filter, width)| {
        Chart::new(diagram.clone(), filter, *width)
    });
    let row = chosen.map(|place| diagram.rows()[place as usize]);
    let setter = chosen.setter();
    let on_choose = move |place| setter.set(Some(place));
    let count = event_count(chart.len(), diagram);
    html! {
        <>
            { filters(diagram, &filter) }
            <Scroll {chart} chosen={*chosen} elapsed={*elapsed} {on_choose} />
            <p class="saves chosen-event">
                <span role="status">
                    if let Some(row) = &row {
                        <b>{ render(diagram.message(row)) }</b>{ " " }
                        { t!("\u{25b2} can have caused it. \u{25bc} can follow from it. \
                              \u{25cb} is independent of it.") }
                    } else {
                        { t!("Time runs downwards. Choose an event to see what can have caused \
                              it.") }
                    }
                </span>
                if let Some(row) = row {
                    <button id="show-event" type="button"
                        onclick={on_show.reform(move |_| row.elapsed)}>
                        { t!("Show on the stage") }
                    </button>
                }
                <span id="event-count" class="dim">{ count }</span>
                { picture::buttons("#diagram", &message!("Messages")) }
            </p>
        </>
    }
}

fn event_count(shown: usize, diagram: &Diagram) -> String {
    let all = diagram.rows().len();
    let events = plural!(all, "{shown} of {count} event", "{shown} of {count} events", shown);
    match diagram.left_out() {
        0 => render(&events),
        older => tn!(
            older,
            "{events}; {count} older one is left out",
            "{events}; {count} older ones are left out",
            events
        ),
    }
}

fn filters(diagram: &Diagram, filter: &UseStateHandle<DiagramFilter>) -> Html {
    let topics = Topic::ALL.map(|(topic, name)| {
        let checked = filter.topics.contains(&topic);
        let onchange = changing(filter, move |filter, _: Event| match checked {
            true => filter.topics.retain(|&other| other != topic),
            false => filter.topics.push(topic),
        });
        let label = render(&Message::from_table(name));
        html! { <label><input type="checkbox" {name} {checked} {onchange} />{ label }</label> }
    });
    let lanes = diagram.actors().iter().enumerate().map(|(lane, actor)| {
        let name = actor.to_arg().render(locale::current());
        html! { <option value={lane.to_string()}>{ name }</option> }
    });
    let onchange = changing(filter, |filter, event: Event| {
        filter.lane = selected_value(&event).and_then(|lane| lane.parse().ok())
    });
    let oninput = changing(filter, |filter, event: InputEvent| {
        filter.words = event.target_unchecked_into::<HtmlInputElement>().value()
    });
    html! {
        <div class="sieve" role="group" aria-label={t!("Filters")}>
            { for topics }
            <select aria-label={t!("Node or client")} {onchange}>
                <option value="" selected=true>{ t!("all lanes") }</option>
                { for lanes }
            </select>
            <input type="text" size="14" aria-label={t!("Words")}
                placeholder={t!("key, slot, word")} {oninput} />
        </div>
    }
}

fn changing<E: 'static>(
    filter: &UseStateHandle<DiagramFilter>,
    change: impl Fn(&mut DiagramFilter, E) + 'static,
) -> Callback<E> {
    let filter = filter.clone();
    Callback::from(move |event| {
        let mut changed = (*filter).clone();
        change(&mut changed, event);
        filter.set(changed);
    })
}
