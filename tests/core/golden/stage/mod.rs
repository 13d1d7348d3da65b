//! Checks that no text on the stage is covered or cut off, without a browser.
//!
//! Text widths are estimated. Real fonts, the timeline and the page's buttons are checked by
//! `textFaults` in the browser tests' `inspect.js`.

mod overlap;
mod self_test;

use std::cell::Cell;

use hashslot_core::base::{Layer, Layers};
use hashslot_core::lab::{Pause, ViewState};
use hashslot_core::lesson::{Block, Lesson, Predict, RunnerRequest};
use hashslot_message::English;
use hashslot_stage::geometry::Size;
use hashslot_stage::{
    Cover, EstimatedWidths, LayoutPlan, LessonNeeds, Markup, Picture, Snapshot, Sources,
    visible_messages,
};
use libtest_mimic::Trial;

use crate::trial;
use overlap::Boxes;

/// The approximate size that `layout.css` gives the stage in a viewport of 1366 by 650.
const LAPTOP: Size = Size { width: 946.0, height: 480.0 };
/// The same for a viewport of 390 by 844.
const PHONE: Size = Size { width: 390.0, height: 346.0 };

pub fn trials() -> Vec<Trial> {
    vec![trial("stage/each_kind_of_fault_is_found", self_test::each_kind_of_fault_is_found)]
}

/// Checks the view states of one lesson.
pub struct StageCheck {
    lesson: Lesson,
    layers: Layers,
    needs: LessonNeeds,
    message_labels: Cell<usize>,
}

impl StageCheck {
    pub fn new(lesson: Lesson) -> StageCheck {
        let (layers, needs) = (lesson.layers(), LessonNeeds::of(&lesson));
        StageCheck { lesson, layers, needs, message_labels: Cell::new(0) }
    }

    /// Panics if the stage has no text, or one that is covered or cut off, on a laptop or a phone.
    pub fn assert_legible(&self, shown: &ViewState) {
        for size in [LAPTOP, PHONE] {
            let boxes = Boxes::of(&self.draw(shown, size));
            let place = format!("after {} events, at {size:?}", shown.until);
            assert!(boxes.has_text(), "{place}: the stage has no text");
            let faults = boxes.faults(size);
            assert!(faults.is_empty(), "{place}:\n{}", faults.join("\n"));
            self.message_labels.set(self.message_labels() + boxes.message_labels());
        }
    }

    /// The number of labels on message arrows that were checked so far.
    pub fn message_labels(&self) -> usize {
        self.message_labels.get()
    }

    /// Draws `shown` as the page's `StagePanel` does for a lesson.
    fn draw(&self, shown: &ViewState, size: Size) -> Markup {
        let (front, layers) = (&self.lesson.front, self.layers);
        let snapshot = Snapshot {
            stage: &shown.stage,
            scene: &shown.scene,
            first_port: shown.ports.first().copied().unwrap_or_default(),
            cli_at: shown.cli_at,
            is_sandbox: false,
            key_slots: &[],
        };
        let layout = LayoutPlan::of(&snapshot, &front.cluster, self.needs, layers)
            .with_survival_panel(layers.has(Layer::Machines))
            .layout(size);
        let cover = self.open_prediction(shown).map(|predict| Cover::of(predict, &snapshot));
        let speaker = shown.now.as_ref().and_then(|event| event.actor.port());
        let sources = Sources {
            messages: &visible_messages(&shown.scene, layers),
            cover: cover.as_ref(),
            has_caches: self.needs.has_caches,
            chosen: speaker.map(|port| port.number()),
            ..Sources::new(&snapshot, (&front.staging, layers), &layout, &English, &EstimatedWidths)
        };
        Picture::of(&sources).draw(&sources).content
    }

    fn open_prediction(&self, shown: &ViewState) -> Option<&Predict> {
        let RunnerRequest::Predict { block } = shown.lesson.ask else { return None };
        match &self.lesson.blocks[block] {
            Block::Predict(predict) if shown.lesson.pause == Pause::Waiting => Some(predict),
            _ => None,
        }
    }
}
