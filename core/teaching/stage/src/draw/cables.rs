//! Draws the cables between nodes. A slow one is narrow, and a cut one has a gap.

use hashslot_message::{Message, message};
use hashslot_view::scene::things::{Belief, Cable, CableState, TileState};
use hashslot_view::{NodeOnStage, ProcessStatus, RoleOnStage};

use super::shapes::{circle, decorative, flying, group, path, text, translation};
use super::switches;
use super::tiles::draw_tiles;
use crate::geometry::{Point, Rect, Route, px};
use crate::layout::labels::Labels;
use crate::layout::routes;
use crate::markup::{Attribute, Element};
use crate::rows::{LinkState, Tone};
use crate::{Density, Font, Layout, Markup, Placement, Sources, hue_class};

/// The widths of a replication link, of one that is slow or runs through a gutter, and of a cable
/// that carries only pings.
const WIDE: f64 = 18.0;
const NARROW: f64 = 5.0;
pub const THIN: f64 = 3.0;

/// The length of the gap in a cut cable.
const GAP: f64 = 18.0;

/// A pair of scissors, within a radius of 8 around the origin.
const SCISSORS: &str =
    "M-5-7 3 3M5-7-3 3M-6 5a2 2 0 1 0 4 0a2 2 0 1 0-4 0M2 5a2 2 0 1 0 4 0a2 2 0 1 0-4 0";
pub const HANDLE_RADIUS: f64 = 11.0;
/// The radius within which a finger hits the scissors, and the same where they lie on a card.
pub const REACH_RADIUS: f64 = 22.0;
const REACH_ON_CARD: f64 = 13.0;
/// The least distance between two handles, at which neither lies in the reach of the other.
const HANDLES_APART: f64 = REACH_RADIUS + HANDLE_RADIUS;

/// Whether replication links are drawn. Between machines, they would cross other cards, and a ring
/// has cables of its own.
pub fn has_links(layout: &Layout) -> bool {
    layout.density == Density::Cards && !layout.has_zones && !layout.is_ring
}

pub fn route(layout: &Layout, from: u16, to: u16) -> Option<Route> {
    Some(routes::cable(layout, *layout.spots.get(&from)?, *layout.spots.get(&to)?))
}

/// Draws a cable of `width` with a gap between two torn ends, in its middle.
pub fn broken(route: &Route, width: f64) -> Markup {
    broken_at(route, width, (0.5, GAP))
}

/// Like [`broken`], with a `gap` of this length at the fraction `part` of the route.
pub fn broken_at(route: &Route, width: f64, (part, gap): (f64, f64)) -> Markup {
    let (before, middle, after) = (route.at(part - 0.04), route.at(part), route.at(part + 0.04));
    let step = before.distance(after).max(0.01);
    let (x, y) = ((after.x - before.x) / step, (after.y - before.y) / step);

    let length = route.length().max(1.0);
    let (gap, reach) = (gap.min(length * 0.45).max(gap - GAP), width / 2.0 + 4.0);
    let torn_end = |side: f64| {
        let corners = (-2..=2).map(|index: i32| {
            let along = side * (gap / 2.0 - if index % 2 == 0 { 0.0 } else { 4.0 });
            let across = f64::from(index) * reach / 2.0;
            let corner = middle.plus(x * along - y * across, y * along + x * across);
            format!("{} {}", px(corner.x), px(corner.y))
        });
        format!("M{}", corners.collect::<Vec<_>>().join(" "))
    };

    let start = (length * part - gap / 2.0).max(0.0);
    let halves = pipe(route, width)
        .with(Attribute::PathLength, px(length))
        .with(Attribute::StrokeDasharray, format!("{} {} {} 0", px(start), px(gap), px(length)));
    Markup::List(vec![halves.into(), path(&["torn"], torn_end(-1.0) + &torn_end(1.0)).into()])
}

pub fn pipe(route: &Route, width: f64) -> Element {
    path(&["cable"], route.path()).with(Attribute::StrokeWidth, px(width))
}

