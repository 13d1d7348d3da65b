//! Draws one state of the stage as SVG: lanes, bar, links, messages and cards, in paint order.

use hashslot_message::message;
use hashslot_view::NodeOnStage;
use hashslot_view::scene::things::Pointed;
use hashslot_view::scene::{Change, Message, MessageKind, Party};

use super::client_card::{self, Client};
use super::pen::Pen;
use super::ring::Ring;
use super::shapes::{decorative, group, rect};
use super::shop::{self, Lane, ShopCard};
use super::{
    NodeCard, Unseen, bar, bubbles, cables, crowns, deliveries, links, messages, moves, network,
    news, phases, silences, spotlight, stream, switches, walls, zones,
};
use crate::geometry::{Point, Rect, Route, Size};
use crate::layout::labels::Labels;
use crate::layout::side_by_side;
use crate::{Density, Font, Layout, Markup, Placement, Sources, description};

/// The height reserved for the buttons in the stage's top corners.
const TOOLBAR_HEIGHT: f64 = 40.0;
/// The vertical space kept for arrows between masters and replicas, in card row heights.
const LANE_ROWS: f64 = 3.7;
const DETAILS_MAX: usize = 4;

/// One frame of the cluster diagram: its cards, and the layout adjusted to their actual heights.
pub struct Picture {
    layout: Layout,
    shop: Option<ShopCard>,
    lanes: Vec<Lane>,
    clients: Vec<Client>,
    cards: Vec<NodeCard>,
    /// The full cards of the selected shard, when a large cluster's nodes are drawn as small cells.
    details: Vec<NodeCard>,
}

/// The parts of the picture's `svg` element.
#[derive(Clone, Debug, PartialEq)]
pub struct Drawing {
    /// The `class` attribute of the `svg` element.
    pub class: &'static str,
    /// The `viewBox` attribute of the `svg` element.
    pub view_box: String,
    /// The `aria-label`. The cards have labels of their own.
    pub description: String,
    /// The child elements of the `svg` element, in paint order.
    pub content: Markup,
    /// The y coordinates of the top and the bottom of the content.
    pub vertical_extent: (f64, f64),
    /// The things that the text points at, and that a reader cannot see.
    pub unseen: Vec<(Pointed, Unseen)>,
}

/// The elements of a picture, their vertical extent, and the pointed things that it does not show.
type Content = (Markup, (f64, f64), Vec<(Pointed, Unseen)>);

/// Arranges covered cards in a grid, by port. Their usual places would tell the roles.
fn line_up(cards: &mut [NodeCard], stage_width: f64) {
    const GAP: f64 = 8.0;
    const MARGIN: f64 = 14.0;

    let areas = || cards.iter().map(|card| card.area);
    let top = areas().map(|area| area.top).fold(f64::INFINITY, f64::min);
    let width = areas().map(|area| area.width()).fold(f64::INFINITY, f64::min);
    let height = areas().map(|area| area.height()).fold(0.0, f64::max);
    let fitting = ((stage_width - 2.0 * MARGIN + GAP) / (width + GAP)).round().max(1.0);
    let columns = cards.len().min(fitting as usize).max(1);
    let pitch = ((stage_width - 2.0 * MARGIN + GAP) / columns as f64).min(width + GAP);
    let left = (stage_width - pitch * columns as f64 + GAP) / 2.0;

    cards.sort_by_key(|card| card.port);
    for (index, card) in cards.iter_mut().enumerate() {
        let left = left + (index % columns) as f64 * pitch;
        let top = top + (index / columns) as f64 * (height + GAP);
        card.area = Rect { left, top, right: left + pitch - GAP, bottom: top + card.area.height() };
    }
}

impl Picture {
    /// Builds the node and client cards, and sizes each in the layout.
    pub fn of(sources: &Sources) -> Picture {
        let mut layout = sources.layout.clone();
        let is_tile = layout.density != Density::Cards;
        let card = |node: &NodeOnStage| {
            let spot = with_lane(sources, node.port, *layout.spots.get(&node.port)?);
            Some(NodeCard::of(sources, node, spot, is_tile))
        };
        let mut cards: Vec<NodeCard> = sources.stage.nodes.iter().filter_map(card).collect();
        if sources.has_curtain() && !is_tile && !layout.is_ring {
            line_up(&mut cards, layout.size.width);
        }
        if let Some(first) = cards.first_mut() {
            first.is_tab_stop = true;
        }
        for card in &cards {
            layout.spots.entry(card.port).and_modify(|spot| spot.area = card.area);
        }
        let has_clients = layout.clients.height() > 0.0;
        let clients = if has_clients { client_card::cards(sources) } else { Vec::new() };
        let lanes = if sources.has_curtain() { Vec::new() } else { shop::lanes(sources, &layout) };
        let shop = ShopCard::of(sources);
        Picture { layout, shop, lanes, clients, cards, details: details(sources) }
    }

