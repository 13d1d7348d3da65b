//! The stage: a bar of slots, shards as columns of cards, clients, and the messages between them.
//!
//! The frame of a card shows the actual state of its process. The views of other nodes appear in
//! its rows, so a stopped node turns red only after another node has flagged it.

mod bar;
mod canvas;
mod card;
mod columns;
mod cover;
mod geometry;
mod labels;
mod layers;
mod layout;
mod links;
mod measure;
mod menu;
mod menu_items;
mod menus;
mod messages;
mod moves;
mod network;
mod node_drag;
mod offers;
mod picture;
mod placement;
mod repairs;
mod role_items;
mod routes;
mod rows;
mod slot_drag;
mod slot_selection;
mod sprites;
mod survival;
#[cfg(test)]
mod tests;
mod text;
mod toolbar;
mod tools;
mod zones;

use std::rc::Rc;
use std::sync::Arc;

use gloo::utils::window;
use hashslot_core::base::{Layer, Layers, Slot};
use hashslot_core::lesson::{Block, LookTarget, Predict};
use hashslot_core::sim::step::{AddressStep, ClientPlace, Line, Step};
use hashslot_core::view::scene::{ClientRole, DETAILED_NODES_MAX, Message};
use web_sys::KeyboardEvent;
use yew::prelude::*;

use crate::doctor::Aliases;
use crate::lab::{Lesson, Redirected, RequestKind, ViewState};
use crate::lab_client::{LabClient, use_lab_client};
use crate::model::{Action, Pace, Playback};
use crate::polling::live_status;
use canvas::{Animator, Canvas};
pub use columns::{Columns, hue_class};
use cover::Cover;
use geometry::Size;
use layers::Sources;
pub use layers::duration;
use layout::{Density, Layout, LayoutOptions};
pub use measure::use_size;
use menu_items::MenuKind;
use menus::{OpenMenu, focus_node};
use node_drag::use_node_drag;
use offers::Offers;
use picture::Picture;
use placement::PlacementPanel;
use slot_drag::SlotDrag;
use survival::{SurvivalPanel, use_survival};
pub use text::Font;
use toolbar::Toolbar;
use tools::Tools;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub shown: Option<Rc<ViewState>>,
    pub lesson: Option<Arc<Lesson>>,
    pub motion: Playback,
    pub pace: Pace,
    /// The layers that the learner chose; `None` for those of the lesson.
    pub layers: Option<Layers>,
    /// The block index of the unanswered prediction, if any.
    pub question: Option<usize>,
    /// The targets to highlight.
    pub ringed: Rc<Vec<LookTarget>>,
    /// The latest redirects of real clients, oldest first.
    pub redirects: Rc<Vec<Redirected>>,
    pub aliases: Aliases,
}

