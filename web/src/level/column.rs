//! The column of a level: its introduction, the checklist, and the win.

use std::rc::Rc;
use std::sync::Arc;

use gloo::utils::document;
use hashslot_core::lab::level::{LevelRequest, LevelState};
use hashslot_core::lesson::{Block, Gesture, Quiz, Task};
use web_sys::ScrollLogicalPosition;
use yew::prelude::*;

use super::controls::Controls;
use crate::class::{HandInButton, Mode, use_mode};
use crate::components::arrival::arrival;
use crate::components::language;
use crate::components::lesson::{element, scroll_to};
use crate::components::prose::{inline_md, prose};
use crate::course::{self, Entry};
use crate::lab::{Lesson, RequestKind, RunnerRequest, ViewState};
use crate::lab_client::{LabClient, use_lab_client};
use crate::locale::{course_page, gap, markup, plain, t};
use crate::model::Arrival;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub lesson: Arc<Lesson>,
    pub shown: Rc<ViewState>,
    pub level: LevelState,
    /// The storage key of the level's progress.
    pub place: Option<AttrValue>,
    pub course: Rc<Vec<Entry>>,
    pub arrival: Arrival,
}

#[component]
pub fn LevelColumn(props: &Props) -> Html {
    let client = use_lab_client();
    let mode = use_mode();
    let is_student = matches!(mode, Some(Mode::Following | Mode::OwnPace));
    let Props { lesson, shown, level, .. } = props;
    let block = level.block;
    // The number of hints that are shown, and the block that they belong to.
    let revealed = use_state(|| (0, 0));
    let hints = if revealed.1 == block { revealed.0 } else { 0 };
    let has_begun = !shown.lesson.verdicts.is_empty();
    use_current_in_view((block, hints, level.note), has_begun);

    let is_item = |block: &Block| matches!(block, Block::Task(_) | Block::Quiz(_));
    let first = lesson.blocks.iter().position(is_item).unwrap_or(0);
    let end = lesson.blocks.iter().rposition(is_item).map_or(0, |last| last + 1);
    // The blocks after an open guess could give its answer away.
    let is_guess = |index: &usize| matches!(lesson.blocks[*index], Block::Quiz(_));
    let visible = (block..end).find(is_guess).map_or(end, |guess| guess.max(block + 1));
    let items = (first..visible).filter_map(|index| match &lesson.blocks[index] {
        Block::Task(task) => Some(task_item(index, task, (shown, level), hints)),
        Block::Quiz(quiz) => Some(guess_item(index, quiz, props, &client)),
        Block::Prose(remark) if index < block && !remark.text.nodes.is_empty() => {
            Some(html! { <li key={index} class="remark">{ prose(&remark.text) }</li> })
        }
        _ => None,
    });
    let has_hint = lesson.task(block).is_some_and(|task| hints < task.hints.len());
    let on_hint = move |_: MouseEvent| revealed.set((hints + 1, block));
    let place = props.place.as_deref();
    let following = course::next(&props.course, place.unwrap_or_default(), &lesson.front.title);
    html! {
        <main class="lesson level" aria-label={t!("Level")} tabindex="-1"
            data-block={block.to_string()} data-actions={level.actions.to_string()}
            data-playing={(!shown.is_caught_up).to_string()}>
            { arrival(&props.arrival, place, has_begun, &client) }
            <div lang={lesson.front.lang.clone()}>
                <div class="lesson-block">{ texts(&lesson.blocks[..first]) }</div>
                <ol class="tasks card">{ for items }</ol>
                if block >= end {
                    <section class="card won" id="the-end" aria-label={t!("Result")}>
                        <h3>{ t!("Level won") }</h3>
                        { texts(&lesson.blocks[end..]) }
                        { next(following) }
                        if is_student { <p><HandInButton /></p> }
                    </section>
                }
            </div>
            <p class="buttons">
                if has_hint {
                    <button id="hint" type="button" onclick={on_hint}>{ t!("Hint") }</button>
                }
                if level.actions > 0 {
                    { button(&client, "undo", t!("Undo"), RequestKind::Level(LevelRequest::Undo)) }
                }
                if !shown.is_caught_up {
                    { button(&client, "skip", t!("Skip ahead \u{2192}"), RequestKind::CatchUp) }
                }
            </p>
            { language::origin_note() }
        </main>
    }
}

/// Hook: scrolls to the current item when it changes, and gives its first control the focus.
#[hook]
fn use_current_in_view(state: (usize, usize, Option<usize>), has_begun: bool) {
    use_effect_with(state, move |&(_, hints, note)| {
        if !has_begun && hints == 0 && note.is_none() {
            return;
        }
        let is_lost = document().active_element().is_none_or(|active| active.tag_name() == "BODY");
        let primary = element(".level #primary").filter(|_| is_lost || hints == 0);
        if let Some(next) = primary.or_else(|| element("main.level").filter(|_| is_lost)) {
            // An element of the document can take the focus.
            next.focus().ok();
        }
        // The last of these that fits stays in view. A guess is answered one task later.
        for part in ["> .buttons", ".guessed:has(+ .done:last-child)", ":is(.current, .won)"] {
            let found = element(&format!(".level {part}"));
            found.inspect(|found| scroll_to(found, ScrollLogicalPosition::Nearest));
        }
    });
}

