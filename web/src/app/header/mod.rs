//! The header bar: the link to the course, the lesson's title and progress, and the menu.

mod course_list;
mod menu;
mod study_button;
mod world_switch;

use std::rc::Rc;
use std::sync::Arc;

use hashslot_base::SimDuration;
use hashslot_lab::path::{PATH, Question};
use hashslot_lab::sandbox::SANDBOX_KEY;
use hashslot_lesson::format::{Block, Node};
use yew::prelude::*;

use crate::browser::locale::{course_page, lesson_list, path_page, plain, t};
use crate::lab::client::use_lab_client;
use crate::lab::course::{self, Entry, Part, is_introductory};
use crate::lab::model::{Action, Arrival, Editor, PageMode, Sheet};
use crate::lab::route::Route;
use crate::lab::worlds::{ServerMode, Worlds};
use crate::lab::{Lesson, ViewState, reading};
use crate::screens::class::{ClassTools, use_mode};
use crate::widgets::brand::brand;
use crate::widgets::stars;
use course_list::is_finished;
use menu::{Menu, tool};
use study_button::study_button;
use world_switch::WorldSwitch;

#[derive(Properties, PartialEq)]
pub struct Props {
    /// The open lesson, if it is the user's own work.
    pub lesson: Option<Arc<Lesson>>,
    pub course: Rc<Vec<Entry>>,
    /// The storage key of the open lesson's progress.
    pub open: Option<AttrValue>,
    pub arrival: Arrival,
    /// The index of the lesson's current block.
    pub block: Option<usize>,
    /// The engine version that the worker reported; `None` until it responds.
    pub engine: Option<AttrValue>,
    pub shown: Option<Rc<ViewState>>,
    pub worlds: Worlds,
    pub mode: PageMode,
    /// The stars that the user has just got in the open level.
    pub stars: Option<u8>,
}

#[component]
pub fn Header(props: &Props) -> Html {
    let client = use_lab_client();
    let is_in_class = use_mode().is_some();
    let lesson = props.lesson.as_ref();
    let title = lesson.map(|lesson| plain(&lesson.front.title));
    let title = title.or_else(|| props.mode.tool_name());

    let open = lesson.and(props.open.as_deref()).unwrap_or_default();
    let question = course::question(&props.course, open);
    let is_level = question.is_some() && lesson.is_some_and(|lesson| lesson.is_level());
    let place = match question {
        Some((number, _)) => t!("Question {number} of {total}", number, total = PATH.len()),
        None => t!("Course"),
    };
    let is_further =
        |entry: &Entry| entry.key == open && matches!(entry.part, Part::Lesson | Part::Incident);
    let course = if props.course.iter().any(is_further) { lesson_list() } else { path_page() };
    let bar = lesson.zip(props.block).map(|(lesson, block)| match question {
        Some((_, question)) if is_level => {
            let is_over = lesson.challenge().is_none() && block >= lesson.blocks.len();
            level_progress(question, open, is_over || props.stars.is_some())
        }
        _ => progress(lesson, block, question.map_or(&[], |(_, it)| it.units), open),
    });
    let stars =
        question.map(|_| stars::of_units(course::starred(&props.course), open, props.stars));
    let stars = stars.filter(|all| all.iter().any(|&count| count > 0));

    let is_sandbox = props.open.as_deref() == Some(SANDBOX_KEY) && props.mode != PageMode::Served;
    let is_writing = matches!(props.mode, PageMode::Editor { editor: Editor::Draft(_), .. });
    let page =
        lesson.and(props.open.as_deref()).and_then(|key| reading::page_of(key, &props.course));

    // Beside a text, the header has only Share. Experiments use terms that a newcomer has yet to
    // meet, so a level does not offer them at all.
    let is_calm = props.mode.is_learning() && !is_sandbox;
    let is_newcomer = lesson.and(props.open.as_deref()).is_some_and(is_introductory);
    let elapsed = props.shown.as_ref().map_or(SimDuration::ZERO, |shown| shown.elapsed);
    let experiments = study_button(&client, elapsed);
    let waiting_tools =
        html! { if is_calm && !is_newcomer && !is_in_class { { experiments.clone() } } };
    html! {
        <header class={classes!("top", is_level.then_some("of-level"))}>
            { brand((!is_in_class).then(course_page)) }
            if props.worlds.offer == ServerMode::Cluster {
                <WorldSwitch worlds={props.worlds.clone()} />
            }
            <p class="title">
                if is_in_class {
                    <span class="to-course">{ place }</span>
                } else {
                    <a class="to-course" href={course}>{ place }</a>
                }
                <span class="lesson-title">{ title }</span>
            </p>
            <div class="progress-bar">{ for bar }{ for stars.as_deref().map(stars::total) }</div>
            if is_in_class { <ClassTools /> }
            if is_writing {
                <a class="to-drafts" href={Route::Editor.href()}>{ t!("Your drafts") }</a>
            }
            <div class="tools" hidden={is_in_class}>
                if !is_calm {
                    <button class="to-search" type="button" data-search="" aria-haspopup="dialog">
                        { t!("Search") }
                    </button>
                    if !is_sandbox {
                        <a class="to-sandbox" href={Route::Sandbox.href()}>{ t!("Sandbox") }</a>
                    }
                    { experiments }
                }
                { tool(&client, "share", t!("Share"), Action::OpenSheet(Some(Sheet::Share))) }
            </div>
            <Menu lesson={props.lesson.clone()} course={props.course.clone()}
                open={props.open.clone()} {page} {is_in_class}
                is_learning={props.mode.is_learning()}
                can_reload={!matches!(props.mode, PageMode::Doctor(_) | PageMode::Copy(_))}
                engine={props.engine.clone()} arrival={props.arrival.clone()}
                worlds={props.worlds.clone()} can_restart={is_calm} tools={waiting_tools}
                key={props.open.as_deref().unwrap_or_default().to_owned()} />
        </header>
    }
}

