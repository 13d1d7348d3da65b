//! The paths of message arrows and links, routed through the gaps between cards.

use super::cards::LANE_GUTTER;
use super::{Layout, Placement};
use crate::geometry::{Point, Rect, Route};

/// The distance between an arrowhead and the card that it points at.
const CLEARANCE: f64 = 2.0;

/// The route from a client to a node. Requests use the left side of both cards, and replies the
/// right.
pub fn to_node(layout: &Layout, client: Rect, node: Placement, is_reply: bool) -> Route {
    let side = if is_reply { 1.0 } else { -1.0 };
    if layout.is_ring {
        let shifted = |area: Rect| area.moved(side * area.width().min(80.0) * 0.15, 0.0);
        return straight(shifted(client), shifted(node.area));
    }

    let lean =
        (1.2 * (node.area.x_at(0.5) - client.x_at(0.5)) / layout.size.width).clamp(-0.38, 0.38);
    let apart = if lean.abs() < 0.1 { 0.2 } else { 0.07 };
    let start = |apart: f64| {
        let along = (0.5 + lean + apart * side).clamp(0.03, 0.97);
        Point::new(client.x_at(along), client.bottom + CLEARANCE)
    };
    if node.row == 0 {
        let route = Route::from(start(apart));
        let x = node.area.x_at(0.5 + 0.39 * side);
        let above_bar = Point::new(x, layout.bar.top + 4.0);
        return route.descend(above_bar).descend(Point::new(x, node.area.top - CLEARANCE));
    }

    if layout.is_fan {
        let above = Point::new(fan_gutter(layout, node) + 6.0 * side, layout.bar.top + 4.0);
        return through_gutter(layout, Route::from(start(apart)).descend(above), node, 0.2 * side);
    }

    // The way to a lower card runs around the ways to the card above it.
    let (gutter, edge) = beside(layout, node.area, side);
    let (start, above_bar) = (start(apart + 0.12), Point::new(gutter, layout.bar.top + 4.0));
    let y = start.lerp(above_bar, 0.5 - 0.4 * side * (gutter - start.x).signum()).y;
    let route = Route::from(start).curve(Point::new(start.x, y), Point::new(gutter, y), above_bar);
    route.turn(Point::new(edge, node.area.top + layout.metrics.header / 2.0))
}

/// The route from a point above all cards to a node: to its top, or else through a gutter.
pub fn down_to(layout: &Layout, start: Point, node: Placement) -> Route {
    if layout.is_ring {
        return Route::straight(start, node.area.edge_toward(start));
    }

    let route = Route::from(start);
    if node.row == 0 {
        return route.descend(Point::new(node.area.x_at(0.5), node.area.top));
    }

    let top = layout.spots.values().map(|spot| spot.area.top).fold(node.area.top, f64::min);
    let route = route.descend(Point::new(entry_x(layout, node), top));
    if layout.is_fan {
        return through_gutter(layout, route, node, 0.0);
    }

    let edge = route.end().x.clamp(node.area.left, node.area.right);
    let y = node.area.top + layout.metrics.header / 2.0;
    let above = Point::new(route.end().x, (y - 24.0).max(top));
    route.descend(above).turn(Point::new(edge, y))
}

/// The x coordinate at which the way to `node` passes the top row of cards.
pub fn entry_x(layout: &Layout, node: Placement) -> f64 {
    if node.row == 0 {
        return node.area.x_at(0.5);
    }
    if layout.is_fan {
        return fan_gutter(layout, node);
    }

    // Machines have their free space outside, where no wall can be; shards have it between them.
    let has_card = |side: f64| {
        layout.spots.values().any(|other| (other.area.left - node.area.left) * side > 1.0)
    };
    let side = match layout.has_zones {
        true if !has_card(-1.0) && node.area.left > 24.0 => -1.0,
        false if !has_card(1.0) && has_card(-1.0) => -1.0,
        _ => 1.0,
    };

    let (middle, edge) = beside(layout, node.area, side);
    match layout.has_wall_room && layout.gutter > LANE_GUTTER {
        true => edge + side * (layout.gutter - LANE_GUTTER / 2.0 - CLEARANCE).min(26.0),
        false => middle,
    }
}

