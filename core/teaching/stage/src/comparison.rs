//! The shop's day in one or two cases, beside a curve of one number over the values of a slider.

use hashslot_base::SimDuration;
use hashslot_message::{Locale, Message, join_sentences, message};
use hashslot_sim::requests::Tally;
use hashslot_view::shop::Chart;

use crate::draw::day_chart;
use crate::draw::pen::Pen;
use crate::draw::shapes::{circle, group, moving, path, rect};
use crate::geometry::{Point, Rect, Size, px};
use crate::markup::{Attribute, Element};
use crate::{Drawing, Font, Markup, TextMeasure};

const GAP: f64 = 12.0;
/// The room for a number on a card, so that the next one stays in place while it changes.
const NUMBER_WIDTH: f64 = 62.0;
/// The colours of the cases. Red, amber and green stand for outcomes.
const CASE_CLASSES: [&str; 2] = ["tone-own shard-0", "tone-own shard-1 second"];

/// A number of the shop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the fields of `Tally` describe them")]
pub enum Counted {
    Sold,
    TurnedAway,
    Unconfirmed,
    Lost,
}

impl Counted {
    fn of(self, total: Tally) -> u64 {
        match self {
            Counted::Sold => total.sold,
            Counted::TurnedAway => total.turned_away,
            Counted::Unconfirmed => total.unconfirmed,
            Counted::Lost => total.lost,
        }
    }

    /// The CSS class, and the label.
    fn style(self) -> (&'static str, Message) {
        match self {
            Counted::Sold => ("sold", message!("sold")),
            Counted::TurnedAway => ("turned-away", message!("turned away")),
            Counted::Unconfirmed => ("unconfirmed", message!("unconfirmed")),
            Counted::Lost => ("lost", message!("confirmed, then lost")),
        }
    }
}

/// One of the compared runs.
pub struct Case {
    /// The heading of its card.
    pub title: String,
    /// The totals at each value of the slider.
    pub totals: Vec<Tally>,
    /// The day at the selected value.
    pub day: Chart,
    /// The events of that day, in order.
    pub marks: Vec<(SimDuration, Message)>,
    /// The sentence on that day.
    pub note: String,
}

/// The inputs of the picture.
pub struct Comparison {
    /// The cases.
    pub cases: Vec<Case>,
    /// The numbers on each card. The curve shows the first.
    pub counted: Vec<Counted>,
    /// The label of the slider.
    pub axis: String,
    /// The labels of its values.
    pub ticks: Vec<String>,
    /// The index of the selected value.
    pub selected: usize,
}

impl Comparison {
    /// Draws the picture. An element with `data-to` selects the value with that index.
    pub fn draw(&self, size: Size, locale: &dyn Locale, measure: &dyn TextMeasure) -> Drawing {
        let pen = Pen { locale, measure };
        let whole = Rect::of(size).grown(-GAP);
        let mut cards = whole;
        let mut curve = whole;
        if size.width > size.height {
            cards.right = whole.x_at(0.64);
            curve.left = cards.right + GAP;
        } else {
            cards.bottom = whole.top + whole.height() * 0.68;
            curve.top = cards.bottom + GAP;
        }

        let pitch = (cards.height() + GAP) / self.cases.len() as f64;
        let mut parts = Vec::new();
        for (index, (case, class)) in self.cases.iter().zip(CASE_CLASSES).enumerate() {
            let area = cards.row(pitch * index as f64, pitch - GAP);
            parts.push(self.card(pen, case, area).classes(&[class]));
        }
        parts.push(self.curve(pen, curve));

        Drawing {
            class: "picture comparison",
            view_box: format!("0 0 {} {}", size.width, size.height),
            description: join_sentences(self.cases.iter().map(|case| self.describe(case, locale))),
            content: group(&[]).decorative().children(parts).into(),
            vertical_extent: (0.0, size.height),
            unseen: Vec::new(),
        }
    }

    fn describe(&self, case: &Case, locale: &dyn Locale) -> String {
        let mut sentences = vec![format!("{}:", case.title)];
        for counted in &self.counted {
            let count = counted.of(case.totals[self.selected]);
            let (_, label) = counted.style();
            sentences.push(message!("{count} {label}.", count, label).render(locale));
        }
        sentences.push(case.note.clone());
        join_sentences(sentences)
    }

    fn card(&self, pen: Pen, case: &Case, area: Rect) -> Element {
        let inner = area.grown(-GAP);
        let mut card = group(&[]).child(rect("frame", area, 11.0)).child(pen.line(
            &Message::verbatim(&case.title),
            Font::Bold,
            inner.row(0.0, 16.0),
            "toned",
        ));

        let mut rest = inner.row(22.0, 26.0);
        for counted in &self.counted {
            let count = counted.of(case.totals[self.selected]);
            let number = Message::verbatim(count.to_string());
            let (class, label) = counted.style();
            let left = rest.left + pen.width(&number, Font::Bold, 26.0) + 3.0;
            card = card.child(
                group(&[class, if count == 0 { "zero" } else { "" }])
                    .child(pen.line(&number, Font::Bold, rest, "number"))
                    .child(pen.line(&label, Font::Sans, Rect { left, ..rest }.row(10.0, 13.0), "")),
            );
            rest.left += pen.width(&label, Font::Sans, 13.0) + NUMBER_WIDTH;
        }

        let plot = Rect { top: inner.top + 68.0, bottom: inner.bottom - 37.0, ..inner };
        let note = inner.row(inner.height() - 14.0, 14.0);
        card.child(day_chart(&case.day, plot))
            .child(group(&[]).child(marks(pen, case, plot)))
            .child(pen.line(&Message::verbatim(&case.note), Font::Bold, note, ""))
    }

