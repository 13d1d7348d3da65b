//! The switch between the two worlds: the in-browser simulation and the served cluster.

use yew::prelude::*;

use crate::browser::locale::t;
use crate::lab::worlds::{World, Worlds};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub worlds: Worlds,
}

#[component]
pub fn WorldSwitch(props: &Props) -> Html {
    let button = |world: World| {
        let worlds = props.worlds.clone();
        let is_shown = worlds.shown == world;
        let on_click = move |_: MouseEvent| worlds.go(world);
        html! {
            <button type="button" aria-pressed={is_shown.to_string()} onclick={on_click}>
                { world.label() }
            </button>
        }
    };
    html! {
        <div class="worlds" role="group" aria-label={t!("Which cluster")}>
            { button(World::Page) }
            { button(World::Served) }
        </div>
    }
}
