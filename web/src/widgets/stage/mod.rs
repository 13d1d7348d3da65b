//! The stage in the page: its state, menus, tools and gestures, and the canvas with moving dots.
//!
//! The crate `hashslot_stage` lays out and draws the picture; `markup` turns it into Yew nodes.

mod canvas;
mod experiment;
mod fonts;
mod markup;
mod measure;
mod menu;
mod menus;
mod mesh;
mod mirror;
mod node_drag;
mod node_facts;
mod offers;
mod placement;
mod projection;
mod redirects;
mod repairs;
mod sequence;
mod slot_borders;
mod slot_drag;
mod sprites;
mod survival;
mod targets;
#[cfg(test)]
mod tests;
mod toolbar;
mod tools;

use std::rc::Rc;
use std::sync::Arc;

use gloo::utils::window;
use hashslot_base::{SimDuration, Slot};
use hashslot_lab::menu::{Target, direct};
use hashslot_lesson::format::{Block, Framing, Gesture, LookTarget, Predict};
pub use hashslot_stage::duration;
use hashslot_stage::{
    Cover, Layout, LayoutPlan, Picture, RealNode, Snapshot, Sources, StageSetup, visible_messages,
};
use hashslot_view::scene::{self, Scene};
use hashslot_view::{Layer, Layers};
use web_sys::KeyboardEvent;
use yew::prelude::*;

use crate::browser::locale::{self, t};
use crate::lab::client::use_lab_client;
use crate::lab::model::{Activity, Aliases, Pace, Playback, current_goal};
use crate::lab::polling::live_status;
use crate::lab::{Lesson, Redirected, ViewState};
use canvas::{Animator, Canvas};
pub use experiment::ExperimentPanel;
pub use fonts::BrowserFonts;
pub use markup::{Handlers, Hit};
pub use measure::{focus, use_size};
pub use menus::OpenMenu;
use menus::focus_node;
use mesh::use_bus;
use node_drag::use_node_drag;
use offers::Offers;
use placement::PlacementPanel;
pub use sequence::SequencePanel;
use slot_drag::SlotDrag;
use survival::{SurvivalPanel, use_survival};
use toolbar::Toolbar;
pub use toolbar::layer_button;
use tools::Tools;

#[derive(Clone, Properties, PartialEq)]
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
    /// Whether the switches of the layers wait in their menu, as in a lesson.
    pub is_calm: bool,
    /// The gesture whose outcome the lab is computing.
    pub taken: Option<Gesture>,
    /// The nodes and layers that the author has chosen for this place in the text.
    pub framing: Option<Framing>,
}

/// The text that confirms a gesture until its outcome shows.
fn taken_text(gesture: Gesture) -> String {
    match gesture {
        Gesture::MoveSlots | Gesture::Balance | Gesture::Drain => t!("Moving the slots ..."),
        _ => t!("One moment ..."),
    }
}

