//! The header bar: the link to the course, the lesson's title and progress, and the menu.

mod study_button;
mod world_switch;

use std::rc::Rc;
use std::sync::Arc;

use hashslot_base::SimDuration;
use hashslot_lab::sandbox::SANDBOX_KEY;
use hashslot_lesson::format::{Block, Node};
use hashslot_node::Version;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::open_file::open_first;
use crate::browser::dom::{close_menu, selected_value};
use crate::browser::locale::{self, course_page, lesson_hreflang, plain, t};
use crate::browser::storage::{self, Progress, is_finished_on_platform, listed_lessons};
use crate::lab::client::{LabClient, use_lab_client};
use crate::lab::course::{self, Entry, Part, is_introductory};
use crate::lab::model::{Action, Arrival, Editor, PageMode, Sheet, Tab};
use crate::lab::navigation::{open_file, start_again};
use crate::lab::route::Route;
use crate::lab::worlds::{ServerMode, Worlds};
use crate::lab::{Lesson, reading};
use crate::screens::class::{ClassTools, use_mode};
use crate::screens::editor;
use crate::widgets::brand::brand;
use crate::widgets::{language, stars};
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
    /// The simulated time shown on the stage.
    pub elapsed: Option<SimDuration>,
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
    let levels: Vec<&Entry> = course::part(&props.course, Part::Level).collect();
    let is_open = |level: &&Entry| props.open.as_deref() == Some(&level.key);
    let level = lesson.and_then(|_| levels.iter().position(is_open));
    let place = match level {
        Some(at) => t!("Level {number} of {total}", number = at + 1, total = levels.len()),
        None => t!("Course"),
    };
    let bar = lesson.zip(props.block).map(|(lesson, block)| match level {
        Some(at) => {
            let is_over = lesson.challenge().is_none() && block >= lesson.blocks.len();
            level_progress(&levels, at, is_over || props.stars.is_some(), props.stars)
        }
        None => progress(lesson, block),
    });
    let is_sandbox = props.open.as_deref() == Some(SANDBOX_KEY) && props.mode != PageMode::Served;
    let is_writing = matches!(props.mode, PageMode::Editor { editor: Editor::Draft(_), .. });
    let page =
        lesson.and(props.open.as_deref()).and_then(|key| reading::page_of(key, &props.course));
    // A newcomer's screen has few controls: the search is in the menu, and experiments use terms
    // that the levels have yet to introduce.
    let has_all_tools = lesson.and(props.open.as_deref()).is_none_or(|key| !is_introductory(key));
    html! {
        <header class={classes!("top", level.map(|_| "of-level"))}>
            { brand((!is_in_class).then(course_page)) }
            if props.worlds.offer == ServerMode::Cluster {
                <WorldSwitch worlds={props.worlds.clone()} />
            }
            <p class="title">
                <span class="to-course">{ place }</span>
                <span class="lesson-title">{ title }</span>
            </p>
            <div class="progress-bar">{ for bar }</div>
            if is_in_class { <ClassTools /> }
            if is_writing { <a class="to-drafts" href="#write">{ t!("Your drafts") }</a> }
            <div class="tools" hidden={is_in_class}>
                if has_all_tools {
                    <button class="to-search" type="button" data-search="" aria-haspopup="dialog">
                        { t!("Search") }
                    </button>
                    if let Some(page) = page.clone() {
                        <a class="to-reading" href={page}>{ t!("Read") }</a>
                    }
                }
                if level.is_none() && !is_sandbox {
                    <a class="to-sandbox" href="#sandbox">{ t!("Sandbox") }</a>
                }
                if has_all_tools {
                    { study_button(&client, props.elapsed.unwrap_or(SimDuration::ZERO)) }
                }
                { tool(&client, "share", t!("Share"), Action::OpenSheet(Some(Sheet::Share))) }
            </div>
            <Menu lesson={props.lesson.clone()} course={props.course.clone()}
                open={props.open.clone()} {page} {is_in_class}
                is_learning={props.mode.is_learning()}
                can_reload={!matches!(props.mode, PageMode::Doctor(_) | PageMode::Copy(_))}
                engine={props.engine.clone()} arrival={props.arrival.clone()}
                worlds={props.worlds.clone()} is_in_lesson={props.mode.is_learning() && !is_sandbox}
                key={props.open.as_deref().unwrap_or_default().to_owned()} />
        </header>
    }
}

fn is_finished(key: &str) -> bool {
    Progress::of(key).is_some_and(|progress| progress.is_done) || is_finished_on_platform(key)
}