/// The link from a master to one replica.
struct Link<'a> {
    replica: &'a NodeOnStage,
    ends: [Placement; 2],
    route: Route,
    /// `None` for a real cluster, and in another node's view.
    cable: Option<&'a Cable>,
    state: CableState,
    status: Option<LinkState>,
}

/// Draws the cable from each master to its replicas. Returns the cables and the labels separately.
pub fn replication(sources: &Sources, layout: &Layout, labels: &mut Labels) -> (Markup, Markup) {
    let nodes = sources.stage.nodes.iter().filter(|_| has_links(layout));
    let links = nodes.filter_map(|node| Link::of(sources, layout, node)).map(|link| {
        if link.state == CableState::Cut {
            labels.reserve(Rect::around(link.route.at(0.5), WIDE + 6.0, GAP));
        }
        let label = link.label(sources, labels);
        labels.avoid(&link.route);
        (link.draw(sources), label.map(|label| link.group(sources).child(label)))
    });

    let (cables, states): (Vec<_>, Vec<_>) = links.unzip();
    (decorative(cables), decorative(states.into_iter().flatten()))
}

impl<'a> Link<'a> {
    fn of(sources: &Sources<'a>, layout: &Layout, replica: &'a NodeOnStage) -> Option<Link<'a>> {
        let RoleOnStage::Replica { of: Some(master) } = replica.role else { return None };
        let ends = [*layout.spots.get(&master)?, *layout.spots.get(&replica.port)?];
        // No cable leads through a wall.
        if sources.scene.things.are_apart(master, replica.port) {
            return None;
        }

