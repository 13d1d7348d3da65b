//! A `goal` block: a task for the learner, who acts in the terminal and on the stage.
//!
//! The card shows the allowed tools and how much of the budget is spent. The lab, not the card,
//! decides when the goal is reached.

use hashslot_core::lab::Check;
use hashslot_core::lesson::Goal;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::goal_checks::checks;
use super::prediction::show_answer;
use super::prose::{inline_md, prose};
use crate::lab::{RequestKind, RunnerRequest};
use crate::lab_client::{LabClient, use_lab_client};
use crate::model::Action;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub goal: Goal,
    /// The result; `None` while the goal is open.
    pub verdict: Option<RunnerRequest>,
    /// Whether this is the lesson's current block.
    pub is_current: bool,
    /// The budget that the learner's steps have used so far.
    pub spent: u32,
    /// The state of each condition at the shown time; empty unless this is the current block.
    pub checks: Vec<Check>,
    /// Whether presenter mode is on, in which the answer can be shown without an attempt.
    pub is_for_room: bool,
    pub on_do: Callback<RequestKind>,
}

#[component]
pub fn GoalBlock(props: &Props) -> Html {
    let client = use_lab_client();
    let hints = use_state(|| 0);
    let Goal { task, tools, budget, wanted, .. } = &props.goal;
    let is_open = props.is_current && props.verdict.is_none();
    let tool = |(index, tool): (usize, &hashslot_core::lesson::Tool)| {
        html! { <>{ if index > 0 { ", " } else { "" } }<code>{ tool.to_string() }</code></> }
    };
    let is_reached =
        matches!(props.verdict, Some(RunnerRequest::GoalVerdict { spent: Some(_), .. }));
    // A learner who has reached the goal may begin again, to need fewer steps.
    let is_retrying = is_reached
        && props.is_current
        && props.checks.iter().any(|it| *it != Check::Met)
        && props.spent == 0;
    let states = if is_reached && !is_retrying {
        vec![Check::Met; wanted.len()]
    } else {
        props.checks.clone()
    };
    html! {
        <section class="card goal" aria-label="Goal">
            <div class="task"><span class="kind">{ "Your turn" }</span>{ prose(task) }</div>
            { checks(wanted, &states) }
            <p>{ "You can use " }{ for tools.iter().enumerate().map(tool) }{ "." }</p>
            if props.is_current {
                <p class="spent" role="status">
                    { format!("{} of {} used", props.spent, budget.unit.counted(budget.most)) }
                </p>
            }
            if *hints > 0 {
                <ol class="hints" role="status">
                    { for props.goal.hints.iter().take(*hints).map(|it| html! {
                        <li>{ inline_md(it) }</li>
                    }) }
                </ol>
            }
            if let Some(setback) = setback(props).filter(|_| is_open) {
                <p class="setback" role="status">{ setback }</p>
            }
            if is_open {
                { buttons(props, &hints, &client) }
            } else if let Some(RunnerRequest::GoalVerdict { spent, .. }) = &props.verdict {
                { verdict(props, *spent, is_retrying) }
            }
        </section>
    }
}

/// A message for an attempt that has failed or has used up its budget; otherwise `None`.
fn setback(props: &Props) -> Option<&'static str> {
    let is_open = props.checks.contains(&Check::Open);
    match () {
        () if props.checks.iter().any(|check| matches!(check, Check::Broken(_))) => {
            Some("It did not last long enough. Begin again, and act earlier or differently.")
        }
        () if is_open && props.spent >= props.goal.budget.most => {
            Some("You have no step left. Let time pass, or begin again.")
        }
        () => None,
    }
}

/// Renders the buttons of an open goal.
fn buttons(props: &Props, hints: &UseStateHandle<usize>, client: &LabClient) -> Html {
    let ask = |ask: RequestKind| props.on_do.reform(move |_: MouseEvent| ask.clone());
    if props.is_for_room {
        return show_answer(ask(RequestKind::Continue));
    }
    let on_type = {
        let client = client.clone();
        move |_: MouseEvent| focus_terminal(&client)
    };
    let on_hint = {
        let hints = hints.clone();
        move |_: MouseEvent| hints.set(*hints + 1)
    };
    html! {
        <p class="buttons">
            <button id="primary" class="primary type" type="button" onclick={on_type}>
                { "Type a step" }
            </button>
            <button class="pass" type="button" onclick={ask(RequestKind::PlayOn)}>
                { "Let time pass" }
            </button>
            if **hints < props.goal.hints.len() {
                <button class="hint" type="button" onclick={on_hint}>{ "Hint" }</button>
            }
            { begin_again(props) }
            <button class="give-up" type="button" onclick={ask(RequestKind::Continue)}>
                { "Give up" }
            </button>
        </p>
    }
}

fn begin_again(props: &Props) -> Html {
    let on_click = props.on_do.reform(|_: MouseEvent| RequestKind::BackToLesson);
    html! { <button class="again" type="button" onclick={on_click}>{ "Begin again" }</button> }
}

/// Focuses the terminal's input, or opens the terminal if it is closed.
fn focus_terminal(client: &LabClient) {
    let line = gloo::utils::document().get_element_by_id("terminal-line");
    match line.and_then(|line| line.dyn_into::<HtmlElement>().ok()) {
        // Focusing an element in the document does not fail.
        Some(line) => drop(line.focus()),
        None => client.dispatch(Action::ToggleTerminal),
    }
}

/// Renders the goal's result and the button that plays a solution.
fn verdict(props: &Props, spent: Option<u32>, is_retrying: bool) -> Html {
    let goal = &props.goal;
    let stars = spent.map(|spent| goal.stars(spent));
    let ask = |ask: RequestKind| props.on_do.reform(move |_: MouseEvent| ask.clone());
    let steps = goal.solution.iter().map(|counter| {
        html! { <code class="prompt">{ counter.step.to_string() }</code> }
    });
    html! {
        <div class="verdict" role="status">
            if let (Some(spent), Some(stars)) = (spent, stars) {
                <p>
                    <span class="stars" role="img" aria-label={format!("{stars} of 3 stars")}>
                        { format_stars(stars) }
                    </span>
                    <strong>
                        { if is_retrying { " Best so far: reached" } else { " Goal reached" } }
                    </strong>
                    { format!(" with {}.", goal.budget.unit.counted(spent)) }
                </p>
            } else {
                <p>{ "This is a solution:" }</p>
                { for steps }
            }
            if props.is_current {
                <p class="buttons">
                    <button id="primary" class="primary continue" type="button"
                        onclick={ask(RequestKind::Continue)}>{ "Continue" }</button>
                    <button class="watch" type="button"
                        onclick={ask(RequestKind::WhatIf { option: 0 })}>
                        { "Watch a solution" }
                    </button>
                    if stars != Some(3) { { begin_again(props) } }
                </p>
            }
        </div>
    }
}

/// Formats a rating as filled and empty stars, three in all.
fn format_stars(stars: usize) -> String {
    ["\u{2605}".repeat(stars), "\u{2606}".repeat(3 - stars)].concat()
}
