//! The root component, which lays out the web app.
//!
//! Components send requests to the lab through the [`LabClient`] in the context and render the
//! plain data that comes back, so each can be read on its own. There is one lab for each of the two
//! [`Worlds`]; components get only the lab of the shown world.

use std::rc::Rc;

use web_sys::Element;
use yew::prelude::*;

use crate::class::{self, ClassRoot};
use crate::cluster_switch::{ServerMode, World, Worlds, use_world};
use crate::components::course::Course;
use crate::components::dock::Dock;
use crate::components::hand_in::HandInSheet;
use crate::components::header::Header;
use crate::components::keys::Keys;
use crate::components::lesson::LessonColumn;
use crate::components::mention::{Palette, use_hover_highlight, use_palette};
use crate::components::notice::Notice;
use crate::components::served::ServedColumn;
use crate::components::share::Share;
use crate::components::stage::StagePanel;
use crate::components::status_line::StatusLine;
use crate::components::terminal::Terminal;
use crate::components::timeline::Timeline;
use crate::course::{Entry, use_course};
use crate::doctor::{Aliases, DoctorColumn, ShareDiagnosis};
use crate::editor::{self, Editor};
use crate::files::use_dropped_files;
use crate::hooks::{use_busy_indicator, use_keys, use_playback, use_title};
use crate::incident::{IncidentColumn, KnownNodes};
use crate::lab::{Pause, RequestKind};
use crate::lab_client::LabClient;
use crate::level::LevelColumn;
use crate::live_reload::use_live_reload;
use crate::model::{Action, Model, Sheet, UiError};
use crate::navigation::{use_address, use_progress};
use crate::polling::use_polling;
use crate::reveal::is_setup;
use crate::sandbox::{FormSheet, SandboxColumn, use_sandbox_clock};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub offer: ServerMode,
    /// A notice about the web app itself, shown at startup.
    pub notice: Option<&'static str>,
    /// The first paragraphs of the lesson, which `intro.js` showed while the module loaded.
    pub intro: Option<Element>,
}

/// The root component.
#[component]
pub fn App(props: &Props) -> Html {
    let (here, page) = use_lab(World::Page);
    let (there, server) = use_lab(World::Served);
    let offer = props.offer;
    let worlds = Worlds { shown: use_world(offer), offer, page: page.clone() };
    use_initial_requests(&page, props.notice);
    use_address(&page, offer);
    use_live_reload(&page, offer);
    use_progress(&here, &page);
    use_title(&here);
    let takes_files = here.doctor.is_some() || here.editor.is_some();
    use_dropped_files(&worlds, takes_files && worlds.shown == World::Page);
    use_busy_indicator(&page);
    use_auto_advance(&here, &page);
    use_polling(&there, &server, &worlds);
    let (model, client) = match worlds.shown {
        World::Page => (&here, &page),
        World::Served => (&there, &server),
    };
    use_playback(model, client);
    use_sandbox_clock(model, client);
    use_keys(model, client);
    use_hover_highlight();
    let course = use_course(&here.lessons);
    let palette = use_palette(model.lesson.as_ref(), model.shown.as_deref());

    let aliases = use_memo(model.doctor.clone(), |it| it.as_ref().map(|it| it.aliases()));
    let aliases: Aliases = (*aliases).clone().unwrap_or_default();

    let class = classes!(
        "lab",
        model.tab().map(|_| "with-dock"),
        model.is_investigating().then_some("investigating"),
        model.is_sandbox().then_some("in-sandbox"),
        model.is_level().then_some("in-level"),
        model.panels.is_terminal_open.then_some("with-terminal"),
        model.panels.is_presenting.then_some("presenting"),
        (worlds.shown == World::Served).then_some("served"),
        model.editor.as_ref().map(Editor::class),
        model.doctor.as_ref().map(|_| "diagnosing"),
        model.doctor.as_ref().filter(|it| !it.has_copy()).map(|_| "without-stage"),
    );
    // Both terminals stay mounted, open or closed, so that they keep their contents.
    let terminal = |world: World, model: &Model, client: &LabClient| {
        let is_open = model.panels.is_terminal_open && worlds.shown == world;
        html! {
            <ContextProvider<LabClient> context={client.clone()}>
                <Terminal key={model.previews} {is_open} shown={model.shown.clone()}
                    is_docked={model.is_sandbox() && worlds.shown == world}
                    lesson={model.key.clone()} motion={model.motion}
                    output={model.output.clone()} input={model.input.clone()} />
            </ContextProvider<LabClient>>
        }
    };
    let notice = here.notice.clone().map(|text| {
        html! { <Notice {text} page={page.clone()} /> }
    });
    let class_course = class::is_offered().then(|| course.clone());
    let app = html! {
        <>
        { notice }
        <div {class}>
            <ContextProvider<LabClient> context={client.clone()} key={worlds.shown.name()}>
                <ContextProvider<Palette> context={palette}>
                    { panels(model, &here, &worlds, course, aliases, props.intro.clone()) }
                </ContextProvider<Palette>>
            </ContextProvider<LabClient>>
            { terminal(World::Page, &here, &page) }
            { terminal(World::Served, &there, &server) }
        </div>
        </>
    };
    match class_course {
        Some(course) => {
            html! { <ClassRoot model={here} client={page} {course}>{ app }</ClassRoot> }
        }
        None => app,
    }
}

