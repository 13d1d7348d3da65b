//! Background traffic as moving dots: heartbeats, replication, and the commands of a workload.
//!
//! A message takes a fraction of a millisecond, so each is stretched until it can be seen.

use hashslot_core::base::SimDuration;
use hashslot_core::view::Flight;
use hashslot_core::view::scene::Party;
use hashslot_stage::Picture;
use hashslot_stage::geometry::{Point, Route};

use crate::lab::ViewState;

/// The shortest time that a dot travels.
const TRAVEL_MS: f64 = 350.0;
pub const SPRITES_MAX: usize = 300;

#[derive(Clone, Debug, PartialEq)]
pub struct Sprite {
    route: Route,
    start_ms: f64,
    /// A lost message fades out half way.
    is_lost: bool,
}

impl Sprite {
    /// The sprite's position and opacity; `None` before it starts and after it has arrived.
    pub fn at(&self, now_ms: f64) -> Option<(Point, f64)> {
        let part = (now_ms - self.start_ms) / TRAVEL_MS;
        (0.0..1.0).contains(&part).then(|| match self.is_lost {
            true => (self.route.at(part / 2.0), 1.0 - part),
            false => (self.route.at(part), 1.0),
        })
    }

    pub fn is_over(&self, now_ms: f64) -> bool {
        now_ms >= self.start_ms + TRAVEL_MS
    }
}

/// Creates the sprites for the interval just shown, with start times spread over the next
/// `length_ms`.
pub fn sprites(shown: &ViewState, picture: &Picture, now_ms: f64, length_ms: f64) -> Vec<Sprite> {
    let passed = shown.passed.unwrap_or(SimDuration::ZERO).micros().max(1);
    let begin = shown.elapsed.micros().saturating_sub(passed);
    let sprite = |flight: &Flight| {
        let client = |name: &str| Party::Client(flight.card.as_deref().unwrap_or(name).to_owned());
        let party = |name: &str| name.parse().map_or_else(|_| client(name), Party::Node);
        let (from, to) = (party(&flight.from), party(&flight.to));
        let viewer = shown.stage.seen_by.map(Party::Node);
        viewer.is_none_or(|viewer| viewer == from || viewer == to).then_some(())?;
        let part = flight.left.micros().saturating_sub(begin) as f64 / passed as f64;
        Some(Sprite {
            route: picture.route(&from, &to)?,
            start_ms: now_ms + part.min(1.0) * length_ms,
            is_lost: flight.arrived.is_none(),
        })
    };
    shown.flights.iter().filter_map(sprite).take(SPRITES_MAX).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_message_fades_out_half_way() {
        let route = Route::from(Point::new(0.0, 0.0)).descend(Point::new(0.0, 100.0));
        let lost = Sprite { route, start_ms: 0.0, is_lost: true };
        let (place, opacity) = lost.at(TRAVEL_MS - 1.0).unwrap();
        assert!(place.y < 50.0 && opacity < 0.1);
        assert!(lost.at(TRAVEL_MS).is_none() && lost.is_over(TRAVEL_MS));
        assert!(Sprite { is_lost: false, ..lost }.at(TRAVEL_MS - 1.0).unwrap().0.y > 95.0);
    }
}
