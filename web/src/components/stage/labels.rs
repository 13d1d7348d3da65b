//! Places labels where they cover no card and no other label.

use yew::prelude::*;

use super::geometry::{Point, Rect, Route, px};
use super::text::Font;

/// A label placer, which tracks the occupied areas.
#[derive(Clone)]
pub struct Labels {
    bounds: Rect,
    taken: Vec<Rect>,
    pub font: f64,
}

/// Fractions of a route, from its middle outwards.
const ALONG: [f64; 11] = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74, 0.18, 0.82, 0.1, 0.9];

impl Labels {
    pub fn new(bounds: Rect, font: f64) -> Labels {
        Labels { bounds, taken: Vec::new(), font }
    }

    pub fn reserve(&mut self, area: Rect) {
        self.taken.push(area);
    }

    /// Reserves and returns the first free area among the candidate centres; `None` if none is
    /// free.
    pub fn place(
        &mut self,
        (width, height): (f64, f64),
        candidates: impl IntoIterator<Item = Point>,
    ) -> Option<Rect> {
        let (least, most) = (self.bounds.left + width / 2.0, self.bounds.right - width / 2.0);
        let area =
            |it: Point| Rect::around(Point::new(it.x.min(most).max(least), it.y), width, height);
        let is_free = |area: &Rect| {
            area.is_inside(self.bounds.grown(0.5))
                && !self.taken.iter().any(|other| other.overlaps(area.grown(1.0)))
        };
        let found = candidates.into_iter().map(area).find(is_free)?;
        self.taken.push(found);
        Some(found)
    }

    /// Places a pill on a route, or as near to it as there is room. Long texts are shortened.
    pub fn pill(&mut self, text: &str, route: &Route) -> Option<Pill> {
        let (font, height) = (self.font, self.font + 10.0);
        let route = route.widest();
        let widest = (self.bounds.width() * 0.8).min(380.0);
        [widest, widest * 0.6].into_iter().find_map(|room| {
            let text = Font::Mono.fit(text, font, room - height);
            let width = Font::Mono.width(&text, font) + height * 0.8;
            let shifts = [0.0, -0.3, 0.3, -0.55, 0.55].into_iter();
            let on = shifts.flat_map(|shift| ALONG.map(|it| route.at(it).plus(shift * width, 0.0)));
            let above = (1..14).flat_map(|step| {
                let up = route.at(0.5).plus(0.0, -6.0 * f64::from(step));
                [0.0, -0.5, 0.5].map(|shift| up.plus(shift * width, 0.0))
            });
            let area = self.place((width, height), on.chain(above))?;
            Some(Pill { text, area, font })
        })
    }
}

/// A label with a rounded outline.
#[derive(Clone, Debug, PartialEq)]
pub struct Pill {
    text: String,
    area: Rect,
    font: f64,
}

impl Pill {
    pub fn draw(&self) -> Html {
        let centre = self.area.centre();
        html! {
            <g class="pill">
                { rect("", self.area, self.area.height() / 2.0) }
                { text(&self.text, Font::Mono, self.font, centre, "middle") }
            </g>
        }
    }
}

pub fn rect(class: &'static str, area: Rect, radius: f64) -> Html {
    html! {
        <rect {class} x={px(area.left)} y={px(area.top)} width={px(area.width().max(0.0))}
            height={px(area.height().max(0.0))} rx={px(radius)} />
    }
}

/// Renders a line of text, vertically centred on `at`. `classes` may include `middle` or `end` to
/// set the anchor.
pub fn text(text: &str, font: Font, size: f64, at: Point, classes: &'static str) -> Html {
    if text.is_empty() {
        return Html::default();
    }
    html! {
        <text class={classes!(font.class(), classes)} x={px(at.x)} y={px(at.y + size * 0.35)}
            font-size={px(size)}>{ text.to_owned() }</text>
    }
}