/// Renders the components of the shown world, except for the terminals.
fn panels(
    model: &Model,
    here: &Model,
    worlds: &Worlds,
    course: Rc<Vec<Entry>>,
    aliases: Aliases,
    intro: Option<Element>,
) -> Html {
    let shown = model.shown.as_ref();
    let revealed = model.revealed();
    let incident = model.lesson.as_ref().zip(shown.filter(|it| it.incident.is_some()));
    let debrief = shown.and_then(|it| it.incident.as_ref()?.debrief.as_ref());
    let column = match (worlds.shown, shown.filter(|_| model.is_sandbox()), &model.doctor, incident)
    {
        (_, _, Some(doctor), _) => html! {
            <DoctorColumn doctor={doctor.clone()}
                is_on_branch={shown.is_some_and(|it| it.branch().is_some())} />
        },
        (_, Some(shown), ..) => html! { <SandboxColumn shown={shown.clone()} /> },
        (.., Some((lesson, shown))) => html! {
            <IncidentColumn lesson={lesson.clone()} shown={shown.clone()} place={model.key.clone()}
                lessons={model.lessons.clone()} arrival={model.arrival.clone()} />
        },
        (World::Page, ..) if model.is_level() => html! {
            if let Some((lesson, shown)) = model.lesson.clone().zip(shown.cloned()) {
                <LevelColumn key={model.key.as_deref().unwrap_or_default()} {lesson} {shown}
                    place={model.key.clone()} course={course.clone()}
                    arrival={model.arrival.clone()} />
            }
        },
        (World::Page, ..) => html! {
            <LessonColumn lesson={model.lesson.clone()} place={model.key.clone()}
                course={course.clone()} revealed={revealed.clone()} picked={model.picked}
                trouble={model.error.clone()} arrival={model.arrival.clone()}
                is_presenting={model.panels.is_presenting} {intro} />
        },
        (World::Served, ..) => html! {
            <ServedColumn shown={model.shown.clone()} redirects={model.redirects.clone()}
                far_end={model.connection} />
        },
    };
    html! {
        <>
            <Header lesson={model.lesson.clone().filter(|_| model.tool().is_none())} {course}
                tool={model.tool()} is_writing={matches!(model.editor, Some(Editor::Draft(_)))}
                open={here.key.clone()} arrival={here.arrival.clone()}
                block={revealed.map(|it| it.state.block)}
                engine={model.engine.clone()} elapsed={shown.map(|it| it.elapsed)}
                worlds={worlds.clone()} />
            { editor::view(model) }
            { column }
            if let Some((lesson, shown)) = incident.filter(|_| model.is_investigating()) {
                <KnownNodes shown={shown.clone()} lesson={lesson.clone()} />
            } else {
                <StagePanel shown={model.shown.clone()} lesson={model.lesson.clone()}
                    motion={model.motion} pace={model.pace} ringed={model.panels.ringed.clone()}
                    layers={model.layers.or(debrief.map(|it| it.layers))}
                    question={model.question()} aliases={aliases.clone()}
                    redirects={model.redirects.clone()} />
            }
            <Dock tab={model.tab()} shown={model.shown.clone()} why={model.why.clone()}
                masters={model.lesson.as_ref().map_or(1, |it| it.front.cluster.masters)}
                ringed={model.panels.ringed.clone()} />
            <StatusLine shown={model.shown.clone()} {aliases}
                note={model.note.clone()} trouble={status_error(model)}
                is_busy={model.is_busy} forming={model.forming.clone()} />
            if !model.is_level() {
                <Timeline shown={model.shown.clone()} motion={model.motion}
                    far_end={model.connection} />
            }
            if model.panels.sheet == Some(Sheet::Share) && model.editor.is_none() {
                if let Some(doctor) = &model.doctor {
                    <ShareDiagnosis examination={doctor.examination.clone()} />
                } else {
                    <Share />
                }
            }
            if let (Some(Sheet::Sandbox(form)), Some(shown)) = (model.panels.sheet, shown) {
                <FormSheet {form} shown={shown.clone()} />
            }
            if model.panels.sheet == Some(Sheet::Course) {
                <Course lessons={here.lessons.clone()} />
            }
            if model.panels.sheet == Some(Sheet::HandIn) {
                <HandInSheet lessons={here.lessons.clone()} />
            }
            if model.panels.sheet == Some(Sheet::Keys) {
                <Keys shown={model.shown.clone()} pace={model.pace} />
            }
        </>
    }
}

