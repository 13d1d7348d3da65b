//! The stage's open context menu. The lab's `menu` lists its items, and this carries one out.
//!
//! A click on a node always opens its menu. The menu leads to the node's links, so
//! that links need no tab stops of their own.

use std::rc::Rc;
use std::sync::Arc;

use gloo::utils::document;
use hashslot_base::Slot;
use hashslot_lab::menu::{Effect, Item, Menus, Selection, Target};
use hashslot_lab::request::{CursorRequest, Inspection};
use yew::prelude::*;

use super::measure::focus;
use super::menu::{Menu, card_selector};
use super::node_facts;
use crate::browser::locale::{node_names, render};
use crate::lab::client::{LabClient, use_lab_client};
use crate::lab::model::{Action, Sheet, TerminalInput, open_incident};
use crate::lab::{Lesson, ViewState};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub which: Target,
    pub shown: Rc<ViewState>,
    pub lesson: Arc<Lesson>,
    /// The last of the slots that are selected in a task.
    #[prop_or_default]
    pub last_slot: Option<Slot>,
    /// The option of the open prediction that names the node.
    #[prop_or_default]
    pub option: Option<usize>,
    pub on_open: Callback<Option<Target>>,
}

/// Renders the open context menu.
#[component]
pub fn OpenMenu(props: &Props) -> Html {
    let client = use_lab_client();
    let Props { which, shown, on_open, .. } = props;
    let port = which.node();

    // A task offers its moves at the present. The day is not skipped, since no move follows it.
    let is_behind = shown.task().is_some_and(|level| !level.is_day && !shown.is_caught_up);
    use_effect_with((is_behind, client.clone()), |(is_behind, client)| {
        if *is_behind {
            client.look(CursorRequest::CatchUp);
        }
    });
    if is_behind {
        return Html::default();
    }

    let facts = match (which, shown.picture.stage.nodes.iter().find(|node| node.port == port)) {
        (Target::More(_), Some(node)) => node_facts::facts(&shown.picture.stage, node),
        (Target::Node(_), _) if let Some(incident) = open_incident(shown) => {
            node_facts::known_facts(incident, port, shown.elapsed)
        }
        _ => Vec::new(),
    };
    let on_close = on_open.reform(move |()| {
        focus_node(port);
        None
    });
    let on_pick = {
        let (on_open, on_close, shown) = (on_open.clone(), on_close.clone(), shown.clone());
        Callback::from(move |effect| match effect {
            Effect::Open(which) => on_open.emit(Some(which)),
            effect => {
                on_close.emit(());
                carry_out(&client, &shown, port, effect);
            }
        })
    };
    let title = render(&which.title());
    html! { <Menu {title} {facts} items={items(props)} {port} {on_pick} {on_close} /> }
}

fn items(Props { which, shown, lesson, last_slot, option, .. }: &Props) -> Vec<Item> {
    if let (Target::Node(_), Some(option)) = (which, option) {
        return vec![Item::answer(*option)];
    }
    let selection = last_slot.and_then(|last| Selection::up_to(shown, last));
    let reserved_ports = &node_names().reserved_ports();
    Menus { lesson, shown, reserved_ports, selection: selection.as_ref() }.items(*which)
}

fn carry_out(client: &LabClient, shown: &ViewState, port: u16, effect: Effect) {
    match effect {
        Effect::Play(what) => {
            // Whoever asks a node of an incident or a call is likely to type the next line to it.
            if shown.known_nodes().is_some() {
                client.dispatch(Action::Terminal(TerminalInput::Address(port)));
            }
            client.play_move(what);
        }
        Effect::Form(form) => client.dispatch(Action::OpenSheet(Some(Sheet::Sandbox(form)))),
        Effect::See(by) => client.look(CursorRequest::See(by)),
        Effect::Why(node) => client.look(Inspection::Diagnose(node)),
        Effect::Connect(node) => client.dispatch(Action::Connect(Some(node))),
        Effect::Pick(option) => client.dispatch(Action::Pick(option)),
        Effect::Open(_) => {}
    }
}

/// Focuses a node of the stage.
pub fn focus_node(port: u16) {
    focus(document().document_element(), &card_selector(port));
}
