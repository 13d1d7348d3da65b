//! Follows the URL: hands each route to the screen that opens it.

use gloo::events::EventListener;
use gloo::utils::window;
use yew::prelude::*;

use crate::lab::client::{LabClient, Navigation};
use crate::lab::model::Action;
use crate::lab::navigation::{self, open_request, resume};
use crate::lab::route::Route;
use crate::lab::worlds::{ServerMode, page_route};
use crate::lab::{history, revision};
use crate::screens::{doctor, editor, real};

/// Hook: opens the route of the URL, now and whenever it changes. The route of the served cluster
/// leaves the open lesson unchanged.
#[hook]
pub fn use_router(client: &LabClient, offer: ServerMode) {
    let client = client.clone();
    use_effect_with((), move |()| {
        open_first(&client, offer);
        if window().location().search().is_ok_and(|search| search.contains("present")) {
            client.dispatch(Action::TogglePresent);
        }

        let listener =
            EventListener::new(&window(), "hashchange", move |_| open_current(&client, offer));
        move || drop(listener)
    });
}

/// Opens the route with which the page has loaded. After a reload, the history entry has the lab.
fn open_first(client: &LabClient, offer: ServerMode) {
    let route = page_route(offer).filter(|route| !matches!(route, Route::Editor | Route::Draft(_)));
    let Some((route, (link, arrival))) = route.zip(history::load_from_history()) else {
        return open_current(client, offer);
    };

    client.record_route(&route);
    if route.is_of_doctor() {
        doctor::open(&route, client);
    } else if arrival.is_own() && offer != ServerMode::Lesson {
        revision::resume_current(link, open_request(&route), client);
    } else {
        resume(link, arrival, open_request(&route), client);
    }
}

fn open_current(client: &LabClient, offer: ServerMode) {
    let Some(route) = page_route(offer) else { return };

    // Returning from the served cluster keeps the open lesson, and live reload opens its own.
    let is_reloaded = offer == ServerMode::Lesson && matches!(route, Route::Home | Route::File(_));
    if client.record_route(&route) == Navigation::Repeated || is_reloaded {
        return;
    }

    match &route {
        _ if route.is_of_doctor() => doctor::open(&route, client),
        Route::Editor => editor::open_start_page(client),
        Route::Draft(id) => editor::open_draft(id, client),
        Route::Copy { time_ms } => real::open_copy(*time_ms, client.clone()),
        _ => navigation::open(&route, client),
    }
}
