//! The shop layer: a card with totals and a chart, and the lanes in which customers travel.

pub(super) mod chart;
mod lanes;
mod marks;

use hashslot_message::{Message, join_sentences, message, plural};
use hashslot_view::shop::{Shop, ShopState};

use super::shapes::{group, head, path, rect, text, translate};
use crate::geometry::{Point, Rect, px};
use crate::markup::{Attribute, Element, Markup};
use crate::{Font, Sources, duration};
pub use lanes::{Cargo, Lane};
pub(super) use lanes::{hot_slot, lane_x, lanes, way};

/// A narrower card has short labels.
const WIDE_MIN: f64 = 560.0;
/// The outline of an icon of 24 by 18 pixels, relative to the middle of its left edge.
const STOREFRONT: &str = "m0-3 3-6h18l3 6a3 3 0 0 1-6 0a3 3 0 0 1-6 0a3 3 0 0 1-6 0a3 3 0 0 1-6 0z\
                          m2 4h2v6h9v-6h5v6h2v-6h2v8h-20z";
const CHART_WIDTH_MIN: f64 = 60.0;

/// One of the large numbers.
struct Counter {
    class: &'static str,
    /// `None` while a prediction hides it.
    count: Option<u64>,
    /// The long and the short wording.
    label: [Message; 2],
}

/// The card of the shop.
pub(super) struct ShopCard {
    area: Rect,
    shop: Shop,
    /// Whether a prediction is open, whose answer refusals and losses could give away.
    is_covered: bool,
    /// Whether lost orders have a counter. In a level, it appears with the first replica.
    counts_losses: bool,
    /// The card's `aria-label`.
    pub description: String,
}

impl ShopCard {
    pub fn of(sources: &Sources) -> Option<ShopCard> {
        let (area, shop) = (sources.layout.shop?, sources.scene.shop.clone().unwrap_or_default());
        let is_covered = sources.cover.is_some();
        let has_replica = sources.scene.shards.iter().any(|(port, shard)| port != shard);
        let counts_losses = sources.level.is_none() || has_replica || shop.total.lost > 0;
        let mut card =
            ShopCard { area, shop, is_covered, counts_losses, description: String::new() };
        let (_, [state, ..]) = card.state();
        let counts = card.counters().into_iter().filter_map(|counter| {
            let [label, _] = counter.label;
            Some(message!("{count} {label}.", count = counter.count?, label))
        });
        let sentences = [message!("Your shop: {state}.", state)].into_iter().chain(counts);
        card.description = join_sentences(sentences.map(|sentence| sources.render(&sentence)));
        Some(card)
    }

    /// The value of `data-state`, and the wordings of the state from long to short.
    fn state(&self) -> (&'static str, [Message; 3]) {
        let same = |text: Message| [text.clone(), text.clone(), text];
        match self.shop.state.clone() {
            _ if self.is_covered => ("hidden", same(message!("hidden"))),
            ShopState::Waiting => ("waiting", same(message!("Not open yet"))),
            ShopState::Open => ("open", same(message!(context "shop": "Open"))),
            ShopState::Over => ("over", same(message!("The day is over"))),
            ShopState::Unconfirmed => ("partial", same(message!("Cannot confirm some orders"))),
            ShopState::Partial { reason } => {
                let long = message!("Some customers are turned away: {reason}", reason);
                let medium = message!("Partly closed: {reason}", reason);
                ("partial", [long, medium, message!("Partly closed")])
            }
            ShopState::Down { reason, span } => {
                let long = message!("Closed for {time}: {reason}", time = duration(span), reason);
                let medium = message!("Closed: {reason}", reason);
                ("down", [long, medium, message!(context "shop": "Closed")])
            }
        }
    }

    fn counters(&self) -> Vec<Counter> {
        let total = self.shop.total;
        let counter = |class, count, long: Message, short: Option<Message>| Counter {
            class,
            count: (!self.is_covered).then_some(count),
            label: [long.clone(), short.unwrap_or(long)],
        };
        // A lost order was sold all the same, and a count that falls would look like a mistake.
        let mut counters = vec![
            counter("sold", total.sold + total.lost, message!("sold"), None),
            counter("turned-away", total.turned_away, message!("turned away"), None),
        ];
        if self.shop.uses_wait || total.unconfirmed > 0 {
            counters.push(counter("unconfirmed", total.unconfirmed, message!("unconfirmed"), None));
        }
        let (long, short) = (message!("confirmed, then lost"), message!(context "orders": "lost"));
        counters.extend(self.counts_losses.then(|| counter("lost", total.lost, long, Some(short))));
        counters
    }

