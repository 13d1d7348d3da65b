//! A `goal` block: a task for the learner, who acts in the terminal and on the stage.
//!
//! Trying is free: the card names a limit only when it is near, and answers every miss. The lab,
//! not the card, decides when the goal is reached.

use hashslot_lab::level::LevelRequest;
use hashslot_lesson::format::{Goal, Move};
use hashslot_lesson::goal::{Check, NearMiss};
use hashslot_lesson::readable::syntax_of;
use web_sys::{HtmlElement, ScrollLogicalPosition};
use yew::prelude::*;

use super::checklist::checks;
use crate::browser::dom::scroll_to;
use crate::browser::locale::{self, gap, markup, render, t, tn};
use crate::lab::client::use_lab_client;
use crate::lab::goal::{can_click, needs_time, needs_typing};
use crate::lab::model::Action;
use crate::lab::{RequestKind, RunnerRequest};
use crate::widgets::console::step::{lesson_row, step_row};
use crate::widgets::prose::{inline_md, prose};
use crate::widgets::stage::duration;

/// The number of steps left from which the card names the limit.
const NEAR_LIMIT: u32 = 1;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub goal: Goal,
    /// The words above the instruction.
    pub heading: AttrValue,
    /// The result; `None` while the goal is open.
    pub verdict: Option<RunnerRequest>,
    /// The state of the attempt; `None` unless this is the lesson's current block.
    pub attempt: Option<Attempt>,
    pub on_do: Callback<RequestKind>,
}

/// The learner's attempt at the shown time.
#[derive(Clone, PartialEq)]
pub struct Attempt {
    /// The budget that the steps have used.
    pub spent: u32,
    pub checks: Vec<Check>,
    /// Whether the learner has taken a step, or has let time pass.
    pub has_begun: bool,
    pub is_out_of_steps: bool,
    /// Whether none of the author's ways reaches the goal any more.
    pub is_dead_end: bool,
    pub near_miss: Option<NearMiss>,
    /// The index of the goal's note that applies.
    pub note: Option<usize>,
    /// Whether the stage is playing the last step.
    pub is_playing: bool,
}

#[component]
pub fn GoalBlock(props: &Props) -> Html {
    let (hints, card) = (use_state(|| 0), use_node_ref());
    let goal = &props.goal;
    let open = props.attempt.as_ref().filter(|_| props.verdict.is_none());
    let setback = open.and_then(setback);

    use_effect_with((*hints, setback.clone()), {
        let card = card.clone();
        move |(hints, setback)| {
            let card = card.cast::<HtmlElement>().filter(|_| *hints > 0 || setback.is_some());
            card.inspect(|card| scroll_to(card, ScrollLogicalPosition::Nearest));
        }
    });

    let is_won = matches!(props.verdict, Some(RunnerRequest::GoalVerdict { spent: Some(_), .. }));
    let states = match is_won {
        true => vec![Check::Met; goal.wanted.len()],
        false => open.map(|attempt| attempt.checks.clone()).unwrap_or_default(),
    };
    let is_awaited = open.is_some_and(|attempt| !attempt.is_playing && setback.is_none());
    let class = classes!("card", "goal", open.map(|_| "open"), is_won.then_some("won"));

    html! {
        <section {class} aria-label={t!("Your turn")} ref={card}>
            // No button takes the focus, since Enter must neither skip the goal nor show a hint.
            <div class="task" id={is_awaited.then_some("primary")} tabindex="-1">
                <span class="kind">{ &props.heading }</span>{ prose(&goal.task) }
            </div>
            if open.is_some() || is_won { { checks(goal, &states) } }
            if let Some(attempt) = open {
                <p class="rules">{ tools(goal) }{ for limit(goal, attempt) }</p>
                <div class="advice" role="status">
                    for hint in goal.hints.iter().take(*hints) { <p>{ inline_md(hint) }</p> }
                    { feedback(goal, attempt) }
                    if let Some(setback) = setback { <p class="setback">{ setback }</p> }
                </div>
                <Buttons goal={goal.clone()} attempt={attempt.clone()} hints={hints.clone()}
                    on_do={&props.on_do} />
            } else if props.verdict.is_some() {
                { verdict(props, is_won) }
            }
        </section>
    }
}

/// Renders the ways to act. Long forms get a line each, since they would run into each other.
fn tools(goal: &Goal) -> Html {
    const IN_SENTENCE_MAX: usize = 32;
    let forms: Vec<String> = goal.tools.iter().map(syntax_of).collect();

    if forms.iter().any(|form| form.len() > IN_SENTENCE_MAX) {
        let lead = match can_click(goal) {
            true => t!("Click a node, or use the terminal:"),
            false => t!("Use the terminal:"),
        };
        return html! {
            <>
                { lead }
                { for forms.iter().map(|form| html! { <code class="form">{ form }</code> }) }
            </>
        };
    }

    let form = |(index, form): (usize, &String)| {
        let separator = (index > 0).then(|| locale::current().list_separator());
        html! { <>{ for separator }<code>{ form }</code></> }
    };
    let tools: Html = forms.iter().enumerate().map(form).collect();
    match can_click(goal) {
        true => markup!("Click a node, or type {tools} in the terminal.", tools = tools),
        false => markup!("Type {tools} in the terminal.", tools = tools),
    }
}

/// Renders the steps that are left, once they are few.
fn limit(goal: &Goal, attempt: &Attempt) -> Option<Html> {
    let left = goal.budget.most.saturating_sub(attempt.spent);
    let is_near = attempt.spent > 0 && (1..=NEAR_LIMIT).contains(&left) && !attempt.is_playing;
    let text = tn!(left, "You have {count} move left.", "You have {count} moves left.");
    is_near.then(|| html! { <span class="spent" role="status">{ gap() }{ text }</span> })
}

