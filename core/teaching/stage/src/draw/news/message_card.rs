//! The card of an opened bus message: its size, its header and its gossip.

use hashslot_base::SLOT_COUNT;
use hashslot_message::{Arg, Message, message, plural};
use hashslot_node::{Kind, Opinion};
use hashslot_view::mesh::{GossipEntry, Mesh, MessageId, OpenedMessage};

use crate::draw::pen::Pen;
use crate::draw::shapes::{group, path, rect};
use crate::geometry::{Rect, px};
use crate::markup::{Attribute, Element};
use crate::units::slots_name;
use crate::{Font, Markup};

const ROW_HEIGHT: f64 = 22.0;
/// The height of the part above the gossip entries.
const HEAD_HEIGHT: f64 = 92.0;
const BUTTON_WIDTH: f64 = 48.0;
/// The outline of an envelope and an arrow, from the top left corner.
const ENVELOPE: &str = "h20v14h-20zl10 8 10-8m6 2 5 5-5 5";

pub fn draw(pen: Pen, mesh: &Mesh, area: Rect) -> Element {
    let inner = area.grown(-12.0);
    let contents = match &mesh.opened {
        Some(opened) => Markup::List(vec![head(pen, opened, inner), body(pen, opened, inner)]),
        None => {
            let hint = message!("Each dot is a message. Choose one to open it.");
            pen.line(&hint, Font::Sans, inner.row(inner.height() / 2.0, 14.0), "middle faint")
        }
    };
    group(&["bus-message", "card-shape"])
        .child(rect("frame", area, 11.0))
        .child(group(&[]).child(contents))
}

fn head(pen: Pen, opened: &OpenedMessage, inner: Rect) -> Markup {
    let title = message!(
        "{kind} from {sender} to {receiver}",
        kind = opened.kind.name().to_ascii_uppercase(),
        sender = Arg::Node(opened.from),
        receiver = Arg::Node(opened.to),
    );
    let size = match opened.has_extensions {
        true => message!("at least {bytes} bytes", bytes = opened.bytes),
        false => plural!(opened.bytes, "{count} byte", "{count} bytes"),
    };
    let slots = slots_name(&opened.slots);
    let epoch = opened.epoch;
    let sender = match opened.is_from_master {
        true => message!("I am a master: {slots}, epoch {epoch}", slots, epoch),
        false => message!("My master has {slots}, epoch {epoch}", slots, epoch),
    };

    let bitmap = inner.row(63.0, 6.0);
    let x = |slot: u16| bitmap.x_at(f64::from(slot) / f64::from(SLOT_COUNT));
    let ranges = opened.slots.iter().map(|range| {
        let left = x(range.first.number());
        rect("level tone-accent", Rect { left, right: x(range.last.number()) + 1.0, ..bitmap }, 2.0)
    });

    let beside_button = Rect { right: inner.right - BUTTON_WIDTH - 6.0, ..inner };
    Markup::List(vec![
        pen.line(&title, Font::Bold, beside_button.row(0.0, 15.0), ""),
        pen.line(&size, Font::Sans, beside_button.row(20.0, 13.0), "faint"),
        pen.line(&sender, Font::Sans, inner.row(44.0, 13.0), ""),
        rect("rail", bitmap, 2.0),
        ranges.collect(),
    ])
}

fn body(pen: Pen, opened: &OpenedMessage, inner: Rect) -> Markup {
    let count = opened.gossip.len();
    let heading = match (opened.kind, opened.subject.map(Arg::Node)) {
        (Kind::Fail, Some(node)) => message!("To all nodes: {node} has failed", node),
        (_, Some(node)) => message!("UPDATE: {node} has these slots", node),
        _ => plural!(count, "Gossip about {count} other node", "Gossip about {count} other nodes"),
    };
    let mut parts = vec![pen.line(&heading, Font::Bold, inner.row(HEAD_HEIGHT - 13.0, 13.0), "")];

    // The news comes first, so that a card without room for all entries still has it.
    let news = opened.gossip.iter().filter(|entry| entry.is_news);
    let entries = news.chain(opened.gossip.iter().filter(|entry| !entry.is_news));
    let room = ((inner.height() - HEAD_HEIGHT) / ROW_HEIGHT) as usize;
    for (index, entry) in entries.take(room).enumerate() {
        let row = inner.row(HEAD_HEIGHT + 10.0 + ROW_HEIGHT * index as f64, 13.0);
        parts.push(match entry.is_news {
            true => group(&["tag", "tone-warn"])
                .child(rect("box", row.grown(4.0), 5.0))
                .child(pen.line(&wording(entry), Font::Bold, row, ""))
                .into(),
            false => pen.line(&wording(entry), Font::Sans, row, "faint"),
        });
    }
    Markup::List(parts)
}

fn wording(entry: &GossipEntry) -> Message {
    let node = Arg::Node(entry.port);
    match (entry.opinion, entry.pong_age_s) {
        (Opinion::Fail, _) => message!("{node} has failed (FAIL)", node),
        (Opinion::Pfail, _) => message!("{node} does not answer me (PFAIL)", node),
        _ if entry.is_news => message!("{node} is in the cluster: the news", node),
        (_, None) => message!("{node} has not answered yet", node),
        (_, Some(0)) => message!("{node} has just answered", node),
        (_, Some(seconds)) => message!("{node} answered {seconds} s ago", node, seconds),
    }
}

/// The drawn message that arrives after the open one, or else the first.
fn next(mesh: &Mesh) -> Option<MessageId> {
    let ways = mesh.nodes.iter().filter_map(|node| Some(node.source?.1));
    let all = ways.chain(mesh.flights.iter().map(|flight| flight.id));
    let current = mesh.opened.as_ref().map(|opened| opened.id);
    all.clone().filter(|&id| Some(id) > current).min().or(all.min()).or(current)
}

/// The button with which a keyboard or a finger reaches every message.
/// Without a `card`, it stands in a corner of the `network`.
pub fn next_button(pen: Pen, mesh: &Mesh, card: Option<Rect>, network: Rect) -> Option<Element> {
    let id = next(mesh)?;
    let (right, top, label) = match card {
        Some(card) => (card.right - 12.0, card.top + 10.0, message!("Next message")),
        None => (network.right, network.bottom - 40.0, message!("Open a message")),
    };
    let area = Rect::at(right - BUTTON_WIDTH, top, BUTTON_WIDTH, 36.0);
    let icon = format!("M{} {}{ENVELOPE}", px(area.left + 8.0), px(area.top + 11.0));
    let button = group(&["next-message", "tone-text"])
        .with(Attribute::Role, "button")
        .with(Attribute::Tabindex, "0")
        .with(Attribute::AriaLabel, label.render(pen.locale))
        .with(Attribute::DataMessage, id.to_string())
        .child(rect("frame", area, 8.0))
        .child(path(&["line"], icon));
    Some(button)
}
