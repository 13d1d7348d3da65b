//! The panel of the placement layer, with the state of its checkbox.

use std::rc::Rc;
use std::sync::Arc;

use hashslot_stage::placement_panel;
use yew::prelude::*;

use super::markup::Handlers;
use super::snapshot;
use crate::browser::locale;
use crate::lab::{Lesson, ViewState};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub shown: Rc<ViewState>,
    pub lesson: Arc<Lesson>,
}

#[component]
pub fn PlacementPanel(Props { shown, lesson }: &Props) -> Html {
    let has_virtual_nodes = use_state_eq(|| false);
    let founding = &lesson.front.cluster;
    let panel = placement_panel(&snapshot(shown), founding, *has_virtual_nodes, locale::current());
    let toggle = Callback::from(move |_: Event| has_virtual_nodes.set(!*has_virtual_nodes));
    Handlers { on_virtual_nodes: Some(toggle), ..Handlers::default() }.html(panel)
}
