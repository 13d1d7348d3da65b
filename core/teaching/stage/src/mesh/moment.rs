//! Draws the messages of the moment over the mesh, which has no cards for clients.

use hashslot_message::message;
use hashslot_view::scene::{Message, Party, Scene};

use super::network::Circle;
use crate::draw::messages::class;
use crate::draw::pen::Pen;
use crate::draw::shapes::{decorative, group, path, pill, rect};
use crate::geometry::{Point, Rect, Route};
use crate::layout::labels::Labels;
use crate::markup::Attribute;
use crate::{Font, Markup};

const FONT: f64 = 11.5;

/// Returns the drawing, and the areas of its labels.
pub fn draw(pen: Pen, circle: &Circle, scene: &Scene) -> (Markup, Vec<Rect>) {
    let client = Rect::around(circle.area.centre(), 62.0, 26.0);
    let place = |party: &Party| match party {
        Party::Node(port) => circle.area_of(*port),
        Party::Client(_) => client,
    };
    let mut labels = Labels::new(circle.area, FONT, pen.measure);
    circle.mesh.nodes.iter().for_each(|node| labels.reserve(circle.area_of(node.port)));

    // Of a command, only the hop that the caption speaks of.
    let is_named = |message: &&Message| message.is_named;
    let named: Vec<&Message> = scene.messages.iter().filter(is_named).collect();
    let messages = if named.is_empty() { Vec::from_iter(scene.messages.last()) } else { named };
    let has_client = messages.iter().any(|message| !message.is_named);
    if has_client {
        labels.reserve(client);
    }

    let mut said = Vec::new();
    let mut label_areas = Vec::new();
    let arrows = messages.iter().map(|message| {
        let (from, to) = (place(&message.from), place(&message.to));
        let (start, end) = (edge(from, to.centre()), edge(to, from.centre()));
        let route = Route::from(start).curve(start.lerp(end, 0.3), start.lerp(end, 0.7), end);

        let is_new = !said.contains(&&message.label);
        said.push(&message.label);
        // A command is longer than its arrow, so it stands on the client's other side.
        let side = if start.y + end.y < 2.0 * client.centre().y { 1.0 } else { -1.0 };
        let beside_client = Route::from(client.centre().plus(0.0, side * client.height()));
        let place = if message.is_named { &route } else { &beside_client };
        let label = is_new.then(|| labels.pill(&message.label.render(pen.locale), place)).flatten();
        label_areas.extend(label.as_ref().map(|label| label.area));
        group(&["message", class(message.kind)])
            .with(Attribute::DataWhat, &message.text)
            .child(path(&["line"], route.path()).with(Attribute::PathLength, "1"))
            .child(path(&["tip"], route.head(10.0)))
            .child(label.map(|label| pill(&label)))
    });
    let arrows = decorative(arrows);

    let name = Rect::around(client.centre(), client.width() - 6.0, 13.0);
    let card = group(&["client"]).child(rect("frame", client, 8.0)).child(pen.line(
        &message!("client"),
        Font::Bold,
        name,
        "middle",
    ));
    (Markup::List(vec![decorative(has_client.then_some(card)), arrows]), label_areas)
}

/// The point at which the line from the centre of `area` to `toward` leaves it.
pub fn edge(area: Rect, toward: Point) -> Point {
    let centre = area.centre();
    let across = (area.width() / 2.0 + 2.0) / (toward.x - centre.x).abs();
    let down = (area.height() / 2.0 + 2.0) / (toward.y - centre.y).abs();
    centre.lerp(toward, across.min(down).min(0.9))
}
