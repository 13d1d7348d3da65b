//! Draws what a node believes as a speech bubble beside its card, with a ring for a timer.

use hashslot_view::scene::things::{Belief, Pointed};

use super::shapes::{circle, decorative, group, path, rect, text};
use crate::belief_words::Words;
use crate::geometry::{Point, Rect, px};
use crate::layout::labels::Labels;
use crate::markup::{Attribute, Element, Markup};
use crate::{Density, Font, Layout, Placement, Sources, hue_class};

const PADDING: f64 = 7.0;
const TAIL: f64 = 6.0;
const RING_RADIUS: f64 = 6.0;

pub fn draw(sources: &Sources, layout: &Layout, labels: &mut Labels) -> Markup {
    // In a ring, a bubble would cover cables, so beliefs are rows.
    if layout.density != Density::Cards || layout.is_ring {
        return Markup::default();
    }

    let mut speakers = speakers(sources);
    // The widest cards are those with the fault, so their bubbles get the first places.
    // Those that the text points at come before them.
    let is_lit = |port: u16| sources.pointed.contains(&Pointed::Bubble(port));
    speakers.sort_by_key(|&(port, _)| {
        (!is_lit(port), layout.area(port).map(|card| -card.width() as i32))
    });

    let bubble = |(port, words): &(u16, Words)| {
        let spot = *layout.spots.get(port)?;
        let bubble = Bubble::place(sources, layout, (spot, is_lit(*port)), words, labels)?;
        labels.lit.push((Pointed::Bubble(*port), bubble.area));
        Some(bubble.draw(words, spot, is_lit(*port)).with(Attribute::DataFrom, port.to_string()))
    };
    decorative(speakers.iter().filter_map(bubble))
}

/// The nodes that get a bubble. Of several on one side that miss the other side, one speaks.
fn speakers(sources: &Sources) -> Vec<(u16, Words)> {
    let things = &sources.scene.things;
    let is_echo = |port: u16, belief: Belief| {
        let says_it = |&(other, said): &(u16, Belief)| {
            other < port && said == belief && !things.are_apart(other, port)
        };
        matches!(belief, Belief::Misses { .. }) && things.beliefs.iter().any(says_it)
    };

    let words = |port: u16| match sources.belief_of(port) {
        Some(belief) if is_echo(port, belief) => None,
        Some(belief) => Some(Words::of(belief, sources.scene.designs)),
        None => sources.way().filter(|way| way.asked == port).map(Words::of_way),
    };
    sources.stage.nodes.iter().filter_map(|node| Some((node.port, words(node.port)?))).collect()
}

struct Bubble {
    area: Rect,
    lines: Vec<(String, Font)>,
    size: f64,
}

impl Bubble {
    /// Finds a free place for the longest form of `words`. A bubble that the text points at must be
    /// seen, so it lies on its own card if there is no such place.
    fn place(
        sources: &Sources,
        layout: &Layout,
        (spot, is_lit): (Placement, bool),
        words: &Words,
        labels: &mut Labels,
    ) -> Option<Bubble> {
        let (size, card, measure) = (layout.metrics.font, spot.area, sources.measure);
        let margin = 2.0 * PADDING + words.timer.map_or(0.0, |_| 2.0 * RING_RADIUS + 6.0);

        // Masters speak together, so each keeps to its column. A replica has its row to itself.
        let columns = if spot.row == 0 && !layout.has_zones { 1.0 } else { 1.5 };
        let room = (card.width() + layout.gutter.min(40.0)) * columns - 4.0 - margin;

        let head = sources.render(&words.head);
        let both = words
            .detail
            .as_ref()
            .map(|detail| vec![(head.clone(), Font::Bold), (sources.render(detail), Font::Sans)]);
        let wrapped = measure.two_lines(Font::Bold, &head, size, room);
        let wrapped = wrapped.into_iter().map(|line| (line, Font::Bold)).collect();
        let short = vec![(sources.render(&words.short), Font::Bold)];

        both.into_iter().chain([wrapped, short]).find_map(|lines: Vec<(String, Font)>| {
            let widths = lines.iter().map(|(line, font)| measure.width(*font, line, size));
            let width = widths.fold(0.0, f64::max);
            if width > room || lines.iter().any(|(line, _)| line.ends_with('\u{2026}')) {
                return None;
            }

            let extent = (width + margin, lines.len() as f64 * (size + 2.0) + 8.0);
            let centre = Point::new(card.x_at(0.5), card.bottom - extent.1 / 2.0 - 2.0);
            let on_card = is_lit.then(|| Rect::around(centre, extent.0, extent.1));
            let on_card =
                on_card.filter(|area| area.left >= 0.0 && area.right <= layout.size.width);
            let area = labels.place(extent, places(layout, card, extent)).or(on_card)?;
            Some(Bubble { area, lines, size })
        })
    }

