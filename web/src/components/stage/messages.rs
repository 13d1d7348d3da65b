//! Draws messages as labelled arrows.

use hashslot_core::base::{Layer, Layers};
use hashslot_core::view::scene::{Message, MessageKind, Party};
use yew::prelude::*;

use super::geometry::{Rect, Route};
use super::labels::{Labels, Pill};
use super::layers::clients::Client;
use super::layout::Layout;
use super::routes;
use crate::lab::{Redirected, ViewState};
use crate::polling::live_status;

/// For how long a redirect of a real client is shown, in microseconds of real time.
const REDIRECT_SHOWN: u64 = 1_500_000;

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
            let (position, to, text) =
                (redirect.position, Party::Client(outside.clone()), redirect.text.clone());
            messages.push(Message { position, from, to, kind: MessageKind::Redirect, text });
        }
    }
    messages
}

pub fn route(layout: &Layout, clients: &[Client], from: &Party, to: &Party) -> Option<Route> {
    let client = |name: &String| clients.iter().find(|it| it.id == *name).map(|it| it.area);
    let node = |port: &u16| layout.spots.get(port).copied();
    Some(match (from, to) {
        (Party::Node(from), Party::Node(to)) => routes::between(layout, node(from)?, node(to)?),
        (Party::Client(name), Party::Node(to)) => {
            routes::to_node(layout, client(name)?, node(to)?, false)
        }
        (Party::Node(from), Party::Client(name)) => {
            routes::to_node(layout, client(name)?, node(from)?, true).reversed()
        }
        (Party::Client(_), Party::Client(_)) => return None,
    })
}

/// Draws the arrows and their labels. If not all labels fit, the oldest messages are left out.
pub fn draw(
    messages: &[Message],
    layout: &Layout,
    clients: &[Client],
    labels: &mut Labels,
) -> (Html, Html) {
    let is_exchange =
        messages.len() > 1 && messages.iter().any(|it| it.kind == MessageKind::Command);
    let routed = messages.iter().zip(1..).filter_map(|(message, number)| {
        // `MOVED 866 127.0.0.1:7000` becomes `MOVED 866 :7000` where room is short.
        let is_crowded = layout.is_narrow() || messages.len() > 2;
        let text =
            if is_crowded { message.text.replace("127.0.0.1:", ":") } else { message.text.clone() };
        let words = if is_exchange && !layout.is_narrow() {
            format!("{number} \u{b7} {text}")
        } else {
            text
        };
        Some((message, words, route(layout, clients, &message.from, &message.to)?))
    });
    let routed: Vec<(&Message, String, Route)> = routed.collect();
    let first = if layout.is_narrow() { routed.len().saturating_sub(2) } else { 0 };
    let attempt = |skipped: usize| {
        let mut tried = labels.clone();
        routed[skipped..]
            .iter()
            .for_each(|(.., route)| tried.reserve(Rect::around(route.end(), 8.0, 14.0)));
        let place = |(_, words, route): &(&Message, String, Route)| tried.pill(words, route);
        let pills: Option<Vec<Pill>> = routed[skipped..].iter().map(place).collect();
        Some((skipped, pills?, tried))
    };
    let Some((skipped, pills, taken)) = (first..routed.len()).find_map(attempt) else {
        let arrow = routed.last().map(|(message, _, route)| arrow(message, route));
        return (html! { <g aria-hidden="true">{ for arrow }</g> }, Html::default());
    };
    *labels = taken;
    let arrows = routed[skipped..].iter().map(|(message, _, route)| arrow(message, route));
    let pills = routed[skipped..].iter().zip(&pills).map(|((message, ..), pill)| {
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

fn arrow(message: &Message, route: &Route) -> Html {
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
        MessageKind::VoteRequest => "tone-good",
        MessageKind::Vote => "tone-good solid",
    }
}
