//! Text metrics. SVG does not wrap or clip text, so every label is measured before it is drawn.

/// The safety factor for text widths: font hinting widens small text by about this much.
const HINTING: f64 = 1.04;

/// A font of the stage. The style sheet has a class of the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Font {
    /// The proportional font.
    Sans,
    /// The proportional font in bold.
    Bold,
    /// The monospaced font.
    Mono,
}

impl Font {
    pub(crate) fn class(self) -> &'static str {
        match self {
            Font::Sans => "sans",
            Font::Bold => "bold",
            Font::Mono => "mono",
        }
    }
}

/// A source of glyph widths. The page asks the browser; native code uses [`EstimatedWidths`].
pub trait TextMeasure {
    /// The advance of a character, in em.
    fn advance(&self, font: Font, letter: char) -> f64;

    /// The width of a text at a font size, in pixels.
    fn width(&self, font: Font, text: &str, size: f64) -> f64 {
        text.chars().map(|letter| self.advance(font, letter)).sum::<f64>() * size * HINTING
    }

    /// The text, shortened with an ellipsis if it is wider than `room`.
    fn fit(&self, font: Font, text: &str, size: f64, room: f64) -> String {
        if self.width(font, text, size) <= room {
            return text.to_owned();
        }
        let mut left = room / (size * HINTING) - self.advance(font, '\u{2026}');
        let has_room = |&letter: &char| {
            left -= self.advance(font, letter);
            left >= 0.0
        };
        let kept: String = text.chars().take_while(has_room).collect();
        if kept.is_empty() { kept } else { format!("{}\u{2026}", kept.trim_end()) }
    }

    /// The text as one line, or as two of similar width if it is wider than `room`.
    fn two_lines(&self, font: Font, text: &str, size: f64, room: f64) -> Vec<String> {
        let width = |text: &str| self.width(font, text, size);
        if width(text) <= room {
            return vec![text.to_owned()];
        }
        // A line may break at a space, and before a CJK ideograph.
        let breaks = text.match_indices(|letter| matches!(letter, ' ' | '\u{4e00}'..='\u{9fff}'));
        let splits = breaks.map(|(at, _)| (&text[..at], text[at..].trim_start()));
        let best =
            splits.take_while(|(first, _)| width(first) <= room).min_by_key(|(first, rest)| {
                let is_sentence = first.ends_with(['.', '\u{3002}']) && width(rest) <= room;
                (!is_sentence, width(first).max(width(rest)) as u32)
            });
        match best {
            Some((first, rest)) => vec![first.to_owned(), self.fit(font, rest, size, room)],
            None => vec![self.fit(font, text, size, room)],
        }
    }

    /// The first of several wordings that fits, or else the last one, shortened.
    fn choose(&self, font: Font, wordings: &[&str], size: f64, room: f64) -> String {
        let fitting = wordings.iter().find(|text| self.width(font, text, size) <= room);
        self.fit(font, fitting.or(wordings.last()).unwrap_or(&""), size, room)
    }
}

/// Estimates glyph widths by character class, for static SVG, where the viewer's fonts are unknown.
#[derive(Clone, Copy, Debug)]
pub struct EstimatedWidths;

impl TextMeasure for EstimatedWidths {
    fn advance(&self, font: Font, letter: char) -> f64 {
        let regular = match letter {
            // CJK characters and emoji are square in every font.
            '\u{2e80}'.. => return 1.0,
            _ if font == Font::Mono => return 0.61,
            'i' | 'j' | 'l' | 'I' | ' ' | '.' | ',' | ':' | ';' | '\'' | '|' => 0.3,
            'f' | 'r' | 't' | '(' | ')' | '[' | ']' | '!' | '-' | '/' => 0.4,
            'm' | 'w' | 'M' | 'W' | '%' | '@' | '\u{2026}' | '\u{2190}'.. => 0.94,
            _ if letter.is_uppercase() => 0.7,
            _ => 0.6,
        };
        if font == Font::Bold { regular * 1.1 } else { regular }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::Monospace;

    #[test]
    fn a_text_is_shortened_to_its_room() {
        assert_eq!(Monospace.fit(Font::Mono, "user:1", 10.0, 40.0), "user:1");
        assert_eq!(Monospace.fit(Font::Mono, "user:1000", 10.0, 40.0), "user:\u{2026}");
        assert_eq!(Monospace.fit(Font::Mono, "user", 10.0, 5.0), "");
        let wordings = ["process stopped", "stopped"];
        assert_eq!(Monospace.choose(Font::Sans, &wordings, 10.0, 50.0), "stopped");
    }

    #[test]
    fn the_estimate_tells_narrow_letters_from_wide_ones() {
        let width = |font, text| EstimatedWidths.width(font, text, 10.0);
        assert!(width(Font::Sans, "ill") < width(Font::Sans, "own"));
        assert_eq!(width(Font::Mono, "ill"), width(Font::Mono, "own"));
        assert!(width(Font::Mono, "\u{4e3b}") > width(Font::Mono, "M"));
    }
}
