//! Places the nodes in a ring, in which each faces every other over a straight cable. No slots lie
//! on it, so it is no hash ring.

use std::f64::consts::{PI, TAU};

use super::{ColumnEntry, Density, LABELLED_MIN, Layout, LayoutPlan, Metrics, NARROW};
use crate::geometry::{Point, Rect, Size};

/// The most nodes that can be cards, and that stand in reading order.
const CARDS_MAX: usize = 6;
const CARD_WIDTH_MIN: f64 = 84.0;
/// The room above the cards, for a crown or a power switch.
const HEADROOM: f64 = 18.0;
/// The lengths of a cable that has room for a label, for a handle, and that can just be seen.
const CABLE_WITH_LABEL: f64 = 48.0;
const CABLE_WITH_HANDLE: f64 = 36.0;
const CABLE_MIN: f64 = 12.0;

/// The width of a tile that also shows its role.
pub(crate) const TILE_WITH_ROLE: f64 = 68.0;
/// The room above and below the tiles, for the label of the node that the news is about.
const LABEL_ROOM: f64 = 34.0;

const MARGIN: f64 = 12.0;
const TOOLBAR_HEIGHT: f64 = 32.0;
const PANEL_WIDTH: f64 = 320.0;
const CURVE_HEIGHT: f64 = 130.0;
/// The height of the curve's panel if it has only its two sentences.
pub(crate) const HEADLINE_HEIGHT: f64 = 56.0;
const MESSAGE_HEIGHT: f64 = 210.0;
/// The least size at which the panels stand beside the nodes.
const SIDE_BY_SIDE: Size = Size { width: 640.0, height: 360.0 };

/// The areas of a ring that follows one piece of news.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct NewsPanels {
    /// The area of the nodes.
    pub network: Rect,
    /// The curve that counts who has the news.
    pub curve: Rect,
    /// The card of an opened message.
    pub message: Rect,
    /// Whether that card covers the nodes, and so appears only on request.
    pub is_overlay: bool,
}

impl NewsPanels {
    fn of(size: Size, has_toolbar: bool) -> NewsPanels {
        let whole = Rect::of(size).grown(-MARGIN);

        if size.width >= SIDE_BY_SIDE.width && size.height >= SIDE_BY_SIDE.height {
            let top = whole.top + if has_toolbar { TOOLBAR_HEIGHT } else { 0.0 };
            let side = Rect { left: whole.right - PANEL_WIDTH, top, ..whole };
            let side = Rect::around(side.centre(), PANEL_WIDTH, side.height().min(520.0));
            let curve = Rect { bottom: side.top + side.height() * 0.42, ..side };
            let network = Rect { right: side.left - MARGIN, top, ..whole };
            let message = Rect { top: curve.bottom + MARGIN, ..side };
            return NewsPanels { network, curve, message, is_overlay: false };
        }

        let is_tall = whole.height() >= 3.0 * CURVE_HEIGHT;
        let height = if is_tall { CURVE_HEIGHT } else { HEADLINE_HEIGHT };
        let curve = Rect { top: whole.bottom - height, ..whole };
        let message = Rect { top: whole.top.max(whole.bottom - MESSAGE_HEIGHT), ..whole };
        NewsPanels {
            network: Rect { bottom: curve.top, ..whole },
            curve,
            message,
            is_overlay: true,
        }
    }
}

/// What a ring of cards must offer. The demands are lowered until one can be met.
#[derive(Clone, Copy)]
struct Demand {
    has_clients: bool,
    rows: usize,
    cable: f64,
}

impl Layout {
    pub(super) fn place_ring(&mut self, plan: &LayoutPlan) {
        let mut entries = Vec::from_iter(plan.columns.entries());
        entries.sort_by_key(|entry| entry.port);

        if plan.options.has_news {
            let panels = NewsPanels::of(self.size, !plan.options.is_bare);
            self.news = Some(panels);
            return self.place_circle(plan, &entries, panels.network);
        }

        // The master that several replicas compete for stands at the top, and they at the bottom.
        if let Some(contested) = plan.columns.0.iter().find(|column| column.len() > 2) {
            entries.sort_by_key(|entry| entry.port != contested[0].port);
        }
        let long = 0.27 * self.size.width.min(self.size.height);
        // Without replicas the cards are tables, whose rows matter more than long cables.
        let tables = if plan.options.has_replicas { CABLE_WITH_LABEL } else { CABLE_WITH_HANDLE };
        let demands = [
            (true, 3, long),
            (true, 3, CABLE_WITH_LABEL),
            (true, 2, CABLE_WITH_LABEL),
            (false, 3, long),
            (false, 3, CABLE_WITH_LABEL),
            (false, 3, tables),
            (false, 2, CABLE_WITH_LABEL),
            (false, 2, CABLE_WITH_HANDLE),
            (false, 2, CABLE_MIN),
            (false, 1, CABLE_MIN),
            (false, 0, CABLE_MIN),
        ];
        let mut demands = demands
            .into_iter()
            .map(|(has_clients, rows, cable)| Demand { has_clients, rows, cable })
            .filter(|demand| plan.options.has_clients || !demand.has_clients);

        if entries.len() > CARDS_MAX || !demands.any(|it| self.place_polygon(&entries, it)) {
            self.place_circle(plan, &entries, Rect::of(self.size).grown(-MARGIN));
        }
    }

