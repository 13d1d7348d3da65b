//! The panel below the machines layer: which losses the cluster survives, and a repair.

use std::rc::Rc;

use hashslot_core::lab::survival::{Outcome, Survival, Verdict};
use hashslot_core::lesson::{ConditionKind, TaskCondition};
use hashslot_core::view::ProcessStatus;
use yew::prelude::*;

use crate::lab::{Lesson, RequestKind, ResponseKind, ViewState};
use crate::lab_client::{LabClient, use_lab_client, use_response};
use crate::model::Playback;

/// The height that the layout leaves for the panel.
pub const HEIGHT: f64 = 104.0;
/// The commands of a repair that the summary shows.
const COMMANDS_MAX: usize = 2;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub answer: Option<Rc<ResponseKind>>,
    /// Whether a prediction is open, whose answer the verdict might give away.
    pub is_covered: bool,
    pub is_placed: bool,
    /// Whether only the verdict is shown, since finding the repair is the task.
    pub is_brief: bool,
}

/// Hook: the verdicts for the shown state, if `shown` is given. They are asked for again when a
/// role, a process, a fault or the placement changes, and when playback stops.
#[hook]
pub fn use_survival(shown: Option<&ViewState>, motion: Playback) -> Option<Rc<ResponseKind>> {
    let moment = shown.map(|shown| {
        let nodes = shown.stage.nodes.iter().map(|it| (it.role, it.truth, it.health));
        let is_resting = motion == Playback::Paused && shown.live.is_none();
        (
            nodes.collect::<Vec<_>>(),
            (shown.stage.faults.clone(), shown.scene.locations.clone()),
            (is_resting.then_some(shown.until), shown.lesson.block),
            shown.sandbox.as_ref().map(|sandbox| sandbox.is_settled),
        )
    });
    use_response(shown.map(|_| RequestKind::Survival), moment).filter(|_| shown.is_some())
}

/// Whether a level shows the verdict: from its first task about losses on, while all nodes run. A
/// warning about the next loss would spoil the one that the cluster has just survived.
pub fn is_asked_for(lesson: &Lesson, shown: &ViewState) -> bool {
    let is_whole = shown.stage.nodes.iter().all(|node| node.truth != ProcessStatus::Gone);
    let blocks = shown.level.iter().filter(|_| is_whole).flat_map(|level| 0..=level.block);
    let mut conditions =
        blocks.filter_map(|block| lesson.task(block)).flat_map(|task| &task.wanted);
    conditions.any(|wanted| match wanted {
        TaskCondition::Goal(wanted) => matches!(wanted.what, ConditionKind::Survives(_)),
        _ => false,
    })
}

/// The machines and zones whose loss the cluster does not survive.
pub fn alarmed(answer: Option<&ResponseKind>) -> Vec<String> {
    let Some(ResponseKind::Survival(found)) = answer else { return Vec::new() };
    let fatal = found.verdicts.iter().filter(|it| it.outcome != Outcome::Survives);
    fatal.map(Verdict::subject).collect()
}

#[component]
pub fn SurvivalPanel(props: &Props) -> Html {
    let client = use_lab_client();
    let note = |text: &str| ("none", html! { <p class="dim">{ text.to_owned() }</p> });
    let (state, content) = match props.answer.as_deref() {
        _ if props.is_covered => note("What does this cluster survive? Answer the question first."),
        Some(ResponseKind::Survival(found)) => {
            let state = if found.worst().is_some() { "fatal" } else { "safe" };
            match props.is_brief {
                true => (state, verdict(found)),
                false => (state, summary(found, props.is_placed, &client)),
            }
        }
        Some(ResponseKind::Refused { hint }) => note(hint),
        _ => note("Trying each loss ..."),
    };
    html! {
        <section id="survival" data-state={state} aria-label="What this cluster survives">
            { content }
        </section>
    }
}

fn verdict(found: &Survival) -> Html {
    html! {
        <p role="status">
            <strong>{ found.headline().english() }</strong>
            { " " }{ found.worst().map(|worst| worst.reason.english()) }
        </p>
    }
}

fn summary(found: &Survival, is_placed: bool, client: &LabClient) -> Html {
    let worst = found.worst();
    let survived = Some(found.survived()).filter(|it| worst.is_some() && !it.is_empty());
    let commands: Vec<&str> = found.repair.iter().flat_map(|it| it.commands()).collect();
    let command = |it: &&str| html! { <><code>{ (*it).to_owned() }</code>{ " " }</> };
    html! {
        <>
            { verdict(found) }
            <div class="rest">
                <p class="dim">
                    { survived.map(|it| format!("It survives: {}. ", it.join(", "))) }
                    if !commands.is_empty() {
                        { "Repair: " }{ for commands.iter().take(COMMANDS_MAX).map(command) }
                    }
                    if commands.len() > COMMANDS_MAX {
                        { format!("and {} more. ", commands.len() - COMMANDS_MAX) }
                    }
                    { found.repair.as_ref().and_then(|it| it.caveat()).map(|it| it + " ") }
                    { found.advice.as_ref().map(|it| it.english()) }
                    if is_placed && worst.is_none() {
                        { "Each loss was played on a copy of this cluster." }
                    } else if worst.is_none() {
                        { "To put nodes on a machine, type " }
                        <code>{ "place 7000 7004 on m1 in zone a" }</code>
                    }
                </p>
                <div class="buttons">
                    { for worst
                        .map(|it| try_button(client, "watch-loss", "Watch it fail", &it.steps)) }
                    { for found.repair.iter()
                        .map(|it| try_button(client, "try-repair", "Try the repair", &it.steps)) }
                    <details class="menu" id="losses">
                        <summary>{ "All losses" }</summary>
                        <div class="panel" tabindex="0">
                            <table>{ for found.verdicts.iter().map(row) }</table>
                        </div>
                    </details>
                </div>
            </div>
        </>
    }
}

fn row(verdict: &Verdict) -> Html {
    let tone = if verdict.outcome == Outcome::Survives { "tone-good" } else { "tone-warn" };
    html! {
        <tr>
            <th scope="row">{ verdict.subject() }</th>
            <td class={tone}>{ verdict.outcome.name() }</td>
            <td>{ verdict.reason.english() }</td>
        </tr>
    }
}

/// Renders a button that plays `steps` on a new branch.
fn try_button(client: &LabClient, id: &'static str, text: &'static str, steps: &[String]) -> Html {
    let (client, lines) = (client.clone(), steps.to_vec());
    let onclick = move |_: MouseEvent| client.act(RequestKind::Try { lines: lines.clone() });
    html! { <button {id} type="button" {onclick}>{ text }</button> }
}