        let (cable, status) =
            (sources.scene.things.cable_of(replica.port), LinkState::of(sources, replica));
        let state = match (cable, &status) {
            (Some(cable), _) => cable.state,
            (None, Some(status)) if status.tone == Tone::Bad => CableState::Down,
            (None, _) => CableState::Whole,
        };
        Some(Link {
            replica,
            ends,
            route: routes::cable(layout, ends[0], ends[1]),
            cable,
            state,
            status,
        })
    }

    fn tone(&self) -> Tone {
        self.status.as_ref().map_or(Tone::Plain, |status| status.tone)
    }

    /// Whether the state of the link is not known, or would answer a prediction.
    fn is_unknown(&self, sources: &Sources) -> bool {
        sources.observed_node(self.replica.port).is_some_and(|node| node.link.is_none())
            || self.tone() == Tone::Plain && LinkState::is_covered(sources, self.replica)
    }

    fn group(&self, sources: &Sources) -> Element {
        let state = match self.state {
            _ if self.is_unknown(sources) => "unknown",
            CableState::Whole => "whole",
            CableState::Slow => "slow",
            CableState::Cut => "severed",
            CableState::Down => "down",
            CableState::Syncing => "syncing",
        };
        group(&["follows", hue_class(self.ends[1].hue), self.tone().class(), state])
    }

    fn draw(&self, sources: &Sources) -> Element {
        let is_direct = self.ends[0].row.abs_diff(self.ends[1].row) <= 1;
        let is_open = !matches!(self.state, CableState::Slow | CableState::Down);
        let width = if is_direct && is_open && !self.is_unknown(sources) { WIDE } else { NARROW };

        let cable = match self.state {
            CableState::Cut => broken(&self.route, width),
            _ => pipe(&self.route, width).into(),
        };
        let tip = path(&["tip"], self.route.head(8.0));
        self.group(sources).child(cable).child(tip).child(self.crawling_copy(sources))
    }

    /// The one copy that a slow cable carries while others wait. It sets out anew after each one
    /// that arrives.
    fn crawling_copy(&self, sources: &Sources) -> Option<Element> {
        let tiles = sources.tiles_of(self.replica.port)?;
        self.cable.filter(|cable| cable.state == CableState::Slow && cable.is_behind)?;

        let key = format!("copy {}", tiles.older + tiles.held.len() as u64);
        let tile = draw_tiles(TileState::Held, &[Point::default()], 11.0, false);
        Some(group(&[]).child(flying(key, (self.route.at(0.15), self.route.at(0.55)), tile)))
    }

    /// The words for the state, from long to short. A plain picture names only a fault.
    fn wordings(&self, sources: &Sources) -> Vec<Message> {
        if !sources.is_plain() {
            let status = self.status.as_ref().filter(|_| sources.has_link_labels());
            return status.map_or(Vec::new(), |it| vec![it.label.clone(), it.short.clone()]);
        }

        let Some(cable) = self.cable else { return Vec::new() };
        let runs = |port| sources.node(port).is_some_and(|it| it.truth != ProcessStatus::Gone);
        match self.state {
            CableState::Whole => Vec::new(),
            CableState::Slow => vec![message!("slow link"), message!(context "a link": "slow")],
            CableState::Cut => vec![message!("cut")],
            CableState::Down if !runs(cable.master) || !runs(cable.replica) => Vec::new(),
            CableState::Down if cable.is_login_refused => {
                vec![message!("login refused"), message!(context "a login": "refused")]
            }
            CableState::Down => vec![message!("no link")],
            CableState::Syncing => {
                vec![message!("busy with a full copy"), message!("full copy")]
            }
        }
    }

    /// Places the longest wording that no arrow crosses. A fault is named even if one does.
    fn label(&self, sources: &Sources, labels: &mut Labels) -> Option<Markup> {
        let size = (labels.font - 0.5).max(11.0);
        let [from, to] = self.ends;

        let mut place = |wording: &Message, must_be_clear: bool| {
            let words = sources.render(wording);
            let extent = (sources.measure.width(Font::Bold, &words, size), size + 3.0);
            let places = match from.row.abs_diff(to.row) {
                1 => [1.0, -1.0].map(|side| {
                    self.route.at(0.5).plus(side * (WIDE / 2.0 + 7.0 + extent.0 / 2.0), 0.0)
                }),
                _ => [to.area.left + 4.0 + extent.0 / 2.0, to.area.right - 4.0 - extent.0 / 2.0]
                    .map(|x| Point::new(x, to.area.top - size - 2.0)),
            };
            let area = match must_be_clear {
                true => labels.place_clear(extent, places, None),
                false => labels.place(extent, places),
            }?;
            let font = if sources.is_plain() { Font::Bold } else { Font::Sans };
            Some(text(&words, font, size, area.centre(), "middle"))
        };

        let wordings = self.wordings(sources);
        let clear = wordings.iter().find_map(|wording| place(wording, true));
        let is_fault = self.tone() != Tone::Plain || self.state != CableState::Whole;
        clear.or_else(|| place(wordings.last().filter(|_| is_fault)?, false))
    }
}

pub fn is_cut(sources: &Sources, ends: [u16; 2]) -> bool {
    sources.stage.faults.iter().any(|fault| fault.is_cut && [fault.from, fault.to] == ends)
}

/// Draws the whole cables on which pings matter now: between nodes that have each other in their
/// tables, and from a suspected master to each witness that still hears it.
pub fn pings(sources: &Sources, layout: &Layout) -> Markup {
    let knows = |one: u16, other: u16| {
        sources.scene.node(one).is_some_and(|node| node.opinions.knows.contains(&other))
    };
    let runs = |port| sources.node(port).is_some_and(|it| it.truth == ProcessStatus::Running);
    let matters = |&(from, to): &(u16, u16)| match sources.has_tables() {
        true => layout.has_cables_below && from < to && knows(from, to) && knows(to, from),
        false => sources.belief_of(to) == Some(Belief::Hears { peer: from }),
    };

    let cable = |(from, to): (u16, u16)| {
        let route = route(layout, from, to).filter(|_| !is_cut(sources, [from, to]))?;
        let ping = (runs(from) && runs(to)).then(|| circle(&["ping"], route.at(0.5), 4.5));
        Some(group(&["bus"]).child(pipe(&route, THIN)).child(ping))
    };
    let ports = || layout.spots.keys().copied().filter(|_| has_links(layout));
    let pairs = ports().flat_map(|from| ports().map(move |to| (from, to)));
    decorative(pairs.filter(matters).filter_map(cable))
}

