//! Tests the overlap check on hand-made trees.

use hashslot_stage::geometry::{Point, Rect, Size};
use hashslot_stage::markup::{Attribute, Element};
use hashslot_stage::{Font, Markup, shapes};

use super::overlap::Boxes;

pub fn each_kind_of_fault_is_found() {
    assert_faults([text("one", 50.0, "end"), text("two", 50.0, "")], &[]);
    assert_faults([text("one", 50.0, "middle"), text("two", 50.0, "")], &[r#""two" covers "one""#]);
    assert_faults([text("one", 290.0, "")], &[r#""one" leaves the stage"#]);
    for class in ["card-shape", "client", "pill"] {
        let titled = || card(class, text("title", 5.0, ""));
        assert_faults([text("one", 5.0, ""), titled()], &[]);
        assert_faults([text("one", 170.0, ""), titled()], &[r#""one" overlaps the card "title""#]);
        assert_faults([card(class, text("one", 90.0, ""))], &[r#""one" leaves its card"#]);
    }
}

#[track_caller]
fn assert_faults(parts: impl IntoIterator<Item = Markup>, expected: &[&str]) {
    let stage = Size { width: 300.0, height: 100.0 };
    assert_eq!(Boxes::of(&Markup::from_iter(parts)).faults(stage), expected);
}

fn text(content: &str, x: f64, anchor: &str) -> Markup {
    shapes::text(content, Font::Mono, 10.0, Point::new(x, 20.0), anchor)
}

/// A card that spans x = 100 to 200.
fn card(class: &str, content: Markup) -> Markup {
    let attributes =
        vec![(Attribute::Class, class.into()), (Attribute::Transform, "translate(100 0)".into())];
    let children = vec![shapes::rect("frame", Rect::at(0.0, 0.0, 100.0, 40.0), 0.0), content];
    Element { tag: "g", attributes, key: None, children }.into()
}
