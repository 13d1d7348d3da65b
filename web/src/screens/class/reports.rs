//! The hooks that report to the class what happens in the lab: the place, answers and solutions.

use hashslot_lab::class::{Place, Request, Solution, Vote, answers, solved_blocks, stars_marker};
use yew::prelude::*;

use super::{Class, Mode};
use crate::lab::client::LabClient;
use crate::lab::model::{Activity, Model};
use crate::lab::query;

#[hook]
pub fn use_reports(class: &Class, model: &Model, client: &LabClient) {
    let (state, mode) = (&class.state, class.state.mode());
    let open = class.lesson.as_ref().zip(model.shown.as_ref()).filter(|_| mode.is_some());
    let place = open.map(|(key, shown)| match Activity::of(shown) {
        Activity::Incident(incident) if incident.is_solved() => {
            Place { block: u32::MAX as usize, ..Place::of(key, &shown.lesson) }
        }
        Activity::Lesson | Activity::Task(_) | Activity::Incident(_) | Activity::Sandbox(_) => {
            match shown.turn.as_ref().and_then(|turn| turn.lead.clone()) {
                Some(lead) => Place { lesson: key.to_string(), ..lead },
                None => Place::of(key, &shown.lesson),
            }
        }
    });
    let on_send = class.on_send.clone();
    use_effect_with((place, state.connections), move |(place, _)| {
        place.iter().for_each(|place| on_send.emit(Request::Move(place.clone())));
    });
    // The server does not store this.
    let is_student = mode.is_some_and(|mode| mode != Mode::Teaching);
    let (on_send, wants_help) = (class.on_send.clone(), state.wants_help);
    use_effect_with(state.connections, move |_| {
        if is_student {
            on_send.emit(Request::Help { is_wanted: wants_help });
        }
    });

    let own = open.zip(model.lesson.as_ref());
    let own = own.filter(|_| is_student && class.is_own);
    let given = own.map(|((key, shown), lesson)| answers(key, lesson, &shown.lesson));
    let (on_send, state) = (class.on_send.clone(), state.clone());
    use_effect_with(given, move |given| {
        let news = given.iter().flatten().filter(|vote| state.account.is_news(vote));
        let news: Vec<Vote> = news.cloned().collect();
        news.into_iter().for_each(|vote| on_send.emit(Request::Vote(vote)));
    });

    let solved = own.map(|((key, shown), lesson)| {
        let blocks = solved_blocks(shown).into_iter().chain(stars_marker(lesson, &shown.lesson));
        (key.to_string(), Vec::from_iter(blocks))
    });
    let (on_send, client) = (class.on_send.clone(), client.clone());
    use_effect_with(solved.filter(|(_, blocks)| !blocks.is_empty()), move |solved| {
        let Some((lesson, blocks)) = solved.clone() else { return };
        client.ask(query::link(), move |answer| {
            if let Ok(lab) = answer {
                on_send.emit(Request::Solve(Solution { lesson, blocks, lab }));
            }
        });
    });
}