/// Renders the answer to the last step: the author's note, or what it lacks, or how to prove it.
fn feedback(goal: &Goal, attempt: &Attempt) -> Html {
    if attempt.is_playing {
        return Html::default();
    }
    if let Some((_, note)) = attempt.note.and_then(|note| goal.notes.get(note)) {
        return html! { <p class="note">{ inline_md(note) }</p> };
    }
    if let Some(miss) = attempt.near_miss {
        return html! { <p class="near-miss">{ render(&miss.message()) }</p> };
    }

    let is_due = attempt.spent > 0 && setback(attempt).is_none();
    let read = goal.proving_read(&attempt.checks).filter(|_| is_due);
    let read =
        read.map(|step| html! { <code>{ locale::node_names().in_step(&step.to_string()) }</code> });
    html! {
        if let Some(read) = read {
            <p class="proof">{ markup!("To check your work, type {read}.", read = read) }</p>
        }
    }
}

/// The sentence for an attempt that leads nowhere; otherwise `None`.
fn setback(attempt: &Attempt) -> Option<String> {
    let broken = attempt.checks.iter().find_map(|check| match check {
        Check::Broken(lasted) => Some(duration(*lasted)),
        _ => None,
    });

    if attempt.is_playing {
        None
    } else if let Some(time) = broken {
        Some(t!(
            "That held for only {time}, and the picture shows how it ended. Undo your move, and \
             try another one.",
            time
        ))
    } else if attempt.checks.iter().any(|check| check.is_lost()) {
        Some(t!("The line with the cross can no longer come true. Undo your move."))
    } else if attempt.is_out_of_steps {
        Some(t!("You have no move left, and the task is not done. Undo, and try another way."))
    } else if attempt.is_dead_end {
        Some(t!("This looks like a dead end: our own solution no longer works from here."))
    } else {
        None
    }
}

#[derive(Properties, PartialEq)]
struct ButtonsProps {
    goal: Goal,
    attempt: Attempt,
    hints: UseStateHandle<usize>,
    on_do: Callback<RequestKind>,
}

/// The buttons of an open goal.
#[component]
fn Buttons(ButtonsProps { goal, attempt, hints, on_do }: &ButtonsProps) -> Html {
    let client = use_lab_client();
    let ask = |ask: RequestKind| on_do.reform(move |_: MouseEvent| ask.clone());
    let on_type = move |_: MouseEvent| client.dispatch(Action::Connect(None));
    let has_hint = **hints < goal.hints.len();
    let on_hint = {
        let hints = hints.clone();
        has_hint.then(|| Callback::from(move |_| hints.set(*hints + 1)))
    };

    let has_failed = setback(attempt).is_some();
    let can_wait =
        (attempt.has_begun && needs_time(goal) || goal.begins_with_wait()) && !has_failed;
    let primary = has_failed.then_some("primary");
    let on_undo = attempt.has_begun.then(|| ask(RequestKind::Level(LevelRequest::Undo)));

    html! {
        <p class="buttons">
            if needs_typing(goal) && !has_failed {
                <button id="type-command" class="primary" type="button" onclick={on_type}>
                    { t!("Type a command") }
                </button>
            }
            if !goal.hints.is_empty() {
                <button class="hint" type="button" aria-disabled={(!has_hint).to_string()}
                    onclick={on_hint}>{ t!("Hint") }</button>
            }
            <button id={primary} class={classes!("undo", primary)} type="button"
                aria-disabled={(!attempt.has_begun).to_string()} onclick={on_undo}>
                { t!("Undo") }
            </button>
            if can_wait {
                <button class="pass" type="button" onclick={ask(RequestKind::PlayOn)}>
                    { t!("Wait") }
                </button>
            }
            if has_failed && attempt.spent > 1 {
                <button class="again" type="button" onclick={ask(RequestKind::BackToLesson)}>
                    { t!("Undo all moves") }
                </button>
            }
            <button class="quiet give-up" type="button" data-once=""
                onclick={ask(RequestKind::Continue)}>{ t!(context "exercise": "Skip") }</button>
        </p>
    }
}

/// Renders the end of a goal: a solution if it was skipped, and the way on.
fn verdict(props: &Props, is_won: bool) -> Html {
    let ask = |ask: RequestKind| props.on_do.reform(move |_: MouseEvent| ask.clone());
    let go_on = if is_won { RequestKind::ContinueWithResult } else { RequestKind::Continue };
    html! {
        <div class="verdict" role="status">
            if is_won {
                <p><strong>{ t!("You did it.") }</strong></p>
            } else {
                { solution(&props.goal) }
            }
            if props.attempt.is_some() {
                <p class="buttons">
                    <button id="primary" class="primary continue" type="button"
                        onclick={ask(go_on)}>{ t!("Continue") }</button>
                    <button class="watch" type="button"
                        onclick={ask(RequestKind::WhatIf { option: 0 })}>
                        { t!("Watch a solution") }
                    </button>
                </p>
            }
        </div>
    }
}

/// Renders the steps of the author's solution.
pub fn solution(goal: &Goal) -> Html {
    let steps = goal.moves.iter().map(|written| match &written.what {
        Move::Step(step) => lesson_row(step, None),
        other => step_row(&other.to_string()),
    });
    html! {
        <>
            <p>{ t!("This is a solution:") }</p>
            <div class="transcript">{ for steps }</div>
        </>
    }
}
