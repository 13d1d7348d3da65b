//! The app's two worlds: the cluster simulated in the browser, and the cluster that the server runs
//! for real clients, if any.
//!
//! The URL fragment selects the world: `#served`, or the lesson or lab that is open in the browser.
//! A server announces its cluster in `worlds.json`; it is then the default for an empty fragment.
//! Each world keeps its state while the other is shown.

use gloo::events::EventListener;
use gloo::utils::window;
use yew::prelude::*;

use super::client::LabClient;
use super::route::Route;
use crate::browser::locale::t;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum World {
    /// The lab that runs in the browser's worker.
    Page,
    /// The cluster that the server runs.
    Served,
}

/// The server's service besides the web app.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServerMode {
    /// Static files only.
    PageOnly,
    /// A served cluster.
    Cluster,
    /// A lesson that is being edited, with live reload.
    Lesson,
    /// A real cluster, which has a page of its own.
    Real,
}

/// The shown world, the server's mode, and the client of the in-browser lab.
#[derive(Clone, PartialEq)]
pub struct Worlds {
    pub shown: World,
    pub offer: ServerMode,
    pub page: LabClient,
}

impl World {
    /// The world that a route selects.
    fn of(route: &Route, offer: ServerMode) -> World {
        match (offer, route) {
            (ServerMode::Cluster, Route::Home | Route::Served) => World::Served,
            _ => World::Page,
        }
    }

    /// The label of the world's button.
    pub fn label(self) -> String {
        match self {
            World::Page => t!("this page"),
            World::Served => t!("served cluster"),
        }
    }
}

impl Worlds {
    /// Switches between the served cluster and the in-browser simulation by setting the URL
    /// fragment. The simulation returns to the lesson URL that it had last.
    pub fn go(&self, world: World) {
        let route = match (world, self.page.route()) {
            (World::Served, _) => Route::Served,
            (World::Page, Route::Home | Route::Served) => Route::Page,
            (World::Page, left) => left,
        };
        route.follow();
    }
}

/// The route that the in-browser lab should open; `None` if the URL selects the served cluster.
pub fn page_route(offer: ServerMode) -> Option<Route> {
    match Route::current() {
        route if World::of(&route, offer) == World::Served => None,
        Route::Page | Route::Served => Some(Route::Home),
        route => Some(route),
    }
}

/// Hook: the world that the URL fragment selects, updated on `hashchange`.
#[hook]
pub fn use_world(offer: ServerMode) -> World {
    let world = use_state_eq(|| World::of(&Route::current(), offer));
    let setter = world.setter();
    use_effect_with((), move |()| {
        let listener = EventListener::new(&window(), "hashchange", move |_| {
            setter.set(World::of(&Route::current(), offer));
        });
        move || drop(listener)
    });
    *world
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_empty_fragment_selects_the_served_cluster_if_there_is_one() {
        assert_eq!(World::of(&Route::parse(""), ServerMode::Cluster), World::Served);
        assert_eq!(World::of(&Route::parse(""), ServerMode::PageOnly), World::Page);
    }

    #[test]
    fn a_lesson_and_a_link_are_of_the_page() {
        for hash in ["lesson=redirects", "lab=2.abc", "page"] {
            assert_eq!(World::of(&Route::parse(hash), ServerMode::Cluster), World::Page);
        }
        assert_eq!(World::of(&Route::parse("served"), ServerMode::Cluster), World::Served);
        assert_eq!(
            World::of(&Route::parse("served"), ServerMode::PageOnly),
            World::Page,
            "there is none here"
        );
    }
}
