//! Draws one state of the stage as SVG: the bar, links, messages and cards, in paint order.

use hashslot_core::base::Layer;
use hashslot_core::view::scene::{Message, MessageKind};
use yew::prelude::*;

use super::card::{Card, Node};
use super::geometry::Rect;
use super::labels::Labels;
use super::layers::Sources;
use super::layers::clients::{self, Client};
use super::layout::{Density, Layout, Placement, side_by_side};
use super::{bar, links, messages, moves, network, zones};

/// The cards of one state, and a layout in which each has its actual height.
pub struct Picture {
    pub layout: Layout,
    pub clients: Vec<Client>,
    cards: Vec<Card>,
    /// The cards of the chosen shard, below the cells of a large cluster.
    details: Vec<Card>,
}

/// The height reserved for the buttons in the stage's top corners.
const TOOLBAR_HEIGHT: f64 = 40.0;
/// The height of the lane between masters and replicas during an election, in rows.
const VOTE_LANE_ROWS: f64 = 3.7;
const DETAILS_MAX: usize = 4;

impl Picture {
    /// Builds the cards. `outside` is the number of connections of a served cluster; `chosen` is a
    /// node of the shard to show in detail.
    pub fn of(
        sources: &Sources,
        layout: &Layout,
        outside: Option<u32>,
        chosen: Option<u16>,
    ) -> Picture {
        let metrics = (layout.density == Density::Cards).then_some(layout.metrics);
        let nodes = sources.stage.nodes.iter();
        let cards: Vec<Card> = nodes
            .filter_map(|node| {
                let spot = with_lane_for_votes(sources, layout, *layout.spots.get(&node.port)?);
                Some(Card::of(sources, node, spot, metrics))
            })
            .collect();
        let mut fitted = layout.clone();
        for card in &cards {
            fitted.spots.entry(card.port).and_modify(|spot| spot.area = card.area);
        }
        let has_clients = sources.layers.has(Layer::Clients);
        let clients =
            if has_clients { clients::cards(sources, layout, outside) } else { Vec::new() };
        Picture { layout: fitted, clients, cards, details: details(sources, layout, chosen) }
    }

    pub fn draw(&self, sources: &Sources, shown: &[Message], on_node: &Callback<u16>) -> Html {
        let (layout, metrics) = (&self.layout, self.layout.metrics);
        let mut labels = Labels::new(Rect::of(layout.size).grown(-3.0), metrics.font);
        let toolbar = match layout.is_narrow() {
            true => Rect::at(layout.size.width - 48.0, 0.0, 48.0, 48.0),
            false => Rect::at(0.0, 0.0, layout.size.width, TOOLBAR_HEIGHT),
        };
        let cards = self.cards.iter().chain(&self.details).map(|card| card.area);
        let clients = self.clients.iter().map(|client| client.area);
        let bar = (layout.bar.height() > 0.0).then_some(layout.bar);
        cards.chain(clients).chain(bar).chain([toolbar]).for_each(|area| labels.reserve(area));

        let routed = messages::routed(shown, layout, &self.clients);
        let moving = moves::routed(sources, layout);
        let (network, ports) = network::frame(sources.scene, layout, &mut labels);
        routed.iter().for_each(|message| labels.avoid(&message.route));
        moving.iter().for_each(|(_, route)| labels.avoid(route));

        let frames = (layout.has_zones)
            .then(|| zones::frames(sources.scene, layout, sources.alarmed, &mut labels));
        let pins = bar.map(|_| bar::pins(sources, layout, &mut labels));
        let (replication, link_labels) = links::replication(sources, layout, &mut labels);
        let (faults, fault_labels) = links::faults(sources, layout, &mut labels);
        let (moves, move_labels) = moves::draw(&moving, &mut labels);
        let (arrows, words) = messages::draw(&routed, &mut labels);
        let nodes = self.cards.iter().enumerate().map(|(index, card)| {
            let is_tab_stop = index == 0 || layout.density == Density::Cards;
            html! {
                <Node key={card.port} card={card.clone()} {metrics} {is_tab_stop}
                    on_open={on_node} />
            }
        });
        let details = self.details.iter().map(|card| {
            html! {
                <g class={card.classes()} transform={card.transform()}>{ card.body(metrics) }</g>
            }
        });
        html! {
            <>
                { frames }
                { network }
                { bar.map(|_| bar::bar(sources, layout, &labels)) }
                { replication }
                { faults }
                { moves }
                { arrows }
                <g class="clients">
                    { for self.clients.iter().map(|client| client.draw(metrics)) }
                </g>
                <g class="nodes">{ for nodes }</g>
                <g class="details" aria-hidden="true">{ for details }</g>
                { pins.unwrap_or_default() }
                { ports }
                { link_labels }
                { fault_labels }
                { move_labels }
                { words }
            </>
        }
    }
}

