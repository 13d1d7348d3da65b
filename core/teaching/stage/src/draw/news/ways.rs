//! The links of a ring, the ways that the news took, and the moving messages.

use hashslot_message::{Arg, Message, message};
use hashslot_view::ProcessStatus;
use hashslot_view::mesh::{BusFlight, Mesh, MeshNode, NewsKind};
use hashslot_view::scene::BLACKLIST_TTL;

use super::standing::{FORGOT, state_of};
use crate::draw::pen::Pen;
use crate::draw::shapes::{circle, group, moving, path, rect};
use crate::geometry::{Point, Rect, Route};
use crate::layout::LABELLED_MIN;
use crate::layout::labels::Labels;
use crate::markup::{Attribute, Element};
use crate::{Font, Layout, Markup, duration};

/// More links than this would be one grey disc.
const LINKS_MAX: usize = 1_300;

/// The cluster bus, on the places of a ring.
pub struct Network<'a> {
    pub mesh: &'a Mesh,
    pub layout: &'a Layout,
    pub area: Rect,
}

impl Network<'_> {
    pub fn messages(&self) -> Markup {
        let mesh = self.mesh;
        let links = if mesh.links.len() <= LINKS_MAX { &mesh.links[..] } else { &[] };
        let density = if links.len() > 100 { "dense" } else { "" };
        let ways = mesh.nodes.iter().filter_map(|node| self.way(node));
        let flights = mesh.flights.iter().map(|flight| self.flight(flight));

        Markup::List(vec![
            path(&["bus-links", density], self.lines(links)).into(),
            path(&["cut", "tone-bad"], self.lines(&mesh.cuts)).into(),
            group(&["ways"]).decorative().children(ways).into(),
            group(&["flights"]).decorative().children(flights).into(),
        ])
    }

    pub fn notes(&self, pen: Pen, labels: &mut Labels) -> Markup {
        let notes = self.mesh.nodes.iter().filter_map(|node| self.note(pen, node, labels));
        group(&["notes"]).decorative().children(notes).into()
    }

    /// The tile of a node. The mesh can be one response ahead of the layout, and have a new one.
    fn area_of(&self, port: u16) -> Rect {
        self.layout.area(port).unwrap_or(Rect::around(self.area.centre(), 1.0, 1.0))
    }

    fn place(&self, port: u16) -> Point {
        self.area_of(port).centre()
    }

    fn lines(&self, pairs: &[(u16, u16)]) -> String {
        let pixel = |point: Point| format!("{} {}", point.x as i32, point.y as i32);
        let ends = pairs.iter().map(|&(from, to)| [from, to].map(|port| pixel(self.place(port))));
        ends.map(|[from, to]| format!("M{from} {to}")).collect()
    }

    /// The arrow from the node that has told `node` the news.
    fn way(&self, node: &MeshNode) -> Option<Element> {
        let (sender, id) = node.source?;
        let from = self.place(sender);
        let route = Route::straight(from, self.area_of(node.port).grown(2.0).edge_toward(from));

        let is_open = self.mesh.opened.as_ref().is_some_and(|opened| opened.id == id);
        let way = group(&["news-way", self.tone(), if is_open { "opened" } else { "" }])
            .with(Attribute::DataMessage, id.to_string())
            .child(path(&["target"], route.path()))
            .child(path(&["line"], route.path()))
            .child(path(&["tip"], route.head(9.0)));
        Some(way)
    }

    fn flight(&self, flight: &BusFlight) -> Element {
        let at = self.place(flight.from).lerp(self.place(flight.to), flight.progress);
        let is_open = self.mesh.opened.as_ref().is_some_and(|opened| opened.id == flight.id);
        let tone = if flight.has_news { "tone-warn" } else { "tone-plain" };
        moving(flight.id.to_string(), &[tone, if is_open { "opened" } else { "" }], at)
            .with(Attribute::DataMessage, flight.id.to_string())
            .child(circle(&["target"], Point::default(), 13.0))
            .child(circle(&["tip"], Point::default(), if flight.has_news { 7.0 } else { 3.5 }))
    }

    fn tone(&self) -> &'static str {
        super::curve::tone(self.mesh)
    }

    /// The words below a node that has forgotten the subject, with a bar for the rest of its ban.
    ///
    /// It gives way to the label of a message, because the curve's panel also tells of the ban.
    fn note(&self, pen: Pen, node: &MeshNode, labels: &mut Labels) -> Option<Element> {
        let (state, words) = state_of(node, self.mesh.news, false);
        let area = self.area_of(node.port);
        if state != FORGOT || area.width() < LABELLED_MIN {
            return None;
        }

        let time = node.ban.map(|left| message!("{time}", time = duration(left)));
        let mut place = |words: Message| {
            let extent = ((pen.width(&words, Font::Sans, 12.0) + 2.0).max(area.width()), 19.0);
            Some((labels.place(extent, [Point::new(area.x_at(0.5), area.bottom + 15.0)])?, words))
        };
        let (found, words) = place(words).or_else(|| place(time?))?;
        let line = found.row(0.0, 12.0);
        let rail = Rect { top: line.bottom + 3.0, bottom: line.bottom + 7.0, ..area };

        let ban = node.ban.map(|left| {
            let part = left.millis() as f64 / BLACKLIST_TTL.millis() as f64;
            let level = Rect { right: rail.x_at(part), ..rail };
            Markup::List(vec![rect("rail", rail, 2.0), rect("level", level, 2.0)])
        });
        Some(group(&["tone-warn"]).child(pen.line(&words, Font::Sans, line, "middle")).child(ban))
    }

    pub fn subject_label(&self, pen: Pen) -> Option<Markup> {
        let news = self.mesh.news?;
        let subject = self.mesh.nodes.iter().find(|node| node.port == news.about)?;
        let node = Arg::Node(news.about);
        let label = match news.kind {
            NewsKind::Joined => message!("{node} is new", node),
            NewsKind::Failure if subject.status == ProcessStatus::Gone => {
                message!("{node} is stopped", node)
            }
            _ => message!("news about {node}", node),
        };

        // Above or below the circle, where it covers no node. A line leads to a node at the side.
        let (place, height) = (self.place(news.about), self.area_of(news.about).height());
        let side = if place.y <= self.area.centre().y + 1.0 { -1.0 } else { 1.0 };
        let edge = place.plus(0.0, side * height / 2.0);
        let radius = place.distance(self.area.centre());
        let y = self.area.centre().y + side * (radius + height / 2.0 + 13.0);
        // On a narrow stage, the panel of the curve begins right below the area.
        let y = y.min(self.area.bottom - 7.0);
        let width = pen.width(&label, Font::Bold, 13.0) + 2.0;
        let x = place.x.min(self.area.right - width / 2.0).max(self.area.left + width / 2.0);
        let leader = Route::from(edge).descend(Point::new(place.x, y - side * 9.0));
        Some(Markup::List(vec![
            path(&["axis"], leader.path()).into(),
            pen.line(&label, Font::Bold, Rect::around(Point::new(x, y), width, 13.0), "middle"),
        ]))
    }
}
