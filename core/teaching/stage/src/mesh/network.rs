//! The nodes of the mesh, their links, the ways that the news took, and the moving messages.

use std::f64::consts::{PI, TAU};

use hashslot_message::{Arg, Message, message};
use hashslot_view::ProcessStatus;
use hashslot_view::mesh::{BusFlight, Knowledge, Mesh, MeshNode, News, NewsKind};
use hashslot_view::scene::{BLACKLIST_TTL, Scene};

use super::moment;
use crate::draw::pen::Pen;
use crate::draw::shapes::{circle, group, moving, path, rect, text};
use crate::geometry::{Point, Rect, Route, Size};
use crate::markup::{Attribute, Element};
use crate::{Font, Markup, duration};

/// A narrower node has no room for its name.
const LABELLED_MIN: f64 = 34.0;
/// The width of a node that also shows its role.
const WITH_ROLE: f64 = 68.0;
/// The width of the circle's area from which words fit between the nodes, and not only a time.
const WITH_NOTES: f64 = 400.0;
/// More links than this would be one grey disc.
const LINKS_MAX: usize = 1_300;
/// The room for the label of the node that the news is about.
const LABEL_HEIGHT: f64 = 20.0;

/// The places of the nodes.
pub struct Circle<'a> {
    pub mesh: &'a Mesh,
    pub area: Rect,
    places: Vec<Point>,
    node: Size,
}

pub fn draw(pen: Pen, mesh: &Mesh, scene: Option<&Scene>, area: Rect, has_menus: bool) -> Markup {
    let circle = Circle::new(mesh, area);
    let links = if mesh.links.len() <= LINKS_MAX { &mesh.links[..] } else { &[] };
    let density = if links.len() > 100 { "dense" } else { "" };
    let ways = mesh.nodes.iter().filter_map(|node| circle.way(node));
    let flights = mesh.flights.iter().map(|flight| circle.flight(flight));
    let moment = scene.and_then(|scene| scene.moment.as_ref());
    let nodes = mesh.nodes.iter().map(|node| {
        circle.node(pen, node, has_menus, moment.is_some_and(|moment| moment.is_actor(node.port)))
    });
    let (messages, labels) = scene.map(|scene| moment::draw(pen, &circle, scene)).unzip();
    let labels = labels.unwrap_or_default();
    let notes = mesh.nodes.iter().filter_map(|node| circle.note(pen, node, &labels));

    Markup::List(vec![
        path(&["bus-links", density], circle.lines(links)).into(),
        path(&["cut", "tone-bad"], circle.lines(&mesh.cuts)).into(),
        group(&["ways"]).decorative().children(ways).into(),
        group(&["flights"]).decorative().children(flights).into(),
        group(&["nodes"]).children(nodes).into(),
        group(&["notes"]).decorative().children(notes).into(),
        circle.subject_label(pen).into(),
        messages.into(),
    ])
}