/// The gutter of the top row that is nearest to a replica of a fan.
fn fan_gutter(layout: &Layout, node: Placement) -> f64 {
    let mut tops: Vec<Rect> =
        layout.spots.values().filter(|spot| spot.row == 0).map(|spot| spot.area).collect();
    tops.sort_by(|one, other| one.left.total_cmp(&other.left));

    let centre = node.area.x_at(0.5);
    let gutters = tops.windows(2).map(|pair| f64::midpoint(pair[0].right, pair[1].left));
    gutters.min_by(|a, b| (a - centre).abs().total_cmp(&(b - centre).abs())).unwrap_or(centre)
}

/// Continues `route` past the top row, and to the top of a replica of a fan, `aside` of its middle.
fn through_gutter(layout: &Layout, route: Route, node: Placement, aside: f64) -> Route {
    let below = Point::new(route.end().x, node.area.top - layout.gap);
    route.descend(below).descend(Point::new(node.area.x_at(0.5 + aside), node.area.top - CLEARANCE))
}

/// The x coordinate of a node's published-port label: above its card, or the gap beside it.
pub fn port_x(layout: &Layout, node: Placement) -> f64 {
    match node.row {
        0 => node.area.x_at(0.5),
        row => beside(layout, node.area, if row == 1 { 1.0 } else { -1.0 }).0,
    }
}

/// The route from a published port, on the container network's `frame`, to its node.
pub fn from_port(layout: &Layout, frame: Rect, node: Placement) -> Route {
    let x = port_x(layout, node);
    let route = Route::from(Point::new(x, frame.top));
    match node.row {
        0 => route.descend(Point::new(x, node.area.top)),
        _ => route.turn(Point::new(
            x.clamp(node.area.left, node.area.right),
            node.area.top + layout.metrics.header / 2.0,
        )),
    }
}

/// The route from a client outside the container network to a node's published port.
pub fn to_port(
    layout: &Layout,
    frame: Rect,
    client: Rect,
    node: Placement,
    is_reply: bool,
) -> Route {
    let side = if is_reply { 1.0 } else { -1.0 };
    let x = port_x(layout, node) + side * (node.area.width() * 0.14).min(40.0);
    to_frame(layout, frame, client, x, side)
}

/// The route of a failed connection from an outside client: it ends at the container network's
/// `frame`, beside the port of `node`.
pub fn to_wall(layout: &Layout, frame: Rect, client: Rect, node: Option<Placement>) -> Route {
    let x = node.map_or(frame.x_at(0.97), |node| node.area.x_at(0.95));
    to_frame(layout, frame, client, x, 0.0)
}

/// The route from an outside client to the container network's `frame` at `x`. `side` offsets it,
/// to keep a request and its reply apart.
fn to_frame(layout: &Layout, frame: Rect, client: Rect, x: f64, side: f64) -> Route {
    let lean = ((x - client.x_at(0.5)) / frame.width()).clamp(-0.3, 0.3);
    let start = Point::new(client.x_at(0.5 + lean + 0.14 * side), client.bottom + CLEARANCE);
    // Start the curve below the strip of client cards, so that it cannot cross a taller card.
    let from = Point::new(start.x, layout.clients.bottom + CLEARANCE);
    let end = Point::new(x, frame.top - layout.metrics.font - 1.0);
    // Bend the request and reply arrows at different heights, so that they do not cross.
    let y = from.lerp(end, 0.5 - 0.3 * side * lean.signum()).y;
    let route = Route::from(start);
    let route = if from.y > start.y { route.descend(from) } else { route };
    route.curve(Point::new(from.x, y), Point::new(x, y), end)
}

