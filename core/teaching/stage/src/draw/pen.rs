//! Draws messages as text that stays within a given width.

use hashslot_message::{Locale, Message};

use super::shapes::text;
use crate::geometry::{Point, Rect};
use crate::{Font, Markup, TextMeasure};

/// A line shrinks to this font size before it is shortened.
const FONT_MIN: f64 = 11.0;

/// The language and the glyph widths of a picture.
#[derive(Clone, Copy)]
pub struct Pen<'a> {
    pub locale: &'a dyn Locale,
    pub measure: &'a dyn TextMeasure,
}

impl Pen<'_> {
    /// Draws one line in `area`, whose height is the font size. The classes `middle` and `end`
    /// align it.
    pub fn line(self, message: &Message, font: Font, area: Rect, classes: &str) -> Markup {
        let words = message.render(self.locale);
        let fitting = (area.width() / self.measure.width(font, &words, 1.0)).floor();
        let size = area.height().min(fitting.max(FONT_MIN));
        let words = self.measure.fit(font, &words, size, area.width());

        let x = match classes.split(' ').next() {
            Some("middle") => area.centre().x,
            Some("end") => area.right,
            _ => area.left,
        };
        text(&words, font, size, Point::new(x, area.centre().y), classes)
    }

    pub fn width(self, message: &Message, font: Font, size: f64) -> f64 {
        self.measure.width(font, &message.render(self.locale), size)
    }
}
