//! A picture of the stage for a static page, with its text alternative.

use hashslot_lesson::format::Lesson;
use hashslot_message::Locale;
use hashslot_view::Layer;
use hashslot_view::scene::things::Pointed;

use crate::geometry::Size;
use crate::markup::{Attribute, Element};
use crate::{
    Drawing, EstimatedWidths, LayoutPlan, LessonNeeds, Markup, News, Picture, Snapshot, Sources,
    StageSetup, TaskOverlay, Unseen, placement_panel, visible_messages,
};

/// The space above and below the content of a figure.
const MARGIN: f64 = 22.0;

/// The stage at one instant of a lesson, serialized as SVG, HTML and plain text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Figure {
    /// An `svg` element. It needs the rules of the page's `picture.css`.
    pub svg: String,
    /// The HTML that covers the picture if the lesson has the placement layer.
    pub placement: Option<String>,
    /// The text alternative, as plain paragraphs: the stage, each client, and each node.
    pub text: Vec<String>,
    /// The things that the text points at, and that a reader cannot see.
    pub unseen: Vec<(Pointed, Unseen)>,
}

impl Drawing {
    /// Serializes the drawing as an `svg` element, with estimated widths of text.
    pub fn into_svg(self) -> String {
        let svg = Element::new("svg")
            .with(Attribute::Xmlns, "http://www.w3.org/2000/svg")
            .classes(&[self.class])
            .with(Attribute::ViewBox, self.view_box)
            .with(Attribute::Role, "group")
            .with(Attribute::AriaLabel, self.description)
            .child(self.content);
        Markup::from(svg).serialize(&EstimatedWidths)
    }
}

impl Figure {
    /// Draws `snapshot` with the layers of `lesson`, with estimated widths of text. The picture is
    /// laid out for `size`, and then cropped to the height of its content.
    pub fn of(snapshot: &Snapshot, lesson: &Lesson, size: Size, locale: &dyn Locale) -> Figure {
        Figure::with_news((snapshot, None), lesson, size, locale)
    }

    /// Like [`Figure::of`]. If the lesson has the `mesh` layer, its ring follows the `news`.
    pub fn with_news(
        (snapshot, news): (&Snapshot, Option<News>),
        lesson: &Lesson,
        size: Size,
        locale: &dyn Locale,
    ) -> Figure {
        let (layers, needs, front) = (lesson.layers(), LessonNeeds::of(lesson), &lesson.front);
        let layout =
            LayoutPlan::of(snapshot, &front.cluster, needs, layers).for_figure().layout(size);
        let sources = Sources {
            news,
            messages: &visible_messages(snapshot.scene, layers),
            has_caches: needs.has_caches,
            ..Sources::new(snapshot, (&front.staging, layers), &layout, locale, &EstimatedWidths)
        };
        let panel = || placement_panel(snapshot, &front.cluster, false, locale);
        Figure {
            placement: layers.has(Layer::Placement).then(|| panel().serialize(&EstimatedWidths)),
            ..Figure::cropped(&sources, size)
        }
    }

    /// Draws a moment of an experiment as the lab does, with the `pointed` things lit. `block` is
    /// the index of the experiment, and `is_compared` says whether another side stands beside it.
    pub fn of_moment(
        (snapshot, pointed): (&Snapshot, &[Pointed]),
        (lesson, block, is_compared): (&Lesson, usize, bool),
        size: Size,
        locale: &dyn Locale,
    ) -> Figure {
        let (setup, framing) = (StageSetup::of(lesson, false), lesson.framing_at(block));
        let layers = framing.and_then(|framing| framing.layers).unwrap_or(setup.layers);
        let layout = LayoutPlan::of(snapshot, &setup.founding, setup.needs, layers)
            .limited_to(framing.map_or(&[], |framing| &framing.nodes))
            .for_side()
            .for_text(pointed, is_compared)
            .layout(size);

        let overlay = TaskOverlay { shows_witnesses: true, ..TaskOverlay::default() };
        let staging = (&lesson.staging_at(block), layers);
        let sources = Sources {
            level: Some(&overlay),
            pointed,
            ..Sources::new(snapshot, staging, &layout, locale, &EstimatedWidths)
        };
        Figure::cropped(&sources, size)
    }

    fn cropped(sources: &Sources, size: Size) -> Figure {
        let picture = Picture::of(sources);
        let drawing = picture.draw(sources);
        let text = [drawing.description.clone()].into_iter().chain(picture.card_descriptions());

        let (top, bottom) = drawing.vertical_extent;
        let margin = if sources.layout.follows_news() { 0.0 } else { MARGIN };
        let (top, height) = ((top - margin).round(), (bottom - top + 2.0 * margin).round());
        let view_box = format!("0 {top} {} {height}", size.width);
        let (text, unseen) = (text.collect(), drawing.unseen.clone());
        Figure { svg: Drawing { view_box, ..drawing }.into_svg(), placement: None, text, unseen }
    }
}