    fn draw(&self, words: &Words, spot: Placement, is_lit: bool) -> Element {
        let Bubble { area, size, .. } = *self;
        let ring = words.timer.map(|share| {
            let centre = Point::new(area.left + PADDING + RING_RADIUS + 1.0, area.centre().y);
            let (x, top, r) = (px(centre.x), px(centre.y - RING_RADIUS), px(RING_RADIUS));
            let side = px(2.0 * RING_RADIUS);
            let round = format!("M{x} {top}a{r} {r} 0 0 1 0 {side}a{r} {r} 0 0 1 0-{side}");
            let passed = path(&["passed"], round)
                .with(Attribute::PathLength, "100")
                .with(Attribute::StrokeDasharray, format!("{} 100", px(share * 100.0)));
            group(&["timer"]).child(circle(&[], centre, RING_RADIUS)).child(passed)
        });

        let x = area.centre().x + if ring.is_some() { RING_RADIUS + 3.0 } else { 0.0 };
        let line = |(index, (line, font)): (usize, &(String, Font))| {
            let y = area.top + 4.0 + (size + 2.0) * (index as f64 + 0.5);
            text(line, *font, size, Point::new(x, y), "middle")
        };
        group(&["bubble", "pill", hue_class(spot.hue), words.tone.class()])
            .child(is_lit.then(|| rect("halo", area.grown(6.0), 16.0)))
            .child(rect("", area, 11.0))
            .child((!area.overlaps(spot.area)).then(|| path(&["tail"], self.tail(spot.area))))
            .child(ring)
            .children(self.lines.iter().enumerate().map(line))
    }

    /// The path data of the point that touches `card`.
    fn tail(&self, card: Rect) -> String {
        let (left, right) = (self.area.left.max(card.left), self.area.right.min(card.right));
        let x = if right - left > 60.0 { right - 22.0 } else { left.midpoint(right) };
        let (base, tip) = match self.area.top > card.top {
            true => (self.area.top, card.bottom),
            false => (self.area.bottom, card.top),
        };
        format!("M{} {}L{} {} {} {}z", px(x - 5.0), px(base), px(x), px(tip), px(x + 5.0), px(base))
    }
}

/// The centres to try for a bubble: below the card, and above it, where a crown may be in the way.
fn places(layout: &Layout, card: Rect, (width, height): (f64, f64)) -> Vec<Point> {
    let reach = TAIL + height / 2.0;
    let (below, above) = (card.bottom + reach, card.top - reach);
    let heights = match layout.has_cables_below {
        true => [above, above - 14.0, below],
        false => [below, above, above - 14.0],
    };

    let overhang = (width - card.width()) / 2.0;
    let shifts = [0.0, -overhang, overhang, width / 2.0 + 14.0, -width / 2.0 - 14.0];
    let touches = |shift: &f64| shift.abs() < (width + card.width()) / 2.0 - 24.0;
    let at = |y| shifts.into_iter().filter(touches).map(move |x| Point::new(card.x_at(0.5) + x, y));
    heights.into_iter().flat_map(at).collect()
}
