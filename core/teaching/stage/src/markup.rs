//! The element tree that all drawing code produces, and its serialization.

use crate::{NodeCard, TextMeasure};

/// A tree of SVG or HTML elements. Its interactive parts are variants, so that the page can give
/// them listeners.
#[derive(Clone, Debug, PartialEq)]
pub enum Markup {
    /// An element.
    Element(Element),
    /// Text, not yet escaped.
    Text(String),
    /// Sibling elements. An empty list stands for an absent part, so that the other parts keep
    /// their indices when the web app diffs the DOM against the previous frame.
    List(Vec<Markup>),
    /// The card of a node. It is drawn on demand, so that the page can skip an unchanged one.
    NodeCard(Box<NodeCard>),
    /// The checkbox that enables virtual nodes for consistent hashing; `true` if checked.
    VirtualNodesSwitch(bool),
}

/// An element with its attributes and children.
#[derive(Clone, Debug, PartialEq)]
pub struct Element {
    /// The element's name.
    pub tag: &'static str,
    /// The attributes, each at most once. Their values are not yet escaped.
    pub attributes: Vec<(Attribute, String)>,
    /// The key for DOM diffing. An element with an unchanged key keeps its DOM node, so its entry
    /// animation does not replay.
    pub key: Option<String>,
    /// The children, in paint order.
    pub children: Vec<Markup>,
}

macro_rules! attributes {
    ($($variant:ident = $name:literal,)+) => {
        /// The allowed attribute names. To prevent injection, none can hold a script, a style or a
        /// URL.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Attribute {
            $(#[doc = concat!("`", $name, "`")] $variant,)+
        }

        impl Attribute {
            /// The names of all attributes, indexed by discriminant.
            pub const NAMES: &[&str] = &[$($name),+];
        }
    };
}

attributes! {
    Xmlns = "xmlns",
    Class = "class",
    ViewBox = "viewBox",
    Transform = "transform",
    X = "x",
    Y = "y",
    Width = "width",
    Height = "height",
    Rx = "rx",
    Cx = "cx",
    Cy = "cy",
    R = "r",
    D = "d",
    PathLength = "pathLength",
    StrokeDasharray = "stroke-dasharray",
    StrokeWidth = "stroke-width",
    FontSize = "font-size",
    Title = "title",
    Role = "role",
    Tabindex = "tabindex",
    AriaHaspopup = "aria-haspopup",
    AriaHidden = "aria-hidden",
    AriaLabel = "aria-label",
    DataClient = "data-client",
    DataFail = "data-fail",
    DataFrom = "data-from",
    DataKey = "data-key",
    DataLink = "data-link",
    DataMessage = "data-message",
    DataPfail = "data-pfail",
    DataPort = "data-port",
    DataRef = "data-ref",
    DataRole = "data-role",
    DataRule = "data-rule",
    DataSlot = "data-slot",
    DataState = "data-state",
    DataTo = "data-to",
    DataTruth = "data-truth",
    DataWhat = "data-what",
    DataZone = "data-zone",
    AriaDescription = "aria-description",
}

impl Element {
    pub(crate) fn new(tag: &'static str) -> Element {
        Element { tag, attributes: Vec::new(), key: None, children: Vec::new() }
    }

    pub(crate) fn with(mut self, name: Attribute, value: impl Into<String>) -> Element {
        self.attributes.push((name, value.into()));
        self
    }

    /// Sets the `class` attribute to the non-empty `classes`; omits it if there are none.
    pub(crate) fn classes(self, classes: &[&str]) -> Element {
        let mut joined = String::new();
        for class in classes.iter().filter(|class| !class.is_empty()) {
            joined.extend([if joined.is_empty() { "" } else { " " }, class]);
        }
        if joined.is_empty() { self } else { self.with(Attribute::Class, joined) }
    }

    /// Hides the element from screen readers, which read the text alternative instead.
    pub(crate) fn decorative(self) -> Element {
        self.with(Attribute::AriaHidden, "true")
    }