#[component]
pub fn StagePanel(props: &Props) -> Html {
    let client = use_lab_client();
    let root = use_node_ref();
    let is_projected = props.shown.as_ref().is_some_and(|shown| shown.turn.is_some());
    let is_side = props.shown.as_deref().is_some_and(experiment::has_two_sides);
    let (size, zoom) = projection::of(use_size(&root), is_projected);
    let open = use_state_eq(|| None::<Target>);
    let chosen = use_state_eq(|| None::<u16>);
    let is_splitting = use_state_eq(|| false);
    let sky = use_memo((), |()| Animator::default());
    let identity = props.lesson.as_ref().map(|lesson| Arc::as_ptr(lesson) as usize);
    let level_state = props.shown.as_ref().and_then(|shown| shown.task());
    let is_challenge = level_state.is_some_and(|level| level.challenge.is_some());
    let setup = use_memo((identity, is_challenge), |_| {
        props.lesson.as_ref().map(|lesson| StageSetup::of(lesson, is_challenge))
    });
    let setup = (*setup).as_ref();
    let (initial, needs) = setup.map(|setup| (setup.layers, setup.needs)).unwrap_or_default();
    // A challenge has a cluster and layers of its own.
    let framing = props.framing.as_ref().filter(|_| !is_challenge);
    let initial = framing.and_then(|framing| framing.layers).unwrap_or(initial);
    let layers = projection::layers(props.layers.unwrap_or(initial), props.shown.as_deref());
    let found = props.shown.as_ref().zip(props.lesson.as_ref());
    let has_machines = layers.has(Layer::Machines);
    let has_verdict = match found.filter(|(shown, _)| Activity::of(shown).is_task()) {
        _ if is_projected || is_side => false,
        Some((shown, lesson)) => !is_challenge && survival::is_asked_for(lesson, shown),
        None => has_machines,
    };
    let is_judged = has_verdict && props.question.is_none();
    // A verdict that changes during playback would compete with the caption.
    let is_still = props.motion == Playback::Paused || !props.is_calm;
    let is_due = |shown: &&ViewState| {
        is_judged && (is_still && shown.task().is_none() || shown.is_caught_up)
    };
    let survival = use_survival(props.shown.as_deref().filter(is_due), props.motion);
    // The last slot that the learner has selected, until an action or another level.
    let selected = use_state_eq(|| None::<Slot>);
    let actions = found.and_then(|(shown, _)| Some(shown.task()?.actions));
    let file = props.lesson.as_ref().map(|lesson| lesson.file.clone());
    use_effect_with((file, actions, selected.setter()), |(.., slot)| slot.set(None));
    let offers = found.and_then(|(shown, lesson)| Offers::of(lesson, shown, *selected));
    let plan = props.shown.as_ref().zip(setup).map(|(shown, setup)| {
        let plan = LayoutPlan::of(&snapshot(shown), &setup.founding, needs, layers)
            .limited_to(framing.map_or(&[], |framing| &framing.nodes))
            .with_survival_panel(has_verdict || has_machines && !is_challenge && !is_projected);
        match shown.picture.experiment {
            Some(_) => plan.for_side().for_text(shown.picture.named(), shown.picture.is_compared()),
            None => plan,
        }
    });
    let layout = use_memo(plan.zip(size), |inputs| {
        inputs.as_ref().map(|(plan, size)| Rc::new(plan.layout(*size)))
    });
    let follows_news = (*layout).as_ref().is_some_and(|layout| layout.follows_news());
    let is_playing = props.motion != Playback::Paused;
    let bus = use_bus(props.shown.as_deref().filter(|_| follows_news), is_playing);
    let question =
        found.zip(props.question).and_then(|((_, lesson), block)| prediction(lesson, block));
    let on_node = use_callback(offers.clone(), {
        let (client, open, chosen) = (client.clone(), open.setter(), chosen.setter());
        move |hit: Hit, offers| {
            chosen.set(Some(hit.port()));
            if let Hit::Invitation(port) = hit
                && let Some(what) = offers.as_ref().and_then(|offers| offers.only_move(port))
            {
                return client.play_move(what.clone());
            }
            open.set(Some(Target::Node(hit.port())));
        }
    });
    let can_place = |shown: &Rc<ViewState>| match &offers {
        Some(offers) => offers.can_place,
        None => has_machines && Activity::of(shown).is_sandbox(),
    };
    let node_drag =
        use_node_drag(&root, props.shown.clone().filter(can_place).zip((*layout).clone()));
    let on_split = use_callback((), {
        let is_splitting = is_splitting.setter();
        move |(), ()| is_splitting.set(true)
    });
    let flowing = use_mut_ref(Vec::new);
    let painted = use_mut_ref(|| (None::<Rc<ViewState>>, Playback::Paused));

    let Some(((shown, lesson), layout)) = found.zip((*layout).as_ref()) else {
        return html! { <section class="stage" aria-label={t!("Stage")} ref={root} /> };
    };
    let on_select = Callback::from(move |slot| selected.set(Some(slot)));
    let last_slot = offers.as_ref().and_then(|offers| offers.last_slot);
    let snapshot = snapshot(shown);
    let cover = cover(lesson, shown, props.question);
    let mut level = offers.as_ref().map(Offers::overlay);
    // A remote presses no button, and the cards need their room. The menu of a card still works.
    level.iter_mut().filter(|_| is_projected).for_each(|overlay| overlay.invitations.clear());
    let speaker = shown.now.as_ref().and_then(|entry| entry.actor.port()).map(|port| port.number());
    let staging = (&lesson.staging_at(shown.lesson.block), layers);
    let switches = Vec::from_iter(direct::switches(shown).into_iter().map(|(port, _)| port));
    let sources = Sources {
        switches: &switches,
        messages: &arrows(props, shown, layers),
        cover: cover.as_ref(),
        highlights: &props.ringed,
        pointed: experiment::pointed(shown, false),
        news: bus.news(),
        has_caches: needs.has_caches,
        alarmed: &survival::alarmed(survival.as_deref()),
        real_nodes: &real_nodes(&props.aliases, shown),
        level: level.as_ref(),
        connections: shown.live().map(|live| live.served.clients),
        chosen: chosen.or(speaker),
        ..Sources::new(&snapshot, staging, layout, locale::current(), &BrowserFonts)
    };
    let picture = Picture::of(&sources);
    let (before, motion) = painted.replace((Some(shown.clone()), props.motion));
    if follows_news {
        // The ring has its own dots, which can be opened.
        sky.clear_messages();
    } else if before.is_none_or(|before| !Rc::ptr_eq(&before, shown)) {
        start_sprites(&sky, shown, &picture, motion, props.pace);
    }
    if *flowing.borrow() != picture.lanes() {
        flowing.replace(picture.lanes().to_vec());
        start_customers(&sky, &shown.picture.scene, shown.picture.passed, &picture);
    }

    let drawing = picture.draw(&sources);
    let handlers = Handlers { on_node: Some(on_node.clone()), ..Handlers::default() };
    // On a narrow stage the corner has no room, so the buttons are in the toolbar's panel. They
    // are there in a chapter too, whose text needs the faults that it has set up.
    let is_chapter = props.lesson.as_ref().is_some_and(|lesson| lesson.has_experiments());
    let are_in_panel = layout.is_narrow() || is_chapter;
    let repairs = |is_here: bool| is_here.then(|| repairs::buttons(&shown.picture.stage, &client));
    let can_mesh = !is_side && LayoutPlan::can_be_ring(&shown.picture.stage);
    let has_curtain = cover.as_ref().is_some_and(|cover| cover.curtain.is_some());
    let offers_mesh = can_mesh && (initial.has(Layer::Mesh) || Activity::of(shown).is_sandbox());
    let can_move_slots = offers.as_ref().is_some_and(|offers| offers.can_move_slots)
        || Activity::of(shown).is_sandbox() && !shown.picture.stage.ring.is_empty();
    // A task offers its own moves, and nothing else.
    let on_target = offers.is_none().then(|| {
        let open = open.setter();
        Callback::from(move |which| open.set(Some(which)))
    });
    let on_ground = targets::on_click(shown, &client, on_target);
    let (on_message, on_arrow) = (bus.on_activate.clone(), on_arrow_key(layout));
    let onclick = move |click: MouseEvent| {
        on_message.emit(click.clone().into());
        on_ground.emit(click);
    };
    let on_message = bus.on_activate.clone();
    let onkeydown = move |event: KeyboardEvent| match event.key().as_str() {
        "Enter" | " " => on_message.emit(event.into()),
        _ => on_arrow.emit(event),
    };
    let placing = node_drag.on_down.is_some().then_some("placing");
    html! {
        <section class={classes!("stage", shown.picture.stage.seen_by.map(|_| "believed"))}
            aria-label={t!("Stage")} data-zoom={zoom.map(|zoom| zoom.to_string())} ref={root}>
            <Canvas sky={(*sky).clone()} size={layout.size} />
            <svg id="stage" class={classes!(drawing.class, placing)}
                onpointerdown={node_drag.on_down} onpointermove={node_drag.on_move}
                onpointerup={node_drag.on_up} onpointercancel={node_drag.on_cancel}
                viewBox={drawing.view_box} role="group" aria-label={drawing.description}
                {onkeydown} {onclick}>
                if !has_curtain { { targets::links(shown, layout) } }
                { handlers.html(drawing.content) }
            </svg>
            { for bus.close_button() }
            if let Some(gesture) = props.taken {
                <p class="taken" role="status">{ taken_text(gesture) }</p>
            }
            if can_move_slots && layout.bar.height() > 0.0 && props.taken.is_none() {
                <SlotDrag shown={shown.clone()} layout={layout.clone()} selected={last_slot}
                    {on_select} />
            }
            { node_drag.feedback }
            if has_verdict {
                <SurvivalPanel answer={survival} is_covered={!is_judged}
                    is_waiting={!is_due(&&**shown)} is_placed={layout.has_zones}
                    is_brief={offers.is_some() || current_goal(lesson, shown).is_some()} />
            }
            if offers.is_none() {
                <Toolbar {layers} {initial} seen_by={shown.picture.stage.seen_by}
                    traffic={shown.picture.traffic}
                    ports={Rc::new(shown.ports.clone())} {on_split} {offers_mesh}
                    has_chips={!props.is_calm && !layout.is_narrow()}>
                    { for repairs(are_in_panel) }
                </Toolbar>
                <Tools layout={layout.clone()} ports={shown.ports.clone()} is_cutting={is_splitting}
                    seen_by={shown.picture.stage.seen_by}>
                    { for repairs(!are_in_panel) }
                </Tools>
            }
            if layers.has(Layer::Placement) {
                <PlacementPanel shown={shown.clone()} lesson={lesson.clone()} />
            }
            if let Some(which) = *open {
                <OpenMenu {which} shown={shown.clone()} lesson={lesson.clone()} {last_slot}
                    option={question.and_then(|_| shown.lesson.option_naming(which.node()))}
                    on_open={Callback::from(move |which| open.set(which))} />
            }
        </section>
    }
}

