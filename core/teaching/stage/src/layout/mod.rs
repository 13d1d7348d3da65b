//! The layout of the stage. One unit is one CSS pixel.
//!
//! From the top: shop, clients, a lane for requests, the bar of slots, masters, replicas. Places
//! depend on the size of the stage and on the columns, never on the contents of a card, so nothing
//! moves while keys come and go. The `mesh` layer puts the nodes in a [`ring`] instead.

mod bands;
mod cards;
mod columns;
pub(crate) mod labels;
mod plan;
pub(crate) mod ring;
pub(crate) mod routes;
pub(crate) mod zones;

use std::collections::BTreeMap;

use hashslot_base::SLOT_COUNT;
use hashslot_view::scene::DETAILED_NODES_MAX;

use crate::geometry::{Point, Rect, Size};
use bands::Bands;
use cards::MASTER_ROWS_MAX;
pub use columns::{ColumnEntry, Columns, hue_class};
pub use plan::{LayoutPlan, LessonNeeds, StageSetup};
pub use zones::FailureDomain;

/// The level of detail at which nodes are drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Density {
    /// A header and rows.
    Cards,
    /// A small tile that shows only the node's port.
    Tiles,
    /// A cell too small for text. The selected shard is also drawn as cards, below the cells.
    Cells,
}

/// The font size and spacing of a card, in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Metrics {
    /// The font size.
    pub font: f64,
    /// The height of the header.
    pub header: f64,
    /// The distance between two rows.
    pub pitch: f64,
    /// The margin inside the frame.
    pub padding: f64,
}

impl Metrics {
    const GIANT: Metrics = Metrics { font: 15.5, header: 54.0, pitch: 38.0, padding: 14.0 };
    const HUGE: Metrics = Metrics { font: 14.5, header: 44.0, pitch: 31.0, padding: 13.0 };
    const LARGE: Metrics = Metrics { font: 13.0, header: 38.0, pitch: 28.0, padding: 11.0 };
    const MEDIUM: Metrics = Metrics { font: 12.0, header: 29.0, pitch: 22.0, padding: 8.0 };
    const TOUCH: Metrics = Metrics { font: 11.5, header: 30.0, pitch: 22.0, padding: 6.0 };
    const SMALL: Metrics = Metrics { font: 11.0, header: 24.0, pitch: 19.0, padding: 5.0 };

    /// The height of a card with `rows` rows.
    pub fn height(&self, rows: usize) -> f64 {
        self.header + if rows == 0 { 0.0 } else { rows as f64 * self.pitch + self.padding }
    }

    /// The height reserved for the container network's caption, below the lowest card.
    pub(crate) fn network_title_height(&self) -> f64 {
        self.pitch
    }

    /// The number of rows that fit into a card of this height.
    pub fn rows(&self, height: f64) -> usize {
        ((height - self.header - self.padding + 0.01) / self.pitch).max(0.0) as usize
    }
}

/// The area and colour assigned to a node.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Placement {
    /// The rectangle reserved for the node's card. The card may be shorter.
    pub area: Rect,
    /// The shard colour; see [`hue_class`].
    pub hue: Option<u16>,
    /// The node's index within its column, from the top.
    pub row: usize,
}

