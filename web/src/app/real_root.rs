//! The root on a server that watches a real cluster: its page, or else the simulator.

use gloo::events::EventListener;
use gloo::utils::window;
use yew::prelude::*;

use super::App;
use crate::lab::route::Route;
use crate::lab::worlds::ServerMode;
use crate::screens::real::RealPage;

/// The root component on a server that watches a real cluster.
#[component]
pub fn Root() -> Html {
    let names_real = || matches!(Route::current(), Route::Home | Route::Real);
    let is_real = use_state_eq(names_real);
    use_effect_with(is_real.setter(), move |is_real| {
        let is_real = is_real.clone();
        let listener =
            EventListener::new(&window(), "hashchange", move |_| is_real.set(names_real()));
        move || drop(listener)
    });
    match *is_real {
        true => html! { <RealPage /> },
        false => html! { <App offer={ServerMode::Real} /> },
    }
}
