//! Draws the cables of a ring, with the handles by which a click cuts, mends or introduces.

use hashslot_view::scene::things::Belief;
use hashslot_view::{ProcessStatus, RoleOnStage};

use super::cables::{self, HANDLE_RADIUS, REACH_RADIUS, THIN};
use super::deliveries;
use super::shapes::{circle, decorative, group, path, strokes_of_x};
use crate::geometry::{Rect, Route};
use crate::layout::labels::Labels;
use crate::markup::{Attribute, Element};
use crate::{Density, Layout, Markup, Sources, hue_class};

const PLUS: &str = "M-5 0h10M0-5v10";
/// Two arrowheads that meet.
const TOGETHER: &str = "M-6-4l4 4-4 4M6-4l-4 4 4 4";
/// The length of the gap in a cut cable, which has room for its handle.
const GAP: f64 = 32.0;
/// The width of a cable that also carries copies.
const REPLICATION: f64 = 7.0;
/// The fractions of a cable at which its handle may sit, best first.
const SEATS: [f64; 9] = [0.5, 0.42, 0.58, 0.34, 0.66, 0.27, 0.73, 0.2, 0.8];

#[derive(Clone, Copy, PartialEq)]
enum State {
    /// Each node has the other in its table.
    Whole,
    /// One node, or neither, has the other in its table.
    Unjoined,
    Cut,
}

struct Cable {
    ends: (u16, u16),
    route: Route,
    state: State,
    /// The fraction of the route at which the handle sits.
    seat: f64,
}

/// The cables between the running nodes of a ring.
pub struct Ring(Vec<Cable>);

impl Ring {
    /// Lays the cables, and reserves the room of their gaps and of the handles that join.
    pub fn of(sources: &Sources, layout: &Layout, labels: &mut Labels) -> Ring {
        let runs =
            |port: &u16| sources.node(*port).is_some_and(|it| it.truth != ProcessStatus::Gone);
        let ports =
            layout.spots.keys().copied().filter(|_| layout.is_ring && !layout.follows_news());
        let ports = Vec::from_iter(ports.filter(runs));

        let mut cables = Vec::new();
        for (index, &other) in ports.iter().enumerate() {
            cables.extend(ports[..index].iter().filter_map(|&one| {
                let route = cables::route(layout, one, other)?;
                Some(Cable {
                    ends: (one, other),
                    route,
                    state: state(sources, one, other),
                    seat: 0.5,
                })
            }));
        }

        let mut ring = Ring(cables);
        if layout.density == Density::Cards {
            ring.choose_seats();
        }
        for cable in ring.0.iter().filter(|it| it.state == State::Cut || it.can_join(sources)) {
            labels.reserve(cable.handle_area());
        }
        ring
    }

    /// Seats each handle where no other cable or handle is within a finger's reach. That depends
    /// only on the places of the nodes, so a gap opens where the scissors were.
    fn choose_seats(&mut self) {
        for index in 0..self.0.len() {
            let clearance = |seat: f64| {
                let point = self.0[index].route.at(seat);
                let others = self.0.iter().enumerate().filter(|(at, _)| *at != index);
                let distances = others.map(|(at, Cable { route, seat, .. })| {
                    let to_line = point.distance_to_line(route.at(0.0), route.end());
                    let to_handle = point.distance(route.at(*seat)) / 2.0;
                    if at < index { to_line.min(to_handle) } else { to_line }
                });
                distances.fold(REACH_RADIUS, f64::min) as u32
            };
            // Of equal seats, the last one wins.
            let best = SEATS.into_iter().rev().max_by_key(|&seat| clearance(seat));
            self.0[index].seat = best.unwrap_or(0.5);
        }
    }

