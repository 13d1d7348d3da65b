//! Draws the circle of consistent hashing: each server's arcs, and the keys at their hashes.

use hashslot_message::Locale;
use hashslot_view::scene::HashRing;

use super::shapes::{circle, group, text};
use crate::Font;
use crate::geometry::{Point, px};
use crate::markup::{Attribute, Element};

const RADIUS: f64 = 72.0;

/// `class_of` gives the colour class of a port. The circle begins at the top, and runs clockwise.
pub fn draw(
    ring: &HashRing,
    class_of: impl Fn(u16) -> &'static str,
    locale: &dyn Locale,
) -> Element {
    let degrees = |position: u32| f64::from(position) / f64::from(u32::MAX) * 360.0;
    let rotation = |angle: f64| format!("rotate({})", px(angle));
    let starts = ring.points.last().into_iter().chain(&ring.points);
    // Each arc as `(start, length, port)`. A single point owns the whole circle.
    let arcs = starts.zip(&ring.points).map(|(&(from, _), &(to, port))| {
        (degrees(from), degrees(to.wrapping_sub(from).wrapping_sub(1)), port)
    });
    let arc = |(start, length, port)| {
        circle(&["arc", class_of(port)], Point::default(), RADIUS)
            .with(Attribute::PathLength, "360")
            .with(Attribute::StrokeDasharray, format!("{} 360", px(length)))
            .with(Attribute::Transform, rotation(start - 90.0))
    };
    let name = |(start, length, port): (f64, f64, u16)| {
        let angle = start + length / 2.0;
        let upright = format!("{} translate(0 -44) {}", rotation(angle), rotation(-angle));
        let label = text(&locale.node(port), Font::Bold, 13.0, Point::default(), "");
        group(&[class_of(port)]).with(Attribute::Transform, upright).child(label)
    };
    let keys = ring.keys.iter().zip(&ring.positions).map(|(key, &position)| {
        let classes = ["hashed", class_of(key.master), if key.has_moved { "leaves" } else { "" }];
        circle(&classes, Point::new(0.0, -RADIUS - 17.0), 5.5)
            .with(Attribute::Transform, rotation(degrees(position)))
    });
    Element::new("svg")
        .classes(&["circle"])
        .with(Attribute::ViewBox, "-100 -100 200 200")
        .decorative()
        .children(arcs.clone().map(arc))
        .children(arcs.filter(|&(_, length, _)| length >= 30.0).map(name))
        .children(keys)
}