/// The part of a view state that the picture shows.
pub fn snapshot(shown: &ViewState) -> Snapshot<'_> {
    Snapshot {
        stage: &shown.picture.stage,
        scene: &shown.picture.scene,
        first_port: shown.ports.first().copied().unwrap_or_default(),
        cli_at: shown.cli_at,
        is_sandbox: Activity::of(shown).is_sandbox(),
        key_slots: shown.task().map_or(&[], |level| &level.key_slots),
    }
}

/// The messages that are drawn as arrows.
fn arrows(props: &Props, shown: &ViewState, layers: Layers) -> Vec<scene::Message> {
    // The commands of a running reshard change too fast to be read; a pause shows them.
    let is_resharding = Activity::of(shown).is_sandbox()
        && props.motion != Playback::Paused
        && shown.redis_cli.work.is_some_and(|work| work.planned > 0);
    if is_resharding {
        return Vec::new();
    }
    let mut messages = visible_messages(&shown.picture.scene, layers);
    if layers.has(Layer::Clients) {
        redirects::add_recent(&mut messages, shown, &props.redirects);
    }
    messages
}

/// The real nodes of which the shown ones are copies.
fn real_nodes<'a>(aliases: &'a Aliases, shown: &ViewState) -> Vec<RealNode<'a>> {
    let real = |port: u16| {
        let node = aliases.node(port)?;
        let address = node.address.as_deref().filter(|address| *address != node.name);
        Some(RealNode { port, id: &node.id, address })
    };
    shown.picture.stage.nodes.iter().filter_map(|node| real(node.port)).collect()
}

