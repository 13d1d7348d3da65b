//! Draws messages as labelled arrows.

use hashslot_base::{Layer, Layers};
use hashslot_message::message;
use hashslot_view::scene::{Message, MessageKind, Party, Scene};

use super::client_card::Client;
use super::shapes::{cross, decorative, group, path, pill};
use crate::geometry::{Rect, Route};
use crate::layout::labels::{Labels, Pill};
use crate::layout::routes;
use crate::markup::{Attribute, Element, Markup};
use crate::{Layout, Sources};

/// The radius of the cross that marks a failed connection from outside the container network.
const CROSS_RADIUS: f64 = 11.0;

/// The messages of `scene` that belong to the active `layers`.
pub fn visible_messages(scene: &Scene, layers: Layers) -> Vec<Message> {
    // Without client cards, commands for visible keys come from the shop's card.
    let has_sender = layers.has(Layer::Clients)
        || layers.has(Layer::Shop) && layers.has(Layer::Keys) && scene.shop.is_some();
    let is_on = |message: &&Message| match (message.kind, &message.from, &message.to) {
        (_, Party::Client(_), _) | (_, _, Party::Client(_)) => has_sender,
        (MessageKind::Keys, ..) => layers.has(Layer::Keys),
        (MessageKind::Replication, ..) => layers.has(Layer::Replication),
        (MessageKind::Bus, ..) => layers.has(Layer::Messages),
        _ => layers.has(Layer::Messages) || layers.has(Layer::Opinions),
    };
    scene.messages.iter().filter(is_on).cloned().collect()
}

pub fn route(layout: &Layout, clients: &[Client], from: &Party, to: &Party) -> Option<Route> {
    let node = |port: &u16| layout.spots.get(port).copied();
    let to_node = |name: &String, port: &u16, is_reply: bool| {
        // A phone has no room for arrows among the customers.
        if let Some(shop) = layout.shop.filter(|_| clients.is_empty() && !layout.is_narrow()) {
            return Some(routes::to_node(layout, shop, node(port)?, is_reply));
        }
        let client = clients.iter().find(|client| client.stands_for(name))?;
        Some(match layout.network.filter(|_| client.is_outside) {
            Some(frame) => routes::to_port(layout, frame, client.area, node(port)?, is_reply),
            None => routes::to_node(layout, client.area, node(port)?, is_reply),
        })
    };
    match (from, to) {
        (Party::Node(from), Party::Node(to)) => {
            Some(routes::between(layout, node(from)?, node(to)?))
        }
        (Party::Client(name), Party::Node(to)) => to_node(name, to, false),
        (Party::Node(from), Party::Client(name)) => to_node(name, from, true).map(Route::reversed),
        (Party::Client(_), Party::Client(_)) => None,
    }
}

/// A message with the path of its arrow.
pub struct Routed<'a> {
    message: &'a Message,
    /// The arrow's label; `None` if another arrow of the same broadcast carries the label.
    label: Option<String>,
    pub route: Route,
    /// Whether it is drawn as still on its way: dashed, and without a label.
    is_pending: bool,
}

