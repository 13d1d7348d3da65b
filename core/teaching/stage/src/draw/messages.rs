//! Draws messages as labelled arrows.

use hashslot_message::{Message as Label, message, plural};
use hashslot_sim::client::Redirect;
use hashslot_view::scene::{Message, MessageKind, Party, RedirectReply, Scene};
use hashslot_view::{Layer, Layers};

use super::client_card::Client;
use super::shapes::{cross, decorative, flying, group, path, pill};
use crate::geometry::{Point, Rect, Route};
use crate::layout::labels::{Labels, Pill};
use crate::layout::routes;
use crate::markup::{Attribute, Element, Markup};
use crate::{Font, Layout, Sources};

/// The radius of the cross that marks a failed connection from outside the container network.
const CROSS_RADIUS: f64 = 11.0;

/// The messages of `scene` that belong to the active `layers`. A picture that tells the moment also
/// draws those that its caption names.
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
    /// The first word of a request or reply, for which an earlier hop may still have room.
    gist: Option<String>,
    pub route: Route,
    /// Whether it is a hop before the last request and reply, which is drawn faintly.
    is_earlier: bool,
    /// Whether it is drawn as still on its way: dashed and, in a level, without a label.
    is_pending: bool,
}

/// The messages to draw: the visible ones, or else those that the moment names.
pub fn drawn<'a>(sources: &Sources<'a>) -> &'a [Message] {
    let all = &sources.scene.messages;
    match (all.iter().any(|message| message.is_named), sources.moment()) {
        (true, Some(_)) => all,
        // A cover hides the moment, and its arrows with it.
        (true, None) if sources.cover.is_some() => &[],
        _ => sources.messages,
    }
}

/// Computes each message's arrow path and label. A narrow stage shows only the last request and
/// reply, and the redirect that led to them.
pub fn routed<'a>(sources: &Sources<'a>, layout: &Layout, clients: &[Client]) -> Vec<Routed<'a>> {
    let messages = drawn(sources);
    let is_exchange =
        messages.len() > 1 && messages.iter().any(|message| message.kind == MessageKind::Command);
    let routed = messages.iter().zip(1_u32..).filter_map(|(message, place)| {
        let number = place + message.hops_left_out;

        // `MOVED 866 127.0.0.1:7000` becomes `MOVED 866 :7000` where room is short.
        let is_crowded = layout.is_narrow() || messages.len() > 2;
        let mut label = sources.render(&message.label);
        if message.kind == MessageKind::Error && sources.level.is_some() {
            // The caption has the whole reply, so the error's code is enough.
            let code = label.find(|letter: char| !letter.is_ascii_uppercase());
            label.truncate(code.filter(|&length| length >= 3).unwrap_or(label.len()));
        }
        if let Some(redirect) = message.redirect.as_ref().filter(|_| sources.is_plain()) {
            label = sources.render(&reason(redirect));
        }
        let gist = label.split([' ', ':']).next().unwrap_or_default().to_owned();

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
        let is_pending = message.is_uncounted;
        Some(Routed {
            message,
            // A vote on its way is a token, and a task's caption names a write.
            label: label.filter(|_| {
                !(is_pending && (sources.is_plain() || message.kind == MessageKind::Vote))
            }),
            gist: is_exchange.then_some(gist),
            route,
            is_pending,
            is_earlier: is_exchange
                && place as usize + 2 <= messages.len()
                && sources.scene.circle.is_none(),
        })
    });
    let mut routed: Vec<Routed> = routed.collect();
    // In the ring of a task, these stay as deliveries.
    if layout.is_ring && sources.is_plain() {
        routed.retain(|arrow| !matches!(arrow.message.kind, MessageKind::Vote | MessageKind::Bus));
    }
    if layout.is_narrow() && !messages.iter().any(|message| message.is_named) {
        // Of a circle, the two redirects say most.
        if sources.scene.circle.is_some() {
            routed.retain(|arrow| arrow.message.kind == MessageKind::Redirect);
        }
        // The reason for a detour stays in view after the detour.
        let last = routed.len().saturating_sub(2);
        let redirect = routed.iter().rposition(|it| it.message.kind == MessageKind::Redirect);
        routed.drain(..redirect.filter(|&at| at + 1 == last).unwrap_or(last));
    }
    label_broadcasts_once(&mut routed);
    routed
}