fn button(client: &LabClient, id: &'static str, text: String, ask: RequestKind) -> Html {
    let client = client.clone();
    let onclick = move |_: MouseEvent| client.look(ask.clone());
    html! { <button {id} type="button" {onclick}>{ text }</button> }
}

fn texts(blocks: &[Block]) -> Html {
    let text = |block: &Block| match block {
        Block::Prose(text) => Some(prose(&text.text)),
        _ => None,
    };
    blocks.iter().filter_map(text).collect()
}

fn next(entry: Option<&Entry>) -> Html {
    let (address, words) = match entry {
        Some(next) => {
            (format!("#{}", next.address), t!("Next: {title} \u{2192}", title = plain(&next.title)))
        }
        None => (course_page(), t!("Back to the course")),
    };
    html! { <p><a id="primary" class="primary next" href={address}>{ words }</a></p> }
}

/// Renders an item of the checklist, with its box. A guess gets no tick, which would read as right.
fn item(index: usize, current: usize, is_guess: bool, content: Html) -> Html {
    let (class, sign, spoken) = match index.cmp(&current) {
        std::cmp::Ordering::Less if is_guess => ("guessed", "?", t!("Done:")),
        std::cmp::Ordering::Less => ("done", "\u{2713}", t!("Done:")),
        std::cmp::Ordering::Equal => ("current", "", t!("Now:")),
        std::cmp::Ordering::Greater => ("later", "", t!("Later:")),
    };
    html! {
        <li key={index} {class}>
            <span class="box" aria-hidden="true">{ sign }</span>
            <div><span class="unseen">{ spoken }{ " " }</span>{ content }</div>
        </li>
    }
}

fn task_item(
    index: usize,
    task: &Task,
    (shown, level): (&Rc<ViewState>, &LevelState),
    hints: usize,
) -> Html {
    let note = level.note.and_then(|note| task.notes.get(note)).map(|(_, text)| text);
    let advice = task.hints.iter().take(hints).chain(note);
    let met = level.met.iter().filter(|is_met| **is_met).count();
    let is_counted = index == level.block && met > 0 && task.tool(Gesture::Ask).is_some();
    let content = html! {
        <>
            <p class="what">{ inline_md(&task.text) }</p>
            if is_counted {
                <p class="dim">{ t!("{met} of {total} done", met, total = level.met.len()) }</p>
            }
            if index == level.block {
                <Controls task={task.clone()} shown={shown.clone()} />
                <div class="advice" role="status">
                    { for advice.map(|text| html! { <p>{ inline_md(text) }</p> }) }
                </div>
            }
        </>
    };
    item(index, level.block, false, content)
}

/// Renders a quiz as a guess. Its answer is told only after the next task has shown it.
fn guess_item(index: usize, quiz: &Quiz, props: &Props, client: &LabClient) -> Html {
    let current = props.level.block;
    let option = |(option, written): (usize, &hashslot_core::lesson::QuizOption)| {
        let client = client.clone();
        let onclick =
            move |_: MouseEvent| client.look(RequestKind::ChooseAll { options: vec![option] });
        let text = inline_md(&written.text);
        html! { <button type="button" class="guess" {onclick}>{ text }</button> }
    };
    let chosen = match props.shown.lesson.verdicts.get(&index) {
        Some(RunnerRequest::QuizVerdict { chosen, .. }) => {
            chosen.first().and_then(|&option| quiz.options.get(option))
        }
        _ => None,
    };
    let is_shown = (index..current).any(|block| props.lesson.task(block).is_some());
    let right = quiz.options.iter().find(|option| option.is_right).filter(|_| is_shown);
    let content = html! {
        <>
            <p class="what">
                { markup!("Guess: {question}", question = inline_md(&quiz.question)) }
            </p>
            if index == current {
                <p class="choices">{ for quiz.options.iter().enumerate().map(option) }</p>
            } else if let Some(chosen) = chosen {
                <p class="said">
                    { markup!("You said: {answer}.", answer = inline_md(&chosen.text)) }{ gap() }
                    if right == Some(chosen) {
                        <strong>{ t!("Right!") }</strong>
                    } else if let Some(right) = right {
                        <strong>
                            { markup!("In fact: {answer}.", answer = inline_md(&right.text)) }
                        </strong>
                    }
                    if is_shown { { gap() }{ inline_md(&quiz.explanation) } }
                </p>
            }
        </>
    };
    item(index, current, true, content)
}
