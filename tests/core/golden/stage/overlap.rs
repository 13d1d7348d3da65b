//! Computes the bounding boxes of texts, cards and pills, and finds their collisions.

use hashslot_stage::geometry::{Point, Rect, Size};
use hashslot_stage::markup::{Attribute, Element};
use hashslot_stage::{EstimatedWidths, Font, Markup, TextMeasure};

/// The overlap that is ignored, in pixels, as in `inspect.js`.
const TOLERANCE: f64 = 1.0;
/// The height of a text's box above its baseline, in em.
const CAP_HEIGHT: f64 = 0.7;

/// The boxes of one frame, in stage coordinates and paint order.
#[derive(Default)]
pub struct Boxes {
    texts: Vec<Text>,
    /// The opaque backgrounds of cards and pills.
    cards: Vec<Rect>,
}

struct Text {
    content: String,
    area: Rect,
    context: Context,
}

/// The state that an element inherits from its ancestors.
#[derive(Clone, Copy, Default)]
struct Context {
    origin: Point,
    /// The index of the enclosing card or pill.
    card: Option<usize>,
    is_in_message: bool,
}

impl Boxes {
    pub fn of(markup: &Markup) -> Boxes {
        let mut boxes = Boxes::default();
        boxes.visit(markup, Context::default());
        boxes
    }

    pub fn has_text(&self) -> bool {
        !self.texts.is_empty()
    }

    /// The contents of all texts, in paint order.
    pub fn into_texts(self) -> Vec<String> {
        self.texts.into_iter().map(|text| text.content).collect()
    }

    pub fn message_labels(&self) -> usize {
        self.texts.iter().filter(|text| text.context.is_in_message).count()
    }

    /// Describes each text that overlaps another text or card, or leaves its card or the stage.
    pub fn faults(&self, stage: Size) -> Vec<String> {
        let mut faults = Vec::new();
        for (index, Text { content, area, context }) in self.texts.iter().enumerate() {
            let area = area.grown(-TOLERANCE);
            for other in self.texts[..index].iter().filter(|other| area.overlaps(other.area)) {
                faults.push(format!("{content:?} covers {:?}", other.content));
            }
            if !area.is_inside(Rect::of(stage)) {
                faults.push(format!("{content:?} leaves the stage"));
            }
            for (card, &background) in self.cards.iter().enumerate() {
                let is_own = context.card == Some(card);
                if is_own && !area.is_inside(background) {
                    faults.push(format!("{content:?} leaves its card"));
                } else if !is_own && area.overlaps(background) {
                    faults.push(format!("{content:?} overlaps the card {:?}", self.title(card)));
                }
            }
        }
        faults
    }

    fn title(&self, card: usize) -> &str {
        let first = self.texts.iter().find(|text| text.context.card == Some(card));
        first.map_or("", |text| &text.content)
    }

    fn visit(&mut self, markup: &Markup, context: Context) {
        match markup {
            Markup::Element(element) => self.visit_element(element, context),
            Markup::NodeCard(card) => self.visit_element(&card.button(&EstimatedWidths), context),
            Markup::List(parts) => parts.iter().for_each(|part| self.visit(part, context)),
            Markup::Text(_) | Markup::VirtualNodesSwitch(_) => {}
        }
    }

    fn visit_element(&mut self, element: &Element, mut context: Context) {
        if let Some(transform) = attribute(element, Attribute::Transform) {
            let offset = translation(transform).expect("a transform is a translation");
            context.origin = context.origin.plus(offset.x, offset.y);
        }
        let Point { x, y } = context.origin;
        if element.tag == "text" {
            let [Markup::Text(content)] = &element.children[..] else {
                panic!("expected plain text: {element:?}")
            };
            let area = text_box(element, content).moved(x, y);
            return self.texts.push(Text { content: content.clone(), area, context });
        }
        if classes(element).any(|class| matches!(class, "card-shape" | "client" | "pill")) {
            context.card = Some(self.cards.len());
            let area = background(&element.children).expect("a card has a background");
            self.cards.push(area.moved(x, y));
        }
        context.is_in_message |= classes(element).any(|class| class == "message");
        element.children.iter().for_each(|child| self.visit(child, context));
    }
}

/// The first rectangle of a card or pill, other than its focus ring.
fn background(children: &[Markup]) -> Option<Rect> {
    children.iter().find_map(|child| match child {
        Markup::List(parts) => background(parts),
        Markup::Element(rect) if rect.tag == "rect" && classes(rect).all(|name| name != "ring") => {
            let names = [Attribute::X, Attribute::Y, Attribute::Width, Attribute::Height];
            let [x, y, width, height] = names.map(|name| number(rect, name));
            Some(Rect::at(x, y, width, height))
        }
        _ => None,
    })
}

/// Measures a `text` element. Its classes select the font and the anchor, as in `picture.css`.
fn text_box(text: &Element, content: &str) -> Rect {
    let (mut font, mut anchor) = (Font::Sans, 0.0);
    for class in classes(text) {
        match class {
            "bold" => font = Font::Bold,
            "mono" => font = Font::Mono,
            "middle" => anchor = 0.5,
            "end" => anchor = 1.0,
            _ => {}
        }
    }
    let names = [Attribute::X, Attribute::Y, Attribute::FontSize];
    let [x, baseline, size] = names.map(|name| number(text, name));
    let (width, height) = (EstimatedWidths.width(font, content, size), CAP_HEIGHT * size);
    Rect::at(x - anchor * width, baseline - height, width, height)
}

fn translation(transform: &str) -> Option<Point> {
    let (x, y) = transform.strip_prefix("translate(")?.strip_suffix(')')?.split_once(' ')?;
    Some(Point::new(x.parse().ok()?, y.parse().ok()?))
}

fn attribute(element: &Element, name: Attribute) -> Option<&str> {
    element.attributes.iter().find(|(key, _)| *key == name).map(|(_, value)| value.as_str())
}

fn classes(element: &Element) -> impl Iterator<Item = &str> {
    attribute(element, Attribute::Class).unwrap_or_default().split(' ')
}

fn number(element: &Element, name: Attribute) -> f64 {
    attribute(element, name).unwrap().parse().unwrap()
}
