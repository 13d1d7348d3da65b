//! Draws a network partition as walls between its sides, and a barrier on a node that is closed to
//! clients.
//!
//! A wall stands only where it parts nodes. It is open towards the shop, whose customers reach
//! every side.

use hashslot_message::{message, plural};

use super::client_card::Client;
use super::shapes::{decorative, group, path, pill};
use crate::geometry::{Point, Rect, px};
use crate::layout::labels::{Labels, Pill};
use crate::layout::routes;
use crate::markup::{Attribute, Element, Markup};
use crate::{Font, Layout, Sources, hue_class};

const THICKNESS_MAX: f64 = 10.0;
const CROWN_ROOM: f64 = 25.0;

/// Draws a barrier on the edge at which clients enter a closed node. Its cables stay free.
pub fn barriers(sources: &Sources, layout: &Layout) -> Markup {
    let closed =
        sources.scene.nodes.iter().filter(|it| it.access.is_closed && sources.cover.is_none());
    let barrier = |card: Rect| {
        let line = format!("M{} {}H{}", px(card.left), px(card.top - 4.0), px(card.right));
        group(&["barrier"]).child(path(&[], line.clone())).child(path(&["stripes"], line))
    };
    decorative(closed.filter_map(|node| layout.area(node.port)).map(barrier))
}

/// Returns the walls and their labels separately.
pub fn draw(
    sources: &Sources,
    layout: &Layout,
    clients: &[Client],
    labels: &mut Labels,
) -> (Markup, Markup) {
    let (mut walls, mut pills) = (Vec::new(), Vec::new());

    // The largest side needs no wall of its own, since it is all the remaining nodes. A ring has
    // a gap in each cable instead.
    for side in sources.scene.things.sides.iter().rev().skip(1).filter(|_| !layout.is_ring) {
        let pieces: Vec<_> =
            yards(layout, side).into_iter().flat_map(|yard| pieces(layout, side, yard)).collect();
        walls.push(wall(layout, &pieces));
        walls.extend(clients.iter().filter_map(|client| corridor(layout, client, side)));

        let label = match layout.is_narrow() || sources.level.is_some() {
            true => message!(context "a network": "split"),
            false => plural!(
                sources.stage.nodes.len(),
                "network split: {part} of {count} node",
                "network split: {part} of {count} nodes",
                part = side.len()
            ),
        };
        let (words, extent) = (sources.render(&label), labels.font + 10.0);
        let width = sources.measure.width(Font::Mono, &words, labels.font) + extent * 0.8;

        // The last piece is the lowest, so the label lies at the wall's foot if it can.
        let places = pieces.iter().rev().flat_map(|&(from, to)| {
            let beyond = if from.x == to.x { extent / 2.0 } else { 0.0 };
            [to.plus(0.0, beyond), from.lerp(to, 0.5), from.plus(0.0, -beyond)]
        });
        let area = labels.place((width, extent), places);
        pills.extend(area.map(|area| Pill { text: words, area, font: labels.font }));
    }

    let split = || group(&["faults", "tone-bad"]).decorative();
    (split().children(walls).into(), split().children(pills.iter().map(pill)).into())
}

/// One area around the nodes of `side`, or one for each if other nodes lie between them.
fn yards(layout: &Layout, side: &[u16]) -> Vec<Rect> {
    let areas: Vec<Rect> = side.iter().filter_map(|&port| layout.area(port)).collect();
    let Some(whole) = areas.iter().copied().reduce(Rect::union) else { return areas };

    if others(layout, side).any(|other| other.overlaps(whole)) { areas } else { vec![whole] }
}

fn others<'a>(layout: &'a Layout, side: &'a [u16]) -> impl Iterator<Item = Rect> + 'a {
    layout.spots.iter().filter(|(port, _)| !side.contains(port)).map(|(_, spot)| spot.area)
}

fn thickness(layout: &Layout) -> f64 {
    (layout.gutter - 4.0).clamp(2.0, THICKNESS_MAX)
}

/// The straight pieces of wall on those edges of `yard` beyond which other nodes stand.
fn pieces(layout: &Layout, side: &[u16], yard: Rect) -> Vec<(Point, Point)> {
    let beyond = |is_there: &dyn Fn(Rect) -> bool| others(layout, side).any(is_there);
    let (left, right) = (beyond(&|it| it.left < yard.left), beyond(&|it| it.right > yard.right));
    let (above, below) = (beyond(&|it| it.bottom <= yard.top), beyond(&|it| it.top >= yard.bottom));

    // Around a corner, the wall keeps close to its cards, and leaves the gutter to a lane.
    let close = (thickness(layout) / 2.0 + 2.0).min(layout.gutter / 2.0);
    let across = if above || below { close } else { (layout.gutter / 2.0).min(30.0) };
    let next_top = others(layout, side).map(|it| it.top).filter(|&top| top >= yard.bottom);
    let last_bottom = others(layout, side).map(|it| it.bottom).filter(|&end| end <= yard.top);

    // Between two rows, it leaves the lower card room for a crown, and the upper one for a bubble.
    let level = |upper: f64, lower: f64| (lower - CROWN_ROOM).max(upper.midpoint(lower));
    let outline = Rect {
        left: yard.left - across,
        right: yard.right + across,
        top: last_bottom.reduce(f64::max).map_or(yard.top - 16.0, |end| level(end, yard.top)),
        bottom: next_top.reduce(f64::min).map_or(yard.bottom + 4.0, |top| level(yard.bottom, top)),
    };

    let Rect { left: x0, right: x1, top: y0, bottom: y1 } = outline;
    let all = [
        (above, (x0, y0), (x1, y0)),
        (left, (x0, y0), (x0, y1)),
        (right, (x1, y0), (x1, y1)),
        (below, (x0, y1), (x1, y1)),
    ];
    let piece = |(_, from, to): (_, (f64, f64), (f64, f64))| {
        (Point::new(from.0, from.1), Point::new(to.0, to.1))
    };
    all.into_iter().filter(|(stands, ..)| *stands).map(piece).collect()
}

fn wall(layout: &Layout, pieces: &[(Point, Point)]) -> Element {
    let line = |(from, to): &(Point, Point)| {
        format!("M{} {}L{} {}", px(from.x), px(from.y), px(to.x), px(to.y))
    };
    let outline: String = pieces.iter().map(line).collect();

    let stroke =
        |class| path(&[class], outline.clone()).with(Attribute::StrokeWidth, px(thickness(layout)));
    group(&["split"])
        .child(stroke("bricks"))
        .child(stroke("joints"))
        .child(path(&["course"], outline))
}

/// The way into `side` for a client that reaches only that side.
fn corridor(layout: &Layout, client: &Client, side: &[u16]) -> Option<Element> {
    let is_inside =
        layout.spots.keys().all(|port| side.contains(port) != client.cut_from.contains(port));
    let spots = side.iter().filter(|_| is_inside).filter_map(|port| layout.spots.get(port));
    let nearest = *spots.min_by_key(|spot| spot.row)?;

    let start = Point::new(client.area.x_at(0.5), client.area.bottom);
    let route = routes::down_to(layout, start, nearest);
    Some(path(&["corridor", hue_class(nearest.hue)], route.path()))
}