    /// The lanes of the shop, with their latest requests.
    pub fn lanes(&self) -> &[Lane] {
        &self.lanes
    }

    /// The route of a message; `None` if one of its ends is not on the stage.
    pub fn route(&self, from: &Party, to: &Party) -> Option<Route> {
        messages::route(&self.layout, &self.clients, from, to)
    }

    /// The text alternatives of the cards of the shop, the clients and the nodes.
    pub(crate) fn card_descriptions(&self) -> impl Iterator<Item = String> + '_ {
        let clients = self.clients.iter().map(|client| client.description.clone());
        let shop = self.shop.iter().map(|shop| shop.description.clone());
        shop.chain(clients).chain(self.cards.iter().map(|card| card.description.clone()))
    }

    /// Draws the picture. `sources` must be the same as were passed to `Picture::of`.
    pub fn draw(&self, sources: &Sources) -> Drawing {
        let Size { width, height } = self.layout.size;
        let (content, vertical_extent, unseen) = match sources.has_curtain() {
            true => self.curtain(sources),
            false => self.content(sources),
        };
        let class = match self.layout.density {
            _ if self.layout.follows_news() => "picture mesh",
            Density::Cards => "picture",
            Density::Tiles | Density::Cells => "picture large",
        };
        Drawing {
            class,
            view_box: format!("0 0 {width} {height}"),
            description: description::of_stage(sources),
            content,
            vertical_extent,
            unseen,
        }
    }

    /// Like `content`, while a prediction covers the picture: only the names of the nodes remain.
    fn curtain(&self, sources: &Sources) -> Content {
        let layout = &self.layout;
        let whole = Rect::of(layout.size).grown(-6.0);
        let top = self.cards.iter().map(|card| card.area.top).fold(whole.bottom, f64::min);
        let size = if layout.is_narrow() { 14.0 } else { 20.0 };
        let line = Rect::around(Point::new(whole.x_at(0.5), top * 0.6), whole.width() - 20.0, size);

        let pen = Pen { locale: sources.locale, measure: sources.measure };
        let words = pen.line(&message!("Covered until you answer"), Font::Bold, line, "middle");
        let curtain = group(&["curtain"]).decorative().child(rect("box", whole, 12.0)).child(words);
        let nodes = self.cards.iter().map(|card| Markup::NodeCard(Box::new(card.clone())));
        let content = Markup::List(vec![curtain.into(), group(&["nodes"]).children(nodes).into()]);
        (content, (whole.top, whole.bottom), Vec::new())
    }

    fn content(&self, sources: &Sources) -> Content {
        let (layout, metrics, measure) = (&self.layout, self.layout.metrics, sources.measure);
        let mut bounds = Rect::of(layout.size).grown(-3.0);
        let below = layout.stream.or(layout.phases);
        bounds.bottom = below.map_or(bounds.bottom, |band| band.top);
        let bounds = layout.news.map_or(bounds, |panels| panels.network);
        let mut labels = Labels::new(bounds, metrics.font, measure);
        let toolbar = match layout.is_narrow() {
            _ if layout.is_ring && sources.level.is_some() => Rect::default(),
            true => Rect::at(layout.size.width - 48.0, 0.0, 48.0, 48.0),
            false => Rect::at(0.0, 0.0, layout.size.width, TOOLBAR_HEIGHT),
        };
        let cards = self.cards.iter().chain(&self.details).map(|card| card.area);
        let clients = self.clients.iter().map(|client| client.area).chain(layout.shop);
        let bar = (layout.bar.height() > 0.0).then_some(layout.bar);
        cards.chain(clients).chain(bar).chain([toolbar]).for_each(|area| labels.reserve(area));

        let routed = messages::routed(sources, layout, &self.clients);
        let moving = moves::routed(sources, layout);
        let silences = silences::routed(sources, layout);
        let (network, ports) = network::frame(sources, layout, &mut labels);
        routed.iter().for_each(|message| labels.avoid(&message.route));
        self.lanes.iter().for_each(|lane| labels.avoid(&lane.route));
        moving.iter().for_each(|(_, route)| labels.avoid(route));
        silences.iter().for_each(|silence| labels.avoid(&silence.route));
        let packets = stream::packets(sources, layout, &mut labels);

        let frames = layout.has_zones.then(|| zones::frames(sources, layout, &mut labels));
        let crossing = deliveries::crossing(sources, layout, &mut labels);
        let pins = bar.map(|_| bar::pins(sources, layout, &mut labels));
        let crowns = crowns::draw(sources, layout, &mut labels);
        let switches = switches::draw(sources, layout, &mut labels);
        let ring = Ring::of(sources, layout, &mut labels);
        let (deliveries, delivery_labels) = deliveries::draw(sources, layout, &mut labels);
        let (ring, handles) = ring.draw(sources, &mut labels);
        let (cuttable, scissors) = cables::cuttable(sources, layout, &mut labels);
        let (replication, link_labels) = cables::replication(sources, layout, &mut labels);
        let tokens = crowns::tokens(sources, layout, &mut labels);
        let way = shop::way(sources, &self.lanes, &mut labels);

        // A task has no captions for beliefs, so there they come before the labels of lines.
        let first_bubbles = sources.is_plain().then(|| bubbles::draw(sources, layout, &mut labels));
        let (walls, wall_labels) = walls::draw(sources, layout, &self.clients, &mut labels);
        let (faults, fault_labels) = links::faults(sources, layout, &mut labels);
        let (moves, move_labels) = moves::draw(sources, &moving, &mut labels);
        let (arrows, arrow_labels) = messages::draw(&routed, &mut labels);
        let circle = messages::circle(sources, &self.clients, &mut labels);
        let bubbles = first_bubbles.unwrap_or_else(|| bubbles::draw(sources, layout, &mut labels));
        let (silences, silence_labels) = silences::draw(sources, &silences, &mut labels);
        let hint = cables::hint(sources, layout, &mut labels);
        let (spread, panels) = news::draw(sources, layout, &mut labels).unzip();

        let clients = self.clients.iter().map(|client| client.draw(metrics, measure));
        let nodes = self.cards.iter().map(|card| Markup::NodeCard(Box::new(card.clone())));
        let details = self.details.iter().map(|card| card.detail(measure));
        let (top, bottom) = labels.vertical_extent(toolbar);
        let frame_bottom = layout
            .network
            .map(|frame| frame.bottom)
            .or(layout.has_zones.then_some(layout.floor + 8.0));
        let (strip, strip_area) = stream::strip(sources).unzip();
        let (phases, phases_area) = phases::draw(sources).unzip();
        let band_bottom = phases_area.or(strip_area).map(|area| area.bottom);
        let bottom = bottom.max(band_bottom.or(frame_bottom).unwrap_or_default());
        let content = Markup::List(vec![
            decorative(self.lanes.iter().map(|lane| lane.draw(sources))),
            links::connections(sources, layout, &self.clients),
            frames.into(),
            spotlight::draw(sources, layout),
            network,
            bar.map(|_| bar::bar(sources, layout, &labels)).into(),
            cables::pings(sources, layout),
            ring,
            spread.into(),
            deliveries,
            replication,
            packets,
            walls,
            walls::barriers(sources, layout),
            faults,
            cuttable,
            silences,
            moves,
            arrows,
            self.shop.as_ref().map(|shop| shop.draw(sources)).into(),
            group(&["clients"]).children(clients).into(),
            group(&["nodes"]).children(nodes).into(),
            group(&["details"]).decorative().children(details).into(),
            pins.into(),
            ports,
            link_labels,
            crowns,
            wall_labels,
            fault_labels,
            way.into(),
            bubbles,
            tokens,
            move_labels,
            silence_labels,
            arrow_labels,
            circle.into(),
            delivery_labels,
            crossing.into(),
            handles,
            scissors,
            switches,
            hint.into(),
            strip.into(),
            phases.into(),
            panels.into(),
        ]);
        let extent = if layout.follows_news() { (0.0, layout.size.height) } else { (top, bottom) };
        (content, extent, spotlight::unseen(sources, layout, &self.cards, &labels))
    }
}