/// Renders one segment per level, and the sum of the stars.
/// `is_over` and `stars` cover the open level until they are stored.
fn level_progress(levels: &[&Entry], open: usize, is_over: bool, stars: Option<u8>) -> Html {
    let is_won = |(at, level): (usize, &&Entry)| (at == open && is_over) || is_finished(&level.key);
    let wins: Vec<bool> = levels.iter().enumerate().map(is_won).collect();
    let won = wins.iter().filter(|is_won| **is_won).count();
    let segment = |(at, is_won): (usize, &bool)| {
        html! { <i class={classes!(is_won.then_some("done"), (at == open).then_some("here"))} /> }
    };
    let label = t!("{won} of {total} levels won", won, total = wins.len());
    let stars = stars::of_levels(levels.iter().copied(), &levels[open].key, stars);
    html! {
        <>
            <span class="part" role="img" aria-label={label}>
                { for wins.iter().enumerate().map(segment) }
            </span>
            if stars.iter().any(|&count| count > 0) { { stars::total(&stars) } }
        </>
    }
}

/// Renders the progress bar: one segment per section, or per interactive block if the lesson has no
/// sections.
fn progress(lesson: &Lesson, block: usize) -> Html {
    let has_sections = lesson.blocks.iter().map(headings).sum::<usize>() > 1;
    let parts =
        |block: &Block| if has_sections { headings(block) } else { usize::from(!block.is_text()) };
    let total: usize = lesson.blocks.iter().map(parts).sum();
    let here: usize = lesson.blocks.iter().take(block + 1).map(parts).sum();
    html! {
        if total > 1 {
            <span class="part" role="img"
                aria-label={t!("Part {number} of {total}", number = here.max(1), total)}>
                { for (0..total).map(|part| html! {
                    <i class={(part < here).then_some("done")} /> })
                }
            </span>
        }
    }
}

fn headings(block: &Block) -> usize {
    let Block::Prose(prose) = block else { return 0 };
    let is_heading = |node: &&Node| matches!(node, Node::Heading { level: 1 | 2, .. });
    prose.text.nodes.iter().filter(is_heading).count()
}

fn tool(client: &LabClient, id: &'static str, name: String, action: Action) -> Html {
    let client = client.clone();
    let onclick = move |_: MouseEvent| {
        close_menu();
        client.dispatch(action.clone());
    };
    html! { <button {id} type="button" {onclick}>{ name }</button> }
}

#[derive(Properties, PartialEq)]
struct MenuProps {
    lesson: Option<Arc<Lesson>>,
    course: Rc<Vec<Entry>>,
    engine: Option<AttrValue>,
    open: Option<AttrValue>,
    arrival: Arrival,
    worlds: Worlds,
    /// Whether the menu offers to start again.
    is_in_lesson: bool,
    is_in_class: bool,
    /// Whether a lesson or the sandbox is open, whose state the page restores after a reload.
    is_learning: bool,
    /// Whether the page may reload to switch its language. Diagnose and a copy would lose work.
    can_reload: bool,
    /// The path of the open lesson's reading page.
    page: Option<String>,
}

