//! Places labels where they cover no card and no other label and, if possible, no arrow.

use std::rc::Rc;

use hashslot_view::scene::things::Pointed;

use crate::geometry::{Point, Rect, Route};
use crate::text::{Font, TextMeasure};

/// A label placer, which tracks the occupied areas.
#[derive(Clone)]
pub struct Labels<'a> {
    measure: &'a dyn TextMeasure,
    bounds: Rect,
    taken: Vec<Rect>,
    /// The arrows, each with the rectangles that cover it.
    lines: Vec<Rc<(Route, Vec<Rect>)>>,
    pub font: f64,
    /// The areas of the pointed things that are labels, and have found a place.
    pub lit: Vec<(Pointed, Rect)>,
}

/// The positions to try for a label, as fractions of its route's length, from the middle outwards.
const ALONG: [f64; 11] = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74, 0.18, 0.82, 0.1, 0.9];

impl<'a> Labels<'a> {
    pub fn new(bounds: Rect, font: f64, measure: &'a dyn TextMeasure) -> Labels<'a> {
        Labels { measure, bounds, taken: Vec::new(), lines: Vec::new(), font, lit: Vec::new() }
    }

    pub fn reserve(&mut self, area: Rect) {
        self.taken.push(area);
    }

    /// The least and the greatest y coordinate of all reserved areas but `ignored`, and all arrows.
    pub(crate) fn vertical_extent(&self, ignored: Rect) -> (f64, f64) {
        let areas = self.taken.iter().chain(self.lines.iter().flat_map(|line| &line.1));
        let empty = (self.bounds.bottom, self.bounds.top);
        (areas.filter(|area| **area != ignored))
            .fold(empty, |(top, bottom), area| (top.min(area.top), bottom.max(area.bottom)))
    }

    /// Makes later labels avoid an arrow.
    pub(crate) fn avoid(&mut self, route: &Route) {
        self.lines.push(Rc::new((route.clone(), route.boxes())));
    }

    /// Whether an arrow other than `own` runs through `area`.
    pub(crate) fn is_crossed(&self, area: Rect, own: Option<&Route>) -> bool {
        let others = self.lines.iter().filter(|line| Some(&line.0) != own);
        others.flat_map(|line| &line.1).any(|part| part.overlaps(area))
    }

    /// Reserves and returns the first free area among the candidate centres; `None` if none is
    /// free.
    pub fn place(
        &mut self,
        size: (f64, f64),
        candidates: impl IntoIterator<Item = Point>,
    ) -> Option<Rect> {
        self.place_if(size, candidates, |_, _| true)
    }

    /// Like [`Labels::place`], but no arrow other than `own` may cross the area.
    pub(crate) fn place_clear(
        &mut self,
        size: (f64, f64),
        candidates: impl IntoIterator<Item = Point>,
        own: Option<&Route>,
    ) -> Option<Rect> {
        self.place_if(size, candidates, |labels, area| !labels.is_crossed(area, own))
    }

    fn place_if(
        &mut self,
        (width, height): (f64, f64),
        candidates: impl IntoIterator<Item = Point>,
        is_fit: impl Fn(&Labels, Rect) -> bool,
    ) -> Option<Rect> {
        let (least, most) = (self.bounds.left + width / 2.0, self.bounds.right - width / 2.0);
        let area = |centre: Point| {
            Rect::around(Point::new(centre.x.min(most).max(least), centre.y), width, height)
        };
        let is_free = |area: &Rect| {
            area.is_inside(self.bounds.grown(0.5))
                && !self.taken.iter().any(|other| other.overlaps(area.grown(1.0)))
                && is_fit(self, *area)
        };
        let found = candidates.into_iter().map(area).find(is_free)?;
        self.taken.push(found);
        Some(found)
    }

    /// Places a rounded label on `route`, or as close as there is room. Long text is truncated.
    pub fn pill(&mut self, text: &str, route: &Route) -> Option<Pill> {
        self.place_pill(text, route, true)
    }

    /// Like [`Labels::pill`], but no other arrow may cross the label.
    pub(crate) fn clear_pill(&mut self, text: &str, route: &Route) -> Option<Pill> {
        self.place_pill(text, route, false)
    }

    fn place_pill(&mut self, text: &str, route: &Route, may_cross: bool) -> Option<Pill> {
        let (font, height) = (self.font, self.font + 10.0);
        let (whole, route) = (route, route.widest());
        let widest = (self.bounds.width() * 0.8).min((33.0 * font).max(380.0));
        [widest, widest * 0.6].into_iter().find_map(|room| {
            let text = self.measure.fit(Font::Mono, text, font, room - height);
            let width = self.measure.width(Font::Mono, &text, font) + height * 0.8;
            let shifts = [0.0, -0.3, 0.3, -0.46, 0.46, -0.55, 0.55].into_iter();
            let on =
                shifts.flat_map(|shift| ALONG.map(|part| route.at(part).plus(shift * width, 0.0)));
            let above = (1..14).flat_map(|step| {
                let up = route.at(0.5).plus(0.0, -6.0 * f64::from(step));
                [0.0, -0.5, 0.5].map(|shift| up.plus(shift * width, 0.0))
            });
            // First try the positions on the route itself (the first three offsets for each point
            // of `ALONG`) that no other arrow crosses.
            let clear =
                self.place_clear((width, height), on.clone().take(3 * ALONG.len()), Some(whole));
            let area = clear.or_else(|| match may_cross {
                true => self.place((width, height), on.chain(above)),
                false => {
                    let elsewhere = on.skip(3 * ALONG.len()).chain(ALONG.map(|at| whole.at(at)));
                    self.place_clear((width, height), elsewhere, Some(whole))
                }
            })?;
            Some(Pill { text, area, font })
        })
    }
}

/// A label with a rounded outline.
#[derive(Clone, Debug, PartialEq)]
pub struct Pill {
    pub text: String,
    pub area: Rect,
    pub font: f64,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::Monospace;

    #[test]
    fn a_pill_moves_along_its_arrow_until_no_other_crosses_it() {
        let line = |from: (f64, f64), to: (f64, f64)| {
            Route::from(Point::new(from.0, from.1)).descend(Point::new(to.0, to.1))
        };
        let (own, other) = (line((0.0, 0.0), (400.0, 100.0)), line((200.0, 0.0), (200.0, 100.0)));
        let mut labels = Labels::new(Rect::at(0.0, 0.0, 400.0, 100.0), 12.0, &Monospace);
        labels.avoid(&own);
        labels.avoid(&other);
        let area = labels.pill("vote", &own).unwrap().area;
        assert!(area.right < 200.0 || area.left > 200.0, "{area:?}");
        assert!(labels.is_crossed(area, None));
    }
}