/// Computes each message's arrow path and label. A narrow stage shows only the last two messages.
pub fn routed<'a>(sources: &Sources<'a>, layout: &Layout, clients: &[Client]) -> Vec<Routed<'a>> {
    let messages = sources.messages;
    let is_exchange =
        messages.len() > 1 && messages.iter().any(|message| message.kind == MessageKind::Command);
    let routed = messages.iter().zip(1_u32..).filter_map(|(message, number)| {
        // `MOVED 866 127.0.0.1:7000` becomes `MOVED 866 :7000` where room is short.
        let is_crowded = layout.is_narrow() || messages.len() > 2;
        let mut label = sources.render(&message.label);
        if message.kind == MessageKind::Error
            && layout.caption.is_some()
            && sources.caption.is_some()
        {
            // The caption has the whole reply, so the error's code is enough.
            let code = label.find(|letter: char| !letter.is_ascii_uppercase());
            label.truncate(code.filter(|&length| length >= 3).unwrap_or(label.len()));
        }
        let label = if is_crowded { label.replace("127.0.0.1:", ":") } else { label };
        let label = Some(match is_exchange && !layout.is_narrow() {
            true => sources.render(&message!("{number} \u{b7} {label}", number, label)),
            false => label,
        });
        let route = match (layout.network, &message.from, &message.to) {
            (Some(frame), Party::Client(name), Party::Node(port))
                if message.kind == MessageKind::Unreachable =>
            {
                let client = clients.iter().find(|client| client.id == *name)?;
                routes::to_wall(layout, frame, client.area, layout.spots.get(port).copied())
            }
            (_, from, to) => route(layout, clients, from, to)?,
        };
        let is_pending = message.is_uncounted && sources.level.is_some();
        Some(Routed { message, label: label.filter(|_| !is_pending), route, is_pending })
    });
    let mut routed: Vec<Routed> = routed.collect();
    if layout.is_narrow() {
        routed.drain(..routed.len().saturating_sub(2));
    }
    // A vote request is broadcast. Label only its longest arrow, whose end is clear of the others.
    let mut requests: Vec<&mut Routed> =
        routed.iter_mut().filter(|arrow| arrow.message.kind == MessageKind::VoteRequest).collect();
    requests.sort_by_key(|arrow| arrow.route.at(0.0).distance(arrow.route.end()) as u32);
    requests.into_iter().rev().skip(1).for_each(|arrow| arrow.label = None);
    routed
}

/// Draws the arrows and their labels. If not all labels fit, the oldest messages are left out.
pub fn draw(routed: &[Routed], labels: &mut Labels) -> (Markup, Markup) {
    let attempt = |skipped: usize| {
        let mut tried = labels.clone();
        for arrow in &routed[skipped..] {
            tried.reserve(Rect::around(arrow.route.end(), 8.0, 14.0));
        }
        let labelled =
            routed[skipped..].iter().filter_map(|arrow| Some((arrow, arrow.label.as_ref()?)));
        let pills: Option<Vec<(&Message, Pill)>> = labelled
            .map(|(arrow, label)| Some((arrow.message, tried.pill(label, &arrow.route)?)))
            .collect();
        Some((skipped, pills?, tried))
    };
    let Some((skipped, pills, taken)) = (0..routed.len()).find_map(attempt) else {
        return (decorative(routed.last().map(arrow)), Markup::default());
    };
    *labels = taken;
    let pills = pills.iter().map(|(message, placed)| {
        keyed_group(message).with(Attribute::DataWhat, &message.text).child(pill(placed))
    });
    (decorative(routed[skipped..].iter().map(arrow)), decorative(pills))
}

fn arrow(Routed { message, route, is_pending, .. }: &Routed) -> Element {
    match message.kind {
        MessageKind::Unreachable => keyed_group(message)
            .child(path(&["blocked"], route.path()))
            .child(cross(route.end().plus(0.0, CROSS_RADIUS + 2.0), CROSS_RADIUS)),
        _ if *is_pending => keyed_group(message)
            .child(path(&["under-way"], route.path()))
            .child(path(&["tip"], route.head(9.0))),
        _ => keyed_group(message)
            .child(path(&["line"], route.path()).with(Attribute::PathLength, "1"))
            .child(path(&["tip"], route.head(9.0))),
    }
}

/// Creates an empty SVG group for a message's arrow or label, with a DOM key stable across frames.
fn keyed_group(message: &Message) -> Element {
    let (position, class) = (message.position, class(message.kind));
    group(&["message", class]).keyed(match &message.to {
        Party::Node(port) => format!("{position} {port} {class}"),
        Party::Client(name) => format!("{position} {name} {class}"),
    })
}

fn class(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::Command => "tone-plain",
        MessageKind::Reply => "tone-text solid",
        MessageKind::Redirect => "tone-warn solid",
        MessageKind::Error | MessageKind::Fail => "tone-bad solid",
        MessageKind::Push | MessageKind::Keys => "tone-accent solid",
        MessageKind::Bus | MessageKind::Replication => "tone-accent",
        MessageKind::Unreachable => "tone-bad",
        MessageKind::VoteRequest => "tone-good",
        MessageKind::Vote => "tone-good solid",
    }
}