#[component]
pub fn StagePanel(props: &Props) -> Html {
    let client = use_lab_client();
    let root = use_node_ref();
    let size = use_size(&root);
    let open = use_state_eq(|| None::<MenuKind>);
    let chosen = use_state_eq(|| None::<u16>);
    let is_splitting = use_state_eq(|| false);
    let sky = use_memo((), |()| Animator::default());
    let identity = props.lesson.as_ref().map(|lesson| Arc::as_ptr(lesson) as usize);
    let (initial, has_client_rows, has_caches) = *use_memo(identity, |_| {
        props
            .lesson
            .as_ref()
            .map(|it| (it.layers(), has_client_state(it), it.source.contains("CLIENT TRACKING")))
            .unwrap_or_default()
    });
    let will_publish =
        *use_memo(identity, |_| props.lesson.as_deref().is_some_and(has_outer_network));
    let layers = props.layers.unwrap_or(initial);
    let found = props.shown.as_ref().zip(props.lesson.as_ref());
    let has_machines = layers.has(Layer::Machines);
    let has_verdict = match found.filter(|(shown, _)| shown.level.is_some()) {
        Some((shown, lesson)) => survival::is_asked_for(lesson, shown),
        None => has_machines,
    };
    let is_judged = has_verdict && props.question.is_none();
    let is_due = |shown: &&ViewState| is_judged && (shown.level.is_none() || shown.is_caught_up);
    let survival = use_survival(props.shown.as_deref().filter(is_due), props.motion);
    // The last slot that the learner has selected, and the number of actions at that time.
    let selected = use_state_eq(|| None::<(Slot, usize)>);
    let actions = found.and_then(|(shown, _)| Some(shown.level.as_ref()?.actions));
    let last_slot = selected.filter(|&(_, at)| Some(at) == actions).map(|(slot, _)| slot);
    let offers = found.and_then(|(shown, lesson)| Offers::of(lesson, shown, last_slot));
    let inputs = found.zip(size).map(|((shown, lesson), size)| {
        let has_state = |role| !matches!(role, ClientRole::Prompt | ClientRole::Outside);
        let shards = Columns::of(shown, &lesson.front.cluster);
        let zones = has_machines.then(|| zones::columns(&shards, &shown.scene)).flatten();
        let has_network = (will_publish || network::exists(&shown.scene))
            && layers.has(Layer::Clients)
            && zones.is_none()
            && shown.stage.nodes.len() <= DETAILED_NODES_MAX;
        let needs = LayoutOptions {
            has_network,
            has_zones: zones.is_some(),
            has_survival: has_verdict,
            // The ports take the place of the bar, except where slots are dragged from it.
            has_bar: !shown.stage.ring.is_empty() && (!has_network || shown.sandbox.is_some()),
            has_clients: layers.has(Layer::Clients),
            has_client_rows: has_client_rows
                || shown.scene.clients.iter().any(|it| has_state(it.role)),
        };
        (zones.unwrap_or(shards), needs, size)
    });
    let layout = use_memo(inputs, |inputs| {
        inputs.as_ref().map(|(columns, needs, size)| Rc::new(Layout::of(columns, *needs, *size)))
    });
    let question =
        found.zip(props.question).and_then(|((_, lesson), block)| prediction(lesson, block));
    let on_node = use_callback(question.and(found).map(|(shown, _)| shown.lesson.clone()), {
        let (client, open, chosen) = (client.clone(), open.setter(), chosen.setter());
        move |port: u16, question| {
            chosen.set(Some(port));
            match question.as_ref().and_then(|state| state.option_naming(port)) {
                Some(option) => client.dispatch(Action::Pick(option)),
                None => open.set(Some(MenuKind::Node(port))),
            }
        }
    });
    let can_place = |shown: &Rc<ViewState>| match &offers {
        Some(offers) => offers.can_place,
        None => has_machines && shown.sandbox.is_some(),
    };
    let node_drag =
        use_node_drag(&root, props.shown.clone().filter(can_place).zip((*layout).clone()));
    let on_split = use_callback((), {
        let is_splitting = is_splitting.setter();
        move |(), ()| is_splitting.set(true)
    });
    let painted = use_mut_ref(|| (None::<Rc<ViewState>>, Playback::Paused));

    let Some(((shown, lesson), layout)) = found.zip((*layout).as_ref()) else {
        return html! { <section class="stage" aria-label="Stage" ref={root} /> };
    };
    let on_node = match offers.clone() {
        Some(offers) => on_offered_node(offers, shown, &client, open.setter()),
        None => on_node,
    };
    let on_select = Callback::from(move |slot| selected.set(Some(slot).zip(actions)));
    let last_slot = offers.as_ref().and_then(|offers| offers.last_slot);
    let cover = question.map(|predict| Cover::of(predict, shown));
    let alarmed = survival::alarmed(survival.as_deref());
    let sources = Sources {
        stage: &shown.stage,
        scene: &shown.scene,
        layers,
        staging: &lesson.front.staging,
        cover: cover.as_ref(),
        sights: &props.ringed,
        is_narrow: layout.is_narrow(),
        has_network: layout.network.is_some(),
        has_caches,
        alarmed: &alarmed,
        aliases: &props.aliases,
        offers: offers.as_ref(),
    };
    let outside = shown.live.map(|live| live.served.clients);
    let speaker = shown.now.as_ref().and_then(|entry| entry.node.parse().ok());
    let picture = Picture::of(&sources, layout, outside, chosen.or(speaker));
    // The commands of a running reshard change too fast to be read; a pause shows them.
    let is_resharding = shown.sandbox.is_some()
        && props.motion != Playback::Paused
        && shown.redis_cli.work.is_some_and(|work| work.planned > 0);
    let messages = match is_resharding {
        true => Vec::new(),
        false => messages::visible(shown, layers, &props.redirects),
    };
    let (before, motion) = painted.replace((Some(shown.clone()), props.motion));
    if before.is_none_or(|before| !Rc::ptr_eq(&before, shown)) {
        start_sprites(&sky, shown, &picture, motion, props.pace);
    }

    let Size { width, height } = layout.size;
    // On a narrow stage the corner has no room, so the buttons are in the toolbar's panel.
    let repairs = |is_here: bool| is_here.then(|| repairs::buttons(&shown.stage, &client));
    let offered = |which| match (which, &offers) {
        (MenuKind::Node(port), Some(offers)) => Some(offers.of_node(port).to_vec()),
        _ => None,
    };
    let placing = node_drag.on_down.is_some().then_some("placing");
    let is_large = layout.density != Density::Cards;
    html! {
        <section class={classes!("stage", shown.stage.seen_by.map(|_| "believed"))}
            aria-label="Stage" ref={root}>
            <svg id="stage" class={classes!("picture", is_large.then_some("large"), placing)}
                onpointerdown={node_drag.on_down} onpointermove={node_drag.on_move}
                onpointerup={node_drag.on_up} onpointercancel={node_drag.on_cancel}
                viewBox={format!("0 0 {width} {height}")} role="group"
                aria-label={describe(shown, &messages)} onkeydown={on_arrow_key(layout)}>
                { picture.draw(&sources, &messages, &on_node) }
            </svg>
            <Canvas sky={(*sky).clone()} size={layout.size} />
            if last_slot.is_some() || shown.sandbox.is_some() && !shown.stage.ring.is_empty() {
                <SlotDrag shown={shown.clone()} layout={layout.clone()} selected={last_slot}
                    {on_select} />
            }
            { node_drag.feedback }
            if has_verdict {
                <SurvivalPanel answer={survival} is_covered={!is_judged}
                    is_placed={layout.has_zones} is_brief={offers.is_some()} />
            }
            if offers.is_none() {
                <Toolbar {layers} {initial} seen_by={shown.stage.seen_by} traffic={shown.traffic}
                    ports={Rc::new(shown.ports.clone())} {on_split}>
                    { for repairs(layout.is_narrow()) }
                </Toolbar>
                <Tools layout={layout.clone()} ports={shown.ports.clone()} is_cutting={is_splitting}
                    seen_by={shown.stage.seen_by}>
                    { for repairs(!layout.is_narrow()) }
                </Tools>
            }
            if layers.has(Layer::Placement) {
                <PlacementPanel shown={shown.clone()} lesson={lesson.clone()} />
            }
            if let Some(which) = *open {
                <OpenMenu {which} shown={shown.clone()} layout={layout.clone()}
                    offered={offered(which)}
                    on_open={Callback::from(move |which| open.set(which))} />
            }
        </section>
    }
}

