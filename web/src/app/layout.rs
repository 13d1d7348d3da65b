//! The arrangement of the panels, which depends on the page's mode and on the lab's activity.

use std::rc::Rc;

use hashslot_base::SimDuration;
use hashslot_message::{Message, message};
use web_sys::Element;
use yew::prelude::*;

use super::dialogs::course::Course;
use super::dialogs::hand_in::HandInSheet;
use super::dialogs::keys::Keys;
use super::dialogs::replay::ReplayMoves;
use super::dialogs::share::Share;
use super::header::{Header, PhoneTools};
use crate::browser::locale::t;
use crate::lab::course::{self, Entry};
use crate::lab::model::{Activity, Aliases, Editor, Figures, Model, PageMode, Sheet, UiError};
use crate::lab::progress::{Saver, is_begun};
use crate::lab::worlds::Worlds;
use crate::screens::doctor::{DoctorColumn, ShareDiagnosis};
use crate::screens::editor;
use crate::screens::incident::KnownNodes;
use crate::screens::projector::{self, Projector};
use crate::screens::sandbox::{FormSheet, SandboxColumn};
use crate::screens::served::ServedColumn;
use crate::screens::unit::{Finale, UnitColumn};
use crate::widgets::arrival;
use crate::widgets::dock::Dock;
use crate::widgets::prose::Figure;
use crate::widgets::stage::{self, ExperimentPanel, SequencePanel, StagePanel, cover, duration};
use crate::widgets::status_line::StatusLine;
use crate::widgets::timeline::Timeline;

/// The shortest wait before a prediction that the caption mentions.
const WAIT_TOLD_MIN: SimDuration = SimDuration::from_millis(100);

/// The inputs of the panels of the shown world.
pub struct Layout<'a> {
    /// The model of the shown world.
    pub model: &'a Model,
    /// The model of the in-browser world, which has the course.
    pub here: &'a Model,
    pub worlds: &'a Worlds,
    pub course: Rc<Vec<Entry>>,
    pub aliases: Aliases,
    /// The first paragraphs of the lesson, which `intro.js` showed while the module loaded.
    pub intro: Option<Element>,
    pub is_phone: bool,
}

/// The classes of the root element that follow from the model.
fn classes_of(model: &Model) -> Classes {
    let of_activity = match model.activity() {
        Activity::Lesson | Activity::Incident(_) => None,
        Activity::Task(_) => Some("in-level"),
        Activity::Sandbox(_) => Some("in-sandbox"),
    };
    let of_mode = match &model.mode {
        PageMode::Learning | PageMode::Copy(_) => Classes::new(),
        PageMode::Editor { editor, .. } => classes!(match editor {
            Editor::Start => "before-writing",
            Editor::Draft(_) => "writing",
        }),
        PageMode::Doctor(doctor) => {
            classes!("diagnosing", (!doctor.has_copy()).then_some("without-stage"))
        }
        PageMode::Served => classes!("served"),
    };
    classes!(
        "lab",
        is_opening(model).then_some("opening"),
        model.tab().map(|_| "with-dock"),
        of_activity,
        model.is_investigating().then_some("investigating"),
        model.is_in_unit().then_some("in-unit"),
        model.shows_steps().then_some("with-steps"),
        model.is_workshop().then_some("in-workshop"),
        model.panels.is_terminal_open.then_some("with-terminal"),
        model.panels.is_presenting.then_some("presenting"),
        model.turn().map(|_| "projector"),
        of_mode,
    )
}

/// Whether a text is on its way, without an error or a progress message to show.
fn is_opening(model: &Model) -> bool {
    let is_quiet = model.error.is_none() && model.forming.is_none() && !model.is_busy;
    model.mode.is_learning() && model.lesson.is_none() && is_quiet
}