    /// Places the nodes as the largest cards that meet `demand`. Returns `false` if there are none.
    fn place_polygon(&mut self, entries: &[ColumnEntry], demand: Demand) -> bool {
        let Size { width, height } = self.size;
        let all = [Metrics::HUGE, Metrics::LARGE, Metrics::MEDIUM, Metrics::SMALL];
        let skipped = match width {
            NARROW.. if height >= 520.0 => 0,
            NARROW.. if height >= 400.0 => 1,
            _ if height >= 400.0 => 2,
            _ => 3,
        };

        let margin = if self.is_narrow() { 6.0 } else { (width * 0.07).round() };
        let whole =
            Rect { left: margin, right: width - margin, top: HEADROOM, bottom: height - 6.0 };
        let corners = corners(entries.len());
        for metrics in all.into_iter().skip(skipped) {
            let client_rows = usize::from(metrics != Metrics::SMALL);
            let clients = if demand.has_clients { metrics.height(client_rows) } else { 0.0 };
            let lane = if demand.has_clients { metrics.pitch } else { 0.0 };
            let room = Rect { bottom: whole.bottom - clients - lane, ..whole };

            let widest = metrics.font * 16.0;
            let narrowest = if metrics == Metrics::SMALL { CARD_WIDTH_MIN } else { widest * 0.7 };
            let widths = (0..).map(|step| widest - 4.0 * f64::from(step));
            let cards = |width: f64| spread(&corners, room, (width, metrics.height(demand.rows)));
            let mut tries = widths.take_while(|&width| width >= narrowest).map(cards);
            let Some(areas) = tries.find(|areas| are_cables_clear(areas, demand.cable)) else {
                continue;
            };

            self.metrics = metrics;
            self.clients = Rect { top: whole.bottom - clients, ..whole };
            entries.iter().zip(areas).for_each(|(&entry, area)| self.place(entry, area, 0));
            return true;
        }
        false
    }

    /// Places the nodes as tiles, clockwise, with the newest at the top.
    fn place_circle(&mut self, plan: &LayoutPlan, entries: &[ColumnEntry], room: Rect) {
        let count = entries.len() as f64;
        let diameter = (room.width() - 56.0).min(room.height() - 2.0 * LABEL_ROOM).max(40.0);
        let widest = if plan.options.has_replicas { TILE_WITH_ROLE } else { 58.0 };
        let (width, height) = match (PI * diameter / count * 0.86).clamp(6.0, widest) {
            width @ LABELLED_MIN.. => (width, width * 0.52),
            width => (width.min(20.0), width.min(20.0)),
        };

        self.density = Density::Tiles;
        for (&entry, number) in entries.iter().zip(1..) {
            let Point { x, y } = on_unit_circle(f64::from(number) / count);
            let centre = room.centre().plus(x * diameter / 2.0, y * diameter / 2.0);
            self.place(entry, Rect::around(centre, width, height), 0);
        }

        // The middle of a wide circle has room for a client.
        if plan.options.has_clients && diameter >= 4.0 * widest {
            self.clients = Rect::around(room.centre(), 1.5 * widest, self.metrics.header);
        }
    }
}

/// The corners of a regular polygon in reading order, stretched to the unit square.
fn corners(count: usize) -> Vec<Point> {
    // Two nodes stand side by side, and four in two rows. Other polygons have a corner at the top.
    let offset = if matches!(count, 2 | 4) { 0.5 } else { 0.0 };
    let turns = (0..count).map(|index| (index as f64 + offset) / count as f64);
    let corners = Vec::from_iter(turns.map(on_unit_circle));

    let stretched = |value: f64, of: fn(&Point) -> f64| {
        let least = corners.iter().map(of).fold(f64::MAX, f64::min);
        let span = corners.iter().map(of).fold(f64::MIN, f64::max) - least;
        if span < 0.01 { 0.5 } else { ((value - least) / span * 1e3).round() / 1e3 }
    };
    let stretch = |it: &Point| Point::new(stretched(it.x, |p| p.x), stretched(it.y, |p| p.y));
    let mut corners = Vec::from_iter(corners.iter().map(stretch));
    corners.sort_by(|one, other| one.y.total_cmp(&other.y).then(one.x.total_cmp(&other.x)));
    corners
}

/// A card of this size at each corner, as far apart as `room` allows.
fn spread(corners: &[Point], room: Rect, (width, height): (f64, f64)) -> Vec<Rect> {
    let (across, down) = ((room.width() - width).max(0.0), (room.height() - height).max(0.0));
    let card = |corner: &Point| {
        let (left, top) = (room.left + corner.x * across, room.top + corner.y * down);
        Rect::at(left.round(), top.round(), width, height)
    };
    corners.iter().map(card).collect()
}

/// Whether every cable has this `length`, and passes no other card.
fn are_cables_clear(cards: &[Rect], length: f64) -> bool {
    let is_clear = |one: &Rect, other: &Rect| {
        let (start, end) = (one.edge_toward(other.centre()), other.edge_toward(one.centre()));
        let mut points = (0..=20).map(|step| start.lerp(end, f64::from(step) / 20.0));
        let thirds = || cards.iter().filter(|card| *card != one && *card != other);

        !one.overlaps(*other)
            && start.distance(end) >= length
            && !points.any(|point| thirds().any(|card| card.grown(3.0).contains(point)))
    };
    cards.iter().enumerate().all(|(at, one)| cards[..at].iter().all(|other| is_clear(one, other)))
}

/// The point at `turn` (0 to 1) clockwise from the top. It sums the Taylor series, because the
/// trigonometry of `std` differs between native code and wasm.
fn on_unit_circle(turn: f64) -> Point {
    let angle = turn * TAU;
    let mut term = Point::new(0.0, -1.0);
    let mut sum = term;
    for order in 1..30 {
        let factor = angle / f64::from(order);
        term = Point::new(-term.y * factor, term.x * factor);
        sum = sum.plus(term.x, term.y);
    }
    sum
}