/// A redirect in the words of a task.
fn reason(RedirectReply { kind, target: node, .. }: &RedirectReply) -> Label {
    match kind {
        Redirect::Moved => message!("MOVED: go to {node}", node),
        Redirect::Ask => message!("ASK: try {node} once", node),
    }
}

/// Of the arrows that carry the same words from one node, only the longest keeps its label: its
/// end is clear of the others.
fn label_broadcasts_once(routed: &mut [Routed]) {
    // An arrow between two rows has a lane around it.
    let length = |arrow: &Routed| {
        let (start, end) = (arrow.route.at(0.0), arrow.route.end());
        (start.y != end.y, start.distance(end) as u32)
    };
    for index in 0..routed.len() {
        let arrow = &routed[index];
        let is_longer_twin = |(at, other): (usize, &Routed)| {
            (other.message.from == arrow.message.from && other.message.label == arrow.message.label)
                && (length(other), at) > (length(arrow), index)
        };
        if arrow.message.is_named && routed.iter().enumerate().any(is_longer_twin) {
            routed[index].label = None;
        }
    }
}

/// Draws the arrows and their labels, so that no label lies over another arrow if that is possible.
pub fn draw(routed: &[Routed], labels: &mut Labels) -> (Markup, Markup) {
    for arrow in routed {
        labels.reserve(Rect::around(arrow.route.end(), 8.0, 14.0));
        if arrow.message.is_named {
            // A label over the start would hide who has sent the message.
            labels.reserve(Rect::around(arrow.route.at(0.0), 8.0, 14.0));
        }
    }
    let pills = all_labels(routed, labels).unwrap_or_else(|| newest_labels(routed, labels));
    let pills = pills.iter().map(|(message, placed)| {
        let label = keyed_group(message).with(Attribute::DataWhat, &message.text);
        let own = routed.iter().find(|arrow| arrow.message == *message);
        match own.filter(|_| message.kind == MessageKind::Keys) {
            Some(arrow) => label.child(crossing_keys(placed, &arrow.route)),
            None => label.child(pill(placed)),
        }
    });
    (decorative(routed.iter().map(arrow)), decorative(pills))
}

/// Draws the keys of a MIGRATE as a tile that flies from the start of `route`.
fn crossing_keys(placed: &Pill, route: &Route) -> Element {
    let centre = placed.area.centre();
    let tile = pill(&Pill { area: placed.area.moved(-centre.x, -centre.y), ..placed.clone() });
    flying(placed.text.clone(), (route.at(0.0), centre), tile)
}

/// Places every label clear of the other arrows, oldest first, so that a further hop seldom moves
/// one. `None` if one of them has no such place.
fn all_labels<'a>(routed: &[Routed<'a>], labels: &mut Labels) -> Option<Vec<(&'a Message, Pill)>> {
    let mut tried = labels.clone();
    let mut pills = Vec::new();
    for arrow in routed {
        let Some(label) = &arrow.label else { continue };
        pills.push((arrow.message, tried.clear_pill(label, &arrow.route)?));
    }
    *labels = tried;
    Some(pills)
}

/// Gives the room to the newest labels. An earlier hop without a clear place keeps its first word,
/// and a redirect all its words.
fn newest_labels<'a>(routed: &[Routed<'a>], labels: &mut Labels) -> Vec<(&'a Message, Pill)> {
    let mut pills = Vec::new();
    for arrow in routed.iter().rev() {
        let Some(label) = &arrow.label else { continue };
        let is_minor = !pills.is_empty() && arrow.message.kind != MessageKind::Redirect;
        let pill = labels.clear_pill(label, &arrow.route).or_else(|| match &arrow.gist {
            Some(gist) if is_minor => labels.clear_pill(gist, &arrow.route),
            _ => labels.pill(label, &arrow.route),
        });
        pills.extend(pill.map(|pill| (arrow.message, pill)));
    }
    pills.reverse();
    pills
}