/// The cover of the prediction in the block `question`, if one is open and the lesson has covers.
pub fn cover(lesson: &Lesson, shown: &ViewState, question: Option<usize>) -> Option<Cover> {
    let predict = prediction(lesson, question?).filter(|_| !lesson.front.staging.is_uncovered)?;
    let hidden = shown.present.saturating_sub(shown.elapsed);
    Some(match shown.is_caught_up {
        true => Cover::at_question(predict, &snapshot(shown), hidden),
        false => Cover::of(predict, &snapshot(shown)),
    })
}

fn prediction(lesson: &Lesson, block: usize) -> Option<&Predict> {
    match lesson.blocks.get(block)? {
        Block::Predict(predict) => Some(predict),
        _ => None,
    }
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
    if motion == Playback::Paused && !is_live
        || Activity::of(shown).is_task()
        || prefers_reduced_motion()
    {
        return sky.clear_messages();
    }
    let is_steady = is_live || Activity::of(shown).is_sandbox() || matches!(pace, Pace::Steady(_));
    let length_ms = if is_steady { 100.0 } else { 300.0 };
    sky.add_messages(sprites::messages(shown, picture, Animator::now_ms(), length_ms));
}

/// Sets the shop's latest requests in motion, unless the user prefers reduced motion.
fn start_customers(sky: &Animator, scene: &Scene, passed: Option<SimDuration>, picture: &Picture) {
    let lanes = if prefers_reduced_motion() { &[] } else { picture.lanes() };
    let window = scene.shop.as_ref().map(|shop| shop.window).unwrap_or_default();
    sky.set_customers(lanes, window, passed.is_some_and(|passed| passed <= window));
}

fn prefers_reduced_motion() -> bool {
    let query = window().match_media("(prefers-reduced-motion: reduce)").ok().flatten();
    query.is_some_and(|query| query.matches())
}

/// The key handler that moves the focus to the nearest node in an arrow key's direction.
pub fn on_arrow_key(layout: &Rc<Layout>) -> Callback<KeyboardEvent> {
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
        let port = target.and_then(|card| card.get_attribute("data-port")?.parse().ok());
        let Some(next) = port.and_then(|port| layout.neighbour(port, x, y)) else { return };
        event.prevent_default();
        event.stop_propagation();
        focus_node(next);
    })
}
