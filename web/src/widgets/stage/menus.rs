//! The stage's open context menu: builds its items and performs the chosen action.
//!
//! A click on a node opens its menu in every activity; only a labelled button acts. The menu leads
//! to the node's links, so that links need no tab stops of their own.

use std::rc::Rc;

use gloo::utils::document;
use hashslot_lesson::format::Goal;
use hashslot_message::{Arg, message};
use yew::prelude::*;

use super::gesture_items::type_command;
use super::measure::focus;
use super::menu::{Menu, card_selector};
use super::menu_items::{self, Item, MenuAction, MenuKind, item, section};
use super::offers::{self, Offers};
use super::{goal_items, incident_items, node_facts, role_items};
use crate::browser::locale::{self, t};
use crate::lab::client::{LabClient, use_lab_client};
use crate::lab::model::{Action, Sheet, TerminalInput, open_incident};
use crate::lab::perform::perform_all;
use crate::lab::{RequestKind, ViewState, moves};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub which: MenuKind,
    pub shown: Rc<ViewState>,
    /// Whether the nodes run in cluster mode.
    pub is_cluster: bool,
    /// The moves of a level, which replace the usual items.
    #[prop_or_default]
    pub offers: Option<Offers>,
    /// The option of the open prediction that names the node.
    #[prop_or_default]
    pub option: Option<usize>,
    /// The goal that is open, whose tools come first.
    #[prop_or_default]
    pub goal: Option<Goal>,
    pub on_open: Callback<Option<MenuKind>>,
}

/// The first items of a node's menu.
fn of_node(props: &Props, port: u16) -> Vec<Item> {
    let shown = &*props.shown;
    if let Some(option) = props.option {
        vec![item(message!("Choose it as my answer"), MenuAction::Pick(option))]
    } else if let Some(offers) = &props.offers {
        [offers.of_node(port), &section(vec![type_command(port)])].concat()
    } else if let Some(incident) = open_incident(shown) {
        incident_items::of_node(incident, port, props.is_cluster)
    } else {
        let common = menu_items::of_node(shown, port).into_iter().filter(|item| item.is_common);
        let is_refused = |item: &Item| {
            props.goal.as_ref().is_some_and(|it| goal_items::is_refused(it, item, port))
        };
        let common = common.filter(|item| !is_refused(item));
        let more = item(message!("More ..."), MenuAction::Open(MenuKind::More(port)));
        let common: Vec<Item> = common.map(|item| Item { is_first: false, ..item }).collect();
        match &props.goal {
            Some(goal) => [goal_items::of_node(goal, shown, port), common, vec![more]].map(section),
            None => [common, Vec::new(), section(vec![more])],
        }
        .concat()
    }
}

/// Renders the open context menu.
#[component]
pub fn OpenMenu(props: &Props) -> Html {
    let client = use_lab_client();
    let Props { which, shown, on_open, .. } = props;
    let (port, node) = (which.node(), Arg::Node(which.node()));
    // A level offers its moves at the present. The day is not skipped, since no move follows it.
    let is_behind = shown.level.as_ref().is_some_and(|level| !level.is_day && !shown.is_caught_up);
    use_effect_with((is_behind, client.clone()), |(is_behind, client)| {
        if *is_behind {
            client.look(RequestKind::CatchUp);
        }
    });
    if is_behind {
        return Html::default();
    }
    let mut facts = Vec::new();
    let (title, items) = match *which {
        MenuKind::Node(_) => (locale::node(port), of_node(props, port)),
        MenuKind::More(_) => {
            let on_stage = shown.stage.nodes.iter().find(|node| node.port == port);
            facts.extend(on_stage.into_iter().flat_map(|one| node_facts::facts(&shown.stage, one)));
            (t!("More about {node}", node), menu_items::less_common(shown, port))
        }
        MenuKind::Machines(_) => (t!("Machine of {node}", node), role_items::places(shown, port)),
        MenuKind::Location(_) => {
            (t!("Where {node} runs", node), menu_items::faults_of_location(shown, port))
        }
        MenuKind::Masters(_) => {
            let items = match open_incident(shown) {
                Some(incident) => incident_items::of_masters(incident, port),
                None => role_items::of_masters(shown, port),
            };
            (t!("{node} becomes a replica of", node), items)
        }
        MenuKind::Peers(_) => {
            (t!("Links of {node}", node), menu_items::of_peers(&shown.ports, port))
        }
        MenuKind::Link(_, other) => (
            t!("{one} and {other}", one = node, other = Arg::Node(other)),
            menu_items::of_link(&shown.stage, port, other),
        ),
        MenuKind::Slots(_, target) => (
            t!("{node} gives {target}", node, target = Arg::Node(target)),
            offers::sizes(shown, port, target),
        ),
    };
    let close = {
        let on_open = on_open.clone();
        move || {
            on_open.emit(None);
            focus_node(port);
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
                perform(&client, &shown, port, action);
            }
        })
    };
    html! { <Menu {title} {facts} {items} {port} {on_pick} {on_close} /> }
}

/// Performs a menu action. A rejection is shown in the status line.
fn perform(client: &LabClient, shown: &ViewState, port: u16, action: MenuAction) {
    match action {
        // An incident has only the terminal to show a reply, and the next line goes to this node.
        MenuAction::Lines(lines) if open_incident(shown).is_some() => {
            client.dispatch(Action::Terminal(TerminalInput::Run { node: Some(port), lines }));
        }
        MenuAction::Lines(lines) => perform_all(client, shown, lines),
        MenuAction::Play(play) if open_incident(shown).is_some() => {
            let handle = client.clone();
            moves::expand(client, shown, play, move |lines| {
                handle.dispatch(Action::Terminal(TerminalInput::Run { node: Some(port), lines }));
            });
        }
        MenuAction::Play(play) => moves::play(client, shown, play),
        MenuAction::Form(form) => client.dispatch(Action::OpenSheet(Some(Sheet::Sandbox(form)))),
        MenuAction::See(by) => client.look(RequestKind::See { by }),
        MenuAction::Why(node) => client.look(RequestKind::Diagnose { node }),
        MenuAction::Connect(node) => client.dispatch(Action::Connect(Some(node))),
        MenuAction::Pick(option) => client.dispatch(Action::Pick(option)),
        MenuAction::Open(_) => {}
    }
}

/// Focuses a node of the stage.
pub fn focus_node(port: u16) {
    focus(document().document_element(), &card_selector(port));
}
