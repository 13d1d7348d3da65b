//! The lanes from the shop to each master's slots, with a mark for each recent request.

use hashslot_view::shop::{Outcome, ShopState, Visit};
use hashslot_view::{RoleOnStage, SlotArc, owner_in};

use crate::draw::shapes::{group, path};
use crate::geometry::{Point, Route, px};
use crate::markup::{Attribute, Element};
use crate::{Sources, hue_class};

/// With more masters than this, neighbours share a lane.
const LANES_MAX: usize = 12;

/// The way of the requests for one master's slots.
#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    /// The path on which the marks travel, from the shop.
    pub route: Route,
    /// The shard colour; see [`hue_class`].
    pub hue: Option<u16>,
    /// The radius of a mark.
    pub radius: f64,
    /// The latest requests, oldest first.
    pub visits: Vec<Visit>,
    /// The y coordinate of the shop's lower edge. Client cards may lie between it and `route`.
    top: f64,
    /// Whether the lane carries most of the requests.
    is_crowded: bool,
    is_blocked: bool,
}

/// The lanes from left to right; none without a shop.
pub fn lanes(sources: &Sources) -> Vec<Lane> {
    let layout = sources.layout;
    let Some(card) = layout.shop.filter(|_| layout.network.is_none() && !sources.hides_owners())
    else {
        return Vec::new();
    };
    let shop = sources.scene.shop.as_ref().filter(|_| sources.cover.is_none());
    let all = shop.map_or(&[][..], |shop| &shop.visits);
    let is_down = shop.is_some_and(|shop| matches!(shop.state, ShopState::Down { .. }));
    let ends = ends(sources);
    let groups = ends.chunks(ends.len().div_ceil(LANES_MAX).max(1));
    let count = groups.len();
    let lane = |(index, group): (usize, &[(Option<u16>, Point)])| {
        let is_here =
            |visit: &&Visit| group.iter().any(|(port, _)| *port == master_of(sources, visit));
        let is_refused = |visit: &Visit| visit.outcome == Outcome::TurnedAway;
        let mut visits: Vec<Visit> = all.iter().filter(is_here).copied().collect();
        let is_crowded = count > 2 && all.len() >= 30 && visits.len() * 3 > all.len() * 2;
        visits.retain(|visit| !is_down || is_refused(visit));
        let (master, end) = group[group.len() / 2];
        let x = card.x_at(0.17 + 0.66 * (index as f64 + 0.5) / count as f64);
        Lane {
            route: Route::from(Point::new(x, card.bottom.max(layout.clients.bottom))).descend(end),
            hue: master.and_then(|port| layout.hue(port)),
            radius: if layout.is_narrow() { 4.0 } else { 5.5 },
            top: card.bottom,
            is_crowded,
            is_blocked: is_down || visits.iter().any(is_refused),
            visits,
        }
    };
    groups.enumerate().map(lane).collect()
}

/// Each master, or `None` for unowned slots, with the point at which its lane ends.
fn ends(sources: &Sources) -> Vec<(Option<u16>, Point)> {
    let (stage, layout) = (sources.stage, sources.layout);
    let mut arcs: Vec<&SlotArc> = stage.ring.iter().collect();
    let width = |arc: &SlotArc| arc.slots.last.number() - arc.slots.first.number();
    arcs.sort_by_key(|arc| (arc.owner, std::cmp::Reverse(width(arc))));
    arcs.dedup_by_key(|arc| arc.owner);
    let on_bar = arcs.into_iter().map(|arc| {
        let middle = arc.slots.first.number().midpoint(arc.slots.last.number());
        (arc.owner, Point::new(layout.slot_x(middle.into()), layout.bar.top))
    });
    let standalone =
        stage.nodes.iter().filter(|node| stage.ring.is_empty() && node.role == RoleOnStage::Master);
    let on_card = standalone.filter_map(|node| {
        let area = layout.spots.get(&node.port).filter(|spot| spot.row == 0)?.area;
        Some((Some(node.port), Point::new(area.x_at(0.5), area.top)))
    });
    let mut ends: Vec<_> = on_bar.chain(on_card).collect();
    ends.sort_by(|one, other| one.1.x.total_cmp(&other.1.x));
    ends
}

fn master_of(sources: &Sources, visit: &Visit) -> Option<u16> {
    let ring = &sources.stage.ring;
    match visit.slot.filter(|_| !ring.is_empty()) {
        Some(slot) => owner_in(ring, slot),
        None => match sources.node(visit.node?)?.role {
            RoleOnStage::Replica { of } => of,
            _ => visit.node,
        },
    }
}

impl Lane {
    /// How far marks may lie to either side of the route.
    pub fn spread(&self) -> f64 {
        if self.is_crowded { 1.5 * self.radius } else { 0.0 }
    }

    /// Draws the lane with still marks. The page hides them while it animates its own.
    pub(crate) fn draw(&self) -> Element {
        let (start, radius) = (self.route.at(0.0), self.radius);
        let spacing = radius * if self.is_crowded { 1.7 } else { 3.6 };
        let room = (start.distance(self.route.end()) / spacing).max(1.0) as usize;
        let count = self.visits.len().min(room);
        let (mut sold, mut unconfirmed, mut refused) =
            (String::new(), String::new(), String::new());
        for index in 0..count {
            let visit = self.visits[self.visits.len() - 1 - index * self.visits.len() / count];
            let aside = self.spread() * if index % 2 == 0 { 1.0 } else { -1.0 };
            let at = self.route.at((index as f64 + 0.5) / count as f64).plus(aside, 0.0);
            let (left, side) = (px(at.x - radius), px(2.0 * radius));
            let disc = format!("M{left} {}a1 1 0 0 0 {side} 0a1 1 0 0 0-{side} 0", px(at.y));
            match visit.outcome {
                Outcome::Sold => sold += &disc,
                Outcome::Unconfirmed => unconfirmed += &disc,
                Outcome::TurnedAway => {
                    let top = px(at.y - radius);
                    refused += &format!("M{left} {top}l{side} {side}m0-{side}l-{side} {side}");
                }
            }
        }
        let stem = format!("M{} {}V{}", px(start.x), px(self.top), px(start.y));
        let road = path(&["road"], stem + &self.route.path())
            .with(Attribute::StrokeWidth, px(3.2 * radius + 2.0 * self.spread()));
        let marks = group(&["visits"])
            .child(path(&["visits-sold"], sold))
            .child(path(&["visits-unconfirmed"], unconfirmed))
            .child(path(&["visits-turned-away"], refused));
        group(&["shop-lane", hue_class(self.hue), if self.is_blocked { "refusing" } else { "" }])
            .child(road)
            .child(marks)
    }
}