/// The handler of a click on a node in a level.
fn on_offered_node(
    offers: Offers,
    shown: &Rc<ViewState>,
    client: &LabClient,
    open: UseStateSetter<Option<MenuKind>>,
) -> Callback<u16> {
    let (shown, client) = (shown.clone(), client.clone());
    Callback::from(move |port| match offers.of_node(port) {
        [] if !shown.is_caught_up => client.look(RequestKind::CatchUp),
        [] => {}
        [item] if !offers.can_place => menus::perform(&client, &shown, item.action.clone()),
        _ => open.set(Some(MenuKind::Node(port))),
    })
}

fn prediction(lesson: &Lesson, block: usize) -> Option<&Predict> {
    match lesson.blocks.get(block)? {
        Block::Predict(predict) => Some(predict),
        _ => None,
    }
}

fn lab_steps(lesson: &Lesson) -> impl Iterator<Item = &Step> {
    let labs = lesson.blocks.iter().filter_map(|block| match block {
        Block::Lab(lab) => Some(&lab.exchanges),
        _ => None,
    });
    labs.flatten().filter_map(|exchange| match &exchange.action {
        Line::Step(step) => Some(step),
        Line::Ask(_) => None,
    })
}

/// Whether any client of the lesson will have rows, so that space is reserved from the start.
fn has_client_state(lesson: &Lesson) -> bool {
    lab_steps(lesson).any(|step| {
        matches!(
            step,
            Step::Client { .. } | Step::Workload { .. } | Step::Address(AddressStep::Client { .. })
        )
    })
}

