//! Two pictures in one: a design, and Redis with the same steps.

use hashslot_message::Locale;
use hashslot_view::designs::{Designs, Heading};

use super::Drawing;
use super::pen::Pen;
use super::shapes::{group, rect, translate};
use crate::geometry::{Rect, Size};
use crate::markup::{Attribute, Markup};
use crate::{Font, TextMeasure};

const MARGIN: f64 = 6.0;
const PADDING: f64 = 12.0;
const HEADING_HEIGHT: f64 = 30.0;
/// The share of a heading's width that its name may take.
const NAME_SHARE: f64 = 0.34;

/// The arrangement of the two sides of an experiment.
#[derive(Clone, Copy, Debug)]
pub struct Sides {
    /// The size of each side's own picture.
    pub picture: Size,
    /// Whether Redis stands below the design, and not beside it.
    pub is_stacked: bool,
}

impl Sides {
    /// Shares `width` between two pictures of this `height`. Stacked pictures each get all of it.
    pub fn new(width: f64, height: f64, is_stacked: bool) -> Sides {
        let count = if is_stacked { 1.0 } else { 2.0 };
        let width = (width - MARGIN * (count + 1.0)) / count;
        Sides { picture: Size { width, height }, is_stacked }
    }

    /// Frames the drawing of a cluster under `designs`, and that of its twin.
    pub fn draw(
        self,
        designs: Designs,
        [ours, redis]: [Drawing; 2],
        locale: &dyn Locale,
        measure: &dyn TextMeasure,
    ) -> Drawing {
        let (width, height) = (self.picture.width, self.picture.height + HEADING_HEIGHT);
        let first = Rect::at(MARGIN, MARGIN, width, height);
        let second = match self.is_stacked {
            true => first.moved(0.0, height + MARGIN),
            false => first.moved(width + MARGIN, 0.0),
        };

        let headings = [Heading::of(designs), Heading::of_redis(designs)];
        let [our_name, their_name] = headings.each_ref().map(|it| it.name.render(locale));
        let description =
            format!("{our_name}: {} {their_name}: {}", ours.description, redis.description);

        let pen = Pen { locale, measure };
        let content = [
            side(pen, "design", first, &headings[0], ours.content),
            side(pen, "redis", second, &headings[1], redis.content),
        ];
        Drawing {
            class: ours.class,
            view_box: format!("0 0 {} {}", second.right + MARGIN, second.bottom + MARGIN),
            description,
            content: content.into_iter().collect(),
            vertical_extent: (0.0, second.bottom + MARGIN),
            unseen: Vec::new(),
        }
    }
}

fn side(pen: Pen, class: &str, area: Rect, heading: &Heading, content: Markup) -> Markup {
    let line =
        Rect::at(area.left + PADDING, area.top + PADDING, area.width() - 2.0 * PADDING, 15.0);
    let name = Rect { right: line.left + line.width() * NAME_SHARE, ..line };
    let rule = Rect { left: name.right, top: line.top + 2.0, ..line };

    let picture = translate(area.moved(0.0, HEADING_HEIGHT));
    group(&["side", class])
        .child(rect("side-frame", area, 12.0))
        .child(pen.line(&heading.name, Font::Bold, name, "side-name"))
        .child(heading.rule.as_ref().map(|it| pen.line(it, Font::Sans, rule, "end side-rule")))
        .child(group(&[]).with(Attribute::Transform, picture).child(content))
        .into()
}
