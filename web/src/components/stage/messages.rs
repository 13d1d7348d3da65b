//! Draws messages as labelled arrows.

use hashslot_core::base::{Layer, Layers};
use hashslot_core::view::scene::{Message, MessageKind, Party};
use yew::prelude::*;

use super::geometry::{Rect, Route};
use super::labels::{Labels, Pill, cross};
use super::layers::clients::Client;
use super::layout::Layout;
use super::routes;
use crate::lab::{Redirected, ViewState};
use crate::polling::live_status;

/// For how long a redirect of a real client is shown, in microseconds of real time.
const REDIRECT_SHOWN: u64 = 1_500_000;
/// The size of the mark at which a connection from outside ends.
const CROSS_RADIUS: f64 = 11.0;

/// The messages of the active layers. For a served cluster, also a recent redirect from each node.
pub fn visible(shown: &ViewState, layers: Layers, redirects: &[Redirected]) -> Vec<Message> {
    let is_on = |message: &&Message| match (message.kind, &message.from, &message.to) {
        (_, Party::Client(_), _) | (_, _, Party::Client(_)) => layers.has(Layer::Clients),
        (MessageKind::Keys, ..) => layers.has(Layer::Keys),
        (MessageKind::Replication, ..) => layers.has(Layer::Replication),
        (MessageKind::Bus, ..) => layers.has(Layer::Messages),
        _ => layers.has(Layer::Messages) || layers.has(Layer::Opinions),
    };
    let mut messages: Vec<Message> = shown.scene.messages.iter().filter(is_on).cloned().collect();
    let Some(served) = live_status(shown).filter(|_| layers.has(Layer::Clients)) else {
        return messages;
    };
    let age_max = REDIRECT_SHOWN * u64::from(served.speed_percent) / 100;
    let is_fresh =
        |it: &&Redirected| shown.elapsed.micros().saturating_sub(it.elapsed.micros()) < age_max;
    let outside = shown.scene.clients.last().map(|card| card.name.clone()).unwrap_or_default();
    for redirect in redirects.iter().filter(is_fresh) {
        let Some(from) = redirect.by.as_ref().and_then(|by| by.parse().ok()).map(Party::Node)
        else {
            continue;
        };
        if messages.iter().all(|known| known.from != from) {
            let ends = (from, Party::Client(outside.clone()));
            let label = hashslot_message::Message::verbatim(&redirect.text);
            messages.push(Message::new(redirect.position, ends, MessageKind::Redirect, label));
        }
    }
    messages
}

pub fn route(layout: &Layout, clients: &[Client], from: &Party, to: &Party) -> Option<Route> {
    let node = |port: &u16| layout.spots.get(port).copied();
    let to_node = |name: &String, port: &u16, is_reply: bool| {
        let client = clients.iter().find(|client| client.id == *name)?;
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

/// A message with its route.
pub struct Routed<'a> {
    message: &'a Message,
    /// `None` if another message of the same broadcast has the label.
    words: Option<String>,
    pub route: Route,
}

/// Finds the routes and the labels. A narrow stage has room for the last two messages only.
pub fn routed<'a>(messages: &'a [Message], layout: &Layout, clients: &[Client]) -> Vec<Routed<'a>> {
    let is_exchange =
        messages.len() > 1 && messages.iter().any(|message| message.kind == MessageKind::Command);
    let routed = messages.iter().zip(1..).filter_map(|(message, number)| {
        // `MOVED 866 127.0.0.1:7000` becomes `MOVED 866 :7000` where room is short.
        let is_crowded = layout.is_narrow() || messages.len() > 2;
        let text =
            if is_crowded { message.text.replace("127.0.0.1:", ":") } else { message.text.clone() };
        let is_numbered = is_exchange && !layout.is_narrow();
        let words = Some(if is_numbered { format!("{number} \u{b7} {text}") } else { text });
        let route = match (layout.network, &message.from, &message.to) {
            (Some(frame), Party::Client(name), Party::Node(port))
                if message.kind == MessageKind::Unreachable =>
            {
                let client = clients.iter().find(|client| client.id == *name)?;
                routes::to_wall(layout, frame, client.area, layout.spots.get(port).copied())
            }
            (_, from, to) => route(layout, clients, from, to)?,
        };
        Some(Routed { message, words, route })
    });
    let mut routed: Vec<Routed> = routed.collect();
    if layout.is_narrow() {
        routed.drain(..routed.len().saturating_sub(2));
    }
    // Only the longest arrow of a vote request has a label, because no other runs beside its end.
    let mut requests: Vec<&mut Routed> =
        routed.iter_mut().filter(|found| found.message.kind == MessageKind::VoteRequest).collect();
    requests.sort_by_key(|found| found.route.at(0.0).distance(found.route.end()) as u32);
    requests.into_iter().rev().skip(1).for_each(|found| found.words = None);
    routed
}

/// Draws the arrows and their labels. If not all labels fit, the oldest messages are left out.
pub fn draw(routed: &[Routed], labels: &mut Labels) -> (Html, Html) {
    let attempt = |skipped: usize| {
        let mut tried = labels.clone();
        for found in &routed[skipped..] {
            tried.reserve(Rect::around(found.route.end(), 8.0, 14.0));
        }
        let labelled =
            routed[skipped..].iter().filter_map(|found| Some((found, found.words.as_ref()?)));
        let pills: Option<Vec<(&Message, Pill)>> = labelled
            .map(|(found, words)| Some((found.message, tried.pill(words, &found.route)?)))
            .collect();
        Some((skipped, pills?, tried))
    };
    let Some((skipped, pills, taken)) = (0..routed.len()).find_map(attempt) else {
        return (
            html! { <g aria-hidden="true">{ for routed.last().map(arrow) }</g> },
            Html::default(),
        );
    };
    *labels = taken;
    let arrows = routed[skipped..].iter().map(arrow);
    let pills = pills.iter().map(|(message, pill)| {
        html! {
            <g key={key(message)} class={classes!("message", class(message.kind))}
                data-what={message.text.clone()}>
                { pill.draw() }
            </g>
        }
    });
    (
        html! { <g aria-hidden="true">{ for arrows }</g> },
        html! { <g aria-hidden="true">{ for pills }</g> },
    )
}

fn arrow(Routed { message, route, .. }: &Routed) -> Html {
    if message.kind == MessageKind::Unreachable {
        return html! {
            <g key={key(message)} class={classes!("message", class(message.kind))}>
                <path class="blocked" d={route.path()} />
                { cross(route.end().plus(0.0, CROSS_RADIUS + 2.0), CROSS_RADIUS) }
            </g>
        };
    }
    html! {
        <g key={key(message)} class={classes!("message", class(message.kind))}>
            <path class="line" d={route.path()} pathLength="1" />
            <path class="tip" d={route.head(9.0)} />
        </g>
    }
}

/// The Yew key of a message. It is stable while the message is shown, so only a new one is
/// animated.
fn key(message: &Message) -> String {
    format!("{} {} {}", message.position, name(&message.to), class(message.kind))
}

pub fn name(party: &Party) -> String {
    match party {
        Party::Node(port) => port.to_string(),
        Party::Client(name) => name.clone(),
    }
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