/// Renders one segment for each unit of the question. `is_over` covers the `open` level until its
/// result is stored.
fn level_progress(question: &Question, open: &str, is_over: bool) -> Html {
    let is_done = |id: &str| (id == open && is_over) || is_finished(id);
    let done = question.units.iter().filter(|id| is_done(id)).count();
    let label = t!("{done} of {total} parts done", done, total = question.units.len());
    html! {
        <span class="part" role="img" aria-label={label}>
            { for question.units.iter().map(|&id| segment(is_done(id), id == open)) }
        </span>
    }
}

/// Renders the progress bar: one segment per section, or per interactive block if the lesson has no
/// sections. The other `units` of its question keep their segments, around those of the `open` one.
fn progress(lesson: &Lesson, block: usize, units: &[&str], open: &str) -> Html {
    let (before, after) = units.split_at(units.iter().position(|&id| id == open).unwrap_or(0));
    let other = |id: &&str| segment(is_finished(id), false);

    let has_sections = lesson.blocks.iter().map(headings).sum::<usize>() > 1;
    let parts =
        |block: &Block| if has_sections { headings(block) } else { usize::from(!block.is_text()) };
    let total: usize = lesson.blocks.iter().map(parts).sum();
    let here: usize = lesson.blocks.iter().take(block + 1).map(parts).sum();

    // The open part is not done yet, unless the lesson is over.
    let is_over = block >= lesson.blocks.len();
    html! {
        if total > 1 {
            <span class="part" role="img"
                aria-label={t!("Part {number} of {total}", number = here.max(1), total)}>
                { for before.iter().map(other) }
                { for (1..=total).map(|part| segment(part < here || is_over, part == here)) }
                { for after.iter().skip(1).map(other) }
            </span>
        }
    }
}

fn segment(is_done: bool, is_open: bool) -> Html {
    html! { <i class={classes!(is_done.then_some("done"), is_open.then_some("here"))} /> }
}

fn headings(block: &Block) -> usize {
    let Block::Prose(prose) = block else { return 0 };
    let is_heading = |node: &&Node| matches!(node, Node::Heading { level: 1 | 2, .. });
    prose.text.nodes.iter().filter(is_heading).count()
}