/// The positions of all parts of the diagram, as computed by [`LayoutPlan::layout`].
#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    /// The size of the stage.
    pub size: Size,
    /// The level of detail of all nodes.
    pub density: Density,
    /// The sizes within every card.
    pub metrics: Metrics,
    /// The place of each node, by port.
    pub spots: BTreeMap<u16, Placement>,
    /// Each machine without nodes, with the area that its first card would have.
    pub vacancies: Vec<(String, Rect)>,
    /// The card of the shop, if it is drawn.
    pub shop: Option<Rect>,
    /// The strip of the replication stream, if there is room for it.
    pub stream: Option<Rect>,
    /// The bar of a failover's phases, if there is room for it.
    pub phases: Option<Rect>,
    /// The horizontal strip reserved for the client cards.
    pub clients: Rect,
    /// The frame around the nodes' container network, if it is drawn.
    pub network: Option<Rect>,
    /// The horizontal strip for the cards of clients inside the container network.
    pub inner_clients: Rect,
    /// The bar of slots. Its height is 0 if it is not drawn.
    pub bar: Rect,
    /// The band for the selected shard's cards, below cells or the tiles of a real cluster.
    pub detail: Rect,
    /// The distance between two columns.
    pub gutter: f64,
    /// The y coordinate of the bottom of the lowest node card, at its maximum height.
    pub floor: f64,
    /// Whether all shard columns fit in one row, so that each can be connected to the slot bar.
    pub is_one_band: bool,
    /// Whether the columns are machines and zones, not shards.
    pub has_zones: bool,
    /// Whether the only master and its replica stand side by side.
    pub is_pair: bool,
    /// Whether the nodes stand in a ring.
    pub is_ring: bool,
    /// The panels of a ring that follows one piece of news.
    pub(crate) news: Option<ring::NewsPanels>,
    /// Whether the replicas of the only master that has any stand side by side below it.
    pub(crate) is_fan: bool,
    /// Whether the cards have room for their keys as tiles.
    pub(crate) has_tiles: bool,
    /// Whether the cables between nodes hang below the cards, which form one row.
    pub(crate) has_cables_below: bool,
    /// Whether the gutters have room for a wall beside a lane.
    pub(crate) has_wall_room: bool,
    /// The vertical distance between two cards.
    pub(crate) gap: f64,
}

const NARROW: f64 = 620.0;
const CARD_WIDTHS: (f64, f64) = (60.0, 290.0);
const TILED_NODES_MAX: usize = 60;
/// The `(width, height)` in pixels to try, in order, for nodes that do not fit as full cards.
const TILES: [(f64, f64); 9] = [
    (84.0, 40.0),
    (64.0, 32.0),
    (50.0, 26.0),
    (38.0, 20.0),
    (26.0, 20.0),
    (18.0, 15.0),
    (12.0, 11.0),
    (8.0, 7.0),
    (4.0, 4.0),
];
/// The minimum width, in pixels, of a tile that is labelled with its node's port.
pub(crate) const LABELLED_MIN: f64 = 36.0;

impl Layout {
    fn of(plan: &LayoutPlan, size: Size) -> Layout {
        let bands = Bands::of(plan, size, 0.0);
        let layout = Layout::within(&bands, plan, size);
        let slack = bands.nodes.bottom - layout.floor;
        if !plan.options.has_tasks || slack <= 0.0 || layout.is_ring {
            return layout;
        }

        // On a low stage, centring the picture can cost the cards their only row.
        let centred = Layout::within(&Bands::of(plan, size, slack), plan, size);
        if layout.has_rows() && !centred.has_rows() { layout } else { centred }
    }

    fn within(bands: &Bands, plan: &LayoutPlan, size: Size) -> Layout {
        let Bands { metrics, shop, clients, wall, inner_clients, bar, nodes, gap, .. } = *bands;
        let mut layout = Layout {
            size,
            density: Density::Cards,
            metrics,
            spots: BTreeMap::new(),
            vacancies: Vec::new(),
            shop,
            clients,
            network: None,
            inner_clients,
            bar,
            detail: Rect::default(),
            stream: bands.stream,
            phases: bands.phases,
            gutter: 0.0,
            floor: 0.0,
            is_one_band: true,
            has_zones: plan.options.has_zones,
            is_pair: plan.options.is_pair,
            is_ring: plan.options.is_ring,
            news: None,
            is_fan: false,
            has_wall_room: plan.options.has_wall && plan.options.is_side && !plan.options.has_zones,
            has_tiles: shop.is_some() && plan.options.has_tiles(),
            has_cables_below: bands.has_cables_below,
            gap,
        };
        let is_large = plan.columns.entries().count() > DETAILED_NODES_MAX;
        if layout.is_ring {
            (layout.clients, layout.has_cables_below) = (Rect::default(), false);
            layout.place_ring(plan);
        } else if is_large || !layout.place_cards(plan, nodes) {
            layout.place_tiles(plan, nodes);
        }
        layout.floor = layout.spots.values().map(|spot| spot.area.bottom).fold(0.0, f64::max);
        if plan.options.is_observed {
            let spare = (layout.detail.top - layout.floor - gap).max(0.0);
            layout.detail = layout.detail.moved(0.0, -spare);
        }
        let bottom = layout.floor + metrics.network_title_height();
        layout.network = plan.options.has_network.then_some(Rect { top: wall, bottom, ..bar });
        layout
    }