#[component]
fn Menu(props: &MenuProps) -> Html {
    let client = use_lab_client();
    let worlds = props.worlds.clone();
    let on_file = move |event: Event| {
        let input = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
        open_first(input.and_then(|input| input.files()), &worlds);
    };
    // Render again on toggle: the stored progress may have changed since the menu was last open.
    let look = use_force_update();
    let on_toggle = move |_: Event| look.force_update();
    let entry = |key: &str, route: &Route, title: &str, minutes: Option<u32>, about: &str| {
        let is_open = (Some(key) == props.open.as_deref()).then_some("page");
        let (best, hreflang) = (storage::stars(key), lesson_hreflang(key));
        let state = match (Progress::of(key), minutes) {
            _ if is_finished(key) => t!("done \u{2713}"),
            (None, Some(minutes)) => t!("{minutes} min", minutes),
            (Some(_), _) | (None, None) => t!("started"),
        };
        html! {
            <li>
                <a href={route.href()} {hreflang} aria-current={is_open}>
                    <strong>{ title }</strong>
                    <span class="minutes">
                        if best > 0 { { stars::row(best) } } else { { state } }
                    </span>
                    if !about.is_empty() { <span class="about">{ about }</span> }
                </a>
            </li>
        }
    };
    let levels = course::part(&props.course, Part::Level).zip(1..).map(|(level, number)| {
        let title = format!("{number}. {}", plain(&level.title));
        entry(&level.key, &level.route, &title, Some(level.minutes), "")
    });
    let builtin = course::part(&props.course, Part::Lesson).map(|lesson| {
        let (title, about) = (plain(&lesson.title), plain(&lesson.about));
        entry(&lesson.key, &lesson.route, &title, Some(lesson.minutes), &about)
    });
    let own = listed_lessons();
    let own = own.iter().filter(|(key, _)| props.course.iter().all(|listed| listed.key != *key));
    let own = own.map(|(key, title)| {
        entry(key, &Route::Lesson(key.clone()), title, None, &t!("A lesson of your own"))
    });
    let place =
        (props.is_learning && props.open.is_some()).then_some((&props.worlds.page, &props.arrival));
    let engine = match props.engine.as_deref() {
        Some(version) => t!("engine {version}", version),
        None => t!("starting ..."),
    };
    html! {
        <details class="menu" id="lessons" ontoggle={on_toggle}>
            <summary aria-label={t!("Menu")} title={t!("Menu")}>{ "\u{22ef}" }</summary>
            <ul class="panel">
                if props.can_reload {
                    <li class="languages">
                        { language::switch(place) }
                        { language::origin_note() }
                    </li>
                }
                { for levels }
                <li class="beginnings">
                    { tool(&client, "details", t!("Details"), Action::OpenTab(Some(Tab::Events))) }
                    { tool(&client, "keys", t!("Settings and keys"),
                        Action::OpenSheet(Some(Sheet::Keys))) }
                    { tool(&client, "hand-in", t!("Hand in your work ..."),
                        Action::OpenSheet(Some(Sheet::HandIn))) }
                    if !props.is_in_class {
                        <button type="button" data-search="" aria-haspopup="dialog">
                            { t!("Search") }
                        </button>
                    }
                </li>
                if let Some(page) = props.page.clone() {
                    <li><a href={page}><strong>{ t!("Read this lesson") }</strong></a></li>
                }
                <li>
                    <a href={course_page()}>
                        <strong>{ t!("All lessons") }</strong>
                        <span class="about">{ t!("Chapters, and your progress") }</span>
                    </a>
                </li>
                <li>
                    <a href="#sandbox">
                        <strong>{ t!("Sandbox") }</strong>
                        <span class="about">
                            { t!("Build a cluster of your own, and break it") }
                        </span>
                    </a>
                </li>
                <li>
                    <a href="#diagnose" onclick={|_| { close_menu(); }}>
                        <strong>{ t!("Diagnose") }</strong>
                        <span class="about">{ t!("Paste the output of a real cluster") }</span>
                    </a>
                </li>
                { for builtin }
                { for own }
                <li>
                    <label class="file">
                        { t!("Open a file: a lesson (.md), or a saved or recorded run") }
                        <input type="file" id="open-file" accept=".md,.lab,.session,text/*"
                            onchange={on_file} />
                    </label>
                </li>
                if props.is_in_lesson { { restart_items(props) } }
                <li>
                    <a href="#write" hreflang={locale::language().english_hreflang()}
                        onclick={|_| { close_menu(); }}>
                        <strong>{ t!("Write a lesson") }</strong>
                        <span class="about">
                            { t!("For teachers: the editor and your drafts") }
                        </span>
                    </a>
                </li>
                <li class="engine" id="engine" data-ready={props.engine.is_some().to_string()}>
                    { engine }
                </li>
            </ul>
        </details>
    }
}

/// Renders the menu items that restart the lesson or the course, and the server selector.
fn restart_items(props: &MenuProps) -> Html {
    // A lesson opened from a saved run has no file, and its server version cannot be changed.
    let lesson = props.lesson.as_ref().filter(|lesson| !lesson.file.is_empty());
    let (page, arrival) = (props.worlds.page.clone(), props.arrival.clone());
    let on_lesson = move |_: MouseEvent| {
        close_menu();
        start_again(&arrival, &page);
    };
    let page = props.worlds.page.clone();
    let on_course = move |_: MouseEvent| {
        close_menu();
        page.dispatch(Action::OpenSheet(Some(Sheet::Course)));
    };
    let page = props.worlds.page.clone();
    let on_copy = move |_: MouseEvent| {
        close_menu();
        editor::copy_open_lesson(&page);
    };
    html! {
        <li class="beginnings">
            <button id="again" type="button" onclick={on_lesson}>
                { t!("Start this lesson again") }
            </button>
            <button id="course" type="button" onclick={on_course}>
                { t!("Start the course again ...") }
            </button>
            if let Some(lesson) = lesson.filter(|lesson| !lesson.source.is_empty()) {
                <button id="edit-copy" type="button" onclick={on_copy}>
                    { t!("Edit a copy") }
                </button>
                // A class is marked by the rules that its lesson names.
                if !props.is_in_class { { servers(lesson, &props.worlds.page) } }
            }
        </li>
    }
}

/// Renders the server version selector. Choosing another version restarts the lesson.
fn servers(lesson: &Arc<Lesson>, page: &LabClient) -> Html {
    let (lesson, page) = (lesson.clone(), page.clone());
    let version = lesson.front.version;
    let on_choice = move |event: Event| {
        let Some(Ok(version)) = selected_value(&event).map(|name| name.parse()) else { return };
        close_menu();
        open_file(lesson.file.clone(), lesson.source_for(version), &page);
    };
    let option = |one: Version| {
        html! { <option selected={one == version}>{ one.title() }</option> }
    };
    html! {
        <label>
            { t!("Rules of") }{ " " }
            <select id="server" onchange={on_choice}>{ for Version::ALL.map(option) }</select>
        </label>
    }
}
