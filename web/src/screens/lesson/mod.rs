//! The lesson column: the blocks reached so far and the next action.
//!
//! The blocks up to the current one are shown. At any time there is at most one primary control,
//! marked `#primary`; when it changes it gets the focus, so that a lesson can be played through by
//! pressing Enter.

mod ending;
mod look;
mod next_action;

use std::collections::BTreeSet;
use std::rc::Rc;
use std::sync::Arc;

use hashslot_lesson::format::{Block, Exchange, LookTarget};
use web_sys::{Element, FocusOptions, HtmlElement, ScrollLogicalPosition};
use yew::prelude::*;

use crate::browser::dom::{element, is_in_editor, scroll_to};
use crate::browser::locale::{gap, lesson_hreflang, plain, t};
use crate::browser::media::use_is_printing;
use crate::lab::client::{LabClient, use_lab_client};
use crate::lab::course::{self, Entry};
use crate::lab::model::{Action, Arrival, Tab, UiError};
use crate::lab::progress::has_progress;
use crate::lab::reveal::{Revealed, end_of_result};
use crate::lab::{Lesson, LessonState, Pause, RequestKind, RunnerRequest};
use crate::screens::class::{self, Mode, Question, use_mode};
use crate::widgets::arrival::{arrival, start_again_button};
use crate::widgets::console::transcript::transcript;
use crate::widgets::exercise::goal::{Attempt, GoalBlock};
use crate::widgets::exercise::prediction::Prediction;
use crate::widgets::exercise::quiz::QuizBlock;
use crate::widgets::language::EnglishNote;
use crate::widgets::prose::Prose;
use crate::widgets::terminal;
use ending::ending;
use look::LookBlock;
use next_action::{Next, NextAction};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub lesson: Option<Arc<Lesson>>,
    /// The storage key of the lesson's progress.
    pub place: Option<AttrValue>,
    pub course: Rc<Vec<Entry>>,
    /// The lesson state as far as playback has revealed it.
    pub revealed: Option<Revealed>,
    /// The option of the open prediction that was chosen on the stage.
    pub picked: Option<usize>,
    pub trouble: Option<UiError>,
    pub arrival: Arrival,
    /// Whether presenter mode is on, in which answers stay hidden.
    pub is_presenting: bool,
    /// The first paragraphs of the lesson, shown until the worker has opened it.
    pub intro: Option<Element>,
}