    /// Returns the lines and the handles separately. Scissors give way to the labels placed so far.
    pub fn draw(&self, sources: &Sources, labels: &mut Labels) -> (Markup, Markup) {
        let mut lines = Vec::from_iter(self.0.iter().map(|cable| cable.line(sources)));
        lines.extend(self.0.iter().filter_map(|cable| cable.blocked_request(sources)));
        let (mut targets, mut reaches, mut handles) = (Vec::new(), Vec::new(), Vec::new());

        for cable in &self.0 {
            let (at, (one, other)) = (cable.route.at(cable.seat), cable.ends);
            let can_cut = cable.state == State::Whole
                && sources.level.is_some_and(|level| level.cables.contains(&cable.ends));
            let handle = match cable.state {
                State::Cut if cable.can_join(sources) => {
                    Some(cables::handle("joiner mend", TOGETHER, at))
                }
                _ if cable.can_join(sources) => Some(cables::handle("joiner", PLUS, at)),
                State::Cut => {
                    handles.push(path(&["torn"], strokes_of_x(at, 9.0)));
                    continue;
                }
                _ if can_cut => labels.place((16.0, 16.0), [at]).map(|_| cables::scissors(at)),
                _ => continue,
            };

            let target =
                || group(&["cuttable"]).with(Attribute::DataLink, format!("{one} {other}"));
            targets.push(target().child(path(&["link-target"], cable.route.path())));
            if let Some(handle) = handle {
                reaches.push(target().child(circle(&["reach"], at, REACH_RADIUS)));
                handles.push(target().child(handle));
            }
        }
        (decorative(lines.into_iter().chain(targets).chain(reaches)), decorative(handles))
    }
}

fn state(sources: &Sources, one: u16, other: u16) -> State {
    // A large cluster has no tables in its scene.
    let knows = |one: u16, other: u16| {
        sources.scene.node(one).is_none_or(|node| node.opinions.knows.contains(&other))
    };
    if cables::is_cut(sources, [one, other]) && cables::is_cut(sources, [other, one]) {
        State::Cut
    } else if knows(one, other) && knows(other, one) {
        State::Whole
    } else {
        State::Unjoined
    }
}

impl Cable {
    fn can_join(&self, sources: &Sources) -> bool {
        sources.level.is_some_and(|level| level.joins.contains(&self.ends))
    }

    fn handle_area(&self) -> Rect {
        Rect::around(self.route.at(self.seat), 2.0 * HANDLE_RADIUS, 2.0 * HANDLE_RADIUS)
    }

    /// The request for a vote that ends at the gap of this cable.
    fn blocked_request(&self, sources: &Sources) -> Option<Element> {
        let (one, other) = self.ends;
        let asks = |port, voter| sources.belief_of(port) == Some(Belief::CannotAsk { voter });
        let start = match (asks(one, other), asks(other, one)) {
            (true, _) => self.route.at(0.0),
            (_, true) => self.route.end(),
            _ => return None,
        };

        let way = Route::straight(start, self.route.at(self.seat)).shortened(GAP / 2.0);
        let line = path(&["line"], way.shortened(8.0).path());
        let arrow = group(&["delivery", "ignored", "tone-bad"]).child(line);
        Some(arrow.child(path(&["tip"], way.head(12.0))))
    }

    fn line(&self, sources: &Sources) -> Element {
        let (one, other) = self.ends;
        let follows = |replica: u16, master: u16| {
            sources
                .node(replica)
                .is_some_and(|it| it.role == RoleOnStage::Replica { of: Some(master) })
        };
        let has_arrow = deliveries::shown(sources)
            .any(|it| [(one, other), (other, one)].contains(&(it.from, it.to)));

        let line = |class| group(&["bus", class]);
        match self.state {
            State::Cut => {
                line("torn-apart").child(cables::broken_at(&self.route, THIN, (self.seat, GAP)))
            }
            State::Whole if follows(one, other) || follows(other, one) => {
                let hue = hue_class(sources.layout.hue(one));
                group(&["follows", hue]).child(cables::pipe(&self.route, REPLICATION))
            }
            State::Whole => line("").child(cables::pipe(&self.route, THIN)),
            State::Unjoined if self.can_join(sources) && !has_arrow => {
                line("possible").child(cables::pipe(&self.route, THIN - 1.0))
            }
            State::Unjoined => line(""),
        }
    }
}