impl Layout<'_> {
    /// The classes of the root element, by which the style sheets arrange the panels.
    pub fn root_classes(&self) -> Classes {
        classes!(classes_of(self.model), self.is_paged().then_some("paged"))
    }

    /// Renders the banner of a visit, if the column has no room for it.
    pub fn visit_bar(&self) -> Option<Html> {
        let link = self.model.arrival.visited().filter(|_| self.is_paged())?;
        Some(arrival::visit_bar(link, self.model.key.as_deref(), &self.worlds.page))
    }

    /// Whether a unit has the fixed screen of a phone. The dock takes the column's place there.
    fn is_paged(&self) -> bool {
        let model = self.model;
        self.is_phone && model.is_in_unit() && model.tab().is_none() && model.turn().is_none()
    }

    /// The state of the live figures, if they take the stage.
    fn figures(&self) -> Option<&Figures> {
        let model = self.model;
        (model.is_in_unit() && model.turn().is_none()).then_some(&model.figures)
    }

    /// Renders all panels except for the terminals.
    pub fn panels(&self) -> Html {
        let model = self.model;
        html! {
            <>
                { projector::switch(model) }
                { self.projector().unwrap_or_else(|| self.header()) }
                if let PageMode::Editor { editor, .. } = &model.mode {
                    { editor::view(editor, model) }
                }
                if model.turn().is_none() { { self.column() } }
                { self.picture() }
                <Dock tab={model.tab()} shown={model.shown.clone()} why={model.why.clone()}
                    masters={model.lesson.as_ref().map_or(1, |open| open.front.cluster.masters)}
                    ringed={model.panels.ringed.clone()} />
                // Yew inserts a new panel before the next node that it knows, and a closed dock has
                // none. A dialog that closes in the same render would be gone by then.
                <div class="dialogs">
                    if let Some(sheet) = model.panels.sheet { { self.sheet(sheet) } }
                </div>
            </>
        }
    }

    /// Renders the stage, its caption, and the controls for time.
    fn picture(&self) -> Html {
        let model = self.model;
        if let Some(block) = self.figures().and_then(|figures| figures.staged.clone()) {
            return html! { <div class="stage figure-stage"><Figure {block} /></div> };
        }

        let is_watched = model.revealed().is_some_and(|it| it.is_held || it.is_trying);
        html! {
            <>
                { self.stage() }
                <StatusLine shown={model.shown.clone()} aliases={self.aliases.clone()}
                    note={model.note.clone()} trouble={status_error(model)}
                    is_busy={model.is_busy} forming={model.forming.clone()} motion={model.motion}
                    covered={question_caption(model)} shows_steps={model.shows_steps()}
                    has_transport={model.has_transport() && !model.is_investigating()}
                    has_tools={!self.is_paged()}
                    is_skip_primary={is_watched && !model.shows_task()} />
                if model.shows_steps() && model.turn().is_none() {
                    <Timeline shown={model.shown.clone()} motion={model.motion}
                        far_end={model.connection} />
                }
            </>
        }
    }

    /// Renders the heading and the slide of a presentation, if there is one.
    fn projector(&self) -> Option<Html> {
        let model = self.model;
        let (lesson, shown, turn) = (model.lesson.clone()?, model.shown.clone()?, model.turn()?);
        let key = model.key.as_deref().filter(|_| model.mode.is_learning());
        let next = key.and_then(|key| course::next(&self.course, key, &lesson.front.title));
        Some(html! { <Projector {lesson} {shown} turn={turn.clone()} next={next.cloned()} /> })
    }

    fn header(&self) -> Html {
        let Layout { model, here, .. } = *self;
        html! {
            <Header mode={model.mode.clone()} course={self.course.clone()}
                lesson={model.lesson.clone().filter(|_| model.mode.is_learning())}
                open={here.key.clone()} saver={Saver::of(here, &self.worlds.page)}
                block={model.revealed().map(|revealed| revealed.state.block)}
                engine={model.engine.clone()} worlds={self.worlds.clone()}
                stars={model.shown_stars()}
                phone_tools={self.is_paged().then(|| PhoneTools::of(model))}
                shown={model.shown.clone()} />
        }
    }

    /// Renders the column beside the stage.
    fn column(&self) -> Html {
        let model = self.model;
        match &model.mode {
            PageMode::Learning | PageMode::Editor { .. } | PageMode::Copy(_) => {
                self.column_of_activity()
            }
            PageMode::Doctor(doctor) => {
                let branch = model.shown.as_ref().and_then(|shown| shown.branch());
                html! { <DoctorColumn doctor={doctor.clone()} is_on_branch={branch.is_some()} /> }
            }
            PageMode::Served => html! {
                <ServedColumn shown={model.shown.clone()} redirects={model.redirects.clone()}
                    far_end={model.connection} />
            },
        }
    }

    fn column_of_activity(&self) -> Html {
        let model = self.model;
        if let Some(shown) = model.shown.clone().filter(|_| model.is_sandbox()) {
            return html! { <SandboxColumn {shown} /> };
        }

        let has_terminal = model.panels.is_terminal_open || model.is_workshop();
        let is_covered = has_terminal && model.panels.shows_output;

        // This column also reports that nothing is open yet, or that opening failed.
        html! {
            <UnitColumn lesson={model.lesson.clone()} shown={model.shown.clone()}
                revealed={model.revealed()} place={model.key.clone()} course={self.course.clone()}
                built_in={model.lessons.clone()} arrival={model.arrival.clone()}
                work={model.work.clone()}
                has_acted={model.actions > 0} picked={model.picked} trouble={model.error.clone()}
                intro={self.intro.clone()} is_terminal_open={model.panels.is_terminal_open}
                is_own_lab={model.mode.is_learning() && !model.panels.is_presenting}
                figures={self.figures().cloned()}
                is_paged={self.is_paged()} {is_covered} />
        }
    }

    /// Renders the stage, or what takes its place: an incident's known nodes, or a sequence.
    fn stage(&self) -> Html {
        let model = self.model;
        let open = model.lesson.clone().zip(model.shown.clone());
        if let Some((lesson, shown)) = open.filter(|_| model.is_investigating()) {
            return html! { <KnownNodes {shown} {lesson} /> };
        }
        if let Some(sequence) =
            model.shown.as_ref().and_then(|shown| shown.picture.sequence.clone())
        {
            return html! { <SequencePanel {sequence} /> };
        }

        // An experiment keeps its framing while the text goes on.
        let experiment = model.shown.as_ref().and_then(|shown| shown.picture.experiment.as_ref());
        let block =
            experiment.and_then(|it| it.block).or(model.revealed().map(|it| it.state.block));
        let open = model.lesson.as_ref().zip(block);
        let framing = open.and_then(|(lesson, block)| lesson.framing_at(block).cloned());
        let debrief = match model.activity() {
            Activity::Incident(incident) => incident.debrief.as_ref(),
            Activity::Lesson | Activity::Task(_) | Activity::Sandbox(_) => None,
        };
        let props = stage::Props {
            shown: model.shown.clone(),
            lesson: model.lesson.clone(),
            motion: model.motion,
            pace: model.pace,
            layers: model.layers.or(debrief.map(|debrief| debrief.layers)),
            question: model.question(),
            ringed: model.panels.ringed.clone(),
            redirects: model.redirects.clone(),
            aliases: self.aliases.clone(),
            is_calm: !model.is_sandbox() && model.mode != PageMode::Served,
            taken: model.taken,
            framing,
        };
        match experiment {
            Some(_) => html! { <ExperimentPanel ..props /> },
            None => html! { <StagePanel ..props /> },
        }
    }

    /// Renders the open dialog.
    fn sheet(&self, sheet: Sheet) -> Html {
        let Layout { model, here, .. } = *self;
        match sheet {
            Sheet::Share => match &model.mode {
                PageMode::Learning => {
                    let is_incident = matches!(model.activity(), Activity::Incident(_));
                    let is_work = model.shown.as_ref().is_some_and(|shown| {
                        !model.is_sandbox() && is_begun(model.lesson.as_deref(), shown)
                    });
                    html! { <Share can_replay={!is_incident} {is_work} /> }
                }
                PageMode::Served | PageMode::Copy(_) => html! { <Share can_replay=false /> },
                PageMode::Doctor(doctor) => {
                    html! { <ShareDiagnosis examination={doctor.examination.clone()} /> }
                }
                // The editor renders its own dialog.
                PageMode::Editor { .. } => Html::default(),
            },
            Sheet::ReplayMoves => {
                let experiment =
                    model.shown.as_ref().and_then(|shown| shown.picture.experiment.as_ref());

                // The picture can show a repair, but the moves were made on the task's design.
                let task = experiment.and_then(|it| model.lesson.as_ref()?.task(it.block?));
                let written = task.and_then(|task| task.experiment()).map(|it| it.designs);
                let designs = written.or(experiment.map(|it| it.designs));
                let has_design = designs.is_some_and(|designs| !designs.is_redis());
                html! { <ReplayMoves {has_design} /> }
            }
            Sheet::Sandbox(form) => html! {
                if let Some(shown) = model.shown.clone() { <FormSheet {form} {shown} /> }
            },
            Sheet::Course => html! { <Course /> },
            Sheet::Finale => html! { <Finale course={self.course.clone()} /> },
            Sheet::HandIn => html! { <HandInSheet lessons={here.lessons.clone()} /> },
            Sheet::Keys => html! { <Keys shown={model.shown.clone()} pace={model.pace} /> },
            // `ClassRoot` renders these.
            Sheet::Class(_) => Html::default(),
        }
    }
}