#[component]
pub fn LessonColumn(props: &Props) -> Html {
    let client = use_lab_client();
    let on_do = &Callback::from({
        let client = client.clone();
        move |ask| match ask {
            RequestKind::Choose { .. } => client.act_in_lesson(ask),
            _ => client.act(ask),
        }
    });
    let mode = use_mode();
    let is_printing = use_is_printing();
    use_highlights(props, &client);
    let open = props.lesson.as_ref().zip(props.revealed.as_ref());
    let next = open.and_then(|(lesson, revealed)| next_action(lesson, revealed, &props.arrival));
    let is_begun = open.is_some_and(|(lesson, revealed)| has_progress(lesson, &revealed.state));
    use_focus_on_primary(
        open.map(|(_, revealed)| last_block(&revealed.state)).zip(next.clone()),
        is_begun,
    );
    let is_away = open.is_some_and(|(_, revealed)| {
        revealed.state.pause == Pause::Away && !revealed.state.shows_result
    });
    let (column, content) = (use_node_ref(), use_node_ref());
    use_scroll_to_notice(is_away, props.trouble.clone());
    let Some((lesson, revealed)) = open else {
        return html! {
            <main class="lesson" aria-label={t!("Lesson")} tabindex="-1" ref={column}>
                if let Some(error) = &props.trouble {
                    { open_error(error, &props.course) }
                } else {
                    { for props.intro.clone().map(|intro| Html::VRef(intro.into())) }
                    <p class="dim" role="status">{ t!("Opening the lesson ...") }</p>
                }
            </main>
        };
    };
    let state = &revealed.state;
    let count = if is_printing { usize::MAX } else { last_block(state) + 1 };
    let place = props.place.as_deref();
    let is_reached = |verdict: &RunnerRequest| {
        matches!(verdict, RunnerRequest::GoalVerdict { spent: Some(_), .. })
    };
    let reached = state.verdicts.iter().filter(|(_, verdict)| is_reached(verdict));
    let returns: Vec<usize> = reached.map(|(&goal, _)| end_of_result(lesson, goal)).collect();
    let blocks = lesson.blocks.iter().enumerate().take(count).map(|(index, source)| {
        let content = block(index, source, (lesson, revealed), props, mode, on_do);
        html! {
            <div class="lesson-block" data-block={index.to_string()} key={index}>
                if returns.contains(&index) {
                    <p class="returned">{ t!("The lesson goes on without your steps.") }</p>
                }
                { content }
            </div>
        }
    });
    let is_following = mode == Some(Mode::Following);
    let next = next.filter(|next| !(is_following && matches!(next, Next::Run { .. })));
    html! {
        <main class={classes!("lesson", is_following.then_some("following"))}
            aria-label={t!("Lesson")} tabindex="-1" ref={column.clone()}>
            if let Some(UiError::InvalidLesson(texts)) = &props.trouble {
                <div class="mistakes" role="alert">{ lesson_errors(texts) }</div>
            }
            { arrival(&props.arrival, place, has_progress(lesson, state), &client) }
            <EnglishNote />
            <div class="blocks" lang={lesson.front.lang.clone()} ref={content.clone()}>
                { for blocks }
            </div>
            if is_away { { branch_notice(&client) } }
            if state.ask == RunnerRequest::Done && !revealed.is_held {
                { ending(
                    state,
                    course::next(&props.course, place.unwrap_or_default(), &lesson.front.title),
                    start_again_button(&props.arrival, &client),
                ) }
            }
            { for mode.map(|mode| class::foot(mode, revealed)) }
            if let Some(next) = next { <NextAction {next} {column} {content} /> }
        </main>
    }
}

/// Whether the stage shows the result of a goal, and the next block needs the lesson's own run.
fn must_return(state: &LessonState) -> bool {
    state.shows_result && state.pause == Pause::Away
}

/// The index of the last block to show.
fn last_block(state: &LessonState) -> usize {
    state.block.saturating_sub(must_return(state).into())
}

/// The action for the bottom bar; `None` while the lesson advances automatically, or the learner is
/// on another branch.
fn next_action(lesson: &Lesson, revealed: &Revealed, arrival: &Arrival) -> Option<Next> {
    let (state, block) = (&revealed.state, revealed.state.block);
    match lesson.blocks.get(block) {
        _ if revealed.is_held => Some(Next::Skip),
        _ if must_return(state) => Some(Next::Return),
        _ if state.pause == Pause::Away || state.can_read_on() => None,
        Some(Block::Lab(lab)) if lab.is_setup() && *arrival != Arrival::Figure => None,
        Some(Block::Lab(lab)) => {
            let is_left =
                |exchange: &&Exchange| state.done.iter().all(|done| done.line != exchange.line);
            Some(Next::Run {
                block,
                steps: lab
                    .exchanges
                    .iter()
                    .filter(is_left)
                    .map(|exchange| exchange.action.to_string())
                    .collect(),
            })
        }
        _ => Some(Next::Below(block, state.ask.clone())),
    }
}

