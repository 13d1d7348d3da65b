//! The stage's open context menu: builds its items and performs the chosen action.
//!
//! The menu of a node leads to its links, so that links need no tab stops of their own.

use std::rc::Rc;

use gloo::utils::document;
use hashslot_message::Arg;
use hashslot_stage::Layout;
use yew::prelude::*;

use super::measure::focus;
use super::menu::Menu;
use super::menu_items::{self, Item, MenuAction, MenuKind};
use super::{node_facts, role_items};
use crate::lab::{RequestKind, ViewState};
use crate::lab_client::{LabClient, use_lab_client};
use crate::locale::t;
use crate::model::{Action, Sheet};
use crate::sandbox;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub which: MenuKind,
    pub shown: Rc<ViewState>,
    pub layout: Rc<Layout>,
    /// The items that a level offers on the node, in place of its usual menu.
    pub offered: Option<Vec<Item>>,
    pub on_open: Callback<Option<MenuKind>>,
}

/// Renders the open context menu.
#[component]
pub fn OpenMenu(props: &Props) -> Html {
    let client = use_lab_client();
    let Props { which, shown, layout, offered, on_open } = props;
    let (stage, ports) = (&shown.stage, &shown.ports);
    let node = |port: u16| stage.nodes.iter().find(|node| node.port == port);
    let (title, facts, items, back) = match *which {
        MenuKind::Node(port) if offered.is_some() => {
            (port.to_string(), Vec::new(), offered.clone().unwrap_or_default(), port)
        }
        MenuKind::Machines(port) => (
            t!("Machine of {node}", node = Arg::Node(port)),
            Vec::new(),
            role_items::places(shown, port),
            port,
        ),
        MenuKind::Node(port) => {
            let facts = node(port).map_or_else(Vec::new, |node| node_facts::facts(stage, node));
            (port.to_string(), facts, menu_items::of_node(shown, port), port)
        }
        MenuKind::Masters(port) => {
            let items = role_items::of_masters(shown, port);
            (t!("{node} becomes a replica of", node = Arg::Node(port)), Vec::new(), items, port)
        }
        MenuKind::Peers(port) => (
            t!("Links of {node}", node = Arg::Node(port)),
            Vec::new(),
            menu_items::of_peers(ports, port),
            port,
        ),
        MenuKind::Link(one, other) => {
            let items = menu_items::of_link(stage, one, other);
            (
                t!("{one} and {other}", one = Arg::Node(one), other = Arg::Node(other)),
                Vec::new(),
                items,
                one,
            )
        }
    };
    let anchor = layout.area(back).unwrap_or_default();
    let close = {
        let on_open = on_open.clone();
        move || {
            on_open.emit(None);
            focus_node(back);
        }
    };
    let on_close = {
        let close = close.clone();
        Callback::from(move |()| close())
    };
    let on_pick = {
        let (on_open, shown) = (on_open.clone(), shown.clone());
        Callback::from(move |action: MenuAction| match action {
            MenuAction::Open(which) => on_open.emit(Some(which)),
            action => {
                close();
                perform(&client, &shown, action);
            }
        })
    };
    html! { <Menu title={title} {facts} {items} {anchor} {on_pick} {on_close} /> }
}

/// Performs a menu action. A rejection is shown in the status line.
pub fn perform(client: &LabClient, shown: &ViewState, action: MenuAction) {
    match action {
        MenuAction::Line(line) => sandbox::perform(client, line),
        MenuAction::Lines(lines) => sandbox::perform_all(client, shown, lines),
        MenuAction::Form(form) => client.dispatch(Action::OpenSheet(Some(Sheet::Sandbox(form)))),
        MenuAction::See(by) => client.look(RequestKind::See { by }),
        MenuAction::Why(node) => client.look(RequestKind::Diagnose { node }),
        MenuAction::Open(_) => {}
    }
}

/// Focuses a node of the stage.
pub fn focus_node(port: u16) {
    focus(document().document_element(), &format!("#stage .node[data-port='{port}']"));
}
