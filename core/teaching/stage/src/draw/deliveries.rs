//! Draws the bus messages that explain what the nodes know, as arrows that stay, and the big key
//! that is on its way to another node.

use hashslot_message::{Arg, Message, message};
use hashslot_view::ProcessStatus;
use hashslot_view::scene::things::{CardPart, Content, Crossing, Delivery, Pointed};

use super::cables;
use super::shapes::{decorative, flying, group, path, rect, text, translation};
use crate::geometry::{Point, Rect, Route};
use crate::layout::labels::Labels;
use crate::layout::routes;
use crate::markup::{Attribute, Element};
use crate::units::bytes;
use crate::{Density, Font, Layout, Markup, Sources, hue_class};

/// The fractions of an arrow at which its label may sit, best first.
const SEATS: [f64; 9] = [0.5, 0.4, 0.6, 0.3, 0.7, 0.22, 0.78, 0.15, 0.85];
const UNCROWDED_MAX: usize = 4;

/// The deliveries that belong to the subject of this picture.
pub fn shown<'a>(sources: &'a Sources) -> impl Iterator<Item = &'a Delivery> {
    let (layout, things) = (sources.layout, &sources.scene.things);
    let has_room =
        layout.density == Density::Cards && sources.is_plain() && sources.cover.is_none();

    // A ring of many nodes has room only for the latest news.
    let has_tables = layout.is_ring && sources.has_tables();
    let is_crowded = layout.spots.len() > UNCROWDED_MAX;
    let mut contents = things.deliveries.iter().map(|delivery| delivery.content);
    let latest = contents.find(|content| matches!(content, Content::News { .. }));

    let is_shown = move |delivery: &&Delivery| match delivery.content {
        Content::Introduction | Content::Ignored => has_tables && !is_crowded,
        Content::News { .. } => has_tables && (!is_crowded || Some(delivery.content) == latest),
        Content::Unanswered => has_tables,
        Content::Vote { .. } => layout.is_ring,
        // A stopped node or a wall explains the agreement by itself.
        Content::Suspicion { about } => {
            let runs = sources.node(about).is_some_and(|it| it.truth == ProcessStatus::Running);
            runs && things.sides.is_empty() && !sources.has_tables() && !layout.has_zones
        }
    };
    things.deliveries.iter().filter(move |_| has_room).filter(is_shown)
}

/// The words of a label, from long to short.
pub fn wordings(sources: &Sources, content: Content) -> Vec<Message> {
    match content {
        Content::Introduction => vec![message!("introduced")],
        Content::News { about } => {
            let node = Arg::Node(about);
            vec![message!("ping: news of {node}", node), message!("news of {node}", node)]
        }
        Content::Unanswered => vec![message!("MEET: no answer"), message!("no answer")],
        Content::Ignored => vec![message!("a stranger: ignored"), message!("a stranger")],
        Content::Suspicion { about } => {
            let node = Arg::Node(about);
            vec![message!("\u{201c}I miss {node}\u{201d}", node), message!("{node}?", node)]
        }
        Content::Vote { epoch } => match sources.shown_epoch(epoch) {
            Some(epoch) => {
                vec![message!("vote, epoch {epoch}", epoch), message!("epoch {epoch}", epoch)]
            }
            None => vec![message!("vote")],
        },
    }
}

/// Returns the arrows and their labels separately.
pub fn draw(sources: &Sources, layout: &Layout, labels: &mut Labels) -> (Markup, Markup) {
    let is_lit = |&&Delivery { from, to, content }: &&Delivery| {
        sources.pointed.contains(&Pointed::Delivery(from, to))
            || matches!(content, Content::Vote { .. }) && sources.points_at(to, CardPart::Votes)
    };
    let mut deliveries = Vec::from_iter(shown(sources));
    deliveries.sort_by_key(|it| (!is_lit(it), it.content == Content::Introduction));

    let (mut arrows, mut tags) = (Vec::new(), Vec::new());
    for delivery in &deliveries {
        let Delivery { from, to, content } = **delivery;
        let Some((&start, &end)) = layout.spots.get(&from).zip(layout.spots.get(&to)) else {
            continue;
        };
        // An arrow would hide the gap of a cable that has been cut since.
        if cables::is_cut(sources, [from, to]) {
            continue;
        }

        let route = routes::between(layout, start, end);
        let key = format!("{from} {to} {content:?}");
        let element = || {
            group(&["delivery", class(content)])
                .keyed(key.clone())
                .with(Attribute::DataFrom, from.to_string())
                .with(Attribute::DataTo, to.to_string())
        };
        if content != Content::Introduction {
            let line = path(&["line"], route.shortened(8.0).path());
            arrows.push(element().child(line).child(path(&["tip"], route.head(12.0))));
            labels.reserve(Rect::around(route.end(), 10.0, 10.0));
        }

        // Without an arrow, a label in the middle could belong to a cable that crosses there.
        let seats = if content == Content::Introduction { &SEATS[3..] } else { &SEATS };
        let Some(tag) = Tag::place(sources, &wordings(sources, content), (&route, seats), labels)
        else {
            continue;
        };
        labels.lit.push((Pointed::Delivery(from, to), tag.area));
        let flight = (route.at(0.0), tag.area.centre());
        tags.push(element().child(flying(key.clone(), flight, tag.draw(is_lit(delivery)))));
    }
    (decorative(arrows), decorative(tags))
}

