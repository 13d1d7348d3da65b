//! The column of `replay --open`: the lesson's text, each real reply beside the simulated one, and
//! the next step.

use std::mem::discriminant;

use hashslot_lesson::format::{Markdown, Node};
use hashslot_stage::duration;
use hashslot_translation::Coverage;
use hashslot_watch::protocol::{Item, Output, Phase, PlayedStep, Replay, Request, Verdict};
use web_sys::HtmlElement;
use yew::prelude::*;

use super::client::command;
use crate::browser::locale::{self, plain, render, t};
use crate::widgets::language::EnglishNote;
use crate::widgets::prose::prose;
use crate::widgets::read_on::ReadOn;

/// The space above the first new item after scrolling, in pixels.
const SCROLL_MARGIN: i32 = 8;
/// The number of lines above which a reply scrolls.
const LINES_MAX: usize = 6;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub replay: Replay,
    pub is_connected: bool,
    /// Called when the user starts a step.
    pub on_step: Callback<()>,
    /// The notes under the heading.
    pub children: Html,
}

#[component]
pub fn ReplayColumn(props: &Props) -> Html {
    let replay = &props.replay;
    let root = use_node_ref();
    let content = use_node_ref();
    // The index of the first item that the user has not had time to read.
    let unread =
        use_state_eq(|| replay.items.iter().rposition(|item| matches!(item, Item::Step(_))));
    let is_over = matches!(replay.phase, Phase::Ended { .. });
    let progress = (replay.items.len(), discriminant(&replay.phase));
    use_effect_with(progress, {
        let (root, index) = (root.clone(), if is_over { Some(progress.0) } else { *unread });
        move |_| _ = index.and_then(|index| scroll_to(&root, index))
    });
    let coverage = *use_memo(replay.items.len(), |_| coverage(replay));
    let on_next = props.on_step.reform(move |step| {
        unread.set(Some(progress.0));
        command(Request::Next { step });
    });
    html! {
        <main class="lesson replaying" aria-label={t!("Lesson")} tabindex="0" ref={&root}>
            <ContextProvider<Coverage> context={coverage}>
                <h2>{ t!("The same steps, for real") }</h2>
                <p class="remark">
                    { t!("Real replies are shown with the addresses and ids of the lesson.") }
                </p>
                <EnglishNote />
                { props.children.clone() }
                <div id="steps" role="log" ref={&content}>
                    { for replay.items.iter().map(|item| html! { <Part item={item.clone()} /> }) }
                    if let Phase::Ended { summary } = &replay.phase {
                        <div id="replay-summary" class="card">
                            { for summary.iter().map(|line| html! { <p>{ render(line) }</p> }) }
                        </div>
                    }
                </div>
                { actions(&replay.phase, props.is_connected, on_next) }
                <ReadOn column={&root} content={&content} />
            </ContextProvider<Coverage>>
        </main>
    }
}

/// Scrolls the item `index` as near to the top of the column as it goes.
fn scroll_to(root: &NodeRef, index: usize) -> Option<()> {
    let column: HtmlElement = root.cast()?;
    let item = column.query_selector(&format!("#steps > :nth-child({})", index + 1)).ok()??;
    let offset = item.get_bounding_client_rect().top() - column.get_bounding_client_rect().top();
    column.set_scroll_top(column.scroll_top() + offset as i32 - SCROLL_MARGIN);
    Some(())
}

/// The extent to which the lesson is translated, judged by the part that the page has.
fn coverage(replay: &Replay) -> Coverage {
    let is_known = |node: &Node| match node {
        Node::Paragraph(text) => locale::translation().paragraph(text).is_some(),
        _ => false,
    };
    let is_translated = |item: &Item| match item {
        Item::Text(source) => Markdown::parse(source).nodes.iter().any(is_known),
        Item::Step(_) | Item::Note(_) => false,
    };
    match plain(&replay.title) == replay.title {
        true => Coverage::Unrelated,
        false if replay.items.iter().any(is_translated) => Coverage::Text,
        false => Coverage::Title,
    }
}

#[derive(Properties, PartialEq)]
struct PartProps {
    item: Item,
}

#[component]
fn Part(PartProps { item }: &PartProps) -> Html {
    match item {
        Item::Text(source) => {
            let mut text = Markdown::parse(source);
            // The header has the lesson's title.
            text.nodes.retain(|node| !matches!(node, Node::Heading { level: 1, .. }));
            html! { <div class="lesson-block">{ prose(&text) }</div> }
        }
        Item::Step(step) => played(step),
        Item::Note(note) => html! { <p class="remark">{ render(note) }</p> },
    }
}

fn played(step: &PlayedStep) -> Html {
    let (verdict, label) = match step.verdict {
        Verdict::Same => ("same", t!("agrees")),
        Verdict::Different => ("different", t!("differs")),
        Verdict::NotCompared => ("uncompared", t!("not compared")),
        Verdict::Failed => ("failed", t!("failed")),
    };
    let is_silent = [&step.real, &step.simulated] == [&Output::Lines(Vec::new()); 2];
    html! {
        <div class="played" data-verdict={verdict}>
            <code class="prompt">{ &step.line }</code>
            <span class="comparison">{ label }</span>
            <dl hidden={is_silent}>
                <dt>{ t!("real") }</dt>
                <dd class="real-reply">{ output(&step.real) }</dd>
                <dt>{ t!("simulated") }</dt>
                <dd class="simulated-reply">{ output(&step.simulated) }</dd>
            </dl>
        </div>
    }
}

fn output(output: &Output) -> Html {
    let text = match output {
        Output::Lines(lines) if lines.is_empty() => t!("(no output)"),
        Output::Lines(lines) if lines.len() > LINES_MAX => {
            return html! { <pre class="long" tabindex="0">{ lines.join("\n") }</pre> };
        }
        Output::Lines(lines) => lines.join("\n"),
        Output::Took { least, most } => match (duration(*least), duration(*most)) {
            (least, most) if least == most => least,
            (least, most) => t!("{least} to {most}", least, most),
        },
    };
    html! { <pre>{ text }</pre> }
}

/// Renders the next step and the buttons. A disabled button keeps its place and the focus.
fn actions(phase: &Phase, is_connected: bool, on_next: Callback<u32>) -> Html {
    let (label, line, step) = match phase {
        Phase::Starting => (t!("Waiting for the nodes ..."), None, None),
        Phase::Waiting { step, line } => (t!("Run it for real"), Some(line), Some(*step)),
        Phase::Running { line } => (t!("Running ..."), Some(line), None),
        Phase::Played => (t!("No more steps"), None, None),
        Phase::Ending => (t!("Cleaning up ..."), None, None),
        Phase::Ended { .. } => return Html::default(),
    };
    let step = step.filter(|_| is_connected);
    // The second click of a double click would start a step that the user has not read.
    let on_click = move |event: MouseEvent| {
        if let Some(step) = step.filter(|_| event.detail() < 2) {
            on_next.emit(step);
        }
    };
    let can_end = is_connected && *phase != Phase::Ending;
    let on_end = can_end.then(|| Callback::from(|_| command(Request::End)));
    html! {
        <div class="next-step">
            <code id="next-line" class="prompt">{ line.cloned() }</code>
            <button id="primary" class="primary" type="button" onclick={on_click}
                data-step={step.map(|step| step.to_string())} aria-describedby="next-line"
                aria-disabled={step.is_none().to_string()}>{ label }</button>
            <button id="end-replay" type="button" onclick={on_end}
                aria-disabled={(!can_end).to_string()}>{ t!("End and clean up") }</button>
        </div>
    }
}