/// Shortens the room of a master while votes are drawn, so that its least important rows make way
/// for their arrows.
fn with_lane_for_votes(sources: &Sources, layout: &Layout, mut spot: Placement) -> Placement {
    let is_vote =
        |message: &Message| matches!(message.kind, MessageKind::VoteRequest | MessageKind::Vote);
    let has_votes = sources.scene.messages.iter().any(is_vote)
        && (sources.layers.has(Layer::Messages) || sources.layers.has(Layer::Opinions));
    let is_master = spot.row == 0 && layout.density == Density::Cards && !layout.has_zones;
    let below = layout.spots.values().find(|other| other.row == 1);
    if let Some(below) = below.filter(|_| has_votes && is_master && !sources.stage.ring.is_empty())
    {
        let least = spot.area.top + layout.metrics.height(2);
        let wanted = below.area.top - VOTE_LANE_ROWS * layout.metrics.pitch;
        spot.area.bottom = spot.area.bottom.min(wanted.max(least));
    }
    spot
}

fn details(sources: &Sources, layout: &Layout, chosen: Option<u16>) -> Vec<Card> {
    let shards = &sources.scene.shards;
    let found = shards.iter().find(|(port, _)| Some(*port) == chosen).or(shards.first());
    let Some(&(_, shard)) = found.filter(|_| layout.detail.height() > 0.0) else {
        return Vec::new();
    };
    let members = shards.iter().filter(|it| it.1 == shard).filter_map(|it| sources.node(it.0));
    let members: Vec<_> = members.take(DETAILS_MAX).collect();
    let areas = side_by_side(layout.detail, members.len());
    let card = |(node, area): (&&hashslot_core::view::NodeOnStage, Rect)| {
        Card::of(
            sources,
            node,
            Placement { area, hue: layout.hue(node.port), row: 0 },
            Some(layout.metrics),
        )
    };
    members.iter().zip(areas).map(card).collect()
}

#[cfg(test)]
mod tests {
    use hashslot_core::lesson::Staging;

    use super::*;
    use crate::components::stage::columns::Columns;
    use crate::components::stage::cover::Cover;
    use crate::components::stage::geometry::Size;
    use crate::components::stage::layout::LayoutOptions;
    use crate::components::stage::tests::shown;
    use crate::doctor::Aliases;

    /// The picture of four shards after `lines`, with all layers.
    fn picture(lines: &[&str], cover: Option<&Cover>) -> Picture {
        let (shown, founding) = shown(4, 1, lines);
        let has_network = network::exists(&shown.scene);
        let needs = LayoutOptions {
            has_bar: !has_network,
            has_clients: true,
            has_client_rows: true,
            has_zones: false,
            has_survival: false,
            has_network,
        };
        let size = Size { width: 1020.0, height: 730.0 };
        let layout = Layout::of(&Columns::of(&shown, &founding), needs, size);
        let sources = Sources {
            stage: &shown.stage,
            scene: &shown.scene,
            layers: Layer::ALL.into_iter().collect(),
            staging: &Staging::default(),
            cover,
            sights: &[],
            is_narrow: false,
            has_network,
            has_caches: false,
            alarmed: &[],
            aliases: &Aliases::default(),
            offers: None,
        };
        Picture::of(&sources, &layout, None, None)
    }

    #[test]
    fn masters_make_room_for_the_votes() {
        let lines =
            ["$ workload 50/s keys 100", "$ run 2s", "$ kill 7000", "$ run until 7004 is master"];
        let lane = |lines: &[&str]| {
            let layout = picture(lines, None).layout;
            layout.area(7005).unwrap().top - layout.area(7001).unwrap().bottom
        };
        let (before, during) = (lane(&lines[..2]), lane(&lines));
        assert!(before < 70.0 && during >= 100.0, "{before} {during}");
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