/// Names a circle of redirects, beside the card of the client that is caught in it.
pub fn circle(sources: &Sources, clients: &[Client], labels: &mut Labels) -> Option<Element> {
    let circle = sources.scene.circle.as_ref()?;
    let Party::Client(name) = &sources.messages.first()?.from else { return None };
    let card = clients.iter().find(|client| client.stands_for(name))?.area;

    let round = circle.nodes.iter().chain(circle.nodes.first());
    let way = round.map(|&port| sources.locale.node(port)).collect::<Vec<_>>().join(" \u{2192} ");
    let long = plural!(
        circle.redirects,
        "a circle: {way}, {count} redirect",
        "a circle: {way}, {count} redirects",
        way
    );
    let wordings = [long, message!("a circle: {way}", way), message!("a circle")];

    let placed = wordings.iter().find_map(|wording| {
        let (text, font) = (sources.render(wording), labels.font);
        let size = (sources.measure.width(Font::Mono, &text, font) + font * 1.5, font + 10.0);
        let beside = [card.right + 8.0 + size.0 / 2.0, card.left - 8.0 - size.0 / 2.0];
        let below = (0..=10).map(|step| {
            Point::new(
                sources.layout.size.width * f64::from(step) / 10.0,
                card.bottom + size.1 * 0.7,
            )
        });
        let places =
            beside.map(|x| Point::new(x, card.top + size.1 * 0.7)).into_iter().chain(below);
        Some(Pill { area: labels.place_clear(size, places, None)?, text, font })
    })?;
    Some(group(&["message", "circle", "tone-bad", "solid"]).decorative().child(pill(&placed)))
}

fn arrow(Routed { message, route, is_pending, is_earlier, .. }: &Routed) -> Element {
    let faint = if *is_earlier { "earlier" } else { "" };
    match message.kind {
        MessageKind::Unreachable => keyed_group(message)
            .child(path(&["blocked"], route.path()))
            .child(cross(route.end().plus(0.0, CROSS_RADIUS + 2.0), CROSS_RADIUS)),
        _ if *is_pending => keyed_group(message)
            .child(path(&["under-way"], route.path()))
            .child(path(&["tip"], route.head(9.0))),
        _ => keyed_group(message)
            .child(path(&["line", faint], route.path()).with(Attribute::PathLength, "1"))
            .child(path(&["tip", faint], route.head(9.0))),
    }
}

/// Creates an empty SVG group for a message's arrow or label, with a DOM key stable across frames.
fn keyed_group(message: &Message) -> Element {
    let (position, class) = (message.position, class(message.kind));
    let [from, to] = [&message.from, &message.to].map(|party| match party {
        Party::Node(port) => port.to_string(),
        Party::Client(name) => name.clone(),
    });
    let key = format!("{position} {from} {to} {class}");
    group(&["message", class])
        .with(Attribute::DataFrom, from)
        .with(Attribute::DataTo, to)
        .keyed(key)
}

pub fn class(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::Command => "tone-plain",
        MessageKind::Reply => "tone-text solid",
        MessageKind::Redirect | MessageKind::Report => "tone-warn solid",
        MessageKind::Error | MessageKind::Fail => "tone-bad solid",
        MessageKind::Push | MessageKind::Keys => "tone-accent solid",
        MessageKind::Bus | MessageKind::Replication => "tone-accent",
        MessageKind::Unreachable => "tone-bad",
        MessageKind::VoteRequest => "tone-good",
        MessageKind::Vote => "tone-good solid",
    }
}