/// The route between two cards that runs below all cards; `None` if there is no room for it.
pub fn below(layout: &Layout, from: Placement, to: Placement) -> Option<Route> {
    let (a, b) = (from.area, to.area);
    let span = Rect { top: 0.0, bottom: layout.size.height, ..a.union(b) };
    let mut passed = layout.spots.values().filter(|spot| spot.area.overlaps(span));
    let lowest =
        passed.try_fold(0.0_f64, |y, spot| (spot.row == 0).then(|| y.max(spot.area.bottom)))?;
    let y = (lowest + 2.0 * layout.metrics.pitch).min(layout.size.height - layout.metrics.pitch);
    if y - lowest < layout.metrics.pitch || !layout.is_one_band || layout.is_ring {
        return None;
    }

    let start = Point::new(a.x_at(0.5), a.bottom + CLEARANCE);
    let end = Point::new(b.x_at(0.5), b.bottom + CLEARANCE);
    Some(trough(start, end, y, layout.metrics.pitch))
}

/// The route that goes down from `start` to `y`, across, and up to `end`.
fn trough(start: Point, end: Point, y: f64, radius: f64) -> Route {
    let bend = (end.x - start.x).signum() * radius;
    let (down, up) = (Point::new(start.x, y), Point::new(end.x, y));
    let (first, second) = (down.plus(bend, 0.0), up.plus(-bend, 0.0));

    let level = Route::from(start).curve(down, down, first).curve(first, second, second);
    level.curve(up, up, end)
}

/// The cable between two cards of the only row. A longer one hangs lower, and leaves its cards
/// nearer to their middles, so that it runs around the shorter ones.
fn hanging(layout: &Layout, a: Rect, b: Rect) -> Route {
    let is_passed = |spot: &&Placement| a.union(b).overlaps(spot.area);
    let distance = layout.spots.values().filter(is_passed).count().saturating_sub(1).max(1) as f64;
    let longest = layout.spots.len().saturating_sub(1).max(2) as f64;

    let lowest = layout.spots.values().map(|spot| spot.area.bottom).fold(0.0, f64::max);
    let room = (layout.size.height - lowest - 22.0).min(130.0);
    let before = layout.spots.values().filter(|spot| spot.area.left < a.left.min(b.left)).count();
    let overlap = if distance > 1.0 { 0.3 * (before % 2) as f64 } else { 0.0 };
    let y = lowest + room * (distance + 0.3 - overlap) / (longest + 0.3);

    let aside = (b.left - a.left).signum() * (0.42 - 0.4 * distance / longest);
    let start = Point::new(a.x_at(0.5 + aside), a.bottom);
    trough(start, Point::new(b.x_at(0.5 - aside), b.bottom), y, 12.0)
}

/// The x coordinates of the gutter on one `side` of a card, and of the card's edge on that side.
fn beside(layout: &Layout, area: Rect, side: f64) -> (f64, f64) {
    let edge = if side < 0.0 { area.left } else { area.right };
    (edge + side * (layout.gutter / 2.0).clamp(6.0, 22.0), edge + side * CLEARANCE)
}

/// The straight route between the headers of two cards, at the fraction `height` of a header.
/// `None` unless the cards are neighbours in one row, with a gutter that an arrow fits into.
pub fn across(layout: &Layout, from: Placement, to: Placement, height: f64) -> Option<Route> {
    const LENGTH_MIN: f64 = 20.0;

    let (a, b) = (from.area, to.area);
    let y = a.top + layout.metrics.header * height;
    let (start, end) = match a.left < b.left {
        true => (Point::new(a.right + CLEARANCE, y), Point::new(b.left - 2.0 * CLEARANCE, y)),
        false => (Point::new(a.left - CLEARANCE, y), Point::new(b.right + 2.0 * CLEARANCE, y)),
    };
    let way = Rect::around(start.lerp(end, 0.5), start.distance(end), 1.0);
    let is_free = layout.spots.values().all(|spot| !spot.area.overlaps(way));
    (a.top == b.top && is_free && way.width() >= LENGTH_MIN).then(|| Route::straight(start, end))
}