/// Whether the lesson will use the outer network, so that it is drawn from the start.
fn has_outer_network(lesson: &Lesson) -> bool {
    lab_steps(lesson).any(|step| {
        matches!(
            step,
            Step::Address(
                AddressStep::Publish { .. }
                    | AddressStep::Client { place: ClientPlace::Outside, .. }
            )
        )
    })
}

/// Starts the sprites for a newly shown state during playback; clears them if paused or if the user
/// prefers reduced motion.
fn start_sprites(
    sky: &Animator,
    shown: &ViewState,
    picture: &Picture,
    motion: Playback,
    pace: Pace,
) {
    let is_live = live_status(shown).is_some();
    if motion == Playback::Paused && !is_live || shown.level.is_some() || prefers_reduced_motion() {
        return sky.clear();
    }
    let is_steady = is_live || shown.sandbox.is_some() || matches!(pace, Pace::Steady(_));
    let length_ms = if is_steady { 100.0 } else { 300.0 };
    sky.add(sprites::sprites(shown, picture, Animator::now_ms(), length_ms));
}

fn prefers_reduced_motion() -> bool {
    let query = window().match_media("(prefers-reduced-motion: reduce)").ok().flatten();
    query.is_some_and(|query| query.matches())
}

/// The key handler that moves the focus to the nearest node in an arrow key's direction.
fn on_arrow_key(layout: &Rc<Layout>) -> Callback<KeyboardEvent> {
    let layout = layout.clone();
    Callback::from(move |event: KeyboardEvent| {
        let (x, y) = match event.key().as_str() {
            "ArrowLeft" => (-1.0, 0.0),
            "ArrowRight" => (1.0, 0.0),
            "ArrowUp" => (0.0, -1.0),
            "ArrowDown" => (0.0, 1.0),
            _ => return,
        };
        let target = event.target_dyn_into::<web_sys::Element>();
        let port = target.and_then(|it| it.get_attribute("data-port")?.parse().ok());
        let Some(next) = port.and_then(|port| layout.neighbour(port, x, y)) else { return };
        event.prevent_default();
        event.stop_propagation();
        focus_node(next);
    })
}

/// The stage's `aria-label`: the information that the cards' own labels do not cover.
fn describe(shown: &ViewState, messages: &[Message]) -> String {
    const LISTED_MAX: usize = 12;
    let stage = &shown.stage;
    let whose = stage.seen_by.map_or(String::new(), |port| format!(", as {port} sees them"));
    let mut parts = vec![format!("{} nodes{whose}.", stage.nodes.len())];
    parts.extend(stage.ring.iter().take(LISTED_MAX).map(|arc| match arc.owner {
        Some(owner) => format!("Slots {} belong to {owner}.", arc.slots),
        None => format!("Slots {} have no owner.", arc.slots),
    }));
    parts.extend(
        shown.scene.focus.iter().map(|key| format!("{} is in slot {}.", key.name, key.slot)),
    );
    parts.extend(messages.iter().map(|it| {
        format!("{} to {}: {}.", messages::name(&it.from), messages::name(&it.to), it.text)
    }));
    parts.extend(shown.scene.locations.iter().take(LISTED_MAX).filter_map(|it| {
        let zone = it.zone.as_ref().map_or(String::new(), |zone| format!(", in zone {zone}"));
        Some(format!("{} runs on {}{zone}.", it.port, it.machine.as_ref()?))
    }));
    parts.extend(shown.scene.locations.iter().take(LISTED_MAX).filter_map(|location| {
        let (ip, port) = location.published?;
        Some(format!("From outside the container network, {ip}:{port} leads to {}.", location.port))
    }));
    let cuts = stage.faults.iter().filter(|fault| fault.is_cut && stage.seen_by.is_none());
    parts.extend(
        cuts.take(LISTED_MAX).map(|it| format!("The path from {} to {} is cut.", it.from, it.to)),
    );
    parts.join(" ")
}