fn class(content: Content) -> &'static str {
    match content {
        Content::Introduction => "tone-plain",
        Content::News { .. } => "tone-good solid",
        Content::Ignored => "ignored tone-warn",
        Content::Unanswered => "ignored tone-bad",
        Content::Suspicion { .. } => "tone-warn solid",
        Content::Vote { .. } => "vote",
    }
}

/// A label of one or two lines.
struct Tag {
    lines: Vec<String>,
    area: Rect,
    size: f64,
}

impl Tag {
    /// Places the longest of the `wordings` that has room on `route`, or else beside it.
    fn place(
        sources: &Sources,
        wordings: &[Message],
        (route, seats): (&Route, &[f64]),
        labels: &mut Labels,
    ) -> Option<Tag> {
        let (size, measure) = (labels.font, sources.measure);
        let width = |line: &String| measure.width(Font::Bold, line, size);

        let mut forms = Vec::from_iter(wordings.iter().map(|it| vec![sources.render(it)]));
        let halves = forms.last()?[0].rsplit_once(' ').map(|(a, b)| vec![a.into(), b.into()]);
        forms.extend(halves);

        let mut tries =
            [false, true].into_iter().flat_map(|it| forms.iter().map(move |form| (form, it)));
        tries.find_map(|(lines, is_beside)| {
            let extent = (
                lines.iter().map(width).fold(0.0, f64::max) + 10.0,
                lines.len() as f64 * (size + 1.0) + 6.0,
            );
            let (x, y) = (extent.0 / 2.0 + 3.0, extent.1 / 2.0 + 3.0);
            let shifts = match is_beside {
                true => vec![
                    (0.0, -y),
                    (0.0, y),
                    (-x, 0.0),
                    (x, 0.0),
                    (-x, -y),
                    (x, -y),
                    (-x, y),
                    (x, y),
                ],
                false => vec![(0.0, 0.0)],
            };
            let places = shifts
                .into_iter()
                .flat_map(|(x, y)| seats.iter().map(move |&it| route.at(it).plus(x, y)));
            Some(Tag { lines: lines.clone(), area: labels.place(extent, places)?, size })
        })
    }

    /// Draws the label around the origin.
    fn draw(&self, is_lit: bool) -> Element {
        let shape = Rect::around(Point::default(), self.area.width(), self.area.height());
        let line = |(index, line): (usize, &String)| {
            let y = shape.top + 3.0 + (self.size + 1.0) * (index as f64 + 0.5);
            text(line, Font::Bold, self.size, Point::new(0.0, y), "middle")
        };

        let label = group(&["pill"]).child(rect("", shape, 7.0));
        group(&[])
            .child(is_lit.then(|| rect("halo", shape.grown(5.0), 11.0)))
            .child(label.children(self.lines.iter().enumerate().map(line)))
    }
}

/// Draws the big key that MIGRATE is carrying as a slab, which crosses as slowly as it does.
pub fn crossing(sources: &Sources, layout: &Layout, labels: &mut Labels) -> Option<Element> {
    let crossing = sources.scene.things.crossing.as_ref().filter(|_| sources.cover.is_none())?;
    let Crossing { source, target, ref key, bytes: size, percent } = *crossing;
    let (from, to) = (*layout.spots.get(&source)?, *layout.spots.get(&target)?);
    let route = routes::between(layout, from, to);

    let words = sources.render(&message!("{key} {value}", key, value = bytes(size)));
    let font = labels.font;
    let extent = (sources.measure.width(Font::Mono, &words, font) + 14.0, font + 9.0);

    // It is higher than the arc of its way, so it rides above the cards.
    let ground = from.area.top.min(to.area.top) - extent.1 / 2.0 - 2.0;
    let at = route.at(percent as f64 / 100.0);
    let places = (0..4).map(|step| Point::new(at.x, ground - 6.0 * f64::from(step)));
    let area = labels.place(extent, places)?;

    let shape = Rect::around(Point::default(), extent.0, extent.1);
    let slab = group(&["pill", "in-motion"])
        .with(Attribute::Transform, translation(area.centre()))
        .child(rect("", shape, 4.0))
        .child(text(&words, Font::Mono, font, Point::default(), "middle"));
    let way = group(&["delivery", "solid", "tone-own", hue_class(from.hue)]).decorative();
    let way = way.child(path(&["under-way"], route.path())).child(path(&["tip"], route.head(12.0)));
    Some(way.child(slab))
}