/// The part of the line between the centres of two cards that lies outside them.
fn straight(from: Rect, to: Rect) -> Route {
    Route::straight(from.edge_toward(to.centre()), to.edge_toward(from.centre()))
}

/// The route between two nodes.
pub fn between(layout: &Layout, from: Placement, to: Placement) -> Route {
    let (a, b) = (from.area, to.area);
    if layout.is_ring {
        return straight(a, b);
    }
    if layout.has_cables_below {
        return hanging(layout, a, b);
    }

    let toward = if (a.left - b.left).abs() < 1.0 { 0.0 } else { (b.left - a.left).signum() };
    if a.top > b.top + 1.0 {
        return down(layout, to, from, -toward, 1.0).reversed();
    }
    if a.top < b.top - 1.0 {
        return down(layout, from, to, toward, -1.0);
    }
    if let Some(straight) = across(layout, from, to, 0.5 + 0.45 * toward).filter(|_| layout.is_pair)
    {
        return straight;
    }
    let start = Point::new(a.x_at(0.5 + 0.22 * toward), a.top - CLEARANCE);
    let end = Point::new(b.x_at(0.5 - 0.22 * toward), b.top - CLEARANCE);
    let rise = (start.distance(end) / 6.0).clamp(14.0, 34.0);
    Route::from(start).curve(start.plus(0.0, -rise), end.plus(0.0, -rise), end)
}

/// The route from an upper card to a lower one. `toward` is the horizontal direction, 0 within one
/// column. `side` offsets the route to keep opposite arrows apart.
fn down(layout: &Layout, upper: Placement, lower: Placement, toward: f64, side: f64) -> Route {
    if toward == 0.0 && lower.row > upper.row + 1 {
        return around(layout, upper, lower, 1.0);
    }
    let (out, into) = match toward {
        0.0 => (0.32 * side, 0.32 * side),
        _ => {
            // Offset the end on the lower card by the column distance, so arrows do not overlap.
            let columns = (upper.area.left - lower.area.left).abs() / lower.area.width().max(1.0);
            let apart = if side > 0.0 { 0.0 } else { 0.2 * toward };
            (0.36 * toward - apart, -(0.2 + 0.07 * columns).min(0.45) * toward)
        }
    };
    let start = Point::new(upper.area.x_at(0.5 + out), upper.area.bottom + CLEARANCE);
    Route::from(start).descend(Point::new(lower.area.x_at(0.5 + into), lower.area.top - CLEARANCE))
}

/// The route through the gutter between two non-adjacent cards of one column.
fn around(layout: &Layout, upper: Placement, lower: Placement, side: f64) -> Route {
    let (gutter, edge) = beside(layout, upper.area, side);
    let [top, bottom] = [upper, lower].map(|card| card.area.top + layout.metrics.header / 2.0);
    let (corner, middle) =
        (Point::new(gutter, top), Point::new(gutter, f64::midpoint(top, bottom)));
    Route::from(Point::new(edge, top)).curve(corner, corner, middle).turn(Point::new(edge, bottom))
}

/// The cable between two nodes: straight within a column, and else the way of their messages.
pub fn cable(layout: &Layout, from: Placement, to: Placement) -> Route {
    if layout.is_ring {
        return straight(from.area, to.area);
    }

    let is_abreast = layout.is_pair || layout.is_fan && from.row > 0;
    if let Some(straight) = across(layout, from, to, 0.5).filter(|_| is_abreast) {
        return straight;
    }
    if from.row > to.row {
        return cable(layout, to, from).reversed();
    }
    if from.area.left != to.area.left {
        return between(layout, from, to);
    }
    if to.row > from.row + 1 {
        let is_at_edge = from.area.left < 16.0;
        return around(layout, from, to, if is_at_edge { 1.0 } else { -1.0 });
    }

    let x = from.area.x_at(0.5);
    Route::from(Point::new(x, from.area.bottom)).descend(Point::new(x, to.area.top))
}
