//! The learner's next action, and the button for one that belongs to no card.

use std::rc::Rc;

use hashslot_lab::request::{CursorRequest, LessonRequest};
use hashslot_lesson::format::{Block, Exchange};
use yew::prelude::*;

use super::challenge::start_label;
use super::moment::{back_button, is_text_waiting};
use crate::browser::locale::{t, tn};
use crate::lab::client::{LabClient, use_lab_client};
use crate::lab::model::{Action, Arrival, DueFigure, Figures};
use crate::lab::reveal::{Revealed, is_setup, must_return};
use crate::lab::{Lesson, Pause, RunnerRequest};

/// The next action of the learner.
#[derive(Clone, Debug, PartialEq)]
pub enum Next {
    /// Runs these steps, the rest of a block.
    Run { block: usize, steps: Vec<String> },
    /// Watches the playback, or skips it with the button below the picture.
    Watch,
    /// Leaves the result of an exercise for the lesson's own run.
    Return,
    /// Leaves it for the challenge, which has a cluster of its own.
    Challenge { is_call: bool },
    /// Shows the next named moment, with its paragraph.
    Moment,
    /// Puts the figure at which the text has stopped on the stage.
    Figure(DueFigure),
    /// Gives the stage back to the cluster, which the open block needs.
    LeaveFigure,
    /// The primary control is in the open block.
    InCard(RunnerRequest),
}

impl Next {
    /// `None` while the lesson advances by itself, or the learner is on another branch.
    pub fn of(lesson: &Lesson, revealed: &Revealed, arrival: &Arrival) -> Option<Next> {
        let (state, block) = (&revealed.state, revealed.state.block);
        match lesson.blocks.get(block) {
            _ if revealed.is_held || revealed.is_trying => Some(Next::Watch),
            Some(Block::Task(task)) if must_return(state) && task.challenge().is_some() => {
                Some(Next::Challenge { is_call: task.is_call() })
            }
            _ if must_return(state) => Some(Next::Return),
            _ if state.pause == Pause::Away || state.can_read_on() => None,
            _ if state.is_at_moment => Some(Next::Moment),
            Some(Block::Lab(lab)) if lab.is_setup() && *arrival != Arrival::Figure => None,
            Some(Block::Lab(lab)) => {
                let is_left =
                    |exchange: &&Exchange| state.done.iter().all(|done| done.line != exchange.line);
                let left = lab.exchanges.iter().filter(is_left);
                Some(Next::Run { block, steps: left.map(|it| it.action.to_string()).collect() })
            }
            _ => Some(Next::InCard(state.ask.clone())),
        }
    }

    /// The action that a figure puts before the lesson's own, if any.
    pub fn of_figures(lesson: &Lesson, revealed: &Revealed, figures: &Figures) -> Option<Next> {
        let state = &revealed.state;
        if let Some(figure) = figures.due(lesson, state.block).filter(|_| !revealed.is_held) {
            return Some(Next::Figure(figure));
        }

        let open = lesson.blocks.get(state.block)?;
        let needs_cluster = !open.is_text() && !is_setup(open) && !matches!(open, Block::Quiz(_));
        let is_waiting = figures.staged.is_some() && needs_cluster && !must_return(state);
        is_waiting.then_some(Next::LeaveFigure)
    }
}

/// Hook: goes on from a goal that was reached, as from a task. The picture keeps the learner's
/// result beside the text that explains it.
///
/// `is_allowed` is false for a link that has opened here, and in a class whose teacher leads.
#[hook]
pub fn use_result_kept(revealed: &Revealed, is_allowed: bool) {
    let client = use_lab_client();
    let state = &revealed.state;
    let is_reached = matches!(state.ask, RunnerRequest::GoalVerdict { spent: Some(_), .. })
        && state.pause == Pause::Waiting
        && revealed.is_on_branch;

    use_effect_with((is_reached && is_allowed).then_some(state.block), move |reached| {
        if reached.is_some() {
            client.act(LessonRequest::ContinueWithResult);
        }
    });
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub next: Next,
    /// The moment before the one that the picture shows.
    pub before: Option<usize>,
}

#[component]
pub fn NextAction(props: &Props) -> Html {
    let client = use_lab_client();
    let go_on = |class: &'static str, label: String, act: Rc<dyn Fn(&LabClient)>| {
        let (back, client) = (back_button(&client, props.before), client.clone());
        // Next never leads past a paragraph that has not appeared yet.
        let onclick = move |_| match is_text_waiting() {
            true => client.look(CursorRequest::CatchUp),
            false => act(&client),
        };
        html! {
            <p class="go-on">
                <button id="primary" class={classes!("primary", class)} type="button" data-once=""
                    {onclick}>{ label }</button>
                { back }
            </p>
        }
    };
    let next = |class, act| go_on(class, t!("Next \u{2192}"), act);

    match &props.next {
        &Next::Run { block, ref steps } => {
            let onclick = move |_: MouseEvent| client.act_in_lesson(LessonRequest::RunBlock(block));
            html! {
                <p class="go-on">
                    <button id="primary" class="primary run" type="button" {onclick}>
                        { tn!(steps.len(), "Run \u{2192}", "Run {count} steps \u{2192}") }
                        <span class="unseen">{ " " }{ steps.join("; ") }</span>
                    </button>
                </p>
            }
        }
        Next::Return => next("return", Rc::new(LabClient::leave_result)),
        &Next::Challenge { is_call } => {
            let label = start_label(is_call);
            go_on("to-challenge", label, Rc::new(LabClient::leave_for_challenge))
        }
        Next::Moment => next("to-moment", Rc::new(|client| client.act(LessonRequest::Continue))),
        Next::Figure(figure) => {
            let action = Action::StageFigure(Some(figure.contents.clone()));
            let label = t!("Show the figure \u{2192}");
            go_on("to-figure", label, Rc::new(move |client| client.dispatch(action.clone())))
        }
        Next::LeaveFigure => {
            next("from-figure", Rc::new(|client| client.dispatch(Action::StageFigure(None))))
        }
        Next::Watch | Next::InCard(_) => Html::default(),
    }
}