    fn place_tiles(&mut self, plan: &LayoutPlan, mut room: Rect) {
        let (columns, is_observed) = (&plan.columns, plan.options.is_observed);
        let count = columns.entries().count();
        self.density = if count > TILED_NODES_MAX { Density::Cells } else { Density::Tiles };
        let has_detail = self.density == Density::Cells || is_observed;
        if has_detail && room.height() > 2.5 * self.metrics.height(2) {
            let fitting = self.metrics.rows(room.height() * 0.4).min(MASTER_ROWS_MAX);
            let height = self.metrics.height(if is_observed { fitting } else { 2 });
            self.detail = Rect { top: room.bottom - height, ..room };
            room.bottom = self.detail.top - 10.0;
        }
        let singles = Columns(columns.entries().map(|entry| vec![entry]).collect());
        let sizes = || TILES.into_iter();
        // Real nodes give up their columns rather than their names.
        let in_columns = sizes().filter(|tile| !is_observed || tile.0 >= LABELLED_MIN);
        let mut tries =
            in_columns.map(|tile| (columns, tile)).chain(sizes().map(|tile| (&singles, tile)));
        if !tries.any(|(columns, tile)| self.place_bands(columns, room, tile, false)) {
            self.place_bands(&singles, room, TILES[TILES.len() - 1], true);
        }
    }

    /// Lays out the nodes as tiles of size `tile`, wrapping the columns into several rows. Returns
    /// `false` if they do not fit in `room`, unless `must` forces the layout.
    fn place_bands(&mut self, columns: &Columns, room: Rect, tile: (f64, f64), must: bool) -> bool {
        let ((width, height), count) = (tile, columns.0.len().max(1));
        let depth = columns.depth() as f64;
        let space = (height / 6.0).ceil();
        let bands = count.div_ceil((((room.width() + space) / (width + space)) as usize).max(1));
        let band_height = depth * (height + space) + 2.0 * space;
        if bands as f64 * band_height - 3.0 * space > room.height() && !must {
            return false;
        }
        let per_band = count.div_ceil(bands);
        let step = room.width() / per_band as f64;
        (self.gutter, self.is_one_band) = (step - width, bands == 1);
        for (index, column) in columns.0.iter().enumerate() {
            let left = room.left + step * (index % per_band) as f64 + self.gutter / 2.0;
            for (row, &entry) in column.iter().enumerate() {
                let top = (index / per_band) as f64 * band_height + row as f64 * (height + space);
                self.place(entry, Rect::at(left.round(), room.top + top, width, height), row);
            }
        }
        true
    }

    fn place(&mut self, entry: ColumnEntry, area: Rect, row: usize) {
        self.spots.insert(entry.port, Placement { area, hue: entry.hue, row });
    }

    /// Whether a card has room for a row below its header.
    fn has_rows(&self) -> bool {
        self.density == Density::Cards
            && self.spots.values().any(|spot| self.metrics.rows(spot.area.height()) > 0)
    }

    /// The area of a node, if it is on the stage.
    pub fn area(&self, port: u16) -> Option<Rect> {
        self.spots.get(&port).map(|spot| spot.area)
    }

    /// The shard colour of a node, if it has one.
    pub fn hue(&self, port: u16) -> Option<u16> {
        self.spots.get(&port)?.hue
    }

    /// Whether the ring has the panels that follow a piece of news; see [`News`](crate::News).
    pub fn follows_news(&self) -> bool {
        self.news.is_some()
    }

    /// Whether the stage has the width of a phone.
    pub fn is_narrow(&self) -> bool {
        self.size.width < NARROW
    }

    /// The x coordinate at which a slot begins.
    pub fn slot_x(&self, slot: u32) -> f64 {
        self.bar.left + self.bar.width() * f64::from(slot) / f64::from(SLOT_COUNT)
    }

    /// Returns the port of the node nearest to node `port` in the direction of the vector `(x, y)`.
    pub fn neighbour(&self, port: u16, x: f64, y: f64) -> Option<u16> {
        let corner = |area: Rect| Point::new(area.left, area.top);
        let from = corner(self.area(port)?);
        let cost = |place: Point| {
            let (dx, dy) = (place.x - from.x, place.y - from.y);
            let (ahead, aside) = (dx * x + dy * y, (dx * y).abs() + (dy * x).abs());
            (ahead > 1.0).then_some(ahead + 4.0 * aside)
        };
        let costs =
            self.spots.iter().filter_map(|(&port, spot)| Some((port, cost(corner(spot.area))?)));
        costs.min_by(|a, b| a.1.total_cmp(&b.1)).map(|(port, _)| port)
    }
}

