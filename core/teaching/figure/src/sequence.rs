//! A sequence diagram as a grid, so that the browser wraps its labels at any width and in any
//! language. The style sheet is `web/static/css/sequence.css`.

use hashslot_base::SimDuration;
use hashslot_lab::sequence::{Column, Delivery, Row, Sequence, Shape, Tone};
use hashslot_lesson::format::Markdown;
use hashslot_message::{Arg, Locale, message};
use hashslot_stage::hue_class;
use hashslot_view::{Actor, RoleOnStage};
use maud::{Html, html};

/// A shorter time between two rows is not shown.
const PAUSE_MIN: SimDuration = SimDuration::from_millis(200);
/// From this time on, a pause is emphasized.
const LONG_PAUSE: SimDuration = SimDuration::from_secs(2);
/// The characters that fit across a wide picture, and those that an arrow needs beside its label.
const WIDTH: usize = 118;
const MARGIN: usize = 10;

/// Renders the notes and subtitles of an author, which a site can translate and link.
pub trait AuthorText {
    /// The text as inline HTML.
    fn html(&self, text: &Markdown) -> Html {
        html! { (self.plain(text)) }
    }

    /// The text without formatting.
    fn plain(&self, text: &Markdown) -> String {
        text.plain_text()
    }
}

/// Leaves the texts as they are written.
impl AuthorText for () {}

/// A sequence diagram in one language.
pub struct SequenceDrawing<'a> {
    /// The diagram.
    pub sequence: &'a Sequence,
    /// The language of its labels.
    pub locale: &'a dyn Locale,
    /// The renderer of its notes and subtitles.
    pub texts: &'a dyn AuthorText,
}