    pub(crate) fn keyed(self, key: String) -> Element {
        Element { key: Some(key), ..self }
    }

    pub(crate) fn child(mut self, child: impl Into<Markup>) -> Element {
        self.children.push(child.into());
        self
    }

    pub(crate) fn children(mut self, all: impl IntoIterator<Item = impl Into<Markup>>) -> Element {
        self.children.extend(all.into_iter().map(Into::into));
        self
    }

    fn write(&self, measure: &dyn TextMeasure, out: &mut String) {
        out.extend(["<", self.tag]);
        for (name, value) in &self.attributes {
            out.extend([" ", Attribute::NAMES[*name as usize], "=\""]);
            escape(value, out);
            out.push('"');
        }
        // Self-close only SVG elements: an HTML parser ignores the `/>` on others.
        if self.children.is_empty() && matches!(self.tag, "g" | "rect" | "circle" | "path") {
            return out.push_str("/>");
        }
        out.push('>');
        self.children.iter().for_each(|child| child.write(measure, out));
        out.extend(["</", self.tag, ">"]);
    }
}

impl Markup {
    /// Writes the tree as text that is valid both as XML and inside an HTML document. The
    /// interactive parts are inert.
    pub fn serialize(&self, measure: &dyn TextMeasure) -> String {
        let mut out = String::new();
        self.write(measure, &mut out);
        out
    }

    fn write(&self, measure: &dyn TextMeasure, out: &mut String) {
        match self {
            Markup::Element(element) => element.write(measure, out),
            Markup::Text(text) => escape(text, out),
            Markup::List(parts) => parts.iter().for_each(|part| part.write(measure, out)),
            Markup::NodeCard(card) => card.image(measure).write(measure, out),
            Markup::VirtualNodesSwitch(is_checked) => {
                let checked = if *is_checked { " checked=\"\"" } else { "" };
                out.extend(["<input type=\"checkbox\" disabled=\"\"", checked, "/>"]);
            }
        }
    }
}

/// Appends text or the value of an attribute. A character that XML forbids becomes U+FFFD.
fn escape(text: &str, out: &mut String) {
    for letter in text.chars() {
        match letter {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            '\t' | '\n' | '\r' => out.push_str(&format!("&#{};", u32::from(letter))),
            ..' ' | '\u{fffe}' | '\u{ffff}' => out.push(char::REPLACEMENT_CHARACTER),
            _ => out.push(letter),
        }
    }
}

impl Default for Markup {
    fn default() -> Markup {
        Markup::List(Vec::new())
    }
}

impl From<Element> for Markup {
    fn from(element: Element) -> Markup {
        Markup::Element(element)
    }
}

impl From<String> for Markup {
    fn from(text: String) -> Markup {
        Markup::Text(text)
    }
}

impl<T: Into<Markup>> From<Option<T>> for Markup {
    fn from(part: Option<T>) -> Markup {
        part.map(Into::into).unwrap_or_default()
    }
}

impl<T: Into<Markup>> FromIterator<T> for Markup {
    fn from_iter<I: IntoIterator<Item = T>>(parts: I) -> Markup {
        Markup::List(parts.into_iter().map(Into::into).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::Monospace;

    #[test]
    fn text_and_attributes_are_escaped() {
        let text = "<a b=\"c\">&\n\0";
        let span = Element::new("span").with(Attribute::Title, text).child(text.to_owned());
        let escaped = "&lt;a b=&quot;c&quot;&gt;&amp;&#10;\u{fffd}";
        let expected = format!("<span title=\"{escaped}\">{escaped}</span>");
        assert_eq!(Markup::from(span).serialize(&Monospace), expected);
    }

    #[test]
    fn only_an_empty_element_of_svg_closes_itself() {
        let parts = [Element::new("rect").classes(&["", "a", "b"]), Element::new("span")];
        let text = Markup::from_iter(parts).serialize(&Monospace);
        assert_eq!(text, "<rect class=\"a b\"/><span></span>");
    }
}