/// `count` areas side by side, centred in a band and no wider than a card.
pub(crate) fn side_by_side(band: Rect, count: usize) -> impl Iterator<Item = Rect> {
    let (gap, cards) = (if band.width() < NARROW { 6.0 } else { 14.0 }, count.max(1) as f64);
    let width = ((band.width() - gap * (cards - 1.0)) / cards).min(CARD_WIDTHS.1).floor();
    let first = (band.left + (band.width() - width * cards - gap * (cards - 1.0)) / 2.0).round();
    (0..count).map(move |index| {
        Rect::at(first + (width + gap) * index as f64, band.top, width, band.height())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIZES: [(f64, f64); 4] =
        [(1020.0, 726.0), (946.0, 480.0), (390.0, 340.0), (683.0, 240.0)];

    fn layout(masters: u16, replicas: u16, (width, height): (f64, f64)) -> Layout {
        plan(masters, replicas).layout(Size { width, height })
    }

    fn plan(masters: u16, replicas: u16) -> LayoutPlan {
        let entry =
            |index, row| ColumnEntry { port: 7000 + index + row * masters, hue: Some(index) };
        let column = |index| (0..=replicas).map(|row| entry(index, row)).collect();
        let options = plan::LayoutOptions {
            has_bar: true,
            has_clients: true,
            has_client_rows: true,
            ..Default::default()
        };
        let columns = Columns((0..masters).map(column).collect());
        LayoutPlan { columns, options, empty_machines: Vec::new(), troubled: None }
    }

    #[test]
    fn a_low_side_gives_up_its_bar_for_the_rows_of_its_cards() {
        let mut plan = plan(3, 2).for_side();
        plan.options.has_tasks = true;
        for width in [350.0, 704.0] {
            let side = |height| plan.layout(Size { width, height });
            assert!(side(282.0).has_rows());
            assert_eq!(side(282.0).bar.height(), 0.0);
            assert!(side(400.0).bar.height() > 0.0);
        }
    }

    #[test]
    fn nodes_never_overlap_and_never_leave_the_stage() {
        let clusters = [(1, 0), (3, 1), (3, 2), (6, 1), (1, 9), (20, 2), (1, 50), (150, 1)];
        for ((masters, replicas), size) in
            clusters.iter().flat_map(|&cluster| SIZES.map(|size| (cluster, size)))
        {
            let layout = layout(masters, replicas, size);
            let areas: Vec<Rect> = layout.spots.values().map(|spot| spot.area).collect();
            assert_eq!(areas.len(), usize::from(masters * (replicas + 1)));
            for (index, area) in areas.iter().enumerate() {
                assert!(area.is_inside(Rect::of(layout.size)), "{masters}x{replicas} at {size:?}");
                assert!(!areas[..index].iter().any(|other| other.overlaps(*area)));
            }
        }
    }

    #[test]
    fn a_ring_stays_on_the_stage_and_has_rows_for_five_nodes() {
        for count in [1, 2, 3, 4, 5, 6, 12, 48] {
            let mut plan = plan(count, 0);
            plan.options = plan::LayoutOptions { is_ring: true, ..Default::default() };

            for (width, height) in SIZES.into_iter().chain([(363.0, 204.0)]) {
                let layout = plan.layout(Size { width, height });
                let areas = Vec::from_iter(layout.spots.values().map(|spot| spot.area));
                assert!(areas.iter().all(|area| area.is_inside(Rect::of(layout.size))));
                assert!(count > 5 || layout.has_rows(), "{count} at {width} by {height}");
            }
        }
    }

    #[test]
    fn the_density_follows_the_number_of_nodes() {
        let density = |masters| layout(masters, 1, SIZES[0]).density;
        assert_eq!([6, 7, 30, 31].map(density), {
            use Density::*;
            [Cards, Tiles, Tiles, Cells]
        });
    }

    #[test]
    fn six_nodes_have_rows_on_a_phone() {
        let layout = layout(3, 1, SIZES[2]);
        assert!(layout.spots.values().all(|spot| layout.metrics.rows(spot.area.height()) >= 2));
    }
}
