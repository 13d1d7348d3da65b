//! Draws a run as the stage of a level, with its large cards and plain words.

use hashslot_base::{Slot, slot_of_key};
use hashslot_lesson::format::Lesson;
use hashslot_message::{Locale, message};
use hashslot_sim::World;
use hashslot_stage::geometry::Size;
use hashslot_stage::{
    Drawing, EstimatedWidths, Invitation, LayoutPlan, LessonNeeds, News, Picture, Snapshot,
    Sources, TaskOverlay, failover_sentence, visible_messages,
};
use hashslot_view::scene::{ClientRole, MessageKind, Party, Scene};
use hashslot_view::{Layer, Layers, ProcessStatus, Stage};

use crate::run::Run;
use crate::{Clock, Frame, LiveFigure, Width};

/// With more keys than this, the bar of slots has no dots.
const DOTS_MAX: usize = 100;

/// A cluster at one instant.
pub struct Views<'a> {
    pub world: &'a World,
    pub stage: Stage,
    pub scene: Scene,
}

/// `note` is the sentence, unless the reader has caused a failover that is still under way.
pub fn frame(
    figure: &LiveFigure,
    run: &Run,
    note: String,
    width: Width,
    locale: &dyn Locale,
) -> Frame {
    let lesson = &run.script.lesson;
    let views = run.views();
    let layers = lesson.layers();
    let head = match layers.has(Layer::Shop) {
        true => 150.0,
        false if layers.has(Layer::Clients) => 70.0,
        false => 0.0,
    };
    let is_pair = views.stage.nodes.len() == 2;
    let size = match lesson.front.cluster.replicas {
        _ if figure.has_tools => width.size(610.0, 400.0),
        _ if layers.has(Layer::Replication) && is_pair => width.size(430.0, 340.0),
        _ if layers.has(Layer::Replication) => width.size(400.0 + head, 310.0 + head),
        1.. if layers.has(Layer::Opinions) => width.size(410.0 + head, 350.0 + head),
        0 => width.size(420.0, 360.0),
        _ => width.size(440.0, 400.0),
    };

    let failover = failover_sentence(&views.stage, &views.scene).filter(|_| figure.has_tools);
    let sentence = failover.map_or(note, |sentence| sentence.render(locale));
    Frame { svg: drawing(figure, lesson, views, size, locale).into_svg(), sentence }
}

/// Draws a run as a ring that follows the `news`.
pub fn ring(run: &Run, news: News, size: Size, locale: &dyn Locale) -> String {
    let Views { stage, mut scene, .. } = run.views();
    // The dots are the messages here, and the reader chooses which one to open.
    (scene.moment, scene.messages) = (None, Vec::new());

    let first_port = stage.nodes.first().map_or(0, |node| node.port);
    let snapshot = Snapshot {
        stage: &stage,
        scene: &scene,
        first_port,
        cli_at: first_port,
        is_sandbox: false,
        key_slots: &[],
    };
    let (front, layers) = (&run.script.lesson.front, Layers::from_iter([Layer::Mesh]));
    let plan = LayoutPlan::of(&snapshot, &front.cluster, LessonNeeds::default(), layers);
    let layout = plan.for_figure().layout(size);

    let sources =
        Sources::new(&snapshot, (&front.staging, layers), &layout, locale, &EstimatedWidths);
    let sources = Sources { news: Some(news), ..sources };
    Picture::of(&sources).draw(&sources).into_svg()
}

/// Draws one cluster of `figure`, whose script is `lesson`.
pub fn drawing(
    figure: &LiveFigure,
    lesson: &Lesson,
    Views { world, mut stage, mut scene }: Views,
    size: Size,
    locale: &dyn Locale,
) -> Drawing {
    // If the reader can stop a node, the arrows of FAIL and of the vote show what follows.
    let layers: Layers =
        lesson.layers().iter().chain(figure.has_tools.then_some(Layer::Messages)).collect();
    let is_narrow = size.width <= Width::Narrow.size(0.0, 0.0).width;
    simplify(&mut stage, &mut scene, if is_narrow { Width::Narrow } else { Width::Wide });

    let has_dots = layers.has(Layer::Keys) && !layers.has(Layer::Shop);
    let key_slots = if has_dots { key_slots(world) } else { Vec::new() };
    let first_port = stage.nodes.first().map_or(0, |node| node.port);
    let snapshot = Snapshot {
        stage: &stage,
        scene: &scene,
        first_port,
        cli_at: first_port,
        is_sandbox: false,
        key_slots: &key_slots,
    };

    let is_side = figure.design.is_some();
    let needs =
        LessonNeeds { has_tasks: true, has_failover: figure.has_tools, ..LessonNeeds::of(lesson) };
    let plan = LayoutPlan::of(&snapshot, &lesson.front.cluster, needs, layers);
    let layout = if is_side { plan.for_side() } else { plan }.layout(size);

    let invitations = if figure.has_tools { invitations(&stage) } else { Vec::new() };
    let overlay = TaskOverlay { invitations, shows_witnesses: is_side, ..TaskOverlay::default() };
    let staging = (&lesson.front.staging, layers);
    let sources = Sources {
        messages: &visible_messages(&scene, layers),
        level: Some(&overlay),
        has_moving_customers: figure.clock != Clock::Waits,
        ..Sources::new(&snapshot, staging, &layout, locale, &EstimatedWidths)
    };

    let view_box = format!("0 0 {} {}", size.width, size.height);
    Drawing { view_box, ..Picture::of(&sources).draw(&sources) }
}

/// Leaves out what would distract from a figure's one idea.
fn simplify(stage: &mut Stage, scene: &mut Scene, width: Width) {
    // A slow link would be drawn much like a broken one.
    stage.faults.retain(|fault| fault.is_cut || !fault.drops.is_empty());

    // The pin of the shop's one key would only repeat what the cards show.
    if let Some(shop) = &mut scene.shop {
        shop.hot_key = None;
    }

    // A prompt without an arrow has only set the scene.
    let Scene { clients, messages, .. } = scene;
    clients.retain(|client| {
        let party = Party::Client(client.name.clone());
        client.role != ClientRole::Prompt || messages.iter().any(|message| message.from == party)
    });

    // A phone has room for two arrows, and a redirect must be one of them.
    if width == Width::Narrow && messages.iter().any(|one| one.kind == MessageKind::Redirect) {
        messages.retain(|message| message.kind != MessageKind::Command);
    }
}

fn key_slots(world: &World) -> Vec<Slot> {
    let masters = world.servers().filter(|(.., server)| server.node.is_master());
    let keys = masters.flat_map(|(.., server)| server.node.keyspace().names());
    keys.take(DOTS_MAX).map(|key| slot_of_key(key)).collect()
}

/// Offers to start each stopped node, or else to stop the master in the middle.
fn invitations(stage: &Stage) -> Vec<Invitation> {
    let stopped = stage.nodes.iter().filter(|node| node.truth == ProcessStatus::Gone);
    let mut invitations: Vec<Invitation> = stopped
        .map(|node| Invitation { port: node.port, label: message!("Start me"), short: None })
        .collect();

    let middle = stage.ring.get(stage.ring.len() / 2).and_then(|arc| arc.owner);
    if let Some(port) = middle.filter(|_| invitations.is_empty()) {
        invitations.push(Invitation { port, label: message!("Stop me"), short: None });
    }
    invitations
}
