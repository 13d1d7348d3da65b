//! The teacher's question: first the number of votes, then their bars, then the answer.
//!
//! The bars come later than the count so that early votes do not sway the others.

use hashslot_core::lab::class::Tally;
use hashslot_core::lesson::{Block, Predict};
use web_sys::{HtmlElement, ScrollLogicalPosition};
use yew::prelude::*;

use super::question::{Props, legend, letter, options};
use super::use_class;
use crate::components::lesson::scroll_to;
use crate::components::prediction::counter_run;
use crate::components::prose::{inline_md, prose};
use crate::components::transcript::output;
use crate::lab::{RequestKind, RunnerRequest};

#[component]
pub fn Poll(props: &Props) -> Html {
    let class = use_class();
    let wants_bars = use_state(|| false);
    let card = use_node_ref();
    use_effect_with((*wants_bars, card.clone()), |(wants_bars, card)| {
        let card = card.cast::<HtmlElement>().filter(|_| *wants_bars);
        card.inspect(|it| scroll_to(it, ScrollLogicalPosition::Nearest));
    });
    let has_bars = *wants_bars || props.verdict.is_some();
    let is_of_lesson =
        class.state.lead.place.as_ref().map(|it| &*it.lesson) == class.lesson.as_deref();
    let overview = class.state.overview.as_ref().filter(|_| is_of_lesson);
    let tally = overview.and_then(|it| it.tallies.iter().find(|it| it.block == props.index));
    let tally = tally.cloned().unwrap_or_default();
    let online = overview.map_or(0, |it| it.roster.iter().filter(|row| row.is_online).count());
    let option = |(index, text): (usize, Html)| {
        let count = tally.counts.get(index).copied().unwrap_or(0);
        let is_right = is_right(props, index);
        html! {
            <div class={classes!("option", is_right.then_some("right"))}>
                { text }
                if is_right { <span class="sign">{ "\u{2713} right" }</span> }
                if has_bars { { bar(count, tally.voters) } }
            </div>
        }
    };
    let (name, onclick) = match &props.block {
        _ if !has_bars => ("Show the votes", Callback::from(move |_| wants_bars.set(true))),
        block => (
            if matches!(block, Block::Predict(_)) {
                "Let the run decide"
            } else {
                "Show the answer"
            },
            props.on_do.reform(|_: MouseEvent| RequestKind::ChooseAll { options: Vec::new() }),
        ),
    };
    html! {
        <div class="card poll" ref={card}>
            <fieldset>
                { legend(&props.block) }
                { for options(&props.block).into_iter().enumerate().map(option) }
            </fieldset>
            if props.verdict.is_some() {
                { verdict(props, &tally) }
            } else {
                <p class="buttons">
                    if props.is_current {
                        <button id="primary" class="primary" type="button" {onclick}>
                            { name }
                        </button>
                    }
                    <span class="turnout" role="status">
                        { format!("{} of {} voted", tally.voters, online.max(tally.voters)) }
                    </span>
                </p>
            }
        </div>
    }
}

/// Whether the option has been revealed as right.
fn is_right(props: &Props, option: usize) -> bool {
    match (&props.verdict, &props.block) {
        (Some(RunnerRequest::Verdict { right, .. }), _) => *right == Some(option),
        (Some(_), Block::Quiz(quiz)) => quiz.options[option].is_right,
        _ => false,
    }
}

fn bar(count: usize, voters: usize) -> Html {
    html! {
        <p class="votes">
            <svg aria-hidden="true">
                <rect width={format!("{}%", 100 * count / voters.max(1))} height="100%" />
            </svg>
            <b>{ count }</b>
            <span class="unseen">{ if count == 1 { " vote" } else { " votes" } }</span>
        </p>
    }
}

/// Renders the answer, and what the lesson says about the most popular wrong option.
fn verdict(props: &Props, tally: &Tally) -> Html {
    let wrong = tally.counts.iter().enumerate().rev().filter(|it| !is_right(props, it.0));
    let popular = wrong.max_by_key(|it| it.1).filter(|it| *it.1 > 0).map(|it| it.0);
    let body = match (&props.verdict, &props.block) {
        (Some(RunnerRequest::Verdict { got, .. }), Block::Predict(predict)) => html! {
            <>
                <p>{ "Redis answered:" }</p>
                { output(got) }
                { for popular.map(|option| wrong_prediction(props, predict, option)) }
            </>
        },
        (_, Block::Quiz(quiz)) => {
            let feedback =
                popular.and_then(|it| Some((it, quiz.options.get(it)?.feedback.as_ref()?)));
            html! {
                <>
                    { prose(&quiz.explanation) }
                    { for feedback.map(|(option, text)| why_not(option, inline_md(text))) }
                </>
            }
        }
        _ => Html::default(),
    };
    let onclick = props.on_do.reform(|_: MouseEvent| RequestKind::Continue);
    html! {
        <div class="verdict" role="status">
            { body }
            if props.is_current {
                <p class="buttons">
                    <button id="primary" class="primary continue" type="button" {onclick}>
                        { "Continue" }
                    </button>
                </p>
            }
        </div>
    }
}

/// Renders the rule that forbids an option, or its counter-run.
fn wrong_prediction(props: &Props, predict: &Predict, option: usize) -> Html {
    let Some(choice) = predict.options.get(option) else { return Html::default() };
    let onclick = props.on_do.reform(move |_: MouseEvent| RequestKind::WhatIf { option });
    match (&choice.never, &props.verdict) {
        (Some(never), _) => why_not(option, inline_md(never)),
        (_, Some(RunnerRequest::Verdict { counter: Some(run), .. })) if run.option == option => {
            counter_run(choice, run, &letter(option))
        }
        _ if choice.counters.is_empty() || !props.is_current => Html::default(),
        _ => html! {
            <button class="what-if" type="button" {onclick}>
                { format!("What would make {} right?", letter(option)) }
            </button>
        },
    }
}

fn why_not(option: usize, reason: Html) -> Html {
    html! { <p><strong>{ format!("Why not {}? ", letter(option)) }</strong>{ reason }</p> }
}
