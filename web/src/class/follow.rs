//! The hooks that connect the lab to the class: they report what happens in it, and move a
//! follower's lab to the teacher's place.

use std::rc::Rc;

use gloo::timers::callback::Timeout;
use hashslot_core::lab::class::{Place, Request, Vote, step_towards};
use hashslot_core::lesson::Block;
use web_sys::ScrollLogicalPosition;
use yew::prelude::*;

use super::{Class, Mode};
use crate::components::lesson::{element, scroll_to};
use crate::course::Entry;
use crate::lab::{Lesson, RequestKind, RunnerRequest, ViewState};
use crate::lab_client::LabClient;
use crate::model::Model;
use crate::navigation::navigate;

/// Hook: reports the place, and the answers that a student gives at their own pace.
#[hook]
pub fn use_reports(class: &Class, model: &Model) {
    let (state, mode) = (&class.state, class.state.mode());
    let open = class.lesson.as_ref().zip(model.shown.as_ref()).filter(|_| mode.is_some());
    let place = open.map(|(key, shown)| match &shown.incident {
        Some(incident) if incident.is_solved() => {
            Place { block: u32::MAX as usize, ..Place::of(key, &shown.lesson) }
        }
        _ => Place::of(key, &shown.lesson),
    });
    let on_send = class.on_send.clone();
    use_effect_with((place, state.connections), move |(place, _)| {
        place.iter().for_each(|place| on_send.emit(Request::Move(place.clone())));
    });
    // The server does not store this.
    let (on_send, wants_help) = (class.on_send.clone(), state.wants_help);
    use_effect_with(state.connections, move |_| {
        if mode.is_some_and(|mode| mode != Mode::Teaching) {
            on_send.emit(Request::Help { is_wanted: wants_help });
        }
    });

    let given =
        open.and_then(|(key, shown)| answer(key, model.lesson.as_ref()?, &shown.lesson.ask));
    let is_news = given.as_ref().is_some_and(|new| {
        let known = state.vote(&new.lesson, new.block);
        known.is_none_or(|(old, _)| !old.is_final && old.options != new.options)
    });
    let on_send = class.on_send.clone();
    use_effect_with(given, move |given| {
        if let (Some(vote), true, Some(Mode::OwnPace)) = (given, is_news, mode) {
            on_send.emit(Request::Vote(vote.clone()));
        }
    });
}

/// The answer whose verdict the lab shows; `None` for a question that was passed unanswered.
fn answer(key: &str, lesson: &Lesson, ask: &RunnerRequest) -> Option<Vote> {
    let (block, options) = match ask {
        RunnerRequest::Verdict { block, chosen, .. } => {
            let Block::Predict(predict) = lesson.blocks.get(*block)? else { return None };
            (*block, predict.options.get(*chosen).map(|_| vec![*chosen])?)
        }
        RunnerRequest::QuizVerdict { block, chosen, .. } if !chosen.is_empty() => {
            (*block, chosen.clone())
        }
        _ => return None,
    };
    Some(Vote { lesson: key.to_owned(), block, options, is_final: true })
}

/// Hook: opens the teacher's lesson in a follower's lab, and plays it to the teacher's place.
#[hook]
pub fn use_following(class: &Class, model: &Model, client: &LabClient, course: &[Entry]) {
    let state = &class.state;
    let target = state.lead.followed().filter(|_| state.mode() == Some(Mode::Following));

    let is_opening = model.key.is_none() && model.error.is_none() && model.doctor.is_none();
    let elsewhere = target.filter(|it| !is_opening && class.lesson.as_deref() != Some(&it.lesson));
    let address = elsewhere.and_then(|it| course.iter().find(|entry| entry.key == it.lesson));
    let handle = client.clone();
    // A lesson that fails to open is tried once per connection.
    let tried = use_mut_ref(|| None);
    let attempt = model.error.is_some().then_some(state.connections);
    use_effect_with((address.map(|it| it.address.clone()), attempt), move |wanted| {
        let Some(address) = &wanted.0 else { return };
        if attempt.is_none() || tried.replace(Some(wanted.clone())).as_ref() != Some(wanted) {
            navigate(address, &handle);
        }
    });

    let target = target.filter(|it| class.lesson.as_deref() == Some(&it.lesson));
    // Each student plays an incident or a level at their own pace.
    let is_led = |shown: &&Rc<ViewState>| shown.incident.is_none() && shown.level.is_none();
    let open = target.zip(model.shown.as_ref().filter(is_led));
    let step = open.and_then(|(target, shown)| {
        let vote = state.vote(&target.lesson, shown.lesson.block);
        let step = match model.hold {
            // The projector has moved on, so the rest of the playback is skipped.
            Some(_) => target.is_ahead_of(&shown.lesson).then_some(RequestKind::CatchUp),
            None => step_towards(target, &shown.lesson, vote.map_or(&[], |it| &it.0.options)),
        };
        Some((step?, shown.lesson.block, shown.lesson.ask.clone()))
    });
    let client = client.clone();
    use_effect_with(step, move |step| match step.clone() {
        Some((ask @ (RequestKind::CatchUp | RequestKind::BackToLesson), ..)) => client.look(ask),
        Some((ask, ..)) => client.act_in_lesson(ask),
        None => {}
    });
}

/// Hook: scrolls a follower's question or its verdict into view, since the follower has no button
/// that would lead there.
#[hook]
pub fn use_question_in_view(class: &Class, model: &Model) {
    let is_due = class.state.mode() == Some(Mode::Following) && model.hold.is_none();
    let open = class.lesson.as_ref().zip(model.shown.as_ref()).filter(|_| is_due);
    use_effect_with(open.map(|(key, shown)| Place::of(key, &shown.lesson)), |place| {
        let selector = place.as_ref().map(|Place { block, .. }| {
            format!("[data-block='{block}'] :is(.ballot, .predict .verdict, .quiz .verdict)")
        });
        // The lesson column scrolls to its new blocks first.
        let timeout = Timeout::new(0, move || {
            let found = selector.and_then(|selector| element(&selector));
            found.inspect(|it| scroll_to(it, ScrollLogicalPosition::Nearest));
        });
        move || drop(timeout)
    });
}