    fn curve(&self, pen: Pen, area: Rect) -> Element {
        let inner = area.grown(-GAP);
        let plot = Rect { top: inner.top + 42.0, bottom: inner.bottom - 42.0, ..inner };
        let pitch = plot.width() / self.ticks.len() as f64;
        let column = |index: usize| {
            Rect::at(plot.left + pitch * index as f64, plot.top - 20.0, pitch, plot.height() + 46.0)
        };

        let (_, label) = self.counted[0].style();
        let band = Rect::around(Point::default(), pitch, column(0).height());
        let axis = inner.row(inner.height() - 12.0, 13.0);
        let mut curve = group(&[])
            .child(rect("frame", area, 11.0))
            .child(pen.line(
                &message!("Orders {label}", label),
                Font::Bold,
                inner.row(0.0, 15.0),
                "",
            ))
            .child(
                group(&[]).child(
                    moving("band".to_owned(), &[], column(self.selected).centre())
                        .child(rect("band", band, 7.0)),
                ),
            )
            .child(pen.line(&Message::verbatim(&self.axis), Font::Sans, axis, "middle faint"));

        for (count, y) in [(0, plot.bottom), (self.most(), plot.top)] {
            let rule = format!("M{} {}h{}", px(plot.left), px(y), px(plot.width()));
            let place = Rect::at(plot.left + 2.0, y - 14.0, pitch, 11.0);
            let number =
                pen.line(&Message::verbatim(count.to_string()), Font::Sans, place, "faint");
            curve = curve.child(path(&["axis"], rule)).child(number);
        }
        for (case, class) in self.cases.iter().zip(CASE_CLASSES) {
            curve = curve.child(self.series(pen, case, plot).classes(&["series", class]));
        }
        for (index, tick) in self.ticks.iter().enumerate() {
            let font = if index == self.selected { Font::Bold } else { Font::Sans };
            let place = column(index).row(plot.height() + 29.0, 12.0);
            curve = curve.child(
                group(&["tick"])
                    .with(Attribute::DataTo, index.to_string())
                    .child(rect("target", column(index), 7.0))
                    .child(pen.line(&Message::verbatim(tick), font, place, "middle")),
            );
        }
        curve
    }

    /// The top of the scale that all cases share. It begins at 0.
    fn most(&self) -> u64 {
        let all = self.cases.iter().flat_map(|case| &case.totals);
        all.map(|&total| self.counted[0].of(total)).max().unwrap_or(0).max(1)
    }

    /// The line of one case, with its title.
    fn series(&self, pen: Pen, case: &Case, plot: Rect) -> Element {
        let counted = self.counted[0];
        let most = self.most();

        let mut outline = "M".to_owned();
        let mut series = group(&[]);
        for (index, &total) in case.totals.iter().enumerate() {
            let count = counted.of(total);
            let x = plot.x_at((index as f64 + 0.5) / case.totals.len() as f64);
            let at = Point::new(x, plot.bottom - plot.height() * count as f64 / most as f64);
            outline += &format!("{} {} ", px(at.x), px(at.y));
            series =
                series.child(circle(&["tip"], at, if index == self.selected { 6.5 } else { 3.0 }));

            // A single line needs no name.
            if index + 1 == case.totals.len() && self.cases.len() > 1 {
                // Below a low line, unless that is on the axis, so the label covers no other.
                let is_below = count * 2 < most && at.y + 22.0 < plot.bottom;
                let top = at.y + if is_below { 10.0 } else { -21.0 };
                let place = Rect::at(plot.left, top, at.x - plot.left + 12.0, 12.0);
                let title = Message::verbatim(&case.title);
                series = series.child(pen.line(&title, Font::Bold, place, "end toned halo"));
            }
        }
        group(&[]).child(path(&["line"], outline)).child(series)
    }
}

/// A line through the day for each event. Labels alternate above and below, so none covers another.
fn marks(pen: Pen, case: &Case, plot: Rect) -> Markup {
    let span = (case.day.step * case.day.length).micros() as f64;
    let mut free_from = [plot.left; 2];
    let mut parts = Vec::new();
    for (index, (at, label)) in case.marks.iter().enumerate() {
        let x = plot.x_at((at.saturating_sub(case.day.from).micros() as f64 / span).min(1.0));
        let width = pen.width(label, Font::Sans, 12.0) + 1.0;
        let wanted = if index == 0 { x - width + 8.0 } else { x - 8.0 };
        let left = wanted.min(plot.right - width).max(free_from[index % 2]);
        free_from[index % 2] = left + width + 6.0;

        let top = if index % 2 == 0 { plot.top - 16.0 } else { plot.bottom + 4.0 };
        let line = format!("M{} {}V{}", px(x), px(plot.top - 3.0), px(plot.bottom + 3.0));
        let place = Rect { left, top, right: plot.right, bottom: top + 12.0 };
        parts.extend([path(&["event"], line).into(), pen.line(label, Font::Sans, place, "")]);
    }
    Markup::List(parts)
}