    pub fn draw(&self, sources: &Sources) -> Element {
        let whole = Rect::at(0.0, 0.0, self.area.width(), self.area.height());
        let padding = (whole.height() / 8.0).clamp(8.0, 15.0).round();
        let (line, radius) = ((whole.height() * 0.36).round(), padding.min(13.0));
        let inner = Rect { left: padding, right: whole.right - padding, ..whole };
        let body = Rect { top: line, ..inner };
        let (counters, left) = self.draw_counters(sources, body);
        let plot = Rect { left, right: body.right, ..body.grown(-(body.height() * 0.14).round()) };
        let has_chart = !self.is_covered && plot.width() >= CHART_WIDTH_MIN;
        group(&["shop", "card-shape"])
            .with(Attribute::Transform, translate(self.area))
            .with(Attribute::Role, "img")
            .with(Attribute::AriaLabel, &self.description)
            .with(Attribute::DataState, self.state().0)
            .child(rect("frame", whole, radius))
            .child(head(whole.width(), line, radius))
            .child(self.header(sources, Rect { bottom: line, ..inner }))
            .child(counters)
            .child(has_chart.then(|| chart::draw(&self.shop.chart, plot)))
    }

    fn header(&self, sources: &Sources, area: Rect) -> Element {
        let (measure, y) = (sources.measure, area.centre().y);
        let size = (area.height() * 0.33).clamp(11.0, 14.0).round();
        let (title, title_size) = (sources.render(&message!("Your shop")), (size * 1.25).round());
        let icon = (area.width() >= WIDE_MIN)
            .then(|| path(&["awning"], format!("M{} {}{STOREFRONT}", px(area.left), px(y))));
        let title_at = Point::new(area.left + if icon.is_some() { 33.0 } else { 0.0 }, y);
        let mut left = title_at.x + measure.width(Font::Bold, &title, title_size) + size * 0.7;
        let mut badge = |class: &str, wordings: &[Message]| {
            let widths = wordings.iter().map(|wording| sources.render(wording));
            let (width, words) = widths
                .map(|words| (measure.width(Font::Bold, &words, size) + size, words))
                .find(|(width, _)| left + width <= area.right)?;
            let height = (size * 1.75).min(area.height() - 5.0);
            let place = Rect::at(left, y - height / 2.0, width, height);
            left = place.right + size / 2.0;
            let label = text(&words, Font::Bold, size, place.centre(), "middle");
            Some(group(&[class]).child(rect("", place, 6.0)).child(label))
        };
        let state = badge("shop-state", &self.state().1);
        let lost = Some(self.shop.total.lost).filter(|&lost| lost > 0 && !self.is_covered);
        let lost = lost.and_then(|count| {
            badge("shop-loss", &[plural!(count, "{count} order lost", "{count} orders lost")])
        });
        let legend = sources.render(&match self.shop.visits.is_empty() {
            true => message!("customers over time"),
            false if sources.level.is_some_and(|level| level.is_waiting) => {
                message!("time stands still until your next move")
            }
            false => message!("each square is a customer's request"),
        });
        let has_legend = area.width() >= WIDE_MIN && !self.is_covered;
        let room = if has_legend { area.right - left } else { 0.0 };
        let legend = measure.choose(Font::Sans, &[&legend, ""], size - 1.0, room);
        group(&[])
            .child(icon)
            .child(text(&title, Font::Bold, title_size, title_at, "shop-name"))
            .child(state)
            .child(lost)
            .child(text(
                &legend,
                Font::Sans,
                size - 1.0,
                Point::new(area.right, y),
                "end shop-axis",
            ))
    }

    /// Returns the numbers with their labels, and the x coordinate at which they end.
    fn draw_counters(&self, sources: &Sources, area: Rect) -> (Markup, f64) {
        let is_wide = area.width() >= WIDE_MIN;
        let large = (area.height() * 0.44).min(if is_wide { 34.0 } else { 21.0 }).round();
        let small = if is_wide { (large * 0.44).clamp(11.0, 14.0).round() } else { 11.0 };
        let mut left = area.left;
        let draw = |Counter { class, count, label }: Counter| {
            let number = count.map_or_else(|| "?".to_owned(), abbreviated);
            let label = sources.render(&label[usize::from(!is_wide)]);
            // Keep room for more digits, so that the chart stays in place while a number grows.
            let digits = "0".repeat(number.len().max(if class == "sold" { 4 } else { 2 }));
            let width = (sources.measure.width(Font::Bold, &digits, large))
                .max(sources.measure.width(Font::Sans, &label, small));
            let at = |part: f64| Point::new(left, area.top + area.height() * part);
            let counter = group(&[class, if count.unwrap_or(0) == 0 { "zero" } else { "" }])
                .child(text(&number, Font::Bold, large, at(0.35), "number"))
                .child(text(&label, Font::Sans, small, at(0.76), ""));
            left += (width + if is_wide { 22.0 } else { 10.0 }).round();
            counter
        };
        (self.counters().into_iter().map(draw).collect(), left)
    }
}

/// Formats a count in about five characters.
fn abbreviated(count: u64) -> String {
    match count {
        ..100_000 => count.to_string(),
        100_000..10_000_000 => format!("{}k", count / 1_000),
        _ => format!("{}M", count / 1_000_000),
    }
}
