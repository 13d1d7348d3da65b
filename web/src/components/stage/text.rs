//! Text metrics. SVG does not wrap or clip text, so every label is measured before it is drawn.

use std::cell::RefCell;
use std::collections::BTreeMap;

use gloo::utils::{body, document, window};
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

/// A font of the stage. The style sheet has a class of the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Font {
    Sans,
    Bold,
    Mono,
}

impl Font {
    pub fn class(self) -> &'static str {
        match self {
            Font::Sans => "sans",
            Font::Bold => "bold",
            Font::Mono => "mono",
        }
    }

    /// The width of a text at a font size, in pixels.
    pub fn width(self, text: &str, size: f64) -> f64 {
        // Hinting makes small text slightly wider than its outline.
        text.chars().map(|letter| advance(self, letter)).sum::<f64>() * size * 1.04
    }

    /// The text, shortened with an ellipsis if it is wider than `room`.
    pub fn fit(self, text: &str, size: f64, room: f64) -> String {
        if self.width(text, size) <= room {
            return text.to_owned();
        }
        let mut left = room / (size * 1.04) - advance(self, '\u{2026}');
        let has_room = |&letter: &char| {
            left -= advance(self, letter);
            left >= 0.0
        };
        let kept: String = text.chars().take_while(has_room).collect();
        if kept.is_empty() { kept } else { format!("{}\u{2026}", kept.trim_end()) }
    }

    /// The first of several wordings that fits, or else the last one, shortened.
    pub fn choose(self, wordings: &[&str], size: f64, room: f64) -> String {
        let fitting = wordings.iter().find(|text| self.width(text, size) <= room);
        self.fit(fitting.or(wordings.last()).unwrap_or(&""), size, room)
    }
}

/// The advance of a character in em, measured once with the fonts of this browser.
fn advance(font: Font, letter: char) -> f64 {
    // Unit tests run without a browser.
    if cfg!(test) {
        return 0.6;
    }
    thread_local!(static KNOWN: RefCell<BTreeMap<(Font, char), f64>> = RefCell::default());
    KNOWN.with_borrow_mut(|known| {
        *known.entry((font, letter)).or_insert_with(|| measure(font, letter).unwrap_or(1.0))
    })
}

fn measure(font: Font, letter: char) -> Option<f64> {
    let (weight, token) = match font {
        Font::Sans => (400, "--sans"),
        Font::Bold => (700, "--sans"),
        Font::Mono => (700, "--mono"),
    };
    let family = window().get_computed_style(&body()).ok()??.get_property_value(token).ok()?;
    let canvas: HtmlCanvasElement = document().create_element("canvas").ok()?.unchecked_into();
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.unchecked_into();
    context.set_font(&format!("{weight} 100px {family}"));
    Some(context.measure_text(&letter.to_string()).ok()?.width() / 100.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_shortened_to_its_room() {
        assert_eq!(Font::Mono.fit("user:1", 10.0, 40.0), "user:1");
        assert_eq!(Font::Mono.fit("user:1000", 10.0, 40.0), "user:\u{2026}");
        assert_eq!(Font::Mono.fit("user", 10.0, 5.0), "");
        assert_eq!(Font::Sans.choose(&["process stopped", "stopped"], 10.0, 50.0), "stopped");
    }
}