/// The error to show in the status line, if any. A lesson that failed to open is reported in the
/// lesson column instead.
fn status_error(model: &Model) -> Option<AttrValue> {
    match &model.error {
        Some(UiError::Crashed) => Some(t!("The simulation has stopped.").into()),
        // Requests fail while the server is disconnected, so report the cause instead.
        _ if model.connection.is_disconnected() => {
            let lost = t!(
                "The connection to the server is lost. You see the last state that it sent. The \
                 page tries again by itself."
            );
            Some(lost.into())
        }
        Some(UiError::Rejected(hint)) => model.lesson.as_ref().map(|_| hint.clone()),
        Some(UiError::InvalidLesson(_)) | None => None,
    }
}

/// The caption that an open prediction puts in place of the moment's.
fn question_caption(model: &Model) -> Option<Message> {
    let (shown, question) = (model.shown.as_deref()?, model.question()?);
    if let Some(cover) = cover(model.lesson.as_ref()?, shown, Some(question)) {
        return cover.caption(shown.picture.scene.moment.as_ref());
    }

    // Without a cover, the picture still stops before the wait that would show the answer.
    let ahead = shown.present.saturating_sub(shown.elapsed);
    let time = duration(ahead);
    (shown.is_caught_up && ahead >= WAIT_TOLD_MIN).then(|| {
        message!("The picture is {time} behind the question. Answer, and it catches up.", time)
    })
}