fn block(
    index: usize,
    block: &Block,
    (lesson, revealed): (&Lesson, &Revealed),
    props: &Props,
    mode: Option<Mode>,
    on_do: &Callback<RequestKind>,
) -> Html {
    let (state, is_for_room) = (&revealed.state, props.is_presenting);
    let is_here = state.pause == Pause::Waiting && index == state.block;
    let is_current = is_here && !revealed.is_held;
    let verdict = state.verdicts.get(&index).cloned();
    let is_vote =
        mode == Some(Mode::Teaching) || mode == Some(Mode::Following) && verdict.is_none();
    match block {
        Block::Predict(_) | Block::Quiz(_) if is_vote => html! {
            <Question {index} block={block.clone()} {verdict} {is_current}
                picked={props.picked.filter(|_| is_current)} {on_do} />
        },
        Block::Prose(text) => html! { <Prose text={text.text.clone()} /> },
        Block::Lab(lab) => transcript(lab, &state.done, is_here && revealed.is_held),
        Block::Predict(predict) => html! {
            <Prediction {index} predict={predict.clone()} {verdict} {is_current}
                has_node_options={is_current && has_node_options(state)}
                picked={props.picked.filter(|_| is_current)} is_covered={is_for_room} {on_do} />
        },
        Block::Quiz(quiz) => html! {
            <QuizBlock {index} quiz={quiz.clone()} {verdict} {is_current} {is_for_room} {on_do} />
        },
        Block::Goal(goal) => {
            let attempt = is_current.then(|| Attempt {
                spent: state.spent,
                checks: state.checks.clone(),
                has_begun: revealed.is_on_branch,
                is_out_of_steps: state.is_out_of_steps,
                note: state.note,
                is_playing: revealed.is_trying,
            });
            let has_result_text =
                end_of_result(lesson, index) > index + 1 || index + 1 == lesson.blocks.len();
            html! {
                <GoalBlock goal={goal.clone()} {verdict} {attempt} {has_result_text} {is_for_room}
                    {on_do} />
            }
        }
        Block::Look(look) => html! { <LookBlock look={look.clone()} /> },
        // An incident has a column of its own.
        Block::Incident(_) | Block::Task(_) => Html::default(),
    }
}

/// Whether clicks on nodes choose between the options of the open prediction.
fn has_node_options(state: &LessonState) -> bool {
    state.redirect_targets.iter().flatten().filter_map(|&node| state.option_naming(node)).count()
        > 1
}

/// Renders the notice shown below the blocks while the learner is on another branch.
fn branch_notice(client: &LabClient) -> Html {
    let client = client.clone();
    let on_click = move |_: MouseEvent| client.look(RequestKind::BackToLesson);
    html! {
        <p class="away">
            { t!("The lesson waits: you are on a run of your own.") }{ gap() }
            <button class="start-again" type="button" onclick={on_click}>
                { t!("Back to the lesson") }
            </button>
        </p>
    }
}

/// Renders the error that kept a lesson from opening, and links to the available lessons.
fn open_error(error: &UiError, course: &[Entry]) -> Html {
    let message = match error {
        UiError::Crashed => html! { <p>{ t!("No lesson can be played now.") }</p> },
        UiError::Rejected(hint) => html! { <p class="trouble">{ hint }</p> },
        UiError::InvalidLesson(texts) => lesson_errors(texts),
    };
    let link = |entry: &Entry| {
        let hreflang = lesson_hreflang(&entry.key);
        html! {
            <p><a class="next" href={entry.route.href()} {hreflang}>
                { t!("Lesson: {title}", title = plain(&entry.title)) }
            </a></p>
        }
    };
    let lessons = course::part(course, course::Part::Lesson);
    html! { <div role="alert">{ message }{ for lessons.map(link) }</div> }
}

fn lesson_errors(texts: &[AttrValue]) -> Html {
    html! {
        <>
            <p class="trouble">{ t!("This lesson has mistakes, and cannot be played:") }</p>
            { for texts.iter().map(|text| html! { <pre tabindex="0">{ text }</pre> }) }
        </>
    }
}

/// Hook: highlights the targets of the `look` blocks that the lesson has just passed. The
/// highlights are cleared at its next step.
#[hook]
fn use_highlights(props: &Props, client: &LabClient) {
    let lesson = props.lesson.clone();
    let block = props.revealed.as_ref().map(|revealed| revealed.state.block);
    let client = client.clone();
    let file = lesson.as_ref().map(|lesson| lesson.file.clone());
    use_effect_with((file, block), move |(_, block)| {
        let (Some(lesson), Some(block)) = (lesson, *block) else { return };
        let passed = lesson.blocks.iter().take(block).rev();
        let texts = passed.take_while(|block| matches!(block, Block::Prose(_) | Block::Look(_)));
        let sights: Vec<LookTarget> = texts
            .filter_map(|block| match block {
                Block::Look(look) => Some(look.sights.clone()),
                _ => None,
            })
            .flatten()
            .collect();
        client.dispatch(Action::Highlight(sights));
    });
}

