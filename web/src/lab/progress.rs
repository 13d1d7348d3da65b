//! The learner's progress: whether they have begun, and storing their place and their stars.

use hashslot_lab::sandbox::SANDBOX_KEY;
use hashslot_lesson::format::Block;
use hashslot_lesson::incident::IncidentState;
use yew::prelude::*;

use super::client::LabClient;
use super::model::{Activity, Model, Playback};
use super::reveal::is_setup;
use super::route::Route;
use super::{
    Lesson, LessonState, RequestKind, ResponseKind, RunnerRequest, ViewState, history, score,
};
use crate::browser::locale::t;
use crate::browser::storage::{self, Progress};

/// Hook: saves the lesson's progress after every action. A visit to a shared link does not
/// overwrite the user's own progress.
#[hook]
pub fn use_progress(model: &UseReducerHandle<Model>, client: &LabClient) {
    score::use_score(model);
    use_best_stars(model);
    use_sandbox_pause(model, client);
    let client = client.clone();
    let arrival = model.arrival.clone();
    let title = model.lesson.as_ref().map(|lesson| lesson.front.title.clone()).unwrap_or_default();
    let version = model.own_shown().map(|shown| {
        let lesson = &shown.lesson;
        let level = shown.level.as_ref();
        let chosen = level.and_then(|level| Some(level.challenge.as_ref()?.chosen.clone()));
        // A line for the shell can change a file, and nothing else.
        let lines = level.map(|it| it.actions).or(shown.sandbox.as_ref().map(|it| it.edits));
        let played = (chosen, lines, shown.repairs.clone());
        let position = (lesson.block, lesson.ask.clone(), lesson.done.len(), played);
        let incident = shown.incident.as_ref();
        let is_done = incident.map_or(lesson.ask == RunnerRequest::Done, |state| state.is_solved());
        let setup = model.lesson.as_deref();
        // A challenge is won with a star, not by skipping it.
        let has_challenge = setup.is_some_and(|lesson| lesson.challenge().is_some());
        let is_done = if has_challenge { earned_stars(model).is_some() } else { is_done };
        (
            is_done,
            position,
            incident.map(|state| {
                (state.seed, state.steps, state.hints.len(), state.declarations, state.has_ended())
            }),
            shown.lanes.len(),
            saved_times(model, shown),
            model.hold.is_some(),
            is_begun(setup, shown),
        )
    });
    // The copy of a diagnosed cluster and the preview of a draft are no lessons of the user.
    let is_stored = model.mode.is_learning();
    use_effect_with((model.key.clone(), arrival, version), move |(key, arrival, version)| {
        let (Some(key), Some((is_done, .., is_begun))) = (key.clone(), version) else { return };
        let (arrival, is_done) = (arrival.clone(), *is_done);
        let is_own = *is_begun && arrival.is_own();
        let handle = client.clone();
        client.fetch(RequestKind::Link, move |answer| {
            let ResponseKind::Link { text: link } = answer else { return };
            if !is_stored {
                return handle.set_checkpoint(link);
            }
            history::save_to_history(&link, &arrival);
            let progress = Progress { is_done, link: link.clone() };
            let is_kept = match key == SANDBOX_KEY {
                // Somebody else's sandbox, opened by a link, does not replace the user's.
                true => handle.route() != Route::Sandbox || storage::save_sandbox(&link),
                false => !is_own || progress.save(&key, &title),
            };
            if !is_kept {
                handle.warn_once(t!(
                    "Your browser cannot keep your place: its storage is full or switched off. \
                     Before you close this page, save a file: Share, Save as a file."
                ));
            }
            handle.set_checkpoint(link);
        });
    });
}

/// Hook: stores whether the user's own sandbox is paused.
#[hook]
fn use_sandbox_pause(model: &Model, client: &LabClient) {
    let is_own = model.is_sandbox() && client.route() == Route::Sandbox;
    use_effect_with(is_own.then_some(model.motion == Playback::Paused), |is_paused| {
        is_paused.iter().copied().for_each(storage::save_sandbox_pause);
    });
}

/// The times whose change is saved. While a sandbox runs, that is each step and every two seconds.
fn saved_times(model: &Model, shown: &ViewState) -> [u64; 2] {
    let Activity::Sandbox(sandbox) = Activity::of(shown) else {
        return [shown.present.micros(), 0];
    };
    let last_step = sandbox.log.last().map_or(0, |entry| entry.elapsed.micros());
    match model.motion {
        Playback::Paused => [last_step, shown.elapsed.micros()],
        _ if model.is_rushing => [last_step, 0],
        _ => [last_step, shown.elapsed.millis() / 2_000],
    }
}

/// Whether the learner has done anything in the lab.
pub fn is_begun(lesson: Option<&Lesson>, shown: &ViewState) -> bool {
    match Activity::of(shown) {
        Activity::Incident(incident) => is_incident_begun(incident),
        Activity::Task(level) if level.challenge.is_some() => true,
        Activity::Task(level) if level.workshop.is_some() && level.actions > 0 => true,
        Activity::Lesson | Activity::Task(_) | Activity::Sandbox(_) => {
            lesson.is_some_and(|lesson| has_progress(lesson, &shown.lesson))
                || shown.lanes.len() > 1
        }
    }
}

/// Whether the learner has done anything in the lesson. Setup blocks run automatically and do not
/// count.
pub fn has_progress(lesson: &Lesson, state: &LessonState) -> bool {
    let setup_steps =
        lesson.blocks.iter().take_while(|block| block.is_text() || is_setup(block)).map(|block| {
            match block {
                Block::Lab(lab) => lab.exchanges.len(),
                _ => 0,
            }
        });
    state.done.len() > setup_steps.sum() || !state.verdicts.is_empty()
}

/// The best stars in the open level, once the stage has shown them, if it is the user's own work.
pub fn earned_stars(model: &Model) -> Option<u8> {
    let level = model.shown.as_ref()?.level.as_ref().filter(|level| !level.is_day)?;
    let is_own = model.arrival.is_own() && model.mode.is_learning();
    level.challenge.as_ref().map(|state| state.best).filter(|&best| is_own && best > 0)
}

/// Hook: stores the best stars of the open level. Starting the level again keeps them.
#[hook]
fn use_best_stars(model: &Model) {
    use_effect_with(model.key.clone().zip(earned_stars(model)), |earned| {
        if let Some((level, count)) = earned {
            storage::save_stars(level, *count);
        }
    });
}

/// Whether the learner has done anything in the incident.
pub fn is_incident_begun(incident: &IncidentState) -> bool {
    let actions = incident.steps + incident.declarations + incident.hints.len() as u32;
    actions > 0 || incident.seed > 0 || incident.has_ended()
}