/// Reduces the height of a master's card while messages cross between masters and replicas,
/// dropping its least important rows to make room for their arrows.
fn with_lane(sources: &Sources, port: u16, mut spot: Placement) -> Placement {
    let layout = sources.layout;
    let row_of = |party: &Party| match party {
        Party::Node(port) => layout.spots.get(port).map(|spot| spot.row),
        Party::Client(_) => None,
    };
    let crosses = |message: &Message| match message.kind {
        MessageKind::VoteRequest | MessageKind::Vote => true,
        _ => message.is_named && row_of(&message.from) != row_of(&message.to),
    };

    let has_arrows = messages::drawn(sources).iter().any(crosses);

    // A node that counts reports needs its rows more than the arrows need room.
    let is_count = |change: &Change| {
        matches!(change, Change::Flag { told_by: None, .. } | Change::Reports { .. })
    };
    let rows_min = if sources.changes_at(port).any(is_count) { 4 } else { 2 };
    let has_gap = sources.level.is_some() && layout.gap >= 2.0 * layout.metrics.pitch;
    let is_master = spot.row == 0 && cables::has_links(layout) && !has_gap;
    let below = layout.spots.values().find(|other| other.row == 1);
    if let Some(below) = below.filter(|_| has_arrows && is_master && !sources.stage.ring.is_empty())
    {
        let least = spot.area.top + layout.metrics.height(rows_min);
        let wanted = below.area.top - LANE_ROWS * layout.metrics.pitch;
        spot.area.bottom = spot.area.bottom.min(wanted.max(least));
    }
    spot
}