impl SequenceDrawing<'_> {
    /// Renders the diagram. For a screen reader, it is one image with this `title`.
    pub fn picture(&self, title: &str) -> Html {
        let Sequence { columns, rows } = self.sequence;
        html! {
            div class={ "sequence columns-" (columns.len()) } role="img" aria-label=(title) {
                .actors {
                    @for column in columns {
                        @let is_master = column.role == Some(RoleOnStage::Master);
                        .(hue_class(column.hue)).filled[is_master] {
                            b { (self.name(&column.actor)) }
                            span { (self.subtitle(column)) }
                        }
                    }
                }
                @for (index, row) in rows.iter().enumerate() {
                    (self.row(row, index + 1))
                    @for (actor, text) in &row.notes {
                        (self.strip(row, "at remark", &[actor], &html! {
                            .text { b { (self.name(actor)) ":" } " " (self.texts.html(text)) }
                        }))
                    }
                    @if let Some(pause) = self.pause_after(index) {
                        @let class = if pause >= LONG_PAUSE { "pause long" } else { "pause" };
                        (self.strip(row, class, &[], &html! { .text { (self.later(pause)) } }))
                    }
                }
            }
        }
    }

    /// The diagram as paragraphs.
    pub fn words(&self) -> Vec<String> {
        let about = |actor: &Actor, text: String| {
            message!("{name}: {text}", name = self.name(actor), text).render(self.locale)
        };
        let mut words = Vec::new();
        for column in &self.sequence.columns {
            let subtitle = self.subtitle(column);
            words.extend((!subtitle.is_empty()).then(|| about(&column.actor, subtitle)));
        }
        for (index, row) in self.sequence.rows.iter().enumerate() {
            let text = self.label(row);
            match &row.shape {
                Shape::Arrows(ends, _) => words.extend(ends.iter().map(|(from, to)| {
                    let (from, to) = (self.name(from), self.name(to));
                    message!("{from} to {to}: {text}", from, to, text).render(self.locale)
                })),
                Shape::At(_) | Shape::Band => words.push(text),
            }
            for (actor, note) in &row.notes {
                words.push(about(actor, self.texts.plain(note)));
            }
            words.extend(self.pause_after(index).map(|pause| self.later(pause)));
        }
        words
    }

    fn row(&self, row: &Row, number: usize) -> Html {
        let label = self.label(row);
        let room = WIDTH / self.sequence.columns.len() - MARGIN;
        let is_short = label.lines().all(|line| line.chars().count() <= room);
        let (shape, ends) = match &row.shape {
            Shape::Arrows(ends, Delivery::Arrives) if ends.len() == 1 && is_short => {
                ("sent short", &ends[..])
            }
            Shape::Arrows(ends, Delivery::Arrives) => ("sent", &ends[..]),
            Shape::Arrows(ends, Delivery::Underway) => ("sent underway", &ends[..]),
            Shape::Arrows(ends, Delivery::Lost) => ("sent lost", &ends[..]),
            Shape::At(_) => ("at", &[][..]),
            Shape::Band => ("band", &[][..]),
        };
        let content = html! {
            @for (from, to) in ends {
                @let way = if self.place(from) < self.place(to) { "right" } else { "left" };
                @let hue = hue_class(self.sequence.columns[self.place(from)].hue);
                .arrow.(way).(self.extent(&[from, to])).(hue) {}
            }
            .text { small { (number) } span { (label) } }
        };
        self.strip(row, &format!("{shape} {}", tone_class(row.tone)), &row.actors(), &content)
    }

    /// Renders `content` over the lifelines, as they are at `row`.
    fn strip(&self, row: &Row, class: &str, actors: &[&Actor], content: &Html) -> Html {
        let columns = &self.sequence.columns;
        let hue = actors.first().and_then(|actor| columns[self.place(actor)].hue);
        let is_last = actors.len() == 1 && self.place(actors[0]) + 1 == columns.len();
        html! {
            .strip.(class).(hue_class(hue)).(self.extent(actors)).last[is_last] {
                .lifelines {
                    @for column in columns {
                        i.(hue_class(column.hue)).stopped[row.stopped.contains(&column.actor)] {}
                    }
                }
                (content)
            }
        }
    }

    /// The classes for the first and the last column of `actors`.
    fn extent(&self, actors: &[&Actor]) -> String {
        let places = || actors.iter().map(|actor| self.place(actor));
        let last = places().max().unwrap_or(self.sequence.columns.len() - 1);
        format!("from-{} to-{last}", places().min().unwrap_or(0))
    }

    fn place(&self, actor: &Actor) -> usize {
        let mut columns = self.sequence.columns.iter();
        columns.position(|column| column.actor == *actor).expect("each drawn actor has a column")
    }

    fn name(&self, actor: &Actor) -> String {
        self.sequence.columns[self.place(actor)].name().render(self.locale)
    }

    fn subtitle(&self, column: &Column) -> String {
        match (&column.subtitle, column.role) {
            (Some(text), _) => self.texts.plain(text),
            (_, Some(RoleOnStage::Master)) => message!("master").render(self.locale),
            (_, Some(RoleOnStage::Replica { of: Some(master) })) => {
                message!("replica of {master}", master = Arg::Node(master)).render(self.locale)
            }
            (_, Some(RoleOnStage::Replica { of: None })) => message!("replica").render(self.locale),
            (_, Some(RoleOnStage::Sentinel)) => message!("Sentinel").render(self.locale),
            (_, None) => match column.actor {
                Actor::Named(_) => message!("client").render(self.locale),
                Actor::Prompt(_) => "redis-cli".to_owned(),
                _ => String::new(),
            },
        }
    }

    fn label(&self, row: &Row) -> String {
        let mut text = row.label.render(self.locale);
        if row.count > 1 {
            text = format!("{text} \u{d7}{}", row.count);
        }
        match row.shape {
            Shape::Arrows(_, Delivery::Underway) => {
                message!("{text} (on its way)", text).render(self.locale)
            }
            Shape::Arrows(_, Delivery::Lost) if row.tone != Tone::Error => {
                message!("{text} (does not arrive)", text).render(self.locale)
            }
            _ => text,
        }
    }

    fn pause_after(&self, index: usize) -> Option<SimDuration> {
        let rows = &self.sequence.rows;
        let pause = rows.get(index + 1)?.elapsed.saturating_sub(rows[index].elapsed);
        (pause >= PAUSE_MIN).then_some(pause)
    }

    fn later(&self, pause: SimDuration) -> String {
        let time = Arg::Millis((pause.millis() + 50) / 100 * 100);
        message!("{time} later", time).render(self.locale)
    }
}

fn tone_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Plain => "plain",
        Tone::Command => "command",
        Tone::Reply => "reply",
        Tone::Redirect => "redirect",
        Tone::Error => "error",
        Tone::Warning => "warning",
        Tone::Fault => "fault",
        Tone::Role => "role",
    }
}
