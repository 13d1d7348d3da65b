//! The second picture of an experiment: Redis beside a design, or the design beside its repair. It
//! takes no input, since every step happens on both sides.

use std::rc::Rc;
use std::sync::Arc;

use hashslot_lab::exhibit::OriginalSide;
use hashslot_lab::experiment::RedisSide;
use hashslot_stage::{
    LayoutPlan, Picture, Snapshot, Sources, StageSetup, TaskOverlay, visible_messages,
};
use yew::prelude::*;

use super::canvas::{Animator, Canvas};
use super::{BrowserFonts, Handlers, projection, snapshot, start_customers, use_size};
use crate::browser::locale;

/// The cluster that a mirror shows.
#[derive(Clone, PartialEq)]
pub enum Side {
    Redis(Arc<RedisSide>),
    Original(Arc<OriginalSide>),
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub side: Side,
    /// The properties of the design's stage, whose layers and nodes this one shows too.
    pub original: super::Props,
}

#[component]
pub fn Mirror(Props { side, original }: &Props) -> Html {
    let (id, stage, scene) = match side {
        Side::Redis(side) => ("redis-stage", &side.stage, &side.scene),
        Side::Original(side) => ("original-stage", &side.stage, &side.scene),
    };
    let root = use_node_ref();
    let is_projected = original.shown.as_ref().is_some_and(|shown| shown.turn.is_some());
    let (size, _) = projection::of(use_size(&root), is_projected);
    let sky = use_memo((), |()| Animator::default());
    let flowing = use_mut_ref(Vec::new);

    let identity = original.lesson.as_ref().map(|lesson| Arc::as_ptr(lesson) as usize);
    let setup =
        use_memo(identity, |_| original.lesson.as_ref().map(|it| StageSetup::of(it, false)));
    let framing = original.framing.as_ref();

    let inputs = original.shown.as_ref().zip((*setup).as_ref()).map(|(shown, setup)| {
        let initial = framing.and_then(|framing| framing.layers).unwrap_or(setup.layers);
        let layers = projection::layers(original.layers.unwrap_or(initial), Some(shown));
        let snapshot = Snapshot { stage, scene, ..snapshot(shown) };
        let plan = LayoutPlan::of(&snapshot, &setup.founding, setup.needs, layers)
            .limited_to(framing.map_or(&[], |framing| &framing.nodes));
        let designs = shown.picture.experiment.as_ref().map(|it| it.designs).unwrap_or_default();
        let plan = plan.for_side_beside(designs).for_text(shown.picture.named(), true);
        (shown, snapshot, layers, plan)
    });
    let layout = use_memo(inputs.as_ref().map(|(.., plan)| plan.clone()).zip(size), |inputs| {
        inputs.as_ref().map(|(plan, size)| Rc::new(plan.layout(*size)))
    });

    let (Some((shown, snapshot, layers, _)), Some(layout), Some(lesson)) =
        (inputs, &*layout, &original.lesson)
    else {
        return html! { <div class="stage" ref={root} /> };
    };
    let overlay = TaskOverlay {
        shows_witnesses: true,
        is_waiting: shown.is_caught_up,
        ..TaskOverlay::default()
    };
    let staging = (&lesson.staging_at(shown.lesson.block), layers);
    let sources = Sources {
        messages: &visible_messages(scene, layers),
        pointed: super::experiment::pointed(shown, true),
        level: shown.task().map(|_| &overlay),
        ..Sources::new(&snapshot, staging, layout, locale::current(), &BrowserFonts)
    };
    let picture = Picture::of(&sources);
    if *flowing.borrow() != picture.lanes() {
        flowing.replace(picture.lanes().to_vec());
        start_customers(&sky, scene, shown.picture.passed, &picture);
    }

    let drawing = picture.draw(&sources);
    html! {
        <div class="stage" ref={root}>
            <Canvas sky={(*sky).clone()} size={layout.size} />
            <svg {id} class={drawing.class} viewBox={drawing.view_box} role="group"
                aria-label={drawing.description}>
                { Handlers::default().html(drawing.content) }
            </svg>
        </div>
    }
}