fn details(sources: &Sources) -> Vec<NodeCard> {
    let (shards, layout) = (&sources.scene.shards, sources.layout);
    let found = shards.iter().find(|(port, _)| Some(*port) == sources.chosen).or(shards.first());
    let Some(&(_, chosen)) = found.filter(|_| layout.detail.height() > 0.0) else {
        return Vec::new();
    };
    let members = shards.iter().filter(|(_, shard)| *shard == chosen);
    let members = members.filter_map(|&(port, _)| sources.node(port));
    let index = members.clone().position(|node| Some(node.port) == sources.chosen).unwrap_or(0);
    let skipped = (index + 1).saturating_sub(DETAILS_MAX);
    let members: Vec<&NodeOnStage> = members.skip(skipped).take(DETAILS_MAX).collect();
    let areas = side_by_side(layout.detail, members.len());
    let card = |(node, area): (&NodeOnStage, Rect)| {
        NodeCard::of(sources, node, Placement { area, hue: layout.hue(node.port), row: 0 }, false)
    };
    members.into_iter().zip(areas).map(card).collect()
}

#[cfg(test)]
mod tests {
    use hashslot_message::English;
    use hashslot_view::Layer;

    use super::*;
    use crate::tests::{Monospace, Run};
    use crate::{Cover, LayoutPlan, LessonNeeds};

    /// The picture of four shards after `lines`, in rows, with all layers but the shop.
    fn picture(lines: &[&str], cover: Option<&Cover>) -> Picture {
        let run = Run::of(4, 1, lines);
        let (snapshot, front) = (run.snapshot(), &run.lesson.front);
        let needs = LessonNeeds { has_client_rows: true, ..LessonNeeds::default() };
        let is_shown = |layer: &Layer| !matches!(layer, Layer::Shop | Layer::Mesh);
        let layers = Layer::ALL.into_iter().filter(is_shown).collect();
        let size = Size { width: 1020.0, height: 730.0 };
        let layout = LayoutPlan::of(&snapshot, &front.cluster, needs, layers).layout(size);
        let sources =
            Sources::new(&snapshot, (&front.staging, layers), &layout, &English, &Monospace);
        Picture::of(&Sources { cover, ..sources })
    }

    #[test]
    fn masters_make_room_for_the_votes() {
        let lines =
            ["$ workload 50/s keys 100", "$ run 2s", "$ kill 7000", "$ run until 7004 is master"];
        let lane = |lines: &[&str]| {
            let layout = picture(lines, None).layout;
            let gap = layout.area(7005).unwrap().top - layout.area(7001).unwrap().bottom;
            gap / layout.metrics.pitch
        };
        let (before, during) = (lane(&lines[..2]), lane(&lines));
        assert!(before < 2.6 && during > 3.6, "{before} and {during} rows");
    }

    #[test]
    fn only_a_client_outside_is_above_the_frame_of_the_network() {
        let lines = [
            "7000> PING",
            "$ publish 7000 at 192.0.2.10:7000",
            "$ client far plain via 7000 outside",
        ];
        let picture = picture(&lines, None);
        let frame = picture.layout.network.unwrap();
        let inside =
            picture.clients.iter().map(|client| (&*client.id, client.area.is_inside(frame)));
        assert_eq!(inside.collect::<Vec<_>>(), [("far", false), ("client", true)]);
        assert!(picture.cards.iter().all(|card| card.area.is_inside(frame)));
    }

    #[test]
    fn an_open_prediction_hides_who_has_an_old_address() {
        let lines = ["$ kill 7001", "$ restart 7001 at 192.0.2.50"];
        let cover = Cover::default();
        let says = |cover| picture(&lines, cover).cards[0].description.contains("address of 7001");
        assert!(says(None) && !says(Some(&cover)));
    }
}
