//! The parts of the picture besides the cards that open a menu: links, machines and zones.
//!
//! They are no tab stops, since the menu of a node leads to the same items.

use hashslot_lab::menu::Target;
use hashslot_stage::{Layout, LinkTarget};
use web_sys::Element;
use yew::prelude::*;

use crate::lab::ViewState;

/// Renders a wide, invisible line under each link.
pub fn links(shown: &ViewState, layout: &Layout, on_open: &Callback<Target>) -> Html {
    let target = |LinkTarget { ends: (one, other), path }| {
        let onclick = on_open.reform(move |_: MouseEvent| Target::Link(one, other));
        let ports = format!("{one} {other}");
        html! { <path class="link-target" data-link={ports} d={path} {onclick} /> }
    };
    let targets = LinkTarget::all(&shown.stage, layout).into_iter().map(target);
    html! { <g aria-hidden="true">{ for targets }</g> }
}

/// The menu of the machine or zone whose frame `click` has hit.
pub fn location_at(click: &MouseEvent, shown: &ViewState) -> Option<Target> {
    let frame = click.target_dyn_into::<Element>()?.closest("[data-zone]").ok()??;
    let frame = frame.get_attribute("data-zone")?;

    let is_named = |kind, name: &Option<String>| {
        name.as_ref().is_some_and(|name| frame == format!("{kind} {name}"))
    };
    let mut locations = shown.scene.locations.iter();
    let inside =
        locations.find(|it| is_named("zone", &it.zone) || is_named("machine", &it.machine));
    Some(Target::Location(inside?.port))
}