/// Hook: the UI state and the request client of one world.
#[hook]
fn use_lab(world: World) -> (UseReducerHandle<Model>, LabClient) {
    let model = use_reducer(Model::default);
    let client = use_memo((), |_| LabClient::new(world, model.dispatcher()));
    (model, (*client).clone())
}

/// Hook: on mount, shows the startup notice and requests the engine version and the lesson list.
#[hook]
fn use_initial_requests(client: &LabClient, notice: Option<&'static str>) {
    let client = client.clone();
    use_effect_with((), move |()| {
        client.dispatch(Action::Notice(notice.map(AttrValue::from)));
        client.play(RequestKind::Version);
        client.play(RequestKind::Lessons);
    });
}

/// Hook: advances past prose, `look` blocks and setup blocks automatically, once playback has
/// caught up.
#[hook]
fn use_auto_advance(model: &UseReducerHandle<Model>, client: &LabClient) {
    let open = model.lesson.as_ref().zip(model.shown.as_ref()).filter(|_| model.hold.is_none());
    let ask = open.and_then(|(lesson, shown)| {
        let (state, block) = (&shown.lesson, shown.lesson.block);
        let is_setup =
            state.pause == Pause::Waiting && lesson.blocks.get(block).is_some_and(is_setup);
        let ask = state.can_read_on().then_some(RequestKind::Continue);
        Some((
            lesson.file.clone(),
            block,
            ask.or(is_setup.then_some(RequestKind::RunBlock { block }))?,
        ))
    });
    let client = client.clone();
    use_effect_with(ask, move |ask| {
        match ask {
            // Advancing past prose must not move the stage, even if a link opened it at an earlier
            // time.
            Some((.., RequestKind::Continue)) => client.play(RequestKind::Continue),
            Some((.., ask)) => client.act(ask.clone()),
            None => {}
        }
    });
}

/// The error to show in the status line, if any. A lesson that failed to open is reported in the
/// lesson column instead.
fn status_error(model: &Model) -> Option<AttrValue> {
    match &model.error {
        Some(UiError::Crashed) => Some("The simulation has stopped.".into()),
        // Requests fail while the server is disconnected, so report the cause instead.
        _ if model.connection.is_disconnected() => Some(CONNECTION_LOST.into()),
        Some(UiError::Rejected(hint)) if model.lesson.is_some() => Some(hint.clone()),
        _ => None,
    }
}

/// The notice shown when the server is unreachable and the app was loaded from the browser's cache.
pub const OFFLINE_NOTICE: &str = concat!(
    "The server does not answer. This is the copy that your browser kept, version ",
    env!("CARGO_PKG_VERSION"),
    "; the server may have a newer one. Reload the page to try again."
);
const CONNECTION_LOST: &str = "The connection to the server is lost. You see the last state \
    that it sent. The page tries again by itself.";
