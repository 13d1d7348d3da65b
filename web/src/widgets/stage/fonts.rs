//! The widths of glyphs in the fonts of this browser.

use std::cell::RefCell;
use std::collections::BTreeMap;

use gloo::utils::{body, document, window};
use hashslot_stage::{Font, TextMeasure};
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

/// Measures each character once, on a canvas.
pub struct BrowserFonts;

impl TextMeasure for BrowserFonts {
    fn advance(&self, font: Font, letter: char) -> f64 {
        // Unit tests run without a browser.
        if cfg!(test) {
            return 0.6;
        }
        thread_local!(static KNOWN: RefCell<BTreeMap<(Font, char), f64>> = RefCell::default());
        KNOWN.with_borrow_mut(|known| {
            *known.entry((font, letter)).or_insert_with(|| measure(font, letter).unwrap_or(1.0))
        })
    }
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