/// Whether the cable between two nodes is a replication link, which is drawn anyway.
fn is_link(sources: &Sources, layout: &Layout, (one, other): (u16, u16)) -> bool {
    let follows = |a, b| sources.scene.things.cable_of(a).is_some_and(|it| it.master == b);
    has_links(layout) && (follows(one, other) || follows(other, one))
}

/// Whether a cable that can be cut is drawn. The others would cross where a finger must land, so
/// only the menus of their nodes offer them.
fn is_in_reach(sources: &Sources, layout: &Layout, ends: (u16, u16)) -> bool {
    let is_on_top = |port| layout.spots.get(&port).is_some_and(|spot| spot.row == 0);

    // Above the cards, the scissors would lie on the power switches.
    let has_room = layout.has_cables_below || sources.switches.is_empty();
    is_link(sources, layout, ends) || has_room && is_on_top(ends.0) && is_on_top(ends.1)
}

/// Draws the cables that a click cuts. Returns their lines, and separately their scissors.
pub fn cuttable(sources: &Sources, layout: &Layout, labels: &mut Labels) -> (Markup, Markup) {
    let Some(level) = sources.level.filter(|_| layout.density == Density::Cards && !layout.is_ring)
    else {
        return Default::default();
    };

    let (mut lines, mut reaches, mut handles) = (Vec::new(), Vec::new(), Vec::new());
    let mut taken = Vec::from_iter(switches::reaches(sources, layout).map(Rect::centre));
    for &(one, other) in level.cables.iter().filter(|&&ends| is_in_reach(sources, layout, ends)) {
        let Some(route) = route(layout, one, other) else { continue };
        let target = || group(&["cuttable"]).with(Attribute::DataLink, format!("{one} {other}"));

        let line = (!is_link(sources, layout, (one, other))).then(|| pipe(&route, THIN + 1.0));
        lines.push(target().child(line).child(path(&["link-target"], route.path())));

        let places = [0.5, 0.62, 0.38, 0.74, 0.26, 0.84, 0.16].map(|part| route.at(part));
        let is_apart = |place: &Point| taken.iter().all(|it| it.distance(*place) >= HANDLES_APART);
        let places = Vec::from_iter(places.into_iter().filter(is_apart));

        let free = labels.place((2.0 * HANDLE_RADIUS, 2.0 * HANDLE_RADIUS), places.iter().copied());
        let free = free.map(Rect::centre).filter(is_apart);
        if let Some(place) = free.or(places.first().copied()) {
            taken.push(place);
            reaches.push(target().child(circle(&["reach"], place, REACH_RADIUS)));
            handles.push(target().child(scissors(place)));
        }
    }
    (decorative(lines.into_iter().chain(reaches)), decorative(handles))
}

pub fn scissors(at: Point) -> Element {
    handle("scissors", SCISSORS, at)
}

/// A round button with this `symbol`.
pub fn handle(class: &str, symbol: &str, at: Point) -> Element {
    group(&[class])
        .with(Attribute::Transform, translation(at))
        .child(circle(&["reach"], Point::default(), REACH_ON_CARD))
        .child(circle(&[], Point::default(), HANDLE_RADIUS))
        .child(path(&[], symbol.to_owned()))
}

/// Says where the cables are that are not drawn, wherever the picture has room left.
pub fn hint(sources: &Sources, layout: &Layout, labels: &mut Labels) -> Option<Element> {
    let is_drawn = |&ends: &(u16, u16)| layout.is_ring || is_in_reach(sources, layout, ends);
    if sources.level?.cables.iter().all(is_drawn) {
        return None;
    }
    let words = sources.render(&message!("A server's menu has all its cables."));

    let size = labels.font;
    let extent = (sources.measure.width(Font::Bold, &words, size), size + 4.0);
    let heights = (0..8).map(|step| layout.size.height - size - 8.0 * f64::from(step));
    let area = labels.place(extent, heights.map(|y| Point::new(layout.size.width / 2.0, y)))?;
    Some(group(&["how-to"]).child(text(&words, Font::Bold, size, area.centre(), "middle")))
}