/// Opens the dock tab that shows a `look` target, if there is one.
pub fn open_sight(sight: LookTarget, client: &LabClient) {
    match sight {
        LookTarget::Beliefs(_) => client.dispatch(Action::OpenTab(Some(Tab::Beliefs))),
        LookTarget::Events => client.dispatch(Action::OpenTab(Some(Tab::Events))),
        LookTarget::Why(node) => client.play(RequestKind::Diagnose { node: node.number() }),
        LookTarget::Node(_)
        | LookTarget::Link(..)
        | LookTarget::Timeline
        | LookTarget::Survival => {}
    }
}

/// The blocks up to this index are at the top of the lesson and need no scrolling.
const LAST_TOP_BLOCK: usize = 1;

/// Hook: scrolls new blocks into view and focuses the primary control.
#[hook]
fn use_focus_on_primary(step: Option<(usize, Next)>, is_begun: bool) {
    let seen = use_mut_ref(BTreeSet::<usize>::new);
    use_effect_with(step, move |step| {
        let Some((block, next)) = step.as_ref().filter(|_| !is_in_editor()) else { return };
        let primary = element("#primary");
        // A learner who tries a goal again goes on typing.
        let is_at_goal = matches!(next, Next::Below(_, RunnerRequest::Goal { .. }));
        let is_typing = is_at_goal && terminal::has_focus();
        if let Some(primary) = primary.as_ref().filter(|_| !is_typing) {
            let options = FocusOptions::new();
            options.set_prevent_scroll(true);
            // Ignore the error: the element is in the document and may already have the focus.
            let _ = primary.focus_with_options(&options);
        }
        let mut seen = seen.borrow_mut();
        let first_new = (0..=*block).find(|index| !seen.contains(index));
        let is_fresh = seen.is_empty() || *block == 0;
        if is_fresh {
            seen.clear();
        }
        seen.extend(0..=*block);
        let news = first_new.and_then(|index| element(&format!("[data-block='{index}']")));
        match news {
            // A resumed lesson scrolls to its current block.
            _ if is_fresh && is_begun && *block > LAST_TOP_BLOCK => {
                let here = element(&format!("[data-block='{block}']"));
                here.iter().for_each(|here| scroll_to(here, ScrollLogicalPosition::Start));
            }
            _ if is_fresh => {}
            Some(news) => scroll_below_output(&news),
            None if *next == Next::Skip => {
                let playing = element(".step.playing");
                playing.inspect(|step| scroll_to(step, ScrollLogicalPosition::Nearest));
            }
            None => primary
                .iter()
                .for_each(|primary| scroll_to(primary, ScrollLogicalPosition::Nearest)),
        }
    });
}

/// Scrolls a new block to the top of the column. If it follows a console, whose output it explains,
/// the end of that stays in view, in up to half of the column.
fn scroll_below_output(block: &HtmlElement) {
    let console = block
        .previous_element_sibling()
        .and_then(|before| before.query_selector(":scope > .transcript").ok()?);
    if let Some((console, column)) = console.zip(element("main.lesson")) {
        let top = |element: &Element| element.get_bounding_client_rect().top();
        let kept = (top(block) - top(&console)).min(f64::from(column.client_height()) / 2.0);
        block.style().set_property("scroll-margin-top", &format!("{kept:.0}px")).ok();
    }
    scroll_to(block, ScrollLogicalPosition::Start);
}

/// Hook: scrolls the "lesson waits" notice or the error message into view.
#[hook]
fn use_scroll_to_notice(is_away: bool, error: Option<UiError>) {
    use_effect_with((is_away, error), |_| {
        let notice = element(".lesson .away, .lesson .trouble");
        notice.iter().for_each(|notice| scroll_to(notice, ScrollLogicalPosition::Nearest));
    });
}
