//! The column beside the stage during and after an incident.

use std::rc::Rc;
use std::sync::Arc;

use gloo::utils::window;
use hashslot_lesson::format::Block;
use hashslot_lesson::incident::IncidentState;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, ScrollLogicalPosition};
use yew::prelude::*;

use super::{cause, debrief, task};
use crate::browser::dom::{element, scroll_to};
use crate::browser::locale::t;
use crate::lab::client::use_lab_client;
use crate::lab::model::{Action, Arrival};
use crate::lab::progress::is_incident_begun;
use crate::lab::{Lesson, LessonInfo};
use crate::widgets::arrival::arrival;
use crate::widgets::language;
use crate::widgets::prose::Prose;

/// On these screens, the terminal takes room from the column, so it starts closed.
const PHONE: &str = "(max-width: 760px)";

#[derive(Properties, PartialEq)]
pub struct Props {
    pub lesson: Arc<Lesson>,
    pub incident: IncidentState,
    /// The storage key of the incident's progress.
    pub place: Option<AttrValue>,
    /// The built-in lessons and incidents.
    pub lessons: Rc<Vec<LessonInfo>>,
    pub arrival: Arrival,
}

#[component]
pub fn IncidentColumn(props: &Props) -> Html {
    let client = use_lab_client();
    let root = use_node_ref();
    let incident = &props.incident;
    let phase = (incident.seed, incident.is_open(), incident.has_ended());
    use_effect_with((props.place.clone(), phase), {
        let (client, root) = (client.clone(), root.clone());
        move |&(_, (_, is_open, _))| {
            let is_phone =
                window().match_media(PHONE).ok().flatten().is_some_and(|query| query.matches());
            client.dispatch(Action::ShowTerminal(is_open && !is_phone));
            root.cast::<Element>().inspect(|root| root.set_scroll_top(0));
            // The button that ended the incident is gone, and the focus with it.
            let question = element("#cause-question");
            if let Some(question) = question.and_then(|found| found.dyn_into::<HtmlElement>().ok())
            {
                question.focus().ok();
            }
        }
    });
    use_effect_with(incident.hints.len(), |_| {
        let last = element(".incident .hints > li:last-child");
        last.inspect(|hint| scroll_to(hint, ScrollLogicalPosition::Nearest));
    });
    use_effect_with(incident.declarations, |_| {
        let failed = element(".incident .goal .broken");
        failed.inspect(|check| scroll_to(check, ScrollLogicalPosition::Nearest));
    });
    let introduction = props.lesson.blocks.iter().filter_map(|block| match block {
        Block::Prose(prose) => {
            Some(html! { <div class="lesson-block"><Prose text={prose.text.clone()} /></div> })
        }
        _ => None,
    });
    let place = props.place.as_deref();
    let incidents = props.lessons.iter().filter(|lesson| lesson.is_incident);
    let next = incidents.skip_while(|lesson| Some(lesson.id.as_str()) != place).nth(1);
    html! {
        <main class="lesson incident" aria-label={t!("Incident")} tabindex="-1" ref={root}>
            { arrival(&props.arrival, place, is_incident_begun(incident), &client) }
            if let Some(found) = &incident.debrief {
                { debrief::view(incident, found, next, &client) }
            } else if let Some(question) = &incident.question {
                { cause::question(question, &client) }
            } else {
                <div class="blocks" lang={props.lesson.front.lang.clone()}>
                    { for introduction }
                </div>
                { task::view(incident, &client) }
            }
            { language::origin_note() }
        </main>
    }
}
