//! Draws a lane with its marks: a tile for each request or copy, and a disc for each answer.

use hashslot_view::shop::{Outcome, Visit};

use super::{Cargo, Lane};
use crate::draw::shapes::{disc, group, moving, path, square, strokes_of_x};
use crate::geometry::{Point, px};
use crate::markup::{Attribute, Element};
use crate::{Sources, hue_class};

/// The time in which a moving request goes down and its answer comes back. The shop lists no older
/// request for certain.
const JOURNEY_MICROS: f64 = 600_000.0;

/// The path data of some marks, by their classes.
#[derive(Default)]
struct Marks {
    tiles: String,
    sold: String,
    unconfirmed: String,
    turned_away: String,
    signs: String,
}

impl Marks {
    fn add_tile(&mut self, at: Point, radius: f64) {
        self.tiles += &square(at, 2.0 * radius - 2.0);
    }

    /// Adds a disc with a tick, a dash or an X.
    fn add_answer(&mut self, at: Point, radius: f64, outcome: Outcome) {
        let (left, y, unit) = (px(at.x - radius / 2.0), px(at.y), radius / 3.0);
        let (discs, sign) = match outcome {
            Outcome::Sold => {
                let (short, long) = (px(unit), px(2.0 * unit));
                (&mut self.sold, format!("M{left} {y}l{short} {short} {long}-{long}"))
            }
            Outcome::Unconfirmed => (&mut self.unconfirmed, format!("M{left} {y}h{}", px(radius))),
            Outcome::TurnedAway => (&mut self.turned_away, strokes_of_x(at, radius * 0.85)),
        };
        *discs += &disc(at, radius + 1.0);
        self.signs += &sign;
    }

    fn into_paths(self) -> impl Iterator<Item = Element> {
        let all = [
            ("visits-tiles", self.tiles),
            ("visits-sold", self.sold),
            ("visits-unconfirmed", self.unconfirmed),
            ("visits-turned-away", self.turned_away),
            ("visits-signs", self.signs),
        ];
        let drawn = all.into_iter().filter(|(_, outline)| !outline.is_empty());
        drawn.map(|(class, outline)| path(&[class], outline))
    }
}

impl Lane {
    /// The distance from the route of the requests, to its left, and of the answers, to its right.
    pub fn spread(&self) -> f64 {
        if self.cargo == Cargo::Copies { 0.0 } else { self.radius + 1.0 }
    }

    /// The number of marks that the lane shows at once. In a crowded lane, they touch.
    pub fn room(&self) -> usize {
        let spacing = self.radius * if self.is_crowded { 2.0 } else { 5.0 };
        (self.route.length() / spacing).max(1.0) as usize
    }

    pub(crate) fn draw(&self, sources: &Sources) -> Element {
        let marks = match sources.has_moving_customers {
            true => self.moving_marks(sources),
            false => self.still_marks(),
        };
        if self.cargo == Cargo::Copies {
            return group(&["copies", hue_class(self.hue)]).child(marks);
        }

        let start = self.route.at(0.0);
        let stem = format!("M{} {}V{}", px(start.x), px(self.top), px(start.y));
        let road = path(&["road"], stem + &self.route.path())
            .with(Attribute::StrokeWidth, px(4.0 * self.spread() + 2.0));
        group(&["shop-lane", hue_class(self.hue), if self.is_blocked { "refusing" } else { "" }])
            .child(road)
            .child(marks)
    }

    /// Places each request by its age. It goes down in the first half of its journey. In the
    /// second half, its copy goes on, and its answer comes back.
    fn moving_marks(&self, sources: &Sources) -> Element {
        let mark = |visit: &Visit| {
            let part = 2.0 * visit.age.micros() as f64 / JOURNEY_MICROS;
            let mut marks = Marks::default();
            let (leg, at) = match (self.cargo, part) {
                (_, 2.0..) | (Cargo::Copies, ..1.0) => return None,
                (Cargo::Copies, _) | (_, ..1.0) => {
                    marks.add_tile(Point::default(), self.radius);
                    ("tile", self.route.at(part.fract()).plus(-self.spread(), 0.0))
                }
                _ => {
                    marks.add_answer(Point::default(), self.radius, visit.outcome);
                    ("answer", self.route.at(2.0 - part).plus(self.spread(), 0.0))
                }
            };

            let ended = sources.stage.elapsed.saturating_sub(visit.age).micros();
            Some(moving(format!("{leg} {ended}"), &[], at).children(marks.into_paths()))
        };
        group(&[]).children(self.visits.iter().filter_map(mark))
    }

    /// Spreads the requests and their answers evenly. The lab hides these while it animates its
    /// own.
    fn still_marks(&self) -> Element {
        let count = self.visits.len().min(self.room());
        let mut marks = Marks::default();

        for index in 0..count {
            let visit = self.visits[self.visits.len() - 1 - index * self.visits.len() / count];
            let at = |shift: f64| self.route.at((index as f64 + shift) / count as f64);
            if self.cargo == Cargo::Copies {
                marks.add_tile(at(0.5), self.radius);
            } else {
                marks.add_tile(at(0.35).plus(-self.spread(), 0.0), self.radius);
                marks.add_answer(at(0.65).plus(self.spread(), 0.0), self.radius, visit.outcome);
            }
        }
        group(&["visits"]).children(marks.into_paths())
    }
}
