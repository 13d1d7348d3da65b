//! The basic SVG elements of the stage.

use crate::Font;
use crate::geometry::{Point, Rect, px};
use crate::layout::labels::Pill;
use crate::markup::{Attribute, Element, Markup};

/// A rectangle with rounded corners.
pub fn rect(class: &str, area: Rect, radius: f64) -> Markup {
    Element::new("rect")
        .classes(&[class])
        .with(Attribute::X, px(area.left))
        .with(Attribute::Y, px(area.top))
        .with(Attribute::Width, px(area.width().max(0.0)))
        .with(Attribute::Height, px(area.height().max(0.0)))
        .with(Attribute::Rx, px(radius))
        .into()
}

/// A line of text, vertically centred on `at`. `classes` may include `middle` or `end` to set the
/// anchor. An empty text has no element.
pub fn text(text: &str, font: Font, size: f64, at: Point, classes: &str) -> Markup {
    if text.is_empty() {
        return Markup::default();
    }
    Element::new("text")
        .classes(&[font.class(), classes])
        .with(Attribute::X, px(at.x))
        .with(Attribute::Y, px(at.y + size * 0.35))
        .with(Attribute::FontSize, px(size))
        .child(text.to_owned())
        .into()
}

pub(crate) fn group(classes: &[&str]) -> Element {
    Element::new("g").classes(classes)
}

/// A group at `at` that keeps its DOM node from frame to frame, so that the browser animates it.
pub(crate) fn moving(key: String, classes: &[&str], at: Point) -> Element {
    group(&[&["in-motion"], classes].concat())
        .with(Attribute::Transform, translation(at))
        .with(Attribute::DataKey, &key)
        .keyed(key)
}

/// Draws `thing` at `to`. When its `key` is new, the browser lets it fly there from `from`.
pub(crate) fn flying(key: String, (from, to): (Point, Point), thing: Element) -> Element {
    let flight = group(&["flying"])
        .with(Attribute::Transform, translation(to.plus(-from.x, -from.y)))
        .child(thing);
    group(&[]).with(Attribute::Transform, translation(from)).keyed(key).child(flight)
}

/// The path data of a square.
pub(crate) fn square(centre: Point, side: f64) -> String {
    let (corner, side) = (centre.plus(-side / 2.0, -side / 2.0), px(side));
    format!("M{} {}h{side}v{side}h-{side}z", px(corner.x), px(corner.y))
}

/// The path data of a disc.
pub(crate) fn disc(centre: Point, radius: f64) -> String {
    let (left, side) = (px(centre.x - radius), px(2.0 * radius));
    format!("M{left} {}a1 1 0 0 0 {side} 0a1 1 0 0 0-{side} 0", px(centre.y))
}

/// The path data of the two strokes of an X.
pub(crate) fn strokes_of_x(centre: Point, side: f64) -> String {
    let (corner, side) = (centre.plus(-side / 2.0, -side / 2.0), px(side));
    format!("M{} {}l{side} {side}m0-{side}l-{side} {side}", px(corner.x), px(corner.y))
}

/// A vote: a coin with the number of its epoch, or else with a tick.
pub(crate) fn token(centre: Point, radius: f64, epoch: Option<u64>) -> Element {
    let number = match epoch {
        Some(epoch @ ..100) => epoch.to_string(),
        Some(_) => String::new(),
        None => "\u{2713}".to_owned(),
    };
    let size = (radius * 1.25).round().max(11.0);
    let label = text(&number, Font::Bold, size, centre, "middle");
    group(&["token"]).child(circle(&[], centre, radius)).child(label)
}

/// A group without a class that screen readers skip.
pub(crate) fn decorative(parts: impl IntoIterator<Item = impl Into<Markup>>) -> Markup {
    group(&[]).decorative().children(parts).into()
}

pub(crate) fn path(classes: &[&str], outline: String) -> Element {
    Element::new("path").classes(classes).with(Attribute::D, outline)
}

/// The background of a card's header: a rectangle at the origin whose upper corners are rounded.
pub(crate) fn head(width: f64, height: f64, radius: f64) -> Element {
    let (right, height, r) = (px(width - radius), px(height), px(radius));
    let arc = format!("a{r} {r} 0 0 1 {r}");
    path(&["head"], format!("M0 {height}V{r}{arc} -{r}H{right}{arc} {r}V{height}z"))
}

pub(crate) fn circle(classes: &[&str], centre: Point, radius: f64) -> Element {
    Element::new("circle")
        .classes(classes)
        .with(Attribute::Cx, px(centre.x))
        .with(Attribute::Cy, px(centre.y))
        .with(Attribute::R, px(radius))
}

/// Draws a disc with an X. Its colour comes from the enclosing element's CSS class.
pub(crate) fn cross(centre: Point, radius: f64) -> Element {
    let lines = path(&[], strokes_of_x(centre, 0.8 * radius));
    group(&["cross"]).child(circle(&[], centre, radius)).child(lines)
}

pub(crate) fn pill(pill: &Pill) -> Element {
    group(&["pill"]).child(rect("", pill.area, pill.area.height() / 2.0)).child(text(
        &pill.text,
        Font::Mono,
        pill.font,
        pill.area.centre(),
        "middle",
    ))
}

/// The `transform` that moves the origin to the top left corner of `area`.
pub(crate) fn translate(area: Rect) -> String {
    translation(Point::new(area.left, area.top))
}

pub(crate) fn translation(by: Point) -> String {
    format!("translate({} {})", px(by.x), px(by.y))
}