impl<'a> Circle<'a> {
    fn new(mesh: &'a Mesh, area: Rect) -> Circle<'a> {
        let count = mesh.nodes.len() as f64;
        let diameter = (area.width() - 56.0).min(area.height() - 2.0 * LABEL_HEIGHT - 28.0);
        let has_replicas = mesh.nodes.iter().any(|node| !node.is_master);
        let widest = if has_replicas { WITH_ROLE } else { 58.0 };
        let width = (PI * diameter / count * 0.86).clamp(6.0, widest);
        let node = match width >= LABELLED_MIN {
            true => Size { width, height: width * 0.52 },
            false => Size { width: width.min(20.0), height: width.min(20.0) },
        };

        // The newest node is at the top.
        let places = (1..=mesh.nodes.len()).map(|number| {
            let Point { x, y } = on_unit_circle(number as f64 / count);
            area.centre().plus(x * diameter / 2.0, y * diameter / 2.0)
        });
        Circle { mesh, area, places: places.collect(), node }
    }

    fn place(&self, port: u16) -> Point {
        let index = self.mesh.nodes.iter().position(|node| node.port == port);
        index.map_or(self.area.centre(), |index| self.places[index])
    }

    pub fn area_of(&self, port: u16) -> Rect {
        Rect::around(self.place(port), self.node.width, self.node.height)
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
        let to = moment::edge(self.area_of(node.port), from);
        let route = Route::from(from).curve(from, from, to);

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

    fn node(&self, pen: Pen, node: &MeshNode, has_menu: bool, is_acting: bool) -> Element {
        let area = self.area_of(node.port);
        let is_subject = self.mesh.news.is_some_and(|news| news.about == node.port);
        let (state, words) = state_of(node, self.mesh.news, is_subject);
        let role = if node.is_master { message!("master") } else { message!("replica") };
        let description =
            message!("{node}, {role}: {state}", node = Arg::Node(node.port), role, state = words);

        let size = (self.node.width / 3.3).clamp(11.0, 15.0);
        let name = pen.measure.fit(Font::Bold, &pen.locale.node(node.port), size, area.width());
        let name = if area.width() >= LABELLED_MIN { name } else { String::new() };
        let has_role = self.node.width >= WITH_ROLE;
        let name_at = area.centre().plus(0.0, if has_role { -6.0 } else { 0.0 });
        let acting = if is_acting { "acting" } else { "" };
        let element =
            group(&["node", self.tone(), if is_subject { "subject" } else { "" }, acting])
                .with(Attribute::DataPort, node.port.to_string())
                .with(Attribute::DataRef, node.port.to_string())
                .with(Attribute::DataState, state)
                .child(rect("ring", area.grown(3.5), area.height() / 2.0 + 3.5))
                .child(rect("body", area, area.height() / 2.0))
                .child(text(&name, Font::Bold, size, name_at, "middle"))
                .child(
                    has_role.then(|| pen.line(&role, Font::Sans, area.row(21.0, 11.0), "middle")),
                );

        // A button keeps its visible text as its name, for voice control (WCAG 2.5.3).
        let description = description.render(pen.locale);
        match has_menu {
            true => element
                .with(Attribute::AriaDescription, description)
                .with(Attribute::Role, "button")
                .with(Attribute::AriaHaspopup, "menu")
                .with(Attribute::Tabindex, "0"),
            false => element.with(Attribute::AriaLabel, description).with(Attribute::Role, "img"),
        }
    }

    /// The words below a node that has forgotten the subject, with a bar for the rest of its ban.
    ///
    /// A small circle has no room for both a note and one of the moment's `labels`. The note then
    /// gives way, because the panel of the curve also tells of the ban.
    fn note(&self, pen: Pen, node: &MeshNode, labels: &[Rect]) -> Option<Element> {
        let (state, words) = state_of(node, self.mesh.news, false);
        if state != FORGOT || self.node.width < LABELLED_MIN {
            return None;
        }

        // Neighbours at the top or the bottom of the circle have their notes side by side.
        let width = |words: &Message| pen.width(words, Font::Sans, 12.0);
        let spacing = self.places.get(1).map_or(f64::MAX, |next| next.distance(self.places[0]));
        let words = match self.area.width() >= WITH_NOTES && width(&words) + 6.0 <= spacing {
            true => words,
            false => message!("{time}", time = duration(node.ban?)),
        };

        let area = self.area_of(node.port);
        let half = width(&words) / 2.0;
        let x = area.x_at(0.5).min(self.area.right - half).max(self.area.left + half);
        let line = Rect::around(Point::new(x, area.bottom + 13.0), 150.0, 12.0);
        let rail = Rect { top: line.bottom + 3.0, bottom: line.bottom + 7.0, ..area };
        let letters = Rect::around(line.centre(), width(&words), 12.0);
        if labels.iter().any(|label| label.overlaps(letters.union(rail))) {
            return None;
        }

        let ban = node.ban.map(|left| {
            let part = left.millis() as f64 / BLACKLIST_TTL.millis() as f64;
            let level = Rect { right: rail.x_at(part), ..rail };
            Markup::List(vec![rect("rail", rail, 2.0), rect("level", level, 2.0)])
        });
        Some(group(&["tone-warn"]).child(pen.line(&words, Font::Sans, line, "middle")).child(ban))
    }

    fn subject_label(&self, pen: Pen) -> Option<Markup> {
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
        let place = self.place(news.about);
        let side = if place.y <= self.area.centre().y + 1.0 { -1.0 } else { 1.0 };
        let edge = place.plus(0.0, side * self.node.height / 2.0);
        let radius = place.distance(self.area.centre());
        let y = self.area.centre().y + side * (radius + self.node.height / 2.0 + 13.0);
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

/// The `data-state` of a node that has deleted the subject from its table.
const FORGOT: &str = "forgot";

/// The value of `data-state`, and the same in words. If the news is that a node comes or goes, a
/// filled node always has it in its table.
fn state_of(node: &MeshNode, news: Option<News>, is_subject: bool) -> (&'static str, Message) {
    if let Some(News { kind, about, .. }) = news {
        let subject = Arg::Node(about);
        match (kind, node.knowledge, node.ban) {
            (NewsKind::Forgotten, Some(Knowledge::Knows), Some(left)) => {
                return (FORGOT, message!("forgot, ban: {time}", time = duration(left)));
            }
            (NewsKind::Forgotten, Some(Knowledge::Knows), None)
            | (NewsKind::Returned, Some(Knowledge::Unaware), _) => {
                return (FORGOT, message!("forgot {node}", node = subject));
            }
            (NewsKind::Forgotten, Some(_), _) => {
                return ("knows", message!("still knows {node}", node = subject));
            }
            _ => {}
        }
    }
    match (node.knowledge, node.status) {
        (Some(Knowledge::Knows), _) => ("knows", message!("has the news")),
        (Some(Knowledge::Suspects), _) => ("suspects", message!("has only its own suspicion")),
        (_, ProcessStatus::Gone) => ("halted", message!("stopped")),
        (_, ProcessStatus::Paused) => ("halted", message!("paused")),
        (None, _) if is_subject => ("subject", message!("the news is about this node")),
        _ => ("unaware", message!("has no news")),
    }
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
